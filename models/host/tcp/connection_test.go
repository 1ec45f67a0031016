package tcp_test

import (
	"fmt"
	"math"
	"os"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/kafkasim/kafkasim/models/host/tcp"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// window is the largest that a receive buffer of 64 KiB allows.
const window = 98304

// transfer writes a message and returns when it has arrived, or sim.Never if that is after limit.
func transfer(c *tcp.Connection, path tcp.Path, from tcp.Side, at, limit sim.Time, bytes int64) sim.Time {
	for end := c.Write(from, at, bytes, window); c.Delivered(from) < end; c.Advance(at, path) {
		at = c.NextEventAt()
		if at > limit {
			return sim.Never
		}
	}
	return at
}

// countExchanges repeats the workload of testdata/linux.txt on one connection.
func countExchanges(path tcp.Path, responseBytes int64, random *rng.Stream) (count int) {
	const idleUntil, limit = sim.Time(10 * time.Second), sim.Time(130 * time.Second)
	const pause, requestBytes = 50 * time.Millisecond, 100
	c := tcp.New(path, true, random)
	transfer(c, tcp.Path{Delay: path.Delay}, tcp.Server, 0, limit, responseBytes)
	c.Advance(idleUntil, tcp.Path{Delay: path.Delay})
	for start := idleUntil; ; {
		at := transfer(c, path, tcp.Client, start, limit, requestBytes)
		if at != sim.Never {
			at = transfer(c, path, tcp.Server, at, limit, responseBytes)
		}
		if at == sim.Never {
			return count
		}
		count++
		start = at.Add(pause)
	}
}

// TestExchangesAreAsFrequentAsOnLinux compares the exchanges that a connection completes in two minutes. They range
// from 2,000 to less than one. The tolerance is a factor of 1.4 plus three standard errors of the difference: the
// model has no processing time, which alone costs the real connections up to 8 %, and its socket buffers hold
// no per-packet overhead.
func TestExchangesAreAsFrequentAsOnLinux(t *testing.T) {
	t.Parallel()
	table, err := os.ReadFile("testdata/linux.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(table)) {
		var rtt, loss, bytes, connections int
		var want, wantError float64
		if line[0] == '#' {
			continue
		}
		if _, err := fmt.Sscan(line, &rtt, &loss, &bytes, &connections, &want, &wantError); err != nil {
			t.Fatal(err)
		}
		path := tcp.Path{
			Delay: max(50*time.Microsecond, time.Duration(rtt)*time.Millisecond/2), Loss: float64(loss) / 100,
		}
		random := rng.New(1, line, "packets")
		counts := make([]float64, connections)
		for i := range counts {
			counts[i] = float64(countExchanges(path, int64(bytes), &random))
		}
		got, spread := stat.MeanStdDev(counts, nil)
		noise := 3 * math.Hypot(wantError, stat.StdErr(spread, float64(connections)))
		t.Logf("%d ms, %d %%, %d bytes: %.2f exchanges, measured %.2f", rtt, loss, bytes, got, want)
		if !(got >= want/1.4-noise && got <= want*1.4+noise) {
			t.Errorf("%d ms, %d %% loss, %d bytes: %.1f exchanges, want %.1f", rtt, loss, bytes, got, want)
		}
	}
}

// TestTransferTimesWithoutRandomLosses checks times that follow from the rules by hand. Timers fire
// up to an eighth late.
func TestTransferTimesWithoutRandomLosses(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for _, c := range []struct {
		name         string
		isOpen       bool
		segments     int64
		outage, want time.Duration // all packets are lost until the end of the outage
	}{
		{"an open connection", true, 60, 0, 50 * ms},
		// After the handshake, the rounds carry 10, 20 and 30 segments.
		{"slow start", false, 60, 0, 350 * ms},
		// The probe follows after 0.3 s, and the timeouts after 0.6, 1.2 and 2.4 s.
		{"exponential backoff", true, 1, 2000 * ms, 2450 * ms},
		// The SYN is sent again after 1, 2, 3, 4, 5 and 7 s.
		{"lost SYNs", false, 1, 6000 * ms, 7150 * ms},
	} {
		random := rng.New(1, c.name, "packets")
		path := tcp.Path{Delay: 50 * ms}
		connection := tcp.New(path, c.isOpen, &random)
		connection.Write(tcp.Client, 0, c.segments*tcp.SegmentBytes, window)
		connection.Advance(sim.Time(c.outage)-1, tcp.Path{Delay: path.Delay, Loss: 1})
		at := sim.Time(0)
		for ; connection.Delivered(tcp.Client) < c.segments*tcp.SegmentBytes; connection.Advance(at, path) {
			at = connection.NextEventAt()
		}
		if got := time.Duration(at); got < c.want || got > c.want+c.outage/6 {
			t.Errorf("%s: the message arrives after %v, want %v", c.name, got, c.want)
		}
	}
}
