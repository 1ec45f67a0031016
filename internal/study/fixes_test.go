package study_test

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

func flagsOfFirstFix(t *testing.T, set *result.Set) []string {
	t.Helper()
	if set.Cause == nil || len(set.Cause.Cures) == 0 {
		t.Fatal("there is no fix")
	}
	return slices.Clone(set.Cause.Cures[0].Overrides)
}

func TestFlowModelFixesALossBoundWithTwoSettings(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	set := runWith(
		t,
		"testdata/fix-search-on-a-bound.yaml",
		study.Options{Model: models.Options{Plane: modelname.Flow}},
	)
	want := []string{"producers.api.config.acks=all", "topics.plays.config.unclean.leader.election.enable=false"}
	if got := flagsOfFirstFix(t, set); !slices.Equal(got, want) {
		t.Errorf("the first fix is %q, want %q", got, want)
	}
}

// A larger buffer would prevent the drops only until the end of the run.
func TestFixOfLastingOverloadLeavesNoGrowingBacklog(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	const file = "testdata/lasting-overload.yaml"
	flags := flagsOfFirstFix(t, runWith(t, file, study.Options{}))
	// The election takes about 9 s.
	flags = append(flags, "runs=1", "duration=4 min",
		"objectives=[records.lost.buffer == 0, max(produce.latency) < 15 s]")
	options := study.Options{Skip: withoutCause, Model: models.Options{Plane: modelname.Batch}}
	longer := runWith(t, file, options, flags...)
	for i := range nonempty.List(t, longer.Objectives) {
		if o := &longer.Objectives[i]; o.IsMissed() || !(o.Observed <= o.Limit) {
			t.Errorf("%s is missed with %q: %g", o.Expression, flags, o.Observed)
		}
	}
}
