package parse

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestWarnsAboutSlowDiskOnSharedDisk(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const source = "scenario: x\nduration: 3 min\ncluster: {brokers: 4, hardware: %}\ntopics: [{name: t, " +
		"partitions: 1, replication_factor: 3}]\n" +
		"producers: [{name: p, topic: t, rate: 1/s, record_size: 1 KiB}]\nfaults: [{at: 90 s, kind: slow_disk, " +
		"target: broker 4, factor: 9}]\n"
	for hardware, want := range map[string]diag.Kind{
		"container": "shared_disk", "{profile: container, disk_shared: false}": "", "m7g.xlarge": "",
	} {
		checkWarning(t, messages, hardware, caveatsOf(mustParse(t, strings.Replace(source, "%", hardware, 1))), want)
	}
}
