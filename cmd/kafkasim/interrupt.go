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

// interruptible returns a context that ends with the first SIGINT, SIGTERM or SIGHUP,
// and a channel that a second one closes. stop ends the watch and waits for it. In between
// no garbage is collected: what has been done is written in the time that it takes to look
// through a large heap, and then the program ends. GOMEMLIMIT holds all the same.
func interruptible(parent context.Context) (ctx context.Context, again <-chan struct{}, stop func()) {
	ctx, cancel := context.WithCancel(parent)
	signals := make(chan os.Signal, 2)
	ending := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // as nohup has it
		ending = append(ending, syscall.SIGHUP) // the terminal was closed
	}
	signal.Notify(signals, ending...)
	second, quit, gone := make(chan struct{}), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(gone)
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
		<-gone
		cancel()
	}
}

// promptly carries out work that does not look at ctx, such as drawing a page. If ctx
// ends meanwhile it does not wait for the end of the work: the program is ending. What
// an interrupt has left is still to be reported, so work that begins after it is done.
func promptly(ctx context.Context, work func() error) error {
	if ctx.Err() != nil {
		return work()
	}
	done := make(chan error, 1)
	go func() { done <- bug.Catch(work) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return &codedError{exitInterrupted, errors.New("interrupted")}
	}
}

// prompt lets an interrupt end a command at once: one that has nothing to report then.
func prompt(cmd *cobra.Command) *cobra.Command {
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return promptly(cmd.Context(), func() error { return run(cmd, args) })
	}
	return cmd
}
