package describe

import (
	"bytes"
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/harness/monitor"
)

// mostTraces is how many topics have a rate that swings: all others together are a small part of the load, and get
// their mean.
const mostTraces = 50

// Remember asks a Prometheus for the cluster's past. labels select its series; "" for all.
func (c *Cluster) Remember(ctx context.Context, p *monitor.Prometheus, labels string, long time.Duration) error {
	q := monitor.Question{Until: c.Seen, For: long, Brokers: len(c.Brokers), Labels: labels}
	for i := range c.Topics {
		q.Topics = append(q.Topics, c.Topics[i].Name)
	}
	for i := range c.Groups {
		q.Groups = append(q.Groups, c.Groups[i].Name)
	}
	past, err := monitor.Ask(ctx, p, q)
	if err != nil {
		return err
	}
	c.Past, c.Untold, c.Warnings = past, append(c.Untold, past.Untold...), past.Warnings
	return nil
}

// Measured is the cluster's past as a table, which a scenario's rates come from and which a simulated day can be
// compared with.
func (c *Cluster) Measured() []byte {
	heading, columns := []string{"time"}, [][]float64(nil)
	add := func(what, label string, of map[string][]float64) {
		for _, name := range slices.Sorted(maps.Keys(of)) {
			heading, columns = append(heading, fmt.Sprintf("%s{%s=%q}", what, label, name)), append(columns, of[name])
		}
	}
	add("records/s in", "topic", c.Past.Traffic)
	add("lag", "consumergroup", c.Past.Behind())
	add("members", "consumergroup", c.Past.Members)
	var out bytes.Buffer
	w := csv.NewWriter(&out) // a buffer takes everything
	_ = w.Write(heading)
	for i := range c.Past.Len() {
		row := []string{c.Past.Begins.Add(time.Duration(i) * c.Past.Every).UTC().Format(time.RFC3339)}
		for _, column := range columns {
			cell := ""
			if v := column[i]; !math.IsNaN(v) {
				cell = strconv.FormatFloat(v, 'g', 5, 64)
			}
			row = append(row, cell)
		}
		_ = w.Write(row)
	}
	w.Flush()
	return out.Bytes()
}

// mean is the mean of what is known; false if nothing is.
func mean(values []float64) (m float64, known bool) {
	n := 0
	for _, v := range values {
		if !math.IsNaN(v) {
			m += v
			n++
		}
	}
	return m / float64(max(1, n)), n > 0
}

// pastRate is a topic's rate as Prometheus has seen it; "" if it has not.
func (w *writer) pastRate(t *Topic) (rate string, written bool) {
	if w.c.Past == nil {
		return "", false
	}
	average, known := mean(w.c.Past.Traffic[t.Name])
	switch {
	case !known:
		return "", false
	case average <= 0:
		return "", true
	case slices.Contains(w.busiest(), t.Name):
		return fmt.Sprintf("rate: {shape: trace, file: %q, column: 'topic=%q'}  # %s on average", w.c.PastFile, t.Name, perSecond(average)), true
	default:
		return "rate: " + perSecond(average) + "         # on average", true
	}
}

// busiest are the topics whose rates swing in the scenario.
func (w *writer) busiest() []string {
	names := slices.Sorted(maps.Keys(w.c.Past.Traffic))
	slices.SortStableFunc(names, func(a, b string) int {
		one, _ := mean(w.c.Past.Traffic[a])
		other, _ := mean(w.c.Past.Traffic[b])
		return cmp.Compare(other, one)
	})
	return names[:min(len(names), mostTraces)]
}

// processing is a group's work on a record, as far as its lag tells.
func (w *writer) processing(g *Group, topics []string) string {
	const guess = "processing: {time: 0.5 ms, distribution: exponential}  # a guess: the application's work on a record"
	if w.c.Past == nil {
		return guess
	}
	partitions := 0
	for _, t := range w.own() {
		if slices.Contains(topics, t.Name) {
			partitions += len(t.Partitions)
		}
	}
	work, known := w.c.Past.Work(g.Name, topics, len(g.Members), partitions)
	if !known {
		return guess + "; its lag never fell for long enough to tell"
	}
	return fmt.Sprintf("processing: {time: %s, distribution: exponential}  # from %s in which its lag fell: %s to %s",
		spelled(work.Time), spelled(work.Seen), spelled(work.Least), spelled(work.Most))
}

// spelled is a duration with three digits, as the language takes it.
func spelled(d time.Duration) string {
	units := []struct {
		name string
		of   time.Duration
	}{{"h", time.Hour}, {"min", time.Minute}, {"s", time.Second}, {"ms", time.Millisecond}, {"us", time.Microsecond}}
	for _, u := range units {
		if d >= u.of {
			return strings.TrimSpace(strconv.FormatFloat(float64(d)/float64(u.of), 'g', 3, 64) + " " + u.name)
		}
	}
	return "0 s"
}
