package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

// createDir creates an output directory and any missing parents. It rejects "-", because several files cannot go to
// stdout.
func (m *fileManager) createDir(path string) error {
	if path == "-" {
		return usageErrorf("cannot write several files to stdout; give a directory instead of -")
	}
	if m.root != nil {
		return errReadOnly
	}

	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.closed {
		return errInterrupted
	}
	m.createdDirs = append(m.createdDirs, missingDirs(path)...)
	return wrapWriteError(os.MkdirAll(path, 0o777))
}

// missingDirs returns the directories of a path that do not exist, the outermost first.
func missingDirs(path string) (dirs []string) {
	for dir := filepath.Clean(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		dirs = append(dirs, dir)
	}
	slices.Reverse(dirs)
	return dirs
}

// abortWithDirs is like abortAll, but also removes the directories that the command has created and left empty.
func (m *fileManager) abortWithDirs() {
	m.abortAll()

	m.mutex.Lock()
	defer m.mutex.Unlock()
	for _, dir := range slices.Backward(m.createdDirs) {
		_ = os.Remove(dir) // It fails if the directory contains anything.
	}
}
