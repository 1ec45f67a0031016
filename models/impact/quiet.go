package impact

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Quiet is what a topic's clients meet while nothing is broken. It is shared: who asked must
// not change it.
type Quiet struct {
	Produce  []*stats.Sketch // produce.latency in ns, by producer that writes to the topic
	Delivery []*stats.Sketch // delivery.latency in ns, by group that reads it and processes at once
	LagTime  []*stats.Sketch // lag.time in ns, by group
	Lag      []float64       // lag.records, by group: of a partition, on average
	Tail     Tail

	unread []Tail // by group: written records of a partition that the group has not read
}

const (
	// quietRuns and quietTime are how much of a quiet day is simulated: rasters have another
	// phase in each run.
	quietRuns       = 4
	quietTime       = 15 * time.Second
	quietPartitions = 4
	// quietLoad is the load of a partition above which times are taken from it: 2^quietLoad records a second
	// fill batches as more do.
	quietLoad = 12
)

// Healthy is what a topic's clients meet without a fault, at a load of each partition and with
// other load on the machines.
func (m *Market) Healthy(ctx context.Context, topic int, rate unit.Rate, busy float64) (Quiet, error) {
	return m.quiet(ctx, topic, rate, busy, Copy{})
}

// Copying is what a topic's clients meet at brokers that send or get the replicas of a move.
func (m *Market) Copying(ctx context.Context, topic int, rate unit.Rate, copied Copy) (Quiet, error) {
	return m.quiet(ctx, topic, rate, 0, copied.rounded())
}

func (m *Market) quiet(ctx context.Context, topic int, rate unit.Rate, busy float64, copied Copy) (Quiet, error) {
	clients := &m.topics[topic]
	load := clients.load(rate * unit.Rate(clients.share()))
	o := order{topic: topic, calm: settling, healthy: min(quietPartitions, m.spec.Topics[topic].Partitions), volumes: true, busy: busyStep(busy), load: min(int(math.Round(load)), quietLoad)}
	q, err := m.askedQuiet.get(ctx, fmt.Sprint(o.key(), copied), func(ctx context.Context) (*Quiet, error) {
		spec := m.slice(&o)
		spec.Replications, spec.Duration = quietRuns, settling+quietTime
		what := "a quiet day"
		if copied.Rate > 0 {
			ballast(spec, copied)
			what = "writes beside a move"
		}
		return m.quiets.get(ctx, fmt.Sprint(meaning(spec), copied), func(ctx context.Context) (*Quiet, error) {
			runs, err := run(ctx, &m.bureau, what, spec, watch)
			if err != nil {
				return nil, err
			}
			return quietOf(spec, runs), nil
		})
	})
	if err != nil {
		return Quiet{}, err
	}
	return q.at(float64(rate/o.rate()), clients), nil
}

// at is the same for a topic's clients, where it has the distributions of their kinds, with so
// many times the records and as many more batches under way.
func (q *Quiet) at(times float64, c *clients) Quiet {
	other := Quiet{Tail: q.Tail}
	other.Tail.times = times
	for _, kind := range c.writers {
		other.Produce = append(other.Produce, q.Produce[kind])
	}
	for _, kind := range c.readers {
		other.Delivery, other.LagTime = append(other.Delivery, q.Delivery[kind]), append(other.LagTime, q.LagTime[kind])
		other.Lag = append(other.Lag, q.Lag[kind]*times)
		unread := q.unread[kind]
		unread.times = times
		other.unread = append(other.unread, unread)
	}
	return other
}

// A quietRun is one of them.
type quietRun struct {
	result   result.Replication
	underWay []batch.UnderWay // by partition
}

func watch(ctx context.Context, runner *batch.Runner, i int) (quietRun, error) {
	out, underWay, err := runner.UnderWay(ctx, i)
	return quietRun{out, underWay}, err
}

// quietOf puts the runs of a slice together.
func quietOf(spec *scenario.Spec, runs []quietRun) *Quiet {
	for i := range runs { // clients use only the first topic; a second one is the data that a reassignment copies
		runs[i].underWay = runs[i].underWay[:spec.Topics[0].Partitions]
	}
	q := &Quiet{Tail: lawOf(runs, func(u *batch.UnderWay) []batch.Stage { return u.Alone })}
	for i := range spec.Producers {
		q.Produce = append(q.Produce, pooled(runs, "produce.latency"+tally.Label("producer", spec.Producers[i].Name)))
	}
	for i := range spec.Groups {
		label := tally.Label("group", spec.Groups[i].Name)
		q.Delivery = append(q.Delivery, pooled(runs, "delivery.latency"+label))
		q.LagTime = append(q.LagTime, pooled(runs, "lag.time"+label))
		q.Lag = append(q.Lag, pooled(runs, "lag.records"+label).Mean()/float64(spec.Topics[0].Partitions))
		q.unread = append(q.unread, lawOf(runs, func(u *batch.UnderWay) []batch.Stage { return u.Unread[i] }))
	}
	return q
}

// pooled is a distribution of all runs.
func pooled(runs []quietRun, name string) *stats.Sketch {
	all := new(stats.Sketch)
	for i := range runs {
		at := slices.IndexFunc(runs[i].result.Observations, func(o result.Observation) bool { return o.Name == name })
		if at < 0 {
			panic(fmt.Sprintf("price: a run without %s", name))
		}
		all.Merge(runs[i].result.Observations[at].Distribution)
	}
	return all
}
