package impact

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Options are the choices of a market.
type Options struct {
	Incidents int // that each price can draw, at least 12 unless Roughly; 0: 20
	Workers   int // runs that are simulated at a time, at least 1
	// Progress is told, from one goroutine at a time, what is simulated and how much of it is done.
	// It may be nil.
	Progress func(what string, done, total int)
	// Roughly is for who asks for very many incidents: what many records a second would show is told
	// from fewer, by the power of the load that these show.
	Roughly bool
	Stock   *Stock // what other days have simulated and this one may take; nil: nothing
}

// A Stock has what was simulated for prices, by what that was: days that are alike in it
// share it.
type Stock struct {
	lots   shelf[*lot]
	quiets shelf[*Quiet]
	rests  shelf[*Rest]
	idles  shelf[float64]
	steady shelf[*timelapse.Steady]
}

const (
	fewestIncidents  = 12
	defaultIncidents = 20
)

// A Market has the prices of one day. All its runs share it, and it may be asked by several
// goroutines: a price is bought when the first one asks, once, and is the same whoever that
// was.
type Market struct {
	spec      *scenario.Spec
	incidents int
	highest   int // 2^highest records a second and partition are simulated at most
	named     map[time.Duration]bool
	topics    []clients // by topic
	bureau    bureau
	// Prices by what was asked for; alike topics share what was simulated.
	asked      shelf[*lot]
	askedQuiet shelf[*Quiet]
	askedRests shelf[*Rest]
	askedIdle  shelf[float64]
	drawn      receipts
	*Stock
}

// A lot is one price: incidents, each of which is simulated when the first one draws it.
type lot struct {
	order order // the first that it was bought for: all others mean the same partitions
	spec  *scenario.Spec
	plane *batch.Plane
	views shelf[batch.View] // by number
}

// NewMarket returns the market of a day, which it does not change.
func NewMarket(spec *scenario.Spec, options Options) *Market {
	incidents := options.Incidents
	if incidents == 0 {
		incidents = defaultIncidents
	}
	stock := options.Stock
	if stock == nil {
		stock = &Stock{}
	}
	highest, fewest := highestLoad, fewestIncidents
	if options.Roughly {
		highest, fewest = roughLoad, 1
	}
	return &Market{
		Stock: stock, highest: highest,
		topics: clientsOf(spec), spec: spec, incidents: max(fewest, incidents), named: namedTimes(spec),
		bureau: bureau{room: make(chan struct{}, max(1, options.Workers)), progress: options.Progress},
	}
}

// Incidents is how many a price has: draws that differ by a multiple of it are the same.
func (m *Market) Incidents() int { return m.incidents }

// Outcomes are what an incident did to partitions of its classes, in their order. draw picks
// one of the simulated incidents; it is the same one for all topics and loads. The error is
// ctx's, or says in words for the user why there is no price.
func (m *Market) Outcomes(ctx context.Context, incident Incident, draw int) ([]Outcome, error) {
	if err := m.check(&incident); err != nil {
		return nil, err
	}
	t := m.timelineOf(&incident)
	s := m.steps(&incident, t)
	outcomes, err := m.outcomes(ctx, &s.low, &incident, t, draw)
	if err != nil {
		return nil, err
	}
	if s.share > 0 {
		others, err := m.outcomes(ctx, &s.high, &incident, t, draw)
		if err != nil {
			return nil, err
		}
		for i := range outcomes {
			outcomes[i].approach(&others[i], s.share)
		}
	}
	for i := range outcomes {
		outcomes[i].scale(s.records)
	}
	if s.low.volumes {
		if err := m.readFollowersEvenly(ctx, &s.even, &incident, t, draw, outcomes); err != nil {
			return nil, err
		}
	}
	return outcomes, m.addChances(ctx, &incident, outcomes)
}

// readFollowersEvenly takes the consumers' waits in partitions that lose only a follower from a slice
// with evenly spread records. The high watermark of such a partition stalls from the start of the
// fault. A producer without keys fills one partition at a time, so in its own slice the first record
// that waits comes seconds later or never, and the flow model would count no lag until then.
func (m *Market) readFollowersEvenly(ctx context.Context, even *order, incident *Incident, t *timeline, draw int, outcomes []Outcome) error {
	keepsLeader := func(c Class) bool { return c[0] == 0 }
	if len(m.topics[incident.Topic].readers) == 0 || !slices.ContainsFunc(incident.Classes, keepsLeader) {
		return nil
	}
	evenly, err := m.outcomes(ctx, even, incident, t, draw)
	if err != nil {
		return err
	}
	for i, c := range incident.Classes {
		if keepsLeader(c) {
			evenly[i].scale(float64(incident.Rate / even.rate()))
			outcomes[i].Reads = evenly[i].Reads
		}
	}
	return nil
}

// outcomes are those at one step of the load.
func (m *Market) outcomes(ctx context.Context, o *order, incident *Incident, t *timeline, draw int) ([]Outcome, error) {
	l, view, err := m.buy(ctx, o, draw)
	if err != nil {
		return nil, err
	}
	outcomes := make([]Outcome, 0, len(incident.Classes))
	for _, c := range incident.Classes {
		outcomes = append(outcomes, l.outcome(view, c, t, m.topics[incident.Topic].readers))
	}
	return outcomes, nil
}

// Fencings is how many brokers an incident's controllers took for dead.
func (m *Market) Fencings(ctx context.Context, incident Incident, draw int) (int64, error) {
	if err := m.check(&incident); err != nil {
		return 0, err
	}
	s := m.steps(&incident, m.timelineOf(&incident))
	_, view, err := m.buy(ctx, &s.low, draw)
	if err != nil {
		return 0, err
	}
	return view.Fencings, nil
}

// buy returns a price and the incident of it that a draw stands for, and simulates that if nobody has yet.
func (m *Market) buy(ctx context.Context, o *order, draw int) (*lot, *batch.View, error) {
	l, err := m.asked.get(ctx, o.key(), func(ctx context.Context) (*lot, error) {
		spec := m.slice(o)
		return m.lots.get(ctx, meaning(spec), func(context.Context) (*lot, error) {
			plane, err := batch.New(spec)
			return &lot{order: *o, spec: spec, plane: plane}, err
		})
	})
	if err != nil {
		return nil, nil, err
	}
	number := draw % m.incidents
	view, err := l.views.get(ctx, strconv.Itoa(number), func(ctx context.Context) (batch.View, error) {
		defer m.bureau.enter(Words(l.spec.Faults))()
		runner := m.bureau.runner(l.plane)
		defer m.bureau.spare.Put(runner)
		return runner.View(ctx, number)
	})
	if err != nil {
		return nil, nil, err
	}
	m.drawn.add(l, number, &view)
	return l, &view, nil
}
