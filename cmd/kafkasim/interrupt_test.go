package main

import (
	"context"
	"errors"
	"io"
	"testing"

	"github.com/kafkasim/kafkasim/sim/bug"
)

// TestNobodyWaitsForDeafWork: an interrupt that comes during work which does not look at
// its context ends it; work that begins afterwards is what is left to report, and is done.
func TestNobodyWaitsForDeafWork(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	release := make(chan struct{})
	defer close(release)
	err := promptly(ctx, func() error {
		cancel()
		<-release
		return nil
	})
	if err == nil || exitCode(err) != exitInterrupted {
		t.Errorf("interrupted work ends with %v", err)
	}
	last := errors.New("done to its end")
	if err := promptly(ctx, func() error { return last }); !errors.Is(err, last) {
		t.Errorf("work after the interrupt ends with %v", err)
	}
}

func TestPanicInPromptWorkIsReturnedAsABug(t *testing.T) {
	t.Parallel()
	err := promptly(t.Context(), func() error { panic("broken") })
	if _, isBug := errors.AsType[*bug.Error](err); !isBug {
		t.Errorf("the panic is lost: %v", err)
	}
}

// slowInput is a file that takes longer to read than anybody waits.
type slowInput struct {
	t       *testing.T
	release <-chan struct{}
}

func (in slowInput) Read([]byte) (int, error) {
	interrupt(in.t)
	<-in.release
	return 0, io.EOF
}

// TestInterruptWhileAScenarioIsRead: a large one takes a second, in which nothing else looks.
func TestInterruptWhileAScenarioIsRead(t *testing.T) {
	release := make(chan struct{})
	defer close(release)
	p := program{getenv: func(string) string { return "" }}
	if code := p.run(t.Context(), []string{"run", "-"}, slowInput{t, release}, io.Discard, io.Discard); code != exitInterrupted {
		t.Errorf("exit code %d, want %d", code, exitInterrupted)
	}
}
