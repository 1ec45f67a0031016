package cluster

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/realkafkatest"
)

// realKafkaOptions returns options with a container engine and a Kafka image. It holds the machine
// lock until the test ends.
func realKafkaOptions(t *testing.T) Options {
	t.Helper()
	e, found := realkafkatest.RequireEngineAndImage(t)
	release, err := AcquireMachineLock(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	return Options{ContainerEngine: e, Image: found, ProgressLog: testLogWriter{t}}
}

// testLogWriter is an io.Writer that writes to a test's log.
type testLogWriter struct{ t *testing.T }

func (w testLogWriter) Write(text []byte) (int, error) {
	w.t.Log(strings.TrimSpace(string(text)))
	return len(text), nil
}

// startTestCluster starts a cluster, waits until it is ready and closes it when the test ends.
func startTestCluster(t *testing.T, cluster string, o Options) *Cluster {
	t.Helper()
	c, err := Start(t.Context(), parseClusterSpec(t, cluster), 0, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	return c
}

// TestRealCluster exercises every operation on one cluster. The short session timeout shows that
// the scenario's settings reach Kafka. It also saves time, because a killed broker can rejoin only
// after its session has expired.
func TestRealCluster(t *testing.T) {
	o := realKafkaOptions(t)
	c := startTestCluster(
		t,
		`{brokers: 3, controllers: 1, racks: 3, config: {broker.session.timeout.ms: 3000, broker.heartbeat.interval.ms: 500}}`,
		o,
	)
	s := &clusterFixture{T: t, cluster: c}
	s.checkNodeRolesAndConfig()
	s.checkELRFeatureLevel(1)
	s.checkResourceUsageGrows()
	s.checkKillAndStart()
	s.checkPauseAndResume()
	s.checkNetworkPartitions()
	s.checkPacketLoss()
	s.checkShutdownAndDiskLoss()
	s.checkMetadataLog()
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	s.checkNoResourcesLeft()
	if err := c.Close(); err != nil {
		t.Errorf("closing again: %v", err)
	}
}

// TestRealCombinedMode runs a single combined broker and controller with eligible leader replicas
// disabled.
func TestRealCombinedMode(t *testing.T) {
	c := startTestCluster(t, `{brokers: 1, controllers: 0, features: {eligible_leader_replicas: false}}`,
		realKafkaOptions(t))
	s := &clusterFixture{T: t, cluster: c}
	n := s.node(1)
	if !n.IsBroker() || !n.config.isController || len(c.Nodes()) != 1 {
		t.Errorf("%s: broker %v, controller %v, of %d nodes", n, n.IsBroker(), n.config.isController, len(c.Nodes()))
	}
	s.checkELRFeatureLevel(0)
}

// clusterFixture bundles a test with its cluster and provides assertion helpers.
type clusterFixture struct {
	*testing.T

	cluster *Cluster
}

func (s *clusterFixture) node(id int) *Node {
	s.Helper()
	n, ok := s.cluster.Node(id)
	if !ok {
		s.Fatalf("there is no node %d", id)
	}
	return n
}

// checkReportedActionTime checks that an action succeeded and that its reported time lies between before
// and now.
func (s *clusterFixture) checkReportedActionTime(action string, before time.Time, at time.Time, err error) {
	s.Helper()
	if err != nil {
		s.Fatalf("%s: %v", action, err)
	}
	// The engine and the containers share the host's clock, but reading and rounding can introduce
	// differences of less than a millisecond.
	if now := time.Now(); at.Before(before.Add(-time.Millisecond)) || at.After(now.Add(time.Millisecond)) {
		s.Errorf("%s took effect at %v, and was asked for between %v and %v", action, at, before, now)
	}
}

func (s *clusterFixture) awaitReady() {
	s.Helper()
	if err := s.cluster.AwaitReady(s.Context(), time.Minute); err != nil {
		s.Fatal(err)
	}
}

// dial opens and closes a connection from the host to a broker's published port, as a client would.
func (s *clusterFixture) dial(n *Node) error {
	dialer := net.Dialer{Timeout: 500 * time.Millisecond}
	conn, err := dialer.DialContext(s.Context(), "tcp4", n.Address())
	if err == nil {
		err = conn.Close()
	}
	return err
}

// isTimeout reports whether a connection attempt timed out instead of being accepted or refused.
func isTimeout(err error) bool {
	var timeout net.Error
	return errors.As(err, &timeout) && timeout.Timeout()
}

// probePort tries to connect from one node to a port of another. It returns "open", "refused" or,
// on a timeout, "silence".
func (s *clusterFixture) probePort(from, to *Node, port int) string {
	s.Helper()
	target := fmt.Sprintf("/dev/tcp/%v/%d", nodeAddress(s.cluster.layout.internalSubnet, to.ID()), port)
	out, err := from.execInSidecar(s.Context(), "bash", "-c", `timeout 0.5 bash -c "exec 3<>`+target+`" 2>&1; echo $?`)
	if err != nil {
		s.Fatal(err)
	}
	text := strings.TrimSpace(string(out))
	switch {
	case text == "0":
		return "open"
	case strings.Contains(text, "refused"):
		return "refused"
	case strings.HasSuffix(text, "124"): // The timeout(1) command exits with status 124 when the time limit is reached.
		return "silence"
	}
	return text
}

func (s *clusterFixture) checkPortState(from, to *Node, port int, want string) {
	s.Helper()
	if got := s.probePort(from, to, port); got != want {
		s.Errorf("from %s to %s: %s, want %s", from, to, got, want)
	}
}

// nodeLog returns a node's log and checks that every line starts with a timestamp.
func (s *clusterFixture) nodeLog(n *Node) string {
	s.Helper()
	text, err := n.Logs(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	for line := range bytes.Lines(text) {
		if !hasTimestamp(line) {
			s.Fatalf("a line of the log of %s without an instant: %q", n, line)
		}
	}
	return string(text)
}
