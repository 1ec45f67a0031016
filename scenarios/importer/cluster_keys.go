package importer

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// quorumSettingNames lists the Kafka settings about controllers and ZooKeeper that a scenario
// expresses as cluster keys.
var quorumSettingNames = []string{
	"process.roles",
	"controller.quorum.voters",
	"controller.quorum.bootstrap.servers",
	"zookeeper.connect",
	kafkaconfig.ZooKeeperSessionSetting,
}

// deriveClusterKeys converts a cluster's controller and ZooKeeper settings into scenario keys,
// unless the scenario already sets those keys.
func (r *Importer) deriveClusterKeys(cluster *node, name string) {
	config := cluster.Use("config")
	if cluster.Kind != mapNode || config == nil {
		return
	}
	defer config.Delete(quorumSettingNames...)
	if zookeeper := config.Use("zookeeper.connect"); zookeeper != nil {
		version := cluster.Use("kafka")
		r.convertZooKeeperToKRaft(cluster, name, zookeeper.Position, countCommaSeparatedItems(zookeeper),
			version != nil && version.Line < 0)
		return
	}
	controllers := cluster.Use("controllers")
	roles := config.Use("process.roles")
	voters := config.Use("controller.quorum.voters")
	servers := config.Use("controller.quorum.bootstrap.servers")
	serverCount := countCommaSeparatedItems(servers)
	session := config.Use(kafkaconfig.ZooKeeperSessionSetting)
	if session != nil && roles == nil && scenariotree.DeclaresKafka3(cluster) {
		// The setting states that a 3.x cluster uses ZooKeeper, so it needs no warning. Kafka 4 ignores it.
		r.useZooKeeper(config, name, session.Position)
	}
	if cmp.Or(roles, voters, servers) != nil {
		r.Cluster(name).UsesKRaft = true
	}
	switch {
	case controllers != nil && !controllers.HasText("0"):
	case roles != nil && strings.Contains(roles.Text, "broker") && strings.Contains(roles.Text, "controller"):
		scenariotree.SetDefault(cluster, "controllers", "0", roles.Position)
		if n := max(countCommaSeparatedItems(voters), serverCount); n > 3 {
			scenariotree.SetDefault(cluster, "voters", strconv.Itoa(n), roles.Position)
		}
	case controllers != nil:
	case voters != nil:
		scenariotree.SetDefault(cluster, "controllers", strconv.Itoa(countCommaSeparatedItems(voters)), voters.Position)
	case serverCount >= 3:
		scenariotree.SetDefault(cluster, "controllers", strconv.Itoa(serverCount), servers.Position)
	case servers != nil: // Only warn, because one DNS name may stand for any number of controllers.
		r.caveats.add(servers.Position,
			"controller.quorum.bootstrap.servers does not give the number of controllers, so 1 is simulated; "+
				"add the number next to config, such as `controllers: 3`")
	}
}

// useZooKeeper records that a cluster uses ZooKeeper, and gives its brokers the ZooKeeper session timeout
// unless config sets KRaft's. It reports whether it did the latter.
func (r *Importer) useZooKeeper(config *node, name string, pos position) (hasZooKeeperSession bool) {
	r.Cluster(name).UsesZooKeeper = true
	if config.Use(kafkaconfig.BrokerSessionSetting) != nil {
		return false
	}
	r.Cluster(name).HasZooKeeperSession = true
	scenariotree.SetDefault(config, kafkaconfig.BrokerSessionSetting, r.zooKeeperSession(config), pos)
	return true
}

// zooKeeperSession returns the ZooKeeper session timeout in a cluster's config, or the default if it is
// missing or invalid.
func (r *Importer) zooKeeperSession(config *node) (millis string) {
	if n := config.Use(kafkaconfig.ZooKeeperSessionSetting); n != nil {
		if v, err := strconv.ParseInt(strings.TrimSpace(n.Text), 10, 32); err == nil && v > 0 {
			return n.Text
		}
		r.AddCaveat(
			n.Position,
			"%s=%s is invalid, so %s is simulated. The value must be a positive whole number",
			kafkaconfig.ZooKeeperSessionSetting,
			scenariotree.FormatSettingValue(n.Text),
			kafkaconfig.DefaultZooKeeperSessionMillis,
		)
	}
	return kafkaconfig.DefaultZooKeeperSessionMillis
}

// countCommaSeparatedItems returns the number of items in a comma-separated setting, or 0 if n is nil.
func countCommaSeparatedItems(n *node) int {
	if n == nil {
		return 0
	}
	return len(strings.FieldsFunc(n.Text, func(c rune) bool { return c == ',' || c == ' ' }))
}

// convertZooKeeperToKRaft turns a ZooKeeper-based cluster into the closest KRaft cluster: one
// controller per ZooKeeper server, and the ZooKeeper session timeout as the broker session timeout. The
// version defaults to the last one that supports ZooKeeper. If isUpgrade is set, a 4.x version stands for an
// upgrade of the cluster. That includes the migration to KRaft, so only the number of servers is kept.
func (r *Importer) convertZooKeeperToKRaft(cluster *node, name string, pos position, servers int, isUpgrade bool) {
	config := getOrAddMap(cluster, "config", pos)
	scenariotree.SetDefault(cluster, "kafka", scenario.V39.String(), pos)
	scenariotree.SetDefault(
		cluster,
		"controllers",
		strconv.Itoa(min(max(1, servers), scenariotree.MaxControllers)),
		pos,
	)
	if isUpgrade && !scenariotree.DeclaresKafka3(cluster) {
		return
	}
	text := "this ZooKeeper cluster is simulated as a KRaft cluster with dedicated controllers, " +
		"so a dead broker is detected after " +
		"broker.session.timeout.ms (%s ms) instead of zookeeper.session.timeout.ms"
	if r.useZooKeeper(config, name, pos) && scenariotree.DeclaresKafka3(cluster) {
		text = "this ZooKeeper cluster is simulated with dedicated KRaft controllers, " +
			"which detect a dead broker after zookeeper.session.timeout.ms (%s ms)"
	}
	r.caveats.add(pos, fmt.Sprintf(text, config.Use(kafkaconfig.BrokerSessionSetting).Text))
}
