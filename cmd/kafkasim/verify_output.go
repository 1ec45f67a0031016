package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/reports/verify"
)

// verifyOutputs holds the output files of `kafkasim verify`. They are created before anything runs,
// so that an unwritable directory is not discovered after half an hour.
type verifyOutputs struct {
	json *outputFile // nil if --json is not set or is "-"
}

func (s *session) createVerifyOutputs(o *verifyOptions) (*verifyOutputs, error) {
	for _, dir := range []string{o.plotDir, o.artifactDir} {
		if dir == "" {
			continue
		}
		if err := makeOutputDir(dir); err != nil {
			return nil, err
		}
	}
	path := o.jsonPath
	if o.artifactDir != "" && filepath.Clean(path) == filepath.Join(o.artifactDir, "verification.json") {
		path = "" // saveArtifacts writes the same JSON to this path
	}
	jsonFile, err := s.files.create(path)
	if err != nil {
		return nil, err
	}
	return &verifyOutputs{jsonFile}, o.report.createFile(s)
}

// writeReport compares the predictions with the measurements collected so far, writes every
// requested output and returns the exit code. A failure to write one output does not prevent the
// others from being written.
func (v *verifier) writeReport(out *verifyOutputs, scenarioCount int) (code int, err error) {
	compared, err := v.compare()
	if err != nil {
		return exitRuntimeError, err
	}
	compared.Version = version
	compared.Partial = compared.Partial || len(v.inputs) < scenarioCount
	provenance := v.hardware.provenance
	provenance.Draws = len(v.hardware.samples)
	compared.Calibration = &provenance
	compared.Environment = &verify.Environment{Image: v.options.image}
	for _, spec := range v.specs {
		if release := image.DefaultKafkaVersion(spec.Clusters[0].Version); !slices.Contains(compared.Environment.Kafka, release) {
			compared.Environment.Kafka = append(compared.Environment.Kafka, release)
		}
	}

	writePage := func(w io.Writer) error { return render.WriteVerificationHTML(w, compared) }
	writeErr := errors.Join(v.saveArtifacts(compared), v.writePlots(compared))
	v.files.setPartial(compared.Partial)
	writeErr = errors.Join(writeErr, v.options.report.write(v.session, v.options.quiet, writePage))
	var table, asJSON bytes.Buffer
	if err := compared.WriteJSON(&asJSON); err != nil {
		return exitRuntimeError, err
	}
	if v.options.jsonPath == "-" {
		_, err := v.stdout.Write(asJSON.Bytes())
		return compared.ExitCode(), errors.Join(writeErr, err)
	}
	writeErr = errors.Join(writeErr, out.json.commit(asJSON.Bytes()))
	if err := render.WriteVerification(&table, compared, render.TerminalOptions{Width: v.outputWidth(), Colour: v.shouldUseColour()}); err != nil {
		return exitRuntimeError, err
	}
	_, err = v.stdout.Write(table.Bytes())
	return compared.ExitCode(), errors.Join(writeErr, err)
}

// compare evaluates the predictions against the measurements, by overall coverage alone if --pooled
// is set.
func (v *verifier) compare() (*verify.Verification, error) {
	coverage, err := v.options.requiredCoverage()
	switch {
	case err != nil:
		return nil, err
	case coverage > 0:
		return verify.CompareAsGate(v.inputs, coverage)
	}
	return verify.Compare(v.inputs)
}

// saveArtifacts writes the measured results, the predicted results and the verification to the
// --keep directory.
func (v *verifier) saveArtifacts(compared *verify.Verification) error {
	if v.options.artifactDir == "" {
		return nil
	}
	for i := range v.inputs {
		in := &v.inputs[i]
		dir := filepath.Join(v.options.artifactDir, sanitizeFileName(in.Measured.Scenario))
		if err := makeOutputDir(dir); err != nil {
			return err
		}
		if v.savedMeasurements == nil || filepath.Clean(v.options.artifactDir) != filepath.Clean(v.options.measuredDir) { // do not overwrite the measurement that was read
			v.files.setPartial(in.Measured.Partial)
			if err := v.writeFile(filepath.Join(dir, "measured.json"), in.Measured.WriteJSON); err != nil {
				return err
			}
		}
		v.files.setPartial(false) // predictions finish before measuring starts, so they are complete
		for d, set := range in.Predicted {
			if err := v.writeFile(filepath.Join(dir, fmt.Sprintf("predicted-%02d.json", d+1)), set.WriteJSON); err != nil {
				return err
			}
		}
	}
	v.files.setPartial(compared.Partial)
	return v.writeFile(filepath.Join(v.options.artifactDir, "verification.json"), compared.WriteJSON)
}

// writePlots writes each scenario's plots as SVG and PNG to the --plots directory.
func (v *verifier) writePlots(compared *verify.Verification) error {
	if v.options.plotDir == "" {
		return nil
	}
	for i := range v.inputs {
		dir := filepath.Join(v.options.plotDir, sanitizeFileName(v.inputs[i].Measured.Scenario))
		if err := makeOutputDir(dir); err != nil {
			return err
		}
		v.files.setPartial(compared.Scenarios[i].Partial)
		if err := v.writeFigures(dir, plot.VerificationFigures(&compared.Scenarios[i]), formatSVG|formatPNG); err != nil {
			return err
		}
	}
	return nil
}
