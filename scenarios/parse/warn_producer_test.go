package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A record larger than max.message.bytes causes a warning, and the setting that the warning
// suggests removes it. A record that fits after compression causes no warning.
func TestWarnsAboutRecordsAboveMaxMessageBytes(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const source = `scenario: large
duration: 10 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 2000000 B, client: java, config: {max.request.size: 4000000}}]
`
	oversized := mustParse(t, source)
	if len(oversized.UnsupportedBy(scenario.YearlyModel)) != 1 ||
		len(oversized.UnsupportedBy(scenario.BatchModel)) > 0 {
		t.Errorf("only the yearly model must reject the records: %+v", oversized.Unsupported)
	}
	warnings := oversized.Warnings
	checkWarning(t, messages, "a large record", warnings, "record_too_large")
	if len(warnings) != 1 || warnings[0].Line != 5 || !strings.Contains(warnings[0].Message, "2000061") {
		t.Errorf("warnings %+v", warnings)
	}
	for _, fix := range []string{
		"topics.t.config.max.message.bytes=2000061",
		"cluster.config.message.max.bytes=2000061",
		"producers.p.config.compression.type=zstd",
	} {
		if s := mustParse(t, source, fix); len(s.Warnings)+len(s.Unsupported) > 0 {
			t.Errorf("with %s: %+v %+v", fix, s.Warnings, s.Unsupported)
		}
	}
	warnings = mustParse(t, source, "producers.p.record_size=1 KiB", "producers.p.config.transactional.id=a").Warnings
	checkSingleWarning(t, messages, "a transactional producer", warnings, "transaction_interval_assumed")
}

// A cluster with too few brokers for __transaction_state causes a warning. Either the suggested
// replication factor or a third broker removes it.
func TestWarnsAboutTooFewBrokersForTransactionLog(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	source := scenarioWithCluster("{brokers: 2}") +
		"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB, config: {transactional.id: a}}]\n"
	const fix = "transaction.state.log.replication.factor"
	const kind = "transaction_topic_unavailable"
	checkWarning(t, messages, "two brokers", mustParse(t, source).Warnings, kind)
	warned := func(sets ...string) bool { return hasWarningOfKind(mustParse(t, source, sets...), kind) }
	if !warned() || warned("cluster.config."+fix+"=2") || warned("cluster.brokers=3") {
		t.Errorf("warned of two brokers: %v, cured: %v, of three: %v",
			warned(), warned("cluster.config."+fix+"=2"), warned("cluster.brokers=3"))
	}
}

// The transaction timeout warning applies to both producers and exactly-once groups.
func TestWarnsAboutTransactionTimeout(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const source = `scenario: timeouts
duration: 10 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}, {name: out, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB, transactions: {every: 1 s}}, {name: g, transactions: {every: 1 s}}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}, forward: out, delivery: exactly_once}]
`
	for _, x := range []struct {
		set  string
		want diag.Kind
	}{
		{"producers.p.transactions.every=59 s", ""},
		{"producers.p.transactions.every=65 s", "transaction_too_long"},
		{"producers.p.transactions.every=90 s", "transaction_too_long"},
		{"producers.g.config.transaction.timeout.ms=500", "transaction_too_long"},
	} {
		checkSingleWarning(t, messages, x.set, mustParse(t, source, x.set).Warnings, x.want)
	}
}

func TestWarnsThatAPartitionerIsApplicationCode(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, `scenario: test
duration: 10 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB, partitioner: avoid_unavailable}]
`)
	checkWarning(t, golden.NewMessages(t), "avoid_unavailable", spec.Warnings, "custom_partitioner")
}
