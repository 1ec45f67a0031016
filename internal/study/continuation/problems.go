package continuation

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

type subjectKind uint8

const (
	topics subjectKind = iota
	producers
	groups
	callers
)

var nouns = []string{topics: "topic", producers: "producer", groups: "group", callers: "caller"}

// A subject is a topic, producer, group or caller.
type subject struct {
	index       int
	name, label string
}

// A problemKind is one way in which a run can be unfinished.
type problemKind struct {
	metric string // shows the problem
	of     subjectKind
	// These clauses describe the problem. Each has a placeholder for the subjects. endless is "" if it always ends.
	endless, ongoing string
	goesOn           func(in interval, metric string, s subject) bool
	alsoWorsens      []string
	lowersRatios     []string // They tend to a level above 0, which an objective may allow.
	fillsBuffers     bool
	levelsOff        bool // The metric stays high, but does not keep growing.
	// isHarmless is true if the cluster works on, so that the problem matters only to an objective on its metric.
	isHarmless bool
}

var (
	writeDelays = []string{metricname.ProduceLatency, metricname.DeliveryLatency}
	readDelays  = []string{metricname.LagTime, metricname.DeliveryLatency, metricname.WindowsDelay, metricname.ViewAge}
	lagMetrics  = slices.Concat(readDelays, []string{
		metricname.LagRecords, metricname.LagCommitted, metricname.LagDrain, metricname.RecordsInFlightAtEnd,
	})
	lossRatios = []string{metricname.ProduceSuccess, metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines}
)

// problemKinds lists causes before their consequences.
var problemKinds = []problemKind{
	{
		metric: metricname.ProduceStall, of: topics, goesOn: areWritesBlocked, fillsBuffers: true,
		endless: "writes never resume in %s", ongoing: "writes to %s had not resumed",
		alsoWorsens: slices.Concat(writeDelays, readDelays), lowersRatios: []string{metricname.ProduceAvailability},
	},
	{
		metric: metricname.LeaderlessTime, of: topics, goesOn: growsWithTime,
		endless: "partitions of %s never get a leader again", ongoing: "partitions of %s still had no leader",
		alsoWorsens: []string{metricname.LeaderFailover}, lowersRatios: []string{metricname.ProduceAvailability},
	},
	{
		metric: metricname.UnderMinISRTime, of: topics, goesOn: areReadsBlocked, alsoWorsens: lagMetrics,
		endless: "consumers never get the new records of %s, because partitions stay below min.insync.replicas",
		ongoing: "consumers could not yet get the new records of %s",
	},
	{
		metric: metricname.LagRecords, of: groups, goesOn: isBypassed, alsoWorsens: lagMetrics,
		endless: "the new records for %s are never processed, because they go to a cluster where no group reads them",
		ongoing: "the new records for %s still went to a cluster where no group reads them",
	},
	{
		metric: metricname.LagTime, of: groups, goesOn: isFallingBehind, alsoWorsens: lagMetrics,
		endless: "the lag of %s never stops growing", ongoing: "the lag of %s was still growing",
	},
	{
		metric: metricname.LagTime, of: groups, goesOn: isBacklogAging, alsoWorsens: readDelays,
		ongoing: "the lag of %s had not peaked",
	},
	{
		metric: metricname.RebalancePause, of: groups, goesOn: growsWithTime,
		endless: "partitions of %s never get a consumer again", ongoing: "partitions of %s still had no consumer",
	},
	{
		metric: metricname.ProduceLatency, of: producers, goesOn: isQueueGrowing, fillsBuffers: true,
		endless: "the backlog of %s never drains", ongoing: "the backlog of %s was still growing",
		alsoWorsens: readDelays,
	},
	{
		metric: metricname.ProduceLatency, of: producers, goesOn: growsInProportion, alsoWorsens: readDelays,
		ongoing: "the latency of %s had not peaked", fillsBuffers: true,
	},
	{
		metric: metricname.ProduceLatency, of: producers, goesOn: isWaitNearTimeout, fillsBuffers: true,
		endless: "the backlog of %s never drains", ongoing: "the backlog of %s had not drained", levelsOff: true,
	},
	{
		metric: metricname.RequestsLatency, of: callers, goesOn: isQueueGrowing,
		endless: "the requests of %s never stop queueing up", ongoing: "the requests of %s were still queueing up",
	},
	// A delay that only a loss keeps from growing does not count as limited.
	lossKind(metricname.RecordsLostExpired, producers, "records of %s", "expiring", writeDelays...),
	lossKind(metricname.RecordsLostBuffer, producers, "records of %s", "being dropped", writeDelays...),
	lossKind(metricname.RecordsLostUnconfirmed, producers, "records of %s", "being lost"),
	lossKind(metricname.RecordsLostRetention, producers, "unread records of %s", "being deleted"),
	lossKind(metricname.RequestsFailed, callers, "requests of %s", "failing"),
	lossKind(metricname.RequestsDropped, callers, "requests of %s", "being dropped"),
	{
		metric: metricname.LagTime, of: groups, goesOn: isLagCutByRetention, alsoWorsens: lagMetrics,
		endless: "only retention ever limits the lag of %s", ongoing: "only retention limited the lag of %s",
	},
	{
		metric: metricname.LagCommitted, of: groups, goesOn: growsInProportion, isHarmless: true,
		endless: "the committed offsets of %s never catch up", ongoing: "the committed offsets of %s had not caught up",
	},
	{
		metric: metricname.UnderMinISRTime, of: topics, goesOn: growsWithTime, isHarmless: true,
		endless: "partitions of %s stay below min.insync.replicas for ever",
		ongoing: "partitions of %s were still below min.insync.replicas",
	},
	{
		metric:     metricname.UnderReplicatedTime,
		of:         topics,
		goesOn:     growsWithTime,
		isHarmless: true,
		endless:    "partitions of %s stay under-replicated for ever",
		ongoing:    "partitions of %s were still under-replicated",
	},
}

func lossKind(metric string, of subjectKind, lost, outcome string, delays ...string) problemKind {
	ratios := lossRatios
	if of == callers {
		ratios = []string{metricname.RequestsAvailability}
	}
	return problemKind{
		metric: metric, of: of, goesOn: isCountGrowing, alsoWorsens: delays, lowersRatios: ratios,
		endless: lost + " never stop " + outcome, ongoing: lost + " were still " + outcome,
	}
}

// kindsFor returns the kinds of problem that can change the verdict on an objective.
func kindsFor(spec *scenario.Spec) []problemKind {
	return slices.DeleteFunc(slices.Clone(problemKinds), func(k problemKind) bool {
		return !slices.ContainsFunc(spec.Objectives, func(o scenario.Objective) bool {
			return canWorsen(spec, o.Metric) && (!k.isHarmless || result.BaseName(o.Metric) == k.metric)
		})
	})
}

func subjectsOf(spec *scenario.Spec, kind subjectKind) (all []subject) {
	add := func(name, label string) { all = append(all, subject{len(all), name, label}) }
	switch kind {
	case topics:
		for i, label := range tally.TopicLabels(spec) {
			add(spec.Topics[i].Name, label)
		}
	case producers:
		for i := range spec.Producers {
			add(spec.Producers[i].Name, metricname.OfProducer(spec.Producers[i].Name))
		}
	case groups:
		for i := range spec.Groups {
			add(spec.Groups[i].Name, metricname.OfGroup(spec.Groups[i].Name))
		}
	case callers:
		for i := range spec.Requests {
			add(spec.Requests[i].Name, metricname.OfCaller(spec.Requests[i].Name))
		}
	}
	return all
}

// findProblems returns one problem for each kind that goes on in an interval, and those of them that are outages of
// topics. isFinal is true if nothing is left that could end them.
func (s *follower) findProblems(in interval, isFinal bool) (all, outages []result.Problem) {
	for i := range s.kinds {
		kind := &s.kinds[i]
		p := s.findProblem(in, kind, isFinal && kind.endless != "")
		if p == nil {
			continue
		}
		all = append(all, *p)
		if kind.of == topics && !kind.isHarmless {
			outages = append(outages, *p)
		}
	}
	return all, outages
}

// findProblem returns nil if no subject has the kind of problem.
func (s *follower) findProblem(in interval, kind *problemKind, isEndless bool) *result.Problem {
	spec := s.own.spec
	p := result.Problem{IsEndless: isEndless, Worsens: append([]string{}, kind.alsoWorsens...)}
	if !kind.levelsOff {
		p.Worsens = append(p.Worsens, kind.metric)
	}

	var names, labels []string
	for _, entry := range subjectsOf(spec, kind.of) {
		if !kind.goesOn(in, kind.metric+entry.label, entry) {
			continue
		}
		names = append(names, entry.name)
		labels = append(labels, entry.label)

		// Once writes keep failing, the buffers have stopped filling, and the runs show how records are lost.
		if kind.fillsBuffers && !isCountGrowing(in, metricname.RecordsLostExpired+entry.label, entry) &&
			!isCountGrowing(in, metricname.RecordsLostBuffer+entry.label, entry) {
			p.Threatens = lossesOfFullBuffers(spec)
		}
		if isEndless && kind.metric == metricname.LagTime && hasRetention(spec, &spec.Groups[entry.index]) {
			p.Worsens = append(p.Worsens, metricname.RecordsLostRetention)
			if !spec.Groups[entry.index].Config.ResetEarliest { // The reset then skips what is left in the log.
				p.Threatens = append(p.Threatens, metricname.RecordsLostSkipped)
			}
		}
	}

	if len(names) == 0 {
		return nil
	}

	clause := kind.ongoing + " when the run ended"
	if isEndless {
		clause = kind.endless
	}
	p.Words = fmt.Sprintf(clause, format.Names(nouns[kind.of], names))
	p.Metric = kind.metric + labels[0]

	if isEndless {
		p.Worsens = append(p.Worsens, missedRatios(in, kind.lowersRatios)...)
	} else if !s.hasSeenRecovery {
		p.Threatens = append(p.Threatens, missedRatios(in, kind.lowersRatios)...)
	}
	slices.Sort(p.Worsens)
	p.Worsens = slices.Compact(p.Worsens)

	p.OnlyFor = tally.RelatedLabels(spec, labels...)
	p.IsInEveryRun = s.isSimilarInEveryRun(kind.metric)
	return &p
}

// missedRatios returns the metrics of the objectives on the given ratios that the interval alone would miss. A longer
// run tends to that level.
func missedRatios(in interval, ratios []string) (metrics []string) {
	for i := range in.after.spec.Objectives {
		limit, ok := rerun.LimitOf(&in.after.spec.Objectives[i])
		if !ok || !slices.Contains(ratios, limit.Name()) {
			continue
		}
		lostSeconds := func(s sample) float64 { return float64(limit.Shortfall(s.Run) * s.spec.Duration.Seconds()) }
		if (lostSeconds(in.after)-lostSeconds(in.before))/in.length().Seconds() > limit.Bound {
			metrics = append(metrics, limit.Metric)
		}
	}
	return metrics
}

// lossesOfFullBuffers returns the metrics that count what happens to records that wait in a producer for too long.
func lossesOfFullBuffers(spec *scenario.Spec) (metrics []string) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if !p.HasOutbox && p.Config.MaxBlock != scenario.Forever {
			metrics = append(metrics, metricname.RecordsLostBuffer)
		}
		if !p.HasOutbox && p.Config.DeliveryTimeout != scenario.Forever {
			metrics = append(metrics, metricname.RecordsLostExpired)
		}
	}
	if len(metrics) > 0 {
		metrics = append(metrics, lossRatios...)
	}
	slices.Sort(metrics)
	return slices.Compact(metrics)
}

func hasRetention(spec *scenario.Spec, g *scenario.Group) bool {
	return slices.ContainsFunc(g.Topics, func(t int) bool {
		c := &spec.Topics[t].Config
		return !c.IsCompacted() && c.RetentionTime != scenario.Forever
	})
}

// isSimilarInEveryRun reports whether each run has at least half of the continued run's figure.
func (s *follower) isSimilarInEveryRun(metric string) bool {
	for i := range s.own.Set.Replications {
		if (sample{Set: s.own.Set, Index: i}).value(metric) < s.own.value(metric)/2 {
			return false
		}
	}
	return true
}
