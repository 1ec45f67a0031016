package repository

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds the build and deployment files that refer to each file. Package environment weighs them.

// An installerIndex holds the installers by the paths and patterns that they name.
type installerIndex struct {
	byPath   map[string][]inventory.Installer
	patterns []string // the keys that have a wildcard
}

var pathKeyRegex = regex.Lazy(`(?m)^[ -]*path: *["']?([\w.*/-]+)`)

// markInstallers sets the Installers of the files. It sets none unless all build files were read.
func (r *Repository) markInstallers(files []inventory.File) {
	builds, ok := r.readBuildFiles()
	if !ok {
		return
	}
	all := installerIndex{byPath: map[string][]inventory.Installer{}}
	for _, f := range builds {
		all.add(f.Path, pathsInBuildFile(f))
	}
	for _, f := range r.files {
		if render.IsGitOpsManifest(f.Text) {
			all.add(f.Path, findPaths(f.Text, pathKeyRegex))
		}
	}
	for i := range files {
		if name := path.Clean(files[i].Path); all.byPath[name] != nil {
			files[i].Installers = all.installersOf(name)
		}
	}
}

var (
	copySourcesRegex    = regex.Lazy(`(?im)^\s*(?:COPY|ADD)[ \t]+(.*)[ \t]\S`)
	pathWordRegex       = regex.Lazy(`([\w*-]*[./][\w.*/-]*[\w*])`)
	folderArgumentRegex = regex.Lazy(`\s(?:-[fk]|build|cd) +["']?([\w*-]+)`)
)

// pathsInBuildFile returns what a Dockerfile copies, or the words of another file that look like paths.
func pathsInBuildFile(f inventory.File) (paths []string) {
	if !inventory.IsDockerfile(f.Path) {
		return append(findPaths(f.Text, pathWordRegex),
			findPaths(f.Text, folderArgumentRegex)...)
	}
	for _, sources := range copySourcesRegex().FindAllStringSubmatch(f.Text, -1) {
		paths = append(paths, strings.FieldsFunc(variableRegex().ReplaceAllString(sources[1], "*"), func(c rune) bool {
			return strings.ContainsRune(" \t[\",", c)
		})...)
	}
	return paths
}

var variableRegex = regex.Lazy(`\{\{.*?\}\}|\$\{[^}\n]*\}|\$\(\w+\)|\$\w+`)

// findPaths returns the matches of a pattern's group. A variable is a wildcard, except at the start of a path, where
// it stands for a folder above the file.
func findPaths(text string, pattern regex.Pattern) (paths []string) {
	text = variableRegex().ReplaceAllString(text, "*")
	for _, match := range pattern().FindAllStringSubmatch(text, -1) {
		if name := strings.TrimPrefix(match[1], "*/"); strings.Trim(name, "*./") != "" {
			paths = append(paths, name)
		}
	}
	return paths
}

// add records the paths of an installer, which may be relative to any folder above it.
func (x *installerIndex) add(installer string, paths []string) {
	for _, name := range sortedSet(paths) {
		for folder := installer; folder != path.Dir(folder); {
			folder = path.Dir(folder)
			target := path.Join(folder, name)
			if x.byPath[target] == nil && strings.Contains(target, "*") {
				x.patterns = append(x.patterns, target)
			}
			x.byPath[target] = append(x.byPath[target], inventory.Installer{
				Path: installer, IsExact: folder == path.Dir(installer),
			})
		}
	}
}

// find returns the installers that name a file or folder, also with a wildcard.
func (x *installerIndex) find(name string) []inventory.Installer {
	found := slices.Clone(x.byPath[name])
	for _, pattern := range x.patterns {
		if isMatch, _ := path.Match(pattern, name); isMatch { // An invalid pattern matches nothing.
			for _, i := range x.byPath[pattern] {
				found = append(found, inventory.Installer{Path: i.Path})
			}
		}
	}
	return found
}

// installersOf returns the installers that name a file or a folder above it.
func (x *installerIndex) installersOf(name string) []inventory.Installer {
	found := x.find(name)
	for folder := name; folder != path.Dir(folder); {
		folder = path.Dir(folder)
		for _, i := range x.find(folder) {
			found = append(found, inventory.Installer{Path: i.Path})
		}
	}
	return found
}
