package explain

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// No sentence or rule may cite a client setting under Kafka's name if the library has its own names.
func TestLibrariesGetTheirOwnNames(t *testing.T) {
	t.Parallel()
	var subjects []result.Subject
	for _, e := range declaredEvents(t) {
		if e == wait.PrefetchBackoff { // Only librdkafka has it.
			continue
		}
		for _, side := range []wait.Side{wait.Producer, wait.Consumer} {
			w := &wait.Wait{
				Metric:    "lag.time{group=billing}",
				Statistic: wait.Max,
				Run:       1,
				Seconds:   60,
				At:        100,
				Parts:     wait.Parts{{State: e.On(side), Seconds: 60}},
			}
			w.Load = &wait.Load{Rate: 1000, IsSteady: true, ConsumerRate: 200, Consumers: 3, Partitions: 6}
			subjects = append(subjects, result.Subject{Metric: w.Metric, Objective: -1, Run: 1, Wait: w})
		}
	}
	for _, w := range way.All {
		if _, isOfRequest := requestWays()[w]; !isOfRequest {
			ways := way.Counts{{Way: w, Where: "billing", Records: 1}}
			subjects = append(subjects, result.Subject{
				Metric: "records.lost.acked{topic=orders}", Objective: -1, Run: 1, Ways: ways,
			})
		}
	}
	dotted := regexp.MustCompile(`<?\b[a-z]+(\.[a-z]+)+`)
	for _, l := range kafkaconfig.ClientLibraries {
		if !l.HasOwnNames() {
			continue
		}
		spec, set := tableScenario(t, l.Name())
		for _, subject := range subjects {
			e := Explain(spec, set, subject)
			text := e.Why
			for _, r := range e.rules {
				text += " " + string(r)
			}
			for _, name := range dotted.FindAllString(text, -1) {
				isOfClient := kafkaconfig.ProducerScope.DefinesSetting(name) ||
					kafkaconfig.ConsumerScope.DefinesSetting(name)
				if (isOfClient && !strings.HasPrefix(name, "share.")) || name[0] == '<' {
					t.Errorf("%s: %s in %q", l.Name(), name, text)
				}
			}
		}
	}
}

func TestWaysThatDependOnTheLibrary(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, l := range kafkaconfig.ClientLibraries {
		if !l.HasOwnNames() {
			continue
		}
		spec, set := tableScenario(t, l.Name())
		spec.Groups[0].State = nil
		var sentences []string
		failures := []way.Way{way.DeliveryTimeout}
		if clientrules.ProducerOf(l).Expiry == clientrules.NeverExpire {
			failures = []way.Way{way.RetriesExhausted, way.NoLeader}
		}
		for _, w := range append(failures, way.UnreplicatedTail, way.SentAgainToNewLeader, way.SessionExpired) {
			subject := result.Subject{
				Metric:    "records.lost.acked{topic=orders}",
				Objective: -1,
				Run:       1,
				Ways:      way.Counts{{Way: w, Where: "billing", Records: 1}},
			}
			sentences = append(sentences, Explain(spec, set, subject).Why)
		}
		messages.Check(t, l.Name(), strings.Join(sentences, "\n"))
	}
}

func TestZooKeeperClusterGetsItsOwnSessionRule(t *testing.T) {
	t.Parallel()
	spec, set := tableScenario(t, "java")
	s := newSituation(spec, set, result.Subject{Metric: "produce.stall{topic=orders}", Objective: -1})
	if got := s.variantOf(fencingRule); got != fencingRule {
		t.Errorf("with KRaft, the rule is %q", got)
	}
	s.cluster().HasZooKeeperSession = true
	if got := s.variantOf(fencingRule); got != zooKeeperSessionRule {
		t.Errorf("with ZooKeeper, the rule is %q", got)
	}
}
