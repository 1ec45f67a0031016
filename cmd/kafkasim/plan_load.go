package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/plan"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A planLoad is the scenario that defines the load for `kafkasim plan`.
type planLoad struct {
	input      scenarioText // includes the --set overrides
	spec       *scenario.Spec
	lowFactor  float64 // lower bound of the load, as a fraction of the likely load
	highFactor float64
	assumption string // note on the assumed load; "" if the scenario defines it
}

// readPlanLoad reads the scenario that defines the load to plan for. If the scenario has no
// producer rates, --in gives the total rate of all its topics.
func (s *session) readPlanLoad(name string, isFlagSet func(flag string) bool, o *planOptions) (*planLoad, error) {
	texts, err := s.readScenarioTexts([]string{name}, o.overrides)
	if err != nil {
		return nil, err
	}
	l := &planLoad{input: texts[0], lowFactor: 1, highFactor: 1}
	blanks := plan.ZeroRateOverrides(string(l.input.source))
	l.input.overrides = slices.Concat(blanks, l.input.overrides)
	if err := l.parse(s); err != nil {
		return nil, err
	}
	switch hasLoad := plan.HasTraffic(l.spec); {
	case hasLoad && isFlagSet("in"):
		return nil, usageError(fmt.Errorf("--in: the scenario says it; --set producers.%s.rate=%s changes it", l.spec.Producers[0].Name, o.ingressRate))
	case !hasLoad && len(l.spec.Topics) > 0 && len(l.spec.Clusters) == 1:
		if err := l.assignRates(isFlagSet("in"), o); err != nil {
			return nil, err
		}
		if err := l.parse(s); err != nil {
			return nil, err
		}
	case len(blanks) > 0:
		l.assumption = "what is marked fill-in counts as nothing, unless --set gives it a rate"
	}
	return l, l.inlineOverrides(o.overrides)
}

func (l *planLoad) parse(s *session) error {
	specs, err := s.parseAll([]scenarioText{l.input}, scenarioText.parse)
	if err == nil {
		l.spec = specs[0]
	}
	return err
}

// assignRates distributes the total rate over the topics in proportion to their partition counts.
// The total comes from --in, or else is defaultTopicRate per topic.
func (l *planLoad) assignRates(hasRateFlag bool, o *planOptions) error {
	recordSize, err := quantity.ParseSize(o.recordSize)
	if err != nil {
		return usageError(fmt.Errorf("--record: %w", err))
	}
	topics := len(l.spec.Topics)
	likely := defaultTopicRate * unit.ByteRate(topics)
	if hasRateFlag {
		low, middle, high, err := parseRateRange(o.ingressRate, recordSize)
		if err != nil {
			return usageError(fmt.Errorf("--in: %w", err))
		}
		likely, l.lowFactor, l.highFactor = middle, float64(low/middle), float64(high/middle)
	} else {
		l.assumption = fmt.Sprintf("the scenario does not say how much is written: %s are assumed for %s; --in 50MB/s says how much it is",
			result.FormatQuantity(float64(likely), "bytes/s"), result.Plural(topics, "topic"))
	}
	l.input.overrides = append(l.input.overrides, plan.RateOverrides(l.spec, likely, recordSize)...)
	return nil
}

// defaultTopicRate is the write rate assumed for a topic whose rate is unknown. It matches the
// scenarios that `kafkasim init` writes.
const defaultTopicRate = 1000 * unit.ByteRate(unit.KiB)

// inlineOverrides writes all overrides into the scenario's source text, from which the planned
// scenario is generated. It returns an error if the rewritten text yields a different spec.
func (l *planLoad) inlineOverrides(set []string) error {
	if len(l.input.overrides) == 0 {
		return nil
	}
	l.input.source, l.input.overrides = []byte(plan.ApplyOverrides(string(l.input.source), l.input.overrides)), nil
	spec, problems := l.input.parse()
	if len(problems) > 0 || spec.SHA256 != l.spec.SHA256 {
		return usageError(fmt.Errorf("--set %s: a planned scenario cannot have that; write it into %s", strings.Join(set, " --set "), l.input.name))
	}
	l.spec = spec
	return nil
}
