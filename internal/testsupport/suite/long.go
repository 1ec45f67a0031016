package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// runLong runs the slow cases of tests. Unlike go test, it fails if the pattern of subtests selects nothing.
func runLong(ctx context.Context, tests []test, subtests string, flags []string) error {
	command := goTest(ctx, effort.LongTarget, tests, subtests, flags...)
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) } // go then removes its work directory.
	command.WaitDelay = 5 * time.Second
	command.Stderr = os.Stderr

	if subtests == "" || golden.IsUpdating() {
		command.Stdout = os.Stdout
		return command.Run()
	}

	result, err := runWithEvents(command, os.Stdout)
	if len(result.passed) == 0 && err == nil {
		return fmt.Errorf("no subtest of make long matches %q; RUN=%s/. runs and names all", subtests, tests[0].name)
	}
	return err
}

// An outcome summarizes the events of go test.
type outcome struct {
	passed    []string // the names of subtests
	skipped   int      // subtests
	hasFailed bool
}

// runWithEvents runs a command of goTest, and copies its verbose output to out as it arrives.
func runWithEvents(command *exec.Cmd, out io.Writer) (outcome, error) {
	command.Args = append(command.Args, "-json")
	events, err := command.StdoutPipe()
	if err != nil {
		return outcome{}, err
	}
	if err := command.Start(); err != nil {
		return outcome{}, err
	}

	result, err := readEvents(events, out)
	_ = events.Close() // After an error, the command must not block on a full pipe.
	return result, errors.Join(err, command.Wait())
}

// readEvents summarizes the events of go test -json, and copies the output in them to out.
func readEvents(events io.Reader, out io.Writer) (result outcome, err error) {
	lines := bufio.NewScanner(events)
	for lines.Scan() {
		var event struct{ Test, Output string }
		if json.Unmarshal(lines.Bytes(), &event) != nil {
			event.Output = lines.Text() + "\n"
		}
		if _, err := io.WriteString(out, event.Output); err != nil {
			return result, err
		}

		// go test delays the action of a verdict until the next test reports, so a killed run lacks the last one.
		// The verdict's line of output arrives at once.
		hasVerdict := func(verdict string) bool {
			return strings.HasPrefix(event.Output, "--- "+verdict+": "+event.Test+" (")
		}
		_, subtest, isSubtest := strings.Cut(event.Test, "/")
		switch {
		case hasVerdict("PASS") && isSubtest:
			result.passed = append(result.passed, subtest)
		case hasVerdict("SKIP") && isSubtest:
			result.skipped++
		case hasVerdict("FAIL"):
			result.hasFailed = true
		}
	}
	return result, lines.Err()
}

// checkNames returns an error if go test, which applies one pattern to all packages, would run an unselected test.
func checkNames(selected, all []test) error {
	var clashes []error
	for _, t := range all {
		isNamed := slices.ContainsFunc(selected, func(s test) bool { return s.name == t.name })
		isInPackages := slices.ContainsFunc(selected, func(s test) bool { return s.dir == t.dir })
		if isNamed && isInPackages && !slices.Contains(selected, t) {
			clashes = append(clashes, fmt.Errorf("%s in %s has the name of a slow test; rename one", t.name, t.dir))
		}
	}
	return errors.Join(clashes...)
}
