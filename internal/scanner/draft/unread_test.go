package draft

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

func TestReplicationFactorThatNoTopicHasIsUnread(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		"app.kafka.replication-factor=1":                                         true,
		"app.kafka.replication-factor=${COPIES:1}\nCOPIES=3":                     false,
		"%dev.app.kafka.replication-factor=1":                                    false,
		"loki.replication-factor=1":                                              false,
		"app.kafka.replication-factor=2":                                         true,
		"app.kafka.replication-factor=3":                                         false,
		"app.topics.orders.partitions=3\napp.topics.orders.replication-factor=1": false,
	} {
		b := &builder{found: inventory.Read([]inventory.File{{Path: "application.properties", Text: text}})}
		b.checkReplicationWasRead()
		if slices.ContainsFunc(b.Notes, func(n inventory.Note) bool { return n.AffectsDurability }) != want {
			t.Errorf("%q: got the notes %v, want unread %t", text, b.Notes, want)
		}
	}
}
