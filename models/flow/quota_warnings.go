package flow

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// requestPercentageQuota is Kafka's name for the quota on request thread time.
const requestPercentageQuota = "request_percentage"

// addQuotaWarnings warns if a quota throttles a client in a way that the flow model does not
// simulate.
func (p *precomputedScenario) addQuotaWarnings(client string, claims []quotaUsage) {
	for _, c := range claims {
		cluster := &p.spec.Clusters[c.key.cluster]
		brokers, peak, requests := float64(len(cluster.InitialBrokers())), 0.0, 0.0
		for _, i := range c.streamIndexes {
			s := &p.streams[i]
			rate := s.PeakRate(0, s.RateCurve().End())
			peak, requests = peak+rate, requests+p.requestRatePerBroker(s, rate, brokers)
		}
		hasBrokerFault := slices.ContainsFunc(p.spec.Faults, func(f scenario.Fault) bool {
			return isBrokerFault(f.Kind) && f.Target.Kind != scenario.TargetGroupMember
		})
		switch busy := requests * host.RequestThreadTime(cluster.Brokers[0].Hardware, 0).Seconds(); {
		case c.key.settingName == requestPercentageQuota && 100*busy > c.requestPercentageLimit:
			p.quotaWarnings = append(p.quotaWarnings, diag.RequestQuotaIgnored.Warning(
				client+" is throttled by request_percentage at peak load until its requests grow larger; "+
					"the flow model does not count the added latency and lag, so simulate a few minutes with --plane batch"))
		case hasBrokerFault && peak > c.maxRecordsPerSecond*(brokers-1)/brokers:
			p.quotaWarnings = append(p.quotaWarnings, diag.QuotaDuringOutage.Warning(
				client+" reaches its "+c.key.settingName+" while a broker is down, because the quota applies per broker; "+
					"the flow model assumes the quota of all brokers, so simulate the fault with --plane batch"))
		}
	}
}

// requestRatePerBroker estimates the produce requests per second that one broker receives from an
// unthrottled record stream, which is also the rate of non-empty fetches. Each instance sends one
// request per linger period. Without keys, that request goes to only one broker.
func (p *precomputedScenario) requestRatePerBroker(s *recordstream.Stream, rate, brokers float64) float64 {
	from := &p.spec.Producers[s.ProducerIndex]
	lingers := float64(from.Instances) / max(s.Config.Linger, time.Millisecond).Seconds()
	if from.Keys.Count == 0 {
		lingers /= brokers
	}
	rate /= brokers
	return rate * lingers / (rate + lingers)
}
