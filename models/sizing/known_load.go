package sizing

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A KnownLoad is the part of a scenario's capacity that its traffic certainly needs. It leaves out what rests on a
// guessed rate, processing time or count, or on the default hardware.
type KnownLoad struct {
	// DiskShare is the share of the fullest disk that the retained data needs, or 0 if that is not known.
	DiskShare   float64
	FillsDisk   bool
	Groups      []GroupLoad       // by group
	Bottlenecks [][]ResourceUsage // by cluster: the most used resource in each state that it must tolerate
}

// A GroupLoad is the load of a group's busiest consumer while the group has its largest size and nothing fails.
type GroupLoad struct {
	Limit     Limit         // the group's lowest limit; the zero value if it is not known
	PeakRate  float64       // records per second of the whole group; it is set only with Limit
	DailyMean float64       // the share of that limit that the busiest day needs on average
	PeakLag   time.Duration // what the load above the limit adds up to; it is not set if DailyMean exceeds 1
}

// FindKnownLoad applies the limits and the usages of a plan to a scenario's own traffic.
func FindKnownLoad(spec *scenario.Spec) *KnownLoad {
	known := withoutClosedLoops(spec.WithGuessedRatesScaled(0))
	load := &KnownLoad{
		DiskShare: spec.SteadyDiskUsage,
		FillsDisk: slices.ContainsFunc(
			spec.Warnings,
			func(p scenario.Problem) bool { return p.Kind == diag.DisksTooSmall },
		),
		Groups:      make([]GroupLoad, len(spec.Groups)),
		Bottlenecks: make([][]ResourceUsage, len(spec.Clusters)),
	}
	if !HasTraffic(known) {
		return load
	}

	keyShares := new(workload.PartitionFractionCache)
	f := newLimitFinder(known, keyShares)
	if size := commonDiskSize(known); size > 0 { // Unlike the parser, this allows for skewed keys.
		load.DiskShare = max(load.DiskShare, f.fullestDiskBytes(f.retainedRates(0), 1)/size)
		load.FillsDisk = load.FillsDisk || load.DiskShare >= 1
	}
	for i := range known.Clusters {
		load.Bottlenecks[i] = findBottlenecks(known, i)
	}

	// A share of a known total is good enough for a cluster, but not for the group of one topic.
	if stated := WithoutGuessedRates(known); stated != known {
		f = newLimitFinder(stated, keyShares)
	}
	f.addClientLimits()
	for _, l := range f.limits {
		i := slices.IndexFunc(spec.Groups, func(g scenario.Group) bool { return g.Name == l.Group })
		if i >= 0 && !l.IsEstimate && l.Used > load.Groups[i].Limit.Used && !hasGuessedThroughput(spec, i) {
			load.Groups[i].Limit = l
		}
	}
	for i := range load.Groups {
		if g := &load.Groups[i]; g.Limit.Used > 0 {
			g.spreadOverDay(f.Spec, &f.Spec.Groups[i])
		}
	}
	return load
}

// WithoutGuessedRates returns a scenario in which the guessed rates are 0, also those that divide a known total. It
// returns spec itself if there are none.
func WithoutGuessedRates(spec *scenario.Spec) *scenario.Spec {
	if !slices.ContainsFunc(spec.Guesses, func(g scenario.Guess) bool { return g.IsShareOfKnownTraffic }) {
		return spec.WithGuessedRatesScaled(0)
	}
	guessed := *spec
	guessed.Guesses = lists.Map(spec.Guesses, func(g scenario.Guess) scenario.Guess {
		g.IsShareOfKnownTraffic = false
		return g
	})
	return guessed.WithGuessedRatesScaled(0)
}

// withoutClosedLoops sets the rates that depend on latency to 0.
func withoutClosedLoops(spec *scenario.Spec) *scenario.Spec {
	open := *spec
	open.Producers = slices.Clone(spec.Producers)
	for i := range open.Producers {
		if p := &open.Producers[i]; isClosedLoop(*p) {
			p.Rate.Scale(0)
		}
	}
	return &open
}

// commonDiskSize returns the size of every disk of a scenario's only cluster, if its logs are full and stay where they
// are. Otherwise it returns 0.
func commonDiskSize(spec *scenario.Spec) float64 {
	c := &spec.Clusters[0]
	size := c.Brokers[0].Hardware.Disk
	differs := func(b scenario.Broker) bool { return b.Hardware.Disk != size }
	if len(spec.Clusters) > 1 || !c.FullLogs || slices.ContainsFunc(c.Brokers, differs) ||
		len(spec.ReplicaMoveFaultIndexes(0)) > 0 || spec.HasFaultOfKind(scenario.ConfigChange) {
		return 0
	}
	return float64(size)
}

// findBottlenecks returns the most used resource of an average broker in each state up to the loss of a zone.
func findBottlenecks(spec *scenario.Spec, cluster int) (bottlenecks []ResourceUsage) {
	c := &spec.Clusters[cluster]
	if _, isGuess := spec.FindGuess(c.OverridePath() + ".brokers"); isGuess {
		return nil
	}

	d := Demand{ToleratedFailure: ZoneLost, FetchesFromFollowers: AllGroupsFetchFromFollowers(spec)}
	if d.SetLoadFromScenario(spec) != nil {
		d = peakTraffic(spec, cluster)
	}
	d.SetZoneCountFromCluster(c)

	broker := &c.Brokers[0]
	capacity := CapacityOf(broker.Hardware)
	if provider := ProviderOf(broker.Hardware); provider != "" {
		capacity = CapacityWithLimits(ProviderCatalogue(provider), broker.Hardware)
	}

	for _, u := range d.ResourceUsages(&capacity, len(c.InitialBrokers())) {
		if u.Resource == PartitionCount || u.Resource == DiskSpace || broker.Omitted.Has(u.Resource.HardwareName()) {
			continue
		}
		i := slices.IndexFunc(bottlenecks, func(other ResourceUsage) bool { return other.State == u.State })
		if i < 0 {
			bottlenecks = append(bottlenecks, u)
		} else if u.Utilization() > bottlenecks[i].Utilization() {
			bottlenecks[i] = u
		}
	}
	return bottlenecks
}

// hasGuessedThroughput reports whether a group's processing time, size or number of partitions is a guess.
func hasGuessedThroughput(spec *scenario.Spec, group int) bool {
	g := &spec.Groups[group]
	paths := lists.Map(g.Topics, func(t int) string { return "topics." + spec.Topics[t].Name + ".partitions" })
	if len(spec.MemberGuesses(group)) > 0 {
		return true
	}

	guesses := spec.FilterGuessesBehindLag(spec.LoadGuesses(), []int{group})
	return slices.ContainsFunc(
		guesses,
		func(l scenario.LoadGuess) bool { return l.Kind == scenario.GuessedProcessing },
	) ||
		slices.ContainsFunc(spec.Guesses, func(guess scenario.Guess) bool { return slices.Contains(paths, guess.Path) })
}

// spreadOverDay sets the fields after Limit. The load of the busiest consumer follows the sum of the group's inflows,
// and reaches Limit.Used when all are at their peak.
func (l *GroupLoad) spreadOverDay(spec *scenario.Spec, g *scenario.Group) {
	inflows := lists.FlatMap(g.Topics, spec.TopicInflows)
	horizon := spec.Duration
	var peak, mean float64
	for _, in := range inflows {
		rate := &in.Producer.Rate
		curve := workload.NewCurve(*rate, spec.Duration)
		peak += float64(in.RecordFraction * float64(curve.MaxRate(0, curve.End())))
		mean += in.RecordFraction * maxRetainedRecords(rate, spec.Duration, day) / day.Seconds()
		if rate.Shape == scenario.DiurnalRate { // Two periods contain a whole peak, whatever the phase.
			horizon = max(horizon, 2*rate.Period)
		}
	}
	if peak == 0 {
		return
	}

	l.PeakRate = peak
	secondsPerRecord := l.Limit.Used / peak
	l.DailyMean = mean * secondsPerRecord
	if l.Limit.Used > 1 && l.DailyMean <= 1 {
		l.PeakLag = longestWait(inflows, secondsPerRecord, horizon)
	}
}

// longestWait returns the longest time that a record waits in a queue with a fixed time per record. It applies
// Lindley's recursion to equal steps, which can only understate a short burst.
func longestWait(inflows []scenario.TopicInflow, secondsPerRecord float64, horizon time.Duration) time.Duration {
	const steps = 2880 // one per minute of two days
	step := horizon / steps
	work := make([]float64, steps)
	for _, in := range inflows {
		curve := workload.NewCurve(in.Producer.Rate, horizon)
		for i := range work {
			from := sim.Time(step) * sim.Time(i)
			work[i] += float64(
				(curve.Integral(from.Add(step)) - curve.Integral(from)) * in.RecordFraction * secondsPerRecord,
			)
		}
	}

	var wait, longest float64
	for _, seconds := range work {
		wait = max(0, wait+seconds-step.Seconds())
		longest = max(longest, wait)
	}
	return time.Duration(longest * float64(time.Second))
}
