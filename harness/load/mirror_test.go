package load

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

const mirrorScenario = `scenario: test
duration: 10 s
clusters: {east: {brokers: 1, config: {offsets.topic.replication.factor: 1}}, west: {brokers: 4}}
links: [{between: [east, west], rtt: 60 ms}]
topics:
  - {name: pay.v1, cluster: east, partitions: 2, replication_factor: 1}
  - {name: COPY, cluster: west, partitions: 2, replication_factor: 1}
producers: [{name: shop, topic: pay.v1, cluster: east, rate: 10/s, record_size: 100 B}]
consumers:
  - group: mirror
    cluster: east
    topics: [pay.v1]
    framework: connect
    members: WORKERS
    processing: 1 ms
    config: {offset.flush.interval.ms: 5000, session.timeout.ms: 12000, max.poll.records: 200}
    forward: {topic: COPY, cluster: west}
`

// TestMirrorWorkerProperties records the properties with which MirrorMaker 2 starts. It ignores
// unknown ones silently, so check a change to the golden files on real Kafka.
func TestMirrorWorkerProperties(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, output, workers string
		syncedGroups          []string
	}{
		{"mirror-one-worker", "pay.v1", "1", nil},
		{"mirror-checkpoints", "east.pay.v1", "2", []string{"ledger-1", "audit.log-1"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			source := strings.NewReplacer("COPY", c.output, "WORKERS", c.workers).Replace(mirrorScenario)
			spec, problems := parse.Scenario("test.yaml", []byte(source), parse.Options{})
			if len(problems) > 0 {
				t.Fatal(problems)
			}
			process := ClientProcessConfig{
				Spec: spec, Role: journal.RoleConsumer, Member: 1, GroupID: "mirror-1", Seeds: []string{"east-1:9096"},
				Journal: filepath.Join(t.TempDir(), "journal"),
				Mirror: &MirrorConfig{
					TargetSeeds:        []string{"west-1:9096", "west-2:9096"},
					SyncedGroupIDs:     c.syncedGroups,
					CheckpointInterval: 2 * time.Second,
				},
			}
			config, err := process.newContainerClientConfig()
			if err != nil {
				t.Fatal(err)
			}
			var text strings.Builder
			fmt.Fprintf(&text, "# %+v\n", *config.Mirror)
			for _, name := range slices.Sorted(maps.Keys(config.PropertiesPerClient[0])) {
				fmt.Fprintf(&text, "%s=%s\n", name, config.PropertiesPerClient[0][name])
			}
			golden.File(t, filepath.Join("testdata", c.name+".txt"), text.String())
		})
	}
}
