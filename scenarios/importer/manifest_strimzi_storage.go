package importer

import (
	"cmp"
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// applyVolumeSize sets a cluster's disk size to the volumes of its smallest brokers, unless the
// scenario sets it.
func applyVolumeSize(cluster, kafka *node, pools []strimzi.NodePool) {
	specs := []*node{kafka.Use("spec", "kafka")}
	for _, pool := range pools {
		if pool.IsBroker {
			specs = append(specs, pool.Spec)
		}
	}
	smallest := 0
	pos := cluster.Position
	for _, spec := range specs {
		if size := volumeMebibytes(spec.Use("storage")); size > 0 && (smallest == 0 || size < smallest) {
			smallest = size
			pos = spec.Position
		}
	}
	if smallest == 0 {
		return
	}
	hardware := getOrAddMap(cluster, "hardware", pos)
	scenariotree.ExpandShorthand(hardware, "profile")
	scenariotree.SetDefault(hardware, "disk", strconv.Itoa(smallest)+" MiB", pos)
}

// volumeMebibytes returns the total size of a storage definition, which may be nil.
func volumeMebibytes(storage *node) (total int) {
	for _, size := range strimzi.VolumeSizes(storage) {
		mebibytes, _ := quantity.KubernetesMebibytes(size.Text) // An invalid size counts as 0.
		total += mebibytes
	}
	return total
}

// withTieredStorage returns the config of a Strimzi Kafka resource, which may be nil, with the setting
// that the operator adds for spec.kafka.tieredStorage.
func withTieredStorage(config, tieredStorage *node) *node {
	if tieredStorage == nil || (config != nil && config.Kind == listNode) {
		return config
	}
	tieredStorage.Use("type") // A stored copy of the manifest has only the values that were used.
	pos := tieredStorage.Position
	enabled := &node{
		Kind:     mapNode,
		Position: pos,
		Entries:  []mapEntry{scenariotree.ScalarEntry(kafkaconfig.TieredClusterSetting, "true", pos)},
	}
	return withDefaults(enabled, cmp.Or(config, &node{}).Entries)
}
