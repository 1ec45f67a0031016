package impact

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// maxBaselineUtilization is the highest utilization of a broker's network, disk or CPU in a baseline.
// It is Cruise Control's default capacity threshold for network and disk, as in models/plan.
const maxBaselineUtilization = 0.8

// ensureHeadroom speeds up the brokers of a scaled-down scenario if its load would saturate them. Its
// topic is spread over the given number of brokers. A baseline must not contain a backlog: the flow
// model simulates overload itself, and a rounded rate on few brokers can overload them although the
// real cluster keeps up.
func ensureHeadroom(spec *scenario.Spec, brokers int) {
	t, bytesPerPartition := &spec.Topics[0], 0.0
	for i := range spec.Producers {
		p := &spec.Producers[i]
		bytesPerPartition += float64(p.Rate.Peak) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio / float64(t.Partitions)
	}
	in := bytesPerPartition * math.Ceil(float64(t.Partitions*t.ReplicationFactor)/float64(brokers)) / maxBaselineUtilization
	out := bytesPerPartition * math.Ceil(float64(t.Partitions)/float64(brokers)) * float64(t.ReplicationFactor-1+len(spec.Groups)) / maxBaselineUtilization
	h := spec.Clusters[0].Brokers[0].Hardware // All brokers of a scaled-down cluster point to one copy of the hardware.
	if needed := unit.ByteRate(max(in, out)); needed > h.NetworkBurst {
		h.NetworkBase, h.NetworkBurst, h.NetworkCredit = needed, needed, 0
	}
	if needed := unit.ByteRate(in); needed > h.DiskBurst {
		h.DiskWrite, h.DiskBurst, h.DiskCredit = needed, needed, 0
	}
	if cores := float64(h.Cores) - h.BackgroundCPUCores(brokers); cores > 0 && (in+out)/1e6*h.CPUPerMB.Seconds() > cores {
		h.CPUPerMB = time.Duration(cores / ((in + out) / 1e6) * float64(time.Second))
	}
}
