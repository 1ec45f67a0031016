package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// listDir returns the names of the entries in dir.
func listDir(t *testing.T, dir string) []string {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, e := range entries {
		all = append(all, e.Name())
	}
	return all
}

func mustReadFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestOutputFileIsReplacedAtomically(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "result.json")
	if err := os.WriteFile(path, []byte("old"), 0o640); err != nil {
		t.Fatal(err)
	}
	var manager fileManager
	f, err := manager.createOutput(path)
	if err != nil {
		t.Fatal(err)
	}
	if got := mustReadFile(t, path); got != "old" {
		t.Errorf("before the commit the file holds %q, want what it held", got)
	}
	if err := f.commit([]byte("new")); err != nil {
		t.Fatal(err)
	}
	if got := mustReadFile(t, path); got != "new" {
		t.Errorf("after the commit the file holds %q", got)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if info.Mode().Perm() != 0o640 {
		t.Errorf("mode %v, want the old file's 0640", info.Mode())
	}
	if got := listDir(t, dir); len(got) != 1 {
		t.Errorf("the folder holds %v, want the result alone", got)
	}
}

func TestAbortAllRemovesUncommittedFiles(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var manager fileManager
	f, err := manager.createOutput(filepath.Join(dir, "result.json"))
	if err != nil {
		t.Fatal(err)
	}
	if len(listDir(t, dir)) != 1 {
		t.Fatal("nothing was begun: an unwritable folder would show too late")
	}
	manager.abortAll()
	if got := listDir(t, dir); len(got) != 0 {
		t.Errorf("the folder holds %v after an interrupt", got)
	}
	if err := f.commit([]byte("new")); !errors.Is(err, errInterrupted) {
		t.Errorf("commit after an interrupt: %v", err)
	}
	if _, err := manager.createOutput(filepath.Join(dir, "other.json")); !errors.Is(err, errInterrupted) {
		t.Errorf("create after an interrupt: %v", err)
	}
	if got := listDir(t, dir); len(got) != 0 {
		t.Errorf("the folder holds %v in the end", got)
	}
}

func TestInterruptRemovesOnlyTheEmptyDirectoriesThatItCreated(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "existing"), 0o750); err != nil {
		t.Fatal(err)
	}

	var manager fileManager
	for _, path := range []string{"existing", "existing/new", "new/deeper", "unfinished", "written"} {
		if err := manager.createDir(filepath.Join(dir, path)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := manager.createOutput(filepath.Join(dir, "unfinished", "result.json")); err != nil {
		t.Fatal(err)
	}
	written, err := manager.createOutput(filepath.Join(dir, "written", "result.json"))
	if err != nil {
		t.Fatal(err)
	}
	if err := written.commit([]byte("{}")); err != nil {
		t.Fatal(err)
	}

	manager.abortWithDirs()
	if got, want := listDir(t, dir), []string{"existing", "written"}; !slices.Equal(got, want) {
		t.Errorf("the folder holds %v, want %v", got, want)
	}
	if got := listDir(t, filepath.Join(dir, "existing")); len(got) != 0 {
		t.Errorf("the existing folder holds %v", got)
	}
}

// TestOutputPreservesSymlink checks that writing through a symlink keeps the link, even if its
// target does not exist yet.
func TestOutputPreservesSymlink(t *testing.T) {
	t.Parallel()
	for _, old := range []string{"old", ""} {
		checkSymlinkPreserved(t, old)
	}
}

func checkSymlinkPreserved(t *testing.T, old string) {
	t.Helper()
	dir := t.TempDir()
	target := filepath.Join(dir, "target.json")
	link := filepath.Join(dir, "link.json")
	if old != "" {
		if err := os.WriteFile(target, []byte(old), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink("target.json", link); err != nil {
		t.Skip("no symbolic links here")
	}
	var manager fileManager
	f, err := manager.createOutput(link)
	if err != nil {
		t.Fatal(err)
	}
	if err := f.commit([]byte("new")); err != nil {
		t.Fatal(err)
	}
	if got := mustReadFile(t, target); got != "new" {
		t.Errorf("the target holds %q", got)
	}
	if info, err := os.Lstat(link); err != nil || info.Mode()&os.ModeSymlink == 0 {
		t.Errorf("the link is no link any more: %v %v", info, err)
	}
}

func TestFullDiskFailsWithoutReplacingDevice(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("/dev/full"); err != nil {
		t.Skip("no /dev/full here")
	}
	var manager fileManager
	f, err := manager.createOutput("/dev/full")
	if err != nil {
		t.Fatal(err)
	}
	if err := f.commit([]byte("new")); err == nil {
		t.Error("a full disk went unnoticed")
	}
	if info, err := os.Stat("/dev/full"); err != nil || info.Mode().IsRegular() {
		t.Errorf("/dev/full is now %v, %v", info, err)
	}
}

// TestInputFileIsNeverOverwritten checks that an input is protected whether it is read before or
// after the output is created.
func TestInputFileIsNeverOverwritten(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(path, []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	var manager fileManager
	f, err := manager.createOutput(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := manager.read(path, maxInputBytes); err != nil {
		t.Fatal(err)
	}
	if err := f.commit([]byte("page")); exitCode(err) != exitUsage {
		t.Errorf("writing over what was read ends with %v", err)
	}
	if _, err := manager.createOutput(path); exitCode(err) != exitUsage {
		t.Errorf("beginning to do so ends with %v", err)
	}
	if got := mustReadFile(t, path); got != "mine" {
		t.Errorf("the file holds %q", got)
	}
	if got := listDir(t, filepath.Dir(path)); len(got) != 1 {
		t.Errorf("the folder holds %v", got)
	}
}

func TestUnwritablePathFailsOnCreate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var manager fileManager
	for _, path := range []string{dir, filepath.Join(dir, "missing", "result.json")} {
		if _, err := manager.createOutput(path); err == nil {
			t.Errorf("create(%s) found nothing wrong", path)
		}
	}
	if got := listDir(t, dir); len(got) != 0 {
		t.Errorf("the folder holds %v", got)
	}
}

// A saved result must be readable even if it starts with a byte order mark, which Windows editors
// and shells add.
func TestResultWithByteOrderMarkIsRead(t *testing.T) {
	got := executeCommand(func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		return emptyPartialResult(spec, 2), nil
	}, "run", "leader-crash-acks-1", "--json", "-", "--quiet")
	path := filepath.Join(t.TempDir(), "result.json")
	if err := os.WriteFile(path, []byte("\ufeff"+got.stdout), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := executeCommand(nil, "report", path); got.exitCode != exitOK ||
		!strings.Contains(got.stdout, "leader-crash-acks-1") {
		t.Errorf("exit code %d: %s%s", got.exitCode, got.stdout, got.stderr)
	}
}
