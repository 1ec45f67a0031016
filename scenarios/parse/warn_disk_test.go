package parse

import (
	"strings"
	"testing"
)

func TestWarnsAboutSlowDiskOnSharedDisk(t *testing.T) {
	t.Parallel()
	const source = "scenario: x\nduration: 3 min\ncluster: {brokers: 4, hardware: %}\ntopics: [{name: t, partitions: 1, replication_factor: 3}]\n" +
		"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\nfaults: [{at: 90 s, kind: slow_disk, target: broker 4, factor: 9}]\n"
	for hardware, warns := range map[string]bool{"container": true, "{profile: container, disk_shared: false}": false, "m7g.xlarge": false} {
		caveats := mustParse(t, strings.Replace(source, "%", hardware, 1)).AmbiguityWarnings()
		if len(caveats) > 0 != warns || warns && !strings.Contains(caveats[0], "affects 4 brokers") {
			t.Errorf("%s: %q", hardware, caveats)
		}
	}
}
