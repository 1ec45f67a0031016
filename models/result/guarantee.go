package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Guarantee is a durability, availability or ordering property that follows from the settings,
// replica placement and racks alone, without simulation. If Level is 0, the property does not hold,
// and Words describes the consequence.
type Guarantee struct {
	Kind string `json:"kind"` // stable identifier of the kind of guarantee, such as "copies" or "no_duplicates"
	// Subjects names the clients and topics that the guarantee applies to, such as "playback →
	// events" for a producer and its topic. Names that differ only in a number are collapsed into
	// one, with * in place of the number.
	Subjects []string `json:"subjects"`
	// Writes holds the Subjects that are a producer and its topic.
	Writes []Write `json:"-"`
	// strength of the guarantee, such as how many brokers may be down; higher is better
	Level    int      `json:"level"`
	Words    string   `json:"words"`
	Settings []string `json:"settings"` // settings that the guarantee follows from, such as acks=all
	// Unless is the case in which the guarantee does not hold, or "". Words includes it.
	Unless string `json:"unless,omitempty"`
}

// A Write is a producer and a topic to which it writes. Either name may have a *, as in Guarantee.Subjects.
type Write struct{ Producer, Topic string }

const writeSeparator = " → " // Results store it.

// String returns the form that a Write has in Guarantee.Subjects.
func (w Write) String() string { return w.Producer + writeSeparator + w.Topic }

// decodeWrites returns the Writes of a stored guarantee.
func decodeWrites(subjects []string) (writes []Write) {
	for _, subject := range subjects {
		if producer, topic, found := strings.Cut(subject, writeSeparator); found {
			writes = append(writes, Write{producer, topic})
		}
	}
	return writes
}

// DescribeScope returns an abbreviated list of the clients and topics that the guarantee applies
// to.
func (g *Guarantee) DescribeScope() string {
	subjects := slices.Clone(g.Subjects)
	for i, subject := range subjects {
		if producer, topic, found := strings.Cut(subject, writeSeparator); found {
			subjects[i] = "writes from " + producer + " to " + topic
		}
	}
	return format.CommaList(subjects, 3, 2)
}

// DescribeSettings returns the settings that the guarantee follows from, separated by commas.
func (g *Guarantee) DescribeSettings() string { return strings.Join(g.Settings, ", ") }

// Summary returns the guarantee as a short clause and reports whether it holds. rackNoun is "rack" or "zone".
func (g *Guarantee) Summary(rackNoun string) (promise string, holds bool) {
	countOf := func(noun string) string {
		switch g.Level {
		case 0:
			return "a " + noun
		case 1:
			return "1 " + noun
		}
		return fmt.Sprintf("%d %ss", g.Level, noun)
	}
	exception := ""
	if g.Unless != "" {
		exception = ", unless " + g.Unless
	}
	holds = g.Level > 0
	switch g.Kind {
	case "copies":
		return fmt.Sprintf("each acknowledged record has %d replicas", max(2, g.Level)), g.Level > 1
	case "racks.lost":
		return "acknowledged records survive the loss of " + countOf(rackNoun) + exception, holds
	case "brokers.away":
		return "writes continue with " + countOf("broker") + " down", holds
	case "racks.away":
		return "writes continue with " + countOf(rackNoun) + " down", holds
	case "on_disk":
		return "acknowledged records survive a power failure on one machine" + exception, g.Level > 1
	case "clean_leaders":
		return "leader elections are clean" + exception, holds
	case "no_duplicates":
		return "retries create no duplicates", holds
	case "in_order":
		return "each partition stays in order", holds
	case "none_skipped":
		return "a consumer crash skips no records", holds
	case "from_positions":
		return "new partitions are read from the beginning", g.Level > 1
	}
	return g.Words, holds
}

// CitesAcks reports whether the guarantee rests on a level of acks, in the spelling of any client library.
func (g *Guarantee) CitesAcks(acks kafkaconfig.Acks) bool {
	return slices.ContainsFunc(kafkaconfig.ClientLibraries, func(l kafkaconfig.ClientLibrary) bool {
		name, value := l.ToOwnSetting(kafkaconfig.ProducerScope, "acks", acks.SettingValue())
		return slices.Contains(g.Settings, name+"="+value)
	})
}

// ProducerAckModes reports whether any producer waits for acknowledgements, and whether any producer does
// not (acks=0).
func (s *Set) ProducerAckModes() (withAcks, withoutAcks bool) {
	for _, g := range s.Guarantees {
		if g.Kind == "copies" {
			isAcksZero := g.CitesAcks(kafkaconfig.AcksNone)
			withAcks = withAcks || !isAcksZero
			withoutAcks = withoutAcks || isAcksZero
		}
	}
	return withAcks, withoutAcks
}

// DiffersInAcksAll reports whether a producer that both results have uses acks=all in only one of them.
func (s *Set) DiffersInAcksAll(other *Set) bool {
	for _, own := range s.Guarantees {
		if own.Kind != "copies" {
			continue
		}
		isShared := func(subject string) bool { return slices.Contains(own.Subjects, subject) }
		for _, theirs := range other.Guarantees {
			if theirs.Kind == own.Kind && slices.ContainsFunc(theirs.Subjects, isShared) &&
				own.CitesAcks(kafkaconfig.AcksAll) != theirs.CitesAcks(kafkaconfig.AcksAll) {
				return true
			}
		}
	}
	return false
}

// DescribeAssumedELR states that the subjects need eligible leader replicas, and how to check a cluster for them. It
// returns "" without subjects.
func DescribeAssumedELR(subjects ...string) string {
	if len(subjects) == 0 {
		return ""
	}
	verb := " relies"
	if len(subjects) > 1 {
		verb = " rely"
	}
	return format.List(format.Abbreviate(subjects, 3, 2)) + verb +
		" on eligible leader replicas, which an upgraded cluster may lack. " +
		"Check with `kafka-features.sh --bootstrap-server HOST:9092 describe`, " +
		"and set `cluster.features.eligible_leader_replicas` in the scenario to true or false"
}

// DescribeObjectivesAssumingELR is DescribeAssumedELR for the objectives with AssumesELR.
func (s *Set) DescribeObjectivesAssumingELR() string {
	var expressions []string
	for i := range s.Objectives {
		if o := &s.Objectives[i]; o.AssumesELR {
			expressions = append(expressions, o.Expression)
		}
	}
	return DescribeAssumedELR(expressions...)
}
