package plan

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Workload is the scenario that defines the load to plan for.
type Workload struct {
	Source Source // with the overrides written into its text, as far as that is possible
	Spec   *scenario.Spec
	// Overrides turn the scenario's file into Spec. They include those that flags such as --in and --groups imply.
	Overrides []scenario.Override

	fileText         []byte // as written, with its comments
	flags            *Flags
	minLoadFactor    float64 // lowest expected write rate, as a fraction of the most likely rate
	maxLoadFactor    float64
	assumedLoadNote  string // note on the assumed load; "" if the scenario defines it
	hasGuessedRates  bool   // assumedLoadNote is about rates that the scenario marks as guesses
	hasAssumedGroups bool   // --groups replaced the scenario's consumers
}

// NewWorkload applies the flags to a scenario. If the scenario has no producer rates, --in gives the total rate of all
// its topics. An error is an *InvalidScenarioError, or else about a flag.
func NewWorkload(source Source, f *Flags) (*Workload, error) {
	w := &Workload{Source: source, fileText: source.Text, flags: f, minLoadFactor: 1, maxLoadFactor: 1}
	blanks := sizing.ZeroRateOverrides(string(w.Source.Text))
	w.Source.Overrides = slices.Concat(blanks, w.Source.Overrides)
	if err := w.parse(); err != nil {
		return nil, err
	}
	if err := w.checkWorkloadFlags(); err != nil {
		return nil, err
	}
	replacesGroups := planpage.HasGuessedConsumers(w.Spec)
	switch hasLoad := sizing.HasTraffic(w.Spec); {
	case (!hasLoad || f.IsSet("in")) && len(w.Spec.Topics) > 0 && len(w.Spec.Clusters) == 1:
		if err := w.assignTopicRates(); err != nil {
			return nil, err
		}
	case len(blanks) > 0:
		w.assumedLoadNote = "rates marked fill-in count as 0; set them with --set"
	case slices.ContainsFunc(guessedRates(w.Spec), func(g scenario.Guess) bool {
		return !g.IsShareOfKnownTraffic
	}):
		w.hasGuessedRates = true
		w.assumedLoadNote = "the produce rate is a guess; set it with --in, as in --in 50MB/s, " +
			"or edit the scenario and delete the guess mark"
	}
	if err := w.parse(); err != nil {
		return nil, err
	}
	w.hasAssumedGroups = f.IsSet("groups") && replacesGroups
	if w.hasAssumedGroups {
		if err := w.assignGroups(); err != nil {
			return nil, err
		}
	}
	if f.FindsCeiling && len(f.Objectives) > 0 {
		if err := w.addObjectives(f.Objectives); err != nil {
			return nil, err
		}
	}
	w.Overrides = w.Source.Overrides
	return w, w.writeOverridesIntoSource()
}

// NewProvider returns a Provider without a catalogue for the workload.
func (w *Workload) NewProvider() (*Provider, error) {
	q, err := w.flags.requestFor(w.Spec)
	if err != nil {
		return nil, err
	}
	q.LowLoadFactor = w.minLoadFactor
	q.HighLoadFactor = w.maxLoadFactor

	p := new(Provider)
	p.Request = q
	p.LoadAssumption = w.assumedLoadNote
	p.setWorkload(w)
	return p, nil
}

func (w *Workload) parse() (err error) {
	w.Spec, err = w.Source.ParseWith()
	return err
}

// checkWorkloadFlags rejects flags that contradict the scenario. --in and --groups may replace guesses.
func (w *Workload) checkWorkloadFlags() error {
	f := w.flags
	for _, flag := range []string{"swing", "groups", "retention", "copies", "objective", "autoscale"} {
		isAllowed := (flag == "groups" && planpage.HasGuessedConsumers(w.Spec)) ||
			(flag == "objective" && f.FindsCeiling)
		if f.IsSet(flag) && !isAllowed {
			return fmt.Errorf(
				"--%s cannot be combined with a scenario, which already defines it; edit the scenario or use --set",
				flag,
			)
		}
	}
	if f.IsSet("survive") && f.FindsCeiling && f.FailureToSurvive != "nothing" {
		return errors.New("--ceiling does not use --survive; add the fault to the scenario, " +
			"with an objective that must hold during it")
	}
	if f.IsSet("in") && sizing.HasTraffic(w.Spec) && len(guessedRates(w.Spec)) < len(w.Spec.Producers) {
		if len(w.Spec.Producers) > 1 {
			return fmt.Errorf("--in cannot be combined with a scenario that has its own rates; "+
				"set each producer's share, as in --set producers.%s.rate=RATE", w.Spec.Producers[0].Name)
		}
		return fmt.Errorf(
			"--in cannot be combined with a scenario that has its own rates; use --set producers.%s.rate=%s",
			w.Spec.Producers[0].Name, f.IngressRate,
		)
	}
	return nil
}

// assignGroups replaces the scenario's consumers with those of --groups and --member.
func (w *Workload) assignGroups() error {
	f := w.flags
	if f.ConsumerGroupCount < 0 || f.ConsumerGroupCount > 100 {
		return fmt.Errorf("--groups: %d is out of range; use 0 to 100", f.ConsumerGroupCount)
	}
	withoutGroups := *w.Spec
	withoutGroups.Groups = nil
	q, err := f.requestFor(&withoutGroups)
	if err != nil {
		return err
	}
	w.Source.Overrides = append(w.Source.Overrides,
		sizing.GroupsOverride(w.Spec, q.Demand, f.ConsumerGroupCount))
	return w.parse()
}

// assignTopicRates distributes the total rate over the topics in proportion to their partition counts.
// The total comes from --in, or else is assumed.
func (w *Workload) assignTopicRates() error {
	f := w.flags
	recordSize, err := quantity.ParseSize(f.RecordSize)
	if err != nil {
		return fmt.Errorf("--record: %w", err)
	}
	var likely unit.ByteRate
	if f.IsSet("in") {
		low, middle, high, err := parseRateRange(f.IngressRate, recordSize)
		if err != nil {
			return fmt.Errorf("--in: %w", err)
		}
		likely = middle
		w.minLoadFactor = float64(low / middle)
		w.maxLoadFactor = float64(high / middle)
	} else {
		likely, w.assumedLoadNote = assumeRate(w.Spec)
	}
	w.Source.Overrides = append(w.Source.Overrides, sizing.RateOverrides(w.Spec, likely, recordSize)...)
	return nil
}

func (w *Workload) addObjectives(added []string) error {
	quoted := lists.Map(w.Spec.Objectives, func(o scenario.Objective) string { return strconv.Quote(o.Expression) })
	quoted = append(quoted, lists.Map(added, strconv.Quote)...)
	w.Source.Overrides = append(w.Source.Overrides, scenario.Override{
		Path: "objectives", Value: "[" + strings.Join(quoted, ", ") + "]",
	})
	return w.parse()
}

// writeOverridesIntoSource writes the overrides into the scenario's source text, from which the
// planned scenario is generated. Those whose target is not in the text, such as an imported topic,
// remain overrides. It returns an error if the result yields a different spec.
func (w *Workload) writeOverridesIntoSource() error {
	if len(w.Source.Overrides) == 0 {
		return nil
	}
	all := w.Source.Overrides
	source, skipped := rewrite.SetInPlace(string(w.Source.Text), all)
	w.Source.Text = []byte(source)
	w.Source.Overrides = skipped
	spec, err := w.Source.ParseWith()
	if err != nil || spec.SHA256 != w.Spec.SHA256 {
		return fmt.Errorf("%s cannot be applied to the planned scenario; make this change in %s",
			FormatOverrideFlags(all), w.Source.Name)
	}
	spec.Guesses = w.Spec.Guesses // Rewritten sections have lost their comments.
	w.Spec = spec
	return nil
}

// FormatOverrideFlags formats overrides as --set flags, quoted for a shell.
func FormatOverrideFlags(overrides []scenario.Override) string {
	flags := make([]string, len(overrides))
	for i, o := range overrides {
		flags[i] = "--set " + result.ShellQuote(o.String())
	}
	return strings.Join(flags, " ")
}

// defaultTopicRate is the write rate assumed for a topic whose rate is unknown.
const defaultTopicRate = 1000 * unit.ByteRate(unit.KiB)

// assumeRate returns the total write rate for a scenario that has none, and a note on that assumption.
func assumeRate(spec *scenario.Spec) (total unit.ByteRate, note string) {
	topics := len(spec.Topics)
	total = defaultTopicRate * unit.ByteRate(topics)
	return total, fmt.Sprintf("the scenario has no produce rate, so %s is assumed for %s; "+
		"set the actual rate with --in, as in --in 50MB/s",
		format.ByteRate(float64(total), 3), format.Count(topics, "topic"))
}

func guessedRates(spec *scenario.Spec) []scenario.Guess {
	return slices.DeleteFunc(slices.Clone(spec.Guesses), func(g scenario.Guess) bool {
		isGuessedCurve := strings.HasSuffix(g.Path, ".rate.peak") &&
			!g.IsShareOfKnownTraffic
		return g.Key() != "rate" && !isGuessedCurve
	})
}
