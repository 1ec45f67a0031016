package timelapse

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// A GroupActivity describes how a consumer group calls its services from a given time on.
type GroupActivity struct {
	From       sim.Time
	Backlogged int // consumers that work off a backlog as fast as the services respond
	// The other running consumers, whose number is Paced, process ArrivalFraction of the group's arriving
	// records. They also process BacklogRate records/s from backlogs that something else limits, such as a quota.
	Paced                        int
	ArrivalFraction, BacklogRate float64
}

// activityAt returns a group's activity at the given time. By default, the group has its largest size and
// receives records as they arrive.
func (d *DayInput) activityAt(group int, at sim.Time) GroupActivity {
	if d.ActivityByGroup != nil {
		all := d.ActivityByGroup[group]
		next, _ := slices.BinarySearchFunc(all, at+1, func(x GroupActivity, at sim.Time) int {
			return cmp.Compare(x.From, at)
		})
		if next > 0 {
			return all[next-1]
		}
	}
	return GroupActivity{Paced: d.maxCallingConsumersByGroup[group], ArrivalFraction: 1}
}

// activityChangeTimes returns the sorted times at which the activity of a group changes.
func (d *DayInput) activityChangeTimes() (times []sim.Time) {
	for _, all := range d.ActivityByGroup {
		for _, x := range all {
			times = append(times, x.From)
		}
	}
	slices.Sort(times)
	return times
}

// pacedConsumersAt returns the paced consumers of each group, or nil if all groups have their largest size.
func (d *DayInput) pacedConsumersAt(at sim.Time) []int {
	counts := make([]int, len(d.ActivityByGroup))
	for g := range counts {
		counts[g] = d.activityAt(g, at).Paced
	}
	if len(counts) == 0 || slices.Equal(counts, d.maxCallingConsumersByGroup) {
		return nil
	}
	return counts
}

func (d *DayInput) hasBackloggedConsumersAt(at sim.Time) bool {
	for g := range d.ActivityByGroup {
		if d.activityAt(g, at).Backlogged > 0 {
			return true
		}
	}
	return false
}

// setActivity changes how many consumers of a group are paced and how many are backlogged. The records that
// wait for a removed consumer are discarded, because later activities account for them.
func (tb *serviceTestbed) setActivity(group int, x GroupActivity) {
	g := &tb.groups[group]
	before := g.consumerCount
	g.consumerCount, g.threadCount = tb.reducedGroupSize(group, x.Paced)
	for i := g.consumerCount; i < before; i++ {
		c := &tb.consumers[g.firstConsumer+i]
		c.lag = 0
		c.polledRecords = 0
	}
	count, threads := tb.reducedGroupSize(group, x.Backlogged)
	for len(g.backloggedConsumers) < count {
		g.backloggedConsumers = append(g.backloggedConsumers, len(tb.consumers))
		tb.consumers = append(tb.consumers, consumer{group: group})
	}
	for n, i := range g.backloggedConsumers {
		c := &tb.consumers[i]
		if n < count {
			c.backloggedThreads = threads
			tb.processRecords(tb.now, i)
		} else {
			c.backloggedThreads = 0
			c.polledRecords = 0
		}
	}
}
