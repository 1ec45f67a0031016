package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// An oversized measurement file is rejected before it is read or anything is simulated. The error
// gives its size and suggests how to reduce it.
func TestCompareRejectsOversizedMeasurementFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "measured.csv")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(path, maxMeasurementFileBytes+1); err != nil { // Truncating creates an oversized sparse file, which uses no disk space.
		t.Fatal(err)
	}
	var stdout, stderr strings.Builder
	code := run(t.Context(), []string{"compare", "frozen-leader", "--with", path}, strings.NewReader(""), &stdout, &stderr)
	const want = "measured.csv is too large (129 MiB); the limit is 128 MiB; export one value per minute, or only the columns"
	if code != exitUsage || !strings.Contains(stderr.String(), want) {
		t.Errorf("exit code %d, %s; want %q", code, stderr.String(), want)
	}
}
