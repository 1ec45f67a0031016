package years

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/failures"
	"github.com/kafkasim/kafkasim/models/markov"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

const (
	// cycles is how many runs of a replica set's outages are simulated, each some microseconds; where few of
	// them carry the answer, up to mostCycles.
	cycles, mostCycles = 50_000, 800_000
	// settles is by how much longer copies may lack something: a broker starts and is let in.
	settles = 20 * time.Second
	// events is how many failures of many brokers are looked at for whom of a set they hit.
	events = 2_000
	// mostOutages is how many kinds of outages of a set are told apart.
	mostOutages = 60
)

// A way is a replica set that lost all copies in some way.
type way struct {
	markov.Path
	set     []int
	outages []outage
}

// An outage is what takes copies of a set away.
type outage struct {
	markov.Outage
	fault int
	kind  scenario.FaultKind
	extra time.Duration // that they lack something after they are back
}

// addWhole finds how often all copies of some partition are away at once, one failure after the
// other, and simulates some of the ways in which that happens. What takes all of them alone is a
// single incident.
func (s *Study) addWhole(ctx context.Context) error {
	groups := s.setup.alikeSets()
	var harmful, harmless []way
	rough, doubt := 0.0, ""
	for _, sets := range groups {
		s.sets += len(sets)
		outages := s.outagesOf(sets)
		set := markov.Set{Copies: len(sets[0])}
		for i := range outages {
			set.Outages = append(set.Outages, outages[i].Outage)
		}
		if len(sets[0]) < 2 || len(outages) == 0 {
			continue
		}
		paths, rate := markov.Paths(set, cycles, mostCycles, s.setup.spec.Seed)
		doubt = cmp.Or(doubt, rate.Doubt())
		if rate.Value > 0 {
			rough = max(rough, (rate.Interval.High-rate.Interval.Low)/2/rate.Value)
		}
		for i := range outages { // each of the other copies is away for a little longer than is known
			rough = max(rough, float64(len(sets[0])-1)*float64(settles)/float64(outages[i].Mean+settles))
		}
		harmful, harmless = slices.Grow(harmful, len(paths)), slices.Grow(harmless, len(paths))
		for i, p := range paths {
			p.Rate *= float64(len(sets)) * float64(s.setup.spec.Duration) / float64(markov.Year)
			w := way{p, sets[i%len(sets)], outages}
			if s.setup.harms(&w) {
				harmful = append(harmful, w)
			} else {
				harmless = append(harmless, w)
			}
		}
	}
	for _, x := range []struct {
		what string
		ways []way
		sure bool
	}{{"all copies, one by one", harmful, false}, {"all copies away for a while", harmless, true}} {
		if err := s.addWays(ctx, kind{what: x.what, sure: x.sure, rough: rough, doubt: doubt}, x.ways); err != nil {
			return err
		}
	}
	return nil
}

func (s *Study) addWays(ctx context.Context, k kind, ways []way) error {
	if len(ways) == 0 {
		return nil
	}
	k.certain = !k.sure && !slices.ContainsFunc(ways, func(w way) bool { return !s.setup.destroys(&w) })
	for i := range ways {
		k.often += ways[i].Rate
	}
	return s.refine(ctx, &k, func(n int) []incident {
		var chosen []incident
		for i, w := range choose(ways, func(w *way) float64 { return w.Rate }, n, s.setup.spec.Seed) {
			chosen = append(chosen, incident{faults: s.setup.faultsOf(&w, (float64(i)+0.5)/float64(n))})
		}
		return chosen
	})
}

// destroys says whether a way takes the data of all copies, of partitions that nobody reads: then
// records are lost for certain.
func (s *setup) destroys(w *way) bool {
	return len(s.spec.Groups) == 0 && !slices.ContainsFunc(w.Begun, func(b markov.Begun) bool { return w.outages[b.Outage].kind != scenario.DiskLoss })
}

// written is how long a machine keeps records in memory only, at most: the kernel writes pages that are
// older than 30 s, and looks every 5 s (vm.dirty_expire_centisecs, vm.dirty_writeback_centisecs).
const written = time.Minute

// harms says whether acknowledged records may be lost. Where all producers wait for all copies and
// no old copy may lead, the last one to go has all that was acknowledged, and leads when it is back: that
// takes a disk or a machine that has lost its data. Where two copies are needed to write, the one before
// has all of it too, and leads if it is eligible.
func (s *setup) harms(w *way) bool {
	if !s.confirmed() || slices.ContainsFunc(s.spec.Topics, func(t scenario.Topic) bool { return t.Config.UncleanElection }) {
		return true
	}
	last := w.Begun[len(w.Begun)-1]
	if !loses(w.outages[last.Outage].kind) {
		return false
	}
	alone := slices.ContainsFunc(s.spec.Clusters, func(c scenario.Cluster) bool { return !c.ELR }) ||
		slices.ContainsFunc(s.spec.Topics, func(t scenario.Topic) bool { return t.Config.MinInsyncReplicas < 2 })
	if alone || len(w.outages[last.Outage].Takes) > 1 || len(w.Begun) < 2 {
		return true
	}
	before := w.Begun[len(w.Begun)-2]
	return loses(w.outages[before.Outage].kind) || last.After-before.After < written
}

// loses says whether a fault takes records from a copy.
func loses(kind scenario.FaultKind) bool {
	return kind == scenario.DiskLoss || kind == scenario.MachineLoss || kind == scenario.RackLoss
}

// faultsOf are a way's faults, at an hour that is a share of the period.
func (s *setup) faultsOf(w *way, hour float64) []scenario.Fault {
	at := before + time.Duration(hour*float64(s.period))
	var faults []scenario.Fault
	for _, b := range w.Begun {
		o := &w.outages[b.Outage]
		for _, c := range o.Takes {
			f := s.spec.Faults[o.fault]
			f.Process, f.Drawn, f.Kind, f.At = nil, true, o.kind, at+b.After-w.Begun[0].After
			f.Duration = max(time.Second, b.Lasts-o.extra)
			f.Target = s.brokerAt(w.set[c])
			faults = append(faults, f)
		}
	}
	return faults
}

// alikeSets are the different replica sets, those together whose copies share racks alike.
func (s *setup) alikeSets() [][][]int {
	var groups [][][]int
	var keys []string
	for _, set := range markov.Copysets(s.placements[0]) {
		key := s.pattern(set)
		i := slices.Index(keys, key)
		if i < 0 {
			i = len(keys)
			keys, groups = append(keys, key), append(groups, nil)
		}
		groups[i] = append(groups[i], set)
	}
	return groups
}

// pattern is a set's cluster, and which of its copies stand in one rack.
func (s *setup) pattern(set []int) string {
	racks := make([]string, len(set))
	first := make([]int, len(set))
	cluster := s.brokerAt(set[0]).Cluster
	for i, b := range set {
		t := s.brokerAt(b)
		racks[i] = s.spec.Clusters[t.Cluster].Brokers[t.Node-1].Rack
		first[i] = slices.Index(racks[:i+1], racks[i])
	}
	return fmt.Sprint(cluster, first)
}

// outagesOf is what takes copies of alike sets away, a set.
func (s *Study) outagesOf(sets [][]int) []outage {
	var all []outage
	for i := range s.setup.spec.Faults {
		f := &s.setup.spec.Faults[i]
		if f.Process == nil || f.Process.Law == scenario.TracedFaults {
			continue
		}
		all = append(all, s.hitsOf(i, sets)...)
	}
	slices.SortStableFunc(all, func(a, b outage) int { // those that are away most come first
		return int(math.Copysign(1, b.Rate*float64(b.Mean)-a.Rate*float64(a.Mean)))
	})
	return all[:min(len(all), mostOutages)]
}

// hitsOf is how often a random fault takes which copies. What hits single brokers is known; of what
// hits several, many failures are looked at.
func (s *Study) hitsOf(fault int, sets [][]int) []outage {
	f := &s.setup.spec.Faults[fault]
	p, copies := f.Process, len(sets[0])
	units := s.setup.units[fault]
	if len(units) == 0 {
		return nil
	}
	yearly := float64(len(units)) * float64(markov.Year) / p.MeanUp() // while it is up
	extra, quantile := s.extra(fault), quantiles(&p.Duration)
	outageOf := func(takes []int, kind scenario.FaultKind, rate float64) outage {
		o := outage{fault: fault, kind: kind, extra: extra}
		o.Takes, o.Rate, o.Mean = takes, rate, time.Duration(p.Duration.MeanAway())+extra
		if p.Duration.Distribution != scenario.ExponentialTime {
			o.Draw = func(draws *rng.Stream) time.Duration {
				return max(1, time.Duration(quantile(draws.OpenFloat64()))) + extra
			}
		}
		return o
	}
	if units[0].Kind == scenario.TargetBroker && p.Together == (scenario.Together{}) && p.Emptied == 0 {
		var all []outage
		for c := range copies {
			all = append(all, outageOf([]int{c}, f.Kind, yearly/float64(len(units))))
		}
		return all
	}
	var found []outage
	draws := rng.New(s.setup.spec.Seed, fmt.Sprintf("year/fault %d", fault), "whom it hits")
	for n := range events {
		set := sets[n%len(sets)]
		for kind, takes := range s.setup.takenOf(failures.Hits(s.setup.spec, f, units[n%len(units)], time.Minute, &draws), set) {
			if len(takes) == 0 || len(takes) == copies {
				continue
			}
			i := slices.IndexFunc(found, func(o outage) bool { return o.kind == scenario.FaultKind(kind) && slices.Equal(o.Takes, takes) })
			if i < 0 {
				i = len(found)
				found = append(found, outageOf(takes, scenario.FaultKind(kind), 0))
			}
			found[i].Rate += yearly / events
		}
	}
	return found
}

// takenOf is which copies of a set faults hit, by kind of fault.
func (s *setup) takenOf(faults []scenario.Fault, set []int) [][]int {
	taken := make([][]int, int(scenario.Evacuation)+1)
	for c, b := range set {
		for i := range faults {
			if slices.Contains(s.brokersOf(&faults[i].Target), b) {
				taken[faults[i].Kind] = append(taken[faults[i].Kind], c)
				break
			}
		}
	}
	return taken
}

// extra is for how long copies are not in sync after their broker is back: as long as in the single
// incidents, on average.
func (s *Study) extra(fault int) time.Duration {
	sum, n := time.Duration(0), 0
	for i := range s.kinds {
		if !slices.Equal(s.kinds[i].of, []int{fault}) {
			continue
		}
		for _, x := range s.kinds[i].examples {
			for k, o := range x.outages {
				if k < len(x.faults) {
					sum, n = sum+max(0, lasting(o)-x.faults[k].Duration), n+1
				}
			}
		}
	}
	if n == 0 {
		return 0
	}
	return sum / time.Duration(n)
}
