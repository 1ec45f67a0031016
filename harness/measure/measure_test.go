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

	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/journal"
)

func TestScenariosThatCannotBeMeasured(t *testing.T) {
	t.Parallel()
	if err := Check(parse(t, story)); err != nil {
		t.Errorf("a scenario that can be measured: %v", err)
	}
	for _, c := range []struct{ from, to, want string }{
		{"producers:", "services: {api: {threads: 1, time: 1 ms, publishes: safe}}\nrequests: [{name: web, to: api, rate: 1/s}]\nproducers:", "service api publishes"},
		{"producers:", "producers:\n  - {name: patient, topic: safe, arrivals: after_ack, record_size: 200 B}", "producer patient has arrivals: after_ack"},
		{"kind: broker_crash", "kind: machine_loss", "page cache"},
	} {
		text := strings.Replace(story, c.from, c.to, 1)
		var refusal *Refusal
		if err := Check(parse(t, text)); !errors.As(err, &refusal) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want something of %q", c.to, err, c.want)
		}
	}
}

// TestFaultsMeetLooksForLaggingFollowers: brokers look each 15 s for followers that lag by 30 s.
// Load begins at any phase of that where a cut is long enough to be seen, and is not kept waiting
// for it elsewhere.
func TestFaultsMeetLooksForLaggingFollowers(t *testing.T) {
	t.Parallel()
	for duration, want := range map[string]time.Duration{"20 s": 15 * time.Second, "15 s": beatPhase} {
		fault := "kind: broker_pause, target: leader of safe-0, duration: " + duration
		r := repetition{spec: parse(t, strings.Replace(story, "kind: broker_crash, target: leader of safe-0, duration: 6 s", fault, 1))}
		if got := r.longestPhase(); got != want {
			t.Errorf("with a pause of %s load may begin %s later, want %s", duration, got, want)
		}
	}
}

func TestLatenciesHaveSettled(t *testing.T) {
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
		{[]time.Duration{20 * ms, 0, 18 * ms}, false}, // a window in which nothing was acknowledged
	} {
		if got := settledDown(c.windows); got != c.want {
			t.Errorf("%v have settled: %v", c.windows, got)
		}
	}
}

// TestProgress follows journals as they are written: what a producer holds, and
// how far groups are.
func TestProgress(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	clients := []*client{
		{lives: []string{dir + "/producer"}}, {lives: []string{dir + "/consumer-0", dir + "/consumer-1"}},
	}
	clients[0].plan.Role, clients[1].plan.Role = journal.RoleProducer, journal.RoleConsumer
	clients[1].plan.Spec = parse(t, story)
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
		journal.Entry{Kind: journal.Sent}, journal.Entry{Kind: journal.Sent}, journal.Entry{Kind: journal.Sent},
		journal.Entry{Kind: journal.Acked}, journal.Entry{Kind: journal.Failed})
	write(dir+"/consumer-0", journal.RoleConsumer, journal.Entry{Kind: journal.Processed, Partition: 2, Offset: 40})
	write(dir+"/consumer-1", journal.RoleConsumer,
		journal.Entry{Kind: journal.Processed, Partition: 2, Offset: 31}, journal.Entry{Kind: journal.Processed, Topic: 1, Offset: 5})
	p := newProgress()
	if err := p.look(clients); err != nil {
		t.Fatal(err)
	}
	if got := p.tails[dir+"/producer"].open; got != 1 {
		t.Errorf("the producer holds %d records, want 1", got)
	}
	var at []int64
	for _, partition := range []ledger.Partition{{Partition: 2}, {Topic: 1}, {Topic: 1, Partition: 1}} {
		at = append(at, p.position[groupPartition{0, partition}])
	}
	if !slices.Equal(at, []int64{41, 6, 0}) {
		t.Errorf("the group is at %v, want [41 6 0]: what a restarted member reads again does not take it back", at)
	}
}

// A folder in memory outlives a run that was killed, and takes memory until somebody
// removes it.
func TestFoldersOfDeadRunsAreRemoved(t *testing.T) {
	dead := exec.Command("true")
	if err := dead.Run(); err != nil {
		t.Skip(err)
	}
	folders := map[int]bool{dead.Process.Pid: false, os.Getpid(): true}
	for pid := range folders {
		if err := os.MkdirAll(filepath.Join(memory(), fmt.Sprintf("%s%d-test", folderPrefix, pid)), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	var words strings.Builder
	sweepFolders(&words)
	for pid, kept := range folders {
		folder := filepath.Join(memory(), fmt.Sprintf("%s%d-test", folderPrefix, pid))
		if _, err := os.Stat(folder); (err == nil) != kept {
			t.Errorf("%s: %v, kept should be %t", folder, err, kept)
		}
		_ = os.RemoveAll(folder)
	}
	if got := strings.Count(words.String(), "removed "); got < 1 {
		t.Errorf("nothing was said: %q", words.String())
	}
}

// TestKeepingTwice sees that a run may keep what it saw where another one has, and that
// nothing of the other is taken for its own.
func TestKeepingTwice(t *testing.T) {
	t.Parallel()
	keep := t.TempDir()
	for _, name := range []string{"producer-1", "producer-2"} {
		r := &repetition{spec: parse(t, story), options: &Options{Keep: keep}, folder: t.TempDir()}
		if err := os.WriteFile(filepath.Join(r.folder, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := r.keepJournals(); err != nil {
			t.Fatal(err)
		}
		kept, err := os.ReadDir(filepath.Join(r.keepFolder(), "journals"))
		if err != nil || len(kept) != 1 || kept[0].Name() != name {
			t.Errorf("kept %v, want %s alone: %v", kept, name, err)
		}
	}
}
