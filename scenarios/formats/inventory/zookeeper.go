package inventory

import (
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
)

// FindZooKeeper reports whether a cluster uses ZooKeeper, and where its files show that. Kafka 4 ignores
// what is left of a ZooKeeper configuration.
func (c *Cluster) FindZooKeeper() (at configfile.Location, found bool) {
	if strings.HasPrefix(configfile.WithDefaults(c.Version.Value), "4.") {
		return at, false
	}
	if connect, isSet := configfile.Find(c.Settings, "zookeeper.connect"); isSet {
		return connect.Location, true
	}
	return c.ZooKeeper.Location, c.ZooKeeper.Value != ""
}

// zooKeeperOfMSK returns an MSK version if it selects ZooKeeper. The 3.x versions with KRaft are named
// like 3.7.x.kraft.
func zooKeeperOfMSK(version Property) Property {
	v := version.Value
	if !strings.Contains(v, "kraft") && (strings.HasPrefix(v, "2.") || strings.HasPrefix(v, "3.")) {
		return version
	}
	return Property{}
}
