package main

import (
	"context"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafkasim/kafkasim/internal/audit"
	"github.com/kafkasim/kafkasim/internal/scanner/auditconfig"
	"github.com/kafkasim/kafkasim/internal/scanner/draft"
	"github.com/kafkasim/kafkasim/internal/scanner/environment"
	"github.com/kafkasim/kafkasim/internal/scanner/folder"
	"github.com/kafkasim/kafkasim/internal/scanner/linked"
	"github.com/kafkasim/kafkasim/internal/scanner/repository"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// fromFilesFlags holds the flags that supply what configuration files leave open.
type fromFilesFlags struct {
	environment, cluster, profile, rate string
	// linkedFrom is the scenario whose repository key names the files, or "". Paths are then shown relative to it, so
	// that its baseline does not depend on the working directory.
	linkedFrom string
}

// addFlags registers the flags. assumedRate describes the traffic that the command assumes if the files give none.
func (f *fromFilesFlags) addFlags(cmd *cobra.Command, assumedRate string) {
	cmd.Flags().StringVar(&f.environment, "environment", "",
		"use only the environment with this `NAME`, and treat it as production")
	cmd.Flags().StringVar(&f.cluster, "cluster", "",
		"use only the cluster with this `NAME` if the files define several")
	cmd.Flags().StringVar(&f.profile, "profile", "",
		"read the Spring, Quarkus or .NET profile with this `NAME` (default: that of each environment)")
	cmd.Flags().StringVar(&f.rate, "rate", "",
		"total `RATE` of all topics, such as 20MB/s (default: the peak of a traffic CSV among the files, or "+
			assumedRate+")")
}

// recordsPerSecond returns the value of --rate, or 0.
func (f *fromFilesFlags) recordsPerSecond() (float64, error) {
	if f.rate == "" {
		return 0, nil
	}
	rate, err := draft.ParseRate(f.rate)
	if err != nil {
		return 0, usageErrorf("--rate %w", err)
	}
	return rate, nil
}

// loadProject reads the environments that the files below some paths define.
func (s *session) loadProject(
	ctx context.Context,
	paths []string,
	flags *fromFilesFlags,
	overrides []scenario.Override,
) (*loadedProject, error) {
	rate, err := flags.recordsPerSecond()
	if err != nil {
		return nil, err
	}
	paths = displayPaths(paths)
	tree := folder.NewTree(s.files.root, paths)
	config := auditconfig.Config{Path: tree.Path}
	if err := s.readAuditConfig(&config, paths); err != nil {
		return nil, err
	}
	read := s.files.read
	showPath := tree.Path
	if flags.linkedFrom != "" {
		read = s.files.readUnprotectedAtMost // The repository also holds the baseline, and the last command's results.
		showPath = func(name string) string {
			if name == "" {
				return ""
			}
			return pathRelativeToScenario(flags.linkedFrom, tree.Path(name))
		}
	}
	repo, err := scanTree(ctx, tree, &config, read)
	if err != nil {
		return nil, err
	}

	project, err := audit.Load(ctx, audit.Input{
		Resolve: repo.Resolve, RecordsPerSecond: rate, Overrides: overrides, Config: config, Paths: showPath,
		ReadFile: func(name string) (string, error) {
			// A pipe cannot be read twice.
			if info, err := tree.Stat(name); err != nil || !info.Mode().IsRegular() {
				return "", os.ErrNotExist
			}
			source, err := read(tree.Path(name), maxInputBytes)
			return string(source), err
		},
		Selection: environment.Options{
			Roots: tree.Names, Name: flags.environment, Cluster: flags.cluster, Profile: flags.profile,
		},
		CheckAlerts: func(f scenario.RuleFile) []scenario.Problem {
			_, problems := alerts.Read([]scenario.RuleFile{f})
			return problems
		},
	})
	return &loadedProject{project, tree}, withAuditExitCode(err)
}

// withAuditExitCode gives an error about the user's files or flags its exit code.
func withAuditExitCode(err error) error {
	if nothing, isEmpty := errors.AsType[*audit.NothingFoundError](err); isEmpty {
		lines := []string{err.Error() + "; `kafkasim audit --help` lists the supported formats"}
		for _, n := range nothing.Notes {
			lines = append(lines, n.Show(nothing.Paths))
		}
		return usageError(errors.New(strings.Join(lines, "\n")))
	}
	if _, isUsage := errors.AsType[*environment.SelectionError](err); isUsage {
		return usageError(err)
	}
	if _, isInvalid := errors.AsType[*audit.OverrideError](err); isInvalid {
		return &exitError{exitInvalidInput, err}
	}
	return err
}

// displayPaths returns the paths with forward slashes, and relative to the working directory if they are below it.
func displayPaths(paths []string) (names []string) {
	for _, name := range paths {
		if relative := pathRelativeToScenario("", name); !strings.HasPrefix(relative, "..") {
			name = relative
		}
		names = append(names, filepath.ToSlash(name))
	}
	return names
}

// readAuditConfig reads .kafkasim.yaml in the working directory and in each of the given folders.
func (s *session) readAuditConfig(config *auditconfig.Config, paths []string) error {
	names := []string{auditconfig.FileName}
	for _, given := range paths {
		names = lists.AppendNew(names, path.Join(given, auditconfig.FileName))
	}
	for _, name := range names {
		if info, err := s.files.root.Lstat(name); err != nil || !info.Mode().IsRegular() {
			continue
		}
		source, err := s.files.read(name, configfile.MaxBytes)
		if err == nil {
			err = config.Add(name, textfile.Decode(source))
		}
		if err != nil {
			return &exitError{exitInvalidInput, err}
		}
	}
	return nil
}

// scanTree reads the files below the given paths.
func scanTree(
	ctx context.Context,
	tree folder.Tree,
	config *auditconfig.Config,
	readPath func(path string, maxBytes int64) ([]byte, error),
) (*repository.Repository, error) {
	read := func(name string, maxBytes int64) ([]byte, error) { return readPath(tree.Path(name), maxBytes) }
	repo, err := repository.Scan(ctx, tree.Names, tree, read, config.IsExcluded)
	if err != nil && ctx.Err() == nil {
		err = usageError(err)
	}
	return repo, err
}

// checkHasScenario returns the reason why an environment has no scenario, with its exit code.
func (p *loadedProject) checkHasScenario(t *audit.Target) error {
	switch {
	case errors.Is(t.Err, draft.ErrNothingFound):
		return withAuditExitCode(&audit.NothingFoundError{Notes: t.Inventory.Notes, Paths: p.Paths})
	case t.Err != nil:
		return &exitError{exitInvalidInput, t.Err}
	}
	return nil
}

// scenarioFromFiles returns a scenario for the configuration files in paths, with messages on what was read.
func (s *session) scenarioFromFiles(
	ctx context.Context,
	paths []string,
	flags *fromFilesFlags,
	target string,
	isLinked bool,
) (*newScenario, error) {
	project, err := s.loadProject(ctx, paths, flags, nil)
	if err != nil {
		return nil, err
	}

	chosen := project.PreferredTarget()
	if err := project.checkHasScenario(chosen); err != nil {
		return nil, err
	}
	d, notes, err := project.generateDay(chosen, target, isLinked, nil)
	if err != nil {
		return nil, err
	}

	summary := append(newMessages("Read ", d.Summary()+"."), describeEnvironments(project.Project, chosen)...)
	summary = append(summary, newMessages("", project.DescribeOmittedClients(chosen)...)...)
	assumptions := newMessages("", d.Assumptions...)
	guesses := describeDecisiveGuesses(d.Spec)
	urgent, others := splitUrgentNotes(notes)

	all := slices.Concat(summary, describeNotes(urgent), assumptions, guesses, describeNotes(others))
	messages := [][]initMessage{summary, foldNotes(urgent), assumptions, guesses, foldNotes(others)}
	text := d.TextNamedAfter(target)
	if isLinked {
		text = linked.Template(text, project.linkFrom(target, chosen, flags))
	}
	return &newScenario{
		text:              append(text, formatAsComments(all)...),
		messages:          messages,
		hasFoldedMessages: len(slices.Concat(messages...)) < len(all),
		commentsAt:        "end",
	}, nil
}

// linkFrom returns the repository key for the scenario file at target. It names the environment if there are several,
// so that a later change cannot select another.
func (p *loadedProject) linkFrom(target string, chosen *audit.Target, flags *fromFilesFlags) linked.Repository {
	r := linked.Repository{
		Paths:       lists.Map(p.tree.Given, func(path string) string { return pathRelativeToScenario(target, path) }),
		Environment: flags.environment, Cluster: flags.cluster, Profile: flags.profile, Rate: flags.rate,
	}
	if r.Environment == "" && len(p.OtherEnvironments(chosen)) > 0 {
		r.Environment = chosen.Name
	}
	return r
}

// describeEnvironments names the chosen environment if it is not for production, or if there are others.
func describeEnvironments(project *audit.Project, chosen *audit.Target) []initMessage {
	others := project.OtherEnvironments(chosen)
	text := "This is the environment " + chosen.Name + "."
	if chosen.Kind != environment.Production {
		text += " It is not for production."
	} else if len(others) == 0 {
		return nil
	}
	if len(others) > 0 {
		text += " With --environment NAME, you can choose " + format.Alternatives(others) + "."
	}
	return newMessages("", text)
}

// describeDecisiveGuesses returns a message for each reason why durability rests on a guess.
func describeDecisiveGuesses(spec *scenario.Spec) (messages []initMessage) {
	hasSameReason := func(a, b scenario.Guess) bool { return a.Reason == b.Reason }
	for _, g := range slices.CompactFunc(spec.DecisiveGuesses(), hasSameReason) {
		messages = append(messages, initMessage{"guess: ", g.Path + ": " + g.Reason})
	}
	return messages
}

// splitUrgentNotes separates the notes on durability and on likely mistakes from the others.
func splitUrgentNotes(notes []inventory.Note) (urgent, others []inventory.Note) {
	isUrgent := func(n inventory.Note) bool { return n.AffectsDurability || n.NeedsAction }
	return lists.Filter(notes, isUrgent), slices.DeleteFunc(slices.Clone(notes), isUrgent)
}

func describeNotes(notes []inventory.Note) []initMessage {
	return lists.Map(notes, func(n inventory.Note) initMessage { return describeNote(n, "") })
}

func describeNote(n inventory.Note, places string) initMessage {
	return initMessage{"warning: ", n.String() + places + render.PrefixIfAny(". ", n.Advice)}
}

// foldNotes returns one warning for each distinct note, because hundreds of topics may have the same one.
func foldNotes(notes []inventory.Note) (messages []initMessage) {
	counts := map[string]int{}
	for _, n := range notes {
		counts[n.Text]++
	}
	for _, n := range notes {
		switch count := counts[n.Text]; {
		case count == 1:
			messages = append(messages, describeNote(n, ""))
		case count > 1:
			places := " (also in " + format.Count(count-1, "other place") + ")"
			messages = append(messages, describeNote(n, places))
			delete(counts, n.Text)
		}
	}
	return messages
}

// pathRelativeToScenario returns path relative to the directory of the scenario file target, or an
// absolute path if that is not possible.
func pathRelativeToScenario(target, path string) string {
	absolute := absolutePath(path)
	if relative, err := filepath.Rel(absolutePath(filepath.Dir(target)), absolute); err == nil {
		return filepath.ToSlash(relative)
	}
	return absolute
}

// A loadedProject is a repository with the user's paths to its files.
type loadedProject struct {
	*audit.Project
	tree folder.Tree
}

// referenceFrom returns a function that gives the path by which a scenario file refers to a file of the project.
func (p *loadedProject) referenceFrom(scenarioPath string) func(name string) string {
	return func(name string) string {
		relative := pathRelativeToScenario(scenarioPath, p.tree.Path(name))
		file, err := p.tree.Disk.Resolve(p.tree.Path(name))
		start, startErr := p.tree.Disk.Resolve(filepath.Dir(scenarioPath))
		if err != nil || startErr != nil {
			return relative
		}
		// Behind a symlink, ".." leads to another folder than the path suggests.
		if reached, err := p.tree.Disk.Resolve(filepath.Join(start, relative)); err != nil || reached != file {
			return filepath.ToSlash(file)
		}
		return relative
	}
}
