package main

import (
	"encoding/json"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// TestDocsShowValidFiles: what a page shows of a file can be read, and kafkasim accepts what it shows
// of a scenario.
func TestDocsShowValidFiles(t *testing.T) {
	t.Parallel()
	whole := content(t, "testdata/docs/whole.yaml")
	for _, p := range pages(t) {
		dir := p.folder(t)
		for _, b := range p.blocks {
			if why := b.invalid(t, dir, whole); why != "" {
				t.Errorf("%s:%d: %s", p.name, b.line, why)
			}
		}
	}
}

// invalid says what is wrong with a block that shows a file, or "".
func (b block) invalid(t *testing.T, dir, whole string) string {
	t.Helper()
	switch b.language {
	case "", "sh", "bash":
	case "json":
		if !json.Valid([]byte(b.text)) {
			return "this is no JSON"
		}
	case "go": // the examples are compiled and run as tests
		unindented := strings.NewReplacer("\t", "").Replace
		if !strings.Contains(unindented(content(t, root+"/example_test.go")), unindented(b.text)) {
			return "this code is not in example_test.go"
		}
	case "properties":
		for line := range strings.Lines(b.text) {
			if !regexp.MustCompile(`^(#.*|[\w.-]+=.*)?\n$`).MatchString(line) {
				return "this is no setting: " + line
			}
		}
	case "yaml":
		var keys map[string]any
		if err := yaml.Unmarshal([]byte(b.text), &keys); err != nil {
			return err.Error()
		}
		if b.file() != "" && keys["scenario"] == nil || keys["apiVersion"] != nil {
			return "" // it is for others to read
		}
		write(t, dir, "part.yaml", completed(b.text, keys, whole))
		if got := execute(nil, "validate", filepath.Join(dir, "part.yaml")); got.code != exitDone {
			return got.stderr + got.stdout
		}
	default:
		return "no test reads " + b.language
	}
	return ""
}

// completed is a scenario of which a page shows a part. Keys that the part lacks are taken from a whole
// one; where the part has topics of its own, producers and groups too are its own. A rate is a
// producer's, and an autoscaler a group's.
func completed(part string, keys map[string]any, whole string) string {
	for key, owner := range map[string]string{
		"rate":       "producers:\n  - name: app\n    topic: events\n    record_size: 1 KiB\n",
		"autoscaler": "consumers:\n  - group: billing\n    topics: [events]\n    processing: {time: 0.4 ms}\n",
	} {
		if keys[key] != nil {
			part = owner + "    " + strings.TrimSpace(part) + "\n"
			keys[strings.SplitN(owner, ":", 2)[0]] = true
		}
	}
	for _, section := range regexp.MustCompile(`(?m)^\w+:.*\n(?:^ .*\n)*`).FindAllString(whole, -1) {
		key, _, _ := strings.Cut(section, ":")
		ownTopics := keys["topics"] != nil && (key == "producers" || key == "consumers")
		if keys[key] == nil && !ownTopics && (key != "cluster" || keys["clusters"] == nil) {
			part += section
		}
	}
	return part
}

// TestDocsLinkToWhatThereIs: pages, their headings, and files of the repository that a page names.
func TestDocsLinkToWhatThereIs(t *testing.T) {
	t.Parallel()
	all := pages(t)
	for _, pattern := range []string{"*.md", "models/kafka/*.md", "reports/studies/*/*.md", "scenarios/*/*.md"} {
		files, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(files) == 0 {
			t.Errorf("there is no %s: %v", pattern, err)
		}
		for _, file := range files {
			all = append(all, pageOf(strings.TrimPrefix(file, root+"/"), content(t, file)))
		}
	}
	for _, p := range all {
		for _, link := range regexp.MustCompile(`\]\(([^)#:]*)(#[^)]*)?\)`).FindAllStringSubmatch(p.text, -1) {
			target := filepath.Join(root, filepath.Dir(p.name), link[1])
			if link[1] == "" {
				target = filepath.Join(root, p.name)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s: %v", p.name, link[1], err)
			} else if link[2] != "" && !strings.Contains(anchors(content(t, target)), link[2]+"\n") {
				t.Errorf("%s links to %s%s, and there is no such heading", p.name, link[1], link[2])
			}
		}
		for _, file := range regexp.MustCompile("`((?:\\.ci|cmd|docs|harness|internal|models|reports|scenarios|sim)/[\\w./-]+)`").FindAllStringSubmatch(p.text, -1) {
			if _, err := os.Stat(filepath.Join(root, file[1])); err != nil && p.name != kafkaRules { // which names Kafka's
				t.Errorf("%s names %s: %v", p.name, file[1], err)
			}
		}
	}
}

// kafkaRules has Kafka's behaviour with its sources.
const kafkaRules = "docs/kafka.md"

// TestCitedRulesAreThere: comments cite its sections, as in kafka.md A.8.
func TestCitedRulesAreThere(t *testing.T) {
	t.Parallel()
	text, cited := content(t, filepath.Join(root, kafkaRules)), 0
	for _, folder := range []string{"cmd", "harness", "models", "reports", "scenarios"} {
		err := fs.WalkDir(os.DirFS(filepath.Join(root, folder)), ".", func(path string, _ fs.DirEntry, err error) error {
			if err != nil || !slices.Contains([]string{".go", ".txt", ".yaml"}, filepath.Ext(path)) {
				return err
			}
			for _, place := range regexp.MustCompile(`kafka\.md ([0A-K])(\.\d+)?`).FindAllStringSubmatch(content(t, filepath.Join(root, folder, path)), -1) {
				heading := "\n## " + place[1] + ". "
				if strings.Contains("0ABCK", place[1]) && place[2] != "" { // others have numbered lists
					heading = "\n### " + place[1] + place[2] + " "
				}
				if cited++; !strings.Contains(text, heading) {
					t.Errorf("%s/%s cites %s, which %s does not have", folder, path, place[0], kafkaRules)
				}
			}
			return nil
		})
		if err != nil {
			t.Error(err)
		}
	}
	if cited < 100 {
		t.Errorf("only %d places cite %s", cited, kafkaRules)
	}
}

// anchors are the links to a page's headings, a line each, as GitHub and GitLab make them.
func anchors(text string) string {
	var all strings.Builder
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(text, -1) {
		kept := regexp.MustCompile(`[^\p{L}\p{N} _-]`).ReplaceAllString(strings.ToLower(heading[1]), "")
		all.WriteString("#" + strings.ReplaceAll(kept, " ", "-") + "\n")
	}
	return all.String()
}
