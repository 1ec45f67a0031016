package drill

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/reports/alerts/quality"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Write returns a rule file that fits the cluster, and how good it is: read again and judged as anybody's would be.
func (d *Drill) Write(ctx context.Context) (string, *quality.Quality, error) {
	all, err := d.observe(ctx)
	if err != nil {
		return "", nil, err
	}
	d.fit(all)
	text := d.groups(all)
	rules, problems := alerts.Read([]scenario.RuleFile{{Name: "the written rules", Text: text}})
	if len(problems) > 0 {
		return "", nil, problems[0]
	}
	q, err := d.Judge(ctx, rules)
	if err != nil {
		return "", nil, err
	}
	q.Limits = append(q.Limits, d.limits(all, q)...)
	head := []string{comment("Alert rules for " + q.Scenario + ", with thresholds found by kafkasim. In the simulation " + render.QualityInWords(q))}
	for _, words := range q.Limits {
		head = append(head, comment("Limit: "+words+"."))
	}
	for _, words := range q.Skipped {
		head = append(head, comment("Not simulated: "+words+"."))
	}
	head = append(head, comment("A healthy day has "+q.Healthy+". Write the rules again when the load or the cluster changes."))
	return strings.Join(head, "#\n") + text, q, nil
}

// comment is a paragraph in lines of YAML.
func comment(words string) string {
	const width = 100
	out, line := "", "#"
	for word := range strings.FieldsSeq(words) {
		if len(line)+1+len(word) > width {
			out, line = out+line+"\n", "#"
		}
		line += " " + word
	}
	return out + line + "\n"
}

// promDuration writes whole seconds as Prometheus does: 1m30s.
func promDuration(t time.Duration) string {
	switch s := int(t.Seconds()); {
	case s < 60:
		return fmt.Sprintf("%ds", s)
	case s%60 == 0:
		return fmt.Sprintf("%dm", s/60)
	default:
		return fmt.Sprintf("%dm%ds", s/60, s%60)
	}
}

// whose is a signal's subject in words.
func (s *signal) whose() string {
	words := []string{"kafka"}
	for _, l := range s.subject {
		words = append(words, l.Name, l.Value)
	}
	return strings.Join(words, " ")
}

// groups are the rules, in a group for each cluster, topic and consumer group.
func (d *Drill) groups(all []*fitting) string {
	var b strings.Builder
	b.WriteString("groups:\n")
	step, group := d.base.Scrape.Every(), ""
	for _, x := range all {
		if x.row < 0 {
			continue
		}
		if x.whose() != group {
			group = x.whose()
			fmt.Fprintf(&b, "  - name: %s\n    interval: %s\n    rules:\n", group, promDuration(step))
		}
		expr := x.expr
		if x.kind != state {
			expr += map[kind]string{tooHigh: " > ", tooLow: " < "}[x.kind] + strconv.FormatFloat(x.limit(), 'f', -1, 64)
		}
		fmt.Fprintf(&b, "      - alert: %s\n        expr: |-\n          %s\n", x.name, expr)
		if x.row > 0 {
			fmt.Fprintf(&b, "        for: %s\n", promDuration(time.Duration(x.row)*step))
		}
		fmt.Fprintf(&b, "        labels:\n          severity: %s\n", x.severity)
		for _, l := range x.subject {
			fmt.Fprintf(&b, "          %s: %q\n", l.Name, l.Value)
		}
		fmt.Fprintf(&b, "        annotations:\n          summary: %q\n          description: %q\n", x.happened, x.first)
	}
	return b.String()
}

// limits say where the rules are not both in time and quiet, and why none could be.
func (d *Drill) limits(all []*fitting, q *quality.Quality) (sentences []string) {
	within := result.Quantity(d.Within.Seconds(), "s")
	for n, f := range d.failures {
		if f.matters() && !q.Failures[n].Noticed {
			harm := ""
			if f.harm() != "" {
				harm = ", which " + f.harm() + ","
			}
			sentences = append(sentences, fmt.Sprintf("%q%s cannot be detected within %s without false alarms: %s", f.name, harm, within, d.price(all, n)))
		}
	}
	var left, late []string
	for _, x := range all {
		name := strings.TrimSuffix(x.name+" of"+strings.TrimPrefix(x.whose(), "kafka"), " of")
		if x.row < 0 {
			left = append(left, name)
		} else if x.kind == tooHigh && d.misses(x, q) {
			late = append(late, name)
		}
	}
	if len(left) > 0 {
		sentences = append(sentences, "there is no "+strings.Join(left, ", no ")+": it would fire on healthy days whatever its threshold")
	}
	if len(late) > 0 {
		sentences = append(sentences, strings.Join(late, ", ")+" may take longer than "+within+": until then the lag of a failure is hardly above that of a healthy day")
	}
	if n := q.False(); n > 1 {
		sentences = append(sentences, fmt.Sprintf("%s a month come although none did on the days by which thresholds were found: healthy days differ much; try more --days",
			result.Counted(int(math.Ceil(n)), "false alarm")))
	}
	return sentences
}

// misses reports whether a rule does not detect a failure that it is meant for, and that another one does for its own group.
func (d *Drill) misses(x *fitting, q *quality.Quality) bool {
	for n, f := range d.failures {
		if f.meant == x.name && q.Failures[n].Noticed && slices.ContainsFunc(x.failures[n], func(p profile) bool { return p[0] > 0 && p[x.row] <= x.threshold }) {
			return true
		}
	}
	return false
}

// price is what the quietest rule would cost that detects a failure in all of its runs.
func (d *Drill) price(all []*fitting, failure int) string {
	fewest, words := d.Days+1, "it does not show in any series at every phase of scrapes that are "+result.Quantity(d.base.Scrape.Every().Seconds(), "s")+" apart"
	for _, x := range all {
		for row := range x.days[0] {
			level, noisy := math.Inf(1), 0
			for _, p := range x.failures[failure] {
				level = min(level, p[row])
			}
			for _, p := range x.days {
				if leastMargin*p[max(row-1, 0)] >= level {
					noisy++
				}
			}
			if level > x.least && noisy < fewest {
				fewest, words = noisy, fmt.Sprintf("it looks like a restart, a deploy or a pause, and a %s that fires for it would fire, or all but fire, on %d of %s",
					x.name, noisy, result.Counted(d.Days, "healthy day"))
			}
		}
	}
	return words
}
