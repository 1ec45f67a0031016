package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// runLong runs the slow cases of tests. Unlike go test, it fails if the pattern of subtests selects nothing.
func runLong(ctx context.Context, tests []test, subtests string, flags []string) error {
	command := goTest(ctx, effort.LongTarget, tests, subtests, flags...)
	command.Stderr = os.Stderr
	if subtests == "" || golden.IsUpdating() {
		command.Stdout = os.Stdout
		return command.Run()
	}

	command.Args = append(command.Args, "-json")
	events, err := command.Output()
	output, passed := readEvents(events)
	if _, err := os.Stdout.WriteString(output); err != nil {
		return err
	}
	if passed == 0 && err == nil {
		return fmt.Errorf("no subtest of make long matches %q", subtests)
	}
	return err
}

// readEvents returns the output in the events of go test -json, and the number of subtests that passed.
func readEvents(events []byte) (output string, passed int) {
	var text strings.Builder
	for line := range bytes.Lines(events) {
		var event struct{ Action, Test, Output string }
		if json.Unmarshal(line, &event) != nil {
			event.Output = string(line)
		}
		text.WriteString(event.Output)
		if event.Action == "pass" && strings.Contains(event.Test, "/") {
			passed++
		}
	}
	return text.String(), passed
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
