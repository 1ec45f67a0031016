package drill

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/kafkasim/kafkasim/internal/alerts/quality"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// GenerateRules returns a Prometheus rule file fitted to the cluster, and a rating of how well its
// rules detect failures. To rate the file, it parses and evaluates it like any user-written rule
// file.
func (d *Drill) GenerateRules(ctx context.Context) (string, *quality.Quality, error) {
	all, err := d.evaluateRuleTemplates(ctx)
	if err != nil {
		return "", nil, err
	}
	d.fitRules(all)
	text := d.formatRuleGroups(all)
	rules, problems := alerts.Read([]scenario.RuleFile{{Name: "the written rules", Text: text}})
	if len(problems) > 0 {
		return "", nil, problems[0]
	}
	q, err := d.EvaluateRules(ctx, rules)
	if err != nil {
		return "", nil, err
	}
	q.Limitations = append(q.Limitations, d.describeLimitations(all, q)...)
	head := []string{
		yamlComment("Alert rules for " + q.Scenario + ", with thresholds fitted by kafkasim. In the simulation, " +
			SummarizeAlertQuality(q)),
	}
	for _, sentence := range q.Limitations {
		head = append(head, yamlComment("Limitation: "+sentence+"."))
	}
	for _, sentence := range q.SkippedFailures {
		head = append(head, yamlComment("Not simulated: "+sentence+"."))
	}
	head = append(
		head, yamlComment("A healthy day has "+q.HealthyDayDescription+
			". Regenerate the rules when the load or the cluster changes."),
	)
	return strings.Join(head, "#\n") + text, q, nil
}

// yamlComment wraps a paragraph into YAML comment lines.
func yamlComment(text string) string {
	const width = 100
	out := ""
	line := "#"
	for word := range strings.FieldsSeq(text) {
		if len(line)+1+len(word) > width {
			out = out + line + "\n"
			line = "#"
		}
		line += " " + word
	}
	return out + line + "\n"
}

// ruleGroupName returns the name of the Prometheus rule group for this rule, built from its
// cluster, topic or consumer group labels.
func (s *ruleTemplate) ruleGroupName() string {
	return strings.Join(append([]string{"kafka"}, s.scopeWords()...), " ")
}

// scopeWords returns the name and the value of each of the rule's cluster, topic and group labels.
func (s *ruleTemplate) scopeWords() (words []string) {
	for _, l := range s.scopeLabels {
		words = append(words, l.Name, l.Value)
	}
	return words
}

// formatRuleGroups formats the rules as YAML, with one rule group per cluster, topic and consumer
// group.
func (d *Drill) formatRuleGroups(all []*fittedRule) string {
	var b strings.Builder
	b.WriteString("groups:\n")
	step := d.faultFreeSpec.Scrape.EffectiveInterval()
	group := ""
	for _, x := range all {
		if x.forDurationInScrapes < 0 {
			continue
		}
		if x.ruleGroupName() != group {
			group = x.ruleGroupName()
			fmt.Fprintf(&b, "  - name: %s\n    interval: %s\n    rules:\n", group, model.Duration(step))
		}
		expr := x.expr
		if x.conditionKind != booleanCondition {
			expr += map[conditionKind]string{alertAboveThreshold: " > ", alertBelowThreshold: " < "}[x.conditionKind] +
				format.Decimal(x.ruleThreshold())
		}
		fmt.Fprintf(&b, "      - alert: %s\n        expr: |-\n          %s\n", x.name, expr)
		if x.forDurationInScrapes > 0 {
			fmt.Fprintf(&b, "        for: %s\n", model.Duration(time.Duration(x.forDurationInScrapes)*step))
		}
		fmt.Fprintf(&b, "        labels:\n          severity: %s\n", x.severity)
		for _, l := range x.scopeLabels {
			fmt.Fprintf(&b, "          %s: %q\n", l.Name, l.Value)
		}
		fmt.Fprintf(&b, "        annotations:\n          summary: %q\n          description: %q\n",
			x.summary, x.firstResponseAdvice)
	}
	return b.String()
}

// describeLimitations explains where the generated rules cannot both detect failures in time and
// avoid false alarms.
func (d *Drill) describeLimitations(all []*fittedRule, q *quality.Quality) (sentences []string) {
	within := format.Duration(d.DetectionDeadline)
	for n, f := range d.failures {
		if f.isSignificant() && !q.Failures[n].DetectedInTime {
			impact := ""
			if f.describeImpact() != "" {
				impact = ", which " + f.describeImpact() + ","
			}
			sentences = append(sentences, fmt.Sprintf("%q%s cannot be detected within %s without false alarms: %s",
				f.name, impact, within, d.describeFalseAlarmsNeededToDetect(all, n)))
		}
	}
	var omitted, late []string
	for _, x := range all {
		name := x.name
		if scope := x.scopeWords(); len(scope) > 0 {
			name += " of " + strings.Join(scope, " ")
		}
		if x.forDurationInScrapes < 0 {
			omitted = append(omitted, name)
		} else if x.conditionKind == alertAboveThreshold && d.failsToDetectExpectedFailure(x, q) {
			late = append(late, name)
		}
	}
	if len(omitted) > 0 {
		sentences = append(sentences, "no rule was generated for "+strings.Join(omitted, ", ")+
			", because any threshold would cause false alarms on healthy days")
	}
	if len(late) > 0 {
		sentences = append(sentences, strings.Join(late, ", ")+" may take longer than "+within+
			", because the lag of a failure takes that long to stand out from normal lag")
	}
	if n := q.FalseAlarmsPerMonth(); n > 1 {
		sentences = append(sentences,
			fmt.Sprintf("expect %s per month, because healthy days vary more than those used to fit the thresholds; "+
				"try a larger --days",
				format.Count(int(math.Ceil(n)), "false alarm")))
	}
	return sentences
}

// failsToDetectExpectedFailure reports whether rule x does not detect a failure that it was
// designed for, although some other rule does. The other rule may be the same alert for another
// consumer group.
func (d *Drill) failsToDetectExpectedFailure(x *fittedRule, q *quality.Quality) bool {
	for n, f := range d.failures {
		if f.expectedAlertName == x.name &&
			q.Failures[n].DetectedInTime && slices.ContainsFunc(x.peaksByFailureRun[n], func(p sustainedPeaks) bool {
			return p[0] > 0 && p[x.forDurationInScrapes] <= x.threshold
		}) {
			return true
		}
	}
	return false
}

// describeFalseAlarmsNeededToDetect describes how many false alarms it would take to detect a
// failure in all of its runs. It reports on the rule that would have the fewest.
func (d *Drill) describeFalseAlarmsNeededToDetect(all []*fittedRule, failure int) string {
	fewest := d.HealthyDayCount + 1
	sentence := "it does not reliably show in any metric when scrapes are " +
		format.Duration(d.faultFreeSpec.Scrape.EffectiveInterval()) + " apart"
	for _, x := range all {
		for forScrapes := range x.peaksByHealthyDay[0] {
			level := math.Inf(1)
			for _, p := range x.peaksByFailureRun[failure] {
				level = min(level, p[forScrapes])
			}
			noisy := stats.CountFunc(x.peaksByHealthyDay, func(p sustainedPeaks) bool {
				return minThresholdFactor*p[max(forScrapes-1, 0)] >= level
			})
			if level > x.minThreshold && noisy < fewest {
				fewest = noisy
				sentence = fmt.Sprintf("it looks like a restart, a deployment or a GC pause, "+
					"so a %s rule that detects it would fire, or nearly fire, on %d of %s",
					x.name, noisy, format.Count(d.HealthyDayCount, "healthy day"))
			}
		}
	}
	return sentence
}
