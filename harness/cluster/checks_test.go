package cluster

import (
	"bytes"
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (s *clusterFixture) checkNodeRolesAndConfig() {
	s.Helper()
	var ids []int
	for _, n := range s.cluster.Nodes() {
		ids = append(ids, n.ID())
		if n.IsBroker() != (n.ID() < firstControllerID) || n.config.isController == n.IsBroker() || !n.IsRunning() {
			s.Errorf("%s: broker %v, controller %v, running %v", n, n.IsBroker(), n.config.isController, n.IsRunning())
		}
	}
	if !slices.Equal(ids, []int{1, 2, 3, 101}) {
		s.Errorf("nodes %v", ids)
	}
	kafka, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.BootstrapServers()...))
	if err != nil {
		s.Fatal(err)
	}
	defer kafka.Close()
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(s.Context(), kafka)
	if err != nil {
		s.Fatal(err)
	}
	for _, b := range metadata.Brokers {
		want := s.node(int(b.NodeID)).Address()
		if got := net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))); got != want {
			s.Errorf("broker %d advertises %s, want %s", b.NodeID, got, want)
		}
		if b.Rack == nil || *b.Rack != strconv.Itoa(int(b.NodeID)) {
			s.Errorf("broker %d is in the rack %v", b.NodeID, b.Rack)
		}
	}
	for _, n := range []*Node{s.node(1), s.node(101)} {
		if text := s.nodeLog(n); !strings.Contains(text, "broker.session.timeout.ms = 3000") {
			s.Errorf("the setting of the scenario has not reached %s", n)
		}
	}
}

// checkELRFeatureLevel checks the finalized level of the eligible leader replicas feature.
func (s *clusterFixture) checkELRFeatureLevel(want int16) {
	s.Helper()
	kafka, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.BootstrapServers()...))
	if err != nil {
		s.Fatal(err)
	}
	defer kafka.Close()
	request := kmsg.NewPtrApiVersionsRequest()
	request.Version = 3
	request.ClientSoftwareName = "kafkasim"
	request.ClientSoftwareVersion = "1"
	versions, err := request.RequestWith(s.Context(), kafka)
	if err != nil {
		s.Fatal(err)
	}
	var got int16
	for _, f := range versions.FinalizedFeatures {
		if f.Name == "eligible.leader.replicas.version" {
			got = f.MaxVersionLevel
		}
	}
	if got != want {
		s.Errorf("eligible.leader.replicas.version is %d, want %d", got, want)
	}
}

func (s *clusterFixture) checkResourceUsageGrows() {
	s.Helper()
	n := s.node(1)
	before := s.resourceUsageOf(n)
	for range 20 { // Generate client traffic; each readiness check sends two requests to the broker.
		if err := n.checkReady(s.Context()); err != nil {
			s.Fatal(err)
		}
	}
	after := s.resourceUsageOf(n)
	if after.ClientBytesIn <= before.ClientBytesIn || after.ClientBytesOut <= before.ClientBytesOut ||
		after.CPUTime <= 0 || after.DiskBytesWritten <= 0 ||
		after.InternalBytesIn < before.InternalBytesIn || after.InternalBytesOut < before.InternalBytesOut {
		s.Errorf("used %+v, and after 40 requests %+v", before, after)
	}
	pid := n.sidecarPID
	n.sidecarPID = 0 // Hide the local PID, so that the usage is read from the container engine instead of /proc.
	fromEngine := s.resourceUsageOf(n)
	n.sidecarPID = pid
	last := s.resourceUsageOf(n)
	if fromEngine.ClientBytesIn < after.ClientBytesIn || fromEngine.ClientBytesIn > last.ClientBytesIn ||
		fromEngine.InternalBytesOut < after.InternalBytesOut || fromEngine.InternalBytesOut > last.InternalBytesOut {
		s.Errorf("the engine says %+v, between %+v and %+v", fromEngine, after, last)
	}
}

func (s *clusterFixture) resourceUsageOf(n *Node) ResourceUsage {
	s.Helper()
	u, err := n.ResourceUsage(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	return u
}

func (s *clusterFixture) checkKillAndStart() {
	s.Helper()
	n := s.node(3)
	peer := s.node(1)
	used := s.resourceUsageOf(n)
	before := time.Now()
	at, err := n.Kill(s.Context())
	s.checkReportedActionTime("the kill", before, at, err)
	ended, err := n.WaitForExit(s.Context())
	s.checkReportedActionTime("the end", at, ended, err)
	if n.IsRunning() {
		s.Error("a killed broker runs")
	}
	if _, err := n.Kill(s.Context()); err == nil {
		s.Error("a dead process was killed")
	}
	s.checkPortState(peer, n, interBrokerPort, "refused")
	if routes := s.cluster.RoutesAroundProxy(); routes != nil || !s.cluster.UsesPortProxy() {
		dialer := net.Dialer{Timeout: time.Second}
		_, err := dialer.DialContext(s.Context(), "tcp", cmp.Or(routes[n.Address()], n.Address()))
		if err == nil {
			s.Error("a killed broker accepts a client's connection")
		}
	}
	if log, err := n.MetadataLog(s.Context()); err != nil || len(log) == 0 {
		s.Errorf("the metadata log of a dead process: %d bytes, %v", len(log), err)
	}
	before = time.Now()
	at, err = n.Start(s.Context())
	s.checkReportedActionTime("the start", before, at, err)
	if _, err := n.Start(s.Context()); err == nil {
		s.Error("a running broker was started")
	}
	s.awaitReady()
	if now := s.resourceUsageOf(n); now.CPUTime <= used.CPUTime || now.DiskBytesWritten < used.DiskBytesWritten {
		s.Errorf("a process that started again has used %+v, the one before it %+v", now, used)
	}
	text := s.nodeLog(n)
	formats := strings.Count(text, "Formatting")
	starts := strings.Count(text, "Kafka Server started")
	if formats != 1 || starts != 2 {
		s.Errorf("formatted %d times in %d lives, want once in 2", formats, starts)
	}
}

func (s *clusterFixture) checkPauseAndResume() {
	s.Helper()
	n := s.node(2)
	before := time.Now()
	at, err := n.Pause(s.Context())
	s.checkReportedActionTime("the pause", before, at, err)
	if !n.IsRunning() {
		s.Error("a frozen process does not run, it is said")
	}
	if err := s.dial(n); err != nil {
		s.Errorf("the kernel of a frozen process does not accept: %v", err)
	}
	if err := n.checkReady(s.Context()); err == nil {
		s.Error("a frozen process answers")
	}
	at, err = n.Resume(s.Context())
	s.checkReportedActionTime("the resumption", at, at, err)
	s.awaitReady()
	// Pause the process again and kill it. It must die without being resumed first.
	if _, err := n.Pause(s.Context()); err != nil {
		s.Fatal(err)
	}
	at, err = n.Kill(s.Context())
	s.checkReportedActionTime("the kill of a frozen process", at, at, err)
	// Restart immediately, because Start itself waits for the killed process to exit.
	if _, err := n.Start(s.Context()); err != nil {
		s.Fatal(err)
	}
	s.awaitReady()
}

func (s *clusterFixture) checkNetworkPartitions() {
	s.Helper()
	one := s.node(1)
	two := s.node(2)
	three := s.node(3)
	before := time.Now()
	partition, err := s.cluster.PartitionNetwork(s.Context(), []FaultEndpoint{{NodeID: 1}},
		[]FaultEndpoint{{NodeID: 2}})
	if err != nil {
		s.Fatal(err)
	}
	s.checkReportedActionTime("the cut", before, partition.FullyAppliedAt, nil)
	s.checkPortState(one, two, interBrokerPort, "silence")
	s.checkPortState(two, one, interBrokerPort, "silence")
	s.checkPortState(one, three, interBrokerPort, "open")
	s.checkPortState(three, two, interBrokerPort, "open")
	if err := s.dial(one); err != nil {
		s.Errorf("clients are cut off from %s by a cut between brokers: %v", one, err)
	}
	clients, err := s.cluster.PartitionNetwork(s.Context(), []FaultEndpoint{{NodeID: 1}},
		[]FaultEndpoint{{AllClients: true}})
	if err != nil {
		s.Fatal(err)
	}
	if err := s.dial(one); !s.cluster.UsesPortProxy() && !isTimeout(err) {
		s.Errorf("clients that are cut off from %s get %v, want silence", one, err)
	}
	for _, fault := range []*NetworkFault{partition, clients} {
		before = time.Now()
		at, err := fault.Heal(s.Context())
		s.checkReportedActionTime("the healing", before, at, err)
	}
	if _, err := partition.Heal(s.Context()); err != nil {
		s.Errorf("healing again: %v", err)
	}
	s.checkPortState(one, two, interBrokerPort, "open")
	if err := s.dial(one); err != nil {
		s.Errorf("after the healing: %v", err)
	}
	s.awaitReady()
}

func (s *clusterFixture) checkPacketLoss() {
	s.Helper()
	if _, err := s.cluster.InjectPacketLoss(s.Context(), []FaultEndpoint{{NodeID: 1}}, nil, 1.5); err == nil {
		s.Error("more than all packets were lost")
	}
	lossy, err := s.cluster.InjectPacketLoss(s.Context(), []FaultEndpoint{{NodeID: 1}}, nil, 0.25)
	if err != nil {
		s.Fatal(err)
	}
	rules := s.iptablesRules(s.node(1))
	// Expect three inbound rules for the two other brokers and the controller, and one rule in each
	// direction for the clients.
	if got := strings.Count(rules, "-j NFQUEUE") + strings.Count(rules, "--probability 0.25"); got != 5 {
		s.Errorf("%d rules lose packets, want 5:\n%s", got, rules)
	}
	if _, err := lossy.Heal(s.Context()); err != nil {
		s.Fatal(err)
	}
	for _, n := range s.cluster.Nodes() {
		if rules := s.iptablesRules(n); strings.Contains(rules, "-A") {
			s.Errorf("rules are left on %s:\n%s", n, rules)
		}
	}
}

func (s *clusterFixture) iptablesRules(n *Node) string {
	s.Helper()
	out, err := n.execInSidecar(s.Context(), "sh", "-c", "iptables -S && iptables -S -t "+iptablesDelayTable)
	if err != nil {
		s.Fatal(err)
	}
	return string(out)
}

func (s *clusterFixture) checkShutdownAndDiskLoss() {
	s.Helper()
	n := s.node(3)
	if err := n.WipeData(s.Context()); err == nil {
		s.Error("the data of a running process was destroyed")
	}
	before := time.Now()
	at, err := n.Terminate(s.Context())
	s.checkReportedActionTime("the termination", before, at, err)
	ended, err := n.WaitForExit(s.Context())
	s.checkReportedActionTime("the end", at, ended, err)
	if text := s.nodeLog(n); !strings.Contains(text, "Beginning controlled shutdown.") {
		s.Error("the broker did not shut down in a controlled way")
	}
	if err := n.WipeData(s.Context()); err != nil {
		s.Fatal(err)
	}
	if log, err := n.MetadataLog(s.Context()); err != nil || len(log) != 0 {
		s.Errorf("the metadata log of an empty disk: %d bytes, %v", len(log), err)
	}
	if _, err := n.Start(s.Context()); err != nil {
		s.Fatal(err)
	}
	s.awaitReady()
	if formats := strings.Count(s.nodeLog(n), "Formatting"); formats != 2 {
		s.Errorf("formatted %d times, want again after the loss of the disk", formats)
	}
}

// checkMetadataLog checks that the metadata log contains a topic that was just created, and that
// all nodes have the same log.
func (s *clusterFixture) checkMetadataLog() {
	s.Helper()
	const topic = "known-at-once"
	s.createTopic(topic)
	first, err := s.node(101).MetadataLog(s.Context())
	if err != nil || !bytes.Contains(first, []byte(topic)) {
		s.Fatalf("the controller's metadata log (%d bytes) has nothing of a topic that it has made: %v",
			len(first), err)
	}
	for _, n := range s.cluster.Nodes() {
		var got []byte
		for deadline := time.Now().Add(10 * time.Second); len(got) < len(first); time.Sleep(pollInterval) {
			got, err = n.MetadataLog(s.Context())
			if err != nil || time.Now().After(deadline) {
				s.Fatalf("the metadata log of %s: %d of %d bytes, %v", n, len(got), len(first), err)
			}
		}
		if !bytes.HasPrefix(got, first) {
			s.Errorf("the metadata logs of %s and controller 101 differ", n)
		}
	}
}

func (s *clusterFixture) createTopic(name string) {
	s.Helper()
	kafka, err := kgo.NewClient(kgo.SeedBrokers(s.cluster.BootstrapServers()...))
	if err != nil {
		s.Fatal(err)
	}
	defer kafka.Close()
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic = name
	topic.NumPartitions = 3
	topic.ReplicationFactor = 3
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = append(request.Topics, topic)
	response, err := request.RequestWith(s.Context(), kafka)
	if err != nil {
		s.Fatal(err)
	}
	for _, created := range response.Topics {
		if created.ErrorCode != 0 {
			s.Fatalf("the topic %s was refused with code %d", created.Topic, created.ErrorCode)
		}
	}
}

func (s *clusterFixture) checkNoResourcesLeft() {
	s.Helper()
	left, err := listResources(s.Context(), s.cluster.engine, runIDLabel+"="+s.cluster.runID)
	if err != nil {
		s.Fatal(err)
	}
	if !left.isEmpty() {
		s.Errorf("left behind: %+v", left)
	}
	if names := resourceNamesWithClusterPrefix(s.T, s.cluster); len(names) > 0 {
		s.Errorf("left behind without labels: %v", names)
	}
}
