package plan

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

// A Load is what clients write at the peak of a smooth day, and how long it is kept.
type Load struct {
	Peak      unit.ByteRate
	Swing     float64 // the peak over the trough, at least 1
	Retention time.Duration
	// Local is how long records stay on disks of brokers, older ones lie in object storage
	// (KIP-405); 0: there is none.
	Local time.Duration
}

// Fill puts a load into the demand.
func (d *Demand) Fill(l Load) {
	c := workload.NewCurve(scenario.Curve{
		Shape: scenario.DiurnalRate, Peak: unit.Rate(l.Peak), Trough: unit.Rate(float64(l.Peak) / l.Swing), Period: day, Weekend: 1,
	}, day)
	d.In, d.Mean = l.Peak, (1+1/l.Swing)/2
	d.Kept = unit.Bytes(math.Round(keptAtOnce(c, l.Retention)))
	d.Deleted = unit.Bytes(float64(l.Peak) * kafkaconfig.DefaultFileDeleteDelay.Seconds())
	if l.Local > 0 {
		d.Stored, d.Kept = d.Kept, unit.Bytes(math.Round(keptAtOnce(c, l.Local)))
	}
}

// FillFrom puts the load of a scenario's topics into the demand, each with its own copies,
// groups and retention. The peak is that of all producers together, whenever theirs is.
func (d *Demand) FillFrom(spec *scenario.Spec) error {
	if len(spec.Clusters) > 1 {
		return errors.New("it has several clusters; plan one at a time, with a file each")
	}
	if i := slices.IndexFunc(spec.Producers, waits); i >= 0 {
		return fmt.Errorf("producer %s is as fast as its answers (arrivals: after_ack), so its load is not known; give it a rate and other arrivals", spec.Producers[i].Name)
	}
	var in, written, read, kept, deleted, replicas float64
	for t := range spec.Topics {
		topic := &spec.Topics[t]
		one := topicDemand(spec, t)
		d.Fewest = max(d.Fewest, topic.ReplicationFactor)
		in += float64(one.In)
		written += float64(one.In) * one.Copies
		read += float64(one.In) * one.Groups
		kept += float64(one.Kept) * one.Copies
		deleted += float64(one.Deleted) * one.Copies
		replicas += float64(topic.Partitions) * one.Copies
		if one.In > 0 && keptForever(topic) {
			return fmt.Errorf("topic %s is kept forever: no disk is large enough; give it a time, as in --set topics.%s.config.retention.ms=604800000", topic.Name, topic.Name)
		}
	}
	if in == 0 {
		return errors.New("nothing is produced in it")
	}
	d.In, d.Copies, d.Groups = unit.ByteRate(in), written/in, read/in
	d.Kept, d.Deleted = unit.Bytes(kept/d.Copies), unit.Bytes(deleted/d.Copies)
	d.Partitions = int(math.Round(replicas / d.Copies))
	bytes, records, peaks := 0.0, 0.0, 0.0
	for i := range spec.Producers {
		p := &spec.Producers[i]
		c := workload.NewCurve(p.Rate, spec.Duration)
		n, size := c.Integral(c.End()), float64(p.RecordSize.Mean)*p.Config.CompressionRatio
		bytes, records = bytes+n*size, records+n
		peaks += float64(c.MaxRate(0, c.End())) * size * spec.Duration.Seconds()
	}
	d.Mean, d.Record = bytes/peaks, unit.Bytes(max(1, bytes/records))
	d.fillMember(spec)
	return nil
}

// waits says of a producer that its load depends on how fast the cluster answers.
func waits(p scenario.Producer) bool { return p.Arrivals == scenario.AfterAck }

// fillMember takes what a consumer processes from what keeps the members of all groups busy at
// the peak, or those of the busiest, if any says how long a record takes. In the demand each group
// reads everything: what it finds for one is enough for each of them, and for all together.
func (d *Demand) fillMember(spec *scenario.Spec) {
	most, all := 0.0, 0.0
	for i := range spec.Groups {
		busy := d.busy(spec, &spec.Groups[i])
		most, all = max(most, busy), all+busy
	}
	if busy := max(most, all/max(d.Groups, 1e-9)); busy > 0 {
		d.Member = d.In / unit.ByteRate(busy)
	}
}

// busy is how many members of a group the peak keeps busy; 0 where nothing says how long a record
// takes.
func (d *Demand) busy(spec *scenario.Spec, g *scenario.Group) float64 {
	records := 0.0 // a second
	for _, t := range g.Topics {
		records += float64(produced(spec, t)) / d.recordOf(spec, t)
	}
	return records * g.Processing.Takes().Seconds() / float64(max(1, g.Processing.Threads))
}

// recordOf is the mean size of a topic's records; that of all topics if it gets none.
func (d *Demand) recordOf(spec *scenario.Spec, topic int) float64 {
	bytes, records := 0.0, 0.0
	for _, in := range spec.Inflows(topic) {
		curve := workload.NewCurve(in.Producer.Rate, spec.Duration)
		n := curve.Integral(curve.End()) * in.Share
		bytes, records = bytes+n*in.RecordSize, records+n
	}
	if records == 0 {
		return float64(d.Record)
	}
	return max(1, bytes/records)
}
