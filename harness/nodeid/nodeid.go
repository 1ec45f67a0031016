// Package nodeid assigns the node.id of real brokers and controllers. A scenario numbers the nodes
// of each cluster separately. The harness continues the numbers from one cluster to the next, so an
// ID identifies a node in a whole run.
package nodeid

import "github.com/kafkasim/kafkasim/scenarios/scenario"

// Brokers returns the IDs of a cluster's brokers, in the order of the scenario.
func Brokers(spec *scenario.Spec, cluster int) []int {
	return consecutive(spec, cluster, 1, func(c *scenario.Cluster) int { return len(c.Brokers) })
}

// Controllers returns the IDs of a cluster's dedicated controllers.
func Controllers(spec *scenario.Spec, cluster int) []int {
	return consecutive(spec, cluster, scenario.FirstControllerID, func(c *scenario.Cluster) int {
		return c.Controllers
	})
}

func consecutive(spec *scenario.Spec, cluster, first int, count func(*scenario.Cluster) int) (ids []int) {
	for c := range cluster {
		first += count(&spec.Clusters[c])
	}
	for i := range count(&spec.Clusters[cluster]) {
		ids = append(ids, first+i)
	}
	return ids
}
