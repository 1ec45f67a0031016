package batch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/sim"
)

// sizes are the sizes that a group was asked to have, one after the other.
func sizes(decisions []result.Decision) []int {
	var all []int
	for _, d := range decisions {
		if d.From != d.To {
			all = append(all, d.To)
		}
	}
	return all
}

// TestGroupGrowsAndShrinks: a member can do 500 records/s. Members come while there are 1,600,
// and go when it is 400 again; nothing is lost or left by that.
func TestGroupGrowsAndShrinks(t *testing.T) {
	s := act{
		topics:   "  - {name: events, partitions: 12, replication_factor: 1}\n",
		duration: "40 s",
		producers: "  - {name: p, topic: events, record_size: 100 B, client: franz-go, config: {acks: 1}, " +
			"rate: {shape: steps, steps: [{at: 0 s, rate: 400/s}, {at: 10 s, rate: 1600/s}, {at: 20 s, rate: 400/s}]}}\n",
		consumers: `  - group: g
    topics: [events]
    protocol: cooperative
    processing: {time: 2 ms}
    client: franz-go
    autoscaler: {kind: threshold, metric: records_per_second, scale_up_above: 450/s, scale_down_below: 200/s, increment: 2, decrement: 1, min: 1, max: 6, interval: 2 s, cooldown: 4 s}
`,
	}.set(t)
	for i := range 3 {
		o := s.run(i)
		got := sizes(o.rep.Decisions)
		if most := slices.Max(got); most < 5 || got[len(got)-1] >= most {
			t.Errorf("the group had %v members, want 5 or 6 in the burst and fewer later", got)
		}
		if most, _ := o.most("consumers.members"); int(most) != slices.Max(got) {
			t.Errorf("at most %d members ran, and %v were asked for", most, got)
		}
		if n := o.value("records.in_flight_at_end") + o.value("records.lost.skipped"); n != 0 {
			t.Errorf("%g records were not processed", n)
		}
	}
}

// A script is an autoscaler that has other members at certain times, whatever it sees.
type script struct {
	steps []autoscale.Entry
	saw   []autoscale.View
}

func (s *script) Next() time.Duration {
	if len(s.steps) == 0 {
		return time.Hour
	}
	return s.steps[0].At
}

func (s *script) Look(v *autoscale.View) autoscale.Decision {
	s.saw = append(s.saw, *v)
	d := s.steps[0].Decision
	s.steps = s.steps[1:]
	return d
}

// follows plays a replication of a group whose autoscaler is a script of times and members.
func (s *stage) follows(look func(w *world, e *sim.Event), steps ...int) (outcome, *script) {
	x := &script{}
	for i := 0; i < len(steps); i += 2 {
		x.steps = append(x.steps, autoscale.Entry{At: time.Duration(steps[i]) * time.Second, Decision: autoscale.Decision{Members: steps[i+1]}})
	}
	begun := false
	return s.observe(0, func(w *world, _ *sim.Event) {
		if group := &w.cluster.consumers.scaling[0]; !begun {
			begun, group.scaler = true, x
			group.plan(w)
		}
	}, look), x
}

// grows is a group of 24 partitions that may have 12 members.
func grows(config, autoscaler string) act {
	return act{
		topics:    "  - {name: events, partitions: 24, replication_factor: 1}\n",
		duration:  "70 s",
		producers: "  - {name: p, topic: events, rate: 240/s, keys: {count: 2400}, record_size: 100 B, client: franz-go, config: {acks: 1}}\n",
		consumers: "  - {group: g, topics: [events], protocol: cooperative, processing: {time: 1 ms}, client: franz-go, " +
			"config: {" + config + "}, autoscaler: {kind: threshold, metric: cpu, scale_up_above: 1, scale_down_below: 0, max: 12, interval: 1 h, " + autoscaler + "}}\n",
	}
}

// TestMemberStartsSlowly: a member that takes 20 s to start is asked for at once and there
// 20 s later; one that nobody wants any more by then never starts.
func TestMemberStartsSlowly(t *testing.T) {
	var ran []int
	_, saw := grows("session.timeout.ms: 45000", "startup: 20 s").set(t).follows(func(w *world, e *sim.Event) {
		if n := w.cluster.upMembers(0); e.At >= at(0) && (len(ran) == 0 || ran[len(ran)-1] != n) {
			ran = append(ran, n)
			if n == 4 && since(e.At) != 25*time.Second {
				t.Errorf("the fourth member started at %v, want 25 s", since(e.At))
			}
		}
	}, 5, 4, 20, 4, 26, 8, 30, 6, 35, 2, 60, 2)
	if want := []int{1, 2, 3, 4, 3, 2}; !slices.Equal(ran, want) {
		t.Errorf("%v members ran, want %v: those that were asked for at 26 s never", ran, want)
	}
	if v := saw.saw[1]; v.Members != 4 || v.Ready != 1 {
		t.Errorf("after 15 s there were %d members, %d of them ready; want 4 and 1", v.Members, v.Ready)
	}
}

// TestStaticMembersLeaveTheirPartitions (KIP-345, KAFKA-16758): three of twelve members are
// removed. Those with a group.instance.id do not leave the group, so six partitions of
// 10 records/s wait for 45 s.
func TestStaticMembersLeaveTheirPartitions(t *testing.T) {
	look := func(*world, *sim.Event) {}
	for _, c := range []struct {
		config    string
		low, high float64 // longest wait, in s
	}{
		{"session.timeout.ms: 45000", 0, 7},
		{"session.timeout.ms: 45000, group.instance.id: worker", 42, 52},
	} {
		o, _ := grows(c.config, "min: 12").set(t).follows(look, 10, 9)
		lag, _ := o.most("lag.records")
		oldest, _ := o.most("lag.time")
		seconds := time.Duration(oldest).Seconds()
		within(t, c.config+": seconds that a record waits", seconds, c.low, c.high)
		// 60/s wait, give or take how evenly 2,400 keys fall: four standard errors of 600 are 16 %.
		within(t, c.config+": records that wait", float64(lag), 0.8*60*c.low, 1.2*60*c.high)
	}
}

// TestFirstAssignmentOfAnEmptyGroup: it comes when a window of 3 s has brought no other member
// (GroupMetadataManager.tryCompleteInitialRebalanceElseSchedule; the first member does not
// count as one).
func TestFirstAssignmentOfAnEmptyGroup(t *testing.T) {
	for _, c := range []struct {
		joins    []int // seconds
		assigned float64
	}{
		{[]int{0}, 3},
		{[]int{0, 1}, 6},
		{[]int{0, 2, 4, 5, 11}, 9},
		{[]int{0, 2, 5, 8, 11, 14}, 18},
	} {
		a := grows("session.timeout.ms: 45000", "")
		a.duration = "20 s"
		a.consumers = strings.Replace(a.consumers, "kind: threshold, metric: cpu, scale_up_above: 1, scale_down_below: 0", "kind: keda", 1)
		var steps []int
		for n, second := range c.joins {
			steps = append(steps, second, n+1)
		}
		first := sim.Never
		a.set(t).follows(func(w *world, e *sim.Event) {
			if first == sim.Never && slices.ContainsFunc(w.cluster.records, func(r record) bool { return r.done != 0 }) {
				first = min(first, e.At)
			}
		}, steps...)
		within(t, fmt.Sprintf("joins at %v: seconds until the first record is read", c.joins), since(first).Seconds(), c.assigned, c.assigned+0.5)
	}
}
