package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// requestQuota is Kafka's name of the limit on the time of threads.
const requestQuota = "request_percentage"

// doubtQuota warns where a quota holds a client back in a way that a day does not count.
func (p *plan) doubtQuota(who string, claims []claim) {
	for _, c := range claims {
		cluster := &p.spec.Clusters[c.limit.cluster]
		brokers, peak, requests := float64(len(cluster.Founders())), 0.0, 0.0
		for _, i := range c.streams {
			s := &p.streams[i]
			rate := s.highest(0, s.curve.End())
			peak, requests = peak+rate, requests+p.requests(s, rate, brokers)
		}
		breaks := slices.ContainsFunc(p.spec.Faults, func(f scenario.Fault) bool { return hitsBrokers(f.Kind) && f.Target.Kind != scenario.TargetMember })
		switch busy := requests * host.ThreadTime(cluster.Brokers[0].Hardware, 0).Seconds(); {
		case c.limit.name == requestQuota && 100*busy > c.percent:
			p.doubts = append(p.doubts, who+" is throttled by request_percentage at its peak until its requests are larger: what that adds to latency and lag a day does not count; simulate a few minutes with --plane batch")
		case breaks && peak > c.most*(brokers-1)/brokers:
			p.doubts = append(p.doubts, who+" is at its "+c.limit.name+" where a broker is down, as each of the others allows no more than before: a day counts with the quota of all brokers; simulate the fault with --plane batch")
		}
	}
}

// requests is about how many a second a broker gets of a stream that nothing holds back, and so how many fetches find
// something: one for each linger of each instance, which without keys goes to one broker.
func (p *plan) requests(s *stream, rate, brokers float64) float64 {
	from := &p.spec.Producers[s.producer]
	lingers := float64(from.Instances) / max(s.config.Linger, time.Millisecond).Seconds()
	if from.Keys.Count == 0 {
		lingers /= brokers
	}
	rate /= brokers
	return rate * lingers / (rate + lingers)
}
