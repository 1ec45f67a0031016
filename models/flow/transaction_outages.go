package flow

import (
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// transactionOutages holds what keeps transactions from ending, apart from write stalls.
type transactionOutages struct {
	coordinators []coordinatorOutage
	markers      []markerOutage
}

// A coordinatorOutage is a period in which a producer instance's transaction coordinator does not
// respond.
type coordinatorOutage struct {
	timespan.Span
	producerIndex, instance int
}

// A markerOutage is a period in which some partitions of a topic cannot commit a transaction marker.
type markerOutage struct {
	timespan.Span
	topicIndex        int
	partitionFraction float64
	hasLeader         bool // a leader still adds the partitions to transactions
}

// isHeldDuringCommits reports whether the records of a stream wait in their application while it
// commits a transaction.
func (sm *simulation) isHeldDuringCommits(s *recordstream.Stream) bool {
	return s.ForwardingGroupIndex == noIndex && impact.HoldsRecordsDuringCommits(&sm.spec.Producers[s.ProducerIndex])
}

// recordMarkerOutages stores when an incident keeps the partitions of a topic from committing markers.
// A partition that is only cut off from its producers still commits them.
func (sm *simulation) recordMarkerOutages(x *incident, classes []affectedPartitionSet, outcomes []impact.Outcome) {
	at, topic := x.brokerFaults[0].at, classes[0].topicIndex
	if !slices.ContainsFunc(sm.streamIndexesByTopic[topic], func(i int) bool { return sm.isHeldDuringCommits(&sm.streams[i]) }) {
		return
	}
	cutsOffProducers := x.context != nil && slices.ContainsFunc(x.context.partitions, func(p *networkPartition) bool { return p.clientSides|unionOfSides(p.producerSides) != 0 })
	for i := range outcomes {
		o := &outcomes[i]
		if cutsOffProducers && o.UnderMinISRTime == 0 && o.LeaderlessTime == 0 {
			continue
		}
		for _, stall := range o.ProduceStalls() {
			sm.transactionOutages.markers = append(sm.transactionOutages.markers, markerOutage{
				Span: timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}, topicIndex: topic,
				partitionFraction: float64(len(classes[i].partitions)) / float64(sm.spec.Topics[topic].Partitions),
				hasLeader:         o.LeaderlessTime == 0 || classes[i].placement.HasUnaffectedReplica() && o.UnderMinISRTime > 0,
			})
		}
	}
}

// sampleCoordinatorOutages samples how long an incident stalls the partitions of __transaction_state
// that the transactional producers use.
func (sm *simulation) sampleCoordinatorOutages(x *incident, draw int) error {
	at, clusterIndex := x.brokerFaults[0].at, sm.cluster.ClusterOf(x.brokerFaults[0].brokers[0])
	for i := range sm.spec.Producers {
		p := &sm.spec.Producers[i]
		if !impact.HoldsRecordsDuringCommits(p) || sm.spec.Topics[p.Topic].Cluster != clusterIndex {
			continue
		}
		config := &sm.spec.Clusters[clusterIndex].Config
		state := sm.cluster.WithPlacement(sm.placeInternalTopic("__transaction_state", clusterIndex,
			config.TransactionsPartitions, config.TransactionsReplicated))
		classes, replicaCounts := x.classifyPartitions(&state)
		x.placeOnlyProducer(i)
		request := impact.Incident{TopicIndex: p.Topic, IsTransactionState: true, StartsWithFirstController: x.context != nil, ClientAge: at.Sub(0), Rack: x.firstFailedRack(&state)}
		request.Faults, request.AffectedBrokerCount = x.batchModelFaults(replicaCounts, 0, 0)
		if len(classes) == 0 || len(request.Faults) == 0 {
			continue
		}
		for k := range classes {
			request.PlacementClasses = append(request.PlacementClasses, classes[k].placement)
		}
		outcomes, err := sm.sampler.Outcomes(sm.ctx, request, draw)
		if err != nil {
			return err
		}
		for n := range simulatedInstanceCount(p) {
			partition := int32(batch.CoordinatorPartitionFor(p.Name+"/"+strconv.Itoa(n), config.TransactionsPartitions))
			if k := slices.IndexFunc(classes, func(c affectedPartitionSet) bool { return slices.Contains(c.partitions, partition) }); k >= 0 {
				for _, stall := range outcomes[k].ProduceStalls() {
					sm.transactionOutages.coordinators = append(sm.transactionOutages.coordinators, coordinatorOutage{
						timespan.Span{From: at.Add(stall.From), To: at.Add(stall.To)}, i, n,
					})
				}
				sm.preferForReplay(&request, draw, outcomes[k].ProduceStall)
			}
		}
	}
	return nil
}

// preferForReplay makes the sample of __transaction_state explain the run's first incident if its stall
// is much longer than that of the producer's topic.
func (sm *simulation) preferForReplay(request *impact.Incident, draw int, stall impact.TimeInterval) {
	isFirst := sm.firstIncident == nil || sm.firstIncident.Incident.ClientAge == request.ClientAge
	if isFirst && (stall.To-stall.From)/2 > sm.topicResults[request.TopicIndex].LongestProduceStall {
		sm.firstIncident = &SampledIncident{*request, draw}
	}
}

// placeOnlyProducer puts the producers of the reduced scenario on the same sides of the incident's
// network partitions as one producer, and takes the consumers off all sides.
func (x *incident) placeOnlyProducer(producer int) {
	if x.context == nil {
		return
	}
	clear(x.context.memberSides)
	for i, p := range x.context.partitions {
		x.context.producerSides[i] = p.producerSides[producer]
	}
}

// placeInternalTopic returns the replicas of each partition of an internal topic, which are placed as
// in the batch model.
func (sm *simulation) placeInternalTopic(name string, clusterIndex, partitions, replicationFactor int) [][]kafka.BrokerID {
	var racks []string
	for _, b := range sm.spec.Clusters[clusterIndex].InitialBrokers() {
		racks = append(racks, b.Rack)
	}
	random := rng.New(sm.seed, "topic/"+name, "placement")
	placed := controller.PlaceReplicas(racks, partitions, min(replicationFactor, len(racks)), random.IntN)
	for _, replicas := range placed {
		for i := range replicas {
			replicas[i] += kafka.BrokerID(sm.cluster.BrokerIDOffset(clusterIndex))
		}
	}
	return placed
}

// simulatedInstanceCount returns how many instances of a transactional producer are simulated. They
// are independent, so a few represent the others, and the limit bounds the number of write stalls.
func simulatedInstanceCount(p *scenario.Producer) int {
	const limit = 16
	return min(p.Instances, limit)
}
