package audit

import (
	"fmt"
	"math"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	idempotenceSetting     = "enable.idempotence"
	deliveryTimeoutSetting = "delivery.timeout.ms"
	inFlightSetting        = "max.in.flight.requests.per.connection"
)

// checkProducer applies the rules for producers. Most of those for the weaker defaults of a library are
// tested with acks=all, so that fixing acks uncovers no further findings.
func (in *inspector) checkProducer(p *scenario.Producer) {
	c := in.producerClient(p)
	base := in.newClientTrial("producers."+p.Name, p.Topic, p)
	c.checkRecordFormat(p.OtherSettings)
	// Other rules report that, and it would hide the producer's effect.
	if base.replicas < safeReplicationFactor || base.minISR >= base.replicas {
		base = base.replicated()
		base.subject += " with 3 replicas and min.insync.replicas=2"
	}
	withAcksAll := base
	withAcksAll.producerSettings = withSetting(base.producerSettings, "acks", "all")
	if p.Config.Acks != scenario.AcksAll {
		c.checkAcks(p, &experiment{leaderPause(), base, withAcksAll})
	}
	switch {
	case p.Config.Retries == 0 && p.Config.Acks != scenario.AcksNone:
		c.addRetriesFinding(p, "when a leader changes", leaderCutOff(), base)
	case p.Config.Retries == 0: // With acks=0, nothing is retried.
	default:
		if p.Config.Acks == scenario.AcksLeader {
			c.checkRetryTime(p, base)
		} else if !clientrules.ProducerOf(p.Client).PrefersConnectedBroker {
			// Its lookup would wait behind a stalled write, which pauses the retries.
			c.checkRetryTime(p, withAcksAll)
		}
		c.checkIdempotence(p, withAcksAll)
		c.checkSocketTimeout(p, withAcksAll)
	}
}

// checkAcks reports a producer that does not wait for the followers.
func (c client) checkAcks(p *scenario.Producer, e *experiment) {
	f := Finding{
		Severity:   Critical,
		Rule:       "acks",
		Fix:        "Set " + c.toType("acks", "all") + ".",
		changes:    []change{c.change("acks", "all")},
		experiment: e,
		statement: c.assignment("acks", p.Config.Acks.SettingValue()) + c.origin("acks") +
			" and can lose records without noticing",
		symptoms: lossMetrics,
	}
	if p.Config.Librdkafka.SocketTimeout >= time.Minute {
		f.Fix += " Records then wait for failed followers too, so also lower socket.timeout.ms, " +
			"or more sends fail in an outage."
	}
	if p.Client == scenario.KafkaGo && c.isDefault("acks") {
		f.Evidence = "This is the default of &kafka.Writer{}. The deprecated kafka.NewWriter waits for all replicas."
	}
	c.add(f, "acks")
}

// checkRetryTime finds a producer that uses up its retries on a crashed leader before another is elected.
func (c client) checkRetryTime(p *scenario.Producer, base trial) {
	retries := retriesLasting(p, controller.LatestFencing(c.in.cluster.Config.SessionTimeout))
	if clientrules.ProducerOf(p.Client).ConnectUsesRetry && p.Config.Retries < retries {
		c.addRetriesFinding(p, "before a crashed leader is replaced", leaderCrash(), base)
	} else if p.Client == scenario.Librdkafka && p.Config.Retries < retries && c.origin("retries") != "" {
		c.addRetriesFinding(p, "if a leader change takes long", leaderCutOff(), base)
	}
}

// advisedRetryTime covers the default session of a broker, an election and a late metadata refresh about twice.
const advisedRetryTime = 30 * time.Second

// addRetriesFinding reports too few retries. when completes "so sends fail".
func (c client) addRetriesFinding(p *scenario.Producer, when string, failure incident, base trial) {
	advised := int64(math.MaxInt32)
	fix := "Set %s, and limit the wait with " + p.Vocabulary().Name(deliveryTimeoutSetting) + "."
	if c.Library.HasOwnNames() && !c.IsModelled(deliveryTimeoutSetting) { // Only the count ends the retries.
		advised = retriesLasting(p, max(advisedRetryTime, 2*c.in.cluster.Config.SessionTimeout))
		seconds := clientrules.BackoffSeconds(p, advised)
		fix = "Set %s, which retries for at least " + format.RoundedSeconds(seconds) + "."
	}
	if c.IsInOtherVersionsOnly(deliveryTimeoutSetting) {
		fix = "Set %s. This version still drops a batch after " + c.OwnName("request.timeout.ms") +
			", so also upgrade to a release with " +
			c.OwnName(deliveryTimeoutSetting) + ", which the test does not include."
	}
	fixed := base
	fixed.producerSettings = withSetting(base.producerSettings, "retries", fmt.Sprint(advised))
	changes := []change{c.change("retries", advised)}
	if s, isSet := kafkaconfig.FindSetting(p.Settings, deliveryTimeoutSetting); isSet && c.IsModelled(s.Name) {
		// It would end the retries.
		if needed := p.Config.RequestTimeout + advisedRetryTime; p.Config.DeliveryTimeout < needed {
			fix = "Set %s and " + c.toType(s.Name, needed.Milliseconds()) +
				", so that there is time to retry after a request has timed out."
			fixed.producerSettings[s.Name] = fmt.Sprint(needed.Milliseconds())
			changes = append(changes, c.change(s.Name, needed.Milliseconds()))
		}
	}
	c.add(Finding{
		Severity:      Warning,
		Rule:          "retries",
		statement:     c.assignment("retries", p.Config.Retries) + c.origin("retries") + ", so sends fail " + when,
		Fix:           fmt.Sprintf(fix, c.toType("retries", advised)),
		changes:       changes,
		experiment:    &experiment{failure, base, fixed},
		symptoms:      []string{metricname.RecordsLostExpired},
		DefaultEffect: c.ifDefault("retries", "sends fail "+when),
	}, "retries")
}

// retriesLasting returns the smallest number of retries whose mean backoffs add up to a duration.
func retriesLasting(p *scenario.Producer, d time.Duration) int64 {
	least := (d - time.Nanosecond).Seconds() // The sum of the backoffs is rounded.
	isEnough := func(retries int) bool { return clientrules.BackoffSeconds(p, int64(retries)) >= least }
	return int64(sort.Search(math.MaxInt32, isEnough))
}

// checkIdempotence finds a producer that is not idempotent, if that is the default of its library.
func (c client) checkIdempotence(p *scenario.Producer, base trial) {
	// Defaults do not conflict.
	defaults, _ := kafkaconfig.DecodeProducerConfig(p.Client,
		p.Client.WithVersionDefaults(c.Scope, p.ClientVersion, nil), nil)
	if p.Config.Idempotence || defaults.Idempotence {
		return
	}
	base.metric = metricname.RecordsDuplicatedProduced
	base.recordsPerSecond, base.describe = base.simulatedRate(),
		describeCount(metricname.RecordsDuplicatedProduced, "written twice")
	f := Finding{
		Severity:   Warning,
		Rule:       "idempotence",
		experiment: &experiment{incident: leaderCrashWithSlowFollower(), before: base},
	}
	f.DefaultEffect = "retries can duplicate records"
	f.symptoms = []string{metricname.RecordsDuplicatedProduced}
	if !c.IsModelled(idempotenceSetting) {
		f.statement = "no idempotence (" + c.String() + " does not support it), so retries can duplicate records"
		f.Fix = "Make the consumers tolerate duplicates, or use a library or release with an idempotent producer."
		c.add(f, idempotenceSetting)
		return
	}
	fixed := base
	fixed.producerSettings = withSetting(base.producerSettings, idempotenceSetting, "true")
	delete(fixed.producerSettings, inFlightSetting)
	f.statement = "idempotence disabled, so retries can duplicate and reorder records"
	f.changes = []change{c.change(idempotenceSetting, true)}
	companions := []string{c.toType("acks", "all"), "at most 5 requests in flight"}
	if c.Library.HasOwnNames() {
		f.statement = c.assignment(idempotenceSetting, false) + c.origin(idempotenceSetting) +
			", so retries can duplicate records"
		companions = companions[:1]
		required := []kafkaconfig.Setting{{Name: idempotenceSetting, Value: "true"}, {Name: "acks", Value: "all"}}
		if inFlight, isSet := kafkaconfig.FindSetting(p.Settings, inFlightSetting); isSet {
			required = append(required, inFlight)
		}
		for _, s := range c.RequiredCompanions(required, func(s kafkaconfig.Setting) bool {
			return s.Name == inFlightSetting
		}) {
			fixed.producerSettings[s.Name] = s.Value
			companions = append(companions, c.assignment(s.Name, s.Value))
			f.changes = append(f.changes, c.change(s.Name, s.Value))
		}
	}
	f.Fix = "Set " + c.toType(idempotenceSetting, true) + ", with " + format.List(companions) + "."
	f.experiment.after = fixed
	c.add(f, idempotenceSetting)
}

// SocketTimeoutRule is the rule for producers that stall for long while a broker is unresponsive.
const SocketTimeoutRule = "socket-timeout"

// checkSocketTimeout finds a librdkafka producer that waits long for an unresponsive broker.
func (c client) checkSocketTimeout(p *scenario.Producer, base trial) {
	const setting = "socket.timeout.ms"
	wait := p.Config.Librdkafka.SocketTimeout
	if wait < time.Minute {
		return
	}
	fixed := base
	advised := fmt.Sprint(kafkaconfig.AdvisedSocketTimeout.Milliseconds())
	outage := leaderCutOff()
	fixed.producerSettings = withSetting(base.producerSettings, setting, advised)
	if racks := c.in.cluster.Racks(); len(racks) >= safeReplicationFactor {
		outage = zoneLoss(racks[0])
	}
	c.add(Finding{
		Severity: Warning,
		Rule:     SocketTimeoutRule,
		Fix:      "Set " + c.toType(setting, advised) + ", and make the application handle a full queue.",
		statement: fmt.Sprintf(
			"a %.0f s timeout for an unresponsive broker, and sends fail at once if the queue fills up meanwhile",
			wait.Seconds(),
		),
		experiment:    &experiment{outage, base, fixed},
		changes:       []change{c.change(setting, advised)},
		DefaultEffect: c.ifDefault(setting, fmt.Sprintf("writes can stall for %.0f s", wait.Seconds())),
	}, setting)
}
