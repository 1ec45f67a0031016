// Package golden compares the output of a test with a file in testdata. With GOLDEN=update, which make golden sets,
// it rewrites the file instead. Review the changes as a user would read them.
//
// File compares a whole output, and NewMessages compares messages with the sections of a txtar file. Without
// -run or -skip, an update also removes the sections that no case checked, so call KeepUnchecked before you
// skip a subtest that has messages.
package golden

import (
	"cmp"
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/rogpeppe/go-internal/txtar"
)

// IsUpdating reports whether golden files are to be rewritten.
func IsUpdating() bool {
	return os.Getenv("GOLDEN") == "update" //nolint:forbidigo // only tests use this package
}

// UpdateCommand returns the command that rewrites the golden files of a test.
func UpdateCommand(tb testing.TB) string {
	tb.Helper()
	topLevel, _, _ := strings.Cut(tb.Name(), "/")
	return "make golden RUN=" + topLevel
}

// Diff returns a unified diff.
func Diff(want, got string) string {
	return string(diff.Diff("want", []byte(want), "got", []byte(got)))
}

// File compares got with the contents of a file.
func File(tb testing.TB, path, got string) {
	tb.Helper()
	if IsUpdating() {
		write(tb, path, []byte(got))
	} else if want, exists := read(tb, path); !exists {
		tb.Errorf("%s does not exist (%s writes it)", path, UpdateCommand(tb))
	} else if got != string(want) {
		tb.Errorf("the output differs from %s (%s rewrites it):\n%s", path, UpdateCommand(tb), Diff(string(want), got))
	}
}

// Messages holds the expected messages of one test and its subtests, which may run in parallel. They
// are the sections of testdata/messages/TEST.txtar.
type Messages struct {
	path           string
	mutex          sync.Mutex
	sections       map[string]string
	isChecked      map[string]bool // by name, during an update
	keepsUnchecked bool
}

// NewMessages reads the expected messages of a top-level test. An update removes the sections that were
// not checked, unless the test fails, is skipped, or runs with -run or -skip.
func NewMessages(tb testing.TB) *Messages {
	tb.Helper()
	m := &Messages{path: filepath.Join("testdata", "messages", tb.Name()+".txtar"), sections: map[string]string{}}
	m.isChecked = map[string]bool{}
	m.keepsUnchecked = isPartialRun()
	text, _ := read(tb, m.path)
	for _, f := range txtar.Parse(text).Files {
		m.sections[f.Name] = string(f.Data)
	}
	if IsUpdating() {
		tb.Cleanup(func() { m.save(tb) })
	}
	return m
}

// isPartialRun reports whether the flags of go test can leave out some cases of a test.
func isPartialRun() bool {
	return flag.Lookup("test.run").Value.String() != "" || flag.Lookup("test.skip").Value.String() != ""
}

// KeepUnchecked makes an update keep all sections. Call it before skipping a subtest that has messages.
func (m *Messages) KeepUnchecked() {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.keepsUnchecked = true
}

// Check compares got with the message that is stored under name. The name identifies the case, for
// example by its input.
func (m *Messages) Check(tb testing.TB, name, got string) {
	tb.Helper()
	name = cmp.Or(strings.Join(strings.Fields(strings.ToValidUTF8(name, "?")), " "), "(empty)")
	got = strings.TrimSuffix(got, "\n") + "\n"
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if IsUpdating() {
		m.sections[name] = got
		m.isChecked[name] = true
	} else if want := m.sections[name]; got != want {
		tb.Errorf("%s differs from %s (%s rewrites it):\n%s", name, m.path, UpdateCommand(tb), Diff(want, got))
	}
}

func (m *Messages) save(tb testing.TB) {
	tb.Helper()
	var archive txtar.Archive
	for name, text := range m.sections {
		if m.isChecked[name] || m.keepsUnchecked || tb.Failed() || tb.Skipped() {
			archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(text)})
		}
	}
	slices.SortFunc(archive.Files, func(a, b txtar.File) int { return strings.Compare(a.Name, b.Name) })
	if len(archive.Files) > 0 {
		write(tb, m.path, txtar.Format(&archive))
	} else if err := os.Remove(m.path); err != nil && !errors.Is(err, fs.ErrNotExist) { //nolint:forbidigo // only tests use this package
		tb.Error(err)
	}
}

// read returns the contents of a file, and whether it exists.
func read(tb testing.TB, path string) (text []byte, exists bool) {
	tb.Helper()
	text, err := os.ReadFile(path) //nolint:forbidigo // only tests use this package
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		tb.Fatal(err)
	}
	return text, err == nil
}

func write(tb testing.TB, path string, text []byte) {
	tb.Helper()
	err := os.MkdirAll(filepath.Dir(path), 0o750)
	//nolint:forbidigo // only tests use this package
	if err = errors.Join(err, os.WriteFile(path, text, 0o600)); err != nil {
		tb.Fatal(err)
	}
}

// Section is like File for the part of a Markdown page that is marked with a name.
func Section(tb testing.TB, path, name, got string) {
	tb.Helper()
	const end = "<!-- end -->"
	begin := "<!-- " + name + ": written by a test -->\n"
	page, _ := read(tb, path)
	before, rest, _ := strings.Cut(string(page), begin)
	_, after, found := strings.Cut(rest, end)
	if !found {
		tb.Fatalf("%s has no place for %s", path, name)
	}
	File(tb, path, before+begin+got+end+after)
}
