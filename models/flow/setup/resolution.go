package setup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
)

// These constants set the resolution in time and load that several stages must agree on.
const (
	// LoadSamplesPerRun is the approximate number of times that broker load is sampled in a run.
	LoadSamplesPerRun = 288
	// BaselineSampleInterval is the time between load samples during healthy operation.
	BaselineSampleInterval = 5 * time.Minute
	// BucketsPerDoubling is the number of sampled load levels for each doubling of the record rate.
	BucketsPerDoubling = 2
	// ShortestGroupStep is the shortest simulation step of a consumer group. It is the batch model's
	// sampling interval. A step near the length of a poll misses the duplicates of cooperative rebalances: for a group
	// under KEDA with polls of 250 ms, the batch model has 13,000, and steps of 12, 50 and 200 ms have 7,900, 11,000
	// and 21.
	ShortestGroupStep = 50 * time.Millisecond
	// LagAgeToStepRatio is the age of the oldest waiting record divided by the length of a simulation
	// step. Steps this short keep the relative error of the lag below 1/LagAgeToStepRatio.
	LagAgeToStepRatio = backlog.AgeResolution
)

// LaneCount returns the most pairs of a record stream and a leader. Simulating an overload costs time for each.
func (p *Scenario) LaneCount() (lanes int) {
	for i := range p.Streams {
		t := &p.Spec.Topics[p.Streams[i].TopicIndex]
		lanes += min(t.Partitions, len(p.Spec.Clusters[t.Cluster].Brokers))
	}
	return lanes
}

// HasCoarseOverloadSteps reports whether it is too much work to simulate an overload in the regular steps.
func (p *Scenario) HasCoarseOverloadSteps() bool {
	const maxLanes = 700 // A run has up to 1,440 regular steps of 3 µs per lane, so these take 3 CPU seconds.
	return p.LaneCount() > maxLanes
}
