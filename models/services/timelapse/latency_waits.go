package timelapse

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/services"
	"github.com/kafkasim/kafkasim/sim"
)

// A PublishDelay is the input of a day that held up a published record for longest.
type PublishDelay int32

// The values of PublishDelay.
const (
	UsualAck PublishDelay = iota // DayInput.AckLatenciesByService
	Stall                        // a ProduceStall
	Quota                        // the service's own PublishLimit
	Slowdown                     // a PublishSlowdown
	PublishDelayCount
)

// recordID returns the ID under which a testbed publishes a record. It encodes the service and the delay.
func recordID(service int, delay PublishDelay) int32 {
	return int32(service)*int32(PublishDelayCount) + int32(delay)
}

// A LatencyWait describes answered requests with nearly the same latency. Its seconds are sums over the requests.
type LatencyWait struct {
	Requests          float64
	Seconds           float64                    // the latency
	BackoffSeconds    float64                    // the part of it between attempts
	PublishingSeconds [PublishDelayCount]float64 // the parts of it that waited for Kafka
	// The other fields describe one of the requests.
	At        sim.Time // when it ended
	Service   int      // the service that took the longest
	Publisher int      // the service that waited for Kafka, if any request did
}

// latencyWaits holds requests by their latency, in the buckets of wait.BucketOf. It is not a wait.Recorder, because a
// day adds scaled copies of it for each period, and its parts become events only in the flow model.
type latencyWaits []LatencyWait

func (all *latencyWaits) bucket(i int) *LatencyWait {
	if i >= len(*all) {
		*all = append(*all, make([]LatencyWait, i+1-len(*all))...)
	}
	return &(*all)[i]
}

// An answer is the wait of an answered request.
type answer struct {
	*services.Wait
	at        sim.Time      // the time of day
	simulated time.Duration // the latency on the testbed's clock, to which Wait refers
}

// add adds requests whose latency in time of day is took.
func (all *latencyWaits) add(a answer, took time.Duration, requests float64) {
	const shortest = 1e-4
	seconds := took.Seconds()
	b := all.bucket(int(wait.BucketOf(max(seconds, shortest)) - wait.BucketOf(shortest)))
	total := float64(requests * seconds)
	b.Requests += requests
	b.Seconds += total
	b.At = a.at
	b.Service = int(a.Service)
	if a.Backoff > 0 {
		b.BackoffSeconds += total * float64(a.Backoff) / float64(a.simulated)
	}
	if a.Publishing > 0 {
		b.Publisher = int(a.Record / int32(PublishDelayCount))
		b.PublishingSeconds[a.Record%int32(PublishDelayCount)] += total * float64(a.Publishing) / float64(a.simulated)
	}
}

// addScaled adds a multiple of other requests, whose times are relative to start.
func (all *latencyWaits) addScaled(other latencyWaits, factor float64, start sim.Time) {
	for i := range other {
		o := &other[i]
		if o.Requests == 0 {
			continue
		}
		b := all.bucket(i)
		if o.Requests*factor > b.Requests {
			b.At = start + o.At
			b.Service = o.Service
		}
		b.Requests += float64(factor * o.Requests)
		b.Seconds += float64(factor * o.Seconds)
		b.BackoffSeconds += float64(factor * o.BackoffSeconds)
		for delay, seconds := range o.PublishingSeconds {
			b.PublishingSeconds[delay] += float64(factor * seconds)
			if seconds > 0 {
				b.Publisher = o.Publisher
			}
		}
	}
}

// LatencyWaits returns the waits of the answered requests of one of services.Routes, in ascending order of latency.
func (o *DayOutcome) LatencyWaits(route int) []LatencyWait {
	return slices.DeleteFunc(slices.Clone(o.requestStats[route].waits), func(w LatencyWait) bool {
		return w.Requests == 0
	})
}
