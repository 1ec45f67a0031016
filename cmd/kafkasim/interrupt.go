package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/kafkasim/kafkasim/sim/lists"
)

const (
	// interruptGracePeriod is how long a command may take to report its partial results. Together with
	// lastMessageTimeout and the release of a large heap, it stays below a second.
	interruptGracePeriod = 750 * time.Millisecond
	// signalEchoPeriod is how soon after the first signal another one is taken for a copy of it. The timeout command
	// sends its signal to the process, and then to its process group.
	signalEchoPeriod = 100 * time.Millisecond
	// lastMessageTimeout limits the wait for a stderr that accepts no output, such as a full pipe.
	lastMessageTimeout = 100 * time.Millisecond
)

// An interruptPolicy determines what the first interrupt does besides canceling the command's context.
type interruptPolicy = int32

const (
	// abandonAfterGracePeriod ends the program soon, whether or not the command checks its context.
	abandonAfterGracePeriod interruptPolicy = iota
	// awaitCleanup lets a command remove its containers and write its measurements, which may have taken hours.
	awaitCleanup
	// awaitOutput lets a command finish writing a complete result, even if that outlasts the grace period.
	awaitOutput
	// awaitNormalEnd is for commands that run until they are stopped. They keep their exit code.
	awaitNormalEnd
)

// executeUntilInterrupted runs the command line in args and returns the exit code. The first SIGINT, SIGTERM or SIGHUP
// cancels the command's context, so that it reports its partial results. The second one, or the end of the grace
// period, abandons the command. No half-written file remains.
func (s *session) executeUntilInterrupted(ctx context.Context, args []string) int {
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // A closed terminal sends SIGHUP, which must stay ignored under nohup.
		signal.Notify(signals, syscall.SIGHUP)
	}
	defer signal.Stop(signals)
	defer s.files.abortAll()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan int, 1)
	go func() { done <- s.execute(ctx, args) }()
	select {
	case code := <-done:
		return code
	case <-signals:
	}
	defer s.files.abortWithDirs()

	var deadline <-chan time.Time
	switch s.interruptPolicy.Load() {
	case awaitCleanup:
		s.logWithoutBlocking("kafkasim: interrupted; cleaning up the containers. Press Ctrl-C again to exit at once.")
	case abandonAfterGracePeriod, awaitOutput:
		if s.startGracePeriod != nil {
			deadline = s.startGracePeriod()
		}
	}
	echoEnd := time.Now().Add(s.signalEchoPeriod)
	s.files.skipSync.Store(true)
	cancel()
	// Scanning a large heap can take as long as writing the partial results. GOMEMLIMIT still applies.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	for {
		select {
		case code := <-done:
			return code
		case <-signals:
			if time.Now().Before(echoEnd) {
				continue
			}
		case <-deadline:
			if s.interruptPolicy.Load() == awaitOutput {
				s.logWithoutBlocking("kafkasim: interrupted; writing the result. Press Ctrl-C again to exit at once.")
				deadline = nil
				continue
			}
		}
		s.logWithoutBlocking("kafkasim: interrupted; unfinished output was discarded")
		return exitInterrupted
	}
}

// useInterruptPolicy applies a policy until the returned function is called.
func (s *session) useInterruptPolicy(policy interruptPolicy) (restore func()) {
	previous := s.interruptPolicy.Swap(policy)
	return func() { s.interruptPolicy.Store(previous) }
}

// logWithoutBlocking writes a line to stderr, unless that takes longer than lastMessageTimeout.
func (s *session) logWithoutBlocking(line string) {
	written := make(chan struct{})
	go func() {
		defer close(written)
		s.stderr.status.close()
		s.logf("%s", line)
	}()
	select {
	case <-written:
	case <-time.After(lastMessageTimeout):
	}
}

// errorAfterInterrupt returns the error with which a command ends if it returns err after an interrupt.
func errorAfterInterrupt(err error) error {
	if exitCode(err) == exitInterrupted {
		return err
	}

	err = withoutCancellations(err)
	if err == nil || err.Error() == "" {
		err = errors.New("interrupted")
	}
	return &exitError{exitInterrupted, err}
}

// withoutCancellations returns those of the errors in err's tree that do not report a canceled context, or nil.
func withoutCancellations(err error) error {
	if !errors.Is(err, context.Canceled) {
		return err
	}

	joined, isJoined := err.(interface{ Unwrap() []error })
	if !isJoined {
		return withoutCancellations(errors.Unwrap(err))
	}

	others := lists.Map(joined.Unwrap(), withoutCancellations)
	return errors.Join(others...)
}
