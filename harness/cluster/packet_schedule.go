package cluster

import (
	"math/rand/v2"
	"slices"
	"time"
)

// A packetDelay is a delay that is uniformly distributed between delay-jitter and delay+jitter, with
// a probability that the packet never arrives.
type packetDelay struct {
	delay, jitter time.Duration
	// lossExponent is -ln(1 - p) for a loss probability p. In this form, independent losses add up.
	lossExponent float64
}

// plus returns the combined delay of a packet to which both d and other apply.
func (d packetDelay) plus(other packetDelay) packetDelay {
	return packetDelay{d.delay + other.delay, d.jitter + other.jitter, d.lossExponent + other.lossExponent}
}

// minus returns d without the delay other, which was added earlier with plus.
func (d packetDelay) minus(other packetDelay) packetDelay {
	return packetDelay{d.delay - other.delay, d.jitter - other.jitter, d.lossExponent - other.lossExponent}
}

func (d packetDelay) isLost(random *rand.Rand) bool { return random.ExpFloat64() < d.lossExponent }

func (d packetDelay) randomDelay(random *rand.Rand) time.Duration {
	if d.jitter == 0 {
		return d.delay
	}
	return d.delay - d.jitter + time.Duration(random.Int64N(int64(2*d.jitter)+1))
}

// A tcpFlowKey identifies one direction of a TCP connection by its source and destination addresses
// and ports.
type tcpFlowKey [12]byte

// tcpFlowKeyOf returns the addresses and ports of an IPv4 TCP packet. The IP header holds both
// addresses from byte 12, and its own length in 4-byte words in the low half of byte 0 (RFC 791,
// 3.1). The TCP header that follows starts with both ports.
func tcpFlowKeyOf(packet []byte) (f tcpFlowKey) {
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
	flow      tcpFlowKey
	releaseAt time.Time
	id        uint32 // the kernel's NFQUEUE packet ID
	data      []byte // full copy of an outbound packet; nil if the kernel still holds the packet
}

// A packetSchedule holds delayed packets, sorted by release time.
//
// A packet never overtakes another packet of the same flow, whatever their delays, because TCP
// would treat the late one as lost. Each packet therefore waits for the earlier packets of its
// flow, even after the delay has been removed.
type packetSchedule struct {
	packets               []delayedPacket
	lastReleaseTimeByFlow map[tcpFlowKey]time.Time // release time of each flow's last queued packet
}

// add inserts a packet and reports whether it is now the first to be released.
func (s *packetSchedule) add(p delayedPacket) bool {
	if last := s.lastReleaseTimeByFlow[p.flow]; p.releaseAt.Before(last) {
		p.releaseAt = last
	}
	if s.lastReleaseTimeByFlow == nil {
		s.lastReleaseTimeByFlow = make(map[tcpFlowKey]time.Time)
	}
	s.lastReleaseTimeByFlow[p.flow] = p.releaseAt
	at, _ := slices.BinarySearchFunc(s.packets, p.releaseAt, func(h delayedPacket, due time.Time) int {
		if h.releaseAt.After(due) {
			return 1
		}
		return -1 // Insert after packets with the same release time, so that they keep their arrival order.
	})
	s.packets = slices.Insert(s.packets, at, p)
	return at == 0
}

func (s *packetSchedule) popDuePackets(now time.Time) []delayedPacket {
	n := 0
	for ; n < len(s.packets) && !s.packets[n].releaseAt.After(now); n++ {
		if p := &s.packets[n]; s.lastReleaseTimeByFlow[p.flow].Equal(p.releaseAt) {
			delete(s.lastReleaseTimeByFlow, p.flow)
		}
	}
	due := s.packets[:n:n]
	s.packets = s.packets[n:]
	return due
}

// firstReleaseTime returns the release time of the first packet, or the zero time if the schedule is empty.
func (s *packetSchedule) firstReleaseTime() time.Time {
	if len(s.packets) == 0 {
		return time.Time{}
	}
	return s.packets[0].releaseAt
}

// lastReleaseTime returns the release time of the last packet, or the zero time if the schedule is empty.
func (s *packetSchedule) lastReleaseTime() time.Time {
	if len(s.packets) == 0 {
		return time.Time{}
	}
	return s.packets[len(s.packets)-1].releaseAt
}
