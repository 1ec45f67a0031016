package alerts

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestErrorsNameTheRejectedRule(t *testing.T) {
	t.Parallel()
	for rule, want := range map[string]string{
		`{alert: Long, expr: 'max_over_time(vector(1)[365d:1s]) > 5'}`:                      "Long: too many samples: the subquery over 1y needs 31,536,000 per series",
		`{record: nested, expr: 'max_over_time(max_over_time(up[7d:1s])[7d:1s])'}`:          "nested: too many samples: the nested subqueries read",
		`{alert: Idle below 30%, expr: up == 0, annotations: {summary: "{{ $lables.x }}"}}`: `Idle below 30%: annotation "summary": template line 1: undefined variable "$lables"`,
	} {
		_, problems := Read([]scenario.RuleFile{{Name: "r", Text: "groups: [{name: g, rules: [" + rule + "]}]"}})
		if len(problems) != 1 || !strings.HasPrefix(problems[0].Message, want) {
			t.Errorf("%s: got %v, want %s", rule, problems, want)
		}
	}
}

// TestSampleLimitStopsOnlyItsRule checks that a rule that exceeds the sample limit does not affect
// other rules. Its subquery has no step, so the excess can be detected only at evaluation time,
// when the scrape interval is known.
func TestSampleLimitStopsOnlyItsRule(t *testing.T) {
	t.Parallel()
	all, err := mustReadRules(t, `groups: [{name: g, rules: [
  {alert: Long, expr: 'max_over_time(vector(1)[20y:]) > 5'},
  {alert: Down, expr: 'up{job="kafka"} == 0', annotations: {summary: '{{ query "max_over_time(vector(1)[365d:1s])" }}'}}]}]`).Evaluate(t.Context(), simulateIncidentScrapes(t))
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(all[0].Error, "too many samples") {
		t.Errorf("got %+v, want the sample limit", all[0])
	}
	if a := all[1]; a.RunsWithFaultDetected() != 1 || !strings.Contains(a.Annotations["summary"], "too many samples") {
		t.Errorf("got %+v, want a firing whose template reports the sample limit", a)
	}
}

// BenchmarkRules parses and evaluates many rules. The time per rule should not grow with the number
// of rules.
func BenchmarkRules(b *testing.B) {
	run := simulateWithRules(b, incidentScenario, "flow", &Rules{}, nil).run
	for _, shape := range []struct{ name, rule string }{
		{"one group", "  - {alert: A%[1]d, for: 1m, expr: 'sum by (consumergroup) (kafka_consumergroup_lag) > %[1]d'}\n"},
		{"recorded", "- name: g%[1]d\n  rules:\n  - {record: lag%[1]d, expr: sum(kafka_consumergroup_lag)}\n  - {alert: A%[1]d, expr: lag%[1]d > %[1]d}\n"},
	} {
		for _, n := range []int{1000, 4000, 16000} {
			var text strings.Builder
			text.WriteString("groups:\n- name: g\n  rules:\n")
			for i := range n {
				fmt.Fprintf(&text, shape.rule, i)
			}
			b.Run(fmt.Sprint(shape.name, "/", n), func(b *testing.B) {
				for b.Loop() {
					rules, problems := Read([]scenario.RuleFile{{Text: text.String()}})
					if len(problems) > 0 {
						b.Fatal(problems[0])
					}
					all, err := rules.Evaluate(b.Context(), run)
					if got := len(result.MergeAlertsByName(result.AggregateAlerts([][]result.Alert{all}))); err != nil || got != n {
						b.Fatal(got, err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*n), "µs/rule")
			})
		}
	}
}
