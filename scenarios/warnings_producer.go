package scenarios

import (
	"fmt"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// sent is the size of a batch with one record.
func (p *Producer) sent(record unit.Bytes) int64 {
	const header = 61 // DefaultRecordBatch.RECORD_BATCH_OVERHEAD
	return header + int64(float64(record)*p.Config.CompressionRatio)
}

// Refuses says whether a topic takes a record of a producer not even alone in a batch.
func (t *Topic) Refuses(p *Producer, record unit.Bytes) bool {
	size := min(p.sent(record), int64(p.Config.MaxRequestSize)) // its client refuses larger ones
	return size > int64(t.Config.MaxMessageBytes)
}

// warnOfProducer warns of a producer whose ordinary record no broker takes, and says of a
// transactional one what a run supposes.
func (s *resolver) warnOfProducer(p *Producer, f *value[fileProducer]) {
	size := p.sent(p.RecordSize.Mean)
	for _, t := range p.Writes() {
		topic := &s.spec.Topics[t]
		if limit := topic.Config.MaxMessageBytes; size > int64(limit) {
			s.warn(f.node.at, "the brokers refuse a record of %s: topic %s takes batches of %s; set its max.message.bytes, or the cluster's message.max.bytes, to %d or more",
				spellBytes(p.RecordSize.Mean), topic.Name, spellBytes(limit), size)
			s.unsupportedBy(FlowPlane, f.node, fmt.Sprintf("not yet supported: a day with records that the brokers refuse; set the max.message.bytes of topic %s to %d or more, or simulate a few minutes with --plane batch",
				topic.Name, size))
		}
	}
	s.warnOfTransactionTimeout("producer "+p.Name, p, f.node)
	if p.Config.Transactional {
		if !f.is.transactions.is.every.given() {
			s.warn(f.node.at, "producer %s is taken to commit its transaction every 100 ms; one that commits less often holds read_committed readers back for longer, and loses more when it dies; say how often, as in transactions: {every: 1 s}",
				p.Name)
		}
		// KafkaApis.getCoordinator makes the topic as it makes __consumer_offsets, and initTransactions waits for it.
		if c := &s.spec.Clusters[s.spec.Topics[p.Writes()[0]].Cluster]; c.Config.TransactionsReplicated > len(c.Brokers) {
			s.warn(f.node.at, "producer %s never gets to write on Kafka: __transaction_state needs %s and the cluster has %d; set transaction.state.log.replication.factor: %d in the cluster's config, as this run supposes",
				p.Name, count(c.Config.TransactionsReplicated, "broker"), len(c.Brokers), len(c.Brokers))
		}
	}
}
