package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An interruptingReader sends SIGINT to the process when it is read, and then blocks until it is
// released.
type interruptingReader struct {
	t       *testing.T
	release <-chan struct{}
}

func (r interruptingReader) Read([]byte) (int, error) {
	sendInterrupt(r.t)
	<-r.release
	return 0, io.EOF
}

func expiredGracePeriod() <-chan time.Time {
	expired := make(chan time.Time)
	close(expired)
	return expired
}

func TestInterruptAbandonsCommandThatIgnoresContext(t *testing.T) {
	release := make(chan struct{})
	defer close(release)
	p := fakeProgram()
	p.startGracePeriod = expiredGracePeriod
	for _, command := range []string{"run", "validate", "bounds", "alerts", "serve", "measure", "verify"} {
		code := p.run(t.Context(), []string{command, "-"}, interruptingReader{t, release}, io.Discard, io.Discard)
		if code != exitInterrupted {
			t.Errorf("%s: exit code %d, want %d", command, code, exitInterrupted)
		}
	}
}

// Reading a pipe ignores the context, as the importers and the draft do.
func TestInterruptAbandonsCommandThatReadsFiles(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "values.yaml")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	p := fakeProgram()
	p.startGracePeriod = expiredGracePeriod
	code := make(chan int)
	go func() { code <- p.run(t.Context(), []string{"audit", pipe}, nil, io.Discard, io.Discard) }()
	writer, err := os.OpenFile(pipe, os.O_WRONLY, 0) // It returns once the command has opened the pipe.
	if err != nil {
		t.Fatal(err)
	}
	sendInterrupt(t)
	if got, err := <-code, writer.Close(); got != exitInterrupted || err != nil {
		t.Errorf("exit code %d, want %d; closing the pipe: %v", got, exitInterrupted, err)
	}
}

func TestAbandonedCommandLeavesNoFile(t *testing.T) {
	dir := t.TempDir()
	release := make(chan struct{})
	defer close(release)
	p := fakeProgram()
	p.startGracePeriod = expiredGracePeriod
	p.simulate = func(context.Context, *scenario.Spec, models.Options) (*result.Set, error) {
		sendInterrupt(t)
		<-release
		return nil, context.Canceled
	}
	args := []string{"run", "leader-crash-acks-1", "--json", filepath.Join(dir, "result.json")}
	code := p.run(t.Context(), args, nil, io.Discard, io.Discard)
	if code != exitInterrupted || len(listDir(t, dir)) > 0 {
		t.Errorf("exit code %d, files %v", code, listDir(t, dir))
	}
}

func TestCommandThatFinishesAfterInterruptHasItsExitCode(t *testing.T) {
	got := executeCommand(func(ctx context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		sendInterrupt(t)
		<-ctx.Done()
		return emptyPartialResult(spec, 2), nil
	}, "run", "leader-crash-acks-1")
	if got.exitCode != exitInterrupted {
		t.Errorf("exit code %d, want %d", got.exitCode, exitInterrupted)
	}
}

// A writerFunc calls a function for each write, and discards the text.
type writerFunc func()

func (f writerFunc) Write(text []byte) (int, error) {
	f()
	return len(text), nil
}

// The result is interrupted while it is printed, and printing resumes once the expired grace period is reported.
func TestCompleteResultIsWrittenAfterGracePeriod(t *testing.T) {
	path := filepath.Join(t.TempDir(), "report.html")
	expired := make(chan struct{})
	p := fakeProgram()
	p.startGracePeriod = expiredGracePeriod
	p.simulate = func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		set := emptyPartialResult(spec, 2)
		set.Partial = false
		return set, nil
	}
	stdout := writerFunc(sync.OnceFunc(func() {
		sendInterrupt(t)
		<-expired
	}))
	stderr := writerFunc(sync.OnceFunc(func() { close(expired) }))
	code := p.run(t.Context(), []string{"run", "leader-crash-acks-1", "--quiet", "--report", path}, nil, stdout, stderr)
	if _, err := os.Stat(path); code != exitInterrupted || err != nil {
		t.Errorf("exit code %d, report: %v", code, err)
	}
}

func TestCleanupOfContainersEndsOnlyWithSecondInterrupt(t *testing.T) {
	release := make(chan struct{})
	defer close(release)
	p := fakeProgram()
	p.startGracePeriod = func() <-chan time.Time {
		t.Error("the cleanup has a deadline")
		return nil
	}
	p.measureOnRealKafka = func(ctx context.Context, _ *scenario.Spec, _ realKafkaOptions) (*result.Set, error) {
		sendInterrupt(t)
		<-ctx.Done()
		sendInterrupt(t)
		<-release
		return nil, ctx.Err()
	}
	args := []string{"measure", "leader-crash-acks-1"}
	if code := p.run(t.Context(), args, nil, io.Discard, io.Discard); code != exitInterrupted {
		t.Errorf("exit code %d, want %d", code, exitInterrupted)
	}
}

func TestInterruptHidesOnlyItsOwnErrors(t *testing.T) {
	t.Parallel()
	canceled := fmt.Errorf("calibration: %w", context.Canceled)
	failedWrite := errors.New("the disk is full")
	for _, c := range []struct {
		err  error
		want string
	}{
		{nil, "interrupted"},
		{canceled, "interrupted"},
		{errors.Join(canceled, silentExitError(exitRuntimeError)), "interrupted"},
		{errors.Join(canceled, failedWrite), failedWrite.Error()},
		{fmt.Errorf("scenario: %w", errors.Join(canceled, failedWrite)), failedWrite.Error()},
	} {
		if got := errorAfterInterrupt(c.err); got.Error() != c.want || exitCode(got) != exitInterrupted {
			t.Errorf("%v: %q with exit code %d, want %q", c.err, got, exitCode(got), c.want)
		}
	}
}
