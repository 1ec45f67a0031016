package host

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// SocketBufferSize is how much of a message is in flight at a time: the size of a socket buffer.
// Kafka's buffers are 64 to 100 KiB (replica.socket.receive.buffer.bytes,
// socket.send.buffer.bytes).
const SocketBufferSize = 64 * unit.KiB

// maxTrackedLargeMessages is how many messages larger than SocketBufferSize a Link tracks individually.
const maxTrackedLargeMessages = 16

// A Link is one direction of a network interface. It runs at burst speed while burst credit lasts.
// Messages larger than SocketBufferSize are sent one after another. A smaller message waits for at
// most one socket buffer of each large message, because the link serves connections round-robin.
// The model is exact for messages of one size that arrive in time order. A Link holds no pointers,
// so copying it makes an independent snapshot.
type Link struct {
	bandwidthBucket        TokenBucket
	idleAt                 sim.Time // time at which all queued messages will have been sent
	lastSmallMessageSentAt sim.Time // finish time of the latest message no larger than SocketBufferSize
	busyTime               time.Duration
	// ring buffer of the finish times of recent large messages
	largeMessageFinishTimes [maxTrackedLargeMessages]sim.Time
	nextLargeMessageIndex   uint8 // next index to write in largeMessageFinishTimes
}

// NewLink returns an idle network link. It sustains the base rate indefinitely, and can send at the
// burst rate for burstDuration before its token bucket is empty.
func NewLink(base, burst unit.ByteRate, burstDuration time.Duration) Link {
	return Link{
		bandwidthBucket: NewTokenBucket(float64(base), float64(burst), float64(burst-base)*burstDuration.Seconds()),
	}
}

// Send queues a message of b bytes at now and returns when its last byte has left. The caller adds
// the propagation delay.
func (l *Link) Send(now sim.Time, b unit.Bytes) (departure sim.Time) {
	if b <= SocketBufferSize {
		return l.sendSmallMessage(now, b)
	}
	return l.sendLargeMessage(now, b)
}

// Receive accepts a message of b bytes whose last byte would arrive at now on an idle link, and
// returns its actual arrival time. A message that was sent at this link's speed is not delayed a
// second time, but concurrent messages from several senders delay each other.
func (l *Link) Receive(now sim.Time, b unit.Bytes) (arrival sim.Time) {
	// Backdate the start of the transfer by one transmission time, because now is when the last
	// byte arrives.
	began := now - sim.Time(secondsToDurationCeil(l.bandwidthBucket.SecondsToSpend(float64(b))))
	return max(now, l.Send(began, b))
}

// sendLargeMessage transmits b bytes after everything that is already queued.
func (l *Link) sendLargeMessage(now sim.Time, b unit.Bytes) sim.Time {
	l.idleAt = max(now, l.idleAt).Add(l.consumeBandwidth(now, b))
	l.largeMessageFinishTimes[l.nextLargeMessageIndex%maxTrackedLargeMessages] = l.idleAt
	l.nextLargeMessageIndex++
	return l.idleAt
}

// sendSmallMessage transmits a message that fits in one socket buffer. It waits for earlier small
// messages and for one socket buffer of each large message in flight.
func (l *Link) sendSmallMessage(now sim.Time, b unit.Bytes) sim.Time {
	start := now
	if l.idleAt > now {
		ahead := stats.CountFunc(l.largeMessageFinishTimes[:], func(end sim.Time) bool { return end > now })
		turn := now
		if ahead > 0 {
			turn = now.Add(
				secondsToDurationCeil(l.bandwidthBucket.SecondsToSpend(float64(ahead * int(SocketBufferSize)))),
			)
		}
		start = min(l.idleAt, max(turn, l.lastSmallMessageSentAt))
	}
	took := l.consumeBandwidth(now, b)
	l.idleAt = max(now, l.idleAt).Add(took)
	l.lastSmallMessageSentAt = start.Add(took)
	return l.lastSmallMessageSentAt
}

// consumeBandwidth charges b bytes to the token bucket and returns their transmission time.
func (l *Link) consumeBandwidth(now sim.Time, b unit.Bytes) time.Duration {
	if now > l.idleAt && l.bandwidthBucket.credit < l.bandwidthBucket.Capacity {
		l.bandwidthBucket.Advance(now.Sub(l.idleAt).Seconds(), 0)
	}
	took := l.bandwidthBucket.SecondsToSpend(float64(b))
	l.bandwidthBucket.Advance(took, float64(b))
	span := secondsToDurationCeil(took)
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
	l.idleAt = min(l.idleAt, now)
	l.lastSmallMessageSentAt = min(l.lastSmallMessageSentAt, now)
	l.largeMessageFinishTimes = [maxTrackedLargeMessages]sim.Time{}
}

// secondsToDurationCeil converts seconds to a duration, rounding up so that a positive time never becomes zero.
func secondsToDurationCeil(seconds float64) time.Duration {
	return time.Duration(math.Ceil(seconds * float64(time.Second)))
}
