package years

import (
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/sim"
)

// A stake is what an incident can cost of acknowledged records, by the partitions that it hit.
type stake struct {
	led  float64 // records/s at the peak, of partitions that it took the leader from and that do not wait for other copies
	gone float64 // records that only copies had which it took, all of a partition
}

// stakeOf is what is at stake in an incident that was simulated.
func (s *setup) stakeOf(x *incident) stake {
	hit := x.hit()
	first, last := sim.Never, sim.Time(0)
	for _, o := range x.outages {
		first, last = min(first, o.From), max(last, o.From)
	}
	if len(hit) == 0 {
		return stake{}
	}
	whole := func(replicas []int) bool { return shared(replicas, hit) == len(replicas) }
	at := stake{gone: s.loadOf(x.number, whole) * (last.Sub(first) + written + s.unread()).Seconds()}
	if !s.confirmed() {
		at.led = s.loadOf(x.number, func(replicas []int) bool { return hit[replicas[0]] })
	}
	return at
}

// unread is for how long records are kept that nobody reads: they are lost with the last copy, and others are not.
func (s *setup) unread() time.Duration {
	if len(s.spec.Groups) > 0 {
		return 0
	}
	return s.kept()
}

// findPeaks finds what comes for each partition at the peak.
func (s *setup) findPeaks() {
	topics := make([]float64, len(s.spec.Topics))
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		for _, t := range p.Writes() {
			topics[t] += float64(workload.NewCurve(p.Rate, s.period).MaxRate(0, sim.Time(s.period))) / float64(len(p.Writes()))
		}
	}
	for i := range s.spec.Groups {
		if g := &s.spec.Groups[i]; g.Forward != nil { // it copies what it reads
			for _, t := range g.Topics {
				topics[*g.Forward] += topics[t]
			}
		}
	}
	for t, peak := range topics {
		for range s.spec.Topics[t].Partitions {
			s.peaks = append(s.peaks, peak/float64(s.spec.Topics[t].Partitions))
		}
	}
}

// loadOf is what comes at the peak for some of the partitions, as they stand in a run.
func (s *setup) loadOf(number int, some func(replicas []int) bool) float64 {
	sum := 0.0
	for i, replicas := range s.placements[number] {
		if some(replicas) {
			sum += s.peaks[i]
		}
	}
	return sum
}
