package study_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// loadWithAllSteps returns a scenario whose objectives are in the order of the steps that decide them.
func loadWithAllSteps(t *testing.T) *scenario.Spec {
	t.Helper()
	return loadOrders(t, "runs=2", "producers.checkout.config.acks=all",
		"year.faults=[{process: exponential, each: broker, mtbf: 876 h, kind: broker_crash, duration: 1 min}]",
		`objectives=[records.lost.acked == 0, max(produce.stall) < 1 s, `+
			`"durability.acked.nines{period=year} >= 2", "loss.worst.acked{faults=1} == 0"]`)
}

func optionsWithWindows(workers int) study.Options {
	return study.Options{Model: models.Options{Plane: modelname.Flow, Workers: workers}}
}

func TestStepsGiveTheSameResultSideBySide(t *testing.T) {
	t.Parallel()
	describe := func(o result.ObjectiveResult) string { return fmt.Sprint(o.Expression, o.Verdict, o.Observed) }

	judge := func(workers int) string {
		var announced, final []string
		options := optionsWithWindows(workers)
		options.OnVerdict = func(o result.ObjectiveResult) { announced = append(announced, describe(o)) }
		judged, err := study.Judge(t.Context(), loadWithAllSteps(t), options)
		if err != nil {
			t.Fatal(err)
		}
		set := judged.Set
		if len(set.Exact) == 0 || set.Yearly == nil || len(set.WorstCases) == 0 {
			t.Fatal("a step has not run")
		}

		for _, o := range set.Objectives {
			final = append(final, describe(o))
		}
		if workers > 1 { // The steps end in any order.
			slices.Sort(announced)
			slices.Sort(final)
		}
		if !slices.Equal(announced, final) {
			t.Errorf("%d workers announced %q, want %q", workers, announced, final)
		}

		var text strings.Builder
		if err := set.WriteJSON(&text); err != nil {
			t.Fatal(err)
		}
		return text.String()
	}

	if judge(1) != judge(4) {
		t.Error("the results of 1 and 4 workers differ")
	}
}

func TestStepsRunInOrderBeforeADeadline(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()

	announced := 0
	options := optionsWithWindows(4)
	options.OnVerdict = func(result.ObjectiveResult) { announced++ }
	options.Simulate = func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if o.Plane == modelname.Yearly {
			return nil, context.DeadlineExceeded
		}
		return models.Simulate(ctx, spec, o)
	}

	judged, err := study.Judge(ctx, loadWithAllSteps(t), options)
	set := judged.Set
	if !errors.Is(err, context.DeadlineExceeded) || !set.Partial || len(set.Exact) == 0 || set.WorstCases != nil {
		t.Errorf("want a partial result with windows and no worst case; the error is %v", err)
	}
	if announced != 2 {
		t.Errorf("%d verdicts were announced, want the 2 on the scenario's own runs", announced)
	}
}
