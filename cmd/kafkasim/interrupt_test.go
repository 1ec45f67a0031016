package main

import (
	"context"
	"errors"
	"io"
	"testing"

	"github.com/kafkasim/kafkasim/sim/bug"
)

// TestInterruptAbandonsWorkThatIgnoresContext checks that runInterruptibly returns as soon as an
// interrupt arrives. Work that starts after the interrupt reports partial results, so it must run
// to completion.
func TestInterruptAbandonsWorkThatIgnoresContext(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	release := make(chan struct{})
	defer close(release)
	err := runInterruptibly(ctx, func() error {
		cancel()
		<-release
		return nil
	})
	if err == nil || exitCode(err) != exitInterrupted {
		t.Errorf("interrupted work ends with %v", err)
	}
	errFinished := errors.New("done to its end")
	if err := runInterruptibly(ctx, func() error { return errFinished }); !errors.Is(err, errFinished) {
		t.Errorf("work after the interrupt ends with %v", err)
	}
}

func TestPanicInInterruptibleWorkIsReturnedAsBug(t *testing.T) {
	t.Parallel()
	err := runInterruptibly(t.Context(), func() error { panic("broken") })
	if _, isBug := errors.AsType[*bug.Error](err); !isBug {
		t.Errorf("the panic is lost: %v", err)
	}
}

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

// Reading a large scenario takes about a second and does not check the context, but an interrupt
// must still end the command.
func TestInterruptWhileReadingScenario(t *testing.T) {
	release := make(chan struct{})
	defer close(release)
	p := program{getenv: func(string) string { return "" }}
	if code := p.run(t.Context(), []string{"run", "-"}, interruptingReader{t, release}, io.Discard, io.Discard); code != exitInterrupted {
		t.Errorf("exit code %d, want %d", code, exitInterrupted)
	}
}
