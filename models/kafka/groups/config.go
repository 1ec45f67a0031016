package groups

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// GroupOf is what the coordinator of a scenario's group goes by. Releases before 4.3 have no
// interval between assignments (KIP-1263).
func GroupOf(g *scenario.Group, cluster *scenario.Cluster, topics []TopicPartitions) GroupConfig {
	c := GroupConfig{
		InitialRebalanceDelay: cluster.Config.GroupInitialRebalance, AssignmentInterval: cluster.Config.ConsumerAssignment,
		Protocol: g.Protocol, Assignor: g.Config.Assignor, Topics: topics,
	}
	if cluster.Version < scenario.V43 {
		c.AssignmentInterval = 0
	}
	return c
}

// MemberOf is what a member of it goes by, counted from 0.
func MemberOf(g *scenario.Group, member int, topics []TopicPartitions) MemberConfig {
	c := &g.Config
	return MemberConfig{
		Member: MemberID(member), Client: g.Client, Protocol: g.Protocol, Assignor: c.Assignor,
		Static: c.StaticMembership, StaysOnClose: c.StaysOnClose, Topics: topics, SessionTimeout: c.SessionTimeout,
		HeartbeatInterval: c.HeartbeatInterval, MaxPollInterval: c.MaxPollInterval,
		RebalanceTimeout: c.RebalanceTimeout, RequestTimeout: c.RequestTimeout,
		RetryBackoff: c.RetryBackoff, RetryBackoffMax: c.RetryBackoffMax,
	}
}
