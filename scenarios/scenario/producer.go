package scenario

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// Uses reports whether some producer or group is on a client's library.
func (s *Spec) Uses(c Client) bool {
	return slices.ContainsFunc(s.Producers, func(p Producer) bool { return p.Client == c }) ||
		slices.ContainsFunc(s.Groups, func(g Group) bool { return g.Client == c })
}

// Arrivals is how records are spread over time.
type Arrivals uint8

// Poisson arrivals have exponential gaps; Even ones are equally spaced in the
// integral of the rate. With AfterAck an instance sends its next record when the last one is
// answered, and the rate, where there is one, is the most that it offers.
const (
	Poisson Arrivals = iota + 1
	Even
	AfterAck
	Published // one for each call of the service that has the producer
)

// Planned says whether it is known before a run when records come.
func (a Arrivals) Planned() bool { return a != AfterAck && a != Published }

// Partitioner chooses the partition of a record without a key.
type Partitioner uint8

// The client's own partitioner, and the two wrappers of the Netflix talk.
const (
	DefaultPartitioner Partitioner = iota + 1
	AvoidUnderReplicated
	AvoidUnavailable
)

// A Producer is a group of equal producer instances that share a rate.
type Producer struct {
	Name  string
	Topic int // index in Spec.Topics; of several, the first
	// Topics are all that it writes to, ascending, where there are several: the rate is
	// shared evenly. Writes has them in either case.
	Topics      []int    `json:",omitempty"`
	Standby     *Standby `json:",omitempty"` // nil: none
	Instances   int
	Rate        Curve // of the whole group
	RecordSize  RecordSize
	Arrivals    Arrivals
	Keys        Keys
	Client      Client
	Partitioner Partitioner
	Config      ProducerConfig
	Compression Compression   `json:"-"`          // for reports; the models use Config.CompressionRatio
	CommitEvery time.Duration `json:",omitempty"` // of a transactional one: how long its transactions last
	Settings    []Setting     `json:",omitempty"` // Config as written, for real clients; not part of the hash
	Options     []Setting     `json:",omitempty"` // client_options as written; not part of the hash
	Others      []Setting     `json:"-"`          // as of a cluster
}

// Writes are the topics that a producer writes to, as indices in Spec.Topics, ascending.
func (p *Producer) Writes() []int {
	if len(p.Topics) > 1 {
		return p.Topics
	}
	return []int{p.Topic}
}

// RecordSize is the serialized size of a record: fixed, or lognormal with this
// mean and 99th percentile.
type RecordSize struct {
	Mean  unit.Bytes
	P99   unit.Bytes // equals Mean when Fixed
	Fixed bool
}

// Keys says how records are keyed: Count distinct keys with Zipf exponent Skew.
// Count 0 means records without a key.
type Keys struct {
	Count int
	Skew  float64
}

// BatchOverhead is the overhead in bytes of a batch with one record, rounded up.
const BatchOverhead = 100

// SendLimit is the setting that limits what a producer's client sends at once, and the limit.
func (p *Producer) SendLimit() (name string, limit unit.Bytes) {
	if p.Client == FranzGo {
		return "batch.size", p.Config.BatchSize
	}
	return "max.request.size", p.Config.MaxRequestSize
}

// DefaultCommitInterval is how often Kafka Streams commits with exactly_once_v2 (StreamsConfig.EOS_DEFAULT_COMMIT_INTERVAL_MS).
const DefaultCommitInterval = 100 * time.Millisecond

// AbortedShare is the long-run share of a producer's records that are in transactions that time out.
//
// The coordinator looks for expired transactions at a fixed interval (TransactionCoordinator.abortTimedOutTransactions), so
// a transaction that is only slightly too long may still commit. The next transaction starts right after an abort, and so
// in step with these checks. That is why the share is counted over a sequence of transactions.
func (p *Producer) AbortedShare(broker *BrokerConfig) float64 {
	const (
		transactions = 1000
		gap          = time.Millisecond // between two transactions; it only breaks ties
	)
	timeout, interval := p.Config.TransactionTimeout, max(broker.TransactionCheckInterval, 1)
	if !p.Config.Transactional || p.CommitEvery <= timeout {
		return 0
	}
	aborted, committed := 0.0, 0.0
	phase := gap // of a transaction's start, since the last check
	for range transactions {
		lasts := p.CommitEvery
		if found := timeout + interval - (phase+timeout)%interval; found < lasts {
			lasts = found
			aborted += lasts.Seconds()
		} else {
			committed += lasts.Seconds()
		}
		phase = (phase + lasts + gap) % interval
	}
	return aborted / (aborted + committed)
}

// SingleRecordBatchSize is the size of a batch with one record.
func (p *Producer) SingleRecordBatchSize(record unit.Bytes) int64 {
	const header = 61 // DefaultRecordBatch.RECORD_BATCH_OVERHEAD
	return header + int64(float64(record)*p.Config.CompressionRatio)
}
