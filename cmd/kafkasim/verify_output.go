package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/kafkasim/kafkasim/harness/verify"
	"github.com/kafkasim/kafkasim/harness/verify/verifier"
	"github.com/kafkasim/kafkasim/harness/verify/verifypage"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/plot"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// daySuite is the shipped suite that is also scored like a series of generated scenarios.
const daySuite = "day"

// createVerifyOutputs is called before anything runs, so that an unwritable path is reported before the long
// measurement starts.
func (s *session) createVerifyOutputs(o *verifyOptions) error {
	for _, dir := range []string{o.plotDir, o.artifactDir} {
		if dir == "" {
			continue
		}
		if err := s.files.createDir(dir); err != nil {
			return err
		}
	}
	if o.artifactDir != "" && filepath.Clean(o.formats.jsonPath) == filepath.Join(o.artifactDir, "verification.json") {
		o.formats.jsonPath = "" // Skip the --json file, because saveArtifacts writes the same JSON to the same path.
	}
	return s.reserveOutputs(o.formats, o.report)
}

// writeReport compares the predictions with the measurements collected so far, writes every
// requested output and returns the exit code. If one output fails, the remaining outputs are still
// written.
func (v *predictionVerifier) writeReport(scenarioCount int) (code int, err error) {
	compared, err := v.Compare(scenarioCount, v.smallCopies)
	if err != nil {
		return exitRuntimeError, err
	}
	compared.SetSeries(v.series)
	if v.options.suiteName == daySuite {
		compared.Series = verify.ScoreSuite(daySuite, scenarios.Suites()[daySuite], v.Inputs(), v.discarded)
	}

	page := verifypage.Report(compared)
	writeErr := errors.Join(v.saveArtifacts(compared), v.writePlots(compared))
	v.files.setResultPartial(compared.Partial)
	writeErr = errors.Join(writeErr, v.options.report.write(v.session, v.options.quiet, page.WriteHTML))
	err = v.writeFormats(v.options.formats, formatWriters{
		writeJSON:     compared.WriteJSON,
		writeMarkdown: page.WriteMarkdown,
		writeTable: func(w io.Writer, o render.TerminalOptions) error {
			o.Footer = "" // verify has no --full.
			return page.WriteTerminal(w, o)
		},
	})
	return compared.ExitCode(), errors.Join(writeErr, err)
}

// saveArtifacts writes the measured results, the predicted results and the verification to the
// --keep directory.
func (v *predictionVerifier) saveArtifacts(compared *verify.Verification) error {
	if v.options.artifactDir == "" {
		return nil
	}
	for i := range v.Inputs() {
		in := &v.Inputs()[i]
		dir := filepath.Join(v.options.artifactDir, sanitizeFileName(in.Measured.Scenario))
		if err := v.files.createDir(dir); err != nil {
			return err
		}
		// Save the measurement, unless it was read from this same directory.
		if v.savedMeasurements == nil ||
			filepath.Clean(v.options.artifactDir) != filepath.Clean(v.options.savedMeasurementDir) {
			if err := v.saveMeasurement(dir, in.Measured); err != nil {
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

// saveMeasurement writes the files that --measured reads to a scenario's folder.
func (v *predictionVerifier) saveMeasurement(dir string, measured *result.Set) error {
	v.files.setResultPartial(measured.Partial)
	if err := v.writeFile(filepath.Join(dir, verifier.MeasurementFile), measured.WriteJSON); err != nil {
		return err
	}
	return v.saveSmallCopy(dir, measured.Scenario)
}

// writePlots writes each scenario's plots as SVG and PNG to the --plots directory.
func (v *predictionVerifier) writePlots(compared *verify.Verification) error {
	if v.options.plotDir == "" {
		return nil
	}
	for i := range v.Inputs() {
		dir := filepath.Join(v.options.plotDir, sanitizeFileName(v.Inputs()[i].Measured.Scenario))
		v.files.setResultPartial(compared.Scenarios[i].Partial)
		if err := v.writeFigures(dir, verifypage.VerificationFigures(&compared.Scenarios[i]),
			".svg", ".png"); err != nil {
			return err
		}
	}

	if figure := verifypage.DefaultAnswerFigure(compared.Series); figure != nil {
		return v.writeFigures(v.options.plotDir, []*plot.Figure{figure}, ".svg", ".png")
	}
	return nil
}

// saveSmallCopy writes the text and the origin of the named scenario to dir, if it is a small copy.
func (v *predictionVerifier) saveSmallCopy(dir, name string) error {
	origin := v.smallCopies[name]
	if origin == nil {
		return nil
	}
	spec := v.specs[slices.IndexFunc(v.specs, func(s *scenario.Spec) bool { return s.Name == name })]
	writeOrigin := func(w io.Writer) error { return json.NewEncoder(w).Encode(origin) }
	return errors.Join(v.writeBytes(filepath.Join(dir, verifier.SmallCopyScenarioFile), []byte(spec.Text)),
		v.writeFile(filepath.Join(dir, verifier.SmallCopyOriginFile), writeOrigin))
}
