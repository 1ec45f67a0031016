package alerts

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/util/annotations"

	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A grid is instants of Prometheus' clock, in its milliseconds: zero + k·step.
type grid struct{ zero, step int64 }

func (g grid) at(k int) int64 { return g.zero + int64(k)*g.step }

// from is the first instant at a time or after it.
func (g grid) from(t int64) int { return int(math.Ceil(float64(t-g.zero) / float64(g.step))) }

// A series has a value at each instant of a grid, or the marker with which Prometheus says that it has gone.
type series struct {
	labels labels.Labels
	grid
	first, end int
	scraped    scrape.Line
	written    []float64 // instead, by a rule
	recent     *ring     // of what was scraped; nil: that takes no time to find
}

// A ring has the values that were last read of a line, as one rule after the other reads the same.
type ring struct {
	from, to int
	values   [2 * 256]float64 // a window, and what rules look back
}

func (r *ring) at(l *scrape.Line, k int) float64 {
	v := &r.values[uint(k)%uint(len(r.values))]
	switch {
	case k >= r.from && k < r.to:
		return *v
	case k == r.to:
		r.from, r.to = max(r.from, k+1-len(r.values)), k+1
	default:
		r.from, r.to = k, k+1
	}
	*v = l.At(k)
	return *v
}

func (s *series) value(k int) float64 {
	if s.written != nil {
		return s.written[k-s.first]
	}
	var v float64
	if s.recent != nil {
		v = s.recent.at(&s.scraped, k)
	} else {
		v = s.scraped.At(k)
	}
	if math.IsNaN(v) {
		return math.Float64frombits(value.StaleNaN)
	}
	return v
}

// Labels implements storage.Series.
func (s *series) Labels() labels.Labels { return s.labels }

// Iterator implements storage.Series.
func (p *part) Iterator(chunkenc.Iterator) chunkenc.Iterator {
	if p.recent == nil && p.written == nil && !p.scraped.Steady(p.first, p.end) {
		p.recent = &ring{}
	}
	return &cursor{Iterator: chunkenc.NewNopIterator(), series: p.series, k: max(p.first, p.from(p.since)) - 1}
}

// A part is a series from a time on.
type part struct {
	*series
	since int64
}

// A cursor goes through a series. What concerns histograms is left to the iterator of nothing.
type cursor struct {
	chunkenc.Iterator
	series *series
	k      int
}

func (c *cursor) Next() chunkenc.ValueType { return c.moveTo(c.k + 1) }

//nolint:govet // the signature is Prometheus'
func (c *cursor) Seek(t int64) chunkenc.ValueType {
	return c.moveTo(max(c.k, c.series.first, c.series.from(t)))
}

func (c *cursor) moveTo(k int) chunkenc.ValueType {
	if c.k = k; k >= c.series.end {
		return chunkenc.ValNone
	}
	return chunkenc.ValFloat
}

func (c *cursor) At() (int64, float64) { return c.AtT(), c.series.value(c.k) }
func (c *cursor) AtT() int64           { return c.series.at(c.k) }

// A store is the storage of one run's Prometheus: the scrapes, and what rules have written.
type store struct {
	storage.Querier // of nothing, for what no rule asks
	exposition      *scrape.Exposition
	scrapes         grid
	first           int // scrape
	families        []scrape.Family
	aliases         []scrape.Family
	recorded        map[string][]*rule   // recording rules, by the name that they write
	scraped         map[string][]*series // by metric name; filled when a rule first selects it
	matched         map[string][]*series // of them, by selector
	written         []*series
	postings        map[labels.Label][]*series // the written series that have a label
	writtenSamples  int
}

// newStore has a run that begins at epoch, with so much of its past.
func newStore(run *scrape.Run, epoch, past time.Duration) *store {
	return &store{
		Querier: storage.NoopQuerier(), exposition: scrape.Expose(run), families: scrape.Families(), aliases: scrape.Aliases(),
		scrapes: grid{(epoch + run.Start).Milliseconds(), run.Step.Milliseconds()}, first: 1 - int(past/run.Step),
		scraped: map[string][]*series{}, matched: map[string][]*series{}, postings: map[labels.Label][]*series{},
	}
}

// admits reports whether no matcher refuses a value of a label.
func admits(matchers []*labels.Matcher, name, v string) bool {
	return !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return m.Name == name && !m.Matches(v) })
}

func matching(all []*series, matchers []*labels.Matcher) (found []*series) {
	for _, s := range all {
		if !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return !m.Matches(s.labels.Get(m.Name)) }) {
			found = append(found, s)
		}
	}
	return found
}

// find are the series that a selector matches.
func (s *store) find(matchers []*labels.Matcher) []*series {
	key := fmt.Sprint(matchers)
	found, known := s.matched[key]
	if !known {
		for _, name := range s.namesMatching(matchers) {
			found = append(found, matching(s.metric(name), matchers)...)
		}
		s.matched[key] = found
	}
	written := s.written
	for _, m := range matchers {
		if with := s.postings[labels.Label{Name: m.Name, Value: m.Value}]; m.Type == labels.MatchEqual && m.Value != "" && len(with) < len(written) {
			written = with
		}
	}
	return append(slices.Clip(found), matching(written, matchers)...)
}

// namesMatching returns the metric names that a selector may match. A regular expression matches
// aliases only if it matches no usual name, so that no series is counted twice.
func (s *store) namesMatching(matchers []*labels.Matcher) (names []string) {
	if name, ok := requiredValue(matchers, model.MetricNameLabel); ok {
		return []string{name}
	}
	for _, families := range [][]scrape.Family{s.families, s.aliases} {
		for i := range families {
			if name := families[i].Name; admits(matchers, model.MetricNameLabel, name) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			break
		}
	}
	return names
}

// familiesNamed returns the families of a metric name. Names from JMX match in any case, and under their
// aliases, unless a recording rule writes that name.
func (s *store) familiesNamed(name string) (found []*scrape.Family) {
	for i := range s.families {
		f := &s.families[i]
		isJMX := f.Job == scenario.JobKafka || f.Job == scenario.JobClients
		if f.Name == name || isJMX && strings.EqualFold(f.Name, name) && s.recorded[name] == nil {
			return []*scrape.Family{f}
		}
	}
	for i := range s.aliases {
		if f := &s.aliases[i]; strings.EqualFold(f.Name, name) && s.recorded[name] == nil {
			found = append(found, f)
		}
	}
	return found
}

// metric returns all scraped series of a name, spelled as the rule spells it.
func (s *store) metric(name string) []*series {
	all, known := s.scraped[name]
	if known {
		return all
	}
	b := labels.NewBuilder(labels.EmptyLabels())
	for _, f := range s.familiesNamed(name) {
		for _, x := range s.exposition.Series(f) {
			b.Reset(labels.EmptyLabels())
			for _, l := range x.Labels {
				b.Set(l.Name, l.Value)
			}
			b.Set(model.MetricNameLabel, name)
			all = append(all, &series{labels: b.Labels(), grid: s.scrapes, first: s.first, end: s.exposition.Count, scraped: x.Line})
		}
	}
	s.scraped[name] = all
	return all
}

// Select implements storage.Querier. The engine asks for no order.
func (s *store) Select(_ context.Context, _ bool, hints *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	return &selection{left: s.find(matchers), since: hints.Start}
}

func (s *store) queryable() storage.Queryable {
	return storage.QueryableFunc(func(int64, int64) (storage.Querier, error) { return s, nil })
}

type selection struct {
	at    *series
	left  []*series
	since int64
}

func (s *selection) Next() bool {
	if len(s.left) == 0 {
		return false
	}
	s.at, s.left = s.left[0], s.left[1:]
	return true
}

func (s *selection) At() storage.Series              { return &part{s.at, s.since} }
func (*selection) Err() error                        { return nil }
func (*selection) Warnings() annotations.Annotations { return nil }

// A pen writes the series of one rule.
type pen struct {
	store *store
	grid
	named map[string]*series
	all   []*series
}

// write gives a series its value of evaluation k, which is the one at hand.
func (p *pen) write(l labels.Labels, k int, v float64) {
	key := string(l.Bytes(nil))
	s := p.named[key]
	if s == nil {
		s = &series{labels: l, grid: p.grid, first: k, end: k}
		p.named[key], p.all, p.store.written = s, append(p.all, s), append(p.store.written, s)
		l.Range(func(x labels.Label) { p.store.postings[x] = append(p.store.postings[x], s) })
	}
	s.written, s.end = append(s.written, v), k+1
}

// done ends evaluation k: the series that it has not written have gone.
func (p *pen) done(k int) {
	p.store.writtenSamples += len(p.all)
	for _, s := range p.all {
		for ; s.end <= k; s.end++ {
			s.written = append(s.written, math.Float64frombits(value.StaleNaN))
		}
	}
}
