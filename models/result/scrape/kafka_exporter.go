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
	FencedAt time.Duration // when the controllers fenced the broker; scenario.Forever if they did not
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
	refreshes []int // scrapes at which the exporter refreshed its metadata, in ascending order
}

// newKafkaExporter simulates the kafka_exporter of a cluster. e.clusterResponds must already be set
// for that cluster.
func (e *Exposition) newKafkaExporter(cluster int) kafkaExporter {
	var stalls []Stall
	for _, b := range e.brokerIndices() {
		if e.Nodes[b].Cluster == cluster {
			stalls = append(stalls, e.Nodes[b].Stalls...)
		}
	}
	x := kafkaExporter{refreshes: []int{0}}
	busyUntil, refreshed := e.Start, e.Start-e.metadataAge
	timedOut := time.Duration(math.MinInt64) // time of the last metadata refresh that was caused by a timeout
	for k := range e.Count {
		now := e.At(k)
		if now >= busyUntil {
			if now-refreshed >= metadataRefresh || timedOut > refreshed {
				refreshed, x.refreshes = now, append(x.refreshes, k)
			}
			busyUntil, timedOut = e.simulateCollection(cluster, stalls, now, timedOut)
		}
		x.up.Add(k, BoolToFloat(busyUntil-now < min(scrapeTimeout, e.Step)))
	}
	return x
}

// simulateCollection returns when a metrics collection that starts now ends, and when a timeout
// last made the exporter refresh its metadata. A fenced broker is assumed to stay in the exporter's
// metadata for a whole refresh interval, unless a timeout comes first.
func (e *Exposition) simulateCollection(cluster int, stalls []Stall, now, timedOut time.Duration) (end, lastTimeout time.Duration) {
	for limit := e.At(e.Count) + scrapeTimeout; now < limit; {
		// Without a broker that serves metadata, the exporter cannot learn that another one is fenced.
		hasMetadata := e.clusterResponds[cluster].At(e.FirstScrapeFrom(now)) == 1
		i := slices.IndexFunc(stalls, func(s Stall) bool {
			return s.contains(now) && (!hasMetadata || s.FencedAt > max(timedOut, now-metadataRefresh))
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

// cached returns a line that holds, at each scrape, the value of l at the exporter's last metadata
// refresh.
func (x *kafkaExporter) cached(l Line) Line {
	at := func(k int) float64 {
		i, _ := slices.BinarySearch(x.refreshes, k+1)
		return l.At(x.refreshes[max(i-1, 0)])
	}
	if l.valueAt != nil {
		return Continuous(at)
	}
	var changes []int
	for _, k := range l.changePoints {
		if i, _ := slices.BinarySearch(x.refreshes, k); i < len(x.refreshes) {
			changes = append(changes, x.refreshes[i])
		}
	}
	return Stepped(changes, at)
}

// cachedMetadataRow returns a row that kafka_exporter computes from its cached metadata.
func (e *Exposition) cachedMetadataRow(cluster int, line Line, values ...string) row {
	return e.clusterRow(cluster, e.exporters[cluster].cached(line), values...)
}

// whileExporterIsUp removes the samples of failed scrapes from the families of kafka_exporter.
func whileExporterIsUp(families []Family) []Family {
	for i := range families {
		source := families[i].rows
		families[i].rows = func(e *Exposition) []row {
			all := source(e)
			for r := range all {
				all[r].line = all[r].line.maskedBy(e.exporters[all[r].cluster].up)
			}
			return all
		}
	}
	return families
}

// responsiveLine returns a line that is 1 while a broker is running and responds to clients.
func (e *Exposition) responsiveLine(n *Node) Line {
	if len(n.Stalls) == 0 {
		return n.Up
	}
	var changes []int
	for _, s := range n.Stalls {
		changes = append(changes, e.FirstScrapeFrom(s.From), e.FirstScrapeFrom(s.To))
	}
	stalled := Stepped(changes, func(k int) float64 {
		return BoolToFloat(slices.ContainsFunc(n.Stalls, func(s Stall) bool { return s.contains(e.At(k)) }))
	})
	return Derived(func(k int) float64 { return n.Up.At(k) * (1 - stalled.At(k)) }, n.Up, stalled)
}

// describedMembers returns the member count of each group according to DescribeGroups, which covers
// classic groups only (GroupMetadataManager.describeGroups). A KIP-848 group reports kip848Value
// instead.
func describedMembers(kip848Value float64) rowsFunc {
	return func(e *Exposition) (all []row) {
		for g := range e.Groups {
			spec, members := &e.Spec.Groups[g], e.Groups[g].Members
			converted := e.stepAt(consumerProtocolSince(e.Spec, g))
			described := Derived(func(k int) float64 {
				if converted.At(k) == 1 {
					return kip848Value
				}
				return members.At(k)
			}, members, converted)
			all = append(all, e.clusterRow(spec.Cluster, described.maskedBy(e.Groups[g].CoordinatorUp), spec.Name))
		}
		return all
	}
}

// consumerProtocolSince returns when a group becomes a KIP-848 group: before the run, when the first
// migrated consumer joins, or never (scenario.Forever).
func consumerProtocolSince(spec *scenario.Spec, group int) time.Duration {
	g, since := &spec.Groups[group], scenario.Forever
	if g.Protocol == scenario.ConsumerProtocol {
		return -HistoryLength
	}
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Protocol != 0 && f.Target.Group == group && f.Duration != scenario.Forever {
			since = min(since, f.At+f.Duration+g.Startup)
		}
	}
	return since
}

// stepAt returns a line that is 0 before the given time and 1 from then on.
func (r *Run) stepAt(at time.Duration) Line {
	first := r.FirstScrapeFrom(at)
	if first >= r.Count {
		return Constant(0)
	}
	return Stepped([]int{first}, func(k int) float64 { return BoolToFloat(k >= first) })
}
