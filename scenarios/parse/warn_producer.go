package parse

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// warnAboutProducer warns if the brokers would reject a producer's mean record size, and states the
// assumptions made about a transactional producer.
func (s *resolver) warnAboutProducer(p *scenario.Producer, f *yamlValue[rawProducer]) {
	size := p.SingleRecordBatchSize(p.RecordSize.Mean)
	for _, t := range p.TopicIndexes() {
		topic := &s.spec.Topics[t]
		if limit := topic.Config.MaxMessageBytes; size > int64(limit) {
			s.warn(diag.RecordTooLarge, f.node.Position,
				"the brokers reject records of %s, because topic %s accepts batches of at most %s; "+
					"set its max.message.bytes, or the cluster's message.max.bytes, to %d or more",
				format.ExactBytes(p.RecordSize.Mean), topic.Name, format.ExactBytes(limit), size)
			s.excludeYearlyModel(f.node, "records that exceed the max.message.bytes of topic "+topic.Name)
		}
	}
	s.warnAboutTransactionTimeout("producer "+p.Name, p, f.node)
	s.warnAboutSingleInstance(p, f.node.Position)
	if p.Partitioner != scenario.DefaultPartitioner {
		s.warn(diag.CustomPartitioner, f.node.Position,
			"no Kafka client ships the partitioner of producer %s, so the application must supply it as code", p.Name)
	}
	if p.Config.Transactional {
		if !f.val.transactions.val.commitInterval.isSet() {
			s.warn(diag.TransactionIntervalAssumed, f.node.Position,
				"producer %s is assumed to commit a transaction every 100 ms; "+
					"longer transactions delay read_committed consumers more and "+
					"lose more records in a crash; set the interval, such as transactions: {every: 1 s}",
				p.Name)
		}
		// KafkaApis.getCoordinator creates __transaction_state like __consumer_offsets, and
		// initTransactions blocks until it exists.
		c := &s.spec.Clusters[s.spec.Topics[p.TopicIndexes()[0]].Cluster]
		if c.Config.TransactionsReplicated > len(c.Brokers) {
			s.warn(diag.TransactionTopicUnavailable, f.node.Position,
				"producer %s could not write to a real cluster: __transaction_state needs %s, "+
					"but the cluster has %d; set "+
					"transaction.state.log.replication.factor: %d in the cluster's config, "+
					"which the simulation assumes",
				p.Name, format.Count(c.Config.TransactionsReplicated, "broker"), len(c.Brokers), len(c.Brokers))
		}
	}
}

// warnAboutSingleInstance warns if a zone is lost and producers list several zones but have only one
// instance. It warns once, at the first such producer.
func (s *resolver) warnAboutSingleInstance(p *scenario.Producer, pos position) {
	i := slices.IndexFunc(s.spec.Producers, func(x scenario.Producer) bool {
		return x.Instances == 1 && len(x.Zones) > 1
	})
	if i < 0 || s.spec.Producers[i].Name != p.Name ||
		!s.spec.HasFaultOfKind(scenario.RackLoss) {
		return
	}
	s.warnCaveat(diag.SingleInstanceInZones, pos,
		"producer %s lists %d zones but has one instance, which runs in zone %s; "+
			"add instances: %d to every producer that runs in all of them",
		p.Name, len(p.Zones), p.Zones[0], len(p.Zones))
}

// warnAboutRateUnit warns about a rate such as 60M/s that exceeds the brokers' total bandwidth,
// where 60 MB/s was probably meant.
func (s *resolver) warnAboutRateUnit(p *scenario.Producer, f *rawProducer) {
	n := cmp.Or(f.rate.node, f.rateCurve.val.peakRate.node)
	if n == nil || !strings.ContainsAny(n.Text, "MG") || isByteRate(n.Text) {
		return
	}
	bandwidth := 0.0
	for _, b := range s.spec.Clusters[s.spec.Topics[p.Topic].Cluster].Brokers {
		bandwidth += float64(b.Hardware.NetworkBurst)
	}
	offered := float64(p.Rate.Peak) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio
	if offered > bandwidth {
		i := strings.IndexAny(n.Text, "MG")
		s.warn(diag.RateUnitSuspect, n.Position,
			"%s is a number of records, which amounts to %.3g GB/s and exceeds the brokers' total network bandwidth "+
				"of %.3g GB/s; if you mean bytes, write %s %cB/s",
			n.Text, offered/1e9, bandwidth/1e9, strings.TrimSpace(n.Text[:i]), n.Text[i])
	}
}

// warnAboutTraceStartTimes warns about rate traces that start at different times of day. Every
// trace is aligned with the start of the run, so the morning of one trace could coincide with the
// afternoon of another.
func (s *resolver) warnAboutTraceStartTimes() {
	// Smaller differences in start time may come from the traces' sampling intervals.
	const tolerance = 15 * time.Minute
	var first timeseries.ClockTime
	name := ""
	for i := range s.spec.Producers {
		startTime := s.spec.Producers[i].Rate.StartClockTime
		file := &s.file.producers.val[i].val.rateCurve.val.traceFile
		m, err := timeseries.ParseClockTime(startTime)
		if err != nil { // Skip a trace whose start is not a valid wall-clock time.
			continue
		}
		if name == "" {
			first = m
			name = file.val
		}
		offset := m.TimeOfDaySince(first)
		if m.HasZone == first.HasZone && offset >= tolerance && offset <= scenario.Day-tolerance {
			s.warnCaveat(diag.TraceStartsDiffer, file.node.Position,
				"%s starts at %s and %s at %s, but both are aligned with the start of the run; "+
					"export both from the same time of day", name, first.FormatTimeOfDay(), file.val,
				m.FormatTimeOfDay())
		}
	}
}

// warnAboutTransactionTimeout warns if a producer's commit interval reaches its transaction
// timeout. subject names the producer or group in the message.
func (s *resolver) warnAboutTransactionTimeout(subject string, p *scenario.Producer, n *node) {
	timeout := p.Config.TransactionTimeout
	if !p.Config.Transactional || p.CommitEvery < timeout {
		return
	}
	which := "some of its transactions"
	if p.AbortedRecordFraction(&s.spec.Clusters[s.spec.Topics[p.TopicIndexes()[0]].Cluster].Config) == 1 {
		which = "all of its transactions"
	}
	s.warn(diag.TransactionTooLong, n.Position,
		"%s commits every %s, but %s is %s, so the brokers abort %s and read_committed consumers never get those "+
			"records; "+
			"commit more often with transactions.every, or raise %[3]s",
		subject, format.ExactDuration(p.CommitEvery), s.producerCatalog(p).OwnName("transaction.timeout.ms"),
		format.ExactDuration(timeout), which)
}
