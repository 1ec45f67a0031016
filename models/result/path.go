package result

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// PathCounts holds what happened to a producer's records on one scenario.Path, in one run.
type PathCounts struct {
	// Duplicated is the number of times that the final group processed a record of the producer beyond the first.
	// If the group forwards its records, it is the number of extra copies in its output.
	Duplicated float64
	Steps      []StepCounts // indexed like Path.Steps
}

// StepCounts holds what one step of a path did to the records of the path's producer.
type StepCounts struct {
	// Lost counts the records that never reach the end of the path, and whose last copy disappeared in this step.
	// Records that are still on their way when the run ends are not lost.
	Lost float64
	// Duplicated counts the extra copies that the step created. Those that it only passed on do not count.
	Duplicated float64
	// Deduplicated counts the extra copies that a group with deduplicate dropped.
	Deduplicated float64
}

// Lost returns the number of records that never reach the end of the path.
func (c *PathCounts) Lost() (records float64) {
	for i := range c.Steps {
		records += c.Steps[i].Lost
	}
	return records
}

// A Path is the way of a producer's records to a final group, with its counts as means per run. A count is unknown
// if no run has counted it, or if it is 0 and an Omission covers it.
type Path struct {
	From         string     `json:"from"` // the producer
	To           string     `json:"to"`   // the final group
	Lost         Figure     `json:"lost"`
	Duplicated   Figure     `json:"duplicated"` // see PathCounts.Duplicated
	CanLose      bool       `json:"can_lose"`
	CanDuplicate bool       `json:"can_duplicate"`
	Steps        []PathStep `json:"steps"` // indexed like scenario.Path.Steps
}

// A PathStep holds what one step of a Path did to records, as in StepCounts, and what it can do to them.
type PathStep struct {
	Name string            `json:"name"`
	Kind scenario.StepKind `json:"kind"`
	// Cluster is empty if the scenario has only one. A group and its failover have the cluster in
	// which the group starts.
	Cluster string `json:"cluster,omitempty"`
	Standby string `json:"standby,omitempty"` // the cluster to which a failover moves its group
	After   []int  `json:"after,omitempty"`   // the indexes of the steps that pass records to this one

	Lost         Figure `json:"lost"`
	Duplicated   Figure `json:"duplicated"`
	Deduplicated Figure `json:"deduplicated"`

	CanLose         bool   `json:"can_lose"`
	LossReason      string `json:"loss_reason"` // a clause on why the step can or cannot lose records
	CanDuplicate    bool   `json:"can_duplicate"`
	DuplicateReason string `json:"duplicate_reason"`
}

// IsCounted reports whether the path has any known count.
func (p *Path) IsCounted() bool {
	return slices.ContainsFunc(p.Steps, func(s PathStep) bool { return s.Lost.Known() || s.Duplicated.Known() })
}

// validatePaths returns an error if a step follows one that does not exist, or a path has no steps.
func validatePaths(paths []Path) error {
	for i := range paths {
		steps := paths[i].Steps
		isMissing := func(index int) bool { return index < 0 || index >= len(steps) }
		if len(steps) == 0 ||
			slices.ContainsFunc(steps, func(s PathStep) bool { return slices.ContainsFunc(s.After, isMissing) }) {
			return fmt.Errorf("paths: number %d has no steps, or refers to a step that does not exist", i+1)
		}
	}
	return nil
}
