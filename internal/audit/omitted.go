package audit

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

// This file lists the clients and brokers that the scenario of `kafkasim init` leaves out.

// DescribeOmittedClients returns a sentence for each client that only weak evidence keeps out of an environment.
func (p *Project) DescribeOmittedClients(chosen *Target) (texts []string) {
	for _, t := range p.Targets {
		if t.Err != nil {
			continue
		}
		for _, at := range t.Draft.ClientLocations { // order: the result is sorted
			if doubt := t.Doubt(at.File); doubt != "" && !chosen.Uses(at.File) {
				texts = append(texts, fmt.Sprintf(
					"The client in %s is left out, only because %s. To include it, use --environment %s.",
					p.Paths.Of(at.File), doubt, t.Name))
			}
		}
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

// ListNotes returns the notes on d, the scenario of the chosen environment, apart from the commits that the user has
// accepted.
func (p *Project) ListNotes(chosen *Target, d *draft.Draft) []inventory.Note {
	notes := p.newAcceptor().withoutAccepted(slices.Concat(d.Notes, p.noteOmissions(chosen, d)), chosen)
	for i := range notes {
		if notes[i].IsAboutCommits {
			notes[i].Advice = commitAdvice
		}
	}
	return notes
}

// noteOmissions returns a note for each workload or script that seems to run a client or a broker, but has no part in
// d, the scenario of the chosen environment. It also lists the clients of tests and laptops. Those of other deployments
// are usually variants of the chosen one's, and are not listed.
func (p *Project) noteOmissions(chosen *Target, d *draft.Draft) (notes []inventory.Note) {
	hasClient := map[string]bool{}
	for _, at := range d.ClientLocations { // order: the result is a set
		hasClient[at.File] = true
	}
	isSimulated := func(s inventory.Sign) bool {
		if s.Workload == "" {
			return hasClient[s.File]
		}
		return slices.Contains(d.Workloads, s.Workload)
	}

	for _, s := range chosen.Inventory.Signs {
		if !isSimulated(s) {
			notes = inventory.AppendNote(notes, noteSign(s))
		}
	}
	for _, e := range p.environments {
		if e.SharesClientsWith(chosen.Environment) {
			continue
		}
		text := "this client is left out, because it belongs to the environment " + e.Name
		for _, at := range p.listClientsOfDevelopment(e) {
			isListed := slices.ContainsFunc(notes, func(n inventory.Note) bool { return n.File == at.File })
			if !chosen.Uses(at.File) && !hasClient[at.File] && !isListed {
				notes = append(notes, inventory.Note{Location: at, Text: text})
			}
		}
	}
	return notes
}

func noteSign(s inventory.Sign) inventory.Note {
	subject := cmp.Or(s.Workload, "this line")
	text := subject + " seems to run a Kafka client, but no producer or group was linked to it; " +
		"add one if the scenario lacks it"
	if s.IsBroker {
		text = subject + " exposes port 9092, but is not read as a broker, because its image and variables " +
			"are not recognized; check the scenario's cluster"
	}
	return inventory.Note{Location: s.Location, Text: text, NeedsAction: s.IsBroker}
}

// listClientsOfDevelopment returns the sorted places at which an environment for development has clients, or signs of
// them. It omits the clients that DescribeOmittedClients reports.
func (p *Project) listClientsOfDevelopment(e *environment.Environment) (all []configfile.Location) {
	if e.Kind != environment.Development {
		return nil
	}
	for _, s := range e.Inventory.Signs {
		if !s.IsBroker {
			all = append(all, s.Location)
		}
	}
	for _, t := range p.Targets {
		if t.Environment != e || t.Err != nil {
			continue
		}
		for _, at := range t.Draft.ClientLocations { // order: the result is sorted
			if at.File != "" && e.Doubt(at.File) == "" {
				all = append(all, at)
			}
		}
	}
	slices.SortFunc(all, func(a, b configfile.Location) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line))
	})
	return all
}
