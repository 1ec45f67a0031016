package worstcase

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A certainty selects the backlogs that count.
type certainty uint8

const (
	simulated certainty = iota // those that rest on no guess
	suspected                  // all, and a growing one has reached the stored records
)

// A damage is what a sequence does to the partitions of a topic with a backlog.
type damage struct {
	topic     int
	wiped     []int
	truncated []int // Their leader fails, so they may lose their newest records.
	stalled   []int // Their leader is cut off from the consumers for the time of stall.
	stall     time.Duration
}

// A backlogCounter calculates what the faults of a run at full size lose in addition if they strike during a backlog.
type backlogCounter struct {
	*search
	measure   result.LossMeasure
	certainty certainty
	labels    []string         // of each topic
	damages   map[int][]damage // by the topic to which the records were sent
	readLoss  map[int]float64  // likewise, the records that the run removed after all groups had read them
}

// backlogLoss returns the unread records that the faults of a run at full size lose at the worst time of the day, apart
// from those that the run and the stored records account for. An empty topic selects all.
func (s *search) backlogLoss(t *trial, topic string, m result.LossMeasure, c certainty) (worst result.BacklogLoss) {
	if len(s.backlogs.byTopic) == 0 {
		return worst
	}

	counter := &backlogCounter{s, m, c, tally.TopicLabels(s.peak), map[int][]damage{}, map[int]float64{}}
	var points []int
	for _, lagging := range slices.Sorted(maps.Keys(s.backlogs.byTopic)) {
		origins := s.originsIn(lagging, topic)
		if len(origins) == 0 {
			continue
		}

		d := t.damageTo(lagging)
		for _, origin := range origins {
			counter.addDamage(t, origin, d)
		}
		for _, b := range s.backlogs.byTopic[lagging] {
			points = append(points, b.peak)
		}
		if m == result.TotalLoss {
			points = append(points, s.backlogs.peaksNearRetention(lagging, d.stall)...)
		}
	}

	slices.Sort(points)
	for _, point := range slices.Compact(points) {
		if loss := counter.lossAt(point); loss.Records > worst.Records {
			worst = loss
		}
	}
	return worst
}

// originsIn returns the topics from which records reach a topic, or only the selected one unless that is empty.
func (s *search) originsIn(topic int, selected string) (origins []int) {
	for _, r := range s.stored[topic] {
		if selected == "" || s.peak.Topics[r.Origin].Name == selected {
			origins = append(origins, r.Origin)
		}
	}
	return lists.Distinct(origins)
}

func (c *backlogCounter) addDamage(t *trial, origin int, d damage) {
	// A run counts its losses by origin, and so does not show which topic of a pipeline was truncated.
	if origin != d.topic && !t.on.hasTopic(d.topic) {
		d.truncated = nil
	}
	c.damages[origin] = append(c.damages[origin], d)

	labels := c.labels[origin]
	removed := t.set.MaxOrZero(metricname.RecordsTruncated + labels)
	c.readLoss[origin] = max(0, removed-t.set.MaxOrZero(metricname.RecordsLostAcked+labels))
}

func (t *trial) damageTo(topic int) damage {
	d := damage{topic: topic}
	if t.on.spec.Topics[topic].Cluster != t.on.cluster {
		return d
	}

	stalls := t.consumerStalls()
	for number, replicas := range t.on.layout.replicas[topic] {
		leader := int(replicas[0])
		if slices.Contains(t.set.Wiped, result.TopicPartition{Topic: topic, Number: number}) {
			d.wiped = append(d.wiped, number)
			continue
		}

		if stalls[leader] > 0 {
			d.stalled = append(d.stalled, number)
			d.stall = min(cmp.Or(d.stall, stalls[leader]), stalls[leader])
		}
		if t.mayDepose(leader) {
			d.truncated = append(d.truncated, number)
		}
	}
	return d
}

// consumerStalls returns, by the ID of a broker, how long it keeps its partitions while the consumers cannot reach it.
func (s sequence) consumerStalls() map[int]time.Duration {
	stalls := map[int]time.Duration{}
	stalledUntil := map[int]time.Duration{}
	for i, p := range s.periods(s.on.timing) {
		if a := s.steps[i]; a.cutFrom&consumers != 0 && a.cutFrom&controllers == 0 {
			id := s.on.brokers[a.target]
			stalls[id] += max(0, p.end()-max(p.at, stalledUntil[id]))
			stalledUntil[id] = max(stalledUntil[id], p.end())
		}
	}
	return stalls
}

// mayDepose reports whether a fault can cost a broker its partitions or their newest records.
func (s sequence) mayDepose(id int) bool {
	rack := s.on.spec.Clusters[s.on.cluster].Brokers[id-1].Rack
	return slices.ContainsFunc(s.steps, func(a step) bool {
		switch a.role {
		case broker:
			return s.on.brokers[a.target] == id && (a.cutFrom == 0 || a.cutFrom&servers != 0)
		case zone:
			return s.on.zones[a.target] == rack
		case controller, producer:
		}
		return a.role == controller
	})
}

// lossAt returns the loss if the faults strike at a point of the grid.
func (c *backlogCounter) lossAt(point int) (loss result.BacklogLoss) {
	add := func(records float64, b *backlog) {
		if records <= 0 {
			return
		}
		loss.Records += records
		loss.Groups = lists.Distinct(append(loss.Groups, b.group.Name))
		loss.Guesses = lists.Distinct(append(loss.Guesses, b.guesses...))
		loss.LagSeconds = max(loss.LagSeconds, b.seconds[point])
		loss.IsGrowing = loss.IsGrowing || b.isGrowing
	}

	for _, origin := range slices.Sorted(maps.Keys(c.damages)) {
		read := c.readLoss[origin]
		for _, d := range c.damages[origin] {
			u := unreadRecords{c, d.topic, origin, point}
			wiped, b := u.most(func(b *backlog) float64 { return u.in(d.wiped, b) })
			if c.measure == result.Truncation { // Only a backlog that outlasts retention adds to the stored records.
				add(wiped-u.storedIn(d.wiped), b)
				continue
			}
			add(wiped, b)

			// Behind a backlog, the newest records are still unread.
			newest, b := u.most(func(b *backlog) float64 { return min(read, u.in(d.truncated, b)) })
			read -= newest
			add(newest, b)

			if c.measure == result.TotalLoss {
				expired, b := u.most(func(b *backlog) float64 { return u.lostToRetention(&d, b) })
				loss.Expired += math.Floor(expired)
				add(expired, b)
			}
		}
	}
	loss.Records = math.Floor(loss.Records)
	return loss
}

// unreadRecords are the backlogs at one point of the grid, of the records that have reached a topic from an origin.
type unreadRecords struct {
	*backlogCounter
	topic, origin, point int
}

// most returns the largest amount of any group, and its backlog. A record is lost if one group misses it.
func (u unreadRecords) most(amountOf func(*backlog) float64) (records float64, of *backlog) {
	for _, b := range u.backlogs.byTopic[u.topic] {
		if b.records[u.point] == 0 || (u.certainty == simulated && len(b.guesses) > 0) {
			continue
		}
		if amount := amountOf(b); amount > records {
			records = amount
			of = b
		}
	}
	return records, of
}

// in returns a group's backlog in some partitions. They are taken to lag as far as its oldest record, because the worst
// faults hit the slowest partitions, but they hold no more than the group's whole backlog.
func (u unreadRecords) in(partitions []int, b *backlog) float64 {
	written, ofAllOrigins := u.writtenTo(partitions, u.backlogs.periodOf(b, u.point))
	if written == 0 {
		return 0
	}
	if u.certainty == suspected && b.isGrowing {
		written = max(written, u.storedIn(partitions))
	}
	return float64(written * min(1, b.records[u.point]/ofAllOrigins))
}

// lostToRetention returns what a group misses because a stall lets retention overtake it. In the worst case, a segment
// ends at the group's position.
func (u unreadRecords) lostToRetention(d *damage, b *backlog) float64 {
	if !u.backlogs.isOvertaken(b, u.topic, u.point, d.stall) {
		return 0
	}

	period := u.backlogs.periodOf(b, u.point)
	written, ofAllOrigins := u.writtenTo(d.stalled, period)
	if written == 0 {
		return 0
	}
	unreadShare := min(1, b.records[u.point]/ofAllOrigins)
	if clientrules.SkipsBacklogAfterRetention(b.group) {
		duringStall, _ := u.writtenTo(d.stalled, guarantee.TimeWindow{From: period.To, To: period.To + d.stall})
		return float64(written*unreadShare) + duringStall
	}

	oldest := period.To - u.backlogs.traffic.RetainedTime(u.topic, period)
	deleted, _ := u.writtenTo(d.stalled, guarantee.TimeWindow{
		From: max(period.From, oldest), To: min(period.To, oldest+d.stall),
	})
	return float64(deleted * unreadShare)
}

// writtenTo returns the records that some partitions receive in a period: those that count, and all.
func (u unreadRecords) writtenTo(partitions []int, period guarantee.TimeWindow) (counted, all float64) {
	for i := range u.stored[u.topic] {
		r := &u.stored[u.topic][i]
		records := float64(u.backlogs.traffic.RecordsIn(u.topic, i, period) * shareOf(r, partitions))
		all += records
		if u.counts(r) {
			counted += records
		}
	}
	return counted, all
}

func (u unreadRecords) storedIn(partitions []int) (records float64) {
	for i := range u.stored[u.topic] {
		if r := &u.stored[u.topic][i]; u.counts(r) {
			records += float64(r.Records * shareOf(r, partitions))
		}
	}
	return records
}

func (u unreadRecords) counts(r *lossbound.StoredRecords) bool {
	return r.Origin == u.origin && (u.measure == result.TotalLoss || r.Acks != scenario.AcksNone)
}

func shareOf(r *lossbound.StoredRecords, partitions []int) float64 {
	return lists.Sum(partitions, func(p int) float64 { return r.Shares[p] })
}

// laggingCopies returns the few configurations with the largest backlogs.
func (s *search) laggingCopies() []*copySearch {
	const maxConfigurations = 3
	largest := func(c *copySearch) (records float64) {
		for _, b := range s.backlogsOf(c.configuration) {
			records = max(records, b.records[b.peak])
		}
		return records
	}

	lagging := slices.DeleteFunc(slices.Clone(s.copies), func(c *copySearch) bool { return largest(c) == 0 })
	slices.SortStableFunc(lagging, func(a, b *copySearch) int { return cmp.Compare(largest(b), largest(a)) })
	return lagging[:min(len(lagging), maxConfigurations)]
}

func (s *search) backlogsOf(c *configuration) []*backlog {
	return lists.FlatMap(c.streams, func(x stream) []*backlog { return s.backlogs.byTopic[x.topicIndex] })
}

// worstForBacklogs returns the sequences of up to n faults that can destroy the most of a backlog. The small copies have
// none, so these are the sequences that remove the most from the log, and those that let retention overtake a group.
func (s *search) worstForBacklogs(n int) (all []sequence) {
	isNearRetention := func(x stream) bool {
		return len(s.backlogs.peaksNearRetention(x.topicIndex, time.Duration(n)*s.limits.Duration)) > 0
	}
	for _, c := range s.laggingCopies() {
		if worst := rank(c.extension.trials, result.Truncation, n); len(worst) > 0 {
			all = append(all, worst[0].sequence)
		}
		if !slices.ContainsFunc(c.streams, isNearRetention) {
			continue
		}

		repeated := slices.Repeat([]step{{event: cut(consumers), start: afterEnd}}, n)
		simultaneous := make([]step, min(n, c.targetCount(broker)))
		for i := range simultaneous {
			simultaneous[i] = step{event: cut(consumers), target: i}
		}
		all = append(all, c.newSequence(repeated...), c.newSequence(simultaneous...))
	}
	return all
}

// suspectedLoss returns the largest loss at full size with the suspected backlogs, or nil if they add nothing.
func (s *search) suspectedLoss(w *result.WorstCase, m result.LossMeasure) (worst *result.UnconfirmedLoss) {
	for _, t := range slices.Concat(s.full.trials, s.allDisks.trials) {
		unread := s.backlogLoss(&t, w.Topic, m, suspected)
		if len(t.steps) > w.Faults || (len(unread.Guesses) == 0 && !unread.IsGrowing) {
			continue
		}

		all, _ := s.lossesOf(&t, w.Topic)
		estimate := math.Ceil(all[m] - s.backlogLoss(&t, w.Topic, m, simulated).Records + unread.Records)
		if worst == nil || estimate > worst.Estimate {
			worst = &result.UnconfirmedLoss{Estimate: estimate, Story: t.story(), Backlog: &unread}
			worst.Older, _ = s.olderLosses(t.set, w.Topic, m)
		}
	}
	return worst
}
