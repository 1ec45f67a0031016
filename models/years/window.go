package years

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/flow"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

const (
	// before is how long a run goes before the first incident comes, so that groups are at work.
	before = 30 * time.Minute
	// after is how long it goes on behind the last one, so that readers catch up.
	after = 2 * time.Hour
	// longestCatchUp is after how long a run is no longer extended for brokers that have not caught up.
	longestCatchUp = 7 * 24 * time.Hour
)

// A counted is what a run has cost beyond a quiet one, and when its brokers lacked what others had.
type counted struct {
	cost    counts
	outages []flow.Outage
	spared  bool // each partition kept a copy that nothing had hit
	stake
}

// run counts a replication of some hours with these faults and no others.
func (s *Study) run(ctx context.Context, market *impact.Market, faults []scenario.Fault, lasts time.Duration, number int) (flow.Count, counts, error) {
	c, err := s.window(faults, lasts).NewRunner(market).Count(ctx, number)
	if err != nil {
		return c, nil, err
	}
	return c, s.table.read(c.Sheet.Observations()), nil
}

// window is some hours of the scenario with these faults.
func (s *Study) window(faults []scenario.Fault, lasts time.Duration) *flow.Plane {
	spec := *s.setup.spec
	spec.Faults, spec.Duration, spec.Warmup = faults, lasts, 0
	return flow.Sharing(&spec, s.setup.keyed).After(s.setup.kept(), s.setup.spec.Duration)
}

// lasts is how long a run with an incident is.
func (x *incident) lasts() time.Duration {
	ends := time.Duration(0)
	for i := range x.faults {
		ends = max(ends, x.faults[i].At+x.faults[i].Duration)
	}
	return (ends + after + x.extra).Round(time.Hour)
}

// market is where an incident's prices are bought.
func (s *Study) market(x *incident) *impact.Market {
	switch {
	case len(x.faults) > 1:
		return s.Rare
	case x.fine:
		return s.Fine
	}
	return s.Market
}

// count finds what an incident costs beyond a quiet time of the same length.
func (s *Study) count(ctx context.Context, x *incident) error {
	if len(x.faults) == 0 {
		x.cost, x.spared = make(counts, len(s.table.columns)), true
		return nil
	}
	s.extend(ctx, x)
	lasts := x.lasts()
	c, cost, err := s.run(ctx, s.market(x), x.faults, lasts, x.number)
	if err != nil {
		return err
	}
	for i := range c.Outages {
		c.Outages[i].To = min(c.Outages[i].To, sim.Time(lasts))
	}
	_, usual, err := s.run(ctx, s.Market, nil, lasts, x.number)
	if err != nil {
		return err
	}
	x.cost, x.outages = s.table.beyond(cost, usual), c.Outages
	x.spared, x.stake = s.setup.spares(x), s.setup.stakeOf(x)
	return nil
}

// extend makes an incident's run long enough for its brokers to recover and catch up.
func (s *Study) extend(ctx context.Context, x *incident) {
	inSync := func(lasts time.Duration) (at sim.Time) {
		for _, o := range s.window(x.faults, lasts).Outages(ctx, x.number) {
			at = max(at, o.To)
		}
		return at
	}
	x.extra = 0
	if lasts := x.lasts(); inSync(lasts) > sim.Time(lasts) {
		x.extra = min(inSync(lasts+longestCatchUp).Sub(0)-lasts, longestCatchUp-after) + after
	}
}

// counter tells how many of some incidents are counted.
func (s *Study) counter(what string, total int) func() {
	var lock sync.Mutex
	done := 0
	return func() {
		lock.Lock()
		defer lock.Unlock()
		done++
		if s.Progress != nil {
			s.Progress(what, done, total)
		}
	}
}

// first is the first error that is not for another one's sake.
func first(errs []error) error {
	var found error
	for _, err := range errs {
		if err != nil && (found == nil || errors.Is(found, context.Canceled)) {
			found = err
		}
	}
	return found
}

// lasting is how long an outage was.
func lasting(o flow.Outage) time.Duration { return o.To.Sub(o.From) }
