package progress

import (
	"context"
	"slices"
	"testing"
)

type report struct {
	phase    string
	fraction float64
}

func observed(ctx context.Context) (context.Context, *[]report) {
	reports := new([]report)
	return Observe(ctx, func(phase Phase, fraction float64) {
		*reports = append(*reports, report{phase.Name, fraction})
	}), reports
}

func TestPartsAddUpToTheirPhase(t *testing.T) {
	t.Parallel()
	ctx, got := observed(t.Context())
	Report(ctx, 0.5) // No phase has begun.
	first := BeginPhase(ctx, "first")
	half := Part(first, 0.5)
	tooLarge := Part(first, 0.75)
	Report(Part(half, 0.5), 0.5)
	Report(half, 0.125) // This is less than is done.
	Finish(half)
	Finish(half)
	Finish(tooLarge)
	second := BeginPhase(first, "second")
	late := Part(second, 1)
	Report(BeginPhase(ctx, "third"), 0.25)
	Finish(late)
	want := []report{
		{"first", 0}, {"first", 0.125}, {"first", 0.5}, {"first", 1}, {"second", 0}, {"third", 0}, {"third", 0.25},
	}
	if !slices.Equal(*got, want) {
		t.Errorf("got %v, want %v", *got, want)
	}
}

func TestNextPartAlwaysLeavesRoom(t *testing.T) {
	t.Parallel()
	ctx, got := observed(t.Context())
	ctx = BeginPhase(ctx, "open")
	const parts = 1000
	for range parts {
		Finish(NextPart(ctx))
	}
	if last := (*got)[len(*got)-1].fraction; len(*got) != 1+parts || !(last > 0.99 && last < 1) {
		t.Errorf("%d reports end at %v", len(*got), last)
	}
}

func TestMergedPhasesAdvanceTheCurrentOne(t *testing.T) {
	t.Parallel()
	ctx, got := observed(t.Context())
	ctx = BeginPhase(ctx, "outer")

	Report(BeginPhase(Merge(ctx, 0.5), "first"), 1)
	Report(BeginPhase(Merge(ctx, 0.5), "second"), 0.5)

	if want := []report{{"outer", 0}, {"outer", 0.5}, {"outer", 0.75}}; !slices.Equal(*got, want) {
		t.Errorf("got %v, want %v", *got, want)
	}
}
