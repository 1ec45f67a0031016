package parse

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// configFile reads the settings of the file that a config: map names, as entries of the map; keep
// remembers those that have been used by then.
func (r *reader) configFile(j judge, of *node, name string) (entries []entry, keep func()) {
	keep = func() {}
	from := of.get("config").get("file")
	if from == nil {
		return nil, keep
	}
	file, source, ok := r.otherFile("file", from)
	if !ok {
		return nil, keep
	}
	s := &settingsFile{reader: r, judge: j, at: from.at, file: r.kept(file)}
	if s.file.settings == nil {
		if s.file.properties, ok = r.properties(file, source, from.at); !ok {
			return nil, keep
		}
		s.file.settings, s.file.owned, s.file.sorted = make(map[string]string), make(map[string]string), make(map[kafkaconfig.Scope]*sortedFile)
	}
	s.client = client{place: j.place, key: strings.TrimSuffix(j.place.String()+"."+name, "."), names: append([]string{name}, of.topicNames()...)}
	found, again := s.keptSettings()
	if s.file.framed = s.file.framed || again; !again {
		found = s.settings(of)
	}
	found = s.groupSize(of, found, again)
	for _, h := range found {
		entries = append(entries, s.entry(h))
	}
	return entries, func() {
		for i := range entries {
			if entries[i].value.used {
				s.file.keepSetting(s.client.key, found[i])
			}
		}
	}
}

func (s *settingsFile) entry(h hit) entry {
	at := s.line(h.property)
	if h.line == 0 {
		at.by = s.sorted().framework.name
	}
	return entry{key: h.kafka, at: at, value: &node{kind: scalarNode, at: at, text: h.value}}
}

// topicNames are the topics that a client names.
func (n *node) topicNames() (names []string) {
	for _, key := range []string{"topic", "topics"} {
		if named := n.get(key); named != nil {
			for _, item := range append([]*node{named}, named.items...) {
				names = append(names, item.text)
			}
		}
	}
	return names
}

// A settingsFile is a file of settings that is read for one config: map.
type settingsFile struct {
	*reader
	judge  judge
	client client
	at     place // of its name in the scenario
	file   *readFile
}

// line is the place of a property; what a framework does by itself has none.
func (s *settingsFile) line(p property) place {
	at := s.at
	if at.within = s.file.name; p.line > 0 {
		at.within = fmt.Sprintf("%s:%d", s.file.name, p.line)
	}
	return at
}

// keptSettings are those of a file that a result has kept, where each stands behind the name of
// whose it is; false if it is another file.
func (s *settingsFile) keptSettings() (found []hit, is bool) {
	owned := regexp.MustCompile(`^(broker|topic|producer|consumer)\b[^/]*/`)
	for _, p := range s.file.properties {
		if !owned.MatchString(p.name) {
			return nil, false
		}
		if of, name, _ := strings.Cut(p.name, "/"); of == s.client.key {
			found = append(found, hit{property: p, kafka: name})
		}
	}
	return found, len(s.file.properties) > 0
}

// settings are what the file says to the client. What is in doubt is told, unless it stands beside
// the file in the scenario.
func (s *settingsFile) settings(of *node) (settings []hit) {
	file, beside := s.sorted(), of.get("config")
	s.client.used = slices.DeleteFunc(slices.Clone(s.judge.used), func(name string) bool { return beside.get(name) != nil })
	said := s.client.of(file)
	s.file.framed = s.file.framed || file.framework.name != "" || slices.ContainsFunc(said.settings, func(h hit) bool { return h.row < 0 })
	for _, h := range said.settings {
		if beside.get(h.kafka) == nil && s.good(&h) {
			settings = append(settings, h)
		}
	}
	if !of.get("client").is("franz-go") { // frameworks are of Java's clients
		settings = file.framework.byItself(s.client.place, settings)
	}
	settings = slices.DeleteFunc(settings, func(h hit) bool { return beside.get(h.kafka) != nil || s.overruled(h, of.get("protocol")) })
	s.ask(&said, settings)
	wrong, strange := s.unknown(file, said.unknown)
	s.tellOf(file, strange, len(wrong)+len(said.unclear) > 0)
	return append(settings, wrong...)
}

// sorted is the file as such clients have it.
func (s *settingsFile) sorted() *sortedFile {
	if s.words == nil {
		s.words = wordsOf(kafkaconfig.TopicSettingNames, kafkaconfig.BrokerSettingNames, kafkaconfig.ProducerSettingNames, kafkaconfig.ConsumerSettingNames)
	}
	if s.client.all = s.words; s.file.sorted[s.client.place] == nil {
		s.file.sorted[s.client.place] = sortFile(s.client.place, s.file.properties, s.words)
	}
	return s.file.sorted[s.client.place]
}

// tellOf says what a file lacks, and which names in it nobody knows.
func (s *settingsFile) tellOf(file *sortedFile, strange []string, more bool) {
	framework := file.framework.name
	switch {
	case strings.TrimSpace(s.file.text) == "":
		s.suspect(s.line(property{}), "the file is empty; Kafka's defaults are simulated")
	case framework == "" && len(s.file.properties) > 0 && file.known+file.madeUp == 0 && !more:
		if slices.ContainsFunc(strange, isAboutKafka) {
			s.suspect(s.line(property{}), "nothing in the file is a setting of a %s; Kafka's defaults are simulated", s.client.place)
			return
		}
		known := "those of Spring, Quarkus, Micronaut, Connect and Streams"
		if s.client.place == kafkaconfig.BrokerScope {
			known = "the variables of a broker's container"
		}
		s.problem(s.at, "file: nothing in %s is a setting of a %s; it may have Kafka's own names, or %s", s.file.name, s.client.place, known)
	case len(strange) > 0 && (framework != "" || file.known >= len(strange)): // else it is an application's file with more in it
		s.suspect(s.line(property{}), "left out, as %s does not know them: %s", cmp.Or(framework, "Kafka 4.3"), strings.Join(strange, ", "))
	}
}

// unknown tells what is wrong with names that nobody has. Wrong are those of which the message comes
// with the other mistakes in settings, strange those of which there is nothing to say but that.
func (s *settingsFile) unknown(file *sortedFile, unknown []hit) (wrong []hit, strange []string) {
	for _, h := range unknown {
		near, misplaced := file.framework.nearest(&s.client, h)
		_, setting := s.client.all.endOf(near)
		counts := slices.Contains(s.client.used, setting) || setting == ""
		mistake := !s.late(h) && (h.kafka == "" || h.of != 0) && s.judge.hasBearing(strings.ReplaceAll(h.rest, "-", "."), h.value, true)
		switch {
		case misplaced && !counts: // what is there changes nothing, wherever it stands
		case misplaced && h.kafka != "":
			s.suspect(s.line(h.property), "%s has no effect in %s; %s has", h.name, file.framework.name, near)
		case mistake && h.kafka == "" && (counts || file.known >= len(unknown)):
			h.kafka = h.rest
			wrong = append(wrong, h)
		case mistake && near != "" && h.kafka != "":
			s.problem(s.line(h.property), "%s is not known; the nearest known is %s", h.name, near)
		case near != "" && counts:
			s.suspect(s.line(h.property), "%s is not known, and left out; the nearest known is %s", h.name, near)
		default:
			strange = append(strange, h.name)
		}
	}
	return wrong, strange
}

// late reports whether a setting was not understood in the releases that scenarios were written for:
// what is wrong with it is a warning, so that they go on.
func (s *settingsFile) late(h hit) bool {
	whose, _, _ := strings.Cut(strings.TrimPrefix(h.name, "spring.kafka."), ".")
	before := h.rest == h.name || slices.Contains([]string{"producer", "consumer", "properties"}, whose) ||
		strings.HasPrefix(h.name, "KAFKA_") && regexp.MustCompile(`(?m)^\s*`+h.name+`\s*[=:]`).MatchString(s.file.text) // not behind export
	return !before || h.row < 0
}

// good reports whether a setting can be simulated, after its value has been looked up; else it says
// why it is left out.
func (s *settingsFile) good(h *hit) bool {
	effect, isRefused := strings.CutPrefix(h.kafka, beyond)
	switch {
	case h.kafka == idle:
		return false
	case isRefused:
		s.suspect(s.line(h.property), "%s is not modelled: %s", h.name, effect)
		return false
	}
	if s.expand(h); s.late(*h) && h.kafka != members && h.kafka != concurrency {
		if mistake := s.judge.mistake(h.kafka, h.value); mistake != "" {
			s.suspect(s.line(h.property), "left out: %s", mistake)
			return false
		}
	}
	return true
}

// overruled reports whether a group's own protocol takes the place of a setting, or makes it the
// broker's.
func (s *settingsFile) overruled(h hit, protocol *node) bool {
	if protocol == nil || h.line > 0 && !s.late(h) {
		return false
	}
	switch h.kafka {
	case "partition.assignment.strategy":
		return true
	case "group.protocol": // a value that is invalid or not modelled must still be reported
		_, unusable := s.judge.classifyUnusable(h.kafka, h.value)
		return !unusable
	case "session.timeout.ms", "heartbeat.interval.ms":
		if protocol.is("consumer") {
			s.suspect(s.line(h.property), "%s is the broker's in the consumer protocol, and left out", h.kafka)
			return true
		}
	}
	return false
}

// expand puts into a value what it refers to, as in ${KAFKA_ACKS:all}: another property of the file,
// or what the application takes where there is none.
func (s *settingsFile) expand(h *hit) {
	reference := regexp.MustCompile(`\$\{([^${}:]+)(?::([^{}]*))?\}`)
	written, guessed := h.value, false
	for range 10 { // one may refer to the next
		parts := reference.FindStringSubmatch(h.value)
		if parts == nil {
			break
		}
		i := slices.IndexFunc(s.file.properties, func(p property) bool { return plainName(p.name) == plainName(parts[1]) })
		switch {
		case i >= 0:
			parts[2] = s.file.properties[i].value
		case !strings.Contains(parts[0], ":"):
			return // nobody says it
		default:
			guessed = true
		}
		h.value = strings.Replace(h.value, parts[0], strings.Trim(parts[2], "`"), 1)
	}
	if guessed && slices.Contains(s.judge.used, h.kafka) {
		s.suspect(s.line(h.property), "%s is %s, and %s is simulated; write %s beside file if the environment says something else", h.kafka, written, h.value, h.kafka)
	}
}

// ask says what the scenario has to decide.
func (s *settingsFile) ask(said *said, settings []hit) {
	kind := s.client.place.String()
	for _, h := range settings {
		if h.line == 0 && h.name != "" {
			s.suspect(s.line(h.property), "the file does not say %s. %s; %s is simulated, and %s beside file comes first", h.kafka, h.name, h.value, h.kafka)
		}
	}
	if len(said.channels) > 0 {
		s.suspect(s.line(property{}), "the file has settings of several %ss, which differ: %s. Those of %s are simulated; to choose, call the %s in the scenario like one of them, or like its topic",
			kind, strings.Join(said.channels, ", "), said.channels[0], kind)
	}
	for _, h := range said.again {
		s.suspect(s.line(h.property), "%s stands in the file with several values; %s is simulated, unless %s stands beside file", h.name, h.value, h.kafka)
	}
	for i, h := range said.unclear {
		if !slices.ContainsFunc(said.unclear[:i], func(before hit) bool { return before.kafka == h.kafka }) {
			s.suspect(s.line(h.property), "%s may be this %s's %s, and is left out; write %s: %s beside file if it is", h.name, kind, h.kafka, h.kafka, h.value)
		}
	}
}
