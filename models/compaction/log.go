package compaction

import (
	"math"
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka/cleaner"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// tick is a time in seconds that is too short to matter, but longer than any rounding error.
const tick = 1e-4

// A Log is a replica of a compacted partition. A position in it is the time at which the record
// there was appended. Its methods are valid once Broker.Simulate has returned.
type Log struct {
	Keys           *Keys
	KeyShare       float64 // fraction of the topic's keys
	TopicRecords   *Inflow
	Bytes          Inflow
	ConfigAt       func(seconds float64) *scenario.TopicConfig
	Copies         float64 // number of similar logs on the broker that this one represents
	Phase          float64 // position in its Cycle at time 0, if the log starts full
	RetentionDelay float64 // mean time since the broker's latest retention check

	Work         Work    // work on one copy during the load
	BacklogBytes float64 // size of the dirty section when the load ends, if the log is due then

	passes []passSeries // sorted by time; the first one is the initial state
}

// A passSeries is a pass, followed by a number of similar ones at regular intervals.
type passSeries struct {
	finishedAt float64
	checkpoint float64 // position at which the clean section ends
	cleanBytes float64
	repeats    float64
	period     float64
	advance    float64 // how far each repetition moves the checkpoint
}

// latestPass returns the last pass that finished by the given time.
func (l *Log) latestPass(at float64) passSeries {
	p := l.passes[sort.Search(len(l.passes)-1, func(i int) bool { return l.passes[i+1].finishedAt > at })]
	if p.repeats > 0 {
		n := min(p.repeats, math.Floor((at-p.finishedAt)/p.period))
		p.finishedAt += float64(n * p.period)
		p.checkpoint += float64(n * p.advance)
		p.cleanBytes = l.liveBytes(l.start(p.finishedAt), p.checkpoint)
	}
	return p
}

// Checkpoint returns the position up to which the log is compacted at the given time.
func (l *Log) Checkpoint(at float64) float64 { return l.latestPass(at).checkpoint }

// start returns the position of the oldest record that retention.ms keeps. Retention deletes whole
// segments, which adds half a segment on average.
func (l *Log) start(at float64) float64 {
	c := l.ConfigAt(at)
	expiry := at - l.RetentionDelay - c.RetentionTime.Seconds()
	if c.RetentionTime == scenario.Forever {
		return expiry
	}
	return min(expiry,
		max(expiry-c.MaxSegmentTime().Seconds()/2, l.Bytes.timeAfter(expiry, -float64(c.SegmentBytes)/2)))
}

// liveBytes returns the size of the records between two positions after compaction.
func (l *Log) liveBytes(from, to float64) float64 {
	return min(l.Bytes.Between(from, to),
		l.Keys.Distinct(l.TopicRecords.Between(from, to))*l.KeyShare*l.Keys.RecordBytes)
}

// cleanSection returns the end and the size of the clean section, after retention.
func (l *Log) cleanSection(at float64) (checkpoint, bytes float64) {
	p := l.latestPass(at)
	c := l.ConfigAt(at)
	checkpoint = p.checkpoint
	bytes = p.cleanBytes
	if c.RetentionTime != scenario.Forever {
		start := l.start(at)
		checkpoint, bytes = max(checkpoint, start), l.liveBytes(start, checkpoint)
	}
	if c.RetentionBytes == scenario.Unbounded {
		return checkpoint, bytes
	}
	segment := min(float64(c.SegmentBytes), l.Bytes.Between(at-c.MaxSegmentTime().Seconds(), at))
	limit := float64(c.RetentionBytes) + segment/2 + l.Bytes.Between(at-l.RetentionDelay, at)
	if room := limit - l.Bytes.Between(checkpoint, at); room >= 0 {
		return checkpoint, min(bytes, room)
	}
	return l.Bytes.timeAfter(at, -limit), 0
}

// Size returns the size of the log in bytes.
func (l *Log) Size(at float64) float64 {
	checkpoint, clean := l.cleanSection(at)
	return clean + l.Bytes.Between(checkpoint, at)
}

// SizeSince returns the bytes that the log holds from a position onwards.
func (l *Log) SizeSince(position, at float64) float64 {
	checkpoint := max(position, l.Checkpoint(at))
	return l.liveBytes(position, checkpoint) + l.Bytes.Between(checkpoint, at)
}

// DiskUsage returns the most bytes that the log occupies between two times. Replaced segments stay
// on disk for file.delete.delay.ms (LocalLog.replaceSegments), so the disk holds the log as it was
// that long ago, plus what was appended and rewritten since.
func (l *Log) DiskUsage(from, to float64) float64 {
	delay := l.ConfigAt(to).FileDeleteDelay.Seconds()
	usageAfter := func(at float64) float64 { return l.Size(at) + l.Bytes.Between(at, min(to, at+delay)) }
	usage := usageAfter(to - delay)
	if p := l.latestPass(to - delay); p.finishedAt > max(0, from-delay) {
		usage = max(usage, usageAfter(p.finishedAt-tick))
	}
	loadSeconds := l.Bytes.StepSeconds * float64(len(l.Bytes.Totals)-1)
	return usage + l.Work.WrittenBytes*min(delay, to)/loadSeconds
}

// Survival returns the fraction of the topic's records between two positions that remain if the log
// is compacted up to checkpoint. A record remains if its key does not occur again before the checkpoint.
func (l *Log) Survival(from, to, checkpoint float64) float64 {
	newer := l.TopicRecords.Between(to, checkpoint)
	n := max(1, l.TopicRecords.Between(from, to))
	return (l.Keys.Distinct(newer+n) - l.Keys.Distinct(newer)) / n
}

// rollsAround returns the segment boundaries before and after a position, given an earlier boundary
// (LogSegment.shouldRoll). A segment rolls only when a record arrives.
func (l *Log) rollsAround(c *scenario.TopicConfig, boundary, position float64) (before, after float64) {
	size := float64(c.SegmentBytes)
	age := c.MaxSegmentTime().Seconds()
	before = boundary
	switch bySize, byAge := l.Bytes.Between(boundary, position)/size, (position-boundary)/age; {
	case bySize >= max(1, byAge):
		before = min(position, l.Bytes.timeAfter(boundary, size*math.Floor(bySize)))
	case byAge >= 1:
		lastAppend := min(position, l.Bytes.timeAfter(position, 0))
		before += float64(age * max(0, math.Floor((lastAppend-boundary)/age)))
	}
	after = min(before+age, l.Bytes.timeAfter(before, size))
	if after <= position {
		after = max(position+tick, l.Bytes.timeAfter(position, l.Keys.RecordBytes))
	}
	return before, after
}

// A logState is a Log while its broker is simulated.
type logState struct {
	*Log
	topicRecordsPerPass float64

	// The result of the latest inspection, which is valid until inspectAt.
	sections             cleaner.Sections
	checkpoint, dirtyEnd float64
	isDue                bool
	inspectAt            float64

	busyUntil      float64 // end of the log's latest pass or series of passes
	passesInWindow int
}

// newLogState returns the state of a log at time 0.
func newLogState(l *Log, m *Machine) logState {
	p := Partition{Config: l.ConfigAt(-1), Keys: l.Keys, KeyShare: l.KeyShare, TopicRate: l.TopicRecords.PriorRate}
	first := passSeries{}
	if l.Bytes.PriorRate > 0 {
		p.RecordShare = l.Bytes.PriorRate / l.Keys.RecordBytes / p.TopicRate
		cycle := p.SteadyCycle(m.Config)
		first = passSeries{
			finishedAt: -l.Phase * cycle.PassSeconds,
			checkpoint: -cycle.UncleanedSeconds(l.Phase) - p.Config.Compaction.MinLag.Seconds(),
			cleanBytes: cycle.LiveBytes,
		}
	}
	l.passes = []passSeries{first}
	return logState{Log: l, topicRecordsPerPass: p.topicRecordsPerPass(m.Config), dirtyEnd: first.checkpoint}
}

// inspect determines whether the log is due, and when that or its dirty ratio can change next.
func (l *logState) inspect(now float64) {
	c := l.ConfigAt(now)
	minLag := c.Compaction.MinLag.Seconds()
	var nextRoll float64
	l.dirtyEnd, nextRoll = l.rollsAround(c, l.dirtyEnd, now-minLag)
	l.checkpoint, l.sections.CleanBytes = l.cleanSection(now)
	l.sections.DirtyBytes = math.Floor(l.Bytes.Between(l.checkpoint, l.dirtyEnd))
	l.sections.DirtySeconds = now - l.checkpoint
	l.isDue = l.sections.IsDue(&c.Compaction)
	l.inspectAt = nextRoll + minLag
	if !l.isDue {
		byAge := l.checkpoint + c.Compaction.MaxLag.Seconds()
		if l.sections.DirtyBytes == 0 {
			byAge = max(byAge, l.inspectAt)
		}
		threshold := cleaner.DirtyThreshold(&c.Compaction, l.sections.CleanBytes)
		if c.Compaction.MinDirtyRatio < 1 &&
			(c.RetentionTime != scenario.Forever || c.RetentionBytes != scenario.Unbounded) {
			// Each new byte may displace a clean one.
			threshold = c.Compaction.MinDirtyRatio * (l.sections.CleanBytes + l.sections.DirtyBytes)
		}
		byRatio := l.Bytes.timeAfter(l.checkpoint, max(1, threshold)) + minLag
		l.inspectAt = min(byAge, max(l.inspectAt, byRatio))
	}
	l.inspectAt = max(now, l.inspectAt) + tick
}
