package kafkasim

import (
	_ "embed"
	"runtime/debug"
	"slices"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// Version is the kafkasim version, which is stored in every result. The same scenario, seed and
// version give a byte-identical result, unless the version ends in "dirty" or names no commit.
// Programs must not modify it.
//
//	0.2.0                     the tag v0.2.0
//	0.2.0-dev.g40f4ff0        commit 40f4ff0, on the way to that release
//	0.2.0-dev.g40f4ff0.dirty  the same with uncommitted changes
//	0.2.0-dev                 a build without this information
var Version = findVersion()

// linkedVersion overrides Go's build information. Release builds set it with -ldflags=-X.
var linkedVersion string

//go:embed VERSION
var versionFile string

const modulePath = "github.com/kafkasim/kafkasim"

// developmentVersion returns the version of a build that is no release, without its commit. It leads to the release in
// the file VERSION, or to the one that follows the last tag if that is later.
func developmentVersion(afterLastTag string) string {
	next := strings.TrimSpace(versionFile)
	if semver.Compare("v"+afterLastTag, "v"+next) > 0 {
		next = afterLastTag
	}
	return next + "-dev"
}

func findVersion() string {
	if linkedVersion != "" {
		return linkedVersion
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return versionOfBuild(info)
	}
	return developmentVersion("")
}

var pseudoVersionRegex = regex.Lazy(`^([\d.]+)-(?:.*\.)?\d{14}-([0-9a-f]{7})[0-9a-f]{5}(\+dirty)?$`)

// versionOfBuild returns the version of this module, which is a dependency if another program
// imports it. Go derives it from the git tag or commit; see https://go.dev/ref/mod#pseudo-versions.
// The snapshot template in .goreleaser.yaml has the same format.
func versionOfBuild(info *debug.BuildInfo) string {
	modules := append([]*debug.Module{&info.Main}, info.Deps...)
	i := slices.IndexFunc(modules, func(m *debug.Module) bool { return m.Path == modulePath })
	if i < 0 {
		return developmentVersion("")
	}
	module := modules[i]
	if module.Replace != nil {
		module = module.Replace
	}
	version, isKnown := strings.CutPrefix(module.Version, "v")
	if !isKnown {
		return developmentVersion("")
	}
	found := pseudoVersionRegex().FindStringSubmatch(version)
	if found != nil {
		return developmentVersion(found[1]) + ".g" + found[2] + strings.Replace(found[3], "+", ".", 1)
	}
	return strings.Replace(version, "+dirty", "-dirty", 1)
}
