package flow

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Scraped runs replication number as Run does, and tells what Prometheus would have scraped of it.
func (r *Runner) Scraped(ctx context.Context, number int) (result.Replication, *scrape.Run, error) {
	own := *r
	own.scraper = &scraper{}
	out, err := own.Run(ctx, number)
	return out, &own.scraper.run, err
}

// A scraper takes down how a day stands at each scrape. A nil one does nothing, and none changes anything.
type scraper struct {
	run     scrape.Run
	blows   [][]blow    // by partition
	brought [][]float64 // records, by stream and scrape
}

// A blow is what an incident did to a partition.
type blow struct {
	at sim.Time
	impact.Outcome
}

func (s *scraper) begin(d *day) {
	if s != nil {
		s.run = scrape.Run{Spec: d.spec, Clock: scrape.NewClock(d.spec, d.seed), Groups: make([]scrape.Group, len(d.spec.Groups))}
		s.blows = make([][]blow, len(d.cluster.placed))
	}
}

func (s *scraper) hit(p int32, at sim.Time, o *impact.Outcome) {
	if s != nil {
		s.blows[p] = append(s.blows[p], blow{at, *o})
	}
}

// at is the time of a scrape; those before the run see it as it is before anything happens.
func (s *scraper) at(k int) sim.Time { return sim.Time(max(s.run.At(k), -1)) }

// stepped is a line that changes at some times at most.
func (s *scraper) stepped(changes []sim.Time, value func(at sim.Time) float64) scrape.Line {
	var scrapes []int
	for _, at := range changes {
		if k := s.run.From(time.Duration(at)); k < s.run.Count {
			scrapes = append(scrapes, k)
		}
	}
	return scrape.Stepped(scrapes, func(k int) float64 { return value(s.at(k)) })
}

// dense is a line with a value of each scrape.
func dense(values []float64) scrape.Line {
	return scrape.Flowing(func(k int) float64 { return values[max(k, 0)] })
}

// finish takes down all but the groups, which have been seen as they went through the day.
func (s *scraper) finish(d *day, watches []watch) {
	if s == nil {
		return
	}
	s.nodes(d)
	s.threads(d, watches)
	scrape.AddInternalTopics(&s.run, d.seed, controller.PlaceReplicas)
	for i := range d.streams {
		brought := make([]float64, s.run.Count)
		for k := 1; k < len(brought); k++ {
			brought[k] = d.streams[i].records(0, s.at(k))
		}
		s.brought = append(s.brought, brought)
	}
	reigns := make([][]reign, len(d.cluster.placed))
	for _, r := range d.cluster.reigns.all {
		reigns[r.partition] = append(reigns[r.partition], r)
	}
	d.cluster.at(-1)
	for p := range d.cluster.placed {
		s.run.Partitions = append(s.run.Partitions, s.partition(d, int32(p), reigns[p]))
	}
	for i := range d.spec.Producers {
		s.run.Sent = append(s.run.Sent, scrape.Flowing(func(k int) float64 {
			sent, now := 0.0, max(s.at(k), 0)
			for w := range d.writers {
				if x := &d.writers[w]; x.producer == i {
					sent += x.offered(0, now) - x.missing(now)
				}
			}
			return math.Floor(max(sent, 0))
		}))
	}
}

// fenced is for how long controllers have fenced the brokers of a breakage.
func (d *day) fenced(b *breakage) span {
	x := span{b.at, b.recovered()}
	if b.kind != scenario.BrokerStop {
		cluster := d.cluster.clusterOf(b.brokers[0])
		x.from = d.nextQuorum(cluster, b.at.Add(d.spec.Clusters[cluster].Config.SessionTimeout))
	}
	if b.kind != scenario.BrokerPause && x.to != sim.Never {
		x.to = x.to.Add(d.cluster.nodes[b.brokers[0]-1].Hardware.CleanLoad.Median)
	}
	return x
}

// nextQuorum returns the first time, from the given one on, at which a majority of a cluster's
// controllers is running. It returns sim.Never if there is no such time.
func (d *day) nextQuorum(cluster int, at sim.Time) sim.Time {
	for at != sim.Never {
		var down []int
		next := sim.Never
		for i := range d.broken {
			if b := &d.broken[i]; d.cluster.clusterOf(b.brokers[0]) == cluster && b.at <= at && at < b.ends() {
				down, next = slices.Concat(down, b.voters, d.cluster.combined(d.spec, b)), min(next, b.ends())
			}
		}
		if slices.Sort(down); 2*len(slices.Compact(down)) < d.spec.Clusters[cluster].Voters() {
			break
		}
		at = next
	}
	return at
}

// during is a line that has one value in some spans, and another one else.
func (s *scraper) during(spans []span, then, otherwise float64) scrape.Line {
	var changes []sim.Time
	for _, x := range spans {
		changes = append(changes, x.from, x.to)
	}
	return s.stepped(changes, func(at sim.Time) float64 {
		if slices.ContainsFunc(spans, func(x span) bool { return x.from <= at && at < x.to }) {
			return then
		}
		return otherwise
	})
}

// nodes are brokers and controllers.
func (s *scraper) nodes(d *day) {
	for b, broker := range d.cluster.nodes {
		var away, fenced, starts []span
		var restarts []sim.Time
		var stalls []scrape.Stall
		for i := range d.broken {
			x := &d.broken[i]
			if !slices.Contains(x.brokers, kafka.BrokerID(b+1)) {
				continue
			}
			out := d.fenced(x)
			away, fenced, starts = append(away, span{x.at, x.ends()}), append(fenced, out), append(starts, span{x.ends(), out.to})
			if x.kind != scenario.BrokerPause {
				restarts = append(restarts, x.ends())
			}
			if x.kind == scenario.BrokerPause || x.kind == scenario.MachineLoss || x.kind == scenario.RackLoss {
				stalls = append(stalls, scrape.Stall{From: time.Duration(x.at), To: time.Duration(x.ends()), Fenced: time.Duration(out.from)})
			}
		}
		slices.Sort(restarts)
		s.run.Nodes = append(s.run.Nodes, scrape.Node{
			Cluster: d.cluster.clusterOf(kafka.BrokerID(b + 1)), ID: broker.ID, Broker: true, Stalls: stalls,
			Up: s.during(away, 0, 1), Fenced: s.during(fenced, 1, 0), State: s.during(starts, scrape.Starting, scrape.Running),
			Incarnation: s.stepped(restarts, func(at sim.Time) float64 {
				n, _ := slices.BinarySearch(restarts, at+1)
				return float64(n)
			}),
		})
	}
	s.controllers(d)
}

// controllers makes the first voter that runs the active one, while a majority does.
func (s *scraper) controllers(d *day) {
	for c := range d.spec.Clusters {
		voters := s.voters(d, c)
		var up []scrape.Line
		for _, v := range voters {
			up = append(up, s.run.Nodes[v].Up)
		}
		for i, v := range voters {
			s.run.Nodes[v].Controller, s.run.Nodes[v].Active = true, scrape.Derived(func(k int) float64 {
				running, before := 0.0, 0.0
				for other := range up {
					if running += up[other].At(k); other < i {
						before = running
					}
				}
				return scrape.Flag(2*running > float64(len(up)) && before == 0) * up[i].At(k)
			}, up...)
		}
	}
}

// voters are the nodes of a cluster's controllers; it adds those that are no brokers.
func (s *scraper) voters(d *day, cluster int) (nodes []int) {
	c := &d.spec.Clusters[cluster]
	if c.Controllers == 0 {
		for _, b := range c.VotingBrokers() {
			nodes = append(nodes, d.cluster.before[cluster]+b)
		}
	}
	for id := 101; id < 101+c.Controllers; id++ {
		var away []span
		for i := range d.broken {
			if x := &d.broken[i]; d.cluster.clusterOf(x.brokers[0]) == cluster && slices.Contains(x.voters, id) {
				away = append(away, span{x.at, x.ends()})
			}
		}
		nodes, s.run.Nodes = append(nodes, len(s.run.Nodes)), append(s.run.Nodes, scrape.Node{Cluster: cluster, ID: id, Up: s.during(away, 0, 1)})
	}
	return nodes
}

// threads follow from how busy a broker's processors are, as if each pool did half of the work until they have no
// time left.
func (s *scraper) threads(d *day, watches []watch) {
	bytes := make([]float64, len(d.streams))
	for b, broker := range d.cluster.nodes {
		node, h := &s.run.Nodes[b], broker.Hardware
		config := &d.spec.Clusters[node.Cluster].Config
		by := func(figure func(use float64) float64) scrape.Line {
			return scrape.Flowing(func(k int) float64 {
				at := max(s.at(k), 0)
				w := &watches[slices.IndexFunc(watches, func(w watch) bool { return at < w.to })]
				for _, x := range w.duties[b] {
					bytes[x.stream] = d.streams[x.stream].rate(at) * float64(d.streams[x.stream].size)
				}
				t, saved := w.traffic(b, bytes), newCredit(h)
				if w.extra != nil && !w.fills {
					t.add(&w.extra[b])
				}
				return figure(saved.spend(&t, h, 1)[host.CPU])
			})
		}
		node.HandlersIdle = by(func(use float64) float64 { return host.IdleThreads(use, h.Cores, 2*config.IOThreads) })
		node.NetworkIdle = by(func(use float64) float64 { return host.IdleThreads(use, h.Cores, 2*config.NetworkThreads) })
		node.Queue = by(func(use float64) float64 { return math.Floor(min(host.Queued(use, h.Cores), scrape.FullQueue)) })
	}
}
