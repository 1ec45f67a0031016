package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/draft"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// A text is a scenario before it is parsed.
type text struct {
	name    string // what messages call it
	source  []byte
	read    parse.ReadFile      // files that it names; nil if it may name none
	changes []scenario.Override // of values in source
	rules   []scenario.Override // of --alerts
}

// text finds a scenario: a file, stdin for "-", or an embedded one by its name.
func (s *session) text(name string) (text, error) {
	if name == "-" {
		source, err := s.input(name, maxSource)
		if err == nil && isResult(source) {
			err = usage(errors.New("stdin has a result, and no scenario; `kafkasim report -` shows it"))
		}
		return text{name: "stdin", source: source}, err
	}
	source, err := s.files.read(name, maxSource)
	if err == nil {
		if isResult(source) {
			return text{}, usage(fmt.Errorf("%s is a result, and no scenario; `kafkasim report %s` shows it", name, result.Quoted(name)))
		}
		if filepath.Ext(name) == ".properties" || draft.IsManifest(source) {
			return text{}, usage(fmt.Errorf("%s says how a cluster is set up, and is no scenario; `kafkasim init --from %s mine.yaml` writes one", name, result.Quoted(name)))
		}
		return text{name: name, source: source, read: s.filesBeside(name)}, nil
	}
	if info, _ := os.Stat(name); !errors.Is(err, fs.ErrNotExist) && (info == nil || !info.IsDir()) {
		return text{}, fmt.Errorf("cannot read the scenario: %w", err)
	}
	if embedded, found := scenarios.ByName(name); found {
		return text{name: name, source: embedded.Source, read: s.filesBeside(name)}, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return text{}, usage(fmt.Errorf("%s is a directory; name a scenario in it", name))
	}
	return text{}, noScenario("there is no file and no embedded scenario", name)
}

// noScenario is the error of a name that nothing has; it names the nearest one that is there.
func noScenario(words, name string) error {
	if near := scenarios.Nearest(name); near != "" {
		return usage(fmt.Errorf("%s %s; did you mean %s?", words, name, near))
	}
	return usage(fmt.Errorf("%s %s; `kafkasim list` shows those that there are", words, name))
}

// isResult reports whether a text is the JSON of a result, which has metrics, or of a part of one, which has
// a checksum.
func isResult(source []byte) bool { return hasKey(source, "metrics", "crc32") }

// hasKey reports whether a text is a JSON object with one of the keys, not counting those of the objects in it.
func hasKey(source []byte, keys ...string) bool {
	d := json.NewDecoder(bytes.NewReader(yamltree.Plain(source)))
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

// parse parses the text and returns the Spec, or everything that keeps it from
// being run.
func (t text) parse() (*scenario.Spec, []scenario.Problem) {
	spec, problems := parse.Scenario(t.name, t.source, parse.Options{Overrides: slices.Concat(t.changes, t.rules), ReadFile: t.read})
	if len(problems) == 0 {
		problems = append(spec.Unrunnable(), ruleProblems(spec)...)
	}
	return spec, problems
}

// filesBeside reads files by their names relative to where path stands.
func (s *session) filesBeside(path string) parse.ReadFile {
	return func(name string) ([]byte, error) {
		if !filepath.IsAbs(name) {
			name = filepath.Join(filepath.Dir(path), name)
		}
		return s.files.read(name, maxSource)
	}
}

// input reads a file, or stdin for "-".
func (s *session) input(name string, most int64) ([]byte, error) {
	if name == "-" {
		return upTo(most, "stdin", s.stdin)
	}
	return s.files.read(name, most)
}

// overrides parses the values of --set.
func overrides(set []string) ([]scenario.Override, error) {
	all := make([]scenario.Override, 0, len(set))
	for _, assignment := range set {
		override, err := parse.ParseOverride(assignment)
		if err != nil {
			return nil, usage(fmt.Errorf("--set %s: %w", assignment, err))
		}
		all = append(all, override)
	}
	return all, nil
}

// setFlag is --set of a subcommand.
func setFlag(cmd *cobra.Command, set *[]string) {
	cmd.Flags().StringArrayVar(set, "set", nil, "give a key of the scenario another value, `PATH=VALUE`; repeatable")
}

// texts finds scenarios, all with the same changes.
func (s *session) texts(names, set []string) ([]text, error) {
	changes, err := overrides(set)
	if err != nil {
		return nil, err
	}
	texts := make([]text, len(names))
	for i, name := range names {
		if texts[i], err = s.text(name); err != nil {
			return nil, err
		}
		texts[i].changes = changes
		texts[i] = s.withRules(texts[i])
	}
	return texts, nil
}

// readScenarios finds and parses scenarios that are to be run.
func (s *session) readScenarios(names, set []string) ([]*scenario.Spec, error) {
	texts, err := s.texts(names, set)
	if err != nil {
		return nil, err
	}
	return s.parseAll(texts, text.parse)
}

// parseAll parses every text in the way that is given, or prints all the problems of all
// of them and ends the program.
func (s *session) parseAll(texts []text, parseFunc func(text) (*scenario.Spec, []scenario.Problem)) ([]*scenario.Spec, error) {
	var specs []*scenario.Spec
	var words strings.Builder
	for _, t := range texts {
		spec, problems := parseFunc(t)
		words.WriteString(parse.RenderProblems(t.source, problems))
		specs = append(specs, spec)
	}
	if words.Len() > 0 {
		s.say("%s", strings.TrimRight(words.String(), "\n"))
		return nil, ended(exitInvalid)
	}
	return specs, nil
}
