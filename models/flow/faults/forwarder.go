package faults

import (
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// WaitOfForwardedRecords returns the part of a partition's write stall in which a forwarding group
// has a record that waits for it. The partition receives the given fraction of the stream. A group
// that loses its source at the same time has only the records that were unacknowledged by then, and
// often none.
func (st *Stage) WaitOfForwardedRecords(
	s *recordstream.Stream,
	partition int,
	fraction float64,
	stall timespan.Span,
) timespan.Span {
	g := &st.Spec.Groups[s.ForwardingGroupIndex]
	for _, outage := range st.periodsWithoutCluster(s.ForwardingGroupIndex) {
		if !outage.Contains(stall.From.Add(setup.MetadataRefreshDelay)) {
			continue
		}
		seed := rng.DeriveSeed(rng.DeriveSeed(st.Seed, uint64(outage.From)), uint64(partition))
		random := rng.New(seed, "group/"+g.Name, "unacknowledged copies of "+st.Spec.Producers[s.ProducerIndex].Name)
		unacked := fraction *
			s.RecordsBetween(max(0, outage.From.Add(-impact.EstimateSynchronousLatency(st.Spec, g.Writer))),
				outage.From)
		if random.Exp() < unacked { // At least one record of a Poisson process has arrived.
			stall = stall.Capped(g.Writer.Config.DeliveryTimeout)
		} else {
			stall.From = min(outage.To, stall.To)
		}
	}
	running := st.periodOfMembers(s.ForwardingGroupIndex, stall.From)
	from := max(stall.From, running.From)
	return timespan.Span{From: from, To: max(from, min(stall.To, running.To))}
}

// periodOfMembers returns when a group's members start, and when they first end with a failover or a
// region from the given time on. A member that closes gives up its last request after
// request.timeout.ms.
func (st *Stage) periodOfMembers(group int, at sim.Time) timespan.Span {
	g := &st.Spec.Groups[group]
	period := timespan.Span{To: sim.Never}
	if x := st.StandbyGroups.WithIndex(group); x != nil {
		period.From = sim.Time(x.ResumeAt)
	}
	if x := st.StandbyGroups.Replacing(group); x != nil {
		period.To = min(sim.Time(x.ResumeAt), sim.Time(x.StopAt).Add(g.Config.RequestTimeout))
	}
	for i := range st.Spec.Faults {
		if f := &st.Spec.Faults[i]; zones.LosesRegion(st.Spec, f, g.Location) && sim.Time(f.At).Add(f.Duration) > at {
			period.To = min(period.To, sim.Time(f.At))
		}
	}
	return period
}
