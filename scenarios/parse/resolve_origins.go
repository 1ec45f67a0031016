package parse

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
)

// collectOrigins records which values are guesses, and where the sizes of the setup are written.
func (s *resolver) collectOrigins() {
	s.spec.Guesses = s.imports.Guesses
	for _, g := range FindGuesses(s.spec.Text, s.root) {
		// The first line of a list can have the mark of its first item.
		if g.Entry.Value.Kind != listNode || g.Entry.Line == g.Entry.Value.Line {
			s.spec.Guesses = append(s.spec.Guesses, g.Guess)
		}
	}

	add := func(owner, name string, value int, nodes ...*node) *scenario.KeyValue {
		return s.addKeyValue(owner, name, strconv.Itoa(value), cmp.Or(nodes...))
	}
	for i := range s.spec.Clusters {
		c := &s.spec.Clusters[i]
		f := &s.rawClusterAt(i).val
		add(c.OverridePath(), "brokers", len(c.Brokers), f.brokerCount.node, f.brokerList.node)
		size := add(c.OverridePath(), "controllers", c.Controllers, f.controllerCount.node, f.controllerList.node)
		if c.Controllers == 0 {
			size.Remark = "the controllers run on " + format.Count(c.VoterCount(), "broker")
		}
		add(c.OverridePath(), "racks", len(c.NamedRacks()),
			f.rackCount.node, f.rackNames.node, f.brokerList.node)
	}
	for i := range s.spec.Topics {
		t := &s.spec.Topics[i]
		f := &s.file.topics.val[i].val
		add("topics."+t.Name, "partitions", t.Partitions, f.partitions.node, f.assignment.node)
		add("topics."+t.Name, "replication_factor", t.ReplicationFactor, f.replicationFactor.node, f.assignment.node)
	}
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		size := add("consumers."+g.Name, "members", g.Members, s.file.consumers.val[i].val.memberCount.node)
		if g.Autoscaler != nil {
			size.Remark = "initial size of an autoscaled group"
			s.addWrittenValues("consumers."+g.Name, "autoscaler", s.file.consumers.val[i].val.autoscaler.val.yamlNode)
		}
	}
}

// addKeyValue records a value that is written at n, or a default if n is nil.
func (s *resolver) addKeyValue(owner, name, value string, n *node) *scenario.KeyValue {
	v := scenario.KeyValue{Owner: owner, Name: name, Value: value}
	if n != nil {
		v.Source = scenario.Setting{Line: n.Line, ImportLocation: n.ImportedFrom}
	}
	s.spec.KeyValues = append(s.spec.KeyValues, v)
	return &s.spec.KeyValues[len(s.spec.KeyValues)-1]
}

// addWrittenValues records each value at or below n, which may be nil.
func (s *resolver) addWrittenValues(owner, path string, n *node) {
	if n != nil && n.Kind == scalarNode {
		s.addKeyValue(owner, path, n.Text, n)
	}
	for _, e := range n.EntriesOrNil() {
		if e.Key != "from" { // The values that it imports cite their file.
			s.addWrittenValues(owner, path+"."+e.Key, e.Value)
		}
	}
	for i, item := range n.ItemsOrNil() {
		s.addWrittenValues(owner, path+"."+strconv.Itoa(i), item)
	}
}

// A MarkedGuess is a value whose line has a comment that marks it as a guess.
type MarkedGuess struct {
	scenario.Guess

	Keys  string // Path without the names of list items
	Entry yamltree.Entry
	Owner *yamltree.Node // the outermost list item that contains the value, such as its producer; may be nil
}

// FindGuesses returns the marked values in the tree of a scenario's text.
func FindGuesses(text string, root *yamltree.Node) []MarkedGuess {
	text = scenario.UpgradeComments(text)
	if !strings.Contains(text, scenario.GuessComment) {
		return nil
	}
	return collectGuesses(strings.Split(text, "\n"), MarkedGuess{}, root)
}

// collectGuesses returns the guesses below n. parent has the path of n.
func collectGuesses(lines []string, parent MarkedGuess, n *node) (all []MarkedGuess) {
	for i, item := range n.Items {
		if item.Kind == mapNode {
			child := parent
			child.Path += "." + cmp.Or(scenariotree.EntryName(item), strconv.Itoa(i))
			child.Owner = cmp.Or(parent.Owner, item)
			all = append(all, collectGuesses(lines, child, item)...)
		}
	}
	for _, e := range n.Entries {
		child := parent
		child.Path = strings.TrimPrefix(parent.Path+"."+e.Key, ".")
		child.Keys = strings.TrimPrefix(parent.Keys+"."+e.Key, ".")
		child.Entry = e
		pos := e.Value.Position
		if e.Value.Kind != mapNode && pos.ImportedFrom == "" && pos.Line > 0 && pos.Line <= len(lines) {
			if _, reason, isGuess := strings.Cut(lines[pos.Line-1], scenario.GuessComment); isGuess {
				reason = strings.TrimSpace(reason)
				child.Reason, child.IsShareOfKnownTraffic = strings.CutSuffix(reason, scenario.ShareTag)
				all = append(all, child)
			}
		}
		all = append(all, collectGuesses(lines, child, e.Value)...)
	}
	return all
}
