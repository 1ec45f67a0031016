package parse

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// checkError checks that there is an error, and compares it with the golden message of a case.
func checkError(t *testing.T, messages *golden.Messages, name string, err error) {
	t.Helper()
	if err == nil {
		t.Errorf("%s: got no error", name)
		return
	}
	messages.Check(t, name, err.Error())
}

// checkProblems checks that there are problems, and compares them with the golden messages of a case.
func checkProblems(t *testing.T, messages *golden.Messages, name string, problems []scenario.Problem) {
	t.Helper()
	var errs []error
	for _, p := range problems {
		errs = append(errs, p)
	}
	checkError(t, messages, name, errors.Join(errs...))
}

// checkSingleProblem is like checkProblems, but requires exactly one problem.
func checkSingleProblem(t *testing.T, messages *golden.Messages, name string, problems []scenario.Problem) {
	t.Helper()
	if len(problems) > 1 {
		t.Errorf("%s: got %q, want one problem", name, problems)
	}
	checkProblems(t, messages, name, problems)
}

// checkLocation checks that a problem mentions a location, such as "kafka.yaml:2:25:".
func checkLocation(t *testing.T, problems []scenario.Problem, location string) {
	t.Helper()
	if !strings.Contains(fmt.Sprint(problems), location) {
		t.Errorf("got %q, want a problem at %s", problems, location)
	}
}

// checkWarning checks that there are warnings of a kind, and compares them with the golden messages of a
// case. If kind is empty, there must be no warning at all.
func checkWarning(t *testing.T, messages *golden.Messages, name string, warnings []scenario.Problem, kind diag.Kind) {
	t.Helper()
	var all []string
	var matching []scenario.Problem
	for _, w := range warnings {
		all = append(all, string(w.Kind)+": "+w.Message)
		if w.Kind == kind {
			matching = append(matching, w)
		}
	}
	if kind != "" && len(matching) > 0 {
		checkProblems(t, messages, name, matching)
	} else if kind != "" || len(warnings) > 0 {
		t.Errorf("%s: want the kind %q, got the warnings %q", name, kind, all)
	}
}

// checkSingleWarning is like checkWarning, but allows no other warning.
func checkSingleWarning(
	t *testing.T,
	messages *golden.Messages,
	name string,
	warnings []scenario.Problem,
	kind diag.Kind,
) {
	t.Helper()
	if len(warnings) > 1 {
		t.Errorf("%s: got %q, want at most one warning", name, warnings)
	}
	checkWarning(t, messages, name, warnings, kind)
}

// caveatsOf returns the warnings that reports show before the results.
func caveatsOf(spec *scenario.Spec) []scenario.Problem {
	return slices.DeleteFunc(slices.Clone(spec.Warnings), func(p scenario.Problem) bool { return !p.Doubt })
}

func hasWarningOfKind(spec *scenario.Spec, kind diag.Kind) bool {
	return slices.ContainsFunc(spec.Warnings, func(p scenario.Problem) bool { return p.Kind == kind })
}
