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

// A timeGrid is a sequence of evenly spaced Prometheus timestamps: startMillis + k·stepMillis.
type timeGrid struct{ startMillis, stepMillis int64 }

func (g timeGrid) timeAt(k int) int64 { return g.startMillis + int64(k)*g.stepMillis }

func (g timeGrid) indexAtOrAfter(t int64) int {
	return int(math.Ceil(float64(t-g.startMillis) / float64(g.stepMillis)))
}

// A series has a value or a Prometheus staleness marker at each point of a time grid.
type series struct {
	labels labels.Labels
	timeGrid
	firstIndex, endIndex int
	scrapedValues        scrape.TimeSeries
	ruleOutputValues     []float64 // values written by a rule; nil for a scraped series
	// cache of recently read scraped values; nil until needed, and for a constant series
	cache *valueCache
}

// A valueCache is a ring buffer of the most recently read values of a scraped series. Consecutive
// rules tend to read the same values.
type valueCache struct {
	firstIndex, endIndex int
	// ring buffer, large enough for the values of one range query and its lookback period
	values [2 * 256]float64
}

func (c *valueCache) at(l *scrape.TimeSeries, k int) float64 {
	v := &c.values[uint(k)%uint(len(c.values))]
	switch {
	case k >= c.firstIndex && k < c.endIndex:
		return *v
	case k == c.endIndex:
		c.firstIndex = max(c.firstIndex, k+1-len(c.values))
		c.endIndex = k + 1
	default:
		c.firstIndex = k
		c.endIndex = k + 1
	}
	*v = l.At(k)
	return *v
}

func (s *series) value(k int) float64 {
	if s.ruleOutputValues != nil {
		return s.ruleOutputValues[k-s.firstIndex]
	}
	var v float64
	if s.cache != nil {
		v = s.cache.at(&s.scrapedValues, k)
	} else {
		v = s.scrapedValues.At(k)
	}
	if math.IsNaN(v) {
		return math.Float64frombits(value.StaleNaN)
	}
	return v
}

// Labels implements storage.Series.
func (s *series) Labels() labels.Labels { return s.labels }

// Iterator implements storage.Series.
func (v *seriesView) Iterator(chunkenc.Iterator) chunkenc.Iterator {
	if v.cache == nil && v.ruleOutputValues == nil && !v.scrapedValues.IsConstant(v.firstIndex, v.endIndex) {
		v.cache = &valueCache{}
	}
	return &sampleIterator{
		Iterator: chunkenc.NewNopIterator(),
		series:   v.series,
		index:    max(v.firstIndex, v.indexAtOrAfter(v.minTime)) - 1,
	}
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

func (it *sampleIterator) Next() chunkenc.ValueType { return it.moveTo(it.index + 1) }

//nolint:govet // Prometheus's chunkenc.Iterator requires this signature
func (it *sampleIterator) Seek(t int64) chunkenc.ValueType {
	return it.moveTo(max(it.index, it.series.firstIndex, it.series.indexAtOrAfter(t)))
}

func (it *sampleIterator) moveTo(k int) chunkenc.ValueType {
	it.index = k
	if k >= it.series.endIndex {
		return chunkenc.ValNone
	}
	return chunkenc.ValFloat
}

func (it *sampleIterator) At() (int64, float64) { return it.AtT(), it.series.value(it.index) }
func (it *sampleIterator) AtT() int64           { return it.series.timeAt(it.index) }

// A seriesStore is the Prometheus storage for one run. It holds the scraped series and the series written
// by rules.
type seriesStore struct {
	storage.Querier        // embedded no-op Querier that supplies the methods that rule evaluation never calls
	exposition             *scrape.Exposition
	scrapeTimes            timeGrid
	firstScrapeIndex       int // index in scrapeTimes of the earliest scrape, including the history before the run
	metricFamilies         []scrape.MetricFamily
	aliasFamilies          []scrape.MetricFamily
	recordingRulesByMetric map[string][]*rule // recording rules, keyed by the metric name that they write
	// scraped series by metric name; each entry is filled when a rule first selects the metric
	scrapedSeriesByMetric map[string][]*series
	// cache of the scraped series that match each selector, keyed by the selector's matchers
	selectorCache    map[string][]*series
	ruleOutputSeries []*series
	// inverted index from a label to the series written by rules that have this label
	postings           map[labels.Label][]*series
	writtenSampleCount int
}

// newSeriesStore returns the Prometheus storage for a run. epoch is the Unix time at which the run
// starts, and past is how much scrape history precedes the run.
func newSeriesStore(run *scrape.Run, epoch, past time.Duration) *seriesStore {
	return &seriesStore{
		Querier:               storage.NoopQuerier(),
		exposition:            scrape.NewExposition(run),
		metricFamilies:        scrape.MetricFamilies,
		aliasFamilies:         scrape.AliasFamilies(),
		scrapeTimes:           timeGrid{(epoch + run.FirstScrapeAt).Milliseconds(), run.ScrapeInterval.Milliseconds()},
		firstScrapeIndex:      1 - int(past/run.ScrapeInterval),
		scrapedSeriesByMetric: map[string][]*series{},
		selectorCache:         map[string][]*series{},
		postings:              map[labels.Label][]*series{},
	}
}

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

// findSeries returns the series that match a selector, whether scraped or written by rules.
func (s *seriesStore) findSeries(matchers []*labels.Matcher) []*series {
	key := fmt.Sprint(matchers)
	found, ok := s.selectorCache[key]
	if !ok {
		for _, name := range s.metricNamesMatching(matchers) {
			found = append(found, filterSeries(s.scrapedSeries(name), matchers)...)
		}
		s.selectorCache[key] = found
	}
	written := s.ruleOutputSeries
	for _, m := range matchers {
		posting := s.postings[labels.Label{Name: m.Name, Value: m.Value}]
		if m.Type == labels.MatchEqual && m.Value != "" && len(posting) < len(written) {
			written = posting
		}
	}
	return append(slices.Clip(found), filterSeries(written, matchers)...)
}

// metricNamesMatching returns the metric names that a selector may match. A regular expression is
// matched against alternative metric names (aliases) only if it matches no primary name, so that no
// series is counted twice.
func (s *seriesStore) metricNamesMatching(matchers []*labels.Matcher) (names []string) {
	if name, ok := equalityMatcherValue(matchers, model.MetricNameLabel); ok {
		return []string{name}
	}
	for _, families := range [][]scrape.MetricFamily{s.metricFamilies, s.aliasFamilies} {
		for i := range families {
			name := families[i].Name
			if acceptsLabelValue(matchers, model.MetricNameLabel, name) && !slices.Contains(names, name) {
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
func (s *seriesStore) familiesNamed(name string) (found []*scrape.MetricFamily) {
	for i := range s.metricFamilies {
		f := &s.metricFamilies[i]
		isJMX := f.Job == scenario.JobKafka || f.Job == scenario.JobClients
		if f.Name == name || (isJMX && strings.EqualFold(f.Name, name) && s.recordingRulesByMetric[name] == nil) {
			return []*scrape.MetricFamily{f}
		}
	}
	for i := range s.aliasFamilies {
		if f := &s.aliasFamilies[i]; strings.EqualFold(f.Name, name) && s.recordingRulesByMetric[name] == nil {
			found = append(found, f)
		}
	}
	return found
}

// scrapedSeries returns all scraped series of a metric. Their __name__ label is name, exactly as
// the rule spells it.
func (s *seriesStore) scrapedSeries(name string) []*series {
	all, ok := s.scrapedSeriesByMetric[name]
	if ok {
		return all
	}
	b := labels.NewBuilder(labels.EmptyLabels())
	for _, f := range s.familiesNamed(name) {
		for _, x := range s.exposition.SeriesOfFamily(f) {
			b.Reset(labels.EmptyLabels())
			for _, l := range x.Labels {
				b.Set(l.Name, l.Value)
			}
			b.Set(model.MetricNameLabel, name)
			all = append(all, &series{
				labels:        b.Labels(),
				timeGrid:      s.scrapeTimes,
				firstIndex:    s.firstScrapeIndex,
				endIndex:      s.exposition.ScrapeCount,
				scrapedValues: x.Values,
			})
		}
	}
	s.scrapedSeriesByMetric[name] = all
	return all
}

// Select implements storage.Querier. The engine does not require sorted series.
func (s *seriesStore) Select(
	_ context.Context,
	_ bool,
	hints *storage.SelectHints,
	matchers ...*labels.Matcher,
) storage.SeriesSet {
	return &seriesSet{remaining: s.findSeries(matchers), minTime: hints.Start}
}

func (s *seriesStore) queryable() storage.Queryable {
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
	s.current = s.remaining[0]
	s.remaining = s.remaining[1:]
	return true
}

func (s *seriesSet) At() storage.Series              { return &seriesView{s.current, s.minTime} }
func (*seriesSet) Err() error                        { return nil }
func (*seriesSet) Warnings() annotations.Annotations { return nil }

// A seriesWriter writes the output series of one rule to the store.
type seriesWriter struct {
	store *seriesStore
	timeGrid
	seriesByLabels map[string]*series
	allSeries      []*series
}

// write appends a series' value for the current evaluation k.
func (w *seriesWriter) write(l labels.Labels, k int, v float64) {
	key := string(l.Bytes(nil))
	s := w.seriesByLabels[key]
	if s == nil {
		s = &series{labels: l, timeGrid: w.timeGrid, firstIndex: k, endIndex: k}
		w.seriesByLabels[key] = s
		w.allSeries = append(w.allSeries, s)
		w.store.ruleOutputSeries = append(w.store.ruleOutputSeries, s)
		l.Range(func(x labels.Label) { w.store.postings[x] = append(w.store.postings[x], s) })
	}
	s.ruleOutputValues = append(s.ruleOutputValues, v)
	s.endIndex = k + 1
}

// finishEval ends evaluation k and marks the series that it did not write as stale.
func (w *seriesWriter) finishEval(k int) {
	w.store.writtenSampleCount += len(w.allSeries)
	for _, s := range w.allSeries {
		for ; s.endIndex <= k; s.endIndex++ {
			s.ruleOutputValues = append(s.ruleOutputValues, math.Float64frombits(value.StaleNaN))
		}
	}
}
