package load

import (
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// settings are what the models assume of a franz-go member, each set on purpose.
func (m *member) settings() (*settings, error) {
	c := &m.group.Config
	s := &settings{}
	if m.copies != nil { // what both have the member's has the say in
		var err error
		if s, err = m.copies.settings(); err != nil {
			return nil, err
		}
	}
	name := m.plan.entity(0)
	s.common(&m.plan, ClientID(&m.group.Config.Quota, name))
	s.kafkaNames(m.group.Settings)
	group := m.plan.groupID()
	topics := make([]string, 0, len(m.group.Topics))
	for _, t := range m.group.Topics {
		topics = append(topics, m.plan.Spec.Topics[t].Name)
	}
	s.set("ConsumerGroup", group, kgo.ConsumerGroup(group))
	s.set("ConsumeTopics", strings.Join(topics, ","), kgo.ConsumeTopics(topics...))
	m.balancer(s)
	if m.group.Protocol != scenario.ConsumerProtocol {
		s.set("SessionTimeout", c.SessionTimeout, kgo.SessionTimeout(c.SessionTimeout))
		s.set("HeartbeatInterval", c.HeartbeatInterval, kgo.HeartbeatInterval(c.HeartbeatInterval))
	}
	s.set("RebalanceTimeout", c.RebalanceTimeout, kgo.RebalanceTimeout(c.RebalanceTimeout))
	if c.StaticMembership {
		instance := written(m.group.Settings, "group.instance.id") + "-" + strconv.Itoa(m.plan.Member)
		s.set("InstanceID", instance, kgo.InstanceID(instance))
	}
	s.set("FetchMinBytes", int64(c.FetchMinBytes), kgo.FetchMinBytes(int32(c.FetchMinBytes)))
	s.set("FetchMaxWait", c.FetchMaxWait, kgo.FetchMaxWait(c.FetchMaxWait))
	s.set("FetchMaxBytes", int64(c.FetchMaxBytes), kgo.FetchMaxBytes(int32(c.FetchMaxBytes)))
	s.set("FetchMaxPartitionBytes", int64(c.PartitionFetchMax), kgo.FetchMaxPartitionBytes(int32(c.PartitionFetchMax)))
	s.set("RequestTimeoutOverhead", c.RequestTimeout, kgo.RequestTimeoutOverhead(c.RequestTimeout))
	s.set("DialTimeout", c.ConnectTimeout, kgo.DialTimeout(c.ConnectTimeout))
	s.set("MetadataMinAge", c.MetadataMinAge, kgo.MetadataMinAge(c.MetadataMinAge))
	s.set("MetadataMaxAge", c.MetadataMaxAge, kgo.MetadataMaxAge(c.MetadataMaxAge))
	if c.ReadCommitted {
		s.set("FetchIsolationLevel", "read_committed", kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	s.backoff(c.RetryBackoff, c.RetryBackoffMax, rng.New(m.plan.Seed, name, "back-off"))
	m.reset(s)
	m.commits(s)
	// Markers of transactions take offsets: with them it is known that a partition is read to its end.
	s.options = append(s.options, kgo.KeepControlRecords(), kgo.WithHooks(m, &m.meter),
		kgo.OnPartitionsAssigned(m.onAssigned), kgo.OnPartitionsRevoked(m.onRevoked), kgo.OnPartitionsLost(m.onLost))
	return s, nil
}

// balancer chooses the protocol and the assignor.
func (m *member) balancer(s *settings) {
	switch m.group.Protocol {
	case scenario.Eager:
		switch m.group.Config.Assignor {
		case scenario.RangeAssignor:
			s.set("Balancers", "range", kgo.Balancers(kgo.RangeBalancer()))
		case scenario.RoundRobinAssignor:
			s.set("Balancers", "roundrobin", kgo.Balancers(kgo.RoundRobinBalancer()))
		case scenario.StickyAssignor:
			s.set("Balancers", "sticky", kgo.Balancers(kgo.StickyBalancer()))
		}
	case scenario.Cooperative:
		s.set("Balancers", "cooperative-sticky", kgo.Balancers(kgo.CooperativeStickyBalancer()))
	case scenario.ConsumerProtocol:
		s.set("ServerSideBalancer", "uniform", kgo.ServerSideBalancer())
	}
}

// reset is auto.offset.reset: where a group without a commit begins, and where a
// member goes on whose position is no longer in the log.
func (m *member) reset(s *settings) {
	c := &m.group.Config
	switch {
	case c.ResetRewind > 0:
		s.set("ConsumeResetOffset", "rewind:"+c.ResetRewind.String(), kgo.ConsumeResetOffset(kgo.RewindOffset(c.ResetRewind)))
	case c.ResetNone:
		s.set("ConsumeResetOffset", "none", kgo.ConsumeResetOffset(kgo.NoResetOffset()))
	case c.ResetDuration > 0:
		s.set("ConsumeResetOffset", "by_duration:"+c.ResetDuration.String(), kgo.ConsumeResetOffset(kgo.LookbackOffset(c.ResetDuration)))
	case c.ResetEarliest:
		s.set("ConsumeResetOffset", "earliest", kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	default:
		s.set("ConsumeResetOffset", "latest", kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	}
}

// commits chooses who commits. After processing it is kgo's own timer, which
// commits what was polled before the poll in hand: nothing of it counts as
// processed before the next poll begins.
func (m *member) commits(s *settings) {
	if m.group.Commit != scenario.CommitAfterProcessing {
		s.set("DisableAutoCommit", true, kgo.DisableAutoCommit())
		return
	}
	interval := m.group.Config.AutoCommitInterval
	s.set("AutoCommitInterval", interval, kgo.AutoCommitInterval(interval))
	s.options = append(s.options, kgo.AutoCommitCallback(m.committed))
}
