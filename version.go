package kafkasim

import (
	"runtime/debug"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/regex"
)

// Version is the kafkasim version, which is stored in every result. The same scenario, seed and
// version give a byte-identical result, unless the version ends in "dirty" or names no commit.
// Programs must not modify it.
//
//	1.2.0                     the tag v1.2.0
//	1.2.1-dev.g40f4ff0        commit 40f4ff0, after that tag (0.0.0-dev.g40f4ff0 before any tag)
//	1.2.1-dev.g40f4ff0.dirty  the same with uncommitted changes
//	0.0.0-dev                 a build without this information
var Version = findVersion()

// linkedVersion overrides Go's build information. Release builds set it with -ldflags=-X.
var linkedVersion string

const (
	modulePath     = "github.com/kafkasim/kafkasim"
	unknownVersion = "0.0.0-dev"
)

func findVersion() string {
	if linkedVersion != "" {
		return linkedVersion
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return versionOfBuild(info)
	}
	return unknownVersion
}

var pseudoVersionRegex = regex.Lazy(`^([\d.]+)-(?:.*\.)?\d{14}-([0-9a-f]{7})[0-9a-f]{5}(\+dirty)?$`)

// versionOfBuild returns the version of this module, which is a dependency if another program
// imports it. Go derives it from the git tag or commit; see https://go.dev/ref/mod#pseudo-versions.
// The snapshot template in .goreleaser.yaml has the same format.
func versionOfBuild(info *debug.BuildInfo) string {
	modules := append([]*debug.Module{&info.Main}, info.Deps...)
	i := slices.IndexFunc(modules, func(m *debug.Module) bool { return m.Path == modulePath })
	if i < 0 {
		return unknownVersion
	}
	module := modules[i]
	if module.Replace != nil {
		module = module.Replace
	}
	version, isKnown := strings.CutPrefix(module.Version, "v")
	if !isKnown {
		return unknownVersion
	}
	found := pseudoVersionRegex().FindStringSubmatch(version)
	if found != nil {
		return found[1] + "-dev.g" + found[2] + strings.Replace(found[3], "+", ".", 1)
	}
	return strings.Replace(version, "+dirty", "-dirty", 1)
}
