package sourcecode

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
)

// Limits on the work for one repository. Each takes about 5 s.
const (
	maxParsedBytes = 4 << 20
	maxParsedNodes = 400_000 // Dense code takes three times as long per byte as ordinary code.
	// maxTestBytes is the part of maxParsedBytes that tests and examples may use, after all other files.
	maxTestBytes  = 256 << 10
	maxTotalSteps = 4_000_000
	// bytesPerStep is how much text can be searched in the time of one step of an evaluator.
	bytesPerStep = 8 << 10
)

// maxFilesPerName limits the files that are searched for the definitions or the callers of one name.
const maxFilesPerName = 24

var errTooMuchCode = errors.New("the repository has too much code about Kafka; audit its folders one at a time")

// A source is a file that may concern Kafka, or define something for one that does.
type source struct {
	path, text     string
	language       syntax.Language
	mentionsClient bool
	// isolated is the folder of tests or examples that contains the file, or "". Code outside it cannot use the file.
	isolated string
	isTest   bool // the file is certainly a test or an example, so it is read last

	words    *wordSet // nil until the first search
	project  string   // "" until projectOf is called
	isParsed bool
	tree     *syntax.File
	err      error
}

// An index finds definitions and calls. It parses a file only when that is needed.
type index struct {
	isCancelled func() bool
	parseText   func(*source) (*syntax.File, error)
	sources     []*source
	byPath      map[string]*source
	classes     []class
	roots       []string // the folders that have a dependency file

	containing  map[string][]*source // by word
	occurrences map[variableKey][]*syntax.Node
	functions   map[*syntax.Node][]*syntax.Node // by call
	calls       map[*syntax.Node][]*syntax.Node // by function
	isUsed      map[*syntax.Node]bool           // the nodes that an evaluator has reached

	bytesLeft, parsedNodes, steps int
}

type variableKey struct {
	file  *syntax.File
	name  string
	scope *syntax.Node
}

func (r *Reader) newIndex(ctx context.Context, sources []*source) *index {
	x := &index{
		isCancelled: func() bool { return ctx.Err() != nil },
		parseText:   func(s *source) (*syntax.File, error) { return r.parse(ctx, s) },
		bytesLeft:   maxParsedBytes,
		sources:     sources,
		byPath:      map[string]*source{},
		containing:  map[string][]*source{},
		occurrences: map[variableKey][]*syntax.Node{},
		functions:   map[*syntax.Node][]*syntax.Node{},
		calls:       map[*syntax.Node][]*syntax.Node{},
		isUsed:      map[*syntax.Node]bool{},
	}
	for _, s := range sources {
		x.byPath[s.path] = s
		x.classes = append(x.classes, classesOf(inventory.File{Path: s.path, Text: s.text})...)
	}
	return x
}

// spend counts work, and reports whether it may be done.
func (x *index) spend(steps int) bool {
	x.steps += steps
	return x.steps <= maxTotalSteps && !x.isCancelled()
}

// tree returns the parsed file, or nil if it cannot be parsed.
func (x *index) tree(s *source) *syntax.File {
	if !s.isParsed {
		s.isParsed = true
		s.err = errTooMuchCode
		if x.bytesLeft > 0 && x.parsedNodes < maxParsedNodes && x.spend(0) {
			x.bytesLeft -= min(len(s.text), syntax.MaxBytes)
			s.tree, s.err = x.parseText(s)
			if s.tree != nil {
				x.parsedNodes += len(s.tree.Nodes)
			} else if errors.Is(s.err, syntax.ErrTooManyTokens) {
				x.parsedNodes += syntax.MaxTokens
			}
		}
	}
	return s.tree
}

// projectOf returns the nearest folder with a dependency file, or the file's folder of tests or examples.
func (x *index) projectOf(file string) string {
	s := x.byPath[file]
	if s.project != "" {
		return s.project
	}
	folder := path.Dir(file)
	for !slices.Contains(x.roots, folder) && path.Dir(folder) != folder {
		folder = path.Dir(folder)
	}
	s.project = slices.MaxFunc([]string{folder, s.isolated}, func(a, b string) int {
		return cmp.Compare(len(a), len(b))
	})
	return s.project
}

func (x *index) sourcesWith(word string) []*source {
	const filesPerStep = 128
	all, isKnown := x.containing[word]
	if isKnown || !x.spend(len(x.sources)/filesPerStep) {
		return all
	}
	wanted := newWordSet(word)
	first := slices.IndexFunc(wanted[:], func(bits uint64) bool { return bits != 0 })
	for _, s := range x.sources {
		if s.words == nil {
			s.words = newWordSet(s.text)
		}
		if (first < 0 || s.words[first]&wanted[first] == wanted[first]) && x.spend(1+len(s.text)/bytesPerStep) &&
			containsWord(s.text, word) {
			all = append(all, s)
		}
	}
	x.containing[word] = all
	return all
}

// A wordSet is a Bloom filter of the words in a text. It spares a search most files of a large repository.
type wordSet [128]uint64

func newWordSet(text string) *wordSet {
	const bitsPerElement, multiplier = 64, 31
	set := new(wordSet)
	hash := uint(0)
	for i := 0; i <= len(text); i++ {
		if isLetterAt(text, i) {
			hash = hash*multiplier + uint(text[i])
		} else if hash != 0 {
			set[hash/bitsPerElement%uint(len(set))] |= 1 << (hash % bitsPerElement)
			hash = 0
		}
	}
	return set
}

func isLetterAt(text string, i int) bool {
	return i >= 0 && i < len(text) && (text[i] == '_' || ('a' <= text[i]|0x20 && text[i]|0x20 <= 'z'))
}

func containsWord(text, word string) bool {
	for start := 0; word != ""; start += len(word) {
		i := strings.Index(text[start:], word)
		start += i
		if i < 0 || (!isLetterAt(text, start-1) && !isLetterAt(text, start+len(word))) {
			return i >= 0
		}
	}
	return false
}

// filesWith yields the files that contain a name and that code in another file can use, in groups from the
// nearest to the farthest. The files that the name's qualifier refers to come first.
func (x *index) filesWith(name, qualifier string, from *syntax.File) iter.Seq[[]*syntax.File] {
	return func(yield func([]*syntax.File) bool) {
		var group []*syntax.File
		all := x.rankSources(name, normalize(qualifier), x.byPath[from.Path])
		for i, candidate := range all {
			if tree := x.tree(candidate.source); tree != nil {
				group = append(group, tree)
			}
			if i+1 == len(all) || all[i+1].rank != candidate.rank {
				if !yield(group) {
					return
				}
				group = nil
			}
		}
	}
}

type rankedSource struct {
	*source
	rank int
}

func (x *index) rankSources(name, qualifier string, from *source) (all []rankedSource) {
	const qualifierRank = 1000 // more than any scopeRank
	candidates := x.sourcesWith(name)
	if !x.spend(len(candidates) * (1 + len(from.text)/bytesPerStep)) {
		return nil
	}
	for _, s := range withoutNamesakes(candidates, from) {
		if s.language.Platform() != from.language.Platform() || (s.isolated != "" && s.isolated != from.isolated) {
			continue
		}
		rank := x.scopeRank(s, from)
		if s != from && isCalled(s.path, qualifier) {
			rank += qualifierRank
		} else if (s.language == syntax.Java || s.language == syntax.CSharp) && (s == from || from.mentions(s)) {
			// A file has the name of its class.
			rank += qualifierRank / 2
		}
		all = append(all, rankedSource{s, rank})
	}
	slices.SortStableFunc(all, func(a, b rankedSource) int { return cmp.Compare(b.rank, a.rank) })
	return all[:min(len(all), maxFilesPerName)]
}

// withoutNamesakes leaves out api/config.py for a file that imports workers/config.py.
func withoutNamesakes(candidates []*source, from *source) []*source {
	var imported []*source
	for _, s := range candidates {
		folder, stem := path.Base(path.Dir(s.path)), clue.Stem(s.path)
		if from.tree != nil && slices.ContainsFunc(from.tree.Imports, func(line string) bool {
			return containsWord(line, folder+"."+stem) || containsWord(line, folder+"/"+stem)
		}) {
			imported = append(imported, s)
		}
	}
	return slices.DeleteFunc(slices.Clone(candidates), func(s *source) bool {
		return s != from && !slices.Contains(imported, s) &&
			slices.ContainsFunc(
				imported,
				func(other *source) bool { return path.Base(other.path) == path.Base(s.path) },
			)
	})
}

// scopeRank counts the scopes that two files share: a project, a package and a file.
func (x *index) scopeRank(a, b *source) (rank int) {
	isSamePackage := path.Dir(a.path) == path.Dir(b.path) && a.language == syntax.Go
	for _, isShared := range []bool{x.projectOf(a.path) == x.projectOf(b.path), isSamePackage, a == b} {
		if isShared {
			rank++
		}
	}
	return rank
}

// isCalled reports whether a normalized qualifier is the name of a file or of its folder.
func isCalled(file, qualifier string) bool {
	return qualifier != "" &&
		(qualifier == normalize(clue.Stem(file)) || qualifier == normalize(path.Base(path.Dir(file))))
}

// functionsOf returns the functions of the project that a call may run.
func (x *index) functionsOf(call *syntax.Node) []*syntax.Node {
	found, isKnown := x.functions[call]
	name := call.Name()
	qualifier := call.Receiver().Name()
	if isKnown || name == "" || isLibraryPackage(call.File, qualifier) {
		return found
	}
	if qualifier == "" || syntax.HasWord("this self cls", qualifier) {
		found = functionsIn(call.File, call)
		for _, file := range x.overridingFiles(name, call) {
			found = append(found, functionsIn(file, call)...)
		}
	}
	if len(found) == 0 {
		found = x.searchFunctions(call)
	}
	x.functions[call] = found
	return found
}

// searchFunctions returns the nearest functions in any file that accept a call.
func (x *index) searchFunctions(call *syntax.Node) (found []*syntax.Node) {
	from := x.byPath[call.File.Path]
	qualifier := normalize(call.Receiver().Name())
	best := 0
	// A project may define a method with a common name, but most calls with that name run another.
	isCommon := syntax.HasWord(conversions+" "+collections+" "+entrySetters+" "+mapSetters+" "+blockCalls+
		" get of create load", normalize(call.Name()))
	// In Java and C#, a method without a receiver is in a superclass or a subclass.
	isInherited := qualifier == "" && (from.language == syntax.Java || from.language == syntax.CSharp)
	for _, candidate := range x.rankSources(call.Name(), qualifier, from) {
		switch {
		case len(found) > 0 && candidate.rank < best && !isInherited, isCommon && !isCalled(candidate.path, qualifier):
		case isInherited && !from.mentions(candidate.source) && !candidate.mentions(from):
		case x.tree(candidate.source) != nil:
			found = append(found, functionsIn(candidate.tree, call)...)
			best = candidate.rank
		}
	}
	return found
}

// mentions reports whether a file contains the name of another, or of its interface.
func (s *source) mentions(other *source) bool { return strings.Contains(s.text, clue.Stem(other.path)) }

// functionsIn returns the functions of a file that accept a call. If some need exactly its arguments, only those count.
func functionsIn(file *syntax.File, call *syntax.Node) (all []*syntax.Node) {
	var exact []*syntax.Node
	for _, n := range file.Named[call.Name()] {
		if !n.Is(syntax.Function) || (n.Right == nil && !n.IsClass) || (call.IsIn(n) && !n.IsClass) {
			continue
		}
		if len(n.Items) == len(call.Items) {
			exact = append(exact, n)
		} else if file.Language != syntax.Java && (len(n.Items) > 0 || n.IsClass) {
			all = append(all, n)
		}
	}
	if len(exact) > 0 {
		return exact
	}
	return all
}

func (x *index) callsOf(function *syntax.Node) []*syntax.Node {
	found, isKnown := x.calls[function]
	if isKnown || function.Text == "" {
		return found
	}
	for files := range x.filesWith(function.Text, "", function.File) {
		for _, file := range files {
			for _, o := range file.Named[function.Text] {
				if call := o.Outer(syntax.Call); call != nil && slices.Contains(x.functionsOf(call), function) {
					found = append(found, call)
				}
			}
		}
	}
	x.calls[function] = found
	return found
}
