package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/kafkasim/kafkasim/scenarios/configfile"
	"github.com/kafkasim/kafkasim/scenarios/dependency"
	"github.com/kafkasim/kafkasim/scenarios/inventory"
	"github.com/kafkasim/kafkasim/scenarios/textfile"
)

// A scanner collects the configuration files below some paths. It reads nothing outside them.
type scanner struct {
	manager *fileManager
	roots   []string // the given paths, with symlinks resolved
	files   []inventory.File
	notes   []inventory.Note
	seen    map[string]bool
}

// scanPaths returns the files that may concern Kafka. A file that is named directly is always
// included. Paths are relative to the working directory if they are below it.
func (s *session) scanPaths(paths []string) (*scanner, error) {
	sc := &scanner{manager: s.files, seen: map[string]bool{}}
	for _, name := range paths {
		if root, err := resolvePath(name); err == nil { // Reading the path reports the error.
			sc.roots = append(sc.roots, root)
		}
	}
	for _, name := range paths {
		if relative := pathRelativeToScenario("", name); !strings.HasPrefix(relative, "..") {
			name = relative
		}
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			sc.scanFolder(filepath.ToSlash(filepath.Clean(name)), nil)
		} else if err := sc.addFile(filepath.ToSlash(name), true); err != nil {
			return nil, usageError(fmt.Errorf("cannot read the settings: %w", err))
		}
	}
	return sc, nil
}

func resolvePath(name string) (string, error) {
	resolved, err := filepath.EvalSymlinks(name)
	if err != nil {
		return "", err
	}
	return filepath.Abs(resolved)
}

// isSkippedFolder reports whether a folder holds tests, dependencies or build output.
func isSkippedFolder(folder string) bool {
	return slices.Contains([]string{".git", ".github", ".idea", ".vscode", ".terraform", ".venv", "node_modules", "vendor", "target", "obj", "testdata"}, path.Base(folder)) ||
		strings.HasSuffix("/"+folder, "/src/test")
}

func (sc *scanner) scanFolder(folder string, rules []ignoreRule) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		sc.note(folder, true, "not read: %v", errors.Unwrap(err))
	}
	if slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == ".gitignore" && e.Type().IsRegular() }) {
		text, _ := sc.manager.readUnprotected(path.Join(folder, ".gitignore")) // Without its rules, more files are read, not fewer.
		rules = append(slices.Clip(rules), parseIgnoreRules(folder, string(text))...)
	}
	for _, e := range entries {
		name, isLink := path.Join(folder, e.Name()), e.Type()&fs.ModeSymlink != 0
		switch {
		case !e.IsDir() && !isLink && (!e.Type().IsRegular() || !inventory.IsCandidate(name)), isIgnored(rules, name, e.IsDir()), isSkippedFolder(name):
		case e.IsDir():
			sc.scanFolder(name, rules)
		case isLink:
			sc.checkLink(name)
		default:
			if err := sc.addFile(name, false); err != nil {
				sc.note(name, false, "not read: %v", err)
			}
		}
	}
}

// checkLink reports a symlink unless its target is scanned anyway. Links are never followed.
func (sc *scanner) checkLink(name string) {
	target, err := resolvePath(name)
	switch {
	case err != nil:
		sc.note(name, false, "not read: the symlink is broken or forms a loop")
	case !slices.ContainsFunc(sc.roots, func(root string) bool {
		return strings.HasPrefix(target+string(filepath.Separator), root+string(filepath.Separator))
	}):
		sc.note(name, false, "not read: the symlink leads outside the given paths; to include its target, add it as a path")
	}
}

func (sc *scanner) addFile(name string, isNamed bool) error {
	if sc.seen[name] {
		return nil
	}
	sc.seen[name] = true
	limit := int64(configfile.MaxBytes)
	if path.Ext(name) == ".csv" {
		limit = maxInputBytes
	} else if dependency.IsFile(name) {
		limit = dependency.MaxBytes
	}
	source, err := sc.manager.read(name, limit)
	if err != nil {
		if isData := slices.Contains([]string{".json", ".txt", ".csv"}, path.Ext(name)); isData && !isNamed && exitCode(err) == exitInvalidInput {
			return nil // Large data files are common, and are not configuration.
		}
		return err
	}
	if f := (inventory.File{Path: name, Text: textfile.Decode(source)}); isNamed || inventory.IsRelevant(f) {
		sc.files = append(sc.files, f)
	}
	return nil
}

func (sc *scanner) note(name string, affectsDurability bool, format string, args ...any) {
	sc.notes = append(sc.notes, inventory.Note{Location: configfile.Location{File: name}, Text: fmt.Sprintf(format, args...), AffectsDurability: affectsDurability})
}

// An ignoreRule is one pattern of a .gitignore file (gitignore(5)).
type ignoreRule struct {
	folder, glob            string
	isNegated, isFolderOnly bool
	isAnchored              bool // whether the glob matches the path below folder, and not just the name
}

func parseIgnoreRules(folder, text string) (rules []ignoreRule) {
	for line := range strings.Lines(text) {
		if line = strings.TrimRight(line, " \r\n"); line == "" || line[0] == '#' {
			continue
		}
		r := ignoreRule{folder: folder}
		line, r.isNegated = strings.CutPrefix(line, "!")
		line, r.isFolderOnly = strings.CutSuffix(line, "/")
		r.isAnchored, r.glob = strings.Contains(line, "/"), strings.NewReplacer("{", `\{`, "}", `\}`).Replace(strings.TrimPrefix(line, "/"))
		if contents, found := strings.CutSuffix(r.glob, "/**"); found { // The pattern matches what is inside a folder, but not the folder.
			r.glob = contents + "/**/*"
		}
		rules = append(rules, r)
	}
	return rules
}

// isIgnored reports whether the last rule that matches a path excludes it.
func isIgnored(rules []ignoreRule, name string, isFolder bool) bool {
	for _, r := range slices.Backward(rules) {
		subject := path.Base(name)
		if r.isAnchored {
			subject = strings.TrimPrefix(name, r.folder+"/")
		}
		if (isFolder || !r.isFolderOnly) && doublestar.MatchUnvalidated(r.glob, subject) {
			return !r.isNegated
		}
	}
	return false
}
