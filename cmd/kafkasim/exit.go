package main

import (
	"errors"
	"fmt"

	"github.com/kafkasim/kafkasim/internal/plan"
)

// Exit codes. Scripts depend on them.
const (
	exitOK              = 0   // success; no objective failed
	exitRuntimeError    = 1   // an I/O or internal error occurred
	exitUsage           = 2   // invalid flags or arguments
	exitInconclusive    = 98  // an objective, a check or an audit is inconclusive
	exitObjectiveFailed = 99  // an objective failed
	exitInvalidInput    = 104 // the scenario is invalid
	exitInterrupted     = 130 // the program was interrupted by a signal
)

// An exitError is an error that carries a process exit code. Its message is empty if the problem
// has already been printed.
type exitError struct {
	code int
	err  error // underlying error; nil if there is no message to print
}

// Error returns the message of the wrapped error, or "" if there is none.
func (e *exitError) Error() string {
	if e.err == nil {
		return ""
	}
	return e.err.Error()
}

// Unwrap returns the wrapped error.
func (e *exitError) Unwrap() error { return e.err }

// usageError wraps err so that the program exits with exitUsage. It returns nil if err is nil.
func usageError(err error) error {
	if err == nil {
		return nil
	}
	return &exitError{exitUsage, err}
}

func usageErrorf(format string, args ...any) error { return usageError(fmt.Errorf(format, args...)) }

func interruptedErrorf(format string, args ...any) error {
	return &exitError{exitInterrupted, fmt.Errorf(format, args...)}
}

// silentExitError returns an error that makes the program exit with code and print no message. It
// returns nil for exitOK.
func silentExitError(code int) error {
	if code == exitOK {
		return nil
	}
	return &exitError{code: code}
}

// exitCode returns the exit code carried by err, or exitRuntimeError if it has none.
func exitCode(err error) int {
	if exitErr, ok := errors.AsType[*exitError](err); ok {
		return exitErr.code
	}
	if _, isInvalid := errors.AsType[*plan.InvalidScenarioError](err); isInvalid {
		return exitInvalidInput
	}
	return exitRuntimeError
}
