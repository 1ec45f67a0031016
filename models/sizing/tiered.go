package sizing

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/scenarios/formats/platform"
	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// plannedSegmentBytes is the segment size of a cluster to which the plan adds tiered storage. Small
// segments are still in the page cache when they are uploaded. It is also MSK's value for tiered clusters
// (MSK Developer Guide, "Default Amazon MSK configuration").
const plannedSegmentBytes = 128 << 20

// uploadDiskReads returns the bytes per second that each of n brokers reads from disk for its uploads.
func (d *Demand) uploadDiskReads(b *BrokerCapacity, n int) float64 {
	if d.TieredBytes == 0 {
		return 0
	}
	openSegments := float64(d.PartitionCountFor(n)) * d.ReplicationFactor / float64(n) *
		cmp.Or(d.tieredSegmentBytes, plannedSegmentBytes)
	return float64(d.PeakIngress) * (1 - d.UntieredShare) *
		tiered.UploadDiskReadShare(float64(b.PageCache), openSegments) / float64(n)
}

// LongestObjectStoreOutage returns how long n brokers with the given disks can take the peak load without
// uploads. Segments that were uploaded earlier still expire, so the local retention counts as free space.
func (d *Demand) LongestObjectStoreOutage(n int, diskBytes float64) time.Duration {
	open := min(float64(d.RetainedBytes),
		float64(d.PartitionCountFor(n))*cmp.Or(d.tieredSegmentBytes, plannedSegmentBytes))
	free := diskBytes*float64(n)/d.ReplicationFactor - float64(d.RetainedBytes)*d.untieredDiskShare - open -
		float64(d.PendingDeleteBytes)
	return transferTime(max(0, free), float64(d.PeakIngress)*(1-d.UntieredShare))
}

// setTieredTopic divides the retained data of a topic's demand between disks and object storage.
func (d *Demand) setTieredTopic(spec *scenario.Spec, topic int) {
	if !spec.Topics[topic].Config.IsTiered() {
		return
	}
	local := *spec
	local.Topics = slices.Clone(spec.Topics)
	c := &local.Topics[topic].Config
	c.RetentionTime, c.RetentionBytes = c.LocalRetention()
	d.TieredBytes, d.RetainedBytes = d.RetainedBytes, retainedBytes(&local, topic)
}

// setStorageTiers sets the sizes on disk and in object storage from the topics of d.workload, after
// applying d.LocalRetention to them.
func (d *Demand) setStorageTiers() {
	spec := *d.workload
	spec.Topics = slices.Clone(spec.Topics)
	var ingress, untiered, local, localOnly, remote, segments float64
	for t := range spec.Topics {
		if c := &spec.Topics[t].Config; d.tiersTopic(c) {
			c.Tiered.Enabled = true
			c.Tiered.LocalRetentionTime = d.LocalRetention
		}
		platform.RaiseTieredRetention(&spec.Topics[t].Config, d.minTieredRetention)
		one := topicDemand(&spec, t)
		ingress += float64(one.PeakIngress)
		local += float64(one.RetainedBytes) * one.ReplicationFactor
		remote += float64(one.TieredBytes)
		if one.TieredBytes == 0 {
			untiered += float64(one.PeakIngress)
			localOnly += float64(one.RetainedBytes) * one.ReplicationFactor
		} else if d.LocalRetention == 0 {
			segments += float64(one.PeakIngress) * float64(spec.Topics[t].Config.SegmentBytes)
		} else { // The plan's smaller segments tighten an upload quota.
			spec.Topics[t].Config.SegmentBytes = min(spec.Topics[t].Config.SegmentBytes, plannedSegmentBytes)
		}
	}
	scale := float64(d.PeakIngress) / ingress
	if remote > 0 { // The demand may have been scaled or compressed.
		d.RetainedBytes = unit.Bytes(scale * local / d.ReplicationFactor)
		d.TieredBytes = unit.Bytes(scale * remote)
		d.UntieredShare = untiered / ingress
		d.tieredSegmentBytes = segments / (ingress - untiered)
		d.untieredDiskShare = localOnly / max(1, local)
		uploads := tiered.SteadyUploads(&spec, 0)
		d.maxUploadRate, _ = uploads.BrokerLimit()
		d.meanUploadShare = uploads.BytesPerSecond * float64(len(spec.Clusters[0].Brokers)) / ingress
	}
}

// tiersTopic reports whether d.LocalRetention applies to a topic.
func (d *Demand) tiersTopic(c *scenario.TopicConfig) bool {
	return d.LocalRetention > 0 && c.RetentionTime > d.LocalRetention && !c.IsCompacted() && !c.Tiered.CopyDisabled
}

// SetLocalRetention moves the retained data to object storage, and keeps on the brokers what they
// receive in the given time. Compacted topics stay on the brokers.
func (d *Demand) SetLocalRetention(local time.Duration) {
	d.LocalRetention = local
	if d.workload != nil {
		d.setStorageTiers()
		return
	}
	d.TieredBytes = d.RetainedBytes
	d.RetainedBytes = unit.Bytes(min(float64(d.RetainedBytes), float64(d.PeakIngress)*local.Seconds()))
}

// writeObjectStore writes the object_store key of a cluster, unless c is nil or has the default.
func writeObjectStore(w *writer.Writer, c *scenario.Cluster) {
	if c != nil && c.Config.Tiered.Enabled && c.ObjectStore != scenario.DefaultObjectStore() {
		w.Linef("  object_store: {latency: %s, throughput: %s MB/s}",
			format.ExactDuration(c.ObjectStore.Latency),
			format.DecimalToSixPlaces(float64(c.ObjectStore.Throughput)/1e6))
	}
}

// withTiering enables tiered storage in a topic's config, and returns its settings with the same change.
func withTiering(settings []scenario.Setting, c *scenario.TopicConfig, local time.Duration) []scenario.Setting {
	c.Tiered.Enabled = true
	c.Tiered.LocalRetentionTime = local
	others := slices.DeleteFunc(slices.Clone(settings), func(s scenario.Setting) bool {
		return s.Name == kafkaconfig.TieredTopicSetting
	})
	return platform.WithMillis(append(others, scenario.Setting{Name: kafkaconfig.TieredTopicSetting, Value: "true"}),
		"local.retention.ms", local)
}

// withPlannedTopics returns a scenario's source in which the topics have their planned settings. If any
// topic changes, those from manifests are written out, because the change may not apply to all of them.
func (p *Plan) withPlannedTopics(source string, spec *scenario.Spec, d *Demand) string {
	root, problems := yamltree.Read([]byte(source), false)
	topics := root.Get("topics")
	if len(problems) > 0 || topics == nil {
		return source
	}
	topics.Items = slices.DeleteFunc(topics.Items, func(item *yamltree.Node) bool { return item.Get("from") != nil })
	isChanged := false
	for i, settings := range p.topicSettings(p.Adapter(&spec.Clusters[0], d), spec, d) {
		t := &spec.Topics[i]
		item := findTopicEntry(topics.Items, t.Name)
		if item == nil {
			item, _ = yamltree.Read(fmt.Appendf(nil, "{name: %s, partitions: %d, replication_factor: %d}",
				rewrite.QuoteJSON(t.Name), t.Partitions, t.ReplicationFactor), false)
			topics.Items = append(topics.Items, item)
		} else if item.Get("assignment") == nil {
			// The planned cluster lacks num.partitions and default.replication.factor.
			isChanged = addTopicCounts(item, t.Partitions, t.ReplicationFactor) || isChanged
		}
		isChanged = isChanged || !slices.Equal(settings, slices.Concat(t.Settings, t.OtherSettings))
		item.Entries = slices.DeleteFunc(item.Entries, func(e yamltree.Entry) bool { return e.Key == "config" })
		for _, s := range settings {
			setConfigValue(item, s.Name, s.Value)
		}
	}
	if !isChanged {
		return source
	}
	return rewrite.SetSection(source, rewrite.FormatSection("topics", topics))
}

// findTopicEntry returns the entry that defines a topic, by its name or else by a numbered pattern.
func findTopicEntry(items []*yamltree.Node, name string) (found *yamltree.Node) {
	for _, item := range items {
		pattern := item.Get("name").Text
		if pattern == name {
			return item
		}
		prefix, suffix, isPattern := strings.Cut(pattern, "*")
		number, hasPrefix := strings.CutPrefix(name, prefix)
		number, hasSuffix := strings.CutSuffix(number, suffix)
		if _, err := strconv.Atoi(number); isPattern && hasPrefix && hasSuffix && err == nil {
			found = item
		}
	}
	return found
}
