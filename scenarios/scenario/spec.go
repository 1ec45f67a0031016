package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A Spec is one scenario, complete and valid.
type Spec struct {
	Name         string
	Description  string     `json:"-"`
	Source       string     `json:"-"` // path of the scenario file, or the name of an embedded scenario
	Text         string     `json:"-"` // original text of the file
	Overrides    []Override `json:"-"` // --set overrides that were applied to the scenario text, in order
	Files        []File     `json:"-"` // imported files that Text and Overrides refer to
	SHA256       string     `json:"-"` // see ComputeHash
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
	Traffic    *Traffic         // the factor that the rates already include; nil if there is none

	// the Kafka clusters, at least one; the cluster of the singular YAML key "cluster" is unnamed
	Clusters     []Cluster
	Links        []Link
	Topics       []Topic
	Producers    []Producer
	Groups       []Group
	Services     []Service
	Requests     []RequestSource
	Faults       []Fault
	YearFaults   *YearFaults // nil without the key year
	WorstCase    WorstCaseLimits
	Objectives   []Objective
	Expectations []Objective `json:"-"` // conditions that the scenario's author expects to hold; only tests check them
	Alerts       []RuleFile
	Scrape       Scrape

	// Lean lets the batch model omit details that the caller does not need. No scenario file can set it.
	Lean LeanMode `json:",omitempty"`

	// AssumesDataFits is true if it depends on a guessed rate whether the disks fill up. Their sizes are then ignored.
	AssumesDataFits bool
	// DiskAssumption states under which condition the retained data fits, if that is not checked.
	DiskAssumption string `json:"-"`
	// SteadyDiskUsage is the calculated share of the fullest disk that full logs reach, also outside the run.
	SteadyDiskUsage float64 `json:"-"`

	// Unsupported lists the features of the scenario that one or more models do not support. Each
	// Problem names those models. See UnsupportedBy and BlockingProblems.
	Unsupported []Problem  `json:"-"`
	Warnings    []Problem  `json:"-"` // warnings about input that is valid but probably unintended
	Guesses     []Guess    `json:"-"` // values that the user's files did not determine
	KeyValues   []KeyValue `json:"-"` // the scenario keys that are listed with the Kafka settings

	ClientWarnings []ClientWarning `json:"-"`
}

// A LeanMode states which results of the batch model a caller needs. The model ignores it wherever the hardware can
// decide those results. Both lean modes simulate the same course of events for a seed, which differs from that of a
// full run as another seed's does.
type LeanMode uint8

// Lean modes.
const (
	NotLean       LeanMode = iota
	LeanForStalls          // latencies below a second and the brokers' utilization are not valid
	LeanForLosses          // also, lag is sampled once a second, and there are no other samples and no waits
)

// A ClientWarning names a client that one of Spec.Warnings concerns. Several clients can share a warning.
type ClientWarning struct {
	diag.Warning
	Metric string // the only metric that it affects; "" if its kind determines them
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
type File struct {
	Name string `json:"name"`
	Text string `json:"text"`
}

// UnsupportedBy returns the features of the scenario that a model does not support, in file order.
func (s *Spec) UnsupportedBy(model ModelSet) []Problem {
	return lists.Filter(s.Unsupported, func(p Problem) bool { return p.Planes&model != 0 })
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

// TotalReplicas returns the initial number of replicas of all topics, without Kafka's internal ones.
func (s *Spec) TotalReplicas() (count int) {
	for i := range s.Topics {
		count += s.Topics[i].Partitions * s.Topics[i].ReplicationFactor
	}
	return count
}

// PartitionCount returns the initial number of partitions of the topics with the given indexes.
func (s *Spec) PartitionCount(topics []int) int {
	return lists.Sum(topics, func(t int) int { return s.Topics[t].Partitions })
}

// TopicIndex returns the index of the first topic with the given name, or -1.
func (s *Spec) TopicIndex(name string) int {
	return slices.IndexFunc(s.Topics, func(t Topic) bool { return t.Name == name })
}

// ProducerIndex returns the index of the producer with the given name, or -1.
func (s *Spec) ProducerIndex(name string) int {
	return slices.IndexFunc(s.Producers, func(p Producer) bool { return p.Name == name })
}

// GroupIndex returns the index of the group with the given name, or -1.
func (s *Spec) GroupIndex(name string) int {
	return slices.IndexFunc(s.Groups, func(g Group) bool { return g.Name == name })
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

// SkippedTraffic returns how long after the start of its written traffic the run begins (RateCurve.Skipped).
func (s *Spec) SkippedTraffic() (skipped time.Duration) {
	for _, rate := range s.RateCurves() {
		skipped = max(skipped, rate.Skipped)
	}
	return skipped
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

// TargetsGroup reports whether a fault targets members of the named group.
func (s *Spec) TargetsGroup(f *Fault, group string) bool {
	return f.Target.Kind == TargetGroupMember && s.Groups[f.Target.Group].Name == group
}

// SparePods returns how many pods without a partition a group can use. One can take over from a pod that a fault
// restarts or stops.
func (s *Spec) SparePods(g *Group) int {
	if slices.ContainsFunc(s.Faults, func(f Fault) bool { return s.TargetsGroup(&f, g.Name) }) {
		return 1
	}
	return 0
}

// HasFaultOfKind reports whether any fault has one of the given kinds.
func (s *Spec) HasFaultOfKind(kinds ...FaultKind) bool {
	return slices.ContainsFunc(s.Faults, func(f Fault) bool { return slices.Contains(kinds, f.Kind) })
}

// HasRandomFault reports whether any fault occurs by a random process.
func (s *Spec) HasRandomFault() bool {
	return slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.Process != nil })
}

// HasAutoscaler reports whether any group has an autoscaler.
func (s *Spec) HasAutoscaler() bool {
	return slices.ContainsFunc(s.Groups, func(g Group) bool { return g.Autoscaler != nil })
}

// OverrideTexts returns the overrides as PATH=VALUE.
func (s *Spec) OverrideTexts() []string {
	return lists.Map(s.Overrides, Override.String)
}
