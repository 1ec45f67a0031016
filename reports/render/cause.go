package render

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// A moment is one thing that happened, with its time as people read it.
type moment struct{ when, words string }

// A rack is the machines that stand together, with what happened to them.
type rack struct {
	name     string // "" where the scenario has no racks
	machines []result.Machine
}

// causeSection is a picture of the cluster with what broke, and how the worst loss or stall came
// about, step by step.
func causeSection(p *page) section {
	return section{"cause", "Root cause", causeBlocks(p.set)}
}

func causeBlocks(set *result.Set) []block {
	c := set.Cause
	if c == nil {
		return nil
	}
	where := fmt.Sprintf("In run %s of %s", result.Number(float64(c.Run)), result.Number(float64(set.Replications)))
	if set.Plane == "years" { // whose runs are drawn from incidents, of which this is one
		where = c.Where
	} else if c.Where != "" {
		where += ", " + c.Where
	}
	blocks := []block{
		paragraph(where + ": " + c.Title),
		{racks: racksOf(c.Machines)},
	}
	var moments []moment
	for _, m := range c.Steps {
		moments = append(moments, moment{clock(m.At), m.Words})
	}
	blocks = append(blocks, block{moments: moments})
	var rules, cures []block
	for _, r := range c.Rules {
		rules = append(rules, paragraph(r.Words+" ("+r.Source+")"))
	}
	for _, cure := range curesOf(set) {
		words := cure.Setting
		if cure.Gain != "" {
			words += " (" + cure.Gain + ")"
		}
		if remaining := remainingInWords(set, &cure); remaining != "" {
			words += ". Still lost: " + remaining
		}
		words += ". Trade-off: " + cure.Price + "."
		if len(cure.Set) > 0 {
			words += " Try: " + strings.Join(cure.Flags(), " ")
		}
		cures = append(cures, paragraph(words))
	}
	folded := []section{{title: "The rules of Kafka that made it so", blocks: rules}}
	if len(cures) > 0 {
		folded = append(folded, section{title: "What would have prevented or shortened it, and its trade-offs", blocks: cures})
	}
	return append(blocks, block{folded: folded})
}

// clock is an instant of a run, to the millisecond.
func clock(at time.Duration) string { return fmt.Sprintf("%.3f s", at.Seconds()) }

// racksOf puts machines that share a rack together, in the order in which they come.
func racksOf(machines []result.Machine) []rack {
	var all []rack
	at := map[string]int{}
	for _, m := range machines {
		i, known := at[m.Rack]
		if !known {
			i = len(all)
			at[m.Rack] = i
			all = append(all, rack{name: m.Rack})
		}
		all[i].machines = append(all[i].machines, m)
	}
	return all
}

func (r *rack) title() string {
	if r.name == "" {
		return "no rack"
	}
	return "rack " + r.name
}

func racksHTML(h *htmlWriter, racks []rack) {
	h.f("<div class=\"racks\">\n")
	for i := range racks {
		h.f("<div class=\"rack\"><b>%s</b>\n<ul>\n", racks[i].title())
		for _, m := range racks[i].machines {
			if m.What == "" {
				h.f("<li>%s</li>\n", m.Name)
				continue
			}
			h.f("<li class=\"bad\">%s <span>%s</span></li>\n", m.Name, m.What)
		}
		h.f("</ul></div>\n")
	}
	h.f("</div>\n")
}

func racksMarkdown(b *strings.Builder, racks []rack) {
	b.WriteByte('\n')
	for i := range racks {
		var machines []string
		for _, m := range racks[i].machines {
			words := plain(m.Name)
			if m.What != "" {
				words = "**" + words + "** (" + plain(m.What) + ")"
			}
			machines = append(machines, words)
		}
		b.WriteString("- " + plain(racks[i].title()) + ": " + strings.Join(machines, ", ") + "\n")
	}
}

func momentsHTML(h *htmlWriter, moments []moment) {
	h.f("<dl class=\"moments\">\n")
	for _, m := range moments {
		h.f("<div><dt>%s</dt><dd>%s</dd></div>\n", m.when, m.words)
	}
	h.f("</dl>\n")
}

func momentsMarkdown(b *strings.Builder, moments []moment) {
	b.WriteString("\n| at | what happened |\n|---:|---|\n")
	for _, m := range moments {
		b.WriteString("| " + plain(m.when) + " | " + plain(m.words) + " |\n")
	}
}

func statementsHTML(h *htmlWriter, statements []statement) {
	h.f("<dl class=\"happened\">\n")
	for _, s := range statements {
		h.f("<div class=\"%s\"><dt>%s</dt><dd>%s</dd></div>\n", s.style.class(), s.lead, s.words)
	}
	h.f("</dl>\n")
}

func statementsMarkdown(b *strings.Builder, statements []statement) {
	b.WriteByte('\n')
	for _, s := range statements {
		b.WriteString("- **" + plain(s.lead) + "**: " + plain(s.words) + "\n")
	}
}
