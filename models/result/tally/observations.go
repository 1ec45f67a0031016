package tally

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A list gathers observations.
type list struct{ items []result.Observation }

func (l *list) value(name, label string, v float64) { l.maybe(name, label, v, true) }

func (l *list) count(name, label string, n int64) { l.maybe(name, label, float64(n), true) }

func (l *list) maybe(name, label string, v float64, seen bool) {
	l.items = append(l.items, result.Observation{Name: name + label, Observed: seen, Value: v})
}

func (l *list) share(name, label string, s Share) { l.maybe(name, label, s.Value, s.Known) }

func (l *list) ratio(name, label string, numerator, denominator float64) {
	l.items = append(l.items, result.Observation{
		Name: name + label, Observed: denominator > 0, Numerator: numerator, Denominator: denominator,
	})
}

func (l *list) distribution(name, label string, d *stats.Sketch) {
	o := result.Observation{Name: name + label}
	if d.Count() > 0 {
		o.Observed, o.Distribution = true, d
	}
	l.items = append(l.items, o)
}

// Observations lists what follows from the sheet, always in the same order for a
// Spec.
func (s *Sheet) Observations() []result.Observation {
	l := &list{}
	s.bounds(l)
	s.ledger(l)
	s.times(l)
	s.groups(l)
	s.nodes(l)
	s.quotas(l)
	s.brokers(l)
	s.services(l)
	s.operations(l)
	return l.items
}

// Undrained is a sentence for each group whose lag had not drained, and for work on the cluster that had not ended.
func (s *Sheet) Undrained() (words []string) {
	for g := range s.Groups {
		if s.Groups[g].Peak.Held() {
			words = append(words, "group "+s.Spec.Groups[g].Name+" had not drained its lag when the run ended, so lag.drain has no value there")
		}
	}
	for i := range s.Requests {
		if r := &s.Requests[i]; result.ManyOpen(float64(r.InFlight), float64(r.Total)) {
			words = append(words, "requests of "+s.Spec.Requests[i].Name+" still waited when the run ended, and requests.availability leaves those out; give them a timeout, or the run a longer drain")
		}
	}
	return append(words, s.unfinished()...)
}

// bounds lists the worst case of acknowledged loss.
func (s *Sheet) bounds(l *list) {
	s.byProducers(func(label string, of []int) {
		bound := int64(0)
		for _, p := range of {
			bound += s.Producers[p].Bound
		}
		l.maybe("loss.bound.acked", label, float64(bound), s.Bounded)
	})
}

// byProducers calls row for all producers, those of each topic, and each.
func (s *Sheet) byProducers(row func(label string, of []int)) {
	all, writers := s.writers()
	row("", all)
	for t, label := range topicLabels(s.Spec) {
		row(label, writers[t])
	}
	for p := range s.Spec.Producers {
		row(Label("producer", s.Spec.Producers[p].Name), all[p:p+1])
	}
}

// writers are all producers, and those of each topic.
func (s *Sheet) writers() (all []int, byTopic [][]int) {
	byTopic = make([][]int, len(s.Spec.Topics))
	for p := range s.Producers {
		t := s.Spec.Producers[p].Topic
		all, byTopic[t] = append(all, p), append(byTopic[t], p)
	}
	return all, byTopic
}

// ledger lists the records by total, topic and producer, and the rebalances of
// all groups.
func (s *Sheet) ledger(l *list) {
	s.byProducers(func(label string, of []int) {
		var sum Records
		for _, p := range of {
			sum.add(&s.Producers[p].Records)
		}
		l.records(label, &sum)
		s.speed(l, label, of)
		if label == "" {
			l.rebalances("", s.Groups)
		}
	})
}

// speed lists how fast those producers are that wait for each acknowledgement.
func (s *Sheet) speed(l *list, label string, of []int) {
	acked, wait := int64(0), false
	for _, p := range of {
		if s.Spec.Producers[p].Arrivals == scenario.AfterAck {
			acked, wait = acked+s.Producers[p].Acked, true
		}
	}
	l.maybe("produce.rate", label, float64(acked)/s.Load.Seconds(), wait && s.Load > 0)
}

func (l *list) records(label string, r *Records) {
	l.count("records.generated", label, r.Generated)
	l.count("records.acked", label, r.Acked)
	l.count("records.delivered", label, r.Delivered)
	l.count("records.lost.acked", label, r.LostAcked)
	l.count("records.lost.buffer", label, r.LostBuffer)
	l.count("records.lost.expired", label, r.LostExpired)
	l.count("records.lost.unconfirmed", label, r.LostUnconfirmed)
	l.count("records.lost.client_crash", label, r.LostClientCrash)
	l.count("records.lost.retention", label, r.LostRetention)
	l.count("records.lost.skipped", label, r.LostSkipped)
	l.count("records.in_flight_at_end", label, r.InFlight)
	l.count("records.truncated", label, r.Truncated)
	l.count("records.phantom", label, r.Phantom)
	l.count("records.duplicated.produced", label, r.DuplicatedWrite)
	l.ratio("produce.success", label, float64(r.Generated-r.LostBuffer-r.LostExpired-r.Phantom), float64(r.Generated))
}

// rebalances lists those of some groups.
func (l *list) rebalances(label string, groups []Group) {
	count, pause, paused := int64(0), time.Duration(0), false
	for g := range groups {
		count += groups[g].Rebalances
		pause = max(pause, groups[g].Pause)
		paused = paused || groups[g].Paused
	}
	l.count("rebalances", label, count)
	l.maybe("rebalance.pause", label, pause.Seconds(), paused)
}

// times lists latencies, stalls and the control plane.
func (s *Sheet) times(l *list) {
	spec := s.Spec
	all, writers := s.writers()
	l.distribution("produce.latency", "", s.latency(all))
	every, byTopic := s.readings()
	l.reads("", every)
	l.count("fencings", "", s.Fencings)
	s.partitions(l, "", 0, len(s.Topics))
	for t, label := range topicLabels(spec) {
		s.partitions(l, label, t, t+1)
		l.reads(label, byTopic[t])
		l.distribution("produce.latency", label, s.latency(writers[t]))
	}
	for p := range spec.Producers {
		l.distribution("produce.latency", Label("producer", spec.Producers[p].Name), s.Producers[p].Latency)
	}
}

// latency pools the produce latencies of some producers.
func (s *Sheet) latency(of []int) *stats.Sketch {
	sum := new(stats.Sketch)
	for _, p := range of {
		sum.Merge(s.Producers[p].Latency)
	}
	return sum
}

// readings are what groups read: all, and by topic.
func (s *Sheet) readings() (all []Read, byTopic [][]Read) {
	byTopic = make([][]Read, len(s.Spec.Topics))
	for g := range s.Groups {
		for k, r := range s.Groups[g].Reads {
			t := s.Spec.Groups[g].Topics[k]
			all, byTopic[t] = append(all, r), append(byTopic[t], r)
		}
	}
	return all, byTopic
}

// reads lists what groups read of topics.
func (l *list) reads(label string, of []Read) {
	duplicated, disordered, delivery := int64(0), int64(0), new(stats.Sketch)
	retried, dead, fails := int64(0), int64(0), false
	for i := range of {
		retried, dead, fails = retried+of[i].Retried, dead+of[i].DeadLettered, fails || of[i].Fails
		duplicated += of[i].Duplicated
		disordered += of[i].Disordered
		delivery.Merge(of[i].Delivery)
	}
	l.count("records.duplicated.consumed", label, duplicated)
	l.count("records.out_of_order", label, disordered)
	l.maybe("records.retried", label, float64(retried), fails)
	l.maybe("records.dead_lettered", label, float64(dead), fails)
	l.distribution("delivery.latency", label, delivery)
}

// offered is for how long a topic's partitions were there to be written to, all together in ns.
func (s *Sheet) offered(topic int) float64 {
	var grows []*scenario.Fault
	for i := range s.Spec.Faults {
		if f := &s.Spec.Faults[i]; f.Kind == scenario.AddPartitions && f.Topic == topic {
			grows = append(grows, f)
		}
	}
	slices.SortStableFunc(grows, func(a, b *scenario.Fault) int { return cmp.Compare(a.At, b.At) })
	count := s.Spec.Topics[topic].Partitions
	sum := float64(s.Load) * float64(count)
	for _, f := range grows {
		more := max(0, f.Partitions-count)
		sum += float64(max(0, s.Load-f.At)) * float64(more)
		count += more
	}
	return sum
}

// partitions lists what is known of the partitions of topics from … to−1.
func (s *Sheet) partitions(l *list, label string, from, to int) {
	var sum Topic
	failover, whole := new(stats.Sketch), 0.0
	for t := from; t < to; t++ {
		x := &s.Topics[t]
		sum.Clean += x.Clean
		sum.Unclean += x.Unclean
		sum.Shrinks += x.Shrinks
		sum.Expands += x.Expands
		sum.Stall, sum.Unelected = max(sum.Stall, x.Stall), max(sum.Unelected, x.Unelected)
		sum.Leaderless += x.Leaderless
		sum.UnderReplicated += x.UnderReplicated
		sum.Recovering = sum.Recovering || x.Recovering
		sum.UnderMinISR += x.UnderMinISR
		sum.Unavailable += x.Unavailable
		failover.Merge(x.Failover)
		whole += s.offered(t)
	}
	l.value("produce.stall", label, sum.Stall.Seconds())
	l.ratio("produce.availability", label, whole-float64(sum.Unavailable), whole)
	l.value("leaderless.time", label, sum.Leaderless.Seconds())
	l.value("under_replicated.time", label, sum.UnderReplicated.Seconds())
	l.unfinished(sum.UnderReplicated, sum.Recovering)
	l.value("under_min_isr.time", label, sum.UnderMinISR.Seconds())
	l.count("elections.clean", label, sum.Clean)
	l.count("elections.unclean", label, sum.Unclean)
	l.count("isr.shrinks", label, sum.Shrinks)
	l.count("isr.expands", label, sum.Expands)
	l.distribution("leader.failover", label, failover)
	l.unfinished(sum.Unelected, sum.Unelected > 0)
}

// groups lists the groups; what all of them have in common is the worst of them,
// their pool, or their sum.
func (s *Sheet) groups(l *list) {
	l.distribution("lag.records", "", s.worst(func(g *Group) *stats.Sketch { return g.LagRecords }))
	l.distribution("lag.time", "", s.worst(func(g *Group) *stats.Sketch { return g.LagTime }))
	l.distribution("lag.committed", "", s.worst(func(g *Group) *stats.Sketch { return g.LagCommitted }))
	drain, drained, held := time.Duration(0), false, false
	used, members := time.Duration(0), new(stats.Sketch)
	for i := range s.Groups {
		g := &s.Groups[i]
		if d, ok := g.Peak.Drain(); ok {
			drain, drained = max(drain, d), true
		}
		held = held || g.Peak.Held() // then the worst of all groups is not known
		used += s.podTime(i)
		members.Merge(g.Members)
	}
	l.maybe("lag.drain", "", drain.Seconds(), drained && !held)
	for i := range s.Groups {
		l.unfinished(s.Groups[i].Peak.Elapsed(), s.Groups[i].Peak.Held())
	}
	l.distribution("consumers.members", "", members)
	l.value("consumers.time", "", used.Seconds())
	for i := range s.Groups {
		g := &s.Groups[i]
		label := Label("group", s.Spec.Groups[i].Name)
		l.rebalances(label, s.Groups[i:i+1])
		l.reads(label, g.Reads)
		l.distribution("lag.records", label, g.LagRecords)
		l.distribution("lag.time", label, g.LagTime)
		l.distribution("lag.committed", label, g.LagCommitted)
		d, ok := g.Peak.Drain()
		l.maybe("lag.drain", label, d.Seconds(), ok)
		l.unfinished(g.Peak.Elapsed(), g.Peak.Held())
		l.distribution("consumers.members", label, g.Members)
		l.value("consumers.time", label, s.podTime(i).Seconds())
	}
}

// podTime is the total time for which a group's pods ran.
func (s *Sheet) podTime(group int) time.Duration {
	return s.Groups[group].MemberTime / time.Duration(s.Spec.Groups[group].PerPod())
}

// worst is the sketch of the group with the largest maximum.
func (s *Sheet) worst(of func(g *Group) *stats.Sketch) *stats.Sketch {
	var worst *stats.Sketch
	for i := range s.Groups {
		if d := of(&s.Groups[i]); d.Count() > 0 && (worst.Count() == 0 || d.Max() > worst.Max()) {
			worst = d
		}
	}
	return worst
}

// brokers lists the brokers' loads.
func (s *Sheet) brokers(l *list) {
	pool := func(of func(b *Broker) *stats.Sketch) *stats.Sketch {
		sum := new(stats.Sketch)
		for i := range s.Brokers {
			sum.Merge(of(&s.Brokers[i]))
		}
		return sum
	}
	l.distribution("network.in", "", pool(func(b *Broker) *stats.Sketch { return b.In }))
	l.distribution("network.out", "", pool(func(b *Broker) *stats.Sketch { return b.Out }))
	l.distribution("disk.write", "", pool(func(b *Broker) *stats.Sketch { return b.Written }))
	l.share("broker.utilization", "", s.Busiest)
	for _, r := range s.Resources {
		l.share("broker.utilization", Label("resource", r.Name), r.Use)
	}
	l.share("broker.utilization.peak", "", s.Peak)
	for _, r := range s.Resources {
		l.share("broker.utilization.peak", Label("resource", r.Name), r.Peak)
	}
	labels := brokerLabels(s.Spec)
	for i := range s.Brokers {
		b, label := &s.Brokers[i], labels[i]
		l.share("broker.utilization", label, b.Busiest)
		l.share("broker.utilization.peak", label, b.Peak)
		l.distribution("network.in", label, b.In)
		l.distribution("network.out", label, b.Out)
		l.distribution("disk.write", label, b.Written)
	}
}
