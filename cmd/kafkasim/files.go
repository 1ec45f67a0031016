package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/kafkasim/kafkasim/internal/scanner/folder"
)

// errInterrupted is returned when a file is created or committed after the program has begun to
// shut down.
var errInterrupted = errors.New("interrupted before the file was written")

var errReadOnly = errors.New("kafkasim mcp writes no files; use the command line")

// A fileManager performs all reads and writes of the user's files; a linter rule forbids direct
// file access elsewhere. It ensures that an output never overwrites an input or another output of
// the same command. Files are written atomically: first to a temporary file in the same directory,
// which is then renamed.
type fileManager struct {
	root *folder.Root // if not nil, only the files below it can be read, and none can be written
	logf func(format string, args ...any)
	// path of a file that other programs also write; output is appended to it instead of replacing it
	appendOnlyPath   string
	mutex            sync.Mutex
	uncommittedFiles map[*outputFile]bool
	closed           bool // true after shutdown has begun, when no more files may be created or committed
	protectedFiles   []protectedFile
	createdDirs      []string   // each before its subdirectories
	stdStreams       []*os.File // files behind stdout and stderr
	// isResultPartial is true if the files that are committed from now on hold an incomplete result. Such a file never
	// replaces a non-empty file; it is saved next to it under a ".partial" name.
	isResultPartial atomic.Bool
	// skipSync disables fsync after an interrupt, when the user is waiting for the program to exit.
	// The operating system flushes the files shortly afterwards; a power failure before then may
	// lose a file.
	skipSync atomic.Bool
}

// A protectedFile is a file that no output may overwrite, with the reason to show in the error
// message.
type protectedFile struct {
	info   fs.FileInfo
	reason string
}

// Reasons why an output may not overwrite a file. Each follows the file name in an error message.
const (
	fileIsInputMessage  = "is an input of this command and would be overwritten; choose another output file"
	fileIsOutputMessage = "is used for two outputs of this command; choose a different file for each"
)

// protectFromOverwrite records a file that no output of this command may overwrite. It ignores devices and
// pipes, which cannot be replaced.
func (m *fileManager) protectFromOverwrite(info fs.FileInfo, err error, reason string) {
	if err != nil || !info.Mode().IsRegular() {
		return
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.protectedFiles = append(m.protectedFiles, protectedFile{info, reason})
}

// protectStdStreams protects the files to which the shell has redirected stdin, stdout and stderr.
func (m *fileManager) protectStdStreams(stdin, stdout, stderr any) {
	if f, isFile := stdin.(*os.File); isFile {
		info, err := f.Stat()
		m.protectFromOverwrite(info, err, fileIsInputMessage)
	}
	for _, stream := range []any{stdout, stderr} {
		if f, isFile := stream.(*os.File); isFile {
			info, err := f.Stat()
			m.protectFromOverwrite(info, err, fileIsOutputMessage)
			m.stdStreams = append(m.stdStreams, f)
		}
	}
}

// read reads a file of at most maxBytes bytes and protects it from being overwritten by an output.
func (m *fileManager) read(path string, maxBytes int64) ([]byte, error) {
	f, err := m.root.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // Ignore the close error, because the file was only read.
	info, err := f.Stat()
	m.protectFromOverwrite(info, err, fileIsInputMessage)
	if err == nil && info.Size() > maxBytes {
		return nil, fileTooLargeError(fmt.Sprintf("%s is too large (%d MiB)", path, 1+(info.Size()-1)>>20), maxBytes)
	}
	if err == nil && info.Size() > 0 { // The buffer saves the system calls with which io.ReadAll finds the size.
		const maxBufferBytes = 64 << 10
		return readAtMost(maxBytes, path, bufio.NewReaderSize(f, int(min(info.Size(), maxBufferBytes))))
	}
	return readAtMost(maxBytes, path, f)
}

// readUnprotected reads a file without protecting it from being overwritten. It is for files that
// will be updated, or that are read only to detect their type.
func (m *fileManager) readUnprotected(path string) ([]byte, error) {
	return m.readUnprotectedAtMost(path, maxInputBytes)
}

func (m *fileManager) readUnprotectedAtMost(path string, maxBytes int64) ([]byte, error) {
	f, err := m.root.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // Ignore the close error, because the file was only read.
	return readAtMost(maxBytes, path, f)
}

// removeIfExists removes an output of an earlier command that no longer applies.
func (m *fileManager) removeIfExists(path string) error {
	if m.root != nil {
		return errReadOnly
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if err := m.checkReplaceable(path, path); err != nil {
		return err
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return wrapWriteError(err)
	}
	return nil
}

// Size limits for input files, in bytes.
const (
	maxInputBytes = 16 << 20 // size limit for scenarios and most other input files, to bound memory use
	noSizeLimit   = 1 << 62
)

// readAtMost reads all of r, and returns an error if it holds more than maxBytes bytes.
func readAtMost(maxBytes int64, name string, r io.Reader) ([]byte, error) {
	text, err := io.ReadAll(io.LimitReader(r, maxBytes+1))
	if err == nil && int64(len(text)) > maxBytes {
		return nil, fileTooLargeError(name+" is too large", maxBytes)
	}
	return text, err
}

func fileTooLargeError(prefix string, maxBytes int64) error {
	return &exitError{exitInvalidInput, fmt.Errorf("%s; the limit is %d MiB", prefix, maxBytes>>20)}
}

func (m *fileManager) setResultPartial(isPartial bool) { m.isResultPartial.Store(isPartial) }

// An outputFile is a file that is being written and has not been committed yet.
type outputFile struct {
	manager          *fileManager
	displayName      string // the name shown in messages
	targetPath       string // the final path, with symlinks resolved
	handle           *os.File
	isWrittenInPlace bool // true for a device, pipe or append-only file, which needs no temporary file
	isStdStream      bool // true if the file is stdout or stderr, which must stay open
	isReserved       bool // true from reserveOutputs until takeOutput
}

// reserveOutputs opens output files before a long simulation, so that an unwritable path is reported early. It skips
// "" (not requested) and "-" (stdout).
func (m *fileManager) reserveOutputs(paths ...string) error {
	for _, path := range paths {
		if path == "" || path == "-" {
			continue
		}
		f, err := m.createOutput(path)
		if err != nil {
			return err
		}
		m.mutex.Lock()
		f.isReserved = true
		m.mutex.Unlock()
	}
	return nil
}

// takeOutput returns the file that is reserved for path, or else creates one.
func (m *fileManager) takeOutput(path string) (*outputFile, error) {
	m.mutex.Lock()
	for f := range m.uncommittedFiles {
		if f.isReserved && f.displayName == path {
			f.isReserved = false
			m.mutex.Unlock()
			return f, nil
		}
	}
	m.mutex.Unlock()
	return m.createOutput(path)
}

func (m *fileManager) createOutput(path string) (*outputFile, error) {
	if m.root != nil {
		return nil, errReadOnly
	}
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if m.closed {
		return nil, errInterrupted
	}
	f, err := m.openOutput(path)
	if err != nil {
		return nil, err
	}
	f.manager = m
	f.displayName = path
	if m.uncommittedFiles == nil {
		m.uncommittedFiles = map[*outputFile]bool{}
	}
	m.uncommittedFiles[f] = true
	return f, nil
}

// checkReplaceable returns a usage error if target is a file that this command has read or written.
func (m *fileManager) checkReplaceable(name, target string) error {
	info, err := os.Stat(target)
	for _, t := range m.protectedFiles {
		if err == nil && os.SameFile(t.info, info) {
			return usageErrorf("%s %s", name, t.reason)
		}
	}
	return nil
}

// openOutput opens a temporary file next to path, to be renamed on commit. If path is a device, a
// pipe or the append-only file, it is opened directly.
func (m *fileManager) openOutput(path string) (*outputFile, error) {
	if path == m.appendOnlyPath {
		opened, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o666)
		return &outputFile{handle: opened, isWrittenInPlace: true}, wrapWriteError(err)
	}
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		to, err := os.Readlink(path)
		switch {
		case err != nil: // The path does not exist and is not a symlink, so create a new file.
			return m.createTemp(path, path)
		case filepath.IsAbs(to):
			return m.openOutput(to)
		}
		return m.openOutput(filepath.Join(filepath.Dir(path), to))
	}
	if err != nil {
		return nil, wrapWriteError(err)
	}
	if info.IsDir() {
		return nil, wrapWriteError(fmt.Errorf("%s is a directory", path))
	}
	// Reuse the open stream for a path such as /dev/stdout, even if it is redirected to a regular file.
	if strings.HasPrefix(path, "/dev/") {
		for _, stream := range m.stdStreams {
			if to, err := stream.Stat(); err == nil && os.SameFile(to, info) {
				return &outputFile{handle: stream, isWrittenInPlace: true, isStdStream: true}, nil
			}
		}
	}
	if err := m.checkReplaceable(path, path); err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		m.mutex.Unlock() // Opening a named pipe waits for its reader, and must not hold up abortAll.
		defer m.mutex.Lock()
		opened, err := os.OpenFile(path, os.O_WRONLY, 0)
		return &outputFile{handle: opened, isWrittenInPlace: true}, wrapWriteError(err)
	}
	// Open the file to check its permissions: a file that is not writable must not be replaced
	// either.
	existing, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return nil, wrapWriteError(err)
	}
	// Preserve a symlink by replacing the file that it points to.
	target, err := filepath.EvalSymlinks(path)
	if err = errors.Join(err, existing.Close()); err != nil {
		return nil, wrapWriteError(err)
	}
	f, err := m.createTemp(path, target)
	if err != nil {
		return nil, err
	}
	if err := f.handle.Chmod(info.Mode().Perm()); err != nil {
		f.abort()
		return nil, wrapWriteError(err)
	}
	return f, nil
}

func wrapWriteError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("cannot write: %w", err)
}

// createTemp creates a temporary file with an unused name next to target. It returns an error if
// another output has the same target, even under a differently spelled path. Such a clash is
// detected when both outputs try to use the same temporary file name.
func (m *fileManager) createTemp(name, target string) (*outputFile, error) {
	dir, base := filepath.Split(target)
	for attempt := 0; ; attempt++ {
		tempPath := filepath.Join(dir, fmt.Sprintf(".%s.%d-%d.tmp", base, os.Getpid(), attempt))
		// The umask reduces the permissions 0o666, as for any new file.
		created, err := os.OpenFile(tempPath, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		switch path := (*fs.PathError)(nil); {
		case err == nil:
			return &outputFile{targetPath: target, handle: created}, nil
		case errors.Is(err, fs.ErrExist) && m.isUncommittedOutput(tempPath):
			return nil, usageErrorf("%s %s", name, fileIsOutputMessage)
		case errors.Is(err, fs.ErrExist) && attempt < 100:
			// Try the next name, because a killed process left this temporary file behind.
		case errors.As(err, &path):
			// Name the target in the error instead of the temporary file.
			return nil, wrapWriteError(&fs.PathError{Op: "create", Path: target, Err: path.Err})
		default:
			return nil, wrapWriteError(err)
		}
	}
}

func (m *fileManager) isUncommittedOutput(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	for f := range m.uncommittedFiles {
		if pendingInfo, err := f.handle.Stat(); err == nil && os.SameFile(pendingInfo, info) {
			return true
		}
	}
	return false
}

// commit writes content and moves the file to its final path.
func (f *outputFile) commit(content []byte) error { return f.commitWith(writerOf(content)) }

func writerOf(content []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
}

// commitWith calls write to produce the content, then moves the file to its final path.
func (f *outputFile) commitWith(write func(w io.Writer) error) error {
	err := write(f.handle)
	if err == nil && !f.manager.skipSync.Load() && !f.isWrittenInPlace {
		err = f.handle.Sync()
	}
	f.manager.mutex.Lock()
	defer f.manager.mutex.Unlock()
	if f.manager.closed {
		return errInterrupted
	}
	delete(f.manager.uncommittedFiles, f)
	if !f.isStdStream {
		err = errors.Join(err, f.handle.Close())
	}
	if err == nil && !f.isWrittenInPlace {
		err = f.moveIntoPlace()
	}
	if err == nil {
		return nil
	}
	f.abort()
	if exitCode(err) == exitUsage {
		return err
	}
	return fmt.Errorf("cannot write %s: %w", f.displayName, err)
}

// moveIntoPlace renames the temporary file to its target. A partial result gets a ".partial" name
// instead if the target is a non-empty file.
func (f *outputFile) moveIntoPlace() error {
	originalName := f.displayName
	if info, err := os.Stat(f.targetPath); err == nil && info.Size() > 0 && f.manager.isResultPartial.Load() {
		f.displayName = partialResultPath(f.displayName)
		f.targetPath = partialResultPath(f.targetPath)
	}
	// Check again, because the command may have read the target as an input since the output was created.
	if err := f.manager.checkReplaceable(f.displayName, f.targetPath); err != nil {
		return err
	}
	err := os.Rename(f.handle.Name(), f.targetPath)
	// Overwrite in place, because a file that is bind-mounted into a container cannot be replaced.
	if errors.Is(err, syscall.EBUSY) {
		err = f.overwriteTarget()
	}
	if err != nil {
		return err
	}
	if info, err := os.Stat(f.targetPath); err == nil {
		f.manager.protectedFiles = append(f.manager.protectedFiles, protectedFile{info, fileIsOutputMessage})
	}
	if f.displayName != originalName {
		f.manager.logf("%s was left unchanged; the partial result is in %s", originalName, f.displayName)
	}
	return nil
}

// overwriteTarget copies the temporary file into the target and removes the temporary file. It is
// the fallback when the target cannot be replaced by a rename.
func (f *outputFile) overwriteTarget() error {
	text, err := os.ReadFile(f.handle.Name())
	if err == nil {
		err = os.WriteFile(f.targetPath, text, 0o666)
	}
	return errors.Join(err, os.Remove(f.handle.Name()))
}

// partialResultPath returns the path for an incomplete version of path, such as result.partial.json for
// result.json.
func partialResultPath(path string) string {
	ext := filepath.Ext(path)
	return strings.TrimSuffix(path, ext) + ".partial" + ext
}

// abort closes the file and removes its temporary data. Errors are ignored, because they mean that
// the file is already closed or removed.
func (f *outputFile) abort() {
	if f.isStdStream {
		return
	}
	_ = f.handle.Close()
	if !f.isWrittenInPlace {
		_ = os.Remove(f.handle.Name())
	}
}

// abortAll removes every uncommitted file and prevents new files from being created.
func (m *fileManager) abortAll() {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	m.closed = true
	for f := range m.uncommittedFiles {
		f.abort()
	}
	m.uncommittedFiles = nil
}

// staleLockTimeout is the age at which a lock file is considered abandoned. The holder of a lock
// only reads and writes one small file.
const staleLockTimeout = 10 * time.Second

// withLock calls work while holding a lock file for f, so that a read-modify-write of the file
// cannot race with another kafkasim process.
func (f *outputFile) withLock(work func() error) error {
	dir, base := filepath.Split(f.targetPath)
	name := filepath.Join(dir, "."+base+".lock")
	var lockedAt time.Time // modification time of the other process's lock file
	for since := time.Now(); ; time.Sleep(10 * time.Millisecond) {
		lock, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err == nil {
			return f.manager.holdLockFile(&outputFile{manager: f.manager, targetPath: name, handle: lock}, work)
		}
		info, statErr := os.Stat(name)
		switch {
		case statErr == nil && !info.ModTime().Equal(lockedAt):
			lockedAt = info.ModTime()
			since = time.Now()
		case time.Since(since) < staleLockTimeout:
		case statErr == nil: // Remove the stale lock file; the process that held it was probably killed.
			_ = os.Remove(name)
		default:
			return wrapWriteError(err)
		}
	}
}

// holdLockFile calls work and then removes the lock file f. The file is registered as uncommitted,
// so it is also removed if the program is interrupted.
func (m *fileManager) holdLockFile(f *outputFile, work func() error) error {
	m.mutex.Lock()
	if m.closed {
		f.abort()
		m.mutex.Unlock()
		return errInterrupted
	}
	m.uncommittedFiles[f] = true
	m.mutex.Unlock()
	defer func() {
		m.mutex.Lock()
		defer m.mutex.Unlock()
		delete(m.uncommittedFiles, f)
		f.abort()
	}()
	return work()
}
