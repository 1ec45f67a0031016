package ledger

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Thresholds above which a repetition counts as disturbed.
const (
	// maxLoadDelay and maxLoadDelayP99 limit the maximum and the 99th percentile of the delay that
	// the load generator itself adds before it sends a record. They are tight because the harness
	// measures latencies of a few milliseconds.
	maxLoadDelay    = 200 * time.Millisecond
	maxLoadDelayP99 = 10 * time.Millisecond
	// maxClockJump is the largest allowed drift between the wall clock and the monotonic clock from
	// one sample to the next. NTP slewing (0.5 ms/s) stays far below it.
	maxClockJump = 20 * time.Millisecond
	// maxClockSampleGap is the longest allowed time between two clock samples. A longer gap means
	// that the machine stalled.
	maxClockSampleGap = time.Second
	// maxExternalCores is the number of CPU cores that unrelated processes may use on average.
	maxExternalCores = 0.05
	// maxFaultDelay is how long after its scheduled time a fault may take effect.
	maxFaultDelay = 250 * time.Millisecond
	// maxWatermarkGap is the longest allowed time without a high watermark sample for a partition
	// whose leader is responsive.
	maxWatermarkGap = 500 * time.Millisecond
)

// detectDisturbances adds a warning for each external cause that disturbed the repetition.
func (a *runAnalyzer) detectDisturbances() {
	for p := range a.producers {
		a.checkLoadDelay("producer "+a.spec.Producers[p].Name, &a.producers[p].generatorDelay)
	}
	a.checkFaultDelays()
	a.checkLateGroups()
	a.checkClockSamples()
	a.checkWatermarkGaps()
}

// checkLoadDelay reports a disturbance if a client's load generator fell behind its schedule.
func (a *runAnalyzer) checkLoadDelay(clientName string, delays *stats.Sketch) {
	if delays.Count() == 0 {
		return
	}
	p99, maxDelay := time.Duration(delays.Quantile(0.99)), time.Duration(delays.Max())
	if p99 > maxLoadDelayP99 || maxDelay > maxLoadDelay {
		a.addDisturbance("the load generator of %s was late by up to %s (99th percentile %s) for reasons of its own",
			clientName, maxDelay.Round(time.Millisecond), p99.Round(100*time.Microsecond))
	}
}

// checkFaultDelays reports a disturbance for each fault that took effect too late.
func (a *runAnalyzer) checkFaultDelays() {
	for _, f := range a.observed.Faults {
		if f.At.IsZero() {
			continue
		}
		if late := a.toRunTime(f.At) - a.spec.Faults[f.Index].At; late > maxFaultDelay {
			a.addDisturbance("fault %d (line %d) took effect %s late", f.Index+1, a.spec.Faults[f.Index].Line, late.Round(time.Millisecond))
		}
	}
}

// checkLateGroups reports a disturbance for each consumer group that was not fully assigned when
// the load began, if records were skipped. A group that starts at the end of the log misses the
// records produced before it joined.
func (a *runAnalyzer) checkLateGroups() {
	skipped := int64(0)
	for p := range a.producers {
		skipped += a.producers[p].counts.LostSkipped
	}
	for g := range a.groups {
		if late := a.groups[g].fullyAssignedAt(); skipped > 0 && late > 0 {
			a.addDisturbance("group %s had all its partitions only %s after the load had begun, and skipped what came before",
				a.spec.Groups[g].Name, late.Round(time.Millisecond))
		}
	}
}

// fullyAssignedAt returns the time by which each of the group's assigned partitions had received
// its first owner.
func (b *groupLedger) fullyAssignedAt() (last runTime) {
	owned := map[Partition]bool{}
	for i := range b.events {
		e := &b.events[i]
		if e.kind == eventJournalEntry && e.entry.Kind == journal.Assigned && !owned[partitionOf(e.entry)] {
			owned[partitionOf(e.entry)] = true
			last = max(last, e.at)
		}
	}
	return last
}

// checkClockSamples reports a disturbance if the wall clock jumped, the machine stalled or
// unrelated processes used too much CPU during the run.
func (a *runAnalyzer) checkClockSamples() {
	jump, gap := time.Duration(0), time.Duration(0)
	for i := 1; i < len(a.observed.Clocks); i++ {
		x, y := &a.observed.Clocks[i-1], &a.observed.Clocks[i]
		if at := a.toRunTime(y.Wall); at < 0 || a.toRunTime(x.Wall) > a.end {
			continue
		}
		skew := y.Wall.Sub(x.Wall) - (y.Monotonic - x.Monotonic)
		if skew.Abs() > jump.Abs() {
			jump = skew
		}
		gap = max(gap, y.Monotonic-x.Monotonic)
	}
	if n := len(a.observed.Clocks); n > 1 {
		first, last := &a.observed.Clocks[0], &a.observed.Clocks[n-1]
		if externalCores := float64(last.ExternalCPU-first.ExternalCPU) / float64(last.Monotonic-first.Monotonic); externalCores > maxExternalCores {
			a.addDisturbance("others had %.2f processors of the machine", externalCores)
		}
	}
	if jump.Abs() > maxClockJump {
		a.addDisturbance("the wall clock jumped by %s", jump.Round(time.Millisecond))
	}
	if gap > maxClockSampleGap {
		a.addDisturbance("the machine stood still for %s", gap.Round(time.Millisecond))
	}
}

// checkWatermarkGaps reports a disturbance if a partition went too long without a high watermark
// sample although its leader was responsive.
func (a *runAnalyzer) checkWatermarkGaps() {
	if len(a.observed.Watermarks) == 0 && len(a.groups) > 0 {
		a.addDisturbance("nobody asked for high watermarks, so lags are not known")
		return
	}
	worst, worstPartition, gapStart := time.Duration(0), Partition{}, runTime(0)
	a.eachPartition(func(at Partition, b *partitionLedger) {
		if gap, from := b.longestWatermarkGap(a.end); gap > worst {
			worst, worstPartition, gapStart = gap, at, from
		}
	})
	if worst > maxWatermarkGap {
		a.addDisturbance("no high watermark of %s was heard for %s from %s on", a.partitionName(worstPartition),
			worst.Round(time.Millisecond), gapStart.Round(time.Millisecond))
	}
}

// longestWatermarkGap returns the length and start of the longest time without a high watermark
// sample from a responsive leader. A new leader rejects such requests until its followers have
// fetched in its epoch (kafka.md A.4), and the client needs a moment to reconnect to a leader that
// has recovered. In both cases, gaps are measured from the first sample that arrives.
func (b *partitionLedger) longestWatermarkGap(end runTime) (longest, from runTime) {
	for i := range b.intervals {
		s := &b.intervals[i]
		if s.unresponsive {
			continue
		}
		until := end
		if i+1 < len(b.intervals) {
			until = b.intervals[i+1].from
		}
		last, hasSample := s.from, i == 0 || !b.intervals[i-1].unresponsive && b.intervals[i-1].epoch == s.epoch
		addSample := func(at runTime) {
			if hasSample && at-last > longest {
				longest, from = at-last, last
			}
			last, hasSample = at, true
		}
		k, _ := slices.BinarySearchFunc(b.watermarks, s.from, func(m observedWatermark, at runTime) int { return compareTimes(m.at, at) })
		for _, m := range b.watermarks[k:] {
			if m.at < until && m.leader == s.leader && !m.inferred {
				addSample(m.at)
			}
		}
		addSample(until)
	}
	return longest, from
}
