package measure

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios"
)

func TestCloudScenariosAreRejectedWithACorrection(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	compaction, _ := scenarios.ByName("cloud-compaction")
	for _, c := range []struct{ from, to string }{
		{"acks: all", "acks: 0, enable.idempotence: false"},
		{"acks: all", "acks: all, transactional.id: orders"},
		{"rate: 200/s", "arrivals: after_ack"},
		{"acks: all", "acks: all, send.buffer.bytes: 65536"},
	} {
		checkUnsupported(t, messages, c.to, strings.Replace(string(compaction.Source), c.from, c.to, 1))
	}
	tiered, _ := scenarios.ByName("cloud-tiered-storage")
	spec := mustParseScenario(t, string(tiered.Source))
	if err := Check(spec); err != nil {
		t.Error(err)
	}
	if err := checkImage(spec, &image.Image{Name: "apache/kafka"}); err == nil {
		t.Error("an image without the plugin was accepted")
	}
}
