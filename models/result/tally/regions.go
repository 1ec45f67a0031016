package tally

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Regions holds the counts of a scenario with links or a standby cluster.
type Regions struct {
	Delay      *stats.Sketch // time from a record's creation until it has crossed a link, in nanoseconds
	Recoveries []Recovery
	Ends       []scenario.PipelineEnd // of the declared scenario
	// MovedSessions is the expected number of sessions that change region, and SplitSessions the part
	// of them whose events never meet.
	MovedSessions, SplitSessions float64
}

// A Recovery describes how one producer and its consumers recover from an outage of their primary
// cluster. Times are relative to the start of the run, and may be after its end.
type Recovery struct {
	FailedAt, ProducersResumeAt, ConsumersResumeAt time.Duration
	HasFailedOver, HasConsumers, HasMirror         bool
	// it describes the failover of a group, so no producer resumes
	IsOfGroup                           bool
	MissingRecords, MissingAckedRecords float64 // records that the standby lacks when it takes over
	// length of the period in which these records were created
	MissingPeriod time.Duration

	// ResumeAtByGroup holds the times of which ConsumersResumeAt is the latest, by the index of the declared group.
	ResumeAtByGroup map[int]time.Duration
}

// lateArrivalThreshold is the delay above which a record counts in regions.late. It is far above the
// round-trip time of any link.
const lateArrivalThreshold = 10 * time.Second

// addRegionMetrics adds the metrics of records that cross links, and the RPO and RTO of standby clusters.
func (c *Counts) addRegionMetrics(l *metricValueList) {
	if producers := c.producersAcrossLinks(); len(producers) > 0 {
		var sum RecordCounts
		for _, p := range producers {
			sum.add(&c.Producers[p].RecordCounts)
		}
		l.addCount(metricname.RegionsLost,
			"", sum.LostAcked+sum.LostToFullBuffer+sum.LostExpired+sum.LostUnconfirmed+sum.LostToClientCrash+
				sum.LostToRetention+sum.LostSkipped)
		l.addOptionalValue(metricname.RegionsLate, "", float64(countAbove(c.Regions.Delay, lateArrivalThreshold)),
			c.Regions.Delay != nil)
		l.addDistribution(metricname.RegionsDelay, "", c.Regions.Delay)
	}
	if c.Spec.CanMoveSessions() {
		l.addValue(metricname.SessionsMoved, "", math.Round(c.Regions.MovedSessions))
		l.addValue(metricname.SessionsSplit, "", math.Round(c.Regions.SplitSessions))
	}
	if c.Spec.HasStandby() || len(c.Spec.Failovers()) > 0 {
		c.addRecoveryPointMetrics(l)
		c.addRecoveryTime(l, metricname.RTOProducers, "", nil,
			func(r *Recovery) (time.Duration, bool) { return r.ProducersResumeAt, !r.IsOfGroup })
		needed := slices.DeleteFunc(slices.Clone(c.Regions.Ends), func(e scenario.PipelineEnd) bool {
			return e.IsReplaced
		})
		c.addRecoveryTime(l, metricname.RTOConsumers, "", needed,
			func(r *Recovery) (time.Duration, bool) { return r.ConsumersResumeAt, r.HasConsumers })
		c.addRecoveryTimesOfGroups(l)
	}
}

// addRecoveryTimesOfGroups adds the RTO of each final group, which is that of the slowest group on its paths. A single
// final group has the RTO of the whole scenario, so its metric is added only on request. It has no value if only the
// groups before the final one were observed.
func (c *Counts) addRecoveryTimesOfGroups(l *metricValueList) {
	ends := c.Regions.Ends
	for i := range ends {
		label := metricname.OfGroup(c.Spec.Groups[ends[i].Group].Name)
		isRequested := func(o scenario.Objective) bool { return o.Metric == metricname.RTOConsumers+label }
		if len(ends) == 1 && !slices.ContainsFunc(slices.Concat(c.Spec.Objectives, c.Spec.Expectations), isRequested) {
			continue
		}
		isObserved := slices.ContainsFunc(c.Regions.Recoveries, func(r Recovery) bool {
			_, found := r.ResumeAtByGroup[ends[i].Group]
			return found
		})
		c.addRecoveryTime(l, metricname.RTOConsumers, label, ends[i:i+1],
			func(r *Recovery) (at time.Duration, applies bool) {
				for _, g := range ends[i].Groups {
					resumeAt, found := r.ResumeAtByGroup[g]
					at = max(at, resumeAt)
					applies = applies || found
				}
				return at, applies && isObserved
			})
	}
}

// producersAcrossLinks returns the indexes of the producers whose records cross a link, either
// directly or through a group.
func (c *Counts) producersAcrossLinks() (producers []int) {
	if len(c.Spec.Links) == 0 {
		return nil
	}
	for i := range c.Producers {
		p := &c.Spec.Producers[i]
		topics := c.Spec.TopicsReachedFrom(p.TopicIndexes()...)
		if c.Spec.PublishesRemotely(p) || slices.ContainsFunc(c.Spec.Groups, func(g scenario.Group) bool {
			return c.Spec.CrossesLink(&g) &&
				slices.ContainsFunc(g.Topics, func(t int) bool { return slices.Contains(topics, t) })
		}) {
			producers = append(producers, i)
		}
	}
	return producers
}

func countAbove(s *stats.Sketch, limit time.Duration) (n int64) {
	if s.Count() == 0 {
		return 0
	}
	for b := range s.Buckets() {
		if b.Low > int64(limit) {
			n += int64(b.Weight)
		}
	}
	return n
}

// addRecoveryPointMetrics adds the RPO. Records are summed over all failovers, and the time is that
// of the worst one.
func (c *Counts) addRecoveryPointMetrics(l *metricValueList) {
	var sum Recovery
	unmirrored := 0.0
	for _, r := range c.Regions.Recoveries {
		sum.HasFailedOver = sum.HasFailedOver || r.HasFailedOver
		sum.MissingRecords += r.MissingRecords
		sum.MissingAckedRecords += r.MissingAckedRecords
		sum.MissingPeriod = max(sum.MissingPeriod, r.MissingPeriod)
		if !r.HasMirror {
			unmirrored += r.MissingAckedRecords
		}
	}
	l.addOptionalValue(metricname.RPORecords, "", math.Round(sum.MissingRecords), sum.HasFailedOver)
	l.addOptionalValue(metricname.RPOAcked, "", math.Round(sum.MissingAckedRecords), sum.HasFailedOver)
	l.addOptionalValue(metricname.RPONoMirror, "", math.Round(unmirrored), sum.HasFailedOver)
	l.addOptionalValue(metricname.RPOTime, "", sum.MissingPeriod.Seconds(), sum.HasFailedOver)
}

// addRecoveryTime adds the longest time from a failure until clients resume. The metric has no value if they have not
// resumed when the load ends, or if one of the given pipelines stays broken although some clients have failed over.
func (c *Counts) addRecoveryTime(
	l *metricValueList,
	metric, label string,
	ends []scenario.PipelineEnd,
	resumeTime func(*Recovery) (at time.Duration, applies bool),
) {
	longest := time.Duration(0)
	isObserved := false
	isUnfinished := false
	add := func(failedAt, resumeAt time.Duration) {
		longest = max(longest, min(resumeAt, c.Spec.Duration)-failedAt)
		isObserved = true
		isUnfinished = isUnfinished || resumeAt >= c.Spec.Duration
	}
	hasFailedOver := false
	for i := range c.Regions.Recoveries {
		r := &c.Regions.Recoveries[i]
		if at, applies := resumeTime(r); applies {
			add(r.FailedAt, at)
		}
		hasFailedOver = hasFailedOver || r.HasFailedOver
	}
	for _, end := range ends {
		if hasFailedOver && end.BrokenAt != scenario.Forever {
			add(end.BrokenAt, scenario.Forever)
		}
	}
	l.addOptionalValue(metric, label, longest.Seconds(), isObserved && !isUnfinished)
	l.markLastUnfinished(longest, isUnfinished)
}
