package effects

import (
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A PartitionImpact is the outcome of one incident for one partition.
type PartitionImpact struct {
	At sim.Time
	impact.Outcome
}

// ElectionTime returns when the partition has a leader again.
func (p *PartitionImpact) ElectionTime() sim.Time {
	return p.At.Add(max(p.FailoverTime, p.LeaderlessTime))
}

// An UnhealthyPartitionPeriod is a period in which a number of partitions are leaderless,
// under-replicated or below min.insync.replicas. SeriesIndex selects the time series that counts
// them.
type UnhealthyPartitionPeriod struct {
	SeriesIndex    int
	From, To       sim.Time
	PartitionCount int
}

// RecordUnhealthyPartitions adds a number of partitions to a time series for the given period.
func (log *Log) RecordUnhealthyPartitions(seriesIndex int, from sim.Time, duration time.Duration, partitions int) {
	x := UnhealthyPartitionPeriod{seriesIndex, from, from.Add(duration), partitions}
	if n := len(log.unhealthyPeriods); n > 0 && log.unhealthyPeriods[n-1].SeriesIndex == seriesIndex &&
		log.unhealthyPeriods[n-1].From == from && log.unhealthyPeriods[n-1].To == x.To {
		log.unhealthyPeriods[n-1].PartitionCount += partitions
	} else if duration > 0 {
		log.unhealthyPeriods = append(log.unhealthyPeriods, x)
	}
}

// UnhealthyPeriods returns the periods that RecordUnhealthyPartitions has added.
func (log *Log) UnhealthyPeriods() []UnhealthyPartitionPeriod { return log.unhealthyPeriods }

// KeepImpacts makes RecordImpact keep the outcomes, which only scrapes and replays need.
func (log *Log) KeepImpacts() {
	log.impactsByPartition = make([][]PartitionImpact, log.Cluster.PartitionCount())
}

// RecordImpact keeps the outcome of an incident for one partition, if KeepImpacts was called.
func (log *Log) RecordImpact(p int32, at sim.Time, o *impact.Outcome) {
	if log.impactsByPartition != nil {
		log.impactsByPartition[p] = append(log.impactsByPartition[p], PartitionImpact{at, *o})
	}
}

// ImpactsByPartition returns the outcomes of the incidents that affected each partition, or nil if they are not kept.
func (log *Log) ImpactsByPartition() [][]PartitionImpact { return log.impactsByPartition }

// Elections is a number of leader elections at one time.
type Elections struct {
	At    sim.Time
	Count int
}

// RecordUncleanElections records when the unclean elections of an incident take place.
func (log *Log) RecordUncleanElections(incident *PartitionImpact, count int) {
	at := incident.ElectionTime()
	// The leader may fail long after the incident's first fault. The election then ends the write stall.
	if end := incident.ProduceStall.To; end != scenario.Forever {
		at = max(at, incident.At.Add(end))
	}
	log.uncleanElections = append(log.uncleanElections, Elections{at, count})
}

// UncleanElections returns the elections that RecordUncleanElections has added.
func (log *Log) UncleanElections() []Elections { return log.uncleanElections }
