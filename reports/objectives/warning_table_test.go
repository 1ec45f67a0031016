package objectives

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

// declaredKinds returns the constants of package diag, and any kind that the parser or the importer names by a string.
func declaredKinds(t *testing.T) (kinds []diag.Kind) {
	t.Helper()
	pattern := regexp.MustCompile(`(?:\w +(?:diag\.)?Kind = |\.warn\(\s*|\.warnCaveat\(\s*|diag\.Kind\()"(\w+)"`)
	for _, dir := range []string{"diag", "parse", "importer"} {
		files, _ := filepath.Glob(filepath.Join("..", "..", "scenarios", dir, "*.go"))
		for _, file := range files {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			for _, match := range pattern.FindAllSubmatch(source, -1) {
				if !strings.HasSuffix(file, "_test.go") {
					kinds = append(kinds, diag.Kind(match[1]))
				}
			}
		}
	}
	return kinds
}

func TestEveryKindOfWarningHasAnEffect(t *testing.T) {
	t.Parallel()
	kinds := declaredKinds(t)
	for _, kind := range kinds {
		if e := effectOfWarning[kind]; e.reason == "" && len(e.metrics) == 0 {
			t.Errorf(
				"%s needs an entry in effectOfWarning: the metrics that it undermines, or why there are none",
				kind,
			)
		}
	}
	for kind, e := range effectOfWarning {
		if !slices.Contains(kinds, kind) {
			t.Errorf("the kind %s does not exist", kind)
		}
		for _, prefix := range e.metrics {
			if len(result.MetricNamesWithPrefix(prefix)) == 0 {
				t.Errorf("%s: no metric starts with %q", kind, prefix)
			}
		}
	}
}
