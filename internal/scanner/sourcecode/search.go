package sourcecode

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// maxVariants limits how many chains of callers are followed separately for one constructor.
const maxVariants = 48

// A search finds the calls that match the patterns, and collects what they create.
type search struct {
	*index
	code    map[string]*inventory.Code // by file
	clients []*client
	sites   map[*syntax.File][]site
	keys    map[keysID][]settingKeys
}

// A site is a place that matches a pattern.
type site struct {
	*pattern
	library *library // nil for a use
	node    *syntax.Node
}

// run spends the limited work on the files that construct clients first, then on those that use them, and last
// on tests and examples.
func (s *search) run() {
	all := slices.DeleteFunc(slices.Clone(libraries), func(l library) bool {
		return l.sharedBy != "" && len(s.sourcesWith(l.sharedBy)) == 0
	})
	var constructing, using, tests []*source
	for _, f := range s.sources {
		switch isConstructing := f.mentionsClient && mayConstruct(f, all); {
		case isConstructing && f.isTest:
			tests = append(tests, f)
		case isConstructing:
			constructing = append(constructing, f)
		case f.mentionsClient && !f.isTest && mayUse(f):
			using = append(using, f)
		}
	}
	files := s.readConstructors(constructing, all)
	isExhausted := s.steps > maxTotalSteps
	files = append(files, s.readConstructors(using, all)...)
	s.addWrappers(files, all)
	s.complete(files)
	s.noteUnattributed(files, all)
	s.noteUnparsed(constructing, using, all, isExhausted)
	s.clients = nil
	s.bytesLeft = min(s.bytesLeft, maxTestBytes)
	s.complete(s.readConstructors(tests, all))
}

// readConstructors parses some files, and adds the clients and topics that they create.
func (s *search) readConstructors(sources []*source, all []library) (files []*syntax.File) {
	for _, f := range sources {
		if s.tree(f) != nil {
			files = append(files, f.tree)
		}
	}
	for _, f := range files {
		for _, at := range s.constructorsIn(f, all) {
			s.sites[f] = append(s.sites[f], at)
			s.readSite(at)
		}
	}
	return files
}

// complete adds to the clients what some files do with them, and then adds the clients to their files.
func (s *search) complete(files []*syntax.File) {
	s.addUses(files)
	s.addCommits()
	s.addEarlyCommits(files)
	s.addRouteCommits()
	s.addStrayAcks(files)
	s.finish()
}

// mayConstruct is a quick test for a file that creates a client or a topic, or that sets acks.
func mayConstruct(f *source, all []library) bool {
	return slices.ContainsFunc(all, func(l library) bool {
		return l.platform == f.language.Platform() && mayMatch(f, l.patterns) &&
			(l.sharedBy != "" || l.isImportedIn(f.text))
	}) || mentionsDecisiveSetting(f.text) || strings.Contains(f.text, "PRE_PROCESSING") ||
		unsupportedImportRegex().MatchString(f.text)
}

// mayUse is a quick test for a file that sends or receives records.
func mayUse(f *source) bool {
	return mayMatch(f, usePatterns[f.language.Platform()]) ||
		clue.ContainsAny(f.text, "Message(", "Messages(", ".poll(", ".Consume(", "PollFetches", "PollRecords",
			"eachMessage", "eachBatch", "onsumer:", "ommit", "cknowledge", "Offset(") ||
		clue.ContainsAny(f.text, strings.Fields(committableSources)...) || mayWrap(f.text)
}

func mayMatch(f *source, patterns []pattern) bool {
	for _, p := range patterns {
		for name := range strings.FieldsSeq(p.names) {
			if qualifier, last := cutQualifier(name); containsWord(f.text, last) &&
				(qualifier == "" || qualifier[0] > 'Z' || qualifier[0] < 'A' ||
					qualifiers[qualifier].exact().MatchString(f.text)) {
				return true
			}
		}
	}
	return false
}

type qualifierPatterns struct{ exact, anyCase regex.Pattern }

// qualifiers holds the regular expressions of every qualifier in libraries and usePatterns.
var qualifiers = collectQualifiers()

func collectQualifiers() map[string]qualifierPatterns {
	all := map[string]qualifierPatterns{}
	add := func(patterns []pattern) {
		for _, p := range patterns {
			for name := range strings.FieldsSeq(p.names) {
				qualifier, _ := cutQualifier(name)
				if _, exists := all[qualifier]; !exists {
					all[qualifier] = qualifierPatterns{regex.Lazy(qualifier), regex.Lazy("(?i)" + qualifier)}
				}
			}
		}
	}
	for _, l := range libraries {
		add(l.patterns)
	}
	for _, patterns := range usePatterns { // order: an entry depends only on its key
		add(patterns)
	}
	return all
}

func cutQualifier(name string) (qualifier, last string) {
	i := strings.LastIndexByte(name, '.')
	return name[:max(0, i)], name[i+1:]
}

// constructorsIn returns the places in a file that create a client or a topic.
func (s *search) constructorsIn(f *syntax.File, imported []library) (sites []site) {
	for i := range imported {
		l := &imported[i]
		isOther := func(other library) bool { return other.client != l.client && other.importOf(f) != "" }
		if l.platform != f.Language.Platform() ||
			(l.importOf(f) == "" && (!s.isSharedWith(l, f, imported) || slices.ContainsFunc(imported, isOther))) {
			continue
		}
		for k := range l.patterns {
			for _, n := range s.withSubclasses(l.patterns[k].nodesIn(f, l)) {
				if !slices.ContainsFunc(sites, func(other site) bool { return other.node == n }) &&
					!s.isOwnFunction(n, &l.patterns[k], l) {
					sites = append(sites, site{&l.patterns[k], l, n})
				}
			}
		}
	}
	return sites
}

// withSubclasses replaces each subclass of a client with the calls that construct it. A subclass that calls the
// constructor of its superclass needs none, because that call matches.
func (s *search) withSubclasses(nodes []*syntax.Node) (all []*syntax.Node) {
	for _, n := range nodes {
		if !n.Is(syntax.Function) {
			all = append(all, n)
		} else if !slices.ContainsFunc(nodes, func(other *syntax.Node) bool { return other.IsIn(n) }) {
			all = append(all, s.callsOf(n)...)
		}
	}
	return all
}

// isSharedWith reports whether a file may get a library's objects from another, and no other library is nearer.
func (s *search) isSharedWith(l *library, f *syntax.File, imported []library) bool {
	nearness := func(l *library) (best int) {
		for _, other := range s.sourcesWith(l.sharedBy) {
			best = max(best, 1+s.scopeRank(other, s.byPath[f.Path]))
		}
		return best
	}
	return l.sharedBy != "" && !slices.ContainsFunc(imported, func(other library) bool {
		return other.platform == l.platform && other.sharedBy != "" && nearness(&other) > nearness(l)
	})
}

// nodesIn returns the calls and subclasses, or the literals for a marker, that match the pattern.
func (p *pattern) nodesIn(f *syntax.File, l *library) (found []*syntax.Node) {
	for name := range strings.FieldsSeq(p.names) {
		qualifier, last := cutQualifier(name)
		for _, o := range f.Named[aliasOf(f, last)] {
			receiver := o.Receiver().Name()
			switch {
			case strings.Contains(name, ".") &&
				((qualifier == "" && receiver == "") || !qualifiers[qualifier].anyCase().MatchString(receiver)):
			case !strings.Contains(name, ".") && l != nil && l.goPackage != "" && receiver != l.packageIn(f):
			case p.traits&marker != 0:
				found = append(found, enclosingLiteral(o))
			case isZeroValue(o.Parent) && (p.traits&builder == 0 || !isNeverAssigned(o.Parent.Parent)):
			case o.Outer(syntax.Call) != nil,
				o.Outer(syntax.Function) != nil && p.role <= consumer && p.traits&implicit == 0,
				f.Language == syntax.Go && p.traits&builder != 0 && o.Parent.Name() == "new":
				found = append(found, o.Parent)
			case p.traits&builder != 0 && o.Outer(syntax.Member) != nil && f.Language != syntax.Go:
				found = append(found, o)
			}
		}
	}
	return slices.DeleteFunc(found, func(n *syntax.Node) bool { return n == nil })
}

// isZeroValue reports whether n stands for the type in a Go declaration without a value.
func isZeroValue(n *syntax.Node) bool {
	return n != nil && n.Parent.Is(syntax.Assign) && slices.Contains(n.Parent.Items, n)
}

// isNeverAssigned reports whether a variable or field keeps the value with which it is declared.
func isNeverAssigned(declaration *syntax.Node) bool {
	isField := declaration.Scope != nil && declaration.Scope.IsClass
	return !isParameter(declaration) &&
		!slices.ContainsFunc(declaration.File.Named[declaration.Left.Text], func(o *syntax.Node) bool {
			return (o.Is(syntax.Pair) && isField) ||
				(o.Outer(syntax.Assign) != nil && o.Parent != declaration && !o.Parent.IsDeclaration)
		})
}

// aliasOf returns the name under which a file imports something.
func aliasOf(f *syntax.File, name string) string {
	for _, line := range f.Imports {
		_, rest, hasAlias := strings.Cut(strings.ReplaceAll(line, ".", " "), " "+name+" as ")
		if hasAlias && mentionsClient(line) {
			alias, _, _ := strings.Cut(rest, " ")
			return alias
		}
	}
	return name
}

// enclosingLiteral returns the object of which n is a pair or the value of a pair, or nil.
func enclosingLiteral(n *syntax.Node) *syntax.Node {
	if n.Is(syntax.Member) && n.Left.Name() == "Transport" {
		n = n.Parent
	}
	if !n.Is(syntax.Pair) {
		return nil
	}
	return n.Parent
}

// readSite reads a constructor once for each chain of callers that gives it other arguments.
func (s *search) readSite(at site) {
	type variant struct {
		callers map[*syntax.Node]*syntax.Node
		homes   []*syntax.Node // the constructor and the calls that lead to it
	}
	queue := []variant{{homes: []*syntax.Node{at.node}}}
	for i := 0; i < len(queue); i++ {
		v := queue[i]
		e := newEvaluator(s.index, v.callers)
		config := e.configuration(at)
		e.find(config.bindings, acksKeys+" "+groupKeys+" enableautocommit enableautooffsetstore "+replicaKeys)
		if e.undecided == nil || len(queue)+len(s.callsOf(e.undecided)) > maxVariants {
			s.add(at, v.homes, e, config)
			continue
		}
		for _, call := range s.callsOf(e.undecided) {
			next := variant{map[*syntax.Node]*syntax.Node{e.undecided: call}, slices.Clip(v.homes)}
			maps.Copy(next.callers, v.callers)
			if v.homes[len(v.homes)-1].IsIn(e.undecided) {
				next.homes = append(next.homes, call)
			}
			queue = append(queue, next)
		}
	}
}

// configuration returns all settings of a site, with the nested maps of its library in their place.
func (e *evaluator) configuration(at site) value {
	n := at.node
	v := value{}
	if at.traits&endpoint != 0 {
		return e.endpoint(n)
	}
	if n.Is(syntax.Call) {
		v = e.arguments(n, at.parameters, nil)
	} else if at.traits&marker != 0 {
		v = e.evaluate(n, nil)
	}
	if at.traits&builder != 0 {
		v = e.completeBuilder(n, v)
	}
	nested := sections
	if at.library != nil {
		nested += " " + at.library.sections
		if at.library.setsAcksInSend && n.Is(syntax.Call) { // KafkaJS passes the client's settings on.
			v.bindings = append(e.clientOptions(n.Receiver()), v.bindings...)
		}
	}
	const maxNesting = 3
	for range maxNesting {
		v = e.flatten(v, nested)
	}
	for _, b := range v.bindings {
		if syntax.HasWord(acksKeys, b.key) {
			e.isUsed[b.node] = true // also if a later binding replaces it
		}
	}
	return v
}

func (e *evaluator) clientOptions(client *syntax.Node) []binding {
	undecided := e.undecided
	bindings := slices.Clone(e.evaluate(client, nil).bindings)
	e.undecided = undecided
	return slices.DeleteFunc(bindings, func(b binding) bool {
		return !syntax.HasWord("clientid retry requesttimeout connectiontimeout", b.key)
	})
}

// completeBuilder adds what the methods on a new object, and the later statements with its variable, set.
func (e *evaluator) completeBuilder(n *syntax.Node, v value) value {
	v.isBuilder = true
	e.values[expression{node: n}] = v
	for n.Outer(syntax.Member) != nil || n.Outer(syntax.Call) != nil {
		n = n.Parent
	}
	v = e.evaluate(n, nil)
	if n.Parent == nil || (n.Parent.Right != n && !isZeroValue(n)) {
		return v
	}
	occurrences := e.localsOf(n.File, n.Parent.Text, nil)
	target := n.Parent.Left
	if n.Parent.Is(syntax.Assign) {
		occurrences = e.localsOf(n.File, target.Name(), declaringFunction(target))
	}
	for _, o := range occurrences {
		if o.Outer(syntax.Assign) == nil && (o.Scope != n.Scope || o.Position > n.Position) {
			v = e.changed(v, o, n, nil).merge(e.escape(o, false))
		}
	}
	return v.withoutRemovals()
}

func (e *evaluator) flatten(v value, keys string) value {
	flat := v
	flat.bindings = nil
	for _, b := range v.bindings {
		nested := value{bindings: []binding{b}}
		if syntax.HasWord(keys, b.key) {
			nested = e.evaluate(b.node, b.frame)
			if b.isConditional {
				nested = nested.conditional()
			}
		}
		flat = flat.merge(value{bindings: nested.bindings, usesSettings: nested.usesSettings})
	}
	return flat
}

func locationOf(n *syntax.Node) configfile.Location {
	return configfile.Location{File: n.File.Path, Line: n.Line}
}

// isOwnFunction reports whether a call runs a function or class of the project that has the name of the library's.
func (s *search) isOwnFunction(n *syntax.Node, p *pattern, l *library) bool {
	isSubclass := !syntax.HasWord(p.names, n.Name())
	if !n.Is(syntax.Call) || isSubclass || n.Receiver() != nil || l.platform == syntax.Go {
		return false
	}
	isImported := slices.ContainsFunc(n.File.Imports, func(line string) bool {
		return l.imports.parsed().MatchString(line) && containsWord(line, n.Name())
	})
	return (!isImported && len(s.functionsOf(n)) > 0) || len(functionsIn(n.File, n)) > 0
}
