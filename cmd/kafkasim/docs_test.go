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

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestDocs copies each command of README.md and docs/ into a shell, page by page and in the page's
// order, from a folder like a clone's root, and compares what the page shows of its output. A page
// shows all that a command prints, unless it says "among others" in between. A text that no command
// prints has to stand in a file that a command wrote, or in the page's own folder.
func TestDocs(t *testing.T) {
	t.Parallel()
	var typed []string
	for _, p := range pages(t) {
		for _, b := range p.blocks {
			for _, c := range append(b.commands(), b.steps()...) {
				typed = append(typed, c.text)
			}
		}
		t.Run(p.name, func(t *testing.T) {
			effort.Slow(t)
			t.Parallel()
			for _, problem := range p.tryOut(t, os.Getenv("GOLDEN") == "update") {
				t.Error(problem)
			}
		})
	}
	for _, s := range standIns() {
		if !slices.ContainsFunc(typed, regexp.MustCompile(s.pattern).MatchString) {
			t.Errorf("no page has %s any more, which is left out since %s", s.pattern, s.why)
		}
	}
}

// TestDocsThatDoNotWork: what is wrong with a page is found, whatever it is.
func TestDocsThatDoNotWork(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, want string }{
		{"```\nbin/kafkasim version\n```", ""},
		{"```\nbin/kafkasim verzion\n```", "there is no command"},
		{"```\nbin/kafkasim version && false\n```", "ends with 1"},
		{"```\nbin/kafkasim check frozen-leader\n```", "ends with 99"},
		{"```\nbin/kafkasim run <your scenario>\n```", "nobody has filled in"},
		{"```\nbin/kafkasim version\n```\n\n```\nversion 0\n```", "GOLDEN=update"},
		{"```\nbin/kafkasim version\n```\nprints among others\n```\nversion 0\n```", "no command above prints this"},
		{"```\njq . result.json\n```", "no command above prints this"},
		{"```yaml\n# .github/workflows/a.yaml\njobs: {a: {steps: [{uses: actions/checkout@v7}, {run: ls kafkasim/go.mod}]}}\n```", "ends with 2"},
		{"```yaml\n# .github/workflows/a.yaml\njobs: {a: {steps: [{uses: actions/checkout@v7, with: {repository: a/kafkasim, path: kafkasim}}]}}\n```", "nobody says"},
	} {
		got := strings.Join(pageOf("docs/page.md", c.text+"\n").tryOut(t, false), "\n")
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("of\n%s\nis said %q, want %q", c.text, got, c.want)
		}
	}
}

// A command is what a reader types, or what a workflow runs.
type command struct {
	text  string
	line  int  // of the page
	step  bool // of a workflow, which ends at the first error
	shown bool // the page shows what it prints

	stdout, stderr, code string
}

// A standIn is for commands that no test can run, for the reason given: nothing, or what does the same here.
type standIn struct{ pattern, why, instead string }

func standIns() []standIn {
	archive := `kafkasim-` + regexp.QuoteMeta(version) + `-linux-amd64`
	return []standIn{
		{`^git clone <this repository> kafkasim && cd kafkasim$`, "commands run in a clone's root already", ""},
		{`^CGO_ENABLED=0 go build -C "\$GITHUB_ACTION_PATH" `, "a build takes seconds, and .ci/install does it", `mkdir -p "$RUNNER_TEMP/kafkasim" && cp bin/kafkasim "$RUNNER_TEMP/kafkasim/"`},
		{`(?s)^rm -rf .*git clone .* "<URL of kafkasim>" .* go build -C `, "TestGitLabJobRebuildsWhenTheSourceChanges runs it", "mkdir -p .kafkasim/bin && cp bin/kafkasim .kafkasim/bin/"},
		{`^make build$`, "bin/kafkasim is there", ""},
		{`^bin/kafkasim init --from-cluster .* --look 10s mine.yaml$`, "TestRealYourCluster does that to a cluster, which wrote this", "cp docs/your-cluster/mine.yaml mine.yaml"},
		{`^bin/kafkasim init --from-cluster .* --prometheus `, "TestInitFromPrometheus does it", ""},
		{`^go install -C kafkasim ./cmd/kafkasim$`, "a build takes seconds, and .ci/install does it", "ls kafkasim/go.mod kafkasim/cmd/kafkasim/main.go"},
		{`^go install \./cmd/kafkasim `, ".ci/install installs it", ""},
		{`^(sha256sum -c SHA256SUMS$|tar xzf ` + archive + `.tar.gz$|` + archive + `/kafkasim run )`, ".ci/install unpacks an archive and runs it", ""},
		{`^podman (build|run) `, "it needs a container engine", ""},
		{`^promtool `, "it needs Prometheus", ""},
		{`^curl .* http://prometheus:9090/`, "it needs a cluster's Prometheus", ""},
		{`^make kafka-image$`, "it builds an image of real Kafka", ""},
		{`^bin/kafkasim verify [a-z-]+$`, "it runs real Kafka", ""},
		{`^go test \./models -run TestDayAgainstTruth `, "it takes minutes", ""},
	}
}

// tryOut runs the commands of a page, and says what is not as the page has it.
func (p page) tryOut(t *testing.T, update bool) []string {
	t.Helper()
	open := regexp.MustCompile(`<[A-Za-z][^<>()|&;]*>|…|\$\{\{`)
	var problems []string
	say := func(line int, format string, args ...any) {
		problems = append(problems, fmt.Sprintf("%s:%d: ", p.name, line)+fmt.Sprintf(format, args...))
	}
	installed := strings.Contains(p.text, "[installed](install.md)") || p.name == "docs/install.md"
	var all []*command
	last := make([]*command, len(p.blocks)) // that was typed when a block is reached
	for i, b := range p.blocks {
		for _, c := range append(b.commands(), b.steps()...) {
			for _, s := range standIns() {
				if regexp.MustCompile(s.pattern).MatchString(c.text) {
					c.text = s.instead
				}
			}
			if open.MatchString(c.text) {
				say(c.line, "nobody has filled in what is left open: %s", c.text)
			} else if strings.HasPrefix(c.text, "kafkasim ") && !installed && !c.step {
				say(c.line, "a clone has bin/kafkasim, and the page does not say to install it: %s", c.text)
			} else if c.text != "" {
				c.shown = i+1 < len(p.blocks) && p.shows(i+1)
				all = append(all, &c)
			}
		}
		if len(all) > 0 {
			last[i] = all[len(all)-1]
		}
	}
	dir := p.folder(t)
	carryOut(t, dir, all)
	for _, c := range all {
		// An objective that fails is an answer, and so is one that few runs do not settle.
		answers := regexp.MustCompile(`kafkasim (run|verify) `).MatchString(c.text) && (c.code == "99" || c.code == "98")
		if c.code != "0" && !answers {
			say(c.line, "%s\nends with %s: %s%s", c.text, cmp.Or(c.code, "the shell"), c.stderr, c.stdout)
		}
	}
	return append(problems, p.compare(t, dir, last, update)...)
}

// shows says whether a block is text that somebody has printed.
func (p page) shows(i int) bool {
	return p.blocks[i].language == "" && p.blocks[i].commands() == nil
}

// compare holds the texts that a page shows against what its commands have printed and written.
func (p page) compare(t *testing.T, dir string, last []*command, update bool) []string {
	t.Helper()
	var problems []string
	text := p.text
	for i, b := range slices.Backward(p.blocks) {
		c := last[i]
		switch {
		case !p.shows(i):
		case c != nil && !p.shows(i-1) && !strings.Contains(strings.ToLower(b.prose), "among others"):
			if b.text == c.stdout {
				continue
			}
			if text = text[:b.at] + c.stdout + text[b.at+len(b.text):]; !update {
				problems = append(problems, fmt.Sprintf("%s:%d: %s prints (GOLDEN=update writes it into the page):\n%s", p.name, b.line, c.text, c.stdout))
			}
		default:
			printed := textsIn(t, dir, root+"/"+strings.TrimSuffix(p.name, ".md"))
			if c != nil {
				printed = append(printed, c.stdout)
			}
			if !slices.ContainsFunc(printed, func(whole string) bool { return hasLines(whole, b.text) }) {
				problems = append(problems, fmt.Sprintf("%s:%d: no command above prints this, and no file has it:\n%s", p.name, b.line, b.text))
			}
		}
	}
	if update && text != p.text {
		write(t, root, p.name, text)
	}
	return problems
}

// hasLines says whether whole has all lines of part, in their order.
func hasLines(whole, part string) bool {
	whole = "\n" + whole
	for line := range strings.Lines(part) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		_, rest, is := strings.Cut(whole, "\n"+line)
		if !is {
			return false
		}
		whole = "\n" + rest
	}
	return true
}

// textsIn are the texts of all files in folders, but for those that links lead to.
func textsIn(t *testing.T, folders ...string) []string {
	t.Helper()
	var all []string
	for _, folder := range folders {
		entries, _ := os.ReadDir(folder) // most pages have none of their own
		for _, e := range entries {
			if e.Type().IsRegular() {
				all = append(all, content(t, filepath.Join(folder, e.Name())))
			}
		}
	}
	return all
}

// folder is a clone's root with what the reader of a page has: files of his own cluster
// (testdata/docs/reader.txtar), and those that the page shows.
func (p page) folder(t *testing.T) string {
	t.Helper()
	dir, clone := t.TempDir(), absolute(t, root)
	entries, err := os.ReadDir(clone)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range entries {
		if e.Name() != "bin" && e.Name() != ".git" {
			if err := os.Symlink(filepath.Join(clone, e.Name()), filepath.Join(dir, e.Name())); err != nil {
				t.Fatal(err)
			}
		}
	}
	write(t, dir, "bin/kafkasim", "#!/bin/sh\nexec kafkasim \"$@\"\n") // what make build would write
	if err := os.Chmod(dir+"/bin/kafkasim", 0o700); err != nil {
		t.Fatal(err)
	}
	reader := txtar.Parse([]byte(content(t, "testdata/docs/reader.txtar")))
	for _, f := range reader.Files {
		if !strings.Contains(p.text, "init --from server.properties "+f.Name) { // else the page makes it
			write(t, dir, f.Name, string(f.Data))
		}
	}
	for _, b := range p.blocks {
		if b.file() != "" {
			write(t, dir, b.file(), b.text)
		}
	}
	return dir
}

func absolute(t *testing.T, path string) string {
	t.Helper()
	path, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// carryOut types commands into one shell, one after the other.
func carryOut(t *testing.T, dir string, commands []*command) {
	t.Helper()
	// Nothing reaches further than the folder, unless a standIn says how.
	// A make that make has started says where it is, and a reader's has not.
	script := "unset MAKELEVEL MAKEFLAGS MFLAGS\nfor program in curl docker git podman; do eval \"$program() { echo 'no test runs $program'; return 1; }\"; done\n"
	out := t.TempDir()
	for i, c := range commands {
		text, brief := c.text, "1"
		if c.step {
			text = "(set -eo pipefail\nexport GITHUB_ACTIONS=true GITHUB_STEP_SUMMARY=summary.md GITHUB_OUTPUT=output.txt GITHUB_ACTION_PATH=\"$CLONE\" RUNNER_TEMP=\"$PWD/temp\"\n" + text + "\n)"
		}
		if c.shown {
			brief = ""
		}
		write(t, out, strconv.Itoa(i), text+"\n")
		script += fmt.Sprintf("export KAFKASIM_BRIEF=%s\n. %s/%d >%[2]s/%[3]d.stdout 2>%[2]s/%[3]d.stderr </dev/null\necho -n $? >%[2]s/%[3]d.code\n", brief, out, i)
	}
	shell := exec.CommandContext(t.Context(), "bash", "-c", script)
	shell.Dir = dir
	shell.Env = append(os.Environ(), "COLUMNS=100", "CLONE="+absolute(t, root))
	if text, err := shell.CombinedOutput(); err != nil {
		t.Errorf("the shell ends: %v\n%s", err, text)
	}
	for i, c := range commands {
		read := func(what string) string {
			text, _ := os.ReadFile(fmt.Sprintf("%s/%d.%s", out, i, what)) // without one the shell has ended before
			return string(text)
		}
		c.stdout, c.stderr, c.code = read("stdout"), read("stderr"), read("code")
	}
}

// docsMain is kafkasim as the docs' commands call it. Where nobody looks at the figures there are few
// runs, and of days and years none: the command reads its files and writes a result without figures.
func docsMain() {
	few := map[string]string{"run": "--runs=2", "compare": "--runs=2", "verify": "--runs=40", "check": "--set=replications=2"}
	if os.Getenv("KAFKASIM_BRIEF") == "" || len(os.Args) < 2 {
		main()
	}
	if few[os.Args[1]] != "" && !slices.Contains(os.Args, "--runs") {
		os.Args = append(os.Args, few[os.Args[1]])
	}
	p := program{simulatePart: partWithinMemory, measurable: measurable, getenv: os.Getenv}
	p.simulate = func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if plane, err := models.ChoosePlane(spec, o.Plane); err == nil && plane != "batch" {
			return &result.Set{Header: result.Header{Version: version, Origin: result.Simulated, Plane: plane, Scenario: spec.Name}, Replications: spec.Replications}, nil
		}
		return models.Simulate(ctx, spec, o)
	}
	os.Exit(p.run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr)) //nolint:forbidigo // it is the main of a command
}
