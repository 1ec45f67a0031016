package importer

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// importConfigFile returns the settings in the file that a config: map refers to, as map entries.
// The caller must mark the entries that it uses and then call recordUsed, which stores them with
// the Spec.
func (r *Importer) importConfigFile(
	filter settingFilter,
	owner *node,
	name string,
) (entries []mapEntry, recordUsed func()) {
	recordUsed = func() {}
	from := owner.Use("config", "file")
	if from == nil {
		return nil, recordUsed
	}
	file, _, ok := r.readReferencedFile("file", from)
	if !ok {
		return nil, recordUsed
	}
	s := &settingsImporter{Importer: r, filter: filter, pos: from.Position, file: r.importedFileByName(file)}
	if filter.library != 0 && r.detectClient(s.file).Library.HasOwnNames() {
		s.filter.fileNames = r.CatalogOf(s.file.detection.Library, filter.scope, kafkaconfig.LibraryVersion{})
	}
	if s.file.usedSettings == nil {
		s.file.usedSettings = make(map[string]string)
		s.file.usedSettingsByClient = make(map[string]string)
		s.file.views = make(map[fileViewKey]*fileView)
	}
	key := fileViewKey{filter.scope, owner.Use("config", "profile").TrimmedText(), filter.library}
	s.file.hasFrameworkNames = s.file.hasFrameworkNames || key.profile != ""
	r.importingPath = overridePathOf(filter.scope, name)
	s.view = s.file.views[key]
	if s.view == nil {
		s.view = new(fileView)
		if s.view.properties, ok = r.loadProperties(s.file, key.scope, key.profile, from.Position); !ok {
			return nil, recordUsed
		}
		s.file.views[key] = s.view
		s.rejectGarbledNames()
	}
	s.owner = settingsOwner{
		scope:               filter.scope,
		storedSettingPrefix: strings.TrimSuffix(filter.scope.String()+"."+name, "."),
		identifyingNames:    append([]string{name}, listTopicNames(owner)...),
	}
	found, stored := s.storedSettings()
	s.file.hasFrameworkNames = s.file.hasFrameworkNames || stored
	if !stored {
		found = s.importSettings(owner)
	}
	s.file.hasFrameworkNames = s.file.hasFrameworkNames || s.filter.fileNames != nil || filter.catalog != nil
	found = s.applyGroupSize(owner, found, stored)
	for _, h := range found {
		entries = append(entries, s.newConfigEntry(h))
	}
	return entries, func() {
		for i := range entries {
			if entries[i].Value.IsUsed {
				s.file.recordUsedSetting(s.owner.storedSettingPrefix, found[i])
			}
		}
	}
}

// rejectGarbledNames reports text that was appended in another encoding. It starts with a byte order mark, or is ASCII
// that was decoded as UTF-16, whose lowest byte is a tab. That also hides the separator before a value.
func (s *settingsImporter) rejectGarbledNames() {
	for _, p := range s.view.properties {
		first, _ := utf8.DecodeRuneInString(p.name)
		if first == '\uFEFF' || (p.name != "" && first >= '\t'<<8 && p.value == "") {
			s.errorf(s.positionOf(p), "this line does not start with the name of a setting, "+
				"as when text was appended in another encoding; retype it, and save the whole file as UTF-8")
		}
	}
}

// overridePathOf returns the path for --set of the named cluster, topic or client.
func overridePathOf(scope kafkaconfig.SettingScope, name string) string {
	switch {
	case scope != kafkaconfig.BrokerScope:
		return scope.String() + "s." + name
	case name == "":
		return "cluster"
	}
	return "clusters." + name
}

func (s *settingsImporter) newConfigEntry(h settingMatch) mapEntry {
	pos := s.positionOf(h.property)
	if h.Line == 0 {
		pos.DefaultOfFramework = cmp.Or(s.classifiedFileProperties().framework.name, s.detectClient(s.file).Package)
	}
	return scenariotree.ScalarEntry(h.kafkaName, h.value, pos)
}

// listTopicNames returns the values of a client's topic and topics keys.
func listTopicNames(n *node) (names []string) {
	for _, key := range []string{"topic", "topics"} {
		if list := n.Use(key); list != nil {
			for _, item := range append([]*node{list}, list.Items...) {
				if item.Text != "" {
					names = append(names, item.Text)
				}
			}
		}
	}
	return names
}

// A settingsImporter imports one configuration file into one config: map.
type settingsImporter struct {
	*Importer
	filter settingFilter
	owner  settingsOwner
	pos    position // position at which the scenario refers to the imported file
	file   *importedFile
	view   *fileView
}

// positionOf returns the position of a property. For a framework default, the position has no line
// number.
func (s *settingsImporter) positionOf(p property) position {
	pos := s.pos
	pos.ImportedFrom = s.file.name
	if p.Line > 0 {
		pos.ImportedFrom = fmt.Sprintf("%s:%d", cmp.Or(p.File, s.file.name), p.Line)
	}
	return pos
}

var storedClientPrefixRegex = regex.Lazy(`^(broker|topic|producer|consumer)\b[^/]*/`)

// storedSettings returns the client's settings from a file that was stored with a simulation
// result. In such a file, each setting name has a prefix that identifies its client. ok is false
// for any other file.
func (s *settingsImporter) storedSettings() (found []settingMatch, ok bool) {
	for _, p := range s.view.properties {
		if !storedClientPrefixRegex().MatchString(p.name) {
			return nil, false
		}
		clientKey, name, _ := strings.Cut(p.name, "/")
		if clientKey == s.owner.storedSettingPrefix && name != storedClientKey && name != storedVersionKey {
			found = append(found, settingMatch{property: p, kafkaName: name})
		}
	}
	return found, len(s.view.properties) > 0
}

// importSettings returns the file's settings for the client. It warns about ambiguous settings,
// unless the scenario sets them inline.
func (s *settingsImporter) importSettings(owner *node) (settings []settingMatch) {
	file := s.classifiedFileProperties()
	inline := owner.Use("config")
	names := s.filter.settingsToImport()
	if s.filter.library.HasOwnNames() { // A setting of the Java client that the library lacks causes a caveat.
		names = append(names, ModelledSettings(s.filter.scope)...)
	}
	s.owner.modelledSettings = slices.DeleteFunc(names, func(name string) bool { return inline.Use(name) != nil })
	extracted := s.owner.extractSettings(file)
	s.file.hasFrameworkNames = s.file.hasFrameworkNames || file.framework.name != "" ||
		slices.ContainsFunc(extracted.settings, func(h settingMatch) bool { return h.precedence < 0 })
	for _, h := range extracted.settings {
		if inline.Use(h.kafkaName) == nil && s.validateSetting(&h) {
			settings = append(settings, h)
		}
	}
	// Add framework defaults only for the Java client, which all frameworks use.
	if s.filter.library <= kafkaconfig.Java {
		settings = file.framework.addDefaults(s.owner.scope, settings)
	}
	settings = slices.DeleteFunc(s.applyLibraryDefaults(owner, settings), func(h settingMatch) bool {
		return inline.Use(h.kafkaName) != nil || s.isOverriddenByProtocol(h, owner.Use("protocol"))
	})
	s.warnAboutAmbiguities(&extracted, settings)
	misspelled, unrecognized := s.reportUnknownNames(file, extracted.unknownProperties)
	s.reportFileIssues(file, unrecognized, len(misspelled)+len(extracted.ambiguousProperties) > 0)
	return append(settings, misspelled...)
}

// classifiedFileProperties returns the file's properties classified for this client type. The result is cached.
func (s *settingsImporter) classifiedFileProperties() *classifiedProperties {
	s.owner.kafkaSettings = kafkaSettingIndex()
	if s.filter.fileNames != nil || s.filter.catalog != nil {
		s.owner.kafkaSettings = s.filter.settingIndex()
	}
	if s.view.classified == nil {
		s.view.classified = classifyProperties(s.filter, s.view.properties, s.owner.kafkaSettings)
	}
	return s.view.classified
}

// reportFileIssues reports a file that is empty, contains no relevant settings, or contains
// unrecognized names.
func (s *settingsImporter) reportFileIssues(file *classifiedProperties, unrecognized []string, hasOtherFindings bool) {
	framework := file.framework.name
	// Applications often keep their topic next to Kafka's settings, where init finds it.
	unrecognized = slices.DeleteFunc(slices.Clone(unrecognized), func(name string) bool {
		return name == "topic" || name == "topics"
	})
	switch {
	case strings.TrimSpace(s.file.text) == "":
		s.AddCaveat(s.positionOf(property{}), "the file is empty; Kafka's defaults are simulated")
	case framework == "" && len(s.view.properties) > 0 && file.knownPropertyCount+file.kafkaLikeCustomCount == 0 &&
		!hasOtherFindings:
		if slices.ContainsFunc(unrecognized, clue.NamesKafka) {
			s.AddCaveat(s.positionOf(property{}), "the file contains no %s settings; Kafka's defaults are simulated",
				s.owner.scope)
			return
		}
		known := "the names used by Spring, Quarkus, Micronaut, Connect or Streams"
		if s.owner.scope == kafkaconfig.BrokerScope {
			known = "the environment variables of a broker container"
		}
		s.errorf(s.pos, "file: %s contains no %s settings; use Kafka's setting names or %s",
			s.file.name, s.owner.scope, known)
	case len(unrecognized) > 0 && (framework != "" || file.knownPropertyCount >= len(unrecognized)):
		// Report unknown names only if the file is mostly about Kafka or uses a framework.
		s.AddCaveat(s.positionOf(property{}), "ignored settings that %s does not recognize: %s",
			cmp.Or(framework, "Kafka 4.3"), strings.Join(unrecognized, ", "))
	}
}

// reportUnknownNames reports properties that neither Kafka nor the framework defines. It returns
// the misspelled Kafka settings, which are reported when the config is decoded, and the names for
// which there is no suggestion.
func (s *settingsImporter) reportUnknownNames(
	file *classifiedProperties,
	unknown []settingMatch,
) (misspelled []settingMatch, unrecognized []string) {
	for _, h := range unknown {
		suggestion, misplaced := file.framework.suggestName(&s.owner, h)
		_, setting := s.owner.kafkaSettings.cutSettingSuffix(suggestion)
		isModelled := slices.Contains(s.owner.modelledSettings, setting) || setting == ""
		isError := !s.shouldDowngradeErrorToWarning(h) && (h.kafkaName == "" || h.scope != 0) &&
			s.filter.affectsResults(strings.ReplaceAll(h.wildcardText, "-", "."), h.value, true)
		switch {
		case misplaced && !isModelled:
			// Do not warn, because the setting would have no effect even under its correct name.
		case misplaced && h.kafkaName != "":
			s.AddCaveat(s.positionOf(h.property), "%s has no effect in %s; use %s instead",
				h.name, file.framework.name, suggestion)
		case isError && h.kafkaName == "" && (isModelled || file.knownPropertyCount >= len(unknown)):
			h.kafkaName = h.wildcardText
			misspelled = append(misspelled, h)
		case isError && suggestion != "" && h.kafkaName != "":
			s.errorf(s.positionOf(h.property), "unknown setting %s; did you mean %s?", h.name, suggestion)
		case suggestion != "" && isModelled:
			s.AddCaveat(s.positionOf(h.property), "unknown setting %s is ignored; did you mean %s?", h.name, suggestion)
		default:
			unrecognized = append(unrecognized, h.name)
		}
	}
	return misspelled, unrecognized
}

// shouldDowngradeErrorToWarning reports whether an error in an imported setting is reported only as
// a warning. This applies to properties that are not plainly Kafka's own, such as those with an
// application's prefix.
func (s *settingsImporter) shouldDowngradeErrorToWarning(h settingMatch) bool {
	section, _, _ := strings.Cut(strings.TrimPrefix(h.name, "spring.kafka."), ".")
	isStrict := h.wildcardText == h.name || slices.Contains([]string{"producer", "consumer", "properties"}, section) ||
		// A KAFKA_ variable is checked strictly only if it starts its line (no "export").
		(strings.HasPrefix(h.name, "KAFKA_") &&
			regexp.MustCompile(`(?m)^\s*`+h.name+`\s*[=:]`).MatchString(s.file.text))
	return !isStrict || h.precedence < 0
}

// validateSetting expands the placeholders in a setting and reports whether it can be simulated. It
// adds a caveat if the setting is invalid or not modelled.
func (s *settingsImporter) validateSetting(h *settingMatch) bool {
	switch {
	case h.kafkaName == noEffectMarker:
		return false
	case strings.HasPrefix(h.kafkaName, notModelledPrefix):
		s.warnAboutUnmodelledProperty(s.positionOf(h.property), h.name, h.kafkaName)
		return false
	}
	s.expandPlaceholders(h)
	h.value = s.filter.toKafkaValue(*h)
	if s.shouldDowngradeErrorToWarning(*h) && h.kafkaName != membersKey && h.kafkaName != concurrencyKey {
		if message := s.filter.validationError(h.kafkaName, h.value); message != "" {
			s.AddCaveat(s.positionOf(h.property), "ignored: %s", message)
			s.addUnreadSetting(h.kafkaName, "the value in "+s.positionOf(h.property).ImportedFrom+" could not be read")
			return false
		}
	}
	return true
}

// isOverriddenByProtocol reports whether an imported setting is dropped because of the group's
// protocol: key. The key replaces the protocol and assignor settings, and the consumer protocol
// takes its timeouts from the broker.
func (s *settingsImporter) isOverriddenByProtocol(h settingMatch, protocol *node) bool {
	if protocol == nil || (h.Line > 0 && !s.shouldDowngradeErrorToWarning(h)) {
		return false
	}
	switch h.kafkaName {
	case "partition.assignment.strategy":
		return true
	case "group.protocol": // Keep an invalid or unmodelled group.protocol, so that it is still reported.
		_, unusable := s.filter.classifyUnusableValue(h.kafkaName, h.value)
		return !unusable
	case "session.timeout.ms", "heartbeat.interval.ms":
		if protocol.HasText("consumer") {
			s.AddCaveat(s.positionOf(h.property),
				"%s is ignored, because the broker controls it in the consumer protocol", h.kafkaName)
			return true
		}
	}
	return false
}

// expandPlaceholders replaces each placeholder such as ${KAFKA_ACKS:all} with the file's property
// of that name, or else with the placeholder's default.
func (s *settingsImporter) expandPlaceholders(h *settingMatch) {
	written := h.value
	expanded, guessed := configfile.ExpandPlaceholders(written, lookupProperty(s.view.properties))
	h.value = expanded
	if !guessed {
		return
	}
	h.placeholder = written
	if slices.Contains(s.filter.modelledSettings, h.kafkaName) {
		s.warnAboutPlaceholder(*h, h.kafkaName, s.overrideExample(h.kafkaName, "VALUE"))
	}
}

// warnAboutPlaceholder adds a caveat if the value of a setting is the default of a placeholder.
// correction is the scenario text that sets another value.
func (s *settingsImporter) warnAboutPlaceholder(h settingMatch, name, correction string) {
	if h.placeholder != "" {
		s.AddCaveat(s.positionOf(h.property),
			"%s is %s, so the default %s is simulated. If production uses another value, write %s",
			name, h.placeholder, h.value, correction)
	}
}

// overrideExample returns the scenario text that overrides a setting of the imported file.
func (s *settingsImporter) overrideExample(name, value string) string {
	return "`config: {file: " + s.file.name + ", " + name + ": " + value + "}` in the scenario"
}

// warnAboutAmbiguities adds a caveat for each setting whose value the file does not determine
// uniquely.
func (s *settingsImporter) warnAboutAmbiguities(extracted *clientSettings, settings []settingMatch) {
	kind := s.owner.scope.String()
	for _, h := range settings {
		if h.Line == 0 && h.name != "" {
			s.AddCaveat(s.positionOf(h.property),
				"the file does not set %s. %s; %s is simulated. To override it, write %s",
				h.kafkaName, h.name, h.value, s.overrideExample(h.kafkaName, "VALUE"))
		}
	}
	if len(extracted.ambiguousChannels) > 0 {
		s.AddCaveat(
			s.positionOf(property{}),
			"the file configures several %ss differently: %s. The settings of %s are simulated; to choose another, "+
				"name the %s in the scenario after it or its topic",
			kind, strings.Join(extracted.ambiguousChannels, ", "), extracted.ambiguousChannels[0], kind,
		)
	}
	for _, h := range extracted.conflictingProperties {
		s.AddCaveat(s.positionOf(h.property),
			"%s has several values in the file, and %s is simulated. To choose another, write %s",
			h.name, h.value, s.overrideExample(h.kafkaName, "VALUE"))
	}
	for i, h := range extracted.ambiguousProperties {
		if !hasMatch(extracted.ambiguousProperties[:i], h.kafkaName) {
			s.AddCaveat(s.positionOf(h.property), "%s is ignored, but it may be this %s's %s. If so, write %s",
				h.name, kind, h.kafkaName, s.overrideExample(h.kafkaName, h.value))
			s.addUnreadSetting(h.kafkaName, s.positionOf(h.property).ImportedFrom+" may set it")
		}
	}
}

// addUnreadSetting records that a file has a value for a durability setting that was not used.
func (r *Importer) addUnreadSetting(name, reason string) {
	g := (scenario.Guess{Path: r.importingPath + ".config." + name, Reason: reason})
	if kafkaconfig.IsDurabilitySetting(name) && !slices.Contains(r.Guesses, g) {
		r.Guesses = append(r.Guesses, g)
	}
}
