package batch

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/sim"
)

// frozenLeader loses, duplicates and reorders something, and moves leaderships.
func frozenLeader() act {
	return act{
		topics: "  - {name: events, partitions: 6, replication_factor: 3, config: {min.insync.replicas: 2}}\n",
		producers: `  - {name: p, topic: events, instances: 2, rate: 600/s, record_size: 200 B, client: java, config: {acks: 1}}
  - {name: q, topic: events, rate: 100/s, record_size: 200 B, client: franz-go, config: {acks: 0, enable.idempotence: false}}
`,
		consumers: "  - {group: a, topics: [events], members: 3, processing: {time: 0 ms}, client: java}\n  - {group: b, topics: [events], members: 1, processing: {time: 0 ms}, client: franz-go}\n",
		faults:    "  - {at: 5 s, kind: broker_pause, target: broker 1, duration: 12 s}\n  - {at: 20 s, kind: broker_stop, target: broker 2, duration: 1 s}\n  - {at: 30 s, kind: broker_crash, target: broker 3, duration: 3 s}\n",
		duration:  "60 s",
	}
}

// TestPartitionsAddUpToTheRun: what a run tells by partition is what its result says of all
// of them, and asking changes nothing of the run.
func TestPartitionsAddUpToTheRun(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	s := frozenLeader().set(t)
	plain := s.run(0)
	s.runner.meter = newPartitionMeter(s.runner.plane.shared.plan)
	s.runner.meter.instants = append(s.runner.meter.instants, sim.Never) // to the end of the run
	o := s.run(0)
	if o.rep.Fingerprint != plain.rep.Fingerprint {
		t.Errorf("the run has fingerprint %v when it is looked at, and else %v", o.rep.Fingerprint, plain.rep.Fingerprint)
	}
	sums := map[string]float64{}
	for _, p := range s.runner.meter.views(&s.runner.world) {
		sums["produce.stall"] = max(sums["produce.stall"], (p.Stall.To - p.Stall.From).Seconds())
		sums["leaderless.time"] += p.Leaderless.Seconds()
		sums["under_replicated.time"] += p.UnderReplicated.Seconds()
		sums["under_min_isr.time"] += p.UnderMinISR.Seconds()
		sums["records.lost.acked"] += float64(p.LostAcked)
		sums["records.truncated"] += float64(p.Truncated)
		sums["records.phantom"] += float64(p.Phantom)
		sums["records.duplicated.produced"] += float64(p.Duplicated)
		sums["elections.clean"] += float64(p.Clean + p.Preferred)
		sums["elections.unclean"] += float64(p.Unclean)
		sums["isr.shrinks"] += float64(p.Shrinks)
		sums["isr.expands"] += float64(p.Expands)
		for _, r := range p.Reads {
			sums["records.out_of_order"] += float64(r.Disordered)
		}
	}
	for name, sum := range sums { // order: each is compared by itself
		within(t, "the sum of "+name, sum, o.value(name)-1e-6, o.value(name)+1e-6)
	}
	for _, name := range []string{"records.lost.acked", "elections.clean", "leaderless.time", "isr.shrinks"} {
		if sums[name] == 0 {
			t.Errorf("%s is 0, and the comparison empty", name)
		}
	}
}

// TestViewEndsWhenAllIsWell: the faults of this act are over after 33 s, and a broker takes some
// seconds to start and to copy what it missed.
func TestViewEndsWhenAllIsWell(t *testing.T) {
	t.Parallel()
	s := frozenLeader().set(t)
	v, err := s.runner.View(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	within(t, "the end of the view", v.End.Seconds(), 35, 50)
	for i, p := range v.Partitions {
		if last := p.Held[len(p.Held)-1]; last != (PartitionState{}) {
			t.Errorf("partition %d lacks something at the end: %+v", i, last)
		}
		if len(p.Held) != 7 {
			t.Errorf("partition %d was looked at %d times, want each beginning and end of a fault, and the last", i, len(p.Held))
		}
	}
}

// TestWhatTheLeaderHasAloneIsWhatACrashCosts: in each of 30 replications without a fault, the
// records that are so at 2 s are those that are lost when the leader dies then.
func TestWhatTheLeaderHasAloneIsWhatACrashCosts(t *testing.T) {
	t.Parallel()
	a := act{
		duration:  "2100 ms",
		producers: "  - {name: p, topic: events, instances: 4, rate: 3000/s, record_size: 200 B, client: java, config: {acks: 1, linger.ms: 0}}\n",
	}
	quiet := a.set(t)
	a.faults = "  - {at: 2 s, kind: broker_crash, target: broker 1}\n"
	broken := a.set(t)
	n, some := few(30), 0
	for i := range n {
		_, underWay, err := quiet.runner.UnderWay(t.Context(), i)
		if err != nil {
			t.Fatal(err)
		}
		want := int64(0)
		for _, x := range underWay[0].Alone {
			if x.Span.From < 2*time.Second && x.Span.To >= 2*time.Second {
				want += x.Records
			}
		}
		if lost := broken.run(i).value("records.lost.acked"); lost != float64(want) {
			t.Errorf("replication %d loses %g records in a crash, and its leader had %d alone", i, lost, want)
		}
		if want > 0 {
			some++
		}
	}
	if some < n/6 {
		t.Errorf("in %d of %d replications the leader had something alone: too few to tell", some, n)
	}
}
