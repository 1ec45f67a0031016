package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/internal/system"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
)

const logPath = "out/measure.log"

var errTimeLimit = errors.New("TIME is over")

// A measurement runs tests on blocks of fresh seeds until its time is over. The test that has had the least time gets
// the next block.
type measurement struct {
	timeLimit            time.Duration
	firstSeed, seedCount int
	subtests             string
	tempDir              string // for go test and its children, which cannot clean up when they are killed
}

// A job is the progress of one test.
type job struct {
	test
	seedsDone int
	matched   int // subtests; skipped ones count, because they may run on other seeds
	spent     time.Duration
	rates     survey.Rates
	failure   string   // the command that repeats the block that failed
	stopped   *outcome // of the block that was cut short, if any
}

func (m *measurement) run(ctx context.Context, tests []test, out io.Writer) (err error) {
	if m.seedCount < 1 || m.firstSeed < 0 {
		return errors.New("COUNT must be at least 1, and FROM at least 0")
	}
	if err := os.MkdirAll(filepath.Dir(logPath), 0o777); err != nil {
		return err
	}
	log, err := os.Create(logPath)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, log.Close()) }()

	m.tempDir, err = os.MkdirTemp(os.Getenv("GOTMPDIR"), "measure")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(m.tempDir)) }()

	var jobs []*job
	for _, t := range tests {
		jobs = append(jobs, &job{test: t, rates: survey.Rates{}})
	}
	_, _ = fmt.Fprintf(out, "Measuring for up to %v, from seed %d. The details are in %s.\n",
		m.timeLimit, m.firstSeed, logPath)

	ctx, cancel := context.WithTimeoutCause(ctx, m.timeLimit, errTimeLimit)
	defer cancel()
	for j := m.nextJob(jobs); j != nil && ctx.Err() == nil; j = m.nextJob(jobs) {
		if j.spent == 0 {
			_, _ = fmt.Fprintf(out, "Compiling and starting %s.\n", j.name)
		}
		progress := m.runBlock(ctx, j, log)
		if err := m.checkSubtests(jobs); err != nil {
			return err
		}
		_, _ = fmt.Fprintln(out, progress)
	}
	return report(jobs, out)
}

// checkSubtests returns an error once every test has passed a block without a subtest that the pattern selects.
func (m *measurement) checkSubtests(jobs []*job) error {
	mayMatch := func(j *job) bool { return j.matched > 0 || j.seedsDone == 0 || j.failure != "" }
	if m.subtests == "" || slices.ContainsFunc(jobs, mayMatch) {
		return nil
	}
	return fmt.Errorf("no subtest of make measure matches %q; with RUN=%s, %s has their names",
		m.subtests, jobs[0].name, logPath)
}

// nextJob returns nil if all jobs have finished. A test without seeds cannot be divided. The first of them starts at
// once, and each later one when the tests with seeds have together had about as much time.
func (m *measurement) nextJob(jobs []*job) *job {
	open := slices.DeleteFunc(slices.Clone(jobs), func(j *job) bool {
		return j.failure != "" || j.seedsDone >= m.seedCount || (j.isMeasuredOnce && j.seedsDone > 0)
	})
	if len(open) == 0 {
		return nil
	}

	var undivided time.Duration
	for _, j := range jobs {
		if j.isMeasuredOnce {
			undivided += j.spent
		}
	}
	rank := func(j *job) time.Duration {
		if j.isMeasuredOnce {
			return undivided/time.Duration(len(jobs)) - 1
		}
		return j.spent
	}
	return slices.MinFunc(open, func(a, b *job) int { return cmp.Compare(rank(a), rank(b)) })
}

// blockSize returns the number of seeds for about 20 s, which makes the cost of linking a test small.
func (j *job) blockSize() int {
	if j.seedsDone == 0 {
		return 1
	}
	return max(2, int(20*float64(j.seedsDone)/j.spent.Seconds()))
}

// runBlock runs the next seeds of a test, and returns a line of progress. The seeds of a block that is cut short count
// only if it has already failed.
func (m *measurement) runBlock(ctx context.Context, j *job, log io.Writer) string {
	first := m.firstSeed + j.seedsDone
	count := min(j.blockSize(), m.seedCount-j.seedsDone)
	repeat := m.formatCommand(j.test, first, count)

	command := goTest(ctx, effort.MeasureTarget(first, count), []test{j.test}, m.subtests, "-count=1", "-timeout=0")
	system.UseOwnProcessGroup(command)
	command.Env = append(command.Env, "TMPDIR="+m.tempDir, "GOTMPDIR="+m.tempDir)
	command.Stderr = log

	var output strings.Builder
	start := time.Now()
	result, err := runWithEvents(command, io.MultiWriter(&output, log))
	j.spent += time.Since(start)
	if ctx.Err() != nil && !result.hasFailed {
		j.stopped = &result
		return fmt.Sprintf("Stopped (%v). To run the unfinished test again: %s TIME=%.0fm",
			context.Cause(ctx), repeat, math.Ceil(2*m.timeLimit.Minutes()))
	}

	j.seedsDone += count
	j.matched += len(result.passed) + result.skipped
	j.rates.AddLog(output.String())
	if err != nil {
		j.failure = repeat
	}
	return j.describe()
}

// formatCommand returns the command that runs only one block.
func (m *measurement) formatCommand(t test, first, count int) string {
	command := "make measure RUN='" + strings.TrimSuffix("^"+t.name+"$/"+m.subtests, "/") + "'"
	if t.isMeasuredOnce {
		return command
	}
	return fmt.Sprintf("%s FROM=%d COUNT=%d", command, first, count)
}

func (j *job) describe() string {
	switch {
	case j.failure != "":
		return fmt.Sprintf("%-11s %s", "FAIL", j.failure)
	case j.seedsDone == 0 && j.stopped != nil:
		return fmt.Sprintf("%-11s %s", "unfinished", j.name)
	case j.seedsDone == 0:
		return fmt.Sprintf("%-11s %s", "not started", j.name)
	case j.isMeasuredOnce:
		return fmt.Sprintf("%-11s %s", "ok", j.name)
	default:
		return fmt.Sprintf("seeds: %-4d %s", j.seedsDone, j.name)
	}
}

// report prints the rates, and the subtests that an unfinished test has passed. It returns an error if a test failed
// or none finished.
func report(jobs []*job, out io.Writer) error {
	_, _ = fmt.Fprintln(out, "\nResults:")
	for _, j := range jobs {
		_, _ = fmt.Fprintln(out, j.describe())
		for _, property := range slices.Sorted(maps.Keys(j.rates)) {
			r := j.rates[property]
			_, _ = fmt.Fprintf(out, "%14s%d of %d: %s\n", "", r.Held, r.Checked, property)
		}
		if j.seedsDone == 0 && j.stopped != nil {
			for _, subtest := range j.stopped.passed {
				_, _ = fmt.Fprintf(out, "%14sok: %s\n", "", subtest)
			}
		}
	}

	switch {
	case slices.ContainsFunc(jobs, func(j *job) bool { return j.failure != "" }):
		return errors.New("a test failed; see " + logPath)
	case !slices.ContainsFunc(jobs, func(j *job) bool { return j.seedsDone > 0 }):
		return errors.New("the results are incomplete; allow more TIME, which includes compiling")
	default:
		return nil
	}
}
