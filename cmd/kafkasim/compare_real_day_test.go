package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// An oversized measurement file is rejected before it is read or anything is simulated. The error
// gives its size and suggests how to reduce it.
func TestCompareRejectsOversizedMeasurementFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "measured.csv")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	// Truncating creates an oversized sparse file, which uses no disk space.
	if err := os.Truncate(path, maxMeasurementFileBytes+1); err != nil {
		t.Fatal(err)
	}
	var stdout, stderr strings.Builder
	code := run(t.Context(), []string{"compare", "frozen-leader", "--with", path}, strings.NewReader(""), &stdout,
		&stderr)
	if code != exitUsage {
		t.Errorf("exit code %d, want %d", code, exitUsage)
	}
	golden.NewMessages(t).Check(t, "stderr", stableText(stderr.String()))
}
