package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/harness/calibrate"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/reports/verify"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A healthMeasurer measures a healthy cluster for a calibration.
type healthMeasurer func(ctx context.Context, spec *scenario.Spec, o kafkaOptions) (calibrate.Measurement, error)

// calibrateFlags are the flags of `kafkasim calibrate`.
type calibrateFlags struct {
	out, plot, json string   // files, "-" for stdout, or ""
	from            []string // files of what was measured before
	base            string
	repetitions     int
	seed            uint64
	image, keep     string
	quiet           bool
	parallel        int
}

// calibrationRepetitions are enough for figures of some per cent: within one, each
// level of load lasts ten seconds.
const calibrationRepetitions = 1

func (s *session) calibrateCommand() *cobra.Command {
	var o calibrateFlags
	cmd := &cobra.Command{
		Use:   "calibrate",
		Short: "Measure this machine's hardware profile with real Kafka",
		Long: "Measure a healthy Kafka cluster in containers on this machine at several levels of load, and\n" +
			"find the hardware profile with which the simulator has the same latencies. Only runs without\n" +
			"faults are used. The profile's file says how sure each figure is, and how\n" +
			"near the simulator comes to each measured one; `kafkasim verify --hardware FILE` reads it, and so\n" +
			"does a scenario of which it is the hardware, as with --set cluster.hardware=FILE.\n\n" +
			"It needs a Docker engine and an image, as `kafkasim measure` does, takes about two minutes, waits\n" +
			"for the machine to be at rest, and wants it for itself.",
		Example: "  kafkasim calibrate --out profile.yaml --plot fitted.svg",
		Args:    arguments(0, 0),
		RunE:    func(cmd *cobra.Command, _ []string) error { return s.calibrateMachine(cmd.Context(), &o) },
	}
	flags := cmd.Flags()
	flags.StringVar(&o.out, "out", "", "write the profile to `FILE`, or to stdout instead of the table if that is -")
	flags.StringVar(&o.plot, "plot", "", "draw fitted against measured latencies into `FILE`, an SVG or a PNG by its name")
	flags.StringVar(&o.json, "json", "", "write what was measured as JSON to `FILE`")
	flags.StringArrayVar(&o.from, "from", nil, "fit to earlier measurements instead of measuring: a `FILE` from --json (repeatable), or one profile.yaml to fit again")
	flags.StringVar(&o.base, "base", "container", "the profile that the fit begins with, a `NAME` or a file: what is not found stays as in it")
	flags.IntVar(&o.repetitions, "repetitions", calibrationRepetitions, "how often the cluster is measured, a `NUMBER`, each time a new one")
	flags.Uint64Var(&o.seed, "seed", 1, "the seed of the load and of the simulations, a `NUMBER`")
	flags.StringVar(&o.image, "image", "", "the `IMAGE` to run Kafka from, instead of kafkasim/kafka or apache/kafka")
	flags.StringVar(&o.keep, "keep", "", "keep the raw artefacts of the measurement in `DIR`")
	flags.BoolVar(&o.quiet, "quiet", false, "print the result and errors, and no progress")
	flags.IntVar(&o.parallel, "parallel", runtime.GOMAXPROCS(0), "run a `NUMBER` of simulations at a time; the profile does not depend on it")
	return cmd
}

// check refuses flags that make no sense, before anything runs.
func (o *calibrateFlags) check() error {
	switch {
	case o.repetitions < 1:
		return usage(fmt.Errorf("--repetitions %d: at least 1 is needed", o.repetitions))
	case o.parallel < 1:
		return usage(fmt.Errorf("--parallel %d: at least 1 is needed", o.parallel))
	case o.plot != "" && !strings.HasSuffix(o.plot, ".svg") && !strings.HasSuffix(o.plot, ".png"):
		return usage(fmt.Errorf("--plot %s: the name must end in .svg or .png", o.plot))
	case o.json == "-":
		return usage(errors.New("--json -: what was measured goes to a file; name it"))
	case len(o.from) > 0 && o.json != "":
		return usage(errors.New("--json writes what is measured, and --from measures nothing; give one of them"))
	}
	return nil
}

// calibrateMachine measures, fits and writes.
func (s *session) calibrateMachine(ctx context.Context, o *calibrateFlags) error {
	if err := o.check(); err != nil {
		return err
	}
	base, err := s.profile(o.base)
	if err != nil {
		return err
	}
	older, err := s.older(o.from)
	if err != nil {
		return err
	}
	places := map[string]*file{}
	for _, path := range []string{o.out, o.plot, o.json} {
		if places[path], err = s.files.create(path); err != nil {
			return err
		}
	}
	options := fitOptions(base.Hardware, s.simulate, o.seed, o.parallel, o.image)
	var measured []calibrate.Measurement
	if older == nil {
		if measured, err = s.healthyRuns(ctx, o); err != nil {
			return broken(ctx, err)
		}
		// Before the fit, which can be made again.
		if err := places[o.json].commitBy(func(w io.Writer) error { return measured[0].WriteJSON(w) }); err != nil {
			return err
		}
	}
	if !o.quiet {
		options.Progress = func(n int) {
			if n%10 < 2 {
				s.say("calibration: %d simulations so far", n)
			}
		}
	}
	var p *calibrate.Profile
	if older == nil {
		p, err = calibrate.Fit(ctx, measured, options)
	} else {
		p, err = calibrate.Again(ctx, older, options)
	}
	if err != nil {
		return broken(ctx, fmt.Errorf("calibration: %w", err))
	}
	return s.writeProfile(p, o, places)
}

// older is the profile that is to be fitted again, or nil: the one file that is fitted
// to, where that is a profile and not what was measured.
func (s *session) older(from []string) (*calibrate.Profile, error) {
	if len(from) != 1 || !(strings.HasSuffix(from[0], ".yaml") || strings.HasSuffix(from[0], ".yml")) {
		return nil, nil //nolint:nilnil // there is none
	}
	return s.profile(from[0])
}

// healthyRuns measures, or reads what was measured: one measurement a file.
func (s *session) healthyRuns(ctx context.Context, o *calibrateFlags) ([]calibrate.Measurement, error) {
	if len(o.from) == 0 {
		log := io.Writer(s.stderr)
		if o.quiet {
			log = io.Discard
		}
		m, err := s.healthy(ctx, calibrate.Healthy(), kafkaOptions{
			image: o.image, repetitions: o.repetitions, seed: o.seed, java: true, keep: o.keep, log: log,
		})
		return []calibrate.Measurement{m}, err
	}
	measured := make([]calibrate.Measurement, len(o.from))
	for i, path := range o.from {
		text, err := s.files.read(path, maxSource)
		if err != nil {
			return nil, fmt.Errorf("cannot read what was measured: %w", err)
		}
		if measured[i], err = calibrate.ReadMeasurement(text); err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
	return measured, nil
}

// fitOptions are those of a fit for the machine that this runs on, which begins
// with a profile but for the number of cores.
func fitOptions(base scenario.Hardware, simulate models.Simulator, seed uint64, parallel int, from string) calibrate.Options {
	machine := calibrate.ThisMachine()
	base.Cores = machine.Cores
	return calibrate.Options{
		Base: base, Simulate: calibrate.Simulate(simulate), Seed: seed, Workers: parallel,
		Provenance: calibrate.Provenance{
			Program: version, Machine: machine, Image: from, Kafka: image.DefaultKafka(calibrate.Healthy().Clusters[0].Version),
		},
	}
}

// writeProfile writes everything that was asked for. What cannot be written in one
// place is still written in the others.
func (s *session) writeProfile(p *calibrate.Profile, o *calibrateFlags, places map[string]*file) error {
	var profile, words bytes.Buffer
	if err := errors.Join(p.Write(&profile), p.WriteText(&words)); err != nil {
		return err
	}
	var unwritten []error
	unwritten = append(unwritten,
		places[o.out].commitBy(p.Write),
		places[o.plot].commitBy(func(w io.Writer) error {
			if strings.HasSuffix(o.plot, ".png") {
				return p.Figure().WritePNG(w)
			}
			return p.Figure().WriteSVG(w)
		}))
	shown := words.Bytes()
	if o.out == "-" {
		shown = profile.Bytes()
		if !o.quiet {
			s.say("%s", strings.TrimRight(words.String(), "\n"))
		}
	}
	_, err := s.stdout.Write(shown)
	return errors.Join(append(unwritten, err)...)
}

// profile finds a hardware profile: a file, or one that comes with the program.
func (s *session) profile(name string) (*calibrate.Profile, error) {
	source, err := s.files.read(name, maxSource)
	if errors.Is(err, fs.ErrNotExist) {
		shipped, found := scenario.HardwareSource(name)
		if !found {
			return nil, usage(fmt.Errorf("there is no file and no profile %s", name))
		}
		source, err = shipped, nil
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the profile: %w", err)
	}
	p, err := calibrate.Read(name, source)
	if err != nil {
		return nil, &codedError{exitInvalid, err}
	}
	return p, nil
}

// machineFor is what a verification predicts with: the profile that it names, or
// this machine's, calibrated now.
func (s *session) machineFor(ctx context.Context, o calibrateOptions) (*calibrated, error) {
	if o.hardware != "" {
		p, err := s.profile(o.hardware)
		if err != nil {
			return nil, err
		}
		return drawn(p, o, o.hardware), nil
	}
	base, err := s.profile("container")
	if err != nil {
		return nil, err
	}
	options := fitOptions(base.Hardware, s.simulate, o.seed, o.parallel, o.image)
	o.progress("measuring a healthy cluster")
	m, err := s.healthy(ctx, calibrate.Healthy(), kafkaOptions{
		image: o.image, repetitions: calibrationRepetitions, seed: o.seed, java: o.java, keep: o.keep, log: io.Discard, engine: saying(o.progress),
	})
	if err != nil {
		return nil, err
	}
	o.progress("fitting a profile to it")
	p, err := calibrate.Fit(ctx, []calibrate.Measurement{m}, options)
	if err != nil {
		return nil, err
	}
	for _, warning := range p.Warnings {
		o.progress("warning: " + warning)
	}
	return drawn(p, o, "measured here"), s.keepProfile(p, o.keep)
}

// saying is a writer whose every text is said.
type saying func(string)

func (say saying) Write(text []byte) (int, error) {
	say(strings.TrimSpace(string(text)))
	return len(text), nil
}

// keepProfile writes a profile into a directory, if there is one.
func (s *session) keepProfile(p *calibrate.Profile, dir string) error {
	if dir == "" {
		return nil
	}
	if err := directory(dir); err != nil {
		return err
	}
	return s.write(filepath.Join(dir, "profile.yaml"), p.Write)
}

// drawn is a profile as a verification takes it.
func drawn(p *calibrate.Profile, o calibrateOptions, source string) *calibrated {
	draws := o.draws
	if len(p.Parameters) == 0 {
		draws = 1 // it is taken as exact
	}
	return &calibrated{
		draws:      p.Draws(draws, o.seed),
		provenance: verify.Calibration{Profile: p.Hardware.Name, Source: source, Provenance: p.Lines()},
	}
}
