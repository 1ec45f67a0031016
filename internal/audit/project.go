package audit

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/auditconfig"
	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
	"github.com/kafkasim/kafkasim/sim/bug"
	"github.com/kafkasim/kafkasim/sim/parallel"
)

// An Input is a repository with the user's options.
type Input struct {
	// Resolve returns the files with some of them edited, and notes on what could not be read.
	Resolve func(ctx context.Context, edits map[string]string) ([]inventory.File, []inventory.Note, error)
	// ReadFile returns the bytes of a file on disk, for its comments and for a patch.
	ReadFile func(path string) (string, error)
	Paths    configfile.Paths
	Config   auditconfig.Config
	// CheckAlerts returns the problems of Prometheus rules. If it is nil, all rules are used.
	CheckAlerts      func(scenario.RuleFile) []scenario.Problem
	Selection        environment.Options
	RecordsPerSecond float64 // total traffic of each environment; 0 if it is not given
	Overrides        []scenario.Override
}

// A Project is a repository whose environments have been read.
type Project struct {
	Input
	// Targets holds the environments that have something about Kafka, production first. It is not empty.
	Targets []*Target

	// IsBrief makes Run leave out the simulations whose results only a full report shows. The verdict is the same.
	IsBrief bool

	environments []*environment.Environment // including those that are no Targets
	files        []inventory.File           // as resolved without edits
	clients      draft.ClientCache
	sims         *simulations // of the last Run
}

// A Target is an environment with its scenario.
type Target struct {
	*environment.Environment
	Draft *draft.Draft
	Setup *Setup // nil if Err is set
	Err   error  // why the environment has no scenario

	sameAs           []string            // the environments that were merged into this one
	state            *patchState         // what Run has found; nil before, or if it failed
	laboratory       *laboratory         // nil unless Run has simulated the environment
	skippedOverrides []scenario.Override // those that name something which the environment lacks
	overrideError    error               // why they cannot be applied
}

// A NothingFoundError is returned if the files have nothing about Kafka.
type NothingFoundError struct {
	Notes []inventory.Note
	Paths configfile.Paths // for the files of the notes
}

func (e *NothingFoundError) Error() string { return draft.ErrNothingFound.Error() }

// An OverrideError is returned if an override is invalid in every environment.
type OverrideError struct{ message string }

func (e *OverrideError) Error() string { return e.message }

// Load finds the environments of a repository, and builds a scenario for each.
func Load(ctx context.Context, in Input) (*Project, error) {
	files, notes, err := in.Resolve(ctx, nil)
	if err != nil {
		return nil, err
	}
	in.Selection.Paths = in.Paths
	in.Selection.Production = map[string]bool{}
	for _, e := range in.Config.Environments {
		in.Selection.Production[e.Name] = e.IsProduction
	}
	environments, err := environment.Discover(ctx, files, notes, in.Selection)
	if err != nil {
		return nil, err
	}
	p := &Project{Input: in, environments: environments, files: files}
	targets := make([]*Target, len(environments))
	if err := parallel.ForUntilDone(ctx, len(targets),
		func(i int) { targets[i] = p.newTarget(environments[i]) }); err != nil {
		return nil, err
	}
	for _, t := range targets {
		if !p.isRedundant(t) {
			p.addTarget(t)
		}
		for _, n := range t.Inventory.Notes {
			if len(p.Targets) == 0 {
				notes = inventory.AppendNote(notes, n)
			}
		}
	}
	if len(p.Targets) == 0 {
		return nil, &NothingFoundError{notes, in.Paths}
	}
	return p, p.checkOverrides()
}

// isRedundant reports whether an environment has nothing about Kafka, or only repeats an earlier one by accident.
func (p *Project) isRedundant(t *Target) bool {
	if t.Err != nil {
		return errors.Is(t.Err, draft.ErrNothingFound) &&
			!slices.ContainsFunc(t.notes(), func(n inventory.Note) bool { return n.AffectsDurability })
	}
	if t.Kind == environment.Development {
		return len(p.Targets) > 0 && len(t.OwnPaths()) == 0
	}
	var clientFiles []string
	for _, at := range t.Draft.ClientLocations { // order: the files are used as a set
		clientFiles = append(clientFiles, at.File)
	}
	return len(t.Draft.Parts) == 0 && t.IsIncidental(clientFiles) &&
		slices.ContainsFunc(p.Targets, func(other *Target) bool {
			return other.Err == nil && bytes.Equal(other.Draft.Text, t.Draft.Text)
		})
}

// addTarget adds an environment, or merges it with an earlier one of its kind that is equal in everything about Kafka.
func (p *Project) addTarget(t *Target) {
	i := slices.IndexFunc(p.Targets, func(other *Target) bool {
		return t.Err == nil && other.Err == nil && t.Kind == other.Kind && t.Kind != environment.Development &&
			t.Doubt(t.Path)+other.Doubt(other.Path) == "" &&
			isSameDraft(t.Draft, other.Draft) && !p.isConfigured(t) && !p.isConfigured(other)
	})
	switch {
	case i < 0:
		p.Targets = append(p.Targets, t)
	case t.IsImplied():
	case p.Targets[i].IsImplied():
		p.Targets[i] = t
	default:
		p.Targets[i].sameAs = append(p.Targets[i].sameAs, t.Name)
	}
}

// isSameDraft compares two scenarios, including the lines that their values come from, and what else the rules use.
func isSameDraft(a, b *draft.Draft) bool {
	return bytes.Equal(a.Text, b.Text) && slices.Equal(a.Notes, b.Notes) &&
		slices.EqualFunc(a.Parts, b.Parts, isSameDraft) &&
		reflect.DeepEqual([]any{a.Cluster, a.Dependencies, a.ClientLocations, a.Provenance}, []any{
			b.Cluster, b.Dependencies, b.ClientLocations, b.Provenance,
		})
}

// isConfigured reports whether .kafkasim.yaml names an environment.
func (p *Project) isConfigured(t *Target) bool {
	group, _, _ := strings.Cut(t.Name, "/")
	isOwn := func(name string) bool { return name == t.Name || name == group }
	return slices.ContainsFunc(p.Config.Accepted, func(a auditconfig.Acceptance) bool {
		return isOwn(a.Environment)
	}) ||
		slices.ContainsFunc(p.Config.Environments, func(e auditconfig.Environment) bool { return isOwn(e.Name) })
}

// checkOverrides returns an error if no environment accepts one of the overrides.
func (p *Project) checkOverrides() error {
	usable := slices.DeleteFunc(slices.Clone(p.Targets), func(t *Target) bool { return t.Err != nil })
	for _, o := range p.Overrides {
		if len(usable) > 0 &&
			!slices.ContainsFunc(usable, func(t *Target) bool { return !slices.Contains(t.skippedOverrides, o) }) {
			return usable[0].overrideError
		}
	}
	return nil
}

// newTarget builds the scenario of an environment. A failure, even a panic, affects only this environment.
func (p *Project) newTarget(e *environment.Environment) *Target {
	t := &Target{Environment: e}
	t.Err = bug.Catch(func() (err error) {
		same := func(path string) string { return path }
		if t.Draft, err = p.generate(t, draft.Options{Reference: same, IsInternal: true}); err != nil {
			return err
		}
		setup := SetupOf(t.Draft, fileReader(e.Files, same))
		setup.paths = p.Paths
		setup.hasOtherClusters = e.HasOtherClusters
		t.applyOverrides(setup, p.Overrides)
		t.Setup = setup
		return nil
	})
	return t
}

// notes returns what was not read or not used in the environment.
func (t *Target) notes() []inventory.Note {
	switch {
	case t.Err == nil:
		return t.Setup.Notes
	case errors.Is(t.Err, draft.ErrNothingFound):
		return t.Inventory.Notes
	}
	return append(slices.Clone(t.Inventory.Notes), environment.FailureNote(t.Path, t.Err))
}

// Generate returns the scenario of an environment without the overrides. reference returns the name by which the
// scenario refers to a file.
func (p *Project) Generate(t *Target, reference func(path string) string) (*draft.Draft, error) {
	return p.generate(t, draft.Options{Reference: reference, IsTemplateLine: p.newTemplateTest()})
}

// generate completes the options with those of the project.
func (p *Project) generate(t *Target, o draft.Options) (*draft.Draft, error) {
	found := *t.Inventory
	if o.IsDay { // An audit checks all copies.
		found = environment.WithoutCopies(found, p.Paths)
	}
	read := fileReader(t.Files, func(path string) string { return path })
	found.AlertFiles = slices.DeleteFunc(slices.Clone(found.AlertFiles), func(name string) bool {
		text, err := read(name)
		if err != nil || p.CheckAlerts == nil {
			return err != nil
		}
		problems := p.CheckAlerts(scenario.RuleFile{Name: name, Text: string(text)})
		if len(problems) > 0 {
			text := "the alert rules are invalid and not used: " + problems[0].Message
			found.Notes = append(slices.Clip(found.Notes), inventory.Note{
				File: name, Text: text, NeedsAction: true,
			})
		}
		return len(problems) > 0
	})
	o.Paths = p.Paths
	o.Profile = p.Selection.Profile
	o.RecordsPerSecond = p.RecordsPerSecond
	o.ReadFile = fileReader(t.Files, o.Reference)
	o.Cache = &p.clients
	return draft.Generate(&found, o)
}

// fileReader returns a function that finds a file by the name that a generated scenario uses.
func fileReader(files []inventory.File, reference func(path string) string) parse.ReadFile {
	return func(name string) ([]byte, error) {
		for i := range files {
			if f := &files[i]; path.Base(f.Path) == path.Base(name) && reference(f.Path) == name {
				return []byte(f.Text), nil
			}
		}
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
}

// applyOverrides sets the setup's scenario, with as many of the overrides as the environment accepts.
func (t *Target) applyOverrides(setup *Setup, overrides []scenario.Override) {
	try := func(overrides []scenario.Override) error {
		spec, err := ParseScenario(t.Draft.Text, overrides, setup.ReadFile)
		if err == nil {
			setup.Spec = spec
		}
		return err
	}
	setup.Spec = t.Draft.Spec
	if len(overrides) == 0 {
		return
	}
	t.overrideError = try(overrides)
	if t.overrideError == nil {
		return
	}
	var accepted []scenario.Override
	t.skippedOverrides = slices.Clone(overrides)
	for range 2 { // An override may be valid only together with a later one.
		t.skippedOverrides = slices.DeleteFunc(t.skippedOverrides, func(o scenario.Override) bool {
			isValid := try(append(slices.Clip(accepted), o)) == nil
			if isValid {
				accepted = append(accepted, o)
			}
			return isValid
		})
	}
	for _, o := range t.skippedOverrides {
		setup.Notes = append(setup.Notes, inventory.Note{
			Text: fmt.Sprintf("--set %s does not apply to this environment", o.Path), NeedsAction: true,
		})
	}
}

// ParseScenario parses a generated scenario with the user's overrides. The error is an *OverrideError.
func ParseScenario(text []byte, overrides []scenario.Override, read parse.ReadFile) (*scenario.Spec, error) {
	spec, problems := parse.Scenario("audit", text, parse.Options{Overrides: overrides, ReadFile: read})
	if len(problems) > 0 {
		return nil, &OverrideError{strings.TrimRight(parse.RenderProblems(text, problems), "\n")}
	}
	return spec, nil
}

// GenerateDay is like Generate for the scenario that `kafkasim init` writes.
func (p *Project) GenerateDay(t *Target, options draft.Options) (*draft.Draft, error) {
	options.IsDay = true
	options.IsTemplateLine = p.newTemplateTest()
	options.GuessedRate = draft.AssumedDailyPeak
	d, err := p.generate(t, options)
	if err != nil {
		return nil, err
	}

	// The batch model would take minutes for all of a quiet day. More traffic selects the flow model.
	if model, _ := models.ChooseModel(d.Spec, modelname.Auto); model == modelname.Batch {
		options.GuessedRate = draft.AssumedRate
		return p.generate(t, options)
	}
	return d, nil
}

// newTemplateTest returns a function that reports whether a line has an action of a template, or only starts a
// resource. A rendered value has such a location if its literal was not found.
func (p *Project) newTemplateTest() func(configfile.Location) bool {
	linesByFile := map[string][]string{}
	return func(at configfile.Location) bool {
		if at.Line == 0 {
			return false
		}
		if linesByFile[at.File] == nil {
			text, _ := p.ReadFile(at.File) // An unreadable file shows no template.
			linesByFile[at.File] = strings.Split(text, "\n")
		}
		lines := linesByFile[at.File]
		return at.Line <= len(lines) &&
			(strings.HasPrefix(lines[at.Line-1], "kind:") || strings.Contains(lines[at.Line-1], "{{"))
	}
}
