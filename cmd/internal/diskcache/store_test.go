package diskcache

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
)

func mustOpen(t *testing.T, folder string) *Store {
	t.Helper()
	s := Open(folder)
	if s == nil {
		t.Fatalf("no store in %s", folder)
	}
	t.Cleanup(s.Close)
	return s
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// filesOf returns the entries of a folder, and the file with their total size.
func filesOf(t *testing.T, folder string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(folder, "??", "*"))
	check(t, err)
	return append(nonempty.List(t, paths), filepath.Join(folder, usageFileName))
}

func TestFolder(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	parent, err := os.UserCacheDir()
	check(t, err)
	for value, want := range map[string]string{"": filepath.Join(parent, "kafkasim"), "off": "", "/a/b": "/a/b"} {
		t.Setenv(Variable, value)
		if got := Folder(); got != want {
			t.Errorf("%s=%s selects %q, want %q", Variable, value, got, want)
		}
	}
}

func TestDamagedEntryIsMissedAndReplaced(t *testing.T) {
	for name, damage := range map[string]func([]byte) []byte{
		"empty":     func([]byte) []byte { return nil },
		"truncated": func(data []byte) []byte { return data[:len(data)-1] },
		"changed":   func(data []byte) []byte { return slices.Concat(data[:3], []byte{data[3] ^ 1}, data[4:]) },
		"extended":  func(data []byte) []byte { return append(data, 'x') },
	} {
		folder := t.TempDir()
		s := mustOpen(t, folder)
		key := s.KeyOf(1)
		s.Save(key, new("value"))

		for _, path := range filesOf(t, folder) {
			data, err := os.ReadFile(path)
			check(t, err)
			check(t, os.WriteFile(path, damage(data), 0o600))
			var got string
			if s.Load(key, &got) != strings.HasSuffix(path, usageFileName) {
				t.Errorf("with %s %s, the entry is %q", path, name, got)
			}

			s.Save(key, new("value"))
			if !s.Load(key, &got) || got != "value" {
				t.Errorf("with %s %s, the new entry is %q", path, name, got)
			}
		}
	}
}

func TestFailedWriteKeepsOtherEntries(t *testing.T) {
	folder := t.TempDir()
	s := mustOpen(t, folder)
	s.Save(s.KeyOf(1), new(1))

	// Root may write to a read-only folder, but not to a folder in place of a file.
	check(t, os.Remove(filepath.Join(folder, usageFileName)))
	check(t, os.Mkdir(filepath.Join(folder, usageFileName), 0o700))
	s.Save(s.KeyOf(2), new(2))
	if !s.Load(s.KeyOf(1), new(0)) || s.Load(s.KeyOf(2), new(0)) {
		t.Error("want only the first entry")
	}
}

// Each store has its own file locks, as a process does. An entry takes two blocks, so the limit is 20 entries.
func TestConcurrentStoresShareTheLimit(t *testing.T) {
	const writers, limit = 4, 40 * blockBytes
	folder := t.TempDir()
	first := mustOpen(t, folder)
	first.Save(first.KeyOf("oldest"), new(-1))
	foreign := filepath.Join(folder, "00", "notes-d")
	check(t, os.WriteFile(foreign, nil, 0o600))
	for _, path := range filesOf(t, folder) {
		check(t, os.Chtimes(path, time.Unix(1, 0), time.Unix(1, 0)))
	}

	var wg sync.WaitGroup
	for range writers {
		s := mustOpen(t, folder)
		s.quota.limit = limit
		wg.Go(func() {
			for i := range 50 {
				s.Save(s.KeyOf(i), &i)
				var got int
				if s.Load(s.KeyOf(i/2), &got) && got != i/2 {
					t.Errorf("entry %d is %d", i/2, got)
				}
			}
		})
	}
	wg.Wait()

	// A trim misses the entries that the other writers have not finished.
	used := first.quota.trimTo(maxFolderBytes)
	if used == 0 || used > limit+(writers-1)*2*blockBytes {
		t.Errorf("the folder holds %d bytes, and its limit is %d", used, limit)
	}
	if first.Load(first.KeyOf("oldest"), new(0)) {
		t.Error("the oldest entry remains")
	}
	_, err := os.Stat(foreign)
	check(t, err)
}

func TestKeysDependOnTheBuild(t *testing.T) {
	s := mustOpen(t, t.TempDir())
	id, err := s.buildID()
	if err != nil || !buildIDPattern().Match(id) {
		t.Errorf("the test's build ID is %q, with the error %v", id, err)
	}

	// Without an ID, the last byte of the file counts.
	keys := map[[32]byte]bool{s.KeyOf(1): true}
	for _, last := range []byte{1, 2} {
		s.buildID = func() ([]byte, error) {
			return buildIDOf(bytes.NewReader(append(make([]byte, 2*buildIDRange), last)))
		}
		keys[s.KeyOf(1)] = true
	}
	if len(keys) != 3 {
		t.Errorf("three builds have %d keys", len(keys))
	}
}
