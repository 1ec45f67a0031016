package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// writeGuarantees briefly lists the guarantees, such as no duplicates, that the Kafka configuration
// gives to all clients, and then the guarantees that it does not give.
func (p *printer) writeGuarantees() {
	met, unmet := summarizeGuarantees(p.results.Guarantees)
	if len(met)+len(unmet) == 0 {
		return
	}
	p.writeLine("")
	if len(met) > maxListedGuarantees {
		met = append(met[:maxListedGuarantees], fmt.Sprintf("and %d more", len(met)-maxListedGuarantees))
	}
	if len(met) > 0 {
		p.writeParagraph("guaranteed: ", styleSuccess, sanitizeLine(strings.Join(met, ", ")))
	}
	if len(unmet) > 0 {
		p.writeParagraph("not guaranteed: ", styleWarning, sanitizeLine(strings.Join(unmet, "; ")))
	}
}

// maxListedGuarantees is the number of satisfied configuration guarantees that terminal output
// lists. Guarantees about broker and rack failures are listed first.
const maxListedGuarantees = 4

// summarizeGuarantees returns short descriptions of the guarantees that the configuration meets and
// does not meet. If clients differ in a guarantee, only the weakest entry is used; the input lists
// that entry first. Unmet guarantees are grouped by the settings that cause them. Their
// descriptions name the affected clients, unless all clients are affected.
func summarizeGuarantees(all []result.Guarantee) (met, unmet []string) {
	var reasons []string
	singleReplica := false // True if a record may exist on only one replica. The rack and power loss guarantees are then omitted.
	for i := range all {
		g := &all[i]
		if i > 0 && all[i-1].Kind == g.Kind {
			continue
		}
		text, holds := g.Summary()
		switch {
		case holds:
			met = append(met, text)
			continue
		case g.Kind == "copies":
			singleReplica = true
		case singleReplica && (g.Kind == "racks.lost" || g.Kind == "on_disk"):
			continue
		}
		why := g.DescribeSettings()
		if i+1 < len(all) && all[i+1].Kind == g.Kind {
			why = g.DescribeScope() + ": " + why
		}
		if at := slices.IndexFunc(reasons, func(r string) bool { return strings.HasPrefix(why, r) }); at >= 0 {
			unmet[at] += ", " + text
			continue
		}
		reasons, unmet = append(reasons, why), append(unmet, text)
	}
	for i := range unmet {
		unmet[i] += " (" + reasons[i] + ")"
	}
	return met, unmet
}

// guaranteeBlocks returns a paragraph for each guarantee of the Kafka configuration, with the
// settings that determine it. Unmet guarantees come first.
func (p *printer) guaranteeBlocks() []contentBlock {
	if len(p.results.Guarantees) == 0 {
		return nil
	}
	var met, unmet []contentBlock
	for i := range p.results.Guarantees {
		g := &p.results.Guarantees[i]
		text := g.Words + " (" + g.DescribeSettings() + ")."
		if _, holds := g.Summary(); holds {
			met = append(met, labelledBlock(g.DescribeScope()+": ", styleNormal, text))
		} else {
			unmet = append(unmet, labelledBlock(g.DescribeScope()+": ", styleWarning, text))
		}
	}
	text := "Settings, placement and racks promise this by themselves, whatever a run does."
	if len(unmet) > 0 {
		text += " What is marked they do not promise."
	}
	return slices.Concat([]contentBlock{paragraphBlock(text)}, unmet, met)
}
