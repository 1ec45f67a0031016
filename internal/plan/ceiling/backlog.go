package ceiling

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// A stage is a step of a record's way at which a backlog can grow.
type stage uint8

const (
	noStage stage = iota
	writing       // producing and replicating
	reading
)

const (
	// toleratedShortfall is the share of the traffic by which a backlog may grow in a trial, as noise.
	toleratedShortfall = 0.02
	// saturatedUtilization is the mean utilization from which a resource counts as the limit.
	saturatedUtilization = 0.9
)

// samplesOf returns a time series up to the end of the load, with 0 for missing values.
func samplesOf(spec *scenario.Spec, set *result.Set, name string) []float64 {
	samples := make([]float64, spec.Duration/set.Grid.Step)
	if series, found := set.SeriesByName(name); found {
		for i, v := range series.Mean[:min(len(series.Mean), len(samples))] {
			if !math.IsNaN(v) {
				samples[i] = v
			}
		}
	}
	return samples
}

// growthPerSample compares the minima of the last two thirds of a backlog. Minima are not affected by
// short pauses, such as garbage collections.
func growthPerSample(backlog []float64) float64 {
	third := len(backlog) / 3
	return (slices.Min(backlog[2*third:]) - slices.Min(backlog[third:2*third])) / float64(third)
}

// shortfallOf returns the share of the generated records by which a rate falls behind.
func shortfallOf(spec *scenario.Spec, set *result.Set, name string) float64 {
	backlog := samplesOf(spec, set, name)
	sum := 0.0
	total := 0.0
	for i, generated := range samplesOf(spec, set, metricname.RecordsGenerated) {
		sum = sum + generated - backlog[i]
		total += generated
		backlog[i] = sum
	}
	return growthPerSample(backlog) * float64(len(backlog)) / total
}

// findBacklog returns the largest backlog that grows in a trial, and its cause if a resource is saturated.
func (s *Search) findBacklog(spec *scenario.Spec, set *result.Set, load float64) (o outcome) {
	worst := 0.0
	check := func(shortfall float64, at stage, group int, name string) {
		if shortfall > worst+toleratedShortfall { // Later stages inherit the shortfall of earlier ones.
			worst = shortfall
			o = outcome{
				limit:   Limit{name, "Its backlog grows at a higher load."},
				carried: load * max(0, 1-shortfall),
				stage:   at,
				group:   group,
			}
		}
	}
	check(shortfallOf(spec, set, metricname.RecordsAcked), writing, 0, "the write path")
	for i := range spec.Producers { // A small producer hardly affects the total.
		p := &spec.Producers[i]
		label := metricname.OfProducer(p.Name)
		inFlight := float64(shortestTrial/10+p.Config.Linger+p.CommitEvery) / float64(spec.Duration)
		const noise = 10 // records
		check(1-(set.MeanOrZero(metricname.RecordsAcked+label)+noise)/set.MeanOrZero(metricname.RecordsGenerated+label)-
			inFlight, writing, 0, "the write path of producer "+p.Name)
	}
	busiest, total := diskWrites(spec, set)
	if slices.ContainsFunc(spec.Producers, func(p scenario.Producer) bool {
		return p.Config.Acks != scenario.AcksAll
	}) {
		noise := 3 / math.Sqrt(set.MeanOrZero(metricname.RecordsGenerated)) // three standard errors of a Poisson count
		replicas := s.Demand.ReplicationFactor
		missing := 1 - total/(load*float64(s.Demand.PeakIngress)*replicas) - noise
		if worst == 0 && replicas >= 2 { // The leaders keep up, so all missing bytes are the followers'.
			missing *= replicas / (replicas - 1)
		}
		check(missing, writing, 0, "replication")
	}
	for i := range spec.Groups {
		ages := samplesOf(spec, set, metricname.LagTime+metricname.OfGroup(spec.Groups[i].Name))
		check(growthPerSample(ages)/set.Grid.Step.Seconds(), reading, i, "the read path of group "+spec.Groups[i].Name)
	}
	// The page cache absorbs excess writes for longer than a trial lasts, so compare the rates.
	if disk := float64(s.Capacity.DiskWriteRate); busiest > disk {
		return outcome{
			limit:   s.resourceLimit("disk throughput", sizing.DiskThroughput.DescribeCapacity(disk)),
			carried: load * (1 - worst) * disk / busiest,
		}
	}
	for _, r := range []string{"CPU", "network", "disk"} {
		u := set.MeanOrZero(metricname.BrokerUtilization + metricname.OfResource(strings.ToLower(r)))
		if !o.hasPassed() && u >= saturatedUtilization {
			return outcome{
				limit: s.resourceLimit("broker "+r,
					fmt.Sprintf("Just above the ceiling, it is %.0f %% busy on the busiest broker.", 100*min(1, u))),
				carried: o.carried,
			}
		}
	}
	return o
}

// diskWrites returns the bytes per second that are appended on the busiest disk and on all disks.
func diskWrites(spec *scenario.Spec, set *result.Set) (busiest, total float64) {
	for _, b := range spec.Clusters[0].Brokers {
		rate := set.MeanOrZero(metricname.DiskWrite + metricname.OfBroker(b.ID))
		busiest = max(busiest, rate)
		total += rate
		if b.Hardware.DiskShared {
			busiest = total
		}
	}
	return busiest, total
}

// resourceLimit names a saturated resource, and a partition that exceeds a broker's even share of the load.
func (s *Search) resourceLimit(name, evidence string) Limit {
	if topic, share := s.busiestPartition(); share*float64(len(s.Spec.Clusters[0].Brokers)) > 1+Precision {
		return Limit{
			name + " for " + s.describePartition(topic),
			fmt.Sprintf("%s That partition receives %.0f %% of the load.", evidence, 100*share),
		}
	}
	return Limit{name, evidence}
}
