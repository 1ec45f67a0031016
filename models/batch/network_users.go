package batch

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A usageMeter counts how much of each broker's resources every source of traffic has used.
type usageMeter struct {
	users      []wait.User // the producers, the groups, and then the broker's own work
	userByNode []int32     // of client nodes; a group's producers count as the group
	current    []resourceUse
	snapshots  []usageSnapshot // in time order; the older ones are further apart
	spare      []resourceUse   // memory of the latest dropped snapshot
}

// A resourceUse holds the cumulative use of one broker by one user.
type resourceUse struct{ requests, networkBytes, diskBytes, replicatedBytes int64 }

type usageSnapshot struct {
	at   sim.Time
	uses []resourceUse
}

// These are the users that stand for a broker's own work. They index usageMeter.users from its end.
const (
	catchUpUser int32 = -1 - iota
	cleanerUser
	uploadUser
)

const ticksPerUsageSnapshot = 5

func newUsageMeter(t *topology) usageMeter {
	u := usageMeter{userByNode: make([]int32, t.nodeCount)}
	for i := range t.scenarioProducerCount {
		u.users = append(u.users, wait.User{Kind: wait.ProducerTraffic, Name: t.spec.Producers[i].Name})
	}
	for i := range t.spec.Groups {
		u.users = append(u.users, wait.User{Kind: wait.GroupTraffic, Name: t.spec.Groups[i].Name})
	}
	u.users = append(u.users, wait.User{Kind: wait.UploadTraffic}, wait.User{Kind: wait.CleanerTraffic},
		wait.User{Kind: wait.CatchUpTraffic})
	for i := range t.members {
		u.userByNode[t.firstMemberNode+i] = int32(t.scenarioProducerCount + t.members[i].groupIndex)
	}
	for i, p := range t.producers {
		u.userByNode[t.firstProducerNode+i] = int32(p.specIndex)
		if p.member >= 0 {
			u.userByNode[t.firstProducerNode+i] = u.userByNode[t.firstMemberNode+int(p.member)]
		}
	}
	u.current = make([]resourceUse, t.brokerCount*len(u.users))
	u.snapshots = []usageSnapshot{{uses: slices.Clone(u.current)}}
	return u
}

// of returns the counters of a user of broker b.
func (u *usageMeter) of(b nodeID, user int32) *resourceUse {
	if user < 0 {
		user += int32(len(u.users))
	}
	return &u.current[int(b)*len(u.users)+int(user)]
}

// ofClient returns the counters of the user to which a client of broker b belongs.
func (u *usageMeter) ofClient(b, client nodeID) *resourceUse { return u.of(b, u.userByNode[client]) }

// addReplication counts bytes that a broker sends or receives as a replica, and the given number of fetches.
func (u *resourceUse) addReplication(bytes, fetches int64) {
	u.requests += fetches
	u.networkBytes += bytes
	u.replicatedBytes += bytes
}

// takeSnapshot stores the counters, and drops a snapshot whose neighbours are less than half their age apart.
func (u *usageMeter) takeSnapshot(now sim.Time) {
	u.snapshots = append(u.snapshots, usageSnapshot{now, append(u.spare[:0], u.current...)})
	u.spare = nil
	for k := len(u.snapshots) - 2; k > 0; k-- {
		if next := u.snapshots[k+1].at; 2*(next-u.snapshots[k-1].at) <= now-next {
			u.spare = u.snapshots[k].uses
			u.snapshots = slices.Delete(u.snapshots, k, k+1)
			return
		}
	}
}

// usersOf returns whose traffic used a resource of broker b in a period, the largest first. The resource is
// BrokerCPU, BrokerDisk, BrokerNetwork or Replication. The period is widened to the nearest snapshots.
func (n *network) usersOf(b nodeID, resource wait.Reason, from, to sim.Time) []wait.User {
	u := &n.usage
	h := n.machines.host.Hardware(int(b))
	before := u.snapshots[0]
	after := usageSnapshot{n.engine.Now(), u.current}
	for _, s := range u.snapshots {
		if s.at <= from {
			before = s
		} else if s.at >= to {
			after = s
			break
		}
	}
	amountOf := func(x *resourceUse) float64 {
		switch resource { //nolint:exhaustive // other reasons are not resources
		case wait.BrokerCPU:
			return float64(float64(x.requests)*float64(h.CPUPerRequest)) +
				float64(x.networkBytes)*float64(h.CPUPerMB)/float64(unit.MB)
		case wait.BrokerDisk:
			return float64(x.diskBytes)
		case wait.Replication:
			return float64(x.replicatedBytes)
		}
		return float64(x.networkBytes)
	}
	amounts := slices.Clone(u.users)
	for k := range amounts {
		at := int(b)*len(u.users) + k
		amounts[k].Share = amountOf(&after.uses[at]) - amountOf(&before.uses[at])
	}
	users := wait.RankUsers(resource, amounts)
	for i := range users {
		if x := &users[i]; x.Kind == wait.ProducerTraffic && x.Count == 0 && after.at > before.at {
			k := slices.IndexFunc(u.users, func(own wait.User) bool { return own.Name == x.Name })
			x.WrittenByteRate = float64(u.clientBytes(after, k)-u.clientBytes(before, k)) /
				after.at.Sub(before.at).Seconds()
		}
	}
	return users
}

// clientBytes returns the bytes that a user has exchanged with all brokers until a snapshot, without replication.
func (u *usageMeter) clientBytes(s usageSnapshot, user int) (bytes int64) {
	for at := user; at < len(s.uses); at += len(u.users) {
		bytes += s.uses[at].networkBytes - s.uses[at].replicatedBytes
	}
	return bytes
}

// setOfferedRates sets the rates at which the producers among the users of the waits generated records.
func (p *preparedScenario) setOfferedRates(waits []wait.Wait) {
	for i := range waits {
		waits[i].MeasureProducers(p.topology.spec, func(u *wait.User, producer int, from, to sim.Time) {
			u.OfferedRate = float64(p.producerRates[producer].MaxRate(from, to))
		})
	}
}

// usersDuring returns the users of the resources that a write waited for. The resource that took
// the longest comes first.
func (n *network) usersDuring(spans spanList) (users []wait.User) {
	if len(spans) == 0 {
		return nil
	}
	type resourceWait struct {
		resource wait.Reason
		stages   stageSet
		broker   nodeID
		time     time.Duration
	}
	waits := [...]resourceWait{
		{resource: wait.BrokerCPU, stages: 1 << stageCPUDelay},
		{resource: wait.BrokerDisk, stages: 1 << stageDisk},
		{resource: wait.BrokerNetwork, stages: 1 << stageNetwork},
		{resource: wait.Replication, stages: 1<<stageSlowFetch | 1<<stageCatchUp},
	}
	for k := range waits {
		waits[k].broker, waits[k].time = spans.busiestBroker(waits[k].stages)
	}
	slices.SortStableFunc(waits[:], func(a, b resourceWait) int { return cmp.Compare(b.time, a.time) })
	for _, w := range waits {
		from, to := spans[0].from, spans.end()
		if w.broker != noNode && float64(w.time) >= wait.MinUserShare*float64(to-from) {
			users = append(users, n.usersOf(w.broker, w.resource, from, to)...)
		}
	}
	return users
}

// busiestBroker returns the total time of the spans with the given stages, and the broker that has the majority
// of that time if any has (Boyer and Moore, "MJRTY: A fast majority vote algorithm", 1981).
func (l spanList) busiestBroker(stages stageSet) (broker nodeID, total time.Duration) {
	broker = noNode
	lead := time.Duration(0)
	for i := range l {
		if !stages.has(l[i].stage) {
			continue
		}
		length := l[i].to.Sub(l[i].from)
		total += length
		if l[i].broker == broker {
			lead += length
		} else {
			lead -= length
			if lead < 0 {
				broker = l[i].broker
				lead = -lead
			}
		}
	}
	return broker, total
}

// countFetchedBatches counts one partition of a response to a follower. Its batches are their producers' traffic, or
// catch-up traffic if the follower is out of sync. It returns the bytes of catch-up traffic.
func (c *cluster) countFetchedBatches(m *message, leader, follower *replica, diskBytes int64) (catchUpBytes int64) {
	u := &c.net.usage
	first := m.partitions[len(m.partitions)-1].firstEntryIndex
	isInSync := leader.leaderState.ISR.Committed.Has(follower.indexInAssignment)
	for k := int(first); k < len(m.logEntries); k++ {
		user := catchUpUser
		bytes := c.entryBytes(&m.logEntries[k])
		fetches := int64(0)
		switch producer := c.batches[m.logEntries[k].batch].producer; {
		case !isInSync:
			catchUpBytes += bytes
		case producer < 0: // A coordinator's record belongs to no user.
			continue
		default:
			user = u.userByNode[c.producerNode(producer)]
		}
		if k == 0 {
			fetches = 1
		}
		from, to := u.of(leader.broker, user), u.of(follower.broker, user)
		from.addReplication(bytes, fetches)
		to.addReplication(bytes, fetches)
		from.diskBytes, to.diskBytes, diskBytes = from.diskBytes+diskBytes, to.diskBytes+bytes, 0
	}
	return catchUpBytes
}
