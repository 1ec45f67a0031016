package uploads

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An History records how far the uploads of tiered topics are behind during a run, beyond their
// usual delay. It is empty if they always keep up.
type History struct {
	samples []sample
	loads   []load.Extra // difference between the actual uploads and the rate of new records
	// unsentBytes corrects the uploaded bytes for topics that become tiered during the run: the bytes
	// written until then, minus the size of their logs at that time.
	unsentBytes float64
	bottleneck  string // the reason why uploads are slower than writes, or ""
}

// An sample holds the upload backlog in bytes at one time. Both slices are nil without a backlog.
type sample struct {
	at                   sim.Time
	byPartition, byTopic []float64
}

// interpolate returns element i of one of the samples' slices at the given time.
func (h *History) interpolate(at sim.Time, i int, of func(*sample) []float64) float64 {
	value := func(k int) float64 {
		if all := of(&h.samples[k]); all != nil {
			return all[i]
		}
		return 0
	}
	switch k := h.indexAfter(at); k {
	case 0:
		return 0
	case len(h.samples):
		return value(k - 1)
	default:
		return value(k-1) + (value(k)-value(k-1))*float64(at-h.samples[k-1].at)/float64(h.samples[k].at-h.samples[k-1].at)
	}
}

func (h *History) indexAfter(at sim.Time) int {
	return sort.Search(len(h.samples), func(k int) bool { return h.samples[k].at > at })
}

func (h *History) PartitionBacklog(p int, at sim.Time) float64 {
	return h.interpolate(at, p, func(s *sample) []float64 { return s.byPartition })
}

func (h *History) TopicBacklog(topic int, at sim.Time) float64 {
	return h.interpolate(at, topic, func(s *sample) []float64 { return s.byTopic })
}

// NextSampleTime returns the time of the first sample after at, or Never.
func (h *History) NextSampleTime(at sim.Time) sim.Time {
	if k := h.indexAfter(at); k < len(h.samples) {
		return h.samples[k].at
	}
	return sim.Never
}

// An uploadSimulator advances the upload backlog of all partitions in steps.
type uploadSimulator struct {
	*Stage
	logSizesAt LogSizeFunc
	backlog    []float64 // bytes, by partition
	isTiered   []bool    // by topic
	demands    []uploadDemand
	brokers    []brokerUploads // indexed by broker ID
}

// An uploadDemand is the rate at which a partition could upload in a step if it had its leader to itself.
type uploadDemand struct {
	partition      int
	leader         kafka.BrokerID
	bytesPerSecond float64
}

// brokerUploads sums up the tiered partitions that a broker leads in a step. Rates are in bytes/s.
type brokerUploads struct {
	written, wanted, backlogBytes float64
	usualDiskReads                float64 // the part of written that is read from disk if uploads keep up
	threadShare, quotaShare       float64 // fractions of the copier threads and of the quota that wanted needs
}

// Simulate computes the upload backlog through the run, given the broker faults and
// reassignments that are known so far.
func (st *Stage) Simulate(logSizes LogSizeFunc) {
	if st.uploads = (History{}); !st.HasTieredStorage {
		return
	}
	u := uploadSimulator{
		Stage: st, logSizesAt: logSizes, backlog: make([]float64, st.Cluster.PartitionCount()),
		brokers: make([]brokerUploads, st.Cluster.BrokerCount()+1),
	}
	if u.alwaysKeepsUp() {
		return
	}
	for t := range st.Spec.Topics {
		u.isTiered = append(u.isTiered, st.TopicAt(t, -1).Config.IsTiered())
	}
	loadEnd, _ := st.LoadAndRunEnd()
	longest, topicChanges := max(st.Spec.Duration/setup.LoadSamplesPerRun, time.Millisecond), st.Cluster.Topics().ChangeTimes()
	for from, lastChange := sim.Time(0), sim.Time(0); from < loadEnd; {
		change := min(loadEnd, st.NextObjectStoreChange(from))
		for _, at := range topicChanges {
			if at > from {
				change = min(change, at)
			}
		}
		// Steps are short after a change, because a backlog can drain within minutes.
		to := min(change, from.Add(min(longest, max(time.Minute, from.Sub(lastChange)/4))))
		u.addLogsOfNewlyTieredTopics(from)
		st.Cluster.SetPlacementToTime(from)
		u.runStep(timespan.Span{From: from, To: to})
		if from = to; to == change {
			lastChange = to
		}
	}
}

// alwaysKeepsUp reports whether no fault delays uploads, and brokers could upload twice the peak rate,
// which leaves room for the partitions of failed leaders.
func (u *uploadSimulator) alwaysKeepsUp() bool {
	if u.NextObjectStoreChange(-1) != sim.Never || u.Cluster.Topics() != nil {
		return false
	}
	loadEnd, _ := u.LoadAndRunEnd()
	u.collectDemands(0, u.BytesByPartition(func(s *recordstream.Stream) float64 { return s.PeakRate(0, loadEnd) }), 1)
	keepsUp := u.uploads.bottleneck == "" && !slices.ContainsFunc(u.brokers, func(b brokerUploads) bool {
		return 2*max(b.threadShare, b.quotaShare) > 1
	})
	u.uploads.bottleneck = ""
	clear(u.backlog)
	return keepsUp
}

// addLogsOfNewlyTieredTopics adds the closed segments of each topic that has just become tiered to the
// backlog.
func (u *uploadSimulator) addLogsOfNewlyTieredTopics(at sim.Time) {
	for t := range u.isTiered {
		if u.isTiered[t] || !u.TopicAt(t, at).Config.IsTiered() {
			continue
		}
		u.isTiered[t] = true
		logs, rates := u.logSizesAt(at-1), u.PartitionWriteRates(at)
		written := u.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) })
		for p := range u.PartitionsOfTopic(t) {
			u.backlog[p] = max(0, logs[p]-u.TopicAt(t, at).ClosedSegmentBytes(rates[p])/2)
			u.uploads.unsentBytes += written[p] - logs[p]
		}
		u.recordSample(at)
	}
}

// collectDemands adds the bytes written in a step to the backlog, and computes what each partition and
// broker wants to upload.
func (u *uploadSimulator) collectDemands(at sim.Time, written []float64, seconds float64) {
	u.demands = u.demands[:0]
	clear(u.brokers)
	states := u.Faults.BrokerStatesAt(at)
	for t := range u.Spec.Topics {
		topic := u.TopicAt(t, at)
		if !topic.Config.IsTiered() {
			continue
		}
		c, isStoreDown := &u.Spec.Clusters[topic.Cluster], u.Spec.IsObjectStoreDown(topic.Cluster, at.Sub(0))
		for p := range u.PartitionsOfTopic(t) {
			leader := slices.MinFunc(u.Cluster.Replicas(int32(p)), func(a, b kafka.BrokerID) int {
				return int(states[a]) - int(states[b])
			})
			if states[leader] == faults.BrokerDown {
				continue
			}
			b, rate := &u.brokers[leader], written[p]/seconds
			b.written, b.backlogBytes = b.written+rate, b.backlogBytes+u.backlog[p]
			b.usualDiskReads += float64(rate * u.UploadDiskReadShares[t])
			if u.backlog[p] += written[p]; isStoreDown || u.backlog[p] <= 0 {
				continue
			}
			segment := cmp.Or(topic.ClosedSegmentBytes(rate), float64(topic.Config.SegmentBytes))
			limit := tiered.PartitionUploadRate(c, segment)
			if rate > limit {
				u.uploads.bottleneck = "a partition uploads one segment at a time; add partitions to topic " + topic.Name
			}
			wanted := min(limit, u.backlog[p]/seconds)
			b.wanted, b.quotaShare = b.wanted+wanted, b.quotaShare+wanted/tiered.UploadQuota(c, segment)
			b.threadShare += wanted / limit / float64(c.Config.Tiered.CopierThreads)
			u.demands = append(u.demands, uploadDemand{p, leader, wanted})
		}
	}
}

func (u *uploadSimulator) runStep(step timespan.Span) {
	seconds := step.To.Sub(step.From).Seconds()
	if len(u.uploads.samples) == 0 {
		u.recordSample(step.From)
	}
	u.collectDemands(step.From,
		u.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(step.From, step.To) }), seconds)
	granted, load := make([]float64, len(u.brokers)), load.Extra{Span: step, UsesSpareCapacity: true}
	for id := kafka.BrokerID(1); int(id) < len(u.brokers); id++ {
		b := &u.brokers[id]
		extra := u.extraUploadTraffic(id, step.From)
		if granted[id] = b.written + extra.NetworkOut; math.Abs(extra.NetworkOut) >= 1 {
			load.Brokers, load.TrafficByBroker = append(load.Brokers, id), append(load.TrafficByBroker, extra)
		}
	}
	for _, d := range u.demands {
		if u.backlog[d.partition] -= d.bytesPerSecond * seconds * granted[d.leader] /
			u.brokers[d.leader].wanted; u.backlog[d.partition] < 1 {
			u.backlog[d.partition] = 0
		}
	}
	if u.recordSample(step.To); len(load.Brokers) > 0 {
		u.uploads.loads = append(u.uploads.loads, load)
	}
}

// extraUploadTraffic returns by how much a broker's uploads exceed the rate of its new records. A backlog
// gets the baseline capacity that regular traffic leaves, and is read from disk if it has left the page cache.
func (u *uploadSimulator) extraUploadTraffic(id kafka.BrokerID, at sim.Time) load.Traffic {
	b := &u.brokers[id]
	rate := b.wanted / max(1, b.threadShare, b.quotaShare)
	if rate < b.written && rate < b.wanted {
		u.uploads.bottleneck = "the copier threads are saturated; raise remote.log.manager.copier.thread.pool.size"
		if b.quotaShare > b.threadShare {
			u.uploads.bottleneck = "the upload quota is too low; raise remote.log.manager.copy.max.bytes.per.second"
		}
	}
	if b.backlogBytes > 0 && rate > 0 {
		mean := u.Load.MeanLoadOf(id)
		regular, credit := mean.TrafficAt(at, len(mean.Brokers)), load.NewBurstCredit(mean.Hardware)
		longTerm := scenario.Day.Seconds()
		rate = min(rate, b.written+max(0, credit.SpareCapacity(&regular, mean.Hardware, longTerm).NetworkOut))
		if b.backlogBytes*regular.DiskWrite > b.written*float64(mean.Hardware.PageCache) {
			rate = min(rate, credit.ReadCapacity(&regular, mean.Hardware, longTerm))
			return load.Traffic{NetworkOut: rate - b.written, DiskRead: rate - b.usualDiskReads}
		}
	}
	return load.Traffic{NetworkOut: rate - b.written, DiskRead: b.usualDiskReads * (rate - b.written) / max(1, b.written)}
}

func (u *uploadSimulator) recordSample(at sim.Time) {
	s := sample{at: at}
	if slices.Max(u.backlog) > 0 {
		s.byPartition, s.byTopic = slices.Clone(u.backlog), make([]float64, len(u.Spec.Topics))
		for t := range s.byTopic {
			for p := range u.PartitionsOfTopic(t) {
				s.byTopic[t] += u.backlog[p]
			}
		}
	}
	u.uploads.samples = append(u.uploads.samples, s)
}

// Finish repeats the simulation of uploads with the records that were actually written, and adds
// its traffic and warnings to the run.
func (st *Stage) Finish(logSizes LogSizeFunc) {
	if len(st.uploads.samples) == 0 {
		return
	}
	st.Simulate(logSizes)
	st.Load.AddExtra(st.uploads.loads...)
	if st.uploads.bottleneck != "" {
		st.Warn(diag.UploadsOverloaded.Warning(
			"uploads to the object store fell behind the producers, because " + st.uploads.bottleneck))
	}
}

// A LogSizeFunc returns the mean size of each partition's local log in bytes.
type LogSizeFunc func(at sim.Time) []float64

// PeakBacklog returns the most bytes that waited for their upload at one time, in all topics together.
func (h *History) PeakBacklog() (peak float64) {
	for _, s := range h.samples {
		sum := 0.0
		for _, bytes := range s.byTopic {
			sum += bytes
		}
		peak = max(peak, sum)
	}
	return peak
}

// UnsentBytes returns the bytes that were written to topics and deleted before the topics became tiered. It is
// negative if their logs held more than the run had written.
func (h *History) UnsentBytes() float64 { return h.unsentBytes }
