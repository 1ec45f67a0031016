package setup

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
)

const (
	BucketsPerDoubling   = 2  // number of histogram buckets for each doubling of the record rate
	LowestBucketExponent = 10 // the lowest bucket is 2^-LowestBucketExponent records/s
)

// BaselineSampleInterval is the time between load samples during healthy operation.
const BaselineSampleInterval = 5 * time.Minute

// LoadSamplesPerRun is the approximate number of times that broker load is sampled in a run.
// MaxBrokerLoadSamples limits the number of samples summed over all brokers.
const (
	LoadSamplesPerRun    = 288
	MaxBrokerLoadSamples = 400_000
)

// These constants bound the length of a consumer group's simulation step. The shortest step is the
// batch model's sampling interval, and the longest is the polling interval of an autoscaler.
const (
	ShortestGroupStep = 50 * time.Millisecond
	LongestGroupStep  = 15 * time.Second
	// TimeSlicesPerStep is the number of parts into which a consumer group's simulation step is
	// divided. MaxStepWithUniformBacklog limits the length of such a step. Both apply only while
	// every lagging member's backlog is spread over all of its partitions.
	TimeSlicesPerStep         = 4
	MaxStepWithUniformBacklog = 5 * time.Second
	// MaxGroupSteps limits the number of steps for a group that always lags slightly. In a one-year run
	// it gives steps of 3 s.
	MaxGroupSteps = 10_000_000
)

// LagAgeToStepRatio is the age of the oldest waiting record divided by the length of a
// simulation step. Steps this short keep the relative error of the lag below
// 1/LagAgeToStepRatio.
const LagAgeToStepRatio = backlog.AgeResolution

// MetadataRefreshDelay approximates how long a client needs to learn that the controller has fenced
// a partition's leader. It is short because a client refreshes its metadata as soon as a request
// fails.
const MetadataRefreshDelay = time.Second
