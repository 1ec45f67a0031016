package controller

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/kafkatest"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// The scripts in testdata drive a controller through a sequence of commands. Time advances only
// when a command has at=DURATION. A heartbeat reports that its broker has applied all metadata,
// unless it has offset=N.
func TestControllerScripts(t *testing.T) {
	for _, dir := range []string{"controller", "election", "elr"} {
		datadriven.Walk(t, "testdata/"+dir, func(t *testing.T, path string) {
			t.Helper()
			var script controllerScript
			datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
				t.Helper()
				return script.run(t, d)
			})
		})
	}
}

// controllerScript holds the state of one test script.
type controllerScript struct {
	controller       *Controller
	now              sim.Time
	incarnationCount int32 // number of broker processes registered so far
}

func (s *controllerScript) run(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	if d.HasArg("at") {
		s.now = sim.Time(0).Add(kafkatest.DurationArg(t, d, "at", 0))
	}
	switch d.Cmd {
	case "cluster":
		s.createCluster(t, d)
		return s.formatPartitions()
	case "brokers":
		return s.formatBrokers()
	case "partitions":
		return s.formatPartitions()
	case "check":
		return s.fenceAllStaleBrokers()
	case "heartbeat":
		return s.sendHeartbeats(t, d)
	case "register":
		return s.register(t, d)
	case "alter":
		return s.alterPartition(t, d)
	default:
		return s.runAdminCommand(t, d)
	}
}

// runAdminCommand runs the script commands that are neither broker requests nor state queries.
func (s *controllerScript) runAdminCommand(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	var out []kafka.MetadataChange
	before := s.controller.MetadataOffset()
	switch d.Cmd {
	case "activate":
		s.controller.Activate(s.now)
		return "ok\n"
	case "preferred":
		_, out = s.controller.ElectPreferredLeaders(nil)
	case "unclean":
		_, out = s.controller.ElectUncleanLeaders(nil)
	case "assign-directory":
		b := kafka.BrokerID(kafkatest.IntArg(t, d, "broker", 0))
		var ok bool
		ok, out = s.controller.AssignDirectory(b, s.controller.Broker(b).Epoch, nil)
		if !ok {
			return "STALE_BROKER_EPOCH\n"
		}
	case "config":
		settings := TopicConfig{kafkatest.IntArg(t, d, "min", 1), d.HasArg("unclean")}
		out = s.controller.SetTopicConfig(PartitionRange{0, kafka.PartitionID(len(s.controller.partitions))}, settings,
			nil)
		return fmt.Sprintf("records: %d\n", s.controller.MetadataOffset()-before) + s.formatChanges(out)
	default:
		d.Fatalf(t, "unknown command %q", d.Cmd)
	}
	return s.formatChanges(out)
}

// createCluster builds the cluster from the script input. Each line is a partition: its replicas in
// order, optionally with "min=2" and "unclean".
func (s *controllerScript) createCluster(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	config := Config{SessionTimeout: 9 * time.Second, ELREnabled: d.HasArg("elr"), Version: scenario.V43}
	if d.HasArg("v40") {
		config.Version = scenario.V40
	}
	var partitions []PartitionInfo
	for line := range strings.Lines(d.Input) {
		info := PartitionInfo{MinInsyncReplicas: 1}
		for word := range strings.FieldsSeq(line) {
			switch {
			case word == "unclean":
				info.UncleanElection = true
			case strings.HasPrefix(word, "min="):
				info.MinInsyncReplicas, _ = strconv.Atoi(word[4:])
			default:
				id, err := strconv.Atoi(word)
				if err != nil {
					d.Fatalf(t, "replica %q", word)
				}
				info.Replicas = append(info.Replicas, kafka.BrokerID(id))
			}
		}
		partitions = append(partitions, info)
	}
	s.controller = New(config, kafkatest.IntArg(t, d, "brokers", 3), partitions)
	s.now = 0
}

// sendHeartbeats sends one heartbeat for each listed broker.
func (s *controllerScript) sendHeartbeats(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	var text strings.Builder
	for _, b := range kafkatest.BrokersArg(t, d, "broker") {
		request := HeartbeatRequest{
			Broker:         b,
			Epoch:          kafka.BrokerEpoch(kafkatest.IntArg(t, d, "epoch", int(s.controller.Broker(b).Epoch))),
			MetadataOffset: int64(kafkatest.IntArg(t, d, "offset", int(s.controller.MetadataOffset()))),
			WantFence:      d.HasArg("fence"),
			WantShutdown:   d.HasArg("shutdown"),
		}
		result, out := s.controller.Heartbeat(s.now, request, nil)
		fmt.Fprintf(&text, "broker %d:%s\n%s", b, formatFlags(
			"stale epoch", result.StaleEpoch, "fenced", result.Fenced, "caught up", result.CaughtUp,
			"in controlled shutdown", result.InControlledShutdown, "may exit", result.ShouldShutdown),
			s.formatChanges(out))
	}
	return text.String()
}

func (s *controllerScript) register(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	b := kafka.BrokerID(kafkatest.IntArg(t, d, "broker", 0))
	if !d.HasArg("again") {
		s.incarnationCount++
	}
	request := RegisterRequest{
		Broker:               b,
		Incarnation:          s.incarnationCount,
		CleanShutdown:        d.HasArg("clean"),
		PreviousEpoch:        kafka.BrokerEpoch(kafkatest.IntArg(t, d, "previous", int(s.controller.Broker(b).Epoch))),
		HasEmptyLogDirectory: d.HasArg("empty-directory"),
	}
	result, out := s.controller.Register(s.now, request, nil)
	switch {
	case result.Rejected:
		return "DUPLICATE_BROKER_REGISTRATION\n"
	case len(out) == 0:
		return fmt.Sprintf("broker %d: as before, epoch %d\n", b, result.Epoch)
	}
	return s.formatChanges(out)
}

func (s *controllerScript) alterPartition(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	b, p := kafka.BrokerID(kafkatest.IntArg(t, d, "broker", 0)),
		kafka.PartitionID(kafkatest.IntArg(t, d, "partition", 0))
	request := AlterPartitionRequest{Broker: b, Partition: p, Recovering: d.HasArg("recovering")}
	request.BrokerEpoch = kafka.BrokerEpoch(kafkatest.IntArg(t, d, "broker-epoch", int(s.controller.Broker(b).Epoch)))
	if int(p) < len(s.controller.partitions) {
		state := s.controller.Partition(p)
		request.LeaderEpoch = kafka.LeaderEpoch(kafkatest.IntArg(t, d, "leader-epoch", int(state.LeaderEpoch)))
		request.PartitionEpoch = kafka.PartitionEpoch(kafkatest.IntArg(t, d, "partition-epoch",
			int(state.PartitionEpoch)))
		request.ISRBrokerEpochs = make([]kafka.BrokerEpoch, len(s.controller.assignments[p]))
		for i, member := range s.controller.assignments[p] {
			request.ISRBrokerEpochs[i] = kafka.NoBrokerEpoch
			for _, b := range kafkatest.BrokersArg(t, d, "isr") {
				if b == member {
					request.NewISR = request.NewISR.With(kafka.ReplicaIndex(i))
				}
			}
			if d.HasArg("member-epochs") {
				request.ISRBrokerEpochs[i] = kafka.BrokerEpoch(kafkatest.IntArg(t, d, "member-epochs", 0))
			}
		}
		if d.HasArg("stranger") {
			request.NewISR = request.NewISR.With(kafka.ReplicaIndex(len(s.controller.assignments[p])))
		}
	}
	result, out := s.controller.AlterPartition(request, nil)
	return result.Error.String() + "\n" + s.formatChanges(out)
}

// fenceAllStaleBrokers calls FenceOneStaleBroker until it fences no more brokers.
func (s *controllerScript) fenceAllStaleBrokers() string {
	var text strings.Builder
	for {
		b, out := s.controller.FenceOneStaleBroker(s.now, nil)
		if b == kafka.NoBroker {
			return text.String() + "none stale\n"
		}
		text.WriteString(s.formatChanges(out))
	}
}

func (s *controllerScript) formatChanges(out []kafka.MetadataChange) string {
	var text strings.Builder
	for _, change := range out {
		switch change.Kind {
		case kafka.PartitionChanged:
			fmt.Fprintf(&text, "partition %d: %s%s\n",
				change.Partition, s.formatPartition(change.Partition, change.State), electionName(change.Election))
		case kafka.BrokerRegistered:
			fmt.Fprintf(&text, "broker %d: registered, epoch %d\n", change.Broker, change.Epoch)
		case kafka.BrokerFenced:
			fmt.Fprintf(&text, "broker %d: fenced\n", change.Broker)
		case kafka.BrokerUnfenced:
			fmt.Fprintf(&text, "broker %d: unfenced\n", change.Broker)
		case kafka.MinISRChanged:
			fmt.Fprintf(&text, "min.insync.replicas of the topic of partition %d: %d\n",
				change.Partition, change.MinISR)
		case kafka.BrokerInControlledShutdown:
			fmt.Fprintf(&text, "broker %d: in controlled shutdown\n", change.Broker)
		}
	}
	return text.String()
}

// formatPartition formats a partition's state using broker ids instead of replica indexes.
func (s *controllerScript) formatPartition(p kafka.PartitionID, state kafka.PartitionState) string {
	assignment := s.controller.assignments[p]
	name := func(i kafka.ReplicaIndex) string {
		if i == kafka.NoReplica {
			return "none"
		}
		return strconv.Itoa(int(assignment[i]))
	}
	set := func(replicas kafka.ReplicaSet) string {
		var members []string
		for i := range assignment {
			if replicas.Has(kafka.ReplicaIndex(i)) {
				members = append(members, name(kafka.ReplicaIndex(i)))
			}
		}
		return "{" + strings.Join(members, " ") + "}"
	}
	text := fmt.Sprintf("leader %s, isr %s, epochs %d %d",
		name(state.Leader), set(state.ISR), state.LeaderEpoch, state.PartitionEpoch)
	if state.ELR != 0 {
		text += ", elr " + set(state.ELR)
	}
	if state.LastKnownLeader != kafka.NoReplica {
		text += ", last known " + name(state.LastKnownLeader)
	}
	if state.Recovering {
		text += ", recovering"
	}
	return text
}

func (s *controllerScript) formatPartitions() string {
	var text strings.Builder
	for p := range s.controller.partitions {
		fmt.Fprintf(&text, "partition %d: %s\n",
			p, s.formatPartition(kafka.PartitionID(p), s.controller.Partition(kafka.PartitionID(p))))
	}
	return text.String()
}

func (s *controllerScript) formatBrokers() string {
	var text strings.Builder
	for i := range s.controller.brokers {
		broker := s.controller.Broker(kafka.BrokerID(i + 1))
		contact := "no session"
		if broker.HasSession {
			contact = "last contact " + broker.LastContact.Sub(0).String()
		}
		fmt.Fprintf(&text, "broker %d: epoch %d, %s,%s metadata %d\n", i+1, broker.Epoch, contact,
			formatFlags("fenced,", broker.Fenced, "in controlled shutdown,", broker.InControlledShutdown),
			broker.MetadataOffset)
	}
	return text.String()
}

// formatFlags takes alternating names and bools, and joins the names whose bool is true.
func formatFlags(pairs ...any) string {
	text := ""
	for i := 0; i < len(pairs); i += 2 {
		if pairs[i+1].(bool) {
			text += " " + pairs[i].(string)
		}
	}
	return text
}

func electionName(kind kafka.ElectionKind) string {
	switch kind {
	case kafka.CleanElection:
		return " (clean election)"
	case kafka.PreferredElection:
		return " (preferred election)"
	case kafka.UncleanElection:
		return " (unclean election)"
	case kafka.LastKnownLeaderElection:
		return " (election of the last known leader)"
	case kafka.NoElection:
	}
	return ""
}
