package compaction

import (
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/cleaner"
)

// A Broker simulates the cleaner threads of one broker, pass by pass.
//
// A small log can be cleaned millions of times in a run. The run is therefore divided into windows.
// After a few passes over a log, the latest one is repeated until the window ends, and the threads'
// time for the repetitions slows down the passes over other logs.
type Broker struct {
	Machine
	Logs    []*Log
	Appends Inflow  // bytes appended to all logs of the broker, compacted or not
	StopsAt float64 // when the broker stops permanently; infinite if it does not
	Phase   float64 // fraction of log.cleaner.backoff.ms after which the threads first wake up
	// LoadFactorsAt returns how reassignments have changed the load of the brokers that host the logs. It is
	// nil if no replica moves.
	LoadFactorsAt func(seconds float64) Load

	states             []logState
	threads            []thread
	loadEnd, windowEnd float64
	reserved           float64 // fraction of the threads' time that repeated passes use in this window
	busySeconds        float64
	work               Work // during the load
	factors            Load // of this window
}

// A Load is the traffic into a broker's cleaned logs and into all its logs, or a factor for each.
type Load struct{ Cleaned, All float64 }

// Add adds n times o to l.
func (l *Load) Add(o Load, n float64) {
	l.Cleaned += float64(n * o.Cleaned)
	l.All += float64(n * o.All)
}

type thread struct {
	wakeAt float64
	isBusy bool
}

const (
	// A pass is repeated after minPassesPerWindow, or after maxPassesPerWindow if the repetitions would
	// take more than maxReserved of the threads' time.
	minPassesPerWindow = 3
	maxPassesPerWindow = 16
	maxReserved        = 0.8
)

// Simulate runs the cleaner from time 0 to end, and returns its utilization during
// the load, which is divided into the given number of windows.
func (b *Broker) Simulate(loadEnd, end float64, windows int) float64 {
	b.loadEnd = loadEnd
	b.threads = make([]thread, min(b.Config.Threads, len(b.Logs)))
	for _, l := range b.Logs {
		b.states = append(b.states, newLogState(l, &b.Machine))
	}
	for i := range b.threads {
		b.threads[i].wakeAt = cleaner.IdleTime(b.Config).Seconds() * b.Phase
	}
	for i := range windows {
		b.runWindow(min(b.StopsAt, loadEnd*float64(i+1)/float64(windows)))
	}
	for i := range b.states {
		l := b.states[i]
		l.inspect(loadEnd)
		if l.isDue {
			l.BacklogBytes = l.sections.DirtyBytes
		}
	}
	b.runWindow(min(b.StopsAt, end))
	seconds := max(tick, min(b.StopsAt, loadEnd))
	b.AppendRate = b.factors.All * b.Appends.Between(0, seconds) / seconds
	return b.Utilization(&b.work, b.busySeconds, len(b.threads), seconds)
}

func (b *Broker) runWindow(end float64) {
	b.factors = Load{1, 1}
	if b.LoadFactorsAt != nil {
		b.factors = b.LoadFactorsAt((b.windowEnd + end) / 2)
	}
	b.AppendRate = b.factors.All * b.Appends.Between(b.windowEnd, end) / max(tick, end-b.windowEnd)
	b.windowEnd = end
	b.reserved = 0
	for i := range b.states { // The settings may have changed.
		b.states[i].passesInWindow = 0
		b.states[i].inspectAt = b.states[i].busyUntil
	}
	for {
		t := &b.threads[0]
		for i := range b.threads {
			if b.threads[i].wakeAt < t.wakeAt {
				t = &b.threads[i]
			}
		}
		if t.wakeAt >= end {
			return
		}
		b.runThread(t)
	}
}

// runThread cleans the dirtiest due log, or sleeps until one can be due.
func (b *Broker) runThread(t *thread) {
	now := t.wakeAt
	next := b.windowEnd
	active := 0
	var dirtiest *logState
	for i := range b.states {
		l := &b.states[i]
		if l.inspectAt <= now {
			l.inspect(now)
		}
		next = min(next, l.inspectAt)
		if !l.isDue {
			continue
		}
		active++
		if dirtiest == nil || l.sections.DirtyRatio() > dirtiest.sections.DirtyRatio() {
			dirtiest = l
		}
	}
	t.isBusy = false
	if dirtiest == nil {
		sleep := cleaner.IdleTime(b.Config).Seconds()
		t.wakeAt += float64(sleep * max(1, math.Ceil((next-now)/sleep)))
		return
	}
	for _, other := range b.threads {
		if other.isBusy {
			active++
		}
	}
	t.wakeAt = b.clean(dirtiest, now, float64(min(active, len(b.threads)))) + tick
	t.isBusy = true
}

// clean runs a pass over all copies of a log, and returns when it finishes. The given number of threads
// share the disk, the cores and the throttle.
func (b *Broker) clean(l *logState, now, threads float64) float64 {
	end := min(l.dirtyEnd, max(l.checkpoint+tick, l.TopicRecords.timeAfter(l.checkpoint, l.topicRecordsPerPass)))
	pass := cleaner.Pass{
		CleanBytes:  l.sections.CleanBytes,
		DirtyBytes:  l.Bytes.Between(l.checkpoint, end),
		RecordBytes: l.Keys.RecordBytes,
	}
	pass.WrittenBytes = min(pass.CleanBytes+pass.DirtyBytes, l.liveBytes(l.start(now), end))
	work := b.workOf(&pass, now-l.latestPass(now).finishedAt, now-l.checkpoint, now-end)
	disk := b.diskSeconds(&work, ContendedShare)
	seconds := l.Copies *
		b.factors.Cleaned * max(work.CPUSeconds+disk,
		threads*max(disk, work.CPUSeconds/float64(max(1, b.Hardware.Cores)), pass.ThrottledSeconds(b.Config)))
	reserved := min(b.reserved, maxReserved)
	p := passSeries{
		finishedAt: now + min(seconds/(1-reserved), seconds+float64(reserved*(b.windowEnd-now))),
		checkpoint: end,
		cleanBytes: pass.WrittenBytes,
	}
	b.repeat(l, &p, seconds)
	l.passes = append(l.passes, p)
	l.busyUntil = p.finishedAt + float64(p.repeats*p.period) + tick/2
	l.isDue = false
	l.inspectAt = l.busyUntil
	if now < b.loadEnd {
		n := min(1, (b.loadEnd-now)/(p.finishedAt-now)) + p.repeats
		l.Work.Add(&work, n)
		b.work.Add(&work, n*l.Copies*b.factors.Cleaned)
		b.busySeconds += float64(n * seconds)
	}
	return p.finishedAt
}

// repeat extends a pass of the given duration to the end of the window, if the log has had enough
// passes in this window to show their interval.
func (b *Broker) repeat(l *logState, p *passSeries, seconds float64) {
	l.passesInWindow++
	if l.passesInWindow < minPassesPerWindow {
		return
	}
	advance := max(tick, p.checkpoint-l.checkpoint)
	period := advance
	repeats := (min(b.windowEnd, b.loadEnd) - p.finishedAt) / advance
	if p.checkpoint < l.dirtyEnd { // The offset map limits the passes, so they may fall behind or catch up.
		period = (p.finishedAt - l.passes[len(l.passes)-l.passesInWindow+1].finishedAt) / float64(l.passesInWindow-1)
		excess := l.Bytes.timeAfter(l.dirtyEnd,
			-cleaner.DirtyThreshold(&l.ConfigAt(p.finishedAt).Compaction, p.cleanBytes)) - p.checkpoint
		if excess < advance*maxPassesPerWindow && period < advance*(1+1.0/maxPassesPerWindow) { // The log keeps up.
			period = advance
		}
		repeats = min((b.windowEnd-p.finishedAt)/period, (b.loadEnd-p.checkpoint)/advance)
		if period < advance {
			repeats = min(repeats, excess/(advance-period))
		}
	}
	share := seconds / period / float64(len(b.threads))
	if repeats >= 1 &&
		((b.reserved+share <= maxReserved && p.checkpoint == l.dirtyEnd) || l.passesInWindow >= maxPassesPerWindow) {
		p.repeats = math.Floor(repeats)
		p.period = period
		p.advance = advance
		b.reserved += share
		l.passesInWindow = 0
	}
}
