package sharegroup

import (
	"slices"

	"github.com/kafkasim/kafkasim/sim"
)

// noMember is the holder of a lock that can only expire.
const noMember int32 = -1

// A lock is a fetch that a member has acquired but does not process. The other members can process one
// in-flight window before the partition stalls.
type lock struct {
	member, partition int32
	records           float64
	room              float64  // records that the partition can still deliver while the lock is held
	createdAt         sim.Time // creation time of the oldest held record; Never if the member has processed them
	isStuck           bool     // the member hangs
	heldSince         sim.Time
	expiresAt         sim.Time
}

func (l lock) isHeld(now sim.Time) bool { return now < l.expiresAt }

// lockList lists the locks of a group. An expired lock stays in the list until it is released.
type lockList []lock

// anyHeld reports whether any lock has yet to expire.
func (ls lockList) anyHeld(now sim.Time) bool {
	return slices.ContainsFunc(ls, func(l lock) bool { return l.isHeld(now) })
}

// charge takes the deliveries of a step from the room of each lock.
func (ls lockList) charge(c *capacityPlan) {
	for k := range ls {
		ls[k].room -= c.partitions[ls[k].partition].delivered
	}
}

// release returns the list without the locks of a member, and those of them that had already expired.
func (ls lockList) release(member int32, now sim.Time) (rest, expired lockList) {
	rest = slices.DeleteFunc(ls, func(l lock) bool {
		if l.member == member && !l.isHeld(now) {
			expired = append(expired, l)
		}
		return l.member == member || (l.member == noMember && !l.isHeld(now))
	})
	return rest, expired
}
