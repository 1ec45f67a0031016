package render

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/models/result"
)

// guarantees say in a few lines what settings alone promise everybody, and what they do not.
func (p *page) guarantees() {
	kept, broken := promises(p.set.Guarantees)
	if len(kept)+len(broken) == 0 {
		return
	}
	p.line("")
	if len(kept) > mostKept {
		kept = append(kept[:mostKept], fmt.Sprintf("and %d more", len(kept)-mostKept))
	}
	if len(kept) > 0 {
		p.paragraph("guaranteed: ", good, clean(strings.Join(kept, ", ")))
	}
	if len(broken) > 0 {
		p.paragraph("not guaranteed: ", unsure, clean(strings.Join(broken, "; ")))
	}
}

// mostKept is how many guarantees that hold a terminal lists: those of brokers and racks come first.
const mostKept = 4

// promises are the guarantees in short: of each kind the weakest, which comes first. Those that are
// not kept stand together by the settings that it is for, and with whom it concerns if that is not
// everybody.
func promises(all []result.Guarantee) (kept, broken []string) {
	var reasons []string
	lone := false // a record may have one copy: that it goes with its rack or its power needs no word
	for i := range all {
		g := &all[i]
		if i > 0 && all[i-1].Kind == g.Kind {
			continue
		}
		words, holds := g.InShort()
		switch {
		case holds:
			kept = append(kept, words)
			continue
		case g.Kind == "copies":
			lone = true
		case lone && (g.Kind == "racks.lost" || g.Kind == "on_disk"):
			continue
		}
		why := g.Why()
		if i+1 < len(all) && all[i+1].Kind == g.Kind {
			why = g.Subject() + ": " + why
		}
		if at := slices.IndexFunc(reasons, func(r string) bool { return strings.HasPrefix(why, r) }); at >= 0 {
			broken[at] += ", " + words
			continue
		}
		reasons, broken = append(reasons, why), append(broken, words)
	}
	for i := range broken {
		broken[i] += " (" + reasons[i] + ")"
	}
	return kept, broken
}

// guaranteeBlocks are all of them in full, with the settings behind each: first what is not promised.
func (p *page) guaranteeBlocks() []block {
	if len(p.set.Guarantees) == 0 {
		return nil
	}
	var kept, broken []block
	for i := range p.set.Guarantees {
		g := &p.set.Guarantees[i]
		words := g.Words + " (" + g.Why() + ")."
		if _, holds := g.InShort(); holds {
			kept = append(kept, marked(g.Subject()+": ", normal, words))
		} else {
			broken = append(broken, marked(g.Subject()+": ", unsure, words))
		}
	}
	words := "Settings, placement and racks promise this by themselves, whatever a run does."
	if len(broken) > 0 {
		words += " What is marked they do not promise."
	}
	return slices.Concat([]block{paragraph(words)}, broken, kept)
}
