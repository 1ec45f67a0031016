package result_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
)

func TestClockFormatsTimeOfDayIfTrafficHasOne(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		begins        string
		runLength, at time.Duration
		want          string
	}{
		{"", time.Minute, 15 * time.Second, "15 s"},
		{"", 12 * time.Hour, 200 * time.Minute, "03:20"},
		{"2026-12-01T05:00:00", 12 * time.Hour, 200 * time.Minute, "08:20"},
		{"22:00:00", 12 * time.Hour, 200 * time.Minute, "01:20"},
		{"14:30:00", 2 * time.Minute, 75 * time.Second, "14:31:15"},
	} {
		if got := result.NewClock(c.begins, c.runLength).Format(c.at); got != c.want {
			t.Errorf("%v after %q is %q, want %q", c.at, c.begins, got, c.want)
		}
	}
	for _, c := range []struct {
		begins string
		at     time.Duration
	}{{"22:00:00", 200 * time.Minute}, {"", 1506 * time.Minute}} {
		messages.Check(t, fmt.Sprintf("%v after %q", c.at, c.begins),
			result.NewClock(c.begins, 48*time.Hour).Format(c.at))
	}
}
