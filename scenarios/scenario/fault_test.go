package scenario

import (
	"testing"
	"time"
)

func TestSkipWarningNamesALineOnlyIfTheFaultHasOne(t *testing.T) {
	t.Parallel()
	for want, f := range map[string]Fault{
		"fault 2 (line 12) at 5 s was skipped: no target": {At: 5 * time.Second, Line: 12},
		"fault 2 at 5 s was skipped: no target":           {At: 5 * time.Second},
		SkippedRandomFaultsWarning:                        {At: 5 * time.Second, IsSampled: true},
	} {
		if got := f.SkipWarning(1, "no target").String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
