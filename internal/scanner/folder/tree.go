package folder

import (
	"cmp"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A Tree names files relative to the innermost folder that contains all the paths that a user gave. The scanner sees
// only these names, so its result cannot depend on the spelling of the paths or on the folders above them.
// In the zero Tree, the name of a file is its path.
type Tree struct {
	Disk  *Root    // may be nil
	Given []string // the paths
	Names []string // of the given paths
}

// NewTree returns the Tree of at least one path with forward slashes.
func NewTree(disk *Root, paths []string) Tree {
	var root string
	var resolved []string
	for _, given := range paths {
		folder, file := filepath.FromSlash(given), ""
		if info, err := disk.Stat(given); err != nil || !info.IsDir() {
			folder, file = filepath.Dir(folder), filepath.Base(folder)
		}
		if target, err := disk.Resolve(folder); err == nil { // Reading the path reports the error.
			folder = target
		}
		resolved = append(resolved, filepath.Join(folder, file))
		root = cmp.Or(root, folder)
		for root != filepath.Dir(root) && !filepath.IsLocal(relativePath(root, folder)) {
			root = filepath.Dir(root)
		}
	}

	t := Tree{Disk: disk, Given: paths}
	for _, name := range resolved {
		t.Names = append(t.Names, relativePath(root, name))
	}
	return t
}

// relativePath returns name relative to a folder, or unchanged if it is on another drive.
func relativePath(folder, name string) string {
	if relative, err := filepath.Rel(folder, name); err == nil {
		name = relative
	}
	return filepath.ToSlash(name)
}

// Path returns the path of a name, spelled like the given path that contains it.
func (t Tree) Path(name string) string {
	if len(t.Given) == 0 || name == "" {
		return name
	}
	i := max(0, slices.IndexFunc(t.Names, func(given string) bool {
		return given == "." || strings.HasPrefix(name+"/", given+"/")
	}))
	return path.Join(t.Given[i], relativePath(t.Names[i], name))
}

// Open is like Root.Open for a name.
func (t Tree) Open(name string) (*os.File, error) { return t.Disk.Open(t.Path(name)) }

// Stat is like Root.Stat for a name.
func (t Tree) Stat(name string) (fs.FileInfo, error) { return t.Disk.Stat(t.Path(name)) }
