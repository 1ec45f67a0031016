package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/realday"
	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// maxMeasurementFileBytes is the size limit for a file of measurements from a real cluster. A day of lag
// for 1,000 partitions, sampled every 15 s, is 116 MiB of JSON and takes 1 GB of memory to read.
const maxMeasurementFileBytes = 128 << 20

// compareWithMeasuredDay compares a result with a day of measurements from a real cluster, and writes
// the comparison to every requested output. If name is a scenario, it is simulated first.
func (s *session) compareWithMeasuredDay(ctx context.Context, name string, o *compareOptions) error {
	if _, err := timeseries.ParseClockTime(o.startTime); err != nil && o.startTime != "" {
		return usageErrorf("--starts %s %w", o.startTime, err)
	}
	simulated, err := s.readSimulatedInput(name, o)
	if err != nil {
		return err
	}
	measured, err := s.readMeasurementFiles(o.measurementFiles, consumerGroupNames(&simulated))
	if err != nil {
		return err
	}
	if err := o.createOutputs(s); err != nil {
		return err
	}

	if spec := simulated.spec; spec != nil {
		options := study.Options{Skip: study.FurtherAnalyses()}
		options.Skip[study.Windows] = true // The comparison shows no verdicts.
		judged, err := s.judgeVariants(ctx, []vary.Variant{{Label: spec.Name, Spec: spec}}, options, o)
		if err != nil {
			return err
		}
		simulated.Set = judged[0].Set
	}
	d, err := realday.Compare(simulated.Set, measured, o.startTime)
	if err != nil {
		return usageError(err)
	}
	return o.writeOutputs(s, comparepage.MeasuredDayReport(d), nil)
}

// readSimulatedInput reads the saved result or scenario to compare with real measurements. It
// applies --set, --seed and --runs to a scenario.
func (s *session) readSimulatedInput(name string, o *compareOptions) (comparisonInput, error) {
	simulated, err := s.readComparisonInput(name)
	if err != nil || simulated.Set != nil {
		return simulated, err
	}
	simulated.Overrides = o.commonOverrides()
	sides := []comparisonInput{simulated}
	specs, err := s.parseComparisonInputs(sides)
	if err == nil {
		err = checkModelSupport(specs, o.modelName)
	}
	return sides[0], err
}

// consumerGroupNames returns the names of the consumer groups in a scenario or saved result that is
// being compared.
func consumerGroupNames(simulated *comparisonInput) []string {
	if simulated.Set != nil {
		return realday.ConsumerGroups(simulated.Set)
	}
	return lists.Map(simulated.spec.Groups, func(g scenario.Group) string { return g.Name })
}

// readMeasurementFiles reads the measurement files given with --with. Each argument is FILE, or KIND=FILE
// (such as lag=FILE) to specify what the file contains.
func (s *session) readMeasurementFiles(args, groups []string) ([]realday.Measurements, error) {
	var all []realday.Measurements
	for _, argument := range args {
		kind, path := realday.CutQuantityPrefix(argument)
		text, err := s.files.read(path, maxMeasurementFileBytes)
		if exitCode(err) == exitInvalidInput {
			return nil, usageErrorf("%w; export one value per minute, or only the columns for incoming records, "+
				"lag and consumer count",
				err)
		}
		if errors.Is(err, fs.ErrNotExist) && kind == 0 && strings.Contains(path, "=") {
			return nil, usageErrorf("--with %s: no such file; to name the metric in a file, use %s",
				path, realday.DescribeQuantityPrefixes())
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read the measurements: %w", err)
		}
		m, err := realday.Read(path, text, kind, groups)
		if err != nil {
			return nil, usageError(err)
		}
		all = append(all, *m)
	}
	if err := realday.CheckNoDuplicateQuantities(all); err != nil {
		return nil, usageError(err)
	}
	return all, nil
}
