package audit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// An example is a set of a user's files from the tests of an importer.
type example struct {
	name  string
	files []inventory.File
}

// collectExamples returns the inputs of the tests of the importers, of draft and of this package.
func collectExamples(t *testing.T) (all []example) {
	t.Helper()
	archiveInScript := regexp.MustCompile(`(?ms)^(?:read|files)[^\n]*\n(-- .*?)^----$`)
	addArchive := func(name, text string) { all = append(all, example{name, filesOf(text)}) }
	for _, root := range []string{
		"../../scenarios/formats/inventory/testdata", "../scanner/draft/testdata", "testdata",
	} {
		err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || strings.Contains(path, "messages") {
				return err
			}
			text, err := os.ReadFile(path)
			switch name := entry.Name(); filepath.Ext(name) {
			case ".txtar":
				addArchive(name, string(text))
			case "":
				for i, parts := range archiveInScript.FindAllStringSubmatch(string(text), -1) {
					addArchive(fmt.Sprint(name, "-", i+1), parts[1])
				}
			default:
				all = append(all, example{name, []inventory.File{{Path: name, Text: string(text)}}})
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// vary returns the files with other sizes and durability settings. variable matches a key and its value.
func vary(files []inventory.File, variable *regexp.Regexp, random *rand.Rand) []inventory.File {
	files = slices.Clone(files)
	for i := range files {
		files[i].Text = variable.ReplaceAllStringFunc(files[i].Text, func(text string) string {
			parts := variable.FindStringSubmatch(text)
			values := []string{parts[2], "1", "2", "3", "5"}
			switch {
			case parts[2] == "true" || parts[2] == "false":
				values = []string{"true", "false"}
			case strings.Contains(strings.ToLower(parts[1]), "acks"):
				values = []string{parts[2], "0", "1"}
			}
			return parts[1] + builder.Pick(random, values...)
		})
	}
	return files
}

// TestEveryImporterWorksWithEveryRule audits each example as it is, and with seeded changes of its values.
func TestEveryImporterWorksWithEveryRule(t *testing.T) {
	t.Parallel()
	variable := regexp.MustCompile(
		`(?i)((?:replica|broker|factor|isr|acks|unclean|members|concurrency)[\w.-]*["']?\s*[:= ]\s*["']?)(\d|all|true|false)\b`,
	)
	var reached sync.Map
	var started atomic.Int64
	examples := collectExamples(t)
	t.Cleanup(func() {
		// Only the unchanged examples of make test reach every rule, unless -run has selected some.
		if effort.IsLong() || effort.IsMeasuring() || started.Load() < int64(len(examples)) {
			return
		}
		for _, rule := range Rules {
			needsSimulation := slices.Contains([]string{"simulated-loss", "object-store-outage", DiskSpaceRule},
				rule.ID)
			if _, isReached := reached.Load(rule.ID); !isReached && !needsSimulation {
				t.Errorf("no example has a finding of the rule %s", rule.ID)
			}
		}
	})
	for _, e := range examples {
		t.Run(e.name, func(t *testing.T) {
			t.Parallel()
			started.Add(1)
			for _, seed := range effort.Seeds(t, effort.Counts{Quick: 1, Long: 1}) {
				files := e.files
				if seed > 0 {
					files = vary(files, variable, rand.New(rand.NewPCG(uint64(seed), uint64(len(files[0].Text)))))
				}
				for _, f := range checkExample(t, files, seed > 0) {
					reached.Store(f.Rule, true)
				}
				if t.Failed() {
					t.Fatalf("with seed %d, the files are %v", seed, files)
				}
			}
		})
	}
}

// checkExample checks the trials and the patch for some files, and returns their findings.
func checkExample(t *testing.T, files []inventory.File, simulates bool) []Finding {
	t.Helper()
	var s script
	s.useFiles(files)
	setup, err := s.read(files, nil)
	if errors.Is(err, draft.ErrNothingFound) {
		return nil
	}
	if err != nil {
		t.Error(err)
		return nil
	}
	r := &Report{Findings: inspect(setup).findings}
	for i := range r.Findings {
		checkFinding(t, setup, &r.Findings[i])
	}
	if simulates {
		checkEvidence(t, setup, r.Findings)
	}
	patched := slices.Clone(files)
	isPatched := false
	edited := s.patch(r, setup, nil)
	for i := range patched {
		patched[i].Text = edited.Text(patched[i].Path, patched[i].Text)
		isPatched = isPatched || patched[i].Text != files[i].Text
	}
	after := must(s.read(patched, nil))(t)
	if len(after.Definition.Ineffective) > len(setup.Definition.Ineffective) {
		t.Errorf("the patch has added a setting without effect: %v", after.Definition.Ineffective)
	}
	before := weigh(r.Findings)
	now := weigh(inspect(after).findings)
	// The first of two patches leaves the findings about the minimum ISR.
	order := slices.Compare(now, before)
	if isPatched && (order > 0 || (order == 0 && !slices.Contains(r.PatchAdvice, reassignmentAdvice))) {
		t.Errorf("the patch has changed the critical findings and warnings from %v to %v: %v", before, now, patched)
	}
	return r.Findings
}

// weigh counts the subjects of findings, worst first. A topic that stops with a zone is better off than one that
// stops with any broker.
func weigh(findings []Finding) []int {
	counts := make([]int, 4)
	for i := range findings {
		f := &findings[i]
		rank := f.Severity.rank() + 1
		if f.Severity == Critical && f.Rule != "zone" {
			rank = 0
		}
		counts[rank] += max(1, len(f.Subjects))
	}
	return counts
}

func checkFinding(t *testing.T, setup *Setup, f *Finding) {
	t.Helper()
	if !isRule(f.Rule) || f.Title == "" || f.Fix == "" {
		t.Errorf("the finding is incomplete: %+v", f)
	}
	for _, subject := range f.Subjects {
		if setup.StandIns[f.noun+"s."+subject] ||
			(f.noun == "group" && setup.ClientLocations["consumers."+subject].File == "" && len(setup.Spellings) == 0) {
			t.Errorf("%q names something that the files do not define", f.Title)
		}
	}
	if f.experiment == nil {
		return
	}
	for _, tr := range f.experiment.trials() {
		if _, err := setup.parseTrial(tr, &f.experiment.incident); err != nil {
			t.Errorf("a trial of %q is invalid: %v", f.Title, err)
		}
	}
}

// checkEvidence simulates the findings about topics and the cluster. Each must show its harm and a gain.
func checkEvidence(t *testing.T, setup *Setup, findings []Finding) {
	t.Helper()
	lab := laboratory{setup: setup, sims: newSimulations(nil, false)}
	lab.sims.simulate = func(ctx context.Context, _ string, spec *scenario.Spec) (*result.Set, error) {
		return models.Simulate(ctx, spec, models.Options{Workers: 1, Version: "test"})
	}
	for _, f := range findings {
		if f.experiment == nil || f.noun == "producer" || f.noun == "group" {
			continue
		}
		if r := lab.runExperiment(t.Context(), &f); r.hasNoGain || r.effect == untestedFix {
			t.Errorf("%s: %+v", f.Title, r)
		}
	}
}

// One scenario would have too many groups on one topic. With 1,500 services, it would also be too large to parse.
func TestRulesCoverASetupThatNeedsSeveralScenarios(t *testing.T) {
	t.Parallel()
	services := effort.Size(70, 1500)
	var files []inventory.File
	for i := range services {
		files = append(files, inventory.File{
			Path: fmt.Sprintf("s%d/application.yml", i),
			Text: fmt.Sprintf("spring.kafka: {producer.acks: 1, consumer.group-id: g%d}\n", i),
		})
	}
	var s script
	s.useFiles(files)
	setup := must(s.read(files, nil))(t)
	if findings := inspect(setup).findings; len(setup.Parts) == 0 || len(findings) != services {
		t.Errorf("got %d findings in %d further parts, want %d", len(findings), len(setup.Parts), services)
	}
	if err := models.CheckBatchModelSupport(setup.Spec); err != nil {
		t.Error(err)
	}
}
