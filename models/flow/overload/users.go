package overload

import (
	"math"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// Counting the users of a resource visits all clients. While its lanes stay the same, the count is repeated only
// userUpdatesPerRun times, and whenever more than maxShiftOfUse of the load has moved from some lanes to others. The
// share that a cause quotes is therefore off by at most that much.
const (
	userUpdatesPerRun = 64
	maxShiftOfUse     = 0.2
)

// A resourceUsage tracks whose traffic uses a resource. It is empty in a run that measures no waits.
type resourceUsage struct {
	lanes      []laneUse
	cause      *breakdown.Cause
	hasCatchUp bool // the cause includes catch-up traffic
	validUntil sim.Time
	checkedAt  sim.Time // start of the last period that used the cause
}

// A laneUse is the amount of a resource that one record of a lane needs.
type laneUse struct {
	lane     *leaderLane
	stream   *recordstream.Stream
	perWrite float64 // including its replication
	perRead  float64 // by all groups together
	counted  float64 // the lane's fraction of the load when the users were counted
}

// causeOf returns the cause of the waits for a resource under the current allocation. r may be nil.
func (o *simulator) causeOf(r *brokerResource, now sim.Time) *breakdown.Cause {
	if r == nil || !o.stage.MeasuresWaits {
		return nil
	}
	u := &r.usage
	isCatchUpNew := r.catchUp > 0 && !u.hasCatchUp
	if now >= u.validUntil || isCatchUpNew || (now > u.checkedAt && u.shiftSinceCount() > maxShiftOfUse) {
		u.cause = breakdown.CauseAt(r.event, wait.Path{Broker: o.stage.BrokerNumber(r.broker), Users: o.usersOf(r)})
		u.hasCatchUp = r.catchUp > 0
		u.validUntil = now.Add(o.stage.Spec.Duration / userUpdatesPerRun)
		total := u.total()
		for i := range u.lanes {
			u.lanes[i].counted = u.lanes[i].amount() / total
		}
	}
	u.checkedAt = now
	return u.cause
}

// amount returns how much of the resource the lane uses per second.
func (u *laneUse) amount() float64 { return float64(u.lane.rate * (u.perWrite + u.perRead)) }

// total returns how much of the resource all lanes use per second. It is never 0.
func (u *resourceUsage) total() float64 {
	sum := math.SmallestNonzeroFloat64
	for i := range u.lanes {
		sum += u.lanes[i].amount()
	}
	return sum
}

// shiftSinceCount returns the fraction of the load that has moved between lanes since the users were counted.
func (u *resourceUsage) shiftSinceCount() (gained float64) {
	total := u.total()
	for i := range u.lanes {
		gained += max(0, u.lanes[i].amount()/total-u.lanes[i].counted)
	}
	return gained
}

// usersOf returns the users of a resource, the largest first. The groups of a topic share its reads equally.
func (o *simulator) usersOf(r *brokerResource) []wait.User {
	usage := o.stage.Load.NewUsage()
	readsByTopic := make([]float64, len(o.stage.Spec.Topics))
	for _, u := range r.usage.lanes {
		usage.AddWriter(u.stream, float64(u.lane.rate*u.perWrite))
		readsByTopic[u.stream.TopicIndex] += float64(u.lane.rate * u.perRead)
	}
	groupCounts := o.stage.GroupCountsByTopic()
	for g := range o.stage.Spec.Groups {
		for _, t := range o.stage.Spec.Groups[g].Topics {
			usage.AddGroup(g, readsByTopic[t]/float64(max(1, groupCounts[t])))
		}
	}
	usage.AddOwnWork(wait.CleanerTraffic, r.reserved)
	usage.AddOwnWork(wait.CatchUpTraffic, r.catchUp)
	return usage.Users(r.event.Reason())
}
