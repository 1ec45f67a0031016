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
		Short: "Create a starter scenario, or one from your own cluster",
		Long: "Write a commented starter scenario to stdout or to a new file.\n\n" +
			"With --from, write a short scenario that imports your cluster's server.properties or Strimzi " +
			"kafka.yaml. It is ready to run.\n\n" +
			"With --from-cluster, connect to a running cluster and describe its brokers, controllers, settings, " +
			"topics and consumer groups. The cluster is not modified. For TLS or SASL, pass the " +
			"client.properties that you use with Kafka's own tools to --command-config.\n\n" +
			"Produce rates are left for you to fill in. To measure them instead, use --look, which samples the " +
			"log end offsets twice, or --prometheus, which imports a day or more of traffic, lag and consumer counts.",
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
					return usageError(errors.New("the file name is empty; give a name such as mine.yaml, or omit it to write to stdout"))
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
				return usageError(errors.New("use only one of --from, --from-properties and --from-cluster"))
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
	cmd.Flags().StringVar(&settings, "from", "", "import the cluster from `FILE`: server.properties or Strimzi manifests")
	cmd.Flags().StringVar(&properties, "from-properties", "", "import the broker settings in `FILE`, like --from")
	return cmd
}

// checkNotExists returns a usage error if anything exists at path.
func checkNotExists(path string) error {
	switch _, err := os.Lstat(path); {
	case err == nil:
		return usageError(fmt.Errorf("%s already exists and was not changed; choose another file name", path))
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
		s.logf("Wrote %s. Fill in the marked values, then run: kafkasim run %s", path, result.ShellQuote(path))
		return nil
	}
	s.logf("Wrote %s. Next, run: kafkasim run %s", path, result.ShellQuote(path))
	return nil
}
