package load

import (
	"context"
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// startChildProcess runs the test binary as a separate client process; see TestMain.
func startChildProcess(t *testing.T, p ClientProcessConfig) *Process {
	t.Helper()
	t.Setenv(childProcessEnvVar, "yes")
	proc, err := Start(t.Context(), CommandLauncher([]string{os.Args[0]}), p)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = proc.Kill() })
	return proc
}

func pidOf(p *Process) int { return p.child.(localChildProcess).Process.Pid }

// waitUntilStopped waits until every thread of the process has stopped. On a busy machine, threads
// keep running for some time after SIGSTOP is sent.
func waitUntilStopped(t *testing.T, p *Process) {
	t.Helper()
	var status syscall.WaitStatus
	_, err := syscall.Wait4(pidOf(p), &status, syscall.WUNTRACED, nil)
	if err != nil || !status.Stopped() {
		t.Fatalf("the process did not stop: status %#x, error %v", status, err)
	}
}

func timeoutContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	t.Cleanup(cancel)
	return ctx
}

// TestKilledProcessLeavesCompleteJournal kills a consumer and a producer while they are working.
// Their journals must have no gaps, and every record in the Kafka log must have a RecordSent
// journal entry.
func TestKilledProcessLeavesCompleteJournal(t *testing.T) {
	c := startFakeCluster(t)
	spec := specWithClients(t, `producers:
  - {name: playback, topic: events, instances: 2, rate: 2000/s, record_size: 100 B, client: franz-go, config: {acks: 1}}
`+consumerGroupYAML("config: {auto.commit.interval.ms: 200}", "time: 0.1 ms"))
	produce := newTestProcessConfig(t, spec, c, journal.RoleProducer)
	consume := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
	producer := startChildProcess(t, produce)
	consumer := startChildProcess(t, consume)
	for _, p := range []*Process{producer, consumer} {
		if err := p.WaitReady(timeoutContext(t)); err != nil {
			t.Fatal(err)
		}
	}
	waitForJournal(t, consume.Journal, "the member works", hasAtLeastEntries(500, journal.RecordProcessed))
	for _, p := range []*Process{producer, consumer} {
		if _, err := p.Kill(); err != nil {
			t.Fatal(err)
		}
		if err := p.Wait(timeoutContext(t)); err != nil {
			t.Errorf("a process that was killed on purpose: %v", err)
		}
		if _, err := p.Pause(); err == nil {
			t.Error("a process that has ended was frozen")
		}
	}
	sent := map[journal.RecordID]bool{}
	for _, e := range readJournal(t, produce.Journal).Entries {
		switch e.Kind { //nolint:exhaustive // other entries are irrelevant to this test
		case journal.RecordSent:
			sent[e.RecordID] = true
		case journal.ShutdownCompleted, journal.ShutdownRequested:
			t.Errorf("%+v of a process that was killed", e)
		}
	}
	for id := range readCommittedRecords(t, c) {
		if !sent[id] {
			t.Errorf("%+v is in the log and was not sent", id)
		}
	}
	next := map[int32]int64{}
	for _, e := range readJournal(t, consume.Journal).Entries {
		if e.Kind == journal.RecordProcessed {
			if e.Offset != next[e.Partition] {
				t.Errorf("%+v, want the offset %d", e, next[e.Partition])
			}
			next[e.Partition] = e.Offset + 1
		}
	}
	for _, p := range []ClientProcessConfig{produce, consume} {
		if _, err := os.Stat(p.Journal + ".plan"); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the plan is left over: %v", err)
		}
	}
}

// TestPausedProcessStopsAndResumes checks that a paused consumer processes nothing and continues
// after Resume.
func TestPausedProcessStopsAndResumes(t *testing.T) {
	c := startFakeCluster(t)
	produceRecords(t, c, 600)
	spec := specWithClients(t, consumerGroupYAML("config: {max.poll.records: 10}", "time: 10 ms"))
	p := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
	proc := startChildProcess(t, p)
	waitForJournal(t, p.Journal, "the member works", hasAtLeastEntries(20, journal.RecordProcessed))
	if _, err := proc.Pause(); err != nil {
		t.Fatal(err)
	}
	waitUntilStopped(t, proc)
	before := countEntries(readJournal(t, p.Journal).Entries, journal.RecordProcessed)
	time.Sleep(300 * time.Millisecond)
	if after := countEntries(readJournal(t, p.Journal).Entries, journal.RecordProcessed); after != before {
		t.Errorf("%d records were processed by a frozen process", after-before)
	}
	if _, err := proc.Resume(); err != nil {
		t.Fatal(err)
	}
	waitForJournal(t, p.Journal, "the member goes on", hasAtLeastEntries(before+50, journal.RecordProcessed))
	if err := proc.SetSlowdown(0.01); err != nil {
		t.Fatal(err)
	}
	waitForJournal(t, p.Journal, "all is done", hasAtLeastEntries(600, journal.RecordProcessed))
	if err := proc.SetSlowdown(0); err == nil {
		t.Error("processing takes no time at all")
	}
	if err := proc.RequestShutdown(); err != nil {
		t.Fatal(err)
	}
	if err := proc.Wait(timeoutContext(t)); err != nil {
		t.Fatal(err)
	}
	if err := proc.RequestShutdown(); err == nil {
		t.Error("a process that has left was told to leave")
	}
	f := readJournal(t, p.Journal)
	if f.Entries[len(f.Entries)-1].Kind != journal.ShutdownCompleted || f.Header.PID != pidOf(proc) {
		t.Errorf("process %d: the journal of %d ends with %+v", pidOf(proc), f.Header.PID, f.Entries[len(f.Entries)-1])
	}
}

// TestChildExitsWhenStdinCloses closes a child's standard input, which is what happens when its
// parent exits.
func TestChildExitsWhenStdinCloses(t *testing.T) {
	c := startFakeCluster(t)
	spec := specWithClients(t, consumerGroupYAML("commit: after_each_poll", "time: 1 ms"))
	p := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
	proc := startChildProcess(t, p)
	if err := proc.WaitReady(timeoutContext(t)); err != nil {
		t.Fatal(err)
	}
	if err := proc.commandPipe.Close(); err != nil {
		t.Fatal(err)
	}
	if err := proc.Wait(timeoutContext(t)); err == nil || !strings.Contains(err.Error(), errParentGone.Error()) {
		t.Errorf("the child ended with %v, want its own words", err)
	}
	if err := syscall.Kill(pidOf(proc), 0); !errors.Is(err, syscall.ESRCH) {
		t.Errorf("the child is still there: %v", err)
	}
}

func TestProcessEndsWhenContextIsCanceled(t *testing.T) {
	c := startFakeCluster(t)
	spec := specWithClients(t, consumerGroupYAML("commit: after_each_poll", "time: 1 ms"))
	p := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
	t.Setenv(childProcessEnvVar, "yes")
	ctx, cancel := context.WithCancel(t.Context())
	proc, err := Start(ctx, CommandLauncher([]string{os.Args[0]}), p)
	if err != nil {
		t.Fatal(err)
	}
	if err := proc.WaitReady(timeoutContext(t)); err != nil {
		t.Fatal(err)
	}
	cancel()
	if err := proc.Wait(timeoutContext(t)); err == nil {
		t.Error("a process that was ended by its context has left in good order")
	}
}

func TestProcessStartFailuresAreReported(t *testing.T) {
	c := startFakeCluster(t)
	spec := specWithClients(t, consumerGroupYAML("commit: after_each_poll", "time: 1 ms"))
	p := newTestProcessConfig(t, spec, c, journal.RoleConsumer)
	t.Setenv(childProcessEnvVar, "yes")
	if _, err := Start(t.Context(), CommandLauncher(nil), p); err == nil {
		t.Error("a process without a command was started")
	}
	if _, err := Start(t.Context(), CommandLauncher([]string{"/no/such/program"}), p); err == nil {
		t.Error("a process of no program was started")
	}
	if _, err := os.Stat(p.Journal + ".plan"); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the plan is left over: %v", err)
	}
	if err := os.WriteFile(p.Journal, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	proc, err := Start(t.Context(), CommandLauncher([]string{os.Args[0]}), p)
	if err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{proc.WaitReady(timeoutContext(t)), proc.Wait(timeoutContext(t))} {
		if err == nil || !strings.Contains(err.Error(), "file exists") {
			t.Errorf("a process over another one's journal: %v, want its own words", err)
		}
	}
	silent, err := Start(t.Context(), CommandLauncher([]string{"sh", "-c", "exec sleep 30"}),
		newTestProcessConfig(t, spec, c, journal.RoleConsumer))
	if err == nil {
		short, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if err := silent.WaitReady(short); err == nil {
			t.Error("a silent process is ready")
		}
		if err := silent.Wait(short); err == nil {
			t.Error("a silent process has ended")
		}
		_, err = silent.Kill()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestMalformedCommandEndsProcessWithError(t *testing.T) {
	t.Parallel()
	c := startFakeCluster(t)
	r := startInProcessClient(t, newTestProcessConfig(t,
		specWithClients(t, consumerGroupYAML("commit: after_each_poll", "time: 1 ms")), c, journal.RoleConsumer))
	r.sendCommand("stop it")
	if err := <-r.done; err == nil || !strings.Contains(err.Error(), "stop it") {
		t.Errorf("the process ended with %v", err)
	}
}
