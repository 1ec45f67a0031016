package lossbound

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/overlap"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Stored holds the records that are in the logs before the first fault, by topic and in the order of its writers. A
// nil Stored stands for empty logs.
type Stored [][]StoredRecords

// StoredRecords are the records of one writer in one topic. Every group has read them.
type StoredRecords struct {
	Origin  int // index of the topic to which the application sent them
	Writer  string
	Source  string        // the application's producer, which differs from Writer after forwarding
	Acks    scenario.Acks // of Writer
	Age     time.Duration
	Records float64
	Shares  []float64 // by partition
	// CountsAs reports for each measure whether their loss is part of it.
	CountsAs [result.LossMeasureCount]bool

	ofRun           [result.LossMeasureCount]earlierRecords
	hasKeys, isRead bool
}

// An Origin identifies the records that one producer has sent to one topic.
type Origin struct {
	Source string
	Topic  int
}

// RemovalFrom returns the removal of the newest records from one partition, and their origin.
func (r *StoredRecords) RemovalFrom(partition int, loss overlap.Loss) (Origin, overlap.Removal) {
	return Origin{r.Source, r.Origin}, overlap.Removal{
		Log:       overlap.Log{ID: r, Partitions: len(r.Shares), Rate: r.Rate(), HasKeys: r.hasKeys, IsRead: r.isRead},
		Partition: partition,
		Share:     r.Shares[partition],
		Loss:      loss,
	}
}

// Rate returns the writer's mean records per second.
func (r *StoredRecords) Rate() float64 { return r.Records / max(1, r.Age).Seconds() }

// StoredIn returns what retention keeps at the mean rates, or 7 days if it is unlimited. Compaction removes nothing, so
// that it never improves durability. meanRate returns the records per second of a producer. lags has the
// UnexplainedLag of each group, and may be nil.
func StoredIn(
	spec *scenario.Spec, meanRate func(*scenario.Producer) float64, lags []time.Duration,
	keyShares *workload.PartitionFractionCache,
) Stored {
	healthy := *spec
	healthy.Faults = nil // as in ForAnyFaults, which must find the same writers
	stored := make(Stored, len(spec.Topics))
	byTopic := writersByTopic(&healthy, make([]int64, len(spec.Producers)))
	read := newReading(spec, byTopic, lags, keyShares)

	for t, writers := range byTopic {
		topic := &spec.Topics[t]
		rates := make([]float64, len(writers))
		byteRate := 0.0
		for i := range writers {
			if w := &writers[i]; !w.isFallback {
				rates[i] = w.fraction * meanRate(w.source)
				byteRate += float64(rates[i] * float64(w.source.RecordSize.Mean) * w.client.Config.CompressionRatio)
			}
		}
		age := retainedTime(topic, byteRate)

		for i := range writers {
			w := &writers[i]
			r := StoredRecords{Origin: w.origin(), Writer: w.client.Name, Age: age, Records: rates[i] * age.Seconds()}
			r.Source = w.source.Name
			r.Acks = w.client.Config.Acks
			r.Shares = slices.Repeat([]float64{1 / float64(topic.Partitions)}, topic.Partitions)
			r.hasKeys = w.source.Keys.Count > 0
			if r.hasKeys {
				r.Shares = keyShares.RecordFractionsByPartition(w.source.Keys, topic.Partitions)
			}

			r.isRead = len(read.readers[t]) > 0
			r.CountsAs[result.Truncation] = w.client.Config.Acks != scenario.AcksNone
			r.CountsAs[result.TotalLoss] = !r.isRead
			r.CountsAs[result.AckedLoss] = r.CountsAs[result.Truncation] && !r.isRead

			r.ofRun = w.earlierRecords(read)
			stored[t] = append(stored[t], r)
		}
	}
	return stored
}

// retainedTime returns the age of the oldest records of a topic that receives the given bytes per second.
func retainedTime(t *scenario.Topic, byteRate float64) time.Duration {
	if t.HasUnlimitedRetention() {
		return scenario.UnlimitedLogAge
	}
	bySize := float64(t.Config.RetentionBytes) * float64(t.Partitions) / byteRate
	if bySize < t.Config.RetentionTime.Seconds() {
		return durationOf(bySize)
	}
	return t.Config.RetentionTime
}

// wipedPartitions returns the most partitions of the writer's topic that a sequence can leave without their log.
func (s *sequences) wipedPartitions() int {
	n := s.budget.Faults
	switch {
	case s.preservesCommitted():
		return 0
	case s.topic.ReplicationFactor == 1:
		return n * s.spread.LeadersPerBroker
	case s.wipesOnlyOneLeader():
		return s.spread.LeadersPerBroker
	}
	return (n - 1) * s.spread.ReplicasPerBroker // One fault has to affect the other replicas.
}

// olderTerms returns the term for the older records in those partitions. It also covers faults late in the scenario's own
// run, when the logs may hold more than the stored records, or records that a group has not read.
func (s *sequences) olderTerms(r *StoredRecords, m result.LossMeasure) []guarantee.Term {
	stored, ofRun := s.storedTerms(r, m), s.retainedTerms(r.ofRun[m].retained)
	if sumOf(ofRun) > sumOf(stored) {
		return ofRun
	}
	return stored
}

// storedTerms returns the term for the stored records in wiped partitions, if they count in a measure.
func (s *sequences) storedTerms(r *StoredRecords, m result.LossMeasure) []guarantee.Term {
	share := s.hottestShare(s.keyShares, s.wipedPartitions())
	if share == 0 || !r.CountsAs[m] || r.Records == 0 {
		return nil
	}
	return []guarantee.Term{{
		Name: "older records in logs that are lost with a disk", Of: s.name(),
		Formula: "mean rate × retention × share in those partitions",
		Inputs: []guarantee.Input{
			{Name: "mean rate", Value: r.Rate(), Unit: "1/s"},
			guarantee.DurationInput("retention", r.Age),
			{Name: "share", Value: share, Unit: "ratio"},
		},
		Result: math.Ceil(share * r.Records),
	}}
}
