package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/reports/compare/gate"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// scenariosIn finds the scenarios that names stand for: files, embedded ones, and all files of a
// folder that have scenario: at the top. It counts the other YAML files of folders, but for the
// baseline.
func (s *session) scenariosIn(names []string, baseline string) (found []string, others int, err error) {
	for _, name := range names {
		info, err := os.Stat(name)
		if err != nil || !info.IsDir() {
			found = append(found, name)
			continue
		}
		before := len(found)
		err = filepath.WalkDir(name, func(path string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case d.IsDir() && path != name && strings.HasPrefix(d.Name(), "."):
				return filepath.SkipDir
			case d.IsDir() || !slices.Contains([]string{".yaml", ".yml", ".json"}, strings.ToLower(filepath.Ext(path))):
				return nil
			}
			source, err := s.files.look(path)
			switch {
			case errors.Is(err, fs.ErrNotExist): // a link to nowhere, as some editors make for an open file
			case err != nil && exitCode(err) != exitInvalid: // which is too large for a scenario
				return err
			case isScenario(source):
				found = append(found, path)
			case filepath.Clean(path) != filepath.Clean(baseline):
				others++
			}
			return nil
		})
		if err != nil {
			return nil, 0, fmt.Errorf("looking for scenarios: %w", err)
		}
		if len(found) == before {
			return nil, 0, usage(fmt.Errorf("%s has no scenario: a file is one if scenario: stands at its top", name))
		}
	}
	return found, others, nil
}

// isScenario reports whether a file has the key scenario at its top. In one that is broken a line begins
// with it.
func isScenario(source []byte) bool {
	source = yamltree.Plain(source)
	switch {
	case !bytes.Contains(source, []byte("scenario")) || isResult(source):
		return false
	case json.Valid(source):
		return hasKey(source, "scenario")
	}
	if root, problems := yamltree.Read(source, false); len(problems) == 0 {
		return root.Get("scenario") != nil
	}
	return regexp.MustCompile(`(?m)^(["']?|\{?\s*")scenario["']?\s*:`).Match(source)
}

// readBaseline reads a baseline's file; nil where there is none and it is to be written.
func (s *session) readBaseline(path string, update bool) (*gate.Baseline, error) {
	if path == "" {
		if update {
			return nil, usage(errors.New("--update-baseline needs --baseline FILE, which says where it is written"))
		}
		return nil, nil
	}
	read := s.files.look
	if !update {
		read = func(path string) ([]byte, error) { return s.files.read(path, anySize) }
	}
	source, err := read(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) && update:
		return nil, nil
	case errors.Is(err, fs.ErrNotExist):
		return nil, usage(fmt.Errorf("there is no baseline %s; write it with --update-baseline, and commit it", path))
	case err != nil:
		return nil, fmt.Errorf("cannot read the baseline: %w", err)
	}
	b, err := gate.Read(source)
	if err != nil {
		return nil, usage(fmt.Errorf("%s: %w", path, err))
	}
	return b, nil
}

// specOf is the scenario of an entry.
func specOf(e *gate.Entry) (*scenario.Spec, error) {
	spec, err := keptSpec(e.Source, e.Text, e.Changes, e.Files)
	if err != nil {
		return nil, fmt.Errorf("the baseline's scenario cannot be read any more (%w); write it again with --update-baseline", err)
	}
	return spec, nil
}

// keptSpec is a scenario that was kept with its changes and with the files that it reads.
func keptSpec(name, source string, set []string, files []scenario.File) (*scenario.Spec, error) {
	changes, err := overrides(set)
	if err != nil {
		return nil, err
	}
	spec, problems := text{name: name, source: []byte(source), changes: changes, read: parse.ReadFiles(files)}.parse()
	if len(problems) > 0 {
		return nil, errors.New(problems[0].Message)
	}
	return spec, nil
}

// updated is the baseline with new entries, without the scenarios that are gone.
func updated(b *gate.Baseline, gone []string, entries []gate.Entry) *gate.Baseline {
	out := &gate.Baseline{}
	if b != nil {
		out.Scenarios = slices.DeleteFunc(slices.Clone(b.Scenarios), func(e gate.Entry) bool { return slices.Contains(gone, e.Name) })
	}
	for _, e := range entries {
		out = out.With(e)
	}
	return out
}
