package flow

import (
	"context"

	"github.com/kafkasim/kafkasim/models/flow/calls"
	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/cleaners"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/disks"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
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
	"github.com/kafkasim/kafkasim/models/flow/windowing"
	"github.com/kafkasim/kafkasim/models/impact"
)

// A simulation holds the stages of one run. Each may use only those that are listed before it.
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
	windowing    windowing.Stage
	results      results.Stage
	scraping     scraping.Input
}

// connect gives each stage its input.
func (sm *simulation) connect() {
	sm.faults.Input = faults.Input{Run: &sm.Run}
	sm.cleaners.Input = cleaners.Input{Run: &sm.Run, Faults: &sm.faults}
	sm.load.Input = load.Input{Run: &sm.Run, Faults: &sm.faults, Cleaners: &sm.cleaners}
	sm.uploads.Input = uploads.Input{Run: &sm.Run, Faults: &sm.faults, Load: &sm.load}
	sm.disks.Input = disks.Input{Run: &sm.Run, Faults: &sm.faults, Cleaners: &sm.cleaners, Uploads: &sm.uploads}
	sm.catchUp.Input = catchup.Input{Run: &sm.Run, Faults: &sm.faults, Load: &sm.load, Disks: &sm.disks}
	sm.effects.Input = effects.Input{Run: &sm.Run}
	sm.incidents.Input = incidents.Input{Run: &sm.Run, Faults: &sm.faults, CatchUp: &sm.catchUp, Effects: &sm.effects}
	sm.degradation.Input = degradation.Input{Run: &sm.Run, Faults: &sm.faults, Effects: &sm.effects, Incidents: &sm.incidents}
	sm.overload.Input = overload.Input{
		Run: &sm.Run, Faults: &sm.faults, Load: &sm.load, Effects: &sm.effects, Degradation: &sm.degradation,
	}
	sm.producers.Input = producers.Input{
		Run: &sm.Run, Faults: &sm.faults, Effects: &sm.effects, Degradation: &sm.degradation, Overload: &sm.overload,
	}
	sm.transactions.Input = transactions.Input{
		Run: &sm.Run, Faults: &sm.faults, Effects: &sm.effects, Incidents: &sm.incidents, Producers: &sm.producers,
	}
	sm.standby.Input = standby.Input{Run: &sm.Run, Effects: &sm.effects, Producers: &sm.producers}
	sm.calls.Input = calls.Input{Run: &sm.Run, Faults: &sm.faults, Degradation: &sm.degradation, Producers: &sm.producers}
	sm.consumers.Input = consumers.Input{
		Run: &sm.Run, Faults: &sm.faults, Cleaners: &sm.cleaners, Load: &sm.load, Uploads: &sm.uploads, Disks: &sm.disks,
		Effects: &sm.effects, Incidents: &sm.incidents, Degradation: &sm.degradation, Producers: &sm.producers,
		Standby: &sm.standby, Calls: &sm.calls,
	}
	sm.latency.Input = latency.Input{
		Run: &sm.Run, CatchUp: &sm.catchUp, Effects: &sm.effects, Degradation: &sm.degradation, Producers: &sm.producers,
		Consumers: &sm.consumers,
	}
	sm.regions.Input = regions.Input{
		Run: &sm.Run, Faults: &sm.faults, Producers: &sm.producers, Standby: &sm.standby, Consumers: &sm.consumers,
		Latency: &sm.latency,
	}
	sm.windowing.Input = windowing.Input{
		Run: &sm.Run, Effects: &sm.effects, Producers: &sm.producers, Consumers: &sm.consumers, Latency: &sm.latency,
	}
	sm.results.Input = results.Input{
		Run: &sm.Run, Faults: &sm.faults, Cleaners: &sm.cleaners, Load: &sm.load, Disks: &sm.disks,
		CatchUp: &sm.catchUp, Effects: &sm.effects, Incidents: &sm.incidents, Degradation: &sm.degradation,
		Overload: &sm.overload, Producers: &sm.producers, Calls: &sm.calls, Consumers: &sm.consumers, Latency: &sm.latency,
		Regions: &sm.regions, Windowing: &sm.windowing,
	}
	sm.scraping = scraping.Input{
		Run: &sm.Run, Faults: &sm.faults, Cleaners: &sm.cleaners, Disks: &sm.disks, Effects: &sm.effects,
		Incidents: &sm.incidents, Degradation: &sm.degradation, Producers: &sm.producers,
	}
}

// simulateBrokerFaults applies all broker faults and reassignments, and computes their effect on
// producers.
func (sm *simulation) simulateBrokerFaults() error {
	if err := sm.producers.PrepareRates(); err != nil {
		return err
	}
	sm.resolveFaults()
	sm.faults.SimulateQuorums()
	if err := sm.incidents.Simulate(); err != nil {
		return err
	}
	drops := sm.transactions.Simulate()
	sm.standby.Simulate()
	if err := sm.degradation.Simulate(); err != nil {
		return err
	}
	return sm.producers.Simulate(drops)
}

// resolveFaults determines which brokers each fault hits, and simulates their catch-up. It makes up
// to three passes, because the results depend on each other. Fault targets depend on completed
// reassignments, reassignments wait for brokers that are down, and both affect whether a disk fills
// up.
func (sm *simulation) resolveFaults() {
	find := func(full []faults.BrokerFault) {
		sm.ClearWarnings()
		sm.Warn(sm.faults.ResolveTargets(full)...)
		sm.catchUp.Simulate()
		sm.cleaners.ApplyReassignments()
	}
	sm.uploads.Simulate(sm.disks.LogSizes)
	find(nil)
	if len(sm.Cluster.Reassignments()) > 0 && len(sm.faults.BrokerFaults()) > 0 {
		find(nil)
	}
	if sm.disks.MayFillDisks() {
		if len(sm.faults.BrokerFaults())+len(sm.Cluster.Reassignments()) > 0 { // Other brokers upload after leaders have moved.
			sm.uploads.Simulate(sm.disks.LogSizes)
		}
		if full := sm.disks.SimulateDiskUsage(); len(full) > 0 {
			find(full)
		}
	}
}

// newSimulation returns the initial state of the replication with the given number.
func newSimulation(ctx context.Context, p *setup.Scenario, sampler *impact.Sampler, number int) *simulation {
	sm := new(simulation)
	sm.connect()
	sm.Start(ctx, p, sampler, number)
	sm.effects.Start()
	sm.incidents.Start()
	sm.producers.Start()
	sm.consumers.Reset()
	sm.faults.Start()
	return sm
}

// fork returns a copy of the run on which the groups can be simulated without changing the original.
func (sm *simulation) fork() *simulation {
	trial := new(*sm)
	trial.connect()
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
func (sm *simulation) estimateOutputOfPooledGroups() error {
	for range sm.PooledForwardingDepth() {
		trial := sm.fork()
		if err := trial.consumers.Simulate(); err != nil {
			return err
		}
		copy(sm.Streams, trial.Streams)
		sm.effects.ReplaceOpenTransactions(trial.effects.OpenTransactions()[len(sm.effects.OpenTransactions()):])
	}
	return nil
}
