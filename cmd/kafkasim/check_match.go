package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/check"
	"github.com/kafkasim/kafkasim/internal/check/gate"
	"github.com/kafkasim/kafkasim/scenarios"
)

// matchBaseline pairs each scenario with its version in the baseline file. The args are the command's
// positional arguments.
func (s *session) matchBaseline(
	baseline *gate.Baseline,
	o *checkOptions,
	args []string,
	candidates []check.Scenario,
) (*check.Removed, error) {
	matcher := check.Matcher{
		UpdatesBaseline: o.updateBaseline,
		ParseEntry:      baselineEntrySpec,
		FindFile: func(e *gate.BaselineEntry, current []gate.CurrentScenario) check.FileState {
			return s.baselineFileState(e, o.baselinePath, args, current)
		},
	}
	removed, err := matcher.Match(baseline, candidates)
	if err != nil {
		return nil, usageErrorf("%s: %w", o.baselinePath, err)
	}
	return removed, nil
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
) check.FileState {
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
		return check.FileDeleted // The file exists and is being checked, so the scenario must have been removed from it.
	case found >= 0 || embedded:
		return check.FileNotInArguments
	case pathExists(sibling) && !isCoveredByArguments(sibling, args):
		return check.FileNotInArguments
	case slices.ContainsFunc(paths, func(path string) bool { return isCoveredByArguments(path, args) }):
		return check.FileDeleted
	case !pathExists(filepath.Dir(source)):
		return check.FileNotFound
	case s.areAllScenariosInFolderChecked(filepath.Dir(source), current):
		return check.FileDeleted
	}
	return check.FilePossiblyMoved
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
