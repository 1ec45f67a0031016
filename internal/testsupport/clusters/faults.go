package clusters

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Nodes are the targets of random faults, as a scenario names them.
type Nodes struct {
	Brokers, Controllers, Clients []string
	Producer                      string // the name of the one that may crash
}

// NodesOf returns the servers of a cluster, and all its clients together.
func NodesOf(brokers, controllers int) Nodes {
	n := Nodes{Clients: []string{"clients"}}
	for i := range brokers {
		n.Brokers = append(n.Brokers, fmt.Sprint("broker ", i+1))
	}
	for i := range controllers {
		n.Controllers = append(n.Controllers, fmt.Sprint("controller ", scenario.FirstControllerID+i))
	}
	return n
}

// DrawSequence returns one or two faults within the limits of the worst case. They are overrides of the keys faults
// and duration.
func (n *Nodes) DrawSequence(b *builder.Builder, count int, longest time.Duration) []string {
	const firstAt, recovery = 60, 30
	seconds := int(longest.Seconds())
	first := b.PickInt(seconds, 1+b.IntN(seconds))
	second := b.PickInt(seconds, 1+b.IntN(seconds))
	gap := b.PickInt(b.IntN(20), b.IntN(first), b.IntN(first+recovery))

	const fault = "{at: %d s, duration: %d s, kind: %s}"
	faults := fmt.Sprintf(fault, firstAt, first, n.drawFault(b))
	length := first
	if count > 1 {
		faults += ", " + fmt.Sprintf(fault, firstAt+gap, second, n.drawFault(b))
		length = max(first, gap+second)
	}
	return []string{"faults=[" + faults + "]", fmt.Sprintf("duration=%d s", firstAt+length+recovery)}
}

// drawFault returns the kind of a fault and its other keys.
func (n *Nodes) drawFault(b *builder.Builder) string {
	server := b.Pick(n.Brokers...)
	servers := slices.Concat(n.Brokers, n.Controllers)
	switch draw := b.IntN(20); {
	case draw < 9:
		kind := b.Pick("broker_crash", "broker_stop", "broker_pause", "machine_loss", "disk_loss")
		return kind + ", target: " + server
	case draw == 9:
		return "controller_crash, target: active controller"
	case draw == 10:
		return "producer_crash, target: instance 1 of producer " + n.Producer
	case draw == 11 && len(n.Controllers) > 0:
		return fmt.Sprintf("partition, between: [[active controller], [%s]]", strings.Join(servers, ", "))
	}

	some := slices.DeleteFunc(slices.Concat(servers, n.Clients), func(string) bool { return b.IntN(2) == 0 })
	others := slices.Clone(builder.Pick(b, n.Brokers, n.Controllers, servers, some))
	others = slices.DeleteFunc(others, func(other string) bool { return other == server })
	return fmt.Sprintf("partition, between: [[%s], [%s]]", server, cmp.Or(strings.Join(others, ", "), "clients"))
}

// LossOf returns the loss of a run as the worst case counts it, with the records that its wiped partitions had stored.
// The logs are those of a scenario with the same topics and producers, in which no group forwards records.
func LossOf(spec *scenario.Spec, set *result.Set, m result.LossMeasure) (sum float64) {
	for _, metric := range m.CountedMetrics() {
		sum += set.MaxOrZero(metric)
	}

	stored := lossbound.StoredIn(spec, func(p *scenario.Producer) float64 {
		return p.Rate.MeanRate(0, spec.Duration)
	}, nil, new(workload.PartitionFractionCache))
	for _, p := range set.Wiped {
		for _, r := range stored[p.Topic] {
			if r.CountsAs[m] {
				sum += r.Records * r.Shares[p.Number]
			}
		}
	}
	return sum
}
