package continuation

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// An interval is the time by which one run is longer than another with the same random numbers.
type interval struct{ before, after sample }

func (in interval) length() time.Duration { return in.after.spec.Duration - in.before.spec.Duration }

func (in interval) growth(metric string) float64 {
	return in.after.value(metric) - in.before.value(metric)
}

// isMostOf reports whether a number of seconds is at least half of the interval.
func (in interval) isMostOf(seconds float64) bool { return seconds >= in.length().Seconds()/2 }

func growsWithTime(in interval, metric string, _ subject) bool { return in.isMostOf(in.growth(metric)) }

// areWritesBlocked also covers producers that give up so quickly that no stall is long.
func areWritesBlocked(in interval, stall string, topic subject) bool {
	unavailableSeconds := func(s sample) float64 {
		share := 1 - s.value(metricname.ProduceAvailability+topic.label)
		return float64(share * s.spec.Duration.Seconds() * float64(s.spec.Topics[topic.index].Partitions))
	}
	isUnavailable := in.isMostOf(unavailableSeconds(in.after) - unavailableSeconds(in.before))
	return in.isMostOf(in.growth(stall)) ||
		(isUnavailable && in.after.failedWrites(topic.label) > in.before.failedWrites(topic.label))
}

// areReadsBlocked covers writes with acks=1 below min.insync.replicas. The high watermark stalls, so the records do not
// count as lag.
func areReadsBlocked(in interval, underMinISR string, topic subject) bool {
	if !growsWithTime(in, underMinISR, topic) {
		return false
	}
	lag := 0.0
	isRead := false
	for _, g := range subjectsOf(in.after.spec, groups) {
		if slices.Contains(in.after.spec.Groups[g.index].Topics, topic.index) {
			isRead = true
			lag = max(lag, in.growth(metricname.LagRecords+g.label))
		}
	}
	pending := metricname.RecordsInFlightAtEnd + topic.label
	return isRead && in.growth(pending) > lag && isCountGrowing(in, pending, topic)
}

// isQueueGrowing reports whether the latency of a producer or caller grows, other than at the end of a queue that
// drains.
func isQueueGrowing(in interval, latency string, s subject) bool {
	pending := in.growth(metricname.RecordsInFlightAtEnd+s.label) + in.growth(metricname.RequestsInFlightAtEnd+s.label)
	return growsInProportion(in, latency, s) &&
		pending+in.after.failedWrites(s.label) >= in.before.failedWrites(s.label)
}

// isWaitNearTimeout reports whether a producer has a standing queue in which records can expire by chance. The wait
// during a fault that is going to end does not count.
func isWaitNearTimeout(in interval, latency string, producer subject) bool {
	// With an exponential tail, one wait in 22,000 exceeds ten times the mean.
	const peakToMean = 10
	p := &in.after.spec.Producers[producer.index]
	acked := metricname.RecordsAcked + producer.label
	if p.HasOutbox || recoversAfterEnd(in.before.spec) || !isCountGrowing(in, acked, producer) {
		return false
	}
	totalWait := func(s sample) float64 {
		return float64(rerun.Measure{Metric: latency, Statistic: wait.Mean}.InOrZero(s.Run) * s.value(acked))
	}
	mean := (totalWait(in.after)-totalWait(in.before))/in.growth(acked) - p.Config.Linger.Seconds()
	return mean > max(noticeableDelay, p.Config.DeliveryTimeout.Seconds()/peakToMean)
}

// isBypassed reports whether a producer has moved from one of a group's topics to a topic that no group reads. Its
// records then do not count as lag. A mirror to that topic is no longer needed.
func isBypassed(in interval, _ string, group subject) bool {
	spec := in.after.spec
	g := &spec.Groups[group.index]
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if !spec.CanChangeCluster(p) {
			continue
		}
		for _, t := range p.TopicIndexes() {
			if !slices.Contains(g.Topics, t) {
				continue
			}
			to := in.destinationOf(p, t)
			if !isConsumed(spec, to) && (g.Forward == nil || *g.Forward != to) {
				return true
			}
		}
	}
	return false
}

// destinationOf returns the topic to which an evacuation or a failover sends a producer's records for a topic.
func (in interval) destinationOf(p *scenario.Producer, topic int) int {
	spec := in.after.spec
	to := spec.DestinationTopic(p, topic, spec.Duration)
	// The groups of a lost cluster are stranded, which the result already records.
	if to != topic || p.Standby == nil || spec.ClusterLostAt(spec.Topics[topic].Cluster) != scenario.Forever {
		return to
	}
	label := tally.TopicLabels(spec)[topic]
	isUnwritable := in.isMostOf(in.growth(metricname.LeaderlessTime+label)) ||
		(p.Config.Acks == scenario.AcksAll && in.isMostOf(in.growth(metricname.UnderMinISRTime+label)))
	if isUnwritable && in.after.value(metricname.RTOProducers) > 0 {
		return p.Standby.Topic
	}
	return topic
}

// isConsumed reports whether a group reads a topic, from the start or after its failover.
func isConsumed(spec *scenario.Spec, topic int) bool {
	return slices.ContainsFunc(spec.Groups, func(g scenario.Group) bool { return slices.Contains(g.Topics, topic) }) ||
		slices.ContainsFunc(spec.Failovers(), func(f scenario.Failover) bool {
			return slices.Contains(f.Topics, topic)
		})
}

// isBacklogAging reports whether a group's lag in seconds is still rising. It can do so while the backlog shrinks.
func isBacklogAging(in interval, lagTime string, _ subject) bool {
	const minSlope = 0.1
	return in.growth(lagTime) > minSlope*in.length().Seconds() &&
		in.after.lastPoints(lagTime, 0)[0] > in.before.value(lagTime)
}

// isLagCutByRetention reports whether records keep being deleted unread, and the group is among the slowest.
func isLagCutByRetention(in interval, lagTime string, group subject) bool {
	if in.growth(metricname.RecordsLostRetention) <= 0 {
		return false
	}
	labels := tally.TopicLabels(in.after.spec)
	return in.after.value(lagTime) > in.after.value(metricname.LagTime)/2 &&
		slices.ContainsFunc(in.after.spec.Groups[group.index].Topics, func(t int) bool {
			return isCountGrowing(in, metricname.RecordsLostRetention+labels[t], subject{label: labels[t]})
		})
}

// isCountGrowing reports whether a count of lost or waiting records grows by more than chance explains.
func isCountGrowing(in interval, metric string, s subject) bool {
	// Two runs differ by a few percent in the loss of an incident that has ended.
	const minShareOfTraffic, minShareOfLoss, minCount = 0.001, 0.1, 10
	traffic := in.growth(metricname.RecordsGenerated+s.label) + in.growth(metricname.RequestsTotal+s.label)
	return in.growth(metric) > max(minCount, minShareOfTraffic*traffic, minShareOfLoss*in.before.value(metric))
}

// growsInProportion reports whether the mean and the peak of a wait both grow at least half as fast as they would in
// proportion to the duration. The peak of a stable queue grows only with its logarithm.
func growsInProportion(in interval, metric string, _ subject) bool {
	factor := 1 + in.length().Seconds()/in.before.spec.Duration.Seconds()/2
	mean := rerun.Measure{Metric: metric, Statistic: wait.Mean}
	return in.after.value(metric) > max(noticeableDelay, factor*in.before.value(metric)) &&
		mean.In(in.after.Run) > factor*mean.In(in.before.Run)
}

// isFallingBehind reports whether a group's backlog grows by more than chance explains, or is stuck.
func isFallingBehind(in interval, lagTime string, group subject) bool {
	if mayStillScaleUp(in, group) {
		return false
	}

	// Comparing the lowest value with the earlier highest ignores a lag that only oscillates.
	const maxSpan = 15 * time.Minute
	span := min(in.length()/4, reactionTime(in.before.spec)/4, maxSpan)
	rise := func(series string) float64 {
		return slices.Min(in.after.lastPoints(series, span)) - slices.Max(in.before.lastPoints(series, span))
	}

	records := metricname.LagRecords + group.label
	backlog := in.after.lastPoints(records, 0)[0]
	age := in.after.lastPoints(lagTime, 0)[0]

	// By Little's law, backlog / age is the rate of the lagging partitions. A Poisson count has the square root of its
	// mean as its standard deviation.
	const deviations = 2
	noise := deviations * math.Sqrt(backlog/age*in.length().Seconds())
	isStuck := in.isMostOf(rise(lagTime)) && backlog+noise >= in.before.lastPoints(records, 0)[0]
	if !(age > noticeableDelay) {
		return false
	}
	return rise(records) > noise || isStuck || (rise(records) > 0 && lacksCapacity(in.after.spec, group))
}

// lacksCapacity reports whether a constant load is above a group's calculated capacity. Chance can hide the growth from
// a slight overload for days.
func lacksCapacity(spec *scenario.Spec, group subject) bool {
	return isSteady(spec) && sizing.FindKnownLoad(spec).Groups[group.index].DailyMean > 1
}

// mayStillScaleUp reports whether an autoscaled group has not reached its capacity: it is still growing, it has
// drained a larger backlog before, or its lag has yet to reach a threshold.
func mayStillScaleUp(in interval, group subject) bool {
	spec := in.after.spec
	g := &spec.Groups[group.index]
	if g.Autoscaler == nil {
		return false
	}

	members := metricname.ConsumersMembers + group.label
	if in.growth(members) > 0 || in.growth(metricname.LagRecords+group.label) <= 0 {
		return true
	}

	partitions := spec.PartitionCount(g.Topics)
	scalesOnLag := slices.ContainsFunc(g.Autoscaler.Metrics(), func(name string) bool {
		return slices.Contains(lagSignals, name)
	})
	return scalesOnLag && !hasFaultAtEnd(spec) && in.after.value(members) < float64(min(g.MaxMembers(), partitions))
}

// lagSignals are the metrics of autoscalers that grow with a backlog.
var lagSignals = []string{"lag", "lag_time", "total_lag", "max_lag", "average_lag"}
