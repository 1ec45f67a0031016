package uploads

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A simulator advances the upload backlog of all partitions in steps.
type simulator struct {
	Input
	history    *History // the result so far, which logSizesAt reads too
	logSizesAt LogSizeFunc
	backlog    []float64 // bytes, by partition
	isTiered   []bool    // by topic
	demands    []demand
	brokers    []brokerUploads // indexed by broker ID
}

// A demand is the rate at which a partition could upload in a step if it had its leader to itself.
type demand struct {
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

// run simulates the whole load period, unless the uploads always keep up.
func (u *simulator) run() {
	if u.alwaysKeepsUp() {
		return
	}
	for t := range u.Spec.Topics {
		u.isTiered = append(u.isTiered, u.TopicAt(t, -1).Config.IsTiered())
	}
	loadEnd, _ := u.LoadAndRunEnd()
	longest := max(u.Spec.Duration/setup.LoadSamplesPerRun, time.Millisecond)
	topicChanges := u.Cluster.Topics().ChangeTimes()
	for from, lastChange := sim.Time(0), sim.Time(0); from < loadEnd; {
		change := min(loadEnd, u.NextObjectStoreChange(from))
		for _, at := range topicChanges {
			if at > from {
				change = min(change, at)
			}
		}
		// Steps are short after a change, because a backlog can drain within minutes.
		to := min(change, from.Add(min(longest, max(time.Minute, from.Sub(lastChange)/4))))
		u.addLogsOfNewlyTieredTopics(from)
		u.Cluster.SetPlacementToTime(from)
		u.runStep(timespan.Span{From: from, To: to})
		from = to
		if to == change {
			lastChange = to
		}
	}
}

// alwaysKeepsUp reports whether no fault delays uploads, and brokers could upload twice the peak rate,
// which leaves room for the partitions of failed leaders.
func (u *simulator) alwaysKeepsUp() bool {
	if u.NextObjectStoreChange(-1) != sim.Never || u.Cluster.Topics() != nil {
		return false
	}
	loadEnd, _ := u.LoadAndRunEnd()
	u.collectDemands(0, u.BytesByPartition(func(s *recordstream.Stream) float64 { return s.PeakRate(0, loadEnd) }), 1)
	keepsUp := u.history.bottleneck == "" && !slices.ContainsFunc(u.brokers, func(b brokerUploads) bool {
		return 2*max(b.threadShare, b.quotaShare) > 1
	})
	u.history.bottleneck = ""
	clear(u.backlog)
	return keepsUp
}

// addLogsOfNewlyTieredTopics adds the closed segments of each topic that has just become tiered to the
// backlog.
func (u *simulator) addLogsOfNewlyTieredTopics(at sim.Time) {
	for t := range u.isTiered {
		if u.isTiered[t] || !u.TopicAt(t, at).Config.IsTiered() {
			continue
		}
		u.isTiered[t] = true
		logs := u.logSizesAt(at - 1)
		rates := u.PartitionWriteRates(at)
		written := u.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) })
		for p := range u.PartitionsOfTopic(t) {
			u.backlog[p] = max(0, logs[p]-u.TopicAt(t, at).ClosedSegmentBytes(rates[p])/2)
			u.history.unsentBytes += written[p] - logs[p]
		}
		u.recordSample(at)
	}
}

// collectDemands adds the bytes written in a step to the backlog, and computes what each partition and
// broker wants to upload.
func (u *simulator) collectDemands(at sim.Time, written []float64, seconds float64) {
	u.demands = u.demands[:0]
	clear(u.brokers)
	states := u.Faults.BrokerStatesAt(at)
	for t := range u.Spec.Topics {
		topic := u.TopicAt(t, at)
		if !topic.Config.IsTiered() {
			continue
		}
		c := &u.Spec.Clusters[topic.Cluster]
		isStoreDown := u.Spec.IsObjectStoreDown(topic.Cluster, at.Sub(0))
		for p := range u.PartitionsOfTopic(t) {
			leader := slices.MinFunc(u.Cluster.Replicas(int32(p)), func(a, b kafka.BrokerID) int {
				return int(states[a]) - int(states[b])
			})
			if states[leader] == faults.BrokerDown {
				continue
			}
			b := &u.brokers[leader]
			rate := written[p] / seconds
			b.written += rate
			b.backlogBytes += u.backlog[p]
			b.usualDiskReads += float64(rate * u.UploadDiskReadShares[t])
			u.backlog[p] += written[p]
			if isStoreDown || u.backlog[p] <= 0 {
				continue
			}
			segment := cmp.Or(topic.ClosedSegmentBytes(rate), float64(topic.Config.SegmentBytes))
			limit := tiered.PartitionUploadRate(c, segment)
			if rate > limit {
				u.history.bottleneck = "a partition uploads one segment at a time; add partitions to topic " +
					topic.Name
			}
			wanted := min(limit, u.backlog[p]/seconds)
			b.wanted += wanted
			b.quotaShare += wanted / tiered.UploadQuota(c, segment)
			b.threadShare += wanted / limit / float64(c.Config.Tiered.CopierThreads)
			u.demands = append(u.demands, demand{p, leader, wanted})
		}
	}
}

func (u *simulator) runStep(step timespan.Span) {
	seconds := step.To.Sub(step.From).Seconds()
	if len(u.history.samples) == 0 {
		u.recordSample(step.From)
	}
	written := u.BytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(step.From, step.To) })
	u.collectDemands(step.From, written, seconds)
	granted := make([]float64, len(u.brokers))
	change := load.Extra{Span: step, UsesSpareCapacity: true, User: wait.UploadTraffic}
	for id := kafka.BrokerID(1); int(id) < len(u.brokers); id++ {
		b := &u.brokers[id]
		extra := u.extraUploadTraffic(id, step.From)
		granted[id] = b.written + extra.NetworkOut
		if math.Abs(extra.NetworkOut) >= 1 {
			change.Brokers = append(change.Brokers, id)
			change.TrafficByBroker = append(change.TrafficByBroker, extra)
		}
	}
	for _, d := range u.demands {
		u.backlog[d.partition] -= d.bytesPerSecond * seconds * granted[d.leader] / u.brokers[d.leader].wanted
		if u.backlog[d.partition] < 1 {
			u.backlog[d.partition] = 0
		}
	}
	u.recordSample(step.To)
	if len(change.Brokers) > 0 {
		u.history.loads = append(u.history.loads, change)
	}
}

// extraUploadTraffic returns by how much a broker's uploads exceed the rate of its new records. A backlog
// gets the baseline capacity that regular traffic leaves, and is read from disk if it has left the page cache.
func (u *simulator) extraUploadTraffic(id kafka.BrokerID, at sim.Time) brokerload.Traffic {
	b := &u.brokers[id]
	rate := b.wanted / max(1, b.threadShare, b.quotaShare)
	if rate < b.written && rate < b.wanted {
		u.history.bottleneck = "the copier threads are saturated; raise remote.log.manager.copier.thread.pool.size"
		if b.quotaShare > b.threadShare {
			u.history.bottleneck = "the upload quota is too low; raise remote.log.manager.copy.max.bytes.per.second"
		}
	}
	if b.backlogBytes > 0 && rate > 0 {
		mean := u.Load.MeanLoadOf(id)
		regular := mean.TrafficAt(at, len(mean.Brokers))
		credit := brokerload.NewBurstCredit(mean.Hardware)
		longTerm := scenario.Day.Seconds()
		rate = min(rate, b.written+max(0, credit.SpareCapacity(&regular, mean.Hardware, longTerm).NetworkOut))
		if b.backlogBytes*regular.DiskWrite > b.written*float64(mean.Hardware.PageCache) {
			rate = min(rate, credit.BacklogCapacity(&regular, mean.Hardware, longTerm).DiskRead)
			return brokerload.Traffic{NetworkOut: rate - b.written, DiskRead: rate - b.usualDiskReads}
		}
	}
	return brokerload.Traffic{
		NetworkOut: rate - b.written, DiskRead: b.usualDiskReads * (rate - b.written) / max(1, b.written),
	}
}

func (u *simulator) recordSample(at sim.Time) {
	s := sample{at: at}
	if slices.Max(u.backlog) > 0 {
		s.byPartition = slices.Clone(u.backlog)
		s.byTopic = make([]float64, len(u.Spec.Topics))
		for t := range s.byTopic {
			for p := range u.PartitionsOfTopic(t) {
				s.byTopic[t] += u.backlog[p]
			}
		}
	}
	u.history.samples = append(u.history.samples, s)
}
