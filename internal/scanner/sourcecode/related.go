package sourcecode

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A class is the first line of a class, which names its superclasses.
type class struct{ file, name, header string }

var classRegex = regex.Lazy(`class (\w+)((?:\n\s*extends |[^{\n])*)`)

// classesOf returns the classes of a file without parsing it. They do not keep its text in memory.
func classesOf(f inventory.File) (all []class) {
	for _, parts := range classRegex().FindAllStringSubmatch(f.Text, -1) {
		all = append(all, class{f.Path, strings.Clone(parts[1]), strings.Clone(parts[2])})
	}
	return all
}

// An Outline is what a file that does not mention Kafka imports and extends.
type Outline struct {
	path, imports string
	classes       []class
}

// OutlineOf returns the outline of a file.
func OutlineOf(f inventory.File) Outline {
	var imports strings.Builder
	for line := range strings.Lines(f.Text) {
		if clue.ContainsAny(line, "import ", "} from ", "require(") {
			imports.WriteString(line)
		}
	}
	return Outline{f.Path, imports.String(), classesOf(f)}
}

// FindRelatedFiles returns the other files that import or extend code which sets acks or automatic commits, and
// those that such code imports.
func FindRelatedFiles(sources []inventory.File, others []Outline) (files []string) {
	const maxDecisive = 200
	var decisive []Outline
	var parents, classes []class
	for _, f := range sources {
		if len(decisive) < maxDecisive && mentionsDecisiveSetting(f.Text) {
			decisive = append(decisive, OutlineOf(f))
			parents = append(parents, classesOf(f)...)
		}
	}
	for _, other := range others {
		classes = append(classes, other.classes...)
		if slices.ContainsFunc(decisive, func(o Outline) bool {
			return containsWord(o.imports, clue.Stem(other.path)) || containsWord(other.imports, clue.Stem(o.path))
		}) {
			files = append(files, other.path)
		}
	}
	return append(files, filesExtending(parents, classes)...)
}

// filesExtending returns the files of the direct and indirect subclasses of some classes.
func filesExtending(parents, all []class) (files []string) {
	const maxClasses = 500
	for i := 0; i < min(len(parents), maxClasses); i++ {
		for _, c := range all {
			if containsWord(c.header, parents[i].name) && !slices.Contains(parents, c) {
				parents = append(parents, c)
				files = append(files, c.file)
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// overridingFiles returns the other files in which a subclass may redefine a member of the class around a node.
func (x *index) overridingFiles(member string, n *syntax.Node) (files []*syntax.File) {
	own := n.Scope
	for own != nil && !own.IsClass {
		own = own.Scope
	}
	if own == nil || !x.spend(len(x.classes)/stepsPerComparison) {
		return nil
	}
	for _, name := range filesExtending([]class{{name: own.Text}}, x.classes) {
		s := x.byPath[name]
		if name != n.File.Path && s.isolated == "" && containsWord(s.text, member) && x.tree(s) != nil {
			files = append(files, s.tree)
		}
	}
	return files
}
