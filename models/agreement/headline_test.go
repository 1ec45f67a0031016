package agreement

import (
	"math"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// headlineFactor is the ratio within which the two models must agree.
	headlineFactor = 1.5
	// Differences below these sizes would not change a decision.
	negligibleSeconds = 5
	negligibleRecords = 200

	screeningRuns  = 3
	confirmingRuns = 12
	// noiseStandardErrors is the size of a difference that sampling noise can explain. Over 12 paired
	// runs, Student's t exceeds it by chance in 1.2 % of comparisons.
	noiseStandardErrors = 3
)

// A headlineFigure is a figure that the summary of a result leads with, for one topic or group.
type headlineFigure struct {
	name, label string
	metrics     []string // summed in each run
	negligible  float64
	isPeak      bool
}

func headlineFigures(spec *scenario.Spec) (all []headlineFigure) {
	for _, l := range topicLabels(spec) {
		all = append(all,
			headlineFigure{
				"lost records",
				l,
				[]string{"records.lost.acked", "records.lost.unconfirmed", "records.lost.retention"},
				negligibleRecords,
				false,
			},
			headlineFigure{
				"dropped records",
				l,
				[]string{"records.lost.buffer", "records.lost.expired", "records.lost.client_crash"},
				negligibleRecords,
				false,
			},
			headlineFigure{"skipped records", l, []string{"records.lost.skipped"}, negligibleRecords, false},
			headlineFigure{
				"records written twice", l, []string{"records.duplicated.produced"}, negligibleRecords, false,
			},
			headlineFigure{"produce.stall", l, []string{"produce.stall"}, negligibleSeconds, true})
	}
	for _, l := range groupLabels(spec) {
		all = append(all,
			headlineFigure{
				"records processed twice", l, []string{"records.duplicated.consumed"}, negligibleRecords, false,
			},
			headlineFigure{"peak of lag.time", l, []string{"lag.time"}, negligibleSeconds, true},
			headlineFigure{"peak of lag.records", l, []string{"lag.records"}, negligibleRecords, true})
	}
	return all
}

// headlineDifferences describes the headline figures whose means differ between the models by more than
// headlineFactor, whether or not the flow model lists them as approximations. Once the batch model has all
// its runs, it leaves out the differences that sampling noise can explain.
func (s *study) headlineDifferences() (found []difference) {
	for _, f := range headlineFigures(s.parse("flow")) {
		batch, flow := s.pairedRuns(f.label, f.metrics...)
		if isSignificant(batch, flow, f.negligible) {
			found = append(found, difference{f.name + f.label, stat.Mean(batch, nil), stat.Mean(flow, nil)})
		}
	}
	return found
}

// isSignificant reports whether paired runs differ by more than headlineFactor. Only a full sample
// can show that this is noise.
func isSignificant(batch, flow []float64, negligible float64) bool {
	return differsByFactor(batch, flow, headlineFactor, negligible) &&
		(len(batch) < confirmingRuns || exceedsNoise(batch, flow))
}

func differsByFactor(a, b []float64, factor, negligible float64) bool {
	x, y := stat.Mean(a, nil), stat.Mean(b, nil)
	return max(x, y) > factor*min(x, y) && math.Abs(x-y) > negligible
}

// exceedsNoise reports whether two samples of paired runs differ by more than sampling noise.
func exceedsNoise(a, b []float64) bool {
	mean, deviation := stat.MeanStdDev(floats.SubTo(make([]float64, len(a)), a, b), nil)
	return math.Abs(mean) > noiseStandardErrors*stat.StdErr(deviation, float64(len(a)))
}
