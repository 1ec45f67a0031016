package timer_test

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/timer"
)

func TestAlarmSetWaitAndClose(t *testing.T) {
	t.Parallel()
	a, err := timer.New()
	if err != nil {
		t.Fatal(err)
	}
	// A later call to Set replaces the earlier one, and the alarm never fires early.
	a.Set(time.Now().Add(time.Hour))
	at := time.Now().Add(5 * time.Millisecond)
	a.Set(at)
	if !a.Wait() || time.Now().Before(at) {
		t.Errorf("it rang %v early", time.Until(at))
	}
	a.Set(time.Now().Add(-time.Second)) // An alarm set to a time in the past must fire immediately.
	if !a.Wait() {
		t.Error("a time that has passed never rings")
	}
	a.Set(time.Time{})
	fired := make(chan bool)
	go func() { fired <- a.Wait() }()
	if err := a.Close(); err != nil {
		t.Error(err)
	}
	if <-fired {
		t.Error("an alarm that is not set rang")
	}
}

// BenchmarkWait reports how late the alarm fires on average.
func BenchmarkWait(b *testing.B) {
	a, err := timer.New()
	if err != nil {
		b.Fatal(err)
	}
	late := time.Duration(0)
	for b.Loop() {
		at := time.Now().Add(time.Millisecond)
		a.Set(at)
		a.Wait()
		late += time.Since(at)
	}
	b.ReportMetric(float64(late.Microseconds())/float64(b.N), "µs-late/op")
}
