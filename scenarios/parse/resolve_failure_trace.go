package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// importFailureTrace reads the recorded failures that a fault with "process: trace" replays. They
// come from the CSV file named by the fault's file: key.
func (s *resolver) importFailureTrace(f *rawFault, rule scenario.FaultSyntax, cluster int) []scenario.TracedFailure {
	if !f.traceFile.valid || f.failureDistribution.val != scenario.TraceFileFaults ||
		len(rule.AllowedFailureUnits) == 0 {
		return nil
	}
	if s.readFile == nil {
		s.markUnsupported(f.traceFile.node,
			"a failure trace without access to files; list each failure as a fault with at")
		return nil
	}
	source, err := s.readFile(f.traceFile.val)
	if err != nil {
		s.errorf(f.traceFile.node.Position, "file: %v", err)
		return nil
	}
	if f.kind.val == scenario.NetworkPartition {
		rule.AllowedTargets = []scenario.TargetKind{scenario.TargetBroker}
	}
	failures, assumedStart, err := s.parseFailureTrace(source, f.kind.val, rule, cluster)
	if err != nil {
		s.errorf(f.traceFile.node.Position, "file: %s, %v", f.traceFile.val, err)
	}
	if assumedStart != "" {
		s.warnCaveat(diag.TraceStartAssumed, f.traceFile.node.Position,
			"%s contains clock times, so the run is assumed to start at %s; for a different start, "+
				"use times since the start of the run, such as 3 h", f.traceFile.val, assumedStart)
	}
	return failures
}

// parseFailureTrace parses a CSV file of recorded failures, each with a time and a target, and
// sorts them by time. Wall-clock times are converted to the time since the start of the run. If no
// rate trace defines that start, it is midnight before the first failure.
func (s *resolver) parseFailureTrace(
	source []byte,
	kind scenario.FaultKind,
	rule scenario.FaultSyntax,
	cluster int,
) (failures []scenario.TracedFailure, assumedStart string, err error) {
	events, err := timeseries.ReadEvents(source)
	if err != nil {
		return nil, "", err
	}
	if len(events) > maxRandomFaults {
		return nil, "", fmt.Errorf("line %d: more than %s failures; remove some",
			events[maxRandomFaults].LineNumber, format.Int(maxRandomFaults))
	}
	if len(events) == 0 {
		return nil, "",
			errors.New("it contains no failures; put a time and a target on each line, such as 3 h, broker 2")
	}
	start, assumedStart := s.traceStartTime(events)
	for i := range events {
		e := &events[i]
		at := e.At
		if e.WallClock != nil {
			at = elapsedBetween(start, *e.WallClock)
		}
		if at < 0 {
			return nil, "",
				fmt.Errorf("line %d: the time %s is before the start of the run; write the time since the start, "+
					"such as 3 h", e.LineNumber, quantity.Quote(e.TimeText))
		}
		target, err := s.failureTargetFromRow(e.OtherCells, kind, rule, cluster)
		if err != nil {
			return nil, "", fmt.Errorf("line %d: %w", e.LineNumber, err)
		}
		failures = append(failures, scenario.TracedFailure{At: at, Target: target})
	}
	slices.SortStableFunc(failures, func(a, b scenario.TracedFailure) int { return int(a.At - b.At) })
	return failures, assumedStart, nil
}

// traceStartTime returns the wall-clock time at which the run starts. If the time had to be derived
// from the failures alone, assumedStart holds it as text for a warning.
func (s *resolver) traceStartTime(events []timeseries.Event) (start timeseries.ClockTime, assumedStart string) {
	if events[0].WallClock == nil {
		return start, ""
	}
	if known, err := timeseries.ParseClockTime(s.spec.StartClockTime()); err == nil &&
		(known.Date != 0 || events[0].WallClock.Date == 0) {
		return known, ""
	}
	start = *events[0].WallClock
	for _, e := range events {
		if e.WallClock.Date < start.Date {
			start = *e.WallClock
		}
	}
	start.TimeOfDay = 0
	return start, strings.TrimSuffix(start.String(), ":00")
}

// elapsedBetween returns the time from start to m. It corrects for the difference in UTC offsets if
// both times have a time zone.
func elapsedBetween(start, m timeseries.ClockTime) time.Duration {
	elapsed := m.Date + m.TimeOfDay - start.Date - start.TimeOfDay
	if m.Date == 0 {
		elapsed = m.TimeOfDay - start.TimeOfDay
	}
	if start.HasZone && m.HasZone {
		elapsed -= m.UTCOffset - start.UTCOffset
	}
	return elapsed
}

// failureTargetFromRow returns the first valid target among the cells of a row. Other cells, such as a
// reason, are ignored.
func (s *resolver) failureTargetFromRow(
	cells []string,
	kind scenario.FaultKind,
	rule scenario.FaultSyntax,
	cluster int,
) (scenario.Target, error) {
	var firstErr error
	for _, cell := range cells {
		target, err := s.resolveTarget(cell, cluster)
		if err == nil && !slices.Contains(rule.AllowedTargets, target.Kind) {
			err = fmt.Errorf("is not valid for %s; use one of %s",
				faultKindWithArticle(kind), formatTargetKinds(rule.AllowedTargets))
		}
		if err == nil {
			return target, nil
		}
		if firstErr == nil {
			firstErr = fmt.Errorf("the target %s %w", quantity.Quote(cell), err)
		}
	}
	if firstErr == nil {
		firstErr = errors.New("the target is missing; write a time and a target, such as 3 h, broker 2")
	}
	return scenario.Target{}, firstErr
}
