package inventory

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var brokerNameRegex = regex.Lazy(`(?i)(^brokers?|kafka([_-](broker|node|server|pool)s?)?)[_-]?\d*$`)

// describeBrokerHardware sets the instance type and the volume throughput of a Strimzi cluster, if
// all its broker pools agree on them.
func (r *reader) describeBrokerHardware(c *Cluster, pools []strimzi.NodePool) {
	var types, throughputs []Property
	for _, pool := range pools {
		if pool.IsBroker {
			allowed := strimzi.AllowedNodeLabelValues(pool.Spec.Get("template", "pod"),
				"node.kubernetes.io/instance-type")
			types = append(types, commonValue(valuesOf(allowed)))
			throughputs = append(throughputs, r.storageClassThroughput(pool.Spec.TextAt("storage", "class")))
		}
	}
	c.InstanceType = commonValue(types)
	c.DiskThroughput = commonValue(throughputs)
}

// storageClassThroughput returns the throughput that a StorageClass provisions with the CSI driver
// of AWS, GCP or Azure.
func (r *reader) storageClassThroughput(name string) Property {
	class := r.nearestResource("StorageClass", cmp.Or(name, "?"), "")
	parameter := func(key, unit string) Property { return withUnit(configfile.ValueAt(class, "parameters", key), unit) }
	return firstPresent(parameter("throughput", "MiB/s"), parameter("provisioned-throughput-on-create", "MiB/s"),
		parameter("DiskMBpsReadWrite", "MB/s"))
}

var leadingNumberRegex = regex.Lazy(`^[1-9]\d*`)

// withUnit appends a unit to the number that a value starts with. The result is missing if there is no number.
func withUnit(p Property, unit string) Property {
	p.Value = leadingNumberRegex().FindString(p.Value)
	if p.Value != "" {
		p.Value += " " + unit
	}
	return p
}

// commonValue returns the first property if all have the same value, and a missing one otherwise.
func commonValue(all []Property) Property {
	if len(all) == 0 || slices.ContainsFunc(all, func(p Property) bool { return p.Value != all[0].Value }) {
		return Property{}
	}
	return all[0]
}
