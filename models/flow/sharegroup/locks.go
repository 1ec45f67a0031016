package sharegroup

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/sim"
)

// NoMember is the holder of a Lock that can only expire.
const NoMember int32 = -1

// A Lock is a fetch that a member has acquired but does not process. The other members can process one
// in-flight window before the partition stalls.
type Lock struct {
	Member, Partition int32
	Records           float64
	Room              float64  // records that the partition can still deliver while the lock is held
	CreatedAt         sim.Time // creation time of the oldest held record; Never if the member has processed them
	ExpiresAt         sim.Time
}

func (l Lock) isHeld(now sim.Time) bool { return now < l.ExpiresAt }

// Locks lists the locks of a group. An expired lock stays in the list until it is released.
type Locks []Lock

// AnyHeld reports whether any lock has yet to expire.
func (ls Locks) AnyHeld(now sim.Time) bool {
	return slices.ContainsFunc(ls, func(l Lock) bool { return l.isHeld(now) })
}

// OldestAge returns the age of the oldest locked record, or 0.
func (ls Locks) OldestAge(now sim.Time) (age time.Duration) {
	for _, l := range ls {
		if now <= l.ExpiresAt {
			age = max(age, now.Sub(l.CreatedAt))
		}
	}
	return age
}

// Charge takes the deliveries of a step from the room of each lock.
func (ls Locks) Charge(c *Capacity) {
	for k := range ls {
		ls[k].Room -= c.Partitions[ls[k].Partition].Delivered
	}
}

// Release returns the list without the locks of a member, and those of them that had already expired.
func (ls Locks) Release(member int32, now sim.Time) (rest, expired Locks) {
	rest = slices.DeleteFunc(ls, func(l Lock) bool {
		if l.Member == member && !l.isHeld(now) {
			expired = append(expired, l)
		}
		return l.Member == member || l.Member == NoMember && !l.isHeld(now)
	})
	return rest, expired
}
