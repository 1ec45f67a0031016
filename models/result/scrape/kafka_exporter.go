package scrape

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Default timeouts and intervals of kafka_exporter and of the Prometheus that scrapes it.
const (
	// ExporterTimeout is how long kafka_exporter waits for one response (Sarama's Net.ReadTimeout).
	ExporterTimeout = 30 * time.Second
	metadataRefresh = 30 * time.Second // --refresh.metadata
	scrapeTimeout   = 10 * time.Second // Prometheus' scrape_timeout, which cannot exceed the interval
)

// A Stall is a period in which a broker neither responds to clients nor refuses their connections:
// it is paused, its machine is lost, or the network drops their packets. Times are relative to the
// start of the run.
type Stall struct {
	From, To time.Duration // To is exclusive, and scenario.Forever if the stall does not end
	Fenced   time.Duration // when the controllers fenced the broker; scenario.Forever if they did not
}

func (s Stall) contains(at time.Duration) bool { return s.From <= at && at < s.To }

// A kafkaExporter is the state of one cluster's kafka_exporter at each scrape.
//
// The exporter queries one partition at a time, and a scrape that arrives during a collection waits
// for that collection (Collect and collect in kafka_exporter.go). One unresponsive broker therefore
// fails whole scrapes, until it responds again or until a request times out and the refreshed
// metadata no longer lists it.
type kafkaExporter struct {
	up        Line  // 1 if the scrape completed within its timeout
	refreshes []int // the scrapes at which it refreshed its metadata, ascending
}

// newKafkaExporter simulates the exporter of a cluster. It requires e.alive.
func (e *Exposition) newKafkaExporter(cluster int) kafkaExporter {
	var stalls []Stall
	for _, b := range e.brokers() {
		if e.Nodes[b].Cluster == cluster {
			stalls = append(stalls, e.Nodes[b].Stalls...)
		}
	}
	x := kafkaExporter{refreshes: []int{0}}
	busyUntil, refreshed := e.Start, e.Start-e.metadataAge
	timedOut := time.Duration(math.MinInt64) // the last metadata refresh that a timeout caused
	for k := range e.Count {
		now := e.At(k)
		if now >= busyUntil {
			if now-refreshed >= metadataRefresh || timedOut > refreshed {
				refreshed, x.refreshes = now, append(x.refreshes, k)
			}
			busyUntil, timedOut = e.collect(cluster, stalls, now, timedOut)
		}
		x.up.Add(k, Flag(busyUntil-now < min(scrapeTimeout, e.Step)))
	}
	return x
}

// collect returns when a collection that starts now ends, and when a timeout last made the exporter
// refresh its metadata. A fenced broker is assumed to stay in the exporter's metadata for a whole
// refresh interval, unless a timeout comes first.
func (e *Exposition) collect(cluster int, stalls []Stall, now, timedOut time.Duration) (end, lastTimeout time.Duration) {
	for limit := e.At(e.Count) + scrapeTimeout; now < limit; {
		// Without a broker that serves metadata, the exporter cannot learn that another one is fenced.
		hasMetadata := e.alive[cluster].At(e.From(now)) == 1
		i := slices.IndexFunc(stalls, func(s Stall) bool {
			return s.contains(now) && (!hasMetadata || s.Fenced > max(timedOut, now-metadataRefresh))
		})
		switch {
		case i < 0:
			return now, timedOut
		case stalls[i].To < now+ExporterTimeout:
			now = stalls[i].To
		default:
			now += ExporterTimeout
			timedOut = now
		}
	}
	return now, timedOut
}

// cached returns a line as of the exporter's last metadata refresh.
func (x *kafkaExporter) cached(l Line) Line {
	at := func(k int) float64 {
		i, _ := slices.BinarySearch(x.refreshes, k+1)
		return l.At(x.refreshes[max(i-1, 0)])
	}
	if l.flow != nil {
		return Flowing(at)
	}
	var changes []int
	for _, k := range l.from {
		if i, _ := slices.BinarySearch(x.refreshes, k); i < len(x.refreshes) {
			changes = append(changes, x.refreshes[i])
		}
	}
	return Stepped(changes, at)
}

// ofMetadata is a row that kafka_exporter takes from its cached metadata.
func (e *Exposition) ofMetadata(cluster int, line Line, values ...string) row {
	return e.ofCluster(cluster, e.exporters[cluster].cached(line), values...)
}

// whileExporterIsUp removes the samples of failed scrapes from the families of kafka_exporter.
func whileExporterIsUp(families []Family) []Family {
	for i := range families {
		of := families[i].rows
		families[i].rows = func(e *Exposition) []row {
			all := of(e)
			for r := range all {
				all[r].line = all[r].line.where(e.exporters[all[r].cluster].up)
			}
			return all
		}
	}
	return families
}

// responsive is 1 while a broker runs and responds to clients.
func (e *Exposition) responsive(n *Node) Line {
	if len(n.Stalls) == 0 {
		return n.Up
	}
	var changes []int
	for _, s := range n.Stalls {
		changes = append(changes, e.From(s.From), e.From(s.To))
	}
	stalled := Stepped(changes, func(k int) float64 {
		return Flag(slices.ContainsFunc(n.Stalls, func(s Stall) bool { return s.contains(e.At(k)) }))
	})
	return Derived(func(k int) float64 { return n.Up.At(k) * (1 - stalled.At(k)) }, n.Up, stalled)
}

// describedMembers are the members of each group according to DescribeGroups, which covers classic
// groups only (GroupMetadataManager.describeGroups). A KIP-848 group has the given value instead.
func describedMembers(ofKIP848 float64) rows {
	return func(e *Exposition) (all []row) {
		for g := range e.Groups {
			spec, members := &e.Spec.Groups[g], e.Groups[g].Members
			converted := e.since(consumerProtocolSince(e.Spec, g))
			described := Derived(func(k int) float64 {
				if converted.At(k) == 1 {
					return ofKIP848
				}
				return members.At(k)
			}, members, converted)
			all = append(all, e.ofCluster(spec.Cluster, described.where(e.Groups[g].Served), spec.Name))
		}
		return all
	}
}

// consumerProtocolSince returns when a group becomes a KIP-848 group: before the run, when the first
// migrated consumer joins, or never (scenario.Forever).
func consumerProtocolSince(spec *scenario.Spec, group int) time.Duration {
	g, since := &spec.Groups[group], scenario.Forever
	if g.Protocol == scenario.ConsumerProtocol {
		return -Past
	}
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Protocol != 0 && f.Target.Group == group && f.Duration != scenario.Forever {
			since = min(since, f.At+f.Duration+g.Startup)
		}
	}
	return since
}

// since is 1 from a time on, and 0 before it.
func (r *Run) since(at time.Duration) Line {
	first := r.From(at)
	if first >= r.Count {
		return Flat(0)
	}
	return Stepped([]int{first}, func(k int) float64 { return Flag(k >= first) })
}
