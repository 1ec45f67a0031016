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

// TestDocsShowValidFiles checks that every file shown in the docs can be parsed, and that kafkasim
// accepts every scenario fragment.
func TestDocsShowValidFiles(t *testing.T) {
	t.Parallel()
	fullScenario := mustReadFile(t, "testdata/docs/whole.yaml")
	for _, p := range readDocPages(t) {
		dir := p.newWorkDir(t)
		for _, b := range p.codeBlocks {
			if problem := b.validationProblem(t, dir, fullScenario); problem != "" {
				t.Errorf("%s:%d: %s", p.name, b.lineNumber, problem)
			}
		}
	}
}

// TestDocsCheckerDetectsOutdatedExampleFiles checks that a block that quotes a file in docs/ must
// equal that file.
func TestDocsCheckerDetectsOutdatedExampleFiles(t *testing.T) {
	t.Parallel()
	const path = "docs/examples/orders.yaml"
	block := codeBlock{language: "yaml", text: "# " + path + "\n" + mustReadFile(t, filepath.Join(repoRoot, path))}
	if problem := block.validationProblem(t, "", ""); problem != "" {
		t.Errorf("an exact copy is rejected: %s", problem)
	}
	block.text += "seed: 2\n"
	if problem := block.validationProblem(t, "", ""); !strings.Contains(problem, "differs from "+path) {
		t.Errorf("an outdated copy gives %q, want a report of the difference", problem)
	}
}

// validationProblem returns a description of what is wrong with the file shown in the code block,
// or "" if it is valid.
func (b codeBlock) validationProblem(t *testing.T, dir, fullScenario string) string {
	t.Helper()
	if path, content, ok := b.quotedExampleFile(); ok { // TestDocs runs the file itself.
		return exampleFileProblem(t, path, content)
	}
	switch b.language {
	case "", "sh", "bash":
	case "json":
		if !json.Valid([]byte(b.text)) {
			return "this is no JSON"
		}
	case "go": // A Go example must appear in example_test.go, where it is compiled and run.
		unindented := strings.NewReplacer("\t", "").Replace
		if !strings.Contains(unindented(mustReadFile(t, repoRoot+"/example_test.go")), unindented(b.text)) {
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
		if (b.fileName() != "" && keys["scenario"] == nil) || keys["apiVersion"] != nil {
			return "" // Skip YAML that is not a scenario, such as a CI workflow or a Kubernetes manifest.
		}
		writeFileUnder(t, dir, "part.yaml", completeScenarioFragment(b.text, keys, fullScenario))
		if got := executeCommand(nil, "validate", filepath.Join(dir, "part.yaml")); got.exitCode != exitOK {
			return got.stderr + got.stdout
		}
	default:
		return "no test reads " + b.language
	}
	return ""
}

// exampleFileProblem returns "" if content equals the repository's file at path, and otherwise a
// description of the problem.
func exampleFileProblem(t *testing.T, path, content string) string {
	t.Helper()
	if content != mustReadFile(t, filepath.Join(repoRoot, path)) {
		return "this block differs from " + path
	}
	return ""
}

// completeScenarioFragment turns a YAML fragment from the docs into a full scenario by taking the
// missing keys from fullScenario. If the fragment defines its own topics, the producers and
// consumers of fullScenario are not added. A top-level rate is wrapped in a producer, and an
// autoscaler in a consumer group.
func completeScenarioFragment(fragment string, keys map[string]any, fullScenario string) string {
	for key, owner := range map[string]string{
		"rate":       "producers:\n  - name: app\n    topic: events\n    record_size: 1 KiB\n",
		"autoscaler": "consumers:\n  - group: billing\n    topics: [events]\n    processing: {time: 0.4 ms}\n",
	} {
		if keys[key] != nil {
			fragment = owner + "    " + strings.TrimSpace(fragment) + "\n"
			keys[strings.SplitN(owner, ":", 2)[0]] = true
		}
	}
	for _, section := range regexp.MustCompile(`(?m)^\w+:.*\n(?:^ .*\n)*`).FindAllString(fullScenario, -1) {
		key, _, _ := strings.Cut(section, ":")
		ownTopics := keys["topics"] != nil && (key == "producers" || key == "consumers")
		if keys[key] == nil && !ownTopics && (key != "cluster" || keys["clusters"] == nil) {
			fragment += section
		}
	}
	return fragment
}

// TestDocsLinksResolve checks that the pages, headings and repository files that the docs refer to
// exist.
func TestDocsLinksResolve(t *testing.T) {
	t.Parallel()
	all := readDocPages(t)
	for _, pattern := range []string{"*.md", "reports/studies/*/*.md", "scenarios/builtin/*/*.md"} {
		files, err := filepath.Glob(filepath.Join(repoRoot, pattern))
		if err != nil || len(files) == 0 {
			t.Errorf("there is no %s: %v", pattern, err)
		}
		for _, file := range files {
			all = append(all, parseDocPage(strings.TrimPrefix(file, repoRoot+"/"), mustReadFile(t, file)))
		}
	}
	for _, p := range all {
		for _, link := range regexp.MustCompile(`\]\(([^)#:]*)(#[^)]*)?\)`).FindAllStringSubmatch(p.text, -1) {
			target := filepath.Join(repoRoot, filepath.Dir(p.name), link[1])
			if link[1] == "" {
				target = filepath.Join(repoRoot, p.name)
			}
			if _, err := os.Stat(target); err != nil {
				t.Errorf("%s links to %s: %v", p.name, link[1], err)
			} else if link[2] != "" && !strings.Contains(headingAnchors(mustReadFile(t, target)), link[2]+"\n") {
				t.Errorf("%s links to %s%s, and there is no such heading", p.name, link[1], link[2])
			}
		}
		for _, file := range regexp.MustCompile(
			"`((?:\\.ci|cmd|docs|harness|internal|models|reports|scenarios|sim)/[\\w./-]+)`",
		).FindAllStringSubmatch(p.text, -1) {
			// One page names files in Apache Kafka's repository, and the other names removed packages.
			isExempt := p.name == kafkaRulesDoc || p.name == "CHANGELOG.md"
			if _, err := os.Stat(filepath.Join(repoRoot, file[1])); err != nil && !isExempt {
				t.Errorf("%s names %s: %v", p.name, file[1], err)
			}
		}
	}
}

// kafkaRulesDoc is the page that documents Kafka's behavior, with citations of its source.
const kafkaRulesDoc = "docs/kafka.md"

// TestCitedKafkaRuleSectionsExist checks that every section cited in a comment, as in kafka.md A.8,
// exists in that page.
func TestCitedKafkaRuleSectionsExist(t *testing.T) {
	t.Parallel()
	text := mustReadFile(t, filepath.Join(repoRoot, kafkaRulesDoc))
	cited := 0
	for _, folder := range []string{"cmd", "harness", "models", "reports", "scenarios"} {
		err := fs.WalkDir(os.DirFS(filepath.Join(repoRoot, folder)), ".",
			func(path string, _ fs.DirEntry, err error) error {
				if err != nil || !slices.Contains([]string{".go", ".txt", ".yaml"}, filepath.Ext(path)) {
					return err
				}
				for _, citation := range regexp.MustCompile(`kafka\.md ([0A-K])(\.\d+)?`).FindAllStringSubmatch(
					mustReadFile(t, filepath.Join(repoRoot, folder, path)), -1,
				) {
					heading := "\n## " + citation[1] + ". "
					// Look for a subheading only in sections 0, A, B, C and K of docs/kafka.md; the
					// others have no numbered ones.
					if strings.Contains("0ABCK", citation[1]) && citation[2] != "" {
						heading = "\n### " + citation[1] + citation[2] + " "
					}
					cited++
					if !strings.Contains(text, heading) {
						t.Errorf("%s/%s cites %s, which %s does not have", folder, path, citation[0], kafkaRulesDoc)
					}
				}
				return nil
			})
		if err != nil {
			t.Error(err)
		}
	}
	if cited < 100 {
		t.Errorf("only %d places cite %s", cited, kafkaRulesDoc)
	}
}

// headingAnchors returns the anchor of each heading in a Markdown page, one per line, as GitHub and
// GitLab generate them.
func headingAnchors(text string) string {
	var all strings.Builder
	for _, heading := range regexp.MustCompile(`(?m)^#+ (.*)$`).FindAllStringSubmatch(text, -1) {
		slug := regexp.MustCompile(`[^\p{L}\p{N} _-]`).ReplaceAllString(strings.ToLower(heading[1]), "")
		all.WriteString("#" + strings.ReplaceAll(slug, " ", "-") + "\n")
	}
	return all.String()
}
