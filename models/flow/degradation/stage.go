package degradation

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/incidents"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Input holds the run and the earlier stages that a Stage uses.
type Input struct {
	*setup.Run
	Faults    *faults.Stage
	Load      *load.Stage
	Effects   *effects.Log
	Incidents *incidents.Stage
}

// A Stage samples the degraded periods of one run.
type Stage struct {
	Input
	degradedPeriods []Period
}

// Simulate samples the throughput and the latency of each cluster while it is degraded,
// and turns them into write limits, fetch limits and replication lag.
func (st *Stage) Simulate() error {
	warmups := st.warmupFaults()
	if len(warmups) == 0 && !slices.ContainsFunc(st.BusyConnectionsByCluster, mayLimitThroughput) &&
		!slices.ContainsFunc(st.Spec.Faults, func(f scenario.Fault) bool { return classify.IsDegradation(&f) }) {
		return nil
	}
	random := rng.New(st.Seed, "degradations", "draws")
	for clusterIndex, faults := range st.resolveDegradations() {
		busy, err := st.busyConnectionFaults(clusterIndex)
		if err != nil {
			return err
		}
		faults = slices.Concat(busy, warmups[clusterIndex], faults)
		disks := st.throttledDiskPeriods(clusterIndex, faults)
		periods, err := st.sampleDegradedPeriods(clusterIndex, faults, disks, &random)
		if err != nil {
			return err
		}
		for i := range periods {
			st.applyDegradedWrites(&periods[i])
			st.steerAroundSlowPartitions(&periods[i])
			if i == 0 || periods[i].saturation != periods[i-1].saturation {
				st.applySaturation(&periods[i])
			}
		}
		st.applyReplicationLag(periods)
		st.warnOfBrokerFaultsDuring(periods)
		st.degradedPeriods = append(st.degradedPeriods, periods...)
	}
	return nil
}

// Periods returns the degraded periods, by cluster and then in time order.
func (st *Stage) Periods() []Period { return st.degradedPeriods }

// Spans returns the periods in which some cluster is degraded.
func (st *Stage) Spans() (spans []timespan.Span) {
	for i := range st.degradedPeriods {
		spans = append(spans, st.degradedPeriods[i].Span)
	}
	return spans
}

// warnOfBrokerFaultsDuring warns if a broker fails while its cluster is degraded. The impact of
// such a failure is sampled from a cluster that is otherwise healthy.
func (st *Stage) warnOfBrokerFaultsDuring(periods []Period) {
	warning := diag.FaultDuringDegradation.Warning(
		"a broker is down while its cluster is degraded, and the two are simulated separately; " +
			"slow followers can make a failover lose more records and leave fewer replicas in sync")
	for i := range periods {
		x := &periods[i]
		if x.Request.IsFaultFree() && !x.AtPeakLoad.HasLaggingFollower() {
			continue
		}
		isDown := func(b faults.BrokerFault) bool {
			return b.At < x.To && x.From < b.RestartAt() && len(b.Brokers) > 0 &&
				st.Cluster.ClusterOf(b.Brokers[0]) == x.Request.ClusterIndex
		}
		if !slices.Contains(st.Warnings(), warning) && slices.ContainsFunc(st.Faults.BrokerFaults(), isDown) {
			st.Warn(warning)
		}
	}
}
