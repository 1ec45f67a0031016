package flow

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// RunWithScrapes is like Run but also returns the metrics that Prometheus would have scraped.
func (r *Runner) RunWithScrapes(ctx context.Context, number int) (result.Replication, *scrape.Run, error) {
	runner := *r
	runner.scraper = &scraper{}
	out, err := runner.Run(ctx, number)
	return out, &runner.scraper.scrapedMetrics, err
}

// A scraper records the state of a simulation at each Prometheus scrape. It never affects the
// results. A nil scraper does nothing.
type scraper struct {
	scrapedMetrics            scrape.Run
	impactsByPartition        [][]partitionImpact // outcomes of the incidents that affected each partition
	cumulativeRecordsByStream [][]float64         // cumulative record counts, for each producer and topic and then for each scrape
	sceneRecorder             *sceneRecorder      // nil unless the scrapes are taken for a replay
}

// A partitionImpact is the outcome of one incident for one partition.
type partitionImpact struct {
	at sim.Time
	impact.Outcome
}

func (s *scraper) start(d *simulation) {
	if s != nil {
		s.scrapedMetrics = scrape.Run{Spec: d.spec, Clock: scrape.NewClock(d.spec, d.seed), Groups: make([]scrape.Group, len(d.spec.Groups))}
		s.impactsByPartition = make([][]partitionImpact, d.cluster.PartitionCount())
		s.sceneRecorder.start(d)
	}
}

func (s *scraper) recordImpact(p int32, at sim.Time, o *impact.Outcome) {
	if s != nil {
		s.impactsByPartition[p] = append(s.impactsByPartition[p], partitionImpact{at, *o})
	}
}

// scrapeTime returns the time of scrape k. Scrapes before the start of the run see the initial
// state.
func (s *scraper) scrapeTime(k int) sim.Time { return sim.Time(max(s.scrapedMetrics.At(k), -1)) }

// stepSeries returns a series whose value can change only at the given times.
func (s *scraper) stepSeries(changes []sim.Time, value func(at sim.Time) float64) scrape.TimeSeries {
	var scrapes []int
	for _, at := range changes {
		if k := s.scrapedMetrics.FirstScrapeAtOrAfter(time.Duration(at)); k < s.scrapedMetrics.ScrapeCount {
			scrapes = append(scrapes, k)
		}
	}
	return scrape.StepSeries(scrapes, func(k int) float64 { return value(s.scrapeTime(k)) })
}

// denseSeries returns a series with one stored value per scrape.
func denseSeries(values []float64) scrape.TimeSeries {
	return scrape.ComputedSeries(func(k int) float64 { return values[max(k, 0)] })
}

// finish records all metrics except those of groups, which are recorded while the groups are
// simulated.
func (s *scraper) finish(d *simulation, intervals []steadyInterval) {
	if s == nil {
		return
	}
	s.addBrokersAndControllers(d)
	s.addThreadMetrics(d, intervals)
	scrape.AddInternalTopics(&s.scrapedMetrics, d.seed, controller.PlaceReplicas)
	for i := range d.streams {
		arrived := make([]float64, s.scrapedMetrics.ScrapeCount)
		for k := 1; k < len(arrived); k++ {
			arrived[k] = d.streams[i].RecordsBetween(0, s.scrapeTime(k))
		}
		s.cumulativeRecordsByStream = append(s.cumulativeRecordsByStream, arrived)
	}
	interimLeaders := d.interimLeadersByPartition()
	d.cluster.SetPlacementToTime(-1)
	for p := range d.cluster.Placement() {
		s.scrapedMetrics.Partitions = append(s.scrapedMetrics.Partitions, s.partitionSeries(d, int32(p), interimLeaders[p]))
	}
	for i := range d.spec.Producers {
		s.scrapedMetrics.AckedRecordsByProducer = append(s.scrapedMetrics.AckedRecordsByProducer, scrape.ComputedSeries(func(k int) float64 {
			sent, now := 0.0, max(s.scrapeTime(k), 0)
			for w := range d.producers {
				if x := &d.producers[w]; x.producerIndex == i {
					sent += x.offeredRecords(0, now) - x.unacknowledgedRecords(now)
				}
			}
			return math.Floor(max(sent, 0))
		}))
	}
}

func (sm *simulation) interimLeadersByPartition() [][]topology.InterimLeaderPeriod {
	periods := make([][]topology.InterimLeaderPeriod, sm.cluster.PartitionCount())
	for _, r := range sm.cluster.InterimLeaders() {
		periods[r.Partition] = append(periods[r.Partition], r)
	}
	return periods
}

// fencedPeriod returns the period in which the brokers of a fault are fenced.
func (sm *simulation) fencedPeriod(b *brokerFault) timespan.Span {
	x := timespan.Span{From: b.at, To: b.logRecoveryEnd()}
	if b.kind != scenario.BrokerStop {
		cluster := sm.cluster.ClusterOf(b.brokers[0])
		x.From = sm.nextQuorumTime(cluster, b.at.Add(sm.spec.Clusters[cluster].Config.SessionTimeout))
	}
	if !b.keepsRunning() && x.To != sim.Never {
		x.To = x.To.Add(sm.cluster.Broker(b.brokers[0]).Hardware.CleanLoad.Median)
	}
	x.To = sm.quorumOf(sm.cluster.ClusterOf(b.brokers[0])).NextActiveTime(x.To)
	return x
}

// nextQuorumTime returns the first time, from the given one on, at which a majority of a cluster's
// controllers is running. It returns sim.Never if there is no such time.
func (sm *simulation) nextQuorumTime(cluster int, at sim.Time) sim.Time {
	if history := sm.quorumOf(cluster); history != nil {
		return history.NextActiveTime(at)
	}
	for at != sim.Never {
		var down []int
		next := sim.Never
		for i := range sm.brokerFaults {
			if b := &sm.brokerFaults[i]; sm.cluster.ClusterOf(b.brokers[0]) == cluster && b.at <= at && at < b.restartAt() {
				down, next = slices.Concat(down, b.failedControllerIDs, colocatedControllers(&sm.cluster, sm.spec, b)), min(next, b.restartAt())
			}
		}
		if slices.Sort(down); 2*len(slices.Compact(down)) < sm.spec.Clusters[cluster].VoterCount() {
			break
		}
		at = next
	}
	return at
}

// twoValuedSeries returns a time series with two values. It has the first value (inside) during the
// given periods, and the second (outside) at all other times.
func (s *scraper) twoValuedSeries(spans []timespan.Span, inside, outside float64) scrape.TimeSeries {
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
func (s *scraper) addBrokersAndControllers(d *simulation) {
	for b, broker := range d.cluster.Brokers() {
		var down, fenced, starts []timespan.Span
		var restarts []sim.Time
		var stalls []scrape.UnresponsivePeriod
		for i := range d.brokerFaults {
			x := &d.brokerFaults[i]
			if !slices.Contains(x.brokers, kafka.BrokerID(b+1)) {
				continue
			}
			out := d.fencedPeriod(x)
			if x.partition != nil {
				fenced = append(fenced, out)
				continue
			}
			down, fenced, starts = append(down, timespan.Span{From: x.at, To: x.restartAt()}), append(fenced, out),
				append(starts, timespan.Span{From: x.restartAt(), To: out.To})
			if x.kind != scenario.BrokerPause {
				restarts = append(restarts, x.restartAt())
			}
			if x.kind == scenario.BrokerPause || x.kind == scenario.MachineLoss || x.kind == scenario.RackLoss {
				stalls = append(stalls, scrape.UnresponsivePeriod{
					From: time.Duration(x.at), To: time.Duration(x.restartAt()), FencedAt: time.Duration(out.From),
				})
			}
		}
		stalls = d.appendClientIsolation(stalls, kafka.BrokerID(b+1), fenced)
		slices.Sort(restarts)
		s.scrapedMetrics.Nodes = append(s.scrapedMetrics.Nodes, scrape.Node{
			ClusterIndex: d.cluster.ClusterOf(kafka.BrokerID(b + 1)), ID: broker.ID, IsBroker: true, UnresponsivePeriods: stalls,
			UpSeries: s.twoValuedSeries(down, 0, 1), FencedSeries: s.twoValuedSeries(fenced, 1, 0), BrokerState: s.twoValuedSeries(starts, scrape.BrokerStarting, scrape.BrokerRunning),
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
func (sm *simulation) appendClientIsolation(stalls []scrape.UnresponsivePeriod, b kafka.BrokerID, fenced []timespan.Span) []scrape.UnresponsivePeriod {
	for _, p := range sm.networkPartitions {
		if p.clusterIndex != sm.cluster.ClusterOf(b) || !p.brokerSides[b].isCutOffFrom(p.clientSides) {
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
func (s *scraper) addControllers(d *simulation) {
	for c := range d.spec.Clusters {
		voters := s.addVoters(d, c)
		var up []scrape.TimeSeries
		for _, v := range voters {
			up = append(up, s.scrapedMetrics.Nodes[v].UpSeries)
		}
		for i, v := range voters {
			s.scrapedMetrics.Nodes[v].IsController, s.scrapedMetrics.Nodes[v].ActiveControllerSeries = true, scrape.DerivedSeries(func(k int) float64 {
				running, before := 0.0, 0.0
				for other := range up {
					if running += up[other].At(k); other < i {
						before = running
					}
				}
				return scrape.BoolToFloat(2*running > float64(len(up)) && before == 0) * up[i].At(k)
			}, up...)
			if history := d.quorumOf(c); history != nil {
				s.scrapedMetrics.Nodes[v].ActiveControllerSeries = s.twoValuedSeries(history.ActivePeriodsOf(i), 1, 0)
			}
		}
	}
}

// addVoters returns the node indexes of a cluster's controllers. It adds a node for each dedicated
// controller.
func (s *scraper) addVoters(d *simulation, cluster int) (nodes []int) {
	c := &d.spec.Clusters[cluster]
	if c.Controllers == 0 {
		for _, b := range c.VoterBrokerIndexes() {
			nodes = append(nodes, d.cluster.BrokerIDOffset(cluster)+b)
		}
	}
	for voter := range c.Controllers {
		var down []timespan.Span
		for _, x := range d.controllerOutages {
			if x.ClusterIndex == cluster && x.Voter == voter {
				down = append(down, x.Span)
			}
		}
		nodes, s.scrapedMetrics.Nodes = append(nodes, len(s.scrapedMetrics.Nodes)), append(s.scrapedMetrics.Nodes, scrape.Node{ClusterIndex: cluster, ID: firstControllerID + voter, UpSeries: s.twoValuedSeries(down, 0, 1)})
	}
	return nodes
}

// addThreadMetrics derives each broker's thread pool metrics from its CPU utilization. It assumes
// that the network threads and the I/O threads each do half of the work until the CPU is saturated.
func (s *scraper) addThreadMetrics(d *simulation, intervals []steadyInterval) {
	bytes := make([]float64, len(d.streams))
	for b, broker := range d.cluster.Brokers() {
		node, h := &s.scrapedMetrics.Nodes[b], broker.Hardware
		config := &d.spec.Clusters[node.ClusterIndex].Config
		lineFromCPU := func(metric func(use float64) float64) scrape.TimeSeries {
			return scrape.ComputedSeries(func(k int) float64 {
				at := max(s.scrapeTime(k), 0)
				w := &intervals[slices.IndexFunc(intervals, func(w steadyInterval) bool { return at < w.to })]
				for _, x := range w.streamSharesByBroker[b] {
					bytes[x.streamIndex] = d.streams[x.streamIndex].RateAt(at) * float64(d.streams[x.streamIndex].MeanRecordBytes)
				}
				t, credit := traffic{}, newBurstCredit(h)
				t.setRegular(w, b, bytes)
				if w.extraTrafficByBroker != nil && !w.usesSpareCapacity {
					t.add(&w.extraTrafficByBroker[b])
				}
				return metric(credit.chargeTraffic(&t, h, 1)[host.CPU])
			})
		}
		node.RequestHandlerIdleFraction = lineFromCPU(func(use float64) float64 { return host.IdleThreadFraction(use, h.Cores, 2*config.IOThreads) })
		node.NetworkThreadIdleFraction = lineFromCPU(func(use float64) float64 { return host.IdleThreadFraction(use, h.Cores, 2*config.NetworkThreads) })
		node.RequestQueueSize = lineFromCPU(func(use float64) float64 {
			return math.Floor(min(host.MeanQueueLength(use, h.Cores), scrape.MaxQueuedRequests))
		})
	}
}
