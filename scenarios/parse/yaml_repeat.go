package parse

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// A list entry with count: 30 and the name events-* expands to events-1 through events-30. It is
// decoded once and copied, so later stages see thirty entries.

// repeatInfo identifies one instance of a list entry that has a count.
type repeatInfo struct {
	count   yamlValue[int]
	number  int // 1-based; 0 if the entry has no count
	total   int
	pattern string // the name as written, including the *
}

// numberWildcard is the placeholder for the instance number in a name pattern.
const numberWildcard = "*"

// maxRepeatCount limits the sum of the counts in a list, because a short file could otherwise
// expand to a huge scenario.
const maxRepeatCount = 10_000

// countField returns the count key, which expands one list entry into several.
func countField(a *repeatInfo, nouns string) mapField {
	return mapField{
		"count", "how many " + nouns + " this stands for, which are alike: with 30, the name events-* gives events-1 to events-30", false,
		intDecoder(&a.count, 1, maxRepeatCount),
	}
}

// A repeatableList describes a list of at most maxLen entries, each of which may have a count.
type repeatableList[T any] struct {
	maxLen        int
	element       func(*yamlValue[T]) decoder
	repeatAndName func(*T) (*repeatInfo, *yamlValue[string]) // returns pointers to an entry's repeatInfo and name
}

func (s repeatableList[T]) decoder(dst *yamlValue[[]yamlValue[T]]) decoder {
	f := listDecoder(dst, s.maxLen, s.element)
	read := f.decode
	f.decode = func(r *parser, label string, n *node) {
		for _, item := range n.items {
			if item.get("count") != nil {
				item.markRepeated()
			}
		}
		read(r, label, n)
		if !dst.valid {
			return
		}
		var all []yamlValue[T]
		total := 0
		for i := range dst.val {
			c, name := s.repeatAndName(&dst.val[i].val)
			checkCountPattern(r, c, name)
			if !c.count.valid {
				all = append(all, dst.val[i])
				continue
			}
			if total += c.count.val; total > maxRepeatCount {
				r.errorf(c.count.node.pos, "count: the counts in %s make %s together; at most %s are possible", label, quantity.FormatInt(int64(total)), quantity.FormatInt(maxRepeatCount))
				break
			}
			for k := range c.count.val {
				all = append(all, s.instance(r, fmt.Sprintf("%s[%d]", label, i), &dst.val[i], n.items[i], k+1))
			}
		}
		dst.val = all
	}
	return f
}

// instance returns the k-th instance (1-based) of an entry with a count.
func (s repeatableList[T]) instance(r *parser, label string, template *yamlValue[T], templateNode *node, k int) yamlValue[T] {
	result := *template
	shared, pattern := s.repeatAndName(&template.val)
	overridden := templateNode.findOverriddenInstance(k)
	if overridden != nil {
		result = yamlValue[T]{}
		s.element(&result).decode(r, label, overridden)
	}
	a, name := s.repeatAndName(&result.val)
	if overridden != nil && a.count.valid && a.count.val != shared.count.val {
		r.errorf(a.count.node.pos, "count belongs to all entries that are alike; set it by the name that has a * in it")
	}
	a.number, a.total, a.pattern = k, shared.count.val, pattern.val
	name.val = instanceName(name.val, k)
	return result
}

// instanceName returns a name pattern with its * replaced by k.
func instanceName(name string, k int) string {
	return strings.Replace(name, numberWildcard, strconv.Itoa(k), 1)
}

// checkCountPattern reports a count whose name has no *, and a name with a * but no count.
func checkCountPattern(r *parser, c *repeatInfo, name *yamlValue[string]) {
	if !name.valid {
		return
	}
	switch hasWildcard := strings.Contains(name.val, numberWildcard); {
	case c.count.valid && !hasWildcard:
		r.errorf(name.node.pos, "%s has no * for the numbers of a count; write %s-*, which gives %s-1 to %s-%d", name.val, name.val, name.val, name.val, c.count.val)
	case !c.count.isSet() && hasWildcard:
		r.errorf(name.node.pos, "%s has a *, which stands for the numbers of a count; add count: 30, say, or remove it", name.val)
	default:
		return
	}
	name.valid = false // suppress follow-up errors in references to this name
}

// namePatternDecoder decodes a name that may contain one * for the instance number.
func namePatternDecoder(dst *yamlValue[string]) decoder {
	return scalarDecoder(dst, func(text string) (string, error) {
		const longest = "100000" // a number at least as long as any instance number
		_, err := quantity.DecodeName(strings.Replace(text, numberWildcard, longest, 1))
		if strings.Count(text, numberWildcard) > 1 {
			return "", fmt.Errorf("has more than one *, which stands for a number; keep one")
		}
		return text, err
	}, func() *jsonSchema {
		return &jsonSchema{Types: []string{"string", "number", "boolean"}, Pattern: `^[A-Za-z0-9._*-]{1,249}$`}
	})
}

// An overriddenInstance is one instance of an entry with a count that an override has changed.
type overriddenInstance struct {
	number int
	entry  *node
}

// findOverriddenInstance returns the tree of the given instance if an override has changed it, or
// nil.
func (n *node) findOverriddenInstance(number int) *node {
	for _, overridden := range n.overriddenInstances {
		if overridden.number == number {
			return overridden.entry
		}
	}
	return nil
}

// detachInstance returns a separate tree for the given instance, cloning n on first use.
func (n *node) detachInstance(number int) *node {
	if overridden := n.findOverriddenInstance(number); overridden != nil {
		return overridden
	}
	overridden := n.clone()
	n.overriddenInstances = append(n.overriddenInstances, overriddenInstance{number, overridden})
	return overridden
}

func (n *node) clone() *node {
	out := *n
	out.overriddenInstances = nil
	out.items = make([]*node, len(n.items))
	for i, item := range n.items {
		out.items[i] = item.clone()
	}
	out.entries = make([]mapEntry, len(n.entries))
	for i, e := range n.entries {
		out.entries[i] = mapEntry{key: e.key, pos: e.pos, value: e.value.clone()}
	}
	return &out
}

// markRepeated marks all positions in an entry with a count, so that a problem common to all its
// instances is reported once.
func (n *node) markRepeated() {
	n.pos.repeated = true
	for _, item := range n.items {
		item.markRepeated()
	}
	for i := range n.entries {
		n.entries[i].pos.repeated = true
		n.entries[i].value.markRepeated()
	}
	for _, overridden := range n.overriddenInstances {
		overridden.entry.markRepeated()
	}
}

// matchInstancePath matches the start of an override path against a name pattern, and returns the
// instance number and the length of the match. For events-7.partitions and events-* it returns 7
// and 8. It returns zeros if there is no match.
func matchInstancePath(path, name string) (number, length int) {
	before, after, hasWildcard := strings.Cut(name, numberWildcard)
	rest, hasPrefix := strings.CutPrefix(path, before)
	if !hasWildcard || !hasPrefix {
		return 0, 0
	}
	digits := len(rest) - len(strings.TrimLeft(rest, "0123456789"))
	number, err := strconv.Atoi(rest[:digits])
	if err != nil || number < 1 || rest[0] == '0' {
		return 0, 0
	}
	tail, hasSuffix := strings.CutPrefix(rest[digits:], after)
	if !hasSuffix || tail != "" && tail[0] != '.' {
		return 0, 0
	}
	return number, len(path) - len(tail)
}
