package replication

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
	"github.com/kafkasim/kafkasim/sim"
)

// The scripts in testdata/replication drive the leader of one partition. Broker 1 leads and brokers
// 2, 3, … follow. The script acts as the network and the controller: it supplies the fetches, the
// controller's responses and the metadata updates. Time advances only when a command has
// at=DURATION. The commands are:
//
//	lead replicas=3 min=2 isr=(1,2) end=10 hw=5 epoch=7 partition-epoch=1 [again]
//	append count=5
//	fetch from=2 offset=10 [broker-epoch=-1]
//	eligible broker=(2,3): set the brokers that are unfenced and not shutting down (initially all)
//	check: run the periodic (15 s) check for lagging replicas
//	propose, granted, refused, metadata isr=(1,2) partition-epoch=2
//	min value=3: change min.insync.replicas
func TestReplicationScripts(t *testing.T) {
	datadriven.Walk(t, "testdata/replication", func(t *testing.T, path string) {
		t.Helper()
		var script leaderScript
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			t.Helper()
			return script.run(t, d)
		})
	})
}

// lagTimeMax is the replica.lag.time.max.ms used by the scripts, which is Kafka's default.
const lagTimeMax = 30 * time.Second

// registeredBrokerEpoch is every follower's broker epoch in the metadata.
const registeredBrokerEpoch kafka.BrokerEpoch = 100

// leaderScript holds the leader that a script drives, its log end and its broker's metadata.
type leaderScript struct {
	leader         Leader
	logEnd         kafka.Offset
	now            sim.Time
	activeReplicas kafka.ReplicaSet // replicas that are unfenced and not shutting down
	proposal       ISRProposal
	output         strings.Builder
}

func (s *leaderScript) run(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	if d.HasArg("at") {
		s.now = sim.Time(0).Add(kafkatest.DurationArg(t, d, "at", 0))
	}
	s.output.Reset()
	switch d.Cmd {
	case "lead":
		s.becomeLeader(t, d)
	case "append":
		s.logEnd += kafka.Offset(kafkatest.IntArg(t, d, "count", 1))
		s.updateHighWatermark()
	case "fetch":
		s.fetch(t, d)
	case "eligible":
		s.activeReplicas = replicasArg(t, d, "broker")
	case "min":
		s.leader.MinISR = kafkatest.IntArg(t, d, "value", 1)
		s.updateHighWatermark()
	case "check":
		if out := s.leader.OutOfSyncReplicas(s.now, s.logEnd, lagTimeMax); out != 0 {
			fmt.Fprintf(&s.output, "out of sync: %s\n", formatBrokers(out))
			s.propose(s.leader.ISR.Committed &^ out)
		}
	default:
		s.runControllerCommand(t, d)
	}
	return s.output.String() + s.formatState()
}

// runControllerCommand runs the script commands for ISR proposals, controller responses and
// metadata.
func (s *leaderScript) runControllerCommand(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	isr := replicasArg(t, d, "isr")
	epoch := kafka.PartitionEpoch(kafkatest.IntArg(t, d, "partition-epoch", int(s.leader.ISR.PartitionEpoch)))
	applied := true
	switch d.Cmd {
	case "propose":
		s.propose(isr)
		return
	case "granted":
		applied = s.leader.OnProposalAccepted(s.proposal, isr, epoch)
	case "refused":
		applied = s.leader.OnProposalRejected(s.proposal)
	case "metadata":
		applied = s.leader.ApplyISRFromMetadata(isr, epoch)
	default:
		d.Fatalf(t, "unknown command %q", d.Cmd)
	}
	if !applied {
		s.output.WriteString("ignored\n")
	}
	s.updateHighWatermark()
}

func (s *leaderScript) becomeLeader(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	n := kafkatest.IntArg(t, d, "replicas", len(s.leader.Followers))
	if n != len(s.leader.Followers) {
		*s = leaderScript{
			now: s.now, leader: Leader{Followers: make([]Follower, n)}, activeReplicas: kafka.AllReplicas(n),
		}
	}
	s.leader.MinISR = kafkatest.IntArg(t, d, "min", max(1, s.leader.MinISR))
	s.leader.HW = kafka.Offset(kafkatest.IntArg(t, d, "hw", int(s.leader.HW)))
	s.logEnd = kafka.Offset(kafkatest.IntArg(t, d, "end", int(s.logEnd)))
	s.leader.StartEpoch(s.now, 0, kafka.PartitionState{
		ISR:         replicasArg(t, d, "isr"),
		LeaderEpoch: kafka.LeaderEpoch(kafkatest.IntArg(t, d, "epoch", int(s.leader.Epoch)+1)),
		PartitionEpoch: kafka.PartitionEpoch(kafkatest.IntArg(t, d, "partition-epoch",
			int(s.leader.ISR.PartitionEpoch)+1)),
	}, s.logEnd, !d.HasArg("again"))
	s.updateHighWatermark()
}

// fetch updates the follower's state, the ISR and the high watermark, in that order
// (Partition.updateFollowerFetchState).
func (s *leaderScript) fetch(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	i := kafka.ReplicaIndex(kafkatest.IntArg(t, d, "from", 0) - 1)
	f := &s.leader.Followers[i]
	f.OnFetch(s.now, kafka.Offset(kafkatest.IntArg(t, d, "offset", 0)), s.logEnd,
		kafka.BrokerEpoch(kafkatest.IntArg(t, d, "broker-epoch", int(registeredBrokerEpoch))))
	if s.leader.CanAddToISR(i) && s.eligibleReplicas().Has(i) {
		s.propose(s.leader.ISR.Committed.With(i))
	}
	s.updateHighWatermark()
}

// eligibleReplicas returns the followers that may join the ISR (Partition.isReplicaIsrEligible).
func (s *leaderScript) eligibleReplicas() kafka.ReplicaSet {
	var set kafka.ReplicaSet
	for i := range s.leader.Followers {
		epoch := s.leader.Followers[i].BrokerEpoch
		if s.activeReplicas.Has(kafka.ReplicaIndex(i)) &&
			(epoch == kafka.NoBrokerEpoch || epoch == registeredBrokerEpoch) {
			set = set.With(kafka.ReplicaIndex(i))
		}
	}
	return set
}

func (s *leaderScript) propose(isr kafka.ReplicaSet) {
	s.leader.ProposeISR(isr)
	s.proposal, _ = s.leader.PendingProposal()
	fmt.Fprintf(&s.output, "asks for isr %s, partition epoch %d\n", formatBrokers(isr), s.proposal.PartitionEpoch)
}

func (s *leaderScript) updateHighWatermark() {
	s.leader.HW = s.leader.ComputeHighWatermark(s.now, s.logEnd, s.eligibleReplicas(), lagTimeMax)
}

func (s *leaderScript) formatState() string {
	l := &s.leader
	text := fmt.Sprintf("hw %d, end %d, isr %s", l.HW, s.logEnd, formatBrokers(l.ISR.Committed))
	if l.ISR.HasPendingChange {
		text += fmt.Sprintf(", maximal %s", formatBrokers(l.ISR.Maximal()))
	}
	for i := range l.Followers {
		if i == 0 {
			continue
		}
		f := &l.Followers[i]
		text += fmt.Sprintf("\n  broker %d: ", i+1)
		if f.LogEnd == UnknownOffset {
			text += "end unknown"
		} else {
			text += fmt.Sprintf("end %d", f.LogEnd)
		}
		if f.LastCaughtUpTime == neverCaughtUp {
			text += ", never caught up"
		} else {
			text += fmt.Sprintf(", caught up at %s", f.LastCaughtUpTime.Sub(0))
		}
	}
	return text + "\n"
}

// replicasArg parses a list of brokers such as isr=(1,3) into a replica set.
func replicasArg(t *testing.T, d *datadriven.TestData, key string) kafka.ReplicaSet {
	t.Helper()
	var set kafka.ReplicaSet
	for _, b := range kafkatest.BrokersArg(t, d, key) {
		set = set.With(kafka.ReplicaIndex(b - 1))
	}
	return set
}

func formatBrokers(set kafka.ReplicaSet) string {
	var names []string
	for i := range kafka.MaxReplicas {
		if set.Has(kafka.ReplicaIndex(i)) {
			names = append(names, fmt.Sprint(i+1))
		}
	}
	return "{" + strings.Join(names, " ") + "}"
}
