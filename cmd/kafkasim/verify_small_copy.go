package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim/harness/smallcopy"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The files that --keep saves beside the measurement of a small copy. With them, a release that scales differently can
// still score that measurement.
const (
	smallCopyScenarioFile = "scenario.yaml"
	smallCopyOriginFile   = "small-copy.json"
)

func describeSmallCopy(original *scenario.Spec, small *smallcopy.Copy) *verify.SmallCopy {
	origin := &verify.SmallCopy{Of: original.Name, SpecSHA256: original.SHA256, Changes: small.Changes}
	for _, o := range original.Overrides {
		origin.Overrides = append(origin.Overrides, o.String())
	}
	return origin
}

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
func (s *session) useSavedSmallCopy(measuredDir, name string, t *scenarioText) (*verify.SmallCopy, error) {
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
	var origin verify.SmallCopy
	if err == nil {
		err = json.Unmarshal(text, &origin)
	}
	original := *t
	if err == nil {
		original.overrides, err = parseOverrides(origin.Overrides)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	t.name = filepath.Join(dir, smallCopyScenarioFile)
	if spec, _ := original.parse(); !verify.HasHash(spec, origin.SpecSHA256) {
		return nil, fmt.Errorf("%s is a copy of a different version of scenario %s (spec %.12s); "+
			"to score it anyway, pass that file instead", t.name, name, origin.SpecSHA256)
	}
	t.source, err = s.files.read(t.name, maxInputBytes)
	return &origin, err
}
