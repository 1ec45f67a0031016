package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// groupMetrics accumulates the measurements of one consumer group during a run.
type groupMetrics struct {
	warmupEnd    sim.Time // earlier times are excluded from latency and lag
	baselineLoad loadHistogram
	baselines    []weightedBaseline // set only if the group never lagged
	groupDistributions
	backlogByShare [5]stats.Sketch // backlog sizes while 0, 1/4, ... or all of the load was read without lag
	peak           tally.LagPeak
	duplicates     []float64 // records processed twice, by topic
	multiplicity   float64   // number of identical members that the current member represents
	longestPause   time.Duration
	hadPause       bool

	random  rng.Stream
	scraper *groupScraper // nil if metrics are not scraped

	initialRebalances int

	step           time.Duration // interval between points
	points         []lagPoint    // time series, starting at time 0
	committedLags  []float64     // uncommitted records at each point, by partition or by topic
	lagByPartition bool          // committedLags has one value per partition
	worst          lagPoint      // maximum since the previous point
	last           lagPoint      // lag at the end of the previous step

	progress deliveryProgress

	members      stats.Sketch
	memberTime   time.Duration
	running      int // number of running members
	runningSince sim.Time
}

// groupDistributions holds a group's lag distributions, weighted by time, and its latency
// distributions, weighted by records.
type groupDistributions struct {
	lagRecords, lagTime, committed stats.Sketch
	delivery                       []stats.Sketch // delivery latency by topic
}

// A lagPoint holds a group's maximum lag since the previous point, and its number of members.
type lagPoint struct {
	lag     float64
	age     time.Duration
	members int
}

// appendPoints appends all time series points that are due by until.
func (v *groupMetrics) appendPoints(g *consumerGroup, until sim.Time, lag float64, age time.Duration) {
	v.worst.lag, v.worst.age = max(v.worst.lag, lag), max(v.worst.age, age)
	for v.step > 0 {
		at := sim.Time(time.Duration(len(v.points)) * v.step)
		if at > until {
			break
		}
		v.worst.members = v.running
		v.points = append(v.points, v.worst)
		v.progress.appendPoint(g, at, until)
		v.committedLags = g.appendCommittedLag(v.committedLags, at, lag)
		v.worst = lagPoint{lag: lag, age: age}
	}
	v.last = lagPoint{lag: lag, age: age}
	v.scraper.scrapeUntil(g, until, age)
}

// recordMemberCount records the number of members that are running from now on.
func (v *groupMetrics) recordMemberCount(g *consumerGroup) {
	v.memberTime += time.Duration(v.running) * g.now.Sub(v.runningSince)
	if from := max(v.runningSince, v.warmupEnd); g.now > from {
		v.members.Add(int64(v.running), uint64(g.now.Sub(from)))
	}
	v.running, v.runningSince = 0, g.now
	for i := range g.membership.Members {
		if m := &g.membership.Members[i]; m.Up && (!m.Leaving || m.RestartPending) {
			v.running++
		}
	}
	v.progress.maxRunning = max(v.progress.maxRunning, v.running)
	g.updateServiceWait()
}

// recordLagFree records that all members keep up from now until the given time.
func (v *groupMetrics) recordLagFree(g *consumerGroup, until sim.Time) {
	for at := max(g.now, v.warmupEnd); at < until; {
		next := min(at.Add(baselineSampleInterval), until)
		records := 0.0
		for k := range g.streams {
			records += g.streams[k].records(at, next)
		}
		v.baselineLoad.add(records/next.Sub(at).Seconds(), next.Sub(at), records)
		at = next
	}
	v.peak.Observe(time.Duration(until), 0, until <= v.warmupEnd)
	v.appendPoints(g, until, 0, 0)
}

// recordStep records the lag at the end of a step in which lagging members received laggingArrivals
// records.
func (v *groupMetrics) recordStep(g *consumerGroup, next sim.Time, laggingArrivals float64) {
	_, lag := g.totalLag(next)
	v.peak.Observe(time.Duration(next), int64(lag+0.5), next <= v.warmupEnd)
	before, age := v.last, g.lagAge()
	v.appendPoints(g, next, lag, age)
	if next <= v.warmupEnd {
		return
	}
	usual, all := -laggingArrivals, 0.0
	for k, n := range g.arrivals {
		usual += g.readableShare[k] * n
		all += n
	}
	d := next.Sub(g.now)
	v.baselineLoad.add(all/d.Seconds(), 0, max(usual, 0))
	part := min(1, max(usual, 0)/max(all, epsilon))
	addUniform(&v.backlogByShare[int(part*float64(len(v.backlogByShare)-1)+0.5)], time.Duration(before.lag+0.5), time.Duration(lag+0.5), float64(d))
	addUniform(&v.lagTime, before.age, age, float64(d))
}

// minVisibleBurst is the number of released records from which a backlog is visible in the batch
// model's samples. Producers flush their buffers batch by batch at about one record per
// millisecond, so fewer records can pass between two samples.
const minVisibleBurst = float64(shortestStep / time.Millisecond)

// recordUnblocked records the lag that the batch model's next sample would show for members whose
// partitions have just been unblocked. It allows for the round trip of the fetch.
func (v *groupMetrics) recordUnblocked(g *consumerGroup) {
	workSeconds := max(0, time.Duration(v.random.Float64()*float64(shortestStep))-2*g.oneWayDelay).Seconds()
	backlog, lag := 0.0, 0.0
	for _, i := range g.laggingMembers {
		m := &g.members[i]
		backlog += m.unprocessedRecords()
		lag += max(0, m.unprocessedRecords()-workSeconds*g.maxThroughput(m))
	}
	if lag < 1 && backlog < minVisibleBurst {
		return
	}
	v.last.lag, v.last.age = max(v.last.lag, lag), max(v.last.age, g.lagAge())
	v.peak.Observe(time.Duration(g.now), int64(lag+0.5), g.now <= v.warmupEnd)
}

// recordResume ends a partition's rebalance pause, if the partition had no owner.
func (v *groupMetrics) recordResume(x *groupPartition, at sim.Time) {
	if x.unownedSince != sim.Never {
		v.longestPause, v.hadPause = max(v.longestPause, at.Sub(x.unownedSince)), true
		x.unownedSince = sim.Never
	}
}

// recordPoll records the delivery latency and the duplicates of the poll that a member starts to
// process.
func (v *groupMetrics) recordPoll(g *consumerGroup, m *consumer, at sim.Time) {
	if m.pollRecords <= 0 {
		return
	}
	took := m.pollEnd.Sub(at)
	for k := range m.pollRanges {
		l := &m.pollRanges[k]
		topic := g.topicOf(l)
		if l.redelivered {
			v.duplicates[topic] += l.count * v.multiplicity
			continue
		}
		if l.from < v.warmupEnd {
			continue
		}
		end := at.Add(time.Duration(float64(took) * l.count / m.pollRecords))
		addUniform(&v.delivery[topic], at.Sub(l.from), end.Sub(l.to), l.count*v.multiplicity)
		at = end
	}
}

// topicOf returns the topic of a range. For an allPartitions range it returns the group's first
// topic.
func (g *consumerGroup) topicOf(l *recordRange) int {
	if l.partition == allPartitions {
		return 0
	}
	return g.partitions[l.partition].topic
}
