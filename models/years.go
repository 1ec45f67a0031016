package models

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/years"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/parallel"
	"github.com/kafkasim/kafkasim/sim/progress"
)

// defaultSamplesPerIncidentClass is how many incidents of each class the yearly model simulates unless more
// are requested.
const defaultSamplesPerIncidentClass = 12

// multiFaultSampleCount is how many times the batch model simulates each incident that has several
// faults.
const multiFaultSampleCount = 2

// incidentsPerCoarseSample is how many incidents with one fault share a simulation in the batch model if stalls lose no
// records. A class whose loss is uncertain all the same is simulated again with the high-precision sampler.
const incidentsPerCoarseSample = 3

// maxSamplesPerIncidentClass is the number of simulations per kind of incident at which the yearly
// model stops doubling that number to improve precision.
const maxSamplesPerIncidentClass = 200

// checkYearlyModelSupport returns an error if the yearly model cannot run spec.
func checkYearlyModelSupport(spec *scenario.Spec) error {
	if len(spec.Services) > 0 {
		return fmt.Errorf("%s: %s", spec.Source, parse.YearlyModelRejection("services"))
	}
	for i := range spec.Faults {
		f := &spec.Faults[i]
		switch {
		case f.Process == nil:
			return fmt.Errorf("%s:%d: the yearly model supports only random faults, "+
				"but this fault has a fixed time; remove it, or give it a frequency, as in process: exponential, "+
				"mtbf: 4000 h", spec.Source, f.Line)
		case f.Process.Duration.Mean == scenario.Forever && f.Process.Each == "cluster" &&
			f.Kind == scenario.MachineLoss:
			return fmt.Errorf("%s:%d: the yearly model needs every fault to end, but this fault has no duration; "+
				"for the loss of a region with its data, write kind: disk_loss and the time to rebuild it, "+
				"as in duration: 1 d", spec.Source, f.Line)
		case f.Process.Duration.Mean == scenario.Forever:
			return fmt.Errorf("%s:%d: the yearly model needs every fault to end, but this fault has no duration; "+
				"add one, as in duration: 1 h", spec.Source, f.Line)
		}
	}
	if spec.HasReplicaMoves() {
		return fmt.Errorf("%s: %s", spec.Source, parse.YearlyModelRejection("an operator's replace_after"))
	}
	for i := range spec.Groups {
		// Reject a group that can never start, because the impact of incidents on it cannot be measured.
		if g := &spec.Groups[i]; !spec.Clusters[g.Cluster].CanCreateOffsetsTopic() {
			return fmt.Errorf("%s: group %s can never start, because the offsets topic cannot be created; "+
				"set offsets.topic.replication.factor: %d in the cluster's config, or remove the group",
				spec.Source, g.Name, len(spec.Clusters[g.Cluster].Brokers))
		}
	}
	if feature, line := years.FindUnsupportedFault(spec); feature != "" {
		return fmt.Errorf("%s:%d: %s", spec.Source, line, parse.YearlyModelRejection(feature))
	}
	if err := firstProblem(spec, spec.UnsupportedBy(scenario.YearlyModel)); err != nil {
		return err
	}
	if years.FaultFreeDiskUsage(context.Background(), spec) >= 1 {
		return fmt.Errorf("%s: %s",
			spec.Source, parse.YearlyModelRejection(
				"disks that fill up without any failure (raise hardware.disk or lower the retention)",
			))
	}
	return nil
}

// simulateYearlyModel runs the yearly model. It doubles the number of simulations per kind of
// incident as long as Options.DesiredRunCount requests more runs.
func simulateYearlyModel(ctx context.Context, spec *scenario.Spec, options Options) (*result.Set, error) {
	for sampleCount := max(defaultSamplesPerIncidentClass, options.SamplesPerIncident); ; sampleCount *= 2 {
		set, err := simulateYearlyModelWithSamples(ctx, spec, options, sampleCount)
		if err != nil || options.DesiredRunCount == nil || options.DesiredRunCount(set) <= set.Replications ||
			sampleCount >= maxSamplesPerIncidentClass {
			return set, err
		}
	}
}

// simulateYearlyModelWithSamples runs the yearly model with sampleCount simulations per kind of
// incident, and draws each run's result from those simulations.
func simulateYearlyModelWithSamples(
	ctx context.Context,
	spec *scenario.Spec,
	options Options,
	sampleCount int,
) (*result.Set, error) {
	const shareOfStudy = 0.9 // The sensitivity analysis reuses most of its incidents.
	phase := "simulating years"
	if sampleCount > defaultSamplesPerIncidentClass {
		phase += " more precisely"
	}
	ctx = progress.BeginPhase(ctx, phase)
	study, err := newYearlyStudy(progress.Part(ctx, shareOfStudy), spec, options, sampleCount, nil)
	if err != nil {
		return nil, err
	}
	if options.OnYearlyStudy != nil {
		options.OnYearlyStudy(&YearlyStudy{study})
	}
	builder := result.NewBuilder(newHeader(spec, modelname.Yearly, options, result.Grid{}))
	builder.AddScenarioWarnings(spec)
	builder.AddWarnings(slices.Concat(compaction.OverloadWarnings(spec), tiered.OverloadWarnings(spec)))
	for i := range spec.Replications {
		if err := builder.Add(study.SampleRunResult(i)); err != nil {
			return nil, err
		}
		if options.Progress != nil {
			options.Progress(i+1, spec.Replications)
		}
	}
	set := builder.BuildWith(parallel.For)
	study.SetExpectedValues(set)
	set.SetOmissions(study.Omissions())
	set.Years = study.Report()
	MarkHardwareGuess(set, spec)
	set.Warnings = append(set.Warnings, study.Warnings()...)
	set.Warnings = append(set.Warnings, unreportedYearlyMetricWarnings(spec)...)
	return set, addSensitivityAnalysis(progress.Part(ctx, 1-shareOfStudy), set.Years, study, spec, options, sampleCount)
}

// unreportedYearlyMetricWarnings returns a warning for each feature of a scenario whose results the
// yearly model does not report.
func unreportedYearlyMetricWarnings(spec *scenario.Spec) (warnings []diag.Warning) {
	isAboutRecovery := func(o scenario.Objective) bool {
		return strings.HasPrefix(o.Metric, "rpo.") || strings.HasPrefix(o.Metric, "rto.")
	}
	if spec.HasStandby() && (len(spec.Links) > 0 || slices.ContainsFunc(spec.Objectives, isAboutRecovery)) {
		warnings = append(warnings, diag.RecoveryNotReported.Warning(
			"the yearly model counts lost records, but reports no RPO or RTO; "+
				"to get those, simulate one outage of the primary cluster as a fault"))
	}
	if spec.HasWindows() {
		warnings = append(warnings, diag.WindowsNotReported.Warning(
			"the yearly model counts lost and duplicated records, but not wrong window results; "+
				"to count those, simulate one incident as a fault"))
	}
	return warnings
}

func newYearlyStudy(
	ctx context.Context,
	spec *scenario.Spec,
	options Options,
	sampleCount int,
	base *years.Study,
) (*years.Study, error) {
	samplesPerFault := sampleCount
	isCoarse := years.StallsLoseNoRecords(spec)
	if isCoarse {
		samplesPerFault /= incidentsPerCoarseSample
	}
	samplerWith := func(sampleCount int) *impact.Sampler {
		return impact.NewSampler(spec, impact.Options{
			Workers:              options.Workers,
			SamplesPerIncident:   sampleCount,
			Progress:             options.SamplingProgress,
			Cache:                options.Cache,
			ExtrapolateHighRates: true,
			CoarseStalls:         isCoarse,
		})
	}
	return years.New(ctx, spec, years.Options{
		Sampler:                 samplerWith(samplesPerFault),
		MultiFaultSampler:       samplerWith(multiFaultSampleCount),
		HighPrecisionSampler:    samplerWith(years.HighPrecisionSampleFactor * sampleCount),
		SamplesPerIncidentClass: sampleCount,
		ParallelFor:             parallel.For,
		BaseStudy:               base,
		Progress:                options.SamplingProgress,
	})
}

// addSensitivityAnalysis adds the durability at other failure rates, and without human error, to y.
func addSensitivityAnalysis(
	ctx context.Context,
	y *result.YearlyResult,
	study *years.Study,
	spec *scenario.Spec,
	options Options,
	sampleCount int,
) error {
	if spec.HasFailurePreset() {
		for _, x := range []struct {
			name  string
			rates scenario.FailureRateLevel
		}{
			{"low failure rates", scenario.LowFailureRates},
			{"likely failure rates", scenario.LikelyFailureRates},
			{"high failure rates", scenario.HighFailureRates},
		} {
			other := study
			if variant := spec.WithFailureRates(x.rates); variant != spec {
				var err error
				if other, err = newYearlyStudy(progress.NextPart(ctx), variant, options, sampleCount,
					study); err != nil {
					return err
				}
			}
			y.Cases = append(y.Cases, other.DurabilitySummary(x.name))
		}
	}
	if other := study.WithoutHumanError(); other != nil {
		y.Cases = append(y.Cases, other.DurabilitySummary("without human error"))
	}
	return nil
}
