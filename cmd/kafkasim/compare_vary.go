package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/compare/vary"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// maxProgressLabelLen is the maximum length in bytes of a variant's label in a progress line.
const maxProgressLabelLen = 50

// readBaseScenario reads the scenario that a flag changes, with the overrides that all options share.
func (s *session) readBaseScenario(name, flag string, o *compareOptions) (scenarioText, error) {
	input, err := s.readComparisonInput(name)
	switch {
	case err != nil:
	case input.Set != nil:
		err = usageErrorf("%s cannot change the saved result %s; pass its scenario instead", flag, name)
	default:
		input.text.overrides, err = parseOverrides(o.commonOverrides())
	}
	return input.text, err
}

// readUnchangedScenario is like readBaseScenario, but also parses the scenario.
func (s *session) readUnchangedScenario(name, flag string, o *compareOptions) (scenarioText, *scenario.Spec, error) {
	today := make([]vary.Variant, 1)
	base, err := s.readBaseScenario(name, flag, o)
	if err == nil {
		err = s.parseScenarioVariants(base, today, o)
	}
	return base, today[0].Spec, err
}

// compareScenarioVariants compares the variants of --vary or --option.
func (s *session) compareScenarioVariants(ctx context.Context, name, flag string, o *compareOptions) error {
	var keys []string
	variants, err := vary.ParseOptions(o.optionFlagValues)
	if len(o.varyFlagValues) > 0 {
		keys, variants, err = vary.Expand(o.varyFlagValues)
	}
	if err != nil {
		return usageError(err)
	}

	base, err := s.readBaseScenario(name, flag, o)
	if err != nil {
		return err
	}
	if err := s.parseScenarioVariants(base, variants, o); err != nil {
		return err
	}
	if err := o.createOutputs(s); err != nil {
		return err
	}

	in := options.Input{Keys: keys, Options: nameVariants(keys, variants), Notes: vary.Legend(variants)}
	in.Today, _ = o.parseVariant(base, nil)                  // It may be valid only with the values of --vary.
	for i := 1; len(keys) == 0 && i < len(in.Options); i++ { // The name of an --option does not show what it changes.
		in.Notes = append(in.Notes, in.Options[i].Name+": "+strings.Join(in.Options[i].Overrides, ", ")+".")
	}
	s.chooseCommonModel(lists.Map(variants, func(v vary.Variant) *scenario.Spec { return v.Spec }), "", o)
	return s.judgeAndCompare(ctx, in, variants, o)
}

// nameVariants returns an option for each variant, and shortens the labels of the variants for the progress lines.
func nameVariants(keys []string, variants []vary.Variant) []options.Option {
	var headings []string
	if len(keys) > 0 {
		headings = vary.VariantNames(keys, lists.Map(variants, func(v vary.Variant) []string { return v.Values }))
	}

	all := make([]options.Option, len(variants))
	for i := range variants {
		v := &variants[i]
		overrides, _ := parseOverrides(vary.WithSwitchesLast(v.Overrides)) // They have been parsed before.
		all[i] = options.Option{
			Name: v.Label, Values: v.Values, Spec: v.Spec,
			Overrides: lists.Map(scenario.RedactOverrides(overrides), scenario.Override.String),
		}
		if headings != nil {
			all[i].Heading = headings[i]
			all[i].Name = vary.OptionName(keys, v.Values, headings[i])
		}

		if len(v.Label) > maxProgressLabelLen {
			v.Label = cmp.Or(all[i].Heading, v.Label)
		}
		v.Label += fmt.Sprintf(" (%d of %d)", i+1, len(variants))
	}
	return all
}

// judgeAndCompare judges the variants, and writes the table of the options that they stand for. After an interrupt, it
// compares those that have finished, if there are two.
func (s *session) judgeAndCompare(
	ctx context.Context, in options.Input, variants []vary.Variant, o *compareOptions,
) error {
	var interrupted error
	studyOptions := study.Options{WorstCaseUse: study.ForObjectiveValues}
	judged, err := s.judgeVariants(ctx, variants, studyOptions, o)
	if err != nil {
		if ctx.Err() == nil || len(judged) < 2 {
			return err
		}
		interrupted = interruptedErrorf("interrupted; showing the first %d of %d variants", len(judged), len(variants))
	}

	in.Options = in.Options[:len(judged)]
	for i, r := range judged {
		in.Options[i].Set = r.Set
	}
	t := options.NewTable(in)
	if t.MayKeepUnlistedToday() && interrupted == nil {
		judged, err := s.judgeVariants(ctx, []vary.Variant{{Label: vary.Today, Spec: in.Today}}, studyOptions, o)
		if err != nil {
			return err
		}
		t.SetUnlistedToday(judged[0].Set)
	}

	t.SkippedCount = len(variants) - len(in.Options)
	s.files.setResultPartial(interrupted != nil)
	return errors.Join(o.writeOutputs(s, comparepage.Report(t), t), interrupted)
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

// parseVariant returns the scenario with further overrides, or else its problems as text.
func (o *compareOptions) parseVariant(base scenarioText, overrides []string) (*scenario.Spec, string) {
	own, err := parse.OverrideFlags(vary.WithSwitchesLast(overrides))
	if err != nil {
		return nil, err.Error() + "\n"
	}

	base.overrides = slices.Concat(base.overrides, own)
	spec, problems := base.parse()
	for i, p := range problems { // The user did not write these overrides with --set.
		if x, found := lists.Find(own, func(x scenario.Override) bool { return p.File == "--set "+x.Path }); found {
			problems[i].File = x.Path
		}
	}
	if len(problems) > 0 {
		return nil, parse.RenderProblems(base.written(), problems)
	}

	err = o.yearsToSimulate.applyToSpec(&spec)
	if err = cmp.Or(err, checkModelSupport([]*scenario.Spec{spec}, o.modelName)); err != nil {
		return nil, err.Error() + "\n"
	}
	return spec, ""
}

// parseScenarioVariants parses the scenario once for each variant. A problem that all variants have is printed once.
// Other problems are printed with the values that cause them.
func (s *session) parseScenarioVariants(base scenarioText, variants []vary.Variant, o *compareOptions) error {
	messages := make([]string, len(variants))
	for i := range variants {
		variants[i].Spec, messages[i] = o.parseVariant(base, variants[i].Overrides)
	}
	if cmp.Or(messages...) == "" {
		return nil
	}

	if len(slices.Compact(slices.Clone(messages))) == 1 {
		s.logProblems(messages[0])
		return silentExitError(exitInvalidInput)
	}
	for i := range variants {
		if messages[i] != "" {
			s.logf("with %s:", variants[i].Label)
			s.logProblems(messages[i])
		}
	}
	return silentExitError(exitInvalidInput)
}
