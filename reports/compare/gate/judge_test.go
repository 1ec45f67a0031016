package gate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/resulttest"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// losing is a result whose runs lose about so many acknowledged records.
func losing(t *testing.T, lost float64, verdicts ...result.ObjectiveResult) *result.Set {
	t.Helper()
	var runs []*resulttest.Run
	for i := range 20 {
		runs = append(runs, resulttest.NewRun().Count("acked", 10000).Count("delivered", 9000).Count("lost.acked", lost+float64(i%5)))
	}
	set := resulttest.Set(t, resulttest.Header(), runs...)
	set.Objectives = verdicts
	return set
}

func verdict(expression string, v result.Verdict) result.ObjectiveResult {
	return result.ObjectiveResult{Expression: expression, Verdict: v, Observed: 3, Unit: "records"}
}

func TestWhatMakesAChangeWorse(t *testing.T) {
	t.Parallel()
	const none = "records.lost.acked == 0"
	spec := &scenario.Spec{Name: "payments", Text: "scenario: payments\nobjectives:\n  - " + none + "\n"}
	before := func(lost float64, v ...result.ObjectiveResult) *Side { return &Side{spec, losing(t, lost, v...)} }
	for _, c := range []struct {
		name  string
		in    Input
		state State
		words string
	}{
		{"a new scenario that holds", Input{Now: Side{spec, losing(t, 0, verdict(none, result.Pass))}}, New, ""},
		{"a new scenario that does not", Input{Now: Side{spec, losing(t, 9, verdict(none, result.Fail))}}, Worse, none + " does not hold: it is 3"},
		{"what cannot be said yet", Input{Now: Side{spec, losing(t, 0, verdict(none, result.Inconclusive))}}, Unsettled, "inconclusive"},
		{
			"a failure that the baseline has too",
			Input{Now: Side{spec, losing(t, 9, verdict(none, result.Fail))}, Before: before(9, verdict(none, result.Fail)), Unchanged: true},
			Holds, "does not hold",
		},
		{
			"a failure that it has not",
			Input{Now: Side{spec, losing(t, 9, verdict(none, result.Fail))}, Before: before(9, verdict(none, result.Pass))},
			Worse, "does not hold",
		},
		{
			"a new objective that fails",
			Input{Now: Side{spec, losing(t, 9, verdict(none, result.Fail))}, Before: before(9), Unchanged: true},
			Worse, "does not hold",
		},
		{"a lost guarantee", Input{Now: Side{spec, losing(t, 0)}, Before: before(0), Lost: []string{"1 copy, and not 2"}}, Worse, "1 copy, and not 2"},
		{"a worse figure", Input{Now: Side{spec, losing(t, 300)}, Before: before(100)}, Worse, "records.lost.acked 102 → 302"},
		{"a better figure", Input{Now: Side{spec, losing(t, 100)}, Before: before(300)}, Holds, "better: records.lost.acked 302 → 102"},
		{"a change without an effect", Input{Now: Side{spec, losing(t, 100)}, Before: before(100)}, Holds, "the change has no effect on any figure"},
		{"hardly a worse figure", Input{Now: Side{spec, losing(t, 103)}, Before: before(100)}, Holds, ""},
		{
			"another version of the program",
			Input{Now: Side{spec, losing(t, 9)}, Before: before(9), Unchanged: true, Recorded: map[string]string{"records.lost.acked": "8"}, First: []Figure{{"records.lost.acked", "9"}}},
			Holds, "records.lost.acked 8 → 9",
		},
		{
			"another version, for this repository",
			Input{Now: Side{spec, losing(t, 9)}, Before: before(9), Unchanged: true, Recorded: map[string]string{"records.lost.acked": "8"}, First: []Figure{{"records.lost.acked", "9"}}, Figures: true},
			Worse, "other figures",
		},
		{"a refuted guarantee", Input{Now: Side{spec, losing(t, 9)}, Broken: "records are lost"}, Worse, "records are lost"},
		{"a standard fault without a baseline", Input{Now: Side{spec, losing(t, 9, verdict(none, result.Fail))}, Reporting: true}, New, "does not hold"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			c.in.Alpha = 0.05
			got, err := Judge(&c.in)
			if err != nil {
				t.Fatal(err)
			}
			var all []string
			for _, f := range got.Findings {
				all = append(all, f.Words+" "+f.Detail)
			}
			if got.State() != c.state || !strings.Contains(strings.Join(all, "\n"), c.words) {
				t.Errorf("%v: %q, want %v: %q", got.State(), all, c.state, c.words)
			}
		})
	}
}

// What has got worse stands at the line that did it, in whichever file that is.
func TestFindingsStandAtWhatHasChanged(t *testing.T) {
	t.Parallel()
	const text = `scenario: payments
duration: 1 min
cluster: {brokers: 3, config: {file: server.properties}}
topics: [{name: payments, partitions: 2, replication_factor: 3}]
producers: [{name: shop, topic: payments, rate: 10/s, record_size: 1 KiB, config: {acks: all}}]
objectives:
  - records.lost.acked == 0
`
	parse := func(text, settings string) *scenario.Spec {
		read := func(string) ([]byte, error) { return []byte(settings), nil }
		spec, problems := parse.Scenario("kafka/payments.yaml", []byte(text), parse.Options{ReadFile: read})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return spec
	}
	const safe = "log.dirs=/data\nmin.insync.replicas=2\n"
	before := parse(text, safe)
	for _, c := range []struct {
		name       string
		text, file string
		finding    Finding
		want       string
	}{
		{"a setting of a file", text, "log.dirs=/data\n\nmin.insync.replicas=1\n", Finding{Weight: Fails, Words: "1 copy (min.insync.replicas=1)"}, "kafka/server.properties:3"},
		{"one that is gone", text, "log.dirs=/data\n", Finding{Weight: Fails, Words: "1 copy"}, "kafka/server.properties:1"},
		{"the setting that is spoken of", strings.Replace(text, "acks: all", "acks: 1", 1), "min.insync.replicas=1", Finding{Weight: Fails, Words: "1 copy (acks=1)"}, "kafka/payments.yaml:5"},
		{"another key", strings.Replace(text, "10/s", "99/s", 1), safe, Finding{Weight: Fails, Words: "worse: lag.time", Line: 7}, "kafka/payments.yaml:5"},
		{"a new objective", text + "  - max(lag.time) < 1 s\n", safe, Finding{Weight: Fails, Words: "max(lag.time) < 1 s does not hold", Line: 8}, ":8"},
		{"what was known", text, "", Finding{Weight: Known, Words: "records.lost.acked == 0 does not hold", Line: 7}, ":7"},
	} {
		one := Case{Source: "kafka/payments.yaml", Findings: []Finding{c.finding}}
		one.Locate(before, parse(c.text, c.file))
		if got := fmt.Sprintf("%s:%d", one.Findings[0].File, one.Findings[0].Line); got != c.want {
			t.Errorf("%s: it stands at %s, want %s", c.name, got, c.want)
		}
	}
}

func TestAnObjectiveIsFoundInTheFile(t *testing.T) {
	t.Parallel()
	if got := lineOf("a\nb\n  - x == 0\n", "x == 0"); got != 3 {
		t.Errorf("line %d, want 3", got)
	}
	if got := lineOf("a\n", "x == 0"); got != 0 {
		t.Errorf("line %d of what is not there", got)
	}
}

func TestExitCodesOfACheck(t *testing.T) {
	t.Parallel()
	of := func(weights ...Weight) Case {
		var c Case
		for _, w := range weights {
			c.Findings = append(c.Findings, Finding{Weight: w})
		}
		return c
	}
	for _, c := range []struct {
		cases []Case
		want  int
	}{
		{nil, 0},
		{[]Case{of(), of(Told, Known)}, 0},
		{[]Case{of(Unclear), of()}, 98},
		{[]Case{of(Unclear), of(Known, Fails)}, 99},
		{[]Case{of(Fails), {Broken: true}}, 104},
	} {
		if got := (&Report{Cases: c.cases}).ExitCode(); got != c.want {
			t.Errorf("%+v: %d, want %d", c.cases, got, c.want)
		}
	}
}
