package parse

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// This file calculates whether the retained data fits on the disks, however short the run is.

// checkDiskSpace warns about disks that are too small for the retained data. If that depends on a guessed rate or an
// unknown size, the data is assumed to fit, and Spec.DiskAssumption states the condition.
func (s *resolver) checkDiskSpace() {
	s.spec.DiskAssumption = describeNeededDiskSize(s.spec)
	if !s.spec.HasDiskCapacityLimit() {
		return
	}

	known := s.spec.WithGuessedRatesScaled(0)
	for i := range s.spec.Clusters {
		s.warnAboutFullDisk(known, i)
	}
	s.spec.SteadyDiskUsage = steadyDiskUsage(known)
	if known == s.spec || !fitsOnDisks(known) {
		return
	}

	// The runs keep the sizes where they can, because only they show whether the keys of a known rate fill a disk.
	hasKnownKeys := slices.ContainsFunc(known.Producers, func(p scenario.Producer) bool {
		return p.Keys.Count > 0 && p.Rate.PeakWithoutBursts() > 0
	})
	s.spec.DiskAssumption = describeHighestGuessedRate(s.spec)
	s.spec.AssumesDataFits = !hasKnownKeys || !fitsOnDisks(s.spec)
}

// warnAboutFullDisk warns about the first disk of a cluster that fills up, even if that is after the run. The first
// sentence is the headline of a result.
func (s *resolver) warnAboutFullDisk(spec *scenario.Spec, cluster int) {
	full, found := predictFullDisk(spec, cluster)
	if !found {
		return
	}

	when := full.describeTime()
	if full.at > spec.Duration+scenario.Year { // No objective covers that time.
		s.spec.DiskAssumption = "the retained data keeps growing, and fills a disk " + when
		return
	}
	if spec.Clusters[cluster].FullLogs && full.move == nil && full.at < time.Millisecond {
		empty := *spec
		empty.Clusters = slices.Clone(spec.Clusters)
		empty.Clusters[cluster].FullLogs = false
		first, _ := predictFullDisk(&empty, cluster)
		when = "from the start, because it holds only about " + format.RoundedDuration(first.at) +
			" of traffic, and needs " + full.formatNeededSize()
	}
	s.warnCaveat(diag.DisksTooSmall, s.rawClusterAt(cluster).node.Position,
		"the disks are too small for the retained data: broker %d (%s) is full %s. A broker with a full disk stops. "+
			"Lower retention.ms or retention.bytes, or add disk space or brokers", full.broker.ID,
		format.ExactBytes(full.broker.Hardware.Disk), when)
}

// describeNeededDiskSize returns the space that the fullest disk without a size needs, or "" if the file describes no
// such machine.
func describeNeededDiskSize(spec *scenario.Spec) string {
	needed := 0.0
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		lacksSize := func(b scenario.Broker) bool {
			return b.Hardware.Disk == 0 && (!b.Omitted.Disk || spec.HasDiskCapacityLimit())
		}
		if c.FullLogs && slices.ContainsFunc(c.Brokers, lacksSize) {
			l := approximateReplicaLayout(spec, i)
			needed = max(needed, slices.Max(l.peakDiskUsageByBroker(spec, i, busiestInflow(spec), 0)))
		}
	}
	if needed == 0 {
		return ""
	}
	return "the retained data needs " + format.DiskSize(needed) + " per broker; set hardware.disk to check that it fits"
}

// describeHighestGuessedRate returns up to which mean rate of all producers the retained data fits.
func describeHighestGuessedRate(spec *scenario.Spec) string {
	const assumption = "the retained data is assumed to fit"
	const maxFactor, tolerance = 1e6, 1.02
	low, high := 1/maxFactor, maxFactor
	if fitsOnDisks(spec.WithGuessedRatesScaled(high)) {
		return assumption + ", because its size is limited"
	}
	if !fitsOnDisks(spec.WithGuessedRatesScaled(low)) {
		return assumption + ", which needs a limit on its retention"
	}

	for high > low*tolerance {
		if middle := math.Sqrt(low * high); fitsOnDisks(spec.WithGuessedRatesScaled(middle)) {
			low = middle
		} else {
			high = middle
		}
	}

	rate := 0.0
	for _, p := range spec.WithGuessedRatesScaled(low).Producers {
		rate += p.Rate.MeanRate(0, spec.Duration)
	}
	return assumption + ", which holds up to a mean of " + format.Significant(rate, 2) + " records/s in total"
}

func fitsOnDisks(spec *scenario.Spec) bool {
	for i := range spec.Clusters {
		if _, isFull := predictFullDisk(spec, i); isFull {
			return false
		}
	}
	return true
}

// steadyDiskUsage returns the used share of the fullest disk a year after the run. New clusters do not count.
func steadyDiskUsage(original *scenario.Spec) (usage float64) {
	spec := withFinalTopicConfigs(original)
	inflow := busiestInflow(spec)
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		if !c.FullLogs || len(spec.ReplicaMoveFaultIndexes(i)) > 0 { // Only a run finds where the replicas end up.
			continue
		}

		l := approximateReplicaLayout(spec, i)
		for b, bytes := range l.peakDiskUsageByBroker(spec, i, inflow, spec.Duration+scenario.Year) {
			if size := c.Brokers[b].Hardware.Disk; size > 0 {
				usage = max(usage, bytes/float64(size))
			}
		}
	}
	return usage
}

// withFinalTopicConfigs returns the scenario with the retention that each topic has after all lasting config changes.
// The logs start with what they held before. It returns spec itself if there is no such change.
func withFinalTopicConfigs(spec *scenario.Spec) *scenario.Spec {
	final := spec
	for i := range spec.Faults {
		f := &spec.Faults[i]
		if f.Kind != scenario.ConfigChange || (f.Duration > 0 && f.Duration != scenario.Forever) {
			continue
		}
		if final == spec {
			final = new(*spec)
			final.Topics = slices.Clone(spec.Topics)
		}

		t := &final.Topics[f.Topic]
		t.InitialAge = min(spec.InitialLogAge(f.Topic), spec.Topics[f.Topic].Config.RetentionTime)
		f.ApplyConfigChange(&t.Config)
	}
	return final
}

// busiestInflow returns the bytes per second that one partition of each topic receives in the busiest period that its
// retention covers.
func busiestInflow(spec *scenario.Spec) []float64 {
	inflow := make([]float64, len(spec.Topics))
	byRetention := map[time.Duration][]float64{}
	for t := range spec.Topics {
		retention, _ := spec.Topics[t].Config.LocalRetention()
		if byRetention[retention] == nil {
			busiest := *spec
			busiest.Producers = slices.Clone(spec.Producers)
			for i := range busiest.Producers {
				holdHighestMean(&busiest.Producers[i].Rate, retention)
			}
			byRetention[retention] = busiest.PriorWriteRatesByTopic()
		}
		inflow[t] = byRetention[retention][t]
	}
	return inflow
}

// holdHighestMean replaces a daily curve or a trace with its highest mean over a window, unless the window covers it.
func holdHighestMean(c *scenario.RateCurve, window time.Duration) {
	const samples = 96
	span := c.Period
	if c.Shape == scenario.TraceRate {
		span = c.Points[len(c.Points)-1].At
	} else if c.Shape != scenario.DiurnalRate {
		return
	}
	if window >= span {
		return
	}

	var rates [2 * samples]float64 // The curve repeats.
	for i := range samples {
		rates[i] = baseRateAt(c, span/samples*time.Duration(i))
		rates[samples+i] = rates[i]
	}

	width := max(1, int(samples*window.Seconds()/span.Seconds()))
	highest := 0.0
	for i := range samples {
		highest = max(highest, stats.Mean(rates[i:i+width]))
	}
	*c = scenario.RateCurve{Shape: scenario.ConstantRate, Peak: unit.Rate(highest)}
}

// TimeUntilDiskIsFull estimates when the retained data fills the first disk of a cluster, which can be after the
// scenario ends. It returns false if the data fits.
func TimeUntilDiskIsFull(spec *scenario.Spec, cluster int) (time.Duration, bool) {
	full, found := predictFullDisk(spec, cluster)
	return full.at, found
}

// A fullDisk is a broker whose replicas need more than its disk holds.
type fullDisk struct {
	broker *scenario.Broker
	at     time.Duration
	bytes  float64         // of its replicas at that time
	move   *scenario.Fault // the last reassignment up to that time, or nil
}

// describeTime says when the disk is full. If the replicas that a reassignment adds do not fit, that depends on the
// speed of the copy, which only a run shows.
func (d fullDisk) describeTime() string {
	after := "after about " + format.RoundedDuration(d.at)
	switch {
	case d.move == nil:
		return after
	case d.at > d.move.At:
		return after + ", given " + d.move.Reference()
	}
	return "before " + d.move.Reference() + " has finished, and needs " + d.formatNeededSize()
}

// formatNeededSize uses a binary unit if the disk has whole GiB.
func (d fullDisk) formatNeededSize() string {
	if d.broker.Hardware.Disk%unit.GiB == 0 {
		return format.RoundedBytes(d.bytes)
	}
	return format.DiskSize(d.bytes)
}

// predictFullDisk returns the disk that fills first, with the initial settings of the topics or else with the final ones.
func predictFullDisk(spec *scenario.Spec, cluster int) (fullDisk, bool) {
	if !spec.HasDiskCapacityLimit() {
		return fullDisk{}, false
	}

	full, found := findFullDisk(spec, cluster)
	if final := withFinalTopicConfigs(spec); final != spec && (!found || full.at > spec.Duration) {
		return findFullDisk(final, cluster)
	}
	return full, found
}

// findFullDisk checks the initial placement and the placement after each reassignment.
func findFullDisk(spec *scenario.Spec, cluster int) (fullDisk, bool) {
	l := approximateReplicaLayout(spec, cluster)
	inflow := busiestInflow(spec)
	var move *scenario.Fault
	for _, i := range append(spec.ReplicaMoveFaultIndexes(cluster), -1) {
		until := scenario.SteadyStateLogAge
		if i >= 0 {
			until = spec.Faults[i].At
		}
		if full, found := l.firstFullDisk(spec, cluster, inflow, until); found {
			if move != nil && full.at < move.At {
				full, _ = l.fullDiskAt(spec, cluster, inflow, move.At)
			}
			full.move = move
			return full, true
		}

		if i < 0 || spec.Faults[i].Kind == scenario.ReplaceBroker {
			continue
		}
		for p, to := range scenario.PlanReassignment(spec, &spec.Faults[i], l.replicasByPartition,
			l.topicIndexByPartition) {
			if to != nil {
				l.replicasByPartition[p] = to
			}
		}
		move = &spec.Faults[i]
	}
	return fullDisk{}, false
}

// firstFullDisk returns the disk that fills first, if any does by until.
func (l *replicaLayout) firstFullDisk(
	s *scenario.Spec, cluster int, inflow []float64, until time.Duration,
) (fullDisk, bool) {
	full, found := l.fullDiskAt(s, cluster, inflow, until)
	for before := time.Duration(0); found && full.at-before > full.at/1000+1; {
		middle := before + (full.at-before)/2
		if earlier, isFull := l.fullDiskAt(s, cluster, inflow, middle); isFull {
			full = earlier
		} else {
			before = middle
		}
	}
	return full, found
}

func (l *replicaLayout) fullDiskAt(s *scenario.Spec, cluster int, inflow []float64, at time.Duration) (fullDisk, bool) {
	for i, used := range l.peakDiskUsageByBroker(s, cluster, inflow, at) {
		if b := &s.Clusters[cluster].Brokers[i]; b.Hardware.Disk > 0 && used >= float64(b.Hardware.Disk) {
			return fullDisk{broker: b, at: at, bytes: used}, true
		}
	}
	return fullDisk{}, false
}

// peakDiskUsageByBroker returns the most bytes that the replicas of each broker occupy at the given
// time. inflow is the write rate of one partition of each topic.
func (l *replicaLayout) peakDiskUsageByBroker(
	s *scenario.Spec, cluster int, inflow []float64, at time.Duration,
) []float64 {
	bytesByTopic := make([]float64, len(s.Topics))
	for t, rate := range inflow {
		if s.Topics[t].Cluster == cluster {
			bytesByTopic[t] = peakDiskUsage(s, t, rate, at)
		}
	}

	used := make([]float64, len(s.Clusters[cluster].Brokers))
	for p, replicas := range l.replicasByPartition {
		for _, id := range replicas {
			used[id-1] += bytesByTopic[l.topicIndexByPartition[p]]
		}
	}
	return used
}

// peakDiskUsage returns the most bytes that one replica occupies after receiving rate bytes per
// second for the given time. Deleted segments stay on disk for file.delete.delay.ms, so the disk
// holds the log as it was that long ago plus everything written since.
func peakDiskUsage(s *scenario.Spec, topic int, rate float64, elapsed time.Duration) float64 {
	delay := min(elapsed+s.InitialLogAge(topic), s.Topics[topic].Config.FileDeleteDelay)
	return s.LocalBytes(topic, rate, elapsed-delay, 1) + rate*delay.Seconds()
}
