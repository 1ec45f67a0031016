package parse

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var labelNameRegex = regex.Lazy(`^[a-zA-Z][a-zA-Z0-9_]*$`)

// resolveAlerts reads the Prometheus rule files and the scrape configuration.
func (s *resolver) resolveAlerts() {
	for _, name := range s.file.alertRuleFiles.val {
		if name.valid {
			s.loadRuleFile(name.val, name.node.Position)
		}
	}
	for _, o := range s.overrides {
		if o.Path == scenario.AppendAlertsOverridePath {
			s.loadRuleFile(o.Value, position{})
		}
	}
	f := &s.file.scrapeConfig.val
	s.spec.Scrape.Interval = f.interval.val
	if f.interval.val%time.Second != 0 {
		s.errorf(f.interval.node.Position, "interval: %s is not a whole number of seconds; round it",
			format.ExactDuration(f.interval.val))
	}
	for _, l := range f.labels.val {
		if !labelNameRegex().MatchString(l.Name) ||
			slices.Contains([]string{"job", "instance", "pod"}, l.Name) {
			s.errorf(position{Line: l.Line, Column: l.Column},
				"labels: %s is not a valid label name here; use letters, digits and _, and set job names under jobs",
				quantity.Quote(l.Name))
		}
		s.spec.Scrape.Labels = append(s.spec.Scrape.Labels, scenario.Label{Name: l.Name, Value: l.Value})
	}
	for _, l := range f.jobNames.val {
		jobs := []string{
			scenario.JobKafka,
			scenario.JobKafkaExporter,
			scenario.JobBurrow,
			scenario.JobKMinion,
			scenario.JobKubelet,
			scenario.JobClients,
		}
		if !slices.Contains(jobs, l.Name) {
			s.errorf(position{Line: l.Line, Column: l.Column}, "jobs: unknown job %s; %s",
				quantity.Quote(l.Name), didYouMean(l.Name, jobs, "jobs"))
		}
		s.spec.Scrape.Jobs = append(s.spec.Scrape.Jobs, scenario.Label{Name: l.Name, Value: l.Value})
	}
}

func (s *resolver) loadRuleFile(name string, pos position) {
	if slices.ContainsFunc(s.spec.Alerts, func(f scenario.RuleFile) bool { return f.Name == name }) {
		return
	}
	if s.readFile == nil {
		s.errorf(pos, "alerts: cannot read %s from here; pass it with --alerts", name)
		return
	}
	if _, err := s.readFile(name); err != nil {
		s.errorf(pos, "alerts: %v", err)
		return
	}
	text := s.imports.ReduceFile(name, stripNonRuleDocuments)
	s.spec.Alerts = append(s.spec.Alerts, scenario.RuleFile{Name: name, Text: text})
}

var (
	documentSeparatorRegex = regex.Lazy(`(?m)^---`)
	documentKindRegex      = regex.Lazy(`(?m)^kind: *["']?(\w+)`)
)

// stripNonRuleDocuments blanks the YAML documents that contain no Prometheus rules, preserving line
// numbers. They are removed because the text is saved with the results, and they may be Kubernetes
// Secrets.
func stripNonRuleDocuments(text string) string {
	var out strings.Builder
	from := 0
	for _, cut := range append(documentSeparatorRegex().FindAllStringIndex(text, -1), []int{len(text), len(text)}) {
		document := text[from:cut[0]]
		kind := documentKindRegex().FindStringSubmatch(document)
		if kind != nil && kind[1] != "PrometheusRule" && !strings.HasSuffix(kind[1], "List") {
			document = strings.Repeat("\n", strings.Count(document, "\n"))
		}
		out.WriteString(document + text[cut[0]:cut[1]])
		from = cut[1]
	}
	return out.String()
}
