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

// TestAnInterruptedPartIsToBeRunAgain: the file says so, and so does merge, with the command.
func TestAnInterruptedPartIsToBeRunAgain(t *testing.T) {
	effort.Slow(t)
	path := filepath.Join(t.TempDir(), "part.json")
	p := program{getenv: func(string) string { return "" }, simulatePart: func(ctx context.Context, spec *scenario.Spec, o models.Options, span part.Span) (*part.Recorder, error) {
		o.Progress = func(done, _ int) {
			if done == 2 {
				interrupt(t)
				<-ctx.Done()
			}
		}
		return models.SimulatePart(ctx, spec, o, span)
	}}
	var stdout, stderr strings.Builder
	args := []string{"run", "leader-crash-acks-1", "--replications", "40", "--part", "1..20", "--json", path, "--parallel", "1"}
	if code := p.run(t.Context(), args, strings.NewReader(""), &stdout, &stderr); code != exitInterrupted || stdout.String() != "" {
		t.Errorf("exit code %d, want %d; stdout %q", code, exitInterrupted, stdout.String())
	}
	if !strings.Contains(stderr.String(), "has to be run again") || !strings.Contains(content(t, path), `"partial": true`) {
		t.Errorf("neither stderr nor the file may hide that it is partial:\n%s", stderr.String())
	}
	got := execute(nil, "merge", path)
	want := regexp.MustCompile(`part.json was interrupted after [2-9] of 20 runs; run it again:\n  ` +
		`kafkasim run leader-crash-acks-1 --set replications=40 --part 1..20 --json `)
	if got.code != exitBroken || got.stdout != "" || !want.MatchString(got.stderr) {
		t.Errorf("exit code %d, want %d; stderr:\n%s", got.code, exitBroken, got.stderr)
	}
}

// TestADamagedPartIsRefused, and with it the result: a byte that changed on the way could be any number.
func TestADamagedPartIsRefused(t *testing.T) {
	whole := content(t, "testdata/part-1.json")
	data := strings.Index(whole, `"data": "`) + len(`"data": "`)
	for name, c := range map[string]struct{ text, want string }{
		"cut":     {whole[:len(whole)-100], "the end of the file is missing"},
		"empty":   {"", "the end of the file is missing"},
		"begin":   {whole[:data+20] + "AAAA" + whole[data+24:], "the part is damaged; copy it again, or run it again"},
		"middle":  {whole[:data+2000] + "AAAA" + whole[data+2004:], "the part is damaged"},
		"newer":   {strings.Replace(whole, `"part": 1`, `"part": 2`, 1), "format 2, and this version reads up to 1; use a newer kafkasim"},
		"no part": {"scenario: mine", "this is no part of a run"},
	} {
		path := filepath.Join(t.TempDir(), "part.json")
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := execute(nil, "merge", path); got.code != exitBroken || got.stdout != "" || !strings.Contains(got.stderr, c.want) {
			t.Errorf("%s: exit code %d; stderr:\n%s", name, got.code, got.stderr)
		}
	}
}
