package parse

import (
	"fmt"
	"strconv"
	"strings"
)

// quorumSettingNames returns the Kafka settings about controllers and ZooKeeper that a scenario
// expresses as cluster keys.
func quorumSettingNames() []string {
	return []string{"process.roles", "controller.quorum.voters", "controller.quorum.bootstrap.servers", "zookeeper.connect", "zookeeper.session.timeout.ms"}
}

// deriveClusterKeys converts a cluster's controller and ZooKeeper settings into scenario keys,
// unless the scenario already sets those keys.
func (r *parser) deriveClusterKeys(cluster *node) {
	config := cluster.get("config")
	if cluster.kind != mapNode || config == nil {
		return
	}
	defer config.deleteKeys(quorumSettingNames()...)
	if zookeeper := config.get("zookeeper.connect"); zookeeper != nil {
		r.convertZooKeeperToKRaft(cluster, zookeeper.pos, countCommaSeparatedItems(zookeeper))
		return
	}
	controllers := cluster.get("controllers")
	roles, voters, servers := config.get("process.roles"), config.get("controller.quorum.voters"), config.get("controller.quorum.bootstrap.servers")
	switch {
	case controllers != nil && !controllers.hasText("0"):
	case roles != nil && strings.Contains(roles.text, "broker") && strings.Contains(roles.text, "controller"):
		cluster.setDefault("controllers", "0", roles.pos)
		if n := max(countCommaSeparatedItems(voters), countCommaSeparatedItems(servers)); n > 3 {
			cluster.setDefault("voters", strconv.Itoa(n), roles.pos)
		}
	case controllers != nil:
	case voters != nil:
		cluster.setDefault("controllers", strconv.Itoa(countCommaSeparatedItems(voters)), voters.pos)
	case countCommaSeparatedItems(servers) >= 3:
		cluster.setDefault("controllers", strconv.Itoa(countCommaSeparatedItems(servers)), servers.pos)
	case servers != nil: // Only warn, because one DNS name may stand for any number of controllers.
		r.caveats = append(r.caveats, positionedMessage{servers.pos, "controller.quorum.bootstrap.servers does not give the number of controllers, so 1 is simulated; add the number next to config, such as `controllers: 3`"})
	}
}

// countCommaSeparatedItems returns the number of items in a comma-separated setting, or 0 if n is nil.
func countCommaSeparatedItems(n *node) int {
	if n == nil {
		return 0
	}
	return len(strings.FieldsFunc(n.text, func(c rune) bool { return c == ',' || c == ' ' }))
}

// setDefault adds a key with a scalar value to a map, unless the key is already present.
func (n *node) setDefault(key, text string, pos position) {
	if n.get(key) == nil {
		n.entries = append(n.entries, mapEntry{key, pos, &node{kind: scalarNode, pos: pos, text: text}})
	}
}

// convertZooKeeperToKRaft turns a ZooKeeper-based cluster into the closest KRaft cluster: one
// controller per ZooKeeper server, and the ZooKeeper session timeout as the broker session timeout.
func (r *parser) convertZooKeeperToKRaft(cluster *node, pos position, servers int) {
	session := "18000" // Kafka's default zookeeper.session.timeout.ms (ZkConfigs.java).
	config := cluster.get("config")
	if config == nil {
		config = &node{kind: mapNode, pos: pos}
		cluster.entries = append(cluster.entries, mapEntry{"config", pos, config})
	}
	if timeout := config.get("zookeeper.session.timeout.ms"); timeout != nil {
		session = timeout.text
	}
	cluster.setDefault("kafka", "4.0", pos)
	cluster.setDefault("controllers", strconv.Itoa(min(max(1, servers), maxControllers)), pos)
	config.setDefault("broker.session.timeout.ms", session, pos)
	r.caveats = append(r.caveats, positionedMessage{pos, fmt.Sprintf("this ZooKeeper cluster is simulated as a KRaft cluster with dedicated controllers, so a dead broker is detected after "+
		"broker.session.timeout.ms (%s ms) instead of zookeeper.session.timeout.ms", config.get("broker.session.timeout.ms").text)})
}
