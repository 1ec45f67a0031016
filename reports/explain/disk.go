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

func diskFullWords(spec *scenario.Spec, at time.Duration) string {
	return fmt.Sprintf("a disk was full at %s, which stopped its broker", result.Clock(at, spec.Duration))
}

// blameFullDisk sets the cause, the rule and the fixes for a disk of a cluster that was full at a time.
func (t *Telling) blameFullDisk(spec *scenario.Spec, cluster int, at time.Duration) {
	t.Class, t.Why = classFullDisk, diskFullWords(spec, at)+": retention keeps more data than the disk holds"
	t.Rules = []Rule{{
		"Retention limits the age and size of each partition, and ignores free space. When an append fails, the log directory goes offline, and a broker without another directory halts.",
		"core/.../log/LogManager.scala, handleLogDirFailure",
	}}
	usage := diskUsageOf(spec, cluster)
	t.Cures = append(usage.smallerLogs(), usage.largerDisks()...)
}

// traceToFullDisk replaces the cause of an outage if a full disk stopped a broker of the affected partition.
func (t *teller) traceToFullDisk() {
	// In these classes the partition lacked a broker. Records that a failover loses keep their own cause as well.
	outages := []string{
		"dead leader", "no leader", classMinISR, "silent follower", "election", "no controller",
		"no leader to read from", "silent replica", "no coordinator", "new leader", "not written",
	}
	losses := []string{"crash tail", "lagging follower", "unclean election", "no leader at the end", "never arrived", "sent again"}
	for _, full := range t.FullDisks {
		_, down := t.awayAt(full.Broker, max(full.At, t.scope.from))
		affected := t.told.Class == "no controller" || t.told.Class == "no coordinator" || t.concerns(t.partition, full.Broker)
		switch {
		case !down || !affected || full.At > t.scope.to || t.outlastsFailover(full):
		case slices.Contains(outages, t.told.Class):
			t.told.blameFullDisk(t.Spec, 0, full.At)
			return
		case slices.Contains(losses, t.told.Class) && full.At >= t.scope.from:
			t.told.Why = diskFullWords(t.Spec, full.At) + "; " + t.told.Why
			return
		}
	}
}

// outlastsFailover reports whether a full disk's failover was over before the explained events began, and those
// are just the failover of another broker.
func (t *teller) outlastsFailover(full eventlog.FullDisk) bool {
	failover := slices.Contains([]string{"dead leader", "silent follower", "election", "silent replica", "new leader"}, t.told.Class)
	return failover && full.At+t.fencingSpan() < t.scope.from
}

// diskFullAt is when the run's first disk was full.
func (e *evidence) diskFullAt() (at time.Duration, full bool) {
	at = e.duration("disk.full.after")
	return at, at > 0
}

// fullDisk explains failed writes by a full disk, unless most of them failed before it was full.
func (e *evidence) fullDisk(metric string) *Telling {
	at, full := e.diskFullAt()
	if !full {
		return nil
	}
	if slices.ContainsFunc(e.brokerFaults(), func(f *scenario.Fault) bool { return f.At < at }) || e.value("throttled.time") > 0 {
		before, after := 0.0, 0.0
		for k, missing := range e.shortfall() {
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
	told := &Telling{Title: e.title(metric), Steps: []Step{{at, "the first disk is full, and its broker stops", true}}}
	told.blameFullDisk(e.spec, cluster, at)
	return told
}

// diskUsage estimates how much each topic of a cluster stores on one broker.
type diskUsage struct {
	spec    *scenario.Spec
	cluster *scenario.Cluster
	size    float64 // of the smallest disk, in bytes
	topics  []topicUsage
}

type topicUsage struct {
	*scenario.Topic
	replicas float64 // on the broker with the most
	rate     float64 // bytes/s into one partition
	kept     float64 // bytes of all those replicas once retention deletes, or at the end if it never does
}

// plannedFill is the share of a disk that a fix plans to use. The rest absorbs uneven partitions and traffic peaks.
const plannedFill = 0.7

func diskUsageOf(spec *scenario.Spec, cluster int) *diskUsage {
	u := &diskUsage{spec: spec, cluster: &spec.Clusters[cluster], size: math.Inf(1)}
	for i := range u.cluster.Brokers {
		if h := u.cluster.Brokers[i].Hardware; h != nil && h.Disk > 0 {
			u.size = min(u.size, float64(h.Disk))
		}
	}
	for i := range spec.Topics {
		topic := &spec.Topics[i]
		if topic.Cluster != cluster {
			continue
		}
		x := topicUsage{Topic: topic, replicas: float64(share(topic.Partitions*topic.ReplicationFactor, len(u.cluster.Brokers)))}
		for _, f := range guarantee.Feeds(spec, i) {
			x.rate += f.Records(0, spec.Duration) * f.RecordSize / spec.Duration.Seconds() / float64(topic.Partitions)
		}
		horizon := 100 * scenario.Year
		if topic.Config.RetentionTime == scenario.Forever && topic.Config.RetentionBytes == scenario.Unbounded {
			horizon = spec.Duration
		}
		x.kept = x.replicas * (spec.Keeps(i, x.rate, horizon, 1) + x.rate*topic.Config.FileDeleteDelay.Seconds())
		u.topics = append(u.topics, x)
	}
	return u
}

func (u *diskUsage) total() (sum float64) {
	for i := range u.topics {
		sum += u.topics[i].kept
	}
	return sum
}

// largerDisks offers disks that hold everything that retention keeps.
func (u *diskUsage) largerDisks() []Cure {
	if math.IsInf(u.size, 1) {
		return nil
	}
	gib := int64(math.Ceil(max(2*u.size, u.total()/plannedFill) / float64(unit.GiB)))
	return []Cure{{
		Setting: fmt.Sprintf("disks of %s instead of %s, which hold all that retention keeps", bytes(gib*int64(unit.GiB)), bytes(int64(u.size))),
		Price:   "the additional storage",
		Set:     []scenario.Override{inCluster(u.cluster, "hardware.disk", fmt.Sprintf("%dGiB", gib))},
	}}
}

// smallerLogs offers a retention.bytes that fits the disks. Small topics keep all their data, and the others
// share the remaining space in proportion to their traffic.
func (u *diskUsage) smallerLogs() []Cure {
	room, inflow := plannedFill*u.size, 0.0
	var large []topicUsage
	for _, x := range u.topics {
		if x.kept <= plannedFill*u.size/float64(2*len(u.topics)) {
			room -= x.kept
		} else {
			large, inflow = append(large, x), inflow+x.replicas*x.rate
		}
	}
	if len(large) == 0 || u.total() <= plannedFill*u.size {
		return nil
	}
	// A log exceeds retention.bytes by up to one segment, and by what arrives until the next check and the deletion.
	const frequentCheck, segments = 10 * time.Second, 8
	holds, check := room/inflow, u.cluster.Config.RetentionCheckInterval // holds is in seconds of traffic
	var set, broker []scenario.Override
	if check > frequentCheck && check.Seconds() > holds/4 {
		check = frequentCheck
		broker = append(broker, inCluster(u.cluster, "config.log.retention.check.interval.ms", check))
	}
	for _, x := range large {
		space := x.rate * holds
		segment := min(float64(x.Config.SegmentBytes), max(float64(unit.MiB), space/segments))
		keep := int64(space-segment-x.rate*(check+x.Config.FileDeleteDelay).Seconds()) / int64(unit.MiB) * int64(unit.MiB)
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
	return []Cure{{
		Setting: smallerLogsWords(set, broker),
		Price:   fmt.Sprintf("logs hold less than %s of traffic, and a consumer that lags further loses records", roughly(fromSeconds(holds))),
		Set:     append(set, broker...),
	}}
}

// smallerLogsWords names the settings that the flags of smallerLogs change.
func smallerLogsWords(topics, broker []scenario.Override) string {
	var others []string
	if slices.ContainsFunc(topics, func(o scenario.Override) bool { return strings.HasSuffix(o.Path, ".segment.bytes") }) {
		others = append(others, "a smaller segment.bytes")
	}
	if len(broker) > 0 {
		others = append(others, "a shorter log.retention.check.interval.ms on the brokers")
	}
	words := "a retention.bytes that fits the disks"
	if len(others) > 0 {
		words += ", with " + strings.Join(others, " and ")
	}
	return words
}
