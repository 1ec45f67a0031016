// Package parse turns a scenario file, and the files that it imports, into a scenario.Spec. It
// reports every mistake that can be found before a simulation starts. Package importer translates the
// imported files into scenario keys.
//
// The prefix of a file name gives the stage that the file belongs to:
//
//	yaml_     the YAML tree, decoders for its values, overrides, and problems with their positions
//	file_     the keys of a scenario file, and the structs that they are decoded into
//	resolve_  defaults, references and validation, which produce the Spec
//	warn_     warnings about a valid scenario
//	doc_      the JSON Schema and the reference, generated from the same tables of keys
package parse

import (
	"errors"
	"io/fs"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
)

// RepositoryKey marks a scenario that the kafkasim command completes from a repository before it is parsed.
const RepositoryKey = "repository"

// Options are the optional inputs of Scenario. The zero value is valid.
type Options struct {
	// Overrides replace values in the scenario file before it is validated.
	Overrides []scenario.Override
	// Added is another file whose topics, producers, consumers and users are appended to the
	// scenario's own (plan --add).
	Added *scenario.File
	// ReadFile reads the files that the scenario refers to. If it is nil, no other file is read,
	// and a trace's file: key is listed as unsupported.
	ReadFile ReadFile
	// KeepsAllRuns gives a large scenario the default number of runs instead of
	// Spec.AffordableRuns. Parts and baselines need it, because all of their sides must have the
	// same number of runs.
	KeepsAllRuns bool
	// StartsAtZero starts daily curves and traces at their beginning, even if the run then misses their peak.
	StartsAtZero bool
	// IsStored marks the scenario of a measurement, part or baseline. It may have a protocol that its client_version
	// lacks, which earlier releases accepted.
	IsStored bool
}

// Scenario parses and validates a scenario file. It returns either a complete and valid Spec, or
// nil and every problem of the file, in file order. Messages refer to the file by name. Features
// that a model cannot simulate are listed in Spec.Unsupported.
func Scenario(name string, source []byte, o Options) (*scenario.Spec, []scenario.Problem) {
	a := parseWithFallbacks(name, source, o)
	return a.spec, a.problems
}

// EffectiveTree returns the keys of a valid scenario after its overrides and imports.
// A key that the tree lacks has its default.
func EffectiveTree(name string, source []byte, o Options) *yamltree.Node {
	return parseWithFallbacks(name, source, o).parser.root
}

// An attempt is the outcome of parsing a scenario once. Its spec is nil if it has problems.
type attempt struct {
	parser   *parser
	spec     *scenario.Spec
	problems []scenario.Problem
}

// parseWithFallbacks parses a scenario again if it needs the racks of a manifest although they are single hosts. It then
// opens, but cannot pass.
func parseWithFallbacks(name string, source []byte, o Options) attempt {
	first := parseWithAnyClient(name, source, o, false)
	if first.spec == nil && first.parser.imports.HasHostRacks {
		if withHosts := parseWithAnyClient(name, source, o, true); withHosts.spec != nil {
			return withHosts
		}
	}
	return first
}

// parseWithAnyClient falls back to the Java client, with a caveat, if a detected client makes a scenario invalid.
func parseWithAnyClient(name string, source []byte, o Options, keepsHostRacks bool) attempt {
	try := func(clientProblem string) attempt {
		r := newParser(name, o, clientProblem)
		r.imports.KeepsHostRacks = keepsHostRacks
		spec, problems := r.parseScenario(source, o)
		return attempt{r, spec, problems}
	}

	first := try("")
	if first.spec == nil && first.parser.imports.HasDetectedClient {
		if withJava := try(first.problems[0].Message); withJava.spec != nil {
			return withJava
		}
	}
	return first
}

func (r *parser) parseScenario(source []byte, o Options) (*scenario.Spec, []scenario.Problem) {
	source = textfile.Normalize(source)
	root := loadYAML(r, source, position{})
	if root == nil {
		return nil, r.sortedProblems()
	}
	if root.Kind != mapNode {
		if root.Kind == emptyNode {
			r.errorf(
				root.Position,
				"the file is empty; a scenario needs at least the keys scenario, duration, cluster and topics. "+
					"Run `kafkasim init` to create one",
			)
			return nil, r.sortedProblems()
		}
		r.errorf(root.Position, "the scenario is %s; it must be a map with the keys %s",
			scenariotree.Describe(root), scenarioSchema(&rawScenario{}).joinedKeyNames())
		return nil, r.sortedProblems()
	}
	if link := root.Get(RepositoryKey); link != nil {
		r.errorf(link.Position, "%s: only the kafkasim command can read a repository, and only for a scenario in a "+
			"file; pass the file's name to it, or write a complete scenario with `kafkasim init --from`", RepositoryKey)
		return nil, r.sortedProblems()
	}
	r.applyOverrides(root)
	if o.Added != nil {
		r.mergeAddedFile(root, o.Added)
	}
	if !r.imports.Apply(root) {
		return nil, r.sortedProblems()
	}
	r.root = root
	s := &resolver{
		parser:       r,
		file:         &rawScenario{},
		startsAtZero: o.StartsAtZero,
		isStored:     o.IsStored,
		spec: &scenario.Spec{
			Source: r.fileName, Text: diag.RedactYAML(string(source)), Overrides: scenario.RedactOverrides(o.Overrides),
		},
		hardwareProfilesByName:   make(map[string]*scenario.Hardware),
		evacuationsByClusterPair: make(map[[2]int]evacuationResult),
	}
	s.file.needsTopics = root.Use("services") == nil
	scenarioSchema(s.file).decode(r, "scenario", root)
	s.resolve()
	if len(r.problems) > 0 {
		return nil, r.sortedProblems()
	}
	s.applyVersionLimits()
	if !o.KeepsAllRuns {
		s.reduceDefaultRuns()
	}
	s.collectOrigins()
	s.collectUnsupported()
	s.warnAboutSettings()
	s.warnAboutQueuingRequests()
	s.collectWarnings()
	s.spec.Files = r.imports.FilesToStore()
	s.spec.SHA256 = s.spec.ComputeHash()
	return s.spec, nil
}

// WithOverrides parses a scenario again with further overrides. The error is its first problem.
func WithOverrides(spec *scenario.Spec, overrides []scenario.Override, read ReadFile) (*scenario.Spec, error) {
	changed, problems := Scenario(spec.Source, []byte(spec.Text), Options{
		Overrides: slices.Concat(spec.Overrides, overrides), ReadFile: read,
	})
	if len(problems) > 0 {
		return nil, errors.New(problems[0].Message)
	}
	return changed, nil
}

// A ReadFile reads a file that a scenario refers to. The name is relative to the scenario's
// directory.
type ReadFile func(name string) ([]byte, error)

// ReadFiles returns a ReadFile function that looks names up in files, which are the imported files
// stored in a Spec.
func ReadFiles(files []scenario.File) ReadFile {
	return func(name string) ([]byte, error) {
		i := slices.IndexFunc(files, func(f scenario.File) bool { return f.Name == name })
		if i < 0 {
			return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
		}
		return []byte(files[i].Text), nil
	}
}
