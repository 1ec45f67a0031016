package plan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
)

// racks are the names of a planned cluster's racks: those that the scenario's had, so that what names one still
// finds it, and numbers.
func racks(was *scenario.Cluster, zones int) []string {
	var names []string
	if was != nil {
		names = was.AllRacks()
	}
	for i := 1; len(names) < zones; i++ {
		if name := strconv.Itoa(i); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names[:zones]
}

// rackWords are the names as a scenario has them; numbers need none.
func rackWords(names []string) string {
	numbered := true
	quoted := make([]string, len(names))
	for i, name := range names {
		numbered = numbered && name == strconv.Itoa(i+1)
		quoted[i] = scalar(&yamltree.Node{Text: name})
	}
	if numbered {
		return strconv.Itoa(len(names))
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// onPlanned is a scenario's text in which nothing names a broker, a controller or a rack that the planned cluster
// does not have: what breaks there breaks another one, and Kafka places the replicas.
func (p *Plan) onPlanned(text string, spec *scenario.Spec, d *Demand) string {
	root, problems := yamltree.Read([]byte(text), false)
	if len(problems) > 0 {
		return text
	}
	racks := racks(&spec.Clusters[0], d.Zones)
	var edits []edit
	var look func(n *yamltree.Node)
	look = func(n *yamltree.Node) {
		if n == nil {
			return
		}
		if there := p.target(n.Text, racks); n.Kind == yamltree.Scalar && there != n.Text {
			edits = append(edits, edit{n, there})
		}
		for _, item := range n.Items {
			look(item)
		}
		for _, e := range n.Entries {
			look(e.Value)
		}
	}
	look(root.Get("faults"))
	text = edited(text, edits)
	topics, placed := root.Get("topics"), false
	if topics != nil {
		for _, item := range topics.Items {
			placed = unplace(item) || placed
		}
	}
	if !placed {
		return text
	}
	return withSection(text, section("topics", topics))
}

// target is a fault's target, or one of its kind that the planned cluster has.
func (p *Plan) target(text string, racks []string) string {
	what, name, _ := strings.Cut(text, " ")
	number, err := strconv.Atoi(name)
	switch {
	case what == "broker" && err == nil && number > p.Brokers:
		return fmt.Sprintf("broker %d", (number-1)%p.Brokers+1)
	case what == "controller" && err == nil && number > 0 && (number <= 100 || number > 100+controllers):
		return fmt.Sprintf("controller %d", 101+(number-1)%100%controllers)
	case (what == "rack" || what == "zone" || what == "az") && name != "" && !slices.Contains(racks, name):
		return what + " " + racks[0]
	}
	return text
}

// unplace takes from a topic which brokers its replicas stand on, and leaves how many there are.
func unplace(topic *yamltree.Node) bool {
	at := slices.IndexFunc(topic.Entries, func(e yamltree.Entry) bool { return e.Key == "assignment" && len(e.Value.Items) > 0 })
	if at < 0 {
		return false
	}
	lists := topic.Entries[at].Value.Items
	topic.Entries = slices.Delete(topic.Entries, at, at+1)
	for _, count := range []struct {
		key string
		is  int
	}{{"partitions", len(lists)}, {"replication_factor", len(lists[0].Items)}} {
		if topic.Get(count.key) == nil {
			topic.Entries = append(topic.Entries, yamltree.Entry{Key: count.key, Value: &yamltree.Node{Kind: yamltree.Scalar, Text: strconv.Itoa(count.is)}})
		}
	}
	return true
}
