package alerts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
)

const (
	maxSuggestionsPerSelector = 3 // most similar series to suggest for a PromQL selector that matches nothing
	// maxSelectorsWithSuggestions is the most selectors per run that get suggestions; keeps the run time
	// linear in the rule count.
	maxSelectorsWithSuggestions = 200
)

// A suggestion is a series or a metric name with its similarity to a selector.
type suggestion struct {
	text       string
	similarity float64
}

// suggestSimilarSeries suggests alternatives for a selector that matches no series: series of the same
// metric with other labels, or else metrics with a similar name.
func (e *ruleSetEvaluation) suggestSimilarSeries(matchers []*labels.Matcher) []string {
	byName := slices.DeleteFunc(slices.Clone(matchers), func(m *labels.Matcher) bool {
		return m.Name != model.MetricNameLabel
	})
	if len(byName) == 0 {
		return nil
	}
	if all := e.findSeries(byName); len(all) > 0 {
		return seriesWithSimilarLabels(all, matchers)
	}
	return e.similarMetricNames(byName[0].Value)
}

func (e *ruleSetEvaluation) similarMetricNames(name string) (found []string) {
	// With these similarity thresholds, a metric name is suggested despite a typo, a missing word
	// or a different suffix. Sharing only a unit, such as _bytes, is not enough.
	const minScore, margin = 0.5, 0.1
	trim := func(name string) string { return strings.TrimPrefix(strings.ToLower(name), "kafka_") }
	names := slices.Clone(e.recordingRules.names)
	for _, f := range slices.Concat(e.metricFamilies, e.aliasFamilies) {
		names = append(names, f.Name)
	}
	var all []suggestion
	wanted := trigrams(trim(name))
	seen := map[string]bool{}
	for _, other := range names {
		if key := trim(other); !seen[key] {
			seen[key] = true
			all = append(all, suggestion{other, trigramSimilarity(wanted, trigrams(key))})
		}
	}
	threshold := minScore
	for _, s := range sortBySimilarity(all) {
		if s.similarity < threshold || len(found) == maxSuggestionsPerSelector {
			break
		}
		byName := labels.MustNewMatcher(labels.MatchEqual, model.MetricNameLabel, s.text)
		if len(e.findSeries([]*labels.Matcher{byName})) > 0 {
			found = append(found, s.text)
			threshold = max(threshold, s.similarity-margin)
		}
	}
	return found
}

// seriesWithSimilarLabels returns the series that fail the fewest matchers, formatted with the labels that
// the matchers use.
func seriesWithSimilarLabels(all []*series, matchers []*labels.Matcher) (found []string) {
	var candidates []suggestion
	fewest := len(matchers)
	seen := map[string]bool{}
	for _, s := range all {
		failed := slices.DeleteFunc(slices.Clone(matchers), func(m *labels.Matcher) bool {
			return m.Matches(s.labels.Get(m.Name))
		})
		if len(failed) > fewest {
			continue
		}
		if len(failed) < fewest {
			fewest = len(failed)
			candidates = nil
		}
		if text := describeSeries(s.labels, matchers); !seen[text] {
			score := 0.0
			for _, m := range failed {
				score += trigramSimilarity(trigrams(m.Value), trigrams(s.labels.Get(closestLabelName(s.labels, m))))
			}
			seen[text] = true
			candidates = append(candidates, suggestion{text, score})
		}
	}
	for _, s := range sortBySimilarity(candidates)[:min(len(candidates), maxSuggestionsPerSelector)] {
		found = append(found, s.text)
	}
	return found
}

// closestLabelName returns the matcher's label name or, if the series lacks that label, another label
// with the wanted value. For example, it returns consumergroup for group="billing".
func closestLabelName(l labels.Labels, m *labels.Matcher) string {
	name := m.Name
	if !m.Matches("") {
		l.Range(func(other labels.Label) {
			if !l.Has(name) && other.Name != model.MetricNameLabel && m.Matches(other.Value) {
				name = other.Name
			}
		})
	}
	return name
}

// describeSeries formats a series as a selector. As in PromQL, a missing label has the value "".
func describeSeries(l labels.Labels, matchers []*labels.Matcher) string {
	var parts []string
	for _, m := range matchers {
		name := closestLabelName(l, m)
		part := name + "=" + strconv.Quote(l.Get(name))
		if name != model.MetricNameLabel && (l.Has(name) || !m.Matches("")) && !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	if len(parts) == 0 {
		return l.Get(model.MetricNameLabel)
	}
	return l.Get(model.MetricNameLabel) + "{" + strings.Join(parts, ",") + "}"
}

func sortBySimilarity(all []suggestion) []suggestion {
	slices.SortStableFunc(all, func(a, b suggestion) int { return cmp.Compare(b.similarity, a.similarity) })
	return all
}

// trigrams returns the distinct three-byte substrings of text, sorted.
func trigrams(text string) (all []string) {
	text = "_" + strings.ToLower(text) + "_"
	for i := 0; i+3 <= len(text); i++ {
		all = append(all, text[i:i+3])
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// trigramSimilarity returns a score between 0 and 1 for two sets of trigrams: the mean of their Dice
// coefficient and the fraction of wanted that other contains.
func trigramSimilarity(wanted, other []string) float64 {
	shared := 0.0
	for _, t := range wanted {
		if _, ok := slices.BinarySearch(other, t); ok {
			shared++
		}
	}
	if shared == 0 {
		return 0
	}
	return shared/float64(len(wanted)+len(other)) + shared/float64(2*len(wanted))
}
