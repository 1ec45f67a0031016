package audit

import (
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// checkCompaction finds settings with which logs grow although the user expects them to be cleaned
// or deleted. The rules do not depend on the traffic or the number of keys, which are guesses.
func (in *inspector) checkCompaction() {
	if c := &in.cluster.Config.Cleaner; !c.IsRunning() {
		owner := in.cluster.OverridePath()
		name := "log.cleaner.threads"
		value := "1"
		if !c.Enabled {
			name = "log.cleaner.enable"
			value = "true"
		}
		in.add(Finding{
			Severity:  Warning,
			Rule:      "cleaner-off",
			statement: "The log cleaner is off",
			Fix:       "Set " + name + "=" + value + ".",
			Evidence:  "Compacted topics, including __consumer_offsets, grow until the disks are full.",
			changes:   []change{in.newChange(owner, name, value)},
		}, "", owner, name)
	}
	for i := range in.Spec.Topics {
		t := &in.Spec.Topics[i]
		for _, name := range []string{"retention.ms", "retention.bytes"} {
			s, isSet := kafkaconfig.FindSetting(t.Settings, name)
			if isSet && s.Value != "-1" && t.Config.Compaction.Policy == kafkaconfig.CleanupCompact {
				in.add(Finding{
					Severity:  Info,
					Rule:      "ignored-retention",
					noun:      "topic",
					statement: "a " + name + " that has no effect",
					Evidence:  "With cleanup.policy=compact, the latest record of each key is kept forever.",
					Fix:       "Remove " + name + ", or set cleanup.policy=compact,delete if old keys should expire.",
				}, t.Name, "topics."+t.Name, name)
			}
		}
	}
}
