package overload

import (
	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// userUpdatesPerRun limits how often the users of a resource are counted while its lanes stay the same.
const userUpdatesPerRun = 64

// A resourceUsage tracks whose traffic uses a resource. It is empty in a run that measures no waits.
type resourceUsage struct {
	lanes      []laneUse
	cause      *breakdown.Cause
	validUntil sim.Time
}

// A laneUse is the amount of a resource that one record of a lane needs.
type laneUse struct {
	lane     *leaderLane
	stream   *recordstream.Stream
	perWrite float64 // including its replication
	perRead  float64 // by all groups together
}

// causeOf returns the cause of the waits for a resource under the current allocation. r may be nil.
func (o *simulator) causeOf(r *brokerResource, now sim.Time) *breakdown.Cause {
	if r == nil || !o.stage.MeasuresWaits {
		return nil
	}
	if now >= r.usage.validUntil {
		r.usage.cause = breakdown.CauseAt(r.event, wait.Path{Broker: o.stage.BrokerNumber(r.broker), Users: o.usersOf(r)})
		r.usage.validUntil = now.Add(o.stage.Spec.Duration / userUpdatesPerRun)
		if o.stage.Spec.IsLarge() { // Each count visits all clients.
			r.usage.validUntil = sim.Never
		}
	}
	return r.usage.cause
}

// usersOf returns the users of a resource, the largest first. The groups of a topic share its reads equally.
func (o *simulator) usersOf(r *brokerResource) []wait.User {
	usage, readsByTopic := o.stage.Load.NewUsage(), make([]float64, len(o.stage.Spec.Topics))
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
	return usage.Users(r.event.Reason())
}
