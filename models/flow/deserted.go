package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A desertion is a time in which no broker of a cluster takes a connection, until partitions have leaders again.
type desertion struct {
	span
	cluster int
}

// desert notes that an incident has left a cluster without a broker.
func (d *day) desert(x *incident, outcomes []impact.Outcome) {
	longest := time.Duration(0)
	for i := range outcomes {
		longest = max(longest, outcomes[i].Leaderless)
	}
	for i := range x.breakages {
		b := &x.breakages[i]
		cluster := d.cluster.clusterOf(b.brokers[0])
		if !x.refused(d.cluster.brokersOf(cluster), b.at) {
			continue
		}
		if n := len(d.deserted); n > 0 && d.deserted[n-1].cluster == cluster && d.deserted[n-1].to >= b.at { // another topic has told of it
			d.deserted[n-1].to = max(d.deserted[n-1].to, b.at.Add(longest))
			continue
		}
		d.deserted = append(d.deserted, desertion{span{b.at, b.at.Add(longest)}, cluster})
	}
}

// refused says whether brokers have all ended on machines that run, which refuse connections at once.
func (x *incident) refused(brokers []kafka.BrokerID, at sim.Time) bool {
	return !slices.ContainsFunc(brokers, func(broker kafka.BrokerID) bool {
		i := downBy(x.breakages, broker, at)
		return i < 0 || !slices.Contains([]scenario.FaultKind{scenario.BrokerCrash, scenario.BrokerStop, scenario.DiskLoss}, x.breakages[i].kind)
	})
}

// miss lets the members of a group miss their brokers. One of franz-go gives up what it has when nobody listens (kgo
// retries a request only where it has another broker to turn to), and tries to join again until somebody does, after
// pauses that grow to retry.backoff.max.ms.
func (g *readers) miss(until sim.Time) {
	if g.spec.Client != scenario.FranzGo {
		return
	}
	g.crew.Desert(until.Add(time.Duration(g.draws.Float64() * float64(g.spec.Config.RetryBackoffMax))))
	g.takeMoves()
}
