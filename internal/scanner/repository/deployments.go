package repository

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"sync"

	"github.com/kafkasim/kafkasim/internal/scanner/release"
	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file is the first stage of Resolve. It replaces the inputs of Kustomize and Helm with their output.

// maxRounds limits how often the output of a chart is searched for further releases, as in an app of apps.
const maxRounds = 3

const maxArchiveBytes = 16 << 20

// A deploymentCache holds what the stage keeps between calls of Resolve.
type deploymentCache struct {
	mutex          sync.Mutex
	onDisk         *release.FileSet
	kustomizations map[inputText]parsedKustomization
	renderer       render.Renderer
}

type inputText struct{ path, text string }

// A resolution is one pass of the stage.
type resolution struct {
	*deploymentCache
	*release.FileSet
	readFile ReadFile
	files    []inventory.File // on disk
}

// A result is the output of some deployments.
type result struct {
	files    []inventory.File
	consumed []string // the files on disk that importers must not read
	notes    []inventory.Note
}

func (c *deploymentCache) stopRenderer() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.renderer.Close()
}

// resolveDeployments returns the files without the inputs of deployment tools, and with their output.
func (r *Repository) resolveDeployments(
	ctx context.Context,
	files []inventory.File,
	edits map[string]string,
) ([]inventory.File, []inventory.Note, error) {
	c := &r.deployments
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.onDisk == nil {
		c.onDisk = release.NewFileSet(r.names, r.load)
		c.kustomizations = map[inputText]parsedKustomization{}
		context.AfterFunc(ctx, c.stopRenderer) // Until then, later calls reuse the processes.
	}
	texts := map[string]string{}
	for name, text := range edits { // order: only a map is filled
		texts[name] = textfile.Decode([]byte(text))
	}
	s := &resolution{c, c.onDisk.WithEdits(texts), r.read, files}
	var builds, releases result
	var nested []inventory.File // the output of charts that defines further deployments
	for round := range maxRounds {
		var err error
		if builds, err = s.buildKustomizations(ctx, nested); err != nil {
			return nil, nil, err
		}
		if releases, err = s.renderReleases(ctx, slices.Concat(builds.applyTo(files), nested), round == 0); err != nil {
			return nil, nil, err
		}
		before := nested
		nested = slices.DeleteFunc(slices.Clone(releases.files), func(f inventory.File) bool {
			return !definesDeployments(f)
		})
		if slices.EqualFunc(before, nested, func(a, b inventory.File) bool { return a.Text == b.Text }) {
			break
		}
		for _, f := range nested {
			if round == maxRounds-1 &&
				!slices.ContainsFunc(before, func(other inventory.File) bool { return other.Text == f.Text }) {
				releases.note(f.Rendering.Origin(0), clue.ConcernsKafka(f.Text),
					"not rendered: the releases in its output are nested too deeply")
			}
		}
	}
	if len(edits) > 0 && c.renderer.IsOutOfTime() { // A finding that is missing from the result would seem to be fixed.
		return nil, nil, errors.New("the time for rendering is used up")
	}
	return withTemplateVariants(releases.applyTo(builds.applyTo(files))),
		condense(slices.Concat(builds.notes, releases.notes)), nil
}

// withTemplateVariants replaces each OpenShift template that has parameter files with its variants.
func withTemplateVariants(files []inventory.File) []inventory.File {
	variants, consumed := inventory.TemplateVariants(files)
	r := result{consumed: consumed}
	for _, f := range variants {
		r.add(f, files)
	}
	return r.applyTo(files)
}

// applyTo returns files without the consumed ones, and with the rendered ones.
func (r *result) applyTo(files []inventory.File) []inventory.File {
	isConsumed := make(map[string]bool, len(r.consumed))
	for _, name := range r.consumed {
		isConsumed[name] = true
	}
	return append(slices.DeleteFunc(slices.Clone(files), func(f inventory.File) bool { return isConsumed[f.Path] }),
		r.files...)
}

// add appends a rendered file, unless it is empty. It names the file, and gives lines without an origin the entry.
func (r *result) add(f inventory.File, onDisk []inventory.File) {
	if f.Text == "" && len(f.RemoteCharts) == 0 {
		return
	}
	entry := f.Rendering.Entry
	variant := 1
	for _, other := range r.files {
		if other.Rendering.Entry == entry {
			variant++
		}
	}
	f.Path = path.Join(path.Dir(entry), fmt.Sprintf("(%s %d of %s).yaml", f.Rendering.Tool, variant, path.Base(entry)))
	f.IsNamed = slices.ContainsFunc(onDisk, func(other inventory.File) bool {
		return other.IsNamed && other.Path == entry
	})
	f.Rendering.Origins = slices.Clone(f.Rendering.Origins)
	for i, at := range f.Rendering.Origins {
		f.Rendering.Origins[i].File = cmp.Or(at.File, entry)
	}
	r.files = append(r.files, f)
}

func (r *result) note(at configfile.Location, affectsDurability bool, text string) {
	r.notes = inventory.AppendNote(r.notes, inventory.Unread(at, affectsDurability, text))
}

// load returns the text of a file, or the bytes of an archive.
func (r *Repository) load(name string) (string, error) {
	if path.Ext(name) == ".tgz" {
		source, err := r.read(name, maxArchiveBytes)
		return string(source), err
	}
	source, err := r.read(name, configfile.MaxBytes)
	return textfile.Decode(source), err
}

// parse returns the YAML documents of a file, with positions on disk. The importers report syntax errors.
func (s *resolution) parse(f inventory.File) []*yamltree.Node {
	if f.Rendering == nil {
		documents, _ := s.Parse(f.Path, f.Text)
		return documents
	}
	documents := f.Documents()
	for _, n := range documents {
		n.UpdatePositions(func(p *yamltree.Position) {
			at := f.Rendering.Origin(p.Line)
			p.File = at.File
			p.Line = at.Line
		})
	}
	return documents
}

func mayDecideDurability(f render.File) bool { return clue.MayDecideDurability(f.Text) }

// pathsOnDisk returns the paths of the files that are not generated.
func pathsOnDisk(files []render.File) (paths []string) {
	for _, f := range files {
		if f.Origins == nil && f.Text != "" {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

func sortedSet(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
