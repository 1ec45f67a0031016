package cluster

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

func TestPacketDelayIsUniformWithinJitter(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	l := packetDelay{10 * time.Millisecond, 4 * time.Millisecond, 0.25}
	shortest := time.Hour
	longest := time.Duration(0)
	sum := time.Duration(0)
	const draws = 10_000
	for range draws {
		d := l.randomDelay(random)
		shortest = min(shortest, d)
		longest = max(longest, d)
		sum += d
	}
	// With 10,000 samples from a range of 8 ms, the extremes lie within 0.01 ms of its bounds.
	if shortest < 6*time.Millisecond || shortest > 6010*time.Microsecond || longest > 14*time.Millisecond ||
		longest < 13_990*time.Microsecond {
		t.Errorf("between %v and %v, want 6 to 14 ms", shortest, longest)
	}
	// The standard error of the mean is 8 ms / sqrt(12 * 10,000) = 0.023 ms. The tolerance is 4
	// standard errors.
	if mean := sum / draws; (mean - l.delay).Abs() > 92*time.Microsecond {
		t.Errorf("the mean is %v, want 10 ms", mean)
	}
	if d := (packetDelay{delay: time.Second}).randomDelay(nil); d != time.Second {
		t.Errorf("without jitter %v, want 1 s", d)
	}
	other := packetDelay{time.Second, time.Millisecond, 0.5}
	got := other.plus(l)
	if got != (packetDelay{1010 * time.Millisecond, 5 * time.Millisecond, 0.75}) || got.minus(l) != other {
		t.Errorf("two lags are %v, and without one of them %v", got, got.minus(l))
	}
}

func TestFlowKeyParsesAddressesAndPorts(t *testing.T) {
	t.Parallel()
	plain := []byte{0x45, 19: 0, 20: 0x1f, 0x90, 0x23, 0x84, 24: 9}
	copy(plain[12:], []byte{10, 0, 0, 1, 10, 0, 0, 2})
	want := tcpFlowKey{10, 0, 0, 1, 10, 0, 0, 2, 0x1f, 0x90, 0x23, 0x84}
	if got := tcpFlowKeyOf(plain); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
	options := slices.Insert(slices.Clone(plain), 20, 1, 1, 1, 1)
	options[0] = 0x46
	if got := tcpFlowKeyOf(options); got != want {
		t.Errorf("with options %v, want %v", got, want)
	}
	if got := tcpFlowKeyOf(plain[:20]); got != (tcpFlowKey{10, 0, 0, 1, 10, 0, 0, 2}) {
		t.Errorf("without ports %v", got)
	}
	if got := tcpFlowKeyOf(plain[:19]); got != (tcpFlowKey{}) {
		t.Errorf("of a part of a header %v", got)
	}
}

// TestPacketScheduleKeepsOrderWithinTCPConnection checks the release time of each packet of two connections.
func TestPacketScheduleKeepsOrderWithinTCPConnection(t *testing.T) {
	t.Parallel()
	start := time.Unix(0, 0)
	at := func(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }
	one := tcpFlowKey{1}
	two := tcpFlowKey{2}
	var schedule packetSchedule
	for i, p := range []struct {
		flow    tcpFlowKey
		due     int
		isFirst bool
	}{
		{one, 30, true},
		{one, 20, false}, // This packet must wait for the earlier packet of the same TCP connection.
		{two, 20, true},  // This packet belongs to another connection, so it overtakes both earlier packets.
		{two, 40, false},
		{one, 40, false},
		{two, 50, false},
	} {
		isFirst := schedule.add(delayedPacket{id: uint32(i), flow: p.flow, releaseAt: at(p.due)})
		if isFirst != p.isFirst {
			t.Errorf("packet %d is the next: %v", i, isFirst)
		}
	}
	if schedule.firstReleaseTime() != at(20) || schedule.lastReleaseTime() != at(50) {
		t.Errorf("from %v to %v, want 20 to 50 ms",
			schedule.firstReleaseTime().Sub(start), schedule.lastReleaseTime().Sub(start))
	}
	for _, want := range []struct {
		at  int
		ids []uint32
	}{{19, nil}, {20, []uint32{2}}, {35, []uint32{0, 1}}, {40, []uint32{3, 4}}} {
		var ids []uint32
		for _, p := range schedule.popDuePackets(at(want.at)) {
			ids = append(ids, p.id)
		}
		if !slices.Equal(ids, want.ids) {
			t.Errorf("at %d ms packets %v go on, want %v", want.at, ids, want.ids)
		}
	}
	// Add a packet to each TCP connection. Only the second connection still has a queued packet,
	// due at 50 ms, so only its new packet must wait.
	schedule.add(delayedPacket{id: 6, flow: one, releaseAt: at(45)})
	schedule.add(delayedPacket{id: 7, flow: two, releaseAt: at(45)})
	if due := schedule.popDuePackets(at(45)); len(due) != 1 || due[0].id != 6 {
		t.Errorf("at 45 ms %v go on, want packet 6", due)
	}
	if due := schedule.popDuePackets(at(50)); len(due) != 2 || due[0].id != 5 || due[1].id != 7 {
		t.Errorf("at 50 ms %v go on, want packets 5 and 7", due)
	}
	if len(schedule.lastReleaseTimeByFlow) != 0 || !schedule.firstReleaseTime().IsZero() ||
		!schedule.lastReleaseTime().IsZero() {
		t.Errorf("nothing is held, and yet %+v", schedule)
	}
}
