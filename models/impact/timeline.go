package impact

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A timeline is when an incident's faults begin and end, and when they do in the incident that
// is simulated for it. Long waits are shortened there: nothing happens in them any more.
type timeline struct {
	calm      time.Duration    // how long a slice runs before
	faults    []scenario.Fault // as simulated, from 0 on
	simulated []time.Duration  // instants at which they begin or end
	later     []time.Duration  // by how much the incident's are later
	kept      time.Duration    // how much longer than in the slice records had been kept before
}

// timelineOf shortens the times between the instants of an incident.
func (m *Market) timelineOf(incident *Incident) *timeline {
	t := &timeline{faults: slices.Clone(incident.Faults), calm: calmBefore(incident)}
	t.kept = max(0, incident.Kept-t.calm)
	asked := batch.FaultInstants(incident.Faults)
	longest := m.longestWait(incident)
	for i := range asked {
		at := time.Duration(0)
		if i > 0 {
			at = t.simulated[i-1] + m.waitStep(asked[i]-asked[i-1], max(longest, m.startAfter(incident, asked[i-1])))
		}
		t.simulated = append(t.simulated, at)
		t.later = append(t.later, asked[i]-asked[0]-at)
	}
	instant := func(at time.Duration) time.Duration {
		i, _ := slices.BinarySearch(asked, at)
		return t.simulated[i]
	}
	for i := range t.faults {
		f := &t.faults[i]
		if f.Duration != scenario.Forever && f.Kind != scenario.RollingRestart {
			f.Duration = instant(f.At+f.Duration) - instant(f.At)
		}
		f.At, f.Line = instant(f.At), 0
	}
	return t
}

// longer is by how much the incident's time before one of its instants is longer than the
// simulated one.
func (t *timeline) longer(instant int) time.Duration {
	if instant == 0 {
		return t.kept
	}
	return t.later[instant] - t.later[instant-1]
}

// losesMachines reports whether machines are lost at one of the incident's instants.
func (t *timeline) losesMachines(instant int) bool {
	return slices.ContainsFunc(t.faults, func(f scenario.Fault) bool {
		return f.Kind == scenario.MachineLoss && f.At == t.simulated[instant]
	})
}

// calmBefore is calm, or for machines that take all copies of a partition along as long as the
// kernel keeps pages to itself: 30 s, and 5 s until it looks (vm.dirty_expire_centisecs and
// vm.dirty_writeback_centisecs).
func calmBefore(incident *Incident) time.Duration {
	const unsynced = 40 * time.Second
	lost := slices.ContainsFunc(incident.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.MachineLoss })
	if lost && slices.ContainsFunc(incident.Classes, func(c Class) bool { return !c.Survives() }) {
		return unsynced
	}
	return calm
}

// asked is the time in the incident for one in the simulated one.
func (t *timeline) asked(at time.Duration) time.Duration {
	i, begins := slices.BinarySearch(t.simulated, at)
	if !begins {
		i--
	}
	return at + t.later[max(0, i)]
}

// longestWait is how long nothing more happens at most between two instants of a simulated
// incident. Controllers take a broker for dead after a session (kafka.md A.8), clients find its
// successors within 10 s more, and those of a silent one after their own patience.
func (m *Market) longestWait(incident *Incident) time.Duration {
	session := m.spec.Clusters[m.spec.Topics[incident.Topic].Cluster].Config.SessionTimeout
	longest := time.Duration(0)
	for i := range incident.Faults {
		switch incident.Faults[i].Kind { //nolint:exhaustive // the others end like a crash
		case scenario.BrokerStop:
			longest = max(longest, stopped)
		case scenario.MachineLoss:
			longest = max(longest, 2*session+found+m.topics[incident.Topic].patience+connects)
		case scenario.BrokerPause:
			longest = max(longest, 2*session+found+m.topics[incident.Topic].patience)
		case scenario.NetworkPartition: // who still reaches the old leader may write to it until it asks anew
			clients := &m.topics[incident.Topic]
			longest = max(longest, 2*session+found+max(clients.patience, clients.metadataAge))
		default:
			longest = max(longest, 2*session+found)
		}
	}
	if m.refused(incident) { // what a leader had taken before its ISR became too small waits for that long
		longest = max(longest, 2*session+found+m.topics[incident.Topic].patience)
	}
	return longest
}

// startAfter is how long a broker that is started again at an instant can take to rejoin the ISR, or 0 if
// none is. A shorter simulated wait would let the next fault find it still out of sync.
func (m *Market) startAfter(incident *Incident, instant time.Duration) time.Duration {
	if !slices.ContainsFunc(incident.Faults, func(f scenario.Fault) bool { return f.Duration != scenario.Forever && f.At+f.Duration == instant }) {
		return 0
	}
	return stopped + m.spec.Clusters[m.spec.Topics[incident.Topic].Cluster].Brokers[0].Hardware.CleanLoad.P99
}

// refused says whether some partition keeps copies, and fewer than its writers ask for.
func (m *Market) refused(incident *Incident) bool {
	topic := &m.spec.Topics[incident.Topic]
	least := scenario.EffectiveMinISR(topic.Config.MinInsyncReplicas, topic.ReplicationFactor)
	return m.topics[incident.Topic].confirmed() && slices.ContainsFunc(incident.Classes, func(c Class) bool {
		left := strings.Count(string(c), "\x00")
		return left > 0 && left < least
	})
}

const (
	// stopped is when a broker that hands its leaderships over has ended, and everybody left it.
	stopped = 10 * time.Second
	// found is when clients have found a new leader: franz-go's readers within 10 s.
	found = 12 * time.Second
	// connects is how much longer clients may take that try to reach a machine which is gone: twice, until
	// socket.connection.setup.timeout.max.ms, Kafka's default.
	connects = time.Minute
)

// waitSteps are the steps of times that chance gives: with each its own there would be no end
// of prices. The shortest is a second.
const waitSteps = 5 * time.Second

// waitStep is the simulated time for one between two instants: itself where the day's scenario
// names it, else the nearest step.
func (m *Market) waitStep(wait, longest time.Duration) time.Duration {
	switch {
	case wait >= longest:
		return longest
	case m.named[wait]:
		return wait
	}
	return max(time.Second, wait.Round(waitSteps))
}

// longestNamed is beyond what is simulated as it is named.
const longestNamed = 5 * time.Minute

// namedTimes are the times between any two instants of the faults that a scenario plans, and for
// how long those are away that fail at random, where it says a time.
func namedTimes(spec *scenario.Spec) map[time.Duration]bool {
	random := func(f scenario.Fault) bool { return f.Process != nil }
	named, instants := make(map[time.Duration]bool), batch.FaultInstants(slices.DeleteFunc(slices.Clone(spec.Faults), random))
	for i := range spec.Faults {
		if f := &spec.Faults[i]; random(*f) && f.Process.Duration.Distribution == scenario.FixedTime && f.Process.Duration.Mean <= longestNamed {
			named[f.Process.Duration.Mean] = true
		}
	}
	for i, from := range instants {
		for _, to := range instants[i+1:] {
			if to-from > longestNamed {
				break
			}
			named[to-from] = true
		}
	}
	return named
}
