package audit

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// checkGroupClients applies the rules for the client libraries of groups.
func (in *inspector) checkGroupClients() {
	for i := range in.Spec.Groups {
		g := &in.Spec.Groups[i]
		c := in.groupClient(g)
		base := in.newClientTrial("consumers."+g.Name, g.Topics[0], nil)
		base.recordsPerSecond = maxTrialRate / 4
		c.checkRecordFormat(g.OtherSettings)
		if g.SkipsRecordsByDefault() {
			c.addEarlyCommit(g, base)
		}
		if early, isKnown := in.EarlyCommits[c.owner]; isKnown && g.Commit == scenario.CommitBeforeProcessing {
			c.addCommitInCode(early, base)
		}
		if clientrules.OfConsumer(g.Client).HeartbeatsBetweenRecords {
			c.checkHeartbeats(g, base)
		}
	}
}

// withGroup returns the trial with one consumer of the client's library. keys are its other keys in YAML.
func (c client) withGroup(t trial, keys string) trial {
	t.group = fmt.Sprintf("{group: %s, topics: [%s], members: 1, %s, %s}",
		trialGroup, trialTopic, clientKeys(c.Library, c.Version), keys)
	return t
}

// addEarlyCommit reports a group whose library commits records before they are processed. There is no
// patch: without a change to the code, turning that off would stop all commits.
func (c client) addEarlyCommit(g *scenario.Group, base trial) {
	const storeSetting, batch = "enable.auto.offset.store", "processing: {time: 50 ms, batch: 500}"
	const consequence = ", so a crash can skip records"
	base.metric = metricname.RecordsLostSkipped
	base.describe = describeCount(metricname.RecordsLostSkipped, "skipped")
	f := Finding{Severity: Critical, Rule: "offset-store"}
	setting := "enable.auto.commit"
	failure := consumerCrashDuringBatch()
	f.symptoms = []string{metricname.RecordsLostSkipped}
	var before, after string
	switch {
	case c.IsModelled(storeSetting):
		setting = storeSetting
		before = batch + ", config: {" + storeSetting + ": true}"
		after = batch + ", config: {" + storeSetting + ": false}"
		f.statement = storeSetting + "=true" + consequence
		f.Fix = "Set " + c.toType(storeSetting, false) +
			", and store each offset after processing (store_offsets in Python, StoreOffset in .NET)."
		f.Evidence = "An application that takes one record per call, as with Consume() in .NET, " +
			"skips at most that record."
		if c.isDefault(setting) {
			f.statement = "librdkafka's automatic offset store" + consequence +
				c.unlessCode(" unless the code turns it off")
		}
	case c.Library.HasMaxPollRecords():
		before = "processing: 50 ms, config: {max.poll.records: 500}"
		after = before + ", commit: after_each_poll"
		f.statement = c.assignment(setting, true) + c.origin(setting) + consequence
		f.Fix = "Set " + c.assignment(setting, false) + ", and call commit() after processing."
		f.Evidence = "The automatic commits run in the background. An application that takes one record per call " +
			"skips at most that record."
	default: // No setting changes how kafka-go's Reader commits.
		before = fmt.Sprintf("processing: 7 s, config: {auto.commit.interval.ms: %d}",
			g.Config.AutoCommitInterval.Milliseconds())
		after = before + ", commit: after_each_poll"
		failure = consumerCrashDuringRecord()
		f.statement = "a " + c.String() + " Reader that commits before processing" + consequence +
			c.unlessCode(" unless the code uses FetchMessage")
		f.Fix = "Replace ReadMessage with FetchMessage, and call CommitMessages after processing."
	}
	f.experiment = &experiment{failure, c.withGroup(base, before), c.withGroup(base, after)}
	c.add(f, setting)
}

// addCommitInCode reports a group whose application commits records before it has processed them. The trial uses
// the Java client, because the cause does not depend on the library.
func (c client) addCommitInCode(early inventory.EarlyCommit, base trial) {
	base.metric = metricname.RecordsLostSkipped
	base.describe = describeCount(metricname.RecordsLostSkipped, "skipped")
	withCommit := func(mode string) trial {
		t := base
		t.group = fmt.Sprintf("{group: %s, topics: [%s], members: 1, processing: 50 ms, commit: %s}",
			trialGroup, trialTopic, mode)
		return t
	}
	c.in.addAt(Finding{
		Severity:  Critical,
		Rule:      "offset-store",
		noun:      "group",
		statement: early.Cause + ", so a crash can skip records",
		Fix:       early.Fix,
		symptoms:  []string{metricname.RecordsLostSkipped},
		experiment: &experiment{
			consumerCrashDuringBatch(), withCommit("before_processing"), withCommit("after_each_poll"),
		},
	}, c.name, early.Location)
}

// checkHeartbeats reports a group whose library sends no heartbeats during a record, unless its session
// is as long as the time that the Java client allows for a poll.
func (c client) checkHeartbeats(g *scenario.Group, base trial) {
	const setting, javaPollInterval = "session.timeout.ms", 5 * time.Minute
	session := g.Config.SessionTimeout
	slow := session * 3 / 2
	advised := min(2*session, c.in.cluster.Config.GroupMaxSessionTimeout)
	if session >= javaPollInterval {
		return
	}
	base = base.withLeadersEverywhere() // The fetch loop of a broker without partitions would keep sending heartbeats.
	base.metric, base.describe = metricname.Rebalances, func(set *result.Set) string {
		if highest(set, metricname.Rebalances) == 0 {
			return "the consumer stays in its group"
		}
		return "the consumer loses its session, and the group rebalances " +
			format.Count(int(highest(set, metricname.Rebalances)), "time")
	}
	withSession := func(d time.Duration) trial {
		return c.withGroup(base,
			fmt.Sprintf("processing: %d ms, config: {%s: %d}", slow.Milliseconds(), setting, d.Milliseconds()))
	}
	c.add(Finding{
		Severity: Warning, Rule: "heartbeats", symptoms: []string{metricname.Rebalances},
		DefaultEffect: c.ifDefault(setting, "a slow record causes a rebalance"),
		statement: c.assignment(setting, session.Milliseconds()) + c.origin(setting) +
			" and no heartbeats during a record, so a slower record causes a rebalance",
		Evidence: "This affects a consumer that fetches from every broker, and any consumer before version 2.",
		Fix: "Call heartbeat() in a slow handler, or raise " + c.OwnName(setting) +
			" above the longest processing time, here to " +
			format.RoundedSeconds(advised.Seconds()) + ".",
		experiment: &experiment{slowRecords(slow), withSession(session), withSession(advised)},
	}, setting)
}

// checkFollowerFetching finds groups for which follower fetching is only half set up.
func (in *inspector) checkFollowerFetching() {
	const setting, evidence = "client.rack", "Follower fetching needs both settings (KIP-392)."
	for i := range in.Spec.Groups {
		g := &in.Spec.Groups[i]
		c := in.groupClient(g)
		f := Finding{Severity: Info, Rule: "follower-fetching", noun: "group", Evidence: evidence}
		switch hasRack, hasSelector := in.settings["consumers."+g.Name+" "+setting].Value != "",
			in.cluster.Config.RackAwareSelector; {
		case g.IsShareGroup() || len(in.cluster.Racks()) < 2 || hasRack == hasSelector || in.Address != "":
			// A live cluster does not show client settings.
		case hasRack:
			f.statement = "a " + c.OwnName(setting) +
				", but the brokers have no replica.selector.class, so fetches still cross zones"
			f.Fix = "Set replica.selector.class to " + kafkaconfig.RackAwareReplicaSelector + " on the brokers."
			in.add(f, g.Name, in.cluster.OverridePath(), "replica.selector.class")
		case in.ClientLocations["consumers."+g.Name].File != "" && c.IsModelled(setting):
			f.statement = "no " + c.OwnName(setting) +
				", so fetches cross zones although the brokers have a replica.selector.class"
			f.Fix = "Set " + c.OwnName(setting) + " in each consumer to the broker.rack of its zone."
			in.add(f, g.Name, "consumers."+g.Name, setting)
		}
	}
}
