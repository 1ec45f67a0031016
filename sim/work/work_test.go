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
