package plan

import (
	"math"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// BrokersByAWSGuide returns the broker count according to AWS's sizing guide: the fewest brokers
// whose volumes, volume bandwidth and network sustain the peak in a healthy cluster, with no
// headroom.
//
// Source: AWS, "Best practices for right-sizing your Apache Kafka clusters to optimize performance
// and cost" (2022), equation 1.
func BrokersByAWSGuide(b *BrokerCapacity, d *Demand) int {
	plain := Demand{PeakIngress: d.PeakIngress, ReplicationFactor: max(1, math.Round(d.ReplicationFactor)), Groups: math.Round(d.Groups)}
	for n := int(plain.ReplicationFactor); ; n++ {
		if traffic := plain.Traffic(n, Healthy); traffic.DiskWrite <= b.DiskWriteRate && traffic.Out <= b.NetworkRate { // the guide counts only outgoing network traffic
			return n
		}
	}
}

// An MSKDemand holds the inputs of AWS's MSK sizing script.
type MSKDemand struct {
	Ingress, Egress unit.ByteRate // peak client traffic
	Tiered          bool
}

// BrokersByScript returns the broker count according to AWS's MSK sizing script. The script allows
// each broker half of what it sustains during a simultaneous zone outage, partition reassignment
// and lagging consumer group. It therefore gives two to three times as many brokers as
// BrokersByAWSGuide.
//
// Source: aws/agent-toolkit-for-aws 4833eef, msk_sizing.py (2026).
func (k *MSKLimits) BrokersByScript(d *MSKDemand) int {
	storage, network := 6.5, 5.7
	if d.Tiered {
		storage, network = 8, 7.2
	}
	each := min(float64(k.VolumeThroughput)/storage, float64(k.NetworkThroughput)/(1.5*float64(d.Egress/d.Ingress)+network)) / 2
	return roundUpToThreeZones(float64(d.Ingress) / each)
}

// ExpressBrokersByScript returns the number of MSK Express brokers according to AWS's sizing
// script. Each broker is allowed 0.75 times its rated client ingress, and 2.5 times that rating as
// egress.
func (k *MSKLimits) ExpressBrokersByScript(d *MSKDemand) int {
	return max(roundUpToThreeZones(float64(d.Ingress/k.ExpressIngress)/0.75), roundUpToThreeZones(float64(d.Egress/k.ExpressIngress)/2.5))
}

// roundUpToThreeZones rounds a broker count up to a multiple of three, so that three zones have
// equally many.
func roundUpToThreeZones(brokers float64) int { return ceilInt(brokers/3) * 3 }

// MissingBrokers returns how many brokers of the given capacity must be added for the load to stay
// within maxUtilization of their total capacity. A negative result is a surplus; at least as many
// brokers as the largest replication factor must remain.
//
// Source: Cruise Control, CapacityGoal.java, as in strimzi-kafka-operator pull request 5992.
func MissingBrokers(load, capacity, maxUtilization float64, brokers int) int {
	return ceilInt((load - capacity*maxUtilization*float64(brokers)) / (capacity * maxUtilization))
}
