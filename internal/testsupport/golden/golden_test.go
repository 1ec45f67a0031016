package golden

import (
	"fmt"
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
	message string
}

func (r *failureRecorder) Errorf(format string, args ...any) {
	r.message = fmt.Sprintf(format, args...)
}

func TestMissingFileDoesNotMatchEmptyOutput(t *testing.T) {
	t.Setenv("GOLDEN", "")
	r := &failureRecorder{TB: t}
	File(r, "testdata/missing.txt", "")
	if r.message == "" {
		t.Error("the comparison passed")
	}
}

func TestFailureShowsOnlyTheChangeAndHowToAcceptIt(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GOLDEN", "")
	common := "distant\n1\n2\n3\n"
	write(t, "want.txt", []byte(common+"old\n"))

	r := &failureRecorder{TB: t}
	File(r, "want.txt", common+"new\n")
	isDiff := strings.Contains(r.message, "-old\n+new\n") && !strings.Contains(r.message, "distant")
	if !isDiff || !strings.Contains(r.message, "make golden RUN="+t.Name()) {
		t.Errorf("the message is %q", r.message)
	}
}
