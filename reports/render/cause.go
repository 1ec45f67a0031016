package render

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
)

// A timelineEvent is one event in the root cause timeline, with its formatted time.
type timelineEvent struct{ timestamp, text string }

// A diagramRack is one rack in the cluster diagram of a report. It holds the rack's machines and
// what injected faults did to each of them.
type diagramRack struct {
	name     string // rack name; empty if the scenario has no racks
	machines []result.Machine
}

// rootCauseSection returns the report section on the root cause. It has a diagram of the cluster
// that marks the failed machines, and a timeline of the events that led to the worst data loss or
// write stall.
func rootCauseSection(p *printer) section {
	return section{"cause", "Root cause", rootCauseBlocks(p.results)}
}

func rootCauseBlocks(set *result.Set) []contentBlock {
	c := set.Cause
	if c == nil {
		return nil
	}
	where := fmt.Sprintf("In run %s of %s", result.FormatNumber(float64(c.Run)), result.FormatNumber(float64(set.Replications)))
	if set.Plane == "years" { // For the yearly model, name the incident instead of a run number.
		where = c.Where
	} else if c.Where != "" {
		where += ", " + c.Where
	}
	blocks := []contentBlock{
		paragraphBlock(where + ": " + c.Title),
		{rackDiagram: groupMachinesByRack(c.Machines)},
	}
	var steps []timelineEvent
	for _, m := range c.Steps {
		steps = append(steps, timelineEvent{formatElapsedSeconds(m.At), m.Words})
	}
	blocks = append(blocks, contentBlock{timeline: steps})
	var rules, fixes []contentBlock
	for _, r := range c.Rules {
		rules = append(rules, paragraphBlock(r.Description+" ("+r.Source+")"))
	}
	for _, fix := range reportableFixes(set) {
		text := fix.Setting
		if fix.Improvement != "" {
			text += " (" + fix.Improvement + ")"
		}
		if remaining := describeRemainingLoss(set, &fix); remaining != "" {
			text += ". Still lost: " + remaining
		}
		text += ". Trade-off: " + fix.TradeOff + "."
		if len(fix.Overrides) > 0 {
			text += " Try: " + strings.Join(fix.OverrideFlags(), " ")
		}
		fixes = append(fixes, paragraphBlock(text))
	}
	collapsed := []section{{title: "The rules of Kafka that made it so", blocks: rules}}
	if len(fixes) > 0 {
		collapsed = append(collapsed, section{title: "What would have prevented or shortened it, and its trade-offs", blocks: fixes})
	}
	return append(blocks, contentBlock{collapsedSections: collapsed})
}

// formatElapsedSeconds formats a time since the start of a run, to the millisecond.
func formatElapsedSeconds(at time.Duration) string { return fmt.Sprintf("%.3f s", at.Seconds()) }

// groupMachinesByRack groups machines by rack, in order of first appearance.
func groupMachinesByRack(machines []result.Machine) []diagramRack {
	var racks []diagramRack
	indexByRack := map[string]int{}
	for _, m := range machines {
		i, found := indexByRack[m.Rack]
		if !found {
			i = len(racks)
			indexByRack[m.Rack] = i
			racks = append(racks, diagramRack{name: m.Rack})
		}
		racks[i].machines = append(racks[i].machines, m)
	}
	return racks
}

func (r *diagramRack) title() string {
	if r.name == "" {
		return "no rack"
	}
	return "rack " + r.name
}

func writeRacksHTML(h *htmlWriter, racks []diagramRack) {
	h.writef("<div class=\"racks\">\n")
	for i := range racks {
		h.writef("<div class=\"rack\"><b>%s</b>\n<ul>\n", racks[i].title())
		for _, m := range racks[i].machines {
			if m.Outcome == "" {
				h.writef("<li>%s</li>\n", m.Name)
				continue
			}
			h.writef("<li class=\"bad\">%s <span>%s</span></li>\n", m.Name, m.Outcome)
		}
		h.writef("</ul></div>\n")
	}
	h.writef("</div>\n")
}

func writeRacksMarkdown(b *strings.Builder, racks []diagramRack) {
	b.WriteByte('\n')
	for i := range racks {
		var machines []string
		for _, m := range racks[i].machines {
			text := escapeMarkdown(m.Name)
			if m.Outcome != "" {
				text = "**" + text + "** (" + escapeMarkdown(m.Outcome) + ")"
			}
			machines = append(machines, text)
		}
		b.WriteString("- " + escapeMarkdown(racks[i].title()) + ": " + strings.Join(machines, ", ") + "\n")
	}
}

func writeTimelineHTML(h *htmlWriter, steps []timelineEvent) {
	h.writef("<dl class=\"moments\">\n")
	for _, m := range steps {
		h.writef("<div><dt>%s</dt><dd>%s</dd></div>\n", m.timestamp, m.text)
	}
	h.writef("</dl>\n")
}

func writeTimelineMarkdown(b *strings.Builder, steps []timelineEvent) {
	b.WriteString("\n| at | what happened |\n|---:|---|\n")
	for _, m := range steps {
		b.WriteString("| " + escapeMarkdown(m.timestamp) + " | " + escapeMarkdown(m.text) + " |\n")
	}
}

func writeSummaryHTML(h *htmlWriter, lines []summaryLine) {
	h.writef("<dl class=\"happened\">\n")
	for _, s := range lines {
		h.writef("<div class=\"%s\"><dt>%s</dt><dd>%s</dd></div>\n", s.style.cssClass(), s.label, s.text)
	}
	h.writef("</dl>\n")
}

func writeSummaryMarkdown(b *strings.Builder, lines []summaryLine) {
	b.WriteByte('\n')
	for _, s := range lines {
		b.WriteString("- **" + escapeMarkdown(s.label) + "**: " + escapeMarkdown(s.text) + "\n")
	}
}
