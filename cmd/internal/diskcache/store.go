// Package diskcache implements cache.Store in a folder, with the store of Go's build cache. That store verifies each
// entry with a checksum, and is safe for concurrent processes and after a kill.
//
// No failure is reported, because a missing entry only costs time. A key is a hash, and no result has the text of a file.
package diskcache

import (
	"crypto/sha256"
	"os"
	"path/filepath"
	"sync"

	gocache "github.com/rogpeppe/go-internal/cache"

	"github.com/kafkasim/kafkasim/sim/cache"
)

// Variable is the environment variable that names the folder, or is Off.
const (
	Variable = "KAFKASIM_CACHE"
	Off      = "off"
)

// Folder returns the folder that the environment selects, or "" if there is none.
func Folder() string {
	folder := os.Getenv(Variable)
	if folder == Off {
		return ""
	}
	if folder != "" {
		return folder
	}

	parent, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(parent, "kafkasim")
}

// A Store is a cache.Store in a folder.
type Store struct {
	executable *os.File
	buildID    func() ([]byte, error)
	entries    func() (*gocache.Cache, error)
	quota      quota
}

// Open returns the store in a folder, which it creates on first use. It returns nil if folder is "", or if the program
// cannot identify its build.
func Open(folder string) *Store {
	if folder == "" {
		return nil
	}
	path, err := os.Executable()
	if err != nil {
		return nil
	}
	executable, err := os.Open(path) // Open it now, because an upgrade may replace the file while a server runs.
	if err != nil {
		return nil
	}

	s := &Store{executable: executable, quota: quota{folder: folder, limit: maxFolderBytes}}
	s.buildID = sync.OnceValues(func() ([]byte, error) { return buildIDOf(executable) })
	s.entries = sync.OnceValues(func() (*gocache.Cache, error) {
		if _, err := s.buildID(); err != nil {
			return nil, err
		}
		if err := os.MkdirAll(folder, 0o700); err != nil {
			return nil, err
		}
		return gocache.Open(folder)
	})
	return s
}

// Close releases the file that the store keeps open.
func (s *Store) Close() { _ = s.executable.Close() }

// KeyOf implements cache.Store.
func (s *Store) KeyOf(inputs any) cache.Key {
	build, _ := s.buildID() // After an error, no key is used.
	return sha256.Sum256(encode(&[]any{string(build), inputs}))
}

// Load implements cache.Store.
func (s *Store) Load(key cache.Key, pointer any) bool {
	entries, err := s.entries()
	if err != nil {
		return false
	}
	data, _, err := entries.GetBytes(gocache.ActionID(key))
	return err == nil && decode(data, pointer)
}

// Save implements cache.Store.
func (s *Store) Save(key cache.Key, pointer any) {
	entries, err := s.entries()
	if err != nil {
		return
	}
	data := encode(pointer)
	if s.quota.reserve(int64(len(data))) {
		_ = entries.PutBytes(gocache.ActionID(key), data) // The disk may be full.
	}
}
