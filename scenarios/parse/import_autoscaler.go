package parse

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// An autoscaler may be what a cluster has already: from: names the file. What that says is
// turned into the language's own keys, which are read and checked as if they stood in the
// scenario. Keys beside from: come before those of the file.

// A manifest is such a file while it is translated.
type manifest struct {
	own     *node // the autoscaler in the scenario
	entries []entry
	notes   []note // what it says and the model does not know
	topic   string // whose lag alone counts; "" where it names none
	metrics []followed
	left    []note             // those that are not followed
	reads   bool               // KEDA reads the lag itself, and the others stand beside it
	renamed *node              // the name of the metric of which the scenario says what it is
	pods    func(target *node) // finds what the pods request that the autoscaler names
}

// A note is a sentence about something in a file.
type note struct {
	at   place
	text string
}

// set adds a key of the language.
func (m *manifest) set(key string, n *node) {
	m.entries = append(m.entries, entry{key, n.at, n})
}

// say adds one with a value of our own.
func (m *manifest) say(key, text string, at place) {
	m.set(key, &node{kind: scalarNode, at: at, text: text})
}

// notModelled ends a note about a key.
const notModelled = " is not modelled, and left out"

// A part translates the value of a key; nil stands for one that changes no decision.
type part func(*node)

// each hands the entries of a map to their parts, and notes those that nobody knows.
func (m *manifest) each(n *node, path string, parts map[string]part) {
	for _, e := range n.entries {
		handle, known := parts[e.key]
		switch {
		case !known:
			text := path + e.key + notModelled
			if near := diag.Suggest(e.key, slices.Sorted(maps.Keys(parts))); near != "" {
				text += "; did you mean " + near + "?"
			}
			m.notes = append(m.notes, note{e.at, text})
		case handle != nil && e.value.kind != emptyNode:
			e.value.used = true
			handle(e.value)
		}
	}
}

// as copies a value under a key.
func (m *manifest) as(key string) part {
	return func(n *node) {
		n.useAll()
		m.set(key, n)
	}
}

// withFile is an autoscaler with what the file says that it names.
func (r *reader) withFile(f *fileAutoscaler, n, from *node) *node {
	textForm(&f.from).read(r, "from", from)
	nothing := &node{kind: mapNode, at: n.at, entries: []entry{{"from", from.at, from}}}
	if !f.from.known || r.read == nil {
		return nothing
	}
	source, err := r.read(f.from.is)
	if err != nil {
		r.problem(from.at, "from: %v", err)
		return nothing
	}
	m := &manifest{own: n}
	m.pods = func(target *node) { r.requested(m, f.from.is, from.at, source, target) }
	before := len(r.problems)
	if found := r.findManifest(f.from.is, from.at, source); found != nil {
		r.translate(m, found)
		r.settle(m)
	}
	if len(r.problems) > before {
		return nothing
	}
	for _, e := range m.entries {
		e.value.bare()
	}
	f.notes, f.topic = m.notes, m.topic
	return m.merged()
}

// bare makes numbers of those in quotes, which templates often have, and of 24.0.
func (n *node) bare() {
	if n.quoted && quantity.IsNumber(n.text) {
		n.quoted = false
	}
	if !n.quoted {
		n.text = strings.TrimSuffix(n.text, ".0")
	}
	for _, e := range n.entries {
		e.value.bare()
	}
	for _, item := range n.items {
		item.bare()
	}
}

// merged is the autoscaler with the keys of both, those of the scenario first.
func (m *manifest) merged() *node {
	both := *m.own
	both.entries = slices.Clone(m.own.entries)
	kind := (&node{entries: m.entries}).get("kind")
	of, _ := autoscale.Find(kind.text)
	for _, e := range m.entries {
		name, _ := nameOf(e.key, of.Keys)
		if !slices.ContainsFunc(m.own.entries, func(own entry) bool { n, _ := nameOf(own.key, of.Keys); return n == name }) {
			both.entries = append(both.entries, e)
		}
	}
	return &both
}

// findManifest finds the one thing in a file that says how to scale.
func (r *reader) findManifest(name string, at place, source []byte) *node {
	roots, others, ok := r.manifestFile(name, at, source, func(document string, kinds []string) bool {
		return strings.Contains(document, "TargetValue") || slices.Contains(kinds, "ScaledObject") || slices.Contains(kinds, "HorizontalPodAutoscaler")
	})
	if !ok {
		return nil
	}
	if text := timeseries.Decode(source); isTerraform(text) {
		root := terraform(text)
		root.moveInto(name, 0, at)
		r.kept(name).keep(0, root)
		roots = []*node{root}
	} else if len(roots) == 0 && strings.Contains(text, "StepAdjustments") {
		others = append(others, "a step scaling policy, for which kind: threshold has the keys")
	}
	var found []*node
	for _, root := range roots {
		found = root.manifests(found)
	}
	found = r.policies(found, roots)
	switch {
	case len(found) == 1:
		return found[0]
	case len(found) > 1:
		r.problem(found[1].at, "from: the file has %d autoscalers, and a group has one; save the one of this group in a file of its own", len(found))
	case len(others) > 0:
		r.problem(at, "from: %s has no ScaledObject, no HorizontalPodAutoscaler and no target tracking policy, but %s", name, strings.Join(others, ", "))
	default:
		r.problem(at, "from: %s has no ScaledObject of KEDA, no HorizontalPodAutoscaler and no target tracking policy of AWS", name)
	}
	return nil
}

// manifestFile reads the documents of a file that are wanted; others names the kinds of the
// rest, which may hold what the reader refuses. What keeps it from reading is reported.
func (r *reader) manifestFile(name string, at place, source []byte, wanted func(document string, kinds []string) bool) (roots []*node, others []string, ok bool) {
	find := regexp.MustCompile(`(?m)\bkind["']?\s*:\s*["']?(\w+)`)
	for i, document := range documents(timeseries.Decode(source)) {
		var kinds []string
		for _, kind := range find.FindAllStringSubmatch(document.text, -1) {
			kinds = append(kinds, kind[1])
		}
		if !wanted(document.text, kinds) {
			if len(kinds) > 0 {
				others = append(others, "a "+kinds[0])
			}
			continue
		}
		if before, _, template := strings.Cut(document.text, "{{"); template {
			line := document.above + strings.Count(before, "\n") + 1
			kinds = append(kinds, "scaledobject")
			r.problem(at, "from: %s:%d: this is a template; save what `helm template` makes of it, or what `kubectl get %s NAME -o yaml` prints", name, line, strings.ToLower(kinds[0]))
			return nil, nil, false
		}
		inner := &reader{file: name}
		root := loadYAML(inner, []byte(withoutTags(document.text)), place{})
		for _, p := range inner.sorted() {
			p.Line += document.above
			r.problem(at, "%s", p.Error())
		}
		if root == nil || len(inner.problems) > 0 {
			return nil, nil, false
		}
		root.moveInto(name, document.above, at)
		r.kept(name).keep(i, root)
		roots = append(roots, root)
	}
	return roots, others, true
}

// moveInto gives all nodes of another file, which has lines above them, the place where the
// scenario names it.
func (n *node) moveInto(file string, above int, at place) {
	move := func(p *place) {
		within := fmt.Sprintf("%s:%d:%d", file, above+p.line, p.column)
		*p = at
		p.within = within
	}
	move(&n.at)
	for i := range n.entries {
		move(&n.entries[i].at)
		n.entries[i].value.moveInto(file, above, at)
	}
	for _, item := range n.items {
		item.moveInto(file, above, at)
	}
}

// manifests finds what can be translated.
func (n *node) manifests(found []*node) []*node {
	kind := n.get("kind")
	switch {
	case n.kind == listNode:
		for _, item := range n.items {
			found = item.manifests(found)
		}
	case n.get("items") != nil:
		return n.get("items").manifests(found)
	case n.get("ScalingPolicies") != nil: // what describe-scaling-policies prints
		return n.get("ScalingPolicies").manifests(found)
	case n.get("Resources") != nil: // of CloudFormation
		for _, e := range n.get("Resources").entries {
			if properties := e.value.get("Properties"); properties != nil && properties.awsTarget() != nil {
				found = append(found, properties)
			}
		}
	case kind != nil && (kind.text == "ScaledObject" || kind.text == "HorizontalPodAutoscaler"), n.awsTarget() != nil:
		found = append(found, n)
	}
	return found
}

// translate reads a manifest of any sort.
func (r *reader) translate(m *manifest, n *node) {
	kind := n.get("kind")
	switch {
	case kind == nil:
		r.awsPolicy(m, n)
	case kind.text == "ScaledObject":
		r.scaledObject(m, n)
	default:
		r.podAutoscaler(m, n)
	}
}
