package parse

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// warnAboutBurstCredit warns if even the lowest load exceeds the sustained disk or network rate of
// the brokers, so that they depend on cloud burst credit. Temporary peaks cause no warning, because
// the simulation tracks the credit.
func (s *resolver) warnAboutBurstCredit(cluster int, pos position) {
	l := s.brokerThroughputAtLowestLoad(cluster)
	seen := make(map[*scenario.Hardware]bool)
	for i := range s.spec.Clusters[cluster].Brokers {
		h := s.spec.Clusters[cluster].Brokers[i].Hardware
		if seen[h] {
			continue
		}
		seen[h] = true
		for _, r := range []struct {
			name             string
			requiredRate     float64
			sustained, burst unit.ByteRate
			credit           time.Duration
		}{
			{"disk", l.inBytesPerSecond, h.DiskWrite, h.DiskBurst, h.DiskCredit},
			{"network", max(l.inBytesPerSecond, l.outBytesPerSecond), h.NetworkBase, h.NetworkBurst, h.NetworkCredit},
		} {
			if r.requiredRate <= float64(r.sustained) || r.requiredRate > float64(r.burst) {
				continue
			}
			minutes := r.credit.Minutes() * float64(r.burst-r.sustained) / (r.requiredRate - float64(r.sustained))
			s.warn(diag.BurstCreditsRunOut, pos,
				"the load depends on burst credits: it needs %.0f MB/s of each broker's %s, "+
					"whose baseline is %.0f MB/s, so the credits run out after about %.0f min; add brokers, "+
					"or use larger instances",
				r.requiredRate/1e6, r.name, float64(r.sustained)/1e6, math.Round(minutes))
			return
		}
	}
}

// brokerThroughput is the inbound and outbound traffic of one broker in bytes per second, assuming
// an even distribution.
type brokerThroughput struct{ inBytesPerSecond, outBytesPerSecond float64 }

// brokerThroughputAtLowestLoad returns the traffic per broker when all producers are at their lowest rate.
// Each record is written to all replicas, and sent to all followers and groups (AWS's sizing
// formula, as in models/sizing).
func (s *resolver) brokerThroughputAtLowestLoad(cluster int) brokerThroughput {
	groups := make([]int, len(s.spec.Topics))
	for i := range s.spec.Groups {
		for _, t := range s.spec.Groups[i].Topics {
			groups[t]++
		}
	}
	var l brokerThroughput
	brokers := float64(len(s.spec.Clusters[cluster].Brokers))
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		bytes := minProducerRate(p) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio /
			float64(len(p.TopicIndexes())) / brokers
		for _, t := range p.TopicIndexes() {
			if topic := &s.spec.Topics[t]; topic.Cluster == cluster {
				l.inBytesPerSecond += bytes * float64(topic.ReplicationFactor)
				l.outBytesPerSecond += bytes * float64(topic.ReplicationFactor-1+groups[t])
			}
		}
	}
	return l
}
