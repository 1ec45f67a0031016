package exact

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	// leadTime is the part of a window before its first fault.
	leadTime = 10 * time.Second
	// quietTime is how long a window continues after the flow model has recovered, in case the batch model takes
	// longer. It exceeds a consumer's default session timeout of 45 s.
	quietTime = time.Minute
	// maxRecoveryTime is the longest part of a window after the last start or end of a fault. It includes the default
	// max.poll.interval.ms of 5 min and the rebalance after it.
	maxRecoveryTime = 6 * time.Minute
	// shortRecoveryTime replaces maxRecoveryTime if that is too much work. It includes the default
	// delivery.timeout.ms of 2 min.
	shortRecoveryTime = 150 * time.Second
	// maxWindowLength is the length above which a window is divided.
	maxWindowLength = 30 * time.Minute
	// minGapToDivide is the shortest time between two moments that can be in different windows. A shorter window
	// would end before a failover has.
	minGapToDivide = 30 * time.Second
)

// A span is a period of a run.
type span struct{ from, to time.Duration }

// A moment is the start or the end of a scheduled fault.
type moment struct {
	at     time.Duration
	fault  *scenario.Fault
	number int // of the fault, from 1 in file order
	isEnd  bool
}

// A window is the period around one or more moments in which both models are measured.
type window struct {
	span
	moments      []moment
	isUnfinished bool
	skip         *result.ExactSkip // nil if the window is simulated
	metrics      []comparedMetric  // comparedMetrics, followed by comparison.decisive
	trials       []*trial
	omittedRuns  int // runs in which the window cannot be reproduced
}

// endOf returns when a fault ends, or scenario.Forever if the scenario does not schedule its end.
func endOf(f *scenario.Fault) time.Duration {
	length := f.Duration
	if f.Kind == scenario.ReplaceBroker {
		length = f.Move.Away
	}
	if length == scenario.Forever || f.Kind == scenario.RollingRestart || f.Kind == scenario.ConfigChange {
		return scenario.Forever
	}
	return f.At + length
}

// momentsOf returns the starts and ends of the scheduled faults during the load, in chronological order.
func momentsOf(spec *scenario.Spec) (moments []moment) {
	for i, entry := range rerun.FaultEntries(spec) {
		if f := &spec.Faults[entry[0]]; f.Process == nil {
			moments = append(moments, moment{f.At, f, i + 1, false}, moment{endOf(f), f, i + 1, true})
		}
	}
	slices.SortStableFunc(moments, func(a, b moment) int { return cmp.Compare(a.at, b.at) })
	return slices.DeleteFunc(moments, func(m moment) bool { return m.at >= spec.Duration })
}

// shortestSpan returns the window of a moment that has no effect. It begins in the warm-up only if the moment does.
func shortestSpan(spec *scenario.Spec, m moment) span {
	from := max(0, m.at-leadTime)
	if m.at >= spec.Warmup {
		from = max(from, spec.Warmup)
	}
	return span{from, min(m.at+quietTime, spec.Duration)}
}

// chooseWindows sets the windows from the first run. Moments share a window if one follows before the run has
// recovered from the other, or if they belong to one short fault.
func (s *comparison) chooseWindows(ctx context.Context) (err error) {
	moments := momentsOf(s.spec)
	if skip := checkSupport(s.spec); skip != nil || len(moments) == 0 {
		for _, m := range slices.DeleteFunc(moments, func(m moment) bool { return m.isEnd }) {
			s.windows = append(s.windows, &window{span: shortestSpan(s.spec, m), moments: []moment{m}, skip: skip})
		}
		return nil
	}

	if s.firstRun, err = s.recordLongRun(ctx, 0); err != nil {
		return err
	}

	first := 0
	reach := time.Duration(0)
	for i, m := range moments {
		recovered, _ := s.firstRun.recoveryAfter(m, min(m.at+maxRecoveryTime, s.spec.Duration))
		reach = max(reach, recovered+leadTime)
		if end := endOf(m.fault); end-m.fault.At <= result.MaxFaultInOneWindow {
			reach = max(reach, end)
		}

		if i+1 == len(moments) || moments[i+1].at > reach {
			if err := s.addWindows(ctx, moments[first:i+1], s.spec.Duration); err != nil {
				return err
			}
			first = i + 1
		}
	}
	return nil
}

// addWindows adds one window for the moments, which ends by limit. If that window is too large or cannot be
// reproduced, it divides the moments at their longest gap instead.
func (s *comparison) addWindows(ctx context.Context, moments []moment, limit time.Duration) (err error) {
	w := s.newWindow(moments, limit, maxRecoveryTime)
	second := indexAfterLongestGap(moments)
	x := s.firstRun.newExcerpt(w.span)
	isLarge := w.to-w.from > maxWindowLength || x.work > budget.ExactWindows
	if isLarge && second == 0 {
		w = s.newWindow(moments, limit, shortRecoveryTime)
		x = s.firstRun.newExcerpt(w.span)
		isLarge = false
	}

	w.skip = s.checkSize(x)
	if w.skip == nil && !isLarge {
		if _, w.skip, err = s.reproduce(ctx, s.firstRun, w.span); err != nil {
			return err
		}
	}

	if second > 0 && (isLarge || w.skip != nil) {
		count := len(s.windows)
		if err = s.addWindows(ctx, moments[:second], moments[second].at); err == nil {
			err = s.addWindows(ctx, moments[second:], limit)
		}
		hasOtherOutcome := func(part *window) bool {
			return w.skip == nil || part.skip == nil || part.skip.Kind != w.skip.Kind
		}
		if err != nil || slices.ContainsFunc(s.windows[count:], hasOtherOutcome) {
			return err
		}
		s.windows = s.windows[:count] // All parts are skipped for the same reason as the whole window.
	}

	s.windows = append(s.windows, w)
	if w.skip == nil {
		// The long run is repeated up to the start and up to the end of the window, on average half of it each time.
		s.batchWork += x.work
		s.flowWork += s.firstRun.work
	}
	return nil
}

// newWindow returns the window that lasts until the first run has recovered from the moments.
func (s *comparison) newWindow(moments []moment, limit, maxRecovery time.Duration) *window {
	w := &window{span: span{from: shortestSpan(s.spec, moments[0]).from}, moments: moments}
	for _, m := range moments {
		if to, hasRecovered := s.firstRun.recoveryAfter(m, min(m.at+maxRecovery, limit)); to >= w.to {
			w.to = to
			w.isUnfinished = !hasRecovered
		}
	}
	return w
}

// indexAfterLongestGap returns the index of the moment after the longest gap, or 0 if no gap is long enough to
// divide a window. Of equal gaps it takes the one nearest the middle.
func indexAfterLongestGap(moments []moment) (index int) {
	longest := minGapToDivide
	for i := 1; i < len(moments); i++ {
		gap := moments[i].at - moments[i-1].at
		if gap > longest || (gap == longest && (index == 0 || i <= len(moments)/2)) {
			longest = gap
			index = i
		}
	}
	return index
}

func (w *window) batchRunCount() (count int) {
	for _, t := range w.trials {
		if t.batch != nil {
			count++
		}
	}
	return count
}

// entries returns the result of the window for each of its faults.
func (w *window) entries(spec *scenario.Spec) (entries []result.ExactWindow) {
	shared := result.ExactWindow{
		From:         result.Figure(w.from.Seconds()),
		To:           result.Figure(w.to.Seconds()),
		IsUnfinished: w.isUnfinished && w.skip == nil,
		FlowRuns:     len(w.trials),
		BatchRuns:    w.batchRunCount(),
		OmittedRuns:  w.omittedRuns,
		Metrics:      compareFigures(w.trials),
		Skipped:      w.skip,
	}

	for _, m := range w.moments {
		if i := slices.IndexFunc(entries, func(e result.ExactWindow) bool { return e.Fault == m.number }); i >= 0 {
			entries[i].Covers = result.CoversStartAndEnd
			continue
		}

		e := shared
		e.Fault = m.number
		e.Words = spec.DescribeFault(m.fault)
		e.Covers = result.CoversStart
		if m.isEnd {
			e.Covers = result.CoversEnd
		}
		entries = append(entries, e)
	}
	return entries
}
