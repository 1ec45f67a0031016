package flow

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// An uploadHistory records how far the uploads of tiered topics are behind during a run, beyond their
// usual delay. It is empty if they always keep up.
type uploadHistory struct {
	samples []uploadSample
	loads   []extraBrokerLoad // difference between the actual uploads and the rate of new records
	// unsentBytes corrects the uploaded bytes for topics that become tiered during the run: the bytes
	// written until then, minus the size of their logs at that time.
	unsentBytes float64
	bottleneck  string // the reason why uploads are slower than writes, or ""
}

// An uploadSample holds the upload backlog in bytes at one time. Both slices are nil without a backlog.
type uploadSample struct {
	at                   sim.Time
	byPartition, byTopic []float64
}

// interpolate returns element i of one of the samples' slices at the given time.
func (h *uploadHistory) interpolate(at sim.Time, i int, of func(*uploadSample) []float64) float64 {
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

func (h *uploadHistory) indexAfter(at sim.Time) int {
	return sort.Search(len(h.samples), func(k int) bool { return h.samples[k].at > at })
}

func (h *uploadHistory) partitionBacklog(p int, at sim.Time) float64 {
	return h.interpolate(at, p, func(s *uploadSample) []float64 { return s.byPartition })
}

func (h *uploadHistory) topicBacklog(topic int, at sim.Time) float64 {
	return h.interpolate(at, topic, func(s *uploadSample) []float64 { return s.byTopic })
}

// nextSampleTime returns the time of the first sample after at, or Never.
func (h *uploadHistory) nextSampleTime(at sim.Time) sim.Time {
	if k := h.indexAfter(at); k < len(h.samples) {
		return h.samples[k].at
	}
	return sim.Never
}

// nextObjectStoreChange returns the first start or end of an object store outage after at, or Never.
func (sm *simulation) nextObjectStoreChange(at sim.Time) sim.Time {
	next := sim.Never
	for i := 0; sm.hasTieredStorage && i < len(sm.spec.Faults); i++ {
		switch f := &sm.spec.Faults[i]; {
		case f.Kind != scenario.ObjectStoreOutage:
		case sim.Time(f.At) > at:
			next = min(next, sim.Time(f.At))
		case f.Duration != scenario.Forever && sim.Time(f.At+f.Duration) > at:
			next = min(next, sim.Time(f.At+f.Duration))
		}
	}
	return next
}

// uploadsPerByte returns how many times a leader sends each byte of a topic to the object store.
func (sm *simulation) uploadsPerByte(topic int, at sim.Time) float64 {
	if sm.hasTieredStorage && sm.topicAt(topic, at).Config.IsTiered() {
		return 1
	}
	return 0
}

// addUploadTraffic adds the uploads of one partition of a record stream to the traffic of its leader.
func (sm *simulation) addUploadTraffic(w *steadyInterval, leader kafka.BrokerID, stream, partition int, at sim.Time) {
	if s := &sm.streams[stream]; leader != kafka.NoBroker && sm.uploadsPerByte(s.TopicIndex, at) > 0 {
		sm.addUploadShare(w.streamShareOf(int(leader)-1, stream), s.TopicIndex, s.RecordFractionOfPartition(partition))
	}
}

// addUploadShare adds the uploads of a fraction of a topic's records to x, if the topic is ever tiered.
func (p *precomputedScenario) addUploadShare(x *brokerStreamShare, topic int, fraction float64) {
	if p.hasTieredStorage && p.spec.IsEverTiered(topic) {
		x.sentToFollowersAndConsumers += fraction
		x.readFromDisk += float64(fraction * p.uploadDiskReadShares[topic])
	}
}

// estimateUploadDiskReads computes which part of each topic's uploads is read from disk, at the mean rates.
func (p *precomputedScenario) estimateUploadDiskReads() {
	if !p.hasTieredStorage {
		return
	}
	rates, written := p.spec.PartitionWriteRatesByTopic(0), make([]float64, len(p.spec.Clusters))
	for i, rate := range rates {
		t := &p.spec.Topics[i]
		written[t.Cluster] += rate * float64(t.Partitions*t.ReplicationFactor) / float64(len(p.spec.Clusters[t.Cluster].Brokers))
	}
	for i, rate := range rates {
		t := &p.spec.Topics[i]
		cache, fillSeconds := float64(p.spec.Clusters[t.Cluster].Brokers[0].Hardware.PageCache), t.ClosedSegmentBytes(rate)/max(1, rate)
		p.uploadDiskReadShares = append(p.uploadDiskReadShares, tiered.UploadDiskReadShare(cache, written[t.Cluster]*fillSeconds))
	}
}

// An uploadSimulator advances the upload backlog of all partitions in steps.
type uploadSimulator struct {
	*simulation
	backlog  []float64 // bytes, by partition
	isTiered []bool    // by topic
	demands  []uploadDemand
	brokers  []brokerUploads // indexed by broker ID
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

// simulateUploads computes the upload backlog through the run, given the broker faults and
// reassignments that are known so far.
func (sm *simulation) simulateUploads() {
	if sm.uploads = (uploadHistory{}); !sm.hasTieredStorage {
		return
	}
	u := uploadSimulator{simulation: sm, backlog: make([]float64, sm.cluster.PartitionCount()), brokers: make([]brokerUploads, sm.cluster.BrokerCount()+1)}
	if u.alwaysKeepsUp() {
		return
	}
	for t := range sm.spec.Topics {
		u.isTiered = append(u.isTiered, sm.topicAt(t, -1).Config.IsTiered())
	}
	loadEnd, _ := sm.loadAndRunEnd()
	longest, topicChanges := max(sm.spec.Duration/loadSamplesPerRun, time.Millisecond), sm.cluster.Topics().ChangeTimes()
	for from, lastChange := sim.Time(0), sim.Time(0); from < loadEnd; {
		change := min(loadEnd, sm.nextObjectStoreChange(from))
		for _, at := range topicChanges {
			if at > from {
				change = min(change, at)
			}
		}
		// Steps are short after a change, because a backlog can drain within minutes.
		to := min(change, from.Add(min(longest, max(time.Minute, from.Sub(lastChange)/4))))
		u.addLogsOfNewlyTieredTopics(from)
		sm.cluster.SetPlacementToTime(from)
		u.runStep(timespan.Span{From: from, To: to})
		if from = to; to == change {
			lastChange = to
		}
	}
}

// alwaysKeepsUp reports whether no fault delays uploads, and brokers could upload twice the peak rate,
// which leaves room for the partitions of failed leaders.
func (u *uploadSimulator) alwaysKeepsUp() bool {
	if u.nextObjectStoreChange(-1) != sim.Never || u.cluster.Topics() != nil {
		return false
	}
	loadEnd, _ := u.loadAndRunEnd()
	u.collectDemands(0, u.bytesByPartition(func(s *recordstream.Stream) float64 { return s.PeakRate(0, loadEnd) }), 1)
	keepsUp := u.uploads.bottleneck == "" && !slices.ContainsFunc(u.brokers, func(b brokerUploads) bool { return 2*max(b.threadShare, b.quotaShare) > 1 })
	u.uploads.bottleneck = ""
	clear(u.backlog)
	return keepsUp
}

// addLogsOfNewlyTieredTopics adds the closed segments of each topic that has just become tiered to the
// backlog.
func (u *uploadSimulator) addLogsOfNewlyTieredTopics(at sim.Time) {
	for t := range u.isTiered {
		if u.isTiered[t] || !u.topicAt(t, at).Config.IsTiered() {
			continue
		}
		u.isTiered[t] = true
		logs, rates := u.logSizes(at-1, meanRetentionExcess), u.partitionWriteRates(at)
		written := u.bytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(0, at) })
		for p := range u.partitionsOfTopic(t) {
			u.backlog[p] = max(0, logs[p]-u.topicAt(t, at).ClosedSegmentBytes(rates[p])/2)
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
	states := u.brokerStatesAt(at)
	for t := range u.spec.Topics {
		topic := u.topicAt(t, at)
		if !topic.Config.IsTiered() {
			continue
		}
		c, isStoreDown := &u.spec.Clusters[topic.Cluster], u.spec.IsObjectStoreDown(topic.Cluster, at.Sub(0))
		for p := range u.partitionsOfTopic(t) {
			leader := slices.MinFunc(u.cluster.Replicas(int32(p)), func(a, b kafka.BrokerID) int { return int(states[a]) - int(states[b]) })
			if states[leader] == brokerDown {
				continue
			}
			b, rate := &u.brokers[leader], written[p]/seconds
			b.written, b.backlogBytes = b.written+rate, b.backlogBytes+u.backlog[p]
			b.usualDiskReads += float64(rate * u.uploadDiskReadShares[t])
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
	u.collectDemands(step.From, u.bytesByPartition(func(s *recordstream.Stream) float64 { return s.RecordsBetween(step.From, step.To) }), seconds)
	granted, load := make([]float64, len(u.brokers)), extraBrokerLoad{Span: step, usesSpareCapacity: true}
	for id := kafka.BrokerID(1); int(id) < len(u.brokers); id++ {
		b := &u.brokers[id]
		extra := u.extraUploadTraffic(id, step.From)
		if granted[id] = b.written + extra.networkOut; math.Abs(extra.networkOut) >= 1 {
			load.brokers, load.trafficByBroker = append(load.brokers, id), append(load.trafficByBroker, extra)
		}
	}
	for _, d := range u.demands {
		if u.backlog[d.partition] -= d.bytesPerSecond * seconds * granted[d.leader] / u.brokers[d.leader].wanted; u.backlog[d.partition] < 1 {
			u.backlog[d.partition] = 0
		}
	}
	if u.recordSample(step.To); len(load.brokers) > 0 {
		u.uploads.loads = append(u.uploads.loads, load)
	}
}

// extraUploadTraffic returns by how much a broker's uploads exceed the rate of its new records. A backlog
// gets the baseline capacity that regular traffic leaves, and is read from disk if it has left the page cache.
func (u *uploadSimulator) extraUploadTraffic(id kafka.BrokerID, at sim.Time) traffic {
	b := &u.brokers[id]
	rate := b.wanted / max(1, b.threadShare, b.quotaShare)
	if rate < b.written && rate < b.wanted {
		u.uploads.bottleneck = "the copier threads are saturated; raise remote.log.manager.copier.thread.pool.size"
		if b.quotaShare > b.threadShare {
			u.uploads.bottleneck = "the upload quota is too low; raise remote.log.manager.copy.max.bytes.per.second"
		}
	}
	if b.backlogBytes > 0 && rate > 0 {
		load := u.meanLoadOf(id)
		regular, credit, longTerm := load.trafficAt(at, len(load.brokers)), newBurstCredit(load.hardware), scenario.Day.Seconds()
		rate = min(rate, b.written+max(0, credit.spareCapacity(&regular, load.hardware, longTerm).networkOut))
		if b.backlogBytes*regular.diskWrite > b.written*float64(load.hardware.PageCache) {
			rate = min(rate, credit.readCapacity(&regular, load.hardware, longTerm))
			return traffic{networkOut: rate - b.written, diskRead: rate - b.usualDiskReads}
		}
	}
	return traffic{networkOut: rate - b.written, diskRead: b.usualDiskReads * (rate - b.written) / max(1, b.written)}
}

func (u *uploadSimulator) recordSample(at sim.Time) {
	s := uploadSample{at: at}
	if slices.Max(u.backlog) > 0 {
		s.byPartition, s.byTopic = slices.Clone(u.backlog), make([]float64, len(u.spec.Topics))
		for t := range s.byTopic {
			for p := range u.partitionsOfTopic(t) {
				s.byTopic[t] += u.backlog[p]
			}
		}
	}
	u.uploads.samples = append(u.uploads.samples, s)
}

// finishUploads repeats the simulation of uploads with the records that were actually written, and adds
// its traffic and warnings to the run.
func (sm *simulation) finishUploads() {
	if len(sm.uploads.samples) == 0 {
		return
	}
	sm.simulateUploads()
	if sm.extraLoads = append(sm.extraLoads, sm.uploads.loads...); sm.uploads.bottleneck != "" {
		sm.warnings = append(sm.warnings, diag.UploadsOverloaded.Warning(
			"uploads to the object store fell behind the producers, because "+sm.uploads.bottleneck))
	}
}
