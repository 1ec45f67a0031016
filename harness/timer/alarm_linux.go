// Package timer wakes a goroutine at a moment, more exactly than Go's own timers do.
package timer

import (
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// An Alarm wakes who waits for it, exact to a tenth of a millisecond. Go's own timers
// are up to a whole one late in a process in which little else happens.
type Alarm struct {
	file *os.File // a timerfd: Go waits for it as for a connection
	raw  syscall.RawConn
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

// Set takes the place of what was set before; the zero time is never.
func (a *Alarm) Set(at time.Time) {
	var when unix.ItimerSpec
	if !at.IsZero() {
		when.Value = unix.NsecToTimespec(max(1, time.Until(at).Nanoseconds())) // 0 would be never
	}
	_ = a.raw.Control(func(fd uintptr) { // fails when it is closed, and then nobody waits
		_ = unix.TimerfdSettime(int(fd), 0, &when, nil)
	})
}

// Wait returns at the time that is set; false when the alarm is closed.
func (a *Alarm) Wait() bool {
	var times [8]byte
	_, err := a.file.Read(times[:])
	return err == nil
}

// Close ends the alarm and whoever waits for it.
func (a *Alarm) Close() error { return a.file.Close() }
