//go:build !linux

// Package timer wakes a goroutine at a given time. On this platform it uses Go's own timers.
package timer

import (
	"sync"
	"time"
)

// An Alarm is a one-shot timer that a goroutine can wait for.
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

// Set schedules the alarm, replacing any earlier setting. The zero time disarms it.
func (a *Alarm) Set(at time.Time) {
	if at.IsZero() {
		a.timer.Reset(never)
		return
	}
	a.timer.Reset(time.Until(at))
}

// Wait blocks until the alarm fires and returns true. It returns false if the alarm is closed.
func (a *Alarm) Wait() bool {
	select {
	case <-a.timer.C:
		return true
	case <-a.closed:
		return false
	}
}

// Close releases the alarm and unblocks any call to Wait.
func (a *Alarm) Close() error {
	a.once.Do(func() { close(a.closed) })
	return nil
}
