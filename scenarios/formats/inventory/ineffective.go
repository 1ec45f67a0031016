package inventory

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// This file finds the names in a broker's settings that Kafka ignores. A broker starts despite them.

// maxTypos is the largest edit distance at which a name counts as a misspelled setting.
const maxTypos = 2

// findMisnamed returns the properties that look like broker settings, but are none.
func findMisnamed(all []Property) (found []IneffectiveSetting) {
	for _, p := range all {
		if s, ok := explainMisnamed(p.Name); ok {
			s.Property = p
			found = append(found, s)
		}
	}
	return found
}

// explainMisnamed recognizes a misspelled durability setting, and a setting of topics or producers.
func explainMisnamed(name string) (s IneffectiveSetting, ok bool) {
	if name == "acks" {
		return IneffectiveSetting{KafkaName: name, Reason: "acks is a setting of producers, which brokers ignore"}, true
	}
	s = IneffectiveSetting{
		KafkaName: intendedDurabilitySetting(name), Reason: "Kafka has no broker setting with this name",
	}
	if synonyms := kafkaconfig.BrokerSynonyms(name); len(synonyms) > 0 {
		s = IneffectiveSetting{
			KafkaName: synonyms[0], Reason: name + " is the name of the setting for a topic, which brokers ignore",
		}
	}
	s.Replacement = s.KafkaName
	return s, s.KafkaName != "" && !kafkaconfig.BrokerScope.DefinesSetting(name)
}

// intendedDurabilitySetting returns the broker setting of which a name is a misspelling or a short form, or "".
func intendedDurabilitySetting(name string) string {
	letters := lettersOf(name)
	for _, forms := range [][]string{
		{minISRSetting, "min.isr", "minimum.insync.replicas", "default.min.insync.replicas"},
		{defaultReplicasSetting, "replication.factor"},
		{uncleanSetting, "unclean.leader.election"},
		{"offsets.topic.replication.factor"},
		{"transaction.state.log.replication.factor"},
		{"transaction.state.log.min.isr"},
	} {
		wanted := lettersOf(forms[0])
		isClose := max(len(letters)-len(wanted), len(wanted)-len(letters)) <= maxTypos &&
			diag.EditDistance(letters, wanted) <= maxTypos
		if isClose || slices.ContainsFunc(forms[1:], func(form string) bool { return lettersOf(form) == letters }) {
			return forms[0]
		}
	}
	return ""
}

// lettersOf returns the ASCII letters of a name in lower case, so that all styles of the name are equal.
func lettersOf(name string) string {
	return strings.Map(func(c rune) rune {
		if c < 'a' || c > 'z' {
			return -1
		}
		return c
	}, strings.ToLower(name))
}

// addIneffective records settings that have no effect. It omits secrets, and a setting whose value
// applies anyway.
func (c *Cluster) addIneffective(all ...IneffectiveSetting) {
	for _, s := range all {
		effective, _ := configfile.Find(c.Settings, s.KafkaName)
		if configfile.WithDefaults(effective.Value) != configfile.WithDefaults(s.Value) &&
			!diag.ContainsSecretSettingName(s.Name) && !slices.Contains(c.Ineffective, s) {
			c.Ineffective = append(c.Ineffective, s)
		}
	}
}
