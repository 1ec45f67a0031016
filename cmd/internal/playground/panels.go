package playground

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/lists"
)

// A panel holds the controls of one part of a scenario, such as a topic.
type panel struct {
	Kind     string    `json:"kind"`
	Name     string    `json:"name"`
	Controls []control `json:"controls,omitempty"`

	prefix  string         // start of the --set path of each control
	written *yamltree.Node // the part's entry in the file; nil if it is imported
}

// A control changes the value at a --set path. It shows the effective value, which may be a default.
type control struct {
	Label    string   `json:"label"`
	Path     string   `json:"path"`
	Value    string   `json:"value"`
	IsNumber bool     `json:"isNumber"`
	Choices  []choice `json:"choices,omitempty"`
}

// A choice is selected if its label equals the control's value.
type choice struct {
	Label string `json:"label"`
	Edit  edit   `json:"edit"`
}

func buildPanels(spec *scenario.Spec) (panels []panel) {
	root, _ := yamltree.Read([]byte(spec.Text), true) // The text has been parsed before.
	for i, fault := range root.ItemsAt("faults") {
		p := panel{
			Kind:    "Fault",
			Name:    strings.ReplaceAll(fault.TextAt("kind"), "_", " "),
			prefix:  fmt.Sprintf("faults.%d.", i),
			written: fault,
		}
		if target := fault.TextAt("target"); target != "" {
			p.Name += ": " + target
		}
		p.addIfWritten("Starts at", "at")
		p.addIfWritten("Lasts", "duration")
		p.addIfWritten("Factor", "factor")
		panels = append(panels, p)
	}
	seen := map[string]bool{}
	add := func(kind, list, name, cluster string, fill func(*panel)) {
		p := newEntryPanel(root, list, name, cluster)
		isDerived := p.written == nil && list != "topics" // such as the producer of a service
		p.Kind = kind
		if !seen[p.prefix] && !isDerived {
			fill(&p)
			panels = append(panels, p)
			seen[p.prefix] = true
		}
	}
	for i := range spec.Requests {
		add("Requests", "requests", spec.Requests[i].Name, "", (*panel).addTraffic)
	}
	for i := range spec.Producers {
		add("Producer", "producers", spec.Producers[i].Name, "", func(p *panel) { p.addProducer(&spec.Producers[i]) })
	}
	for i := range spec.Topics {
		add("Topic", "topics", spec.Topics[i].Name, spec.Clusters[spec.Topics[i].Cluster].Name, func(p *panel) {
			p.addTopic(&spec.Topics[i])
		})
	}
	for i := range spec.Groups {
		add("Consumer group", "consumers", spec.Groups[i].Name, spec.Clusters[spec.Groups[i].Cluster].Name,
			func(p *panel) { p.addGroup(spec, &spec.Groups[i]) })
	}
	for i := 0; i < len(spec.Clusters) && len(spec.Topics) > 0; i++ {
		c := &spec.Clusters[i]
		p := panel{
			Kind:    "Cluster",
			Name:    c.Name,
			prefix:  c.OverridePath() + ".",
			written: cmp.Or(root.Get("cluster"), root.Get("clusters").Get(c.Name)),
		}
		p.addCluster(c)
		panels = append(panels, p)
	}
	p := panel{Kind: "Simulation", written: root}
	p.addIfWritten("Duration", "duration")
	p.addNumber("Runs", "runs", spec.Replications)
	return append(panels, p)
}

// newEntryPanel returns an empty panel for the list entry that defines name. The copies of an entry with
// a count share one panel, which is named after their pattern, such as events-*.
func newEntryPanel(root *yamltree.Node, list, name, cluster string) panel {
	p := panel{Name: name, prefix: list + "." + name + "."}
	for i, item := range root.ItemsAt(list) {
		written := cmp.Or(item.TextAt("name"), item.TextAt("group"))
		matches, _ := path.Match(strings.Replace(written, "*", "[1-9]*", 1), name)
		isCopy := matches && item.Get("count") != nil && p.written == nil
		switch {
		case written != name && !isCopy:
		case cluster == "" || item.Get("cluster") == nil:
			p = panel{Name: written, prefix: list + "." + written + ".", written: item}
		case item.TextAt("cluster") == cluster: // Another cluster may use the same name, so the path has the index.
			p = panel{Name: written + " in " + cluster, prefix: fmt.Sprintf("%s.%d.", list, i), written: item}
		}
	}
	return p
}

func (p *panel) addText(label, key, value string) {
	p.Controls = append(p.Controls, control{Label: label, Path: p.prefix + key, Value: value})
}

func (p *panel) addIfWritten(label, key string) {
	if value := p.written.TextAt(strings.Split(key, ".")...); value != "" {
		p.addText(label, key, value)
	}
}

func (p *panel) addNumber(label, key string, value int) {
	p.Controls = append(p.Controls, control{
		Label: label, Path: p.prefix + key, Value: strconv.Itoa(value), IsNumber: true,
	})
}

// addChoice adds the current value to the choices if it is not among them.
func (p *panel) addChoice(label, key, value string, choices []choice) {
	if !slices.ContainsFunc(choices, func(c choice) bool { return c.Label == value }) {
		choices = append(choices, choice{Label: value})
	}
	p.Controls = append(p.Controls, control{Label: label, Path: p.prefix + key, Value: value, Choices: choices})
}

func (p *panel) addEnum(label, key, value string, values ...string) {
	choices := lists.Map(values, func(v string) choice { return choice{v, setEdit(p.prefix+key, v)} })
	p.addChoice(label, key, value, choices)
}
