package cluster

import (
	"io"
	"math"
	"net"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// retransmittedShare sends data in writes of many segments, and returns the share of retransmissions
// among the segments that the sender counts as sent.
func retransmittedShare(t *testing.T, from, to net.Conn) (share float64, sent uint32) {
	t.Helper()
	const size = 2 << 20
	go func() { _, _ = from.Write(make([]byte, size)) }()
	if _, err := io.CopyN(io.Discard, to, size); err != nil {
		t.Fatal(err)
	}
	socket, err := from.(*net.TCPConn).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	var info *unix.TCPInfo
	controlErr := socket.Control(func(fd uintptr) {
		info, err = unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
	})
	if controlErr != nil || err != nil {
		t.Fatal(controlErr, err)
	}
	return float64(info.Total_retrans) / float64(info.Data_segs_out), info.Data_segs_out
}

// TestRealLossAffectsClientsButNotTheObserver checks that TCP has to repair the loss in both directions. A
// broker whose own packet filter rejected a packet would send it later without any retransmission.
func TestRealLossAffectsClientsButNotTheObserver(t *testing.T) {
	c := startSidecarsOnly(t, 1)
	c.layout.hasPacketLoss = true
	n := c.nodes[0]
	connect := func(port int, address string) (client, broker net.Conn) {
		var listener *net.TCPListener
		err := n.runInNetNamespace(func() (err error) {
			listener, err = net.ListenTCP("tcp4", &net.TCPAddr{Port: port})
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = listener.Close() }()
		client = dialFrom(t, nil, address)
		if broker, err = listener.Accept(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = broker.Close() })
		return client, broker
	}
	client, broker := connect(clientPort, n.Address())
	startEchoServer(t, n, observerPort)
	const loss = 0.05
	if _, err := c.InjectPacketLoss(t.Context(), []FaultEndpoint{{AllClients: true}}, []FaultEndpoint{{NodeID: 1}},
		loss); err != nil {
		t.Fatal(err)
	}
	for _, ends := range [][2]net.Conn{{client, broker}, {broker, client}} {
		share, sent := retransmittedShare(t, ends[0], ends[1])
		t.Logf("%.3f of %d segments from %v were retransmitted", share, sent, ends[0].LocalAddr())
		// The margin is 4 standard errors for about 1,500 segments. Lost acknowledgements add up to
		// as many retransmissions again.
		if margin := 4 * math.Sqrt(loss*(1-loss)/float64(sent)); !(share >= loss-margin && share <= 2*loss+margin) {
			t.Errorf("%.3f of %d segments from %v were retransmitted, want about %v",
				share, sent, ends[0].LocalAddr(), loss)
		}
	}
	if _, err := c.PartitionNetwork(t.Context(), []FaultEndpoint{{AllClients: true}},
		[]FaultEndpoint{{NodeID: 1}}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.InjectDelay(t.Context(), []FaultEndpoint{{AllClients: true}}, []FaultEndpoint{{NodeID: 1}},
		100*time.Millisecond, 0); err != nil {
		t.Fatal(err)
	}
	checkRoundTripTime(t, "from the observer, despite a loss, a partition and a delay",
		dialFrom(t, nil, n.ObserverAddress()), 0)
}
