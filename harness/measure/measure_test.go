package measure

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

func TestCheckRejectsUnsupportedScenarios(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	if err := Check(mustParseScenario(t, leaderCrashScenario)); err != nil {
		t.Errorf("a scenario that can be measured: %v", err)
	}
	for _, c := range []struct{ from, to string }{
		{
			"producers:",
			"services: {api: {threads: 1, time: 1 ms, publishes: safe}}\nrequests: [{name: web, to: api, " +
				"rate: 1/s}]\nproducers:",
		},
		{"producers:", "producers:\n  - {name: patient, topic: safe, arrivals: after_ack, record_size: 200 B}"},
		{"kind: broker_crash", "kind: machine_loss"},
		{"name: careful,", "name: careful, source: outbox,"},
		{"client: franz-go, config: {acks: all}", "client: franz-go, transactions: {every: 500 ms}, config: {acks: 1}"},
		{"group: watchers,", "group: watchers, deduplicate: true,"},
	} {
		checkUnsupported(t, messages, c.to, strings.Replace(leaderCrashScenario, c.from, c.to, 1))
	}
}

// checkUnsupported checks that a scenario cannot be measured, and compares the reason with the golden
// message of a case.
func checkUnsupported(t *testing.T, messages *golden.Messages, name, source string) {
	t.Helper()
	err := Check(mustParseScenario(t, source))
	if _, ok := errors.AsType[*UnsupportedError](err); !ok {
		t.Errorf("%s: got %v, want an UnsupportedError", name, err)
		return
	}
	messages.Check(t, name, err.Error())
}

// TestLoadStartJitterCoversISRCheckInterval checks the random delay before the load starts. Brokers
// check every 15 s for followers that lag by 30 s. The delay must span those 15 s if an injected
// fault lasts longer than 15 s, and must stay short otherwise.
func TestLoadStartJitterCoversISRCheckInterval(t *testing.T) {
	t.Parallel()
	for duration, want := range map[string]time.Duration{"20 s": 15 * time.Second, "15 s": defaultLoadStartJitter} {
		fault := "kind: broker_pause, target: leader of safe-0, duration: " + duration
		r := repetition{
			spec: mustParseScenario(t, strings.Replace(leaderCrashScenario,
				"kind: broker_crash, target: leader of safe-0, duration: 6 s", fault, 1)),
		}
		if got := r.maxLoadStartJitter(); got != want {
			t.Errorf("with a pause of %s load may begin %s later, want %s", duration, got, want)
		}
	}
}

func TestIsLatencyStable(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, c := range []struct {
		windows []time.Duration
		want    bool
	}{
		{nil, false},
		{[]time.Duration{10 * ms, 10 * ms}, false},
		{[]time.Duration{900 * ms, 400 * ms, 100 * ms, 20 * ms}, false},
		{[]time.Duration{900 * ms, 20 * ms, 16 * ms, 18 * ms}, true},
		// A p95 of 0 means that no record was acknowledged in that window, which is not stable.
		{[]time.Duration{20 * ms, 0, 18 * ms}, false},
	} {
		if got := isLatencyStable(c.windows); got != c.want {
			t.Errorf("%v have settled: %v", c.windows, got)
		}
	}
}

// TestProgressTrackerFollowsJournals checks the producer's in-flight count and the group's
// positions derived from journals.
func TestProgressTrackerFollowsJournals(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	clients := []*client{
		{journalPaths: []string{dir + "/producer"}}, {journalPaths: []string{dir + "/consumer-0", dir + "/consumer-1"}},
	}
	clients[0].processConfig.Role = journal.RoleProducer
	clients[1].processConfig.Role = journal.RoleConsumer
	clients[1].processConfig.Spec = mustParseScenario(t, leaderCrashScenario)
	write := func(path, role string, entries ...journal.Entry) {
		w, err := journal.Create(path, journal.Header{Role: role})
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range entries {
			w.Append(e)
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
	}
	write(dir+"/producer", journal.RoleProducer,
		journal.Entry{Kind: journal.RecordSent}, journal.Entry{Kind: journal.RecordSent},
		journal.Entry{Kind: journal.RecordSent},
		journal.Entry{Kind: journal.RecordAcked}, journal.Entry{Kind: journal.RecordFailed})
	write(dir+"/consumer-0", journal.RoleConsumer, journal.Entry{
		Kind: journal.RecordProcessed, Partition: 2, Offset: 40,
	})
	write(dir+"/consumer-1", journal.RoleConsumer,
		journal.Entry{Kind: journal.RecordProcessed, Partition: 2, Offset: 31}, journal.Entry{
			Kind: journal.RecordProcessed, TopicIndex: 1, Offset: 5,
		})
	p := newProgressTracker()
	if err := p.poll(clients); err != nil {
		t.Fatal(err)
	}
	if got := p.journalsByPath[dir+"/producer"].inFlightCount; got != 1 {
		t.Errorf("the producer holds %d records, want 1", got)
	}
	var at []int64
	for _, partition := range []ledger.Partition{{Partition: 2}, {Topic: 1}, {Topic: 1, Partition: 1}} {
		at = append(at, p.nextOffsets[groupPartition{0, partition}])
	}
	if !slices.Equal(at, []int64{41, 6, 0}) {
		t.Errorf("the group is at %v, want [41 6 0]: what a restarted member reads again does not take it back", at)
	}
}

// TestStaleTempDirsAreRemoved checks that the temporary directory of a killed run is removed. The
// directory is memory-backed, so it would otherwise keep using memory.
func TestStaleTempDirsAreRemoved(t *testing.T) {
	dead := exec.Command("true")
	if err := dead.Run(); err != nil {
		t.Skip(err)
	}
	folders := map[int]bool{dead.Process.Pid: false, os.Getpid(): true}
	for pid := range folders {
		if err := os.MkdirAll(filepath.Join(tempRootDir(), fmt.Sprintf("%s%d-test", tempDirPrefix, pid)),
			0o700); err != nil {
			t.Fatal(err)
		}
	}
	var output strings.Builder
	removeStaleTempDirs(&output)
	for pid, kept := range folders {
		folder := filepath.Join(tempRootDir(), fmt.Sprintf("%s%d-test", tempDirPrefix, pid))
		if _, err := os.Stat(folder); (err == nil) != kept {
			t.Errorf("%s: %v, kept should be %t", folder, err, kept)
		}
		if strings.Contains(output.String(), folder) == kept {
			t.Errorf("%s is kept: %t, but the log is %q", folder, kept, output.String())
		}
		_ = os.RemoveAll(folder)
	}
}

// TestSaveJournalsReplacesJournalsOfEarlierRun checks that two runs can share a raw data directory without
// mixing their journals.
func TestSaveJournalsReplacesJournalsOfEarlierRun(t *testing.T) {
	t.Parallel()
	rawDataDir := t.TempDir()
	for _, name := range []string{"producer-1", "producer-2"} {
		r := &repetition{
			spec:    mustParseScenario(t, leaderCrashScenario),
			options: &Options{RawDataDir: rawDataDir},
			tempDir: t.TempDir(),
		}
		if err := os.WriteFile(filepath.Join(r.tempDir, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := r.saveJournals(); err != nil {
			t.Fatal(err)
		}
		kept, err := os.ReadDir(filepath.Join(r.rawDataDir(), "journals"))
		if err != nil || len(kept) != 1 || kept[0].Name() != name {
			t.Errorf("kept %v, want %s alone: %v", kept, name, err)
		}
	}
}
