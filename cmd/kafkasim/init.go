package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/sim/format"
)

// schemaFileName is the file beside a scenario that holds the JSON Schema. Unlike a URL, it works
// offline and can match the installed version.
const schemaFileName = "kafkasim.schema.json"

// editorHeader makes editors that use yaml-language-server complete and check a scenario.
const editorHeader = "# yaml-language-server: $schema=./" + schemaFileName + "\n" +
	"# To write or update that file, run `kafkasim schema > " + schemaFileName + "`.\n#\n"

func (s *session) initCommand() *cobra.Command {
	var from fromClusterFlags
	var files fromFilesFlags
	var paths, properties []string
	var isLinked bool
	cmd := &cobra.Command{
		Use:   "init [FILE]",
		Short: "Create a starter scenario, or one from your own cluster",
		Long: "Write a commented starter scenario to stdout or to a new file. " +
			"Beside a file, also write " + schemaFileName + " for completion in editors, unless it exists.\n\n" +
			"With --from, write a scenario for the cluster, topics and applications that your files define. " +
			"It reads the same formats as `kafkasim audit`, and uses the first production environment unless " +
			"--environment names another. " +
			"If the files deploy nothing to production, it uses their cluster for development. " +
			"Each value has a comment with its file and line, or is marked as a guess. " +
			"The command prints its most important notes, and the scenario has all of them as comments.\n\n" +
			"With --from and --link, write only what the files do not state: rates, processing times, faults and " +
			"objectives. Every command then reads the rest from the files, so `kafkasim check` guards the " +
			"repository itself.\n\n" +
			"With --from-cluster, connect to a running cluster and describe its brokers, controllers, settings, " +
			"topics and consumer groups. The cluster is not modified. For TLS or SASL, pass the " +
			"client.properties that you use with Kafka's own tools to --command-config.\n\n" +
			"Both write a day with a broker crash at the peak, and objectives on the nines per year, the worst " +
			"case and the lag.\n\n" +
			"The produce rates of a running cluster are left for you to fill in. " +
			"To measure them instead, use --look, which samples the " +
			"log end offsets twice, or --prometheus, which imports a day or more of traffic, lag and consumer counts.",
		Example: "  kafkasim init mine.yaml && kafkasim run mine.yaml\n" +
			"  kafkasim init --from server.properties mine.yaml\n" +
			"  kafkasim init --from . --link kafka/prod.yaml\n" +
			"  kafkasim init --from deploy/ --from app/ --profile cloud mine.yaml\n" +
			"  kafkasim init --from-cluster localhost:9092 --look 10s mine.yaml\n" +
			"  kafkasim init --from-cluster kafka1:9093 --command-config client.properties \\\n" +
			"    --prometheus http://prometheus:9090 --past 7d mine.yaml",
		Args: argCountBetween(0, 1),
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := s.prepareInitTarget(args, isLinked)
			if err != nil {
				return err
			}
			n := &newScenario{text: scenarios.Starter()}
			switch {
			case (len(paths)+len(properties) > 0 && from.isRequested(cmd)) || (len(paths) > 0 && len(properties) > 0):
				return usageErrorf("use only one of --from, --from-properties and --from-cluster")
			case len(paths)+len(properties) > 0:
				n, err = s.scenarioFromFiles(cmd.Context(), append(paths, properties...), &files, target, isLinked)
				err = shortenInitError(err)
			case isLinked:
				return usageErrorf("--link requires --from PATH")
			case files != fromFilesFlags{}:
				return usageErrorf("--environment, --cluster, --profile and --rate require --from PATH")
			case from.isRequested(cmd):
				n, err = s.scenarioFromCluster(cmd.Context(), &from, target)
			}
			if err != nil {
				return err
			}
			n.hasSchema = !isLinked // The schema would report the keys that the repository supplies as missing.
			if n.hasSchema {
				n.text = append([]byte(editorHeader), n.text...)
			}
			if target == "" {
				return s.printNewScenario(n)
			}
			return s.writeNewScenario(target, n)
		},
	}
	from.addFlags(cmd)
	files.addFlags(cmd, fmt.Sprintf("usually %d/s", draft.AssumedDailyPeak))
	cmd.Flags().StringArrayVar(&paths, "from", nil,
		"import the configuration files in `PATH`, a file or a folder; repeatable")
	cmd.Flags().StringArrayVar(&properties, "from-properties", nil, "import the broker settings in `FILE`, like --from")
	cmd.Flags().BoolVar(&isLinked, "link", false, "refer to the files of --from instead of copying their values")
	return cmd
}

// prepareInitTarget returns the name of the new file, or "" for stdout.
func (s *session) prepareInitTarget(args []string, isLinked bool) (string, error) {
	if len(args) == 0 || args[0] == "-" { // Treat "-" as stdout, as other commands do.
		return "", nil
	}
	target := args[0]
	if target == "" {
		return "", usageErrorf("the file name is empty; give a name such as mine.yaml, or omit it to write to stdout")
	}
	if err := checkNotExists(target); err != nil {
		return "", err
	}
	if isLinked { // The guide keeps the scenario and its baseline in a new folder.
		return target, s.files.createDir(filepath.Dir(target))
	}
	return target, nil
}

// printNewScenario writes a scenario to stdout, and names the command for its schema file if that is missing.
func (s *session) printNewScenario(n *newScenario) error {
	var closing []string
	if _, err := os.Lstat(schemaFileName); err != nil && n.hasSchema {
		closing = append(closing, "For completion in editors, run: "+schemaCommandLine(schemaFileName))
	}
	s.logInitMessages(n, "the scenario", closing)
	_, err := s.stdout.Write(n.text)
	return err
}

// checkNotExists returns a usage error if anything exists at path.
func checkNotExists(path string) error {
	switch _, err := os.Lstat(path); {
	case err == nil:
		return usageErrorf("%s already exists and was not changed; delete it, or choose another name", path)
	case !errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("cannot write: %w", err)
	}
	return nil
}

func schemaCommandLine(path string) string { return "kafkasim schema > " + result.ShellQuote(path) }

// isCurrentSchema reports whether a file holds this version's JSON Schema, in any formatting.
func (s *session) isCurrentSchema(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // Reading a pipe could block.
		return false
	}
	var found, current any
	text, err := s.files.read(path, maxInputBytes)
	return errors.Join(err, json.Unmarshal(text, &found), json.Unmarshal(scenarios.Schema(), &current)) == nil &&
		reflect.DeepEqual(found, current)
}

// writeSchemaIfMissing writes the JSON Schema to path, and returns the lines to print. If something else exists there,
// they say how to update it.
func (s *session) writeSchemaIfMissing(path string) []string {
	if _, err := os.Lstat(path); err == nil {
		if s.isCurrentSchema(path) {
			return nil
		}
		return []string{
			path + " differs from this version's schema. To update it, run:",
			"  " + schemaCommandLine(path),
		}
	}

	if err := s.writeBytes(path, scenarios.Schema()); err != nil {
		return []string{"warning: " + err.Error()}
	}
	return []string{"Wrote " + path + " for completion in editors."}
}

// writeNewScenario writes a scenario to a new file, and prints its messages and how to run it.
func (s *session) writeNewScenario(path string, n *newScenario) error {
	if err := s.writeBytes(path, n.text); err != nil {
		return err
	}

	var closing []string
	if n.hasSchema {
		closing = s.writeSchemaIfMissing(filepath.Join(filepath.Dir(path), schemaFileName))
	}
	s.logInitMessages(n, path, append(closing, s.describeNextSteps(path, n.text)...))
	return nil
}

// describeNextSteps returns the lines on what to do with the scenario that was written to path.
func (s *session) describeNextSteps(path string, text []byte) (lines []string) {
	quoted := result.ShellQuote(path)
	t := s.newScenarioText(path, text)
	spec, problems := t.parseOnly()
	if len(problems) > 0 {
		return []string{fmt.Sprintf("Wrote %s. Fill in the marked values, then run: kafkasim run %s", path, quoted)}
	}

	if guesses := spec.LoadGuesses(); len(guesses) > 0 {
		advice := initMessage{text: "The lag rests on guesses. " + objectives.AdviseOnGuesses(guesses) + "."}
		if t.link != nil {
			advice.text = "The lag rests on guesses. Fill in " + objectives.NameGuesses(guesses) + " (or use --set)."
		}
		lines = append(lines, advice.shortened(maxMessageLines, initColumns).wrap(min(s.initWidth(), initColumns)))
	}
	if len(spec.Warnings) > 0 {
		lines = append(lines, fmt.Sprintf("The scenario has %s; see: kafkasim validate %s",
			format.Count(len(spec.Warnings), "warning"), quoted))
	}
	return append(lines, fmt.Sprintf("Wrote %s. Next, run: kafkasim run %s", path, quoted))
}
