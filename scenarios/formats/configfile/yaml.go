package configfile

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// ValueAt returns the scalar at a path of nested keys as a property without a name.
func ValueAt(n *yamltree.Node, path ...string) Property { return PropertyOf(n.Get(path...), "") }

// PropertyOf returns a scalar as a property with the given name. The property is missing if n is nil.
func PropertyOf(n *yamltree.Node, name string) Property {
	if n == nil {
		return Property{}
	}
	p := Property{Name: name, Value: n.TrimmedText(), Location: n.Location()}
	switch word := strings.ToLower(p.Value); { // YAML 1.1 has more words for booleans.
	case n.Quoted:
	case word == "yes" || word == "on":
		p.Value = "true"
	case word == "no" || word == "off":
		p.Value = "false"
	}
	return p
}

// ErrTemplate is returned for YAML that is valid only after a template engine has rendered it.
var ErrTemplate = errors.New(
	"the file is an unrendered template; render it first, for example with `helm template`, and pass the output",
)

// ReadYAML parses all documents of a YAML or JSON file and expands their aliases. JSON may have
// comments, as .NET allows. A null value is a nil node, because these files use it to unset a key.
// An error never quotes the file, which may contain secrets.
func ReadYAML(text string, start Location) ([]*yamltree.Node, error) {
	return readYAML(text, start, newBudget())
}

var (
	jsonStartRegex        = regex.Lazy(`\A\s*(\{\s*["/]|/[/*])`)
	mavenPlaceholderRegex = regex.Lazy(`(?m)(:\s+)(@[\w.-]+@)[ \t]*$`)
	templateSyntaxRegex   = regex.Lazy(`(?m)^\s*(- )?\{[{%]|^[^#"'\n]*: +\{\{`)
)

func readYAML(text string, start Location, remaining *budget) (documents []*yamltree.Node, err error) {
	isJSON := jsonStartRegex().MatchString(text)
	source := text
	if isJSON {
		text = stripJSONComments(text)
	}
	isJSON = isJSON || strings.HasSuffix(strings.ToLower(start.File), ".json")
	if strings.Count(text, "@") > 1 { // Maven's placeholders are not valid YAML.
		text = mavenPlaceholderRegex().ReplaceAllString(text, `$1"$2"`)
	}
	decoder := yaml.NewDecoder(strings.NewReader(text))
	c := converter{start: start, remaining: remaining}
	for {
		var document yaml.Node
		switch syntaxErr := decoder.Decode(&document); {
		case errors.Is(syntaxErr, io.EOF) && c.hasTemplateKey:
			return nil, ErrTemplate
		case errors.Is(syntaxErr, io.EOF):
			return documents, nil
		case syntaxErr != nil && templateSyntaxRegex().MatchString(source):
			return nil, ErrTemplate
		case syntaxErr != nil:
			if p, found := yamltree.FindJSONError(stripJSONComments(text)); found && isJSON {
				return nil, fmt.Errorf("invalid JSON on line %d: %s", start.Line+p.Line-1, p.Message)
			}
			return nil, describeSyntaxError(syntaxErr, start)
		}
		if n := c.convert(document.Content[0], nesting{}); n != nil {
			documents = append(documents, n)
		}
		if remaining.isExhausted() {
			return nil, errors.New("the file is nested too deeply, or its aliases expand to more than 200,000 values")
		}
	}
}

var yamlErrorRegex = regex.Lazy(`line (\d+): ([a-z ]+[a-z])`)

func describeSyntaxError(err error, start Location) error {
	parts := yamlErrorRegex().FindStringSubmatch(err.Error())
	if parts == nil {
		return errors.New("invalid YAML; check its anchors, brackets and characters")
	}
	line, _ := strconv.Atoi(parts[1]) // The pattern matches only digits.
	return fmt.Errorf("invalid YAML near line %d: %s; check the brackets and quotes, and indent with spaces",
		start.Line+line-1, parts[2])
}

var jsonStringOrCommentRegex = regex.Lazy(`"(?:[^"\\\n]|\\.)*"|//[^\n]*|/\*(?s:.*?)\*/|\t`)

// stripJSONComments blanks comments and replaces tabs. It keeps strings and line numbers.
func stripJSONComments(text string) string {
	if !strings.ContainsAny(text, "/\t") {
		return text
	}
	return jsonStringOrCommentRegex().ReplaceAllStringFunc(text,
		func(match string) string {
			if match[0] == '"' {
				return strings.ReplaceAll(match, `\/`, "/")
			}
			return " " + strings.Repeat("\n", strings.Count(match, "\n"))
		})
}

// A nesting describes where a value is in its document.
type nesting struct {
	depth     int
	nameBytes int // length of the value's dotted name
}

func (n nesting) below(key string) nesting { return nesting{n.depth + 1, n.nameBytes + len(key) + 1} }

// A converter builds a yamltree.Node from the YAML library's tree.
type converter struct {
	start          Location
	remaining      *budget
	hasTemplateKey bool // whether a key is a map, which is how YAML parses {{ .Values.x }}
}

func (c *converter) positionOf(from *yaml.Node) yamltree.Position {
	return yamltree.Position{File: c.start.File, Line: c.start.Line + from.Line - 1, Column: from.Column}
}

func (c *converter) convert(from *yaml.Node, at nesting) *yamltree.Node {
	if at.depth > maxDepth {
		c.remaining.nodes = -1
	}
	if !c.remaining.spend(1, at.nameBytes+len(from.Value)) {
		return nil
	}
	n := &yamltree.Node{Position: c.positionOf(from)}
	switch from.Kind {
	case yaml.AliasNode:
		return c.convert(from.Alias, at.below(""))
	case yaml.MappingNode:
		n.Kind = yamltree.Map
		n.Entries = c.convertEntries(from.Content, at)
	case yaml.SequenceNode:
		n.Kind = yamltree.List
		for _, item := range from.Content {
			n.Items = append(n.Items, c.convert(item, at.below("")))
		}
	case yaml.ScalarNode, yaml.DocumentNode:
		if from.Tag == "!!null" {
			return nil
		}
		n.Kind = yamltree.Scalar
		n.Text = from.Value
		n.Quoted = from.Style&^yaml.TaggedStyle != 0
		n.IsBlock = from.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0
		if from.Tag == "!!float" {
			n.Text = yamltree.WithoutExponent(n.Text)
		}
	}
	return n
}

// convertEntries returns the entries of a map. Its own keys take precedence over those that it
// merges with <<.
func (c *converter) convertEntries(content []*yaml.Node, at nesting) (entries []yamltree.Entry) {
	index := map[string]int{}
	set := func(e yamltree.Entry, replaces bool) {
		if i, exists := index[e.Key]; !exists {
			index[e.Key] = len(entries)
			entries = append(entries, e)
		} else if replaces {
			entries[i] = e
		}
	}
	for pair := range slices.Chunk(content, 2) {
		c.hasTemplateKey = c.hasTemplateKey || pair[0].Kind == yaml.MappingNode
		value := c.convert(pair[1], at.below(pair[0].Value))
		if pair[0].Value != "<<" {
			set(yamltree.Entry{Key: pair[0].Value, Position: c.positionOf(pair[0]), Value: value}, true)
			continue
		}
		for _, e := range entriesToMerge(value) {
			set(e, false)
		}
	}
	return entries
}

// entriesToMerge returns the entries of the value of a << key, which is a map or a list of maps.
func entriesToMerge(n *yamltree.Node) (entries []yamltree.Entry) {
	for _, source := range append([]*yamltree.Node{n}, n.ItemsOrNil()...) {
		if source.IsMap() {
			entries = append(entries, source.Entries...)
		}
	}
	return entries
}
