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
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// A scenarioFileState describes whether the source file of a scenario in the baseline still exists,
// was moved or was deleted. `kafkasim check` needs it for baseline entries whose name matches none
// of the scenarios being checked.
type scenarioFileState uint8

const (
	fileNotInArguments scenarioFileState = iota // the scenario file exists, but is not among the command's arguments
	// the file and its folder are missing; the baseline may have been written in another directory
	fileNotFound
	// the file is missing, but the scenario may have moved to a file outside the arguments
	filePossiblyMoved
	// the scenario was deleted: it is in none of the checked files, which cover its old location
	fileDeleted
)

// removedScenarios lists the baseline's scenarios that no longer exist under their stored name.
type removedScenarios struct {
	namesToDropFromBaseline []string              // scenarios to remove when the baseline file is updated
	deletedNames            []string              // scenarios that were deleted rather than renamed
	notFoundNames           []string              // scenarios whose file was not found; it may be in another directory
	deletedScenarioReports  []gate.ScenarioReport // reports for deleted scenarios that had objectives
}

func (r *removedScenarios) addToReport(report *gate.Report) {
	report.Scenarios = append(report.Scenarios, r.deletedScenarioReports...)
	if len(r.deletedNames) > 0 {
		report.Notes = append(report.Notes, "In the baseline, but not compared because they were deleted or renamed: "+
			strings.Join(r.deletedNames, ", "))
	}
	if len(r.notFoundNames) > 0 {
		report.Notes = append(report.Notes,
			"In the baseline, but not checked because the file was not found: "+strings.Join(r.notFoundNames, ", "))
	}
}

// matchBaseline pairs each scenario being checked with its earlier version in the baseline file. It
// returns the baseline's scenarios that have been removed or renamed. The args are the command's
// positional arguments.
func (s *session) matchBaseline(
	baseline *gate.Baseline,
	o *checkOptions,
	args []string,
	candidates []checkedScenario,
) (*removedScenarios, error) {
	r := &removedScenarios{}
	if baseline == nil {
		return r, nil
	}
	current := make([]gate.CurrentScenario, len(candidates))
	for i := range candidates {
		current[i] = gate.CurrentScenario{FilePath: filepath.ToSlash(candidates[i].text.name), Spec: candidates[i].spec}
	}
	var stored []gate.StoredScenario
	// file state of each baseline entry that matches no checked scenario, keyed by scenario name
	states := map[string]scenarioFileState{}
	for i := range baseline.Scenarios {
		e := &baseline.Scenarios[i]
		nameMatches := slices.ContainsFunc(current, func(c gate.CurrentScenario) bool { return c.Spec.Name == e.Name })
		if !nameMatches {
			states[e.Name] = s.baselineFileState(e, o.baselinePath, args, current)
			if states[e.Name] == fileNotInArguments {
				continue
			}
		}
		spec, err := baselineEntrySpec(e)
		switch {
		case err == nil:
			stored = append(stored, withDetectedClients(gate.StoredScenario{Entry: e, Spec: spec}, candidates))
		case nameMatches && !o.updateBaseline:
			// An unreadable baseline entry is an error, unless --update-baseline is about to replace it.
			return nil, usageError(fmt.Errorf("%s: %s: %w", o.baselinePath, e.Name, err))
		}
	}
	changes, deleted := gate.MatchWithBaseline(stored, current)
	hasSuccessor := attachBaselineChanges(candidates, changes)
	for i := range baseline.Scenarios {
		name := baseline.Scenarios[i].Name
		r.addScenario(name, states[name], hasSuccessor[name])
	}
	for _, removed := range deleted {
		if c, fails := gate.ReportDeleted(removed); fails && states[removed.Entry.Name] == fileDeleted {
			r.deletedScenarioReports = append(r.deletedScenarioReports, c)
		}
	}
	return r, nil
}

// withDetectedClients updates a scenario that was stored before dependency files selected client libraries.
func withDetectedClients(stored gate.StoredScenario, candidates []checkedScenario) gate.StoredScenario {
	i := slices.IndexFunc(candidates, func(c checkedScenario) bool { return c.spec.Name == stored.Entry.Name })
	if i < 0 || stored.Entry.HasDetectedClients || len(stored.Entry.Files) == 0 {
		return stored
	}
	text := candidates[i].text
	text.readFile = parse.WithoutDependencyFiles(text.readFile)
	undetected, _ := text.parseWithAllRuns()
	if undetected == nil {
		return stored
	}
	e := stored.EntryWithDetectedClients(candidates[i].spec, undetected)
	if spec, err := baselineEntrySpec(e); err == nil {
		return gate.StoredScenario{Entry: e, Spec: spec}
	}
	return stored
}

// attachBaselineChanges stores changes[i], the difference from the baseline, in candidates[i]. It
// returns the names of the baseline scenarios that some current scenario was matched with.
func attachBaselineChanges(candidates []checkedScenario, changes []*gate.ScenarioChange) map[string]bool {
	hasSuccessor := map[string]bool{}
	for i, c := range changes {
		if c != nil {
			candidates[i].changeFromBaseline = c
			candidates[i].baselineSpec = c.Spec
			for _, name := range c.MatchedBaselineNames {
				hasSuccessor[name] = true
			}
		}
	}
	return hasSuccessor
}

func (r *removedScenarios) addScenario(name string, state scenarioFileState, hasSuccessor bool) {
	switch {
	case state == fileNotInArguments:
	case hasSuccessor:
		r.namesToDropFromBaseline = append(r.namesToDropFromBaseline, name)
	case state == fileNotFound:
		r.notFoundNames = append(r.notFoundNames, name)
	default:
		r.namesToDropFromBaseline = append(r.namesToDropFromBaseline, name)
		r.deletedNames = append(r.deletedNames, name)
	}
}

// baselineFileState determines whether the scenario file of a baseline entry still exists, was
// moved or was deleted. The baseline may have been written from another working directory, so the
// scenario file is also looked up in the baseline's directory and relative to each parent
// directory.
func (s *session) baselineFileState(
	e *gate.BaselineEntry,
	baseline string,
	args []string,
	current []gate.CurrentScenario,
) scenarioFileState {
	source := filepath.FromSlash(e.ScenarioPath)
	paths := []string{source}
	for dir := absolutePath(filepath.Dir(baseline)); !filepath.IsAbs(source); dir = filepath.Dir(dir) {
		paths = append(paths, filepath.Join(dir, source))
		if dir == filepath.Dir(dir) {
			break
		}
	}
	_, embedded := scenarios.ByName(e.ScenarioPath)
	found := slices.IndexFunc(paths, pathExists)
	sibling := filepath.Join(filepath.Dir(baseline), filepath.Base(source))
	switch {
	case found >= 0 && isCoveredByArguments(paths[found], args):
		return fileDeleted // The file exists and is being checked, so the scenario must have been removed from it.
	case found >= 0 || embedded:
		return fileNotInArguments
	case pathExists(sibling) && !isCoveredByArguments(sibling, args):
		return fileNotInArguments
	case slices.ContainsFunc(paths, func(path string) bool { return isCoveredByArguments(path, args) }):
		return fileDeleted
	case !pathExists(filepath.Dir(source)):
		return fileNotFound
	case s.areAllScenariosInFolderChecked(filepath.Dir(source), current):
		return fileDeleted
	}
	return filePossiblyMoved
}

// isCoveredByArguments reports whether path is one of the command's arguments, or is inside a
// directory that is an argument.
func isCoveredByArguments(path string, args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		rel, err := filepath.Rel(absolutePath(arg), absolutePath(path))
		dir := filepath.ToSlash(filepath.Dir(rel))
		// Hidden folders do not count as covered, because findScenarios skips them.
		hidden := dir != "." && strings.Contains("/"+dir, "/.")
		return err == nil && filepath.IsLocal(rel) && !hidden
	})
}

// areAllScenariosInFolderChecked reports whether dir contains scenario files and every one of them
// is being checked. This is the case when a shell pattern such as dir/*.yaml supplied the
// arguments.
func (s *session) areAllScenariosInFolderChecked(dir string, current []gate.CurrentScenario) bool {
	files, _, err := s.findScenarios([]string{dir}, "")
	return err == nil && !slices.ContainsFunc(files, func(file string) bool {
		return !slices.ContainsFunc(current, func(c gate.CurrentScenario) bool {
			return absolutePath(c.FilePath) == absolutePath(file)
		})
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
