package explain

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestEveryFailureModeHasRootCauseDescription checks that each failure mode that is named in
// testdata has a one-line root cause text for the run summary.
func TestEveryFailureModeHasRootCauseDescription(t *testing.T) {
	files, err := filepath.Glob("testdata/*")
	if err != nil {
		t.Fatal(err)
	}
	fixFiles, err := filepath.Glob("testdata/cures/*")
	if err != nil {
		t.Fatal(err)
	}
	seen := 0
	for _, file := range append(files, fixFiles...) {
		text, err := os.ReadFile(file)
		if err != nil {
			continue // Skip entries that cannot be read as files, such as directories.
		}
		for _, m := range regexp.MustCompile(`metric=(\S+) class=(\S+)`).FindAllStringSubmatch(string(text), -1) {
			seen++
			if describeFailureMode(strings.ReplaceAll(m[2], "-", " ")) == "" {
				t.Errorf("%s: %s has no reason for a story of class %s", file, m[1], m[2])
			}
		}
	}
	if seen < 20 {
		t.Errorf("%d stories were found, want at least 20", seen)
	}
}
