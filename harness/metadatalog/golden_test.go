package metadatalog_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// TestDecodeCapturedLogMatchesGolden decodes a metadata log captured from Kafka 4.3.1, with one
// controller, three brokers and a topic of 6 partitions, in which broker 1 was killed and
// restarted. The changes to the topic and the brokers are compared with a golden file, which
// GOLDEN=update rewrites.
func TestDecodeCapturedLogMatchesGolden(t *testing.T) {
	t.Parallel()
	path := filepath.Join("testdata", "leader-kill-4.3.1")
	raw, err := os.ReadFile(path + ".log")
	if err != nil {
		t.Fatal(err)
	}
	h := mustDecode(t, raw)
	var text strings.Builder
	for i := range h.Changes {
		c := &h.Changes[i]
		if c.Topic != "" && c.Topic != "events" {
			continue
		}
		fmt.Fprintf(&text, "%s %3d %s%s\n", c.At.UTC().Format("15:04:05.000"), c.Offset, c.Kind, describeChange(c))
	}
	golden.File(t, path+".txt", text.String())
}

// describeChange formats the fields of a change for the golden file.
func describeChange(c *metadatalog.MetadataChange) string {
	switch c.Kind {
	case metadatalog.TopicCreated, metadatalog.TopicRemoved:
		return " " + c.Topic
	case metadatalog.PartitionRegistered, metadatalog.PartitionChanged:
		elected, unclean := c.IsElection()
		return fmt.Sprintf(
			" %s-%d: leader %d (epoch %d, %d) of %v, ISR %v, ELR %v, recovering %v, elected %v, unclean %v",
			c.Topic, c.Partition,
			c.Leader, c.LeaderEpoch, c.PartitionEpoch, c.Replicas, c.ISR, c.ELR, c.IsLeaderRecovering, elected, unclean,
		)
	case metadatalog.FeatureLevelSet:
		return fmt.Sprintf(" %s %d", c.Feature, c.FeatureLevel)
	case metadatalog.BrokerRegistered, metadatalog.BrokerUnregistered, metadatalog.BrokerFenced,
		metadatalog.BrokerUnfenced, metadatalog.BrokerInControlledShutdown,
		metadatalog.ControllerElected:
		return fmt.Sprintf(" %d (epoch %d)", c.NodeID, c.BrokerEpoch)
	}
	return ""
}
