package inventory

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// A jinjaScope evaluates the simple expressions of Ansible: literals, variables, lists and groups
// of hosts, with filters that convert, count or supply a default. The value of anything else is
// nil.
type jinjaScope struct {
	*reader
	file  string
	item  *yamltree.Node // the current item of a loop, or nil
	steps int            // what remains, because variables may refer to each other
}

// evaluateJinja returns the value of a text such as {{ replicas | default(3) }} in a file, or nil.
func (r *reader) evaluateJinja(text, file string, item *yamltree.Node) *yamltree.Node {
	const maxSteps = 50
	return (&jinjaScope{reader: r, file: file, item: item, steps: maxSteps}).evaluateText(text)
}

func (s *jinjaScope) evaluateText(text string) *yamltree.Node {
	if !strings.HasPrefix(text, "{{") || !strings.HasSuffix(text, "}}") || strings.Count(text, "{{") > 1 {
		return nil
	}
	return s.evaluate(strings.Trim(text, "{}- "))
}

func (s *jinjaScope) evaluate(expression string) *yamltree.Node {
	s.steps--
	if s.steps < 0 {
		return nil
	}
	parts := splitOutsideBrackets(expression, '|')
	value := s.evaluateOperand(parts[0])
	for i, filter := range parts[1:] {
		name, arguments, _ := strings.Cut(strings.TrimSuffix(filter, ")"), "(")
		if name != "default" && name != "d" {
			value = applyFilter(name, value)
		} else if value == nil && i == 0 && s.isUndefined(parts[0]) {
			value = s.evaluate(splitOutsideBrackets(arguments, ',')[0])
		}
	}
	return value
}

var jinjaLiteralRegex = regex.Lazy(`^(?:\d+|(?i:true|false)|'[^']*'|"[^"]*")$`)

func (s *jinjaScope) evaluateOperand(text string) *yamltree.Node {
	switch {
	case jinjaLiteralRegex().MatchString(text):
		return configfile.Location{}.Scalar(strings.Trim(text, `'"`))
	case strings.HasPrefix(text, "(") && strings.HasSuffix(text, ")"):
		return s.evaluate(text[1 : len(text)-1])
	case strings.HasPrefix(text, "[") && strings.HasSuffix(text, "]"):
		list := &yamltree.Node{Kind: yamltree.List}
		for _, item := range splitOutsideBrackets(text[1:len(text)-1], ',') {
			list.Items = append(list.Items, s.evaluate(item))
		}
		return list
	}
	name := dottedReference(text)
	if group, isGroup := strings.CutPrefix(name, "groups."); isGroup {
		return s.hostsOf(group)
	}
	value := s.findVariable(name, s.file, s.item)
	if strings.Contains(value.TrimmedText(), "{{") {
		return cmp.Or(s.evaluateText(value.TrimmedText()), value)
	}
	return value
}

var subscriptRegex = regex.Lazy(`\[['"]([\w-]+)['"]\]`)

// dottedReference converts a reference such as item['name'] to item.name. It returns "" for other expressions.
func dottedReference(text string) string {
	name := subscriptRegex().ReplaceAllString(strings.TrimPrefix(text, "."), ".$1")
	if strings.ContainsAny(name, " {}()[]'\":#,+*/") {
		return ""
	}
	return name
}

// isUndefined reports whether the current item lacks a key, or no file seems to assign a variable.
func (s *jinjaScope) isUndefined(reference string) bool {
	keys := strings.Split(dottedReference(reference), ".")
	if keys[0] == "item" || keys[0] == "" {
		return s.item != nil && keys[0] != ""
	}
	name := keys[len(keys)-1]
	if _, isCached := s.isAssigned[name]; !isCached {
		s.isAssigned[name] = slices.ContainsFunc(s.files, func(f File) bool {
			return clue.ContainsAny(f.Text, name+":", name+`":`, " "+name+"=", "\n"+name+"=")
		})
	}
	return !s.isAssigned[name]
}

// hostsOf returns the hosts of a group as a list, or nil unless all inventories agree on them.
func (s *jinjaScope) hostsOf(name string) *yamltree.Node {
	all := s.hostGroups[name]
	if len(all) == 0 || slices.ContainsFunc(all, func(g hostGroup) bool {
		return g.count().Value == "" || len(g.hosts) != len(all[0].hosts)
	}) {
		return nil
	}
	list := &yamltree.Node{Kind: yamltree.List}
	for _, host := range all[0].hosts {
		list.Items = append(list.Items, all[0].at.Scalar(host))
	}
	return list
}

// applyFilter returns the result of a filter without arguments. A computed value has no location.
func applyFilter(name string, value *yamltree.Node) *yamltree.Node {
	switch items := value.ItemsOrNil(); {
	case value == nil ||
		slices.Contains([]string{"int", "lower", "string", "bool", "quote", "trim", "mandatory", "list"}, name):
		return value
	case name == "dict2items" && value.IsMap():
		list := &yamltree.Node{Kind: yamltree.List}
		for _, e := range value.Entries {
			pair := []yamltree.Entry{
				{Key: "key", Value: e.Value.Location().Scalar(e.Key)}, {Key: "value", Value: e.Value},
			}
			list.Items = append(list.Items, &yamltree.Node{Kind: yamltree.Map, Entries: pair})
		}
		return list
	case (name == "length" || name == "count") && len(items) > 0:
		return configfile.Location{}.Scalar(strconv.Itoa(len(items)))
	case name == "min" || name == "max":
		return extremeOf(items, name == "max")
	}
	return nil
}

// extremeOf returns the smallest or largest of some numbers, or nil if one is unknown.
func extremeOf(items []*yamltree.Node, isLargest bool) (found *yamltree.Node) {
	best := 0
	for _, item := range items {
		n, isKnown := Count(configfile.ValueAt(item))
		if !isKnown {
			return nil
		}
		if found == nil || (n != best && isLargest == (n > best)) {
			found = item
			best = n
		}
	}
	return found
}

// splitOutsideBrackets returns the trimmed parts of an expression between the separators at its top level.
func splitOutsideBrackets(text string, separator rune) (parts []string) {
	depth := 0
	start := 0
	for i, c := range text {
		switch {
		case c == '(' || c == '[':
			depth++
		case c == ')' || c == ']':
			depth--
		case c == separator && depth == 0:
			parts = append(parts, strings.TrimSpace(text[start:i]))
			start = i + 1
		}
	}
	return append(parts, strings.TrimSpace(text[start:]))
}
