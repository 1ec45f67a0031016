package environment

import (
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/stage"
)

// An evidence is how clearly a word names a stage in the place where it is used.
type evidence int

const (
	noEvidence evidence = iota
	doubtful            // the file is not production, but a critical finding in it makes the audit inconclusive
	sufficient
	decisive // it even overrules prod in a folder above
)

// A mention is a word that names a stage. The zero value stands for none.
type mention struct {
	stage.Stage
	word     string
	evidence evidence
}

// deployedKind returns the kind of a stage. Beside other environments, dev and test are deployed like staging.
func (m mention) deployedKind(isVariant bool) Kind {
	if isVariant && (m.Name == stage.Dev || m.Name == stage.Test) {
		return Staging
	}
	return m.Kind
}

// findStage returns the mention that decides an element.
func (b *labeller) findStage(e *element, r role) (found mention) {
	isSource := r == sourceFile && e.isFile
	if isSource {
		found = findTestName(e)
	}
	for i, word := range e.words {
		s, ok := stage.Of(word)
		if !ok || (isSource && s.Name == stage.Test && strings.Contains("/"+e.path, "/src/main/")) {
			continue
		}
		m := mention{s, word, b.weigh(e, i, r)}
		if m.evidence > noEvidence &&
			(found.word == "" || s.Overrules(found.Stage) || (s.Kind == found.Kind && m.evidence > found.evidence)) {
			found = m
		}
	}
	return found
}

// findTestName returns the mention of a source file that is named like a test. test_producer.py is one, but
// test_results.py may be a program.
func findTestName(e *element) mention {
	switch s, ok := stage.OfTestFile(e.path); {
	case !ok:
		return mention{}
	case s.Strength == stage.Strong:
		return mention{s, stage.Test, decisive}
	case !slices.ContainsFunc(e.words, isSpecific) ||
		clue.ContainsAny(strings.ToLower(e.name), "kafka", "produc", "consum", "integration"):
		return mention{s, stage.Test, sufficient}
	default:
		return mention{s, stage.Test, doubtful}
	}
}

// weigh returns how clearly the stage word at an index names an environment, unlike the first word of test-results.
func (b *labeller) weigh(e *element, index int, r role) evidence {
	s, _ := stage.Of(e.words[index])
	isLast := !slices.ContainsFunc(e.words[index+1:], isSpecific)
	isAlone := isLast && !slices.ContainsFunc(e.words[:index], isSpecific)
	switch {
	case e.words[index] == "tests" && isLast && b.mayNameService(e, index, r):
		return doubtful
	case s.Strength == stage.Strong &&
		(isLast || s.Kind == Production || e.isListed || (e.isFile && r == variantFile) || b.deployedSlots[e.slot()]),
		isLast && b.deployedSlots[e.nameSlot()]:
		return decisive
	case e.isListed:
		return b.weighListed(e, s, isAlone, isLast)
	case !isLast || s.Strength == stage.Contextual || (r == sourceFile && (e.isFile || !s.IsTestOrExample())):
		return noEvidence
	case !isAlone && !b.hasSuffix(e, e.words[index], r):
		return noEvidence
	case r == sourceFile && s.Name == stage.Test && s.Strength == stage.Moderate:
		return decisive
	case s.Strength == stage.Moderate && (s.Name != stage.Example || !slices.ContainsFunc(e.words, isApplication)):
		return sufficient
	}
	return doubtful
}

// mayNameService reports whether a name that ends with tests may be that of a service or a topic, as lab-tests may.
// It is not if it has a kind of test before that word, or lies beside the project that it tests.
func (b *labeller) mayNameService(e *element, index int, r role) bool {
	if index == 0 || (e.isFile && r == sourceFile) {
		return false
	}
	before := e.words[index-1]
	isKindOfTest := (!isSpecific(before) && before != "lab") ||
		slices.Contains([]string{"api", "ui", "contract", "component", "regression", "stress"}, before)
	return !isKindOfTest && !b.hasSuffix(e, "tests", r) && !b.deployedSlots[e.nameSlot()]
}

// weighListed weighs a word that is not strong in a child of a folder such as envs.
func (b *labeller) weighListed(e *element, s stage.Stage, isAlone, isLast bool) evidence {
	switch {
	case s.Strength == stage.Moderate && (isLast || b.deployedSlots[e.slot()]),
		s.Strength == stage.Weak && isAlone && !s.IsTestOrExample():
		return sufficient
	case s.Strength == stage.Weak && s.Kind == Staging && isLast && b.deployedSlots[e.slot()]:
		// As for cloud-stage beside production.
		return sufficient
	case s.Strength == stage.Contextual && !isLast:
		return noEvidence
	}
	return doubtful
}

// hasSuffix reports whether the last word of a name selects a variant of what the other words name.
func (b *labeller) hasSuffix(e *element, word string, r role) bool {
	return b.plainSlots[e.slot()] || strings.Contains(strings.ToLower(e.name), "."+word) || e.parent == "src" ||
		(e.isFile && (r == variantFile || b.suffixedFolders[path.Dir(e.path)]))
}

// A Stage is the environment that a word in a path, such as prod or staging, names. The zero value is for a path
// without such a word.
type Stage struct {
	Name string
	Kind Kind
}

// Stages returns a function that gives the stage of a file which selects a variant of a deployment. It considers
// the other variants, and ignores the folders above the one that contains them all.
func Stages(variants []string) func(name string) Stage {
	var roots []string
	if len(variants) > 0 {
		root := path.Dir(path.Dir(variants[0]))
		for _, name := range variants {
			for root != path.Dir(root) && !strings.HasPrefix(name, root+"/") {
				root = path.Dir(root)
			}
		}
		roots = []string{root}
	}
	b := newLabeller(roots, variants)
	return func(name string) Stage {
		if l := b.label(name, variantFile); l.hasStage {
			return Stage{l.name, l.kind}
		}
		return Stage{}
	}
}
