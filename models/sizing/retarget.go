package sizing

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// plannedRackNames returns the rack names of a planned cluster. It keeps the names of the
// scenario's cluster, so that references to them stay valid, and numbers any additional racks.
func plannedRackNames(was *scenario.Cluster, zones int) []string {
	var names []string
	if was != nil {
		names = was.AllRacks()
	}
	for i := 1; len(names) < zones; i++ {
		names = lists.AppendNew(names, strconv.Itoa(i))
	}
	return names[:zones]
}

// formatRacks formats rack names as a scenario value: a list, or just the count if the racks are
// numbered from 1.
func formatRacks(names []string) string {
	numbered := true
	quoted := make([]string, len(names))
	for i, name := range names {
		numbered = numbered && name == strconv.Itoa(i+1)
		quoted[i] = rewrite.FormatScalar(&yamltree.Node{Kind: yamltree.Scalar, Text: name})
	}
	if numbered {
		return strconv.Itoa(len(names))
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// adaptScenarioToPlannedCluster returns a scenario's source without references to brokers, controllers or racks
// that the planned cluster lacks. Faults are redirected to existing targets, and manual replica
// assignments are removed.
func (p *Plan) adaptScenarioToPlannedCluster(text string, spec *scenario.Spec, d *Demand) string {
	root, problems := yamltree.Read([]byte(text), false)
	if len(problems) > 0 {
		return text
	}
	racks := plannedRackNames(&spec.Clusters[0], d.Zones)
	var edits []rewrite.ScalarEdit
	var visit func(n *yamltree.Node)
	visit = func(n *yamltree.Node) {
		if n == nil {
			return
		}
		if remapped := p.remapFaultTarget(n.Text, racks); n.Kind == yamltree.Scalar && remapped != n.Text {
			edits = append(edits, rewrite.ScalarEdit{Node: n, Text: remapped})
		}
		for _, item := range n.Items {
			visit(item)
		}
		for _, e := range n.Entries {
			visit(e.Value)
		}
	}
	visit(root.Get("faults"))
	visit(root.Get("year"))
	text = rewrite.ReplaceScalars(text, edits)
	topics := root.Get("topics")
	placed := false
	if topics != nil {
		for _, item := range topics.Items {
			placed = removeManualAssignment(item) || placed
		}
	}
	if !placed {
		return text
	}
	return rewrite.SetSection(text, rewrite.FormatSection("topics", topics))
}

// remapFaultTarget returns a fault's target if the planned cluster has it, or else an existing target of
// the same kind.
func (p *Plan) remapFaultTarget(text string, racks []string) string {
	kind, name, _ := strings.Cut(text, " ")
	number, err := strconv.Atoi(name)
	switch {
	case kind == "broker" && err == nil && number > p.Brokers:
		return fmt.Sprintf("broker %d", (number-1)%p.Brokers+1)
	case kind == "controller" && err == nil && number > 0 && (number <= 100 || number > 100+controllerCount):
		return fmt.Sprintf("controller %d", scenario.FirstControllerID+(number-1)%100%controllerCount)
	case (kind == "rack" || kind == "zone" || kind == "az") && name != "" && !slices.Contains(racks, name):
		return kind + " " + racks[0]
	}
	return text
}

// removeManualAssignment replaces a topic's manual replica assignment with the equivalent partition count
// and replication factor. It reports whether the topic had an assignment.
func removeManualAssignment(topic *yamltree.Node) bool {
	at := slices.IndexFunc(topic.Entries, func(e yamltree.Entry) bool {
		return e.Key == "assignment" && len(e.Value.Items) > 0
	})
	if at < 0 {
		return false
	}
	lists := topic.Entries[at].Value.Items
	topic.Entries = slices.Delete(topic.Entries, at, at+1)
	addTopicCounts(topic, len(lists), len(lists[0].Items))
	return true
}

// addTopicCounts adds the partition count and the replication factor to a topic's entry, and reports whether
// it lacked either.
func addTopicCounts(topic *yamltree.Node, partitions, replicas int) (isChanged bool) {
	for _, count := range []struct {
		key   string
		value int
	}{{"partitions", partitions}, {"replication_factor", replicas}} {
		if topic.Get(count.key) == nil {
			topic.Entries = append(topic.Entries, yamltree.Entry{
				Key: count.key, Value: &yamltree.Node{Kind: yamltree.Scalar, Text: strconv.Itoa(count.value)},
			})
			isChanged = true
		}
	}
	return isChanged
}
