// Package pagetest has the fixtures and checks that the tests of reports and charts share.
package pagetest

import "errors"

// ErrDiskFull is the error of a FailingWriter.
var ErrDiskFull = errors.New("no space left")

// A FailingWriter is an io.Writer that always fails, like a full disk.
type FailingWriter struct{}

func (FailingWriter) Write([]byte) (int, error) { return 0, ErrDiskFull }
