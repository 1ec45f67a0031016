package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// startOfLog is a time before every record.
const startOfLog = sim.Time(math.MinInt64 / 2)

// A rewinder moves a group's positions back, also to the records that full logs hold from before the run.
type rewinder struct {
	run      *setup.Run
	cleaners *cleaners.Stage
	disks    *disks.Stage
	group    *group
}

func (st *Stage) newRewinder(g *group) rewinder {
	return rewinder{run: st.Run, cleaners: st.Cleaners, disks: st.Disks, group: g}
}

// rewindToTime moves the position in a blocked partition back to the oldest record from the given time on.
func (r *rewinder) rewindToTime(p int32, at sim.Time, how way.Way) {
	g := r.group
	logStart := g.retentionByTopic[g.partitions[p].topicIndex].Start()
	g.rewind(p, g.logEndOffset(int(p), max(0, at, logStart)), how)
	r.rewindBeforeRun(p, at, how)
}

// rewindBeforeRun adds the records that a full log still holds from before the run to the front of
// a partition's backlog, except those that are older than since.
func (r *rewinder) rewindBeforeRun(p int32, since sim.Time, how way.Way) {
	run := r.run
	g := r.group
	x := &g.partitions[p]
	topic := g.spec.Topics[x.topicIndex]
	log := &g.retentionByTopic[x.topicIndex]
	if log.PriorRate() == 0 || log.Start() > 0 || x.partitionNumber >= run.TopicAt(topic, -1).Partitions {
		return
	}
	bytes := run.SpecAt(g.now).RetainedBytes(topic, log.PriorRate(), g.now.Sub(0), setup.MeanRetentionExcess)
	bytes = r.disks.LimitByEarlierRetention(bytes, topic, log.PriorRate(), g.now, setup.MeanRetentionExcess)
	seconds := bytes/log.PriorRate() - g.now.Sub(0).Seconds()
	if l := r.cleaners.CleanedLog(topic, x.partitionNumber); l != nil && l.Bytes.PriorRate > 0 {
		seconds = (l.Size(g.now.Seconds()) - l.SizeSince(0, g.now.Seconds())) / l.Bytes.PriorRate
	}
	seconds = min(seconds, -since.Seconds())
	if seconds <= 0 {
		return
	}
	log.IncludePriorRecords(-sim.Time(timespan.Scale(time.Second, seconds)))
	old := backlog.Range{From: log.Start(), Partition: p, Redelivered: true}
	for k := range g.streams {
		if in := &g.streams[k]; in.groupTopicIndex == x.topicIndex {
			meanRate := in.unabortedRecordsBetween(0, sim.Time(run.Spec.Duration)) / run.Spec.Duration.Seconds()
			old.Count += float64(in.currentFractionOfPartition(x.partitionNumber) * meanRate * seconds)
		}
	}
	g.metrics.rewoundByTopic[x.topicIndex] += old.Count
	x.backlog = slices.Insert(x.backlog, 0, old)
	g.noteRewind(x, how, g.now)
}

// logEndOffset returns how many of the run's records one of the group's partitions has received by
// the given time, without those that the group skips because they are aborted.
func (g *group) logEndOffset(p int, at sim.Time) (offset float64) {
	x := &g.partitions[p]
	for k := range g.streams {
		if s := &g.streams[k]; s.groupTopicIndex == x.topicIndex {
			offset += float64((1 - s.abortedFraction) * s.RecordsInPartition(x.partitionNumber, at))
		}
	}
	return offset
}

// blockedPosition returns the offset at which the next owner of a blocked partition would resume.
func (g *group) blockedPosition(p int32) float64 {
	return g.logEndOffset(int(p), g.now) - g.blockedBacklog(p, g.now)
}

// seekToEnd makes the next owner of a blocked partition start at the current end of the log. Until
// then, the records before it still count as lag.
func (g *group) seekToEnd(p int32) {
	x := &g.partitions[p]
	if x.recordsVisibleAt <= g.now { // Otherwise the new records are still waiting in their producers.
		g.moveArrivalsToBacklog(p)
	}
	x.skipsUntil = g.now
	x.resetToLatest = way.None
}

// applySeek skips the part of a newly assigned partition's backlog that seekToEnd has passed.
func (g *group) applySeek(x *groupPartition, how way.Way) {
	if x.skipsUntil == 0 {
		return
	}
	kept := x.backlog[:0]
	for _, l := range x.backlog {
		if l.To <= x.skipsUntil {
			g.dropRecords(&l, nil, x.topicIndex, how)
			continue
		}
		if l.From < x.skipsUntil { // Later arrivals have extended the range.
			var skipped backlog.Range
			skipped, l = l.Split(l.Count * float64(x.skipsUntil-l.From) / float64(l.To-l.From))
			g.dropRecords(&skipped, nil, x.topicIndex, how)
		}
		kept = append(kept, l)
	}
	x.backlog = kept
	x.skipsUntil = 0
	x.baselineInFlightRecords = 0
}

// rewind moves the position in a blocked partition back to the given offset, so that the records
// from there on are processed again.
func (g *group) rewind(p int32, offset float64, how way.Way) {
	x := &g.partitions[p]
	x.skipsUntil = 0
	x.resetToLatest = way.None
	position := g.blockedPosition(p)
	if position-offset <= backlog.Epsilon {
		return
	}
	g.metrics.rewoundByTopic[x.topicIndex] += position - offset
	timeOf := func(offset float64) sim.Time {
		return rounding.FirstTimeAbove(0, g.now, offset, func(at sim.Time) float64 {
			return g.logEndOffset(int(p), at)
		})
	}
	x.backlog = slices.Insert(x.backlog, 0, backlog.Range{
		Count:       position - offset,
		From:        timeOf(offset),
		To:          timeOf(max(offset, position-1)),
		Partition:   p,
		Redelivered: true,
	})
	g.noteRewind(x, how, g.now)
}

// resetsToLatest reports whether a group's consumers skip to the end of a partition for which they
// find no offset.
func resetsToLatest(c *scenario.ConsumerConfig) bool {
	return !c.ResetEarliest && !c.ResetNone && c.ResetDuration == 0
}
