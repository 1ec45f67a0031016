package objectives_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

// explanations collects the words of verdicts, so that only golden files depend on their wording.
type explanations struct{ text strings.Builder }

func (e *explanations) add(name string, o *result.ObjectiveResult) {
	if o.Words != "" {
		fmt.Fprintf(&e.text, "%s\n    %v: %s\n", name, o.Verdict, o.Words)
	}
}

// checkGolden compares the explanations with the file in testdata that is named after the test.
func (e *explanations) checkGolden(t *testing.T) {
	t.Helper()
	golden.File(t, filepath.Join("testdata", strings.TrimPrefix(t.Name(), "Test")+".txt"), e.text.String())
}
