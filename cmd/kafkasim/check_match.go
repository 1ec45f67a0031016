package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/scenarios"
)

// A fileState describes the file of a baseline entry whose name no checked scenario has.
type fileState uint8

const (
	fileUnchecked fileState = iota // it exists, but the arguments do not include it
	fileNotFound                   // its folder is missing too, so the baseline may be from another directory
	fileGone                       // it is gone, but the scenario may be in a file that is not checked
	fileDeleted                    // it is gone, and all scenarios in its folder are checked
)

// departures are the scenarios of the baseline that no longer exist under their name.
type departures struct {
	obsolete []string    // dropped when the baseline is updated
	deleted  []string    // without a successor
	notFound []string    // without a successor, but possibly in another directory
	cases    []gate.Case // the deleted ones that had objectives
}

func (d *departures) addTo(report *gate.Report) {
	report.Cases = append(report.Cases, d.cases...)
	if len(d.deleted) > 0 {
		report.Notes = append(report.Notes, "in the baseline, and deleted or renamed since, so that nothing is compared with it: "+strings.Join(d.deleted, ", "))
	}
	if len(d.notFound) > 0 {
		report.Notes = append(report.Notes, "in the baseline, but not checked because the file was not found: "+strings.Join(d.notFound, ", "))
	}
}

// matchBaseline sets the baseline's version of each candidate. Args are the command's arguments.
func (s *session) matchBaseline(baseline *gate.Baseline, o *checkOptions, args []string, candidates []candidate) (*departures, error) {
	d := &departures{}
	if baseline == nil {
		return d, nil
	}
	current := make([]gate.Current, len(candidates))
	for i := range candidates {
		current[i] = gate.Current{Source: filepath.ToSlash(candidates[i].text.name), Spec: candidates[i].spec}
	}
	var stored []gate.Stored
	states := map[string]fileState{} // of the entries that have lost their name
	for i := range baseline.Scenarios {
		e := &baseline.Scenarios[i]
		named := slices.ContainsFunc(current, func(c gate.Current) bool { return c.Spec.Name == e.Name })
		if !named {
			if states[e.Name] = s.stateOfFile(e, o.baseline, args, current); states[e.Name] == fileUnchecked {
				continue
			}
		}
		spec, err := specOf(e)
		switch {
		case err == nil:
			stored = append(stored, gate.Stored{Entry: e, Spec: spec})
		case named && !o.update: // an update replaces the entry
			return nil, usage(fmt.Errorf("%s: %s: %w", o.baseline, e.Name, err))
		}
	}
	changes, deleted := gate.Match(stored, current)
	succeeded := assignChanges(candidates, changes)
	for i := range baseline.Scenarios {
		name := baseline.Scenarios[i].Name
		d.add(name, states[name], succeeded[name])
	}
	for _, gone := range deleted {
		if c, fails := gate.Deleted(gone); fails && states[gone.Entry.Name] == fileDeleted {
			d.cases = append(d.cases, c)
		}
	}
	return d, nil
}

// assignChanges stores each change in its candidate, and returns the names of the baseline's scenarios
// that have a successor.
func assignChanges(candidates []candidate, changes []*gate.Change) map[string]bool {
	succeeded := map[string]bool{}
	for i, c := range changes {
		if c != nil {
			candidates[i].change, candidates[i].before = c, c.Spec
			for _, name := range c.Origins {
				succeeded[name] = true
			}
		}
	}
	return succeeded
}

func (d *departures) add(name string, state fileState, hasSuccessor bool) {
	switch {
	case state == fileUnchecked:
	case hasSuccessor:
		d.obsolete = append(d.obsolete, name)
	case state == fileNotFound:
		d.notFound = append(d.notFound, name)
	default:
		d.obsolete, d.deleted = append(d.obsolete, name), append(d.deleted, name)
	}
}

// stateOfFile looks for the file of a baseline entry. The baseline may have been written from another
// directory, so the file is also looked for next to the baseline and from each directory above it.
func (s *session) stateOfFile(e *gate.Entry, baseline string, args []string, current []gate.Current) fileState {
	source := filepath.FromSlash(e.Source)
	places := []string{source}
	for dir := absolutePath(filepath.Dir(baseline)); !filepath.IsAbs(source); dir = filepath.Dir(dir) {
		if places = append(places, filepath.Join(dir, source)); dir == filepath.Dir(dir) {
			break
		}
	}
	_, embedded := scenarios.ByName(e.Source)
	found := slices.IndexFunc(places, pathExists)
	beside := filepath.Join(filepath.Dir(baseline), filepath.Base(source))
	switch {
	case found >= 0 && isChecked(places[found], args):
		return fileDeleted // the file holds another scenario now, or none
	case found >= 0 || embedded:
		return fileUnchecked
	case pathExists(beside) && !isChecked(beside, args):
		return fileUnchecked
	case slices.ContainsFunc(places, func(path string) bool { return isChecked(path, args) }):
		return fileDeleted
	case !pathExists(filepath.Dir(source)):
		return fileNotFound
	case s.isFolderChecked(filepath.Dir(source), current):
		return fileDeleted
	}
	return fileGone
}

// isChecked reports whether a path is one of the arguments or lies in a folder that is one.
func isChecked(path string, args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		rel, err := filepath.Rel(absolutePath(arg), absolutePath(path))
		dir := filepath.ToSlash(filepath.Dir(rel))
		hidden := dir != "." && strings.Contains("/"+dir, "/.") // scenariosIn skips hidden folders
		return err == nil && filepath.IsLocal(rel) && !hidden
	})
}

// isFolderChecked reports whether a folder has scenarios and all of them are checked, as with a shell pattern.
func (s *session) isFolderChecked(dir string, current []gate.Current) bool {
	files, _, err := s.scenariosIn([]string{dir}, "")
	return err == nil && !slices.ContainsFunc(files, func(file string) bool {
		return !slices.ContainsFunc(current, func(c gate.Current) bool { return absolutePath(c.Source) == absolutePath(file) })
	})
}

func pathExists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

func absolutePath(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}
