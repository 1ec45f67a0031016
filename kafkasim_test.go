package kafkasim_test

import (
	"context"
	"errors"
	"os/exec"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const ordersScenarioPath = "testdata/orders.yaml"

func mustLoad(t *testing.T, name string, overrides ...string) *scenario.Spec {
	t.Helper()
	spec, err := kafkasim.Load(name, overrides...)
	if err != nil {
		t.Fatal(err)
	}
	return spec
}

func TestRunRejectsInvalidSpecAndOptions(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		name    string
		spec    *scenario.Spec
		options kafkasim.Options
	}{
		{"no scenario", nil, kafkasim.Options{}},
		{"an empty scenario", &scenario.Spec{}, kafkasim.Options{}},
		// name: invalid on purpose
		{"an unknown model", mustLoad(t, ordersScenarioPath), kafkasim.Options{Plane: "days"}},
		{"alerts without a loader", mustLoad(t, "testdata/alerts.yaml"), kafkasim.Options{}},
	} {
		set, err := kafkasim.Run(t.Context(), c.spec, c.options)
		if set != nil || err == nil {
			t.Errorf("%s: got error %v, want one and no result", c.name, err)
		} else {
			messages.Check(t, c.name, err.Error())
		}
	}
}

func TestRunAddsRunsUntilThePrecisionIsReached(t *testing.T) {
	t.Parallel()
	spec := mustLoad(t, ordersScenarioPath, "replications=2",
		"precision={metric: produce.stall, relative_error: 1 %, max_time: 5 min}")
	set, err := kafkasim.Run(t.Context(), spec, kafkasim.Options{SkipCause: true})
	if err != nil {
		t.Fatal(err)
	}
	if got := set.RelativeError("produce.stall"); set.Replications <= 2 || set.Partial || !(got <= 0.01) {
		t.Errorf("%d runs, partial %v, relative error %g", set.Replications, set.Partial, got)
	}
	if set.Cause != nil {
		t.Error("the result has a root cause despite SkipCause")
	}
}

func TestCanceledSimulationReturnsPartialResult(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	options := kafkasim.Options{Workers: 1, Progress: func(int, int) { cancel() }}
	set, err := kafkasim.Run(ctx, mustLoad(t, ordersScenarioPath, "replications=1000"), options)
	if !errors.Is(err, context.Canceled) || set == nil {
		t.Fatalf("got error %v, want context.Canceled and a result", err)
	}
	if !set.Partial || set.Replications == 0 || len(set.Objectives) != 1 || set.Cause != nil {
		t.Errorf("partial %v, %d runs, verdicts %v, cause %v", set.Partial, set.Replications, set.Objectives, set.Cause)
	}
}

func TestPackageDoesNotImportPrometheusOrNet(t *testing.T) {
	t.Parallel()
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", ".")
	list.Env = append(list.Environ(), "GOOS=js", "GOARCH=wasm")
	out, err := list.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for name := range strings.FieldsSeq(string(out)) {
		if name == "net" || name == "net/http" || strings.Contains(name, "prometheus") {
			t.Errorf("the package depends on %s", name)
		}
	}
}

func TestRunComparesModelsOnRequest(t *testing.T) {
	t.Parallel()
	spec := mustLoad(t, ordersScenarioPath, "replications=1", "faults=[{at: 5 s, kind: broker_stop, target: broker 1}]")
	set, err := kafkasim.Run(t.Context(), spec, kafkasim.Options{Plane: "flow", SkipCause: true, Exact: true})
	if err != nil {
		t.Fatal(err)
	}
	if len(set.Exact) != 1 || set.Exact[0].BatchRuns != 1 {
		t.Errorf("got %+v, want one window with one run of the batch model", set.Exact)
	}
}
