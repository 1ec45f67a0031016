// Package retention tracks which segments of a topic the brokers have deleted while a group lags. All partitions
// are treated as having the mean size, even if keys make their sizes differ.
//
// A Log reads the topic's settings and its Content. It owns the start of the log, and changes nothing else.
package retention

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Content describes the records of a mean partition of a topic.
type Content interface {
	// WrittenBytes returns the bytes that are written between two times, which may be before the run.
	WrittenBytes(from, to sim.Time) float64
	// RetainedBytes is like WrittenBytes, but omits what compaction has removed by now.
	RetainedBytes(from, now sim.Time) float64
	// HasStalledWrites reports whether records are waiting to be written.
	HasStalledWrites(now sim.Time) bool
	// AwaitsUpload reports whether a segment that ended at end has yet to be uploaded, so that it cannot expire.
	AwaitsUpload(end, now sim.Time) bool
}

// A Log tracks how far retention has advanced the start of a topic's logs.
type Log struct {
	content         Content
	config          *scenario.TopicConfig
	earlierConfigs  []earlierConfig // the topic's settings before each config change so far
	checkInterval   time.Duration   // value of the broker setting log.retention.check.interval.ms
	checkPhase      sim.Time        // time since the last retention check when the run starts
	start           sim.Time
	priorRate       float64
	isLimitedBySize bool // the last deleted segment had not expired
}

// An earlierConfig holds the settings that a topic had until a config change.
type earlierConfig struct {
	config *scenario.TopicConfig
	until  sim.Time
}

// NewLog returns the log of a topic at the start of a run. It starts at a random point of the check interval,
// because brokers schedule retention checks from their own start time.
func NewLog(spec *scenario.Spec, topic int, checkInterval time.Duration, seed uint64, content Content) Log {
	t := &spec.Topics[topic]
	random := rng.New(seed, "topic/"+t.Name, "looks at old segments")
	l := Log{
		content: content, config: &t.Config, checkInterval: checkInterval,
		checkPhase: sim.Time(random.UniformDuration(0, checkInterval)),
	}
	if age := spec.InitialLogAge(topic); age > 0 {
		l.priorRate = spec.PriorWriteRatesByTopic()[topic]
		// The run starts at a random point of the active segment. The group has read all older ones.
		if l.priorRate > 0 {
			segmentSeconds := 2 * t.MeanActiveSegmentBytes(l.priorRate, age) / l.priorRate
			l.start = -sim.Time(timespan.Scale(time.Second, segmentSeconds*random.Float64()))
		}
	}
	return l
}

// Start returns the creation time before which retention has deleted all records.
func (l *Log) Start() sim.Time { return l.start }

// DeletionWay returns which limit has deleted the records just before Start.
func (l *Log) DeletionWay() way.Way {
	if l.isLimitedBySize {
		return way.RetentionSize
	}
	return way.RetentionTime
}

// PriorRate returns the bytes per second that a partition received before the run, or 0 if the logs start empty.
func (l *Log) PriorRate() float64 { return l.priorRate }

// IncludePriorRecords moves the start of the log to a time before the run, for a group that reads those
// records again.
func (l *Log) IncludePriorRecords(since sim.Time) { l.start = since }

// CheckEvery changes the interval of the retention checks before the run begins.
func (l *Log) CheckEvery(interval time.Duration) { l.checkInterval = interval }

// SetInitialConfig sets the settings that the topic has when the run begins.
func (l *Log) SetInitialConfig(config *scenario.TopicConfig) { l.config = config }

// ChangeConfig applies a config change of the topic.
func (l *Log) ChangeConfig(config *scenario.TopicConfig, now sim.Time) {
	l.CatchUp(now)
	l.earlierConfigs = append(l.earlierConfigs, earlierConfig{l.config, now})
	l.config = config
}

// NextCheck returns the time of the brokers' next retention check.
func (l *Log) NextCheck(now sim.Time) sim.Time {
	return now.Add(l.checkInterval - (now+l.checkPhase).Sub(0)%l.checkInterval)
}

// HasCheckBetween reports whether a retention check falls between two times.
func (l *Log) HasCheckBetween(from, to sim.Time) bool {
	return (from+l.checkPhase)/sim.Time(l.checkInterval) != (to+l.checkPhase)/sim.Time(l.checkInterval)
}

// DeleteOldSegments advances the start of the log as a retention check at the given time does
// (UnifiedLog.deleteOldSegments).
func (l *Log) DeleteOldSegments(at sim.Time) {
	for l.start < at {
		end := l.segmentEnd(l.start, at)
		isOverSizeLimit := l.config.RetentionBytes != scenario.Unbounded &&
			l.content.RetainedBytes(end, at) >= float64(l.config.RetentionBytes)
		isExpired := l.isSegmentExpired(l.start, end, at)
		if (!isOverSizeLimit && !isExpired) || l.content.AwaitsUpload(end, at) {
			return
		}
		l.start = end
		l.isLimitedBySize = !isExpired
	}
}

// CatchUp applies the latest retention check, because a group skips the checks while it keeps up. It does
// nothing if the topic's settings have changed since.
func (l *Log) CatchUp(now sim.Time) {
	check := l.NextCheck(now).Add(-l.checkInterval)
	if n := len(l.earlierConfigs); n == 0 || l.earlierConfigs[n-1].until <= check {
		l.DeleteOldSegments(check)
	}
}

// isSegmentExpired reports whether all records of a segment are older than retention.ms. The active
// segment expires once nothing has arrived for that long (UnifiedLog.deletableSegments), unless
// records are still waiting to be written.
func (l *Log) isSegmentExpired(start, end, now sim.Time) bool {
	limit := l.config.RetentionTime
	switch {
	case limit == scenario.Forever:
		return false
	case end < now:
		return now.Sub(end) > limit
	}
	return now.Sub(start) > limit && l.content.WrittenBytes(now.Add(-limit), now) < 1 &&
		!l.content.HasStalledWrites(now)
}

// segmentEnd returns when a segment that begins at start rolls, or now for the active segment. New
// segment limits apply to the active segment, but do not split the segments before it.
func (l *Log) segmentEnd(start, now sim.Time) sim.Time {
	earliest := start
	first := slices.IndexFunc(l.earlierConfigs, func(c earlierConfig) bool { return c.until > start })
	for i := first; i >= 0 && i < len(l.earlierConfigs); i++ {
		c := &l.earlierConfigs[i]
		if end := l.rollTime(c.config, start, now); end < c.until || c.until >= now {
			return max(end, earliest)
		}
		earliest = c.until
	}
	return max(l.rollTime(l.config, start, now), earliest)
}

// rollTime returns when a segment that begins at start rolls because of its size or age
// (LogSegment.shouldRoll). It returns now for the active segment.
func (l *Log) rollTime(config *scenario.TopicConfig, start, now sim.Time) sim.Time {
	latest := now
	if config.MaxSegmentTime() < now.Sub(start) {
		latest = start.Add(config.MaxSegmentTime())
	}
	if l.content.WrittenBytes(start, latest) <= float64(config.SegmentBytes) {
		return latest
	}
	low, high := start, latest
	for high.Sub(low) > time.Millisecond {
		if middle := low + (high-low)/2; l.content.WrittenBytes(start, middle) < float64(config.SegmentBytes) {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}
