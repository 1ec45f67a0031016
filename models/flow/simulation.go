package flow

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A simulation holds the state of one replication of the flow model.
type simulation struct {
	*plan
	streams        []stream // copy of the plan's streams, with this replication's dropped records
	ctx            context.Context
	sampler        *impact.Sampler
	seed           uint64
	cluster        cluster
	random         rng.Stream      // random stream for sampling incidents
	forcedSample   int             // sample number (from 1) for the first incident; 0 picks one at random
	producers      []producerState // copy of the plan's producers, with this replication's state
	stalls         []streamStall
	forwardStalls  [][]streamStall // by group: stalls of the records that the group forwards
	topics         []tally.Topic
	groups         []*consumerGroup
	nodePools      *nodes.Pools     // nodes on which group members run
	baselineGroups []*consumerGroup // groups that never lagged, each with a distinct baseline
	readOutages    [][]readOutage   // indexed by group
	fencings       float64
	losses         []recordLosses // indexed by producer
	unhealthy      []unhealthyPartitions
	firstIncident  *SampledIncident
	brokerFaults   []brokerFault
	clusterOutages []clusterOutage
	extraLoads     []extraLoad
	serviceRun     serviceRun
	contention     [][contentionKinds]contention // by topic; nil if no replica had to catch up
	operations     tally.Operations
	warnings       []string
	scraper        *scraper // nil if metrics are not scraped

	leaderless, underMinISR, unavailable countedUntil
}

// recordLosses counts the effects of incidents on a producer's records. atRisk is the upper bound
// on lost acknowledged records.
type recordLosses struct{ acked, truncated, phantom, duplicated, unconfirmed, atRisk float64 }

func (p *plan) newSimulation(ctx context.Context, sampler *impact.Sampler, seed uint64) *simulation {
	own := *p
	own.spec = failures.Draw(p.spec, seed)
	p = &own
	d := &simulation{
		plan: p, streams: slices.Clone(p.streams), ctx: ctx, sampler: sampler, seed: seed, cluster: placeReplicas(p.spec, seed),
		random:    rng.New(seed, "incidents", "draws"),
		producers: slices.Clone(p.producers), losses: make([]recordLosses, len(p.spec.Producers)),
		topics: make([]tally.Topic, len(p.spec.Topics)), readOutages: make([][]readOutage, len(p.spec.Groups)), groups: make([]*consumerGroup, len(p.spec.Groups)),
		forwardStalls: make([][]streamStall, len(p.spec.Groups)), nodePools: nodes.New(p.spec, 0),
	}
	for t := range d.topics {
		d.topics[t].Failover = new(stats.Sketch)
	}
	return d
}

// simulateBrokerFaults applies all broker faults and reassignments, and computes their effect on
// producers.
func (d *simulation) simulateBrokerFaults() error {
	d.resolveFaults()
	for _, x := range groupIntoIncidents(d.brokerFaults, &d.cluster) {
		if err := d.applyIncident(&x); err != nil {
			return err
		}
	}
	if err := d.completeReassignments(); err != nil {
		return err
	}
	d.countPreferredElections()
	d.resolveStalls()
	return nil
}

// resolveFaults resolves the targets of broker faults. Targets depend on completed reassignments,
// reassignments wait for brokers that are down, and both affect disk usage, so the calculation is
// repeated with the results of the previous pass.
func (d *simulation) resolveFaults() {
	find := func(full []brokerFault) {
		targets := rng.New(d.seed, "faults", "random targets")
		d.brokerFaults, d.warnings = d.resolveBrokerFaults(full, &targets)
		d.simulateCatchUp()
	}
	find(nil)
	if len(d.cluster.reassignments) > 0 && len(d.brokerFaults) > 0 {
		find(nil)
	}
	if d.spec.HasDiskCapacityLimit() {
		if full := d.simulateDiskUsage(); len(full) > 0 {
			find(full)
		}
	}
}

// pickSample returns the index of the sampled incident to use next.
func (d *simulation) pickSample() int {
	n := d.random.IntN(d.sampler.SampleCount())
	if d.forcedSample > 0 {
		n, d.forcedSample = (d.forcedSample-1)%d.sampler.SampleCount(), 0
	}
	return n
}

// applyIncident samples the impact of an incident from the batch model and applies it to each
// affected topic.
func (d *simulation) applyIncident(x *incident) error {
	at := x.brokerFaults[0].at
	d.cluster.seekPlacement(at)
	draw := d.pickSample()
	classes, numbers := x.classifyPartitions(&d.cluster)
	fencingsCounted := false
	for len(classes) > 0 {
		topic, n := classes[0].topic, 1
		for n < len(classes) && classes[n].topic == topic {
			n++
		}
		first := int32(d.cluster.firstPartition[topic])
		end := first + int32(d.spec.Topics[topic].Partitions)
		faults, brokers := x.batchFaults(numbers, first, end)
		request := impact.Incident{Topic: topic, Faults: faults, Brokers: brokers, Rate: d.meanPartitionRate(topic, at), LogAge: min(d.priorUptime+at.Sub(0), d.spec.Topics[topic].Config.RetentionTime), Rack: x.firstRack(&d.cluster)}
		request.Classes, request.LedShare = d.affectedClasses(classes[:n])
		if d.firstIncident == nil {
			d.firstIncident = &SampledIncident{request, draw}
		}
		outcomes, err := d.sampler.Outcomes(d.ctx, request, draw)
		if err != nil {
			return err
		}
		if !fencingsCounted {
			fencings, err := d.sampler.FencedBrokers(d.ctx, request, draw)
			if err != nil {
				return err
			}
			d.fencings += float64(fencings) * float64(x.brokerCount()) / float64(max(1, brokers))
			fencingsCounted = true
		}
		for i := range outcomes {
			d.addLossBound(x, &classes[i])
			classes[i].syncLead = x.syncLeadTimes(&d.cluster, classes[i].partitions, first, end)
		}
		if err := d.resampleOffline(x, &request, numbers, classes[:n], outcomes, draw); err != nil {
			return err
		}
		for i := range outcomes {
			d.applyOutcome(at, &classes[i], &outcomes[i], d.timeUntilOthersWritable(classes[:n], outcomes, i), draw)
		}
		d.applyHeadOfLineBlocking(at, classes[:n], outcomes)
		d.electInterimLeaders(x, classes[:n], outcomes)
		d.recordClusterOutage(x, outcomes)
		classes = classes[n:]
	}
	return nil
}

// affectedClasses returns the impact classes of a topic's affected partitions, and the share of the
// topic's partitions whose leader fails.
func (d *simulation) affectedClasses(classes []partitionClass) (hit []impact.PlacementClass, led float64) {
	for i := range classes {
		c := &classes[i]
		if hit = append(hit, c.class); c.class[0] != 0 {
			led += float64(len(c.partitions)) / float64(d.spec.Topics[c.topic].Partitions)
		}
	}
	return hit, led
}

// meanPartitionRate returns the mean records per second per partition of a topic at the given time.
func (d *simulation) meanPartitionRate(topic int, at sim.Time) unit.Rate {
	sum := 0.0
	for _, i := range d.byTopic[topic] {
		sum += d.streams[i].rate(at)
	}
	return unit.Rate(sum / float64(d.spec.Topics[topic].Partitions))
}

// timeUntilOthersWritable returns the time after which the topic accepts writes in some partition
// outside classes[one].
func (d *simulation) timeUntilOthersWritable(classes []partitionClass, outcomes []impact.Outcome, one int) time.Duration {
	hit, soonest := 0, scenario.Forever
	for i := range classes {
		hit += len(classes[i].partitions)
		if i != one {
			soonest = min(soonest, outcomes[i].ProduceStall.To)
		}
	}
	if hit < d.spec.Topics[classes[one].topic].Partitions {
		return 0
	}
	return soonest
}

// applyOutcome applies a sampled outcome to all partitions of a class. othersWritable is the time
// after which the topic's other partitions accept writes.
func (d *simulation) applyOutcome(at sim.Time, class *partitionClass, o *impact.Outcome, othersWritable time.Duration, draw int) {
	t, n := &d.topics[class.topic], float64(len(class.partitions))
	loadEnd, last := d.endTimes()
	slowest := o.UnderReplicated
	if o.Leaderless >= last.Sub(at) {
		t.PendingFailover = max(t.PendingFailover, last.Sub(at))
	}
	for _, x := range []struct {
		lasts *time.Duration
		after time.Duration
	}{{&o.Leaderless, 0}, {&o.Unavailable, 0}, {&o.UnderReplicated, o.ISRShrinkDelay}, {&o.UnderMinISR, o.ISRShrinkDelay}} {
		*x.lasts = min(*x.lasts, max(0, loadEnd.Sub(at)-x.after)) // a permanent state is counted only until the load ends
	}
	o.ProduceStall.To = min(o.ProduceStall.To, last.Sub(at)+1) // records can stay pending past the end of the run
	t.Leaderless += scaleDuration(o.Leaderless, n) - d.leaderless.overlap(class.partitions, at, o.Leaderless)
	t.UnderMinISR += scaleDuration(o.UnderMinISR, n) - d.underMinISR.overlap(class.partitions, at.Add(o.ISRShrinkDelay), o.UnderMinISR)
	t.Unavailable += scaleDuration(o.Unavailable, n) - d.unavailable.overlap(class.partitions, at, o.Unavailable)
	if o.Failover > 0 {
		t.Failover.Add(int64(o.Failover), uint64(len(class.partitions)))
	}
	t.CleanElections += roundToInt(o.CleanElections * n)
	t.UncleanElections += roundToInt(o.UncleanElections * n)
	t.ISRShrinks += roundToInt(o.ISRShrinks * n)
	t.ISRExpands += roundToInt(o.ISRExpands * n)
	d.recordUnhealthy(tally.SeriesLeaderless, at, o.Leaderless, len(class.partitions))
	d.recordUnhealthy(d.seriesLayout.UnderMinISRIndex(), at.Add(o.ISRShrinkDelay), o.UnderMinISR, len(class.partitions))
	reroute := d.rerouteTimesOf(at, class, o, othersWritable)
	for i, p := range class.partitions {
		own := o
		if class.syncLead != nil && slowest != scenario.Forever {
			own = new(*o)
			own.UnderReplicated = min(o.UnderReplicated, max(slowest-class.syncLead[i], o.UnderMinISR))
		}
		t.UnderReplicated += own.UnderReplicated
		d.recordUnhealthy(tally.SeriesUnderReplicated, at.Add(o.ISRShrinkDelay), own.UnderReplicated, 1)
		t.Stall = max(t.Stall, d.stallPartition(p, span{at.Add(o.ProduceStall.From), at.Add(o.ProduceStall.To)}, reroute))
		tail := float64(o.UnreplicatedTail.Draw(d.random.Float64()))
		d.distributeLosses(p, class.ackedSafe, at, at.Add(max(0, o.UnderReplicated-o.Leaderless)), recordLosses{acked: o.LostAcked + tail, truncated: o.Truncated + tail, phantom: o.Phantom, duplicated: o.Duplicated})
		d.distributeUnconfirmedLosses(p, at, o.LostAcksZero)
		d.addReadOutages(p, at, own, draw)
	}
}

// recordUnhealthy adds a number of partitions to a time series for the given period.
func (d *simulation) recordUnhealthy(line int, from sim.Time, lasts time.Duration, partitions int) {
	x := unhealthyPartitions{line, from, from.Add(lasts), partitions}
	if n := len(d.unhealthy); n > 0 && d.unhealthy[n-1].seriesIndex == line && d.unhealthy[n-1].from == from && d.unhealthy[n-1].to == x.to {
		d.unhealthy[n-1].partitions += partitions
	} else if lasts > 0 {
		d.unhealthy = append(d.unhealthy, x)
	}
}

func scaleDuration(d time.Duration, n float64) time.Duration { return time.Duration(float64(d) * n) }

func roundToInt(v float64) int64 { return int64(v + 0.5) }

// metadataRefreshDelay approximates how long a client needs to learn that the controller has fenced
// a partition's leader. It is short because a client refreshes its metadata as soon as a request
// fails.
const metadataRefreshDelay = time.Second

// stallPartition records that writes to a partition were not acknowledged during gap, and returns
// the longest wait of a record. Producers that choose partitions themselves switch to other
// partitions at the times given by others.
func (d *simulation) stallPartition(p int32, gap span, others rerouteTimes) (longest time.Duration) {
	topic, number := d.cluster.topicOf(p)
	for i := range d.streams {
		s := &d.streams[i]
		if s.topic != topic {
			continue
		}
		until, waited := gap.to, gap.to.Sub(gap.from)
		if reroute := others.startFor(&d.spec.Producers[s.producer]); reroute < gap.to {
			until = reroute
			if limit := s.config.DeliveryTimeout; limit != scenario.Forever {
				waited = min(waited, until.Sub(gap.from)+limit)
			}
		}
		d.recordStall(streamStall{gap, until, i, s.partitionShare(number)})
		if !s.isRerouted { // rerouted streams are handled later, by recordReroutedStalls
			longest = max(longest, waited)
		}
	}
	return longest
}

// recordStall records a write stall for the producer or forwarding group that writes the stream.
func (d *simulation) recordStall(x streamStall) {
	if group := d.streams[x.stream].forwarder; group != noIndex {
		d.forwardStalls[group] = append(d.forwardStalls[group], x)
		return
	}
	d.stalls = append(d.stalls, x)
}

// distributeLosses divides the losses of a partition among its producers. Lost acknowledged records
// are attributed only to producers whose settings do not protect them, if there are any.
func (d *simulation) distributeLosses(p int32, safe []bool, at, last sim.Time, o recordLosses) {
	if o == (recordLosses{}) {
		return
	}
	topic, number := d.cluster.topicOf(p)
	sum, losers := 0.0, 0.0
	for i := range d.streams {
		if s := &d.streams[i]; s.topic == topic {
			writes := s.partitionShare(number) * s.rate(at)
			sum += writes
			if !safe[i] {
				losers += writes
			}
		}
	}
	for i := range d.streams {
		s := &d.streams[i]
		if s.topic != topic || sum == 0 {
			continue
		}
		l, writes := &d.losses[s.producer], s.partitionShare(number)*s.rate(at)
		part, loses := writes/sum, writes/sum
		if losers > 0 {
			if loses = writes / losers; safe[i] {
				loses = 0
			}
		}
		if available := s.partitionShare(number) * (s.records(0, last) + s.rate(at)*d.priorUptime.Seconds()); loses*o.acked > available { // the sampled incident may have had a longer log
			loses = available / o.acked
			part = min(part, loses)
		}
		l.acked += loses * o.acked
		l.truncated += loses * o.truncated
		l.phantom += part * o.phantom
		l.duplicated += part * o.duplicated
	}
}

// distributeUnconfirmedLosses divides a partition's lost records among the producers that write to
// it with acks=0.
func (d *simulation) distributeUnconfirmedLosses(p int32, at sim.Time, records float64) {
	if records == 0 {
		return
	}
	topic, number := d.cluster.topicOf(p)
	rates, total := make([]float64, len(d.byTopic[topic])), 0.0
	for k, i := range d.byTopic[topic] {
		if s := &d.streams[i]; s.config.Acks == scenario.AcksNone {
			rates[k] = s.partitionShare(number) * s.rate(at)
			total += rates[k]
		}
	}
	for k, i := range d.byTopic[topic] {
		if rates[k] > 0 {
			d.losses[d.streams[i].producer].unconfirmed += records * rates[k] / total
		}
	}
}

// addReadOutages records a read outage of a partition for each group that consumes it.
func (d *simulation) addReadOutages(p int32, at sim.Time, o *impact.Outcome, draw int) {
	d.scraper.recordImpact(p, at, o)
	topic, number := d.cluster.topicOf(p)
	groupIndex := 0
	for g := range d.spec.Groups {
		first := 0
		for _, t := range d.spec.Groups[g].Topics {
			if t != topic {
				first += d.spec.Topics[t].Partitions
				continue
			}
			if groupIndex < len(o.Groups) {
				if x, ok := d.sampleReadOutage(at, &o.Groups[groupIndex], o.ProduceStall.To); ok {
					x.partition, x.resumeOffset, x.expiredUntil, x.isForwarded = int32(first+number), draw, max(x.expiredUntil, d.expiredUntil(topic, at.Add(o.ProduceStall.To))), d.isForwardedOnly(topic)
					d.readOutages[g] = append(d.readOutages[g], x)
				}
			}
			groupIndex++
			break
		}
	}
}

// isForwardedOnly reports whether all records of a topic are written by forwarding groups.
func (d *simulation) isForwardedOnly(topic int) bool {
	return !slices.ContainsFunc(d.byTopic[topic], func(i int) bool { return d.streams[i].forwarder == noIndex })
}

// expiredUntil returns the time before which all records offered to a stalled topic expire, given
// that writes succeed again at resume. If the run ends first, it returns resume. Records of a
// forwarding group never expire, because the group retries them.
func (d *simulation) expiredUntil(topic int, resume sim.Time) sim.Time {
	if _, last := d.endTimes(); resume > last {
		return resume
	}
	longest := time.Duration(0)
	for _, i := range d.byTopic[topic] {
		if longest = max(longest, d.streams[i].config.DeliveryTimeout); d.streams[i].forwarder != noIndex {
			longest = scenario.Forever
		}
	}
	return resume.Add(-longest)
}

// sampleReadOutage returns the outage that one group experiences in a partition, or false if the
// group is not affected. If the group had not yet read all records when the leader became
// unresponsive, those records wait until a fetch succeeds, and no other records are delayed
// further.
func (d *simulation) sampleReadOutage(at sim.Time, r *impact.GroupOutcome, written time.Duration) (x readOutage, ok bool) {
	x, ok = readOutageFromSpans(at, r.RecordWaits, r.VisibleLags, written)
	if r.UnreadTail.IsEmpty() {
		return x, ok
	}
	n := r.UnreadTail.Draw(d.random.Float64())
	if n == 0 {
		return x, ok
	}
	silent, ok := readOutageFromSpans(at, r.FetchStalls, nil, written)
	silent.priorBacklog, silent.expiredUntil = float64(n), min(x.from, at.Add(written))
	return silent, ok
}

// readOutageFromSpans builds a read outage from the sampled stalls of individual consumers. It
// returns false if no consumer stalls.
func readOutageFromSpans(at sim.Time, consumers, lags []impact.Span, written time.Duration) (x readOutage, ok bool) {
	x.from, x.hiddenUntil = sim.Never, sim.Never
	for i, stall := range consumers {
		if stall.To <= stall.From {
			continue
		}
		x.from, x.hiddenUntil = min(x.from, at.Add(stall.From)), min(x.hiddenUntil, at.Add(stall.To))
		resume := readResume{at: at.Add(stall.To)}
		if i < len(lags) && lags[i].To > 0 {
			resume.lagVisibleAt = at.Add(lags[i].From)
		}
		x.resumes = append(x.resumes, resume)
	}
	if len(x.resumes) == 0 {
		return x, false
	}
	if resume := at.Add(written); resume > x.from { // records are not visible before they are written
		x.hiddenUntil = min(x.hiddenUntil, resume)
	}
	return x, true
}

// applyHeadOfLineBlocking stalls acks=all writes to healthy partitions that share a leader with a
// stalled partition. A broker answers the requests of one connection in order, so one delayed
// response delays everything that the client has sent to that leader.
func (d *simulation) applyHeadOfLineBlocking(at sim.Time, classes []partitionClass, outcomes []impact.Outcome) {
	topic := classes[0].topic
	until := make([]impact.Span, len(d.cluster.hostedPartitions)) // indexed by the leader's broker ID - 1
	hit := map[int32]bool{}
	for i := range classes {
		for _, p := range classes[i].partitions {
			hit[p] = true
			wait, leader := outcomes[i].ProduceStall, &until[d.cluster.leaderAt(p, at)-1]
			if outcomes[i].UnderMinISR > 0 { // the leader rejects new writes at once, and earlier requests time out
				wait.To = min(wait.To, wait.From+d.maxRequestTimeout(topic))
			}
			if classes[i].class[0] == 0 && wait.To > leader.To {
				*leader = wait
			}
		}
	}
	for i := range d.streams {
		s := &d.streams[i]
		if s.topic != topic || s.config.Acks != scenario.AcksAll {
			continue
		}
		for n := range s.partitions {
			p := int32(d.cluster.firstPartition[topic] + n)
			if wait := until[d.cluster.leaderAt(p, at)-1]; wait.To > wait.From && !hit[p] {
				d.recordStall(streamStall{span{at.Add(wait.From), at.Add(wait.To)}, at.Add(wait.To), i, s.partitionShare(n)})
				d.addReadOutages(p, at, &impact.Outcome{ProduceStall: wait, Groups: d.readStallsForAllGroups(topic, wait)}, 0)
			}
		}
	}
}

// maxRequestTimeout returns the longest time that any producer of a topic waits for a response.
func (d *simulation) maxRequestTimeout(topic int) time.Duration {
	longest := time.Duration(0)
	for _, i := range d.byTopic[topic] {
		config := d.streams[i].config
		longest = max(longest, config.RequestTimeout+config.RequestOverhead)
	}
	return longest
}

// readStallsForAllGroups returns one read stall with the given span for each group that consumes a
// topic.
func (d *simulation) readStallsForAllGroups(topic int, span impact.Span) []impact.GroupOutcome {
	var reads []impact.GroupOutcome
	for g := range d.spec.Groups {
		for _, t := range d.spec.Groups[g].Topics {
			if t == topic {
				reads = append(reads, impact.GroupOutcome{RecordWaits: []impact.Span{span}})
			}
		}
	}
	return reads
}
