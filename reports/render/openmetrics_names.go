package render

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An exposed metric is how a name of ours is exposed to Prometheus.
type exposed struct {
	family string // the name that is exposed, for counters without _total
	kind   string // gauge, counter, summary, info
	label  string // the name of its label there; "" for ours
	unit   string
	help   string
}

// exposedAs is how a name is exposed: as Kafka's where it has the same thing, else
// as kafkasim_… for a time line or a count, and as kafkasim_result_… for another
// figure of the whole run, which has but one value.
func exposedAs(base, labels string, line bool) exposed {
	known, listed := scenario.MetricByName(base)
	if line {
		known, listed = scenario.TimeLine(base)
	}
	x := exposed{family: "kafkasim_" + exposedName(base), kind: "gauge", help: "The time line " + base + "."}
	if listed {
		x.kind, x.unit, x.help = kindOf(known), exposedUnit(known.Unit), sentence(known.Meaning)
	}
	if line && x.kind == "summary" { // its values over time
		x.kind = "gauge"
	}
	for _, k := range known.Kafka {
		if k.Line == line && (k.Of == "*" || k.Of == labelKeyOf(labels)) {
			return exposed{family: k.Name, kind: x.kind, label: k.Label, help: cmp.Or(k.Help, x.help)}
		}
	}
	if !line && x.kind != "counter" {
		x.family = "kafkasim_result_" + exposedName(base)
	}
	if x.kind == "counter" {
		x.unit = "" // records are no unit of Prometheus's
	}
	if x.unit != "" {
		x.family = strings.TrimSuffix(strings.TrimSuffix(x.family, "_time"), "_"+x.unit) + "_" + x.unit
	}
	return x
}

// labelKeyOf is topic in {topic=events}.
func labelKeyOf(labels string) string {
	key, _, _ := strings.Cut(strings.TrimPrefix(labels, "{"), "=")
	return key
}

// exposedName makes a name of ours one that Prometheus takes.
func exposedName(base string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
			return r
		}
		return '_'
	}, base)
}

// exposedUnit is Prometheus's name of a unit of ours, "" where it is none there.
func exposedUnit(unit string) string {
	switch unit {
	case "s":
		return "seconds"
	case "ratio":
		return "ratio"
	case "bytes/s":
		return "bytes_per_second"
	case "records":
		return "records"
	}
	return ""
}

// sentence gives a meaning of the catalogue a capital letter and a full stop.
func sentence(meaning string) string {
	first, size := utf8.DecodeRuneInString(meaning)
	if size == 0 {
		return ""
	}
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(meaning[size:], ".") + "."
}
