package alerts

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestErrorsNameTheRejectedRule(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for rule, name := range map[string]string{
		`{alert: Long, expr: 'max_over_time(vector(1)[365d:1s]) > 5'}`:                      "Long",
		`{record: nested, expr: 'max_over_time(max_over_time(up[7d:1s])[7d:1s])'}`:          "nested",
		`{alert: Idle below 30%, expr: up == 0, annotations: {summary: "{{ $lables.x }}"}}`: "Idle below 30%",
	} {
		_, problems := Read([]scenario.RuleFile{{Name: "r", Text: "groups: [{name: g, rules: [" + rule + "]}]"}})
		if len(problems) != 1 || !strings.HasPrefix(problems[0].Message, name) {
			t.Fatalf("%s: got %v, want one problem that names the rule", rule, problems)
		}
		messages.Check(t, name, problems[0].Message)
	}
}

// TestSampleLimitStopsOnlyItsRule checks that a rule that exceeds the sample limit does not affect
// other rules. Its subquery has no step, so the excess can be detected only at evaluation time,
// when the scrape interval is known.
func TestSampleLimitStopsOnlyItsRule(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	all, err := mustReadRules(t, `groups: [{name: g, rules: [
  {alert: Long, expr: 'max_over_time(vector(1)[20y:]) > 5'},
  {alert: Down, expr: 'up{job="kafka"} == 0', annotations: {summary: '{{ query "max_over_time(vector(1)[365d:1s])" }}'}}]}]`).Evaluate(t.Context(), simulateIncidentScrapes(t))
	if err != nil {
		t.Fatal(err)
	}
	if all[0].Error == "" || all[1].RunsWithFaultDetected() != 1 {
		t.Errorf("got %+v, want an error of the first rule and a firing of the second", all)
	}
	messages.Check(t, "rule", all[0].Error)
	messages.Check(t, "template", all[1].Annotations["summary"])
}

// BenchmarkRules parses and evaluates many rules. The time per rule should not grow with the number
// of rules.
func BenchmarkRules(b *testing.B) {
	run := simulateWithRules(b, incidentScenario, "flow", &Rules{}, nil).run
	for _, shape := range []struct{ name, rule string }{
		{
			"one group",
			"  - {alert: A%[1]d, for: 1m, expr: 'sum by (consumergroup) (kafka_consumergroup_lag) > %[1]d'}\n",
		},
		{
			"recorded",
			"- name: g%[1]d\n  rules:\n  - {record: lag%[1]d, expr: sum(kafka_consumergroup_lag)}\n" +
				"  - {alert: A%[1]d, expr: lag%[1]d > %[1]d}\n",
		},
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
					if got := len(result.MergeAlertsByName(result.AggregateAlerts([][]result.Alert{all}))); err !=
						nil || got != n {
						b.Fatal(got, err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*n), "µs/rule")
			})
		}
	}
}
