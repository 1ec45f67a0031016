package ledger

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A run on real Kafka is reported as disturbed by outside interference if it exceeds any of these
// thresholds.
const (
	// maxLoadGeneratorDelay and maxLoadGeneratorDelayP99 limit the maximum and the 99th percentile of the delay that
	// the load generator itself adds before it sends a record. They are tight because the harness
	// measures latencies of a few milliseconds.
	maxLoadGeneratorDelay    = 200 * time.Millisecond
	maxLoadGeneratorDelayP99 = 10 * time.Millisecond
	// maxClockJump is the largest allowed drift between the wall clock and the monotonic clock from
	// one sample to the next. NTP slewing (0.5 ms/s) stays far below it.
	maxClockJump = 20 * time.Millisecond
	// maxClockSampleGap is the longest allowed time between two clock samples. A longer gap means
	// that the machine stalled.
	maxClockSampleGap = time.Second
	// maxCoresUsedByOtherProcesses is the number of CPU cores that unrelated processes may use on average.
	maxCoresUsedByOtherProcesses = 0.05
	// maxFaultInjectionDelay is how long after its scheduled time an injected fault may take
	// effect.
	maxFaultInjectionDelay = 250 * time.Millisecond
	// maxRestartDelay is how much the container engine may prolong the outage of a killed node.
	maxRestartDelay = time.Second
	// maxWatermarkSampleGap is the longest allowed time without a high watermark sample for a partition
	// whose leader is responsive.
	maxWatermarkSampleGap = 500 * time.Millisecond
)

// detectDisturbances adds a warning for each outside cause that made the measurement unreliable,
// such as a late load generator or a clock jump.
func (a *runAnalyzer) detectDisturbances() {
	for p := range a.producerLedgers {
		a.checkLoadGeneratorDelay("producer "+a.spec.Producers[p].Name, &a.producerLedgers[p].generatorDelay)
	}
	a.checkFaultInjectionDelays()
	a.checkLateGroupAssignments()
	a.checkClockSamples()
	a.checkWatermarkGaps()
}

// checkLoadGeneratorDelay adds a disturbance warning if a client's load generator fell behind its
// schedule.
func (a *runAnalyzer) checkLoadGeneratorDelay(clientName string, delays *stats.Sketch) {
	if delays.Count() == 0 {
		return
	}
	p99 := time.Duration(delays.Quantile(0.99))
	maxDelay := time.Duration(delays.Max())
	if p99 > maxLoadGeneratorDelayP99 || maxDelay > maxLoadGeneratorDelay {
		a.addDisturbance("the load generator of %s fell behind schedule by up to %s (99th percentile %s), "+
			"for reasons unrelated to Kafka",
			clientName, maxDelay.Round(time.Millisecond), p99.Round(100*time.Microsecond))
	}
}

// checkFaultInjectionDelays adds a disturbance warning for each injected fault that took effect
// more than maxFaultInjectionDelay late, or whose killed nodes restarted more than maxRestartDelay late.
func (a *runAnalyzer) checkFaultInjectionDelays() {
	for _, f := range a.runObservations.Faults {
		if f.At.IsZero() {
			continue
		}
		if late := a.toScenarioTime(f.At) - a.spec.Faults[f.FaultIndex].At; late > maxFaultInjectionDelay {
			a.addDisturbance("%s took effect %s late", a.spec.FaultLabel(f.FaultIndex), late.Round(time.Millisecond))
		}
		planned := &a.spec.Faults[f.FaultIndex]
		isKilled := planned.Kind == scenario.BrokerCrash || planned.Kind == scenario.ControllerCrash ||
			planned.Kind == scenario.DiskLoss || planned.Kind == scenario.RackLoss
		late := f.HealedAt.Sub(f.At) - planned.Duration
		if isKilled && !f.HealedAt.IsZero() && late > maxRestartDelay {
			a.addDisturbance("the restart after %s was %s late",
				a.spec.FaultLabel(f.FaultIndex), late.Round(time.Millisecond))
		}
	}
}

// checkLateGroupAssignments adds a disturbance warning for each consumer group that was not fully
// assigned when the load began. It warns only if records were skipped: a group that starts at the
// end of the log misses the records produced before it joined.
func (a *runAnalyzer) checkLateGroupAssignments() {
	skipped := int64(0)
	for p := range a.producerLedgers {
		skipped += a.producerLedgers[p].recordCounts.LostSkipped
	}
	for g := range a.groupLedgers {
		// It is running before the load, but journals its partitions at their first poll.
		if a.spec.IsMirror(&a.spec.Groups[g]) {
			continue
		}
		if late := a.groupLedgers[g].fullyAssignedAt(); skipped > 0 && late > 0 {
			a.addDisturbance(
				"group %s was fully assigned only %s after the load began, and skipped the earlier records",
				a.spec.Groups[g].Name, late.Round(time.Millisecond),
			)
		}
	}
}

// fullyAssignedAt returns the time by which each of the group's assigned partitions had received
// its first owner.
func (g *groupLedger) fullyAssignedAt() (last scenarioTime) {
	owned := map[Partition]bool{}
	for i := range g.events {
		e := &g.events[i]
		if g.failover != nil && e.at >= g.failover.stoppedAt {
			break
		}
		if e.kind == eventJournalEntry && e.entry.Kind == journal.PartitionAssigned && !owned[partitionOf(e.entry)] {
			owned[partitionOf(e.entry)] = true
			last = max(last, e.at)
		}
	}
	return last
}

// checkClockSamples reports a disturbance if the wall clock jumped, the machine stalled or
// unrelated processes used too much CPU during the run.
func (a *runAnalyzer) checkClockSamples() {
	jump := time.Duration(0)
	gap := time.Duration(0)
	for i := 1; i < len(a.runObservations.ClockSamples); i++ {
		x := &a.runObservations.ClockSamples[i-1]
		y := &a.runObservations.ClockSamples[i]
		if at := a.toScenarioTime(y.WallTime); at < 0 || a.toScenarioTime(x.WallTime) > a.runEnd {
			continue
		}
		skew := y.WallTime.Sub(x.WallTime) - (y.MonotonicTime - x.MonotonicTime)
		if skew.Abs() > jump.Abs() {
			jump = skew
		}
		gap = max(gap, y.MonotonicTime-x.MonotonicTime)
	}
	if n := len(a.runObservations.ClockSamples); n > 1 {
		first := &a.runObservations.ClockSamples[0]
		last := &a.runObservations.ClockSamples[n-1]
		externalCores := float64(last.ExternalCPUTime-first.ExternalCPUTime) /
			float64(last.MonotonicTime-first.MonotonicTime)
		if externalCores > maxCoresUsedByOtherProcesses {
			a.addDisturbance("other processes used %.2f cores", externalCores)
		}
	}
	if jump.Abs() > maxClockJump {
		a.addDisturbance("the wall clock jumped by %s", jump.Round(time.Millisecond))
	}
	if gap > maxClockSampleGap {
		a.addDisturbance("the machine froze for %s", gap.Round(time.Millisecond))
	}
}

// checkWatermarkGaps reports a disturbance if a partition went too long without a high watermark
// sample although its leader was responsive.
func (a *runAnalyzer) checkWatermarkGaps() {
	if len(a.runObservations.Watermarks) == 0 && len(a.groupLedgers) > 0 {
		a.addDisturbance("high watermarks were not sampled, so lag is unknown")
		return
	}
	worst := time.Duration(0)
	worstPartition := Partition{}
	gapStart := scenarioTime(0)
	a.forEachPartition(func(at Partition, p *partitionLedger) {
		if gap, from := a.longestWatermarkGap(p); gap > worst {
			worst = gap
			worstPartition = at
			gapStart = from
		}
	})
	if worst > maxWatermarkSampleGap {
		a.addDisturbance("the high watermark of %s was not sampled for %s, starting at %s",
			a.partitionName(worstPartition),
			worst.Round(time.Millisecond), gapStart.Round(time.Millisecond))
	}
}

// hasSlowCPU reports whether a slow_cpu fault overlaps a period. A slowed broker may respond too late for a sample.
func (a *runAnalyzer) hasSlowCPU(from, to scenarioTime) bool {
	return slices.ContainsFunc(a.runObservations.Faults, func(f AppliedFault) bool {
		return a.spec.Faults[f.FaultIndex].Kind == scenario.SlowCPU && !f.At.IsZero() &&
			a.toScenarioTime(f.At) < to && from < a.faultEndTime(&f)
	})
}

// longestWatermarkGap returns the length and start of the longest time without a high watermark
// sample from a responsive leader, outside slow_cpu faults.
//
// The wait for the first sample after a leader change or recovery does not count. A new leader
// rejects offset requests until its followers have fetched in its epoch (kafka.md A.4). The client
// also needs a moment to reconnect to a recovered leader.
func (a *runAnalyzer) longestWatermarkGap(p *partitionLedger) (longest, from scenarioTime) {
	hasSample := true
	for i := range p.stateIntervals {
		s := &p.stateIntervals[i]
		if s.leaderUnresponsive || (i > 0 && p.stateIntervals[i-1].leaderEpoch != s.leaderEpoch) {
			hasSample = false
		}
		if s.leaderUnresponsive {
			continue
		}
		until := a.runEnd
		if i+1 < len(p.stateIntervals) {
			until = p.stateIntervals[i+1].startTime
		}
		last := s.startTime
		endGap := func(at scenarioTime) {
			if hasSample && at-last > longest && !a.hasSlowCPU(last, at) {
				longest = at - last
				from = last
			}
		}
		k, _ := slices.BinarySearchFunc(p.watermarks, s.startTime, func(m observedWatermark, at scenarioTime) int {
			return cmp.Compare(m.at, at)
		})
		for _, m := range p.watermarks[k:] {
			if m.at < until && m.leader == s.leader && !m.inferredFromPoll {
				endGap(m.at)
				last = m.at
				hasSample = true
			}
		}
		endGap(until)
	}
	return longest, from
}
