package effects

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
}

// A Log holds the state of this stage in one run.
type Log struct {
	Input
	writeStalls             []StreamStall
	writeLimits             []sendqueue.Limit
	readLimits              []sendqueue.Limit // limits on the rate at which each group can read a record stream
	forwardingStallsByGroup [][]StreamStall   // write stalls of the records that each consumer group forwards
	topicResults            []tally.Topic
	readOutagesByGroup      [][]ReadOutage // periods in which each consumer group cannot read a partition
	replicaStallsByGroup    map[int][]ReplicaStall
	openTransactions        []OpenTransaction
	// when and where incidents lost or duplicated records; empty unless the scenario has windows
	partitionLosses          []PartitionLoss
	truncations              []Truncation                        // acknowledged records that incidents removed from the logs
	losses                   setup.ByProducerTopic[RecordLosses] // records that incidents lost, truncated or duplicated
	duplicatedWritesByTopic  []float64                           // by the topic whose log holds the records
	unhealthyPeriods         []UnhealthyPartitionPeriod
	partitionReleasesByGroup map[int][]PartitionRelease
	recordReleases           []RecordRelease
	memberCutsByGroup        [][]MemberCut       // nil if no consumer is cut off from a broker
	impactsByPartition       [][]PartitionImpact // outcomes of the incidents that affected each partition; nil unless they are kept
}

// Start creates the empty lists for each topic, producer and group.
func (log *Log) Start() {
	topics, groups := len(log.Spec.Topics), len(log.Spec.Groups)
	log.topicResults, log.duplicatedWritesByTopic = make([]tally.Topic, topics), make([]float64, topics)
	for t := range log.topicResults {
		log.topicResults[t].FailoverTimes = new(stats.Sketch)
	}
	log.losses = setup.NewByProducerTopic[RecordLosses](log.Spec)
	log.readOutagesByGroup, log.forwardingStallsByGroup = make([][]ReadOutage, groups), make([][]StreamStall, groups)
	log.partitionReleasesByGroup = map[int][]PartitionRelease{}
}

// Detach makes the lists that consumer groups change independent of those of the copy's original.
func (log *Log) Detach() {
	log.openTransactions, log.readOutagesByGroup = slices.Clone(log.openTransactions), slices.Clone(log.readOutagesByGroup)
	for g, outages := range log.readOutagesByGroup {
		log.readOutagesByGroup[g] = slices.Clone(outages)
	}
}

func (log *Log) WriteStalls() []StreamStall { return log.writeStalls }

func (log *Log) WriteLimits() []sendqueue.Limit { return log.writeLimits }

func (log *Log) ReadLimits() []sendqueue.Limit { return log.readLimits }

func (log *Log) ForwardingStallsByGroup() [][]StreamStall { return log.forwardingStallsByGroup }

func (log *Log) TopicResults() []tally.Topic { return log.topicResults }

func (log *Log) ReadOutagesByGroup() [][]ReadOutage { return log.readOutagesByGroup }

func (log *Log) ReplicaStallsByGroup() map[int][]ReplicaStall { return log.replicaStallsByGroup }

func (log *Log) OpenTransactions() []OpenTransaction { return log.openTransactions }

func (log *Log) PartitionLosses() []PartitionLoss { return log.partitionLosses }

func (log *Log) Truncations() []Truncation { return log.truncations }

func (log *Log) Losses() setup.ByProducerTopic[RecordLosses] { return log.losses }

func (log *Log) DuplicatedWritesByTopic() []float64 { return log.duplicatedWritesByTopic }

func (log *Log) UnhealthyPeriods() []UnhealthyPartitionPeriod { return log.unhealthyPeriods }

func (log *Log) PartitionReleasesByGroup() map[int][]PartitionRelease {
	return log.partitionReleasesByGroup
}

func (log *Log) RecordReleases() []RecordRelease { return log.recordReleases }

func (log *Log) MemberCutsByGroup() [][]MemberCut { return log.memberCutsByGroup }

func (log *Log) ImpactsByPartition() [][]PartitionImpact { return log.impactsByPartition }
