package batch

import "testing"

func TestEveryEventKindHasHandler(t *testing.T) {
	t.Parallel()
	rules := eventDispatchRules
	for kind := evMessageArrival; kind < eventKindCount; kind++ {
		if rules[kind].handle == nil {
			t.Errorf("nothing happens at an event of kind %d (event.go)", kind)
		}
	}
}
