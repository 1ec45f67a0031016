package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/harness/suite"
	"github.com/kafkasim/kafkasim/internal/formats/writer"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	generatedSuite     = "generated"
	defaultSeriesCount = 40
)

// A series is one invocation of `kafkasim verify --suite generated`. Its directory has a folder for each scenario:
//
//	scenario.yaml      written once, so that another version of kafkasim continues and scores the same scenario
//	repetition-N.json  a finished repetition, as a partial result
//	discarded-N.json   an attempt that was disturbed, failed or was interrupted
//	measured.json      the finished repetitions together
type series struct {
	*session
	options   *verifyOptions
	dir       string
	scenarios []*seriesScenario
}

// verifySeries measures what is missing from a series of generated scenarios, unless --measured is set, and then
// compares all its measurements with the predictions.
func (s *session) verifySeries(ctx context.Context, o *verifyOptions) error {
	if err := o.validate(); err != nil {
		return err
	}
	x := &series{session: s, options: o, dir: o.savedMeasurementDir}
	if x.dir == "" {
		if len(o.overrides) > 0 {
			return usageError(errors.New("--set cannot change the scenarios of a generated series; " +
				"add --measured DIR to change only its predictions"))
		}
		o.artifactDir = cmp.Or(o.artifactDir, fmt.Sprintf("%s-%d", generatedSuite, o.seed))
		x.dir = o.artifactDir
	}
	out, err := s.createVerifyOutputs(o)
	if err != nil {
		return err
	}
	if err := x.loadScenarios(); err != nil {
		return err
	}
	hardware, err := x.hardware(ctx)
	if err != nil {
		return wrapIfInterrupted(ctx, fmt.Errorf("calibration: %w", err))
	}
	if o.savedMeasurementDir == "" {
		if err := x.measure(ctx); err != nil {
			return err
		}
	}
	o.savedMeasurementDir = x.dir
	v, err := x.predict(ctx, hardware)
	if err != nil {
		return wrapIfInterrupted(ctx, err)
	}
	defer s.useInterruptPolicy(awaitOutput)()
	missErr := x.writeMisses(v.series)
	code, err := v.writeReport(out, len(x.scenarios))
	return cmp.Or(errors.Join(missErr, err), silentExitError(code))
}

// loadScenarios reads the series' scenarios, and draws those that its directory lacks. With --measured, it draws none.
func (x *series) loadScenarios() error {
	o := x.options
	for number := 1; number <= o.seriesCount; number++ {
		name := suite.Name(o.seed, number)
		c := &seriesScenario{name: name, dir: filepath.Join(x.dir, name)}
		text, err := x.files.readUnprotected(c.scenarioPath())
		switch {
		case !errors.Is(err, fs.ErrNotExist):
		case o.savedMeasurementDir == "":
			text, err = x.drawScenario(number, c)
		case number == 1:
			return usageError(fmt.Errorf(
				"--measured %s has no folder %s; pass the directory and the --seed of a kept series", x.dir, name,
			))
		default:
			return nil
		}
		if err = cmp.Or(err, x.loadAttempts(c)); err != nil {
			return err
		}
		c.text = text
		x.scenarios = append(x.scenarios, c)
	}
	return nil
}

func (x *series) drawScenario(number int, c *seriesScenario) ([]byte, error) {
	text, err := suite.Draw(x.options.seed, number, func(spec *scenario.Spec) error {
		return cmp.Or(models.CheckBatchModelSupport(spec), x.checkMeasurable(spec))
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", c.name, err)
	}
	return []byte(text), x.writeText(c.scenarioPath(), text)
}

func (x *series) writeText(path, text string) error {
	if err := makeOutputDir(filepath.Dir(path)); err != nil {
		return err
	}
	return x.writeFile(path, func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return err
	})
}

// hardware returns the profile of --hardware, or else the series' calibration, which is made only once.
func (x *series) hardware(ctx context.Context) (*calibratedHardware, error) {
	o := x.options
	dir := filepath.Join(x.dir, "calibration")
	saved := verifyOptions{savedMeasurementDir: x.dir, hardwareProfile: o.hardwareProfile}
	if err := x.findSavedProfile(&saved); err != nil && o.savedMeasurementDir != "" {
		return nil, err
	} else if err != nil {
		saved.hardwareProfile = ""
	}
	return x.resolveHardware(ctx, verifyCalibrationOptions{
		hardwareProfile:     saved.hardwareProfile,
		hardwareSampleCount: hardwareSampleCount,
		seed:                o.seed,
		parallelism:         o.parallelism,
		kafkaImage:          o.kafkaImage,
		includeJavaClients:  true,
		artifactDir:         dir,
		reportProgress:      func(stage string) { o.logProgress(x.session, "calibration: %s", stage) },
	})
}

// predict simulates each scenario that has a measurement. A scenario without one, or whose simulation fails, is
// listed as not compared.
func (x *series) predict(ctx context.Context, hardware *calibratedHardware) (*predictionVerifier, error) {
	summary := &verify.Series{
		Seed:          x.options.seed,
		ScenarioCount: len(x.scenarios),
		Misses:        []verify.Miss{},
		Discarded:     []verify.DiscardedRun{},
		NotCompared:   []verify.ScenarioProblem{},
	}
	v := &predictionVerifier{session: x.session, options: x.options, hardware: hardware, series: summary}
	for i, c := range x.scenarios {
		summary.Discarded = append(summary.Discarded, c.discarded...)
		x.options.logProgress(x.session, "%s: predicting scenario %d of %d", c.name, i+1, len(x.scenarios))
		err := bug.Catch(func() error {
			specs, saved, err := x.readSavedMeasurements([]string{c.scenarioPath()}, x.options)
			if err != nil {
				return err
			}
			v.savedMeasurements = saved
			return v.predictAndMeasure(ctx, specs[0])
		})
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, fs.ErrNotExist):
			summary.NotCompared = append(summary.NotCompared, verify.ScenarioProblem{
				Scenario: c.name, Reason: "no repetition was measured",
			})
		case err != nil:
			summary.NotCompared = append(summary.NotCompared, verify.ScenarioProblem{
				Scenario: c.name, Reason: cmp.Or(err.Error(), "the scenario is invalid"),
			})
		}
	}
	if len(v.specs) == 0 {
		first := summary.NotCompared[0]
		return nil, fmt.Errorf("none of the scenarios in %s could be compared; %s: %s",
			x.dir, first.Scenario, first.Reason)
	}
	summary.Score(v.predictionsAndMeasurements)
	return v, nil
}

// writeMisses writes each scenario with a miss to the folder "misses" of --keep, and removes those of an earlier score.
func (x *series) writeMisses(summary *verify.Series) error {
	o := x.options
	if o.artifactDir == "" {
		return nil
	}
	dir := filepath.Join(o.artifactDir, "misses")
	count := 0
	runs := strconv.Itoa(o.simulatedRunCount) // A single scenario has another default, and so other intervals.
	for _, c := range x.scenarios {
		path := filepath.Join(dir, c.name+".yaml")
		misses := slices.DeleteFunc(slices.Clone(summary.Misses), func(m verify.Miss) bool {
			return m.Scenario != c.name
		})
		if len(misses) == 0 {
			if err := x.files.removeIfExists(path); err != nil {
				return err
			}
			continue
		}
		var w writer.Writer
		w.WithPrefix("# ", func() {
			w.Lines("Measure again:", "  "+x.commandFor(path, "--runs", runs), "Compare the saved measurement:",
				"  "+x.commandFor(path, "--runs", runs, "--measured", x.dir),
				"Missed by kafkasim "+kafkasim.Version+":")
			for i := range misses {
				w.Lines("  " + misses[i].Describe())
			}
		})
		if err := x.writeText(path, w.String()+string(c.text)); err != nil {
			return err
		}
		count++
	}
	if count > 0 {
		o.logProgress(x.session, "wrote %s with misses to %s", format.Count(count, "scenario"), dir)
	}
	return nil
}

// commandFor returns the command line of `kafkasim verify` with the given arguments and the series' hardware.
func (x *series) commandFor(args ...string) string {
	if x.options.hardwareProfile != "" {
		args = append(args, "--hardware", x.options.hardwareProfile)
	}
	for i := range args {
		args[i] = result.ShellQuote(args[i])
	}
	return "kafkasim verify " + strings.Join(args, " ")
}
