package scenario

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	stored "github.com/kafkasim/kafkasim/scenarios/scenario/internal/scenarios"
)

// A Spec is one scenario, complete and valid.
type Spec struct {
	Name         string
	Description  string
	Source       string     // path of the scenario file, or the name of an embedded scenario
	Text         string     `json:"-"` // original text of the file; not part of the hash
	Overrides    []Override `json:"-"` // --set overrides that were applied to the scenario text, in order
	Files        []File     `json:"-"` // imported files that Text and Overrides refer to
	SHA256       string     // hash of the scenario's canonical form; equivalent scenarios have equal hashes
	Duration     time.Duration
	Drain        time.Duration
	Warmup       time.Duration
	Replications int
	// ReducedRuns is the number of runs that was chosen instead of DefaultRuns because of the scenario's size, or 0.
	ReducedRuns int `json:"-"`
	// MayAddRuns is true if the user has not set the number of runs, so that an undecided objective can get more.
	MayAddRuns bool `json:"-"`
	Seed       uint64
	Precision  *PrecisionTarget // target confidence interval that adds more runs until it is met; nil if there is none
	Traffic    *Traffic         `json:",omitempty"` // the factor that the rates already include; nil if there is none

	// the Kafka clusters, at least one; the cluster of the singular YAML key "cluster" is unnamed
	Clusters     []Cluster
	Links        []Link `json:",omitempty"`
	Topics       []Topic
	Producers    []Producer
	Groups       []Group
	Services     []Service       `json:",omitempty"`
	Requests     []RequestSource `json:",omitempty"`
	Faults       []Fault
	YearFaults   *YearFaults     `json:",omitempty"` // nil without the key year
	WorstCase    WorstCaseLimits `json:",omitzero"`
	Objectives   []Objective
	Expectations []Objective `json:"-"` // conditions that the scenario's author expects to hold; only tests check them
	Alerts       []RuleFile  `json:",omitempty"`
	Scrape       Scrape      `json:",omitzero"`

	// Unsupported lists the features of the scenario that one or more models do not support. Each
	// Problem names those models. See UnsupportedBy and BlockingProblems.
	Unsupported []Problem
	Warnings    []Problem `json:"-"` // warnings about input that is valid but probably unintended
	Guesses     []Guess   `json:"-"` // values that the user's files did not determine
	Sizes       []Size    `json:"-"` // the sizes of clusters, topics and groups, with their sources

	ClientDefects []ClientDefect `json:"-"`
}

// A ClientDefect is a known defect of a client's version that at least one model omits.
type ClientDefect struct {
	Client string // the label of the producer or group, such as {producer=shop}
	Metric string // the only metric that it affects; "" if it affects all that describe the client's records
	Reason string
}

// A PrecisionTarget requests more replications (runs with other seeds) until the confidence
// interval of Metric is within RelativeError.
type PrecisionTarget struct {
	Metric        string
	RelativeError float64 // half-width of the 95 % confidence interval divided by the estimate
	MaxTime       time.Duration
}

// A File is a file that a scenario imports, with the name by which the scenario refers to it. For
// Kafka configuration files and manifests, Text holds only the parts that matter to the simulation.
// Text therefore contains no passwords, and irrelevant edits to the file do not change it.
type File = stored.File

// legacyMaxBufferedRecords is the default of franz-go's MaxBufferedRecords option before v1.22.
const legacyMaxBufferedRecords = 10000

// LegacyDefaultOverrides returns overrides that restore older franz-go defaults wherever the
// scenario sets no value. Real Kafka measurements stored in file format 1 were made with those
// defaults. A simulation must use the same defaults as the measurement that it is compared with.
func (s *Spec) LegacyDefaultOverrides() []Override {
	var changes []Override
	for i := range s.Producers {
		if p := &s.Producers[i]; p.Client == FranzGo && !kafkaconfig.HasSetting(p.Options, "max_buffered_records") {
			changes = append(changes, Override{
				Path:  "producers." + strconv.Itoa(i) + ".client_options.max_buffered_records",
				Value: strconv.Itoa(legacyMaxBufferedRecords),
			})
		}
	}
	for i := range s.Groups { // Set auto.offset.reset=earliest, which consumers used in measurements of file format 1.
		if g := &s.Groups[i]; g.Client == FranzGo && !kafkaconfig.HasSetting(g.Settings, "auto.offset.reset") {
			changes = append(changes, Override{
				Path: "consumers." + strconv.Itoa(i) + ".config.auto.offset.reset", Value: "earliest",
			})
		}
	}
	return changes
}

// LegacyClientOverrides returns overrides that restore the defaults with which earlier releases of
// kafkasim measured old client versions.
func (s *Spec) LegacyClientOverrides() (changes []Override) {
	add := func(owner string, settings []Setting) {
		for _, setting := range settings {
			changes = append(changes, Override{Path: owner + ".config." + setting.Name, Value: setting.Value})
		}
	}
	for i := range s.Producers {
		p := &s.Producers[i]
		add("producers."+p.Name, p.Client.LegacyDefaults(p.ClientVersion, p.Settings))
	}
	for i := range s.Groups {
		g := &s.Groups[i]
		add("consumers."+strconv.Itoa(i), g.Client.LegacyDefaults(g.ClientVersion, g.Settings))
	}
	return changes
}

// UnsupportedBy returns the features of the scenario that a model does not support, in file order.
func (s *Spec) UnsupportedBy(model ModelSet) []Problem {
	var unsupported []Problem
	for _, p := range s.Unsupported {
		if p.Planes&model != 0 {
			unsupported = append(unsupported, p)
		}
	}
	return unsupported
}

// BlockingProblems returns the reasons why no model can run the scenario, or nil if some model can.
// The flow model supports everything that another model supports.
func (s *Spec) BlockingProblems() []Problem { return s.UnsupportedBy(FlowModel) }

// TotalPartitions returns the initial number of partitions of all topics, without Kafka's internal ones.
func (s *Spec) TotalPartitions() (count int) {
	for i := range s.Topics {
		count += s.Topics[i].Partitions
	}
	return count
}

// FinalPartitionCount returns the number of partitions that a topic has after all add_partitions faults.
func (s *Spec) FinalPartitionCount(topic int) int {
	n := s.Topics[topic].Partitions
	for i := range s.Faults {
		if f := &s.Faults[i]; f.Kind == AddPartitions && f.Topic == topic {
			n = max(n, f.Partitions)
		}
	}
	return n
}

// StartClockTime returns the wall-clock time at which the run starts, taken from the first trace
// with timestamps. It returns "" if no trace has timestamps.
func (s *Spec) StartClockTime() string {
	for i := range s.Producers {
		if start := s.Producers[i].Rate.StartClockTime; start != "" {
			return start
		}
	}
	return ""
}

// AmbiguityWarnings returns the warnings about ambiguous input, where the simulation may have
// interpreted a file differently from what its author meant. Reports show these warnings first.
func (s *Spec) AmbiguityWarnings() []string { return diag.Texts(s.Caveats()) }

// Caveats returns the AmbiguityWarnings with their kinds.
func (s *Spec) Caveats() []diag.Warning {
	var all []diag.Warning
	for _, p := range s.Warnings {
		if p.Doubt {
			all = append(all, p.Warning())
		}
	}
	return all
}

// HasFaultOfKind reports whether any fault has one of the given kinds.
func (s *Spec) HasFaultOfKind(kinds ...FaultKind) bool {
	return slices.ContainsFunc(s.Faults, func(f Fault) bool { return slices.Contains(kinds, f.Kind) })
}
