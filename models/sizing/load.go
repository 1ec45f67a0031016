package sizing

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

const day = 24 * time.Hour

// A DailyLoad describes a smooth daily traffic curve and how long its records are retained.
type DailyLoad struct {
	Peak         unit.ByteRate
	PeakToTrough float64 // peak rate divided by trough rate; at least 1
	Retention    time.Duration
	// LocalRetention is how long records stay on the brokers' disks before they are only in object
	// storage (KIP-405). It is 0 without tiered storage.
	LocalRetention time.Duration
}

// SetLoad sets the demand's traffic and data sizes from a daily load.
func (d *Demand) SetLoad(l DailyLoad) {
	c := &scenario.RateCurve{
		Shape:   scenario.DiurnalRate,
		Peak:    unit.Rate(l.Peak),
		Trough:  unit.Rate(float64(l.Peak) / l.PeakToTrough),
		Period:  day,
		Weekend: 1,
	}
	d.PeakIngress = l.Peak
	d.MeanToPeakRatio = (1 + 1/l.PeakToTrough) / 2
	d.RetainedBytes = unit.Bytes(math.Round(maxRetainedRecords(c, day, l.Retention)))
	d.PendingDeleteBytes = unit.Bytes(float64(l.Peak) * kafkaconfig.DefaultFileDeleteDelay.Seconds())
	if l.LocalRetention > 0 {
		d.TieredBytes = d.RetainedBytes
		d.RetainedBytes = unit.Bytes(math.Round(maxRetainedRecords(c, day, l.LocalRetention)))
	}
}

// SetLoadFromScenario sets the demand from a scenario's topics, each with its own replication
// factor, consumer groups and retention. The peak is the sum of all producers' peaks, even if they
// occur at different times.
func (d *Demand) SetLoadFromScenario(spec *scenario.Spec) error {
	if len(spec.Clusters) > 1 {
		return errors.New("the scenario has several clusters; plan them one at a time, each in its own file")
	}
	if i := slices.IndexFunc(spec.Producers, isClosedLoop); i >= 0 {
		return fmt.Errorf("the load of producer %s is unknown, because it depends on latency (arrivals: after_ack); "+
			"give it a rate and a different arrivals value", spec.Producers[i].Name)
	}
	var in, written, read, kept, deleted, replicas float64
	for t := range spec.Topics {
		topic := &spec.Topics[t]
		one := topicDemand(spec, t)
		d.MinBrokers = max(d.MinBrokers, topic.ReplicationFactor)
		in += float64(one.PeakIngress)
		written += float64(one.PeakIngress) * one.ReplicationFactor
		read += float64(one.PeakIngress) * one.ConsumerGroupsPerByte
		kept += float64(one.RetainedBytes) * one.ReplicationFactor
		deleted += float64(one.PendingDeleteBytes) * one.ReplicationFactor
		replicas += float64(topic.Partitions) * one.ReplicationFactor
		if one.TieredBytes > 0 && topic.HasUnlimitedRetention() {
			return fmt.Errorf("topic %[1]s has unlimited retention, so its object storage keeps growing; "+
				"to plan for one year of data, add --set topics.%[1]s.config.retention.ms=31536000000", topic.Name)
		}
		if one.PeakIngress > 0 && hasUnlimitedRetention(topic) && !spec.IsCleaned(t) {
			return fmt.Errorf("topic %[1]s has unlimited retention, so no disk is large enough; set a limit, "+
				"as in --set topics.%[1]s.config.retention.ms=604800000. "+
				"If the topic is compacted, it needs a running log cleaner and producers with a key count, "+
				"such as keys: {count: 1000000}", topic.Name)
		}
	}
	if in == 0 {
		return errors.New("the scenario has no traffic; add a producer with a rate")
	}
	d.PeakIngress = unit.ByteRate(in)
	d.ReplicationFactor = written / in
	d.ConsumerGroupsPerByte = read / in
	// It is compared with broker counts.
	if whole := math.Round(d.ReplicationFactor); math.Abs(d.ReplicationFactor-whole) < 1e-9 {
		d.ReplicationFactor = whole
	}
	d.RetainedBytes = unit.Bytes(kept / d.ReplicationFactor)
	d.PendingDeleteBytes = unit.Bytes(deleted / d.ReplicationFactor)
	d.Partitions = int(math.Round(replicas / d.ReplicationFactor))
	bytes := 0.0
	records := 0.0
	peaks := 0.0
	for i := range spec.Producers {
		p := &spec.Producers[i]
		c := workload.NewCurve(p.Rate, spec.Duration)
		n := c.Integral(c.End())
		size := float64(p.RecordSize.Mean) * p.Config.CompressionRatio
		// A short run at the peak is not a typical day.
		if p.Rate.Shape == scenario.DiurnalRate && spec.Duration < p.Rate.Period {
			n = min(n, p.Rate.MeanRate(0, spec.Duration)*spec.Duration.Seconds())
		}
		bytes += n * size
		records += n
		peaks += float64(c.MaxRate(0, c.End())) * size * spec.Duration.Seconds()
	}
	d.MeanToPeakRatio = bytes / peaks
	d.RecordSize = unit.Bytes(max(1, bytes/records))
	d.workload = spec
	if spec.HasTieredStorage() {
		d.setStorageTiers()
	}
	d.TLSShare = spec.TLSShare(0)
	d.followerReadShare = partialFollowerReadShare(spec)
	d.leaderOnlyReadShare = readShareOf(spec, lacksClientRack)
	d.setConsumerThroughput(spec)
	d.smallRequestsPerByte = smallRequestRate(spec) / in
	d.setCleanerLoad(spec)
	return nil
}

// isClosedLoop reports whether a producer's rate depends on how fast the cluster acknowledges its
// records.
func isClosedLoop(p scenario.Producer) bool { return p.Arrivals == scenario.SendAfterAck }

// setConsumerThroughput derives the throughput of one consumer from the consumer groups' processing
// times, if any group has one. A Demand assumes that all groups are alike and read everything. The
// peak ingress is therefore divided by the larger of two counts of busy consumers: that of the
// busiest group, and the total of all groups divided by the number of groups that read each byte.
func (d *Demand) setConsumerThroughput(spec *scenario.Spec) {
	most := 0.0
	all := 0.0
	for i := range spec.Groups {
		busy := d.busyConsumerCountAtPeak(spec, &spec.Groups[i])
		most = max(most, busy)
		all += busy
		d.initialConsumers += spec.Groups[i].Members
		if g := &spec.Groups[i]; g.Autoscaler == nil {
			d.FixedConsumers += g.Members
		}
	}
	if busy := max(most, all/max(d.ConsumerGroupsPerByte, 1e-9)); busy > 0 {
		d.ConsumerThroughput = d.PeakIngress / unit.ByteRate(busy)
	}
}

// busyConsumerCountAtPeak returns how many consumers of a group the peak load keeps busy, or 0 if the group
// has no processing time.
func (d *Demand) busyConsumerCountAtPeak(spec *scenario.Spec, g *scenario.Group) float64 {
	records := 0.0 // peak rate of the group's topics, in records per second
	for _, t := range g.Topics {
		records += float64(peakIngress(spec, t)) / d.meanRecordSize(spec, t)
	}
	return records * g.Processing.TotalTimePerRecord().Seconds() / float64(max(1, g.Processing.Threads))
}

// meanRecordSize returns the mean size of a topic's records, or the mean over all topics if the
// topic receives none.
func (d *Demand) meanRecordSize(spec *scenario.Spec, topic int) float64 {
	bytes := 0.0
	records := 0.0
	for _, in := range spec.TopicInflows(topic) {
		curve := workload.NewCurve(in.Producer.Rate, spec.Duration)
		n := curve.Integral(curve.End()) * in.RecordFraction
		bytes += n * in.MeanRecordBytes
		records += n
	}
	if records == 0 {
		return float64(d.RecordSize)
	}
	return max(1, bytes/records)
}
