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

// A timeGrid is a sequence of evenly spaced Prometheus timestamps in milliseconds: zero + k·step.
type timeGrid struct{ zero, step int64 }

func (g timeGrid) timeAt(k int) int64 { return g.zero + int64(k)*g.step }

// indexAtOrAfter returns the index of the first grid point at or after time t.
func (g timeGrid) indexAtOrAfter(t int64) int {
	return int(math.Ceil(float64(t-g.zero) / float64(g.step)))
}

// A series has a value or a Prometheus staleness marker at each point of a time grid.
type series struct {
	labels labels.Labels
	timeGrid
	first, end int
	scraped    scrape.Line
	written    []float64   // values written by a rule; nil for a scraped series
	cache      *valueCache // recently read scraped values; nil if they are cheap to look up
}

// A valueCache is a ring buffer of the most recently read values of a scraped series. Consecutive
// rules tend to read the same values.
type valueCache struct {
	from, to int
	values   [2 * 256]float64 // room for evalsPerQuery values plus the rules' lookback
}

func (r *valueCache) at(l *scrape.Line, k int) float64 {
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
	if s.cache != nil {
		v = s.cache.at(&s.scraped, k)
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
func (p *seriesView) Iterator(chunkenc.Iterator) chunkenc.Iterator {
	if p.cache == nil && p.written == nil && !p.scraped.IsConstant(p.first, p.end) {
		p.cache = &valueCache{}
	}
	return &sampleIterator{Iterator: chunkenc.NewNopIterator(), series: p.series, index: max(p.first, p.indexAtOrAfter(p.minTime)) - 1}
}

// A seriesView is the part of a series from minTime onwards.
type seriesView struct {
	*series
	minTime int64
}

// A sampleIterator iterates over a series. The embedded no-op iterator supplies the histogram
// methods.
type sampleIterator struct {
	chunkenc.Iterator
	series *series
	index  int
}

func (c *sampleIterator) Next() chunkenc.ValueType { return c.moveTo(c.index + 1) }

//nolint:govet // the signature is Prometheus'
func (c *sampleIterator) Seek(t int64) chunkenc.ValueType {
	return c.moveTo(max(c.index, c.series.first, c.series.indexAtOrAfter(t)))
}

func (c *sampleIterator) moveTo(k int) chunkenc.ValueType {
	if c.index = k; k >= c.series.end {
		return chunkenc.ValNone
	}
	return chunkenc.ValFloat
}

func (c *sampleIterator) At() (int64, float64) { return c.AtT(), c.series.value(c.index) }
func (c *sampleIterator) AtT() int64           { return c.series.timeAt(c.index) }

// A store is the Prometheus storage for one run. It holds the scraped series and the series written
// by rules.
type store struct {
	storage.Querier // no-op implementation of the methods that rules never call
	exposition      *scrape.Exposition
	scrapes         timeGrid
	firstScrape     int // index of the earliest scrape
	families        []scrape.Family
	aliases         []scrape.Family
	recorded        map[string][]*rule   // recording rules, keyed by the metric name that they write
	scraped         map[string][]*series // keyed by metric name; filled when a rule first selects the metric
	selectorCache   map[string][]*series // scraped series that match each selector
	written         []*series
	postings        map[labels.Label][]*series // written series, indexed by label
	writtenSamples  int
}

// newStore returns the store for a run that starts at epoch, preceded by history of length past.
func newStore(run *scrape.Run, epoch, past time.Duration) *store {
	return &store{
		Querier: storage.NoopQuerier(), exposition: scrape.NewExposition(run), families: scrape.Families(), aliases: scrape.Aliases(),
		scrapes: timeGrid{(epoch + run.Start).Milliseconds(), run.Step.Milliseconds()}, firstScrape: 1 - int(past/run.Step),
		scraped: map[string][]*series{}, selectorCache: map[string][]*series{}, postings: map[labels.Label][]*series{},
	}
}

// acceptsLabelValue reports whether all matchers for the label name accept the value v.
func acceptsLabelValue(matchers []*labels.Matcher, name, v string) bool {
	return !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return m.Name == name && !m.Matches(v) })
}

func filterSeries(all []*series, matchers []*labels.Matcher) (found []*series) {
	for _, s := range all {
		if !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return !m.Matches(s.labels.Get(m.Name)) }) {
			found = append(found, s)
		}
	}
	return found
}

// find returns the scraped and written series that match a selector.
func (s *store) find(matchers []*labels.Matcher) []*series {
	key := fmt.Sprint(matchers)
	found, ok := s.selectorCache[key]
	if !ok {
		for _, name := range s.namesMatching(matchers) {
			found = append(found, filterSeries(s.scrapedSeries(name), matchers)...)
		}
		s.selectorCache[key] = found
	}
	written := s.written
	for _, m := range matchers {
		if posting := s.postings[labels.Label{Name: m.Name, Value: m.Value}]; m.Type == labels.MatchEqual && m.Value != "" && len(posting) < len(written) {
			written = posting
		}
	}
	return append(slices.Clip(found), filterSeries(written, matchers)...)
}

// namesMatching returns the metric names that a selector may match. A regular expression matches
// aliases only if it matches no primary name, so that no series is counted twice.
func (s *store) namesMatching(matchers []*labels.Matcher) (names []string) {
	if name, ok := requiredValue(matchers, model.MetricNameLabel); ok {
		return []string{name}
	}
	for _, families := range [][]scrape.Family{s.families, s.aliases} {
		for i := range families {
			if name := families[i].Name; acceptsLabelValue(matchers, model.MetricNameLabel, name) && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		if len(names) > 0 {
			break
		}
	}
	return names
}

// familiesNamed returns the metric families with the given name. JMX names and aliases match
// case-insensitively, unless a recording rule writes that name.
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

// scrapedSeries returns all scraped series of a metric, named with the spelling that the rule uses.
func (s *store) scrapedSeries(name string) []*series {
	all, ok := s.scraped[name]
	if ok {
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
			all = append(all, &series{labels: b.Labels(), timeGrid: s.scrapes, first: s.firstScrape, end: s.exposition.Count, scraped: x.Line})
		}
	}
	s.scraped[name] = all
	return all
}

// Select implements storage.Querier. The engine does not require sorted series.
func (s *store) Select(_ context.Context, _ bool, hints *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	return &seriesSet{remaining: s.find(matchers), minTime: hints.Start}
}

func (s *store) queryable() storage.Queryable {
	return storage.QueryableFunc(func(int64, int64) (storage.Querier, error) { return s, nil })
}

type seriesSet struct {
	current   *series
	remaining []*series
	minTime   int64
}

func (s *seriesSet) Next() bool {
	if len(s.remaining) == 0 {
		return false
	}
	s.current, s.remaining = s.remaining[0], s.remaining[1:]
	return true
}

func (s *seriesSet) At() storage.Series              { return &seriesView{s.current, s.minTime} }
func (*seriesSet) Err() error                        { return nil }
func (*seriesSet) Warnings() annotations.Annotations { return nil }

// A seriesWriter writes the output series of one rule to the store.
type seriesWriter struct {
	store *store
	timeGrid
	byLabels map[string]*series
	all      []*series
}

// write appends a series' value for the current evaluation k.
func (p *seriesWriter) write(l labels.Labels, k int, v float64) {
	key := string(l.Bytes(nil))
	s := p.byLabels[key]
	if s == nil {
		s = &series{labels: l, timeGrid: p.timeGrid, first: k, end: k}
		p.byLabels[key], p.all, p.store.written = s, append(p.all, s), append(p.store.written, s)
		l.Range(func(x labels.Label) { p.store.postings[x] = append(p.store.postings[x], s) })
	}
	s.written, s.end = append(s.written, v), k+1
}

// finishEval ends evaluation k and marks the series that it did not write as stale.
func (p *seriesWriter) finishEval(k int) {
	p.store.writtenSamples += len(p.all)
	for _, s := range p.all {
		for ; s.end <= k; s.end++ {
			s.written = append(s.written, math.Float64frombits(value.StaleNaN))
		}
	}
}
