package playground

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/compare"
	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/format"
)

// handleRun edits and runs a scenario. The page cancels a run by closing the connection.
func (s *Server) handleRun(w http.ResponseWriter, r *http.Request) {
	var req request
	if !decodeRequest(w, r, &req) {
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), s.config.TimeLimit)
	defer cancel()
	w.Header().Set("Content-Type", "application/x-ndjson")
	out := &stream{writer: w}
	switch err := bug.Catch(func() error { return s.runWhenFree(ctx, &req, out) }); {
	case errors.Is(err, context.DeadlineExceeded):
		out.send(event{
			Error: fmt.Sprintf("Stopped at the time limit of %s. Use fewer runs, "+
				"or restart kafkasim serve with a larger --max-time.", format.RoundedDuration(s.config.TimeLimit)),
		})
	case err != nil:
		out.send(event{Error: err.Error()})
	}
}

// decodeRequest reads a JSON body into value. If that fails, it sends an error and returns false.
func decodeRequest(w http.ResponseWriter, r *http.Request, value any) bool {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxRequestBytes))
	if _, isTooLarge := errors.AsType[*http.MaxBytesError](err); isTooLarge {
		http.Error(w, fmt.Sprintf("The scenario is larger than %d MiB.", maxRequestBytes>>20),
			http.StatusRequestEntityTooLarge)
		return false
	}
	if err != nil || json.Unmarshal(body, value) != nil {
		http.Error(w, "The request must be a JSON object with the scenario in its text field.", http.StatusBadRequest)
		return false
	}
	return true
}

func (s *Server) runWhenFree(ctx context.Context, req *request, out *stream) error {
	if len(s.slots) == cap(s.slots) {
		out.sendProgress("Waiting for another run", 0, 0)
	}
	select {
	case s.slots <- struct{}{}:
		defer func() { <-s.slots }()
	case <-ctx.Done():
		return ctx.Err()
	}
	spec, view := s.prepare(ctx, req)
	if ctx.Err() != nil { // Some edits may be missing, so the page must keep them.
		return ctx.Err()
	}
	out.send(event{Scenario: view})
	if spec == nil {
		return nil
	}
	run := func(ctx context.Context) error { return s.run(ctx, spec, req.Previous, out) }
	if s.config.Watch == nil {
		return run(ctx)
	}
	return s.config.Watch(ctx, run)
}

// run does the same work as `kafkasim run`, but sends the result before the slower search for a fix.
func (s *Server) run(ctx context.Context, spec *scenario.Spec, previous []string, out *stream) error {
	id := fmt.Sprintf("%.8x", sha256.Sum256(fmt.Append(nil, spec.SHA256, spec.Text, spec.Files, spec.Warnings)))
	stored := s.cache.find(id)
	var judged *study.Result
	var failure error // of a step after the runs, whose verdicts are still shown
	if !stored.isComplete {
		judged, failure = s.judge(ctx, spec, out)
		if judged.Set == nil || ctx.Err() != nil {
			return cmp.Or(ctx.Err(), failure)
		}
		stored = storedResult{id: id, spec: spec, set: judged.Set}
	}

	comparison, earlier := s.compareWithPrevious(stored, previous)
	s.cache.add(stored)
	out.send(event{Result: &resultView{id, earlier.id, render.SummaryHTML(stored.set, earlier.set), stored.set.Replay}})
	out.send(event{Details: render.DetailsHTML(stored.set, comparison)})
	if failure != nil {
		return failure
	}

	if !stored.isComplete {
		out.sendProgress("Finding the cause and testing fixes", 0, 0)
		explained, err := study.Explain(ctx, judged)
		if err != nil || ctx.Err() != nil {
			return cmp.Or(ctx.Err(), err)
		}
		stored = storedResult{id, spec, explained.Set, true}
		s.cache.add(stored)
		if stored.set.Cause != nil || len(stored.set.Waits) > 0 {
			out.send(event{Details: render.DetailsHTML(stored.set, comparison)})
		}
	}
	out.send(event{Done: &doneView{render.SummaryHTML(stored.set, earlier.set), suggestedFix(stored.set)}})
	return nil
}

// judge returns the verdicts and the replay.
func (s *Server) judge(ctx context.Context, spec *scenario.Spec, out *stream) (*study.Result, error) {
	model := models.Options{
		Version:          kafkasim.Version,
		Cache:            s.cache.incidentsForRun(),
		Progress:         func(done, total int) { out.sendProgress("Simulating runs", done, total) },
		SamplingProgress: func(_ string, done, total int) { out.sendProgress("Simulating incidents", done, total) },
	}

	judged, err := study.Judge(ctx, spec, study.Options{Model: model, Simulate: s.config.Simulate})
	if err == nil {
		judged, err = study.RecordReplays(ctx, judged)
	}
	return judged, cmp.Or(ctx.Err(), err)
}

// compareWithPrevious compares a result with the first of the given results whose scenario differs, so that
// editing a comment or reloading the page keeps the comparison. The section is empty if there is none.
func (s *Server) compareWithPrevious(current storedResult, ids []string) (render.Section, storedResult) {
	for _, id := range ids {
		previous := s.cache.find(id)
		if id != "" && id != current.id && previous.set == nil {
			return missingComparison(), storedResult{}
		}
		if previous.set == nil || previous.set.SpecSHA256 == current.set.SpecSHA256 {
			continue
		}

		t := options.NewTable(options.Input{Options: []options.Option{
			{Name: "the previous version", Heading: "previous", Spec: previous.spec, Set: previous.set},
			{Name: "this version", Heading: "now", Spec: current.spec, Set: current.set},
		}})
		if t.HasUnlikeFigures() {
			previous.set = nil // The tables would show a change that is not one.
		}
		return comparepage.PreviousRunSection(t, compare.SettingsChangedBetween(previous.spec, current.spec)), previous
	}
	return render.Section{}, storedResult{}
}

// missingComparison replaces the comparison if the cache no longer has the previous result.
func missingComparison() render.Section {
	return render.NewAnchoredSection("comparison", "Compared with the previous run", render.PlainParagraph(
		"The previous result is no longer available. To compare with it, choose Undo and repeat your change."))
}

func suggestedFix(set *result.Set) *fixView {
	steps := render.SuggestedFix(set)
	if steps == nil {
		return nil
	}
	view := &fixView{Description: render.FixHTML(set, steps)}
	last := &steps[len(steps)-1]
	for _, assignment := range last.Overrides {
		path, value, _ := strings.Cut(assignment, "=")
		view.Set = append(view.Set, override{path, value})
	}
	if last.Effect != nil && last.Effect.RunsNeeded > 0 { // With fewer runs, the objective would stay inconclusive.
		view.Set = append(view.Set, override{"runs", strconv.Itoa(last.Effect.RunsNeeded)})
	}
	return view
}
