package sourcecode

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// This file finds the clients of packages that are in neither the tables nor the repository, such as the wrapper of an
// organization. It recognizes them by the names of their constructors.

var wrapperSuffixRegex = regex.Lazy(`^(_?[gG]roup|Runner|Builder|Factory|Client|For)?(\(|\[|<.*>\()`)

// mayWrap is a quick test for a file that creates a client with a wrapper.
func mayWrap(text string) bool {
	for _, word := range []string{"producer", "publisher", "consumer", "subscriber"} {
		word = word[1:] // The first letter may be a capital.
		for _, rest, found := strings.Cut(text, word); found; _, rest, found = strings.Cut(rest, word) {
			if wrapperSuffixRegex().MatchString(rest[:min(len(rest), maxTextBytes)]) {
				return true
			}
		}
	}
	return false
}

// anyImport stands for the imports of a wrapper, which are not known.
var anyImport = importsOf("")

// addWrappers adds the clients of wrappers in the files that create no other.
func (s *search) addWrappers(files []*syntax.File, all []library) {
	hasClient := map[string]bool{}
	for _, c := range s.clients {
		hasClient[c.project] = true
	}
	for _, f := range files {
		imports := foreignImports(f, all)
		// A framework for .NET registers its clients with the host, and its name need not mention Kafka.
		mayRegister := f.Language == syntax.CSharp && !hasClient[s.projectOf(f.Path)]
		if (imports == "" && !mayRegister) || len(s.sites[f]) > 0 ||
			unsupportedImportRegex().MatchString(strings.Join(f.Imports, "\n")) {
			continue
		}
		l := &library{
			imports:  anyImport,
			platform: f.Language.Platform(), keys: "requiredAcks=acks requireAcks=acks autoCommit=enable.auto.commit",
		}
		for _, n := range f.Nodes {
			r := wrapperRole(n)
			if r == 0 || (!isImported(n, imports) && (!mayRegister || !isRegistration(n))) || s.isDefinedElsewhere(n) {
				continue
			}
			at := site{&pattern{role: r, parameters: "*...", traits: wrapper}, l, n}
			s.sites[f] = append(s.sites[f], at)
			s.readSite(at)
		}
	}
}

var (
	kafkaIdentifierRegex      = regex.Lazy(`\w*Kafka\w*`)
	localOrTracingImportRegex = regex.Lazy(`"(\.|[@~]/)|^from ?\.|telemetry|tracing`)
)

// foreignImports returns the imports of a file that mention Kafka, but are not those of a modelled library.
func foreignImports(f *syntax.File, all []library) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(f.Imports), func(line string) bool {
		return !strings.Contains(strings.ToLower(kafkaIdentifierRegex().ReplaceAllString(line, "")), "kafka") ||
			localOrTracingImportRegex().MatchString(line) ||
			slices.ContainsFunc(
				all,
				func(l library) bool { return l.client != 0 && l.imports.parsed().MatchString(line) },
			)
	}), " ")
}

const (
	wrapperNameStart = `^([A-Z]\w*|(new|create|make|build|get|init)\w*)?(?i:(`
	wrapperNameEnd   = `)(runner|builder|factory|client|for)?)$`
)

var (
	producerWrapperRegex = regex.Lazy(wrapperNameStart + `producer|publisher` + wrapperNameEnd)
	consumerWrapperRegex = regex.Lazy(wrapperNameStart + `consumer(_?group)?|subscriber` + wrapperNameEnd)
)

// wrapperRole returns the kind of client that a call creates, judging by its name, or 0.
func wrapperRole(n *syntax.Node) role {
	switch {
	case n.Kind != syntax.Call || isZeroValue(n):
	case producerWrapperRegex().MatchString(n.Name()):
		return producer
	case consumerWrapperRegex().MatchString(n.Name()):
		return consumer
	}
	return 0
}

// isImported reports whether the function of a call, or its package, is among some imports.
func isImported(call *syntax.Node, imports string) bool {
	names := []string{call.Name()}
	if receiver := call.Receiver(); receiver != nil && receiver.Kind == syntax.Name {
		names = append(names, receiver.Text)
	}
	return slices.ContainsFunc(names, func(name string) bool {
		return containsWord(imports, name) || slices.ContainsFunc(call.File.Named[name], func(o *syntax.Node) bool {
			return isDeclared(o) && strings.Contains(imports, `"`+requiredModule(o.Parent.Right)+`"`)
		})
	})
}

// requiredModule returns the module of an expression such as require("name").Producer, or "".
func requiredModule(n *syntax.Node) string {
	for n != nil && n.Kind == syntax.Member {
		n = n.Left
		if n.Kind == syntax.List && len(n.Items) == 1 { // a destructuring pattern
			n = n.Items[0]
		}
	}
	if n == nil || n.Path() != "require" || len(n.Items) != 1 {
		return ""
	}
	return n.Items[0].Text
}

// isDefinedElsewhere reports whether another file of the repository defines what a call runs.
func (s *search) isDefinedElsewhere(call *syntax.Node) bool {
	name := call.Name()
	from := s.byPath[call.File.Path]
	return slices.ContainsFunc(s.sourcesWith(name), func(other *source) bool {
		if (other.isolated != "" && other.isolated != from.isolated) ||
			(other == from && from.language != syntax.CSharp) || s.tree(other) == nil {
			return false
		}
		return strings.Contains(other.text, "type "+name+" ") ||
			slices.ContainsFunc(other.tree.Named[name], func(o *syntax.Node) bool {
				return o.Kind == syntax.Function || isDeclared(o)
			})
	})
}

// completeWrapper marks what the library behind a wrapper may get wrong, unless the settings files show it. All clients
// for .NET wrap librdkafka, whose default is acks=all. Any wrapper may commit a record before the application has
// processed it, unless it leaves the commits to a handler that was checked.
func (s *search) completeWrapper(c *client) {
	switch {
	case c.Scope == producerScope && c.platform() == syntax.CSharp:
		c.Library = kafkaconfig.Librdkafka
		c.Source = inventory.SettingsFiles
	case c.Scope == producerScope:
		if !c.hasAcks() {
			c.Settings = append(slices.Clip(c.Settings), inventory.CodeSetting{
				Name: "acks", Location: c.Location, IsUnknown: true,
			})
		}
	case c.IsHandlerRead && slices.ContainsFunc(c.node.File.Nodes, isCommit):
		text := c.node.Name() +
			" creates a consumer in a library that is not known, so the library's own commits were not checked"
		s.note(inventory.Unread(c.Location, false, text))
	case c.EarlyCommit.File == "":
		c.EarlyCommit = inventory.EarlyCommit{
			Location:        c.Location,
			NeedsAutoCommit: true,
			Cause:           "automatic commits of records that it has not processed",
		}
	}
}

func isRegistration(call *syntax.Node) bool { return strings.HasPrefix(call.Name(), "Add") }

func isCommit(n *syntax.Node) bool {
	return n.Kind == syntax.Call && committingRegex().MatchString(n.Path())
}

// isWrapperHandler reports whether a function is a callback that commits, in a file that creates a wrapper's consumer.
func (s *search) isWrapperHandler(function *syntax.Node) bool {
	if function.Parent == nil || function.Parent.Kind != syntax.Call || function.Right == nil ||
		isIteration(function.Parent) ||
		!slices.ContainsFunc(s.sites[function.File], func(at site) bool {
			return at.traits&wrapper != 0 && at.role == consumer
		}) {
		return false
	}
	body := function.File.Nodes[function.Position : max(function.Position, function.Right.Position)+1]
	return s.spend(len(body)) &&
		slices.ContainsFunc(body, func(n *syntax.Node) bool { return n.Scope == function && isCommit(n) })
}
