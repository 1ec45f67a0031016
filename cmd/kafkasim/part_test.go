package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestMergeRejectsInterruptedPartialResult interrupts `kafkasim run --part` and checks that its
// output file is marked as incomplete. `kafkasim merge` must reject the file and print the command
// to rerun it.
func TestMergeRejectsInterruptedPartialResult(t *testing.T) {
	effort.SkipIfShort(t)
	path := filepath.Join(t.TempDir(), "part.json")
	p := program{getenv: func(string) string { return "" }, simulateRunRange: func(ctx context.Context, spec *scenario.Spec, o models.Options, span part.RunRange) (*part.PartialResultRecorder, error) {
		o.Progress = func(done, _ int) {
			if done == 2 {
				sendInterrupt(t)
				<-ctx.Done()
			}
		}
		return models.SimulateRunRange(ctx, spec, o, span)
	}}
	var stdout, stderr strings.Builder
	args := []string{"run", "leader-crash-acks-1", "--replications", "40", "--part", "1..20", "--json", path, "--parallel", "1"}
	if code := p.run(t.Context(), args, strings.NewReader(""), &stdout, &stderr); code != exitInterrupted || stdout.String() != "" {
		t.Errorf("exit code %d, want %d; stdout %q", code, exitInterrupted, stdout.String())
	}
	if !strings.Contains(stderr.String(), "run this part again") || !strings.Contains(mustReadFile(t, path), `"partial": true`) {
		t.Errorf("neither stderr nor the file may hide that it is partial:\n%s", stderr.String())
	}
	got := executeCommand(nil, "merge", path)
	want := regexp.MustCompile(`part.json was interrupted after [2-9] of 20 runs; run it again:\n  ` +
		`kafkasim run leader-crash-acks-1 --set replications=40 --part 1..20 --json `)
	if got.exitCode != exitRuntimeError || got.stdout != "" || !want.MatchString(got.stderr) {
		t.Errorf("exit code %d, want %d; stderr:\n%s", got.exitCode, exitRuntimeError, got.stderr)
	}
}

// A corrupt file from `kafkasim run --part` must fail the whole merge, because a changed byte could
// alter any number in the result.
func TestMergeRejectsCorruptPartialResult(t *testing.T) {
	intact := mustReadFile(t, "testdata/part-1.json")
	data := strings.Index(intact, `"data": "`) + len(`"data": "`)
	for name, c := range map[string]struct{ text, want string }{
		"cut":     {intact[:len(intact)-100], "the file is truncated"},
		"empty":   {"", "the file is truncated"},
		"begin":   {intact[:data+20] + "AAAA" + intact[data+24:], "the file is corrupt; copy it again, or rerun this part"},
		"middle":  {intact[:data+2000] + "AAAA" + intact[data+2004:], "the file is corrupt"},
		"newer":   {strings.Replace(intact, `"part": 1`, `"part": 2`, 1), "format 2, and this version reads up to 1; use a newer kafkasim"},
		"no part": {"scenario: mine", "this is not a partial result"},
	} {
		path := filepath.Join(t.TempDir(), "part.json")
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := executeCommand(nil, "merge", path); got.exitCode != exitRuntimeError || got.stdout != "" || !strings.Contains(got.stderr, c.want) {
			t.Errorf("%s: exit code %d; stderr:\n%s", name, got.exitCode, got.stderr)
		}
	}
}
