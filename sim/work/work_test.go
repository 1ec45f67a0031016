package work

import (
	"context"
	"errors"
	"testing"
)

func TestLimitCountsAllAccounts(t *testing.T) {
	limited := WithLimit(t.Context(), 10)
	inner, _ := Open(limited)
	Charge(limited, 4)
	Charge(inner, 6)
	if inner.Err() != nil {
		t.Fatal("the context ends within its limit")
	}

	Charge(inner, 1)
	if err := context.Cause(inner); !errors.Is(err, ErrLimit) {
		t.Errorf("beyond the limit, the cause is %v", err)
	}
}

// A stored computation and a new one both read a value with 100 units, which a meter must count once.
func TestReceiptSharesWorkWithLaterComputations(t *testing.T) {
	compute := func(ctx context.Context, own Units) {
		Charge(ctx, own)
		ofRequest, request := Open(ctx)
		Use(ctx, request)
		ofValue, value := OpenShared(ctx, "value")
		Charge(ofValue, 100)
		Use(ofRequest, value)
	}

	ctx, original := Open(t.Context())
	recorded, finish := Record(ctx)
	compute(recorded, 7)
	receipt, isComplete := finish()
	if !isComplete || original.Own() != 7 || original.Total() != 107 {
		t.Fatalf(
			"complete: %v; %d of %d units are its own, want 7 of 107",
			isComplete,
			original.Own(),
			original.Total(),
		)
	}

	ctx, loaded := Open(t.Context())
	receipt.Charge(ctx)
	ctx, later := Open(t.Context())
	compute(ctx, 20)
	var meter Meter
	if got := [3]Units{loaded.Own(), meter.Add(loaded), meter.Add(later)}; got != [3]Units{7, 107, 20} {
		t.Errorf("the work is %v, want [7 107 20]", got)
	}
}

func TestReceiptIsIncompleteWithUnnamedWork(t *testing.T) {
	recorded, finish := Record(t.Context())
	ofValue, value := Open(recorded)
	Charge(ofValue, 1)
	Use(recorded, value)
	if _, isComplete := finish(); isComplete {
		t.Error("the receipt is complete, although another process cannot identify the value")
	}
}
