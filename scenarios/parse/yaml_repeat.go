package parse

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// An entry with count: 30 and the name events-* stands for events-1 to events-30. It is read
// once and copied; what follows sees thirty entries.

// An alike says which of several entries one is that were written as one.
type alike struct {
	count  value[int]
	number int // from 1; 0: it was written alone
	of     int
	series string // their name as written, with a *
}

// star stands in a name for an entry's number.
const star = "*"

// maxCopies bounds what counts make of a list: a few words may ask for much.
const maxCopies = 10_000

// countField is the key of all that may be written once for several.
func countField(a *alike, what string) field {
	return field{
		"count", "how many " + what + " this stands for, which are alike: with 30, the name events-* gives events-1 to events-30", false,
		wholeForm(&a.count, 1, maxCopies),
	}
}

// A series is a list of at most most entries that may each stand for several.
type series[T any] struct {
	most    int
	element func(*value[T]) form
	parts   func(*T) (*alike, *value[string]) // what an entry has of its number, and its name
}

func (s series[T]) form(dst *value[[]value[T]]) form {
	f := listForm(dst, s.most, s.element)
	read := f.read
	f.read = func(r *reader, what string, n *node) {
		for _, item := range n.items {
			if item.get("count") != nil {
				item.markAlike()
			}
		}
		read(r, what, n)
		if !dst.known {
			return
		}
		var all []value[T]
		copies := 0
		for i := range dst.is {
			c, name := s.parts(&dst.is[i].is)
			checkCounted(r, c, name)
			if !c.count.known {
				all = append(all, dst.is[i])
				continue
			}
			if copies += c.count.is; copies > maxCopies {
				r.problem(c.count.node.at, "count: the counts in %s make %s together; at most %s are possible", what, quantity.FormatInt(int64(copies)), quantity.FormatInt(maxCopies))
				break
			}
			for k := range c.count.is {
				all = append(all, s.copy(r, fmt.Sprintf("%s[%d]", what, i), &dst.is[i], n.items[i], k+1))
			}
		}
		dst.is = all
	}
	return f
}

// copy is the k-th of the entries that one stands for.
func (s series[T]) copy(r *reader, what string, of *value[T], written *node, k int) value[T] {
	one := *of
	all, series := s.parts(&of.is)
	own := written.ownCopy(k)
	if own != nil {
		one = value[T]{}
		s.element(&one).read(r, what, own)
	}
	a, name := s.parts(&one.is)
	if own != nil && a.count.known && a.count.is != all.count.is {
		r.problem(a.count.node.at, "count belongs to all entries that are alike; set it by the name that has a * in it")
	}
	a.number, a.of, a.series = k, all.count.is, series.is
	name.is = numbered(name.is, k)
	return one
}

// numbered is the name of the k-th entry.
func numbered(name string, k int) string { return strings.Replace(name, star, strconv.Itoa(k), 1) }

// checkCounted finds a count without a * in the name, and a * without a count.
func checkCounted(r *reader, c *alike, name *value[string]) {
	if !name.known {
		return
	}
	switch starred := strings.Contains(name.is, star); {
	case c.count.known && !starred:
		r.problem(name.node.at, "%s has no * for the numbers of a count; write %s-*, which gives %s-1 to %s-%d", name.is, name.is, name.is, name.is, c.count.is)
	case !c.count.given() && starred:
		r.problem(name.node.at, "%s has a *, which stands for the numbers of a count; add count: 30, say, or remove it", name.is)
	default:
		return
	}
	name.known = false // what refers to it is right as soon as this is
}

// seriesForm is a name that may have one * for the numbers of a count.
func seriesForm(dst *value[string]) form {
	return scalar(dst, func(text string) (string, error) {
		const longest = "100000" // a number that takes its place
		_, err := quantity.DecodeName(strings.Replace(text, star, longest, 1))
		if strings.Count(text, star) > 1 {
			return "", fmt.Errorf("has more than one *, which stands for a number; keep one")
		}
		return text, err
	}, func() *schema {
		return &schema{Types: []string{"string", "number", "boolean"}, Pattern: `^[A-Za-z0-9._*-]{1,249}$`}
	})
}

// An ownCopy is one of several entries that an override has changed.
type ownCopy struct {
	number int
	entry  *node
}

// ownCopy is the entry of this number if it differs from the others, else nil.
func (n *node) ownCopy(number int) *node {
	for _, own := range n.own {
		if own.number == number {
			return own.entry
		}
	}
	return nil
}

// split gives the entry of this number a tree of its own.
func (n *node) split(number int) *node {
	if own := n.ownCopy(number); own != nil {
		return own
	}
	own := n.clone()
	n.own = append(n.own, ownCopy{number, own})
	return own
}

func (n *node) clone() *node {
	out := *n
	out.own = nil
	out.items = make([]*node, len(n.items))
	for i, item := range n.items {
		out.items[i] = item.clone()
	}
	out.entries = make([]entry, len(n.entries))
	for i, e := range n.entries {
		out.entries[i] = entry{key: e.key, at: e.at, value: e.value.clone()}
	}
	return &out
}

// markAlike marks the places below an entry that stands for several, so that what is wrong
// with all of them is said once.
func (n *node) markAlike() {
	n.at.alike = true
	for _, item := range n.items {
		item.markAlike()
	}
	for i := range n.entries {
		n.entries[i].at.alike = true
		n.entries[i].value.markAlike()
	}
	for _, own := range n.own {
		own.entry.markAlike()
	}
}

// numberIn is the number of the entry that a path begins with, and how much of the path
// names it, where name has a * for the number: 7 and 8 for events-7.partitions and
// events-*. It is 0 where the path names none of them.
func numberIn(path, name string) (number, length int) {
	before, after, starred := strings.Cut(name, star)
	rest, begins := strings.CutPrefix(path, before)
	if !starred || !begins {
		return 0, 0
	}
	digits := len(rest) - len(strings.TrimLeft(rest, "0123456789"))
	number, err := strconv.Atoi(rest[:digits])
	if err != nil || number < 1 || rest[0] == '0' {
		return 0, 0
	}
	tail, ends := strings.CutPrefix(rest[digits:], after)
	if !ends || tail != "" && tail[0] != '.' {
		return 0, 0
	}
	return number, len(path) - len(tail)
}
