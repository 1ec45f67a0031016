package parse

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
)

// A framework has names of its own for the settings of an application's clients, and gives these
// some that Kafka would not. Its table (import_framework_tables.go) says what that is in Kafka.
type framework struct {
	name     string
	marks    []row  // names that only its files have, and whose clients they speak of
	rows     []row  // of two that give one setting the later wins
	defaults []row  // what it gives clients itself; names has what is to be said of that
	own      string // names of its own below ** that change no answer, or what they begin with
}

// A row says what names of a framework are in Kafka. {} stands for the name of a channel: of one
// of several clients that have settings of their own. A name may end with ** for any name of
// Kafka, with * for anything, or with = and the only value that is meant.
type row struct {
	names string
	of    kafkaconfig.Scope // whose setting it is; 0: every client's
	// kafka is Kafka's name, with = and a value where that is another one; "" is what ** stands
	// for. Other words say what becomes of the setting.
	kafka string
}

// What a row may have in the place of a name of Kafka.
const (
	idle        = "-"           // it changes no answer
	members     = "members"     // how many members the group has
	concurrency = "concurrency" // how many members each process has
	topicOf     = "topic"       // of a channel
	viaOf       = "via"         // of a channel: what carries its records, Kafka or something else
	beyond      = "!"           // it is not modelled; what follows says what it does
	// nameless: the framework has no such name, and an application goes on without it. What follows
	// is the name that it has, or where it takes Kafka's own.
	nameless = "?"
)

// A hit is what a row says of a property.
type hit struct {
	property
	row     int // its number: the later wins
	of      kafkaconfig.Scope
	channel string
	kafka   string // as in a row; "" if Kafka has no such name
	rest    string // what ** or * stands for
}

// find looks a property up. Where several rows fit the last counts; one that knows the name comes
// before one that does not.
func (f *framework) find(p property) (found hit, ok bool) {
	for i := range slices.Backward(f.rows) {
		for _, h := range f.rows[i].hits(p) {
			h.row = i
			if h.kafka == "" && slices.ContainsFunc(strings.Fields(f.own), func(own string) bool { _, is := cutName(h.rest, own, isVariable(p.name)); return is }) {
				h.kafka = idle
			}
			if h.kafka != "" && (!strings.HasPrefix(h.kafka, nameless) || h.rest == "") {
				return h, true
			}
			if !ok {
				found, ok = h, true
			}
		}
	}
	return found, ok
}

// hits are the ways in which a row fits a property: the name of a channel may end at any point.
func (w *row) hits(p property) []hit {
	pattern, value, only := strings.Cut(w.names, "=")
	if only && !strings.EqualFold(value, p.value) {
		return nil
	}
	name, variable := plainName(p.name), isVariable(p.name)
	before, after, several := strings.Cut(pattern, "{}")
	if !several {
		if rest, fits := fit(name, pattern, variable); fits {
			return []hit{w.hit(p, "", rest)}
		}
		return nil
	}
	rest, fits := cutName(name, before, variable)
	if !fits {
		return nil
	}
	var all []hit
	for end := 1; end < len(rest); end++ {
		if tail, fits := fit(rest[end:], after, variable); fits {
			all = append(all, w.hit(p, rest[:end], tail))
		}
	}
	return all
}

func (w *row) hit(p property, channel, rest string) hit {
	h := hit{property: p, of: w.of, channel: channel, kafka: w.kafka, rest: rest}
	switch name, value, fixed := strings.Cut(w.kafka, "="); {
	case w.kafka == "":
		if w.of.Recognizes(rest) {
			h.kafka = rest
		}
	case strings.HasPrefix(w.kafka, beyond), strings.HasPrefix(w.kafka, nameless):
	case fixed:
		h.kafka, h.value = name, value
	default:
		h.value = inKafkasUnit(w.kafka, p.value)
	}
	return h
}

// fit reports whether a name is of a pattern, and what its ** or * stands for.
func fit(name, pattern string, variable bool) (rest string, fits bool) {
	literal := strings.TrimRight(pattern, "*")
	rest, fits = cutName(name, literal, variable)
	return rest, fits && (rest == "") == (literal == pattern)
}

// plainName is a name in small letters with points between its words: of a variable, KAFKA_ACKS, as
// KafkaDockerWrapper.scala reads it, and of a map's key in brackets or quotes what is in them.
func plainName(name string) string {
	if isVariable(name) {
		return strings.NewReplacer("___", "-", "__", "_", "_", ".").Replace(strings.ToLower(name))
	}
	if list, number, is := strings.Cut(strings.TrimSuffix(name, "]"), "["); is && strings.Trim(number, "0123456789") == "" {
		return list // an entry of one
	}
	return strings.NewReplacer(".[", ".", "[", ".", "]", "", `"`, "", "'", "").Replace(name)
}

// cutName cuts a beginning off a name, which may be written otherwise: batch-size, batchSize,
// batch_size; and a variable has nothing but points.
func cutName(name, beginning string, variable bool) (rest string, fits bool) {
	for _, c := range []byte(strings.ToLower(beginning)) {
		for c != '.' && name != "" && (name[0] == '-' || name[0] == '_' || variable && name[0] == '.') {
			name = name[1:]
		}
		switch {
		case c == '-':
		case name == "" || name[0]|0x20 != c && name[0] != c:
			return "", false
		default:
			name = name[1:]
		}
	}
	return name, true
}

// frameworkOf finds the framework whose words a file has: for this kind of client, or else for all, or
// else for others.
func frameworkOf(of kafkaconfig.Scope, all []property) framework {
	known := frameworks(of)
	for _, speaks := range []func(mark kafkaconfig.Scope) bool{
		func(mark kafkaconfig.Scope) bool { return mark == of },
		func(mark kafkaconfig.Scope) bool { return mark == 0 },
		func(kafkaconfig.Scope) bool { return true },
	} {
		for i := range known {
			if slices.ContainsFunc(known[i].marks, func(mark row) bool { return speaks(mark.of) && slices.ContainsFunc(all, mark.marks) }) {
				return known[i]
			}
		}
	}
	return kafkasOwn(of)
}

// marks reports whether a property has a name that only one framework has; those in capitals are
// variables.
func (w *row) marks(p property) bool {
	if variable := strings.TrimSuffix(w.names, "*"); isVariable(variable) {
		return strings.HasPrefix(p.name, variable)
	}
	return len(w.hits(p)) > 0
}

// nearest is the name that somebody who wrote an unknown one has most likely meant, "" if none is
// near; misplaced: it is right but for its place.
func (f *framework) nearest(c *client, h hit) (name string, misplaced bool) {
	before, fromRow := strings.CutPrefix(h.kafka, nameless)
	if !fromRow {
		before = strings.TrimSuffix(plainName(h.name), h.rest)
	}
	rest, setting := c.all.endOf(h.rest)
	switch {
	case h.rest == "":
		name, misplaced = before, true
	case setting != "" && rest == "" && before != "":
		name, misplaced = before+setting, true
	case fromRow:
		name = f.nearestRow(plainName(h.name))
	default:
		if near := diag.Suggest(h.rest, strings.Fields(c.place.Table().Names)); near != "" {
			name = before + near
		}
	}
	if isVariable(h.name) {
		name = strings.ToUpper(strings.ReplaceAll(name, ".", "_"))
	}
	return name, misplaced
}

// nearestRow is the nearest of the names that stand in the table and begin alike.
func (f *framework) nearestRow(name string) string {
	parent := name[:strings.LastIndexByte(name, '.')+1]
	var names []string
	for _, w := range f.rows {
		if own, sibling := strings.CutPrefix(w.names, parent); sibling && !strings.ContainsAny(own, "*{=") {
			names = append(names, own)
		}
	}
	if near := diag.Suggest(name[len(parent):], names); near != "" {
		return parent + near
	}
	return ""
}
