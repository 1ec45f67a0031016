package parse

import (
	"fmt"
	"strconv"
	"strings"
)

// nodeSettings are what a node of Kafka has in its settings and a scenario in keys of its cluster.
func nodeSettings() []string {
	return []string{"process.roles", "controller.quorum.voters", "controller.quorum.bootstrap.servers", "zookeeper.connect", "zookeeper.session.timeout.ms"}
}

// clusterKeys turns settings of a cluster's nodes into the keys that a scenario has for them,
// where it does not give these itself.
func (r *reader) clusterKeys(cluster *node) {
	config := cluster.get("config")
	if cluster.kind != mapNode || config == nil {
		return
	}
	defer config.drop(nodeSettings()...)
	if zookeeper := config.get("zookeeper.connect"); zookeeper != nil {
		r.withZooKeeper(cluster, zookeeper.at, listed(zookeeper))
		return
	}
	controllers := cluster.get("controllers")
	roles, voters, servers := config.get("process.roles"), config.get("controller.quorum.voters"), config.get("controller.quorum.bootstrap.servers")
	switch {
	case controllers != nil && !controllers.is("0"):
	case roles != nil && strings.Contains(roles.text, "broker") && strings.Contains(roles.text, "controller"):
		cluster.say("controllers", "0", roles.at)
		if n := max(listed(voters), listed(servers)); n > 3 {
			cluster.say("voters", strconv.Itoa(n), roles.at)
		}
	case controllers != nil:
	case voters != nil:
		cluster.say("controllers", strconv.Itoa(listed(voters)), voters.at)
	case listed(servers) >= 3:
		cluster.say("controllers", strconv.Itoa(listed(servers)), servers.at)
	case servers != nil: // one name may stand for all of them
		r.doubts = append(r.doubts, note{servers.at, "controller.quorum.bootstrap.servers does not tell how many controllers there are, and one is simulated; write controllers: 3, say, beside config"})
	}
}

// listed is how many a setting lists, which may be nil.
func listed(n *node) int {
	if n == nil {
		return 0
	}
	return len(strings.FieldsFunc(n.text, func(c rune) bool { return c == ',' || c == ' ' }))
}

// say gives a map a key that it lacks.
func (n *node) say(key, text string, at place) {
	if n.get(key) == nil {
		n.entries = append(n.entries, entry{key, at, &node{kind: scalarNode, at: at, text: text}})
	}
}

// withZooKeeper makes the nearest of a cluster that an ensemble of servers of ZooKeeper keeps
// together: as many controllers, and their session.
func (r *reader) withZooKeeper(cluster *node, at place, servers int) {
	session := "18000" // ZkConfigs.java
	config := cluster.get("config")
	if config == nil {
		config = &node{kind: mapNode, at: at}
		cluster.entries = append(cluster.entries, entry{"config", at, config})
	}
	if own := config.get("zookeeper.session.timeout.ms"); own != nil {
		session = own.text
	}
	cluster.say("kafka", "4.0", at)
	cluster.say("controllers", strconv.Itoa(min(max(1, servers), maxControllers)), at)
	config.say("broker.session.timeout.ms", session, at)
	r.doubts = append(r.doubts, note{at, fmt.Sprintf("a cluster with ZooKeeper is simulated as one with controllers of its own (KRaft): "+
		"a dead broker is fenced there after zookeeper.session.timeout.ms, and here after broker.session.timeout.ms (%s ms)", config.get("broker.session.timeout.ms").text)})
}
