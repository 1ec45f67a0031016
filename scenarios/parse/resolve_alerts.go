package parse

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// alerts reads the rule files, and how they are scraped.
func (s *resolver) alerts() {
	for _, name := range s.file.alerts.is {
		if name.known {
			s.ruleFile(name.is, name.node.at)
		}
	}
	for _, o := range s.overrides {
		if o.Path == scenario.AddAlerts {
			s.ruleFile(o.Value, place{})
		}
	}
	f := &s.file.scrape.is
	if s.spec.Scrape.Interval = f.interval.is; f.interval.is%time.Second != 0 {
		s.problem(f.interval.node.at, "interval: %s is no whole number of seconds", quantity.FormatDuration(f.interval.is))
	}
	for _, l := range f.labels.is {
		if !regexp.MustCompile(`^[a-zA-Z][a-zA-Z0-9_]*$`).MatchString(l.Name) || slices.Contains([]string{"job", "instance", "pod"}, l.Name) {
			s.problem(place{line: l.Line, column: l.Column}, "labels: %s cannot be the label of all targets; write letters, digits and _, and name jobs under jobs", quantity.Quote(l.Name))
		}
		s.spec.Scrape.Labels = append(s.spec.Scrape.Labels, scenario.Label{Name: l.Name, Value: l.Value})
	}
	for _, l := range f.jobs.is {
		if jobs := []string{scenario.JobKafka, scenario.JobExporter, scenario.JobBurrow, scenario.JobMinion, scenario.JobKubelet, scenario.JobClients}; !slices.Contains(jobs, l.Name) {
			s.problem(place{line: l.Line, column: l.Column}, "jobs: there is no job %s; %s", quantity.Quote(l.Name), didYouMean(l.Name, jobs, "the jobs"))
		}
		s.spec.Scrape.Jobs = append(s.spec.Scrape.Jobs, scenario.Label{Name: l.Name, Value: l.Value})
	}
}

func (s *resolver) ruleFile(name string, at place) {
	if slices.ContainsFunc(s.spec.Alerts, func(f scenario.RuleFile) bool { return f.Name == name }) {
		return
	}
	if s.read == nil {
		s.problem(at, "alerts: %s cannot be read from here; name it with --alerts", name)
		return
	}
	if _, err := s.read(name); err != nil {
		s.problem(at, "alerts: %v", err)
		return
	}
	f := s.kept(name)
	f.text = rulesAlone(f.text)
	s.spec.Alerts = append(s.spec.Alerts, scenario.RuleFile{Name: name, Text: f.text})
}

// rulesAlone empties the documents of a manifest that have no rules, as a baseline keeps the text and they
// may be Secrets. Lines keep their numbers.
func rulesAlone(text string) string {
	var out strings.Builder
	from := 0
	for _, cut := range append(regexp.MustCompile(`(?m)^---`).FindAllStringIndex(text, -1), []int{len(text), len(text)}) {
		document := text[from:cut[0]]
		if kind := regexp.MustCompile(`(?m)^kind: *["']?(\w+)`).FindStringSubmatch(document); kind != nil && kind[1] != "PrometheusRule" && !strings.HasSuffix(kind[1], "List") {
			document = strings.Repeat("\n", strings.Count(document, "\n"))
		}
		out.WriteString(document + text[cut[0]:cut[1]])
		from = cut[1]
	}
	return out.String()
}
