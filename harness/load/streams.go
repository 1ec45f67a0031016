package load

import (
	"strconv"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// javaWindowsConfig configures the Kafka Streams application that runs a group with windows.
// harness/clients/javaclient/Plan.java documents each field.
type javaWindowsConfig struct {
	GapMillis          int64 `json:"gapMillis"`
	SizeMillis         int64 `json:"sizeMillis"`
	GraceMillis        int64 `json:"graceMillis"`
	Deduplicate        bool  `json:"deduplicate"`
	ScenarioStartNanos int64 `json:"scenarioStart"`
	LeavesGroup        bool  `json:"leavesGroup"`
}

func (p *ClientProcessConfig) newJavaWindowsConfig(g *scenario.Group) *javaWindowsConfig {
	w := g.Windows
	return &javaWindowsConfig{
		GapMillis: w.Gap.Milliseconds(), SizeMillis: w.Size.Milliseconds(), GraceMillis: w.Grace.Milliseconds(),
		Deduplicate: w.Deduplicate, ScenarioStartNanos: p.unixNanosAt(0), LeavesGroup: !g.Config.StaysOnClose,
	}
}

// ChangelogTopics returns the names of the topics in which the Kafka Streams application with the given
// group ID logs its stores (ProcessorStateManager.storeChangelogTopic).
func ChangelogTopics(groupID string) []string {
	return []string{groupID + "-windows-changelog", groupID + "-counts-changelog"}
}

// streamsSettings converts the properties of a plain consumer into those of a Kafka Streams
// application, in place. Streams passes the consumer's own settings on to its consumer.
func (p *ClientProcessConfig) streamsSettings(g *scenario.Group, settings map[string]string) map[string]string {
	settings["application.id"] = p.groupID()
	settings["commit.interval.ms"] = strconv.FormatInt(g.Config.AutoCommitInterval.Milliseconds(), 10)
	settings["replication.factor"] = strconv.Itoa(p.Spec.Topics[g.Topics[0]].ReplicationFactor)
	// Streams has other defaults than a plain consumer for these two, so state what was simulated.
	settings["max.poll.records"] = strconv.FormatInt(g.Config.MaxPollRecords, 10)
	if _, given := settings["auto.offset.reset"]; !given && !g.Config.ResetEarliest {
		settings["auto.offset.reset"] = "latest"
	}
	for _, controlledByStreams := range []string{
		"group.id", autoCommitKey, "auto.commit.interval.ms", "internal.leave.group.on.close", assignmentStrategyKey,
	} {
		delete(settings, controlledByStreams)
	}
	return settings
}
