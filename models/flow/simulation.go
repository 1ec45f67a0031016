package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/flow/aggregating"
	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/latency"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/overload"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/regions"
	"github.com/kafkasim/kafkasim/models/flow/results"
	"github.com/kafkasim/kafkasim/models/flow/scraping"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/standby"
	"github.com/kafkasim/kafkasim/models/flow/transactions"
	"github.com/kafkasim/kafkasim/models/flow/uploads"
)

// A simulation holds the stages of one run. The Input of each has only those that are listed before it.
type simulation struct {
	setup.Run
	faults       faults.Stage
	cleaners     cleaners.Stage
	load         load.Stage
	uploads      uploads.Stage
	disks        disks.Stage
	catchUp      catchup.Stage
	effects      effects.Log
	incidents    incidents.Stage
	degradation  degradation.Stage
	overload     overload.Stage
	producers    producers.Stage
	transactions transactions.Stage
	standby      standby.Stage
	calls        calls.Stage
	consumers    consumers.Stage
	latency      latency.Stage
	regions      regions.Stage
	aggregating  aggregating.Stage
	results      results.Stage
	scraping     scraping.Input
}

// connect gives each stage its input.
func (s *simulation) connect() {
	s.faults.Input = faults.Input{Run: &s.Run}
	s.cleaners.Input = cleaners.Input{Run: &s.Run, Faults: &s.faults}
	s.load.Input = load.Input{Run: &s.Run, Faults: &s.faults, Cleaners: &s.cleaners}
	s.uploads.Input = uploads.Input{Run: &s.Run, Faults: &s.faults, Load: &s.load}
	s.disks.Input = disks.Input{Run: &s.Run, Faults: &s.faults, Cleaners: &s.cleaners, Uploads: &s.uploads}
	s.catchUp.Input = catchup.Input{Run: &s.Run, Faults: &s.faults, Load: &s.load, Disks: &s.disks}
	s.effects.Input = effects.Input{Run: &s.Run}
	s.incidents.Input = incidents.Input{Run: &s.Run, Faults: &s.faults, CatchUp: &s.catchUp, Effects: &s.effects}
	s.degradation.Input = degradation.Input{
		Run: &s.Run, Faults: &s.faults, Load: &s.load, Effects: &s.effects, Incidents: &s.incidents,
	}
	s.overload.Input = overload.Input{
		Run: &s.Run, Faults: &s.faults, Load: &s.load, Effects: &s.effects, Degradation: &s.degradation,
	}
	s.producers.Input = producers.Input{
		Run: &s.Run, Faults: &s.faults, Effects: &s.effects, Degradation: &s.degradation, Overload: &s.overload,
	}
	s.transactions.Input = transactions.Input{
		Run: &s.Run, Faults: &s.faults, Effects: &s.effects, Incidents: &s.incidents, Producers: &s.producers,
	}
	s.standby.Input = standby.Input{Run: &s.Run, Effects: &s.effects, Producers: &s.producers}
	s.calls.Input = calls.Input{Run: &s.Run, Faults: &s.faults, Degradation: &s.degradation, Producers: &s.producers}
	s.consumers.Input = consumers.Input{
		Run: &s.Run, Faults: &s.faults, Cleaners: &s.cleaners, Load: &s.load, Uploads: &s.uploads, Disks: &s.disks,
		Effects: &s.effects, Incidents: &s.incidents, Degradation: &s.degradation, Producers: &s.producers,
		Standby: &s.standby, Calls: &s.calls,
	}
	s.latency.Input = latency.Input{
		Run: &s.Run, CatchUp: &s.catchUp, Effects: &s.effects, Degradation: &s.degradation, Producers: &s.producers,
		Consumers: &s.consumers,
	}
	s.regions.Input = regions.Input{
		Run: &s.Run, Faults: &s.faults, Effects: &s.effects, Producers: &s.producers, Standby: &s.standby,
		Consumers: &s.consumers, Latency: &s.latency,
	}
	s.aggregating.Input = aggregating.Input{
		Run: &s.Run, Effects: &s.effects, Producers: &s.producers, Consumers: &s.consumers, Latency: &s.latency,
	}
	s.results.Input = results.Input{
		Run: &s.Run, Faults: &s.faults, Cleaners: &s.cleaners, Load: &s.load, Disks: &s.disks,
		CatchUp: &s.catchUp, Effects: &s.effects, Incidents: &s.incidents, Degradation: &s.degradation,
		Overload: &s.overload, Producers: &s.producers, Calls: &s.calls, Consumers: &s.consumers, Latency: &s.latency,
		Regions: &s.regions, Aggregating: &s.aggregating,
	}
	s.scraping = scraping.Input{
		Run: &s.Run, Faults: &s.faults, Cleaners: &s.cleaners, Disks: &s.disks, Effects: &s.effects,
		Incidents: &s.incidents, Degradation: &s.degradation, Producers: &s.producers,
	}
}

// The fractions of a run's progress at which its slow stages begin. They are rough, and give most of it to the stages
// that sample the batch model.
const (
	incidentsBegin    = 0.02
	degradationBegins = 0.3
	groupsBegin       = 0.35
	latencyBegins     = 0.45
	resultsBegin      = 0.98
)

// runStage calls a stage that takes the run from one fraction of its progress to another, unless the run is canceled.
func (s *simulation) runStage(from, to float64, simulate func() error) error {
	if err := s.BeginStage(from, to); err != nil {
		return err
	}
	return simulate()
}

// simulateBrokerFaults applies all broker faults and reassignments, and computes their effect on
// producers.
func (s *simulation) simulateBrokerFaults() error {
	if err := s.simulateIncidents(); err != nil {
		return err
	}
	drops := s.transactions.Simulate()
	s.standby.Simulate()
	if err := s.runStage(degradationBegins, groupsBegin, s.degradation.Simulate); err != nil {
		return err
	}
	s.incidents.AvoidUnhealthyPartitions()
	return s.producers.Simulate(drops)
}

// simulateIncidents runs the stages up to the incidents.
func (s *simulation) simulateIncidents() error {
	if err := s.runStage(0, incidentsBegin, s.producers.PrepareRates); err != nil {
		return err
	}
	s.resolveFaults()
	s.faults.SimulateQuorums()
	return s.runStage(incidentsBegin, degradationBegins, s.incidents.Simulate)
}

// resolveFaults determines which brokers each fault hits, and simulates their catch-up. It makes up
// to three passes, because the results depend on each other. Fault targets depend on completed
// reassignments, reassignments wait for brokers that are down, and both affect whether a disk fills
// up.
func (s *simulation) resolveFaults() {
	find := func(full []faults.BrokerFault) {
		s.ClearWarnings()
		s.Warn(s.faults.ResolveTargets(full)...)
		s.catchUp.Simulate()
		s.cleaners.ApplyReassignments()
	}
	s.uploads.Simulate(s.disks.LogSizes)
	find(nil)
	if len(s.Cluster.Reassignments()) > 0 && len(s.faults.BrokerFaults()) > 0 {
		find(nil)
	}
	if s.disks.MayFillDisks() {
		// Other brokers upload after leaders have moved.
		if len(s.faults.BrokerFaults())+len(s.Cluster.Reassignments()) > 0 {
			s.uploads.Simulate(s.disks.LogSizes)
		}
		if full := s.disks.SimulateDiskUsage(); len(full) > 0 {
			find(full)
		}
	}
}

// newSimulation returns the initial state of the replication with the given number.
func newSimulation(ctx context.Context, p *setup.Scenario, sampler *impact.Sampler, number int) *simulation {
	s := new(simulation)
	s.connect()
	s.Start(ctx, p, sampler, number)
	s.effects.Start()
	s.incidents.Start()
	s.producers.Start()
	s.consumers.Reset()
	s.faults.Start()
	return s
}

// fork returns a copy of the run on which the groups can be simulated without changing the original.
func (s *simulation) fork() *simulation {
	trial := new(*s)
	trial.connect()
	trial.MeasuresWaits = false
	trial.Detach()
	trial.load.Detach()
	trial.effects.Detach()
	trial.consumers.Reset()
	return trial
}

// estimateOutputOfPooledGroups determines the output of forwarding groups that share a node pool.
// Their consumers may run in the same pool, so no order simulates every group after its input.
// Instead, the groups are simulated on a copy of the run, once for each such group in the longest
// chain. Each pass starts with the output of the previous one.
func (s *simulation) estimateOutputOfPooledGroups() error {
	for range s.PooledForwardingDepth() {
		trial := s.fork()
		if err := trial.runStage(groupsBegin, groupsBegin, trial.consumers.Simulate); err != nil {
			return err
		}
		copy(s.Streams, trial.Streams)
		s.effects.ReplaceOpenTransactions(trial.effects.OpenTransactions()[len(s.effects.OpenTransactions()):])
	}
	return nil
}
