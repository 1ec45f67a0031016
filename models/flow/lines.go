package flow

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// lines are the day's time lines, on the plan's grid.
func (d *day) lines(watches []watch) []result.Series {
	at := &d.places
	names := slices.Clip(at.Names) // and, as a day is about them, the members of groups
	for g := range d.spec.Groups {
		names = append(names, "consumers.members"+tally.Label("group", d.spec.Groups[g].Name))
	}
	lines, count := make([]result.Series, len(names)), d.points()
	for i, name := range names {
		lines[i] = result.Series{Name: name, Values: make([]float64, count)}
	}
	ends, _ := d.ends()
	for k := range count {
		now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
		before := max(now.Add(-d.grid.Step), 0)
		generated, offered := 0.0, 0.0
		for i := range d.writers {
			generated, offered = generated+d.writers[i].generated(before, now), offered+d.writers[i].offered(before, now)
		}
		seconds := d.grid.Step.Seconds()
		lines[tally.LineGenerated].Values[k] = generated / seconds
		lines[tally.LineAcked].Values[k] = max(0, offered-d.missing(now)+d.missing(before)) / seconds
		for _, x := range d.amiss {
			if x.from <= now && now < x.to {
				lines[x.line].Values[k] += float64(x.partitions)
			}
		}
	}
	for g, readers := range d.groups {
		for k := range count {
			lag, age, members := math.NaN(), math.NaN(), math.NaN()
			if k < len(readers.seen.points) {
				x := &readers.seen.points[k]
				lag, age, members = x.lag, x.age.Seconds(), float64(x.members)
			}
			lines[len(at.Names)+g].Values[k] = members
			lines[at.Group(g, tally.LineLagRecords)].Values[k] = lag
			lines[at.Group(g, tally.LineLagTime)].Values[k] = age
		}
		d.committedLines(g, lines)
	}
	d.deliveredLine(lines[at.Delivered()].Values)
	d.brokerLines(watches, lines, ends)
	d.serviceLines(lines)
	return lines
}

// committedLines are how far a group's commits are behind.
func (d *day) committedLines(group int, lines []result.Series) {
	seen := &d.groups[group].seen
	each := len(seen.lags) / max(1, len(seen.points))
	add := func(topic, partition, i int) {
		line, has := d.places.CommittedLag(group, topic, partition)
		for k := 0; has && k < len(lines[line].Values); k++ {
			if k < len(seen.points) {
				tally.AddTo(&lines[line], k, whole(max(0, seen.lags[k*each+i])))
			} else {
				lines[line].Values[k] = math.NaN()
			}
		}
	}
	g := d.groups[group]
	if !g.seen.each {
		for i, topic := range g.spec.Topics {
			add(topic, 0, i)
		}
		return
	}
	for i := range g.parts {
		add(g.spec.Topics[g.parts[i].topic], g.parts[i].number, i)
	}
}

// points is how many points the lines have: until the load and the last group end.
func (d *day) points() int {
	ends, _ := d.ends()
	count := int(ends.Sub(0)/d.grid.Step) + 1
	for _, g := range d.groups {
		count = max(count, len(g.seen.points))
	}
	return min(count, d.grid.Count)
}

// missing is how many of the records offered until a time have no answer then: some wait for
// one, others will never get it.
func (d *day) missing(now sim.Time) float64 {
	sum := 0.0
	for i := range d.writers {
		sum += d.writers[i].missing(now)
	}
	return sum
}

func (w *writer) missing(now sim.Time) float64 {
	sum := 0.0
	for _, h := range w.holes {
		if h.from < now {
			sum += w.offered(h.from, min(h.to, now))
		}
	}
	for _, x := range w.waits {
		at := slices.IndexFunc(w.holes, func(h span) bool { return h.from < x.to && x.from < h.to })
		full := span{}
		if at >= 0 {
			full = w.holes[at]
		}
		if now >= x.to {
			sum += w.expired(&x, full)
			continue
		}
		if until := min(now, x.until); x.from < until {
			n := w.offered(x.from, until)
			if from, to := max(full.from, x.from), min(full.to, until); from < to {
				n -= w.offered(from, to)
			}
			sum += x.share * n
		}
	}
	return sum
}

// amiss is a number of partitions that are counted in a line for a while.
type amiss struct {
	line       int
	from, to   sim.Time
	partitions int
}

// surgeLines adds what brokers carried beside the load, on average over each step.
func (d *day) surgeLines(lines []result.Series) {
	for i := range d.surges {
		s := &d.surges[i]
		for k := range lines[0].Values {
			now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
			share := min(now, s.to).Sub(max(now.Add(-d.grid.Step), s.from)).Seconds() / d.grid.Step.Seconds()
			if share <= 0 {
				continue
			}
			for n, b := range s.brokers {
				lines[d.places.Broker(int(b)-1, tally.LineIn)].Values[k] += share * s.on(n).in
				lines[d.places.Broker(int(b)-1, tally.LineOut)].Values[k] += share * s.on(n).out
				lines[d.places.Broker(int(b)-1, tally.LineWritten)].Values[k] += share * s.on(n).written
			}
		}
	}
}

// brokerLines fills in the load of each broker, where there are few enough to have lines.
func (d *day) brokerLines(watches []watch, lines []result.Series, ends sim.Time) {
	at := &d.places
	if at.Brokers() == 0 {
		return
	}
	bytes := make([]float64, len(d.streams))
	for _, w := range watches {
		for k := range lines[0].Values {
			now := sim.Time(d.grid.Start).Add(time.Duration(k) * d.grid.Step)
			if now < w.from || now >= w.to && w.to < ends {
				continue
			}
			for i := range d.streams {
				bytes[i] = d.streams[i].rate(now) * float64(d.streams[i].size)
			}
			for b := range at.Brokers() {
				t := w.traffic(b, bytes)
				lines[at.Broker(b, tally.LineLeaders)].Values[k] = float64(w.leaders[b])
				lines[at.Broker(b, tally.LineIn)].Values[k] = t.in
				lines[at.Broker(b, tally.LineOut)].Values[k] = t.out
				lines[at.Broker(b, tally.LineWritten)].Values[k] = t.written
			}
		}
	}
	d.surgeLines(lines)
}
