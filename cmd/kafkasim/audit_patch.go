package main

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/sim/format"
)

// writePatch writes the fixes as a diff, and prints how to apply it.
func (s *session) writePatch(ctx context.Context, project *loadedProject, r *audit.Report, path string) error {
	edited, err := project.Patch(ctx, r)
	if err != nil {
		return err
	}
	edited = edited.Renamed(project.tree.Path)
	r = r.WithPaths()

	command := "git apply "
	name := path
	if folder := patchFolder(project.tree.Given); folder != "" {
		inFolder := func(path string) string { return pathRelativeToScenario(filepath.Join(folder, "patch"), path) }
		edited, command, name = edited.Renamed(inFolder), "git -C "+result.ShellQuote(folder)+" apply ", inFolder(name)
	}
	diff, needsUnidiffZero := edited.Diff()
	if err := s.writeBytes(path, diff); err != nil {
		return err
	}
	if needsUnidiffZero {
		command += "--unidiff-zero "
	}
	if len(diff) == 0 {
		s.logWrapped("", path+" is empty.")
	} else {
		s.logf("Wrote %s. To apply it, run:\n  %s%s", path, command, result.ShellQuote(name))
	}
	for _, text := range r.PatchAdvice {
		s.logWrapped("", text)
	}
	s.logUnpatched(r)
	return nil
}

// patchFolder returns the folder in which a patch for the given paths applies, or "" for the working directory.
// git rejects a path that is absolute or leads out of its folder.
func patchFolder(paths []string) string {
	if !slices.ContainsFunc(paths, func(name string) bool { return !filepath.IsLocal(name) }) {
		return ""
	}
	folder := absolutePath(paths[0])
	if info, err := os.Stat(folder); err != nil || !info.IsDir() {
		folder = filepath.Dir(folder)
	}
	for _, name := range paths {
		for folder != filepath.Dir(folder) &&
			!filepath.IsLocal(pathRelativeToScenario(filepath.Join(folder, "patch"), name)) {
			folder = filepath.Dir(folder)
		}
	}
	return folder
}

// logUnpatched lists the findings that the patch does not fix. Each critical one has its line and reason. The warnings
// are only counted.
func (s *session) logUnpatched(r *audit.Report) {
	warnings := 0
	for _, g := range r.Groups() {
		omitted := slices.DeleteFunc(slices.Clone(g.Findings), func(f *audit.Finding) bool {
			return f.Omission == "" || f.Severity == audit.Info
		})
		for _, f := range omitted {
			if f.Severity == audit.Critical {
				s.logf("Not in the patch: %s (%s)", cmp.Or(f.Location().String(), "--set"), f.Rule)
				s.logWrapped("  ", f.Title+". It is left out because "+f.Omission+".")
			}
		}
		if len(omitted) > 0 && omitted[0].Severity == audit.Warning && omitted[0].DefaultEffect == "" {
			warnings++
		}
	}
	if warnings > 0 {
		s.logWrapped("",
			"The patch does not fix "+format.Count(warnings, "warning")+". The reasons are in the --json output.")
	}
}
