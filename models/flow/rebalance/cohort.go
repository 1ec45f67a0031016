package rebalance

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A cohort is a set of members that go through the same steps at the same time, as most members of
// a large group do in every rebalance. Only its representative is simulated. The followers lose and
// gain their own partitions whenever the representative does. A member that must behave differently
// is detached as a clone of the representative and simulated individually until the group is
// quiescent again.
type cohort struct {
	representative int32
	followerCount  int
	roster         []groups.MemberSubscription // buffer for the roster last sent to the group leader
	diverging      []int32                     // scratch buffer for splitCohortByPlan
}

// Size returns the number of members that the coordinator lists, including cohort followers.
func (c *Group) Size() int { return c.coordinator.MemberCount() + c.cohort.followerCount }

// startAll starts the given number of members, as one cohort, in a group that has no running
// members.
func (c *Group) startAll(members int) {
	if members == 0 {
		return
	}
	c.Start(0)
	for i := 1; i < members; i++ {
		m := &c.Members[i]
		m.Up, m.inCohort = true, true
		m.Incarnation++
	}
	c.cohort.representative, c.cohort.followerCount = 0, members-1
}

// mergeIntoCohort turns members that are in step with the representative into followers. It does
// nothing with the consumer protocol, where each member has its own heartbeat phase.
func (c *Group) mergeIntoCohort() {
	if c.config.Protocol == scenario.ConsumerProtocol || c.queue.fifos[evRequest].hasEvents() || c.queue.fifos[evResponse].hasEvents() {
		return
	}
	if c.cohort.followerCount == 0 {
		first := int32(len(c.Members))
		for _, i := range c.simulated {
			if i < first && c.canJoinCohort(i) {
				first = i
			}
		}
		if int(first) == len(c.Members) {
			return
		}
		c.cohort.representative = first
	}
	representative := &c.Members[c.cohort.representative]
	c.simulated = slices.DeleteFunc(c.simulated, func(i int32) bool {
		m := &c.Members[i]
		if i == c.cohort.representative || !c.canJoinCohort(i) || !m.machine.IsInLockstepWith(&representative.machine) || m.machine.Key() == c.coordinator.Leader() {
			return false
		}
		m.inCohort, m.assigned, m.key = true, m.machine.Owned(), m.machine.Key()
		c.coordinator.RemoveSilently(m.key)
		c.cohort.followerCount++
		return true
	})
}

// canJoinCohort reports whether an individually simulated member could become a cohort follower.
func (c *Group) canJoinCohort(i int32) bool {
	m := &c.Members[i]
	return !m.Paused && !m.Leaving && m.PollTime == 0 && m.machine.IsInPoll() && len(m.machine.Owned()) > 0
}

// detachFromCohort makes a member individually simulated from now on.
func (c *Group) detachFromCohort(i int32) {
	if i == c.cohort.representative && c.cohort.followerCount > 0 {
		successor := int32(0)
		for !c.Members[successor].inCohort {
			successor++
		}
		c.promoteToRepresentative(successor)
		return
	}
	m, representative := &c.Members[i], &c.Members[c.cohort.representative]
	if !m.inCohort {
		return
	}
	m.inCohort = false
	c.cohort.followerCount--
	of := representative.machine.Key()
	key := c.followerKey(i, of)
	m.machine, m.rebalanceCommit = representative.machine.CloneAs(key, m.assigned), representative.rebalanceCommit
	m.pollNumber++
	c.coordinator.CloneMember(of, key, m.assigned)
	c.duplicatePendingEvents(c.cohort.representative, i)
	c.simulated = append(c.simulated, i)
	c.applyMemberEffects(i, m.machine.OnWake(c.queue.now, c.memberEffects[:0]))
}

// followerKey returns the key under which the coordinator would list a follower, given the
// representative's key. A member that has been a follower since it started received its member ID
// together with the representative.
func (c *Group) followerKey(i int32, representative groups.MemberKey) groups.MemberKey {
	key := c.Members[i].key
	if key.Incarnation == groups.NoIncarnation || representative.Incarnation == groups.NoIncarnation {
		return groups.MemberKey{Member: groups.MemberID(i), Incarnation: representative.Incarnation}
	}
	return key
}

// promoteToRepresentative makes a follower the representative of the cohort.
func (c *Group) promoteToRepresentative(i int32) {
	c.detachFromCohort(i)
	c.cohort.representative = i
}

// duplicatePendingEvents copies all in-flight messages of member from for its clone, member to.
func (c *Group) duplicatePendingEvents(from, to int32) {
	m := &c.Members[to]
	for _, kind := range []sim.Kind{evRequest, evResponse, evCoordinatorFound, evRevoked} {
		l := &c.queue.fifos[kind]
		for at := l.head; at < len(l.events); at++ {
			e := l.events[at]
			if e.Entity != sim.Entity(from) {
				continue
			}
			e.Entity = sim.Entity(to)
			switch kind {
			case evRequest:
				e.Arg = c.storePayload(eventPayload{request: c.payloads[e.Arg].request.CloneFor(m.machine.Key(), m.assigned), incarnation: m.Incarnation})
			case evResponse:
				e.Arg = c.storePayload(eventPayload{response: c.payloads[e.Arg].response.CloneFor(m.machine.Key()), incarnation: m.Incarnation})
			default:
				e.Arg = m.Incarnation
			}
			at++
			l.events = slices.Insert(l.events, at, e)
		}
	}
}

// addFollowersToRoster returns the roster for the group leader with the cohort's followers added.
// Each follower has the representative's subscription but its own partitions.
func (c *Group) addFollowersToRoster(roster *groups.Roster) *groups.Roster {
	if c.cohort.followerCount == 0 || roster == nil {
		return roster
	}
	var representative groups.MemberSubscription
	for _, m := range roster.Members {
		if m.Key.Member == groups.MemberID(c.cohort.representative) { // the last match is the current incarnation
			representative = m
		}
	}
	all, rest := c.cohort.roster[:0], roster.Members
	for i := range c.Members {
		m, id := &c.Members[i], groups.MemberID(i)
		for len(rest) > 0 && rest[0].Key.Member <= id {
			all, rest = append(all, rest[0]), rest[1:]
		}
		if !m.inCohort {
			continue
		}
		x := representative
		x.Key = c.followerKey(int32(i), representative.Key)
		if len(x.Owned) > 0 {
			x.Owned = m.assigned
		}
		all = append(all, x)
	}
	c.cohort.roster = append(all, rest...)
	return &groups.Roster{Members: c.cohort.roster}
}

// splitCohortByPlan detaches the cohort members that a new assignment treats differently from the
// rest. A typical member keeps its partitions, or receives some if it had revoked them all.
func (c *Group) splitCohortByPlan(plan *groups.Plan) {
	if c.cohort.followerCount == 0 {
		return
	}
	representative := &c.Members[c.cohort.representative].machine
	key, owned := representative.Key(), representative.Owned()
	others, successor, representativeDiverges := c.cohort.diverging[:0], int32(-1), false
	for at, k := range plan.Members {
		i := int32(k.Member)
		m := &c.Members[i]
		if k != key && (!m.inCohort || k != c.followerKey(i, key)) {
			continue
		}
		m.key = k
		before, after := m.assigned, plan.OwnedAt(at)
		if k == key {
			before = owned
		}
		typical := len(after) > 0
		if len(owned) > 0 {
			typical = slices.Equal(before, after)
		}
		switch {
		case k == key:
			representativeDiverges = !typical
		case !typical:
			others = append(others, i)
		default:
			m.assigned, successor = after, i
		}
	}
	c.cohort.diverging = others
	for _, i := range others {
		c.detachFromCohort(i)
	}
	if representativeDiverges && successor >= 0 {
		c.promoteToRepresentative(successor)
	}
}
