// Package latency completes the latency and lag of producers and consumer groups. Their own stages simulate
// only stalls and backlogs. This stage adds the remaining records and time, mostly from samples of the batch
// model.
//
// It reads the outcomes of producers and groups, the contention that catch-up traffic caused, the degraded
// periods, the stalls of forwarding groups in the effects log, and the record streams. It owns the final
// distributions and lag series, which are copies of the clients' own. Outside itself, it raises the longest
// write stalls in the effects log, and passes baselines to share groups, which count their duplicated and
// reordered records from them.
//
// Each file adds one source of latency:
//
//   - baseline.go: healthy operation, at each level of load.
//   - contention.go: replicas that catch up.
//   - degradation.go: a slow network, disk or CPU.
//   - producer_delay.go: the time that records waited in a producer's backlog, as consumers see it.
//   - backlog_stalls.go: appends that stall while consumers read from disk.
//   - bursts.go: the brief lag behind a forwarding group or an outbox relay that catches up.
//   - link.go: links between regions, which also add to the lag.
//
// Each change of a sketch is also applied to its waits. waits.go divides the sampled values among wait events.
package latency

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/catchup"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/degradation"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	CatchUp     *catchup.Stage
	Effects     *effects.Log
	Degradation *degradation.Stage
	Producers   *producers.Stage
	Consumers   *consumers.Stage
}

// A Stage holds the latency and lag of all clients in one run. Call either Collect or Estimate after the
// groups have been simulated.
type Stage struct {
	Input
	OmitsSamples           bool                     // Estimate then adds nothing for the records that no fault has delayed.
	produceLatencies       []stats.Sketch           // by producer
	produceWaits           []producers.LatencyWaits // the parts of produceLatencies; set by Estimate
	groups                 []Group
	lagFreeGroups          []*Group // groups that never lagged; equivalent groups share their distributions
	producersBehindCatchUp []int
	usersByResource        map[clusterResource][]wait.User // caches baselineUsersIn
}

// A Group holds the lag and the delivery latency of one consumer group.
type Group struct {
	consumers.LagAndLatencyDistributions
	Waits     consumers.Waits      // the parts of the distributions; set by Estimate
	LagSeries []consumers.LagPoint // one value for each point of the time grid until the group finished
	outcome   consumers.Outcome
	baselines []baseline.Weighted
}

// setDeliveryLatency replaces the latency of one topic. It copies the list, because groups may share it.
func (g *Group) setDeliveryLatency(topicPosition int, latency stats.Sketch) {
	g.DeliveryLatencyByTopic = slices.Clone(g.DeliveryLatencyByTopic)
	g.DeliveryLatencyByTopic[topicPosition] = latency
}

// Collect copies the latency and lag that stalls and backlogs caused, and adds nothing. It runs no batch model.
func (st *Stage) Collect() {
	st.produceLatencies = make([]stats.Sketch, len(st.Spec.Producers))
	for i := range st.produceLatencies {
		delays, _ := st.Producers.Outcome(i).Delays()
		st.produceLatencies[i].Merge(delays)
	}
	st.groups = make([]Group, len(st.Spec.Groups))
	for i := range st.groups {
		g := &st.groups[i]
		g.outcome = st.Consumers.Outcome(i)
		own := g.outcome.Distributions()
		g.LagRecords.Merge(&own.LagRecords)
		g.LagTime.Merge(&own.LagTime)
		g.CommittedLag.Merge(&own.CommittedLag)
		g.LagSeries = g.outcome.LagSeries()
		g.DeliveryLatencyByTopic = make([]stats.Sketch, len(own.DeliveryLatencyByTopic))
		for k := range own.DeliveryLatencyByTopic {
			g.DeliveryLatencyByTopic[k].Merge(&own.DeliveryLatencyByTopic[k])
		}
	}
}

// Estimate computes the latency and lag of all records. It returns an error if the batch model fails.
func (st *Stage) Estimate() error {
	st.Collect()
	st.usersByResource = map[clusterResource][]wait.User{}
	st.produceWaits = make([]producers.LatencyWaits, len(st.produceLatencies))
	clientCount := len(st.produceLatencies) + len(st.groups)
	var unpacked stats.Sketch // lends its memory to one producer at a time
	for i := range st.produceLatencies {
		if err := st.BeginStep(i, clientCount); err != nil {
			return err
		}
		st.produceWaits[i] = st.Producers.Outcome(i).TakeWaits()
		unpacked.Reset()
		unpacked.Merge(&st.produceLatencies[i])
		st.produceLatencies[i] = unpacked
		if err := st.addSampledProduceLatency(i); err != nil {
			return err
		}
		unpacked = st.produceLatencies[i]
		st.produceLatencies[i].Compact()
	}
	for i := range st.groups {
		if err := st.BeginStep(len(st.produceLatencies)+i, clientCount); err != nil {
			return err
		}
		st.groups[i].Waits = st.groups[i].outcome.TakeWaits()
		if err := st.addSampledGroupMetrics(&st.groups[i]); err != nil {
			return err
		}
		st.groups[i].Compact()
	}
	for i := range st.groups {
		st.addProducerDelay(&st.groups[i])
		st.addBurstLag(&st.groups[i])
		st.groups[i].Compact()
	}
	st.addBacklogStalls()
	st.addLinkLatency()
	for i := range st.groups {
		for _, waits := range st.groups[i].Waits.DeliveryLatencyByTopic {
			waits.AddDelays(st.groups[i].outcome.RetryTopicDelays())
		}
	}
	return nil
}

// OfProducer returns the latency of a producer's acknowledged records, in nanoseconds.
func (st *Stage) OfProducer(producer int) *stats.Sketch { return &st.produceLatencies[producer] }

// WaitsOfProducer returns the parts of OfProducer, or nil if the run measures no waits.
func (st *Stage) WaitsOfProducer(producer int) *breakdown.Distribution {
	return st.produceWaits[producer].Distribution
}

// OfGroup returns the lag and the delivery latency of a group.
func (st *Stage) OfGroup(group int) *Group { return &st.groups[group] }

// ProducersBehindCatchUp returns the producers that queued up for longer than the sample of a catch-up can
// measure.
func (st *Stage) ProducersBehindCatchUp() []int { return st.producersBehindCatchUp }
