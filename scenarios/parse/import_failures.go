package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// failures reads those of a trace.
func (s *resolver) failures(f *fileFault, rule scenario.FaultRule, cluster int) []scenario.Failure {
	if !f.file.known || f.process.is != scenario.TracedFaults || len(rule.RandomUnits) == 0 {
		return nil
	}
	if s.read == nil {
		s.unsupported(f.file.node, "failures from a file where files cannot be read; give each a time with at")
		return nil
	}
	source, err := s.read(f.file.is)
	if err != nil {
		s.problem(f.file.node.at, "file: %v", err)
		return nil
	}
	failures, begins, err := s.parseFailures(source, f.kind.is, rule, cluster)
	if err != nil {
		s.problem(f.file.node.at, "file: %s, %v", f.file.is, err)
	}
	if begins != "" {
		s.doubt(f.file.node.at, "%s: its times are of a clock, and the run is taken to begin at %s; write what has passed since its start, as in 3 h, for another", f.file.is, begins)
	}
	return failures
}

// parseFailures reads a time and a target a line, in any order. Where the times are of a clock
// and no trace says when the run begins, it begins at the midnight before the first of them.
func (s *resolver) parseFailures(source []byte, kind scenario.FaultKind, rule scenario.FaultRule, cluster int) (failures []scenario.Failure, begins string, err error) {
	events, err := timeseries.ReadEvents(source)
	if err != nil {
		return nil, "", err
	}
	if len(events) > maxRandomFaults {
		return nil, "", fmt.Errorf("line %d: more than %s failures; leave some out", events[maxRandomFaults].Line, quantity.FormatInt(maxRandomFaults))
	}
	if len(events) == 0 {
		return nil, "", errors.New("no failure in it; write a time and a target a line, as in 3 h, broker 2")
	}
	start, begins := s.startOf(events)
	for i := range events {
		e := &events[i]
		at := e.At
		if e.Shows != nil {
			at = since(start, *e.Shows)
		}
		if at < 0 {
			return nil, "", fmt.Errorf("line %d: the time %s is before the start; write the time since then, as in 3 h", e.Line, quantity.Quote(e.Time))
		}
		target, err := s.failureTarget(e.Cells, kind, rule, cluster)
		if err != nil {
			return nil, "", fmt.Errorf("line %d: %w", e.Line, err)
		}
		failures = append(failures, scenario.Failure{At: at, Target: target})
	}
	slices.SortStableFunc(failures, func(a, b scenario.Failure) int { return int(a.At - b.At) })
	return failures, begins, nil
}

// startOf is what the clock shows when the run begins. begins says it in words where that is
// taken from the failures alone.
func (s *resolver) startOf(events []timeseries.Event) (start timeseries.Moment, begins string) {
	if events[0].Shows == nil {
		return start, ""
	}
	if known, err := timeseries.ParseMoment(s.spec.Begins()); err == nil && (known.Date != 0 || events[0].Shows.Date == 0) {
		return known, ""
	}
	start = *events[0].Shows
	for _, e := range events {
		if e.Shows.Date < start.Date {
			start = *e.Shows
		}
	}
	start.OfDay = 0
	return start, strings.TrimSuffix(start.String(), ":00")
}

// since is how long after another moment one is, on the same clock or, where both zones are
// known, by the sun.
func since(start, m timeseries.Moment) time.Duration {
	passed := m.Date + m.OfDay - start.Date - start.OfDay
	if m.Date == 0 {
		passed = m.OfDay - start.OfDay
	}
	if start.Zoned && m.Zoned {
		passed -= m.Ahead - start.Ahead
	}
	return passed
}

// failureTarget finds the target among the cells beside a time, which may also have a reason.
func (s *resolver) failureTarget(cells []string, kind scenario.FaultKind, rule scenario.FaultRule, cluster int) (scenario.Target, error) {
	var first error
	for _, cell := range cells {
		target, err := s.target(cell, cluster)
		if err == nil && !slices.Contains(rule.Targets, target.Kind) {
			err = fmt.Errorf("cannot be hit by %s; it hits one of %s", faultKindWithArticle(kind), listKinds(rule.Targets))
		}
		if err == nil {
			return target, nil
		}
		if first == nil {
			first = fmt.Errorf("the target %s %w", quantity.Quote(cell), err)
		}
	}
	if first == nil {
		first = errors.New("there is no target beside the time; write both, as in 3 h, broker 2")
	}
	return scenario.Target{}, first
}
