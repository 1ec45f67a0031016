package rebalance

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A migration is a change to the consumer protocol (KIP-848) that members make when they restart.
type migration struct {
	from   sim.Time
	config scenario.Group
	topics []groups.PartitionCount
}

// MigrateFrom makes members that start at or after the given time use config, which has the
// consumer protocol. It must be called before FormGroup. The members of such a group never run in
// lockstep, because the coordinator converts each of them.
func (g *Group) MigrateFrom(at time.Duration, config scenario.Group, topics []groups.PartitionCount) {
	g.migration = &migration{sim.Time(at), config, topics}
}

// migrateIfDue switches a starting member to the consumer protocol if the migration has begun.
func (g *Group) migrateIfDue(i int32) {
	if x := g.migration; x != nil && !g.IsForming && g.now() >= x.from {
		g.Members[i].config = &x.config
		g.Members[i].stateMachine.MigrateToConsumerProtocol(groups.NewMemberConfig(&x.config, int(i), x.topics))
	}
}
