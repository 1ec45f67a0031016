package batch

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestSwarm runs random scenarios with random faults, each for a few simulated minutes. Every run
// must satisfy all invariants, account for every record and stay within the scenario's worst-case
// bounds (lossbound.ForScenario). Its fixed seeds must catch the bugs of internal/testsupport/mutation.
// To repeat one seed:
//
//	make measure RUN='TestSwarm\b' FROM=17 COUNT=1
func TestSwarm(t *testing.T) {
	runSwarm(t, effort.Counts{First: 1, Quick: 20, Long: 40}, generateRandomScenario)
}

// TestSwarmSingleFaultImpactStaysWithinWorstCaseBounds runs randomly generated scenarios with one
// injected fault each, and checks that no fault has more impact than its worst-case bound.
func TestSwarmSingleFaultImpactStaysWithinWorstCaseBounds(t *testing.T) {
	runSwarm(t, effort.Counts{First: 1, Quick: 6, Long: 12}, randomSingleFaultScenario)
}

// TestRetentionOnNewLeaderWhileZombieHoldsSameOffsets is a regression test. During a network
// partition, records wait in their producer for longer than the retention time. The new leader
// acknowledges and deletes them before the old leader, which has other records at those offsets,
// learns of the leader change.
func TestRetentionOnNewLeaderWhileZombieHoldsSameOffsets(t *testing.T) {
	const seed = 1006
	if err := runAndCheckScenario(randomSingleFaultScenario(seed), false); err != nil {
		t.Errorf("seed %d: %v", seed, err)
	}
}

// randomSingleFaultScenario returns the random scenario for a seed with only one of its faults, so
// that the worst-case bounds that assume a single fault apply.
func randomSingleFaultScenario(seed uint64) string {
	text := generateRandomScenario(seed)
	head, faults, found := strings.Cut(text, "faults:\n")
	if !found {
		return text
	}
	lines := strings.SplitAfter(strings.TrimSuffix(faults, "\n"), "\n")
	return head + "faults:\n" + strings.TrimSuffix(lines[seed%uint64(len(lines))], "\n") + "\n"
}

// runSwarm checks the scenario of each seed. One run in sixteen is repeated to check determinism.
func runSwarm(t *testing.T, seeds effort.Counts, generate func(seed uint64) string) {
	t.Helper()
	for _, seed := range effort.Seeds(t, seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			text := generate(uint64(seed))
			if err := runAndCheckScenario(text, seed%16 == 0); err != nil {
				t.Errorf("%v\nthe scenario:\n%s", err, text)
			}
		})
	}
}

// An eventBudgetContext is a context that ends after a run has processed too many events. This
// detects a stuck run without relying on wall-clock time. The runner calls Err at a fixed interval
// of events.
type eventBudgetContext struct {
	context.Context
	remainingErrCalls int
}

var errStuck = errors.New("too many events for its simulated time: it is stuck")

func (p *eventBudgetContext) Err() error {
	p.remainingErrCalls--
	if p.remainingErrCalls < 0 {
		return errStuck
	}
	return nil
}

// maxEventsPerSimulatedSecond is the event budget per simulated second, an order of magnitude more than the
// busiest random scenario needs.
const maxEventsPerSimulatedSecond = 200_000

// runAndCheckScenario runs a scenario and returns any failure. If twice is true, it runs the
// scenario again and requires identical results.
func runAndCheckScenario(text string, twice bool) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("panic: %v\n%s", r, debug.Stack())
		}
	}()
	spec, problems := parse.Scenario("swarm.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		return fmt.Errorf("the scenario is invalid: %v", problems)
	}
	if len(spec.UnsupportedBy(scenario.BatchModel)) > 0 {
		return fmt.Errorf("the scenario is not supported: %v", spec.Unsupported)
	}
	model, err := New(spec)
	if err != nil {
		return err
	}
	runner := model.NewRunner()
	one, err := runWithEventBudget(runner, spec)
	if err != nil || !twice {
		return err
	}
	// Use the same runner again, which also tests that it can reuse the first run's memory.
	again, err := runWithEventBudget(runner, spec)
	if err != nil {
		return fmt.Errorf("the second run only: %w", err)
	}
	if one.Fingerprint != again.Fingerprint {
		return fmt.Errorf("the same seed gave the fingerprints %x and %x", one.Fingerprint, again.Fingerprint)
	}
	a, b := formatResultAsLines(one), formatResultAsLines(again)
	for i := range a {
		if a[i] != b[i] {
			return fmt.Errorf("the same seed gave two results:\n%s\n%s", a[i], b[i])
		}
	}
	return nil
}

func runWithEventBudget(r *Runner, spec *scenario.Spec) (result.Replication, error) {
	totalTime := prologueDuration + spec.Duration + spec.Drain
	ctx := &eventBudgetContext{
		context.Background(), 10 + int(totalTime.Seconds()*maxEventsPerSimulatedSecond)/eventsPerContextCheck,
	}
	out, err := r.Run(ctx, 0)
	if err != nil {
		return out, err
	}
	return out, checkGuaranteedBounds(spec, out)
}

// checkGuaranteedBounds returns an error if a run exceeds one of its scenario's worst-case bounds, or
// its own bound on lost acknowledged records (loss.bound.acked).
func checkGuaranteedBounds(spec *scenario.Spec, run result.Replication) error {
	values := map[string]float64{}
	for i := range run.Observations {
		if o := &run.Observations[i]; o.Observed {
			values[o.Name] = o.Value
		}
	}
	if lost, bound := values["records.lost.acked"], values["loss.bound.acked"]; lost > bound {
		return fmt.Errorf("%g acknowledged records are lost, and the run's bound is %g", lost, bound)
	}
	for _, b := range lossbound.ForScenario(spec) {
		if b.IsExceededBy(values[b.Metric]) {
			return fmt.Errorf("%s is %.6g, and the scenario's bound is %.6g: %+v",
				b.Metric, values[b.Metric], b.Value, b.Terms)
		}
	}
	return nil
}

// formatResultAsLines formats a simulation run's metrics, time series and warnings as lines of text
// for comparison.
func formatResultAsLines(r result.Replication) []string {
	var lines []string
	for _, o := range r.Observations {
		line := fmt.Sprint(o.Name, " ", o.Observed, " ", o.Value, " ", o.Numerator, " ", o.Denominator)
		if d := o.Distribution; d != nil {
			line += fmt.Sprint(" ", d.Count(), " ", d.Max(), " ", d.Quantile(0.5), " ", d.Quantile(0.99))
		}
		lines = append(lines, line)
	}
	for _, s := range r.Series {
		lines = append(lines, fmt.Sprint(s.Name, " ", s.Values))
	}
	return append(lines, diag.Texts(r.TypedWarnings)...)
}
