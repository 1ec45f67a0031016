package impact

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Rest is how a group fares that keeps up with what a topic brings, its own work
// included. It is shared: who asked must not change it.
type Rest struct {
	Delivery  *stats.Sketch // delivery.latency in ns
	Time      *stats.Sketch // lag.time in ns
	Records   *stats.Sketch // lag.records, of so many members
	Committed *stats.Sketch // lag.committed, of so many
	Members   float64
}

const (
	restRuns    = 4
	settling    = 2 * time.Second // before it: until clients have met all partitions
	restTime    = 6 * time.Second
	restRecords = 1_000_000 // after which fewer runs are enough
	restMembers = 3         // if the day has as many, each with as many records as in the day
	restMost    = 4         // partitions that a member has at most: these get the records of those that it has more
	// restBusy is for which part of their time members work whose number follows the load.
	restBusy = 0.8
)

// Rest is the price of a load without a fault, for one of the groups that read a topic. Loads
// are kept in steps of a factor of √2, up to highest: at a load above the day's the members
// might not keep up.
func (m *Market) Rest(ctx context.Context, topic, group int, rate, highest unit.Rate, busy float64) (*Rest, error) {
	step := restStep(rate, highest)
	return m.askedRests.get(ctx, fmt.Sprint(topic, group, float64(step), busyStep(busy)), func(ctx context.Context) (*Rest, error) {
		spec, times := m.restSlice(topic, group, step, busyStep(busy))
		r, err := m.rest(ctx, spec)
		if err != nil || times == 1 {
			return r, err
		}
		more := *r
		more.Members /= times
		return &more, nil
	})
}

// restStep is the load that is simulated for one.
func restStep(rate, highest unit.Rate) unit.Rate {
	step := unit.Rate(math.Exp2(math.Round(2*math.Log2(max(float64(rate), 1))) / 2))
	return min(step, max(highest, 1))
}

// rest is the price of a slice.
func (m *Market) rest(ctx context.Context, spec *scenario.Spec) (*Rest, error) {
	return m.rests.get(ctx, meaning(spec), func(ctx context.Context) (*Rest, error) {
		runs, err := run(ctx, &m.bureau, "readers at rest", spec, func(ctx context.Context, r *batch.Runner, i int) (quietRun, error) {
			out, err := r.Run(ctx, i)
			return quietRun{result: out}, err
		})
		if err != nil {
			return nil, err
		}
		label := tally.Label("group", spec.Groups[0].Name)
		return &Rest{
			Delivery: pooled(runs, "delivery.latency"+label), Time: pooled(runs, "lag.time"+label),
			Records: pooled(runs, "lag.records"+label), Committed: pooled(runs, "lag.committed"+label),
			Members: float64(spec.Groups[0].Members),
		}, nil
	})
}

// restSlice has members that work as in the day, on as many partitions each. Where they have more records than
// can be simulated, each stands for several.
func (m *Market) restSlice(topic, group int, rate unit.Rate, busy int) (slice *scenario.Spec, times float64) {
	t := m.spec.Topics[topic]
	g := m.spec.Groups[group]
	working := m.working(topic, group, rate)
	share := float64(t.Partitions) / working
	each := min(restMost, int(math.Ceil(share)))
	members := min(m.restMembers(topic, group, rate, working), int(math.Ceil(working))) // brokers get no more than in the day
	brokers := t.ReplicationFactor
	t.Name, t.Cluster, t.Settings, t.Assignment, t.Partitions = "topic", 0, nil, nil, each*members
	o := order{topic: topic, busy: busy, volumes: true}
	all := rate * unit.Rate(share*float64(members))
	lasts := max(restTime, m.longestTransaction(topic, &g))
	runs := restRecords / (float64(all) * (settling + lasts).Seconds())
	times = max(1, 1/runs)
	spec := &scenario.Spec{
		Name: "rest", Source: "slice", Warmup: settling, Duration: settling + lasts, Drain: time.Minute, Replications: min(max(1, int(runs)), restRuns),
		Seed:      rng.Derive(m.spec.Seed, o.breaks()),
		Clusters:  []scenario.Cluster{m.sliceCluster(m.spec.Topics[topic].Cluster, brokers, busy)},
		Topics:    []scenario.Topic{t},
		Producers: m.sliceProducers(&o, all/unit.Rate(times)),
	}
	// Clients fill a batch for one partition, then for another: how much comes to a member at once
	// hangs on what each client writes.
	for i := range spec.Producers {
		spec.Producers[i].Instances = max(1, int(math.Round(float64(m.topics[topic].producers[i].Instances*members)/working)))
	}
	g.Name, g.Cluster, g.Topics, g.Members, g.Settings, g.Autoscaler = "group", 0, []int{0}, members, nil, nil
	g.Forward, g.Writer, g.State, g.Nodes, g.Startup, g.Config = nil, nil, nil, nil, 0, patient(g.Config)
	g.Config.Quota, g.Concurrency, g.MembersAreConsumers = scenario.Quota{}, 0, false
	spec.Groups, spec.Services = []scenario.Group{g}, m.servicesOf(&g)
	return spec, times
}

// longestTransaction is how long an open transaction can hold back a group that reads a topic.
func (m *Market) longestTransaction(topic int, g *scenario.Group) (longest time.Duration) {
	if !g.Config.ReadCommitted {
		return 0
	}
	check := m.spec.Clusters[m.spec.Topics[topic].Cluster].Config.TransactionCheckInterval
	for _, p := range m.topics[topic].producers {
		longest = max(longest, min(p.CommitEvery, p.Config.TransactionTimeout+check))
	}
	return longest
}

// restMembers are twice as many where a slice of so few has no whole number of clients, and those
// that it has would write less than a reader can process where the day's write more, or the other way
// round: a client writes to one partition at a time, and this decides what waits.
func (m *Market) restMembers(topic, group int, rate unit.Rate, working float64) int {
	instances, work := float64(max(1, m.topics[topic].instances)), &m.spec.Groups[group].Processing
	client := float64(rate) * float64(m.spec.Topics[topic].Partitions) / instances
	clients := instances * restMembers / working
	overloads := func(rate float64) bool { return rate*work.Time.Seconds() > float64(max(1, work.Threads)) }
	if overloads(client) != overloads(client*clients/max(1, math.Round(clients))) {
		return 2 * restMembers
	}
	return restMembers
}

// working is how many members have something to do at a load of each partition.
func (m *Market) working(topic, group int, rate unit.Rate) float64 {
	g, partitions := &m.spec.Groups[group], float64(m.spec.Topics[topic].Partitions)
	members := float64(g.Members)
	if g.Autoscaler != nil {
		work := g.Processing.Time.Seconds() / float64(max(1, g.Processing.Threads))
		members = max(members, float64(rate)*partitions*work/restBusy)
	}
	return min(max(1, members), partitions)
}
