package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim/harness/saved"
	"github.com/kafkasim/kafkasim/harness/smallcopy"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The files that --keep saves beside the measurement of a small copy. With them, a release that scales differently can
// still score that measurement.
const (
	smallCopyScenarioFile = "scenario.yaml"
	smallCopyOriginFile   = "small-copy.json"
)

// saveSmallCopy writes the text and the origin of the named scenario to dir, if it is a small copy.
func (v *predictionVerifier) saveSmallCopy(dir, name string) error {
	origin := v.smallCopies[name]
	if origin == nil {
		return nil
	}
	spec := v.specs[slices.IndexFunc(v.specs, func(s *scenario.Spec) bool { return s.Name == name })]
	writeText := func(w io.Writer) error {
		_, err := io.WriteString(w, spec.Text)
		return err
	}
	writeOrigin := func(w io.Writer) error { return json.NewEncoder(w).Encode(origin) }
	return errors.Join(v.writeFile(filepath.Join(dir, smallCopyScenarioFile), writeText),
		v.writeFile(filepath.Join(dir, smallCopyOriginFile), writeOrigin))
}

// useSavedSmallCopy replaces the source of t with the small copy that the --measured directory has of the named
// scenario. It returns nil if there is none, or if the scenario itself was measured too.
func (s *session) useSavedSmallCopy(measuredDir, name string, t *scenarioText) (*saved.SmallCopy, error) {
	dir := filepath.Join(measuredDir, sanitizeFileName(smallcopy.Name(name)))
	path := filepath.Join(dir, smallCopyOriginFile)
	text, err := s.files.read(path, maxInputBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if _, ownErr := s.readPlainOrGzip(filepath.Join(measuredDir, sanitizeFileName(name), "measured.json")); ownErr ==
		nil {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}

	copyPath := filepath.Join(dir, smallCopyScenarioFile)
	origin, warnings, err := saved.ReadSmallCopy(text, t.asSource())
	if errors.Is(err, saved.ErrOtherScenario) {
		return nil, fmt.Errorf("%s is a copy of a different version of scenario %s; "+
			"to score it anyway, pass that file instead", copyPath, name)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	s.warnAboutSavedFile(path, warnings)

	t.name = copyPath
	t.source, err = s.files.read(copyPath, maxInputBytes)
	return origin, err
}
