// Command suite runs make long and make measure, from the root of the module. It finds their tests by their calls of
// package effort, so that there is no list to maintain.
//
//	suite long [-run PATTERN] [-- FLAGS OF GO TEST]
//	suite measure [-run PATTERN] [-time 30m] [-from SEED] [-count SEEDS]
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, os.Args[1:])
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "suite:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) == 0 || (args[0] != "long" && args[0] != "measure") {
		return errors.New("the first argument must be long or measure")
	}
	target := args[0]

	var m measurement
	flags := flag.NewFlagSet(target, flag.ExitOnError)
	pattern := flags.String("run", "", "the tests to run, as in TESTS or TESTS/SUBTESTS")
	timeLimit := flags.String("time", "30m", "when to stop measuring")
	// Seeds from 100000 select other clients in TestOrdinaryScenarios.
	flags.IntVar(&m.firstSeed, "from", 10000+int(time.Now().Unix()%80000), "the first seed")
	flags.IntVar(&m.seedCount, "count", 10000, "the most seeds for each test")
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}
	topLevel, subtests, _ := strings.Cut(*pattern, "/")
	selected, err := regexp.Compile(topLevel)
	if err != nil {
		return err
	}

	all, err := findTests(os.DirFS("."))
	if err != nil {
		return err
	}
	tests := slices.DeleteFunc(slices.Clone(all), func(t test) bool {
		return !slices.Contains(t.targets(), target) || !selected.MatchString(t.name)
	})
	switch {
	case len(tests) > 0:
	case golden.IsUpdating(): // make golden has looked among the quick tests too.
		return nil
	default:
		return fmt.Errorf("no test of make %s matches %q; %s", target, topLevel, suggestCommand(target, selected, all))
	}

	if target == "long" {
		if err := checkNames(tests, all); err != nil {
			return err
		}
		return runLong(ctx, tests, subtests, flags.Args())
	}

	m.timeLimit, err = time.ParseDuration(*timeLimit)
	if err != nil {
		return fmt.Errorf("TIME is %q, but must be a duration such as 90s or 30m", *timeLimit)
	}
	m.subtests = subtests
	return m.run(ctx, tests, os.Stdout)
}

// suggestCommand corrects a pattern that selects a test of another target, or misspells part of a test's name.
func suggestCommand(target string, pattern *regexp.Regexp, all []test) string {
	suggest := func(t test) string {
		index := max(0, slices.Index(t.targets(), target))
		return fmt.Sprintf("try make %s RUN=%s", t.targets()[index], t.name)
	}

	typed := strings.ToLower(strings.Trim(pattern.String(), "^$"))
	suggestion := "git grep '^func Test' lists the tests"
	leastDistance := len(strings.TrimPrefix(typed, "test"))/4 + 1
	for _, t := range all {
		if pattern.MatchString(t.name) {
			return suggest(t)
		}
		name := strings.ToLower(t.name)
		for i := range name {
			if distance := diag.EditDistance(typed, name[i:min(len(name), i+len(typed))]); distance < leastDistance {
				suggestion = suggest(t)
				leastDistance = distance
			}
		}
	}
	return suggestion
}

func goTest(ctx context.Context, target string, tests []test, subtests string, flags ...string) *exec.Cmd {
	var names, dirs []string
	for _, t := range tests {
		names = append(names, t.name)
		dirs = append(dirs, "./"+t.dir)
	}
	pattern := strings.TrimSuffix("^("+strings.Join(names, "|")+")$/"+subtests, "/")

	args := slices.Concat([]string{"test", "-vet=off", "-run", pattern}, slices.Compact(dirs), flags)
	command := exec.CommandContext(ctx, "go", args...)
	command.Env = append(os.Environ(), effort.Variable+"="+target)
	return command
}
