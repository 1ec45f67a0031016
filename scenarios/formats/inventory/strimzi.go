package inventory

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// importStrimziClusters imports each Kafka resource with its node pools. It leaves the placement of
// pods to the scenario's from: key, which also derives the pod names that alert rules need.
func (r *reader) importStrimziClusters() {
	clusters := lists.Map(r.resourceIndex[resourceKey{kind: "Kafka"}], strimziCluster)
	pools := map[*Cluster][]strimzi.NodePool{}
	for _, n := range r.resourceIndex[resourceKey{kind: "KafkaNodePool"}] {
		owners := nearestClusters(clusters, strimzi.ClusterOf(n), n.File)
		if len(owners) == 0 {
			r.noteUnmatchedPool(n)
			owners = []*Cluster{{Name: strimzi.ClusterOf(n), Format: Strimzi, Location: n.Location()}}
			clusters = append(clusters, owners...)
		}
		for _, c := range owners {
			if !slices.ContainsFunc(pools[c], func(p strimzi.NodePool) bool {
				return nameOf(p.Resource) == nameOf(n)
			}) {
				pools[c] = append(pools[c], strimzi.ReadNodePool(n))
				c.Files = append(c.Files, n.File)
			}
		}
	}
	for _, c := range clusters {
		c.describeNodePools(pools[c])
		r.describeBrokerHardware(c, pools[c])
		r.describeRenderedZones(c, pools[c])
		c.Files = slices.Compact(slices.Sorted(slices.Values(c.Files)))
		r.addCluster(c)
	}
}

// noteUnmatchedPool reports a node pool whose label names none of the Kafka resources, if the files have any.
func (r *reader) noteUnmatchedPool(pool *yamltree.Node) {
	if kafka := r.nearestResource("Kafka", "", pool.File); kafka != nil {
		text := fmt.Sprintf("this node pool has the label strimzi.io/cluster: %s, so the settings of the Kafka "+
			"resource %s do not apply to it; make the two names match", strimzi.ClusterOf(pool), nameOf(kafka))
		r.Notes = append(r.Notes, Note{Location: pool.Location(), Text: text, NeedsAction: true})
	}
}

func strimziCluster(n *yamltree.Node) *Cluster {
	kafka := n.Get("spec", "kafka")
	c := &Cluster{
		Name:        nameOf(n),
		Namespace:   n.TextAt("metadata", "namespace"),
		Format:      Strimzi,
		Location:    n.Location(),
		Version:     configfile.ValueAt(kafka, "version"),
		Brokers:     configfile.ValueAt(kafka, "replicas"),
		Controllers: configfile.ValueAt(n, "spec", "zookeeper", "replicas"),
		DiskSize:    strimziDiskSize(kafka),

		EphemeralStorage: strimziEphemeralStorage(kafka),
	}
	c.applyPlatform(strimziOperator, configfile.Flatten(kafka.Get("config")))
	if n.TextAt("metadata", "annotations", "strimzi.io/kraft") != "enabled" {
		c.ZooKeeper = c.Controllers
	}
	if tiered := kafka.Get("tieredStorage"); tiered != nil {
		c.Settings = configfile.Override(c.Settings,
			[]Property{
				{Name: kafkaconfig.TieredClusterSetting, Value: "true", Location: tiered.Location()},
			})
	}
	isPlaintext := func(listener *yamltree.Node) bool { return !listener.Get("tls").HasText("true") }
	if all := kafka.Get("listeners").Values(); len(all) > 0 && !slices.ContainsFunc(all, isPlaintext) {
		c.TLSOnly = all[0].Get("tls").Location()
	}
	if rack := strimzi.ZoneAwareness(n); rack != nil {
		c.RackAwareness = Property{Value: "true", Location: rack.Location()}
	}
	if quotas := kafka.Get("quotas"); len(quotas.EntriesOrNil()) > 0 {
		text := "the quotas " + formatFlow(quotas) + " may throttle clients, which is not simulated"
		c.Hazards = append(c.Hazards, Hazard{Location: quotas.Location(), Text: text})
	}
	return c
}

// strimziDiskSize returns the total size of the volumes of a node pool or Kafka resource.
func strimziDiskSize(spec *yamltree.Node) Property {
	return sumOfSizes(valuesOf(strimzi.VolumeSizes(spec.Get("storage")))...)
}

// strimziEphemeralStorage returns the type of an ephemeral volume of a node pool or Kafka resource.
func strimziEphemeralStorage(spec *yamltree.Node) Property {
	for _, storage := range append([]*yamltree.Node{spec.Get("storage")}, spec.Get("storage", "volumes").Values()...) {
		if storage.Get("type").HasText("ephemeral") {
			return configfile.PropertyOf(storage.Get("type"), "type")
		}
	}
	return Property{}
}

// valuesOf returns scalars as properties without names.
func valuesOf(scalars []*yamltree.Node) []Property {
	return lists.Map(scalars, func(n *yamltree.Node) Property { return configfile.ValueAt(n) })
}

// describeNodePools counts the brokers and controllers of a cluster's node pools.
func (c *Cluster) describeNodePools(pools []strimzi.NodePool) {
	var brokers, controllers, ephemeral Property
	isCombined := true
	for _, pool := range pools {
		replicas := configfile.ValueAt(pool.Replicas)
		if replicas.Value == "0" || replicas.Value == "" {
			continue
		}
		if len(pool.Spec.Get("storage").EntriesOrNil()) == 0 { // KafkaNodePoolSpec.java
			text := "node pool " + nameOf(pool.Resource) + " has no storage, which Strimzi requires"
			c.Hazards = append(c.Hazards, Hazard{Location: pool.Resource.Location(), Text: text, IsCertain: true})
		}
		if pool.IsBroker {
			brokers = addCounts(brokers, replicas)
			ephemeral = firstPresent(ephemeral, strimziEphemeralStorage(pool.Spec))
			c.DiskSize = firstPresent(strimziDiskSize(pool.Spec), c.DiskSize)
		}
		if pool.IsController {
			controllers = addCounts(controllers, replicas)
			isCombined = isCombined && pool.IsBroker
		}
	}
	if brokers.Value != "" { // Node pools replace the replicas and the storage of the Kafka resource.
		c.Brokers = brokers
		c.EphemeralStorage = ephemeral
	}
	if controllers.Value != "" {
		c.setControllers(controllers, isCombined)
	}
}
