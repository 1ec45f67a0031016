package parse

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// warnOfProducer warns of a producer whose ordinary record no broker takes, and says of a
// transactional one what a run supposes.
func (s *resolver) warnOfProducer(p *scenario.Producer, f *value[fileProducer]) {
	size := p.SingleRecordBatchSize(p.RecordSize.Mean)
	for _, t := range p.Writes() {
		topic := &s.spec.Topics[t]
		if limit := topic.Config.MaxMessageBytes; size > int64(limit) {
			s.warn(f.node.at, "the brokers refuse a record of %s: topic %s takes batches of %s; set its max.message.bytes, or the cluster's message.max.bytes, to %d or more",
				quantity.FormatBytes(p.RecordSize.Mean), topic.Name, quantity.FormatBytes(limit), size)
			s.unsupportedBy(scenario.FlowPlane, f.node, fmt.Sprintf("not yet supported: a day with records that the brokers refuse; set the max.message.bytes of topic %s to %d or more, or simulate a few minutes with --plane batch",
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
				p.Name, quantity.FormatCount(c.Config.TransactionsReplicated, "broker"), len(c.Brokers), len(c.Brokers))
		}
	}
}

// warnOfRate warns of 60M/s where 60 MB/s is likely to be meant: more than all brokers'
// links carry.
func (s *resolver) warnOfRate(p *scenario.Producer, f *fileProducer) {
	n := f.rate.node
	if n == nil {
		n = f.curve.is.peak.node
	}
	if n == nil || !strings.ContainsAny(n.text, "MG") || inBytes(n.text) {
		return
	}
	links := 0.0
	for _, b := range s.spec.Clusters[s.spec.Topics[p.Topic].Cluster].Brokers {
		links += float64(b.Hardware.NetworkBurst)
	}
	if offered := float64(p.Rate.Peak) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio; offered > links {
		i := strings.IndexAny(n.text, "MG")
		s.warn(n.at, "%s are records, whose %.3g GB/s are more than the links of all brokers carry together, %.3g GB/s; for bytes write %s %cB/s",
			n.text, offered/1e9, links/1e9, strings.TrimSpace(n.text[:i]), n.text[i])
	}
}

// warnOfClocks warns of traces that begin at different times of day: each begins with the
// run, so that the morning of one would meet the afternoon of another.
func (s *resolver) warnOfClocks() {
	const apart = 15 * time.Minute // less is the first value of another minute
	var first timeseries.Moment
	name := ""
	for i := range s.spec.Producers {
		begins, file := s.spec.Producers[i].Rate.Begins, &s.file.producers.is[i].is.curve.is.file
		if begins == "" {
			continue
		}
		m, err := timeseries.ParseMoment(begins)
		if err != nil { // no clock
			continue
		}
		if name == "" {
			first, name = m, file.is
		}
		if by := m.Later(first); m.Zoned == first.Zoned && by >= apart && by <= scenario.Day-apart {
			s.doubt(file.node.at, "%s begins at %s and %s at %s, and each begins with the run; let both begin at the same time of day", name, first.Clock(), file.is, m.Clock())
		}
	}
}

// warnOfTransactionTimeout warns of a producer that commits less often than its transactions time out. who names it.
func (s *resolver) warnOfTransactionTimeout(who string, p *scenario.Producer, at *node) {
	timeout := p.Config.TransactionTimeout
	if !p.Config.Transactional || p.CommitEvery < timeout {
		return
	}
	which := "some of its transactions"
	if p.AbortedShare(&s.spec.Clusters[s.spec.Topics[p.Writes()[0]].Cluster].Config) == 1 {
		which = "all of its transactions"
	}
	s.warn(at.at, "%s commits every %s, but transaction.timeout.ms is %s, so the brokers abort %s and read_committed consumers never get those records; commit more often with transactions.every, or raise transaction.timeout.ms",
		who, quantity.FormatDuration(p.CommitEvery), quantity.FormatDuration(timeout), which)
}
