package lossbound

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// unboundedStallFeature names a feature with which a writer can lose records before their
// acknowledgement even without a fault, or returns "".
func (w *writer) unboundedStallFeature() string {
	c := &w.client.Config
	sizes := workload.NewSizeSampler(w.source.RecordSize)
	largest := sizes.PracticalMaxSize()
	_, sendLimit := w.client.SendSizeLimit()
	switch {
	case !w.hasKnownRate:
		return unknownRateFeature
	case c.Transactional:
		return "the abort of a transaction"
	case w.isForwarded(), c.Quota.LimitsProducers():
		return w.untimedFeature()
	case largest+scenario.BatchOverheadBytes > min(sendLimit, w.topic.Config.MaxMessageBytes),
		producer.IsRecordTooLarge(w.client.Client, c, largest):
		return "a record that may exceed a size limit"
	case c.DeliveryTimeout < w.healthyDelay():
		return "a delivery timeout that a healthy write may exceed"
	case w.maxBlock() < w.healthyDelay() && w.overflowOf(w.peak*w.healthyDelay().Seconds()) > 0:
		return "a buffer that may fill up without a fault"
	}
	return ""
}

// healthyDelay returns the assumed longest time from a send to its acknowledgement without a fault.
func (w *writer) healthyDelay() time.Duration { return w.client.Config.Linger + time.Second }

// recoveryTime returns how long a writer can stall although the partition has a replica that can lead.
// The cluster removes a replica, a request times out, and so does the next connection attempt.
func (w *writer) recoveryTime(broker *scenario.BrokerConfig) time.Duration {
	c := &w.client.Config
	recovery := addTimes(guarantee.MaxFollowerLag(broker), c.RequestTimeout, max(0, c.RequestOverhead),
		c.ConnectTimeout, c.ReconnectBackoffMax, c.RetryBackoffMax, c.MetadataMinAge)
	if clientrules.ProducerOf(w.client.Client).Steps != clientrules.JavaSteps { // It may wait for a periodic refresh.
		return addTimes(recovery, min(c.MetadataMaxAge, scenario.Year))
	}
	return recovery
}

// canFailOver reports whether writes resume while one broker is still down.
func (w *writer) canFailOver(c *scenario.Cluster) bool {
	required := 1
	if w.client.Config.Acks == scenario.AcksAll {
		required = w.topic.EffectiveMinISR()
	}
	return w.topic.ReplicationFactor > required && (c.Controllers > 0 || c.VoterCount() >= 3)
}

// retriesUntilTimeout reports whether only the delivery timeout fails a record that is in the buffer.
func (w *writer) retriesUntilTimeout() bool {
	c := &w.client.Config
	return c.Acks != scenario.AcksNone && c.Retries >= math.MaxInt32 &&
		clientrules.ProducerOf(w.client.Client).Steps != clientrules.CommonSteps
}

// bufferedRecords returns how many of a writer's records the buffer of one instance is certain to hold.
func (w *writer) bufferedRecords() float64 {
	c := &w.client.Config
	rules := clientrules.ProducerOf(w.client.Client)
	if rules.Steps == clientrules.CommonSteps { // One full batch can block all sends.
		return 0
	}
	size := float64(w.source.RecordSize.P99 + scenario.BatchOverheadBytes)
	bytes := float64(w.fraction * float64(c.BufferMemory))
	if !rules.AllocatesBatches {
		return math.Floor(min(bytes/size, w.fraction*float64(c.BufferRecords)))
	}
	batch := max(size, float64(c.BatchSize))
	batches := math.Floor(bytes / batch)
	// Each partition's open batch and those in flight may have only one record.
	sparse := min(batches, float64(w.topic.Partitions*(c.MaxInFlight+1)))
	return sparse + float64((batches-sparse)*math.Floor(batch/size))
}

// overflowOf returns how many records may not fit into the buffers, given the expected number.
func (w *writer) overflowOf(records float64) float64 {
	instances := float64(w.source.Instances)
	busiest := (w.rarity + rarity(math.Log(instances))).limitSum(records/instances, 1)
	return math.Ceil(min(w.limitArrivals(records), instances*max(0, busiest-w.bufferedRecords())))
}

// droppedTerms bounds records.lost.buffer. All partitions share a buffer, so one stalled partition can
// cause the records of all others to be dropped.
func (w *writer) droppedTerms(stalls []exposure) (terms []guarantee.Term) {
	for _, x := range stalls {
		overflow := w.overflowOf(x.written)
		if overflow == 0 || w.maxBlock() >= x.duration || w.overflowOf(w.limit(x.volume)) == 0 {
			continue
		}
		terms = append(terms, guarantee.Term{
			Name: "records that do not fit into the buffers", Of: w.name(),
			Formula: "records sent during the longest stall + allowance for chance − instances × capacity of a buffer",
			Inputs: []guarantee.Input{
				{Name: "sent", Value: math.Round(x.written), Unit: recordsUnit},
				guarantee.DurationInput("longest stall", x.duration),
				{Name: "instances", Value: float64(w.source.Instances)},
				{
					Name:  "capacity of " + w.client.Vocabulary().Cite("buffer.memory"),
					Value: w.bufferedRecords(),
					Unit:  recordsUnit,
				},
			},
			Result: overflow,
		})
	}
	return terms
}

// startupTerms bounds the records that are dropped while an instance waits for its first metadata.
// After a restart, a stall can prolong that wait.
func (w *writer) startupTerms(starts int, stalls []exposure) []guarantee.Term {
	records := 0.0
	if w.maxBlock() < w.healthyDelay() {
		records = float64(float64(starts) * w.peak * w.healthyDelay().Seconds())
	}
	for _, x := range stalls {
		if starts > 1 && w.maxBlock() < x.duration {
			records += x.written
		}
	}
	return w.countTerms("records without metadata", "records sent while a new instance waits for metadata",
		records, w.limitArrivals(records))
}

// expiredTerms bounds records.lost.expired. A batch expires with its newest records, so every record
// of a long stall counts.
func (w *writer) expiredTerms(stalls []exposure) []guarantee.Term {
	if w.client.HasOutbox {
		return nil
	}
	// A new leader may accept a later batch first, and then rejects the earlier ones until they expire (KAFKA-14359).
	mayBeOvertaken := w.client.Config.Idempotence && w.client.Config.MaxInFlight > 1
	sum := sumExposures(slices.DeleteFunc(slices.Clone(stalls), func(x exposure) bool {
		timeout := w.client.Config.DeliveryTimeout
		return w.retriesUntilTimeout() && (timeout == scenario.Forever || (x.duration < timeout && !mayBeOvertaken))
	}))
	return w.countTerms("records that the producer gives up on",
		"records sent during stalls that can outlast the delivery timeout or the retries", sum.atRisk, w.limit(sum))
}

// crashTerms bounds records.lost.client_crash.
func (w *writer) crashTerms(outages []exposure) []guarantee.Term {
	if w.client.HasOutbox {
		return nil
	}
	records := sumExposures(outages).atRisk
	return w.countTerms("records of crashed instances", "records sent from the oldest buffered one until the restart",
		records, w.limitArrivals(records))
}

// countTerms returns the term for a random number of records, or nil if none are expected.
func (w *writer) countTerms(name, formula string, expected, limit float64) []guarantee.Term {
	if expected == 0 {
		return nil
	}
	expected = math.Round(expected)
	return []guarantee.Term{{
		Name: name, Of: w.name(), Formula: formula + " + allowance for chance",
		Inputs: []guarantee.Input{
			{Name: "sent", Value: expected, Unit: recordsUnit},
			{Name: "allowance", Value: limit - expected, Unit: recordsUnit},
		},
		Result: limit,
	}}
}
