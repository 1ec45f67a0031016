package parallel

import (
	"context"
	"errors"
	"slices"
	"testing"
)

func TestForCallsEachIndexOnce(t *testing.T) {
	calls := make([]int, 1000)
	For(len(calls), func(i int) { calls[i]++ })
	if slices.Min(calls) != 1 || slices.Max(calls) != 1 {
		t.Errorf("the calls by index are %v", calls)
	}
}

func TestNoCallStartsAfterCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	err := ForUntilDone(ctx, 10, func(i int) { t.Errorf("call %d has started", i) })
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got the error %v", err)
	}
}
