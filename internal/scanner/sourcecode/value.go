package sourcecode

import (
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/scanner/sourcecode/syntax"
	"github.com/kafkasim/kafkasim/scenarios/formats/clue"
)

// Limits on the size of a value. What exceeds them is unknown.
const (
	maxTexts     = 32
	maxTextBytes = 512
	maxBindings  = 256
)

// A value is what an expression may evaluate to. A list has the texts and bindings of all its items.
type value struct {
	texts    []text
	bindings []binding // the entries of a map or the members of an object, in the order in which they are set

	isUnknown    bool // it may also be something that the texts do not include
	isNull       bool
	isList       bool
	isOneOf      bool // the texts come from alternatives, such as the lists that several callers pass
	isRandom     bool // it certainly differs in each process
	isBuilder    bool // a method that is not recognized returns the same settings
	usesSettings bool // a framework fills it from the application's settings files
}

// A text is a string, number or enum member. It may contain placeholders such as ${NAME:default}.
type text struct {
	value string
	node  *syntax.Node // where it is written
}

// A binding gives a key its value. One without a key stands for entries that cannot be followed.
type binding struct {
	key string // normalized
	expression
	isConditional bool
	isEscape      bool         // a function that cannot be followed gets the object; such a binding has no key
	isRemoval     bool         // a statement removes the key; only the changes of a variable have such bindings
	branch        *syntax.Node // the arm in which a conditional binding is certainly set, if that is known
}

// An expression is a node in the calls that lead to it.
type expression struct {
	node  *syntax.Node
	frame *frame
}

// A frame is a call that the evaluator has followed into its function.
type frame struct {
	function, call *syntax.Node
	outer          *frame
}

func unknown() value { return value{isUnknown: true, bindings: []binding{{}}} }

func literal(s string, n *syntax.Node) value {
	if len(s) > maxTextBytes {
		return unknown()
	}
	return value{texts: []text{{s, n}}}
}

// placeholder returns a value that the environment or a settings file supplies.
func placeholder(name string, n *syntax.Node) value {
	v := literal("${"+strings.ReplaceAll(name, ":", ".")+"}", n)
	v.bindings = []binding{{}}
	return v
}

func bound(key string, n *syntax.Node, f *frame) value {
	return value{bindings: []binding{{key: normalize(key), expression: expression{n, f}}}}
}

// normalize makes the spellings of a key equal, such as group.id, GroupId and GROUP_ID_CONFIG.
func normalize(key string) string {
	return clue.FoldName(strings.TrimSuffix(key, "_CONFIG"), "._-")
}

func (v value) isEmpty() bool { return len(v.texts)+len(v.bindings) == 0 && !v.isUnknown }

func (v value) hasKeys() bool {
	return slices.ContainsFunc(v.bindings, func(b binding) bool { return b.key != "" })
}

// only returns the text of a value that certainly has one, and otherwise "".
func (v value) only() string {
	if len(v.texts) != 1 || v.isUnknown {
		return ""
	}
	return v.texts[0].value
}

// merge returns v followed by other.
func (v value) merge(other value) value {
	v.texts, v.bindings = slices.Clip(v.texts), slices.Clip(v.bindings)
	for _, t := range other.texts {
		if !slices.ContainsFunc(v.texts, func(known text) bool { return known.value == t.value }) {
			v.texts = append(v.texts, t)
		}
	}
	for _, b := range other.bindings {
		if n := len(v.bindings); n == 0 || v.bindings[n-1] != b {
			v.bindings = append(v.bindings, b)
		}
	}
	if len(v.texts) > maxTexts || len(v.bindings) > maxBindings {
		return unknown()
	}
	v.isUnknown = v.isUnknown || other.isUnknown
	v.isNull = v.isNull || other.isNull
	v.isList = v.isList || other.isList
	v.isOneOf = v.isOneOf || other.isOneOf
	v.isRandom = v.isRandom || other.isRandom
	v.isBuilder = v.isBuilder || other.isBuilder
	v.usesSettings = v.usesSettings || other.usesSettings
	return v
}

func (v value) conditional() value {
	v.bindings = slices.Clone(v.bindings)
	for i := range v.bindings {
		v.bindings[i].isConditional = true
		v.bindings[i].branch = nil
	}
	return v
}

// closed returns v without the entries that cannot be followed.
func (v value) closed() value {
	v.bindings = slices.DeleteFunc(slices.Clone(v.bindings), func(b binding) bool { return b.key == "" })
	return v
}

func (v value) isOpen() bool {
	return slices.ContainsFunc(v.bindings, func(b binding) bool { return b.key == "" })
}

// or returns a value that is either v or other. A variable without a default and a literal are the usual
// way to write a default, so they become one placeholder.
func (v value) or(other value) value {
	if v.isEmpty() || other.isEmpty() {
		return v.merge(other)
	}
	both := v.conditional()
	all := other.bindings
	other.bindings = slices.Clone(other.bindings)
	for i, b := range v.bindings {
		// A key that both have is set in any case.
		both.bindings[i].isConditional = b.isConditional ||
			!slices.ContainsFunc(all, func(o binding) bool { return o.key == b.key && !o.isConditional })
		k := slices.IndexFunc(other.bindings, func(o binding) bool {
			return o.key == b.key && o.expression == b.expression
		})
		if k >= 0 {
			other.bindings = slices.Delete(other.bindings, k, k+1)
		}
	}
	both = both.merge(other.conditional())
	both.isRandom = v.isRandom && other.isRandom
	if len(both.texts) == 2 {
		for i, t := range both.texts {
			if fallback := both.texts[1-i]; lacksDefault(t.value) && !lacksDefault(fallback.value) {
				both.texts = []text{withDefault(t, fallback)}
				break
			}
		}
	}
	both.isOneOf = both.isOneOf || len(both.texts) > max(1, min(len(v.texts), len(other.texts)))
	return both
}

// orElse returns v with a fallback for the case that it is not set.
func (v value) orElse(fallback value) value {
	if len(v.texts) == 0 || v.isUnknown || v.isNull {
		v.isNull = false
		return v.or(fallback)
	}
	v.texts = slices.Clone(v.texts)
	for i, t := range v.texts {
		if lacksDefault(t.value) && fallback.only() != "" {
			v.texts[i] = withDefault(t, fallback.texts[0])
		}
	}
	return v.merge(value{bindings: fallback.conditional().bindings})
}

// overridable returns v as the default of a setting, unless it already refers to one.
func (v value) overridable(name string, n *syntax.Node) value {
	switch {
	case v.hasKeys():
		return v
	case len(v.texts) == 0 && !v.isRandom:
		return placeholder(name, n)
	case v.only() != strings.ToUpper(v.only()) && normalize(v.only()) == normalize("${"+n.Name()+"}"):
		return placeholder(name, n) // A struct tag has only the last part of the path.
	case v.only() != "" && !strings.Contains(v.only(), "${"):
		return placeholder(name, n).orElse(value{texts: v.texts})
	}
	return v
}

func lacksDefault(s string) bool {
	return strings.LastIndex(s, "${") == 0 && strings.Index(s, "}") == len(s)-1 && !strings.Contains(s, ":")
}

func withDefault(variable, fallback text) text {
	return text{strings.TrimSuffix(variable.value, "}") + ":" + fallback.value + "}", fallback.node}
}
