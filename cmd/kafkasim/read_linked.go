package main

import (
	"context"
	"errors"
	"path/filepath"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/linked"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// newScenarioText returns the text of the scenario file at path. If it has a repository key, the text includes what the
// repository states, and parsing it reports any problem with that.
func (s *session) newScenarioText(path string, source []byte) scenarioText {
	t := scenarioText{name: path, source: source, readFile: s.relativeFileReader(path), link: linked.Read(path, source)}
	if t.link == nil || len(t.link.Problems) > 0 {
		return t
	}

	// The scan writes nothing, so an interrupt can abandon it.
	d, notes, err := s.scanLinkedRepository(context.Background(), path, t.link)
	if err != nil {
		t.link.Reject(shortenInitError(err).Error())
		return t
	}
	t.source = t.link.Complete(d.Text, notes, d.Hazards, t.readFile)
	return t
}

// scanLinkedRepository returns the draft of a scenario's repository, and notes on what it leaves out.
func (s *session) scanLinkedRepository(
	ctx context.Context,
	scenarioPath string,
	link *linked.File,
) (*draft.Draft, []inventory.Note, error) {
	r := &link.Repository
	paths := lists.Map(r.Paths, func(path string) string {
		if filepath.IsAbs(path) {
			return path
		}
		return filepath.Join(filepath.Dir(scenarioPath), path)
	})
	flags := fromFilesFlags{
		environment: r.Environment, cluster: r.Cluster, profile: r.Profile, rate: r.Rate, linkedFrom: scenarioPath,
	}
	project, err := s.loadProject(ctx, paths, &flags, nil)
	if err != nil {
		return nil, nil, err
	}

	// Another environment must not take the place of one that cannot be read.
	chosen := project.PreferredTarget()
	for _, t := range []*audit.Target{project.Targets[0], chosen} {
		if err := project.checkHasScenario(t); err != nil {
			return nil, nil, err
		}
	}
	return project.generateDay(chosen, scenarioPath, true, link.ListProducers())
}

// generateDay returns the scenario of an environment for the file at target, and notes on what it leaves out.
func (p *loadedProject) generateDay(
	chosen *audit.Target,
	target string,
	isLinked bool,
	producers map[string]inventory.StatedProducer,
) (*draft.Draft, []inventory.Note, error) {
	d, err := p.GenerateDay(chosen, draft.Options{
		Reference: p.referenceFrom(target), HasStandInPerTopic: isLinked, StatedProducers: producers,
	})
	if err != nil {
		return nil, nil, err
	}
	if isLinked && len(d.Parts) > 0 {
		return nil, nil, usageError(errors.New("the files define too much for one scenario; " +
			"link a scenario to each of several smaller folders"))
	}

	notes := p.ListNotes(chosen, d)
	for i := range notes {
		notes[i].File = p.Paths.Of(notes[i].File)
	}
	for i := range d.Hazards {
		d.Hazards[i].File = p.Paths.Of(d.Hazards[i].File)
	}
	return d, notes, nil
}

// written returns the text to which the positions of problems refer.
func (t scenarioText) written() []byte {
	if t.link != nil {
		return t.link.Source
	}
	return t.source
}
