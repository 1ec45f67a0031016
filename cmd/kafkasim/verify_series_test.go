package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifier"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// A fakeSeriesKafka measures as the harness does for a series, with the results of fakeKafkaMeasurement.
type fakeSeriesKafka struct {
	attempts []string                         // such as "generated-5-01/2"
	before   func(attempt string) (err error) // may fail or interrupt an attempt
	disturbs string                           // an attempt that is disturbed as long as retries remain
}

func (k *fakeSeriesKafka) measure(_ context.Context, spec *scenario.Spec, o realKafkaOptions) (*result.Set, error) {
	for i := o.firstRepetition; i < o.repetitions; i++ {
		attempt := fmt.Sprintf("%s/%d", spec.Name, i+1)
		k.attempts = append(k.attempts, attempt)
		if err := k.before(attempt); err != nil {
			return nil, err
		}
		for ; attempt == k.disturbs && o.maxRetries > 0; o.maxRetries-- {
			if err := o.onDisturbance(diag.Warning{Detail: "the machine froze"}); err != nil {
				return nil, err
			}
		}
		header := syntheticHeader(spec, result.Measured, o.seed)
		header.Version = fmt.Sprintf("0.%d.0", i+1) // as if kafkasim had been upgraded between the repetitions
		if err := o.onRepetition(header, syntheticLeaderCrashRun(spec, o.seed, i, 9)); err != nil {
			return nil, err
		}
	}
	return nil, nil //nolint:nilnil // a series uses only the repetitions
}

// executeSeries runs a series of three scenarios with the given model and Kafka.
func executeSeries(ctx context.Context, sessionTimeout float64, kafka *fakeSeriesKafka, args ...string) commandResult {
	p := fakeProgram()
	p.simulate = fakeLeaderCrashSimulator(sessionTimeout)
	p.measureOnRealKafka = kafka.measure
	checkCapacity := func(spec *scenario.Spec) error {
		if spec.Producers[0].Rate.Peak > 10_000 || spec.Duration > 200*time.Second {
			return errors.New("the machine is too small")
		}
		return nil
	}
	p.findEngineSize = fakeEngine{checkCapacity: checkCapacity}.findSize
	p.getenv = func(string) string { return "" }
	var stdout, stderr bytes.Buffer
	args = append([]string{
		"verify", "--suite", "generated", "--seed", "5", "--count", "3", "--runs", "39", "--hardware", "container",
	}, args...)
	return commandResult{p.run(ctx, args, strings.NewReader(""), &stdout, &stderr), stdout.String(), stderr.String()}
}

func TestSeriesResumesAfterInterruptAndFailure(t *testing.T) {
	whole := t.TempDir()
	resumed := t.TempDir()
	succeed := func(string) error { return nil }
	executeSeries(t.Context(), 9, &fakeSeriesKafka{before: succeed}, "--keep", whole)

	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	kafka := &fakeSeriesKafka{disturbs: "generated-5-02/1", before: func(attempt string) error {
		switch attempt {
		case "generated-5-01/1":
			panic("the ledger has a bug")
		case "generated-5-02/2":
			interrupt()
		}
		return ctx.Err()
	}}
	if got := executeSeries(ctx, 9, kafka, "--keep", resumed, "--repeat-disturbed",
		"1"); got.exitCode != exitInterrupted || !strings.Contains(got.stderr, "1 of 6 repetitions") {
		t.Fatalf("the interrupted series: %+v", got)
	}
	kafka.attempts = nil
	kafka.before = succeed
	got := executeSeries(t.Context(), 9, kafka, "--keep", resumed, "--json", "-")
	if want := []string{
		"generated-5-02/2", "generated-5-03/1", "generated-5-03/2", "generated-5-01/1", "generated-5-01/2",
	}; !slices.Equal(kafka.attempts, want) {
		t.Errorf("the resumed series measured %v, want %v", kafka.attempts, want)
	}
	var kinds []verify.DiscardKind
	for _, d := range parseVerification(t, got.stdout).Series.Discarded {
		kinds = append(kinds, d.Kind)
	}
	want := []verify.DiscardKind{verify.RunFailed, verify.RunFailed, verify.RunDisturbed, verify.RunInterrupted}
	if !slices.Equal(kinds, want) {
		t.Errorf("the discarded runs are %v, want %v", kinds, want)
	}
	for _, name := range []string{"generated-5-01", "generated-5-02", "generated-5-03"} {
		if mustReadFile(t, filepath.Join(whole, name, "measured.json")) != mustReadFile(t,
			filepath.Join(resumed, name, "measured.json")) {
			t.Errorf("the measurement of %s differs from that of an uninterrupted series", name)
		}
	}
}

func TestSeriesWritesMissesAndIsScoredAgain(t *testing.T) {
	dir := t.TempDir()
	kafka := &fakeSeriesKafka{before: func(attempt string) error {
		if strings.HasPrefix(attempt, "generated-5-02") {
			return errors.New("broker 2 did not start")
		}
		return nil
	}}
	got := executeSeries(t.Context(), 3, kafka, "--keep", dir, "--quiet")
	if got.exitCode != exitObjectiveFailed {
		t.Fatalf("a model that fences brokers after 3 s instead of 9 s: %+v", got)
	}
	golden.File(t, "testdata/verify-series.golden", got.stdout)
	miss := filepath.Join(dir, "misses", "generated-5-03.yaml")
	text := mustReadFile(t, miss)
	if !strings.Contains(text, "#   produce.stall was ") ||
		!strings.Contains(text, "kafkasim verify "+result.ShellQuote(miss)) {
		t.Errorf("the file of a miss lacks its value or its command:\n%s", text)
	}
	p := fakeProgram()
	p.simulate = fakeLeaderCrashSimulator(3)
	var output bytes.Buffer
	code := p.run(t.Context(), []string{"verify", miss, "--measured", dir, "--hardware", "container"},
		strings.NewReader(""), &output, &output)
	if code != exitObjectiveFailed {
		t.Errorf("the file does not reproduce the miss; exit code %d:\n%s", code, &output)
	}

	kafka.attempts = nil
	series := parseVerification(t,
		executeSeries(t.Context(), 9, kafka, "--measured", dir, "--keep", dir, "--json", "-").stdout).Series
	if len(kafka.attempts) > 0 || len(series.NotCompared) != 1 ||
		len(series.Discarded) != verifier.MaxFailuresPerScenario ||
		len(series.Misses) > 0 {
		t.Errorf("the corrected model measured %v, and scored %+v", kafka.attempts, series)
	}
	if _, err := os.Stat(miss); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the file of a corrected miss remains: %v", err)
	}
}

func TestMissOfFlowModelIsReproducedWithFlowModel(t *testing.T) {
	dir := t.TempDir()
	kafka := &fakeSeriesKafka{before: func(string) error { return nil }}
	executeSeries(t.Context(), 3, kafka, "--keep", dir, "--count", "1", "--plane", modelname.Flow)
	text := mustReadFile(t, filepath.Join(dir, "misses", "generated-5-01.yaml"))
	if strings.Count(text, "--plane flow") != 2 {
		t.Errorf("both commands must select the flow model:\n%s", text)
	}
}

func TestVerifyScoresFlowModelOnStoredMeasurement(t *testing.T) {
	const dir = repoRoot + "/reports/studies/accuracy/2026-12-30-generated"
	p := fakeProgram()
	p.simulate = models.Simulate
	p.measureOnRealKafka = nil
	var stdout, stderr bytes.Buffer
	p.run(t.Context(), []string{
		"verify", dir + "/generated-20261230-36/scenario.yaml", "--measured", dir, "--plane", modelname.Flow,
		"--hardware", "container", "--runs", "39", "--json", "-",
	}, strings.NewReader(""), &stdout, &stderr)
	t.Log(&stderr)
	got := parseVerification(t, stdout.String()).Scenarios[0]
	if got.ModelName != modelname.Flow || got.Summary.MeasuredValueCount == 0 {
		t.Errorf("the %s model was compared with %d values", got.ModelName, got.Summary.MeasuredValueCount)
	}
}

func TestVerifyRejectsYearlyModel(t *testing.T) {
	got := executeSeries(t.Context(), 9, &fakeSeriesKafka{}, "--plane", modelname.Yearly, "--keep", t.TempDir())
	if got.exitCode != exitUsage {
		t.Errorf("%+v", got)
	}
}

func TestDaySuiteIsScoredAsASeries(t *testing.T) {
	p := fakeProgram()
	p.simulate = fakeLeaderCrashSimulator(9)
	p.measureOnRealKafka = func(ctx context.Context, spec *scenario.Spec, o realKafkaOptions) (*result.Set, error) {
		set, err := fakeKafkaMeasurement(ctx, spec, o)
		return set, errors.Join(err, checkMeasurable(spec), o.onDisturbance(diag.Warning{Number: 1}))
	}
	p.getenv = func(string) string { return "" }
	score := func(flags ...string) *verify.Series {
		var stdout, stderr bytes.Buffer
		args := []string{"verify", "--suite", "day", "--runs", "39", "--hardware", "container", "--json", "-"}
		p.run(t.Context(), append(args, flags...), strings.NewReader(""), &stdout, &stderr)
		s := parseVerification(t, stdout.String()).Series
		if s == nil || len(s.NotCompared) > 0 || s.Total.NonZero.MeasuredValueCount == 0 {
			t.Fatalf("%v: the series is %+v\n%s", flags, s, &stderr)
		}
		return s
	}
	dir := t.TempDir()
	for _, flags := range [][]string{{"--keep", dir}, {"--measured", dir, "--plane", "flow"}} {
		if s := score(flags...); len(s.Discarded) != s.ScenarioCount {
			t.Errorf("%v: the discarded runs are %v, want one for each scenario", flags, s.Discarded)
		}
	}
}

func TestSuiteOfLossesRunsSequenceAndControlOnce(t *testing.T) {
	kafka := &fakeSeriesKafka{before: func(string) error { return nil }, disturbs: "losses-5-01/1"}
	args := []string{"--suite", "losses", "--count", "1", "--repeat-disturbed", "2", "--keep", t.TempDir()}
	if got := executeSeries(t.Context(), 9, kafka, append(args, "--pooled")...); got.exitCode != exitUsage {
		t.Errorf("with --pooled: %+v", got)
	}
	executeSeries(t.Context(), 9, kafka, args...)
	resumed := executeSeries(t.Context(), 9, kafka, args...)
	if want := []string{"losses-5-01/1", "losses-5-01-control/1"}; !slices.Equal(kafka.attempts, want) {
		t.Errorf("measured %v, want %v", kafka.attempts, want)
	}
	golden.File(t, "testdata/verify-losses.golden", resumed.stdout)
}

func TestLoadedSuiteScoresTheDefaultAnswer(t *testing.T) {
	effort.Long(t)
	kafka := &fakeSeriesKafka{before: func(string) error { return nil }}
	dir := t.TempDir()
	args := []string{"--suite", "loaded", "--count", "2", "--runs", "5", "--keep", dir, "--plots", dir}
	if got := executeSeries(t.Context(), 9, kafka, append(args, "--plane", "flow")...); got.exitCode != exitUsage {
		t.Errorf("with --plane: %+v", got)
	}

	got := executeSeries(t.Context(), 9, kafka, append(args, "--json", "-")...)
	v := parseVerification(t, got.stdout)
	runs := v.Series.Loaded
	if v.Verdict == verify.Pass || len(runs) != 2 || !runs[1].IsCoarse || v.Series.LoadedSummary.Answer.Values == 0 {
		t.Errorf("want two scored runs, the second with a coarse copy, and no pass: %+v", v.Series)
	}
	mustReadFile(t, filepath.Join(dir, "default-answer.svg"))
}
