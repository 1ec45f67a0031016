package setup

import (
	"context"
	"slices"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A Run is the basis of all stages in one replication.
type Run struct {
	*Scenario
	Streams  []recordstream.Stream // copy of the scenario's record streams, with the periods in which this run drops records
	Ctx      context.Context
	Sampler  *impact.Sampler
	Seed     uint64
	Cluster  topology.Topology
	warnings []diag.Warning
}

// Start prepares the replication with the given number: it draws the random faults and places the replicas.
func (run *Run) Start(ctx context.Context, p *Scenario, sampler *impact.Sampler, number int) {
	run.Ctx, run.Sampler, run.Seed = ctx, sampler, rng.DeriveSeed(p.Spec.Seed, uint64(number))
	run.Scenario, run.Streams = new(*p), slices.Clone(p.Streams)
	run.Spec = failures.SampleRandomFaults(p.Spec, run.Seed)
	run.Cluster = topology.New(run.Spec, run.Seed)
}

// ApplyTopicFaults applies the faults that change the settings and the partitions of topics.
func (run *Run) ApplyTopicFaults() { run.Spec = run.Cluster.ApplyTopicFaults(run.Spec, run.Seed) }

// Detach makes the record streams and warnings of a copy independent of its original.
func (run *Run) Detach() { run.Streams, run.warnings = slices.Clone(run.Streams), nil }

// Warn adds warnings to the run.
func (run *Run) Warn(warnings ...diag.Warning) { run.warnings = append(run.warnings, warnings...) }

// ClearWarnings removes the warnings, before the stages that raised them are repeated.
func (run *Run) ClearWarnings() { run.warnings = nil }

func (run *Run) Warnings() []diag.Warning { return run.warnings }
