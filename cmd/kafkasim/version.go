package main

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
)

// sourceOfVersion returns the commit that a value of kafkasim.Version names, or else the whole version.
func sourceOfVersion(version string) string {
	if _, commit, hasCommit := strings.Cut(version, "-dev.g"); hasCommit {
		return commit
	}
	return version
}

// isExactVersion reports whether all builds with a value of kafkasim.Version have the same source code.
func isExactVersion(version string) bool {
	return !strings.HasSuffix(version, "dirty") && !strings.HasSuffix(version, "-dev")
}

func (s *session) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the kafkasim version",
		Args:  argCountBetween(0, 0),
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprint(s.stdout, versionText())
			return err
		},
	}
}

// versionText returns the output of `kafkasim version` and --version.
func versionText() string {
	return fmt.Sprintf("kafkasim %s\n%s %s/%s\n%s",
		kafkasim.Version, runtime.Version(), runtime.GOOS, runtime.GOARCH, buildCommitLine())
}

// buildCommitLine returns a line with the commit that the program was built from, or "" if the build did
// not record it.
func buildCommitLine() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	values := map[string]string{}
	for _, setting := range info.Settings {
		values[setting.Key] = setting.Value
	}
	switch revision := values["vcs.revision"]; {
	case revision == "":
		return ""
	case values["vcs.modified"] == "true":
		return "commit " + revision + " with uncommitted changes\n"
	default:
		return "commit " + revision + "\n"
	}
}
