package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// failureModeFullDisk is the failure mode of an outage that began when a broker stopped because its
// disk was full.
const failureModeFullDisk = "full disk"

func describeFullDisk(spec *scenario.Spec, at time.Duration) string {
	return fmt.Sprintf("a disk was full at %s, which stopped its broker", formatTimeInRun(spec, at))
}

// blameFullDisk sets the explanation's root cause, Kafka rule and fixes for a disk in the given
// cluster that filled up at the given time.
func (e *Explanation) blameFullDisk(spec *scenario.Spec, cluster int, at time.Duration) {
	e.FailureMode, e.RootCause = failureModeFullDisk, describeFullDisk(spec, at)+": retention keeps more data than the disk holds"
	e.Rules = []KafkaRule{{
		"Retention limits the age and size of each partition, and ignores free space. When an append fails, the log directory goes offline, and a broker without another directory halts.",
		"core/.../log/LogManager.scala, handleLogDirFailure",
	}}
	usage := estimateDiskUsage(spec, cluster)
	e.Fixes = append(usage.suggestSmallerRetention(), usage.suggestLargerDisks()...)
	e.blameCompaction(usage, cluster, at)
	e.blameUploads(usage, cluster, at)
}

// attributeToFullDisk names a full disk as the explanation's root cause if the full disk stopped a
// broker of the affected partition.
func (ex *explainer) attributeToFullDisk() {
	// If the failure mode is an outage, the full disk replaces the root cause. If the failure mode
	// is a record loss, the full disk is mentioned before the existing root cause.
	outages := []string{
		"dead leader", "no leader", failureModeUnderMinISR, "silent follower", "election", "no controller",
		"no leader to read from", "silent replica", "no coordinator", "new leader", "not written",
	}
	losses := []string{"crash tail", "lagging follower", "unclean election", "no leader at the end", "never arrived", "sent again"}
	for _, full := range ex.DiskFullEvents {
		_, down := ex.outageAt(full.Broker, max(full.At, ex.clusterEventWindow.from))
		affected := ex.explanation.FailureMode == "no controller" || ex.explanation.FailureMode == "no coordinator" || ex.isReplicaOrController(ex.timelinePartitionIndex, full.Broker)
		switch {
		case !down || !affected || full.At > ex.clusterEventWindow.to || ex.isUnrelatedFailover(full):
		case slices.Contains(outages, ex.explanation.FailureMode):
			ex.explanation.blameFullDisk(ex.Spec, 0, full.At)
			return
		case slices.Contains(losses, ex.explanation.FailureMode) && full.At >= ex.clusterEventWindow.from:
			ex.explanation.RootCause = describeFullDisk(ex.Spec, full.At) + ". Then " + ex.explanation.RootCause
			return
		}
	}
}

// isUnrelatedFailover reports whether the explained problem is a failover that the full disk did
// not cause. A failover is unrelated if the disk filled so much earlier that the controller must
// already have fenced its broker.
func (ex *explainer) isUnrelatedFailover(full eventlog.DiskFullEvent) bool {
	failover := slices.Contains([]string{"dead leader", "silent follower", "election", "silent replica", "new leader"}, ex.explanation.FailureMode)
	return failover && full.At+ex.maxFencingDelay() < ex.clusterEventWindow.from
}

// diskFullAt returns when the first disk filled up in the run, and whether any did.
func (rd *runDiagnoser) diskFullAt() (at time.Duration, full bool) {
	return rd.metricDuration(metricname.DiskFullAfter), rd.metricValue(metricname.DiskUsed) >= 1
}

// explainFullDisk attributes failed writes to a full disk. It returns nil if no disk filled up, or
// if most of the writes failed before it did.
func (rd *runDiagnoser) explainFullDisk(metric string) *Explanation {
	at, full := rd.diskFullAt()
	if !full {
		return nil
	}
	if slices.ContainsFunc(rd.brokerFaults(), func(f *scenario.Fault) bool { return f.At < at }) ||
		rd.metricValue(metricname.ThrottledTime) > 0 {
		before, after := 0.0, 0.0
		for k, missing := range rd.unackedRateSeries() {
			if rd.results.Grid.At(k) < at {
				before += max(0, missing)
			} else {
				after += max(0, missing)
			}
		}
		if before > after {
			return nil
		}
	}
	cluster := 0
	if topic := rd.topicWithLargestMetric(metric); topic != nil {
		cluster = topic.Cluster
	}
	if rd.spec.Clusters[cluster].Brokers[0].Hardware.Disk == 0 && len(rd.spec.Clusters) > 1 {
		return nil // Give up: this cluster's disks are unlimited, so the full disk belongs to another cluster.
	}
	explanation := &Explanation{Title: rd.titleForMetric(metric), Steps: []TimelineStep{{at, "the first disk is full, and its broker stops", true}}}
	explanation.blameFullDisk(rd.spec, cluster, at)
	return explanation
}

// brokerDiskUsageEstimate holds the estimated disk space that each topic of a cluster uses on one
// broker.
type brokerDiskUsageEstimate struct {
	spec              *scenario.Spec
	cluster           *scenario.Cluster
	smallestDiskBytes float64 // capacity of the cluster's smallest broker disk
	usageByTopic      []topicDiskUsage
}

type topicDiskUsage struct {
	*scenario.Topic
	index             int     // in Spec.Topics
	replicasPerBroker float64 // number of the topic's replicas on the broker that hosts the most
	bytesPerSecond    float64 // bytes written to one partition of the topic per second
	retainedBytes     float64 // bytes stored per broker at the retention limit, or at the end of the run if there is no limit
}

// targetDiskUtilization is the fraction of a disk that a suggested retention limit or disk size is
// designed to fill. The remaining space absorbs uneven partitions and traffic peaks.
const targetDiskUtilization = 0.7

func estimateDiskUsage(spec *scenario.Spec, cluster int) *brokerDiskUsageEstimate {
	u := &brokerDiskUsageEstimate{spec: spec, cluster: &spec.Clusters[cluster], smallestDiskBytes: math.Inf(1)}
	for i := range u.cluster.Brokers {
		if h := u.cluster.Brokers[i].Hardware; h != nil && h.Disk > 0 {
			u.smallestDiskBytes = min(u.smallestDiskBytes, float64(h.Disk))
		}
	}
	for i := range spec.Topics {
		topic := &spec.Topics[i]
		if topic.Cluster != cluster {
			continue
		}
		x := topicDiskUsage{Topic: topic, index: i, replicasPerBroker: float64(ceilDiv(topic.Partitions*topic.ReplicationFactor, len(u.cluster.Brokers)))}
		x.bytesPerSecond = bytesIntoTopic(spec, i, 0, spec.Duration) / spec.Duration.Seconds() / float64(topic.Partitions)
		horizon := 100 * scenario.Year
		if topic.Config.RetentionTime == scenario.Forever && topic.Config.RetentionBytes == scenario.Unbounded {
			horizon = spec.Duration
		}
		x.retainedBytes = x.replicasPerBroker * (spec.LocalBytes(i, x.bytesPerSecond, horizon, 1) + x.bytesPerSecond*topic.Config.FileDeleteDelay.Seconds())
		u.usageByTopic = append(u.usageByTopic, x)
	}
	return u
}

func bytesIntoTopic(spec *scenario.Spec, topic int, from, to time.Duration) (bytes float64) {
	for _, f := range guarantee.TrafficIntoTopic(spec, topic) {
		bytes += f.RecordsBetween(from, to) * f.RecordSize
	}
	return bytes
}

func (u *brokerDiskUsageEstimate) totalBytes() (sum float64) {
	for i := range u.usageByTopic {
		sum += u.usageByTopic[i].retainedBytes
	}
	return sum
}

// suggestLargerDisks suggests disks that are large enough for all retained data.
func (u *brokerDiskUsageEstimate) suggestLargerDisks() []Fix {
	if math.IsInf(u.smallestDiskBytes, 1) {
		return nil
	}
	gib := int64(math.Ceil(max(2*u.smallestDiskBytes, u.totalBytes()/targetDiskUtilization) / float64(unit.GiB)))
	return []Fix{{
		Description: fmt.Sprintf("use disks of %s instead of %s, so that all retained data fits", formatBytes(gib*int64(unit.GiB)), formatBytes(int64(u.smallestDiskBytes))),
		TradeOff:    "more storage to pay for",
		Overrides:   []scenario.Override{clusterOverride(u.cluster, "hardware.disk", fmt.Sprintf("%dGiB", gib))},
	}}
}

// suggestSmallerRetention suggests a retention.bytes that fits the disks. Small topics keep all
// their data, and the others share the remaining space in proportion to their traffic.
func (u *brokerDiskUsageEstimate) suggestSmallerRetention() []Fix {
	freeBytes, inflow := targetDiskUtilization*u.smallestDiskBytes, 0.0
	var large []topicDiskUsage
	for _, x := range u.usageByTopic {
		if x.ignoresRetention() || x.retainedBytes <= targetDiskUtilization*u.smallestDiskBytes/float64(2*len(u.usageByTopic)) {
			freeBytes -= x.retainedBytes
		} else {
			large, inflow = append(large, x), inflow+x.replicasPerBroker*x.bytesPerSecond
		}
	}
	if len(large) == 0 || u.totalBytes() <= targetDiskUtilization*u.smallestDiskBytes {
		return nil
	}
	// A log can exceed retention.bytes by up to one segment, plus the data that arrives before the
	// next retention check and during the file deletion delay.
	const shortCheckInterval, segmentsPerLog = 10 * time.Second, 8
	retainedSeconds, checkInterval := freeBytes/inflow, u.cluster.Config.RetentionCheckInterval // retainedSeconds is how many seconds of traffic fit on the disk.
	var topicOverrides, brokerOverrides []scenario.Override
	if checkInterval > shortCheckInterval && checkInterval.Seconds() > retainedSeconds/4 {
		checkInterval = shortCheckInterval
		brokerOverrides = append(brokerOverrides, clusterOverride(u.cluster, "config.log.retention.check.interval.ms", checkInterval))
	}
	for _, x := range large {
		space := x.bytesPerSecond * retainedSeconds
		segment := min(float64(x.Config.SegmentBytes), max(float64(unit.MiB), space/segmentsPerLog))
		keep := int64(space-segment-x.bytesPerSecond*(checkInterval+x.Config.FileDeleteDelay).Seconds()) / int64(unit.MiB) * int64(unit.MiB)
		if keep <= 0 {
			return nil
		}
		if limit, current := diskLimitOverride(x.Topic, keep); keep < current {
			topicOverrides = append(topicOverrides, limit)
		}
		if segment < float64(x.Config.SegmentBytes) {
			topicOverrides = append(topicOverrides, topicConfigOverride(x.Topic, "segment.bytes", int64(segment)/int64(unit.MiB)*int64(unit.MiB)))
		}
	}
	if len(topicOverrides)+len(brokerOverrides) == 0 {
		return nil
	}
	setting, effect := "retention.bytes", "loses records"
	if !slices.ContainsFunc(large, func(x topicDiskUsage) bool { return !x.Config.IsTiered() }) {
		setting, effect = "local.retention.bytes", "reads from the object store"
	}
	return []Fix{{
		Description: describeRetentionFix(setting, topicOverrides, brokerOverrides),
		TradeOff:    fmt.Sprintf("logs hold less than %s of traffic, and a consumer that lags further %s", format.RoundedDuration(secondsToDuration(retainedSeconds)), effect),
		Overrides:   append(topicOverrides, brokerOverrides...),
	}}
}

// describeRetentionFix names the settings that suggestSmallerRetention changes.
func describeRetentionFix(setting string, topics, broker []scenario.Override) string {
	var others []string
	if slices.ContainsFunc(topics, func(o scenario.Override) bool { return strings.HasSuffix(o.Path, ".segment.bytes") }) {
		others = append(others, "a smaller segment.bytes")
	}
	if len(broker) > 0 {
		others = append(others, "a shorter log.retention.check.interval.ms on the brokers")
	}
	text := "lower " + setting + " to fit the disks"
	if len(others) > 0 {
		text += ", with " + strings.Join(others, " and ")
	}
	return text
}
