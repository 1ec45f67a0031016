// Package scenario defines Spec, the description of one simulation: clusters, topics, clients,
// services, faults and objectives. It also holds the tables of fault kinds, metrics and hardware.
//
// A Spec is complete (every default is filled in), resolved (names are indices) and validated, and
// it never changes once it is built. Package parse builds one from YAML.
//
// Spec.SHA256 is a hash of the JSON encoding of a Spec, and stored results refer to it. Field names,
// field order, tags and the numbers of enums must therefore not change.
package scenario

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	stored "github.com/kafkasim/kafkasim/scenarios/scenario/internal/scenarios"
)

// A Spec is one scenario, complete and valid.
type Spec struct {
	Name         string
	Description  string
	Source       string     // file it came from, or the name of an embedded one
	Text         string     `json:"-"` // as its author wrote it; what it means is the hash's
	Overrides    []Override `json:"-"` // of values in Text, in their order
	Files        []File     `json:"-"` // that Text and Overrides name, as they were read
	SHA256       string     // of the canonical form: equal meaning, equal hash
	Duration     time.Duration
	Drain        time.Duration
	Warmup       time.Duration
	Replications int
	Seed         uint64
	Precision    *Precision // nil when the file asks for none

	Clusters   []Cluster // at least one; the first is "" when written as cluster:
	Topics     []Topic
	Producers  []Producer
	Groups     []Group
	Services   []Service  `json:",omitempty"`
	Requests   []Requests `json:",omitempty"`
	Faults     []Fault
	Objectives []Objective
	Expect     []Objective `json:"-"` // what its author expects of the model, for tests; no verdict
	Alerts     []RuleFile  `json:",omitempty"`
	Scrape     Scrape      `json:",omitzero"`

	// Unsupported lists what the file needs and some plane cannot do, or none: each
	// Problem says which. UnsupportedBy and Unrunnable ask it.
	Unsupported []Problem
	Warnings    []Problem `json:"-"` // of what is valid and hardly meant
}

// Precision asks for replications until the interval of Metric is that narrow.
type Precision struct {
	Metric        string
	RelativeError float64 // half width of the 95 % interval over the estimate
	MaxTime       time.Duration
}

// A File is what a scenario read beside its own text, under the name that it gives the file.
// Of Kafka's settings and of manifests it is what counts alone, so that it holds no password
// and differs only where the meaning may.
type File = stored.File

// formerBuffer is kgo's MaxBufferedRecords before v1.22.
const formerBuffer = 10000

// FormerDefaults give a scenario the defaults that it had in format 1, where it names
// none of its own: what was measured with them is predicted with them.
func (s *Spec) FormerDefaults() []Override {
	var changes []Override
	for i := range s.Producers {
		if p := &s.Producers[i]; p.Client == FranzGo && !kafkaconfig.Has(p.Options, "max_buffered_records") {
			changes = append(changes, Override{
				Path: "producers." + strconv.Itoa(i) + ".client_options.max_buffered_records", Value: strconv.Itoa(formerBuffer),
			})
		}
	}
	for i := range s.Groups { // clients were told to go back to the log's start
		if g := &s.Groups[i]; g.Client == FranzGo && !kafkaconfig.Has(g.Settings, "auto.offset.reset") {
			changes = append(changes, Override{Path: "consumers." + strconv.Itoa(i) + ".config.auto.offset.reset", Value: "earliest"})
		}
	}
	return changes
}

// UnsupportedBy lists what the file needs and a plane cannot do, in the order of the file.
func (s *Spec) UnsupportedBy(plane Plane) []Problem {
	var lacking []Problem
	for _, p := range s.Unsupported {
		if p.Planes&plane != 0 {
			lacking = append(lacking, p)
		}
	}
	return lacking
}

// Unrunnable lists what keeps every plane from running the file: what all of them lack, else
// what each lacks. It is empty if one runs it.
func (s *Spec) Unrunnable() []Problem {
	var common []Problem
	for _, p := range s.Unsupported {
		if p.Planes == diag.AllPlanes {
			common = append(common, p)
		}
	}
	if len(common) == 0 && len(s.UnsupportedBy(BatchPlane)) > 0 && len(s.UnsupportedBy(FlowPlane)) > 0 {
		return s.Unsupported
	}
	return common
}

// Begins is what the clock shows when the run begins, as the first trace with times of a
// clock tells; "" if none has them.
func (s *Spec) Begins() string {
	for i := range s.Producers {
		if begins := s.Producers[i].Rate.Begins; begins != "" {
			return begins
		}
	}
	return ""
}

// Doubts are the warnings that the files may mean something else than what is simulated, for the first lines of
// whatever is said of the scenario.
func (s *Spec) Doubts() []string {
	var all []string
	for i := range s.Warnings {
		if s.Warnings[i].Doubt {
			all = append(all, s.Warnings[i].Message)
		}
	}
	return all
}

// yearRuns is how many runs of years are drawn at least: they cost next to nothing, and tell a bad year
// from a usual one.
const yearRuns = 200

// OverYears is the scenario over so many years of 8,760 hours: its load goes on as it is, and what
// fails is what fails at random, by its file or else by the usual fleet of its machines. Faults that have
// a time are left out, with a warning.
func (s *Spec) OverYears(n int) *Spec {
	long := *s
	long.Duration = time.Duration(n) * 8760 * time.Hour
	long.Replications = max(s.Replications, yearRuns)
	long.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f Fault) bool { return f.Process == nil })
	long.Warnings = slices.DeleteFunc(slices.Clone(s.Warnings), func(p Problem) bool { return strings.HasSuffix(p.Message, YearsHint) })
	if left := len(s.Faults) - len(long.Faults); left > 0 {
		long.Warnings = append(long.Warnings, Problem{Message: quantity.FormatCount(left, "fault") + " with a time left out: years are made of what comes at random"})
	}
	long.SHA256 = long.ComputeHash()
	return long.WithFleet()
}
