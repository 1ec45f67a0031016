package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/cmd/internal/diskcache"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestDocs runs each command in README.md and docs/ in a shell, page by page and in order, in a
// directory that mimics a clone of the repository. It compares the output with what the page shows.
//
// A page must show a command's complete output, unless the preceding prose contains the words
// "among others". An output block that no command prints must match a file that a command wrote, or
// a file in the directory named after the page.
func TestDocs(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	for _, p := range readDocPages(t) {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			for _, problem := range p.runCommandsAndCheckOutput(t, golden.IsUpdating()) {
				t.Error(problem)
			}
		})
	}
}

func TestEveryStubMatchesACommand(t *testing.T) {
	t.Parallel()
	var allCommands []string
	for _, p := range readDocPages(t) {
		for _, b := range p.codeBlocks {
			for _, c := range append(b.shellCommands(), b.workflowSteps()...) {
				allCommands = append(allCommands, c.text)
			}
		}
	}

	for _, s := range commandStubs() {
		if !slices.ContainsFunc(allCommands, regexp.MustCompile(s.pattern).MatchString) {
			t.Errorf("no page has %s any more, which is left out since %s", s.pattern, s.reason)
		}
	}
}

// TestDocsCheckerDetectsBrokenPages checks that the machinery behind TestDocs detects each kind of
// error in a page.
func TestDocsCheckerDetectsBrokenPages(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, want string }{
		{"```\nbin/kafkasim version\n```", ""},
		{"```\nbin/kafkasim verzion\n```", fmt.Sprint("ends with ", exitUsage)},
		{"```\nbin/kafkasim version && false\n```", "ends with 1"},
		{"```\nbin/kafkasim check frozen-leader\n```", "ends with 99"},
		{"```\nbin/kafkasim run <your scenario>\n```", "nobody has filled in"},
		{"```\nbin/kafkasim version\n```\n\n```\nversion 0\n```", "make golden"},
		{"```\nbin/kafkasim version\n```\nprints among others\n```\nversion 0\n```", "no command above prints this"},
		{"```\njq . result.json\n```", "no command above prints this"},
		{
			"```yaml\n# .github/workflows/a.yaml\njobs: {a: {steps: [{uses: actions/checkout@v7}, " +
				"{run: ls kafkasim/go.mod}]}}\n```",
			"ends with 2",
		},
		{
			"```yaml\n# .github/workflows/a.yaml\njobs: {a: {steps: [{uses: actions/checkout@v7, " +
				"with: {repository: a/kafkasim, path: kafkasim}}]}}\n```",
			"nobody says",
		},
	} {
		got := strings.Join(parseDocPage("docs/page.md", c.text+"\n").runCommandsAndCheckOutput(t, false), "\n")
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("of\n%s\nis said %q, want %q", c.text, got, c.want)
		}
	}
}

// A docCommand is a shell command from the docs, typed by the user or run by a CI workflow,
// together with its output.
type docCommand struct {
	text           string
	lineNumber     int  // line of the documentation page on which the command appears
	isWorkflowStep bool // true for a CI workflow step, which stops at the first failing command
	isOutputShown  bool // true if the documentation page shows the command's output

	stdout, stderr, exitCode string
}

// A commandStub replaces documented commands that a test cannot run. An empty replacement skips the
// command.
type commandStub struct{ pattern, reason, replacement string }

func commandStubs() []commandStub {
	archive := `kafkasim-` + regexp.QuoteMeta(kafkasim.Version) + `-linux-amd64`
	return []commandStub{
		{`^git clone <this repository> kafkasim && cd kafkasim$`, "commands run in a clone's root already", ""},
		{
			`(?m)^go build -C "\$GITHUB_ACTION_PATH" `,
			"a build takes seconds, and .ci/install does it",
			`mkdir -p "$RUNNER_TEMP/kafkasim" && cp bin/kafkasim "$RUNNER_TEMP/kafkasim/"`,
		},
		{
			`(?s)^rm -rf .*git clone .* "<URL of kafkasim>" .* go build -C `,
			"TestGitLabJobRebuildsWhenTheSourceChanges runs it",
			"mkdir -p .kafkasim/bin && cp bin/kafkasim .kafkasim/bin/",
		},
		{`^make build$`, "bin/kafkasim is there", ""},
		{`^export PATH="\$PWD/bin:`, "the test's kafkasim is on the path already", ""},
		{`^make run +#`, "docs/guide.md runs its scenario", ""},
		{
			`^bin/kafkasim bounds docs/examples/cluster.yaml --faults 2 --write`,
			"docs/worst-case.md searches that file",
			"",
		},
		{`^make test +#`, ".ci/run runs it", ""},
		{
			`^bin/kafkasim init --from-cluster .* --look 10s mine.yaml$`,
			"TestRealYourCluster does that to a cluster, which wrote this",
			"cp docs/your-cluster/mine.yaml mine.yaml",
		},
		{`^bin/kafkasim init --from-cluster .* --prometheus `, "TestInitFromPrometheus does it", ""},
		{
			`^go install -C kafkasim ./cmd/kafkasim$`,
			"a build takes seconds, and .ci/install does it",
			"ls kafkasim/go.mod kafkasim/cmd/kafkasim/main.go",
		},
		{`^go install \./cmd/kafkasim `, ".ci/install installs it", ""},
		{
			`^(sha256sum --ignore-missing -c SHA256SUMS$|tar xzf ` + archive + `.tar.gz$|` + archive +
				`/kafkasim run )`,
			".ci/install unpacks an archive and runs it",
			"",
		},
		{
			`^sudo (dpkg|rpm) -i ` + archive + `\.(deb|rpm)$`,
			"it changes the system; .ci/install installs the Debian package",
			"",
		},
		{`^bin/kafkasim serve`, "it runs until it is interrupted; TestServeGivesTheSameBytesAsRun starts it", ""},
		{`^podman (build|run) `, "it needs a container engine", ""},
		{
			`^bin/kafkasim plan .* --optimize --safety --report decision.html$`,
			"it takes a minute; costs.txtar calculates the same page",
			"",
		},
		{`^kafka-producer-perf-test.sh `, "it needs a cluster", ""},
		{`^promtool `, "it needs Prometheus", ""},
		{`^curl .* http://prometheus:9090/`, "it needs a cluster's Prometheus", ""},
		{
			`^(bin/)?kafkasim verify ([a-z-]+$|--suite [a-z]+ --seed |docs/examples/\S+ --keep )`,
			"it runs real Kafka",
			"",
		},
	}
}

// runCommandsAndCheckOutput runs the commands of a page and returns the differences from what the page shows. If
// update is set, it rewrites outdated output in the page.
func (p docPage) runCommandsAndCheckOutput(t *testing.T, update bool) []string {
	t.Helper()
	placeholder := regexp.MustCompile(`<[A-Za-z][^<>()|&;]*>|…|\$\{\{`)
	var problems []string
	addProblem := func(line int, format string, args ...any) {
		problems = append(problems, fmt.Sprintf("%s:%d: ", p.name, line)+fmt.Sprintf(format, args...))
	}
	installed := strings.Contains(p.text, "[installed](install.md)") || p.name == "docs/install.md" ||
		strings.Contains(p.text, `export PATH="$PWD/bin:$PATH"`)
	var all []*docCommand
	last := make([]*docCommand, len(p.codeBlocks)) // for each code block, the last command in or before it
	for i, b := range p.codeBlocks {
		for _, c := range append(b.shellCommands(), b.workflowSteps()...) {
			for _, s := range commandStubs() {
				if regexp.MustCompile(s.pattern).MatchString(c.text) {
					c.text = s.replacement
				}
			}
			if placeholder.MatchString(c.text) {
				addProblem(c.lineNumber, "nobody has filled in what is left open: %s", c.text)
			} else if strings.HasPrefix(c.text, "kafkasim ") && !installed && !c.isWorkflowStep {
				addProblem(c.lineNumber, "a clone has bin/kafkasim, and the page does not say to install it: %s",
					c.text)
			} else if c.text != "" {
				c.isOutputShown = i+1 < len(p.codeBlocks) && p.isOutputBlock(i+1)
				all = append(all, &c)
			}
		}
		if len(all) > 0 {
			last[i] = all[len(all)-1]
		}
	}
	dir := p.newWorkDir(t)
	runInShell(t, dir, all)
	if update {
		t.Run("pictures", func(t *testing.T) { p.updatePictures(t, dir) }) // It is skipped without Chromium.
	}
	for _, c := range all {
		// Exit codes 99 (an objective failed) and 98 (too few runs to decide an objective) are
		// valid outcomes for a documented command.
		judges := regexp.MustCompile(`(?s)kafkasim (run|verify|audit|plan .* --traffic|check .* --set) `)
		isVerdict := judges.MatchString(c.text) && (c.exitCode == "99" || c.exitCode == "98")
		if c.exitCode != "0" && !isVerdict {
			addProblem(c.lineNumber, "%s\nends with %s: %s%s",
				c.text, cmp.Or(c.exitCode, "the shell"), c.stderr, c.stdout)
		}
	}
	return append(problems, p.compareOutputs(t, dir, last, update)...)
}

// isOutputBlock reports whether block i shows program output rather than commands or a file.
func (p docPage) isOutputBlock(i int) bool {
	return p.codeBlocks[i].language == "" && p.codeBlocks[i].shellCommands() == nil
}

// compareOutputs compares the output blocks of a page with what its commands printed or wrote to
// files.
func (p docPage) compareOutputs(t *testing.T, dir string, last []*docCommand, update bool) []string {
	t.Helper()
	var problems []string
	text := p.text
	for i, b := range slices.Backward(p.codeBlocks) {
		c := last[i]
		switch {
		case !p.isOutputBlock(i):
		case c != nil && !p.isOutputBlock(i-1) && !strings.Contains(strings.ToLower(b.precedingProse), "among others"):
			if b.text == c.stdout {
				continue
			}
			text = text[:b.byteOffset] + c.stdout + text[b.byteOffset+len(b.text):]
			if !update {
				problems = append(problems, fmt.Sprintf("%s:%d: output of %s differs (make golden rewrites it):\n%s",
					p.name, b.lineNumber, c.text, golden.Diff(b.text, c.stdout)))
			}
		default:
			printed := readRegularFiles(t, dir, repoRoot+"/"+strings.TrimSuffix(p.name, ".md"))
			if c != nil {
				printed = append(printed, c.stdout)
			}
			if !slices.ContainsFunc(printed, func(output string) bool { return containsLinesInOrder(output, b.text) }) {
				problems = append(problems, fmt.Sprintf("%s:%d: no command above prints this, and no file has it:\n%s",
					p.name, b.lineNumber, b.text))
			}
		}
	}
	if update && text != p.text {
		writeFileUnder(t, repoRoot, p.name, text)
	}
	return problems
}

// containsLinesInOrder reports whether text contains all non-blank lines of excerpt, in order.
func containsLinesInOrder(text, excerpt string) bool {
	text = "\n" + text
	for line := range strings.Lines(excerpt) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		_, rest, ok := strings.Cut(text, "\n"+line)
		if !ok {
			return false
		}
		text = "\n" + rest
	}
	return true
}

// readRegularFiles returns the contents of the regular files in the folders. It skips symlinks.
func readRegularFiles(t *testing.T, folders ...string) []string {
	t.Helper()
	var all []string
	for _, folder := range folders {
		// Ignore the error, because most documentation pages have no directory of example files.
		entries, _ := os.ReadDir(folder)
		for _, e := range entries {
			if e.Type().IsRegular() {
				all = append(all, mustReadFile(t, filepath.Join(folder, e.Name())))
			}
		}
	}
	return all
}

// newWorkDir returns a temporary directory that mimics the root of a repository clone. It also
// holds the configuration files that a reader of the docs is assumed to have
// (testdata/docs/reader.txtar), and the files that the page shows.
func (p docPage) newWorkDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	clone := mustAbs(t, repoRoot)
	entries, err := os.ReadDir(clone)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if !slices.Contains([]string{"bin", "out", ".git"}, e.Name()) {
			if err := os.Symlink(filepath.Join(clone, e.Name()), filepath.Join(dir, e.Name())); err != nil {
				t.Fatal(err)
			}
		}
	}
	// This wrapper script replaces the binary that `make build` would create.
	writeFileUnder(t, dir, "bin/kafkasim", "#!/bin/sh\nexec kafkasim \"$@\"\n")
	if err := os.Chmod(dir+"/bin/kafkasim", 0o700); err != nil {
		t.Fatal(err)
	}
	userFiles := txtar.Parse([]byte(mustReadFile(t, "testdata/docs/reader.txtar")))
	for _, f := range userFiles.Files {
		// Skip example files that a command on the documentation page creates itself.
		if !strings.Contains(p.text, "init --from server.properties "+f.Name) {
			writeFileUnder(t, dir, f.Name, string(f.Data))
		}
	}
	for _, b := range p.codeBlocks {
		if b.fileName() != "" {
			writeFileUnder(t, dir, b.fileName(), b.text)
		}
	}
	return dir
}

func mustAbs(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// runInShell runs the commands in order in one bash process and stores their output and exit codes.
func runInShell(t *testing.T, dir string, commands []*docCommand) {
	t.Helper()
	// Disable programs that could have effects outside the test directory; commands that use them
	// need a commandStub. Also unset make's environment variables. Otherwise a nested make would
	// print its working directory, which a user would not see.
	script := "unset MAKELEVEL MAKEFLAGS MFLAGS\nfor program in curl docker git podman sudo; " +
		"do eval \"$program() { echo 'no test runs $program'; return 1; }\"; done\n"
	out := t.TempDir()
	for i, c := range commands {
		text := c.text
		brief := "1"
		if c.isWorkflowStep {
			text = "(set -eo pipefail\nexport GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.md " +
				"GITHUB_OUTPUT=output.txt GITHUB_ACTION_PATH=\"$CLONE\" RUNNER_TEMP=\"$PWD/temp\"\n" + text + "\n)"
		}
		if c.isOutputShown {
			brief = ""
		}
		writeFileUnder(t, out, strconv.Itoa(i), text+"\n")
		script += fmt.Sprintf("export KAFKASIM_BRIEF=%s\n. %s/%d >%[2]s/%[3]d.stdout 2>%[2]s/%[3]d.stderr "+
			"</dev/null\necho -n $? >%[2]s/%[3]d.code\n", brief, out, i)
	}
	shell := exec.CommandContext(t.Context(), "bash", "-c", script)
	shell.Dir = dir
	shell.Env = append(os.Environ(), "COLUMNS=100", "CLONE="+mustAbs(t, repoRoot),
		diskcache.Variable+"="+t.TempDir()) // As for a reader, later commands reuse the runs of earlier ones.
	if text, err := shell.CombinedOutput(); err != nil {
		t.Errorf("the shell ends: %v\n%s", err, text)
	}
	for i, c := range commands {
		read := func(suffix string) string {
			// Ignore the error, because the output file is missing if the shell exited early.
			text, _ := os.ReadFile(fmt.Sprintf("%s/%d.%s", out, i, suffix))
			return string(text)
		}
		c.stdout, c.stderr, c.exitCode = read("stdout"), read("stderr"), read("code")
	}
}

// mainForDocCommands is the kafkasim entry point for commands from the docs. KAFKASIM_BRIEF is set
// if the page does not show the command's output. In that case the command uses few runs and no
// search, and the flow and yearly models return an empty result instead of simulating.
func mainForDocCommands() {
	few := map[string]string{
		"run": "--runs=2", "compare": "--runs=2", "verify": "--runs=40", "check": "--set=replications=2",
	}
	unlimited := []string{"plan"}
	if _, isFromPage := os.LookupEnv("KAFKASIM_BRIEF"); isFromPage {
		unlimited = append(unlimited, "check")
	}
	os.Args = slices.Concat(os.Args[:1], withoutDefaultTimeLimit(os.Args[1:], unlimited...))

	needsSeries := slices.Contains(os.Args, "--with") // A brief run of the flow model has none to compare.
	switch isBrief := os.Getenv("KAFKASIM_BRIEF") != "" && len(os.Args) >= 2 && !needsSeries; {
	case isBrief:
	case os.Getenv(skipSearchVariable) == "":
		main()
	default:
		//nolint:forbidigo // as below
		os.Exit(subprocessProgram().run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
	}
	if few[os.Args[1]] != "" && !slices.Contains(os.Args, "--runs") {
		os.Args = append(os.Args, few[os.Args[1]])
	}
	p := program{
		simulateRunRange: models.SimulateRunRange,
		checkMeasurable:  checkMeasurable,
		findEngineSize:   fakeEngine{}.findSize,
		getenv:           os.Getenv,
		skipSearch:       true,
	}
	p.simulate = func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if plane, err := models.ChooseModel(spec, o.Plane); err == nil && plane != "batch" {
			return &result.Set{
				Version: kafkasim.Version, Origin: result.Simulated, Plane: plane, Scenario: spec.Name,
				Replications: spec.Replications,
			}, nil
		}
		return models.Simulate(ctx, spec, o)
	}
	//nolint:forbidigo // this function is the entry point of a test command
	os.Exit(p.run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}
