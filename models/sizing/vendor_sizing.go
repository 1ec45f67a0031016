package sizing

import (
	"math"

	"github.com/kafkasim/kafkasim/sim/unit"
)

// BrokerCountByAWSGuide returns the broker count according to AWS's sizing guide: the fewest brokers
// whose volumes, volume bandwidth and network sustain the peak in a healthy cluster, with no
// headroom.
//
// Source: AWS, "Best practices for right-sizing your Apache Kafka clusters to optimize performance
// and cost" (2022), equation 1.
func BrokerCountByAWSGuide(b *BrokerCapacity, d *Demand) int {
	plain := Demand{
		PeakIngress:           d.PeakIngress,
		ReplicationFactor:     max(1, math.Round(d.ReplicationFactor)),
		ConsumerGroupsPerByte: math.Round(d.ConsumerGroupsPerByte),
	}
	for n := int(plain.ReplicationFactor); ; n++ {
		traffic := plain.TrafficPerBroker(n, Healthy)
		// Incoming network traffic is not checked, because the AWS guide counts only outgoing traffic.
		if traffic.DiskWrite <= b.DiskWriteRate && traffic.NetworkOut <= b.NetworkRate {
			return n
		}
	}
}

// An MSKSizingInput holds the inputs of AWS's MSK sizing script.
type MSKSizingInput struct {
	Ingress, Egress   unit.ByteRate // peak traffic from producers and to consumers
	UsesTieredStorage bool
}

// BrokerCountByMSKScript returns the broker count according to AWS's MSK sizing script. The script
// computes the throughput that a broker sustains during a zone outage, a partition reassignment and
// a lagging consumer group all at once, and allows half of that. It therefore gives two to three
// times as many brokers as BrokerCountByAWSGuide.
//
// Source: aws/agent-toolkit-for-aws 4833eef, msk_sizing.py (2026).
func (l *MSKLimits) BrokerCountByMSKScript(d *MSKSizingInput) int {
	storage := 6.5
	network := 5.7
	if d.UsesTieredStorage {
		storage = 8
		network = 7.2
	}
	each := min(float64(l.VolumeThroughput)/storage,
		float64(l.NetworkThroughput)/(1.5*float64(d.Egress/d.Ingress)+network)) / 2
	return roundUpToMultipleOfThree(float64(d.Ingress) / each)
}

// ExpressBrokerCountByMSKScript returns the number of MSK Express brokers according to AWS's sizing
// script. Each broker is allowed 0.75 times its rated client ingress, and 2.5 times that rating as
// egress.
func (l *MSKLimits) ExpressBrokerCountByMSKScript(d *MSKSizingInput) int {
	return max(roundUpToMultipleOfThree(float64(d.Ingress/l.ExpressIngress)/0.75),
		roundUpToMultipleOfThree(float64(d.Egress/l.ExpressIngress)/2.5))
}

// roundUpToMultipleOfThree rounds a broker count up to a multiple of three, so that three zones have
// equally many.
func roundUpToMultipleOfThree(brokers float64) int { return ceilInt(brokers/3) * 3 }

// MissingBrokers returns how many brokers of the given capacity must be added for the load to stay
// within maxUtilization of their total capacity. A negative result is a surplus; at least as many
// brokers as the largest replication factor must remain.
//
// Source: Cruise Control, CapacityGoal.java, as in strimzi-kafka-operator pull request 5992.
func MissingBrokers(load, capacity, maxUtilization float64, brokers int) int {
	return ceilInt((load - capacity*maxUtilization*float64(brokers)) / (capacity * maxUtilization))
}
