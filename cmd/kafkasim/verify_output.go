package main

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/reports/verify"
)

// verifyOutputs holds the output files of `kafkasim verify`. They are created before anything runs,
// so that an unwritable path is reported before the long measurement starts.
type verifyOutputs struct {
	paths formatPaths
	files map[string]*outputFile // keyed by path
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
	paths := o.formats
	if o.artifactDir != "" && filepath.Clean(paths.jsonPath) == filepath.Join(o.artifactDir, "verification.json") {
		paths.jsonPath = "" // Skip the --json file, because saveArtifacts writes the same JSON to the same path.
	}
	files, err := s.createFormatOutputs(paths)
	if err != nil {
		return nil, err
	}
	return &verifyOutputs{paths, files}, o.report.createFile(s)
}

// writeReport compares the predictions with the measurements collected so far, writes every
// requested output and returns the exit code. If one output fails, the remaining outputs are still
// written.
func (v *predictionVerifier) writeReport(out *verifyOutputs, scenarioCount int) (code int, err error) {
	compared, err := v.compareWithMeasurements()
	if err != nil {
		return exitRuntimeError, err
	}
	compared.Version = kafkasim.Version
	compared.Series = v.series
	compared.Partial = compared.Partial || len(v.predictionsAndMeasurements) < scenarioCount
	provenance := v.hardware.provenance
	provenance.HardwareProfileCount = len(v.hardware.hardwareSamples)
	compared.Calibration = &provenance
	compared.Environment = &verify.Environment{Image: v.options.kafkaImage}
	for _, spec := range v.specs {
		release := image.DefaultKafkaVersion(spec.Clusters[0].Version)
		if !slices.Contains(compared.Environment.KafkaVersions, release) {
			compared.Environment.KafkaVersions = append(compared.Environment.KafkaVersions, release)
		}
	}

	writePage := func(w io.Writer) error { return render.WriteVerificationHTML(w, compared) }
	writeErr := errors.Join(v.saveArtifacts(compared), v.writePlots(compared))
	v.files.setResultPartial(compared.Partial)
	writeErr = errors.Join(writeErr, v.options.report.write(v.session, v.options.quiet, writePage))
	err = v.writeFormats(out.paths, out.files, formatWriters{
		writeJSON:     compared.WriteJSON,
		writeMarkdown: func(w io.Writer) error { return render.WriteVerificationMarkdown(w, compared) },
		writeTable: func(w io.Writer, o render.TerminalOptions) error {
			o.Footer = "" // verify has no --full.
			return render.WriteVerification(w, compared, o)
		},
	})
	return compared.ExitCode(), errors.Join(writeErr, err)
}

// compareWithMeasurements evaluates the predictions against the measurements. If --pooled is set,
// the verdict depends only on the overall fraction of measured values that lie in their prediction
// intervals.
func (v *predictionVerifier) compareWithMeasurements() (*verify.Verification, error) {
	coverage, err := v.options.requiredIntervalCoverage()
	switch {
	case err != nil:
		return nil, err
	case coverage > 0:
		return verify.CompareWithMinCoverage(v.predictionsAndMeasurements, coverage)
	}
	return verify.Compare(v.predictionsAndMeasurements)
}

// saveArtifacts writes the measured results, the predicted results and the verification to the
// --keep directory.
func (v *predictionVerifier) saveArtifacts(compared *verify.Verification) error {
	if v.options.artifactDir == "" {
		return nil
	}
	for i := range v.predictionsAndMeasurements {
		in := &v.predictionsAndMeasurements[i]
		dir := filepath.Join(v.options.artifactDir, sanitizeFileName(in.Measured.Scenario))
		if err := makeOutputDir(dir); err != nil {
			return err
		}
		// Save the measurement, unless it was read from this same directory.
		if v.savedMeasurements == nil ||
			filepath.Clean(v.options.artifactDir) != filepath.Clean(v.options.savedMeasurementDir) {
			v.files.setResultPartial(in.Measured.Partial)
			if err := v.writeFile(filepath.Join(dir, "measured.json"), in.Measured.WriteJSON); err != nil {
				return err
			}
		}
		// Predictions are never partial, because they finish before the measurement starts.
		v.files.setResultPartial(false)
		for d, set := range in.Predicted {
			if err := v.writeFile(filepath.Join(dir, fmt.Sprintf("predicted-%02d.json", d+1)),
				set.WriteJSON); err != nil {
				return err
			}
		}
	}
	// The latest score of a series replaces the previous one.
	v.files.setResultPartial(compared.Partial && v.series == nil)
	return v.writeFile(filepath.Join(v.options.artifactDir, "verification.json"), compared.WriteJSON)
}

// writePlots writes each scenario's plots as SVG and PNG to the --plots directory.
func (v *predictionVerifier) writePlots(compared *verify.Verification) error {
	if v.options.plotDir == "" {
		return nil
	}
	for i := range v.predictionsAndMeasurements {
		dir := filepath.Join(v.options.plotDir, sanitizeFileName(v.predictionsAndMeasurements[i].Measured.Scenario))
		if err := makeOutputDir(dir); err != nil {
			return err
		}
		v.files.setResultPartial(compared.Scenarios[i].Partial)
		if err := v.writeFigures(dir, plot.VerificationFigures(&compared.Scenarios[i]),
			formatSVG|formatPNG); err != nil {
			return err
		}
	}
	return nil
}
