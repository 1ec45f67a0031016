package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// A partSimulator runs some of them, as models.SimulatePart does.
type partSimulator func(context.Context, *scenario.Spec, models.Options, part.Span) (*part.Recorder, error)

// A program is kafkasim and what it depends on.
type program struct {
	simulate     models.Simulator // runs every replication of a scenario
	simulatePart partSimulator
	measure      measurer                   // real Kafka
	measurable   func(*scenario.Spec) error // nil, or why real Kafka cannot run it here
	calibrate    calibrator                 // this machine
	healthy      healthMeasurer             // a healthy cluster, for a calibration
	getenv       func(string) string
}

// A session is one execution of the program: what a subcommand may touch.
type session struct {
	program
	stdin  io.Reader
	stdout *checkedWriter // the result
	stderr *checkedWriter // progress and words
	files  *files         // being written
	stock  models.Stock   // what days have simulated for prices
	rules  []string       // --alerts
	full   bool           // --full: print all tables
}

// run carries out args and returns the exit code. The first interrupt ends ctx
// for the subcommand, which then reports what it has; a second one ends all at
// once, leaving no half-written file.
func (p program) run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	// A closed pipe is an error to report and not a signal to die of.
	signal.Ignore(syscall.SIGPIPE)
	ctx, again, stop := interruptible(ctx)
	defer stop()

	s := &session{
		program: p, stdin: stdin, files: &files{extended: p.getenv("GITHUB_STEP_SUMMARY")},
		stdout: &checkedWriter{to: stdout}, stderr: &checkedWriter{to: stderr},
	}
	s.files.say = s.say
	s.files.redirected(stdin, stdout, stderr)
	defer context.AfterFunc(ctx, s.files.hurry)()
	done := make(chan int, 1)
	go func() { done <- s.execute(ctx, args) }()
	select {
	case code := <-done:
		s.files.discard()
		return code
	case <-again:
		s.files.discard()
		return exitInterrupted
	}
}

// execute runs the subcommand that args name and turns its error into words on
// stderr and an exit code.
func (s *session) execute(ctx context.Context, args []string) int {
	err := bug.Catch(func() error {
		root := s.rootCommand()
		root.SetArgs(args)
		return root.ExecuteContext(ctx)
	})
	if found, isBug := errors.AsType[*bug.Error](err); isBug {
		s.reportBug(found, args)
		return exitBroken
	}
	if lost := s.stdout.failure(); lost != nil {
		s.say("kafkasim: cannot write the output: %v", lost)
		return exitBroken
	}
	if err == nil {
		return exitDone
	}
	if text := err.Error(); text != "" {
		s.say("kafkasim: %s", text)
	}
	return exitCode(err)
}

// say writes a line of words to stderr, in which names of files and settings do nothing to a terminal. Where
// stderr is gone there is nobody to tell.
func (s *session) say(format string, args ...any) {
	_, _ = io.WriteString(s.stderr, render.Printable(fmt.Sprintf(format, args...))+"\n")
}

// print writes a text without colours to stdout, as say does.
func (s *session) print(text []byte) error {
	_, err := io.WriteString(s.stdout, render.Printable(string(text)))
	return err
}

// rootCommand is kafkasim without a subcommand.
func (s *session) rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "kafkasim",
		Short: "Predict what a Kafka cluster loses, how long it stalls and how far its consumers lag",
		Long: "Kafkasim predicts what an Apache Kafka cluster loses, how long it stalls and\n" +
			"how far its consumers lag when something breaks, from a scenario file.",
		Example: "  kafkasim run frozen-leader                          what a paused leader costs\n" +
			"  kafkasim init mine.yaml && kafkasim run mine.yaml   your own cluster",
		SilenceErrors:              true,
		SilenceUsage:               true,
		DisableFlagsInUseLine:      true,
		CompletionOptions:          cobra.CompletionOptions{HiddenDefaultCmd: true},
		SuggestionsMinimumDistance: 2, // letters
		Args:                       knownSubcommand,
		Version:                    version,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cmd.Help()
		},
	}
	root.SetVersionTemplate(versionText())
	root.SetIn(s.stdin)
	root.SetOut(s.stdout)
	root.SetErr(s.stderr)
	root.SetFlagErrorFunc(flagError)
	root.AddCommand(
		s.runCommand(), prompt(s.mergeCommand()), s.checkCommand(), s.alertsCommand(), prompt(s.boundsCommand()), s.compareCommand(), prompt(s.reportCommand()), s.measureCommand(), s.verifyCommand(),
		s.calibrateCommand(), prompt(s.validateCommand()), prompt(s.settingsCommand()), s.listCommand(), s.showCommand(), s.initCommand(), s.planCommand(), s.schemaCommand(), s.metricsCommand(), s.versionCommand(),
		s.clientProcessCommand(),
	)
	root.SetGlobalNormalizationFunc(flagName)
	s.complete(root)
	fitHelp(root)
	helpBeginsWith(root, "run", "compare", "list", "init")
	return root
}

// knownSubcommand refuses what is no subcommand and names the nearest ones.
func knownSubcommand(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	near := root.SuggestionsFor(args[0])
	if len(near) > 0 {
		return usage(fmt.Errorf("there is no command %q; did you mean %s?", args[0], strings.Join(near, " or ")))
	}
	var all []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() && c.Name() != "help" {
			all = append(all, c.Name())
		}
	}
	return usage(fmt.Errorf("there is no command %q; there are %s", args[0], strings.Join(all, ", ")))
}

// arguments checks that a subcommand has between least and most arguments; its
// use line says what they are.
func arguments(least, most int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < least && strings.Contains(cmd.Use, "FILE|NAME"):
			return usage(fmt.Errorf("%s needs a scenario: a file, or a name from `kafkasim list`; usage: %s", cmd.Name(), cmd.UseLine()))
		case len(args) < least:
			return usage(fmt.Errorf("missing argument; usage: %s", cmd.UseLine()))
		case len(args) > most:
			return usage(fmt.Errorf("unexpected argument %q; usage: %s", args[most], cmd.UseLine()))
		}
		return nil
	}
}
