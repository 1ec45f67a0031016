package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/kafkasim/kafkasim/internal/plan"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/testsupport/consistency"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/generate"
	"github.com/kafkasim/kafkasim/internal/testsupport/shrink"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/sizing"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

const planTarget = "plan" // name: a command that is tested in place of a model

const generatedScenarioFile = "generated.yaml"

// TestGeneratedPairs generates scenarios that together cover every pair of features and faults. It
// passes them to run, compare and check with each model, and to plan --cluster. The flow model and
// the automatic choice must accept every valid scenario.
//
// A seed selects a row. make test skips the search for faults and fixes. To repeat one row:
//
//	make measure RUN=TestGeneratedPairs/flow FROM=17 COUNT=1
func TestGeneratedPairs(t *testing.T) {
	t.Parallel()
	for name, counts := range map[string]effort.Counts{
		"batch": {Quick: 1}, "flow": {Long: 1}, "years": {Long: 1}, planTarget: {Quick: 1, Long: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			seeds := effort.Seeds(t, counts)
			tester := newScenarioTester(t, name)
			rows := tester.acceptedRows(t, slices.Max(seeds))

			for _, seed := range seeds {
				row := seed % len(rows)
				commands := tester.commandLines(row)
				// Only every eighth year is compared, because that repeats the simulation twice.
				if name == "years" && row%8 != 7 {
					commands = commands[:2]
				}
				t.Run(fmt.Sprint(seed), func(t *testing.T) { tester.checkAccepted(t, rows[row], commands) })
			}
		})
	}
}

// acceptedRows returns the pairwise scenarios up to the last one that is needed, and checks the rejections among them.
// The features that are rejected alone come first.
func (s *scenarioTester) acceptedRows(t *testing.T, lastNeeded int) (rows []generate.Scenario) {
	t.Helper()
	for row := range s.featureCatalog.PairwiseScenarios(s.generatorTarget) {
		if row.RejectionError != nil {
			s.checkRejected(t, row)
			continue
		}
		rows = append(rows, row)
		if len(rows) > lastNeeded {
			break
		}
	}
	return rows
}

// TestGeneratedScenarios runs scenarios with a few random features each.
func TestGeneratedScenarios(t *testing.T) {
	t.Parallel()
	for model, counts := range map[string]effort.Counts{"batch": {Quick: 4, Long: 4}, "flow": {Quick: 1, Long: 2}} {
		tester := newScenarioTester(t, model)
		for _, seed := range effort.Seeds(t, counts) {
			t.Run(fmt.Sprintf("%s/%d", model, seed), func(t *testing.T) {
				tester.checkAccepted(t, tester.featureCatalog.RandomScenario(tester.generatorTarget, uint64(seed)),
					tester.commandLines(seed)[:1])
			})
		}
	}
}

// TestGeneratedScenariosWithYear passes random scenarios with objectives on their year to run, check and compare.
// The label is not in features.yaml, because it would add a simulated year to many rows of every model.
func TestGeneratedScenariosWithYear(t *testing.T) {
	t.Parallel()
	tester := newScenarioTester(t, "batch")
	checkOwnRuns := tester.generatorTarget.CheckSupported
	tester.generatorTarget.CheckSupported = func(spec *scenario.Spec) error {
		return cmp.Or(checkOwnRuns(spec), study.CheckYear(spec, scenario.OneYear))
	}
	for _, seed := range effort.Seeds(t, effort.Counts{Long: 1}) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			commands := tester.commandLines(seed)
			for i := range commands {
				commands[i] = append(commands[i],
					"--set", "year.faults=[{process: exponential, each: broker, mtbf: 4000 h, "+
						"kind: broker_crash, duration: 30 s}]",
					"--set", "objectives=['durability.acked.nines{period=year} >= 5', "+
						"'max(produce.stall{period=year,topic=events}) < 1 s', 'max(lag.time) < 1 min']")
			}
			tester.checkAccepted(t, tester.featureCatalog.RandomScenario(tester.generatorTarget, uint64(seed)),
				commands)
		})
	}
}

// A scenarioTester runs generated scenarios with one model, or with plan --cluster. Each tester
// generates its own scenarios. Otherwise a single feature that its model rejects would leave the
// other features of the same scenario untested.
type scenarioTester struct {
	modelName       string // the model to test (a value of --plane), or planTarget for `kafkasim plan --cluster`
	featureCatalog  *generate.FeatureCatalog
	generatorTarget generate.TestTarget
	// set of error messages whose failing scenario has already been shrunk to a minimal example
	minimizedFailures sync.Map
}

func newScenarioTester(t *testing.T, name string) *scenarioTester {
	t.Helper()
	catalog, err := generate.NewFeatureCatalog()
	if err != nil {
		t.Fatal(err)
	}
	target := generate.TestTarget{Model: name, CheckSupported: func(spec *scenario.Spec) error {
		if name != "years" { // Check here, because the generator drops rejected combinations of more than two features.
			checkGetsAnswer(t, spec)
		}
		_, err := models.ChooseModel(spec, name)
		return cmp.Or(err, alerts.CheckSupported(spec, name))
	}}
	if name == planTarget {
		target = generate.TestTarget{Model: "batch", CheckSupported: func(spec *scenario.Spec) error {
			if problems := spec.BlockingProblems(); len(problems) > 0 {
				return errors.New(problems[0].Message)
			}
			var err error
			// Check the load only if there are producers; otherwise `kafkasim plan` assumes a default write rate.
			if len(spec.Producers) > 0 {
				err = new(sizing.Demand).SetLoadFromScenario(spec)
			}
			return cmp.Or(err, plan.CheckSameHardware(&spec.Clusters[0]))
		}}
	}
	return &scenarioTester{modelName: name, featureCatalog: catalog, generatorTarget: target}
}

// checkGetsAnswer checks that the flow model and the automatic choice accept a valid scenario.
func checkGetsAnswer(t *testing.T, spec *scenario.Spec) {
	t.Helper()
	for _, model := range []string{"flow", "auto"} {
		if _, err := models.ChooseModel(spec, model); err != nil {
			t.Errorf("--plane %s rejects a valid scenario: %v\n%s", model, err, spec.Text)
		}
	}
}

// commandLines returns the command lines to run on a scenario. HTML reports take longer to render than
// most scenarios take to simulate, so only every eighth scenario gets one.
func (s *scenarioTester) commandLines(row int) [][]string {
	outputs := []string{"--quiet", "--json", "out.json"}
	if row%8 == 0 {
		outputs = append(outputs, "--report", "out.html")
	}
	if s.modelName == planTarget {
		return [][]string{append([]string{"plan", "--cluster", generatedScenarioFile}, outputs...)}
	}
	return [][]string{
		append([]string{"run", generatedScenarioFile, "--plane", s.modelName, "--full", "--explain"}, outputs...),
		{"check", generatedScenarioFile, "--plane", s.modelName, "--quiet", "--max-time", "1s", "--summary", "out.md"},
		append([]string{
			"compare", generatedScenarioFile, "--plane", s.modelName, "--runs", "2", "--set-b", "drain=45 s",
		}, outputs...),
	}
}

// checkRejected checks that each command rejects an unsupported scenario and names the reason.
func (s *scenarioTester) checkRejected(t *testing.T, scenario generate.Scenario) {
	t.Helper()
	dir := writeScenario(t, s.featureCatalog.Files, scenario.YAMLText)
	reason := regexp.MustCompile(`^(generated.yaml[:\d]*|scenario generated:) `).ReplaceAllString(
		scenario.RejectionError.Error(), "",
	)
	for _, args := range s.commandLines(1) {
		for i, arg := range args {
			if arg == generatedScenarioFile || strings.HasPrefix(arg, "out.") {
				args[i] = filepath.Join(dir, arg)
			}
		}
		var output strings.Builder
		code := run(t.Context(), args, strings.NewReader(""), io.Discard, &output)
		if (code != exitInvalidInput && code != exitUsage) ||
			!strings.Contains(strings.Join(strings.Fields(output.String()), " "), reason) {
			t.Errorf("%s of %v: exit code %d, want a rejection with the reason %q:\n%s",
				args[0], scenario.FeatureNames, code, reason, &output)
		}
	}
}

// checkAccepted checks that each command produces a result for a supported scenario. Under `make
// measure`, a failing scenario is shrunk to a minimal example.
func (s *scenarioTester) checkAccepted(t *testing.T, scenario generate.Scenario, commands [][]string) {
	t.Helper()
	t.Parallel()
	t.Log(scenario.YAMLText)
	for _, args := range commands {
		output, err := runInSubprocess(t, s.featureCatalog.Files, scenario.YAMLText, args...)
		if err == nil {
			continue
		}
		text := ""
		_, seen := s.minimizedFailures.LoadOrStore(err.Error(), true)
		if !seen && !errors.Is(err, errResourceLimit) && effort.IsMeasuring() {
			text = "Shrunk:\n" + shrink.MinimizeYAML(scenario.YAMLText, func(smaller string) bool {
				if s.featureCatalog.CheckScenario(s.generatorTarget, smaller) != nil {
					return false
				}
				_, again := runInSubprocess(t, s.featureCatalog.Files, smaller, args...)
				return again != nil && again.Error() == err.Error()
			})
		}
		t.Fatalf("kafkasim %s: %v\n%s\n%s", strings.Join(args, " "), err, text, output)
	}
}

func writeScenario(t *testing.T, files []scenario.File, text string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for _, f := range append(slices.Clone(files), scenario.File{Name: generatedScenarioFile, Text: text}) {
		if err := os.WriteFile(filepath.Join(dir, f.Name), []byte(f.Text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

const (
	processStatusFile = "status.txt"
	workLimit         = 120 * work.PerCPUSecond
	exitOverWorkLimit = 124 // as in the timeout command
)

// mainWithPeakMemory runs the program within workLimit, and then saves the process's peak memory use in
// processStatusFile. The parent process cannot use the peak that wait4 reports, because that value
// starts at the parent's own memory size.
func mainWithPeakMemory() {
	ctx := work.WithLimit(context.Background(), workLimit)
	code := subprocessProgram().run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	if ctx.Err() != nil {
		code = exitOverWorkLimit
	}

	if status, err := os.ReadFile("/proc/self/status"); err == nil {
		if err := os.WriteFile(processStatusFile, status, 0o600); err != nil {
			panic(err)
		}
	}
	os.Exit(code) //nolint:forbidigo // this function is the entry point of a test command
}

var (
	errResourceLimit    = errors.New("over the limit of 1 GB or on simulated work")
	errScenarioRejected = errors.New("the scenario is rejected")
)

// runInSubprocess runs a kafkasim command on a scenario in a separate process. It returns an error
// unless the command produces a result within the resource limits and without a badly formatted
// number or a contradiction.
func runInSubprocess(t *testing.T, files []scenario.File, text string, args ...string) (output string, err error) {
	t.Helper()
	// The limit on address space stops a runaway process before the machine runs out of memory.
	cmd := exec.CommandContext(t.Context(), "sh",
		append([]string{"-c", `ulimit -v 4000000; exec kafkasim-measured "$@"`, "sh"}, args...)...)
	cmd.Dir = writeScenario(t, files, text)
	// Restore Go's default GC setting, because the Makefile raises GOGC for the tests themselves.
	cmd.Env = append(os.Environ(), "GOGC=")
	if !effort.IsLong() && !effort.IsMeasuring() {
		cmd.Env = append(cmd.Env, skipSearchVariable+"=1")
	}
	printed, _ := cmd.CombinedOutput() // Ignore the error, because the exit code is checked below.
	output = string(printed)
	state := cmd.ProcessState
	// Ignore the error, because the status file is missing after a crash or on a system without /proc.
	status, _ := os.ReadFile(filepath.Join(cmd.Dir, processStatusFile))
	var peak int64
	if _, rest, found := strings.Cut(string(status), "VmHWM:"); found {
		peak, _ = strconv.ParseInt(strings.Fields(rest)[0], 10, 64)
		peak <<= 10 // Convert the peak memory use from KiB to bytes.
	}
	t.Logf("%s: exit code %d, %.2f s, %d MB",
		args[0], state.ExitCode(), (state.UserTime() + state.SystemTime()).Seconds(), peak/1e6)
	// Detect badly formatted numbers in the output. Nine consecutive zeros or nines in a fraction
	// indicate a floating-point rounding error, except in a durability such as 99.99999999989%.
	misprint := regexp.MustCompile(
		`\bNaN\b|[+-]Inf\b|%!\w\(|\.\d*0{9}|\b(\d|[0-8]\d|9[0-8]|\d{3,})\.\d*9{9}|\b1 (members|brokers|partitions|consumers|pods)\b`,
	)
	written, readErr := os.ReadFile(filepath.Join(cmd.Dir, "out.json"))
	switch code := state.ExitCode(); {
	case peak > 1e9 || !state.Exited() || code == exitOverWorkLimit:
		return output, errResourceLimit
	case code == exitInvalidInput:
		return output, errScenarioRejected
	case code != exitOK && code != exitObjectiveFailed && code != exitInconclusive:
		return output, fmt.Errorf("exit code %d%s", code, regexp.MustCompile(` \(\S+\.go:\d+\)`).FindString(output))
	case misprint.MatchString(output):
		return output, fmt.Errorf("the output contains %q", misprint.FindString(output))
	case slices.Contains(args, "out.json") && (readErr != nil || !json.Valid(written)):
		return output, errors.New("the JSON file is missing or not valid")
	case args[0] == "run" && readErr == nil:
		return output, checkAgreesWithItself(written, output)
	}
	return output, nil
}

func checkAgreesWithItself(resultJSON []byte, output string) error {
	set, err := result.Read(bytes.NewReader(resultJSON))
	if err != nil {
		return err
	}
	return errors.Join(consistency.Check(set), consistency.CheckGroupSizes(set, output))
}
