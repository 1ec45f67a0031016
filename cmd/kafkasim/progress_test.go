package main

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/sim/progress"
)

func TestProgressBarFitsTheTerminal(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	now := time.Time{}.Add(30 * time.Second)
	states := []progressState{
		{name: "nine-brokers", phase: progress.Phase{Name: "simulating"}, runs: 1},
		{name: "nine-brokers", phase: progress.Phase{Name: "simulating"}, runs: 20, runsDone: 4, fraction: 0.25},
		{name: "day", phase: progress.Phase{Name: "simulating"}, runs: 20, fraction: 0.6, sample: "a healthy cluster"},
		{name: strings.Repeat("long\x1b\n", 20), phase: progress.Phase{Name: "recording the replay"}, fraction: 0.05},
		{name: "day", phase: progress.Phase{Name: "searching for a fix", MayEndEarly: true}, fraction: 0.5},
		{name: "day", phase: progress.Phase{Name: "simulating"}, fraction: 1},
		{name: "consumers.billing.members=3 (1 of 2)", phase: progress.Phase{Name: "simulating"}, fraction: 0.5},
		{name: "audit", phase: progress.Phase{Name: "reading the configuration"}, hasOnlySteps: true},
	}
	for _, columns := range []int{20, 40, 80} {
		var lines []string
		for _, state := range states {
			line := state.bar(now, columns)
			lines = append(lines, line)
			if utf8.RuneCountInString(line) >= columns || strings.ContainsAny(line, "\x1b\n") {
				t.Errorf("%q is not one line within %d columns", line, columns)
			}
		}
		messages.Check(t, fmt.Sprint(columns, " columns"), strings.Join(lines, "\n"))
	}
}

func TestStatusLineIsErasedBeforeOtherOutput(t *testing.T) {
	t.Parallel()
	var terminal bytes.Buffer
	status := &statusLine{terminal: &terminal}
	s := &session{stderr: &stickyErrorWriter{dest: &terminal, status: status}}
	status.show("first")
	s.logf("warning")
	status.show("second")
	status.close()
	status.show("late")
	want := eraseLine + "first" + eraseLine + "warning\n" + eraseLine + "second" + eraseLine
	if terminal.String() != want {
		t.Errorf("got %q, want %q", terminal.String(), want)
	}
}

func TestProgressOfAMeasurementKeepsTheTimeLeft(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	var start time.Time
	state := progressState{
		name:         "leader-kill-acks-all",
		phase:        progress.Phase{Name: "run 1 of 2, load"},
		hasOnlySteps: true,
		stepEnd:      start.Add(20 * time.Second),
		laterTime:    30 * time.Second,
	}
	messages.Check(t, "at the start", state.bar(start, 80))
	messages.Check(t, "overdue", state.bar(start.Add(time.Hour), 80))
	messages.Check(t, "narrow", state.bar(start, 50))
}
