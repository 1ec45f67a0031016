// Package aggregating estimates the results of groups with Kafka Streams windows. It describes what the run did
// to the records on their way to each group as aggregation.Disturbances: losses, delays and repeats. Package
// aggregation then applies these to a sample of sessions.
//
// It reads the record streams, the write stalls and partition losses in the effects log, the outcomes of
// producers and groups, and the groups' lag series. It has no state, and changes only the tally.Counts that it
// is given.
//
//   - source.go: the sessions that reach a group, and the progress of its stream time.
//   - disturbances.go: records that producers and brokers lose, hold back or write twice.
//   - forwarding.go: records that wait in a forwarding group.
package aggregating

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/latency"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// Input holds the stages that this one uses.
type Input struct {
	*setup.Run
	Effects   *effects.Log
	Producers *producers.Stage
	Consumers *consumers.Stage
	Latency   *latency.Stage
}

// A Stage estimates the window results of one run.
type Stage struct {
	Input
}

// AddToCounts sets the results of the groups with windows. counts must already hold the outcomes of all
// producers' records.
func (st *Stage) AddToCounts(counts *tally.Counts) {
	for i, g := range st.Consumers.Outcomes() {
		if g.Spec.Windows == nil || st.StandbyGroups.WithIndex(i) != nil {
			continue
		}
		t := aggregation.NewTally(g.Spec.Windows, st.Spec.Duration)
		random := rng.New(st.Seed, "group/"+g.Spec.Name, "windows")
		// A failover stream has the origin of the stream that it replaces.
		pathsByOrigin := make([][]streamPath, len(st.Streams))
		for _, s := range g.Streams() {
			path := st.pathTo(s.Stream)
			pathsByOrigin[path[0].SourceStreamIndex] = append(pathsByOrigin[path[0].SourceStreamIndex], path)
		}
		for origin, paths := range pathsByOrigin {
			if slices.ContainsFunc(paths, func(p streamPath) bool { return len(st.activeSpans(p[0])) > 0 }) {
				t.Estimate(st.windowSource(g, &st.Streams[origin], paths, counts), &random)
			}
		}
		st.estimateRegionChanges(g.Spec, t, &random)
		counts.Groups[i].Windows = t.Counts()
	}
}
