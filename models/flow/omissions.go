package flow

import (
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
)

// overloads returns the resources that the regular traffic of the run overloaded.
func (sm *simulation) overloads() (all []result.Overload) {
	names := [resourcesPerBroker]string{host.CPU: "cpu", host.NetworkIn: "network", host.NetworkOut: "network", host.DiskBusyTime: "disk"}
	for b, isOverloaded := range sm.overloadedResourcesByBroker {
		c := sm.cluster.clusterOf(kafka.BrokerID(b + 1))
		for r, name := range names {
			if isOverloaded[r] {
				all = append(all, result.Overload{Cluster: c, Broker: b - sm.cluster.brokerIDOffsets[c], Resource: name})
			}
		}
	}
	return all
}
