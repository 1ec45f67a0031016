package calibrate

import (
	"context"
	"errors"
	"fmt"
	"math"
)

// Refit fits a new profile to the measurements stored in an old one, so that a machine need not be
// measured again after the model changes. Directly measured parameters are kept. It returns an
// error if the profile has no calibration data or was calibrated with an unknown version of the
// calibration scenario.
func Refit(ctx context.Context, old *Profile, o Options) (*Profile, error) {
	if len(old.MetricComparisons) == 0 {
		return nil, errors.New("the profile does not contain the measurements that it was fitted to")
	}
	p := &Profile{Hardware: old.Hardware, Provenance: old.Provenance}
	p.Provenance.ProgramVersion = o.Provenance.ProgramVersion
	p.Provenance.Seed = o.Seed
	var directParams []EstimatedParameter
	for _, q := range old.Parameters {
		c, _ := logScaleParameterByName(q.Name)
		if q.Source == SourceMeasuredDirectly {
			directParams = append(directParams, q)
			continue
		}
		// Reset the fitted parameter to its initial value. Each median precedes its sigma, as required.
		c.setLogValue(&p.Hardware, math.Log(q.InitialValue))
	}
	s := newProfileSearch(o, p.Hardware, directParams)
	stdErrors, err := s.loadMeasuredTargets(old)
	if err != nil {
		return nil, err
	}
	before, err := s.simulateScenarios(ctx, s.priorLogMeans, varianceEstimateRunCount, s.seed+2)
	if err != nil {
		return nil, err
	}
	return s.fitHardwareProfile(ctx, p, directParams, s.concatLogFitTargetValues(before), stdErrors)
}

// loadMeasuredTargets restores the measured statistics from old.MetricComparisons and returns the
// standard error of each. The comparisons are ordered by measurement, and within a measurement as
// in fitTargets.
func (s *hardwareProfileSearch) loadMeasuredTargets(old *Profile) (stdErrors []float64, err error) {
	for _, run := range old.Provenance.Measurements {
		spec := scenarioOfRevision(run.Revision)
		if spec == nil {
			return nil, errors.New(
				"the profile comes from a version of kafkasim with a different calibration scenario; calibrate again",
			)
		}
		s.specs = append(s.specs, spec.WithHardware(&s.initialHardware))
		s.repetitionsBySpec = append(s.repetitionsBySpec, run.Repetitions)
	}
	points := old.MetricComparisons
	for i := range s.specs {
		for _, f := range fitTargets(s.specs[i]) {
			measured := math.NaN()
			deviation := 1.0
			if len(points) > 0 && points[0].Metric == f.metric && points[0].Statistic == f.statistic {
				measured = math.Log(points[0].Measured)
				deviation = points[0].LogStdError
				points = points[1:]
			}
			s.measuredLogValues = append(s.measuredLogValues, measured)
			stdErrors = append(stdErrors, deviation)
			s.addTargetWeight(i, f, deviation*math.Sqrt(float64(s.repetitionsBySpec[i])))
		}
	}
	if len(points) > 0 {
		return nil, fmt.Errorf(
			"the profile's data points do not match its %d measurements: the %s of %s is out of place",
			len(s.specs), points[0].Statistic, points[0].Metric,
		)
	}
	return stdErrors, s.checkEnoughMeasuredValues()
}
