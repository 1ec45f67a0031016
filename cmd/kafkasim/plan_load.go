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

// A planLoad is the scenario that a plan takes its load from.
type planLoad struct {
	file    text // with all that --set changes written into it
	spec    *scenario.Spec
	low     float64 // the range of the load, as shares of the likely one
	high    float64
	assumed string // of the load; "": the scenario says it
}

// loadFrom reads the scenario that a plan takes its load from. One that describes a cluster may have no rates: then
// --in says what all of its topics get together.
func (s *session) loadFrom(name string, given func(flag string) bool, o *planOptions) (*planLoad, error) {
	texts, err := s.texts([]string{name}, o.set)
	if err != nil {
		return nil, err
	}
	l := &planLoad{file: texts[0], low: 1, high: 1}
	blanks := plan.Blanks(string(l.file.source))
	l.file.changes = slices.Concat(blanks, l.file.changes)
	if err := l.parse(s); err != nil {
		return nil, err
	}
	switch loaded := plan.Loaded(l.spec); {
	case loaded && given("in"):
		return nil, usage(fmt.Errorf("--in: the scenario says it; --set producers.%s.rate=%s changes it", l.spec.Producers[0].Name, o.in))
	case !loaded && len(l.spec.Topics) > 0 && len(l.spec.Clusters) == 1:
		if err := l.fill(given("in"), o); err != nil {
			return nil, err
		}
		if err := l.parse(s); err != nil {
			return nil, err
		}
	case len(blanks) > 0:
		l.assumed = "what is marked fill-in counts as nothing, unless --set gives it a rate"
	}
	return l, l.settle(o.set)
}

func (l *planLoad) parse(s *session) error {
	specs, err := s.parseAll([]text{l.file}, text.parse)
	if err == nil {
		l.spec = specs[0]
	}
	return err
}

// fill gives the topics a load, each by its partitions.
func (l *planLoad) fill(given bool, o *planOptions) error {
	record, err := quantity.ParseSize(o.record)
	if err != nil {
		return usage(fmt.Errorf("--record: %w", err))
	}
	topics := len(l.spec.Topics)
	likely := usualTopic * unit.ByteRate(topics)
	if given {
		low, middle, high, err := parseRange(o.in, record)
		if err != nil {
			return usage(fmt.Errorf("--in: %w", err))
		}
		likely, l.low, l.high = middle, float64(low/middle), float64(high/middle)
	} else {
		l.assumed = fmt.Sprintf("the scenario does not say how much is written: %s are assumed for %s; --in 50MB/s says how much it is",
			result.Quantity(float64(likely), "bytes/s"), result.Counted(topics, "topic"))
	}
	l.file.changes = append(l.file.changes, plan.Rates(l.spec, likely, record)...)
	return nil
}

// usualTopic is what a topic is taken to get of which nobody knows: as much as in the scenarios that `init` writes.
const usualTopic = 1000 * unit.ByteRate(unit.KiB)

// settle writes all changes into the text, from which the planned scenario is made.
func (l *planLoad) settle(set []string) error {
	if len(l.file.changes) == 0 {
		return nil
	}
	l.file.source, l.file.changes = []byte(plan.Set(string(l.file.source), l.file.changes)), nil
	spec, problems := l.file.parse()
	if len(problems) > 0 || spec.SHA256 != l.spec.SHA256 {
		return usage(fmt.Errorf("--set %s: a planned scenario cannot have that; write it into %s", strings.Join(set, " --set "), l.file.name))
	}
	l.spec = spec
	return nil
}
