package worstcase

import (
	"fmt"
	"math/bits"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/shrink/reduction"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A role is the kind of component that a fault affects.
type role uint8

const (
	broker role = iota
	controller
	producer
	zone
)

// peers is the set of nodes from which a server is cut off.
type peers uint8

const (
	otherBrokers peers = 1 << iota
	controllers
	producers
	consumers

	servers  = otherBrokers | controllers
	clients  = producers | consumers
	everyone = servers | clients
)

// An event is a fault without its target and timing.
type event struct {
	role    role
	kind    scenario.FaultKind
	cutFrom peers
	// spared, if above 0, is the number of a target broker whose stripe stays connected. An active controller then fences
	// all other leaders at once, and those brokers take over.
	spared int
}

func cut(from peers) event { return event{kind: scenario.NetworkPartition, cutFrom: from} }

// A start is the time at which a fault begins, relative to the previous one. The values lie on both sides of the
// broker's session timeout, of replica.lag.time.max.ms, and of the previous fault's end.
type start uint8

const (
	together start = iota
	beforeEnd
	afterEnd
	afterISRShrinks
	afterFencing
	afterRecovery
	beforeFencing
	late // long before the previous fault ends, and longer after it has begun
	startCount
)

// A length is the duration of a fault. Together with the starts, it determines the order of recovery.
type length uint8

const (
	longest length = iota
	brief          // shorter than the session timeout
	medium         // long enough for the ISR to shrink
	lengthCount
)

// A step is one fault of a sequence.
type step struct {
	event
	target int // index into the configuration's targets of that role
	start  start
	length length
}

// A sequence is a series of faults that are aimed at one configuration. It does not depend on the size of the cluster
// or on how long a fault may last, so all stages of the search can simulate it.
type sequence struct {
	on    *configuration
	steps []step
}

func (c *configuration) newSequence(steps ...step) sequence {
	steps = slices.Clone(steps)
	steps[0].start = together
	return sequence{c, steps}
}

func (s sequence) key() string { return fmt.Sprint(s.on.index, s.steps) }

// shape is equal for sequences that differ only in their timing, or in which component has which role.
func (s sequence) shape() string {
	shape := []any{s.on.index}
	for _, a := range s.steps {
		shape = append(shape, a.role, a.kind, a.cutFrom, a.spared > 0, slices.IndexFunc(s.steps, a.hasSameTarget))
	}
	return fmt.Sprint(shape)
}

func (a step) hasSameTarget(b step) bool { return a.role == b.role && a.target == b.target }

// complexity orders sequences with about the same loss. Fewer faults come first.
func (s sequence) complexity() (sum int) {
	const perFault = 100
	for _, a := range s.steps {
		sum += perFault + bits.OnesCount8(uint8(a.cutFrom))
		if a.length == longest {
			sum++
		}
	}
	return sum
}

// isAllowed reports whether a stage may try a sequence. Losing the disks of all replicas would hide the other ways, so
// it has a stage of its own. A process that is down cannot fail again.
func (s sequence) isAllowed(ofAllDisks bool) bool {
	periods := s.periods(s.on.timing)
	lostDisks := map[int]bool{}
	for i, a := range s.steps {
		if a.target >= s.on.targetCount(a.role) || !slices.Contains(s.on.events, a.event) {
			return false
		}
		if a.kind == scenario.DiskLoss {
			lostDisks[a.target] = true
		}
		for k, earlier := range s.steps[:i] {
			if a.hasSameTarget(earlier) && a.cutFrom|earlier.cutFrom == 0 && periods[i].at <= periods[k].end() {
				return false
			}
		}
	}
	if s.on.canInject != nil {
		if faults, _ := s.on.faults(s); !s.on.canInject(faults) {
			return false
		}
	}
	return ofAllDisks || len(lostDisks) < s.on.topic.ReplicationFactor
}

// A timing has the times from which the periods of a sequence follow.
type timing struct {
	firstAt, longest   time.Duration
	session, isrShrink time.Duration
}

const (
	moment       = 2 * time.Second  // separates a fault from the event that it precedes or follows
	recoveryTime = 30 * time.Second // lets a broker rejoin; lossbound.ForAnyFaults allows up to a minute
)

func newTiming(c *scenario.BrokerConfig, longest time.Duration) timing {
	isrShrink := reduction.ISRShrinkTime(c)
	return timing{firstAt: time.Minute, longest: longest, session: c.SessionTimeout, isrShrink: isrShrink}
}

// forScreening returns a timing whose faults only just outlast the cluster's timeouts.
func (t timing) forScreening() timing {
	t.firstAt = 10 * time.Second
	t.longest = t.duration(medium)
	return t
}

func (t timing) duration(l length) time.Duration {
	durations := [lengthCount]time.Duration{longest: t.longest, brief: moment, medium: t.isrShrink + recoveryTime}
	return min(t.longest, durations[l])
}

// gap returns the time between the starts of two faults, of which the first has the given duration.
func (t timing) gap(s start, previous time.Duration) time.Duration {
	gaps := [startCount]time.Duration{
		beforeFencing:   (t.session / 2).Truncate(time.Second),
		afterFencing:    t.session + moment,
		afterISRShrinks: t.isrShrink + moment,
		beforeEnd:       max(previous/2, previous-moment),
		late:            (previous * 4 / 5).Truncate(time.Second),
		afterEnd:        previous + moment,
		afterRecovery:   previous + recoveryTime,
	}
	return min(gaps[s], gaps[afterRecovery])
}

type period struct{ at, duration time.Duration }

func (p period) end() time.Duration { return p.at + p.duration }

func (s sequence) periods(t timing) []period {
	periods := make([]period, len(s.steps))
	previous := period{at: t.firstAt}
	for i, a := range s.steps {
		periods[i] = period{previous.at + t.gap(a.start, previous.duration), t.duration(a.length)}
		previous = periods[i]
	}
	return periods
}
