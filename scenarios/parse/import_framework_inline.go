package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// frameworkKeyValues returns the values of a group's framework key.
func frameworkKeyValues() []string { return []string{"streams", "connect", "spring"} }

// translateInlineFrameworkNames gives the entries of a group's config: map that use a framework's own
// names the meaning that they have in the framework's file. It leaves Kafka's names unchanged.
func (r *parser) translateInlineFrameworkNames(filter settingFilter, group *node) {
	config := group.get("config")
	if config == nil || group.get("client") != nil && !group.get("client").hasText("java") {
		return
	}
	selected := textOrEmpty(group.get("framework"))
	for _, e := range slices.Clone(config.entries) {
		if !filter.isUndefinedInlineName(e) {
			continue
		}
		f := frameworkByName(selected)
		if h, ok := f.matchInlineName(e); ok {
			config.deleteKeys(e.key)
			r.applyInlineFrameworkSetting(group, e, h, f.name)
		} else if selected == "" {
			r.suggestFramework(config, e)
		}
	}
}

// isUndefinedInlineName reports whether an entry of a config: map would be rejected because Kafka's
// consumer has no such setting.
func (f settingFilter) isUndefinedInlineName(e mapEntry) bool {
	return e.value.kind == scalarNode && e.key != "file" && e.key != "profile" && kafkaconfig.ScopeOfSetting(e.key) == 0 &&
		!slices.Contains(f.modelledSettings, e.key) && f.affectsResults(e.key, e.value.text, false)
}

// matchInlineName looks up a name of the framework, which may lack one of its optional prefixes.
func (f *clientFramework) matchInlineName(e mapEntry) (settingMatch, bool) {
	for _, prefix := range append([]string{""}, f.optionalPrefixes...) {
		p := property{name: prefix + e.key, value: e.value.text}
		h, ok := f.matchProperty(p)
		isCatchAll := h.kafkaName == noEffectMarker && h.wildcardText != "" && f.settingMappings[h.precedence].pattern == "*"
		if isCatchAll { // It would also accept a misspelled name.
			ok = slices.ContainsFunc(f.identifyingPatterns, func(m settingMapping) bool { return m.pattern == p.name })
		}
		if ok && h.kafkaName != "" && !strings.HasPrefix(h.kafkaName, unknownNamePrefix) {
			return h, true
		}
	}
	return settingMatch{}, false
}

// suggestFramework rejects a setting that a framework defines, in a group without a framework key.
func (r *parser) suggestFramework(config *node, e mapEntry) {
	for _, value := range frameworkKeyValues() {
		f := frameworkByName(value)
		if h, ok := f.matchInlineName(e); ok && h.wildcardText == "" && h.kafkaName != noEffectMarker && !kafkaconfig.IsSameNameInAnotherStyle(e.key, h.kafkaName) {
			r.errorf(e.pos, "%s is a setting of %s; add framework: %s next to config", e.key, f.name, value)
			config.deleteKeys(e.key)
			return
		}
	}
}

// applyInlineFrameworkSetting applies the entry e, which matched as h, to the group.
func (r *parser) applyInlineFrameworkSetting(group *node, e mapEntry, h settingMatch, framework string) {
	config := group.get("config")
	switch effect, isUnmodelled := strings.CutPrefix(h.kafkaName, notModelledPrefix); {
	case isUnmodelled:
		r.addCaveat(e.pos, "%s is not modelled: %s", e.key, effect)
	case h.kafkaName == noEffectMarker:
		r.recordIgnoredSetting(kafkaconfig.ConsumerScope, config, e,
			kafkaconfig.SettingClassification{Status: kafkaconfig.NoEffectOnResults, Reason: "The simulation does not use this setting of " + framework})
	case h.scope == kafkaconfig.ProducerScope:
		r.errorf(e.pos, "%s configures the group's producer; move it to producers: [{name: %s, config: {%s: …}}]", e.key, group.entryName(), h.kafkaName)
	case h.kafkaName == membersKey || h.kafkaName == concurrencyKey:
		r.applyInlineGroupSize(group, e, h.kafkaName)
	case config.get(h.kafkaName).isOverriddenAfter(e.value): // A later --set uses Kafka's name.
	default: // The framework's name takes precedence over Kafka's, as in its file.
		config.deleteKeys(h.kafkaName)
		config.entries = append(config.entries, mapEntry{h.kafkaName, e.pos, &node{kind: scalarNode, pos: e.value.pos, text: h.value}})
	}
}

// applyInlineGroupSize applies a number of tasks or threads by the rules of applyGroupSize: it never
// replaces or multiplies a size that the group's own keys specify.
func (r *parser) applyInlineGroupSize(group *node, e mapEntry, key string) {
	hasAutoscaler := group.get("autoscaler") != nil
	switch n, err := strconv.Atoi(e.value.text); {
	case err != nil || n < 1:
		r.errorf(e.value.pos, "%s must be a whole number of at least 1", e.key)
	case group.get(key).hasText(e.value.text):
	case group.get(key) != nil || hasAutoscaler && key == membersKey:
		r.addCaveat(e.pos, "%s is not applied to group %s, because the group's own keys determine its size", e.key, group.entryName())
	case hasAutoscaler:
		group.entries = append(group.entries, mapEntry{concurrencyKey, e.pos, e.value})
	case group.get(membersKey) == nil:
		group.entries = append(group.entries, mapEntry{membersKey, e.pos, e.value})
	case n > 1:
		r.addCaveat(e.pos, concurrencyNotAppliedFormat, e.key, group.entryName(), n)
	}
}
