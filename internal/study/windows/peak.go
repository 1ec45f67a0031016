package windows

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/shrink/excerpt"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/progress"
	"github.com/kafkasim/kafkasim/sim/work"
)

const (
	// peakWarmup lets the clients connect and fill their first batches.
	peakWarmup = 1500 * time.Millisecond
	// The peak is measured for as long as cheapPeak allows, within these limits. It is extended while a queue grows.
	minPeakTime, maxPeakTime = excerpt.MinPeakLength, 15 * time.Second
	cheapPeak                = work.PerCPUSecond / 4
	// minDropsToScale is the number of dropped records from which their rate is known to about 10 %.
	minDropsToScale = 100
)

// A peakWindow is the run of the batch model at the highest traffic, at full size and without faults. It shows what
// the flow model's small samples cannot: the effect of all batches, requests and commits together.
type peakWindow struct {
	result.PeakWindow
	traffic     excerpt.Peak
	atOwnPeaks  *scenario.Spec   // for arithmetic
	metrics     []comparedMetric // like comparison.decisive
	figures     figures          // nil if the window was skipped
	run         *result.WindowRun
	growth      growth
	temporary   []temporaryGrowth // not part of growth
	unsimulated unsimulatedLoad
	work        work.Units
}

func (s *comparison) checkPeak(ctx context.Context) error {
	p := &s.peak
	p.traffic, p.Skipped = findPeak(s.spec)
	p.atOwnPeaks = withOwnPeaks(s.spec, p.traffic.At)
	p.At = result.Figure(p.traffic.At.Seconds())
	p.metrics = weigh(s.decisive, s.shareOfPeak)
	p.unsimulated = p.findUnsimulatedLoad()
	s.evaluateObjectives()

	allowance := budget.OneWindow
	if s.isRequested {
		allowance = budget.ExactWindows
	}

	shortest := s.peakOf(s.spec, nil, minPeakTime)
	p.Skipped = cmp.Or(p.Skipped, checkSupport(shortest), checkWork(rerun.BatchCost(shortest), budget.ExactWindows),
		s.checkSize(shortest, allowance))
	if p.Skipped != nil {
		return nil
	}
	if s.spec.HasAutoscaler() {
		if err := s.simulateWithoutFaults(progress.Silence(ctx)); err != nil {
			return err
		}
	}

	length := min(maxPeakTime, minPeakTime*time.Duration(max(1, cheapPeak/max(1, rerun.BatchCost(shortest)))))
	length = max(minPeakTime, min(length, p.traffic.Longest))
	for {
		if err := s.simulatePeak(progress.NextPart(ctx), length); err != nil {
			return err
		}
		s.evaluateObjectives()

		length *= extensionFactor
		if !p.growth.isFaster() || length > min(p.traffic.Longest, shortRecoveryTime) ||
			s.checkSize(s.peakOf(s.spec, s.withoutFaults, length), min(allowance, s.workLimit())-s.spent) != nil ||
			s.wantedRuns == 0 {
			return s.separateTemporaryGrowth(progress.Silence(ctx))
		}
	}
}

// findPeak returns the peak for as long as the cluster has its initial partitions and clients. It also returns a reason
// to skip the window if an operation has changed those before the peak.
func findPeak(spec *scenario.Spec) (excerpt.Peak, *result.ExactSkip) {
	unchanged := new(*spec)
	for i := range spec.Faults {
		f := &spec.Faults[i]
		scope := f.Kind.Traits().Scope
		isLasting := (f.Move != nil && f.Kind != scenario.ReplaceBroker) || f.Switch != nil ||
			scope == scenario.AffectsTopics || scope == scenario.AffectsProducerRouting
		if isLasting && f.Process == nil {
			unchanged.Duration = min(unchanged.Duration, f.At)
		}
	}

	peak := excerpt.FindPeak(spec)
	switch {
	case unchanged.Duration == spec.Duration:
		return peak, nil
	case unchanged.Duration <= peak.At:
		return peak, skipf(result.SkipClusterState, "An operation has changed the cluster before the peak")
	}
	before := excerpt.FindPeak(unchanged)
	before.ShareOfRecords = peak.ShareOfRecords * min(1, before.Total.Seconds()/peak.Total.Seconds())
	return before, nil
}

// peakOf returns the excerpt for the peak of the scenario or of a changed version. The groups have their sizes from
// day, which is a run without faults, or nil.
func (s *comparison) peakOf(spec *scenario.Spec, day *result.Set, length time.Duration) *scenario.Spec {
	period := span{From: peakWarmup, To: peakWarmup + length}
	peak := excerpt.WithoutPauses(excerpt.Steady(spec, s.peak.traffic.At, period, s.podsAtPeak(day)))

	// The day's mean traffic has filled the logs, not that of the peak.
	peak.Topics = slices.Clone(peak.Topics)
	new(longRun{spec: spec}).setLogAges(peak, 0)
	return peak
}

func (s *comparison) podsAtPeak(day *result.Set) func(*scenario.Group) int {
	at := s.peak.traffic.At
	// An autoscaler may be about to add pods. The flow model has the lag until then.
	until := at + min(s.peak.traffic.Longest/2, maxRecoveryTime)
	return func(g *scenario.Group) int {
		count := g.InitialPodCount()
		for i := 0; day != nil && i < len(day.Decisions); i++ {
			if d := &day.Decisions[i]; d.Group == g.Name && (d.At <= at || (d.At <= until && d.To > count)) {
				count = d.To
			}
		}
		return count
	}
}

func (s *comparison) simulatePeak(ctx context.Context, length time.Duration) error {
	p := &s.peak
	spec := s.peakOf(s.spec, s.withoutFaults, length)
	if _, err := s.chooseWorkerCount(batch.EstimateMemory(spec), 1); err != nil {
		return err
	}
	run, err := s.measureBatchModel(ctx, p.metrics, spec, 0)
	if err != nil {
		return err
	}

	s.spent += run.work
	p.work += run.work
	p.Seconds = result.Figure(length.Seconds())
	p.figures = run.figures
	p.run = s.windowRunOfPeak(spec, run.set)
	p.unsimulated = p.findUnsimulatedLoad()

	p.growth = compareGrowth(spec, run.set, nil, objectives.TrivialLagRecords)
	if !p.growth.isFaster() {
		return nil
	}
	options := s.optionsFor(modelname.Flow)
	options.OmitsHealthyLatency = true // It does not grow, and the peak's hardware would need samples of its own.
	control, err := models.Rerun(progress.Silence(ctx), spec, options, 0)
	if err != nil {
		return err
	}

	p.growth = compareGrowth(spec, run.set, control, objectives.TrivialLagRecords)
	if run.set.MeanOrZero(metricname.RecordsLostBuffer) >= minDropsToScale { // A full buffer has stopped growing.
		p.growth.unacked = 0
	}
	return nil
}
