package batch

import (
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/models/nodes"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// resetConsumers makes the groups and their members.
func (cl *clients) resetConsumers() {
	p := cl.plan
	c := &cl.cluster.consumers
	c.nodes = nodes.New(p.spec, sim.Time(prologue))
	for g := range p.groups {
		gp := &p.groups[g]
		n := len(gp.partitions)
		state := groupState{
			machine:     groups.NewGroup(groups.GroupOf(&p.spec.Groups[g], p.cluster, p.topicsOf(g))),
			coordinator: -1,
			partition:   -1,
			committed:   make([]kafka.Offset, n), processed: make([]kafka.Offset, n),
			owner: make([]memberID, n), stoppedAt: make([]sim.Time, n), order: make([]recordID, gp.pairs),
		}
		if p.offsets >= 0 {
			state.partition = p.topics[p.offsets].first + kafka.PartitionID(gp.offsets)
		}
		if p.spec.Groups[g].Processing.Failing != nil {
			state.failing = map[recordID]failing{}
		}
		for k := range n {
			state.committed[k], state.owner[k], state.stoppedAt[k] = -1, -1, sim.Never
		}
		for k := range state.order {
			state.order[k] = -1
		}
		c.groups = append(c.groups, state)
		c.scaling = append(c.scaling, newScaling(&p.spec.Groups[g], g, cl.seed))
	}
	for i := range p.members {
		cl.addMember(i)
	}
	for g := range p.groups {
		cl.settleGroup(g)
	}
}

// settleGroup lets a group of the consumer protocol have been there for long when the scenario begins. How
// one forms from nothing takes longer than the prologue, and would leave all heartbeats in phase.
func (cl *clients) settleGroup(group int) {
	gp, spec := &cl.plan.groups[group], &cl.plan.spec.Groups[group]
	machine := cl.cluster.consumers.groups[group].machine
	if gp.grows {
		machine.OnTopics(cl.existingOf(group))
	}
	if spec.Protocol != scenario.ConsumerProtocol || cl.plan.offsets < 0 {
		return
	}
	members := make([]*groups.Member, spec.Members)
	for i := range members {
		members[i] = cl.cluster.consumers.members[gp.first+i].machine
	}
	machine.Settle(members)
}

// topicsOf are a group's topics with all partitions that they will have.
func (p *plan) topicsOf(group int) []groups.TopicPartitions {
	var topics []groups.TopicPartitions
	for _, t := range p.spec.Groups[group].Topics {
		topics = append(topics, groups.TopicPartitions(p.topics[t].count))
	}
	return topics
}

// existingOf are they with those that they have now.
func (cl *clients) existingOf(group int) []groups.TopicPartitions {
	var topics []groups.TopicPartitions
	for _, t := range cl.plan.spec.Groups[group].Topics {
		topics = append(topics, groups.TopicPartitions(cl.existing[t]))
	}
	return topics
}

// addMember makes one group member, not yet started.
func (cl *clients) addMember(i int) {
	p := cl.plan
	mp := &p.members[i]
	spec := &p.spec.Groups[mp.group]
	gp := &p.groups[mp.group]
	config := &spec.Config
	n := len(gp.partitions)
	m := memberState{
		group: mp.group, number: mp.member, node: nodeID(p.memberAt + i), config: spec, down: true, coordinator: -1, writer: mp.writer,
		slot: make([]int32, n), leader: make([]nodeID, n), epoch: make([]kafka.LeaderEpoch, n),
		sources:  make([]source, p.brokers),
		stream:   rng.New(cl.seed, nameOf("member/"+spec.Name, mp.member), "processing"),
		backoffs: rng.New(cl.seed, nameOf("member/"+spec.Name, mp.member), "back-off"),
		kgo: kgoClient{
			rotation: rotation{draws: rng.New(cl.seed, nameOf("member/"+spec.Name, mp.member), "any broker")}, peers: make([]peer, p.brokers),
			backOff: config.RetryBackoff, backOffMax: config.RetryBackoffMax, patience: config.RequestTimeout,
			dial: config.ConnectTimeout,
		},
		java:    javaClient{nodes: make([]javaNode, p.brokers), draws: rng.New(cl.seed, nameOf("member/"+spec.Name, mp.member), "connections")},
		machine: groups.NewMember(groups.MemberOf(spec, mp.member, p.topicsOf(mp.group))),
	}
	for _, t := range spec.Topics {
		m.known += p.topics[t].count // it hears how many there are
	}
	for k := range m.slot {
		m.slot[k] = -1
	}
	for b := range m.sources {
		m.sources[b].parked, m.sources[b].silentAt = noMessage, sim.Never
		m.sources[b].peer.inc = notConnected
	}
	cl.cluster.consumers.members = append(cl.cluster.consumers.members, m)
}
