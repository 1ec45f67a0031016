package parse

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// warnOfCredit warns of a load that brokers carry only while they have burst credit. What
// exceeds it at a peak alone is for the run to show, which spends and saves credit.
func (s *resolver) warnOfCredit(cluster int, at place) {
	l := s.steadyLoad(cluster)
	seen := make(map[*scenario.Hardware]bool)
	for i := range s.spec.Clusters[cluster].Brokers {
		h := s.spec.Clusters[cluster].Brokers[i].Hardware
		if seen[h] {
			continue
		}
		seen[h] = true
		for _, r := range []struct {
			name             string
			needs            float64
			sustained, burst unit.ByteRate
			credit           time.Duration
		}{
			{"disk", l.in, h.DiskWrite, h.DiskBurst, h.DiskCredit},
			{"network", max(l.in, l.out), h.NetworkBase, h.NetworkBurst, h.NetworkCredit},
		} {
			if r.needs <= float64(r.sustained) || r.needs > float64(r.burst) {
				continue
			}
			lasts := r.credit.Minutes() * float64(r.burst-r.sustained) / (r.needs - float64(r.sustained))
			s.warn(at, "the load lives on burst credit: it needs %.0f MB/s of each broker's %s, which sustains %.0f MB/s; that holds for about %.0f min; add brokers, or take larger ones",
				r.needs/1e6, r.name, float64(r.sustained)/1e6, math.Round(lasts))
			return
		}
	}
}

// A steadyLoad is what each broker of a cluster receives and sends, in bytes/s, if all of them
// have the same part.
type steadyLoad struct{ in, out float64 }

// steadyLoad is that of producers at their lowest rates: each record is written to all its
// replicas, and sent to all followers and groups (AWS, as models/plan has it).
func (s *resolver) steadyLoad(cluster int) steadyLoad {
	groups := make([]int, len(s.spec.Topics))
	for i := range s.spec.Groups {
		for _, t := range s.spec.Groups[i].Topics {
			groups[t]++
		}
	}
	var l steadyLoad
	brokers := float64(len(s.spec.Clusters[cluster].Brokers))
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		bytes := minProducerRate(p) * float64(p.RecordSize.Mean) * p.Config.CompressionRatio / float64(len(p.Writes())) / brokers
		for _, t := range p.Writes() {
			if topic := &s.spec.Topics[t]; topic.Cluster == cluster {
				l.in += bytes * float64(topic.ReplicationFactor)
				l.out += bytes * float64(topic.ReplicationFactor-1+groups[t])
			}
		}
	}
	return l
}
