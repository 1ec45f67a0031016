//go:build lint

package tidy

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

func readRepositoryFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// action.yml and the Makefile list the source folders whose changes trigger a rebuild. Both lists
// must include every folder that the kafkasim binary is built from, or users get a stale binary.
func TestActionAndMakefileListAllSourceFolders(t *testing.T) {
	t.Parallel()
	needed := []string{"go.mod", "go.sum"}
	for _, p := range goList(t, "-deps", "-json=ImportPath", modulePath+"/cmd/kafkasim") {
		if path, own := strings.CutPrefix(p.ImportPath, modulePath+"/"); own {
			folder, _, _ := strings.Cut(path, "/")
			needed = append(needed, folder)
		}
	}
	if !slices.Contains(needed, "sim") {
		t.Fatalf("go list found only %v", needed)
	}
	for _, c := range []struct{ file, pattern string }{
		{"action.yml", `key=.* find (.*) -type f`},
		{"Makefile", `(?m)^bin/kafkasim: (.*) -name testdata`},
	} {
		found := regexp.MustCompile(c.pattern).FindStringSubmatch(readRepositoryFile(t, c.file))
		if found == nil {
			t.Fatalf("%s has no list of sources", c.file)
		}
		for _, source := range slices.Compact(slices.Sorted(slices.Values(needed))) {
			if !slices.Contains(strings.Fields(found[1]), source) {
				t.Errorf("%s does not list %s, which the binary is built from", c.file, source)
			}
		}
	}
}

// gitLabTemplate returns the inputs and the job of the GitLab template.
func gitLabTemplate(t *testing.T) (inputs map[string]struct{ Default string }, job map[string]any) {
	t.Helper()
	head, body, _ := strings.Cut(readRepositoryFile(t, "templates/check.yml"), "\n---\n")
	var header struct {
		Spec struct {
			Inputs map[string]struct{ Default string }
		}
	}
	var jobs map[string]map[string]any
	if err := yaml.Unmarshal([]byte(head), &header); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal([]byte(body), &jobs); err != nil || len(jobs) != 1 {
		t.Fatalf("the template must define one job and no workflow or stages: %v, %v", jobs, err)
	}
	return header.Spec.Inputs, jobs["kafkasim"]
}

// The GitLab job must have no rules, so that it joins the project's existing pipeline (a branch
// pipeline, or whatever workflow:rules allows). A rule for merge requests would create a separate
// pipeline, and GitLab would then require only that pipeline to succeed before a merge.
//
// Source: GitLab's lib/gitlab/ci/config/entry/processable.rb and
// doc/user/project/merge_requests/auto_merge.md.
func TestGitLabJobJoinsTheExistingPipeline(t *testing.T) {
	t.Parallel()
	inputs, job := gitLabTemplate(t)
	for _, key := range []string{"rules", "only", "except"} {
		if job[key] != nil {
			t.Errorf("the job has %s: %v", key, job[key])
		}
	}
	if job["stage"] != "$[[ inputs.stage ]]" || inputs["stage"].Default != "test" {
		t.Errorf("the stage is %v, with the default %q", job["stage"], inputs["stage"].Default)
	}
}

// The test runs the GitLab job's build script against a local git repository, with a shell function
// in place of the go command. That function fails if it could find the project's go.work.
func TestGitLabJobRebuildsWhenTheSourceChanges(t *testing.T) {
	t.Parallel()
	_, job := gitLabTemplate(t)
	if key := job["cache"].(map[string]any)["key"].(string); strings.Contains(key, "inputs.") {
		t.Errorf("the cache key %q depends on an input, but GitLab rejects a key with a slash", key)
	}
	build := strings.NewReplacer("$[[ inputs.kafkasim ]]", "file://$PWD/upstream", "$[[ inputs.version ]]",
		"$1").Replace(job["script"].([]any)[0].(string))
	shell := exec.CommandContext(t.Context(), "bash", "-ec", `
go() { [ "$GOWORK" = off ]; mkdir -p .kafkasim/bin; install .kafkasim/source/text .kafkasim/bin/kafkasim; echo -n 'built '; }
publish() { echo $1 > upstream/text; git -C upstream add text; git -C upstream -c user.name=test -c user.email=test@example.com commit -qm $1; }
job() { `+build+`
cat .kafkasim/bin/kafkasim; }
git init -qb main upstream; git -C upstream config uploadpack.allowFilter true
publish one; git -C upstream tag v1; git -C upstream branch release/1; first=$(git -C upstream rev-parse --short HEAD)
job main; job main
publish two
job main; job v1; job release/1; job $first`)
	shell.Dir = t.TempDir()
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + shell.Dir, "GIT_CONFIG_NOSYSTEM=1"}
	out, err := shell.CombinedOutput()
	if want := "built one\none\nbuilt two\nbuilt one\none\none\n"; err != nil || string(out) != want {
		t.Errorf("got %v:\n%s\nwant:\n%s", err, out, want)
	}
}

// The action must save its binary before a failing check ends the job, and must not replace a usable Go.
func TestActionSavesItsCacheAndKeepsTheJobsGo(t *testing.T) {
	t.Parallel()
	var action struct {
		Runs struct{ Steps []struct{ Uses, If string } }
	}
	if err := yaml.Unmarshal([]byte(readRepositoryFile(t, "action.yml")), &action); err != nil {
		t.Fatal(err)
	}
	conditions := map[string]string{}
	for _, step := range action.Runs.Steps[:len(action.Runs.Steps)-1] {
		name, _, _ := strings.Cut(step.Uses, "@")
		conditions[name] = step.If
	}
	if _, isSaved := conditions["actions/cache/save"]; !isSaved {
		t.Error("no step saves the cache before the check")
	}
	if condition := conditions["actions/setup-go"]; !strings.Contains(condition, "toolchain == ''") {
		t.Errorf("setup-go runs if %s, even if the job has a usable Go", condition)
	}
}

// Both templates accept exit code 98, so they need --require-runs to fail a check that finished no run.
// The stand-in for kafkasim exits like such a check.
func TestTemplatesFailIfNoRunFinishes(t *testing.T) {
	t.Parallel()
	var action struct {
		Runs struct{ Steps []struct{ Run string } }
	}
	if err := yaml.Unmarshal([]byte(readRepositoryFile(t, "action.yml")), &action); err != nil {
		t.Fatal(err)
	}
	_, job := gitLabTemplate(t)
	script := job["script"].([]any)
	steps := action.Runs.Steps
	gitLab := regexp.MustCompile(`\$\[\[.*?]]`).ReplaceAllString(script[len(script)-1].(string), "")
	for _, step := range []string{steps[len(steps)-1].Run, gitLab} {
		shell := exec.CommandContext(t.Context(), "bash", "-ec", `
mkdir -p kafkasim .kafkasim/bin
printf '#!/bin/sh\ncase "$*" in *--require-runs*) echo no run; exit 1;; esac; exit 98' > program
install program kafkasim/kafkasim; install program .kafkasim/bin/kafkasim
`+step)
		shell.Dir, shell.Env = t.TempDir(), []string{"PATH=" + os.Getenv("PATH"), "RUNNER_TEMP=."}
		if out, err := shell.CombinedOutput(); shell.ProcessState.ExitCode() != 1 || string(out) != "no run\n" {
			t.Errorf("%s\ngot %v: %s, want exit code 1", step, err, out)
		}
	}
}
