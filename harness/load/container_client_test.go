package load

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// TestJavaClientConfigContainsScenarioSettings checks that the scenario's Kafka settings reach the
// Java client unchanged, together with derived settings such as bootstrap.servers and group.id.
func TestJavaClientConfigContainsScenarioSettings(t *testing.T) {
	t.Parallel()
	spec := specWithClients(t, `producers:
  - {name: playback, topic: events, instances: 2, rate: 400/s, record_size: 300 B, keys: {count: 9}, config: {acks: 1, linger.ms: 20}}
  - {name: ledger, topic: events, instances: 2, rate: 4/s, record_size: 300 B, transactions: {every: 1 s}}
consumers:
  - {group: defaults, topics: [events], members: 1, processing: {time: 1 ms}}
  - {group: careful, topics: [events], members: 2, protocol: cooperative, commit: after_each_poll, processing: {time: 1 ms}, config: {group.instance.id: reader}}
  - {group: spread, topics: [events], members: 1, processing: {time: 1 ms}, config: {partition.assignment.strategy: roundrobin}}
  - {group: billing, topics: [events], members: 1, forward: copies, delivery: exactly_once, processing: {time: 1 ms}}
  - {group: hasty, topics: [events], members: 1, delivery: at_most_once, processing: {time: 1 ms}}
`)
	at := time.Unix(1_700_000_000, 0)
	read := func(role string, index int) (p containerClientConfig) {
		path := filepath.Join(t.TempDir(), "plan")
		plan := ClientProcessConfig{
			Spec:    spec,
			Role:    role,
			Index:   index,
			Member:  1,
			Seeds:   []string{"10.0.0.1:9096"},
			Zero:    at,
			Journal: path + ".journal",
		}
		if err := plan.writeFile(path); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(path)
		if err == nil {
			err = json.Unmarshal(text, &p)
		}
		if err != nil {
			t.Fatal(err)
		}
		if f, err := journal.Read(plan.Journal); err != nil || f.Header.Role != role ||
			f.Header.ClientSettings["bootstrap.servers"] != "10.0.0.1:9096" {
			t.Errorf("the journal begins with %+v, %v", f.Header, err)
		}
		return p
	}
	producer := read(journal.RoleProducer, 0)
	if diff := cmp.Diff(map[string]string{
		"acks":                "1",
		"linger.ms":           "20",
		"bootstrap.servers":   "10.0.0.1:9096",
		"client.id":           "producer-playback-1",
		"enable.metrics.push": "false",
	}, producer.PropertiesPerClient[1]); diff != "" {
		t.Error(diff)
	}
	offered := ScheduledSendTimes(spec, 0, 0)
	const bytesPerRecord = 64
	for i := range offered {
		schedule, err := os.ReadFile(producer.SchedulePaths[i])
		if want := bytesPerRecord * len(offered[i]); err != nil || len(schedule) != want || want == 0 {
			t.Errorf("instance %d has %d bytes of records, want %d: %v", i, len(schedule), want, err)
		}
	}
	for index, want := range []map[string]string{
		{"group.id": "defaults", "enable.auto.commit": "true"},
		{
			"group.id":            "careful",
			"enable.auto.commit":  "false",
			"group.instance.id":   "reader-1",
			assignmentStrategyKey: assignorPackage + "CooperativeStickyAssignor",
		},
		{
			"group.id":            "spread",
			"enable.auto.commit":  "true",
			assignmentStrategyKey: assignorPackage + "RoundRobinAssignor",
		},
	} {
		member := read(journal.RoleConsumer, index)
		for _, name := range []string{"bootstrap.servers", "client.id", "enable.metrics.push"} {
			delete(member.PropertiesPerClient[0], name)
		}
		if diff := cmp.Diff(want, member.PropertiesPerClient[0]); diff != "" {
			t.Error(diff)
		}
	}
	if p := read(journal.RoleProducer, 1); p.TransactionInterval != time.Second ||
		p.PropertiesPerClient[1]["transactional.id"] != "ledger-1" || producer.TransactionInterval != 0 {
		t.Errorf("a producer commits every %s, with %v", p.TransactionInterval, p.PropertiesPerClient)
	}
	if m := read(journal.RoleConsumer, 4); !m.WaitsForCommit || m.CommitMode != "before" {
		t.Errorf("a group that processes at most once commits %q, and waits: %v", m.CommitMode, m.WaitsForCommit)
	}
	c := read(journal.RoleConsumer, 3).Forwarding
	if c == nil || c.ProducerProperties["transactional.id"] != "billing-1" || c.OutputTopic != "copies" ||
		c.TransactionInterval != 100*time.Millisecond {
		t.Errorf("a group that copies exactly once is told to do so by %+v", c)
	}
}
