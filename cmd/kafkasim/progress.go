package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/clipperhouse/displaywidth"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/progress"
)

const (
	progressBarDelay     = 500 * time.Millisecond // a command that ends sooner shows no bar
	progressBarInterval  = 200 * time.Millisecond
	progressLineInterval = 10 * time.Second // between plain lines, which go to a log
)

// A progressStyle selects how a progressDisplay writes to stderr.
type progressStyle int

const (
	noProgress progressStyle = iota
	plainProgress
	barProgress
)

// A progressDisplay shows the progress of a simulation, and of the phases that follow it, on stderr. Its methods are
// safe for concurrent use.
type progressDisplay struct {
	session   *session
	style     progressStyle
	startedAt time.Time
	mutex     sync.Mutex
	state     progressState

	estimate           *study.TimeEstimate      // nil unless the display follows a study
	laterStudyCount    int                      // similar studies that the time left includes
	verdicts           []result.ObjectiveResult // final, but not yet printed
	hasPrintedVerdicts bool
}

// progressState holds what a progressDisplay shows.
type progressState struct {
	name           string
	phase          progress.Phase // zero between phases
	phaseStartedAt time.Time
	fraction       float64 // of the phase
	runsDone, runs int     // runs is 0 after the simulation
	sample         string  // what the batch model simulates for the flow or yearly model; may be empty
	hasOnlySteps   bool    // the work has no known size, so the elapsed time replaces the bar

	// A measurement on real Kafka has an estimated end of the current step, and an estimated time after it.
	stepEnd   time.Time
	laterTime time.Duration
}

func silentProgress() *progressDisplay { return &progressDisplay{} }

// newProgressDisplay returns a display that draws a bar on a terminal, prints plain lines otherwise, and shows nothing
// if quiet is set.
func (s *session) newProgressDisplay(spec *scenario.Spec, quiet bool) *progressDisplay {
	if quiet {
		return silentProgress()
	}
	p := &progressDisplay{session: s, style: plainProgress, startedAt: time.Now()}
	p.state = progressState{name: spec.Name, phase: progress.Phase{Name: "preparing"}, runs: spec.Replications}
	if _, ok := terminalWidth(s.stderr.dest); ok && s.getenv("TERM") != "dumb" {
		p.style = barProgress
	}
	return p
}

// named replaces the scenario's name in a display that has not started.
func (p *progressDisplay) named(name string) *progressDisplay {
	p.state.name = name
	return p
}

// followStudy makes a display on a terminal show the progress of a whole study. It must not have started.
func (p *progressDisplay) followStudy(o *study.Options) {
	if p.style == barProgress {
		p.estimate = study.NewTimeEstimate(time.Now)
		o.TimeEstimate = p.estimate
	}
}

// followVerdicts makes a display on a terminal print the verdicts of a study as they arrive.
func (p *progressDisplay) followVerdicts(o *study.Options) {
	if p.style != barProgress {
		return
	}

	o.OnVerdict = func(verdict result.ObjectiveResult) {
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.verdicts = append(p.verdicts, verdict)
	}
}

// printVerdicts prints the verdicts that have arrived since the last call.
func (p *progressDisplay) printVerdicts() {
	p.mutex.Lock()
	verdicts := p.verdicts
	p.verdicts = nil
	p.mutex.Unlock()

	for _, o := range verdicts {
		p.session.logWrapped(o.Verdict.String()+": ", o.Expression)
		p.hasPrintedVerdicts = true
	}
}

// start shows the progress of the work that runs in the returned context, until stop is called.
func (p *progressDisplay) start(ctx context.Context) (observed context.Context, stop func()) {
	if p.style == noProgress {
		return ctx, func() {}
	}
	interval := progressLineInterval
	if p.style == barProgress {
		interval = progressBarInterval
	}
	showing, cancel := context.WithCancel(ctx)
	var wg bug.WaitGroup
	wg.Go(func() {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case now := <-ticker.C:
				p.show(now)
			case <-showing.Done():
				return
			}
		}
	})
	return progress.Observe(ctx, p.setFraction), func() {
		cancel()
		wg.Wait()
		p.session.stderr.status.clear()
		if p.hasPrintedVerdicts { // Otherwise the report alone is as quick.
			p.printVerdicts()
			p.session.logf("")
		}
	}
}

// currentState returns what to show. A study that the display follows appears as one phase with a changing name.
func (p *progressDisplay) currentState(now time.Time) progressState {
	p.mutex.Lock()
	state := p.state
	p.mutex.Unlock()
	if p.estimate == nil {
		return state
	}

	left := p.estimate.Left()
	if left == 0 { // The study is still being prepared, or is in a short step.
		return state
	}

	elapsed := now.Sub(p.startedAt)
	left += time.Duration(p.laterStudyCount) * (elapsed + left)

	state.fraction = elapsed.Seconds() / (elapsed + left).Seconds()
	state.phaseStartedAt = p.startedAt
	state.phase.MayEndEarly = false
	state.sample = "" // It may belong to another step than the name.
	return state
}

func (p *progressDisplay) show(now time.Time) {
	state := p.currentState(now)
	switch s := p.session; {
	case state.phase == progress.Phase{}:
	case p.style == plainProgress && state.hasOnlySteps:
		s.logf("%s", state.describeStep(now))
	case p.style == plainProgress:
		s.logf("%s: %s, %s", state.name, state.percent(), state.describe(now))
	case now.Sub(s.startedAt) >= progressBarDelay:
		p.printVerdicts()
		columns, _ := terminalWidth(s.stderr.dest)
		s.stderr.status.show(state.bar(now, columns))
	}
}

func (p *progressDisplay) setFraction(phase progress.Phase, fraction float64) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if fraction == 0 {
		p.state.phaseStartedAt = time.Now()
		p.state.sample = ""
	}
	p.state.phase = phase
	p.state.fraction = fraction
}

func (p *progressDisplay) setRunProgress(done, total int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.state.runsDone = done
	p.state.runs = total
	p.state.sample = ""
}

// setIncidentProgress notes what the batch model is simulating for the flow or yearly model. total
// is 0 if it is unknown.
func (p *progressDisplay) setIncidentProgress(description string, done, total int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.state.sample = description
	if total > 0 {
		p.state.sample = fmt.Sprintf("%s, %d of %d", description, done, total)
	}
}

// endRuns notes that the simulation has ended, even if it is incomplete. A plain display prints how long it took,
// unless no run has finished, in which case the caller reports the error.
func (p *progressDisplay) endRuns() {
	p.mutex.Lock()
	state := p.state
	p.state.phase = progress.Phase{}
	p.state.runs = 0
	p.mutex.Unlock()
	if p.style == plainProgress && state.runsDone > 0 {
		p.session.logf("%s: %s in %.1f s",
			state.name, formatRunCount(state.runsDone, state.runs), time.Since(p.startedAt).Seconds())
	}
}

// showLaterPhases calls work, and shows the progress of its phases, such as the search for a fix.
func (s *session) showLaterPhases(
	ctx context.Context,
	spec *scenario.Spec,
	quiet bool,
	work func(context.Context) error,
) error {
	p := s.newProgressDisplay(spec, quiet)
	p.endRuns()
	ctx, stop := p.start(ctx)
	defer stop()
	return work(ctx)
}

// showSteps shows on a terminal the current step of a command whose amount of work is unknown, until the returned
// function is called. The display is silent elsewhere.
func (s *session) showSteps(ctx context.Context, command, firstStep string, quiet bool) (*progressDisplay, func()) {
	p := s.newProgressDisplay(&scenario.Spec{Name: command}, quiet)
	if p.style == plainProgress {
		p = silentProgress()
	}
	p.setStep(firstStep)
	return p, p.startSteps(ctx)
}

func (p *progressDisplay) setStep(step string) { p.setTimedStep(step, 0, 0) }

// startSteps shows steps instead of a bar, as for a measurement on real Kafka, until stop is called.
func (p *progressDisplay) startSteps(ctx context.Context) (stop func()) {
	p.state.hasOnlySteps = true
	p.state.phaseStartedAt = p.startedAt
	_, stop = p.start(ctx)
	return stop
}

// setTimedStep is like setStep, with estimates of the step's time and of the time after it. Both are 0 if unknown.
func (p *progressDisplay) setTimedStep(step string, stepTime, laterTime time.Duration) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.state.phase.Name = step
	p.state.laterTime = laterTime
	p.state.stepEnd = time.Time{}
	if stepTime+laterTime > 0 {
		p.state.stepEnd = time.Now().Add(stepTime)
	}
}

// describeStep returns the step with the time left, or with the elapsed time if there is no estimate. The time
// left stops decreasing while a step is overdue.
func (s *progressState) describeStep(now time.Time) string {
	if s.stepEnd.IsZero() {
		return fmt.Sprintf("%s, %d s: %s", s.name, int(now.Sub(s.phaseStartedAt).Seconds()), s.phase.Name)
	}
	left := max(time.Second, s.stepEnd.Sub(now)) + s.laterTime
	return fmt.Sprintf("%s: %s, about %s left", s.name, s.phase.Name, format.RoundedDuration(left.Round(time.Second)))
}

// percent never returns 100 %, because the phase has not ended.
func (s *progressState) percent() string { return fmt.Sprintf("%d %%", min(99, int(100*s.fraction))) }

// describe returns the phase and the time that is left of it, such as "3 of 20 runs, about 12 s left".
func (s *progressState) describe(now time.Time) string {
	const minFraction = 0.001 // The set-up at the start of a phase would dominate the estimate.
	text := s.phase.Name
	estimate := "about"
	if s.phase.MayEndEarly {
		estimate = "up to"
	}
	if s.runs > 1 && s.runsDone > 0 {
		text = formatRunCount(s.runsDone, s.runs)
	}
	elapsed := now.Sub(s.phaseStartedAt)
	if elapsed < time.Second || s.fraction < minFraction {
		return text
	}
	if left := roundEstimate(elapsed.Seconds() * (1 - s.fraction) / s.fraction); left > 0 {
		text += fmt.Sprintf(", %s %s left", estimate, format.RoundedDuration(left))
	}
	return text
}

// roundEstimate drops the digits that an estimate of the time left cannot know.
func roundEstimate(seconds float64) time.Duration {
	left := time.Duration(seconds * float64(time.Second))
	switch {
	case left < 10*time.Second:
		return left.Round(time.Second)
	case left < 100*time.Second:
		return left.Round(10 * time.Second)
	}
	return left.Round(time.Minute)
}

// bar returns a line that is narrower than the given columns, because a terminal may wrap a full line.
func (s *progressState) bar(now time.Time, columns int) string {
	sanitize := func(text string) string { return strings.ReplaceAll(render.SanitizeLines(text), "\n", " ") }
	s.name = sanitize(s.name) // before it is measured
	line := s.describeStep(now)
	if excess := displaywidth.String(line) - (columns - 1); excess > 0 && !s.stepEnd.IsZero() {
		line = shortenName(s.name, max(1, displaywidth.String(s.name)-excess)) + line[len(s.name):]
	}
	if !s.hasOnlySteps {
		line = s.layOutBar(now, columns)
	}
	return displaywidth.TruncateString(sanitize(line), columns-1, "…")
}

// layOutBar returns the name, the bar and the description. The name gets the columns that the others leave, and at
// least a fifth of all. A long phase is shortened. The time left and the sample are omitted if they do not fit.
func (s *progressState) layOutBar(now time.Time, columns int) string {
	const columnsPerNameColumn, columnsPerCell, maxCells = 5, 7, 30
	const minPhase = 20
	cells := min(columns/columnsPerCell, maxCells)
	minName := min(displaywidth.String(s.name), columns/columnsPerNameColumn)
	bar := fmt.Sprintf(" [%-*s] %4s  ", cells, strings.Repeat("=", int(s.fraction*float64(cells))), s.percent())

	fitted := *s
	excess := minName + len(bar+s.describe(now)) - (columns - 1)
	fitted.phase.Name = displaywidth.TruncateString(s.phase.Name, max(minPhase, len(s.phase.Name)-excess), "…")
	rest := bar + fitted.describe(now)
	if minName+displaywidth.String(rest) >= columns {
		rest = bar + s.describe(s.phaseStartedAt) // There is no estimate at the start of a phase.
	}

	line := shortenName(s.name, max(minName, columns-1-len(rest))) + rest
	if withSample := line + " (" + s.sample + ")"; s.sample != "" && len(withSample) < columns {
		return withSample
	}
	return line
}

// shortenName cuts the middle of a name. It keeps more of the end, in which variants differ.
func shortenName(name string, columns int) string { return render.Elide(name, columns, columns/3) }

// formatRunCount returns a phrase such as "3 of 10 runs".
func formatRunCount(done, total int) string {
	if total == 1 {
		return fmt.Sprintf("%d of 1 run", done)
	}
	return fmt.Sprintf("%d of %d runs", done, total)
}
