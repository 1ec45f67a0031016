package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/plan/proof"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/capacity"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// tooSmall simulates nothing: days of fewer brokers than least are too much for them.
func tooSmall(least int) models.Simulator {
	return func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		set := partial(spec, spec.Replications)
		set.Partial = false
		if n := len(spec.Clusters[0].Brokers); n < least {
			set.Warnings = []string{fmt.Sprintf("%d brokers get more than their disk can do", n)}
		}
		return set, nil
	}
}

// TestAPlanThatFailsGetsMoreBrokers: what is written, and what programs read, is the plan that
// held.
func TestAPlanThatFailsGetsMoreBrokers(t *testing.T) {
	dir := t.TempDir()
	written, answer, page := filepath.Join(dir, "cluster.yaml"), filepath.Join(dir, "plan.json"), filepath.Join(dir, "plan.html")
	args := []string{"plan", "--in", "20MB/s", "--retention", "1d", "--machines", "m7g.large", "--quiet", "--write", written, "--json", answer, "--report", page}
	got := execute(tooSmall(12), args...)
	if got.code != exitDone || !strings.Contains(got.stdout, "3 m7g.large: 3 brokers get more than their disk can do; so there are more") ||
		!strings.Contains(got.stdout, "so it is 12 m7g.large") {
		t.Errorf("exit code %d, stdout:\n%s\nstderr: %s", got.code, got.stdout, got.stderr)
	}
	var told capacity.AnswerJSON
	text, err := os.ReadFile(answer)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &told); err != nil {
		t.Fatal(err)
	}
	if first := told.Plans[0]; first.Brokers != 12 || !first.Proof.Holds || len(first.Proof.Before) != 2 {
		t.Errorf("the JSON has %d brokers, proof %+v", first.Brokers, first.Proof)
	}
	source, err := os.ReadFile(written)
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := scenarios.Parse(written, source, nil)
	if len(problems) > 0 || len(spec.Clusters[0].Brokers) != 12 {
		t.Errorf("the written scenario has %v\n%s", problems, source)
	}
	if html, err := os.ReadFile(page); err != nil || !strings.Contains(string(html), "12 m7g.large") {
		t.Errorf("the page does not tell of the plan that held (%v)", err)
	}
}

// TestPlanInABrowser shows the page to a browser, on a desktop and on a telephone.
func TestPlanInABrowser(t *testing.T) {
	chromium := browser(t)
	page := filepath.Join(t.TempDir(), "plan.html")
	day := func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		set := partial(spec, 1)
		set.Partial, set.Grid, set.About = false, result.Grid{Step: time.Hour, Count: 24}, result.AboutSpec(spec)
		for _, name := range []string{"disk.write{broker=1}", "network.in{broker=1}", "network.out{broker=1}"} {
			line := result.SeriesSummary{Name: name}
			for h := range 24 {
				line.Mean = append(line.Mean, float64(h)*1e6)
			}
			line.Min, line.Max = line.Mean, line.Mean
			set.Series = append(set.Series, line)
		}
		return set, nil
	}
	if got := execute(day, "plan", "--in", "150..250MB/s", "--swing", "5", "--quiet", "--report", page); got.code != exitDone {
		t.Fatalf("exit code %d: %s", got.code, got.stderr)
	}
	keepPage(t, page)
	for width, s := range seen(t, chromium, page) {
		if s.Figures != 4 || len(s.Found) > 0 {
			t.Errorf("a window of %d shows %d figures; %v", width, s.Figures, s.Found)
		}
	}
}

// TestNoPlanHolds: then the command fails as an objective does.
func TestNoPlanHolds(t *testing.T) {
	got := execute(tooSmall(1000), "plan", "--in", "20MB/s", "--retention", "1d", "--machines", "m7g.large", "--quiet")
	if got.code != exitFailed || !strings.Contains(got.stdout, "so none of the plans above holds") {
		t.Errorf("exit code %d, stdout:\n%s", got.code, got.stdout)
	}
}

// TestAnInterruptLeavesTheArithmetic: what is known by then is written, to files too.
func TestAnInterruptLeavesTheArithmetic(t *testing.T) {
	dir, days := t.TempDir(), 0
	answer, cluster := filepath.Join(dir, "plan.json"), filepath.Join(dir, "cluster.yaml")
	got := execute(func(ctx context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		if days++; days == 1 {
			return partial(spec, 1), nil
		}
		interrupt(t)
		<-ctx.Done()
		return nil, ctx.Err()
	}, "plan", "--in", "20MB/s", "--quiet", "--json", answer, "--write", cluster)
	if got.code != exitInterrupted || !strings.Contains(got.stderr, "interrupted; 1 of the 3 plans are proven") || !strings.Contains(got.stdout, " carry 20 MB/s") {
		t.Errorf("exit code %d, stdout:\n%s\nstderr: %s", got.code, got.stdout, got.stderr)
	}
	var told capacity.AnswerJSON
	if err := json.Unmarshal([]byte(content(t, answer)), &told); err != nil || len(told.Plans) != 3 || told.Plans[0].Proof == nil || told.Plans[1].Proof != nil {
		t.Errorf("the JSON has %+v (%v)", told.Plans, err)
	}
	if _, problems := scenarios.Parse(cluster, []byte(content(t, cluster)), nil); len(problems) > 0 {
		t.Error(problems)
	}
}

// TestAnInterruptLeavesOtherPlansOpen: one has failed, in three days, and of the others nobody knows.
func TestAnInterruptLeavesOtherPlansOpen(t *testing.T) {
	days := 0
	got := execute(func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if days++; days <= 1+capacity.MaxEnlargements {
			return tooSmall(1000)(ctx, spec, o)
		}
		interrupt(t)
		<-ctx.Done()
		return nil, ctx.Err()
	}, "plan", "--in", "20MB/s", "--quiet")
	if got.code != exitInterrupted || !strings.Contains(got.stdout, "get more than their disk can do") || strings.Contains(got.stdout, "none of the plans") {
		t.Errorf("exit code %d, stdout:\n%s\nstderr: %s", got.code, got.stdout, got.stderr)
	}
}

// TestMoreBrokersThatDoNotHelp: what lags as long on a larger cluster is not a matter of brokers.
func TestMoreBrokersThatDoNotHelp(t *testing.T) {
	days := 0
	got := execute(func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		days++
		set := partial(spec, 30)
		set.Partial = false
		set.Metrics = []result.Metric{{Name: "lag.drain", Unit: "s", Kind: result.Gauge, Samples: []result.Column{{Name: "value", Values: slices.Repeat([]float64{7200}, 30)}}}}
		return set, nil
	}, "plan", "--in", "20MB/s", "--machines", "m7g.large", "--quiet")
	if got.code != exitFailed || days != 2 || !strings.Contains(got.stdout, "it was 2 h; more brokers do not help") {
		t.Errorf("exit code %d after %d days, stdout:\n%s", got.code, days, got.stdout)
	}
}

// TestAProvenPlanHoldsAtAnotherSeed: what `plan --write` writes meets its objectives in `run`,
// with days that the plan has not seen.
func TestAProvenPlanHoldsAtAnotherSeed(t *testing.T) {
	effort.Slow(t)
	cluster := filepath.Join(t.TempDir(), "cluster.yaml")
	// Large records make few of them, which costs less to simulate.
	if got := execute(models.Simulate, "plan", "--in", "20MB/s", "--record", "400KB", "--machines", "m7g.large", "--quiet", "--write", cluster); got.code != exitDone {
		t.Fatalf("exit code %d, stdout:\n%s\nstderr: %s", got.code, got.stdout, got.stderr)
	}
	if got := execute(models.Simulate, "run", cluster, "--seed", "2", "--quiet"); got.code != exitDone {
		t.Errorf("exit code %d, stdout:\n%s\nstderr: %s", got.code, got.stdout, got.stderr)
	}
}

// TestADayThatIsTooMuchProvesNothing: a day says of machines that they get more than they can do
// in a warning, by whose words a proof knows it.
func TestADayThatIsTooMuchProvesNothing(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	spec, problems := scenarios.Parse("day.yaml", []byte(`scenario: day
description: Three brokers get twice what their disks can write.
duration: 24 h
replications: 1
cluster: {brokers: 3, racks: 3, hardware: {profile: m7g.xlarge, disk_write: 20 MB/s}}
topics: [{name: events, partitions: 6, replication_factor: 3}]
producers: [{name: app, topic: events, rate: 40 MB/s, record_size: 10 KiB, client: java}]
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: "flow", Workers: runtime.GOMAXPROCS(0)})
	if err != nil {
		t.Fatal(err)
	}
	if proof.Failure(set) == "" {
		t.Errorf("it holds, with the warnings %q", set.Warnings)
	}
}

// TestTheWrittenScenarioHasThePlansMembers, whatever its groups had, however they are written.
func TestTheWrittenScenarioHasThePlansMembers(t *testing.T) {
	dir := t.TempDir()
	file, written, answer := filepath.Join(dir, "load.yaml"), filepath.Join(dir, "planned.yaml"), filepath.Join(dir, "plan.json")
	text := `scenario: load
duration: 24 h
cluster: {brokers: 3, racks: 3}
topics:
  - {name: a, partitions: 120, replication_factor: 3, config: {retention.ms: 86400000}}
  - {name: b, partitions: 120, replication_factor: 3, config: {retention.ms: 86400000}}
producers:
  - {name: a, topic: a, rate: 30 MB/s, record_size: 10 KiB}
  - {name: b, topic: b, rate: 10 MB/s, record_size: 10 KiB}
consumers:
  - {group: flow, topics: [a, b], members: 2, processing: {time: 2 ms}}   # too few
  - group: block
    topics: [b]
    members: 1
    processing: {time: 2 ms}
  - {group: scaled, topics: [a, b], autoscaler: {kind: keda, min: 1, max: 3}, processing: {time: 2 ms}}
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := execute(nil, "plan", file, "--no-proof", "--write", written, "--json", answer); got.code != exitDone {
		t.Fatalf("exit code %d: %s", got.code, got.stderr)
	}
	var told capacity.AnswerJSON
	if err := json.Unmarshal([]byte(content(t, answer)), &told); err != nil {
		t.Fatal(err)
	}
	spec, problems := scenarios.Parse(written, []byte(content(t, written)), nil)
	if len(problems) > 0 {
		t.Fatalf("%v\n%s", problems, content(t, written))
	}
	all := told.Plans[0].Members
	if part, g := (all+3)/4, spec.Groups; g[0].Members != all || g[1].Members != part || g[2].Autoscaler.Max != all || all < 8 {
		t.Errorf("the plan says %d members, and the file\n%s", all, content(t, written))
	}
}

// TestNinesAreProvenByAYear of the plan that has held its day; an interrupt leaves what the days have shown, and the
// command that proves the rest.
func TestNinesAreProvenByAYear(t *testing.T) {
	answer := filepath.Join(t.TempDir(), "plan.json")
	args := []string{"plan", "--in", "20MB/s", "--machines", "m7g.large", "--quiet", "--objective", "durability.acked.nines >= 5", "--json", answer}
	years := 0
	simulate := func(nines float64) models.Simulator {
		return func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
			set := partial(spec, 30)
			set.Partial = false
			if o.Plane != "years" {
				return set, nil
			}
			if years++; nines == 0 {
				interrupt(t)
				<-ctx.Done()
				return nil, ctx.Err()
			}
			set.Metrics = []result.Metric{{
				Name: "durability.acked.nines", Kind: result.Ratio, Mean: nines, CI95: result.Interval{Low: nines - 0.1, High: nines + 0.1},
				Samples: []result.Column{{Name: "value", Values: slices.Repeat([]float64{nines - 1, nines + 1}, 15)}},
			}}
			return set, nil
		}
	}
	for _, c := range []struct {
		nines float64
		code  int
		says  string
	}{
		{7, exitDone, "durability.acked.nines >= 5: holds; it is 7 (6.9 … 7.1)"},
		{4, exitFailed, "durability.acked.nines >= 5: fails; it is 4 (3.9 … 4.1)"},
		{0, exitInterrupted, "`kafkasim run FILE --years 1` proves it"},
	} {
		got := execute(simulate(c.nines), args...)
		if said := strings.Join(strings.Fields(got.stdout), " "); got.code != c.code || !strings.Contains(said, c.says) || !strings.Contains(said, "the plan holds") {
			t.Errorf("%g nines: exit code %d, stdout:\n%s\nstderr: %s", c.nines, got.code, got.stdout, got.stderr)
		}
		var told capacity.AnswerJSON
		if err := json.Unmarshal([]byte(content(t, answer)), &told); err != nil || len(told.Year) != 1 && c.nines > 0 {
			t.Errorf("%g nines: the JSON has %+v (%v)", c.nines, told.Year, err)
		}
	}
	if got := execute(nil, append(args, "--no-proof")...); got.code != exitDone || !strings.Contains(got.stdout, "not proven") || years != 3 {
		t.Errorf("without a proof: exit code %d after %d years, stdout:\n%s", got.code, years, got.stdout)
	}
}
