package configfile

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// A Node is a YAML value. Its methods accept a nil Node, which stands for a missing or null value.
type Node struct {
	Location
	Keys  []string // keys of a map, parallel to Items; nil for a list or scalar
	Items []*Node  // values of a map, or items of a list

	text               string
	isScalar, isQuoted bool
	isBlock            bool // whether the scalar is a block (|), whose text starts on the next line
}

// Get returns the value at a path of nested keys.
func (n *Node) Get(path ...string) *Node {
	for _, key := range path {
		if n == nil || !slices.Contains(n.Keys, key) {
			return nil
		}
		n = n.Items[slices.Index(n.Keys, key)]
	}
	return n
}

// Text returns the text of a scalar without surrounding space, or "".
func (n *Node) Text() string {
	if n == nil {
		return ""
	}
	return strings.TrimSpace(n.text)
}

// List returns the items of a list or the values of a map.
func (n *Node) List() []*Node {
	if n == nil {
		return nil
	}
	return n.Items
}

// Property returns a scalar as a property with the given name.
func (n *Node) Property(name string) Property {
	if n == nil {
		return Property{}
	}
	p := Property{Name: name, Value: n.Text(), Location: n.Location}
	switch word := strings.ToLower(p.Value); { // YAML 1.1 has more words for booleans.
	case n.isQuoted:
	case word == "yes" || word == "on":
		p.Value = "true"
	case word == "no" || word == "off":
		p.Value = "false"
	}
	return p
}

// MergedOver returns the map n with the entries of base that it lacks, as Helm merges values files.
func (n *Node) MergedOver(base *Node) *Node {
	if n == nil || base == nil || n.Keys == nil || base.Keys == nil {
		return cmp.Or(n, base)
	}
	merged := &Node{Location: n.Location, Keys: slices.Clone(n.Keys)}
	for _, key := range base.Keys {
		if !slices.Contains(n.Keys, key) {
			merged.Keys = append(merged.Keys, key)
		}
	}
	for _, key := range merged.Keys {
		merged.Items = append(merged.Items, n.Get(key).MergedOver(base.Get(key)))
	}
	return merged
}

// ErrTemplate is returned for YAML that is valid only after a template engine has rendered it.
var ErrTemplate = errors.New("the file is an unrendered template; render it first, for example with `helm template`, and pass the output")

// ReadYAML parses all documents of a YAML or JSON file and expands their aliases. JSON may have
// comments, as .NET allows. An error never quotes the file, which may contain secrets.
func ReadYAML(text string, start Location) (documents []*Node, err error) {
	if regexp.MustCompile(`(?m)^\s*(- )?\{[{%]|^[^#"'\n]*: +\{\{`).MatchString(text) {
		err = ErrTemplate
	}
	isJSON := regexp.MustCompile(`\A\s*(\{\s*["/]|/[/*])`).MatchString(text)
	if isJSON {
		text = stripJSONComments(text)
	}
	isJSON = isJSON || strings.HasSuffix(strings.ToLower(start.File), ".json")
	text = regexp.MustCompile(`(?m)(:\s+)(@[\w.-]+@)[ \t]*$`).ReplaceAllString(text, `$1"$2"`) // Maven's placeholders are not valid YAML.
	decoder, c := yaml.NewDecoder(strings.NewReader(text)), converter{start: start, remainingNodes: maxNodes}
	for {
		var document yaml.Node
		switch syntaxErr := decoder.Decode(&document); {
		case errors.Is(syntaxErr, io.EOF) && c.hasTemplateKey:
			return nil, ErrTemplate
		case errors.Is(syntaxErr, io.EOF):
			return documents, nil
		case syntaxErr != nil && err != nil:
			return nil, err
		case syntaxErr != nil:
			if p, found := yamltree.FindJSONError(stripJSONComments(text)); found && isJSON {
				return nil, fmt.Errorf("invalid JSON on line %d: %s", start.Line+p.Line-1, p.Message)
			}
			return nil, describeSyntaxError(syntaxErr, start)
		}
		if n := c.convert(document.Content[0], 0); n != nil {
			documents = append(documents, n)
		}
		if c.remainingNodes < 0 {
			return nil, errors.New("the file is nested too deeply, or its aliases expand to more than 200,000 values")
		}
	}
}

func describeSyntaxError(err error, start Location) error {
	parts := regexp.MustCompile(`line (\d+): ([a-z ]+[a-z])`).FindStringSubmatch(err.Error())
	if parts == nil {
		return errors.New("invalid YAML; check its anchors, brackets and characters")
	}
	line, _ := strconv.Atoi(parts[1]) // The pattern matches only digits.
	return fmt.Errorf("invalid YAML near line %d: %s; check the brackets and quotes, and indent with spaces", start.Line+line-1, parts[2])
}

// stripJSONComments blanks comments and replaces tabs. It keeps strings and line numbers.
func stripJSONComments(text string) string {
	return regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"|//[^\n]*|/\*(?s:.*?)\*/|\t`).ReplaceAllStringFunc(text, func(match string) string {
		if match[0] == '"' {
			return strings.ReplaceAll(match, `\/`, "/")
		}
		return " " + strings.Repeat("\n", strings.Count(match, "\n"))
	})
}

// Limits on a file after its aliases have been expanded.
const (
	maxNodes = 200_000
	maxDepth = 100
)

// A converter builds Nodes from the YAML library's tree.
type converter struct {
	start          Location
	remainingNodes int
	hasTemplateKey bool // whether a key is a map, which is how YAML parses {{ .Values.x }}
}

func (c *converter) convert(from *yaml.Node, depth int) *Node {
	if c.remainingNodes--; c.remainingNodes < 0 || depth > maxDepth {
		c.remainingNodes = -1
		return nil
	}
	n := &Node{Location: Location{c.start.File, c.start.Line + from.Line - 1}}
	switch from.Kind {
	case yaml.AliasNode:
		return c.convert(from.Alias, depth+1)
	case yaml.MappingNode:
		c.convertEntries(n, from.Content, depth)
	case yaml.SequenceNode:
		for _, item := range from.Content {
			n.Items = append(n.Items, c.convert(item, depth+1))
		}
	case yaml.ScalarNode, yaml.DocumentNode:
		if from.Tag == "!!null" {
			return nil
		}
		n.text, n.isScalar, n.isQuoted = from.Value, true, from.Style&^yaml.TaggedStyle != 0
		n.isBlock = from.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0
	}
	return n
}

// convertEntries fills a map. Its own keys take precedence over those that it merges with <<.
func (c *converter) convertEntries(n *Node, content []*yaml.Node, depth int) {
	n.Keys = []string{}
	index := map[string]int{}
	set := func(key string, value *Node, replaces bool) {
		if i, exists := index[key]; !exists {
			index[key], n.Keys, n.Items = len(n.Keys), append(n.Keys, key), append(n.Items, value)
		} else if replaces {
			n.Items[i] = value
		}
	}
	for pair := range slices.Chunk(content, 2) {
		c.hasTemplateKey = c.hasTemplateKey || pair[0].Kind == yaml.MappingNode
		value := c.convert(pair[1], depth+1)
		if pair[0].Value != "<<" {
			set(pair[0].Value, value, true)
			continue
		}
		for _, merged := range value.maps() {
			for i, key := range merged.Keys {
				set(key, merged.Items[i], false)
			}
		}
	}
}

// maps returns n if it is a map, or else the maps that it lists.
func (n *Node) maps() []*Node {
	if n != nil && n.Keys != nil {
		return []*Node{n}
	}
	return slices.DeleteFunc(slices.Clone(n.List()), func(item *Node) bool { return item == nil })
}
