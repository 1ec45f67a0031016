package effort

import (
	"fmt"
	"testing"
)

func TestEachCaseAndSeedRunsInOneTarget(t *testing.T) {
	letters := []string{"a", "b", "c", "d"}
	for value, want := range map[string]string{
		QuickTarget: "[a] [a d] [5 6] [false]",
		LongTarget:  "[b c d] [b c] [7 8 9] [true]",
	} {
		t.Setenv(Variable, value)
		var ran []bool
		for _, isSlow := range []bool{false, true} {
			t.Run("case", func(t *testing.T) {
				LongIf(t, isSlow)
				ran = append(ran, isSlow)
			})
		}

		seeds := Seeds(t, Counts{First: 5, Quick: 2, Long: 3})
		if got := fmt.Sprint(Cases(1, letters), Sample(3, letters), seeds, ran); got != want {
			t.Errorf("the target %q runs %s, want %s", value, got, want)
		}
	}
}
