// Package monitor asks a Prometheus what it has seen of a cluster: the records that came in, by topic, and the
// lag and the members of its groups.
package monitor

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// A Question says what of the past to ask for, and of which cluster.
type Question struct {
	Until   time.Time
	For     time.Duration // before that
	Topics  []string      // of the cluster
	Groups  []string      // of the cluster
	Brokers int           // that it has
	Labels  string        // that select the cluster's series, as in cluster="orders"; "" for all
}

// A Past is what a Prometheus has seen of a cluster. A value that it has not seen is NaN.
type Past struct {
	Begins   time.Time
	Every    time.Duration        // between two values of traffic and members
	Traffic  map[string][]float64 // records a second, by topic
	Members  map[string][]float64 // by group
	Lag      map[string][]float64 // records, by group: finer values for each of the others
	Untold   []string             // what it has not, in words
	Warnings []string             // signs that the values are incomplete
}

const (
	// steps are those of a past: a day has one every 5 minutes.
	steps = 288
	// finer is how many values of lag there are for one of traffic: a group may be behind for a few minutes.
	finer = 5
	// enoughCoverage is the fraction of the requested times at which a metric must have samples to
	// count as complete. It allows for restarts of an exporter, and for 1 h of downtime in a day.
	enoughCoverage = 0.95
)

// A span is the times at which values are asked for.
type span struct {
	from, to time.Time
	every    time.Duration
}

// Ask asks for all of it.
func Ask(ctx context.Context, p *Prometheus, q Question) (*Past, error) {
	every := max(finer*time.Second, (q.For / steps).Truncate(finer*time.Second))
	to := q.Until.Truncate(every)
	coarse := span{to.Add(-steps * every), to, every}
	fine := span{coarse.from, coarse.to, every / finer}
	past := &Past{Begins: coarse.from, Every: every}
	p.warnings = nil
	// Of a counter the growth is asked for since the value before or, where those are close together, over
	// five minutes, in which any exporter is asked several times.
	grown := "rate(%s[" + strconv.Itoa(int(max(every, 5*time.Minute).Seconds())) + "s])"
	for _, one := range []struct {
		what  string
		names []metric
		most  int // series of one thing
		how   string
		at    span
		known []string
		to    *map[string][]float64
	}{
		{"the traffic of topics", written(), q.Brokers, grown, coarse, q.Topics, &past.Traffic},
		{"the members of groups", working(), 1, "%s", coarse, q.Groups, &past.Members},
		{"the lag of groups", behind(), 1, "%s", fine, q.Groups, &past.Lag},
	} {
		best, found, err := mostComplete(one.names, func(m metric) (map[string][]float64, error) {
			return p.look(ctx, one.at, m, one.how, q.Labels, one.known)
		})
		if err != nil {
			return nil, err
		}
		*one.to = found
		covered := coverage(found)
		if covered == 0 {
			if len(one.known) > 0 {
				past.Untold = append(past.Untold, one.what+": Prometheus has none of this cluster under a name of the usual exporters")
			}
			continue
		}
		if err := p.rejectDuplicates(ctx, coarse, best, q.Labels, one.known, one.most); err != nil {
			return nil, err
		}
		if covered < enoughCoverage {
			past.Warnings = append(past.Warnings, fmt.Sprintf("Prometheus has samples of %s for only %.0f%% of the requested time", best.name, math.Ceil(100*covered)))
		}
	}
	past.Warnings = slices.Concat(p.warnings, past.Warnings)
	return past, nil
}

// mostComplete returns the first metric with enough coverage, or else the one with the most.
func mostComplete(metrics []metric, look func(metric) (map[string][]float64, error)) (best metric, values map[string][]float64, err error) {
	covered := 0.0
	for _, m := range metrics {
		found, err := look(m)
		if err != nil {
			return best, nil, err
		}
		if c := coverage(found); c > covered {
			best, values, covered = m, found, c
		}
		if covered >= enoughCoverage {
			break
		}
	}
	return best, values, nil
}

// look returns the values of a metric for the known topics or groups.
func (p *Prometheus) look(ctx context.Context, at span, m metric, how, labels string, known []string) (map[string][]float64, error) {
	all, err := p.ask(ctx, at, fmt.Sprintf("sum by (%s) (%s)", m.of, fmt.Sprintf(how, m.selecting(labels))))
	found := map[string][]float64{}
	for i := range all {
		if name := all[i].Metric[m.of]; slices.Contains(known, name) {
			found[name] = at.values(all[i].Values)
		}
	}
	return found, err
}

// coverage returns the fraction of the times at which at least one of the series has a value.
func coverage(series map[string][]float64) float64 {
	seen, times := map[int]bool{}, 1
	for _, name := range slices.Sorted(maps.Keys(series)) {
		times = len(series[name])
		for i, v := range series[name] {
			if !math.IsNaN(v) {
				seen[i] = true
			}
		}
	}
	return float64(len(seen)) / float64(times)
}

// rejectDuplicates returns an error if a known topic or group has more series than one cluster
// exports. This happens when two clusters have a topic of the same name or two exporters watch one
// cluster, and it would make the sum too high.
func (p *Prometheus) rejectDuplicates(ctx context.Context, over span, m metric, labels string, known []string, most int) error {
	by, quantile := m.of, 0.99 // two exporters overlap for a moment when one replaces the other
	if m.part != "" {
		by, most = by+", "+m.part, 1
	} else if most > 1 {
		quantile = 0.5 // the cluster may have had more brokers for a while
	}
	query := fmt.Sprintf("max by (%s) (quantile_over_time(%g, count by (%s) (%s)[%.0fs:%.0fs]))",
		m.of, quantile, by, m.selecting(labels), over.to.Sub(over.from).Seconds(), over.every.Seconds())
	counts, err := p.ask(ctx, span{over.to, over.to, over.every}, query)
	for i := range counts {
		name := counts[i].Metric[m.of]
		if slices.Contains(known, name) && len(counts[i].Values) > 0 && math.Floor(number(counts[i].Values[0])) > float64(most) {
			return fmt.Errorf("Prometheus has %s of %s several times, as where two clusters have it or two exporters watch one; say whose counts, as in --prometheus-labels 'cluster=\"a\"'", m.name, name)
		}
	}
	return err
}

// selecting is the metric with more labels.
func (m metric) selecting(labels string) string {
	name, own, _ := strings.Cut(strings.TrimSuffix(m.name, "}"), "{")
	all := []string{m.of + `!=""`}
	for _, l := range []string{own, labels} {
		if l != "" {
			all = append(all, l)
		}
	}
	return name + "{" + strings.Join(all, ",") + "}"
}

// values are those at the times of a span.
func (s span) values(samples []timeseries.Sample) []float64 {
	all := make([]float64, s.to.Sub(s.from)/s.every+1)
	for i := range all {
		all[i] = math.NaN()
	}
	for _, one := range samples {
		if at := int(math.Round((one.At - float64(s.from.Unix())) / s.every.Seconds())); at >= 0 && at < len(all) {
			all[at] = number(one)
		}
	}
	return all
}

func number(s timeseries.Sample) float64 {
	value, err := strconv.ParseFloat(s.Value, 64)
	if err != nil {
		return math.NaN()
	}
	return value
}

// Len is how many values of traffic and members there are.
func (p *Past) Len() int { return steps + 1 }

// Long is from the first value to the last.
func (p *Past) Long() time.Duration { return steps * p.Every }

// Behind is the lag of groups at the times of the traffic.
func (p *Past) Behind() map[string][]float64 {
	all := map[string][]float64{}
	for group, fine := range p.Lag {
		for i := range p.Len() {
			all[group] = append(all[group], valueAt(fine, i*finer))
		}
	}
	return all
}
