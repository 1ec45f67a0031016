package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/zones"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// failureModeReadReplica is the failure mode of lag in a group that fetches from a failed or lagging
// follower.
const failureModeReadReplica = "read replica"

// describeReturnToLeader states when a group's consumers give up on a follower.
func describeReturnToLeader(g *scenario.Group) string {
	lease := format.RoundedDuration(g.ReadReplicaLease())
	switch g.Client {
	case scenario.FranzGo:
		return "franz-go checks with the leader only every " + lease
	case scenario.Librdkafka:
		return "librdkafka returns to the leader only when a fetch fails or after " + lease
	case scenario.Java:
	}
	return "A consumer returns to the leader only when a fetch fails or after metadata.max.age.ms (" + lease + ")"
}

// blameReadReplica reports whether a record waited because its consumer fetched from a follower that was
// out of the ISR for at least the last third of the wait.
func (ex *explainer) blameReadReplica(w *recordWait, g *scenario.Group, owner int32, busyFraction float64, longestOtherCause time.Duration) bool {
	if !ex.Spec.FetchesFromFollowers(g) || busyFraction > 0.5 || longestOtherCause > (w.to-w.from)/2 {
		return false
	}
	at, partition := w.to-(w.to-w.from)/3, &ex.Partitions[w.partitionIndex]
	var last *eventlog.Fetch
	for i := 0; i < len(ex.Fetches) && ex.Fetches[i].At <= at; i++ {
		if f := &ex.Fetches[i]; f.Member == owner && f.Partition == w.partitionIndex {
			last = f
		}
	}
	if last == nil || last.Broker == ex.PartitionStateAt(w.partitionIndex, last.At).Leader {
		return false
	}
	if i := slices.Index(partition.Replicas, last.Broker); i < 0 || ex.PartitionStateAt(w.partitionIndex, at).ISR&(1<<i) != 0 {
		return false
	}
	ex.explanation.RootCause = fmt.Sprintf("%s kept fetching %s from a follower on %s that had left the ISR. %s",
		ex.MemberName(owner), partition.Name, ex.NodeName(last.Broker), describeReturnToLeader(g))
	return true
}

// blameReadReplica attributes lag in the flow model to a follower if it began with a fault of brokers, the
// consumers kept running, and no write was delayed nearly as long.
func (p *lagPeak) blameReadReplica() *Explanation {
	spec, g := p.runDiagnoser.spec, p.group
	if !spec.FetchesFromFollowers(g) || p.peakLag < p.metricDuration(MetricStall)*3/2 ||
		p.metricDuration(metricname.UnderMinISRTime) > p.peakLag/2 {
		return nil
	}
	if p.describeReReplicationCause() != "" && p.peakLag < p.metricDuration(metricname.ProduceLatency)*3/2 { // The writes themselves waited that long.
		return nil
	}
	var cause *scenario.Fault
	for i := range spec.Faults {
		f, lookback := &spec.Faults[i], p.peakLag+2*p.results.Grid.Step
		if isDegradation(f) || f.Kind == scenario.RollingRestart { // These affect a follower some time after they begin.
			lookback += min(max(f.Duration, time.Hour), spec.Duration)
		}
		switch {
		case f.Process != nil || f.At > p.peakTime+p.results.Grid.Step || f.At < min(p.startTime, p.peakTime-lookback):
		case !f.Kind.AffectsServers() || f.Target.Kind == scenario.TargetGroupMember || zones.StopsGroup(spec, f, g):
			return nil
		case cause == nil || f.At > cause.At:
			cause = f
		}
	}
	if cause == nil {
		return nil
	}
	e := p.newLagExplanation(failureModeReadReplica, fmt.Sprintf("%s, and %s kept fetching from followers that were out of sync. %s",
		describeFaultWithTime(spec, cause), g.Name, describeReturnToLeader(g)))
	e.Fixes = suggestLeavingFollowers(newFixContext(spec, g))
	return e
}

// suggestLeavingFollowers suggests that a group returns to the leaders sooner, or never leaves them.
func suggestLeavingFollowers(fc *fixContext) (fixes []Fix) {
	const shortLease = 30 * time.Second // the default of replica.lag.time.max.ms, after which a leader stops naming a follower
	g := fc.group
	if g == nil || !fc.spec.FetchesFromFollowers(g) {
		return nil
	}
	if g.Client == scenario.Java && g.Config.MetadataMaxAge > shortLease {
		fixes = append(fixes, Fix{
			Description: "lower metadata.max.age.ms to 30 s for " + g.Name, TradeOff: "more metadata requests and redirects",
			Overrides: []scenario.Override{consumerConfigOverride(g, "metadata.max.age.ms", shortLease)},
		})
	}
	overrides := []scenario.Override{consumerConfigOverride(g, "client.rack", `""`)}
	if len(g.Zones) > 0 && zones.StopsAnyGroup(fc.spec) { // The consumers still fail with their zones.
		overrides = append(overrides, fc.groupOverrides("zones", "["+strings.Join(g.Zones, ",")+"]")...)
	}
	return append(fixes, Fix{Description: "let " + g.Name + " fetch from leaders", TradeOff: "more traffic between zones", Overrides: overrides})
}
