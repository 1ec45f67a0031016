package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/rewrite"
	"github.com/kafkasim/kafkasim/internal/formats/suggested"
	"github.com/kafkasim/kafkasim/internal/planning"
	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A planWorkload is the scenario that defines the load for `kafkasim plan`.
type planWorkload struct {
	scenarioText     scenarioText // unparsed scenario, including the --set overrides
	fileSource       []byte       // the scenario as written, with its comments
	spec             *scenario.Spec
	minLoadFactor    float64 // lowest expected write rate, as a fraction of the most likely rate
	maxLoadFactor    float64
	assumedLoadNote  string // note on the assumed load; "" if the scenario defines it
	hasGuessedRates  bool   // assumedLoadNote is about rates that the scenario marks as guesses
	hasAssumedGroups bool   // --groups replaced the scenario's consumers
	// overrides turn the scenario's file into spec. They include those that flags such as --in and --groups imply.
	overrides []scenario.Override
}

// readPlanWorkload reads the scenario that defines the load to plan for. If the scenario has no
// producer rates, --in gives the total rate of all its topics.
func (s *session) readPlanWorkload(
	name string,
	isFlagSet func(flag string) bool,
	o *planOptions,
) (*planWorkload, error) {
	texts, err := s.readScenarioTexts([]string{name}, o.overrides)
	if err != nil {
		return nil, err
	}
	s.skipSuggestions(&texts[0])
	w := &planWorkload{scenarioText: texts[0], fileSource: texts[0].source, minLoadFactor: 1, maxLoadFactor: 1}
	blanks := plan.ZeroRateOverrides(string(w.scenarioText.source))
	w.scenarioText.overrides = slices.Concat(blanks, w.scenarioText.overrides)
	if err := w.parse(s); err != nil {
		return nil, err
	}
	if err := w.checkWorkloadFlags(isFlagSet, o); err != nil {
		return nil, usageError(err)
	}
	replacesGroups := capacity.HasGuessedConsumers(w.spec)
	switch hasLoad := plan.HasTraffic(w.spec); {
	case (!hasLoad || isFlagSet("in")) && len(w.spec.Topics) > 0 && len(w.spec.Clusters) == 1:
		if err := w.assignTopicRates(isFlagSet("in"), o); err != nil {
			return nil, err
		}
	case len(blanks) > 0:
		w.assumedLoadNote = "rates marked fill-in count as 0; set them with --set"
	case slices.ContainsFunc(planning.GuessedRates(w.spec), func(g scenario.Guess) bool {
		return !g.IsShareOfKnownTraffic()
	}):
		w.hasGuessedRates = true
		w.assumedLoadNote = "the produce rate is a guess; set it with --in, as in --in 50MB/s, " +
			"or edit the scenario and delete the guess mark"
	}
	if err := w.parse(s); err != nil {
		return nil, err
	}
	w.hasAssumedGroups = isFlagSet("groups") && replacesGroups
	if w.hasAssumedGroups {
		if err := w.assignGroups(s, o); err != nil {
			return nil, err
		}
	}
	if o.findsCeiling && len(o.objectives) > 0 {
		if err := w.addObjectives(s, o.objectives); err != nil {
			return nil, err
		}
	}
	w.overrides = w.scenarioText.overrides
	return w, w.writeOverridesIntoSource()
}

// skipSuggestions removes the lines that `kafkasim init` has suggested, unless --set refers to an entry of their lists.
func (s *session) skipSuggestions(t *scenarioText) {
	source, count := suggested.Remove(t.source)
	if count == 0 || slices.ContainsFunc(t.overrides, func(o scenario.Override) bool {
		return strings.HasPrefix(o.Path, "objectives.") || strings.HasPrefix(o.Path, "faults.")
	}) {
		return
	}
	t.source = source
	s.logWrapped("", fmt.Sprintf("Skipping the lines marked %q. To plan for one, delete its mark.", suggested.Mark))
}

// checkWorkloadFlags rejects flags that contradict the scenario. --in and --groups may replace guesses.
func (w *planWorkload) checkWorkloadFlags(isFlagSet func(flag string) bool, o *planOptions) error {
	for _, flag := range []string{"swing", "groups", "retention", "copies", "objective", "autoscale"} {
		isAllowed := (flag == "groups" && capacity.HasGuessedConsumers(w.spec)) ||
			(flag == "objective" && o.findsCeiling)
		if isFlagSet(flag) && !isAllowed {
			return fmt.Errorf(
				"--%s cannot be combined with a scenario, which already defines it; edit the scenario or use --set",
				flag,
			)
		}
	}
	if isFlagSet("survive") && o.findsCeiling && o.failureToSurvive != "nothing" {
		return errors.New("--ceiling does not use --survive; add the fault to the scenario, " +
			"with an objective that must hold during it")
	}
	if isFlagSet("in") && plan.HasTraffic(w.spec) && len(planning.GuessedRates(w.spec)) < len(w.spec.Producers) {
		if len(w.spec.Producers) > 1 {
			return fmt.Errorf("--in cannot be combined with a scenario that has its own rates; "+
				"set each producer's share, as in --set producers.%s.rate=RATE", w.spec.Producers[0].Name)
		}
		return fmt.Errorf(
			"--in cannot be combined with a scenario that has its own rates; use --set producers.%s.rate=%s",
			w.spec.Producers[0].Name, o.ingressRate,
		)
	}
	return nil
}

// assignGroups replaces the scenario's consumers with those of --groups and --member.
func (w *planWorkload) assignGroups(s *session, o *planOptions) error {
	if o.consumerGroupCount < 0 || o.consumerGroupCount > 100 {
		return usageError(fmt.Errorf("--groups: %d is out of range; use 0 to 100", o.consumerGroupCount))
	}
	withoutGroups := *w.spec
	withoutGroups.Groups = nil
	q, err := o.planRequestFromSpec(&withoutGroups)
	if err != nil {
		return usageError(err)
	}
	w.scenarioText.overrides = append(w.scenarioText.overrides,
		plan.GroupsOverride(w.spec, q.Demand, o.consumerGroupCount))
	return w.parse(s)
}

func (w *planWorkload) parse(s *session) error {
	specs, err := s.parseScenarios([]scenarioText{w.scenarioText}, scenarioText.parse)
	if err == nil {
		w.spec = specs[0]
	}
	return err
}

// assignTopicRates distributes the total rate over the topics in proportion to their partition counts.
// The total comes from --in, or else is assumed.
func (w *planWorkload) assignTopicRates(hasRateFlag bool, o *planOptions) error {
	recordSize, err := quantity.ParseSize(o.recordSize)
	if err != nil {
		return usageError(fmt.Errorf("--record: %w", err))
	}
	var likely unit.ByteRate
	if hasRateFlag {
		low, middle, high, err := parseRateRange(o.ingressRate, recordSize)
		if err != nil {
			return usageError(fmt.Errorf("--in: %w", err))
		}
		likely = middle
		w.minLoadFactor = float64(low / middle)
		w.maxLoadFactor = float64(high / middle)
	} else {
		likely, w.assumedLoadNote = planning.AssumeRate(w.spec)
	}
	w.scenarioText.overrides = append(w.scenarioText.overrides, plan.RateOverrides(w.spec, likely, recordSize)...)
	return nil
}

// writeOverridesIntoSource writes the overrides into the scenario's source text, from which the
// planned scenario is generated. Those whose target is not in the text, such as an imported topic,
// remain overrides. It returns an error if the result yields a different spec.
func (w *planWorkload) writeOverridesIntoSource() error {
	if len(w.scenarioText.overrides) == 0 {
		return nil
	}
	all := w.scenarioText.overrides
	source, skipped := rewrite.SetInPlace(string(w.scenarioText.source), all)
	w.scenarioText.source = []byte(source)
	w.scenarioText.overrides = skipped
	spec, problems := w.scenarioText.parse()
	if len(problems) > 0 || spec.SHA256 != w.spec.SHA256 {
		return usageError(fmt.Errorf("%s cannot be applied to the planned scenario; make this change in %s",
			formatOverrideFlags(all), w.scenarioText.name))
	}
	spec.Guesses = w.spec.Guesses // Rewritten sections have lost their comments.
	w.spec = spec
	return nil
}

// formatOverrideFlags formats overrides as --set flags, quoted for a shell.
func formatOverrideFlags(overrides []scenario.Override) string {
	flags := make([]string, len(overrides))
	for i, o := range overrides {
		flags[i] = "--set " + result.ShellQuote(o.String())
	}
	return strings.Join(flags, " ")
}
