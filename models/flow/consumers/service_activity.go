package consumers

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// callActivity records over time how many members of a group call services, and how many of them work off a
// backlog. The services are simulated before the groups, so only a second pass can use it.
type callActivity struct {
	periods           []timelapse.GroupActivity
	hasBacklogByIndex []bool // by member
}

const (
	// activitySampleInterval is the shortest step of the service model.
	activitySampleInterval = time.Second
	// minBackloggedSpeed is the fraction of its usual throughput below which a member is taken to be limited by
	// something other than its services, such as a quota or a hang.
	minBackloggedSpeed = 0.8
	// minDrawnBacklogPerThread separates a backlog from the short queues of randomly drawn arrivals, which the
	// service model draws itself.
	minDrawnBacklogPerThread = 20
)

// record sets the activity from the group's next sample time on. lag is the group's backlog in records, and
// isLagFree is true for a period that is not simulated in steps.
func (a *callActivity) record(g *group, lag float64, isLagFree bool) {
	if g.services.latencies == nil {
		return
	}
	var x timelapse.GroupActivity
	if g.spec.IsShareGroup() {
		x = shareGroupActivity(g, lag)
	} else {
		x = a.consumerGroupActivity(g)
		if isLagFree {
			x.ArrivalFraction = 1
		}
	}
	limit := int(g.services.maxCallers)
	x.Backlogged = min(x.Backlogged, limit)
	x.Paced = min(x.Paced, limit-x.Backlogged)
	from := sim.Time((g.now.Sub(0) + activitySampleInterval - 1).Truncate(activitySampleInterval))
	if n := len(a.periods); n > 0 && a.periods[n-1].From == from {
		a.periods = a.periods[:n-1]
	}
	if n := len(a.periods); n > 0 {
		x.From = a.periods[n-1].From
		if x == a.periods[n-1] {
			return
		}
	}
	x.From = from
	a.periods = append(a.periods, x)
}

// consumerGroupActivity returns the current activity of the running members that have records to process.
func (a *callActivity) consumerGroupActivity(g *group) (x timelapse.GroupActivity) {
	if a.hasBacklogByIndex == nil {
		a.hasBacklogByIndex = make([]bool, len(g.members))
	}
	usualRate := g.usualThroughput()
	paced := 0.0
	for i := range g.members {
		m := &g.members[i]
		c := &g.membership.Members[i]
		a.hasBacklogByIndex[i] = m.pollRecordCount > 0 && (a.hasBacklogByIndex[i] || !g.drawn.isActive ||
			m.unprocessedRecords() > minDrawnBacklogPerThread*g.processingCost.threadCount)
		switch seconds := m.pollEnd.Sub(m.pollStart).Seconds(); {
		case !c.Up || c.Paused:
		case a.hasBacklogByIndex[i] && m.pollRecordCount >= minBackloggedSpeed*usualRate*seconds:
			x.Backlogged++
		case a.hasBacklogByIndex[i]:
			x.Paced++
			x.BacklogRate += m.pollRecordCount / seconds
		case slices.ContainsFunc(m.recordFractionByStream, func(f float64) bool { return f > 0 }):
			x.Paced++
			paced += g.recordsArrivingFor(m)
		}
	}
	all := stats.Sum(g.arrivalsByStream)
	x.ArrivalFraction = 1
	if all > 0 {
		const precision = 1000 // Rounding errors must not start a new period.
		x.ArrivalFraction = math.Round(precision*paced/all) / precision
	}
	return x
}

// shareGroupActivity returns the current activity of a share group, whose members all work on one backlog.
func shareGroupActivity(g *group, lag float64) timelapse.GroupActivity {
	members := g.metrics.runningMemberCount
	if lag <= minDrawnBacklogPerThread*g.processingCost.threadCount*float64(members) {
		return timelapse.GroupActivity{Paced: members, ArrivalFraction: 1}
	}
	return timelapse.GroupActivity{Backlogged: members}
}

// timeBelowSize returns for how long before end fewer than the given number of members were active.
func (a *callActivity) timeBelowSize(members int, end sim.Time) (total time.Duration) {
	for _, x := range slices.Backward(a.periods) {
		if x.From < end && x.Paced+x.Backlogged < members {
			total += end.Sub(x.From)
		}
		end = min(end, x.From)
	}
	return total
}

// ActivityForSecondPass returns the activity of the groups that ran below their largest size, or that worked off
// a backlog through a service that has other callers. It returns nil if there is no such group.
func (st *Stage) ActivityForSecondPass() (byGroup [][]timelapse.GroupActivity) {
	loadEnd, _ := st.LoadAndRunEnd()
	for i, g := range st.groups {
		a := &g.metrics.callActivity
		if len(a.periods) == 0 {
			continue
		}
		hadBacklog := slices.ContainsFunc(a.periods, func(x timelapse.GroupActivity) bool {
			return x.Backlogged > 0 || x.BacklogRate > 0
		})
		reduced := a.timeBelowSize(st.ServiceModel.MaxCallingConsumers(i), loadEnd)
		if (hadBacklog && st.ServiceModel.SharesService(i)) ||
			reduced > timespan.Scale(st.Spec.Duration, minReducedSizeFraction) {
			if byGroup == nil {
				byGroup = make([][]timelapse.GroupActivity, len(st.groups))
			}
			byGroup[i] = a.periods
		}
	}
	return byGroup
}

// minReducedSizeFraction is the part of a run that a group must spend below its largest size to justify a
// second pass.
const minReducedSizeFraction = 0.01
