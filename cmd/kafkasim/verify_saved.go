package main

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"

	"github.com/kafkasim/kafkasim/harness/smallcopy"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// findSavedProfile selects the hardware profile of the machine that made the measurements in the
// --measured directory: the one named by --hardware, or else the calibration in the same directory.
func (s *session) findSavedProfile(o *verifyOptions) error {
	if o.hardwareProfile != "" {
		return nil
	}
	o.hardwareProfile = filepath.Join(o.savedMeasurementDir, "calibration", "profile.yaml")
	if _, err := s.files.readUnprotected(o.hardwareProfile); errors.Is(err, fs.ErrNotExist) {
		return usageError(fmt.Errorf("--measured %s: %s does not exist; "+
			"pass the profile of the machine that took the measurements with --hardware FILE", o.savedMeasurementDir,
			o.hardwareProfile))
	}
	return nil
}

// readSavedMeasurements reads the measurements in the --measured directory and the scenarios that
// they belong to. Each scenario gets the overrides that it was measured with, followed by the
// current --set overrides, which affect only the predictions.
func (s *session) readSavedMeasurements(names []string, o *verifyOptions) (*verifyInputs, error) {
	texts, err := s.readScenarioTexts(names, o.overrides)
	if err != nil {
		return nil, err
	}
	specs, err := s.parseScenarios(texts, scenarioText.parse)
	if err != nil {
		return nil, err
	}
	if err := checkUniqueNames(specs); err != nil {
		return nil, err
	}
	sets := make([]*result.Set, len(texts))
	smallCopies := map[string]*verify.SmallCopy{}
	for i := range texts {
		name := specs[i].Name
		small, err := s.useSavedSmallCopy(o.savedMeasurementDir, name, &texts[i])
		if err != nil {
			return nil, err
		}
		if small != nil {
			name = smallcopy.Name(name)
			smallCopies[name] = small
		}
		set, measured, err := s.readSavedMeasurement(filepath.Join(o.savedMeasurementDir,
			sanitizeFileName(name), "measured.json"), texts[i])
		if err != nil {
			return nil, err
		}
		measured.overrides = append(measured.overrides, texts[i].overrides...)
		sets[i] = set
		texts[i] = measured
	}
	if specs, err = s.parseScenarios(texts, scenarioText.parse); err != nil {
		return nil, err
	}
	saved := map[string]*result.Set{}
	for i, spec := range specs {
		// Copy the measurement's scenario hash, so that the prediction is matched with it even if
		// --set changed the scenario.
		spec.SHA256 = sets[i].SpecSHA256
		saved[spec.Name] = sets[i]
	}
	in := &verifyInputs{specs: specs, smallCopies: smallCopies, savedMeasurements: saved}
	return in, checkModelSupport(specs, modelname.Auto)
}

// readSavedMeasurement reads a scenario's saved measurement, and returns it with the form of t that
// was measured.
func (s *session) readSavedMeasurement(path string, t scenarioText) (*result.Set, scenarioText, error) {
	source, err := s.readPlainOrGzip(path)
	if err != nil {
		return nil, t, fmt.Errorf("cannot read the measurements: %w", err)
	}
	set, err := result.Read(bytes.NewReader(source))
	if err != nil {
		return nil, t, fmt.Errorf("%s: %w", path, err)
	}
	if set.Origin != result.Measured {
		return nil, t, fmt.Errorf("%s is a %s result, not a measured one", path, set.Origin)
	}
	savedOverrides, err := parseOverrides(set.About.Overrides)
	if err != nil {
		return nil, t, fmt.Errorf("%s: %w", path, err)
	}
	// Earlier releases did not read those files.
	for _, read := range []parse.ReadFile{t.readFile, parse.WithoutDependencyFiles(t.readFile)} {
		t.readFile = read
		changes, found := verify.MatchOverrides(set, savedOverrides, func(changes []scenario.Override) *scenario.Spec {
			t.overrides = changes
			spec, _ := t.parse()
			return spec
		})
		if found {
			t.overrides = changes
			return set, t, nil
		}
	}
	return nil, t, fmt.Errorf("%s was measured with a different version of scenario %s (spec %.12s)",
		path, set.Scenario, set.SpecSHA256)
}

// readDiscardedRuns returns the discarded runs that the verification in dir lists, if there is one.
func (s *session) readDiscardedRuns(dir string) ([]verify.DiscardedRun, error) {
	path := filepath.Join(dir, "verification.json")
	text, err := s.files.readUnprotected(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var saved struct {
		Series verify.Series `json:"series"`
	}
	if err := json.Unmarshal(text, &saved); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return saved.Series.Discarded, nil
}

// readPlainOrGzip reads the file at path. If it does not exist, it decompresses path.gz instead.
func (s *session) readPlainOrGzip(path string) ([]byte, error) {
	text, err := s.files.read(path, noSizeLimit)
	if !errors.Is(err, fs.ErrNotExist) {
		return text, err
	}
	compressed, gzipErr := s.files.read(path+".gz", noSizeLimit)
	if gzipErr != nil {
		return nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, fmt.Errorf("%s.gz: %w", path, err)
	}
	if text, err = io.ReadAll(r); err != nil {
		return nil, fmt.Errorf("%s.gz: %w", path, err)
	}
	return text, nil
}
