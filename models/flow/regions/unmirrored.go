package regions

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/rounding"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// measureTimesInFlight samples the mean latency of the groups for which recordsInFlight is called.
func (st *Stage) measureTimesInFlight() (err error) {
	_, last := st.LoadAndRunEnd()
	hasFailover := len(st.Standby.PrimaryOutages())+len(st.StandbyGroups) > 0
	st.timeInFlight = make([]time.Duration, len(st.Spec.Groups))
	for i := 0; err == nil && i < len(st.Spec.Groups); i++ {
		g := &st.Spec.Groups[i]
		if (hasFailover && (g.Forward != nil || st.StandbyGroups.Replacing(i) != nil)) ||
			(st.hasUnsampledLatency(g) &&
				(st.Faults.IsClusterDestroyed(g.Cluster, last) || len(st.Faults.WipeTimes(g.Cluster)) > 0)) {
			st.timeInFlight[i], err = st.Latency.MeanHealthyLatency(i)
		}
	}
	return err
}

// A subscription is one topic of a group.
type subscription struct{ group, topic int }

// measureTimesToFetch samples the fetch latency of the groups that leave a running cluster.
func (st *Stage) measureTimesToFetch() (err error) {
	st.timeToFetch = map[subscription]time.Duration{}
	for i := range st.StandbyGroups {
		x := &st.StandbyGroups[i]
		if _, isDown := st.Faults.ClusterOutageStart(x.Group, sim.Time(x.StopAt)); isDown {
			continue
		}
		for _, topic := range st.Spec.Groups[x.Group].Topics {
			if st.timeToFetch[subscription{x.Group, topic}], err = st.Latency.MeanFetchLatency(x.Group, topic,
				sim.Time(x.StopAt)); err != nil {
				return err
			}
		}
	}
	return nil
}

// recordsInFlight returns how many records of a stream are on their way to a group that keeps up.
// By Little's law, it is behind by the records of its mean latency. The copies in its open batches
// count too, if the group or their topic fails with the cluster that it reads.
func (st *Stage) recordsInFlight(group int, s *recordstream.Stream, at sim.Time) float64 {
	behind := st.timeInFlight[group] + st.timeInOpenBatches(group, at)
	return s.RecordsBetween(max(0, at.Add(-behind)), at)
}

// TransitTimes returns, by group, the age of the records of unsampledRecordsInFlight in the middle of the run.
func (st *Stage) TransitTimes() ([]time.Duration, error) {
	times := make([]time.Duration, len(st.Spec.Groups))
	for g := range times {
		if !st.hasUnsampledLatency(&st.Spec.Groups[g]) {
			continue
		}
		latency, err := st.Latency.MeanHealthyLatency(g)
		if err != nil {
			return nil, err
		}
		times[g] = latency + st.timeInOpenBatches(g, sim.Time(st.Spec.Duration/2))
	}
	return times, nil
}

func (st *Stage) timeInOpenBatches(group int, at sim.Time) time.Duration {
	g := &st.Spec.Groups[group]
	if g.Forward != nil && (g.Location.IsIn(g.Cluster) || st.Spec.Topics[*g.Forward].Cluster == g.Cluster) {
		return st.Consumers.Outcome(group).MeanUnsentTime(at)
	}
	return 0
}

// recordsLeftInFlight returns how many records of a stream arrive too late for a group that stops
// for a failover. Its members finish those that they have fetched, and flush or commit their
// output.
func (st *Stage) recordsLeftInFlight(x *scenario.StandbyGroup, s *recordstream.Stream) float64 {
	return s.RecordsBetween(sim.Time(max(0, x.StopAt-st.timeToFetch[subscription{x.Group, s.TopicIndex}])),
		sim.Time(x.StopAt))
}

// hasUnsampledLatency reports whether a group has records in flight that a sampled incident misses. The groups of an
// incident have no links, and are done with a record before its copy is written. With a single cluster, the records
// that a group holds remain in flight.
func (st *Stage) hasUnsampledLatency(g *scenario.Group) bool {
	return st.Spec.CrossesLink(g) || (len(st.Spec.Clusters) > 1 && g.Forward != nil && !st.Spec.IsMirror(g))
}

// unsampledRecordsInFlight is recordsInFlight for a group with hasUnsampledLatency, and otherwise 0.
func (st *Stage) unsampledRecordsInFlight(group int, s *recordstream.Stream, at sim.Time) float64 {
	if !st.hasUnsampledLatency(&st.Spec.Groups[group]) {
		return 0
	}
	return st.recordsInFlight(group, s, at)
}

// A takeover is the moment at which a standby cluster replaces the primary one, for a producer or for a group.
type takeover struct {
	cluster  int // the standby
	at       sim.Time
	failedAt sim.Time // equal to at in a planned move
	isDown   bool     // the records in flight do not arrive
}

// recordsWithoutCopy returns how many of the newest records of a stream have left its cluster on no route to the
// standby. A route may pass other topics of that cluster. The result is +Inf if there is no route.
func (st *Stage) recordsWithoutCopy(stream int, t *takeover) float64 {
	s := &st.Streams[stream]
	fewest := math.Inf(1)
	for g := range st.GroupsConsuming(s.TopicIndex, 0) {
		if x := st.StandbyGroups.WithIndex(g); !st.ForwardsTo(g, t.cluster) ||
			(x != nil && sim.Time(x.ResumeAt) >= t.failedAt) {
			continue
		}
		records := st.Consumers.Outcome(g).UnreadAt(t.failedAt, s)
		spec := &st.Spec.Groups[g]
		if t.isDown {
			records += st.recordsInFlight(g, s, t.failedAt)
		} else if x := st.StandbyGroups.Replacing(g); x != nil && sim.Time(x.StopAt) <= t.failedAt {
			records += st.recordsLeftInFlight(x, s)
		}
		for _, i := range st.StreamIndexesByTopic[*spec.Forward] {
			output := &st.Streams[i]
			if output.ForwardingGroupIndex == g && output.SourceStreamIndex == stream && !st.Spec.IsMirror(spec) {
				records += st.recordsWithoutCopy(i, t)
			}
		}
		fewest = min(fewest, records)
	}
	return fewest
}

// A gap holds the acknowledged records of a stream that a standby lacks when it takes over.
type gap struct {
	records   float64  // without those that another gap has counted
	oldest    sim.Time // when the first of all was written
	hasMirror bool
}

// leastMissingRecords is the smallest gap that is not rounded to 0 records. A smaller one covers no time either.
const leastMissingRecords = 0.5

// countGap returns the gap of a stream. Without a mirror, it begins at historyStart. A record counts once, even if
// several topics lack it. Copies are taken to have the times of their originals.
func (st *Stage) countGap(stream int, t *takeover, historyStart sim.Time) gap {
	s := &st.Streams[stream]
	g := gap{records: st.recordsWithoutCopy(stream, t), hasMirror: true}
	if math.IsInf(g.records, 1) {
		g = gap{records: s.RecordsBetween(historyStart, t.failedAt)}
	}
	writtenBy := func(at sim.Time) float64 { return s.RecordsBetween(0, at) }
	g.oldest = rounding.FirstTimeAbove(0, t.failedAt, writtenBy(t.failedAt)-g.records, writtenBy)
	origin := st.OriginalStreamOf(s)
	period := timespan.Span{From: g.oldest, To: t.failedAt}
	replaced := g.records - st.unreplacedAtTakeover(s, g.records, period, t.at)
	if replaced > 0 && g.records-replaced < leastMissingRecords {
		return gap{oldest: t.failedAt, hasMirror: g.hasMirror}
	}
	if counted := st.missingPeriods[origin]; slices.ContainsFunc(counted, period.Overlaps) {
		g.records = 0
		for _, x := range timespan.Subtract([]timespan.Span{period}, counted) {
			g.records += s.RecordsBetween(x.From, x.To)
		}
	}
	g.records = max(0, g.records-replaced)
	st.missingPeriods[origin] = timespan.Union(append(st.missingPeriods[origin], period))
	return g
}

// startOfRetainedHistory returns the time of the oldest record of a stream that retention has not deleted at a time.
func (st *Stage) startOfRetainedHistory(stream int, at sim.Time) sim.Time {
	return at.Add(-min(st.Spec.Topics[st.Streams[stream].TopicIndex].Config.RetentionTime, at.Sub(0)))
}
