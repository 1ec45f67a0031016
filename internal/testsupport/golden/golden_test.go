package golden

import (
	"strings"
	"testing"
)

func TestOnlyAFullUpdateRemovesUncheckedSections(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GOLDEN", "update")
	for _, isPartial := range []bool{true, false} {
		var path string
		t.Run("update", func(t *testing.T) {
			m := NewMessages(t)
			path = m.path
			m.sections["old"] = "stale\n"
			m.keepsUnchecked = isPartial
			m.Check(t, "new", "fresh")
		})
		text, _ := read(t, path)
		if !strings.Contains(string(text), "fresh") || strings.Contains(string(text), "stale") != isPartial {
			t.Errorf("partial=%v: the file has %q", isPartial, text)
		}
	}
}

// A failureRecorder notes a failure instead of reporting it.
type failureRecorder struct {
	testing.TB
	hasFailed bool
}

func (r *failureRecorder) Errorf(string, ...any) { r.hasFailed = true }

func TestMissingFileDoesNotMatchEmptyOutput(t *testing.T) {
	t.Setenv("GOLDEN", "")
	r := &failureRecorder{TB: t}
	File(r, "testdata/missing.txt", "")
	if !r.hasFailed {
		t.Error("the comparison passed")
	}
}
