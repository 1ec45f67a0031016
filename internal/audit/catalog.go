package audit

import "slices"

// A Rule describes one kind of finding.
type Rule struct{ ID, Summary string }

// RulesPage is the page of the manual that has a section for each rule.
const RulesPage = "docs/audit-rules.md"

// RulesURL is the address of RulesPage.
const RulesURL = "https://github.com/kafkasim/kafkasim/blob/main/" + RulesPage

// HelpURL returns the address of a rule's section in the manual.
func HelpURL(rule string) string { return RulesURL + "#" + rule }

// Rules lists all rules. Users' files refer to their IDs, which must not change.
var Rules = []Rule{
	{"acks", "A producer does not wait for the in-sync replicas"},
	{ClientVersionRule, "A client library is too old for the cluster"},
	{"single-broker", "The cluster has only one broker"},
	{"too-few-brokers", "A topic needs more brokers than the cluster has"},
	{"single-replica", "A topic has only one replica"},
	{"no-spare-replica", "Writes to a topic need all of its replicas"},
	{"zone", "Writes to a topic stop when one zone is down"},
	{"quorum", "One failure breaks the controller quorum"},
	{"ephemeral-storage", "The brokers have no persistent storage"},
	{"simulated-loss", "An ordinary failure loses acknowledged records"},
	{"offset-store", "A consumer commits records before it has processed them"},
	{"ineffective-setting", "A setting has no effect"},
	{"idempotence", "A producer's retries can duplicate records"},
	{"heartbeats", "A slow record ends a consumer's session"},
	{"min-isr", "Only the leader needs to have an acknowledged record"},
	{"unclean-election", "A replica that lacks records can become leader"},
	{"rack-awareness", "The brokers have no broker.rack"},
	{"offsets-topic", "Committed offsets have only one replica"},
	{"retries", "A producer gives up before a new leader is elected"},
	{"object-store-outage", "The disks fill up while the object store is down"},
	{DiskSpaceRule, "The disks fill up without any failure"},
	{"cleaner-off", "The log cleaner is off"},
	{SocketTimeoutRule, "A producer waits long for an unresponsive broker"},
	{"ignored-retention", "A compacted topic ignores its retention"},
	{"idle-consumers", "A group has more consumers than partitions"},
	{"local-retention", "A tiered topic keeps its whole log on the brokers"},
	{"follower-fetching", "Fetching from followers is only partly configured"},
}

func isRule(id string) bool {
	return slices.ContainsFunc(Rules, func(r Rule) bool { return r.ID == id })
}
