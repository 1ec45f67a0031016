package draft

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// This file finds the lines that may do harm although the scenario works, because it omits or replaces their values.

func (b *builder) addHazard(at configfile.Location, isCertain bool, format string, args ...any) {
	b.Hazards = append(
		b.Hazards,
		inventory.Hazard{Location: at, Text: fmt.Sprintf(format, args...), IsCertain: isCertain},
	)
}

// collectHazards completes the hazards of the final text.
func (b *builder) collectHazards() {
	b.checkTopicsAreDefined()
	b.Hazards = lists.Distinct(slices.Concat(b.lastingHazards, b.Hazards, b.Cluster.Hazards))
}

// checkTopicsAreDefined reports the topics that only clients name. That is usual if the files define no topic, and
// either lack the cluster or let its brokers create topics.
func (b *builder) checkTopicsAreDefined() {
	if len(b.DefinedTopics) == 0 && (b.Cluster.Format == "" || b.Cluster.CreatesTopics()) {
		return
	}
	for i := range b.topics {
		if t := &b.topics[i]; !t.isDefined && t.File != "" && !b.GuessedTopics[t.path()] {
			b.addHazard(t.Location, false, "topic %s is in use, but no file defines it", t.Name)
		}
	}
}
