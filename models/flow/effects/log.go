package effects

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/sendqueue"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/overlap"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Input holds the run whose effects a Log collects.
type Input struct {
	*setup.Run
}

// A Log holds the effects of one run. The slices that its methods return are for reading only.
type Log struct {
	Input

	writeStalls             []StreamStall
	forwardingStallsByGroup [][]StreamStall
	writeLimits, readLimits []sendqueue.Limit

	readOutagesByGroup       [][]ReadOutage
	replicaStallsByGroup     map[int][]ReplicaStall
	memberCutsByGroup        [][]MemberCut // nil if no consumer is cut off from a broker
	openTransactions         []OpenTransaction
	partitionReleasesByGroup map[int][]PartitionRelease
	recordReleases           []RecordRelease

	losses          setup.ByProducerTopic[RecordLosses]
	lossWays        setup.ByProducerTopic[way.Writes]
	writesByStream  map[*recordstream.Stream]StreamWrites
	resends         []Resend
	truncations     []Truncation
	partitionLosses []PartitionLoss
	lastWipes       map[int32]sim.Time // by partition
	removals        overlap.Counter[*recordstream.Stream]

	topicResults       []tally.Topic
	stallWaitsByTopic  []wait.Recorder                        // nil until a stall is explained
	unhealthySpans     [unhealthyStateCount][][]timespan.Span // by state and partition
	unhealthyPeriods   []UnhealthyPartitionPeriod
	uncleanElections   []Elections
	impactsByPartition [][]PartitionImpact
	waitMixes          tally.WaitMixes
}

// Start creates the empty lists for each topic, producer and group.
func (log *Log) Start() {
	topics := len(log.Spec.Topics)
	groups := len(log.Spec.Groups)
	log.topicResults = make([]tally.Topic, topics)
	for t := range log.topicResults {
		log.topicResults[t].FailoverTimes = new(stats.Sketch)
	}
	log.losses = setup.NewByProducerTopic[RecordLosses](log.Spec)
	log.lossWays = setup.NewByProducerTopic[way.Writes](log.Spec)
	log.lastWipes = map[int32]sim.Time{}
	log.writesByStream = map[*recordstream.Stream]StreamWrites{}
	log.readOutagesByGroup = make([][]ReadOutage, groups)
	log.forwardingStallsByGroup = make([][]StreamStall, groups)
	log.partitionReleasesByGroup = map[int][]PartitionRelease{}
}

// Detach makes the open transactions, which consumer groups add, independent of those of the copy's original.
func (log *Log) Detach() { log.openTransactions = slices.Clone(log.openTransactions) }
