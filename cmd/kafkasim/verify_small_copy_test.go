package main

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/verify/verifier"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A fakeEngine carries every load that its checks do not reject. Either may be nil.
type fakeEngine struct{ checkLoad, checkCapacity func(*scenario.Spec) error }

func (e fakeEngine) findSize(context.Context, io.Writer) (engineSize, error) { return e, nil }

func (e fakeEngine) CheckLoad(spec *scenario.Spec) error {
	if e.checkLoad == nil {
		return nil
	}
	return e.checkLoad(spec)
}

func (e fakeEngine) CheckCapacity(spec *scenario.Spec) error {
	if e.checkCapacity == nil {
		return nil
	}
	return e.checkCapacity(spec)
}

func TestVerifyChecksTheEngineBeforeAnySimulation(t *testing.T) {
	t.Parallel()
	p := fakeProgram()
	acceptOnlyCopies := func(spec *scenario.Spec) error {
		if strings.HasSuffix(spec.Name, "-small-copy") {
			return nil
		}
		return errors.New("too few cores")
	}
	p.findEngineSize = fakeEngine{checkLoad: acceptOnlyCopies}.findSize

	got, _ := executeVerify(t, p, "--set", "duration=10 min", "--runs", "40", "--quiet", "--json", "-")
	if parseVerification(t, got.stdout).Scenarios[0].SmallCopy == nil {
		t.Error("a large scenario that the engine cannot carry got no small copy")
	}

	p.simulate = nil
	p.calibrateHardware = nil
	got, _ = executeVerify(t, p)
	if got.exitCode != exitInvalidInput || !strings.Contains(got.stderr, "too few cores") {
		t.Errorf("a small scenario that the engine cannot carry: %+v", got)
	}
}

func TestVerifyChecksAndKeepsSmallCopyOfLongScenario(t *testing.T) {
	t.Parallel()
	p := fakeProgram()
	got, dir := executeVerify(t, p, "--set", "duration=24 h", "--runs", "40", "--quiet", "--keep", "$DIR/kept",
		"--report", "$DIR/page.html", "--markdown", "$DIR/page.md")
	if got.exitCode != exitOK {
		t.Fatalf("%+v", got)
	}
	kept := filepath.Join(dir, "kept")
	first := parseVerification(t, mustReadFile(t, filepath.Join(kept, "verification.json"))).Scenarios[0]
	for _, output := range []string{got.stdout, mustReadFile(t, dir+"/page.html"), mustReadFile(t, dir+"/page.md")} {
		if !strings.Contains(output, first.SmallCopy.Notice()) ||
			!strings.Contains(output, first.SmallCopy.Changes[0]) {
			t.Errorf("the output does not describe the copy:\n%.2000s", output)
		}
	}

	p.measureOnRealKafka = nil
	args := []string{"--measured", kept, "--hardware", "any", "--runs", "40", "--json", "-"}
	got, _ = executeVerify(t, p, args...)
	again := parseVerification(t, got.stdout).Scenarios[0]
	if again.SpecSHA256 != first.SpecSHA256 || !slices.Equal(again.SmallCopy.Changes, first.SmallCopy.Changes) {
		t.Errorf("--measured scored %+v, want %+v", again.SmallCopy, first.SmallCopy)
	}

	origin := filepath.Join(kept, first.Name, verifier.SmallCopyOriginFile)
	other := strings.Replace(mustReadFile(t, origin), "partitions: ", "partitions: 1", 1)
	if err := os.WriteFile(origin, []byte(other), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, _ = executeVerify(t, p, args...); got.exitCode != exitRuntimeError {
		t.Errorf("the copy of another scenario was accepted: %+v", got)
	}
}
