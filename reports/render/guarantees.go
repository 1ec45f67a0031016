package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
)

// guaranteeSection states the guarantees, such as no duplicates, that the Kafka configuration gives to
// all clients, and those that it does not give. The terminal has a summary, and pages have the full list.
func guaranteeSection(set *result.Set) Section {
	rackNoun := set.About.RackNoun()
	met, unmet := summarizeGuarantees(set.Guarantees, rackNoun)
	var summary []Block
	if len(met) > 0 {
		sentences := []string{"The settings guarantee that " + met[0]}
		for _, next := range met[1:min(len(met), maxListedGuarantees)] {
			sentences = append(sentences, format.Capitalize(next))
		}
		text := strings.Join(sentences, ". ") + "."
		if more := len(met) - maxListedGuarantees; more > 0 {
			text += fmt.Sprintf(" The HTML report (--report) lists %d more.", more)
		}
		summary = append(summary, Paragraph{"", StyleSuccess, text})
	}
	for _, text := range unmet {
		summary = append(summary, Paragraph{"", StyleWarning, text})
	}
	return Section{
		ID:          "guarantees",
		Title:       "Guarantees of the settings",
		Visibility:  InFullOutputAndPages,
		IsCollapsed: true,
		Blocks: []Block{
			Section{Visibility: InTerminalOnly, Blocks: summary},
			Section{Visibility: InPagesOnly, Blocks: guaranteeBlocks(set, rackNoun)},
		},
	}
}

// maxListedGuarantees is the number of satisfied configuration guarantees that the summary
// lists. Guarantees about broker and rack failures are listed first.
const maxListedGuarantees = 4

// summarizeGuarantees returns a clause for each guarantee that the configuration meets, and sentences
// on those that it does not meet. If clients differ in a guarantee, only the weakest entry is used; the
// input lists that entry first. Unmet guarantees share a sentence if the same settings cause them. It
// names the affected clients, unless all clients are affected.
func summarizeGuarantees(all []result.Guarantee, rackNoun string) (met, unmet []string) {
	type reason struct{ settings, scope string }
	var reasons []reason
	// True if a record may exist on only one replica. The rack and power loss guarantees are then omitted.
	singleReplica := false
	for i := range all {
		g := &all[i]
		if i > 0 && all[i-1].Kind == g.Kind {
			continue
		}
		text, holds := g.Summary(rackNoun)
		switch {
		case holds:
			met = append(met, text)
			continue
		case g.Kind == "copies":
			singleReplica = true
		case singleReplica && (g.Kind == "racks.lost" || g.Kind == "on_disk"):
			continue
		}
		why := reason{settings: g.DescribeSettings()}
		if i+1 < len(all) && all[i+1].Kind == g.Kind {
			why.scope = " This applies to " + g.DescribeScope() + "."
		}
		at := slices.IndexFunc(reasons, func(r reason) bool {
			return r.scope == why.scope && strings.HasPrefix(why.settings, r.settings)
		})
		if at >= 0 {
			unmet[at] += ", or that " + text
			continue
		}
		reasons = append(reasons, why)
		unmet = append(unmet, text)
	}
	for i := range unmet {
		unmet[i] = "There is no guarantee that " + unmet[i] + " (" + reasons[i].settings + ")." + reasons[i].scope
	}
	return met, unmet
}

// guaranteeBlocks lists each guarantee of the Kafka configuration with the settings that determine
// it. Unmet guarantees come first.
func guaranteeBlocks(set *result.Set, rackNoun string) []Block {
	var met, unmet BulletList
	for i := range set.Guarantees {
		g := &set.Guarantees[i]
		text := format.Capitalize(g.Words) + " (" + g.DescribeSettings() + "). This applies to " + g.DescribeScope() +
			"."
		if _, holds := g.Summary(rackNoun); holds {
			met = append(met, Bullet{Text: text})
		} else {
			unmet = append(unmet, Bullet{text, StyleWarning})
		}
	}
	return []Block{append(unmet, met...)}
}
