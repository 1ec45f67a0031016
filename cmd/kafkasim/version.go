package main

import (
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim"
)

const version = kafkasim.Version

func (s *session) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Print the version of this program",
		Args:  arguments(0, 0),
		RunE: func(*cobra.Command, []string) error {
			_, err := fmt.Fprint(s.stdout, versionText())
			return err
		},
	}
}

// versionText is what `version` and --version print.
func versionText() string {
	return fmt.Sprintf("kafkasim %s\n%s %s/%s\n%s%s", version, runtime.Version(), runtime.GOOS, runtime.GOARCH, moduleLine(), commitLine())
}

// moduleLine is the version of the module that `go install` has built, which names its commit; ""
// of a build in a clone.
func moduleLine() string {
	info, known := debug.ReadBuildInfo()
	if !known || info.Main.Version == "" || info.Main.Version == "(devel)" {
		return ""
	}
	return fmt.Sprintf("module %s %s\n", info.Main.Path, info.Main.Version)
}

// commitLine says which commit the program was built from, or nothing where the
// build did not record it.
func commitLine() string {
	info, known := debug.ReadBuildInfo()
	if !known {
		return ""
	}
	var revision, changed string
	for _, setting := range info.Settings {
		switch setting.Key {
		case "vcs.revision":
			revision = setting.Value
		case "vcs.modified":
			if setting.Value == "true" {
				changed = " with changes that are not committed"
			}
		}
	}
	if revision == "" {
		return ""
	}
	return fmt.Sprintf("commit %s%s\n", revision, changed)
}
