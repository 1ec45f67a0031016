package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// readersSeen is what a group's day has shown.
type readersSeen struct {
	warm   sim.Time // what lies before is left out of latencies and lag
	calm   calm
	blends []blend // what that was like, where there was nothing else
	shown
	behind [5]stats.Sketch // records of backlogs, while none, a quarter … or all of the load was read as it came
	peak   tally.Peak
	again  []float64 // processed twice, by topic
	times  float64   // as many members as the one at work
	pause  time.Duration
	paused bool

	samples rng.Stream
	scraper *groupScraper // nil: nobody scrapes

	rebalancesBefore int

	step   time.Duration // between points
	points []point       // from 0 on
	lags   []float64     // records that the group has not committed, at each point by partition or by topic
	each   bool          // they tell partitions apart
	worst  point         // since the last one
	last   point         // at the end of the last step

	progress progress

	members    stats.Sketch
	memberTime time.Duration
	up         int // members that run
	upSince    sim.Time
}

// shown are distributions of lag, by time, and of latencies, by record.
type shown struct {
	lagRecords, lagTime, committed stats.Sketch
	delivery                       []stats.Sketch // by topic
}

// A point is how far a group was behind, at most, since the point before, and how many
// members it has.
type point struct {
	lag     float64
	age     time.Duration
	members int
}

// mark fills in the points until a time.
func (v *readersSeen) mark(g *readers, until sim.Time, lag float64, age time.Duration) {
	v.worst.lag, v.worst.age = max(v.worst.lag, lag), max(v.worst.age, age)
	for v.step > 0 {
		at := sim.Time(time.Duration(len(v.points)) * v.step)
		if at > until {
			break
		}
		v.worst.members = v.up
		v.points = append(v.points, v.worst)
		v.progress.mark(g, at, until)
		v.lags = g.uncommittedAt(v.lags, at, lag)
		v.worst = point{lag: lag, age: age}
	}
	v.last = point{lag: lag, age: age}
	v.scraper.until(g, until, age)
}

// noteMembers notes how many members run from now on.
func (v *readersSeen) noteMembers(g *readers) {
	v.memberTime += time.Duration(v.up) * g.now.Sub(v.upSince)
	if from := max(v.upSince, v.warm); g.now > from {
		v.members.Add(int64(v.up), uint64(g.now.Sub(from)))
	}
	v.up, v.upSince = 0, g.now
	for i := range g.crew.Members {
		if m := &g.crew.Members[i]; m.Up && (!m.Leaves || m.Returns) {
			v.up++
		}
	}
	v.progress.mostUp = max(v.progress.mostUp, v.up)
	g.repace()
}

// rest notes that everybody reads what comes until a time.
func (v *readersSeen) rest(g *readers, until sim.Time) {
	for at := max(g.now, v.warm); at < until; {
		next := min(at.Add(usualStep), until)
		records := 0.0
		for k := range g.streams {
			records += g.streams[k].records(at, next)
		}
		v.calm.add(records/next.Sub(at).Seconds(), next.Sub(at), records)
		at = next
	}
	v.peak.Follow(time.Duration(until), 0, until <= v.warm)
	v.mark(g, until, 0, 0)
}

// stepped notes how a step ends in which busy members got so many records.
func (v *readersSeen) stepped(g *readers, next sim.Time, busy float64) {
	_, lag := g.behind(next)
	v.peak.Follow(time.Duration(next), int64(lag+0.5), next <= v.warm)
	before, age := v.last, g.age()
	v.mark(g, next, lag, age)
	if next <= v.warm {
		return
	}
	usual, all := -busy, 0.0
	for k, n := range g.brought {
		usual += g.open[k] * n
		all += n
	}
	d := next.Sub(g.now)
	v.calm.add(all/d.Seconds(), 0, max(usual, 0))
	part := min(1, max(usual, 0)/max(all, smallest))
	spread(&v.behind[int(part*float64(len(v.behind)-1)+0.5)], time.Duration(before.lag+0.5), time.Duration(lag+0.5), float64(d))
	spread(&v.lagTime, before.age, age, float64(d))
}

// manyAtOnce are records that do not come between two samples of the truth model: clients send about one a ms of what
// has waited, batch by batch.
const manyAtOnce = float64(shortest / time.Millisecond)

// released notes how far behind members are that have just got what they waited for, at the next sample of the truth
// model. An answer takes its time.
func (v *readersSeen) released(g *readers) {
	works := max(0, time.Duration(v.samples.Float64()*float64(shortest))-2*g.link).Seconds()
	came, lag := 0.0, 0.0
	for _, i := range g.busy {
		m := &g.members[i]
		came += m.unread()
		lag += max(0, m.unread()-works*g.capacity(m))
	}
	if lag < 1 && came < manyAtOnce {
		return
	}
	v.last.lag, v.last.age = max(v.last.lag, lag), max(v.last.age, g.age())
	v.peak.Follow(time.Duration(g.now), int64(lag+0.5), g.now <= v.warm)
}

// resumed notes that a partition is read again, if it had no reader.
func (v *readersSeen) resumed(x *readPart, at sim.Time) {
	if x.orphan != sim.Never {
		v.pause, v.paused = max(v.pause, at.Sub(x.orphan)), true
		x.orphan = sim.Never
	}
}

// processing notes that a member begins to work on a poll.
func (v *readersSeen) processing(g *readers, m *reader, at sim.Time) {
	if m.held <= 0 {
		return
	}
	took := m.until.Sub(at)
	for k := range m.hand {
		l := &m.hand[k]
		topic := g.topicOf(l)
		if l.again {
			v.again[topic] += l.amount * v.times
			continue
		}
		if l.from < v.warm {
			continue
		}
		end := at.Add(time.Duration(float64(took) * l.amount / m.held))
		spread(&v.delivery[topic], at.Sub(l.from), end.Sub(l.to), l.amount*v.times)
		at = end
	}
}

// topicOf is the topic of a layer; where it is of several, the first.
func (g *readers) topicOf(l *layer) int {
	if l.partition == every {
		return 0
	}
	return g.parts[l.partition].topic
}
