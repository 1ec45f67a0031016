package study_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/budget"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func loadOrders(t *testing.T, flags ...string) *scenario.Spec {
	t.Helper()
	spec, err := kafkasim.Load("../../testdata/orders.yaml", flags...)
	if err != nil {
		t.Fatal(err)
	}
	return spec
}

func TestScreeningCanFailButNotPass(t *testing.T) {
	t.Parallel()
	spec := loadOrders(t, "runs=6", "producers.checkout.config.acks=all",
		"objectives=[records.lost.acked == 0, max(produce.stall) < 1 h, max(produce.stall) < 1 ms]")

	for level, want := range map[budget.Effort][]result.Verdict{
		budget.Screening: {result.Inconclusive, result.Inconclusive, result.Fail},
		budget.Normal:    {result.Pass, result.Pass, result.Fail},
	} {
		judged, err := study.Judge(t.Context(), spec, study.Options{Effort: level})
		if err != nil {
			t.Fatal(err)
		}
		for i, verdict := range want {
			if o := judged.Set.Objectives[i]; o.Verdict != verdict {
				t.Errorf("effort %d: %s is %v (%s), want %v", level, o.Expression, o.Verdict, o.Words, verdict)
			}
		}
	}
}

// The playground shows the judged result while it is being explained.
func TestLaterStepsLeaveTheJudgedResultUnchanged(t *testing.T) {
	t.Parallel()
	judged, err := study.Judge(t.Context(), loadOrders(t, "runs=2"), study.Options{})
	if err != nil {
		t.Fatal(err)
	}
	var before, after strings.Builder
	writeErr := judged.Set.WriteJSON(&before)

	recorded, err := study.RecordReplays(t.Context(), judged)
	if err != nil || recorded.Set.Replay == nil {
		t.Fatalf("no replay: %v", err)
	}
	explained, err := study.Explain(t.Context(), judged)
	if err = errors.Join(err, writeErr, judged.Set.WriteJSON(&after)); err != nil || explained.Set.Cause == nil {
		t.Fatalf("no cause: %v", err)
	}
	if before.String() != after.String() {
		t.Error("the judged result has changed")
	}
}

func TestUnfinishedWindowsLeaveAResultWithAWarning(t *testing.T) {
	t.Parallel()
	errNoMemory := errors.New("no memory")
	judged, err := study.Judge(t.Context(), loadOrders(t, "runs=1"), study.Options{
		Effort:      budget.Thorough,
		Model:       models.Options{Plane: modelname.Flow},
		MemoryGuard: func(unit.Bytes, int) (int, error) { return 0, errNoMemory },
	})

	if !errors.Is(err, errNoMemory) || !judged.Set.HasWarning(diag.ExactUnfinished) || len(judged.Set.Objectives) == 0 {
		t.Errorf(
			"got the error %v, the warnings %v and the verdicts %v",
			err,
			judged.Set.Warnings,
			judged.Set.Objectives,
		)
	}
}

func TestWindowsWithoutMemoryWithholdThePassesThatTheyCheck(t *testing.T) {
	t.Parallel()
	spec := loadOrders(t, "runs=6", "objectives=[max(produce.stall) < 1 h, records.lost.client_crash == 0]")
	judged, err := study.Judge(t.Context(), spec, study.Options{
		Model:       models.Options{Plane: modelname.Flow},
		MemoryGuard: func(unit.Bytes, int) (int, error) { return 0, errors.New("no memory") },
	})
	if err != nil {
		t.Fatal(err)
	}

	stall := judged.Set.Objectives[0]
	proven := judged.Set.Objectives[1]
	if stall.Verdict != result.Inconclusive || stall.Withheld != result.Pass || proven.Verdict != result.Pass {
		t.Errorf("got %+v, want a withheld pass and a proof", judged.Set.Objectives)
	}
}

func TestDeadlineLeavesTheLastCompleteRound(t *testing.T) {
	t.Parallel()
	options := study.Options{Model: models.Options{DesiredRunCount: func(*result.Set) int { return 2 }}}
	options.Simulate = func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		_, err := models.Simulate(ctx, spec, o)
		return nil, errors.Join(err, context.DeadlineExceeded)
	}

	judged, err := study.Judge(t.Context(), loadOrders(t, "runs=1"), options)
	if set := judged.Set; set == nil || !set.Partial || set.Replications != 2 || len(set.Objectives) == 0 {
		t.Errorf("want verdicts on a partial result of 2 runs; the error is %v", err)
	}
}
