package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/internal/formats/textfile"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A comparisonInput is one of the two inputs of a comparison: a saved result or a scenario to simulate.
type comparisonInput struct {
	mayAddRuns bool // whether the user has left the number of runs open for both inputs

	compare.Input
	text scenarioText   // unparsed scenario; unset if the input is a saved result
	spec *scenario.Spec // parsed scenario; nil if the input is a saved result
}

// readComparisonInputs reads the two inputs of `kafkasim compare`. Inputs that are scenarios get
// the same seed and the same number of replications, so that they can be compared run by run.
func (s *session) readComparisonInputs(names []string, o *compareOptions) ([]comparisonInput, error) {
	sides := make([]comparisonInput, len(names))
	for i, name := range names {
		var err error
		if sides[i], err = s.readComparisonInput(name); err != nil {
			return nil, err
		}
	}
	sideOverrides := [][]string{o.overridesA, o.overridesB}
	if err := rejectOverridesOnResults(sides, sideOverrides, o); err != nil {
		return nil, err
	}
	for i := range sides {
		if sides[i].Set == nil {
			sides[i].Overrides = slices.Concat(o.overrides, sideOverrides[i])
		}
	}
	if _, err := s.parseComparisonInputs(sides); err != nil {
		return nil, err
	}
	o.alignSeedAndRunCount(sides)
	if _, err := s.parseComparisonInputs(sides); err != nil {
		return nil, err
	}
	specs, err := o.yearsToSimulate.applyToComparisonInputs(sides)
	if err != nil {
		return nil, err
	}
	for i := range sides { // Drop the added seed and run count overrides, or the report would list them as differences.
		if sides[i].spec != nil {
			sides[i].Overrides = sides[i].Overrides[len(sides[i].Overrides)-len(o.overrides)-len(sideOverrides[i]):]
		}
	}
	if err := checkModelSupport(specs, o.modelName); err != nil {
		return nil, err
	}
	storedModel := ""
	if i := slices.IndexFunc(sides, func(side comparisonInput) bool { return side.Set != nil }); i >= 0 {
		storedModel = sides[i].Set.Plane
	}
	s.chooseCommonModel(specs, storedModel, o)
	return sides, nil
}

// readComparisonInput reads the named input as a saved result if it is a JSON object with a "metrics" key, and
// as a scenario otherwise.
func (s *session) readComparisonInput(name string) (comparisonInput, error) {
	// Read without a size limit, because a result may be larger than any scenario.
	data, err := s.readInput(name, noSizeLimit)
	if errors.Is(err, fs.ErrNotExist) {
		t, err := s.readScenarioText(name)
		return comparisonInput{text: s.withAlertRules(t), Input: compare.Input{Source: name}}, err
	}
	if err != nil {
		return comparisonInput{}, fmt.Errorf("cannot read %s: %w", name, err)
	}
	in := compare.Input{Source: name}
	if !isResultJSON(data) {
		t := scenarioText{name: name, source: data, readFile: s.relativeFileReader(name)}
		if name == "-" {
			t = scenarioText{name: "stdin", source: data}
		}
		return comparisonInput{text: s.withAlertRules(t), Input: in}, nil
	}
	if len(s.alertRuleFiles) > 0 {
		return comparisonInput{},
			usageError(fmt.Errorf("--alerts cannot be applied to the saved result %s; pass its scenario, "+
				"or create the result with `kafkasim run --alerts`", name))
	}
	if in.Set, err = result.Read(bytes.NewReader(textfile.Normalize(data))); err != nil {
		return comparisonInput{}, usageError(fmt.Errorf("%s: %w", name, err))
	}
	return comparisonInput{Input: in}, nil
}

// rejectOverridesOnResults returns a usage error if a flag that modifies a scenario is applied to a
// saved result.
func rejectOverridesOnResults(sides []comparisonInput, sideOverrides [][]string, o *compareOptions) error {
	results := 0
	for i, letter := range []string{"a", "b"} {
		if sides[i].Set == nil {
			continue
		}
		results++
		if len(sideOverrides[i]) > 0 {
			return usageError(fmt.Errorf("--set-%s cannot change the saved result %s; pass its scenario instead",
				letter, sides[i].Source))
		}
	}
	if results == len(sides) && (len(o.overrides) > 0 || o.seed != nil || o.runCount > 0) {
		return usageError(errors.New("--set, --traffic, --seed and --runs apply only to scenarios, " +
			"but A and B are saved results; remove these flags or pass the scenarios"))
	}
	return nil
}

// parseComparisonInputs parses the inputs that are scenarios, with their overrides. If either
// scenario is invalid, it prints the problems of both and returns an error with exitInvalidInput.
func (s *session) parseComparisonInputs(sides []comparisonInput) ([]*scenario.Spec, error) {
	var toRun []*comparisonInput
	var texts []scenarioText
	for i := range sides {
		side := &sides[i]
		if side.Set != nil {
			continue
		}
		changes, err := parseOverrides(side.Overrides)
		if err != nil {
			return nil, err
		}
		side.text.overrides = changes
		toRun = append(toRun, side)
		texts = append(texts, side.text)
	}
	specs, err := s.parseScenarios(texts, scenarioText.parse)
	if err != nil {
		return nil, err
	}
	for i, side := range toRun {
		side.spec = specs[i]
		// Replace each override with its parsed form, which masks passwords.
		for k, o := range side.spec.Overrides[:len(side.Overrides)] {
			side.Overrides[k] = o.String()
		}
	}
	return specs, nil
}

// minCompareRuns is the default minimum number of replications for comparing scenarios. If all 12
// pairs of runs differ in the same direction, the p-value is 2⁻¹¹. That is significant at the 5%
// level even after correcting for a hundred compared metrics.
const minCompareRuns = 12

// alignSeedAndRunCount overrides the seed and the number of replications of the inputs that are
// scenarios, so that both inputs are comparable. The --seed and --runs flags take precedence,
// followed by the values of a saved result. Otherwise it uses the first input's seed and the larger
// replication count, at least minCompareRuns.
func (o *compareOptions) alignSeedAndRunCount(sides []comparisonInput) {
	var seed *uint64
	replications := 0
	fixed := false
	for i := range sides {
		sideSeed, n, ok := sides[i].seedAndRunCount()
		if !ok {
			continue
		}
		// A saved result takes precedence, because its seed and run count cannot be changed.
		isSaved := sides[i].Set != nil
		if seed == nil || isSaved {
			seed = &sideSeed
		}
		if isSaved {
			replications = n
			fixed = true
		} else if !fixed {
			replications = max(replications, n)
		}
	}
	if o.seed != nil {
		seed = o.seed
	}
	switch {
	case o.runCount > 0:
		replications = o.runCount
	case !fixed:
		replications = max(replications, minCompareRuns)
	}
	hasRunCount := func(in comparisonInput) bool { return in.Set != nil || !in.spec.MayAddRuns }
	mayAddRuns := o.runCount == 0 && !slices.ContainsFunc(sides, hasRunCount)
	for i := range sides {
		if side := &sides[i]; side.Set == nil {
			side.mayAddRuns = mayAddRuns
			// The user's overrides come last, so that they take precedence.
			side.Overrides = slices.Concat([]string{
				"seed=" + strconv.FormatUint(*seed, 10), "replications=" + strconv.Itoa(replications),
			}, side.Overrides)
		}
	}
}

// seedAndRunCount returns the input's seed and number of replications. It returns ok == false for a
// result measured on real Kafka, whose seed cannot be reused by a simulation.
func (in *comparisonInput) seedAndRunCount() (seed uint64, replications int, ok bool) {
	if in.Set == nil {
		return in.spec.Seed, in.spec.Replications, true
	}
	return in.Set.Seed, in.Set.Replications, in.Set.Origin == result.Simulated
}
