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
	"slices"

	"github.com/kafkasim/kafkasim/harness/saved"
	"github.com/kafkasim/kafkasim/harness/smallcopy"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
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
	smallCopies := map[string]*saved.SmallCopy{}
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
	byName := map[string]*result.Set{}
	for i, spec := range specs {
		// Copy the measurement's scenario hash, so that the prediction is matched with it even if
		// --set changed the scenario.
		spec.SHA256 = sets[i].SpecSHA256
		byName[spec.Name] = sets[i]
	}
	in := &verifyInputs{specs: specs, smallCopies: smallCopies, savedMeasurements: byName}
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
	measured, err := saved.Open(set, t.readFile)
	if err != nil {
		return nil, t, fmt.Errorf("%s: %w", path, err)
	}
	spec, err := measured.Match(t.asSource())
	if err != nil {
		return nil, t, fmt.Errorf("%s: %w", path, err)
	}
	s.warnAboutSavedFile(path, measured.Warnings)

	// List the restored defaults as overrides of the measurement too, because they are no difference from it.
	for _, o := range spec.Overrides {
		if !slices.Contains(set.About.Overrides, o.String()) {
			set.About.Overrides = append(set.About.Overrides, o.String())
		}
	}
	set.SpecSHA256 = spec.SHA256
	t.overrides = spec.Overrides
	return set, t, nil
}

func (t scenarioText) asSource() saved.Source {
	return saved.Source{Name: t.name, Text: t.source, ReadFile: t.readFile}
}

func (s *session) warnAboutSavedFile(path string, warnings []string) {
	for _, w := range warnings {
		s.logf("warning: %s: %s", path, w)
	}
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
	var stored struct {
		Series verify.Series `json:"series"`
	}
	if err := json.Unmarshal(text, &stored); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return stored.Series.Discarded, nil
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
