package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/reports/compare/comparepage"
	"github.com/kafkasim/kafkasim/reports/compare/vary"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxScenarioVariants is the maximum number of scenario variants that --vary or --tenants may
// compare. A longer table would be unreadable.
const maxScenarioVariants = 60

// maxProgressLabelLen is the maximum length in bytes of a variant's label in a progress line.
const maxProgressLabelLen = 50

// A scenarioVariant is a version of a scenario in which each key of --vary is set to one of its
// listed values.
type scenarioVariant struct {
	variedValues []string // one value per --vary key, as the user typed it
	overrides    []string // PATH=VALUE overrides that produce this variant
	label        string   // the KEY=VALUE pairs, as the user typed them
	spec         *scenario.Spec
}

func addVaryFlag(cmd *cobra.Command, vary *[]string) {
	cmd.Flags().StringArrayVar(vary, "vary", nil,
		"run A with each value in `PATH=V1,V2`; repeat to try all combinations; replaces B")
}

// validateVaryFlags returns a usage error if an argument or flag conflicts with --vary.
func (o *compareOptions) validateVaryFlags(names []string) error {
	switch {
	case len(names) > 1:
		return usageError(fmt.Errorf("unexpected argument %s; --vary takes only one scenario", names[1]))
	case len(o.measuredDayOptions.measurementFiles) > 0 || o.measuredDayOptions.startTime != "":
		return usageError(errors.New("--vary cannot be combined with --with or --starts"))
	case o.regressionThreshold != "" || len(o.metricGlobs)+len(o.overridesA)+len(o.overridesB) > 0:
		return usageError(
			errors.New("--vary cannot be combined with --metric, --fail-on-regression, --set-a or --set-b"),
		)
	}
	return (&runOptions{modelName: o.modelName, parallelism: o.parallelism}).validate(1)
}

// expandVaryFlags parses the --vary flags and returns their keys and the Cartesian product of their
// values. The last key varies fastest.
func expandVaryFlags(varyFlagValues []string) (keys []string, out []scenarioVariant, err error) {
	out = []scenarioVariant{{}}
	for _, text := range varyFlagValues {
		key, list, found := strings.Cut(text, "=")
		key = strings.TrimSpace(key)
		if !found || key == "" {
			return nil, nil,
				usageError(fmt.Errorf(
					"--vary %s is not valid; use PATH=VALUE,VALUE, as in producers.playback.config.acks=1,all", text,
				))
		}
		values, err := vary.SplitValues(list)
		isSecret := func(value string) bool { return scenario.Override{Path: key, Value: value}.ContainsSecret() }
		switch {
		case isSecret(list) || slices.ContainsFunc(values, isSecret):
			return nil, nil,
				usageError(fmt.Errorf(
					"--vary %s: passwords and private keys do not affect the results; vary another key", key,
				))
		case err != nil:
			return nil, nil, usageError(fmt.Errorf("--vary %s: %w", key, err))
		case slices.Contains(keys, key):
			return nil, nil, usageError(fmt.Errorf("--vary %s is given twice; list all its values in one flag", key))
		case len(out)*len(values) > maxScenarioVariants:
			return nil, nil,
				usageError(fmt.Errorf("--vary %s gives %d combinations, but the limit is %d; use fewer values",
					key, len(out)*len(values), maxScenarioVariants))
		}
		keys = append(keys, key)
		before := out
		out = nil
		for _, t := range before {
			for _, value := range values {
				out = append(out, scenarioVariant{
					variedValues: append(slices.Clip(t.variedValues), value),
					overrides:    append(slices.Clip(t.overrides), key+"="+value),
					label:        strings.TrimSpace(t.label + " " + key + "=" + value),
				})
			}
		}
	}
	if len(out) < 2 {
		return nil, nil,
			usageError(fmt.Errorf("--vary %s has only one value; list several, as in 1,2, or use `kafkasim run --set`",
				keys[0]))
	}
	return keys, out, nil
}

// compareScenarioVariants simulates a scenario with every combination of the --vary values and writes the
// table to every requested output.
func (s *session) compareScenarioVariants(ctx context.Context, names []string, o *compareOptions) error {
	if err := o.validateVaryFlags(names); err != nil {
		return err
	}
	keys, variants, err := expandVaryFlags(o.varyFlagValues)
	if err != nil {
		return err
	}
	input, err := s.readComparisonInput(names[0])
	switch {
	case err != nil:
		return err
	case input.Set != nil:
		return usageError(fmt.Errorf("--vary cannot change the saved result %s; pass its scenario instead", names[0]))
	}
	commonOverrides := o.commonOverrides()
	notes, err := addAutoscalerSwitchOverrides(input.text, commonOverrides, keys, variants)
	if err != nil {
		return err
	}
	if err := s.parseScenarioVariants(input.text, commonOverrides, variants, o); err != nil {
		return err
	}
	out, err := s.createFormatOutputs(o.formatPaths)
	if err = errors.Join(err, o.measuredDayOptions.report.createFile(s)); err != nil {
		return err
	}
	values := make([][]string, len(variants))
	specs := make([]*scenario.Spec, len(variants))
	for i := range variants {
		values[i] = variants[i].variedValues
		specs[i] = variants[i].spec
	}
	s.chooseCommonModel(specs, "", o)
	runs, interrupted, err := s.simulateScenarioVariants(ctx, variants, vary.VariantNames(keys, values), o)
	if err != nil {
		return err
	}

	if ctx.Err() != nil { // The options that finished before an interrupt are still ranked.
		ctx = context.WithoutCancel(ctx)
	}
	if err := vary.AlignRetentions(ctx, runs); err != nil {
		return err
	}

	t := vary.NewTable(keys, runs, notes)
	t.SkippedOptionCount = len(variants) - len(runs)
	page := comparepage.SweepReport(t)
	return errors.Join(
		o.measuredDayOptions.report.write(s, o.quiet, page.WriteHTML),
		s.writeFormats(o.formatPaths, out, formatWriters{
			writeJSON:     t.WriteJSON,
			writeMarkdown: page.WriteMarkdown,
			writeTable:    page.WriteTerminal,
		}),
		interrupted,
	)
}

// commonOverrides returns the PATH=VALUE overrides that result from --set, --seed and --runs.
func (o *compareOptions) commonOverrides() []string {
	overrides := slices.Clone(o.overrides)
	if o.seed != nil {
		overrides = append(overrides, "seed="+strconv.FormatUint(*o.seed, 10))
	}
	if o.runCount > 0 {
		overrides = append(overrides, "replications="+strconv.Itoa(o.runCount))
	}
	return overrides
}

// simulateScenarioVariants simulates and evaluates a scenario once for each combination of --vary
// values. Progress output shows the label of each combination. After an interrupt it returns the
// finished simulations, provided that there are at least two to compare.
func (s *session) simulateScenarioVariants(
	ctx context.Context,
	variants []scenarioVariant,
	labels []string,
	o *compareOptions,
) (runs []vary.VariantRun, interrupted, err error) {
	for i := range variants {
		if len(variants[i].label) > maxProgressLabelLen {
			variants[i].label = labels[i]
		}
		variants[i].label += fmt.Sprintf(" (%d of %d)", i+1, len(variants))
	}

	judged, err := s.judgeVariants(ctx, variants, nil, o)
	if err != nil {
		if ctx.Err() == nil || len(judged) < 2 {
			return nil, nil, err
		}
		interrupted = &exitError{
			exitInterrupted,
			fmt.Errorf("interrupted; showing the first %d of %d variants", len(judged), len(variants)),
		}
	}

	for i, r := range judged {
		runs = append(runs, vary.VariantRun{
			VariedValues:    variants[i].variedValues,
			Spec:            r.Spec,
			Set:             r.Set,
			MonthlyPriceUSD: monthlyClusterPrice(r.Spec),
		})
	}
	return runs, interrupted, nil
}

// addAutoscalerSwitchOverrides handles --vary values that switch a consumer group to another kind
// of autoscaler. It adds the overrides that the new autoscaler requires, and returns notes that
// describe them. It does nothing if the base scenario is invalid, because settings that both
// autoscalers share are copied from that scenario.
func addAutoscalerSwitchOverrides(
	base scenarioText,
	commonOverrides, keys []string,
	variants []scenarioVariant,
) (notes []string, err error) {
	if base.overrides, err = parseOverrides(commonOverrides); err != nil {
		return nil, err
	}
	spec, problems := parse.Scenario(base.name, base.source, parse.Options{
		Overrides: base.overrides, ReadFile: base.readFile,
	})
	if len(problems) > 0 {
		return nil, nil
	}
	for i := range variants {
		t := &variants[i]
		// Put the overrides that replace an autoscaler first, so that the others modify the new one.
		var first, rest []string
		for k, key := range keys {
			changes, note := vary.AutoscalerOverrides(spec, key, t.variedValues[k])
			first = append(first, changes...)
			if len(changes) == 0 {
				rest = append(rest, t.overrides[k])
			}
			if note != "" && !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
		t.overrides = append(first, rest...)
	}
	return notes, nil
}

// parseScenarioVariants parses the scenario once for each combination of --vary values. A problem
// that all combinations have is printed once. Other problems are printed with the values that cause
// them.
func (s *session) parseScenarioVariants(
	base scenarioText,
	commonOverrides []string,
	variants []scenarioVariant,
	o *compareOptions,
) error {
	messages := make([]string, len(variants))
	anyInvalid := false
	for i := range variants {
		changes, err := parseOverrides(slices.Concat(commonOverrides, vary.WithSwitchesLast(variants[i].overrides)))
		if err != nil {
			return err
		}
		base.overrides = changes
		spec, problems := base.parse()
		messages[i] = parse.RenderProblems(base.source, problems)
		if len(problems) == 0 {
			err := o.yearsToSimulate.applyToSpec(&spec)
			if err == nil {
				err = checkModelSupport([]*scenario.Spec{spec}, o.modelName)
			}
			if err != nil {
				messages[i] = err.Error() + "\n"
			}
		}
		variants[i].spec = spec
		anyInvalid = anyInvalid || messages[i] != ""
	}
	if !anyInvalid {
		return nil
	}
	if len(slices.Compact(slices.Clone(messages))) == 1 {
		s.logProblems(messages[0])
		return silentExitError(exitInvalidInput)
	}
	for i := range variants {
		if messages[i] != "" {
			s.logf("with %s:", variants[i].label)
			s.logProblems(messages[i])
		}
	}
	return silentExitError(exitInvalidInput)
}
