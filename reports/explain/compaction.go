package explain

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The metrics of compaction that can be explained.
const (
	MetricSuperseded     = metricname.RecordsSuperseded
	MetricCleanerBacklog = metricname.CompactionBacklog
)

func cleanerRule() KafkaRule {
	return KafkaRule{
		"The log cleaner keeps only the latest record of each key, whether or not consumers have read the others. It skips the active segment, and waits until a log exceeds min.cleanable.dirty.ratio.",
		"storage/.../log/LogCleanerManager.java, grabFilthiestCompactedLog",
	}
}

// explainSupersededRecords attributes superseded records to the lag of their consumers.
func (rd *runDiagnoser) explainSupersededRecords() *Explanation {
	e := &Explanation{FailureMode: "compaction", RootCause: "a group lagged behind the log cleaner"}
	if lag := rd.diagnose(MetricLag); lag != nil && lag.FailureMode != failureModeUnknown {
		e = lag
	}
	e.Title = format.Number(rd.metricValue(MetricSuperseded)) + " records were superseded before a group read them."
	e.RootCause += ". Compaction then removed unread records whose keys had newer values"
	e.Rules = append(e.Rules, cleanerRule())
	const margin = 4 // The lag grows once the group has to process every record.
	protection := (margin*rd.metricDuration(MetricLag) + time.Minute).Truncate(time.Minute)
	fix := Fix{Description: "set min.compaction.lag.ms to " + format.RoundedDuration(protection), TradeOff: "larger logs, and consumers take longer to catch up"}
	for i := range rd.spec.Topics {
		if t := &rd.spec.Topics[i]; rd.metricValue(rd.topicMetricName(MetricSuperseded, t)) > 0 && protection <= t.Config.Compaction.MaxLag {
			fix.Overrides = append(fix.Overrides, topicConfigOverride(t, "min.compaction.lag.ms", protection))
		}
	}
	if len(fix.Overrides) > 0 {
		e.Fixes = append(e.Fixes, fix)
	}
	return e
}

// explainCleanerBacklog returns nil unless the log cleaner is behind.
func (rd *runDiagnoser) explainCleanerBacklog() *Explanation {
	topic := rd.topicWithLargestMetric(MetricCleanerBacklog)
	if topic == nil || !rd.results.IsCleanerBehind() {
		return nil
	}
	e := &Explanation{
		Title:       formatBytes(int64(rd.metricValue(MetricCleanerBacklog))) + " were waiting for the log cleaner when the load ended.",
		FailureMode: "slow cleaner", Rules: []KafkaRule{cleanerRule()},
	}
	e.RootCause, e.Fixes = describeSlowCleaner(rd.spec, topic.Cluster)
	return e
}

func describeSlowCleaner(spec *scenario.Spec, cluster int) (cause string, fixes []Fix) {
	limits := compaction.Limits(spec, cluster)
	for _, l := range limits {
		fix := Fix{Description: l.Fix, TradeOff: l.TradeOff}
		for _, s := range l.Settings {
			fix.Overrides = append(fix.Overrides, clusterOverride(&spec.Clusters[cluster], "config."+s.Name, s.Value))
		}
		if len(fix.Overrides) > 0 {
			fixes = append(fixes, fix)
		}
	}
	return "the log cleaner is too slow, because " + limits[0].Reason, fixes
}

// blameCompaction replaces the cause of a full disk and its retention fixes, if compacted topics filled it.
func (e *Explanation) blameCompaction(u *brokerDiskUsageEstimate, cluster int, at time.Duration) {
	compacted := *u
	compacted.usageByTopic = slices.DeleteFunc(slices.Clone(u.usageByTopic), func(x topicDiskUsage) bool { return !x.Config.IsCompacted() })
	others, demand := u.totalBytes()-compacted.totalBytes(), compaction.SteadyDemand(u.spec, cluster)
	var cause string
	var fixes []Fix
	switch {
	case demand.Utilization() > 1 && others < u.smallestDiskBytes:
		cause, fixes = describeSlowCleaner(u.spec, cluster)
	case compacted.totalBytes() <= others:
		return
	case !u.cluster.Config.Cleaner.IsRunning():
		cause = "the log cleaner is off, so compacted topics keep every record"
		fixes = []Fix{{Description: "enable the log cleaner", TradeOff: "more disk traffic", Overrides: []scenario.Override{
			clusterOverride(u.cluster, "config.log.cleaner.enable", true), clusterOverride(u.cluster, "config.log.cleaner.threads", max(1, u.cluster.Config.Cleaner.Threads)),
		}}}
	case demand.Passes == 0:
		cause = "the scenario gives no key count, so its compacted topics keep every record"
	default:
		cause, fixes = "compacted logs hold a record for every key, plus everything written since their last cleaning", compacted.suggestEarlierCleaning()
	}
	e.RootCause, e.Rules, e.Fixes = describeFullDisk(u.spec, at)+": "+cause, append(e.Rules, cleanerRule()), append(fixes, u.suggestLargerDisks()...)
}

// suggestEarlierCleaning suggests settings with which a log holds less besides its live records.
func (u *brokerDiskUsageEstimate) suggestEarlierCleaning() []Fix {
	const ratio, segment = 0.2, 100 * unit.MiB
	fix := Fix{Description: fmt.Sprintf("compact sooner, with min.cleanable.dirty.ratio=%g and segments of at most %s", ratio, formatBytes(int64(segment))), TradeOff: "the cleaner rewrites the logs more often"}
	for _, x := range u.usageByTopic {
		if x.Config.Compaction.MinDirtyRatio > ratio {
			fix.Overrides = append(fix.Overrides, topicConfigOverride(x.Topic, "min.cleanable.dirty.ratio", ratio))
		}
		if x.Config.SegmentBytes > segment {
			fix.Overrides = append(fix.Overrides, topicConfigOverride(x.Topic, "segment.bytes", int64(segment)))
		}
	}
	if len(fix.Overrides) == 0 {
		return nil
	}
	return []Fix{fix}
}

// ignoresRetention reports whether retention settings have no effect on the topic.
func (x *topicDiskUsage) ignoresRetention() bool {
	return x.Config.Compaction.Policy == kafkaconfig.CleanupCompact
}

// mentionStateRestore adds the restore from a changelog to the cause of a lag, if partitions paused
// for much of the lag and for longer than a rebalance alone takes.
func (p *lagPeak) mentionStateRestore(e *Explanation) {
	g := p.group
	if g.State == nil || g.State.Changelog == nil || e.FailureMode == "state" {
		return
	}
	if pause := p.metricDuration(metricname.RebalancePause + metricname.OfGroup(g.Name)); 2*pause >= p.peakLag &&
		2*pause > 3*g.Config.SessionTimeout {
		spec := p.runDiagnoser.spec
		e.RootCause += fmt.Sprintf(". Partitions paused for up to %s, until new owners had restored their state from topic %s (about %s in total)",
			format.RoundedDuration(pause), spec.Topics[*g.State.Changelog].Name, format.RoundedBytes(spec.StateBytes(g.State, p.peakTime)))
	}
}

// canRemoveKeys reports whether a producer has keys that no topic requires. A compacted topic rejects
// records without a key (LogValidator.validateKey).
func canRemoveKeys(spec *scenario.Spec, p *scenario.Producer) bool {
	for t, isWritten := range spec.TopicsReceivingRecords(func(i int) bool { return spec.Producers[i].Name == p.Name }) {
		if isWritten && spec.Topics[t].Config.IsCompacted() {
			return false
		}
	}
	return p.HasFixedKeySet()
}
