package draft

import (
	"bytes"
	"fmt"
	"maps"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// reject marks the lines that have problems, and reports whether the next attempt will differ.
func (b *builder) reject(problems []scenario.Problem) (changed bool) {
	for _, p := range problems {
		l := b.origins[p.Line]
		override := p.Workaround.Name + ": " + p.Workaround.Value
		switch {
		case l.id == manifestLineID && p.Workaround.Name != "" && !slices.Contains(b.brokerOverrides, override):
			b.brokerOverrides = append(b.brokerOverrides, override)
			changed = true
			l.source = b.Cluster.Location
			b.explainRejection(l, &p)
		case l.id != "" && !b.rejected[l.id]:
			b.rejected[l.id] = true
			changed = true
			if l.id != manifestLineID {
				b.explainRejection(l, &p)
			}
		}
	}
	return changed
}

// explainRejection notes why a line is left out. It is a certain hazard if the parser's message applies to a stated
// value, and an uncertain one if that value cannot be read or simulated.
func (b *builder) explainRejection(l origin, p *scenario.Problem) {
	if p.Workaround.Name != "" { // The message has advice for a scenario.
		l.rejection = p.Workaround.Name + " is not modelled, so it is turned off"
	}
	isInvalid := l.rejection == ""
	text := l.rejection
	if isInvalid {
		text = "invalid and left out: " + b.messageOf(p)
	}
	b.note(l.source, false, "%s", text)

	line := bytes.Split(b.Text, []byte("\n"))[p.Line-1]
	isStated := l.source.Line > 0 && !bytes.Contains(line, []byte(scenario.GuessComment))
	if isInvalid || isStated {
		hazard := inventory.Hazard{Location: l.source, Text: text, IsCertain: isInvalid && isStated}
		b.lastingHazards = append(b.lastingHazards, hazard)
	}
}

// An entry is the cluster, a topic or a client in the text of the scenario. It ends where the next one starts.
type entry struct {
	firstLine      int
	recordSizeLine int // of a producer
	// removeSettings reduces the entry to a form that is always valid, and returns its location. It is nil for
	// the lines after the last client.
	removeSettings func() configfile.Location
}

// startEntry starts an entry with the next line.
func (b *builder) startEntry(removeSettings func() configfile.Location) {
	b.entries = append(b.entries, entry{firstLine: b.out.Len() + 1, removeSettings: removeSettings})
}

// entryAt returns the index of the entry that contains a line. It is negative if there is none.
func (b *builder) entryAt(line int) int {
	return slices.IndexFunc(b.entries, func(e entry) bool { return e.firstLine > line }) - 1
}

// findCause returns the first problem that leaving out one Kafka setting of its entry solves, at that setting's line.
func (b *builder) findCause(problems []scenario.Problem) []scenario.Problem {
	for _, p := range problems {
		for _, line := range slices.Backward(slices.Sorted(maps.Keys(b.origins))) {
			if b.origins[line].rejection != "" || b.entryAt(line) != b.entryAt(p.Line) {
				continue
			}
			_, left := b.parse(bytes.Join(slices.Delete(bytes.SplitAfter(b.Text, []byte("\n")), line-1, line), nil))
			if len(left) < len(problems) {
				p.Line = line
				return []scenario.Problem{p}
			}
		}
	}
	return nil
}

// findOversizedGuesses returns a problem at each record size that the brokers reject. The parser only warns about it.
func (b *builder) findOversizedGuesses(spec *scenario.Spec) (problems []scenario.Problem) {
	for _, p := range spec.Warnings {
		if i := b.entryAt(p.Line); p.Kind == diag.RecordTooLarge && i >= 0 {
			problems = append(problems, scenario.Problem{Line: b.entries[i].recordSizeLine})
		}
	}
	return problems
}

// simplify handles the problems that leaving out single lines does not solve. It removes the settings of each
// topic, client or cluster that has one, and reports whether the next attempt will differ.
func (b *builder) simplify(problems []scenario.Problem) (changed bool) {
	for _, p := range problems {
		i := b.entryAt(p.Line)
		id := fmt.Sprint("entry ", i)
		if i < 0 || b.rejected[id] {
			continue
		}
		b.rejected[id] = true
		changed = true
		b.noteUnread(b.entries[i].removeSettings(), "these settings cannot be simulated: "+b.messageOf(&p))
	}
	return changed
}

func (b *builder) removeClusterSettings() configfile.Location {
	c := b.Cluster
	b.Cluster = &inventory.Cluster{
		Name: c.Name, DeployedName: c.DeployedName, Format: c.Format, Location: c.Location, Files: c.Files,
		Brokers: c.Brokers, EphemeralStorage: c.EphemeralStorage, Ineffective: c.Ineffective,
		MissingVolume: c.MissingVolume, Hazards: c.Hazards,
	}
	for _, name := range []string{DefaultReplicationSetting, "min.insync.replicas"} {
		b.Cluster.Settings = append(b.Cluster.Settings, inventory.Property{
			Name: name, Value: "${}", Location: c.Location,
		})
	}
	return c.Location
}

func (t *topic) removeSettings() configfile.Location {
	t.Partitions = inventory.Property{}
	t.Settings = []inventory.Property{{Name: "min.insync.replicas", Location: t.Location}}
	return t.Location
}

// removeSettings keeps acks, and the library that supplies its default, because they decide whether records are lost.
func (c *client) removeSettings() configfile.Location {
	acks := slices.DeleteFunc(slices.Clone(c.Settings), func(s importer.ClientSetting) bool { return s.Name != "acks" })
	c.ApplicationClient = importer.ApplicationClient{
		Location: c.Location, Library: c.Library, Framework: c.Framework, Settings: acks,
	}
	return c.Location
}
