package explain

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// objectStoreOutageBefore returns the last outage of a cluster's object store that began by the given
// time, or a random one. It returns nil if there is none.
func objectStoreOutageBefore(spec *scenario.Spec, cluster int, at time.Duration) (last *scenario.Fault) {
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.ObjectStoreOutage && f.Target.Cluster == cluster && f.At <= at && (last == nil || f.At > last.At) {
			last = f
		}
	}
	return last
}

// blameUploads corrects the explanation of a full disk if the local retention fits on the disks, but
// uploads have stopped or are too slow.
func (e *Explanation) blameUploads(u *brokerDiskUsageEstimate, cluster int, at time.Duration) {
	uploads := tiered.SteadyUploads(u.spec, cluster)
	raise := func(setting string, value int64) []Fix {
		return []Fix{{Description: "raise " + setting, TradeOff: "uploads compete more with live traffic", Overrides: []scenario.Override{clusterOverride(u.cluster, "config."+setting, value)}}}
	}
	var reason, advice string
	switch f := objectStoreOutageBefore(u.spec, cluster, at); {
	case uploads.BytesPerSecond == 0 || u.totalBytes() >= u.smallestDiskBytes:
		return
	case f != nil && (f.Process != nil || at-f.At-u.cluster.Config.RetentionCheckInterval-u.cluster.Config.ReplicaDeleteDelay <= f.Duration):
		const maxUsage = 0.8 // as in plan and audit
		needed := max(u.smallestDiskBytes, u.bytesAfterOutage(f))
		gib := int64(math.Ceil(needed / maxUsage / float64(unit.GiB)))
		if reason = "the object store was down"; f.Process == nil {
			advice = fmt.Sprintf(". The disk lasted for %s without uploads. The whole outage needs about %s per broker, or disks of %s with 20 %% free",
				format.RoundedDuration(at-f.At), format.RoundedBytes(needed), format.RoundedBytes(needed/maxUsage))
		}
		e.Fixes = []Fix{{
			Description: "use disks of " + format.RoundedBytes(float64(gib*int64(unit.GiB))),
			TradeOff:    "more storage to pay for", Overrides: []scenario.Override{clusterOverride(u.cluster, "hardware.disk", fmt.Sprintf("%dGiB", gib))},
		}}
	case uploads.Quota > 1:
		reason, e.Fixes = "the upload quota was below the write rate", raise(tiered.UploadQuotaSetting, int64(format.RoundSignificant(3*uploads.BytesPerSecond, 2)))
	case uploads.Connection > 1:
		reason, e.Fixes = "a partition received more than one connection can upload", []Fix{{Description: "add partitions to the tiered topics", TradeOff: "keys move to other partitions"}}
	case uploads.Threads > 1:
		reason, e.Fixes = "the copier threads were saturated", raise(tiered.CopierThreadsSetting, int64(math.Ceil(3*uploads.Threads*float64(u.cluster.Config.Tiered.CopierThreads))))
	default:
		return
	}
	e.RootCause = describeFullDisk(u.spec, at) + ": " + reason + ", and brokers keep each segment until it is uploaded" + advice
	e.Rules = append(e.Rules, localDeletionRule())
}

// bytesAfterOutage estimates a broker's disk usage at the end of an object store outage. Segments that
// were uploaded earlier still expire, so the backlog replaces the local retention.
func (u *brokerDiskUsageEstimate) bytesAfterOutage(f *scenario.Fault) float64 {
	bytes := u.totalBytes()
	for _, x := range u.usageByTopic {
		if !x.Config.IsTiered() {
			continue
		}
		backlog := bytesIntoTopic(u.spec, x.index, f.At, f.At+min(f.Duration, u.spec.Duration-f.At)) / float64(x.Partitions)
		if f.Process != nil { // Five times the mean covers 99 % of exponentially distributed outages.
			backlog = x.bytesPerSecond * min(5*f.Process.Duration.MeanDowntimeNanos()/1e9, u.spec.Duration.Seconds())
		}
		bytes += x.replicasPerBroker * (u.spec.TieredLocalBytes(x.index, x.bytesPerSecond, backlog, 1) - u.spec.TieredLocalBytes(x.index, x.bytesPerSecond, 0, 1))
	}
	return bytes
}

func localDeletionRule() KafkaRule {
	return KafkaRule{
		"With tiered storage, a broker deletes a local segment only after it has been uploaded, regardless of the retention settings.",
		"storage/.../log/UnifiedLog.java, isSegmentEligibleForDeletion",
	}
}

// blameSampledObjectStoreOutage corrects the explanation of a full disk in a sampled incident, whose own
// scenario has neither tiered storage nor the outage.
func (ex *explainer) blameSampledObjectStoreOutage() {
	if ex.IsObjectStoreDown {
		ex.explanation.FailureMode = failureModeFullDisk
		ex.explanation.RootCause = "full disks stopped the brokers: the object store was down, and brokers keep each segment until it is uploaded"
		ex.explanation.Rules = append(ex.explanation.Rules, localDeletionRule())
		ex.explanation.Fixes = []Fix{{Description: "use disks that hold the records of a longer outage", TradeOff: "more storage to pay for"}}
	}
}

// diskLimitOverride returns the override that limits a topic's size on disk, and its current limit.
func diskLimitOverride(t *scenario.Topic, bytes int64) (o scenario.Override, current int64) {
	if _, current = t.Config.LocalRetention(); t.Config.IsTiered() {
		return topicConfigOverride(t, "local.retention.bytes", bytes), current
	}
	return topicConfigOverride(t, "retention.bytes", bytes), current
}

// addRemoteReadCause extends the explanation of a lag if the group fell behind the local retention.
func (rd *runDiagnoser) addRemoteReadCause(e *Explanation) {
	g := rd.groupWithLargestMetric(MetricLag)
	if g == nil || e.Group != g.Name || !e.HasCause() || !rd.spec.HasTieredStorage() {
		return
	}
	c, lag, read := &rd.spec.Clusters[g.Cluster], rd.metricDuration(MetricLag+metricname.OfGroup(g.Name)), rd.metricValue(metricname.TieredRead+metricname.OfGroup(g.Name))
	longer := rd.longerLocalRetention(g, lag)
	if read == 0 && len(longer) == 0 {
		return
	}
	readBytes := float64(g.Config.PartitionFetchMax)
	addFix := func(description, tradeOff string, overrides ...scenario.Override) {
		e.Fixes = append(e.Fixes, Fix{Description: description, TradeOff: tradeOff, Overrides: overrides})
	}
	switch {
	case rd.lagPeaksInObjectStoreOutage(g):
		e.RootCause += ". The backlog was only in the object store, which was down"
	case tiered.MaxTimelyReads(c, readBytes) == 0:
		e.RootCause += ". The backlog was only in the object store, and reads from it took longer than remote.fetch.max.wait.ms"
		addFix("raise remote.fetch.max.wait.ms", "other partitions in the same fetch wait longer",
			clusterOverride(c, "config.remote.fetch.max.wait.ms", roundUpTimeout(secondsToDuration(4*c.ObjectStore.RequestSeconds(readBytes)))))
	case read == 0:
		return
	default:
		e.RootCause += fmt.Sprintf(". The group then had to read %s from the object store", format.RoundedBytes(read))
		limit := remoteReadLimit(rd.spec, g)
		if !g.IsShareGroup() {
			e.RootCause += ", limited mainly by " + limit + rd.describeCatchUp(g, lag)
		}
		if limit == fetchQuotaSetting {
			addFix("raise "+limit, "remote reads compete more with live traffic", clusterOverride(c, "config."+limit, 4*c.Config.Tiered.FetchBytesPerSecond))
		} else if !g.IsShareGroup() && tiered.MaxTimelyReads(c, 4*readBytes) > 0 {
			addFix("read more from the object store at once, with a larger max.partition.fetch.bytes and more remote.log.reader.threads", "more memory in brokers and consumers",
				consumerConfigOverride(g, "max.partition.fetch.bytes", int64(4*readBytes)), clusterOverride(c, "config.remote.log.reader.threads", 4*c.Config.Tiered.ReaderThreads))
		}
	}
	if len(longer) > 0 {
		addFix("raise the local retention, so that the backlog stays on the brokers", "more disk space on every replica", longer...)
	}
	e.Rules = append(e.Rules, KafkaRule{
		"A fetch below the local log start reads at most max.partition.fetch.bytes per partition from the object store. Before Kafka 4.2, it reads only one partition.",
		"core/.../server/ReplicaManager.scala, processRemoteFetches",
	})
}

const fetchQuotaSetting = "remote.log.manager.fetch.max.bytes.per.second"

// remoteReadLimit names the lowest limit on a group's remote reads, if its partitions are spread evenly.
func remoteReadLimit(spec *scenario.Spec, g *scenario.Group) string {
	c := &spec.Clusters[g.Cluster]
	var partitions, segment, recordBytes float64
	for _, i := range g.Topics {
		if t := &spec.Topics[i]; spec.IsEverTiered(i) {
			partitions, segment = partitions+float64(t.Partitions), max(segment, float64(t.Config.SegmentBytes))
			for _, f := range guarantee.TrafficIntoTopic(spec, i) {
				recordBytes = max(recordBytes, f.RecordSize)
			}
		}
	}
	members, sources := min(partitions, float64(g.MaxMembers())), float64(len(c.Brokers))
	if spec.FetchesFromFollowers(g) {
		sources /= float64(max(1, len(c.Racks())))
	}
	fetches, readBytes := min(partitions, members*sources), tiered.MeanReadBytes(float64(g.Config.PartitionFetchMax), segment)
	brokers := min(fetches, float64(len(c.Brokers)))
	bytes, seconds := tiered.EstimateFetch(c, partitions/fetches, readBytes, segment, float64(g.Config.FetchMaxBytes))
	name, lowest := "the size of each read (max.partition.fetch.bytes)", fetches*bytes/seconds
	consider := func(limit string, bytesPerSecond float64) {
		if bytesPerSecond < lowest {
			name, lowest = limit, bytesPerSecond
		}
	}
	consider(fetchQuotaSetting, brokers*float64(c.Config.Tiered.FetchBytesPerSecond))
	consider("remote.log.reader.threads", brokers*tiered.ThreadReadRate(c, readBytes, segment))
	consider("the brokers' network", brokers*float64(c.Brokers[0].Hardware.NetworkBase))
	consider("its processing time", members*recordBytes*float64(max(1, g.Processing.Threads))/g.Processing.TotalTimePerRecord().Seconds())
	if quota := float64(g.Config.Quota.Fetch); quota > 0 {
		consider("its quota", brokers*quota)
	}
	return name
}

// describeCatchUp returns a sentence, with its leading period, on how fast a group recovered from its
// peak lag. It returns "" if the group did not catch up, or skipped records to do so.
func (rd *runDiagnoser) describeCatchUp(g *scenario.Group, lag time.Duration) string {
	label := metricname.OfGroup(g.Name)
	series, hasSeries := rd.results.SeriesByName(MetricLag + label)
	end, found := plot.CatchUpTime(rd.results, label)
	if !hasSeries || !found || rd.metricValue(metricname.RecordsLostRetention) > 0 {
		return ""
	}
	peak, bytes := rd.results.Grid.At(series.PeakIndex()), 0.0
	if end <= peak {
		return ""
	}
	for _, t := range g.Topics {
		bytes += bytesIntoTopic(rd.spec, t, max(0, peak-lag), min(end, rd.spec.Duration))
	}
	return fmt.Sprintf(". Catching up took %s at about %s", format.RoundedDuration(end-peak), format.ByteRate(bytes/(end-peak).Seconds(), 2))
}

// longerLocalRetention returns overrides for the group's tiered topics whose local logs hold less than lag.
func (rd *runDiagnoser) longerLocalRetention(g *scenario.Group, lag time.Duration) (overrides []scenario.Override) {
	rates := rd.spec.PartitionWriteRatesByTopic(0)
	for _, i := range g.Topics {
		t := &rd.spec.Topics[i]
		if !t.Config.IsTiered() || rd.spec.TieredLocalBytes(i, rates[i], 0, 0.5) >= rates[i]*lag.Seconds() {
			continue
		}
		age, bytes := t.Config.LocalRetention()
		if wanted := min(t.Config.RetentionTime, roundUpTimeout(lag+lag/4)); wanted != age {
			overrides = append(overrides, topicConfigOverride(t, "local.retention.ms", wanted))
		}
		if bytes < t.Config.RetentionBytes {
			overrides = append(overrides, topicConfigOverride(t, "local.retention.bytes", -2))
		}
	}
	return overrides
}

// lagPeaksInObjectStoreOutage reports whether the object store was down at or just before the peak of a
// group's lag.
func (rd *runDiagnoser) lagPeaksInObjectStoreOutage(g *scenario.Group) bool {
	series, found := rd.results.SeriesByName(MetricLag + metricname.OfGroup(g.Name))
	if !found || series.PeakIndex() < 0 {
		return false
	}
	at := rd.results.Grid.At(series.PeakIndex())
	f := objectStoreOutageBefore(rd.spec, g.Cluster, at)
	// An outage that began before the lag has kept the backlog on the brokers' disks.
	return f != nil && f.Process == nil && at-f.At-2*max(rd.results.Grid.Step, time.Second) <= f.Duration && (at-f.At).Seconds() < series.Max[series.PeakIndex()]
}
