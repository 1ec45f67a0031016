package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/folder"
	"github.com/kafkasim/kafkasim/internal/scanner/linked"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A scenarioText is the unparsed source of a scenario, together with the overrides to apply to it.
type scenarioText struct {
	name           string // the name shown in messages
	source         []byte
	readFile       parse.ReadFile      // reads the files that the scenario references; nil if it may not reference any
	overrides      []scenario.Override // values that replace those in the scenario source
	alertOverrides []scenario.Override // overrides that add the --alerts rule files
	keepsAllRuns   bool                // see parse.Options
	isStored       bool                // see parse.Options
	link           *linked.File        // the user's file, if source was completed from a repository; otherwise nil
}

// readScenarioText reads a scenario from a file, from stdin if name is "-", or from the embedded
// scenarios.
func (s *session) readScenarioText(name string) (scenarioText, error) {
	if name == "-" && s.toolScenario != nil {
		return s.newScenarioText("scenario", s.toolScenario), s.checkToolScenario()
	}
	if name == "-" {
		source, err := s.readInput(name, maxInputBytes)
		if err == nil && isResultJSON(source) {
			err = usageErrorf("stdin contains a result, not a scenario; view it with `kafkasim report -`")
		}
		return scenarioText{name: "stdin", source: source}, err
	}
	source, err := s.files.read(name, maxInputBytes)
	if err == nil {
		if isResultJSON(source) {
			return scenarioText{}, usageErrorf("%s is a result, not a scenario; view it with `kafkasim report %s`",
				name, result.ShellQuote(name))
		}
		if filepath.Ext(name) == ".properties" || draft.IsManifest(source) {
			return scenarioText{}, usageErrorf("%s is a cluster configuration, not a scenario; "+
				"%screate a scenario from it with `kafkasim init --from %s mine.yaml`", name,
				s.toolAlternativeToInit(), result.ShellQuote(name))
		}
		return s.newScenarioText(name, source), nil
	}
	embedded, isEmbedded := scenarios.ByName(name)
	isMissing := errors.Is(err, fs.ErrNotExist) || (isEmbedded && errors.Is(err, folder.ErrOutside))
	if info, _ := s.files.root.Stat(name); !isMissing && (info == nil || !info.IsDir()) {
		return scenarioText{}, fmt.Errorf("cannot read the scenario: %w", err)
	}
	if isEmbedded {
		return scenarioText{name: name, source: embedded.Source, readFile: s.relativeFileReader(name)}, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return scenarioText{}, usageErrorf("%s is a directory; pass a scenario file in it, "+
			"or %screate one with `kafkasim init --from %s mine.yaml`", name, s.toolAlternativeToInit(),
			result.ShellQuote(name))
	}
	return scenarioText{}, unknownScenarioError("no file or built-in scenario is named", name)
}

// unknownScenarioError returns a usage error for a scenario that does not exist, and suggests the
// most similar embedded name.
func unknownScenarioError(message, name string) error {
	if suggestion := scenarios.SuggestName(name); suggestion != "" {
		return usageErrorf("%s %s; did you mean %s?", message, name, suggestion)
	}
	return usageErrorf("%s %s; `kafkasim list` shows the built-in scenarios", message, name)
}

// isResultJSON reports whether source is a saved result. A complete result has a "metrics" key, and
// a partial result from `kafkasim run --part` has a "crc32" key.
func isResultJSON(source []byte) bool { return hasTopLevelKey(source, "metrics", "crc32") }

func hasTopLevelKey(source []byte, keys ...string) bool {
	d := json.NewDecoder(bytes.NewReader(textfile.Normalize(source)))
	if first, err := d.Token(); err != nil || first != json.Delim('{') {
		return false
	}
	for d.More() {
		token, err := d.Token()
		if key, isText := token.(string); err != nil || !isText || slices.Contains(keys, key) {
			return err == nil && isText
		}
		var value json.RawMessage
		if d.Decode(&value) != nil {
			return false
		}
	}
	return false
}

// parse parses the scenario and returns its Spec and all problems that prevent it from being run.
func (t scenarioText) parse() (*scenario.Spec, []scenario.Problem) {
	spec, problems := t.parseOnly()
	if len(problems) == 0 {
		problems = append(spec.BlockingProblems(), alertRuleProblems(spec)...)
	}
	return spec, problems
}

// parseOnly is like parse, but accepts a scenario that no model can run.
func (t scenarioText) parseOnly() (*scenario.Spec, []scenario.Problem) {
	options := parse.Options{
		Overrides: slices.Concat(t.overrides, t.alertOverrides), ReadFile: t.readFile, KeepsAllRuns: t.keepsAllRuns,
		IsStored: t.isStored,
	}
	if t.link != nil {
		return t.link.Parse(t.source, options)
	}
	return parse.Scenario(t.name, t.source, options)
}

// parseWithAllRuns is like parse, but does not reduce the default number of runs of a large scenario.
func (t scenarioText) parseWithAllRuns() (*scenario.Spec, []scenario.Problem) {
	t.keepsAllRuns = true
	return t.parse()
}

// relativeFileReader returns a function that reads files, resolving relative names against the
// directory of path.
func (s *session) relativeFileReader(path string) parse.ReadFile {
	return func(name string) ([]byte, error) {
		if !filepath.IsAbs(name) {
			name = filepath.Join(filepath.Dir(path), name)
		}
		return s.files.read(name, maxInputBytes)
	}
}

// readInput reads at most maxBytes from the named file, or from stdin if name is "-".
func (s *session) readInput(name string, maxBytes int64) ([]byte, error) {
	if name == "-" {
		return readAtMost(maxBytes, "stdin", s.stdin)
	}
	return s.files.read(name, maxBytes)
}

func parseOverrides(setFlagValues []string) ([]scenario.Override, error) {
	all, err := parse.OverrideFlags(setFlagValues)
	if err != nil {
		return nil, usageErrorf("--set %w", err)
	}
	return all, nil
}

func addOverrideFlag(cmd *cobra.Command, setFlagValues *[]string) {
	cmd.Flags().StringArrayVar(setFlagValues, "set", nil, "override a scenario key, as `PATH=VALUE`; repeatable")
}

// readScenarioTexts reads the named scenarios and attaches the --set overrides and --alerts files
// to each.
func (s *session) readScenarioTexts(names, setFlagValues []string) ([]scenarioText, error) {
	changes, err := parseOverrides(setFlagValues)
	if err != nil {
		return nil, err
	}
	texts := make([]scenarioText, len(names))
	for i, name := range names {
		if texts[i], err = s.readScenarioText(name); err != nil {
			return nil, err
		}
		texts[i].overrides = changes
		texts[i] = s.withAlertRules(texts[i])
	}
	return texts, nil
}

// A parseFunc is a way to parse a scenario, such as scenarioText.parse.
type parseFunc func(scenarioText) (*scenario.Spec, []scenario.Problem)

// readScenarios reads and parses the named scenarios, and checks that they can be run.
func (s *session) readScenarios(names, setFlagValues []string) ([]*scenario.Spec, error) {
	return s.readScenariosWith(names, setFlagValues, scenarioText.parse)
}

func (s *session) readScenariosWith(names, setFlagValues []string, parseText parseFunc) ([]*scenario.Spec, error) {
	texts, err := s.readScenarioTexts(names, setFlagValues)
	if err != nil {
		return nil, err
	}
	return s.parseScenarios(texts, parseText)
}

// readScenariosForRealKafka is like readScenarios, but empties full logs, because brokers in new containers have no
// data. It prints a note for each scenario that it changes.
func (s *session) readScenariosForRealKafka(names, setFlagValues []string) ([]*scenario.Spec, error) {
	return s.readScenariosWith(names, setFlagValues, func(t scenarioText) (*scenario.Spec, []scenario.Problem) {
		spec, problems := t.parse()
		if len(problems) > 0 || !spec.HasFullLogs() {
			return spec, problems
		}

		s.logf("%s: using empty logs, because brokers in new containers have no data. "+
			"Full logs take longer to recover and copy.", spec.Name)
		t.overrides = slices.Concat(t.overrides, spec.OverridesForEmptyLogs())
		return t.parse()
	})
}

// parseScenarios parses every text with parseText. If any is invalid, it prints the problems of all of
// them and returns an error with exitInvalidInput.
func (s *session) parseScenarios(texts []scenarioText, parseText parseFunc) ([]*scenario.Spec, error) {
	var specs []*scenario.Spec
	var messages strings.Builder
	for _, t := range texts {
		spec, problems := parseText(t)
		messages.WriteString(parse.RenderProblems(t.written(), problems))
		specs = append(specs, spec)
	}
	if messages.Len() > 0 {
		s.logProblems(messages.String())
		return nil, silentExitError(exitInvalidInput)
	}
	return specs, nil
}
