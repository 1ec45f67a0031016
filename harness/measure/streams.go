package measure

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafkasim/kafkasim/harness/load"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// unsupportedWindowReasons describes each use of sessions or windows that the harness cannot run.
func unsupportedWindowReasons(spec *scenario.Spec) (reasons []string) {
	for i := range spec.Producers {
		if p := &spec.Producers[i]; p.Sessions != nil && !p.Arrivals.IsOpenLoop() {
			reasons = append(reasons, "producer "+p.Name+
				" has sessions, which need send times that are known in advance; give it a rate and arrivals: poisson")
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Windows != nil {
			if reason := unsupportedStreamsReason(spec, g); reason != "" {
				reasons = append(reasons,
					"group "+g.Name+" has windows, so it runs as a Kafka Streams application, which "+reason)
			}
		}
	}
	return reasons
}

// unsupportedStreamsReason returns why the harness's Kafka Streams application cannot run a group
// with windows, or "" if it can.
func unsupportedStreamsReason(spec *scenario.Spec, g *scenario.Group) string {
	w := g.Windows
	switch {
	case g.Client != scenario.Java:
		return "needs the Java client; write client: java"
	case len(g.Topics) != 1:
		return "reads one topic in the harness; remove the other topics"
	case g.Writer != nil:
		return "has no output topic in the harness; remove forward"
	case g.Commit != scenario.CommitAfterProcessing || g.Delivery == scenario.AtMostOnce ||
		g.Delivery == scenario.ExactlyOnce:
		return "commits periodically after processing; remove commit and delivery"
	case g.Protocol == scenario.ConsumerProtocol:
		return "cannot use the consumer protocol; write protocol: cooperative"
	case g.Processing.Threads > 1:
		return "processes one record at a time; remove processing.threads"
	case w.Gap%time.Millisecond != 0 || w.Size%time.Millisecond != 0 || w.Grace%time.Millisecond != 0:
		return "measures time in whole milliseconds; round the durations under windows"
	}
	for i := range spec.Groups {
		if other := &spec.Groups[i]; other.Forward != nil && *other.Forward == g.Topics[0] {
			return "cannot read the output of group " + other.Name + " in the harness; let it read a producer's topic"
		}
	}
	return ""
}

// streamsWarnings returns a warning for each group that rebalances differently as a Kafka Streams
// application than in the simulation.
func streamsWarnings(spec *scenario.Spec) (warnings []diag.Warning) {
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Windows != nil && g.Protocol == scenario.Eager {
			warnings = append(warnings, diag.StreamsRebalanceDiffers.Warning(
				"group "+g.Name+" is simulated with eager rebalancing, but Kafka Streams rebalances cooperatively; "+
					"add framework: streams"))
		}
	}
	return warnings
}

// deleteChangelogs deletes the changelog topics that Kafka Streams created in the current repetition.
func (a *admin) deleteChangelogs(ctx context.Context) error {
	for g := range a.spec.Groups {
		if a.spec.Groups[g].Windows == nil {
			continue
		}
		for _, name := range load.ChangelogTopics(a.groupID(g)) {
			if _, err := a.kadm.DeleteTopic(ctx, name); err != nil && !errors.Is(err, kerr.UnknownTopicOrPartition) {
				return fmt.Errorf("delete topic %s: %w", name, err)
			}
		}
	}
	return nil
}
