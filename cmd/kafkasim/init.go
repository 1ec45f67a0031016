package main

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

func (s *session) initCommand() *cobra.Command {
	var from fromClusterFlags
	var settings, properties string
	cmd := &cobra.Command{
		Use:   "init [FILE]",
		Short: "Write a scenario to start from, or one of your own cluster",
		Long: "Write a commented scenario to start from, to stdout or to a file that does not exist yet.\n\n" +
			"With --from it is a short one that reads how your cluster is set up from its server.properties\n" +
			"or Strimzi's kafka.yaml, and runs at once.\n\n" +
			"With --from-cluster it is a scenario of the Kafka cluster that a broker belongs to: its\n" +
			"brokers, controllers, settings, topics, and groups. Rates are left to be filled in, or\n" +
			"taken from two looks at the ends of the logs with --look. Nothing is changed there.\n" +
			"--command-config takes the client.properties with which Kafka's own tools log in, and\n" +
			"--prometheus a day or more of traffic, lag and members from where you watch the cluster.",
		Example: "  kafkasim init mine.yaml && kafkasim run mine.yaml\n" +
			"  kafkasim init --from server.properties mine.yaml\n" +
			"  kafkasim init --from-cluster localhost:9092 --look 10s mine.yaml\n" +
			"  kafkasim init --from-cluster kafka1:9093 --command-config client.properties \\\n" +
			"    --prometheus http://prometheus:9090 --past 7d mine.yaml",
		Args: argCountBetween(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 && args[0] == "-" { // Treat "-" as stdout, as other commands do.
				args = nil
			}
			if len(args) == 1 {
				if args[0] == "" {
					return usageError(errors.New("the name of the file is empty"))
				}
				if err := checkNotExists(args[0]); err != nil {
					return err
				}
			}
			target := strings.Join(args, "") // The target is the only argument, or "" for stdout.
			text, file := scenarios.Starter(), cmp.Or(settings, properties)
			var err error
			switch {
			case file != "" && (from.isRequested(cmd) || settings != "" && properties != ""):
				return usageError(errors.New("--from, --from-properties and --from-cluster: give one of them"))
			case file != "":
				text, err = s.scenarioFromConfigFile(file, target)
			case from.isRequested(cmd):
				text, err = s.scenarioFromCluster(cmd.Context(), &from, target)
			}
			if err != nil {
				return err
			}
			if len(args) == 0 {
				_, err := s.stdout.Write(text)
				return err
			}
			return s.writeNewScenario(target, text)
		},
	}
	from.addFlags(cmd)
	cmd.Flags().StringVar(&settings, "from", "", "write one of the cluster that `FILE` is of: server.properties, or manifests of Strimzi")
	cmd.Flags().StringVar(&properties, "from-properties", "", "the same, of a broker's settings in `FILE`")
	return cmd
}

// checkNotExists returns a usage error if anything exists at path.
func checkNotExists(path string) error {
	switch _, err := os.Lstat(path); {
	case err == nil:
		return usageError(fmt.Errorf("%s exists already, and is left as it is", path))
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("cannot write: %w", err)
	}
	return nil
}

// writeNewScenario writes a scenario to a new file and prints how to run it.
func (s *session) writeNewScenario(path string, text []byte) error {
	f, err := s.files.createOutput(path)
	if err != nil {
		return err
	}
	if err := f.commit(text); err != nil {
		return err
	}
	if _, problems := parse.Scenario(path, text, parse.Options{ReadFile: s.relativeFileReader(path)}); len(problems) > 0 {
		s.logf("%s is written; fill in what it marks, then `kafkasim run %s` runs it", path, result.ShellQuote(path))
		return nil
	}
	s.logf("%s is written; `kafkasim run %s` runs it", path, result.ShellQuote(path))
	return nil
}
