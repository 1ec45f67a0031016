package parse

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A client is whose settings are looked for in a file.
type client struct {
	place kafkaconfig.Scope
	key   string   // what kept files call it
	names []string // what a file may call it: its own name, then its topics
	used  []string // the settings that count
	all   words    // what Kafka has
}

// What a file says to a client.
type said struct {
	settings []hit    // by Kafka's names, each once
	unknown  []hit    // names in Kafka's part of the file that neither Kafka nor the framework has
	unclear  []hit    // settings in names of the application's own, which may be this client's
	again    []hit    // settings that stand there with another value too
	channels []string // whose settings it may have, where they differ; it has those of the first
}

// of finds what a file says to the client.
func (c *client) of(file *sortedFile) said {
	var s said
	chosen, channels := c.channel(file.hits)
	notMine := func(h hit) bool {
		return h.channel != "" && h.channel != chosen || h.kafka == topicOf || h.kafka == viaOf
	}
	own, unclear := c.within(file.rest)
	s.channels, s.unknown = channels, slices.DeleteFunc(slices.Clone(file.unknown), notMine)
	for _, h := range append(own, file.hits...) {
		if notMine(h) {
			continue
		}
		if before := s.take(h); before != h.value && slices.Contains(c.used, h.kafka) {
			s.again = append(s.again, h)
		}
	}
	s.unclear = slices.DeleteFunc(unclear, func(h hit) bool {
		return slices.ContainsFunc(s.settings, func(said hit) bool { return said.kafka == h.kafka })
	})
	return s
}

// byItself are the settings that a framework gives such clients where nobody says anything else. They
// have no line.
func (f *framework) byItself(of kafkaconfig.Scope, said []hit) []hit {
	says := func(name string) bool { return slices.ContainsFunc(said, func(h hit) bool { return h.kafka == name }) }
	for _, d := range f.defaults {
		name, value, _ := strings.Cut(d.kafka, "=")
		// A producer with transactions has acks=all or none (ProducerConfig.java).
		if d.of == of && !says(name) && (name != "acks" || !says("transactional.id")) {
			said = append(said, hit{property: property{name: d.names, value: value}, of: of, kafka: name})
		}
	}
	return said
}

// A sortedFile is what the properties of a file are for one kind of client.
type sortedFile struct {
	framework framework
	hits      []hit      // what the framework or Kafka has
	unknown   []hit      // what belongs to them and is not known
	rest      []property // what an application calls by names of its own
	known     int        // how many properties the framework or Kafka has, for any client
	madeUp    int        // how many others are about a client of Kafka
}

func sortFile(of kafkaconfig.Scope, all []property, names words) *sortedFile {
	s := &sortedFile{framework: frameworkOf(of, all)}
	broker := of != kafkaconfig.BrokerScope && slices.ContainsFunc(all, isBrokers)
	for _, p := range all {
		h, ok := s.framework.find(p)
		before, setting := names.endOf(plainName(p.name))
		mine := h.of == 0 || h.of == of
		switch {
		case !ok && broker && strings.HasPrefix(p.name, "KAFKA_"): // a broker's, in the same file
		case !ok || h.kafka == "" && s.framework.name == "" && before != "" && kafkaconfig.CanonicalName(of, p.name) == "":
			if s.rest = append(s.rest, p); kafkaconfig.Scope(0).Recognizes(setting) && (isAboutKafka(before) || isKafkasAlone(setting)) {
				s.madeUp++
			}
		case h.kafka != "" && !strings.HasPrefix(h.kafka, nameless):
			if s.known++; mine {
				s.hits = append(s.hits, h)
			}
		case mine:
			s.unknown = append(s.unknown, h)
		}
	}
	return s
}

// isBrokers reports whether a variable is of a broker's container.
func isBrokers(p property) bool {
	name, is := strings.CutPrefix(plainName(p.name), "kafka.")
	return is && isVariable(p.name) && kafkaconfig.BrokerScope.Defines(name) && !kafkaconfig.Scope(0).Recognizes(name)
}

// take adds a setting, in the place of one of an earlier row, and returns what was said under the
// same name before.
func (s *said) take(h hit) (before string) {
	i := slices.IndexFunc(s.settings, func(said hit) bool { return said.kafka == h.kafka && h.kafka != idle })
	if i < 0 {
		s.settings = append(s.settings, h)
		return h.value
	}
	said := s.settings[i]
	if said.row <= h.row {
		s.settings[i] = h
	}
	if said.name == h.name {
		return said.value
	}
	return h.value
}

// channel chooses the one of several channels whose settings a client has. Where nothing tells, and
// they differ in what is used, others has them all.
func (c *client) channel(hits []hit) (chosen string, others []string) {
	said := func(channel, kafka string) (value string) {
		for _, h := range hits {
			if h.channel == channel && h.kafka == kafka {
				value = h.value
			}
		}
		return value
	}
	all, own := c.channels(hits, said)
	for _, name := range c.names {
		for _, channel := range all {
			function, _ := functionOf(channel)
			if rest, same := cutName(channel, name, true); same && rest == "" || function == name || said(channel, "group.id") == name ||
				slices.Contains(strings.Split(said(channel, topicOf), ","), name) {
				return channel, nil
			}
		}
	}
	if len(own) == 0 || slices.Contains(own, "default") {
		return "default", nil
	}
	differ := func(channel string) bool {
		return slices.ContainsFunc(hits, func(h hit) bool {
			return (h.channel == channel || h.channel == own[0]) && slices.Contains(c.used, h.kafka) && said(channel, h.kafka) != said(own[0], h.kafka)
		})
	}
	if slices.ContainsFunc(own, differ) {
		return own[0], own
	}
	return own[0], nil
}

// channels are those that may be the client's, and of them those that have settings of such clients.
func (c *client) channels(hits []hit, said func(channel, kafka string) string) (all, own []string) {
	for _, h := range hits {
		via := strings.ToLower(said(h.channel, viaOf))
		if _, of := functionOf(h.channel); h.channel == "" || via != "" && !strings.Contains(via, "kafka") || of != 0 && of != c.place {
			continue
		}
		if !slices.Contains(all, h.channel) {
			all = append(all, h.channel)
		}
		if h.of == c.place && !slices.Contains(own, h.channel) {
			own = append(own, h.channel)
		}
	}
	return all, own
}

// functionOf takes a channel's name apart: orders-out, or orders-out-0 as Spring Cloud Stream calls
// those of a function, which only such clients have.
func functionOf(channel string) (function string, of kafkaconfig.Scope) {
	parts := regexp.MustCompile(`^(.+)-(in|out)(-\d+)?$`).FindStringSubmatch(channel)
	switch {
	case parts == nil:
		return "", 0
	case parts[3] == "":
		return parts[1], 0
	case parts[2] == "in":
		return parts[1], kafkaconfig.ConsumerScope
	}
	return parts[1], kafkaconfig.ProducerScope
}

// inKafkasUnit gives a setting of a framework Kafka's unit: there a time may be 3s or PT3S, and a
// size 16KB (Spring's DurationStyle and DataSize).
func inKafkasUnit(kafka, value string) string {
	if strings.HasSuffix(kafka, ".ms") {
		if d, err := kafkaconfig.ParseISODuration(value); err == nil {
			return strconv.FormatInt(d.Milliseconds(), 10)
		}
		if parts := regexp.MustCompile(`^(?i)(\d+) ?(ms|s|min|m|h|d)$`).FindStringSubmatch(value); parts != nil {
			unit := map[string]time.Duration{"ms": time.Millisecond, "s": time.Second, "m": time.Minute, "min": time.Minute, "h": time.Hour, "d": 24 * time.Hour}[strings.ToLower(parts[2])]
			number, _ := strconv.ParseInt(parts[1], 10, 64)
			return strconv.FormatInt(int64(kafkaconfig.ScaleDuration(number, unit)/time.Millisecond), 10)
		}
	}
	if parts := regexp.MustCompile(`^(\d{1,9})([KMG]?)B$`).FindStringSubmatch(value); parts != nil {
		number, _ := strconv.ParseInt(parts[1], 10, 64)
		return strconv.FormatInt(number<<(10*strings.Index(" KMG", parts[2])), 10)
	}
	return value
}

// within finds settings in names that an application has made up, such as app.kafka.producer.acks.
// Unclear are those that may be this client's or not.
func (c *client) within(all []property) (found, unclear []hit) {
	not, role := regexp.MustCompile(`(?i)consumer|listener|subscriber`), regexp.MustCompile(`(?i)producer|publisher`)
	if c.place == kafkaconfig.ConsumerScope {
		not, role = role, not
	}
	best := make(map[string]int)
	for _, p := range all {
		before, name := c.all.endOf(plainName(p.name))
		if !slices.Contains(c.used, name) || not.MatchString(before) {
			continue
		}
		sure := 0 // how surely it is meant for this client
		for i, sign := range []bool{
			isKafkasAlone(name), role.MatchString(before), isAboutKafka(before),
			slices.ContainsFunc(c.names, func(own string) bool { return strings.Contains("."+before+".", "."+own+".") }),
		} {
			if sign {
				sure += 1 << i
			}
		}
		h := hit{property: p, row: -1, of: c.place, kafka: name}
		h.value = inKafkasUnit(name, p.value)
		switch i := slices.IndexFunc(found, func(other hit) bool { return other.kafka == name }); {
		case sure < 4:
			if sure > 0 {
				unclear = append(unclear, h)
			}
		case i < 0:
			found, best[name] = append(found, h), sure
		case sure > best[name]:
			found[i], best[name] = h, sure
		case sure == best[name] && found[i].value != h.value:
			unclear = append(unclear, found[i], h)
		}
	}
	return slices.DeleteFunc(found, func(h hit) bool {
		return slices.ContainsFunc(unclear, func(other hit) bool { return other.kafka == h.kafka && other.name == h.name })
	}), unclear
}

// isAboutKafka reports whether a name that an application has made up speaks of Kafka.
func isAboutKafka(name string) bool { return strings.Contains(strings.ToLower(name), "kafka") }

// isKafkasAlone reports whether hardly anything but Kafka has a setting of this name.
func isKafkasAlone(name string) bool {
	return !regexp.MustCompile(`^(batch|compression|heartbeat|isolation|re\w+|s[ae]\w+)\b`).MatchString(name)
}

// words are names of settings by what they are without the signs between their words.
type words map[string]string

func wordsOf(names ...string) words {
	w := make(words)
	for name := range strings.FieldsSeq(strings.Join(names, " ")) {
		w[bare(name)] = name
	}
	return w
}

// bare is a name without what parts its words.
func bare(name string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == '.' || c == '-' || c == '_':
			return -1
		case 'A' <= c && c <= 'Z':
			return c | 0x20
		}
		return c
	}, name)
}

// endOf finds the setting with which a name ends, the longest of several.
func (w words) endOf(name string) (before, setting string) {
	for i := range len(name) {
		if i > 0 && strings.IndexByte(".-_", name[i-1]) < 0 {
			continue
		}
		if setting := w[bare(name[i:])]; setting != "" {
			return name[:i], setting
		}
	}
	return "", ""
}
