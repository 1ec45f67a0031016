// Package parse turns a scenario file, and the files that it imports, into a scenario.Spec. It
// reports every mistake that can be found before a simulation starts.
//
// The prefix of a file name gives the stage that the file belongs to:
//
//	yaml_     the YAML tree, decoders for its values, overrides, and problems with their positions
//	import_   other formats (Kubernetes manifests, .properties files, traces), translated into scenario keys
//	file_     the keys of a scenario file, and the structs that they are decoded into
//	resolve_  defaults, references and validation, which produce the Spec
//	warn_     warnings about a valid scenario
//	doc_      the JSON Schema and the reference, generated from the same tables of keys
package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// Options are the optional inputs of Scenario. The zero value is valid.
type Options struct {
	// Overrides replace values of the file before anything is validated.
	Overrides []scenario.Override
	// Added is another file whose topics, producers, consumers and users are appended to the
	// scenario's own (plan --add).
	Added *scenario.File
	// ReadFile reads the files that the scenario names. If it is nil, no other file is read, and a
	// trace's file: is listed as unsupported.
	ReadFile ReadFile
}

// Scenario parses and validates a scenario file. It returns either a complete and valid Spec, or
// nil and every problem of the file, in file order. Messages refer to the file by name. Features
// that a model cannot simulate are listed in Spec.Unsupported.
func Scenario(name string, source []byte, o Options) (*scenario.Spec, []scenario.Problem) {
	source = yamltree.Plain(source)
	r := &reader{file: name, overrides: o.Overrides, taken: make(map[string]bool)}
	r.read = r.keeping(o.ReadFile)
	root := loadYAML(r, source, place{})
	if root == nil {
		return nil, r.sorted()
	}
	if root.kind != mapNode {
		if root.kind == emptyNode {
			r.problem(root.at, "the file is empty; a scenario has at least scenario, duration, cluster and topics, and `kafkasim init` writes one to begin with")
			return nil, r.sorted()
		}
		r.problem(root.at, "the scenario is %s; it must be a map with the keys %s", root.noun(), scenarioShape(&fileScenario{}).keys())
		return nil, r.sorted()
	}
	if r.applyAll(root); o.Added != nil {
		r.add(root, o.Added)
	}
	if r.settings(root); r.lacking {
		return nil, r.sorted()
	}
	s := &resolver{
		reader: r, root: root, file: &fileScenario{}, spec: &scenario.Spec{Source: name, Text: diag.RedactYAML(string(source)), Overrides: scenario.RedactOverrides(o.Overrides)},
		profiles: make(map[string]*scenario.Hardware), exoduses: make(map[[2]int]exodus),
	}
	s.file.kafka = root.get("services") == nil
	scenarioShape(s.file).read(r, "scenario", root)
	s.resolve()
	if len(r.problems) > 0 {
		return nil, r.sorted()
	}
	s.listUnsupported()
	s.warnOfSettings()
	s.listWarnings()
	s.spec.Files = r.keptFiles()
	s.spec.SHA256 = s.spec.ComputeHash()
	return s.spec, nil
}
