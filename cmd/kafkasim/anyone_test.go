package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/effort"
)

// TestWhatIsValidRuns: whatever anyone writes and `validate` calls valid is run, without a crash, in a minute of
// two processors and a gigabyte. To look at one: KAFKASIM_LONG=1 go test ./cmd/kafkasim -run TestWhatIsValidRuns/^17$ -v.
func TestWhatIsValidRuns(t *testing.T) {
	t.Parallel()
	for seed := range uint64(effort.Choose(1, 2, 500)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			dir, text := t.TempDir(), written(seed)
			for _, f := range anyonesFiles() {
				if err := os.WriteFile(filepath.Join(dir, f.Name), []byte(f.Text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			if err := os.WriteFile(filepath.Join(dir, "any.yaml"), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			call := func(args ...string) (int, string, *syscall.Rusage) {
				// Whoever takes more is ended before the machine has no memory left.
				cmd := exec.CommandContext(t.Context(), "sh", append([]string{"-c", `ulimit -v 4000000; ulimit -t 120; exec kafkasim "$@"`, "sh"}, args...)...)
				cmd.Dir = dir
				out, _ := cmd.CombinedOutput() // the exit code says it
				return cmd.ProcessState.ExitCode(), string(out), cmd.ProcessState.SysUsage().(*syscall.Rusage)
			}
			valid, _, _ := call("validate", "any.yaml")
			code, out, used := call("run", "any.yaml", "--quiet", "--json", "any.json")
			t.Logf("%s\nexit code %d after %v, %d MiB\n%s", text, code, time.Duration(used.Utime.Nano()+used.Stime.Nano()), used.Maxrss>>10, out)
			switch refused := code == exitInvalid; {
			case refused != (valid == exitInvalid):
				t.Errorf("validate ends with %d, run with %d", valid, code)
			case refused:
			case code != exitDone && code != exitFailed && code != exitInconclusive || strings.Contains(out, "panic"):
				t.Errorf("it ends with %d", code)
			case used.Maxrss > 1<<20: // KiB
				t.Errorf("it takes %d MiB", used.Maxrss>>10)
			}
		})
	}
}
