package scraping

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Scraper records the state of a simulation at each Prometheus scrape. It never affects the
// results. A nil scraper does nothing.
type Scraper struct {
	ScrapedMetrics            scrape.Run
	cumulativeRecordsByStream [][]float64    // cumulative record counts, for each producer and topic and then for each scrape
	SceneRecorder             *SceneRecorder // nil unless the scrapes are taken for a replay
}

// Start resets the scraper for a pass over the run.
func (s *Scraper) Start(d *Stage) {
	s.ScrapedMetrics = scrape.Run{
		Spec: d.Spec, Clock: scrape.NewClock(d.Spec, d.Seed), Groups: make([]scrape.Group, len(d.Spec.Groups)),
	}
	s.SceneRecorder.start(d, s)
}

// NewGroupObserver returns a function that attaches the scraper to each group of a run.
func (s *Scraper) NewGroupObserver(d *Stage) func(int, *consumers.Group) consumers.Observer {
	return func(group int, g *consumers.Group) consumers.Observer { return s.newGroupScraper(d, group, g) }
}

// scrapeTime returns the time of scrape k. Scrapes before the start of the run see the initial
// state.
func (s *Scraper) scrapeTime(k int) sim.Time { return sim.Time(max(s.ScrapedMetrics.At(k), -1)) }

// stepSeries returns a series whose value can change only at the given times.
func (s *Scraper) stepSeries(changes []sim.Time, value func(at sim.Time) float64) scrape.TimeSeries {
	var scrapes []int
	for _, at := range changes {
		if k := s.ScrapedMetrics.FirstScrapeAtOrAfter(time.Duration(at)); k < s.ScrapedMetrics.ScrapeCount {
			scrapes = append(scrapes, k)
		}
	}
	return scrape.StepSeries(scrapes, func(k int) float64 { return value(s.scrapeTime(k)) })
}

// denseSeries returns a series with one stored value per scrape.
func denseSeries(values []float64) scrape.TimeSeries {
	return scrape.ComputedSeries(func(k int) float64 { return values[max(k, 0)] })
}

// Finish records all metrics except those of groups, which are recorded while the groups are
// simulated.
func (s *Scraper) Finish(d *Stage, intervals []load.SteadyInterval) {
	if s == nil {
		return
	}
	s.addBrokersAndControllers(d)
	s.addThreadMetrics(d, intervals)
	scrape.AddInternalTopics(&s.ScrapedMetrics, d.Seed, controller.PlaceReplicas)
	for i := range d.Streams {
		arrived := make([]float64, s.ScrapedMetrics.ScrapeCount)
		for k := 1; k < len(arrived); k++ {
			arrived[k] = d.Streams[i].RecordsBetween(0, s.scrapeTime(k))
		}
		s.cumulativeRecordsByStream = append(s.cumulativeRecordsByStream, arrived)
	}
	interimLeaders := d.interimLeadersByPartition()
	d.Cluster.SetPlacementToTime(-1)
	for p := range d.Cluster.Placement() {
		s.ScrapedMetrics.Partitions = append(s.ScrapedMetrics.Partitions, s.partitionSeries(d, int32(p), interimLeaders[p]))
	}
	for i := range d.Spec.Producers {
		s.ScrapedMetrics.AckedRecordsByProducer = append(s.ScrapedMetrics.AckedRecordsByProducer,
			scrape.ComputedSeries(func(k int) float64 {
				sent, now := 0.0, max(s.scrapeTime(k), 0)
				for w := range d.Producers.All() {
					if x := &d.Producers.All()[w]; x.ProducerIndex == i {
						sent += x.OfferedRecords(0, now) - x.UnacknowledgedRecords(now)
					}
				}
				return math.Floor(max(sent, 0))
			}))
	}
}

func (st *Stage) interimLeadersByPartition() [][]topology.InterimLeaderPeriod {
	periods := make([][]topology.InterimLeaderPeriod, st.Cluster.PartitionCount())
	for _, r := range st.Cluster.InterimLeaders() {
		periods[r.Partition] = append(periods[r.Partition], r)
	}
	return periods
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

// addBrokersAndControllers records the state of all brokers and controllers.
func (s *Scraper) addBrokersAndControllers(d *Stage) {
	for b, broker := range d.Cluster.Brokers() {
		var down, fenced, starts []timespan.Span
		var restarts []sim.Time
		var stalls []scrape.UnresponsivePeriod
		for i := range d.Faults.BrokerFaults() {
			x := &d.Faults.BrokerFaults()[i]
			if !slices.Contains(x.Brokers, kafka.BrokerID(b+1)) {
				continue
			}
			out := d.Faults.FencedPeriod(x)
			if x.Partition != nil {
				fenced = append(fenced, out)
				continue
			}
			down, fenced, starts = append(down, timespan.Span{From: x.At, To: x.RestartAt()}), append(fenced, out),
				append(starts, timespan.Span{From: x.RestartAt(), To: out.To})
			if x.Kind != scenario.BrokerPause {
				restarts = append(restarts, x.RestartAt())
			}
			if x.Kind == scenario.BrokerPause || x.Kind == scenario.MachineLoss || x.Kind == scenario.RackLoss {
				stalls = append(stalls, scrape.UnresponsivePeriod{
					From: time.Duration(x.At), To: time.Duration(x.RestartAt()), FencedAt: time.Duration(out.From),
				})
			}
		}
		stalls = d.appendClientIsolation(stalls, kafka.BrokerID(b+1), fenced)
		slices.Sort(restarts)
		s.ScrapedMetrics.Nodes = append(s.ScrapedMetrics.Nodes, scrape.Node{
			ClusterIndex: d.Cluster.ClusterOf(kafka.BrokerID(b + 1)), ID: broker.ID, IsBroker: true, UnresponsivePeriods: stalls,
			UpSeries: s.twoValuedSeries(down, 0, 1), FencedSeries: s.twoValuedSeries(fenced, 1,
				0), BrokerState: s.twoValuedSeries(starts, scrape.BrokerStarting, scrape.BrokerRunning),
			Incarnation: s.stepSeries(restarts, func(at sim.Time) float64 {
				n, _ := slices.BinarySearch(restarts, at+1)
				return float64(n)
			}),
		})
	}
	s.addControllers(d)
}

// appendClientIsolation appends the periods in which a network partition separates a broker from all
// clients. fenced holds the periods in which the broker is fenced.
func (st *Stage) appendClientIsolation(
	stalls []scrape.UnresponsivePeriod, b kafka.BrokerID, fenced []timespan.Span,
) []scrape.UnresponsivePeriod {
	for _, p := range st.Faults.NetworkPartitions() {
		if p.ClusterIndex != st.Cluster.ClusterOf(b) || !p.BrokerSides[b].IsCutOffFrom(p.ClientSides) {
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
func (s *Scraper) addControllers(d *Stage) {
	for c := range d.Spec.Clusters {
		voters := s.addVoters(d, c)
		var up []scrape.TimeSeries
		for _, v := range voters {
			up = append(up, s.ScrapedMetrics.Nodes[v].UpSeries)
		}
		for i, v := range voters {
			s.ScrapedMetrics.Nodes[v].IsController, s.ScrapedMetrics.Nodes[v].ActiveControllerSeries = true,
				scrape.DerivedSeries(func(k int) float64 {
					running, before := 0.0, 0.0
					for other := range up {
						if running += up[other].At(k); other < i {
							before = running
						}
					}
					return scrape.BoolToFloat(2*running > float64(len(up)) && before == 0) * up[i].At(k)
				}, up...)
			if history := d.Faults.QuorumOf(c); history != nil {
				s.ScrapedMetrics.Nodes[v].ActiveControllerSeries = s.twoValuedSeries(history.ActivePeriodsOf(i), 1, 0)
			}
		}
	}
}

// addVoters returns the node indexes of a cluster's controllers. It adds a node for each dedicated
// controller.
func (s *Scraper) addVoters(d *Stage, cluster int) (nodes []int) {
	c := &d.Spec.Clusters[cluster]
	if c.Controllers == 0 {
		for _, b := range c.VoterBrokerIndexes() {
			nodes = append(nodes, d.Cluster.BrokerIDOffset(cluster)+b)
		}
	}
	for voter := range c.Controllers {
		var down []timespan.Span
		for _, x := range d.Faults.ControllerOutages() {
			if x.ClusterIndex == cluster && x.Voter == voter {
				down = append(down, x.Span)
			}
		}
		nodes = append(nodes, len(s.ScrapedMetrics.Nodes))
		s.ScrapedMetrics.Nodes = append(s.ScrapedMetrics.Nodes, scrape.Node{
			ClusterIndex: cluster, ID: faults.FirstControllerID + voter, UpSeries: s.twoValuedSeries(down, 0, 1),
		})
	}
	return nodes
}

// addThreadMetrics derives each broker's thread pool metrics from its CPU utilization. It assumes
// that the network threads and the I/O threads each do half of the work until the CPU is saturated.
func (s *Scraper) addThreadMetrics(d *Stage, intervals []load.SteadyInterval) {
	bytes := make([]float64, len(d.Streams))
	for b, broker := range d.Cluster.Brokers() {
		node, h := &s.ScrapedMetrics.Nodes[b], broker.Hardware
		config := &d.Spec.Clusters[node.ClusterIndex].Config
		lineFromCPU := func(metric func(use float64) float64) scrape.TimeSeries {
			return scrape.ComputedSeries(func(k int) float64 {
				at := max(s.scrapeTime(k), 0)
				w := &intervals[slices.IndexFunc(intervals, func(w load.SteadyInterval) bool { return at < w.To })]
				for _, x := range w.StreamSharesByBroker[b] {
					bytes[x.StreamIndex] = d.Streams[x.StreamIndex].RateAt(at) * float64(d.Streams[x.StreamIndex].MeanRecordBytes)
				}
				t, credit := load.Traffic{}, load.NewBurstCredit(h)
				t.SetRegular(w, b, bytes)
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
