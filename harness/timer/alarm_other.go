//go:build !linux

// Package timer wakes a goroutine at a moment, as exactly as Go's own timers do.
package timer

import (
	"sync"
	"time"
)

// An Alarm wakes who waits for it.
type Alarm struct {
	timer  *time.Timer
	closed chan struct{}
	once   sync.Once
}

const never = 1 << 62 * time.Nanosecond

// New returns an alarm that is not set.
func New() (*Alarm, error) {
	return &Alarm{timer: time.NewTimer(never), closed: make(chan struct{})}, nil
}

// Set takes the place of what was set before; the zero time is never.
func (a *Alarm) Set(at time.Time) {
	if at.IsZero() {
		a.timer.Reset(never)
		return
	}
	a.timer.Reset(time.Until(at))
}

// Wait returns at the time that is set; false when the alarm is closed.
func (a *Alarm) Wait() bool {
	select {
	case <-a.timer.C:
		return true
	case <-a.closed:
		return false
	}
}

// Close ends the alarm and whoever waits for it.
func (a *Alarm) Close() error {
	a.once.Do(func() { close(a.closed) })
	return nil
}
