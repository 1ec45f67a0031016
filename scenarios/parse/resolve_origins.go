package parse

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// addUnreadSetting records that a file has a value for a durability setting that was not used.
func (r *parser) addUnreadSetting(name, reason string) {
	g := (scenario.Guess{Path: r.importingPath + ".config." + name, Reason: reason})
	if kafkaconfig.IsDurabilitySetting(name) && !slices.Contains(r.unreadSettings, g) {
		r.unreadSettings = append(r.unreadSettings, g)
	}
}

// collectOrigins records which values are guesses, and where the sizes of the setup are written.
func (s *resolver) collectOrigins() {
	lines := strings.Split(s.spec.Text, "\n")
	s.spec.Guesses = s.unreadSettings
	if strings.Contains(s.spec.Text, scenario.GuessComment) {
		s.collectGuesses(lines, "", s.root)
	}
	add := func(owner, name string, value int, nodes ...*node) {
		size := scenario.Size{Owner: owner, Name: name, Value: value}
		if i := slices.IndexFunc(nodes, func(n *node) bool { return n != nil }); i >= 0 {
			size.Source = scenario.Setting{Line: nodes[i].Line, ImportLocation: nodes[i].ImportedFrom}
		}
		s.spec.Sizes = append(s.spec.Sizes, size)
	}
	for i := range s.spec.Clusters {
		c := &s.spec.Clusters[i]
		f := &s.rawClusterAt(i).val
		add(c.OverridePath(), "brokers", len(c.Brokers), f.brokerCount.node, f.brokerList.node)
		add(c.OverridePath(), "controllers", c.Controllers, f.controllerCount.node, f.controllerList.node)
		add(c.OverridePath(), "racks", len(slices.DeleteFunc(c.Racks(), func(rack string) bool { return rack == "" })),
			f.rackCount.node, f.rackNames.node, f.brokerList.node)
	}
	for i := range s.spec.Topics {
		t := &s.spec.Topics[i]
		f := &s.file.topics.val[i].val
		add("topics."+t.Name, "partitions", t.Partitions, f.partitions.node, f.assignment.node)
		add("topics."+t.Name, "replication_factor", t.ReplicationFactor, f.replicationFactor.node, f.assignment.node)
	}
	for i := range s.spec.Groups {
		add("consumers."+s.spec.Groups[i].Name, "members", s.spec.Groups[i].Members,
			s.file.consumers.val[i].val.memberCount.node)
	}
}

// collectGuesses records each value below n whose line has a comment that marks it as a guess.
func (s *resolver) collectGuesses(lines []string, path string, n *node) {
	for i, item := range n.Items {
		if name := entryName(item); name != "" {
			s.collectGuesses(lines, path+"."+name, item)
		} else if item.Kind == mapNode {
			s.collectGuesses(lines, path+"."+strconv.Itoa(i), item)
		}
	}
	for _, e := range n.Entries {
		child := strings.TrimPrefix(path+"."+e.Key, ".")
		pos := e.Value.Position
		if e.Value.Kind != mapNode && pos.ImportedFrom == "" && pos.Line == e.Line && pos.Line > 0 &&
			pos.Line <= len(lines) {
			if _, reason, isGuess := strings.Cut(lines[pos.Line-1], scenario.GuessComment); isGuess {
				s.spec.Guesses = append(s.spec.Guesses, scenario.Guess{Path: child, Reason: strings.TrimSpace(reason)})
			}
		}
		s.collectGuesses(lines, child, e.Value)
	}
}
