package repository

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/dependency"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds the programs that nothing builds or deploys, although the repository builds images of others.

// maxBuildFiles limits the work. In a repository with more, every program counts as built.
const maxBuildFiles = 500

var buildFileRegex = regex.Lazy(
	`(?i)(^|/)(\.github/|\.circleci/|ci/.*\.ya?ml$|[^/]*(goreleaser|skaffold|taskfile|magefile|earthfile|procfile|jenkinsfile|` +
		`gitlab-ci|cloudbuild|compose|\.ko\.|\.bazel|\.nix|serverless)[^/]*$)`,
)

func isBuildFile(name string) bool {
	return inventory.IsDockerfile(name) || inventory.IsScript(name) || inventory.IsTiltfile(name) ||
		buildFileRegex().MatchString(name)
}

// markTools sets the Use of the source files whose program is not built.
func (r *Repository) markTools(code []inventory.File) {
	dockerfiles := slices.DeleteFunc(slices.Clone(r.names), func(name string) bool {
		return !inventory.IsDockerfile(name)
	})
	if len(dockerfiles) == 0 {
		return
	}
	isProject := map[string]bool{}
	isCommand := map[string]bool{}
	for _, f := range r.files {
		isProject[path.Dir(f.Path)] = isProject[path.Dir(f.Path)] || dependency.IsFile(f.Path)
	}
	for _, f := range r.code.sources {
		if path.Ext(f.Path) == ".go" && strings.Contains("\n"+f.Text, "\npackage main") {
			isCommand[path.Dir(f.Path)] = true
		}
	}
	uses := map[string]inventory.Use{}
	for i := range code {
		if code[i].Code.IsIncidental {
			continue
		}
		folder := path.Dir(code[i].Path)
		isGoCommand := isCommand[folder] && !isProject[folder]
		for !isGoCommand && !isProject[folder] && folder != path.Dir(folder) {
			folder = path.Dir(folder)
		}
		if _, isKnown := uses[folder]; !isKnown && folder != path.Dir(folder) {
			uses[folder] = r.useOf(folder, isGoCommand, dockerfiles)
		}
		code[i].Use = uses[folder]
	}
	r.markScripts(code, ".py")
	r.markScripts(code, ".js", ".mjs", ".cjs", ".ts")
}

// useOf returns the use of a project, or of a command in a Go module. A Dockerfile above a project may build it without
// naming it, and so may a wildcard for commands.
func (r *Repository) useOf(folder string, isGoCommand bool, dockerfiles []string) inventory.Use {
	isInside := func(name string) bool { return strings.HasPrefix(name, folder+"/") }
	if slices.ContainsFunc(dockerfiles, func(name string) bool {
		return isInside(name) || (!isGoCommand && clue.Nearness(name, folder+"/") >= strings.Count(name, "/"))
	}) {
		return inventory.Built
	}
	mention := regexp.MustCompile(`(?i)\b` + regexp.QuoteMeta(path.Base(folder)) + `\b`)
	isReferenced := slices.ContainsFunc(r.files, func(f inventory.File) bool { // by a deployment or another project
		isDeployment := !dependency.IsFile(f.Path) && strings.Contains(f.Text, "image")
		return (isDeployment || (!isGoCommand && !isInside(f.Path))) &&
			(isInside(f.Path) || mention.MatchString(f.Text))
	})
	if isReferenced {
		return inventory.Built
	}
	return r.useInBuildFiles(folder, isGoCommand, mention)
}

var buildAllCommandsRegex = regex.Lazy(`go (build|install).*/\.\.\.|cmd/[$*%{]|(wildcard|ls|find) \S*cmd`)

// useInBuildFiles returns what the build files do with the program in a folder, given the pattern of its name.
func (r *Repository) useInBuildFiles(folder string, isGoCommand bool, mention *regexp.Regexp) inventory.Use {
	builds, ok := r.readBuildFiles()
	use := inventory.NotBuilt
	buildsOthers := !isGoCommand
	for _, f := range builds {
		for line := range strings.Lines(f.Text) {
			line, _, _ = strings.Cut(line, "# ")
			isGoBuild := clue.ContainsAny(line, "go build", "go install")
			isOwn := strings.HasPrefix(f.Path, folder+"/") && (isGoBuild || !isGoCommand)
			switch {
			case isGoCommand &&
				buildAllCommandsRegex().MatchString(line):
				return inventory.Built
			case !isOwn && !mention.MatchString(line):
				buildsOthers = buildsOthers || isGoBuild
			case strings.Contains(line, "go run") && strings.EqualFold(path.Base(f.Path), "Makefile"):
				use = inventory.RunByHand
			default:
				return inventory.Built
			}
		}
	}
	if !ok || !buildsOthers {
		return inventory.Built
	}
	return use
}

// readBuildFiles returns the files that may build a program. ok is false if some of them were not read.
func (r *Repository) readBuildFiles() (files []inventory.File, ok bool) {
	if c := &r.code; c.builds == nil {
		for _, name := range r.names {
			if isBuildFile(name) && len(c.builds) <= maxBuildFiles {
				text, err := r.read(name, configfile.MaxBytes)
				c.builds = append(c.builds, inventory.File{Path: name, Text: string(text)})
				c.buildError = cmp.Or(c.buildError, err)
			}
		}
	}
	return r.code.builds, r.code.buildError == nil && len(r.code.builds) <= maxBuildFiles
}

var entryPointRegex = regex.Lazy(`(?m)^\s*(?:CMD|ENTRYPOINT)\b.*(?:\.(?:py|[mc]?js|ts)\b|\W-m\W|corn\b|npm|yarn)`)

// markScripts marks the files of an interpreted language to which nothing refers that is built or deployed. An image
// must show its program, by copying only other files or by naming what it starts.
func (r *Repository) markScripts(code []inventory.File, extensions ...string) {
	const maxSources = 2000
	isOther := func(name string) bool { return !slices.Contains(extensions, path.Ext(name)) }
	builds, ok := r.readBuildFiles()
	copies := installerIndex{byPath: map[string][]inventory.Installer{}}
	hasEntryPoint := false
	for _, f := range builds {
		if inventory.IsDockerfile(f.Path) {
			copies.add(f.Path, pathsInBuildFile(f))
			hasEntryPoint = hasEntryPoint || entryPointRegex().MatchString(f.Text)
		}
	}
	copied := slices.DeleteFunc(slices.Clone(r.names), func(name string) bool {
		return isOther(name) || len(copies.installersOf(name)) == 0
	})
	if !ok || len(copied) == 0 || len(copied) > maxSources {
		return
	}
	for i, f := range code {
		if !isOther(f.Path) && (hasEntryPoint || !slices.Contains(copied, f.Path)) && !r.isReferenced(f.Path, copied) {
			code[i].Use = max(f.Use, inventory.NotBuilt)
		}
	}
}

// isReferenced reports whether a build or a deployment names a file, or one of some sources imports or runs it.
func (r *Repository) isReferenced(file string, sources []string) bool {
	stem := clue.Stem(file)
	if slices.Contains([]string{"index", "__init__", "__main__"}, stem) && slices.Contains(sources, file) {
		return true
	}
	quoted := regexp.QuoteMeta(stem)
	word := regexp.MustCompile(`\b` + quoted + `\b`)
	reference := regexp.MustCompile(strings.ReplaceAll(
		`(?m)\b(import\w*|require|from)\b.*\b@\b|[./]@(["']|\.\w+["'])|\b@(\.(py|\w?[jt]s)\b|:\w)|^\s*@,?$`, "@",
		quoted,
	))
	matches := func(name string, pattern *regexp.Regexp) bool {
		text := r.deployments.onDisk.Text(name)
		return name != file && strings.Contains(text, stem) && pattern.MatchString(text)
	}
	deployments := slices.Concat(r.code.builds, r.files)
	return slices.ContainsFunc(deployments, func(f inventory.File) bool { return matches(f.Path, word) }) ||
		slices.ContainsFunc(sources, func(name string) bool { return matches(name, reference) })
}
