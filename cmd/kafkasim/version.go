package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
)

// version is recorded in results and shown in reports. TestMain replaces it, so that the expected
// output of tests does not depend on the commit.
var version = kafkasim.Version //nolint:gochecknoglobals // set once, from the build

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
	return fmt.Sprintf("kafkasim %s\n%s %s/%s\n%s", version, runtime.Version(), runtime.GOOS, runtime.GOARCH, buildCommitLine())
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
