// Package timer wakes a goroutine at a given time with more precision than Go's own timers.
package timer

import (
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// An Alarm is a one-shot timer with a precision of about 0.1 ms. Go's own timers fire up to 1 ms
// late in a mostly idle process.
type Alarm struct {
	file    *os.File // a timerfd, which the Go runtime polls like a socket
	rawConn syscall.RawConn
}

// New returns an alarm that is not set.
func New() (*Alarm, error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("timerfd_create", err)
	}
	file := os.NewFile(uintptr(fd), "alarm")
	raw, err := file.SyscallConn()
	return &Alarm{file, raw}, err
}

// Set schedules the alarm, replacing any earlier setting. The zero time disarms it.
func (a *Alarm) Set(at time.Time) {
	var when unix.ItimerSpec
	if !at.IsZero() {
		// Use at least 1 ns, because a value of 0 would disarm the timerfd.
		when.Value = unix.NsecToTimespec(max(1, time.Until(at).Nanoseconds()))
	}
	// Ignore the error, because Control fails only after Close, when no goroutine is waiting.
	_ = a.rawConn.Control(func(fd uintptr) {
		_ = unix.TimerfdSettime(int(fd), 0, &when, nil)
	})
}

// Wait blocks until the alarm fires and returns true. It returns false if the alarm is closed.
func (a *Alarm) Wait() bool {
	var times [8]byte
	_, err := a.file.Read(times[:])
	return err == nil
}

// Close releases the alarm and unblocks any call to Wait.
func (a *Alarm) Close() error { return a.file.Close() }
