package parse

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An ignoredSetting is an entry of a config: map that the simulation does not use.
type ignoredSetting struct {
	kafkaconfig.Classification

	place   kafkaconfig.Scope
	config  *node
	at      place
	setting scenario.Setting
}

// ignore records a setting that the simulation does not use.
func (r *reader) ignore(p kafkaconfig.Scope, config *node, e entry, c kafkaconfig.Classification) {
	s := e.setting()
	// Plugins choose their own names, so any of their values may be a secret.
	if !p.Defines(s.Name) && (c.Status == kafkaconfig.Harmless || kafkaconfig.IsPluginSetting(s.Name)) || diag.IsSecret(s.Name) || strings.Contains(s.Value, "@") {
		s.Value = diag.Redacted
	}
	r.ignored = append(r.ignored, ignoredSetting{c, p, config, e.at, s})
}

// classifyUnusable classifies a value that a modelled setting cannot use, for the settings where that is a warning
// and not an error. ok is false for other settings and for usable values.
func (j judge) classifyUnusable(name, value string) (c kafkaconfig.Classification, ok bool) {
	if !slices.Contains(j.used, name) {
		return c, false
	}
	value = strings.TrimSpace(value)
	var valueType, instead string
	switch name {
	case "group.protocol":
		if reason := otherGroupType(value); reason != "" {
			return kafkaconfig.Classification{Status: kafkaconfig.NotModelled, Reason: reason}, true
		}
		valueType = "anycase(classic,consumer)"
	case "enable.auto.commit":
		valueType = "bool"
	case "processing.guarantee":
		valueType = "anycase(at_least_once,exactly_once,exactly_once_beta,exactly_once_v2)"
		instead = ": at_least_once is simulated unless the group has a delivery key"
	case "file.delete.delay.ms", "log.segment.delete.delay.ms":
		valueType = "long(0,)"
	default:
		return c, false
	}
	if strings.Contains(value, "${") {
		return kafkaconfig.Classification{Status: kafkaconfig.NotModelled, Reason: "The value of the placeholder is not known, so the simulation ignores the setting"}, true
	}
	want := kafkaconfig.UnmetRequirement(valueType, value)
	c = kafkaconfig.ClassifyInvalid(want)
	c.Reason += instead
	return c, want != ""
}

// otherGroupType returns what a group.protocol changes if it selects a kind of group that is not modelled, or "".
func otherGroupType(protocol string) string {
	switch strings.ToLower(protocol) {
	case "share":
		return "A consumer group is simulated instead. The members of a share group share partitions and acknowledge single " +
			"records, which changes lag, redelivery and how many consumers are useful"
	case "streams":
		return "A consumer group is simulated instead. With the Streams rebalance protocol the broker assigns tasks, which " +
			"changes how long rebalances pause processing"
	}
	return ""
}

// checkClusterValues warns of invalid values of the broker settings that stand for keys of the scenario. They go
// unread where the scenario has those keys itself.
func (r *reader) checkClusterValues(config *node) {
	if config == nil {
		return
	}
	types := map[string]string{"num.partitions": "int(1,)", "default.replication.factor": "int", "process.roles": "listof(broker,controller)"}
	for _, e := range config.entries {
		if want := kafkaconfig.UnmetRequirement(types[e.key], strings.TrimSpace(e.value.text)); want != "" {
			r.suspect(e.at, "%s=%s is invalid. The value must be %s", e.key, shownValue(e.value.text), want)
		}
	}
}

// listIgnored adds the ignored settings to their config: maps, for InEffect. It runs after all topics are read, because
// the settings of compaction matter only where a topic is compacted.
func (r *reader) listIgnored() {
	for i := range r.ignored {
		s := &r.ignored[i]
		compacted := slices.ContainsFunc(r.compactedTopics, func(t compactedTopic) bool { return s.place == kafkaconfig.BrokerScope || t.config == s.config })
		if s.CompactedOnly && !compacted {
			s.Status, s.Reason = kafkaconfig.Harmless, "It applies only to compacted topics"
		}
		s.setting.Status, s.setting.Reason = s.Status, s.Reason
		s.config.others = append(s.config.others, s.setting)
	}
}

// warnOfSettings reports what the simulation ignores in settings and manifests. Whatever can change the results
// precedes them, with one warning for all settings that share a reason.
func (s *resolver) warnOfSettings() {
	for _, n := range s.doubts {
		s.doubt(n.at, "%s", n.text)
	}
	for _, n := range s.notes {
		s.warn(n.at, "%s", n.text)
	}
	s.warnOfCompaction()
	var keys []string
	groups := make(map[string][]*ignoredSetting)
	for i := range s.ignored {
		ignored := &s.ignored[i]
		key := ignored.Reason
		if ignored.Status == kafkaconfig.InvalidValue {
			key += ignored.setting.Name
		} else if ignored.Status != kafkaconfig.NotModelled {
			continue
		}
		if groups[key] == nil {
			keys = append(keys, key)
		}
		groups[key] = append(groups[key], ignored)
	}
	for _, key := range keys {
		s.warnOfGroup(groups[key])
	}
	s.warnOfHarmless()
}

// warnOfGroup warns of settings that share a status and a reason, and names every one of them.
func (s *resolver) warnOfGroup(group []*ignoredSetting) {
	var names []string
	for _, ignored := range group {
		if !slices.Contains(names, ignored.setting.Name) {
			names = append(names, ignored.setting.Name)
		}
	}
	for _, chunk := range splitToFit(names, group) {
		part := slices.DeleteFunc(slices.Clone(group), func(i *ignoredSetting) bool { return !slices.Contains(chunk, i.setting.Name) })
		words := make([]string, len(chunk))
		for i, name := range chunk {
			words[i] = withValue(name, part)
		}
		at, subject := part[0].at, kafkaconfig.JoinWords(words, "and")
		if sources := sourcesOf(part); len(sources) > 1 {
			at.within, subject = "", subject+" in "+kafkaconfig.JoinWords(abbreviated(sources), "and")
		}
		predicate := "is not modelled"
		if part[0].Status == kafkaconfig.InvalidValue {
			predicate = "is invalid"
		} else if len(chunk) > 1 {
			predicate = "are not modelled"
		}
		s.doubt(at, "%s", fmt.Sprintf("%s %s. %s", subject, predicate, part[0].Reason))
	}
}

// splitToFit divides the names of a group of settings among as few warnings as maxMessage allows.
func splitToFit(names []string, group []*ignoredSetting) (chunks [][]string) {
	const reserved = 130 // bytes for the file names and the predicate
	room := 0
	for _, name := range names {
		size := len(withValue(name, group)) + len(", ")
		if size > room {
			chunks, room = append(chunks, nil), maxMessage-reserved-len(group[0].Reason)
		}
		chunks[len(chunks)-1], room = append(chunks[len(chunks)-1], name), room-size
	}
	return chunks
}

// withValue returns NAME=VALUE, or only the name if the value is hidden or differs between the settings.
func withValue(name string, settings []*ignoredSetting) string {
	value := diag.Redacted
	for i, s := range slices.DeleteFunc(slices.Clone(settings), func(s *ignoredSetting) bool { return s.setting.Name != name }) {
		if i > 0 && s.setting.Value != value {
			return name
		}
		value = s.setting.Value
	}
	if value == diag.Redacted {
		return name
	}
	return name + "=" + shownValue(value)
}

// shownValue is a value for a message, in quotes unless it is a single word.
func shownValue(value string) string {
	value = strings.TrimSpace(value)
	if quoted := quantity.Quote(value); value == "" || strings.Contains(value, " ") || strings.Trim(quoted, `"`) != value {
		return quoted
	}
	return value
}

// sourcesOf returns the files that contain the settings, each once.
func sourcesOf(settings []*ignoredSetting) []string {
	var sources []string
	for _, s := range settings {
		if source := cmp.Or(scenario.TrimPositionSuffix(scenario.TrimPositionSuffix(s.at.within)), "the scenario"); !slices.Contains(sources, source) {
			sources = append(sources, source)
		}
	}
	return sources
}

// abbreviated replaces the end of a long list by a count, as in "5 more".
func abbreviated(names []string) []string {
	const most = 3
	if len(names) <= most {
		return names
	}
	return append(slices.Clone(names[:most-1]), fmt.Sprintf("%d more", len(names)-most+1))
}

// warnOfHarmless names the settings that do not affect the results, in one warning for the whole scenario.
func (s *resolver) warnOfHarmless() {
	const most = 12
	var harmless, names []string
	matters := make(map[string]bool) // for another client that reads the same file, or for another topic
	for i := range s.ignored {
		matters[s.ignored[i].setting.Name] = matters[s.ignored[i].setting.Name] || s.ignored[i].Status != kafkaconfig.Harmless
	}
	for i := range s.ignored {
		name := s.ignored[i].setting.Name
		if matters[name] || s.taken[name] || slices.Contains(harmless, name) {
			continue
		}
		harmless = append(harmless, name)
		if family, _, _ := strings.Cut(name, "."); family == "ssl" || family == "sasl" {
			name = family + ".*"
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > most {
		names = append(names[:most], "…")
	}
	switch len(harmless) {
	case 0:
	case 1:
		s.warn(place{}, "1 setting does not affect the results: %s", harmless[0])
	default:
		s.warn(place{}, "%d settings do not affect the results: %s", len(harmless), strings.Join(names, ", "))
	}
}

// A compactedTopic is a topic whose cleanup.policy includes compact.
type compactedTopic struct {
	name   string
	config *node
	at     place // of the policy
}

// warnOfCompaction states which results are too high because compacted topics keep every record.
func (s *resolver) warnOfCompaction() {
	if len(s.compactedTopics) == 0 {
		return
	}
	var names []string
	for _, t := range s.compactedTopics {
		if !slices.Contains(names, t.name) {
			names = append(names, t.name)
		}
	}
	topics := "topic " + names[0] + " keeps"
	if len(names) > 1 {
		topics = "topics " + kafkaconfig.JoinWords(abbreviated(names), "and") + " keep"
	}
	effect := "Disk usage, re-replication time and the backlog of a consumer that is far behind are overestimated"
	if s.spec.DisksHaveSize() {
		effect = "Disk usage, the risk of a full disk and the resulting losses are overestimated. " +
			"So are re-replication time and the backlog of a consumer that is far behind"
	}
	s.doubt(s.compactedTopics[0].at, "log compaction is not modelled (cleanup.policy=compact), so %s every version of each key. %s", topics, effect)
}
