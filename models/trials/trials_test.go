package trials_test

import (
	"errors"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/trials"
)

func newTrial(key string, err error) trials.Trial {
	return trials.Trial{Key: key, Simulate: func() (*result.Set, error) { return new(result.Set), err }}
}

func TestOnlySuccessfulTrialsWithAKeyAreKept(t *testing.T) {
	t.Parallel()
	var r trials.Runner
	first := r.Run(newTrial("a", nil), newTrial("", nil), newTrial("b", errors.ErrUnsupported))
	if failed := first[2]; failed.Set != nil || !errors.Is(failed.Err, errors.ErrUnsupported) {
		t.Errorf("the failed trial has the outcome %+v", failed)
	}
	second := r.Run(newTrial("a", nil), newTrial("", nil), newTrial("b", nil))
	for i, isKept := range []bool{true, false, false} {
		if o := second[i]; o.IsRepeated != isKept || (o.Set == first[i].Set) != isKept {
			t.Errorf("trial %d: got %+v after %+v", i, o, first[i])
		}
	}
}

func TestFirstOfEqualTrialsIsChargedEvenIfItEndsLast(t *testing.T) {
	t.Parallel()
	r := trials.Runner{ParallelFor: func(n int, do func(int)) {
		for i := range n {
			do(n - 1 - i)
		}
	}}
	got := r.Run(newTrial("a", nil), newTrial("a", nil))
	if got[0].IsRepeated || !got[1].IsRepeated || r.Kept("a") != got[0].Set {
		t.Errorf("got %+v", got)
	}
}
