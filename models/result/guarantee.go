package result

import (
	"fmt"
	"slices"
	"strings"
)

// A Guarantee is one thing that settings, placement and racks alone promise, whatever a run
// does; at level 0 they do not, and its words say what that costs.
type Guarantee struct {
	Kind string `json:"kind"` // a stable name: copies
	// Subjects are all of whom it says the same, as in "playback → events". A * stands for the
	// numbers of names that are alike.
	Subjects []string `json:"subjects"`
	Level    int      `json:"level"` // more is better
	Words    string   `json:"words"`
	Settings []string `json:"settings"` // that it follows from, as in acks=all
}

// Subject is whom it speaks of, in a few words.
func (g *Guarantee) Subject() string { return fewOf(g.Subjects) }

// Why is the rule with its settings.
func (g *Guarantee) Why() string { return strings.Join(g.Settings, ", ") }

// InShort is what it promises in a few words, and whether that is kept.
func (g *Guarantee) InShort() (promise string, kept bool) {
	some := func(what string) string {
		switch g.Level {
		case 0:
			return "a " + what
		case 1:
			return "1 " + what
		}
		return fmt.Sprintf("%d %ss", g.Level, what)
	}
	kept = g.Level > 0
	switch g.Kind {
	case "copies":
		return fmt.Sprintf("%d replicas of each acknowledged record", max(2, g.Level)), g.Level > 1
	case "racks.lost":
		return "no loss with " + some("rack") + " gone", kept
	case "brokers.away":
		return "writes with " + some("broker") + " down", kept
	case "racks.away":
		return "writes with " + some("rack") + " down", kept
	case "on_disk":
		return "no loss by a power cut", g.Level > 1
	case "clean_leaders":
		return "clean elections", kept
	case "no_duplicates":
		return "no duplicates by retries", kept
	case "in_order":
		return "order within a partition", kept
	case "none_skipped":
		return "nothing skipped when a consumer dies", kept
	case "from_positions":
		return "new partitions read from their beginning", g.Level > 1
	}
	return g.Words, kept
}

// fewOf are the first of some names, and how many more there are.
func fewOf(names []string) string {
	const most = 3
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:most-1], ", ") + " and " + Number(float64(len(names)-most+1)) + " more"
}

// Confirmations say whether there are producers that wait for an acknowledgement, and such that do not (acks=0).
func (s *Set) Confirmations() (answered, unanswered bool) {
	for _, g := range s.Guarantees {
		if g.Kind == "copies" {
			none := slices.Contains(g.Settings, "acks=0")
			answered, unanswered = answered || !none, unanswered || none
		}
	}
	return answered, unanswered
}
