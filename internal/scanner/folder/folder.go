// Package folder restricts reading to the files below one folder.
package folder

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Errors for paths that a Root does not read. They are wrapped in an fs.PathError.
var (
	ErrOutside = errors.New("the path leads outside the server's folder, or through an absolute symlink; " +
		"copy the file into that folder, or start `kafkasim mcp` in a project folder that contains it")
	errSpecialFile = errors.New("the path is a pipe, socket or device; give a regular file")
)

// A Root reads only below the working directory in which it was opened. Its methods are those of package os, and
// take the same paths. os.Root follows the symlinks, so replacing a file with a link during a call does not defeat
// the restriction. An error does not show whether a path outside exists. A nil Root reads any file.
type Root struct {
	root      *os.Root
	paths     []string // the folder's absolute path, before and after resolving symlinks
	errEscape error    // what os.Root returns for a path outside
}

// A noProjectError replaces ErrOutside for a Root that reads nothing.
type noProjectError struct{}

// Error returns the problem and its correction.
func (noProjectError) Error() string {
	return "the server reads no files, because it was started in your home folder or above it; " +
		"start `kafkasim mcp` in a project folder"
}

// Unwrap returns ErrOutside.
func (noProjectError) Unwrap() error { return ErrOutside }

// OpenWorkingDirectory returns a Root for the working directory. Some clients start their servers
// in the root of the file system or in the user's home folder. There, and in the folders between
// them, the Root reads nothing. home may be "".
func OpenWorkingDirectory(home string) (*Root, error) {
	path, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return nil, err
	}
	root, err := os.OpenRoot(resolved)
	if err != nil {
		return nil, err
	}
	_, err = root.Stat("..") // Package os does not export this error.
	r := &Root{root: root, errEscape: errors.Unwrap(err)}
	if resolved != filepath.Dir(resolved) && !contains(resolved, home) {
		r.paths = []string{resolved, path}
	}
	return r, nil
}

// contains reports whether a folder, whose path has no symlinks, is another folder or one of its parents.
func contains(folder, other string) bool {
	other, resolveErr := filepath.EvalSymlinks(other)
	relative, err := filepath.Rel(folder, other)
	return resolveErr == nil && err == nil && filepath.IsLocal(relative)
}

// access calls do with the path of name relative to the folder.
func access[T any](r *Root, name string, do func(relative string) (T, error)) (result T, err error) {
	if len(r.paths) == 0 {
		return result, &fs.PathError{Op: "open", Path: name, Err: noProjectError{}}
	}
	absolute := name
	if !filepath.IsAbs(name) {
		absolute = filepath.Join(r.paths[0], name)
	}
	err = ErrOutside
	for _, path := range r.paths {
		if relative, relErr := filepath.Rel(path, absolute); relErr == nil && filepath.IsLocal(relative) {
			result, err = do(relative)
			break
		}
	}
	if pathErr, hasPath := errors.AsType[*fs.PathError](err); hasPath {
		err = pathErr.Err
	}
	switch {
	case err == nil:
		return result, nil
	case errors.Is(err, r.errEscape):
		err = ErrOutside
	}
	return result, &fs.PathError{Op: "open", Path: name, Err: err}
}

// Open opens a file or folder for reading. Unless r is nil, it rejects pipes, which could block forever, and devices.
func (r *Root) Open(name string) (*os.File, error) {
	if r == nil {
		return os.Open(name)
	}
	return access(r, name, func(relative string) (*os.File, error) {
		if info, err := r.root.Stat(relative); err == nil && !info.IsDir() && !info.Mode().IsRegular() {
			return nil, errSpecialFile
		}
		return r.root.Open(relative)
	})
}

// Stat describes a file, or the target of a symlink.
func (r *Root) Stat(name string) (fs.FileInfo, error) {
	if r == nil {
		return os.Stat(name)
	}
	return access(r, name, r.root.Stat)
}

// Lstat describes a file or a symlink.
func (r *Root) Lstat(name string) (fs.FileInfo, error) {
	if r == nil {
		return os.Lstat(name)
	}
	return access(r, name, r.root.Lstat)
}

// ReadDir returns the entries of a folder, sorted by name.
func (r *Root) ReadDir(name string) ([]fs.DirEntry, error) {
	if r == nil {
		return os.ReadDir(name)
	}
	f, err := r.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // Ignore the close error, because the folder was only read.
	entries, err := f.ReadDir(-1)
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, err
}

// Resolve returns the absolute path of a file, with all symlinks resolved.
func (r *Root) Resolve(name string) (string, error) {
	if _, err := r.Stat(name); err != nil {
		return "", err
	}
	resolved, err := filepath.EvalSymlinks(name)
	if err != nil || filepath.IsAbs(resolved) {
		return resolved, err
	}
	start, err := os.Getwd() // It may contain symlinks too.
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(start + string(filepath.Separator) + resolved)
}
