package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/cmd/internal/diskcache"
	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
)

func TestMain(m *testing.M) {
	render.ServeIfChild()
	turnOffCache()
	kafkasim.Version = "0.2.0" // Docs and golden files must not depend on the tag or commit.
	testscript.Main(m, map[string]func(){
		"kafkasim": mainForDocCommands, "kafkasim-fake": fakeMain, "kafkasim-measured": mainWithPeakMemory,
	})
}

// turnOffCache keeps the tests and their subprocesses from using the developer's cache. A test can still give a
// subprocess a folder.
func turnOffCache() {
	isSubprocess := !strings.HasSuffix(os.Args[0], ".test")
	if !isSubprocess || os.Getenv(diskcache.Variable) == "" {
		_ = os.Setenv(diskcache.Variable, diskcache.Off) // The name and the value are valid.
	}
}

// skipSearchVariable is set for the subprocesses whose output is checked for neither the faults that matter nor the
// fixes. They skip the search for these, which often takes longer than the simulation, and give the worst case a
// small budget.
const skipSearchVariable = "KAFKASIM_TEST_SKIP_SEARCH"

// subprocessProgram returns the program that the tests start as a subprocess.
func subprocessProgram() program {
	p := newProgram()
	if os.Getenv(skipSearchVariable) != "" {
		p.skipSearch = true
		p.worstCaseShare = 0.2
	}
	return p
}

// TestCommandScripts runs the shell-like scripts in testdata/*.txtar. make long runs those that start with "# long".
func TestCommandScripts(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	files = slices.DeleteFunc(files, func(path string) bool {
		return strings.HasPrefix(mustReadFile(t, path), "# long\n") != effort.IsLong()
	})

	testscript.Run(t, testscript.Params{
		Files:               nonempty.List(t, files),
		UpdateScripts:       golden.IsUpdating(),
		RequireExplicitExec: true,
		Cmds:                map[string]func(*testscript.TestScript, bool, []string){"exits": assertExitCode},
		Setup: func(env *testscript.Env) error {
			env.Setenv("COLUMNS", "100")
			env.Setenv("GOGC", os.Getenv("GOGC")) // The Makefile raises it to save CPU time.
			return nil
		},
	})
}

// assertExitCode implements the script command "exits CODE COMMAND ARGS...", which runs a command
// and checks its exit code.
func assertExitCode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE COMMAND ARGS...")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	err = ts.Exec(args[1], args[2:]...)
	var exitErr *exec.ExitError
	switch {
	case errors.As(err, &exitErr):
		got = exitErr.ExitCode()
	case err != nil:
		ts.Fatalf("%s: %v", strings.Join(args[1:], " "), err)
	}
	if got != want {
		ts.Fatalf("%s: exit code %d, want %d", strings.Join(args[1:], " "), got, want)
	}
}
