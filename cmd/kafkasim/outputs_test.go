package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// chdirToTempDirWith changes to a new temporary directory and writes the given files into it.
func chdirToTempDirWith(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

const smallScenario = `scenario: small
duration: 24 h
cluster: {brokers: 3, racks: 3, config: {file: server.properties}}
topics: [{name: events, partitions: 2, replication_factor: 3}]
producers: [{name: playback, topic: events, rate: 20/s, record_size: 1 KiB, client: franz-go}]
`

// setUpInputFiles changes to a temporary directory with one input file of each kind that commands
// read, and returns their contents by name.
func setUpInputFiles(t *testing.T) map[string]string {
	t.Helper()
	profile, _ := scenario.HardwareSource("container")
	all := map[string]string{
		"small.yaml": smallScenario, "server.properties": "min.insync.replicas=2\n", "profile.yaml": string(profile),
		"own.yaml": "currency: EUR\nregion: here\npriced: 2026-12-01\nmachines:\n  - {name: rack-server, cores: 32, " +
			"speed: 1.2, page_cache: 100 GiB, " +
			"network: 1250 MB/s, disk: 8 TB, disk_write: 2000 MB/s, disk_read: 4000 MB/s, price_per_hour: 0.5}\n",
		"measured.csv": "time,records/s\n00:00,20\n12:00,30\n",
	}
	chdirToTempDirWith(t, all)
	for name, args := range map[string][]string{
		"result.json":   {"run", "small.yaml", "--quiet", "--json", "-", "--set", "duration=1s"},
		"baseline.yaml": {"check", "small.yaml", "--quiet", "--update-baseline", "--baseline", "baseline.yaml"},
	} {
		got := executeCommand(simulateEmptyResult, args...)
		if got.exitCode != exitOK {
			t.Fatalf("%s: exit code %d: %s", args, got.exitCode, got.stderr)
		}
		all[name] = got.stdout
		if args[0] == "check" {
			all[name] = mustReadFile(t, name)
		}
	}
	chdirToTempDirWith(t, all)
	return all
}

// simulateEmptyResult is a fake simulator that returns a complete result without metrics.
func simulateEmptyResult(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
	set := emptyPartialResult(spec, spec.Replications)
	set.Partial = false
	return set, nil
}

// TestOutputNeverOverwritesInputOrOtherOutput checks that a command rejects an output path that
// refers to one of its inputs or other outputs, however the path is spelled. In each command, %s
// stands for the file.
func TestOutputNeverOverwritesInputOrOtherOutput(t *testing.T) {
	messages := golden.NewMessages(t)
	files := setUpInputFiles(t)
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(mustPath(filepath.Abs(".")), link); err != nil {
		t.Skip("no symbolic links here")
	}
	p := fakeProgram()
	p.simulate = simulateEmptyResult
	for i, c := range []struct{ file, command string }{
		{"small.yaml", "run small.yaml --json %s"},
		{"small.yaml", "run small.yaml --report %s"},
		{"small.yaml", "run small.yaml --trace %s"},
		{"small.yaml", "run small.yaml --part 1..1 --json %s"},
		{"server.properties", "run small.yaml --metrics %s"},
		{"small.yaml", "bounds small.yaml --json %s"},
		{"small.yaml", "measure small.yaml --json %s"},
		{"small.yaml", "verify small.yaml --json %s"},
		{"profile.yaml", "calibrate --from profile.yaml --out %s"},
		{"own.yaml", "plan --in 20MB/s --no-proof --catalogue own.yaml --json %s"},
		{"own.yaml", "plan --in 20MB/s --no-proof --catalogue own.yaml --write %s"},
		{"own.yaml", "plan --in 20MB/s --no-proof --catalogue own.yaml --report %s"},
		{"small.yaml", "plan small.yaml --no-proof --write %s"},
		{"small.yaml", "plan --cluster small.yaml --json %s"},
		{"server.properties", "check small.yaml --junit %s"},
		{"baseline.yaml", "check small.yaml --baseline baseline.yaml --junit %s"},
		{"baseline.yaml", "check small.yaml --baseline baseline.yaml --summary %s"},
		{"baseline.yaml", "check small.yaml --baseline baseline.yaml --update-baseline --summary %s"},
		{"result.json", "report result.json --html %s"},
		{"result.json", "report result.json --markdown %s"},
		{"result.json", "compare result.json small.yaml --markdown %s"},
		{"small.yaml", "compare result.json small.yaml --json %s"},
		{"measured.csv", "compare result.json --with measured.csv --report %s"},
		{"measured.csv", "compare result.json --with measured.csv --markdown %s"},
		{"new", "run small.yaml --json new --metrics %s"},
		{"new", "run small.yaml --json new --trace %s"},
		{"new", "run small.yaml --json new --report %s"},
		{"new", "check small.yaml --junit new --summary %s"},
		{"new", "check small.yaml --baseline new --update-baseline --summary %s"},
		{"new", "report result.json --html new --markdown %s"},
		{"new", "plan --in 20MB/s --no-proof --json new --write %s"},
		{"new", "compare result.json small.yaml --json new --markdown %s"},
	} {
		name := []string{c.file, "./" + c.file, filepath.Join(link, c.file)}[i%3]
		args := strings.Fields(strings.ReplaceAll(c.command, "%s", name))
		var stderr strings.Builder
		code := p.run(t.Context(), args, strings.NewReader(""), io.Discard, &stderr)
		if code != exitUsage || !strings.Contains(stderr.String(), name) {
			t.Errorf("%s: exit code %d: %s", args, code, stderr.String())
		}
		messages.Check(t, c.command, stableText(stderr.String()))
	}
	for _, name := range listDir(t, ".") {
		if got := mustReadFile(t, name); got != files[name] {
			t.Errorf("%s holds %q", name, got)
		}
	}
}

func mustPath(path string, err error) string {
	if err != nil {
		panic(err)
	}
	return path
}

// An interrupted run must save its partial result next to an earlier complete one instead of
// replacing it.
func TestPartialResultDoesNotOverwriteCompleteResult(t *testing.T) {
	messages := golden.NewMessages(t)
	simulateUntilInterrupt := func(ctx context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		sendInterrupt(t)
		<-ctx.Done()
		return emptyPartialResult(spec, 2), ctx.Err()
	}
	chdirToTempDirWith(t, map[string]string{"result.json": "whole", "page.html": "whole", "empty": ""})
	got := executeCommand(simulateUntilInterrupt, "run", "leader-crash-acks-1", "--json", "result.json", "--report",
		"page.html", "--metrics", "empty")
	if got.exitCode != exitInterrupted {
		t.Errorf("exit code %d", got.exitCode)
	}
	messages.Check(t, "stderr", linesMatching(got.stderr, `\.partial\.`))
	if result, page := mustReadFile(t, "result.json"),
		mustReadFile(t, "page.html"); result != "whole" || page != "whole" {
		t.Errorf("the earlier files hold %.20q and %.20q", result, page)
	}
	if got, want := listDir(t, "."),
		[]string{
			"empty", "page.html", "page.partial.html", "result.json", "result.partial.json",
		}; !slices.Equal(got, want) {
		t.Errorf("the folder holds %v, want %v", got, want)
	}
	if mustReadFile(t, "empty") == "" { // A partial result must replace an empty file, such as one that mktemp creates.
		t.Error("an empty file is nothing to keep")
	}
}

// Several checks may update the same baseline at once, for example under make -j.
func TestConcurrentBaselineUpdatesKeepAllEntries(t *testing.T) {
	files := map[string]string{"server.properties": ""}
	all := []string{"a", "b", "c", "d", "e", "f"}
	for _, name := range all {
		files[name+".yaml"] = strings.Replace(smallScenario, "small", name, 1)
	}
	chdirToTempDirWith(t, files)
	var barrier sync.WaitGroup
	barrier.Add(len(all))
	var done sync.WaitGroup
	for _, name := range all {
		done.Go(func() {
			got := executeCommand(
				func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
					barrier.Done()
					barrier.Wait() // Wait until all concurrent `kafkasim check` commands have read the baseline file.
					return simulateEmptyResult(ctx, spec, o)
				}, "check", name+".yaml", "--baseline", "baseline.yaml", "--update-baseline", "--quiet",
			)
			if got.exitCode != exitOK {
				t.Errorf("exit code %d: %s", got.exitCode, got.stderr)
			}
		})
	}
	done.Wait()
	text := mustReadFile(t, "baseline.yaml")
	for _, name := range all {
		if !strings.Contains(text, "\n- scenario: "+name+"\n") {
			t.Errorf("the baseline has no %s", name)
		}
	}
	if left := listDir(t, "."); len(left) != len(files)+1 {
		t.Errorf("the folder holds %v", left)
	}
}
