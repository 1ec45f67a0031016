package scenarios

import "github.com/kafkasim/kafkasim/scenarios/yamltree"

// Parse reads a scenario. It returns every problem that the file has, in the
// order of the file, and then no Spec; a Spec is complete and valid. name is
// what messages call the file; overrides replace values before anything is
// checked. A Spec that needs what the models cannot do yet says so in
// Unsupported.
//
// Parse reads no other file; a trace's file: is unsupported in it. ParseFiles
// reads them.
func Parse(name string, source []byte, overrides []Override) (*Spec, []Problem) {
	return ParseFiles(name, source, overrides, nil)
}

// ParseFiles is Parse, with the files that a scenario names read by read.
func ParseFiles(name string, source []byte, overrides []Override, read ReadFile) (*Spec, []Problem) {
	return ParseAdded(name, source, overrides, nil, read)
}

// ParseAdded is ParseFiles, with the topics, producers, consumers and users of another file behind the scenario's own, if there is one.
func ParseAdded(name string, source []byte, overrides []Override, added *File, read ReadFile) (*Spec, []Problem) {
	source = yamltree.Plain(source)
	r := &reader{file: name, overrides: overrides, taken: make(map[string]bool)}
	r.read = r.keeping(read)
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
	if r.applyAll(root); added != nil {
		r.add(root, added)
	}
	if r.settings(root); r.lacking {
		return nil, r.sorted()
	}
	s := &resolver{
		reader: r, root: root, file: &fileScenario{}, spec: &Spec{Source: name, Text: hideSecrets(string(source)), Overrides: hideOverrides(overrides)},
		profiles: make(map[string]*Hardware), exoduses: make(map[[2]int]exodus),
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
	s.spec.SHA256 = s.spec.hash()
	return s.spec, nil
}
