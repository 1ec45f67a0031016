package explain

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// failureModeOffsetStore is the failure mode in which librdkafka commits records in progress.
const failureModeOffsetStore = "offset stored before processing"

const offsetStoreCause = "librdkafka committed records that a consumer was still processing (enable.auto.offset.store), and the consumer then crashed"

// producerSettingName returns the name that a producer's client has for a setting of the Java client.
func producerSettingName(p *scenario.Producer, javaName string) string {
	return p.Client.SettingName(kafkaconfig.ProducerScope, javaName)
}

// consumerSettingName is producerSettingName for a group.
func consumerSettingName(g *scenario.Group, javaName string) string {
	if g.Client == scenario.Librdkafka && javaName == "max.poll.records" {
		return "the number of records per call"
	}
	return g.Client.SettingName(kafkaconfig.ConsumerScope, javaName)
}

// requestTimeoutSetting returns the current value of the setting that requestTimeoutOverride changes.
func requestTimeoutSetting(p *scenario.Producer) time.Duration {
	return cmp.Or(p.Config.Librdkafka.SocketTimeout, p.Config.RequestTimeout)
}

// hasLongSocketTimeout reports whether a librdkafka producer keeps queuing records for an unresponsive
// broker long after its partitions have new leaders.
func hasLongSocketTimeout(p *scenario.Producer) bool {
	return min(p.Config.Librdkafka.SocketTimeout, p.Config.DeliveryTimeout) >= 2*kafkaconfig.AdvisedSocketTimeout
}

// shorterSocketTimeoutFix is the fix for a producer that hasLongSocketTimeout.
func shorterSocketTimeoutFix(p *scenario.Producer) Fix {
	return Fix{
		Description: fmt.Sprintf("lower socket.timeout.ms from %s to %s for producer %s: it stops waiting for an unresponsive broker sooner",
			format.Duration(requestTimeoutSetting(p)), format.Duration(kafkaconfig.AdvisedSocketTimeout), p.Name),
		TradeOff:  "slow requests time out and are retried, which can cause duplicates without idempotence",
		Overrides: []scenario.Override{requestTimeoutOverride(p, kafkaconfig.AdvisedSocketTimeout)},
	}
}

// acksAllQueueOverrides returns what a librdkafka producer needs in order not to drop records once it
// uses acks=all. A failed broker then stalls every partition that it hosts, so the queue must hold
// all traffic until requests time out, or until a new controller has fenced the broker.
func acksAllQueueOverrides(p *scenario.Producer) []scenario.Override {
	if p.Config.Acks == scenario.AcksAll || !hasLongSocketTimeout(p) {
		return nil
	}
	records := p.Rate.PeakWithoutBursts() / float64(max(1, p.Instances)) * 2 * kafkaconfig.AdvisedSocketTimeout.Seconds()
	return append(shorterSocketTimeoutFix(p).Overrides, largerQueueFix(p, int64(max(1, records))).Overrides...)
}

// acksAllTradeOff returns the cost of acksAllOverrides.
func acksAllTradeOff(p *scenario.Producer) string {
	const wait = "each acknowledgement waits for the slowest in-sync replica"
	if len(acksAllQueueOverrides(p)) > 0 {
		return "the queue fills up sooner in an outage, which the other settings make up for; " + wait
	}
	return wait
}

// blameOffsetStore explains a record that librdkafka committed while the application still had it.
func (ex *explainer) blameOffsetStore(g *scenario.Group) {
	ex.explanation.FailureMode, ex.explanation.RootCause = failureModeOffsetStore, offsetStoreCause
	ex.addKafkaRule("With enable.auto.offset.store=true, librdkafka stores an offset when the application receives the record. A background timer commits it within "+
		format.Duration(g.Config.AutoCommitInterval)+", even if the record is still being processed.", "src/rdkafka_op.c of librdkafka, rd_kafka_fetch_op_app_prepare")
	ex.addCommonFixes(g, suggestManualOffsetStore)
}

// suggestManualOffsetStore suggests at-least-once processing for the affected librdkafka group, or
// for each of them if no group is known.
func suggestManualOffsetStore(fc *fixContext) (fixes []Fix) {
	for i := range fc.spec.Groups {
		if g := &fc.spec.Groups[i]; g.StoresOffsetsBeforeProcessing() && (fc.group == nil || fc.group.Name == g.Name) {
			fixes = append(fixes, Fix{
				Description: "set enable.auto.offset.store=false for " + g.Name + ", and store each offset after processing",
				TradeOff:    "the application must call store_offsets (StoreOffset in .NET), and a crash repeats the records since the last commit",
				Overrides:   []scenario.Override{consumerConfigOverride(g, "enable.auto.offset.store", false)},
			})
		}
	}
	return fixes
}

// suggestShorterQueueBackoff suggests resuming fetches sooner if a consumer can empty its prefetch
// queue within fetch.queue.backoff.ms.
func suggestShorterQueueBackoff(fc *fixContext) []Fix {
	const shorter = 10 * time.Millisecond
	if fc.group == nil {
		return nil
	}
	c, size := &fc.group.Config.Librdkafka, int64(1)
	for i := range fc.spec.Producers {
		size = max(size, int64(fc.spec.Producers[i].RecordSize.Mean))
	}
	if c.QueueBackoff <= shorter || consumerThroughput(fc.group)*c.QueueBackoff.Seconds() < float64(min(c.QueueRecords, c.QueueBytes/size)) {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower fetch.queue.backoff.ms from %s to %s for %s: its prefetch queue runs empty while fetching is paused", format.Duration(c.QueueBackoff), format.Duration(shorter), fc.group.Name),
		TradeOff:    "slightly more CPU time while the queue is full",
		Overrides:   []scenario.Override{consumerConfigOverride(fc.group, "fetch.queue.backoff.ms", shorter)},
	}}
}

// suggestLongerLinger suggests fewer requests for librdkafka producers with keys.
func suggestLongerLinger(fc *fixContext) (fixes []Fix) {
	const longer = 50 * time.Millisecond
	for i := range fc.spec.Producers {
		if p := &fc.spec.Producers[i]; p.Client == scenario.Librdkafka && p.Keys.Count > 0 && p.Config.Linger < longer/2 {
			fixes = append(fixes, Fix{
				Description: "raise linger.ms to 50 for producer " + p.Name + ": librdkafka sends one request per partition, and a broker handles them one at a time",
				TradeOff:    "each record waits up to 50 ms for its batch",
				Overrides:   []scenario.Override{producerConfigOverride(p, "linger.ms", longer)},
			})
		}
	}
	return fixes
}

// queueCapacity returns how many records of the mean size fit into a librdkafka producer's queue.
func queueCapacity(p *scenario.Producer) int64 {
	return min(p.Config.BufferRecords, p.Config.BufferMemory/int64(max(1, p.RecordSize.Mean)))
}

// largerQueueFix returns the fix that makes a librdkafka producer's queue hold the given number of records.
func largerQueueFix(p *scenario.Producer, records int64) Fix {
	records = format.RoundUpToTwoDigits(records)
	fix := Fix{
		Description: fmt.Sprintf("let the queue of producer %s hold %s records instead of %s", p.Name, format.Int(records), format.Int(queueCapacity(p))),
		TradeOff:    "more memory per instance, and more records to lose if the producer crashes",
	}
	if records > p.Config.BufferRecords {
		fix.Overrides = append(fix.Overrides, producerConfigOverride(p, "queue.buffering.max.messages", records))
	}
	if bytes := records * int64(p.RecordSize.Mean); bytes > p.Config.BufferMemory {
		fix.Overrides = append(fix.Overrides, producerConfigOverride(p, "queue.buffering.max.kbytes", format.RoundUpToTwoDigits(bytes>>10+1)))
	}
	return fix
}
