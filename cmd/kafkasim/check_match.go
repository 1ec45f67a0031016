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
	fileUnchecked     fileState = iota // the file exists, but the arguments do not include it
	fileNotFound                       // the file and its folder are missing; the baseline may be from another directory
	filePossiblyMoved                  // the file is missing, but the scenario may be in an unchecked file
	fileDeleted                        // the file is missing, and all scenarios in its folder are checked
)

// removedScenarios lists the baseline's scenarios that no longer exist under their stored name.
type removedScenarios struct {
	obsolete     []string              // names to drop when the baseline is updated
	deleted      []string              // names of deleted scenarios that have no successor
	notFound     []string              // names with no successor; possibly in another directory
	deletedCases []gate.ScenarioReport // cases for deleted scenarios that had objectives
}

func (r *removedScenarios) addTo(report *gate.Report) {
	report.Scenarios = append(report.Scenarios, r.deletedCases...)
	if len(r.deleted) > 0 {
		report.Notes = append(report.Notes, "in the baseline, and deleted or renamed since, so that nothing is compared with it: "+strings.Join(r.deleted, ", "))
	}
	if len(r.notFound) > 0 {
		report.Notes = append(report.Notes, "in the baseline, but not checked because the file was not found: "+strings.Join(r.notFound, ", "))
	}
}

// matchBaseline pairs each candidate with its version in the baseline, and returns the baseline's
// scenarios that have been removed or renamed. The args are the command's positional arguments.
func (s *session) matchBaseline(baseline *gate.Baseline, o *checkOptions, args []string, candidates []checkedScenario) (*removedScenarios, error) {
	r := &removedScenarios{}
	if baseline == nil {
		return r, nil
	}
	current := make([]gate.CurrentScenario, len(candidates))
	for i := range candidates {
		current[i] = gate.CurrentScenario{Source: filepath.ToSlash(candidates[i].text.name), Spec: candidates[i].spec}
	}
	var stored []gate.StoredScenario
	states := map[string]fileState{} // for entries whose name matches no checked scenario
	for i := range baseline.Scenarios {
		e := &baseline.Scenarios[i]
		nameMatches := slices.ContainsFunc(current, func(c gate.CurrentScenario) bool { return c.Spec.Name == e.Name })
		if !nameMatches {
			if states[e.Name] = s.baselineFileState(e, o.baselinePath, args, current); states[e.Name] == fileUnchecked {
				continue
			}
		}
		spec, err := baselineEntrySpec(e)
		switch {
		case err == nil:
			stored = append(stored, gate.StoredScenario{Entry: e, Spec: spec})
		case nameMatches && !o.updateBaseline: // an update replaces the entry
			return nil, usageError(fmt.Errorf("%s: %s: %w", o.baselinePath, e.Name, err))
		}
	}
	changes, deleted := gate.Match(stored, current)
	hasSuccessor := assignChanges(candidates, changes)
	for i := range baseline.Scenarios {
		name := baseline.Scenarios[i].Name
		r.add(name, states[name], hasSuccessor[name])
	}
	for _, removed := range deleted {
		if c, fails := gate.ReportDeleted(removed); fails && states[removed.Entry.Name] == fileDeleted {
			r.deletedCases = append(r.deletedCases, c)
		}
	}
	return r, nil
}

// assignChanges stores each change in its candidate, and returns the names of the baseline's scenarios
// that have a successor.
func assignChanges(candidates []checkedScenario, changes []*gate.Change) map[string]bool {
	hasSuccessor := map[string]bool{}
	for i, c := range changes {
		if c != nil {
			candidates[i].change, candidates[i].baselineSpec = c, c.Spec
			for _, name := range c.OriginScenarios {
				hasSuccessor[name] = true
			}
		}
	}
	return hasSuccessor
}

func (r *removedScenarios) add(name string, state fileState, hasSuccessor bool) {
	switch {
	case state == fileUnchecked:
	case hasSuccessor:
		r.obsolete = append(r.obsolete, name)
	case state == fileNotFound:
		r.notFound = append(r.notFound, name)
	default:
		r.obsolete, r.deleted = append(r.obsolete, name), append(r.deleted, name)
	}
}

// baselineFileState determines what happened to the file of a baseline entry. The baseline may have
// been written from another directory, so it also looks next to the baseline and relative to each
// of the baseline's parent directories.
func (s *session) baselineFileState(e *gate.Entry, baseline string, args []string, current []gate.CurrentScenario) fileState {
	source := filepath.FromSlash(e.Source)
	paths := []string{source}
	for dir := absolutePath(filepath.Dir(baseline)); !filepath.IsAbs(source); dir = filepath.Dir(dir) {
		if paths = append(paths, filepath.Join(dir, source)); dir == filepath.Dir(dir) {
			break
		}
	}
	_, embedded := scenarios.ByName(e.Source)
	found := slices.IndexFunc(paths, pathExists)
	sibling := filepath.Join(filepath.Dir(baseline), filepath.Base(source))
	switch {
	case found >= 0 && isChecked(paths[found], args):
		return fileDeleted // the file now holds another scenario, or none
	case found >= 0 || embedded:
		return fileUnchecked
	case pathExists(sibling) && !isChecked(sibling, args):
		return fileUnchecked
	case slices.ContainsFunc(paths, func(path string) bool { return isChecked(path, args) }):
		return fileDeleted
	case !pathExists(filepath.Dir(source)):
		return fileNotFound
	case s.isFolderChecked(filepath.Dir(source), current):
		return fileDeleted
	}
	return filePossiblyMoved
}

// isChecked reports whether a path is one of the arguments or lies in a folder that is one.
func isChecked(path string, args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		rel, err := filepath.Rel(absolutePath(arg), absolutePath(path))
		dir := filepath.ToSlash(filepath.Dir(rel))
		hidden := dir != "." && strings.Contains("/"+dir, "/.") // findScenarios skips hidden folders
		return err == nil && filepath.IsLocal(rel) && !hidden
	})
}

// isFolderChecked reports whether a folder has scenarios and all of them are checked, as with a shell pattern.
func (s *session) isFolderChecked(dir string, current []gate.CurrentScenario) bool {
	files, _, err := s.findScenarios([]string{dir}, "")
	return err == nil && !slices.ContainsFunc(files, func(file string) bool {
		return !slices.ContainsFunc(current, func(c gate.CurrentScenario) bool { return absolutePath(c.Source) == absolutePath(file) })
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
