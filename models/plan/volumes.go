package plan

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Volumes are what a broker of each cluster moves at the peak of every producer, and what its disks hold, on
// average: a term for each topic, with its own replication factor and its own groups. Bytes are of records as
// they are sent, compressed; batch headers, requests and answers come on top.
func Volumes(spec *scenario.Spec) []guarantee.Bound {
	var all []guarantee.Bound
	for i := range spec.Clusters {
		label := ""
		if len(spec.Clusters) > 1 {
			label = "{cluster=" + spec.Clusters[i].Name + "}"
		}
		if slices.ContainsFunc(spec.Producers, waits) {
			all = append(all, guarantee.Unknown("network.in"+label, "bytes/s"), guarantee.Unknown("network.out"+label, "bytes/s"),
				guarantee.Unknown("disk.write"+label, "bytes/s"), guarantee.Unknown("disk.kept"+label, "bytes"))
			continue
		}
		var in, out, write, kept []guarantee.Term
		for t := range spec.Topics {
			d := topicDemand(spec, t)
			if spec.Topics[t].Cluster != i || d.In == 0 {
				continue
			}
			moved := d.Traffic(len(spec.Clusters[i].Brokers), Whole)
			in = append(in, movedTerm(spec, t, &d, "RF × bytes in ÷ brokers", moved.In))
			out = append(out, movedTerm(spec, t, &d, "(groups + RF − 1) × bytes in ÷ brokers", moved.Out))
			write = append(write, movedTerm(spec, t, &d, "RF × bytes in ÷ brokers", moved.Write))
			kept = append(kept, keptTerm(spec, t, &d))
		}
		const none = "nothing is produced"
		all = append(all, guarantee.Sum("network.in"+label, "bytes/s", none, in), guarantee.Sum("network.out"+label, "bytes/s", none, out),
			guarantee.Sum("disk.write"+label, "bytes/s", none, write), guarantee.Sum("disk.kept"+label, "bytes", none, kept))
	}
	return all
}

// topicDemand is what one topic asks of its cluster.
func topicDemand(spec *scenario.Spec, topic int) Demand {
	d := Demand{In: produced(spec, topic), Copies: float64(spec.Topics[topic].ReplicationFactor), Kept: keptOf(spec, topic)}
	// The cap keeps the product within an int64 when the delay is unlimited.
	d.Deleted = unit.Bytes(float64(d.In) * min(spec.Topics[topic].Config.FileDeleteDelay, year).Seconds())
	for i := range spec.Groups {
		if g := &spec.Groups[i]; slices.Contains(g.Topics, topic) && spec.Clusters[g.Cluster].GroupsStart() {
			d.Groups++
		}
	}
	return d
}

// produced is what comes to a topic at the peak of every producer, with what groups copy into it.
func produced(spec *scenario.Spec, topic int) unit.ByteRate {
	sum := unit.ByteRate(0)
	for _, in := range spec.Inflows(topic) {
		c := workload.NewCurve(in.Producer.Rate, spec.Duration)
		sum += unit.ByteRate(float64(c.MaxRate(0, c.End())) * in.RecordSize * in.Share)
	}
	return sum
}

func movedTerm(spec *scenario.Spec, topic int, d *Demand, formula string, moved unit.ByteRate) guarantee.Term {
	return guarantee.Term{
		Name: "records of a topic", Of: spec.Topics[topic].Name, Formula: formula, Result: float64(moved),
		Inputs: []guarantee.Input{
			{Name: "bytes in", Value: float64(d.In), Unit: "bytes/s"},
			{Name: "RF", Value: d.Copies},
			{Name: "groups", Value: d.Groups},
			{Name: "brokers", Value: float64(len(spec.Clusters[spec.Topics[topic].Cluster].Brokers))},
		},
	}
}

// keptTerm is what a broker's disks hold of a topic: the records of the worst stretch as long as the retention,
// and up to a segment more a replica, as the active one is not deleted (UnifiedLog.deleteOldSegments).
func keptTerm(spec *scenario.Spec, topic int, d *Demand) guarantee.Term {
	t := &spec.Topics[topic]
	brokers, partitions, segment := float64(len(spec.Clusters[t.Cluster].Brokers)), float64(t.Partitions), float64(t.Config.SegmentBytes)
	term := guarantee.Term{
		Name: "records of a topic", Of: t.Name, Formula: "RF × (bytes kept + bytes awaiting deletion + partitions × segment) ÷ brokers",
		Inputs: []guarantee.Input{
			{Name: "bytes kept", Value: float64(d.Kept), Unit: "bytes"},
			{Name: "bytes awaiting deletion", Value: float64(d.Deleted), Unit: "bytes"},
			{Name: "RF", Value: d.Copies},
			{Name: "partitions", Value: partitions},
			{Name: "segment", Value: segment, Unit: "bytes"},
			{Name: "brokers", Value: brokers},
		},
		Result: d.Copies * (float64(d.Kept+d.Deleted) + partitions*segment) / brokers,
	}
	if keptForever(t) {
		term.Result, term.None = 0, "nothing of topic "+t.Name+" is ever deleted"
	}
	return term
}

func keptForever(t *scenario.Topic) bool {
	return t.Config.RetentionTime == scenario.Forever && t.Config.RetentionBytes == scenario.Unbounded
}
