package parse

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A record larger than max.message.bytes causes a warning, and the setting that the warning
// suggests removes it. A record that fits after compression causes no warning.
func TestWarnsAboutRecordsAboveMaxMessageBytes(t *testing.T) {
	t.Parallel()
	const source = `scenario: large
duration: 10 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 2000000 B, client: java, config: {max.request.size: 4000000}}]
`
	oversized := mustParse(t, source)
	if len(oversized.UnsupportedBy(scenario.YearlyModel)) != 1 || len(oversized.UnsupportedBy(scenario.BatchModel)) > 0 {
		t.Errorf("only the yearly model must reject the records: %+v", oversized.Unsupported)
	}
	warnings := oversized.Warnings
	if len(warnings) != 1 || warnings[0].Line != 5 || !strings.Contains(warnings[0].Message, "to 2000061 or more") {
		t.Errorf("warnings %+v", warnings)
	}
	for _, fix := range []string{
		"topics.t.config.max.message.bytes=2000061", "cluster.config.message.max.bytes=2000061", "producers.p.config.compression.type=zstd",
	} {
		if s := mustParse(t, source, fix); len(s.Warnings)+len(s.Unsupported) > 0 {
			t.Errorf("with %s: %+v %+v", fix, s.Warnings, s.Unsupported)
		}
	}
	if warnings := mustParse(t, source, "producers.p.record_size=1 KiB", "producers.p.config.transactional.id=a").Warnings; len(warnings) != 1 || !strings.Contains(warnings[0].Message, "100 ms") {
		t.Errorf("of a transactional producer: %+v", warnings)
	}
}

// A cluster with too few brokers for __transaction_state causes a warning. Either the suggested
// replication factor or a third broker removes it.
func TestWarnsAboutTooFewBrokersForTransactionLog(t *testing.T) {
	t.Parallel()
	source := scenarioWithCluster("{brokers: 2}") + "producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB, config: {transactional.id: a}}]\n"
	const fix = "transaction.state.log.replication.factor"
	warned := func(sets ...string) bool {
		return slices.ContainsFunc(mustParse(t, source, sets...).Warnings, func(w scenario.Problem) bool { return strings.Contains(w.Message, "set "+fix+": 2 in") })
	}
	if !warned() || warned("cluster.config."+fix+"=2") || warned("cluster.brokers=3") {
		t.Errorf("warned of two brokers: %v, cured: %v, of three: %v", warned(), warned("cluster.config."+fix+"=2"), warned("cluster.brokers=3"))
	}
}

// The transaction timeout warning applies to both producers and exactly-once groups.
func TestWarnsAboutTransactionTimeout(t *testing.T) {
	t.Parallel()
	const source = `scenario: timeouts
duration: 10 s
cluster: {brokers: 3}
topics: [{name: t, partitions: 1, replication_factor: 3}, {name: out, partitions: 1, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KB, transactions: {every: 1 s}}, {name: g, transactions: {every: 1 s}}]
consumers: [{group: g, topics: [t], members: 1, processing: {time: 1 ms}, forward: out, delivery: exactly_once}]
`
	for _, x := range []struct{ set, want string }{
		{"producers.p.transactions.every=59 s", ""},
		{"producers.p.transactions.every=65 s", "abort some of its"},
		{"producers.p.transactions.every=90 s", "abort all of its"},
		{"producers.g.config.transaction.timeout.ms=500", "group g commits every 1 s"},
	} {
		warnings := mustParse(t, source, x.set).Warnings
		if x.want == "" && len(warnings) > 0 || x.want != "" && (len(warnings) != 1 || !strings.Contains(warnings[0].Message, x.want)) {
			t.Errorf("with %s: warnings %+v, want %q", x.set, warnings, x.want)
		}
	}
}
