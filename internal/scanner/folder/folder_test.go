package folder

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func openIn(t *testing.T, dir, home string) *Root {
	t.Helper()
	t.Chdir(dir)
	r, err := OpenWorkingDirectory(home)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestEveryMethodStaysBelowTheFolder(t *testing.T) {
	base := t.TempDir()
	in := func(name string) string { return filepath.Join(base, name) }
	if err := errors.Join(
		os.MkdirAll(in("work/sub"), 0o700), os.MkdirAll(in("work2/sub"), 0o700), os.Symlink("work", in("alias")),
		os.Symlink("sub", in("work/inner")), os.Symlink("../work2", in("work/up")),
		os.Symlink(in("work2"), in("work/absolute")),
	); err != nil {
		t.Fatal(err)
	}
	r := openIn(t, in("alias"), base)
	for name, want := range map[string]error{
		".":             nil,
		"sub":           nil,
		"inner":         nil,
		"sub/../sub":    nil,
		in("work/sub"):  nil,
		in("alias/sub"): nil,
		"missing":       fs.ErrNotExist,
		"..":            ErrOutside,
		"../work2":      ErrOutside,
		in("work2"):     ErrOutside,
		"up/sub":        ErrOutside,
		"absolute/sub":  ErrOutside,
		"../missing":    ErrOutside,
		"up/missing":    ErrOutside,
	} {
		f, openErr := r.Open(name)
		_ = f.Close()
		_, statErr := r.Stat(name)
		_, lstatErr := r.Lstat(name)
		_, listErr := r.ReadDir(name)
		_, resolveErr := r.Resolve(name)
		for method, err := range map[string]error{
			"Open": openErr, "Stat": statErr, "Lstat": lstatErr, "ReadDir": listErr, "Resolve": resolveErr,
		} {
			if !errors.Is(err, want) {
				t.Errorf("%s(%q) returned %v, want %v", method, name, err, want)
			}
		}
	}
}

func TestNothingIsReadInTheRootOfTheFileSystem(t *testing.T) {
	dir := t.TempDir()
	r := openIn(t, "/", "")
	for _, name := range []string{dir, dir[1:]} {
		if _, err := r.Stat(name); !errors.Is(err, ErrOutside) {
			t.Errorf("Stat(%q) returned %v, want ErrOutside", name, err)
		}
	}
}

func TestNothingIsReadInOrAboveTheHomeFolder(t *testing.T) {
	base := t.TempDir()
	home := filepath.Join(base, "home")
	link := filepath.Join(t.TempDir(), "link")
	if err := errors.Join(os.MkdirAll(filepath.Join(home, "project"), 0o700), os.Symlink(home, link)); err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]error{
		base: ErrOutside, home: ErrOutside, link: ErrOutside, filepath.Join(home, "project"): nil,
	} {
		if _, err := openIn(t, dir, link).Stat("."); !errors.Is(err, want) {
			t.Errorf("in %s, Stat returned %v, want %v", dir, err, want)
		}
	}
}
