package parse

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A list entry with count: 30 and the name events-* expands to events-1 through events-30. It is
// decoded once and copied, so later stages see thirty entries.

// repeatInfo identifies one of the copies that a list entry with a count: key expands to.
type repeatInfo struct {
	count       yamlValue[int]
	copyNumber  int // 1-based number of this copy of the list entry; 0 if the entry has no count: key
	copyCount   int
	namePattern string // name of the list entry as written, such as events-*
}

// maxRepeatCount limits the sum of the count: values in a list, because a short file could
// otherwise expand to a huge scenario.
const maxRepeatCount = 10_000

// repeatCountField returns the count key, which expands one list entry into several.
func repeatCountField(a *repeatInfo, nouns string) mapField {
	return mapField{
		"count",
		"repeats this entry to create several " + nouns +
			"; with count: 30, the name events-* becomes events-1 to events-30",
		intDecoder(&a.count, 1, maxRepeatCount),
	}
}

// A repeatableList describes a list of at most maxLen entries. Each entry may have a count: key,
// which expands it to that many copies.
type repeatableList[T any] struct {
	maxLen              int
	elementDecoder      func(*yamlValue[T]) decoder
	repeatInfoAndNameOf func(*T) (*repeatInfo, *yamlValue[string]) // returns pointers to an entry's repeatInfo and name
}

func (s repeatableList[T]) decoder(dst *yamlValue[[]yamlValue[T]]) decoder {
	f := listDecoder(dst, s.maxLen, s.elementDecoder)
	read := f.decode
	f.decode = func(r *parser, label string, n *node) {
		for _, item := range n.Items {
			if item.Use("count") != nil {
				markRepeated(item)
			}
		}
		read(r, label, n)
		if !dst.valid {
			return
		}
		var all []yamlValue[T]
		total := 0
		for i := range dst.val {
			c, name := s.repeatInfoAndNameOf(&dst.val[i].val)
			checkCountPattern(r, c, name)
			if !c.count.valid {
				all = append(all, dst.val[i])
				continue
			}
			total += c.count.val
			if total > maxRepeatCount {
				r.errorf(c.count.node.Position, "count: the counts in %s add up to %s; the maximum is %s",
					label, format.Int(total), format.Int(maxRepeatCount))
				break
			}
			for k := range c.count.val {
				all = append(all, s.expandCopy(r, fmt.Sprintf("%s[%d]", label, i), &dst.val[i], n.Items[i], k+1))
			}
		}
		dst.val = all
	}
	return f
}

// expandCopy returns the k-th copy (1-based) of a list entry that has a count: key.
func (s repeatableList[T]) expandCopy(
	r *parser,
	label string,
	template *yamlValue[T],
	templateNode *node,
	k int,
) yamlValue[T] {
	result := *template
	shared, pattern := s.repeatInfoAndNameOf(&template.val)
	overridden := findOverriddenCopy(templateNode, k)
	if overridden != nil {
		result = yamlValue[T]{}
		s.elementDecoder(&result).decode(r, label, overridden)
	}
	a, name := s.repeatInfoAndNameOf(&result.val)
	if overridden != nil && a.count.valid && a.count.val != shared.count.val {
		r.errorf(a.count.node.Position, "count cannot be set for a single copy; use the name with the * in the path")
	}
	a.copyNumber = k
	a.copyCount = shared.count.val
	a.namePattern = pattern.val
	name.val = scenariotree.NameOfCopy(name.val, k)
	return result
}

// checkCountPattern reports an error if an entry has a count: key but no * in its name, or a * in
// its name but no count: key.
func checkCountPattern(r *parser, c *repeatInfo, name *yamlValue[string]) {
	if !name.valid {
		return
	}
	switch hasWildcard := strings.Contains(name.val, scenariotree.NumberWildcard); {
	case c.count.valid && !hasWildcard:
		r.errorf(name.node.Position,
			"%s needs a * because the entry has a count; write %s-*, which expands to %s-1 to %s-%d",
			name.val, name.val, name.val, name.val, c.count.val)
	case !c.count.isSet() && hasWildcard:
		r.errorf(name.node.Position,
			"%s contains a *, but the entry has no count; add a count such as count: 30, or remove the *", name.val)
	default:
		return
	}
	name.valid = false // Mark the name invalid, so that references to it cause no further errors.
}

// namePatternDecoder decodes a name that may contain one *, which count: replaces with the number
// of each copy.
func namePatternDecoder(dst *yamlValue[string]) decoder {
	return scalarDecoder(dst, func(text string) (string, error) {
		const longest = "100000" // Check the name with a number at least as long as any that can replace the *.
		_, err := quantity.DecodeName(strings.Replace(text, scenariotree.NumberWildcard, longest, 1))
		if strings.Count(text, scenariotree.NumberWildcard) > 1 {
			return "", fmt.Errorf("contains more than one *; keep one, which is replaced by the number of each copy")
		}
		return text, err
	}, func() *jsonSchema {
		return &jsonSchema{Types: scalarTypes, Pattern: `^[A-Za-z0-9._*-]{1,249}$`}
	})
}

// groupNameDecoder decodes the name of a consumer group. Unlike topic names, Kafka does not restrict
// its characters (GroupCoordinatorService.isGroupIdNotEmpty).
func groupNameDecoder(dst *yamlValue[string]) decoder {
	const maxLength = 255
	return scalarDecoder(dst, func(text string) (string, error) {
		if text == "" || len(text) > maxLength ||
			strings.ContainsFunc(text, func(c rune) bool { return !unicode.IsPrint(c) }) {
			return "", fmt.Errorf("is not a valid group name; use 1 to %d printable characters", maxLength)
		}
		return text, nil
	}, func() *jsonSchema {
		return &jsonSchema{Types: scalarTypes, Pattern: `^.{1,255}$`}
	})
}

// findOverriddenCopy returns the YAML tree of the given copy of a repeated list entry, or nil if no
// override has changed that copy.
func findOverriddenCopy(n *node, number int) *node {
	for _, overridden := range scenariotree.AnnotationOf(n).OverriddenCopies {
		if overridden.Number == number {
			return overridden.Entry
		}
	}
	return nil
}

// cloneCopyForOverride returns a separate YAML tree for one copy of the repeated list entry n, so
// that an override can change that copy alone. It clones n on first use.
func cloneCopyForOverride(n *node, number int) *node {
	if overridden := findOverriddenCopy(n, number); overridden != nil {
		return overridden
	}
	overridden := scenariotree.Clone(n)
	scenariotree.SetOverriddenCopies(
		n,
		append(
			scenariotree.AnnotationOf(n).OverriddenCopies,
			scenariotree.OverriddenCopy{Number: number, Entry: overridden},
		),
	)
	return overridden
}

// markRepeated marks all positions within a list entry that has a count: key, so that a problem
// common to all its copies is reported once.
func markRepeated(n *node) {
	n.IsInRepeatedEntry = true
	for _, item := range n.Items {
		markRepeated(item)
	}
	for i := range n.Entries {
		n.Entries[i].IsInRepeatedEntry = true
		markRepeated(n.Entries[i].Value)
	}
	for _, overridden := range scenariotree.AnnotationOf(n).OverriddenCopies {
		markRepeated(overridden.Entry)
	}
}

// matchCopyInOverridePath matches the start of an override path against a name pattern. It returns
// the number that stands for the * and the length of the match. For events-7.partitions and
// events-* it returns 7 and 8. It returns zeros if there is no match.
func matchCopyInOverridePath(path, name string) (number, length int) {
	before, after, hasWildcard := strings.Cut(name, scenariotree.NumberWildcard)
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
	if !hasSuffix || (tail != "" && tail[0] != '.') {
		return 0, 0
	}
	return number, len(path) - len(tail)
}
