package years

import (
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// Options are the choices of a study.
type Options struct {
	Market *impact.Market // where its days buy what incidents cost
	// Rare is where they buy what several failures at a time cost: hardly two of these are alike, so that
	// many that are simulated once or twice tell more than one that is simulated often.
	Rare *impact.Market
	// Fine is where they buy what decides the result: its prices have Finely times as many incidents.
	Fine *impact.Market
	// Incidents is how many of each kind are simulated, at least 12.
	Incidents int
	// Each calls do for 0..n-1, as many at a time as it likes. The result does not depend on it.
	Each func(n int, do func(i int))
	// Like is a study of the same scenario with other rates of failures: what one costs is taken from
	// there. It may be nil.
	Like *Study
	// Progress is told how many incidents are counted; it may be nil.
	Progress func(what string, done, total int)
}

// A Study is what the random faults of a scenario cost in its duration: kinds of incidents, each with
// how often it comes and what some of them have cost.
type Study struct {
	Options
	setup   setup
	table   table
	latency *stats.Sketch // of writes while nothing is broken, in ns; nil: not asked for
	kinds   []kind
	singles int // how many of the kinds are one failure, of some brokers
	sets    int // different replica sets
}

// A kind of incident.
type kind struct {
	what     string
	often    float64 // in a run, on average
	human    bool
	sure     bool       // what it costs of acknowledged records is nothing, whatever the runs show
	certain  bool       // it always loses some
	rough    float64    // half the 95 % interval of how often it comes, as a share of it
	doubt    string     // in words, of how often it comes
	of       []int      // the random faults that it is made of
	examples []incident // the simulated ones; none where all that it can cost does not matter
	ceiling  float64    // then the most records that one can cost, on average
}

// An incident is faults that meet, and what they cost.
type incident struct {
	faults []scenario.Fault
	number int           // of the run, which says where partitions stand
	fine   bool          // its price is of the Fine market
	extra  time.Duration // added to its run, for brokers that take long to catch up
	counted
}

// New simulates what the faults of a scenario cost.
func New(ctx context.Context, spec *scenario.Spec, options Options) (*Study, error) {
	s := &Study{Options: options, setup: setup{spec: spec, period: periodOf(spec), keyed: new(workload.Shares)}}
	s.setup.findPeaks()
	for i := range spec.Faults {
		s.setup.units = append(s.setup.units, spec.Units(&spec.Faults[i]))
	}
	s.setup.placements = make([][][]int, Finely*options.Incidents)
	for i := range s.setup.placements {
		s.setup.placements[i] = s.setup.placement(i)
	}
	if err := s.simulateQuiet(ctx); err != nil {
		return nil, err
	}
	if s.Like == nil {
		if err := s.findLatency(ctx); err != nil {
			return nil, err
		}
	}
	for _, add := range []func(context.Context) error{s.addSingles, s.addPairs, s.addWhole, s.sharpen} {
		if err := add(ctx); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// price simulates incidents.
func (s *Study) price(ctx context.Context, what string, incidents []incident) error {
	errs := make([]error, len(incidents))
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	tell := s.counter(what, len(incidents))
	s.Each(len(incidents), func(i int) {
		if errs[i] = s.count(ctx, &incidents[i]); errs[i] != nil {
			stop()
			return
		}
		tell()
	})
	return first(errs)
}

const (
	// few is how many incidents of a kind are simulated that takes many prices, to begin with.
	few = 4
	// matters is the share of all that is lost from which on a kind is simulated at all, and vague that
	// by which it may be wrong.
	matters, vague = 0.03, 0.15
)

// refine simulates incidents of a kind and adds it: none where they cannot matter, else few, and then
// more while they may.
func (s *Study) refine(ctx context.Context, k *kind, choose func(n int) []incident) error {
	at := len(s.kinds)
	s.kinds = append(s.kinds, kind{})
	if s.Like != nil {
		if i := slices.IndexFunc(s.Like.kinds, func(o kind) bool { return o.what == k.what }); i >= 0 {
			k.examples, k.ceiling = s.Like.kinds[i].examples, s.Like.kinds[i].ceiling
			s.kinds[at] = *k
			return nil
		}
	}
	first := choose(few)
	for i := range first {
		k.ceiling += s.ceiling(&first[i]) / float64(len(first))
	}
	if s.kinds[at] = *k; !s.weighs(k, matters) {
		return nil
	}
	for n := few; ; n = min(2*n, s.Incidents) {
		k.examples = choose(n)
		if err := s.price(ctx, k.what, k.examples); err != nil {
			return err
		}
		s.kinds[at] = *k
		if n >= s.Incidents || !s.weighs(k, vague) {
			return nil
		}
	}
}

// unasked is a share of all records that nobody asks about: ten nines are enough.
const unasked = 1e-10

// weighs says whether what is not known of a kind is more than a share of all that is lost, and than
// anybody asks about, which is a record at least.
func (s *Study) weighs(k *kind, share float64) bool {
	least := max(1, unasked*s.table.quietOf(generated))
	for _, q := range []quantity{s.table.column(s.table.at(lostAcked)), s.table.allLost("")} {
		e := s.costs(k, q)
		unknown := max(e.high-e.mean, e.mean-e.low)
		if len(k.examples) == few { // that are alike by chance say nothing of how far others are off
			unknown = max(unknown, e.mean)
		}
		if k.often*unknown > max(least, share*s.expected(q).mean) {
			return true
		}
	}
	return false
}

// ceiling is how many records are at stake where an incident takes all copies of partitions: what came
// for them until the last one was back, and what they had kept that nobody reads.
func (s *Study) ceiling(x *incident) float64 {
	if len(x.faults) == 0 { // a failure that hit nobody
		return 0
	}
	hit, from, to := make(map[int]bool), x.faults[0].At, time.Duration(0)
	for i := range x.faults {
		f := &x.faults[i]
		brokers := s.setup.brokersOf(&f.Target)
		if f.Target.Kind == scenario.TargetLeaderOf || f.Target.Kind == scenario.TargetFollowerOf {
			brokers = s.setup.placements[x.number][s.setup.partition(&f.Target)]
		}
		for _, b := range brokers {
			hit[b] = true
		}
		to = max(to, f.At+f.Duration)
	}
	return s.setup.loadOf(x.number, func(replicas []int) bool { return shared(replicas, hit) == len(replicas) }) * (to - from + s.setup.unread()).Seconds()
}
