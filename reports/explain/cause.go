package explain

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/reports/result"
	"github.com/kafkasim/kafkasim/reports/result/story"
	"github.com/kafkasim/kafkasim/scenarios"
)

// Cause tells of the first record that metric counts, or of the longest stall, in the form that a
// result keeps; nil when there is none.
func Cause(s *story.Story, metric string) *result.Cause {
	told, found := Tell(s, metric)
	if !found {
		return nil
	}
	return told.Cause()
}

// Cause converts an explanation to the form that a result stores.
func (t *Telling) Cause() *result.Cause {
	c := &result.Cause{Metric: t.Metric, Run: t.Replication + 1, Title: t.Title, Why: t.Why, Cures: AsCures(t.Cures)}
	if t.story != nil {
		c.Machines, c.Topics = machines(t.story), topicsOf(t.story, t.Metric)
	}
	if t.OfIncident {
		c.Where = "in the incident that it drew, simulated by itself"
	}
	if first := slices.IndexFunc(t.Steps, func(s Step) bool { return s.own }); first >= 0 {
		c.At = t.Steps[first].At
	}
	for i := range t.Steps {
		c.Steps = append(c.Steps, result.Moment{At: t.Steps[i].At, Words: t.Steps[i].Words})
	}
	for _, r := range t.Rules {
		c.Rules = append(c.Rules, result.Rule(r))
	}
	return c
}

// AsCures are ways out as a result keeps them.
func AsCures(all []Cure) []result.Cure {
	var out []result.Cure
	for _, cure := range all {
		kept := result.Cure{Setting: cure.Setting, Price: cure.Price}
		for _, o := range cure.Set {
			kept.Set = append(kept.Set, o.String())
		}
		out = append(out, kept)
	}
	return out
}

// mostMachines is how many a picture has room for; of a larger cluster it shows those to which
// something happened.
const mostMachines = 60

// machines are the brokers and dedicated controllers of a run, with what happened to each.
func machines(s *story.Story) []result.Machine {
	cluster := &s.Spec.Clusters[0]
	var all []result.Machine
	large := int(s.BrokerCount+s.ControllerCount) > mostMachines
	for node := range s.BrokerCount + s.ControllerCount {
		m := result.Machine{Name: s.NodeName(node), What: happenedTo(s, node)}
		if int(node) < len(cluster.Brokers) {
			m.Rack = cluster.Brokers[node].Rack
		} else if i := int(node) - len(cluster.Brokers); i < len(cluster.ControllerRacks) {
			m.Rack = cluster.ControllerRacks[i]
		}
		if (m.What != "" || !large) && len(all) < mostMachines {
			all = append(all, m)
		}
	}
	return all
}

// happenedTo says what first happened to a node, and whether that was all.
func happenedTo(s *story.Story, node int32) string {
	var all []string
	for i := range s.Lives {
		l := &s.Lives[i]
		if l.Node != node {
			continue
		}
		what := ""
		switch l.What {
		case story.Died:
			what = "killed"
			if slices.Contains(s.FullDisks, story.FullDisk{At: l.At, Broker: node}) {
				what = "disk full"
			}
		case story.MachineDied:
			what = "lost with its machine"
		case story.Stopping:
			what = "stopped"
		case story.Froze:
			what = "paused"
		case story.Exited, story.Started, story.Serves, story.Resumed:
			continue
		}
		all = append(all, what+" at "+span(l.At))
	}
	for i := range s.Faults {
		f := &s.Faults[i]
		if !f.Begin {
			continue
		}
		switch s.Spec.Faults[f.Index].Kind { //nolint:exhaustive // the others are seen by what becomes of a process
		case scenarios.NetworkPartition:
			if cutOff(s, f, node) {
				all = append(all, "cut off at "+span(f.At))
			}
		case scenarios.SlowDisk:
			if f.Node == node {
				all = append(all, "slow disk from "+span(f.At))
			}
		}
	}
	const few = 2
	if len(all) > few {
		return strings.Join(all[:few], ", ") + " and " + many(len(all)-few, "more time")
	}
	return strings.Join(all, ", ")
}

// cutOff says whether a cut of the network parts a node from at least half of the others.
func cutOff(s *story.Story, f *story.Fault, node int32) bool {
	nodes, parted := s.BrokerCount+s.ControllerCount, int32(0)
	for other := range nodes {
		if other != node && f.Parts(node, other) {
			parted++
		}
	}
	return parted > 0 && 2*parted >= nodes-1
}

// why says of a class, in a few words, how it comes about.
func why(class string) string {
	switch class {
	case "crash tail":
		return "the leader acknowledged records, and died before a follower had fetched them"
	case "lagging follower":
		return "the new leader was in the ISR and still far behind the old one"
	case "planned move":
		return "the old leader went on acknowledging for a moment after its successor had taken over"
	case "zombie leader":
		return "the old leader did not know that it had been replaced, and went on acknowledging; it had to drop what it took"
	case "unclean election":
		return "a replica that was not in sync became the leader, and the others cut their logs to its own"
	case "last known leader":
		return "no replica in sync was left, and the last known leader came back without all of its log"
	case "machine loss":
		return "the machine was lost with what its page cache held: acknowledged, and not yet on the disk"
	case "no leader at the end":
		return "the brokers that held the records were not back when the run ended"
	case "taken for a duplicate":
		return "the leader took the records for a batch that the client had given up earlier"
	case classNoMetadata:
		return "a producer had just started, and max.block.ms expired before it received the topic's metadata"
	case "too large":
		return "records were larger than max.request.size or the topic's max.message.bytes"
	case "refused":
		return "the broker refused the batch for good"
	case "no process", "unsent", "unanswered", "waiting for room":
		return "the producer died with the records in its memory"
	case classTimedOut:
		return "the transaction was still open after transaction.timeout.ms, so the coordinator aborted it"
	case "left open":
		return "the producer died within a transaction, which was then aborted"
	case "retention":
		return "retention deleted the records before the group came to read them"
	case "committed before it was processed":
		return "the consumer committed its offsets before it had processed the records, and died"
	case "failed":
		return "its processing failed, and the consumer went on without it"
	case "blocked service":
		return "a service had no free thread, and whoever called it gave up"
	case "position past it":
		return "the group went on behind the records"
	case "never arrived":
		return "with acks=0 nobody hears that a leader is gone"
	}
	return whyTwice(class)
}

// whyTwice says why records were written or processed twice.
func whyTwice(class string) string {
	switch class {
	case "sent again", "written twice":
		return "a producer had no answer, and sent again what had already been written"
	case "too long a poll":
		return "a consumer worked on one poll for longer than max.poll.interval.ms, and its group gave the records to another"
	case "switched":
		return "the group went on at the offsets that it found in the other cluster"
	case "redelivered":
		return "a rebalance gave a partition to a consumer which resumed at the last committed offset"
	}
	return whyWaited(class)
}

// whyWaited says why a partition took no writes.
func whyWaited(class string) string {
	switch class {
	case "dead leader":
		return "the leader died, and the controller notices that only when broker.session.timeout.ms is over"
	case "lost machine":
		return "the leader's machine was lost without closing its connections, and clients waited for their request timeout"
	case "silent leader":
		return "the leader was paused: its connections stayed open, and clients waited for an answer"
	case "stopped leader":
		return "the leader stopped, and clients had to hear of the new one"
	case "silent follower":
		return "acks=all waits for every replica in sync, and one of them did not respond"
	case "rejoined broker":
		return "a broker came back, and acks=all waited for it though it had not caught up"
	case "no leader":
		return "no replica in sync was alive, so the partition had no leader"
	case classMinISR:
		return "fewer replicas were in sync than min.insync.replicas asks for, so writes were refused"
	case "network":
		return "the network was cut between the clients and the leader"
	case "slow":
		return "a slow disk, CPU or network made every request late"
	case "no controller":
		return "no controller was active: too few were left for a majority, and nobody else elects leaders"
	case "election":
		return "the partition got a new leader, and followers and clients had to find it"
	case classCopying:
		return "live records waited behind re-replication traffic"
	case classLoad:
		return unknownCause("no fault, election or quota affected the partition, but batches queued in the producer")
	case classOvertaken:
		return "a new leader took a later batch first, and refused all earlier ones (KAFKA-14359)"
	}
	return ""
}
