package audit

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// checkOffsetStores finds librdkafka groups that commit records before they are processed. There
// is no patch: without a change to the code, the new value would stop all commits.
func (in *inspector) checkOffsetStores() {
	const setting = "enable.auto.offset.store"
	const group = "{group: g, topics: [t], members: 1, client: librdkafka, processing: {time: 50 ms, batch: 500}, config: {" + setting + ": %t}}"
	for i := range in.Spec.Groups {
		g := &in.Spec.Groups[i]
		if !g.StoresOffsetsBeforeProcessing() {
			continue
		}
		owner, base := "consumers."+g.Name, in.newTrial(g.Topics[0], nil)
		base.recordsPerSecond, base.describe = maxTrialRate/4, describeCount(metricname.RecordsLostSkipped, "skipped")
		fixed := base
		base.group, fixed.group = fmt.Sprintf(group, true), fmt.Sprintf(group, false)
		f := Finding{
			Severity: Critical, Rule: "offset-store", noun: "group", statement: setting + "=true, so a crash can skip records",
			Fix:        "Set " + setting + "=false, and store each offset after processing (store_offsets in Python, StoreOffset in .NET).",
			Evidence:   "An application that takes one record per call, as with Consume() in .NET, skips at most that record.",
			experiment: &experiment{consumerCrashDuringBatch(), base, fixed},
		}
		if in.settings[owner+" "+setting].DefaultSource != "" {
			f.statement = "librdkafka's automatic offset store, so a crash can skip records unless the code turns it off"
		}
		in.add(f, g.Name, owner, setting)
	}
}

// newLibrdkafkaChange returns the edit that sets a value. A missing setting is added only next to an
// anchor in librdkafka's or .NET's spelling, because an application with names of its own would not
// read it.
func (in *inspector) newLibrdkafkaChange(owner, setting, value string) []change {
	const anchor = "acks"
	at := in.locationOf(owner, anchor)
	return []change{{
		owner: owner, name: setting, value: value, at: in.locationOf(owner, setting),
		anchors:       []configfile.Property{{Name: anchor, Location: at}, {Name: dotNetName(anchor), Location: at}},
		namesByAnchor: map[string]string{anchor: setting, dotNetName(anchor): dotNetName(setting)},
	}}
}

// dotNetName converts a name such as group.id to GroupId.
func dotNetName(setting string) string {
	words := strings.Split(setting, ".")
	for i := range words {
		words[i] = format.Capitalize(words[i])
	}
	return strings.Join(words, "")
}

// acksAllFix returns the fix for a producer with acks=0 or acks=1.
func acksAllFix(p *scenario.Producer) string {
	if p.Config.Librdkafka.SocketTimeout >= time.Minute {
		return "Set acks=all. Records then wait for failed followers too, so also lower socket.timeout.ms, or more sends fail in an outage."
	}
	return "Set acks=all."
}

// checkLibrdkafkaProducer finds the defaults in which librdkafka is less safe than the Java client.
// It tests them with acks=all, so that fixing acks uncovers no further findings.
func (in *inspector) checkLibrdkafkaProducer(p *scenario.Producer) {
	const idempotence, timeout = "enable.idempotence", "socket.timeout.ms"
	owner, base := "producers."+p.Name, in.newTrial(p.Topic, p)
	if p.Client != scenario.Librdkafka || p.Config.Retries == 0 || base.replicas < safeReplicationFactor || base.minISR >= base.replicas {
		return // Other rules report the more serious problems first.
	}
	base.producerSettings["acks"] = "all"
	if !p.Config.Idempotence {
		before := base
		before.recordsPerSecond, before.describe = base.simulatedRate(), describeCount(metricname.RecordsDuplicatedProduced, "written twice")
		fixed := before
		fixed.producerSettings = withSetting(base.producerSettings, idempotence, "true")
		delete(fixed.producerSettings, "max.in.flight.requests.per.connection")
		in.add(Finding{
			Severity: Warning, Rule: "idempotence", noun: "producer", statement: "idempotence disabled, so retries can duplicate and reorder records",
			Fix: "Set enable.idempotence=true, with acks=all and at most 5 requests in flight.", changes: in.newLibrdkafkaChange(owner, idempotence, "true"),
			experiment: &experiment{leaderCrashWithSlowFollower(), before, fixed},
		}, p.Name, owner, idempotence)
	}
	if wait := p.Config.Librdkafka.SocketTimeout; wait >= time.Minute {
		fixed, advised, outage := base, fmt.Sprint(kafkaconfig.AdvisedSocketTimeout.Milliseconds()), leaderCutOff()
		fixed.producerSettings = withSetting(base.producerSettings, timeout, advised)
		if racks := in.cluster.Racks(); len(racks) >= safeReplicationFactor {
			outage = zoneLoss(racks[0])
		}
		in.add(Finding{
			Severity: Warning, Rule: "socket-timeout", noun: "producer", Fix: "Set socket.timeout.ms=" + advised + ", and make the application handle a full queue.",
			statement:  fmt.Sprintf("a %.0f s timeout for an unresponsive broker, and sends fail at once if the queue fills up meanwhile", wait.Seconds()),
			experiment: &experiment{outage, base, fixed}, changes: in.newLibrdkafkaChange(owner, timeout, advised),
		}, p.Name, owner, timeout)
	}
}

// describeCount returns a function that describes the highest count of a metric in any run.
func describeCount(metric, participle string) func(*result.Set) string {
	return func(set *result.Set) string {
		switch n := highest(set, metric); {
		case n == 0:
			return "no record is " + participle
		case n < 1.5:
			return "1 record is " + participle
		default:
			return fmt.Sprintf("up to %.0f records are %s", n, participle)
		}
	}
}
