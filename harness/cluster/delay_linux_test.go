package cluster

import (
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"
)

// startEchoServer starts a TCP server in a node's network namespace that echoes every byte it
// receives.
func startEchoServer(t *testing.T, n *Node, port int) {
	t.Helper()
	var listener net.Listener
	err := n.runInNetNamespace(func() (err error) {
		listener, err = new(net.ListenConfig).Listen(t.Context(), "tcp4", fmt.Sprintf("0.0.0.0:%d", port))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer func() { _ = conn.Close() }()
				for buf := make([]byte, 1); ; {
					if _, err := io.ReadFull(conn, buf); err != nil {
						return
					}
					if _, err := conn.Write(buf); err != nil {
						return
					}
				}
			}()
		}
	}()
}

// dialFrom connects to address from a node's network namespace, or from the host if from is nil.
func dialFrom(t *testing.T, from *Node, address string) (conn net.Conn) {
	t.Helper()
	dial := func() (err error) {
		conn, err = new(net.Dialer).DialContext(t.Context(), "tcp4", address)
		return err
	}
	var err error
	if from != nil {
		err = from.runInNetNamespace(dial)
	} else {
		err = dial()
	}
	if err == nil {
		err = conn.SetDeadline(time.Now().Add(time.Minute))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// internalAddress returns the address at which other nodes reach n.
func internalAddress(n *Node) string {
	return fmt.Sprintf("%v:%d", nodeAddress(n.cluster.layout.internalSubnet, n.ID()), interBrokerPort)
}

// measureRoundTrips sends count bytes, one per interval, and returns their round-trip times in
// ascending order.
func measureRoundTrips(t *testing.T, conn net.Conn, count int, interval time.Duration) []time.Duration {
	t.Helper()
	sent := make(chan time.Time, count)
	go func() {
		for i := range count {
			if i > 0 {
				time.Sleep(interval)
			}
			sent <- time.Now()
			if _, err := conn.Write([]byte{byte(i)}); err != nil {
				return
			}
		}
	}()
	var trips []time.Duration
	for i := range count {
		var back [1]byte
		if _, err := io.ReadFull(conn, back[:]); err != nil {
			t.Fatal(err)
		}
		if int(back[0]) != i {
			t.Fatalf("byte %d came back in the place of %d", back[0], i)
		}
		trips = append(trips, time.Since(<-sent))
	}
	slices.Sort(trips)
	return trips
}

// shortestOfAttempts repeats measure until the result is within limit, at most maxAttempts times, and
// returns the shortest result. Retries are needed because other tests may briefly occupy the CPUs.
func shortestOfAttempts(limit time.Duration, maxAttempts int, measure func() time.Duration) time.Duration {
	got := measure()
	for tries := 1; got > limit && tries < maxAttempts; tries++ {
		time.Sleep(100 * time.Millisecond)
		got = min(got, measure())
	}
	return got
}

// checkRoundTripTime checks that a round trip takes at least want and only slightly longer. Each
// direction adds a timer and some thread wake-ups, about 0.2 ms on an idle machine. The delays
// under test differ by more than the tolerance.
func checkRoundTripTime(t *testing.T, what string, conn net.Conn, want time.Duration) {
	t.Helper()
	const tolerance = 15 * time.Millisecond
	got := shortestOfAttempts(want+tolerance, 20, func() time.Duration {
		return measureRoundTrips(t, conn, 10, time.Millisecond)[0]
	})
	if got < want || got > want+tolerance {
		t.Errorf("%s: a round trip takes %v, want %v to %v", what, got, want, want+tolerance)
	}
}

// TestRealDelayAffectsExistingAndNewConnections delays traffic between two nodes and between a node
// and its clients, including on connections that were already open.
func TestRealDelayAffectsExistingAndNewConnections(t *testing.T) {
	c := startSidecarsOnly(t, 2)
	if err := c.checkDelaySupported(); err != nil {
		t.Fatal(err)
	}
	one := c.nodes[0]
	two := c.nodes[1]
	startEchoServer(t, two, interBrokerPort)
	startEchoServer(t, one, clientPort)
	peer := dialFrom(t, one, internalAddress(two))
	client := dialFrom(t, nil, one.Address())
	checkRoundTripTime(t, "between nodes, before", peer, 0)
	checkRoundTripTime(t, "from a client, before", client, 0)

	s := &clusterFixture{T: t, cluster: c}
	delay := func(target FaultEndpoint, by time.Duration) *NetworkFault {
		t.Helper()
		before := time.Now()
		fault, err := c.InjectDelay(t.Context(), []FaultEndpoint{{NodeID: 1}}, []FaultEndpoint{target}, by, 0)
		if err != nil {
			t.Fatal(err)
		}
		s.checkReportedActionTime("the delay", before, fault.FullyAppliedAt, nil)
		return fault
	}
	heal := func(fault *NetworkFault) {
		t.Helper()
		before := time.Now()
		at, err := fault.Heal(t.Context())
		s.checkReportedActionTime("the healing", before, at, err)
	}
	between := delay(FaultEndpoint{NodeID: 2}, 60*time.Millisecond)
	checkRoundTripTime(t, "between nodes, 60 ms each way", peer, 120*time.Millisecond)
	checkRoundTripTime(t, "from a client, when nodes are far apart", client, 0)
	began := time.Now()
	fresh := dialFrom(t, one, internalAddress(two))
	if took := time.Since(began); took < 120*time.Millisecond {
		t.Errorf("a new connection was there after %v, want a round trip of 120 ms", took)
	}
	checkRoundTripTime(t, "on a new connection", fresh, 120*time.Millisecond)

	extra, clients := delay(FaultEndpoint{NodeID: 2}, 20*time.Millisecond),
		delay(FaultEndpoint{AllClients: true}, 100*time.Millisecond)
	checkRoundTripTime(t, "between nodes, 60 and 20 ms", peer, 160*time.Millisecond)
	checkRoundTripTime(t, "from a client, 100 ms each way", client, 200*time.Millisecond)
	// A delayed response must not wait for earlier responses to arrive. If it did, as happens when
	// outbound packets stay in the kernel's queue, the median round trip would be 250 ms instead of
	// 200 ms.
	const maxMedian = 225 * time.Millisecond
	got := shortestOfAttempts(maxMedian, 10, func() time.Duration {
		return measureRoundTrips(t, client, 100, 2*time.Millisecond)[50]
	})
	if got > maxMedian {
		t.Errorf("of 100 round trips under way together the median takes %v, want 200 ms", got)
	}

	heal(between)
	checkRoundTripTime(t, "between nodes, 20 ms are left", peer, 40*time.Millisecond)
	heal(extra)
	heal(clients)
	checkRoundTripTime(t, "between nodes, after", peer, 0)
	checkRoundTripTime(t, "from a client, after", client, 0)
	for _, n := range c.nodes {
		out, err := n.execInSidecar(t.Context(), "iptables", "-t", iptablesDelayTable, "-S")
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(out), "-A") {
			t.Errorf("rules are left on %s:\n%s", n, out)
		}
	}
	if len(c.delayQueues) != 0 {
		t.Errorf("%d lines are left", len(c.delayQueues))
	}
}

// TestRealDelayReportsQueueFailureOnHeal makes the delay queues stop reading while a delay is
// active. Packets must then pass without delay, and Heal must return an error.
func TestRealDelayReportsQueueFailureOnHeal(t *testing.T) {
	c := startSidecarsOnly(t, 2)
	startEchoServer(t, c.nodes[1], interBrokerPort)
	peer := dialFrom(t, c.nodes[0], internalAddress(c.nodes[1]))
	fault, err := c.InjectDelay(t.Context(), []FaultEndpoint{{NodeID: 1}}, []FaultEndpoint{{NodeID: 2}},
		50*time.Millisecond, 10*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	if trip := measureRoundTrips(t, peer, 20, 0)[0]; trip < 80*time.Millisecond {
		t.Errorf("a round trip takes %v, want 80 to 120 ms", trip)
	}
	for _, l := range c.delayQueues {
		if err := l.kernelQueue.Con.SetReadDeadline(time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	for deadline := time.Now().Add(10 * time.Second); measureRoundTrips(t, peer, 1, 0)[0] > 10*time.Millisecond; {
		if time.Now().After(deadline) {
			t.Fatal("packets are still held back, or lost")
		}
	}
	if _, err := fault.Heal(t.Context()); err == nil ||
		!strings.Contains(err.Error(), "delayed for only part of the fault") {
		t.Errorf("healing a delay that has ended: %v", err)
	}
}

func TestParseDroppedPackets(t *testing.T) {
	t.Parallel()
	const queues = `    1  10712     0 2    64     3     4      123  1
   11  10713     0 2 65531    50     0       99  1
`
	for number, want := range map[uint16]int{1: 7, 11: 50, 2: 0} {
		if got := parseDroppedPackets(queues, number); got != want {
			t.Errorf("queue %d lost %d packets, want %d", number, got, want)
		}
	}
}
