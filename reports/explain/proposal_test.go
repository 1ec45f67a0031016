package explain

import (
	"testing"

	"github.com/kafkasim/kafkasim/scenarios"
)

func TestRetentionFixDescriptionNamesAllChangedSettingsAndTopics(t *testing.T) {
	t.Parallel()
	spec, problems := scenarios.Parse("disk.yaml", []byte(`scenario: disk
duration: 3 h
cluster: {brokers: 3, hardware: {profile: m7g.xlarge, disk: 60 GB}}
topics: [{name: orders, partitions: 24, replication_factor: 3}, {name: clicks, partitions: 24, replication_factor: 3}, {name: idle, partitions: 1, replication_factor: 3}]
producers:
  - {name: shop, topic: orders, rate: 4 MB/s, record_size: 2 KB}
  - {name: web, topic: clicks, rate: 8 MB/s, record_size: 2 KB}
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	proposals := ProposeFixes(spec, MetricStall, ToResultFixes(estimateDiskUsage(spec, 0).suggestSmallerRetention()), AffectedResources{Topics: []string{"orders"}})
	const want = "lower retention.bytes to fit the disks, with a smaller segment.bytes, for topics clicks and orders"
	if got := proposals[0].MergedFix(); got.Setting != want {
		t.Errorf("the flags %v are described as %q, want %q", got.Overrides, got.Setting, want)
	}
}
