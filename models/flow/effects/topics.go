package effects

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
)

// ReplicaChanges counts changes of the leaders and the ISRs of partitions.
type ReplicaChanges struct{ CleanElections, UncleanElections, ISRShrinks, ISRExpands int64 }

// CountReplicaChanges adds to the elections and ISR changes of a topic.
func (log *Log) CountReplicaChanges(topic int, more ReplicaChanges) {
	t := &log.topicResults[topic]
	t.CleanElections += more.CleanElections
	t.UncleanElections += more.UncleanElections
	t.ISRShrinks += more.ISRShrinks
	t.ISRExpands += more.ISRExpands
}

// CountFailovers counts partitions of a topic that got a new leader after the given time.
func (log *Log) CountFailovers(topic int, after time.Duration, partitions int) {
	log.topicResults[topic].FailoverTimes.Add(int64(after), uint64(partitions))
}

// RaisePendingFailover records how long a partition of a topic has waited for a leader when the run ends.
func (log *Log) RaisePendingFailover(topic int, waited time.Duration) {
	log.topicResults[topic].LongestPendingFailover = max(log.topicResults[topic].LongestPendingFailover, waited)
}

// MarkRecovering records that a replica of a topic is still catching up when the load ends.
func (log *Log) MarkRecovering(topic int) { log.topicResults[topic].HasRecoveringReplica = true }

// TopicResults returns the counts of each topic.
func (log *Log) TopicResults() []tally.Topic { return log.topicResults }
