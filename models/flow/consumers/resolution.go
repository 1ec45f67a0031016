package consumers

import (
	"time"
)

// These constants bound the length of a group's simulation step, together with setup.ShortestGroupStep.
const (
	// longestGroupStep is the polling interval of an autoscaler.
	longestGroupStep = 15 * time.Second
	// TimeSlicesPerStep is the number of parts into which a step is divided. maxStepWithUniformBacklog limits
	// the length of such a step. Both apply only while every lagging member's backlog is spread over all of
	// its partitions.
	TimeSlicesPerStep         = 4
	maxStepWithUniformBacklog = 5 * time.Second
	// maxGroupSteps limits the number of steps for a group that always lags slightly. In a one-year run
	// it gives steps of 3 s.
	maxGroupSteps = 10_000_000
)
