package audit

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile/edit"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestScripts runs the files in testdata. These commands define the setup:
//
//	scenario [address=HOST:PORT] [assumed-traffic]   the input is a scenario
//	files                                            the input is a txtar archive of a user's files
//
// These commands audit it. Their input holds --set values, one on each line:
//
//	audit [faults] [evidence]   prints the report without running the batch model; evidence adds the notes,
//	                            and rule=NAME prints only the findings of that rule
//	simulate                    prints what each finding's experiment shows in the batch model
//	patch [apply]               prints the diff of the fixes, and the findings that remain; apply keeps the edits
func TestScripts(t *testing.T) {
	t.Parallel()
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		t.Helper()
		t.Parallel()
		var s script
		datadriven.RunTest(t, path, s.run)
	})
}

type script struct {
	files []inventory.File
	read  func(files []inventory.File, set []scenario.Override) (*Setup, error)
}

func (s *script) run(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	switch d.Cmd {
	case "scenario":
		s.useScenario(t, d)
		return ""
	case "files":
		s.useFiles(filesOf(d.Input))
		return ""
	}
	var set []scenario.Override
	for line := range strings.Lines(d.Input) {
		set = append(set, must(parse.OverrideFlag(strings.TrimSpace(line)))(t))
	}
	setup, err := s.read(s.files, set)
	if err != nil {
		d.Fatalf(t, "%v", err)
	}
	switch d.Cmd {
	case "audit":
		return formatReport(t, must(Run(t.Context(), setup, simulateNothing))(t), d)
	case "simulate":
		return simulateFindings(t, setup)
	case "patch":
		r := &Report{Findings: inspect(setup).findings}
		edited := s.patch(r, setup, set)
		for i := 0; i < len(s.files) && d.HasArg("apply"); i++ {
			s.files[i].Text = edited.Text(s.files[i].Path, s.files[i].Text)
		}
		diff, _ := edited.Diff()
		for i := range r.Findings {
			if f := &r.Findings[i]; !f.InPatch {
				diff = fmt.Appendf(diff, "not in the patch: %s %s: %s\n", f.Rule, f.Subjects, f.Omission)
			}
		}
		return string(diff)
	}
	d.Fatalf(t, "unknown command %s", d.Cmd)
	return ""
}

func (s *script) patch(r *Report, setup *Setup, set []scenario.Override) *edit.Files {
	in := inspect(setup)
	state := newPatchState(patchTarget{
		isProduction: true, uses: func(string) bool { return true }, deployment: in.describeDeployment(),
	}, in)
	source := func(name string) (string, error) {
		text, err := fileReader(s.files, func(path string) string { return path })(name)
		return string(text), err
	}
	reread := func(edits map[string]string, _ []int) ([]*Setup, []inventory.File, error) {
		files := withEdits(s.files, edits)
		setup, err := s.read(files, set)
		return []*Setup{setup}, files, err
	}
	return patch(r, patchInput{states: []*patchState{state}, resolved: s.files, source: source, reread: reread})
}

func withEdits(files []inventory.File, edits map[string]string) []inventory.File {
	files = slices.Clone(files)
	for i := range files {
		if text, isEdited := edits[files[i].Path]; isEdited {
			files[i].Text = text
		}
	}
	return files
}

func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

func (s *Setup) parse(text []byte, set []scenario.Override) error {
	spec, problems := parse.Scenario("audit", text, parse.Options{Overrides: set, ReadFile: s.ReadFile})
	s.Spec = spec
	if len(problems) > 0 {
		return fmt.Errorf("invalid scenario: %s", parse.RenderProblems(text, problems))
	}
	return nil
}

func (s *script) useScenario(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	text, base := []byte(d.Input), Setup{IsTrafficAssumed: d.HasArg("assumed-traffic")}
	d.MaybeScanArgs(t, "address", &base.Address)
	s.read = func(_ []inventory.File, set []scenario.Override) (*Setup, error) {
		setup := base
		err := setup.parse(text, set)
		return &setup, err
	}
}

// filesOf returns the files in a txtar archive.
func filesOf(archive string) (files []inventory.File) {
	for _, f := range txtar.Parse([]byte(archive)).Files {
		files = append(files, inventory.File{Path: f.Name, Text: string(f.Data)})
	}
	return files
}

func (s *script) useFiles(files []inventory.File) {
	s.files = files
	s.read = func(files []inventory.File, set []scenario.Override) (*Setup, error) {
		readFile := func(name string) ([]byte, error) {
			return []byte(
				files[slices.IndexFunc(files, func(f inventory.File) bool { return f.Path == name })].Text,
			), nil
		}
		found, err := draft.Generate(inventory.Read(files), draft.Options{
			RecordsPerSecond: 20, Reference: func(path string) string { return path }, ReadFile: readFile,
		})
		if err != nil {
			return nil, err
		}
		setup := SetupOf(found, readFile)
		return setup, setup.parse(found.Text, set)
	}
}

// simulateNothing returns a result without metrics. Run still parses every scenario that it derives.
func simulateNothing(context.Context, string, *scenario.Spec) (*result.Set, error) {
	return &result.Set{}, nil
}

func formatReport(t *testing.T, r *Report, d *datadriven.TestData) string {
	t.Helper()
	lines := []string{r.Verdict}
	rule := ""
	d.MaybeScanArgs(t, "rule", &rule)
	if rule != "" {
		r.Findings = slices.DeleteFunc(r.Findings, func(f Finding) bool { return f.Rule != rule })
		r.Undecided = nil
		r.Notes = nil
		lines = nil
	}
	for i := range r.Findings {
		f := &r.Findings[i]
		fix := strings.TrimSuffix(f.Fix, untestedFix) // simulateNothing reproduces no problem.
		lines = append(lines, fmt.Sprintf("%s %s: %s", f.Severity, f.Rule, f.Title))
		if f.File != "" {
			lines = append(lines, "  at: "+f.Location().String())
		}
		if d.HasArg("evidence") {
			lines = append(lines, "  evidence: "+f.Evidence)
		}
		lines = append(lines, "  fix: "+fix)
		for _, text := range f.AlsoChange {
			lines = append(lines, "  also: "+text)
		}
		for _, command := range f.Commands {
			lines = append(lines, "  $ "+command)
		}
		if d.HasArg("faults") && f.experiment != nil {
			lines = append(lines, "  faults: "+failure.List(f.experiment.incident.faults...))
		}
	}
	for _, text := range r.Undecided {
		lines = append(lines, "undecided: "+text)
	}
	if d.HasArg("evidence") {
		for _, text := range r.Notes {
			lines = append(lines, "note: "+text)
		}
	}
	return strings.Join(lines, "\n")
}

func simulateFindings(t *testing.T, setup *Setup) string {
	t.Helper()
	simulate := func(ctx context.Context, _ string, spec *scenario.Spec) (*result.Set, error) {
		return models.Simulate(ctx, spec, models.Options{Workers: 1, Version: "test"})
	}
	lab := laboratory{setup: setup, sims: newSimulations(simulate, false)}
	var out strings.Builder
	findings := inspect(setup).findings
	for i := range findings {
		f := &findings[i]
		if f.experiment != nil {
			lab.test(t.Context(), f)
		}
		fmt.Fprintf(&out, "%s\n  %s\n  %s\n", f.Rule, f.Evidence, f.Fix)
	}
	return out.String()
}

// Run parses the trial of every finding and fix, so a setting that a library lacks fails this test.
func TestEveryLibraryAcceptsEveryTrial(t *testing.T) {
	t.Parallel()
	const text = `scenario: weak
duration: 1 min
cluster: {brokers: 4, racks: [a, b], config: {offsets.topic.replication.factor: 1}}
topics:
  - {name: one, partitions: 1, replication_factor: 1}
  - {name: three, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 1, unclean.leader.election.enable: true}}
producers:
  - {name: default, topic: three, rate: 500/s, record_size: 1 KiB, %[1]s}
  - {name: weak, topic: three, rate: 5/s, record_size: 1 KiB, %[1]s, config: {%[2]s}}
  - {name: single, topic: one, rate: 5/s, record_size: 1 KiB, %[1]s, config: {%[2]s}}
consumers: [{group: g, topics: [one], members: 2, processing: 1 ms, %[1]s}]
`
	for _, library := range kafkaconfig.ClientLibraries {
		for _, version := range append(library.ReleasesWithNewDefaults(), kafkaconfig.LibraryVersion{},
			kafkaconfig.LibraryVersion{0, 1}) {
			t.Run(fmt.Sprint(library.Name(), version), func(t *testing.T) {
				t.Parallel()
				setup := &Setup{}
				config := "acks: 1"
				if library.Catalog(kafkaconfig.ProducerScope, version).IsModelled("retries") {
					config += ", retries: 0"
				}
				if library == scenario.FranzGo {
					config += ", enable.idempotence: false"
				}
				if err := setup.parse(fmt.Appendf(nil, text, clientKeys(library, version), config), nil); err != nil {
					t.Fatal(err)
				}
				r := must(Run(t.Context(), setup, simulateNothing))(t)
				if !slices.ContainsFunc(r.Findings, func(f Finding) bool {
					return f.Rule == "acks" && slices.Contains(f.Subjects, "weak")
				}) {
					t.Errorf("no finding about acks in %v", r.Findings)
				}
			})
		}
	}
}
