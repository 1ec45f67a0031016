package sizing

import (
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// compactedBytes returns the size of a cleaned topic if all its logs are just due for a pass, before
// replication.
func compactedBytes(spec *scenario.Spec, topic int) unit.Bytes {
	t := &spec.Topics[topic]
	p := compaction.MeanPartition(spec, topic)
	cycle := p.SteadyCycle(&spec.Clusters[t.Cluster].Config.Cleaner)
	bytes := cycle.LiveBytes +
		float64(p.BytesPerSecond()*(cycle.DirtySeconds+min(t.Config.Compaction.MinLag, year).Seconds()))
	return unit.Bytes(min(bytes, p.BytesPerSecond()*t.Config.RetentionTime.Seconds(),
		float64(t.Config.RetentionBytes)) * float64(t.Partitions))
}

// setCleanerLoad derives the log cleaners' work from the scenario's compacted topics.
func (d *Demand) setCleanerLoad(spec *scenario.Spec) {
	perBroker := compaction.SteadyDemand(spec, 0)
	d.CleanerWorkPerByte = compaction.Work{}
	d.CleanerWorkPerByte.Add(&perBroker.Work, float64(len(spec.Clusters[0].Brokers))/float64(d.PeakIngress))
}

// cleanerLoad returns the mean load of the log cleaner on each of n brokers: disk traffic in written
// bytes per second, and cores.
func (d *Demand) cleanerLoad(b *BrokerCapacity, n int) (disk, cores float64) {
	var w compaction.Work
	w.Add(&d.CleanerWorkPerByte, float64(d.PeakIngress)/float64(n))
	return w.WrittenBytes + w.DiskReadBytes*float64(b.DiskWriteRate)/float64(b.DiskReadRate), w.CPUSeconds
}
