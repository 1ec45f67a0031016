package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/draft"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// scenarioFromConfigFile returns a scenario for the cluster defined by a broker properties file or
// Strimzi manifests. The target is the path to which the scenario will be written, or "" for
// stdout.
func (s *session) scenarioFromConfigFile(configPath, target string) ([]byte, error) {
	source, err := s.files.read(configPath, maxInputBytes)
	if err != nil {
		return nil, usageError(fmt.Errorf("cannot read the settings: %w", err))
	}
	settingPattern := regexp.MustCompile(`(?m)^\s*(export\s+)?([a-z]+\.[a-z.]+|listeners|KAFKA_\w+)\s*[=: ]`) // The pattern matches a line that sets a broker property or a KAFKA_ environment variable.
	if !draft.IsManifest(source) && !settingPattern.Match(yamltree.NormalizeText(source)) {
		return nil, usageError(fmt.Errorf("%s contains no broker settings; --from accepts server.properties or Strimzi manifests", configPath))
	}
	text, problems := draft.Generate(pathRelativeToScenario(target, configPath), target, source, s.relativeFileReader(target))
	if len(problems) == 0 {
		return text, nil
	}
	messages := make([]string, len(problems))
	for i := range problems { // Keep only the messages, because line numbers would refer to a scenario file that was never written.
		messages[i] = problems[i].Message
	}
	return nil, &exitError{exitInvalidInput, errors.New("cannot create a scenario from this file:\n" + strings.Join(slices.Compact(messages), "\n"))}
}

// pathRelativeToScenario returns path relative to the directory of the scenario file target, or an
// absolute path if that is not possible.
func pathRelativeToScenario(target, path string) string {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return path
	}
	folder, err := filepath.Abs(filepath.Dir(target))
	if err != nil {
		return path
	}
	if relative, err := filepath.Rel(folder, absolute); err == nil {
		return filepath.ToSlash(relative)
	}
	return absolute
}
