package scenario

import (
	"cmp"
	"slices"
	"time"
)

// AppendAlertsOverridePath is the override path that appends a rule file to the scenario's alert rule files.
// The --alerts flag uses it.
const AppendAlertsOverridePath = "alerts+"

// A RuleFile is a Prometheus rule file. Package alerts parses its text.
type RuleFile struct {
	Name string `json:"-"`
	Text string
}

// A Label is a Prometheus label: a name and a value.
type Label struct{ Name, Value string }

// Scrape describes how Prometheus scrapes the clusters.
type Scrape struct {
	Interval time.Duration // time between two scrapes; 0 selects the default of 15 s
	Labels   []Label       // labels that Prometheus adds to every scrape target
	Jobs     []Label       // maps default job names to the user's job names
}

// EffectiveInterval returns the time between two scrapes. The default of 15 s comes from
// Prometheus' example configuration.
func (s *Scrape) EffectiveInterval() time.Duration {
	return cmp.Or(s.Interval, 15*time.Second)
}

// Default names of Prometheus scrape jobs.
const (
	JobKafka         = "kafka"
	JobKafkaExporter = "kafka-exporter"
	JobBurrow        = "burrow"
	JobKMinion       = "kminion"
	JobKubelet       = "kubelet"
	JobClients       = "kafka-clients"
)

// JobName returns the user's name for the scrape job with the given default name.
func (s *Scrape) JobName(defaultName string) string {
	if i := slices.IndexFunc(s.Jobs, func(l Label) bool { return l.Name == defaultName }); i >= 0 {
		return s.Jobs[i].Value
	}
	return defaultName
}

// An AlertObjective selects the alert in an objective such as
// alert(ConsumerLagHigh{consumergroup=billing}) < 5 min.
type AlertObjective struct {
	Rule   string
	Labels []Label // labels that the alert must have
	Never  bool    // true if the objective requires that the alert never fires (== none)
}

// EqualIgnoringAlerts reports whether two scenarios are equal apart from their alert rules, scrape
// settings, objectives, seed and number of replications.
func (s *Spec) EqualIgnoringAlerts(other *Spec) bool {
	hashWithoutAlerts := func(x Spec) string {
		x.Alerts = nil
		x.Scrape = Scrape{}
		x.Objectives = nil
		x.Seed = 0
		x.Replications = 0
		return x.ComputeHash()
	}
	return hashWithoutAlerts(*s) == hashWithoutAlerts(*other)
}
