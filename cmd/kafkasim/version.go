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
	var revision, changed string
	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			revision = setting.Value
		case "vcs.modified":
			if setting.Value == "true" {
				changed = " with uncommitted changes"
			}
		}
	}
	if revision == "" {
		return ""
	}
	return fmt.Sprintf("commit %s%s\n", revision, changed)
}
