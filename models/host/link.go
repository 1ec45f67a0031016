package host

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// socketWindow is how much of a message is in flight at a time: the size of a socket buffer.
// Kafka's buffers are 64 to 100 KiB (replica.socket.receive.buffer.bytes,
// socket.send.buffer.bytes).
const socketWindow = 64 * unit.KiB

// maxLargeMessages is how many messages larger than socketWindow a Link tracks individually.
const maxLargeMessages = 16

// A Link is one direction of a network interface. It runs at burst speed while credit lasts.
// Messages larger than socketWindow are sent one after another. A smaller message waits for at most
// one window of each large message, because the link serves connections round-robin. The model is
// exact for messages of one size that arrive in time order. A Link holds no pointers, so copying it
// makes an independent snapshot.
type Link struct {
	bucket          TokenBucket
	idleAt          sim.Time                   // when all queued messages have been sent
	lastSmallDoneAt sim.Time                   // when the last message that fits in socketWindow has been sent
	largeDoneAt     [maxLargeMessages]sim.Time // ring buffer of the finish times of recent large messages
	nextLargeSlot   uint8                      // next index to write in largeDoneAt
	busyTime        time.Duration
}

// NewLink returns an idle link with full credit. It sustains the base rate, and a full bucket
// allows the burst rate for the duration credit.
func NewLink(base, burst unit.ByteRate, credit time.Duration) Link {
	return Link{bucket: NewTokenBucket(float64(base), float64(burst), float64(burst-base)*credit.Seconds())}
}

// Send queues a message of b bytes at now and returns when its last byte has left. The caller adds
// the propagation delay.
func (l *Link) Send(now sim.Time, b unit.Bytes) (departure sim.Time) {
	if b <= socketWindow {
		return l.sendSmall(now, b)
	}
	return l.sendLarge(now, b)
}

// Receive accepts a message of b bytes whose last byte would arrive at now on an idle link, and
// returns its actual arrival time. A message that was sent at this link's speed is not delayed a
// second time, but concurrent messages from several senders delay each other.
func (l *Link) Receive(now sim.Time, b unit.Bytes) (arrival sim.Time) {
	// The first byte arrived one transmission time ago at the earliest.
	began := now - sim.Time(ceilNanos(l.bucket.SecondsFor(float64(b))))
	return max(now, l.Send(began, b))
}

// sendLarge transmits b bytes after everything that is already queued.
func (l *Link) sendLarge(now sim.Time, b unit.Bytes) sim.Time {
	l.idleAt = max(now, l.idleAt).Add(l.spendCredit(now, b))
	l.largeDoneAt[l.nextLargeSlot%maxLargeMessages] = l.idleAt
	l.nextLargeSlot++
	return l.idleAt
}

// sendSmall transmits a message that fits in socketWindow. It waits for earlier small messages and
// for one window of each large message in flight.
func (l *Link) sendSmall(now sim.Time, b unit.Bytes) sim.Time {
	start := now
	if l.idleAt > now {
		ahead := 0
		for _, end := range l.largeDoneAt {
			if end > now {
				ahead++
			}
		}
		turn := now
		if ahead > 0 {
			turn = now.Add(ceilNanos(l.bucket.SecondsFor(float64(ahead * int(socketWindow)))))
		}
		start = min(l.idleAt, max(turn, l.lastSmallDoneAt))
	}
	took := l.spendCredit(now, b)
	l.idleAt = max(now, l.idleAt).Add(took)
	l.lastSmallDoneAt = start.Add(took)
	return l.lastSmallDoneAt
}

// spendCredit charges b bytes to the token bucket and returns their transmission time.
func (l *Link) spendCredit(now sim.Time, b unit.Bytes) time.Duration {
	if now > l.idleAt && l.bucket.credit < l.bucket.Capacity {
		l.bucket.Advance(now.Sub(l.idleAt).Seconds(), 0)
	}
	took := l.bucket.SecondsFor(float64(b))
	l.bucket.Advance(took, float64(b))
	span := ceilNanos(took)
	l.busyTime += span
	return span
}

// BusyTime returns the total time that the link has been transmitting up to now.
func (l *Link) BusyTime(now sim.Time) time.Duration {
	return l.busyTime - max(0, l.idleAt.Sub(now))
}

// DropQueued discards everything that is queued at now, as happens when the machine fails.
func (l *Link) DropQueued(now sim.Time) {
	l.busyTime = l.BusyTime(now)
	l.idleAt, l.lastSmallDoneAt = min(l.idleAt, now), min(l.lastSmallDoneAt, now)
	l.largeDoneAt = [maxLargeMessages]sim.Time{}
}

// ceilNanos converts seconds to a duration, rounding up so that a positive time never becomes zero.
func ceilNanos(seconds float64) time.Duration {
	return time.Duration(math.Ceil(seconds * float64(time.Second)))
}
