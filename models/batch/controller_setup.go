package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// resetControlPlane initializes the controllers and the metadata to the state just after all topics
// were created.
func (s *servers) resetControlPlane() {
	p := s.topology
	plane := &s.cluster.controlPlane
	for i := range p.topics {
		s.topicConfig = append(s.topicConfig, p.topics[i].config)
		plane.minISRByTopic = append(plane.minISRByTopic, p.topics[i].config.MinInsyncReplicas)
	}
	for range p.brokerCount {
		s.cluster.minISRByBrokerAndTopic = append(s.cluster.minISRByBrokerAndTopic, plane.minISRByTopic...)
	}
	plane.controllers = make([]controllerQuorum, len(p.clusters))
	plane.committedPartitionStates = make([]kafka.PartitionState, len(p.partitions))
	for i, info := range p.clusters {
		c := &plane.controllers[i]
		s.resetControllers(c, info)
		for k, id := range c.partitions {
			plane.committedPartitionStates[id] = c.stateMachine.Partition(kafka.PartitionID(k))
		}
		for _, b := range c.Brokers {
			plane.brokerRegistrations = append(plane.brokerRegistrations, brokerRegistration{
				epoch: c.stateMachine.Broker(kafka.BrokerID(b.ID)).Epoch,
			})
		}
	}
}

// resetControllers initializes the controllers of one cluster.
func (s *servers) resetControllers(c *controllerQuorum, info *clusterInfo) {
	partitions := make([]controller.PartitionInfo, 0, len(info.partitions))
	for _, id := range info.partitions {
		t := &s.topology.topics[s.topology.partitions[id].topicIndex]
		replicas := s.cluster.replicaAssignments[id]
		partitions = append(partitions, controller.PartitionInfo{
			Replicas:           shiftBrokerIDs(replicas, -info.firstBroker),
			AbsentReplicaCount: len(replicas) - t.replicationFactor,
			MinInsyncReplicas:  t.config.MinInsyncReplicas,
			UncleanElection:    t.config.UncleanElection,
		})
	}
	entity := "controllers"
	// A cluster that is added to a scenario leaves the random numbers of the first one's controllers unchanged.
	if info.index > 0 {
		entity = entityName(entity, info.index)
	}
	*c = controllerQuorum{
		clusterInfo:   info,
		isVoterAbsent: make([]bool, len(info.voters)),
		outage:        noUnboundedFollowerLagPeriod(),
		random:        rng.New(s.seed, entity, "quorum"),
	}
	c.stateMachine = controller.New(controller.Config{
		SessionTimeout: c.Config.SessionTimeout, ELREnabled: c.ELR, Version: c.Version,
	}, c.brokerCount(), partitions)
	voters := s.initialVoters(info)
	c.quorum = controller.NewQuorum(controller.NewQuorumConfig(c.Cluster), voters)
	c.activeController = nodeID(voters[0])
	c.commitDelay = s.drawCommitDelay(c, voters)
	h := c.Brokers[0].Hardware
	c.requestCPUTime = 2*h.CPUPerRequest + 2*h.Wakeup.Median
	c.committedOffset = c.stateMachine.MetadataOffset()
}

// startControllerTasks schedules the periodic tasks of the controller that is active at the start
// of a run, with random phases.
func (s *servers) startControllerTasks(c *controllerQuorum) {
	start := func(kind sim.Kind, period time.Duration) {
		s.engine.Schedule(sim.Time(c.random.UniformDuration(0, period)), kind, c.activeController, 0)
	}
	start(evStaleBrokerCheck, controller.StaleBrokerCheckPeriod(c.Config.SessionTimeout))
	if c.Config.AutoLeaderRebalance {
		start(evPreferredElection, c.Config.LeaderImbalanceInterval)
	}
	start(evUncleanElection, c.Config.UncleanElectionInterval)
}
