package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// classFullDisk is an outage that began with a broker stopping because its disk was full.
const classFullDisk = "full disk"

func describeFullDisk(spec *scenario.Spec, at time.Duration) string {
	return fmt.Sprintf("a disk was full at %s, which stopped its broker", result.FormatClock(at, spec.Duration))
}

// blameFullDisk sets the root cause, the rule and the fixes for a disk in the given cluster that
// filled up at the given time.
func (t *Explanation) blameFullDisk(spec *scenario.Spec, cluster int, at time.Duration) {
	t.Class, t.RootCause = classFullDisk, describeFullDisk(spec, at)+": retention keeps more data than the disk holds"
	t.Rules = []Rule{{
		"Retention limits the age and size of each partition, and ignores free space. When an append fails, the log directory goes offline, and a broker without another directory halts.",
		"core/.../log/LogManager.scala, handleLogDirFailure",
	}}
	usage := estimateDiskUsage(spec, cluster)
	t.Fixes = append(usage.suggestSmallerRetention(), usage.suggestLargerDisks()...)
}

// traceToFullDisk replaces the cause of an outage if a full disk stopped a broker of the affected partition.
func (t *explainer) traceToFullDisk() {
	// In the outage classes, a broker of the partition was unavailable, and the full disk replaces
	// the cause. The loss classes keep their own cause in addition.
	outages := []string{
		"dead leader", "no leader", classMinISR, "silent follower", "election", "no controller",
		"no leader to read from", "silent replica", "no coordinator", "new leader", "not written",
	}
	losses := []string{"crash tail", "lagging follower", "unclean election", "no leader at the end", "never arrived", "sent again"}
	for _, full := range t.FullDisks {
		_, down := t.outageAt(full.Broker, max(full.At, t.clusterWindow.from))
		affected := t.explanation.Class == "no controller" || t.explanation.Class == "no coordinator" || t.isReplicaOrController(t.partition, full.Broker)
		switch {
		case !down || !affected || full.At > t.clusterWindow.to || t.isUnrelatedFailover(full):
		case slices.Contains(outages, t.explanation.Class):
			t.explanation.blameFullDisk(t.Spec, 0, full.At)
			return
		case slices.Contains(losses, t.explanation.Class) && full.At >= t.clusterWindow.from:
			t.explanation.RootCause = describeFullDisk(t.Spec, full.At) + "; " + t.explanation.RootCause
			return
		}
	}
}

// isUnrelatedFailover reports whether the explained events are the failover of another broker, and
// the failover caused by the full disk had finished before they began.
func (t *explainer) isUnrelatedFailover(full eventlog.FullDisk) bool {
	failover := slices.Contains([]string{"dead leader", "silent follower", "election", "silent replica", "new leader"}, t.explanation.Class)
	return failover && full.At+t.maxFencingDelay() < t.clusterWindow.from
}

// diskFullAt returns when the first disk filled up in the run, and whether any did.
func (e *runEvidence) diskFullAt() (at time.Duration, full bool) {
	at = e.metricDuration("disk.full.after")
	return at, at > 0
}

// explainFullDisk explains failed writes by a full disk, unless most of them failed before it was full.
func (e *runEvidence) explainFullDisk(metric string) *Explanation {
	at, full := e.diskFullAt()
	if !full {
		return nil
	}
	if slices.ContainsFunc(e.brokerFaults(), func(f *scenario.Fault) bool { return f.At < at }) || e.metricValue("throttled.time") > 0 {
		before, after := 0.0, 0.0
		for k, missing := range e.ackShortfall() {
			if e.set.Grid.At(k) < at {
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
	if topic := e.worstTopic(metric); topic != nil {
		cluster = topic.Cluster
	}
	if e.spec.Clusters[cluster].Brokers[0].Hardware.Disk == 0 && len(e.spec.Clusters) > 1 {
		return nil // the disk is in another cluster
	}
	explanation := &Explanation{Title: e.title(metric), Steps: []Step{{at, "the first disk is full, and its broker stops", true}}}
	explanation.blameFullDisk(e.spec, cluster, at)
	return explanation
}

// diskUsage estimates how much each topic of a cluster stores on one broker.
type diskUsage struct {
	spec      *scenario.Spec
	cluster   *scenario.Cluster
	diskBytes float64 // size of the smallest disk
	topics    []topicUsage
}

type topicUsage struct {
	*scenario.Topic
	replicasPerBroker float64 // on the broker with the most replicas of the topic
	bytesPerSecond    float64 // write rate of one partition
	retainedBytes     float64 // per broker, at the retention limit or, without one, at the end of the run
}

// targetDiskUtilization is the share of a disk that a fix plans to use. The rest absorbs uneven partitions and traffic peaks.
const targetDiskUtilization = 0.7

func estimateDiskUsage(spec *scenario.Spec, cluster int) *diskUsage {
	u := &diskUsage{spec: spec, cluster: &spec.Clusters[cluster], diskBytes: math.Inf(1)}
	for i := range u.cluster.Brokers {
		if h := u.cluster.Brokers[i].Hardware; h != nil && h.Disk > 0 {
			u.diskBytes = min(u.diskBytes, float64(h.Disk))
		}
	}
	for i := range spec.Topics {
		topic := &spec.Topics[i]
		if topic.Cluster != cluster {
			continue
		}
		x := topicUsage{Topic: topic, replicasPerBroker: float64(ceilDiv(topic.Partitions*topic.ReplicationFactor, len(u.cluster.Brokers)))}
		for _, f := range guarantee.Feeds(spec, i) {
			x.bytesPerSecond += f.Records(0, spec.Duration) * f.RecordSize / spec.Duration.Seconds() / float64(topic.Partitions)
		}
		horizon := 100 * scenario.Year
		if topic.Config.RetentionTime == scenario.Forever && topic.Config.RetentionBytes == scenario.Unbounded {
			horizon = spec.Duration
		}
		x.retainedBytes = x.replicasPerBroker * (spec.RetainedBytes(i, x.bytesPerSecond, horizon, 1) + x.bytesPerSecond*topic.Config.FileDeleteDelay.Seconds())
		u.topics = append(u.topics, x)
	}
	return u
}

func (u *diskUsage) totalBytes() (sum float64) {
	for i := range u.topics {
		sum += u.topics[i].retainedBytes
	}
	return sum
}

// suggestLargerDisks suggests disks that are large enough for all retained data.
func (u *diskUsage) suggestLargerDisks() []Fix {
	if math.IsInf(u.diskBytes, 1) {
		return nil
	}
	gib := int64(math.Ceil(max(2*u.diskBytes, u.totalBytes()/targetDiskUtilization) / float64(unit.GiB)))
	return []Fix{{
		Description: fmt.Sprintf("disks of %s instead of %s, which hold all that retention keeps", formatBytes(gib*int64(unit.GiB)), formatBytes(int64(u.diskBytes))),
		TradeOff:    "the additional storage",
		Overrides:   []scenario.Override{clusterOverride(u.cluster, "hardware.disk", fmt.Sprintf("%dGiB", gib))},
	}}
}

// suggestSmallerRetention suggests a retention.bytes that fits the disks. Small topics keep all
// their data, and the others share the remaining space in proportion to their traffic.
func (u *diskUsage) suggestSmallerRetention() []Fix {
	freeBytes, inflow := targetDiskUtilization*u.diskBytes, 0.0
	var large []topicUsage
	for _, x := range u.topics {
		if x.retainedBytes <= targetDiskUtilization*u.diskBytes/float64(2*len(u.topics)) {
			freeBytes -= x.retainedBytes
		} else {
			large, inflow = append(large, x), inflow+x.replicasPerBroker*x.bytesPerSecond
		}
	}
	if len(large) == 0 || u.totalBytes() <= targetDiskUtilization*u.diskBytes {
		return nil
	}
	// A log exceeds retention.bytes by up to one segment, and by what arrives until the next check and the deletion.
	const shortCheckInterval, segmentsPerLog = 10 * time.Second, 8
	retainedSeconds, check := freeBytes/inflow, u.cluster.Config.RetentionCheckInterval // seconds of traffic that fit on the disk
	var set, broker []scenario.Override
	if check > shortCheckInterval && check.Seconds() > retainedSeconds/4 {
		check = shortCheckInterval
		broker = append(broker, clusterOverride(u.cluster, "config.log.retention.check.interval.ms", check))
	}
	for _, x := range large {
		space := x.bytesPerSecond * retainedSeconds
		segment := min(float64(x.Config.SegmentBytes), max(float64(unit.MiB), space/segmentsPerLog))
		keep := int64(space-segment-x.bytesPerSecond*(check+x.Config.FileDeleteDelay).Seconds()) / int64(unit.MiB) * int64(unit.MiB)
		if keep <= 0 {
			return nil
		}
		if x.Config.RetentionBytes == scenario.Unbounded || keep < x.Config.RetentionBytes {
			set = append(set, topicSetting(x.Topic, "retention.bytes", keep))
		}
		if segment < float64(x.Config.SegmentBytes) {
			set = append(set, topicSetting(x.Topic, "segment.bytes", int64(segment)/int64(unit.MiB)*int64(unit.MiB)))
		}
	}
	if len(set)+len(broker) == 0 {
		return nil
	}
	return []Fix{{
		Description: describeRetentionFix(set, broker),
		TradeOff:    fmt.Sprintf("logs hold less than %s of traffic, and a consumer that lags further loses records", formatRoundedDuration(secondsToDuration(retainedSeconds))),
		Overrides:   append(set, broker...),
	}}
}

// describeRetentionFix names the settings that suggestSmallerRetention changes.
func describeRetentionFix(topics, broker []scenario.Override) string {
	var others []string
	if slices.ContainsFunc(topics, func(o scenario.Override) bool { return strings.HasSuffix(o.Path, ".segment.bytes") }) {
		others = append(others, "a smaller segment.bytes")
	}
	if len(broker) > 0 {
		others = append(others, "a shorter log.retention.check.interval.ms on the brokers")
	}
	text := "a retention.bytes that fits the disks"
	if len(others) > 0 {
		text += ", with " + strings.Join(others, " and ")
	}
	return text
}
