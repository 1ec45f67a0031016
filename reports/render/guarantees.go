package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// writeGuarantees briefly lists which guarantees the configuration gives all clients, and which it
// does not give.
func (p *printer) writeGuarantees() {
	met, unmet := summarizeGuarantees(p.set.Guarantees)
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

// maxListedGuarantees is the number of met guarantees that terminal output lists. Those about
// broker and rack failures come first.
const maxListedGuarantees = 4

// summarizeGuarantees returns short descriptions of the met and unmet guarantees. It uses only the
// weakest guarantee of each kind, which is the first of that kind in all. Unmet guarantees are
// grouped by the settings that cause them, and name the affected clients unless all are affected.
func summarizeGuarantees(all []result.Guarantee) (met, unmet []string) {
	var reasons []string
	singleReplica := false // a record may have one replica, which implies loss on a rack or power failure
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
		why := g.Why()
		if i+1 < len(all) && all[i+1].Kind == g.Kind {
			why = g.Subject() + ": " + why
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

// guaranteeBlocks returns a paragraph for every guarantee with the settings that determine it.
// Unmet guarantees come first.
func (p *printer) guaranteeBlocks() []block {
	if len(p.set.Guarantees) == 0 {
		return nil
	}
	var met, unmet []block
	for i := range p.set.Guarantees {
		g := &p.set.Guarantees[i]
		text := g.Words + " (" + g.Why() + ")."
		if _, holds := g.Summary(); holds {
			met = append(met, labelledBlock(g.Subject()+": ", styleNormal, text))
		} else {
			unmet = append(unmet, labelledBlock(g.Subject()+": ", styleWarning, text))
		}
	}
	text := "Settings, placement and racks promise this by themselves, whatever a run does."
	if len(unmet) > 0 {
		text += " What is marked they do not promise."
	}
	return slices.Concat([]block{paragraphBlock(text)}, unmet, met)
}
