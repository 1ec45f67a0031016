package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/sim/bug"
)

// watchSignals returns a context that is canceled by the first SIGINT, SIGTERM or SIGHUP, and a
// channel that is closed by the second. The stop function ends the watch and waits for its
// goroutine.
//
// Garbage collection is disabled after the first signal, because scanning a large heap can take as
// long as writing the partial results and exiting. GOMEMLIMIT still applies.
func watchSignals(parent context.Context) (ctx context.Context, secondSignal <-chan struct{}, stop func()) {
	ctx, cancel := context.WithCancel(parent)
	signals := make(chan os.Signal, 2)
	watched := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // Leave SIGHUP ignored if the program runs under nohup.
		watched = append(watched, syscall.SIGHUP) // Treat SIGHUP as an interrupt, because it is sent when the terminal is closed.
	}
	signal.Notify(signals, watched...)
	second, quit, exited := make(chan struct{}), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(exited)
		select {
		case <-signals:
			cancel()
			defer debug.SetGCPercent(debug.SetGCPercent(-1))
		case <-quit:
			return
		}
		select {
		case <-signals:
			close(second)
		case <-quit:
		}
	}()
	return ctx, second, func() {
		signal.Stop(signals)
		close(quit)
		<-exited
		cancel()
	}
}

// runInterruptibly runs work that does not check ctx, such as rendering a report. If ctx is
// canceled in the meantime, it returns without waiting, because the program is exiting. If ctx was
// already canceled, work runs to completion, so that partial results are still reported.
func runInterruptibly(ctx context.Context, work func() error) error {
	if ctx.Err() != nil {
		return work()
	}
	done := make(chan error, 1)
	go func() { done <- bug.Catch(work) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return &exitError{exitInterrupted, errors.New("interrupted")}
	}
}

// exitOnInterrupt makes cmd return immediately on an interrupt. It is for commands that have no
// partial result to report.
func exitOnInterrupt(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return runInterruptibly(cmd.Context(), func() error { return run(cmd, args) })
	}
	return cmd
}
