package lossbound

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim"
)

// PromptLag is the most that a group which keeps up lags without a fault. latestFirstFault covers those records.
const PromptLag = time.Minute

// A reading holds the groups for which it is established that they have read a run's earlier records.
type reading struct {
	spec      *scenario.Spec
	writers   [][]writer          // by topic
	readers   [][]*scenario.Group // by topic
	keyShares *workload.PartitionFractionCache
	keepsUp   map[*scenario.Group]bool
}

// newReading takes the UnexplainedLag of each group, or nil. Runs can only refute that a group keeps up, so
// that `bounds` and `run` otherwise agree.
func newReading(
	spec *scenario.Spec, writers [][]writer, lags []time.Duration, keyShares *workload.PartitionFractionCache,
) *reading {
	r := &reading{spec, writers, readersByTopic(spec), keyShares, map[*scenario.Group]bool{}}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		hasLagged := i < len(lags) && lags[i] > PromptLag
		r.keepsUp[g] = !hasLagged && r.isLimitedOnlyByProcessing(g) && r.canKeepUpWhileScaling(g)
	}
	return r
}

func (r *reading) mayLag(topic int) bool {
	return slices.ContainsFunc(r.readers[topic], func(g *scenario.Group) bool { return !r.keepsUp[g] })
}

// UnexplainedLag returns the highest lag of a group in a scenario's runs that the faults cannot have caused.
func UnexplainedLag(spec *scenario.Spec, set *result.Set, group string) time.Duration {
	metric := metricname.LagTime + metricname.OfGroup(group)
	lag := lagBeyondFaults(spec, durationOf(set.MaxOrZero(metric)))
	if series, found := set.SeriesByName(metric); found {
		lag = max(lag, lagBeforeFaults(spec, set.Grid, series.Max))
	}
	return lag
}

// unexplainedLags is like UnexplainedLag, for each group of a single run.
func (r *Run) unexplainedLags(spec *scenario.Spec, groups []tally.Group) []time.Duration {
	lags := make([]time.Duration, len(groups))
	for i := range groups {
		if lag := groups[i].LagTime; lag != nil {
			lags[i] = lagBeyondFaults(spec, time.Duration(lag.Max()))
		}
	}
	for i, series := range r.LagSeries {
		lags[i] = max(lags[i], lagBeforeFaults(spec, r.Grid, series))
	}
	return lags
}

// lagBeforeFaults returns the peak of a lag.time series between the warm-up and the first fault, if there is one.
func lagBeforeFaults(spec *scenario.Spec, grid result.Grid, series []float64) (lag time.Duration) {
	if len(spec.Faults) == 0 {
		return 0
	}

	firstFault := slices.MinFunc(spec.Faults, compareStarts).At
	for i, seconds := range series {
		at := grid.At(i)
		if at > spec.Warmup && at <= firstFault && !math.IsNaN(seconds) {
			lag = max(lag, durationOf(seconds))
		}
	}
	return lag
}

func durationOf(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }

// lagBeyondFaults returns what remains of a run's peak lag without the most that its faults can add.
func lagBeyondFaults(spec *scenario.Spec, peak time.Duration) time.Duration {
	if len(spec.Faults) > 0 && !HasSearchedFaults(spec, scenario.MaxSearchedFaults) {
		return 0
	}

	var added time.Duration
	for i := range spec.Faults {
		added = addTimes(added, spec.Faults[i].Duration, rejoinTime)
	}
	return max(0, peak-added)
}

// isLimitedOnlyByProcessing reports whether a group consumes steadily, and waits for nothing outside its cluster.
func (r *reading) isLimitedOnlyByProcessing(g *scenario.Group) bool {
	c, p := &g.Config, &g.Processing
	canStart := !c.ResetNone && r.spec.Clusters[g.Cluster].CanCreateOffsetsTopic()
	isPlain := !g.IsShareGroup() && g.Delivery != scenario.ExactlyOnce && g.State == nil && g.Location == nil &&
		len(p.Calls) == 0 && p.Failing == nil
	isThrottled := c.Quota.LimitsConsumers() || (g.Writer != nil && g.Writer.Config.Quota.LimitsProducers())

	fetchesPromptly := c.FetchMinBytes <= 1 || (c.FetchMaxWait < min(c.RequestTimeout, PromptLag/2) &&
		!r.spec.EstimateFetchWait(g, g.MaxMembers()).LimitsThroughput)

	// Half of the interval is left for slow records.
	fullPoll := float64(float64(c.MaxPollRecords)*p.Time.Seconds()) + p.P99.Seconds()
	staysInGroup := c.MaxPollInterval == scenario.Forever || fullPoll < c.MaxPollInterval.Seconds()/2

	return canStart && isPlain && !isThrottled && fetchesPromptly && staysInGroup
}

// canKeepUpWhileScaling reports whether a group can process its load with any number of pods. Normally, its smallest
// size must cover the peak. If its autoscaler tracks the rate, each size must cover only the load that can arrive
// before the next pod is ready.
func (r *reading) canKeepUpWhileScaling(g *scenario.Group) bool {
	a := g.Autoscaler
	if a == nil {
		return r.hasCapacity(g, g.Members, 1)
	}
	perPod := g.ConsumersPerPod()
	smallest := min(g.Members/perPod, a.Min)
	reaction, tracksRate := scaleOutTime(a)
	if !tracksRate || g.Nodes != nil {
		return r.hasCapacity(g, smallest*perPod, 1)
	}

	var peak, initial, rise float64
	for _, t := range g.Topics {
		for i := range r.writers[t] {
			w := &r.writers[t][i]
			peak += w.peak
			initial += float64(w.fraction * float64(w.rate.Rate(0)))
			rise += w.largestRise(reaction)
		}
	}

	for pods := smallest; pods < a.Max; pods++ {
		load := float64(float64(pods*perPod) * a.Target)
		if pods*perPod >= g.Members {
			load = max(load, initial)
		}
		if !r.hasCapacity(g, pods*perPod, min(1, (load+rise)/peak)) {
			return false
		}
	}
	return r.hasCapacity(g, a.Max*perPod, 1)
}

// scaleOutTime returns how long the members' rate can exceed the target before further members consume.
func scaleOutTime(a *autoscale.Config) (reaction time.Duration, tracksRate bool) {
	point := max(a.Interval.Seconds(), a.Parameters["point"], time.Minute.Seconds())
	seconds := float64((1+a.Parameters["high_points"])*point) + a.Parameters["scale_out_cooldown"]
	alarm := durationOf(min(seconds, scenario.Year.Seconds()))
	return addTimes(a.MetricDelay, alarm, a.Startup), a.Kind == "target_tracking" && a.Metric == "records_per_second"
}

// largestRise returns by how many records per second the writer's rate can grow within a period.
func (w *writer) largestRise(period time.Duration) (rise float64) {
	end := w.rate.End()
	period = min(period, end.Sub(0))
	for from := sim.Time(0); from < end; from = from.Add(period) {
		rise = max(rise, float64(w.rate.MaxRate(from, min(end, from.Add(2*period)))-w.rate.Rate(from)))
	}
	return float64(w.fraction * rise)
}

// hasCapacity reports whether the member with the busiest partitions stays within PromptLag at a share of the peak.
func (r *reading) hasCapacity(g *scenario.Group, members int, shareOfPeak float64) bool {
	if members == 0 {
		return false
	}

	utilization := 0.0
	burst := 0.0 // seconds of work that can arrive at once
	for _, t := range g.Topics {
		assigned := (r.spec.Topics[t].Partitions + members - 1) / members
		for i := range r.writers[t] {
			w := &r.writers[t][i]
			isSteady := w.hasKnownRate && !w.source.Config.Quota.LimitsProducers()
			if !isSteady || (g.Config.ReadCommitted && w.client.Config.Transactional) {
				return false
			}
			seconds := r.secondsPerRecord(g, w)
			utilization += float64(shareOfPeak * w.peak * w.hottestShare(r.keyShares, assigned) * seconds)
			burst = max(burst, w.stickyRecords()*seconds, g.Processing.P99.Seconds())
		}
	}

	// The wait in a queue has an exponential tail with about the scale burst / (1 − utilization), as in M/M/1.
	return -math.Log(maxChance)*burst < (1-utilization)*PromptLag.Seconds()
}

// secondsPerRecord returns a member's time for one record, with its part of the round trips for fetches and commits.
func (r *reading) secondsPerRecord(g *scenario.Group, w *writer) float64 {
	c := &g.Config
	roundTrips := min(1, float64(w.source.RecordSize.Mean)/float64(max(1, min(c.FetchMaxBytes, c.PartitionFetchMax))))
	if g.Commit != scenario.CommitAfterProcessing {
		roundTrips += 2 / float64(c.MaxPollRecords) // A commit also waits for its replicas.
	}

	roundTrip := r.spec.Clusters[g.Cluster].Brokers[0].Hardware.RTTCrossRack.Median
	return g.Processing.Time.Seconds()/float64(max(1, g.Processing.Threads)) + float64(roundTrips*roundTrip.Seconds())
}
