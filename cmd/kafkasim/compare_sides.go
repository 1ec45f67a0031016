package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/compare"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// A compareSide is one of the two inputs of a comparison: a saved result or a scenario to simulate.
type compareSide struct {
	compare.Input
	text          scenarioText   // set only for a scenario
	spec          *scenario.Spec // nil for a saved result
	progressLabel string         // name shown in progress output; "" for the scenario's name
}

// readSides reads A and B. Sides that are scenarios get the same seed and the same number of
// replications, so that they can be compared run by run.
func (s *session) readSides(names []string, o *compareOptions) ([]compareSide, error) {
	sides := make([]compareSide, len(names))
	for i, name := range names {
		var err error
		if sides[i], err = s.readSide(name); err != nil {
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
	if _, err := s.parseSides(sides); err != nil {
		return nil, err
	}
	o.alignSeedAndRuns(sides)
	if _, err := s.parseSides(sides); err != nil {
		return nil, err
	}
	specs, err := o.years.applyToSides(sides)
	if err != nil {
		return nil, err
	}
	for i := range sides { // do not list the shared seed and run count as differences
		if sides[i].spec != nil {
			sides[i].Overrides = sides[i].Overrides[len(sides[i].Overrides)-len(o.overrides)-len(sideOverrides[i]):]
		}
	}
	return sides, checkModelSupport(specs, o.model)
}

// readSide reads the named input as a saved result if it is a JSON object with a "metrics" key, and
// as a scenario otherwise.
func (s *session) readSide(name string) (compareSide, error) {
	data, err := s.readInput(name, noSizeLimit) // a result may exceed the size limit for scenarios
	if errors.Is(err, fs.ErrNotExist) {
		t, err := s.readScenarioText(name)
		return compareSide{text: s.withAlertRules(t), Input: compare.Input{Source: name}}, err
	}
	if err != nil {
		return compareSide{}, fmt.Errorf("cannot read %s: %w", name, err)
	}
	in := compare.Input{Source: name}
	if !isResult(data) {
		t := scenarioText{name: name, source: data, readFile: s.relativeFileReader(name)}
		if name == "-" {
			t = scenarioText{name: "stdin", source: data}
		}
		return compareSide{text: s.withAlertRules(t), Input: in}, nil
	}
	if len(s.alertRuleFiles) > 0 {
		return compareSide{}, usageError(fmt.Errorf("--alerts: %s is a result, which has no scrapes any more; give its scenario, or write it with `kafkasim run --alerts`", name))
	}
	if in.Set, err = result.Read(bytes.NewReader(yamltree.NormalizeText(data))); err != nil {
		return compareSide{}, usageError(fmt.Errorf("%s: %w", name, err))
	}
	return compareSide{Input: in}, nil
}

// rejectOverridesOnResults returns a usage error if a flag that modifies a scenario is applied to a
// saved result.
func rejectOverridesOnResults(sides []compareSide, sideOverrides [][]string, o *compareOptions) error {
	results := 0
	for i, letter := range []string{"a", "b"} {
		if sides[i].Set == nil {
			continue
		}
		results++
		if len(sideOverrides[i]) > 0 {
			return usageError(fmt.Errorf("--set-%s: %s is a result, which nothing can change; give its scenario", letter, sides[i].Source))
		}
	}
	if results == len(sides) && (len(o.overrides) > 0 || o.seed != nil || o.replications > 0) {
		return usageError(errors.New("--set, --seed and --runs are for scenarios; A and B are results, which nothing can change"))
	}
	return nil
}

// parseSides parses the sides that are scenarios, with their overrides. If either is invalid, it
// prints the problems of both and returns an error with exitInvalid.
func (s *session) parseSides(sides []compareSide) ([]*scenario.Spec, error) {
	var toRun []*compareSide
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
		toRun, texts = append(toRun, side), append(texts, side.text)
	}
	specs, err := s.parseAll(texts, scenarioText.parse)
	if err != nil {
		return nil, err
	}
	for i, side := range toRun {
		side.spec = specs[i]
		for k, o := range side.spec.Overrides[:len(side.Overrides)] { // the parsed overrides mask passwords
			side.Overrides[k] = o.String()
		}
	}
	return specs, nil
}

// minCompareRuns is the default minimum number of replications for comparing scenarios. If all 12
// pairs of runs differ in the same direction, the p-value is 2⁻¹¹, which is significant at the 5%
// level even among a hundred rows.
const minCompareRuns = 12

// alignSeedAndRuns adds seed and replication overrides to the sides that are scenarios, so that
// both sides are comparable. The flags take precedence, followed by the values of a saved result.
// Otherwise it uses the seed of A and the larger replication count, at least minCompareRuns.
func (o *compareOptions) alignSeedAndRuns(sides []compareSide) {
	var seed *uint64
	replications, fixed := 0, false
	for i := range sides {
		sideSeed, n, ok := sides[i].seedAndRuns()
		if !ok {
			continue
		}
		isSaved := sides[i].Set != nil // a saved result's seed and run count are fixed
		if seed == nil || isSaved {
			seed = &sideSeed
		}
		if isSaved {
			replications, fixed = n, true
		} else if !fixed {
			replications = max(replications, n)
		}
	}
	if o.seed != nil {
		seed = o.seed
	}
	switch {
	case o.replications > 0:
		replications = o.replications
	case !fixed:
		replications = max(replications, minCompareRuns)
	}
	for i := range sides {
		if side := &sides[i]; side.Set == nil {
			// The user's overrides come last, so that they take precedence.
			side.Overrides = slices.Concat([]string{
				"seed=" + strconv.FormatUint(*seed, 10), "replications=" + strconv.Itoa(replications),
			}, side.Overrides)
		}
	}
}

// seedAndRuns returns the side's seed and number of replications. It returns ok == false for a
// result measured on real Kafka, which has no seed to share.
func (s *compareSide) seedAndRuns() (seed uint64, replications int, ok bool) {
	if s.Set == nil {
		return s.spec.Seed, s.spec.Replications, true
	}
	return s.Set.Seed, s.Set.Replications, s.Set.Origin == result.Simulated
}
