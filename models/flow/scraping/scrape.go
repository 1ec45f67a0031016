package scraping

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Scraper records the state of one pass over a run at each Prometheus scrape.
type Scraper struct {
	Input
	metrics                   scrape.Run
	cumulativeRecordsByStream [][]float64 // for each record stream, the records written up to each scrape
	steeredByStream           [][]recordstream.SteeredArrivals
}

// NewScraper returns a scraper for a pass that has not been simulated yet. Pass its ObserveGroup method to
// consumers.Stage.Observe, and call Finish at the end.
func NewScraper(in Input) *Scraper { return newScraper(in, scrape.NewClock(in.Spec, in.Seed)) }

func newScraper(in Input, clock scrape.Clock) *Scraper {
	in.Effects.KeepImpacts()
	spec := in.DeclaredSpec()
	return &Scraper{
		Input: in, metrics: scrape.Run{Spec: spec, Clock: clock, Groups: make([]scrape.Group, len(spec.Groups))},
	}
}

// scrapeTime returns the time of scrape k. Scrapes before the start of the run see the initial
// state.
func (s *Scraper) scrapeTime(k int) sim.Time { return sim.Time(max(s.metrics.At(k), -1)) }

// stepSeries returns a series whose value can change only at the given times.
func (s *Scraper) stepSeries(changes []sim.Time, value func(at sim.Time) float64) scrape.TimeSeries {
	var scrapes []int
	for _, at := range changes {
		if k := s.metrics.FirstScrapeAtOrAfter(time.Duration(at)); k < s.metrics.ScrapeCount {
			scrapes = append(scrapes, k)
		}
	}
	return scrape.StepSeries(scrapes, func(k int) float64 { return value(s.scrapeTime(k)) })
}

// Finish adds the metrics of everything except the groups, and returns all metrics. intervals holds the load
// of the brokers.
func (s *Scraper) Finish(intervals []load.SteadyInterval) *scrape.Run {
	s.addBrokers()
	s.addControllers()
	s.addThreadMetrics(intervals)
	scrape.AddInternalTopics(&s.metrics, s.Seed, controller.PlaceReplicas)
	s.addPartitions()
	for i := range s.Spec.Producers {
		p := s.Producers.Outcome(i)
		acked := scrape.ComputedSeries(func(k int) float64 {
			now := max(s.scrapeTime(k), 0)
			return math.Floor(max(p.OfferedRecords(0, now)-p.UnacknowledgedRecords(now), 0))
		})
		s.metrics.AckedRecordsByProducer = append(s.metrics.AckedRecordsByProducer, acked)
	}
	return &s.metrics
}

// twoValuedSeries returns a time series with two values. It has the first value (inside) during the
// given periods, and the second (outside) at all other times.
func (s *Scraper) twoValuedSeries(spans []timespan.Span, inside, outside float64) scrape.TimeSeries {
	var changes []sim.Time
	for _, x := range spans {
		changes = append(changes, x.From, x.To)
	}
	return s.stepSeries(changes, func(at sim.Time) float64 {
		if slices.ContainsFunc(spans, func(x timespan.Span) bool { return x.From <= at && at < x.To }) {
			return inside
		}
		return outside
	})
}

// addBrokers records the state of all brokers.
func (s *Scraper) addBrokers() {
	for b, broker := range s.Cluster.Brokers() {
		var down, fenced, starts []timespan.Span
		var restarts []sim.Time
		var stalls []scrape.UnresponsivePeriod
		for i := range s.Faults.BrokerFaults() {
			x := &s.Faults.BrokerFaults()[i]
			if !slices.Contains(x.Brokers, kafka.BrokerID(b+1)) {
				continue
			}
			out := s.Faults.FencedPeriod(x)
			if x.Partition != nil {
				fenced = append(fenced, out)
				continue
			}
			down = append(down, timespan.Span{From: x.At, To: x.RestartAt()})
			fenced = append(fenced, out)
			starts = append(starts, timespan.Span{From: x.RestartAt(), To: out.To})
			if x.Kind != scenario.BrokerPause {
				restarts = append(restarts, x.RestartAt())
			}
			if x.Kind == scenario.BrokerPause || x.Kind == scenario.MachineLoss || x.Kind == scenario.RackLoss {
				stalls = append(stalls, scrape.UnresponsivePeriod{
					From: time.Duration(x.At), To: time.Duration(x.RestartAt()), FencedAt: time.Duration(out.From),
				})
			}
		}
		stalls = s.appendClientIsolation(stalls, kafka.BrokerID(b+1), fenced)
		slices.Sort(restarts)
		s.metrics.Nodes = append(s.metrics.Nodes, scrape.Node{
			ClusterIndex:        s.Cluster.ClusterOf(kafka.BrokerID(b + 1)),
			ID:                  broker.ID,
			IsBroker:            true,
			UnresponsivePeriods: stalls,
			UpSeries:            s.twoValuedSeries(down, 0, 1),
			FencedSeries:        s.twoValuedSeries(fenced, 1, 0),
			BrokerState:         s.twoValuedSeries(starts, scrape.BrokerStarting, scrape.BrokerRunning),
			Incarnation: s.stepSeries(restarts, func(at sim.Time) float64 {
				n, _ := slices.BinarySearch(restarts, at+1)
				return float64(n)
			}),
		})
	}
}

// appendClientIsolation appends the periods in which a network partition separates a broker from all
// clients. fenced holds the periods in which the broker is fenced.
func (s *Scraper) appendClientIsolation(
	stalls []scrape.UnresponsivePeriod, b kafka.BrokerID, fenced []timespan.Span,
) []scrape.UnresponsivePeriod {
	for _, p := range s.Faults.NetworkPartitions() {
		if p.ClusterIndex != s.Cluster.ClusterOf(b) || !p.BrokerSides[b].IsCutOffFrom(p.ClientSides) {
			continue
		}
		x := scrape.UnresponsivePeriod{From: time.Duration(p.From), To: time.Duration(p.To), FencedAt: scenario.Forever}
		if i := slices.IndexFunc(fenced, p.Overlaps); i >= 0 {
			x.FencedAt = time.Duration(max(p.From, fenced[i].From))
		}
		stalls = append(stalls, x)
	}
	slices.SortStableFunc(stalls, func(a, b scrape.UnresponsivePeriod) int { return cmp.Compare(a.From, b.From) })
	return stalls
}

// addControllers records the controllers of each cluster. Without a quorum history, the first
// running voter is active as long as a majority is running.
func (s *Scraper) addControllers() {
	for c := range s.Spec.Clusters {
		voters := s.addVoters(c)
		var up []scrape.TimeSeries
		for _, v := range voters {
			up = append(up, s.metrics.Nodes[v].UpSeries)
		}
		for i, v := range voters {
			node := &s.metrics.Nodes[v]
			node.IsController = true
			node.ActiveControllerSeries = scrape.DerivedSeries(func(k int) float64 {
				running := 0.0
				before := 0.0
				for other := range up {
					running += up[other].At(k)
					if other < i {
						before = running
					}
				}
				return scrape.BoolToFloat(2*running > float64(len(up)) && before == 0) * up[i].At(k)
			}, up...)
			if history := s.Faults.QuorumOf(c); history != nil {
				node.ActiveControllerSeries = s.twoValuedSeries(history.ActivePeriodsOf(i), 1, 0)
			}
		}
	}
}

// addVoters returns the node indexes of a cluster's controllers. It adds a node for each dedicated
// controller.
func (s *Scraper) addVoters(cluster int) (nodes []int) {
	c := &s.Spec.Clusters[cluster]
	if c.Controllers == 0 {
		for _, b := range c.VoterBrokerIndexes() {
			nodes = append(nodes, s.Cluster.BrokerIDOffset(cluster)+b)
		}
	}
	for voter := range c.Controllers {
		var down []timespan.Span
		for _, x := range s.Faults.ControllerOutages() {
			if x.ClusterIndex == cluster && x.Voter == voter {
				down = append(down, x.Span)
			}
		}
		nodes = append(nodes, len(s.metrics.Nodes))
		s.metrics.Nodes = append(s.metrics.Nodes, scrape.Node{
			ClusterIndex: cluster, ID: scenario.FirstControllerID + voter, UpSeries: s.twoValuedSeries(down, 0, 1),
		})
	}
	return nodes
}

// addThreadMetrics derives each broker's thread pool metrics from its CPU utilization. It assumes
// that the network threads and the I/O threads each do half of the work until the CPU is saturated.
func (s *Scraper) addThreadMetrics(intervals []load.SteadyInterval) {
	bytes := make([]float64, len(s.Streams))
	for b, broker := range s.Cluster.Brokers() {
		node := &s.metrics.Nodes[b]
		h := broker.Hardware
		config := &s.Spec.Clusters[node.ClusterIndex].Config
		lineFromCPU := func(metric func(use float64) float64) scrape.TimeSeries {
			return scrape.ComputedSeries(func(k int) float64 {
				at := max(s.scrapeTime(k), 0)
				w := &intervals[slices.IndexFunc(intervals, func(w load.SteadyInterval) bool { return at < w.To })]
				s.setByteRatesOfBroker(bytes, w, b, at)
				t := brokerload.Traffic{}
				credit := brokerload.NewBurstCredit(h)
				w.ReadRegularTraffic(&t, b, bytes)
				if w.ExtraTrafficByBroker != nil && !w.UsesSpareCapacity {
					t.Add(&w.ExtraTrafficByBroker[b])
				}
				return metric(credit.ChargeTraffic(&t, h, 1)[host.CPU])
			})
		}
		node.RequestHandlerIdleFraction = lineFromCPU(func(use float64) float64 {
			return host.IdleThreadFraction(use, h.Cores, 2*config.IOThreads)
		})
		node.NetworkThreadIdleFraction = lineFromCPU(func(use float64) float64 {
			return host.IdleThreadFraction(use, h.Cores, 2*config.NetworkThreads)
		})
		node.RequestQueueSize = lineFromCPU(func(use float64) float64 {
			return math.Floor(min(host.MeanQueueLength(use, h.Cores), scrape.MaxQueuedRequests))
		})
	}
}

// setByteRatesOfBroker sets the bytes/s of each record stream that a broker carries in an interval.
func (s *Scraper) setByteRatesOfBroker(bytes []float64, w *load.SteadyInterval, broker int, at sim.Time) {
	set := func(i int) { bytes[i] = s.Streams[i].RateAt(at) * float64(s.Streams[i].MeanRecordBytes) }
	for _, x := range w.StreamSharesByBroker[broker] {
		set(x.StreamIndex)
	}
	for _, x := range w.ShareChangesOf(broker) {
		set(x.StreamIndex)
	}
}
