package configfile

import (
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// Flatten returns the values below n as properties with dotted names. An environment variable keeps
// its own name, and an embedded file contributes its properties without a prefix.
func Flatten(n *yamltree.Node) []Property { return FlattenAs(n, "") }

// FlattenAs is like Flatten for the value of a key, such as env, that determines how it is read.
func FlattenAs(n *yamltree.Node, key string) []Property {
	f := flattener{remaining: newBudget()}
	f.visit("", key, n)
	return f.properties
}

// FlattenDocuments returns the properties of a YAML file for all profiles. A later document
// overrides an earlier one.
func FlattenDocuments(documents []*yamltree.Node) []Property {
	return flattenDocuments(documents, newBudget(), 0)
}

func flattenDocuments(documents []*yamltree.Node, remaining *budget, depth int) []Property {
	lists := make([][]Property, len(documents))
	for i, document := range documents {
		lists[i] = assignProfiles(flattenDocument(document, remaining, depth))
	}
	return Override(lists...)
}

func flattenDocument(n *yamltree.Node, remaining *budget, depth int) []Property {
	f := flattener{remaining: remaining, depth: depth}
	f.visit("", "", n)
	if n.Get("services") != nil { // A Compose file has the shell's syntax for defaults.
		for i := range f.properties {
			f.properties[i].Value = Interpolate(f.properties[i].Value, nil)
		}
	}
	return f.properties
}

type flattener struct {
	remaining  *budget // for embedded files
	depth      int
	properties []Property
}

// visit adds the values below n, which has the given dotted name and is the value of key.
func (f *flattener) visit(name, key string, n *yamltree.Node) {
	switch {
	case n == nil:
	case n.Kind == yamltree.Scalar:
		f.visitScalar(name, key, n)
	case n.Kind == yamltree.List:
		f.visitList(name, key, n)
	case n.Get("value") != nil && isVariableName(n.TextAt("name"), key):
		f.visit(n.TextAt("name"), n.TextAt("name"), n.Get("value"))
	default:
		for _, e := range n.Entries {
			if (IsEnvVarName(e.Key) && strings.Contains(e.Key, "_")) || key == "environment" ||
				strings.Contains(e.Key, "__") {
				f.visit(e.Key, e.Key, e.Value)
			} else {
				f.visit(strings.TrimPrefix(name+"."+e.Key, "."), e.Key, e.Value)
			}
		}
	}
}

// isVariableName reports whether name is that of an environment variable in the list with the given key.
func isVariableName(name, listKey string) bool {
	return IsEnvVarName(name) || (name != "" && (listKey == "env" || listKey == "environment"))
}

func (f *flattener) visitList(name, key string, n *yamltree.Node) {
	var words []string
	for i, item := range n.Items {
		variable, value, isAssignment := strings.Cut(item.TrimmedText(), "=")
		switch {
		case item == nil:
		case isAssignment && isVariableName(variable, key):
			f.properties = append(f.properties, Property{
				Name: variable, Value: unquoteEnvValue(value), Location: item.Location(),
			})
			f.addArguments(item)
		case item.Kind == yamltree.Scalar:
			words = append(words, item.Text)
			f.addArguments(item)
		default:
			f.visit(name+"["+strconv.Itoa(i)+"]", key, item)
		}
	}
	if len(words) > 0 {
		f.properties = append(f.properties, Property{
			Name: name, Value: strings.Join(words, ","), Location: n.Location(),
		})
	}
}

func (f *flattener) visitScalar(name, key string, n *yamltree.Node) {
	p := PropertyOf(n, name)
	p.IsUnreadFile = isEmbeddedFile(key, n)
	if p.IsUnreadFile && f.depth < maxEmbeddingDepth && f.remaining.spend(strings.Count(n.Text, "\n"), len(n.Text)) {
		if embedded, err := readScalarAsFile(n, key, f.remaining, f.depth+1); err == nil {
			f.properties = append(f.properties, embedded...)
			return
		}
	}
	f.properties = append(f.properties, p)
	f.addArguments(n)
}

var propertyArgumentRegex = regex.Lazy(`(?:^|[\s="'])(?:--|-D)((?:spring|kafka|mp|quarkus)\.[\w.\[\]-]+)=([^\s"']+)`)

// addArguments adds the properties that a scalar sets as --NAME=VALUE or -DNAME=VALUE, as in a
// container's args or in JAVA_TOOL_OPTIONS.
func (f *flattener) addArguments(n *yamltree.Node) {
	if !strings.Contains(n.Text, "--") && !strings.Contains(n.Text, "-D") {
		return
	}
	for i, line := range strings.Split(n.Text, "\n") {
		at := n.Location()
		if n.IsBlock {
			at.Line += i + 1
		}
		for _, parts := range propertyArgumentRegex().FindAllStringSubmatch(line, -1) {
			f.properties = append(f.properties, Property{
				Name: parts[1], Value: parts[2], Location: at, IsArgument: true,
			})
		}
	}
}

var (
	configExtensionRegex = regex.Lazy(`(?i)\.(properties|ya?ml|json|conf|toml|cfg|config|env)(\.(template|tpl|tmpl))?$`)
	configSuffixRegex    = regex.Lazy(`(?i)(config|configuration|properties|settings)$`)
)

// isEmbeddedFile reports whether the scalar under key holds a whole configuration file.
func isEmbeddedFile(key string, n *yamltree.Node) bool {
	if key == "SPRING_APPLICATION_JSON" {
		return true
	}
	if !n.IsBlock && !strings.ContainsAny(n.Text, "\n=") {
		return false
	}
	return configExtensionRegex().MatchString(key) ||
		(n.IsBlock && configSuffixRegex().MatchString(key))
}

// ReadEmbedded returns the properties of the file that a scalar holds. name determines the syntax.
func ReadEmbedded(n *yamltree.Node, name string) ([]Property, error) {
	if n == nil {
		return nil, nil
	}
	return readScalarAsFile(n, name, newBudget(), 1)
}

func readScalarAsFile(n *yamltree.Node, name string, remaining *budget, depth int) ([]Property, error) {
	start := n.Location()
	if n.IsBlock {
		start.Line++
	}
	all, err := readEmbedded(name, n.Text, start, remaining, depth)
	for i := range all {
		if !n.IsBlock { // The line breaks of a quoted string are escapes, not lines of the file.
			all[i].Line = n.Line
		}
	}
	return WithProfileOfFile(all, name), err
}

var shellVariableRegex = regex.Lazy(`\$(\w+)|\$\{(\w+)(:?[-?])?([^{}]*)\}`)

// Interpolate replaces $NAME, ${NAME}, ${NAME:-DEFAULT} and ${NAME-DEFAULT} with the variable's
// value, as Compose does. Without a value, a default is rewritten in Spring's syntax,
// ${NAME:DEFAULT}, which is the only syntax for placeholders in a Property.
func Interpolate(text string, variables []Property) string {
	if !strings.Contains(text, "$") {
		return text
	}
	expander := Expander{
		Pattern: shellVariableRegex,
		Budget:  MaxSubstitutedBytes,
		Lookup: func(match []string) (Property, bool) {
			variable, found := Find(variables, match[1]+match[2])
			if found && variable.Value != "" && !diag.ContainsSecretSettingName(variable.Name) {
				return variable, true
			}
			return Property{Name: match[2], Value: "${" + match[2] + ":" + match[4] + "}"},
				strings.HasSuffix(match[3], "-")
		},
	}
	return expander.ExpandText(text)
}

var springPlaceholderRegex = regex.Lazy(`\$\{([^${}:]+)(?::([^{}]*))?\}`)

// ExpandPlaceholders replaces each placeholder such as ${KAFKA_ACKS:all} with the value that lookup
// returns for its name, or else with its default. It stops at a placeholder that has neither, or
// whose value is too long.
func ExpandPlaceholders(text string, lookup func(name string) (string, bool)) (expanded string, usedDefault bool) {
	if !strings.Contains(text, "${") {
		return text, false
	}
	inserted := 0
	for range 10 { // Placeholders can be nested or repeated.
		parts := springPlaceholderRegex().FindStringSubmatch(text)
		if parts == nil {
			break
		}
		value, found := lookup(parts[1])
		inserted += len(value)
		if inserted > MaxSubstitutedBytes {
			return text, false
		}
		if !found || strings.Contains(value, "${"+parts[1]) {
			if !strings.Contains(parts[0], ":") || strings.HasPrefix(parts[2], "?") {
				return text, false
			}
			value = parts[2]
			usedDefault = true
		}
		text = strings.Replace(text, parts[0], strings.Trim(value, "`"), 1)
	}
	return text, usedDefault
}

// WithDefaults returns text with each placeholder replaced by its default.
func WithDefaults(text string) string {
	expanded, _ := ExpandPlaceholders(text, func(string) (string, bool) { return "", false })
	return expanded
}
