package scenario

import (
	"slices"
	"time"
)

// AddAlerts is the path of an override that adds a rule file to those that the scenario names: --alerts.
const AddAlerts = "alerts+"

// A RuleFile is a file of Prometheus' rules. What it says is package alerts' to read.
type RuleFile struct {
	Name string `json:"-"`
	Text string
}

// A Label is a name and a value, as Prometheus has them.
type Label struct{ Name, Value string }

// Scrape is how Prometheus scrapes the clusters.
type Scrape struct {
	Interval time.Duration `json:",omitempty"` // 0: the usual one
	Labels   []Label       `json:",omitempty"` // of all targets
	Jobs     []Label       `json:",omitempty"` // what the user calls a job, by its usual name
}

// Every is the time between two scrapes; 15 s is that of Prometheus' example configuration.
func (s *Scrape) Every() time.Duration {
	if s.Interval == 0 {
		return 15 * time.Second
	}
	return s.Interval
}

// The usual names of jobs.
const (
	JobKafka    = "kafka"
	JobExporter = "kafka-exporter"
	JobBurrow   = "burrow"
	JobMinion   = "kminion"
	JobKubelet  = "kubelet"
	JobClients  = "kafka-clients"
)

// Job is what the user calls a job.
func (s *Scrape) Job(usual string) string {
	if i := slices.IndexFunc(s.Jobs, func(l Label) bool { return l.Name == usual }); i >= 0 {
		return s.Jobs[i].Value
	}
	return usual
}

// An AlertObjective is what an objective such as alert(ConsumerLagHigh{consumergroup=billing}) < 5 min has beside
// its comparison.
type AlertObjective struct {
	Rule   string
	Labels []Label `json:",omitempty"` // that the alert has
	Never  bool    `json:",omitempty"` // == none
}

// SameButAlerts reports whether two scenarios differ in nothing but how they are watched and judged.
func (s *Spec) SameButAlerts(other *Spec) bool {
	bare := func(x Spec) string {
		x.Alerts, x.Scrape, x.Objectives, x.Seed, x.Replications = nil, Scrape{}, nil, 0, 0
		return x.ComputeHash()
	}
	return bare(*s) == bare(*other)
}
