package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/cmd/internal/diskcache"
	"github.com/kafkasim/kafkasim/cmd/internal/memory"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result/part"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/cache"
)

// A simulateRunRangeFunc simulates a range of a scenario's replications. See models.SimulateRunRange.
type simulateRunRangeFunc func(context.Context, *scenario.Spec, models.Options, part.RunRange) (*part.PartialResultRecorder, error)

// An engineSize checks whether the container engine is large enough for a scenario. See measure.EngineSize.
type engineSize interface {
	CheckLoad(spec *scenario.Spec) error
	CheckCapacity(spec *scenario.Spec) error
}

// A program holds the external dependencies of kafkasim, so that tests can replace them.
type program struct {
	simulate              models.Simulator // runs every replication of a scenario
	simulateRunRange      simulateRunRangeFunc
	measureOnRealKafka    measureKafkaFunc           // runs a scenario on real Kafka
	checkMeasurable       func(*scenario.Spec) error // returns an error if real Kafka cannot run the scenario
	findEngineSize        func(ctx context.Context, log io.Writer) (engineSize, error)
	calibrateHardware     calibrateFunc             // finds the local machine's hardware profile
	measureHealthyCluster measureHealthyClusterFunc // measures a healthy cluster for a calibration
	process               *memory.Process           // if nil, memory is not guarded
	getenv                func(string) string
	cacheFolder           string  // of the cache on disk; "" if there is none
	skipSearch            bool    // for tests; skips study.Fixes
	worstCaseShare        float64 // for tests; see study.Options.WorstCaseShare
	checkedVersion        string  // for tests; replaces kafkasim.Version in the verdicts that check stores
	// startGracePeriod returns a channel that receives when an interrupted command is abandoned. If it is nil, only a
	// second interrupt abandons the command.
	startGracePeriod func() <-chan time.Time
	signalEchoPeriod time.Duration // further signals are ignored for this long after the first
}

// A session holds the streams, files and shared state that subcommands use during one execution of
// the program.
type session struct {
	program
	startedAt       time.Time
	interruptPolicy atomic.Int32 // an interruptPolicy
	stdin           io.Reader
	stdout          *stickyErrorWriter // standard output, which receives the results
	stderr          *stickyErrorWriter // standard error, which receives progress and error messages
	files           *fileManager       // tracks input and output files
	incidentCache   models.Cache       // simulated incident impacts, reused between runs of the flow model
	memoryNotices   sync.Map           // the names whose memory estimate has been printed
	failedSteps     error              // from judgeDespiteFailure; it replaces the command's exit code
	alertRuleFiles  []string           // Prometheus alert rule files given with --alerts
	printAllTables  bool               // whether --full was given, which prints all result tables
	toolScenario    []byte             // in a tool call of `kafkasim mcp`, the scenario named "-"; otherwise nil
}

// run executes the command line in args and returns the exit code.
func (p program) run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	// Ignore SIGPIPE, so that writing to a closed pipe returns an error instead of killing the
	// process.
	signal.Ignore(syscall.SIGPIPE)
	status := &statusLine{terminal: stderr}
	s := &session{
		program:   p,
		startedAt: time.Now(),
		stdin:     stdin,
		files:     &fileManager{appendOnlyPath: p.getenv("GITHUB_STEP_SUMMARY")},
		stdout:    &stickyErrorWriter{dest: stdout, status: status},
		stderr:    &stickyErrorWriter{dest: stderr, status: status},
	}
	s.stdout.isWorkflowLog = s.isInGitHubActions()
	s.stderr.isWorkflowLog = s.isInGitHubActions()
	s.guardSimulators()
	s.files.logf = s.logf
	s.files.protectStdStreams(stdin, stdout, stderr)
	if store := diskcache.Open(p.cacheFolder); store != nil {
		defer store.Close()
		ctx = cache.With(ctx, store)
	}
	return s.executeUntilInterrupted(ctx, args)
}

// execute runs the subcommand named in args, prints any error to stderr and returns the exit code.
func (s *session) execute(ctx context.Context, args []string) int {
	err := bug.Catch(func() error {
		root := s.rootCommand()
		root.SetArgs(args)
		if isServer(root, args) {
			return root.ExecuteContext(ctx)
		}
		return s.watchMemory(ctx, root.ExecuteContext)
	})
	if s.failedSteps != nil {
		err = &exitError{exitRuntimeError, errors.Join(s.failedSteps, err)}
	}
	if bugErr, isBug := errors.AsType[*bug.Error](err); isBug {
		s.reportBug(bugErr, args)
		return exitRuntimeError
	}
	if writeErr := s.stdout.firstError(); writeErr != nil {
		s.logf("kafkasim: cannot write the output: %v", writeErr)
		return exitRuntimeError
	}
	if ctx.Err() != nil && s.interruptPolicy.Load() != awaitNormalEnd {
		err = errorAfterInterrupt(err)
	}
	if err == nil {
		return exitOK
	}
	if text := err.Error(); text != "" {
		s.logf("kafkasim: %s", text)
	}
	return exitCode(err)
}

// logf writes one line to stderr. It removes the effect of control characters, so that a file name
// or setting cannot send escape sequences to the terminal. Write errors are ignored, because they
// cannot be reported anywhere.
func (s *session) logf(format string, args ...any) {
	_, _ = io.WriteString(s.stderr, render.SanitizeLines(fmt.Sprintf(format, args...))+"\n")
}

// logWrapped writes a text to stderr, wrapped at the output width and indented below its prefix.
func (s *session) logWrapped(prefix, text string) {
	var out bytes.Buffer
	render.WriteHangingIndent(&out, prefix, text, s.outputWidth())
	s.logf("%s", strings.TrimRight(out.String(), "\n"))
}

// progressLog returns the destination of notes that --quiet hides.
func (s *session) progressLog(quiet bool) io.Writer {
	if quiet {
		return io.Discard
	}
	return s.stderr
}

// print writes uncolored text to stdout, with control characters neutralized.
func (s *session) print(text []byte) error {
	_, err := io.WriteString(s.stdout, render.SanitizeLines(string(text)))
	return err
}

// rootCommand builds the top-level kafkasim command with all its subcommands.
func (s *session) rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:                   "kafkasim",
		Short:                 "Predict data loss, write stalls and consumer lag in a Kafka cluster",
		Long:                  rootHelp,
		Example:               rootExamples,
		SilenceErrors:         true,
		SilenceUsage:          true,
		DisableFlagsInUseLine: true,
		CompletionOptions:     cobra.CompletionOptions{HiddenDefaultCmd: true},
		// Suggest commands that are at most two character edits away from a mistyped one.
		SuggestionsMinimumDistance: 2,
		Args:                       rejectUnknownSubcommand,
		Version:                    kafkasim.Version,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cmd.Help()
		},
	}
	root.SetVersionTemplate(versionText())
	root.SetIn(s.stdin)
	root.SetOut(s.stdout)
	root.SetErr(s.stderr)
	root.SetFlagErrorFunc(rewriteFlagError)
	root.AddCommand(
		s.runCommand(), s.auditCommand(), s.serveCommand(), s.mergeCommand(), s.checkCommand(), s.alertsCommand(),
		s.boundsCommand(), s.compareCommand(), s.reportCommand(), s.measureCommand(), s.verifyCommand(),
		s.calibrateCommand(), s.validateCommand(), s.settingsCommand(), s.listCommand(), s.showCommand(),
		s.initCommand(), s.planCommand(), s.schemaCommand(), s.metricsCommand(), s.versionCommand(),
		s.mcpCommand(), s.mcpCallCommand(), s.clientProcessCommand(),
	)
	registerFlagAliases(root)
	s.registerCompletions(root)
	wrapHelp(root)
	root.SetUsageFunc(writeUsage)
	return root
}

// rejectUnknownSubcommand returns a usage error for an unknown subcommand, with suggestions for
// similar ones.
func rejectUnknownSubcommand(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	suggestions := root.SuggestionsFor(args[0])
	if len(suggestions) > 0 {
		return usageErrorf("unknown command %q; did you mean %s?",
			args[0], strings.Join(suggestions, " or "))
	}
	var all []string
	for _, c := range root.Commands() {
		if c.IsAvailableCommand() && c.Name() != "help" {
			all = append(all, c.Name())
		}
	}
	return usageErrorf("unknown command %q; the commands are %s", args[0], strings.Join(all, ", "))
}

// argCountBetween returns a validator that requires between minArgs and maxArgs positional
// arguments. Its errors include the command's usage line.
func argCountBetween(minArgs, maxArgs int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		switch {
		case len(args) < minArgs && strings.Contains(cmd.Use, "FILE|NAME"):
			return usageErrorf("%s needs a scenario: a file, or a name from `kafkasim list`; usage: %s",
				cmd.Name(), cmd.UseLine())
		case len(args) < minArgs:
			return usageErrorf("missing argument; usage: %s", cmd.UseLine())
		case len(args) > maxArgs:
			return usageErrorf("unexpected argument %q; usage: %s", args[maxArgs], cmd.UseLine())
		}
		return nil
	}
}
