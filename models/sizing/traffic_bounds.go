package sizing

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// keptBytesFigure names the bound on the bytes that a broker keeps on disk.
const keptBytesFigure = "disk.kept" // name: only bounds have this figure

// TrafficBounds returns, for each cluster, the traffic of an average broker when all producers are
// at their peak, and the data on its disks. Each bound has one term per topic, with that topic's
// replication factor and consumer groups. Byte counts are for compressed records, and exclude batch
// headers and request and response overhead.
func TrafficBounds(spec *scenario.Spec) []guarantee.Bound {
	var all []guarantee.Bound
	for i := range spec.Clusters {
		label := ""
		if len(spec.Clusters) > 1 {
			label = metricname.OfCluster(spec.Clusters[i].Name)
		}
		if slices.ContainsFunc(spec.Producers, isClosedLoop) {
			all = append(all, guarantee.UnknownBound(metricname.NetworkIn+label, "bytes/s"),
				guarantee.UnknownBound(metricname.NetworkOut+label, "bytes/s"),
				guarantee.UnknownBound(metricname.DiskWrite+label,
					"bytes/s"), guarantee.UnknownBound(keptBytesFigure+label, "bytes"))
			continue
		}
		var in, out, write, kept []guarantee.Term
		for t := range spec.Topics {
			d := topicDemand(spec, t)
			if spec.Topics[t].Cluster != i || d.PeakIngress == 0 {
				continue
			}
			traffic := d.TrafficPerBroker(len(spec.Clusters[i].Brokers), Healthy)
			in = append(in, trafficTerm(spec, t, &d, "RF × bytes in ÷ brokers", traffic.NetworkIn))
			sends := "(groups + RF − 1)"
			if d.TieredBytes > 0 {
				sends = "(groups + RF − 1 + 1 upload)"
			}
			out = append(out, trafficTerm(spec, t, &d, sends+" × bytes in ÷ brokers", traffic.NetworkOut))
			write = append(write, trafficTerm(spec, t, &d, "RF × bytes in ÷ brokers", traffic.DiskWrite))
			kept = append(kept, diskUsageTerm(spec, t, &d))
		}
		const none = "nothing is produced"
		all = append(all, guarantee.SumTerms(metricname.NetworkIn+label, "bytes/s", none, in),
			guarantee.SumTerms(metricname.NetworkOut+label, "bytes/s", none, out),
			guarantee.SumTerms(metricname.DiskWrite+label, "bytes/s", none,
				write), guarantee.SumTerms(keptBytesFigure+label, "bytes", none, kept))
	}
	return all
}

// topicDemand returns the demand that one topic places on its cluster.
func topicDemand(spec *scenario.Spec, topic int) Demand {
	d := Demand{
		PeakIngress:       peakIngress(spec, topic),
		ReplicationFactor: float64(spec.Topics[topic].ReplicationFactor),
		RetainedBytes:     retainedBytes(spec, topic),
	}
	d.setTieredTopic(spec, topic)
	// Cap file.delete.delay.ms at one year, so that the byte count fits in an int64 even if the
	// delay is unlimited.
	d.PendingDeleteBytes = unit.Bytes(float64(d.PeakIngress) *
		min(spec.Topics[topic].Config.FileDeleteDelay, year).Seconds())
	for i := range spec.Groups {
		if g := &spec.Groups[i]; slices.Contains(g.Topics, topic) && spec.Clusters[g.Cluster].CanCreateOffsetsTopic() {
			d.ConsumerGroupsPerByte++
		}
	}
	return d
}

// peakIngress returns a topic's ingress when all producers are at their peak, including records
// that consumer groups forward to it.
func peakIngress(spec *scenario.Spec, topic int) unit.ByteRate {
	sum := unit.ByteRate(0)
	for _, in := range spec.TopicInflows(topic) {
		c := workload.NewCurve(in.Producer.Rate, spec.Duration)
		sum += unit.ByteRate(float64(c.MaxRate(0, c.End())) * in.MeanRecordBytes * in.RecordFraction)
	}
	return sum
}

func trafficTerm(spec *scenario.Spec, topic int, d *Demand, formula string, traffic unit.ByteRate) guarantee.Term {
	return guarantee.Term{
		Name: "topic traffic", Of: spec.Topics[topic].Name, Formula: formula, Result: float64(traffic),
		Inputs: []guarantee.Input{
			{Name: "bytes in", Value: float64(d.PeakIngress), Unit: "bytes/s"},
			{Name: "RF", Value: d.ReplicationFactor},
			{Name: "groups", Value: d.ConsumerGroupsPerByte},
			{Name: "brokers", Value: float64(len(spec.Clusters[spec.Topics[topic].Cluster].Brokers))},
		},
	}
}

// diskUsageTerm returns the disk space that a topic uses on one broker: the records of the busiest
// retention period, and up to one extra segment per replica because the active segment is never
// deleted (UnifiedLog.deleteOldSegments).
func diskUsageTerm(spec *scenario.Spec, topic int, d *Demand) guarantee.Term {
	t := &spec.Topics[topic]
	brokers := float64(len(spec.Clusters[t.Cluster].Brokers))
	partitions := float64(t.Partitions)
	segment := float64(t.Config.SegmentBytes)
	term := guarantee.Term{
		Name:    "topic traffic",
		Of:      t.Name,
		Formula: "RF × (bytes kept + bytes awaiting deletion + partitions × segment) ÷ brokers",
		Inputs: []guarantee.Input{
			{Name: "bytes kept", Value: float64(d.RetainedBytes), Unit: "bytes"},
			{Name: "bytes awaiting deletion", Value: float64(d.PendingDeleteBytes), Unit: "bytes"},
			{Name: "RF", Value: d.ReplicationFactor},
			{Name: "partitions", Value: partitions},
			{Name: "segment", Value: segment, Unit: "bytes"},
			{Name: "brokers", Value: brokers},
		},
		Result: d.ReplicationFactor * (float64(d.RetainedBytes+d.PendingDeleteBytes) + partitions*segment) / brokers,
	}
	if hasUnlimitedRetention(t) && !spec.IsCleaned(topic) {
		term.Result = 0
		term.None = "topic " + t.Name + " has unlimited retention"
	}
	return term
}

func hasUnlimitedRetention(t *scenario.Topic) bool {
	return t.Config.RetentionTime == scenario.Forever && t.Config.RetentionBytes == scenario.Unbounded
}
