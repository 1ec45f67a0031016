package cluster

import (
	"math/rand/v2"
	"slices"
	"time"
)

// A packetDelay is a delay that is uniformly distributed between delay-jitter and delay+jitter.
type packetDelay struct{ delay, jitter time.Duration }

// plus returns the delay of a packet to which both l and o apply.
func (l packetDelay) plus(o packetDelay) packetDelay {
	return packetDelay{l.delay + o.delay, l.jitter + o.jitter}
}

// minus removes o from a delay to which it was added with plus.
func (l packetDelay) minus(o packetDelay) packetDelay {
	return packetDelay{l.delay - o.delay, l.jitter - o.jitter}
}

// sample returns a random delay for one packet.
func (l packetDelay) sample(random *rand.Rand) time.Duration {
	if l.jitter == 0 {
		return l.delay
	}
	return l.delay - l.jitter + time.Duration(random.Int64N(int64(2*l.jitter)+1))
}

// A flowKey identifies one direction of a TCP connection by its source and destination addresses
// and ports.
type flowKey [12]byte

// flowKeyOf returns the flow of an IPv4 packet. The header holds both addresses from byte 12, and
// its own length in 4-byte words in the low half of byte 0 (RFC 791, 3.1). The TCP header that
// follows starts with both ports.
func flowKeyOf(packet []byte) (f flowKey) {
	const addressOffset, minHeaderLen = 12, 20
	if len(packet) < minHeaderLen {
		return f
	}
	copy(f[:8], packet[addressOffset:minHeaderLen])
	if headerLen := int(packet[0]&0x0f) * 4; len(packet) >= headerLen+4 {
		copy(f[8:], packet[headerLen:headerLen+4])
	}
	return f
}

// A delayedPacket is a packet that is waiting to be released.
type delayedPacket struct {
	flow flowKey
	due  time.Time
	id   uint32 // the kernel's NFQUEUE packet ID
	data []byte // the whole packet if the kernel has dropped its copy, otherwise nil
}

// A packetSchedule holds delayed packets, sorted by release time.
//
// A packet never overtakes another packet of the same flow, whatever their delays, because TCP
// would treat the late one as lost. Each packet therefore waits for the earlier packets of its
// flow, even after the delay has been removed.
type packetSchedule struct {
	packets       []delayedPacket
	lastDueByFlow map[flowKey]time.Time // release time of each flow's last queued packet
}

// add inserts a packet and reports whether it is now the first to be released.
func (o *packetSchedule) add(p delayedPacket) bool {
	if last := o.lastDueByFlow[p.flow]; p.due.Before(last) {
		p.due = last
	}
	if o.lastDueByFlow == nil {
		o.lastDueByFlow = make(map[flowKey]time.Time)
	}
	o.lastDueByFlow[p.flow] = p.due
	at, _ := slices.BinarySearchFunc(o.packets, p.due, func(h delayedPacket, due time.Time) int {
		if h.due.After(due) {
			return 1
		}
		return -1 // packets with equal release times keep their arrival order
	})
	o.packets = slices.Insert(o.packets, at, p)
	return at == 0
}

// popDue removes and returns the packets that are due at now.
func (o *packetSchedule) popDue(now time.Time) []delayedPacket {
	n := 0
	for ; n < len(o.packets) && !o.packets[n].due.After(now); n++ {
		if p := &o.packets[n]; o.lastDueByFlow[p.flow].Equal(p.due) {
			delete(o.lastDueByFlow, p.flow)
		}
	}
	due := o.packets[:n:n]
	o.packets = o.packets[n:]
	return due
}

// nextDue returns the release time of the first packet, or the zero time if the schedule is empty.
func (o *packetSchedule) nextDue() time.Time {
	if len(o.packets) == 0 {
		return time.Time{}
	}
	return o.packets[0].due
}

// lastDue returns the release time of the last packet, or the zero time if the schedule is empty.
func (o *packetSchedule) lastDue() time.Time {
	if len(o.packets) == 0 {
		return time.Time{}
	}
	return o.packets[len(o.packets)-1].due
}
