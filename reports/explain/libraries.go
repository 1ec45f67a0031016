package explain

import (
	"cmp"
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// This file has the rules and clauses that depend on how a client library behaves, according to package clientrules.

func (s situation) producerRules() clientrules.Producer {
	return clientrules.ProducerOf(s.producer.Client)
}

func (s situation) consumerRules() clientrules.ConsumerRules {
	return clientrules.OfConsumer(s.group.Client)
}

// forClients returns the variants of some rules that apply to the situation's libraries, with their names for the
// settings.
func (s situation) forClients(rules ...rule) (all []rule) {
	for _, r := range rules {
		all = append(all, rule(s.producer.Vocabulary().Fill(s.group.Vocabulary().Fill(string(s.variantOf(r))))))
	}
	return all
}

func (s situation) variantOf(r rule) rule {
	p := s.producerRules()
	c := s.consumerRules()
	switch {
	case r == fencingRule && s.cluster().HasZooKeeperSession:
		return zooKeeperSessionRule
	case r == metadataRule && p.OnlyOnTimer && !s.isConsumerSide():
		return metadataTimerRule
	case r == retryRule && p.ConnectUsesRetry && !s.producer.Vocabulary().Lacks("retries"):
		return connectRetryRule
	case r == retryRule && p.Expiry == clientrules.ExpireAfterFailure:
		return timedRetryRule
	case r == bufferRule && s.producer.Client.HasOwnNames(): // bufferRule names the other libraries and their settings.
		return blockingSendRule
	case r == pollIntervalRule && c.HeartbeatsBetweenRecords:
		return heartbeatBetweenRecordsRule
	case r == pollIntervalRule && s.group.Vocabulary().Lacks("max.poll.interval.ms"):
		return noPollIntervalRule
	case r == offsetStoreRule && s.group.Config.Library.AutoOffsetStore:
		return backgroundCommitRule
	}
	return r
}

// hasExhaustedRetries reports whether the described records failed because their producer retries only briefly. The
// longest wait is then shorter than the outage, and may even be that of a healthy write.
func (s situation) hasExhaustedRetries() bool {
	return s.way.Way == way.RetriesExhausted && clientrules.GivesUpEarly(s.producer)
}

// describeExhaustedRetries names the producer's limit on retries. For a library whose backoff is in the table of
// rules, it adds how long the retries wait in all.
func (s situation) describeExhaustedRetries() string {
	c := &s.producer.Config
	rules := s.producerRules()
	retries := min(c.Retries, math.MaxInt32)
	if rules.Steps != clientrules.CommonSteps { // Only those steps follow rules.Backoff.
		return s.client() + " used up its " + s.producerSetting("retries", format.Int(retries))
	}
	limit := s.producer.Vocabulary().Cite("retries=" + format.Decimal(float64(retries)))
	if retries == 0 {
		set, _ := kafkaconfig.FindSetting(s.producer.Settings, "retries")
		return s.client() + " does not retry a failed request, because of " + limit +
			textIf(set.DefaultSource != "", " (the default of "+set.DefaultSource+")")
	}
	return s.client() + " used up its retries (" + limit + "), whose backoffs add up to " +
		format.RoundedSeconds(rules.Backoff.Total(retries, c.RetryBackoff, c.RetryBackoffMax))
}

func (s situation) describeLeaderlessFailure() string {
	c := &s.producer.Config
	rules := s.producerRules()
	if rules.Leaderless != clientrules.FailAfterLookups {
		return s.client() + " does not wait for a leader, and failed the records of a partition that had none"
	}
	return s.client() + " failed the records of a partition without a leader, because " +
		s.producerSetting(kafkaconfig.LookupRetriesSetting, format.Int(c.Library.MetadataRetries)) +
		" limits its search to " +
		format.RoundedSeconds(rules.Backoff.Total(c.Library.MetadataRetries, c.Library.MetadataBackoff,
			c.RetryBackoffMax))
}

// describeResend describes a retry to the same leader by a producer without idempotence.
func (s situation) describeResend() string {
	c := &s.producer.Config
	v := s.producer.Vocabulary()
	retried := " and, without " + v.Cite("enable.idempotence") + ", retried a batch that the leader had already written"
	if c.Acks != scenario.AcksAll || c.Library.ResponseTimeout == 0 ||
		c.RequestTimeout >= s.cluster().Config.SessionTimeout {
		return s.client() + " got no response" + retried
	}
	const name = "request.timeout.ms"
	limit := "half of " + s.producerSetting(name, duration(c.Library.ResponseTimeout))
	if v.IsModelled(name) { // The broker's limit has a setting of its own.
		own, _ := v.Library.ToOwnSetting(v.Scope, name, "")
		limit = setting(own, duration(c.RequestTimeout))
	}
	return s.client() + " got a timeout or no response" + retried + ". A leader waits for its followers for only " +
		limit +
		", but a failed one stays in the ISR for " + s.brokerSessionTimeout()
}

// batchLimit formats the setting that limits the producer's batches.
func (s situation) batchLimit() string {
	switch c := &s.producer.Config; {
	case c.Library.BatchRecords > 0:
		return s.producerSetting(kafkaconfig.BatchRecordsSetting, format.Count(c.Library.BatchRecords, "record"))
	case s.producerRules().GrowsOneBatch:
		return s.producerSetting("max.request.size", size(c.MaxRequestSize))
	}
	return s.producerSetting("batch.size", size(s.producer.Config.BatchSize))
}

func (s situation) describeEarlyCommit() string {
	if s.group.SkipsRecordsByDefault() {
		return s.groupName() + " leaves its commits to " + s.group.Client.Name() +
			", which commits each record before the " +
			"application gets it, and a consumer stopped or lost its coordinator in between"
	}
	return s.groupName() + " commits offsets before it processes the records, and a consumer stopped in between"
}

func (s situation) describeBackgroundCommit() string {
	const stopped = "still processing, and a consumer stopped before it had finished them"
	if c := &s.group.Config; c.Library.AutoOffsetStore {
		return s.groupName() + " commits in the background every " +
			s.consumerSetting("auto.commit.interval.ms", duration(c.AutoCommitInterval)) +
			", including records that it is " + stopped
	}
	return "with enable.auto.offset.store=true, " + s.groupName() + " commits records that it is " + stopped
}

func (s situation) sessionTimeout() string {
	g := s.group
	session := cmp.Or(g.WorkerSession, g.Config.SessionTimeout)
	return s.consumerSetting("session.timeout.ms", duration(session)) +
		textIf(g.SessionTimeout() > session,
			" plus "+setting("scheduled.rebalance.max.delay.ms", duration(g.Config.TaskDelay)))
}

func (s situation) describeExpiredSession() string {
	if s.consumerRules().HeartbeatsBetweenRecords {
		return "a consumer of " + s.group.Name + " missed its heartbeats for " + s.sessionTimeout() + ", and " +
			s.resumesAtCommit() +
			". Its library does not send heartbeats while it waits for a slow record"
	}
	return "a consumer of " + s.group.Name + " did not reach its coordinator for " + s.sessionTimeout() + ", and " +
		s.resumesAtCommit()
}
