package inventory

import (
	"reflect"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/keda"
	"github.com/kafkasim/kafkasim/scenarios/formats/strimzi"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
)

// This file handles the output of Helm and Kustomize. A scenario cannot refer to it with from:, because it is
// not on disk, so the inventory holds the values that from: would import.

// Origin returns the line on disk for a line of the rendered text. For line 0, it returns the entry.
func (r *Rendering) Origin(line int) configfile.Location {
	if line < 1 || line > len(r.Origins) {
		return configfile.Location{File: r.Entry}
	}
	return r.Origins[line-1]
}

// collectRenderings indexes the rendered files. Their inputs count as imported.
func (r *reader) collectRenderings() {
	r.renderings = map[string]*Rendering{}
	for _, f := range r.files {
		if f.Rendering != nil {
			r.renderings[f.Path] = f.Rendering
			for _, name := range f.Rendering.Inputs {
				r.imported[name] = true
			}
		}
	}
}

// isRendered reports whether the resources of a file differ from its text on disk.
func (r *reader) isRendered(file string) bool {
	return r.renderings[file] != nil || slices.Contains(r.templateFiles, file)
}

func (r *reader) describeRenderedZones(c *Cluster, pools []strimzi.NodePool) {
	c.IsRendered = slices.ContainsFunc(append([]string{c.File}, c.Files...), r.isRendered)
	if !c.IsRendered {
		return
	}
	var kafka *yamltree.Node
	if i := slices.IndexFunc(r.resources, func(n *yamltree.Node) bool {
		return n.Location() == c.Location
	}); i >= 0 {
		kafka = r.resources[i]
	}
	if len(pools) == 0 {
		pools = []strimzi.NodePool{{IsBroker: true, Replicas: kafka.Get("spec", "kafka", "replicas")}}
	}
	const maxListedBrokers = 1000
	var racks []Property
	for _, pool := range pools {
		if !pool.IsBroker || strimzi.ZoneAwareness(kafka) == nil {
			continue
		}
		zones, minCount := pool.Zones(kafka)
		c.RackCount = firstPresent(c.RackCount, configfile.ValueAt(minCount))
		count, _ := Count(configfile.ValueAt(pool.Replicas))
		for i := 0; i < min(count, maxListedBrokers) && len(zones) > 0; i++ {
			racks = append(racks, configfile.ValueAt(zones[i%len(zones)]))
		}
	}
	if brokers, _ := Count(c.Brokers); brokers == len(racks) {
		c.BrokerRacks = racks
	}
}

// renderedAutoscalerSettings returns the settings of a ScaledObject, or nil if its file is on disk.
func (r *reader) renderedAutoscalerSettings(n *yamltree.Node) []Property {
	if !r.isRendered(n.File) {
		return nil
	}
	triggers := keda.KafkaTriggers(n.ItemsAt("spec", "triggers"), "")
	if text := keda.DifferingSettings(triggers); text != "" {
		r.note(n.Location(), false, "%s", text)
	}
	if variable := keda.TopicVariable(triggers); variable != nil {
		r.note(variable.Location(), false, "%s", keda.DescribeTopicVariable(variable))
	}
	all := []Property{{Name: "kind", Value: "keda", Location: n.Location()}}
	for _, e := range keda.Settings(n.Get("spec"), triggers) {
		all = append(all, Property{Name: e.Key, Value: formatFlow(e.Value), Location: e.Value.Location()})
	}
	return all
}

// formatFlow returns a value of numbers and words as one line of YAML.
func formatFlow(n *yamltree.Node) string {
	var parts []string
	for i, value := range n.Values() {
		parts = append(parts, formatFlow(value))
		if n.IsMap() {
			parts[i] = n.Entries[i].Key + ": " + parts[i]
		}
	}
	switch {
	case n.IsMap():
		return "{" + strings.Join(parts, ", ") + "}"
	case len(parts) > 0:
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return writer.Value(n.TrimmedText())
}

// importAlertRules adds the file of a PrometheusRule. A scenario cannot hold rules, so rendered ones are not
// used, unless their file is also among the inputs.
func (r *reader) importAlertRules(n *yamltree.Node) {
	rendering := r.renderings[n.File]
	if rendering == nil {
		r.addAlertFile(n.File)
		return
	}
	_, isOnDisk := r.filesByPath[rendering.Origin(n.Line).File]
	if !isOnDisk &&
		slices.ContainsFunc(configfile.Flatten(n.Get("spec")), func(p Property) bool {
			return strings.Contains(p.Value, "kafka_")
		}) {
		r.note(n.Location(), false,
			"these alert rules are not evaluated; to include them, save the output of %s as a file and pass it",
			rendering.Tool)
	}
}

// relocate replaces each location in a rendered file with its origin on disk.
func (r *reader) relocate() {
	if len(r.renderings) == 0 {
		return
	}
	VisitLocations(&r.Inventory, func(at *configfile.Location) {
		if rendering := r.renderings[at.File]; rendering != nil {
			*at = rendering.Origin(at.Line)
		}
	})
	for _, c := range r.Clusters {
		files := filter(c.Files, func(file string) bool { return r.renderings[file] == nil })
		if len(files) == len(c.Files) {
			continue
		}
		c.Files = files
		c.addFilesOfValues()
	}
	var notes []Note
	for _, n := range r.Notes { // Several lines may have the same origin.
		notes = AppendNote(notes, n)
	}
	r.Notes = notes
}

// VisitLocations calls visit for each location in the exported fields below a pointer, so that a new field with a
// location needs no code in the callers.
func VisitLocations(pointer any, visit func(*configfile.Location)) {
	visitLocations(reflect.ValueOf(pointer), visit)
}

func visitLocations(v reflect.Value, visit func(*configfile.Location)) {
	switch kind := v.Kind(); {
	case kind == reflect.Pointer && !v.IsNil():
		visitLocations(v.Elem(), visit)
	case kind == reflect.Slice:
		for i := range v.Len() {
			visitLocations(v.Index(i), visit)
		}
	case kind != reflect.Struct || !v.CanSet():
	case v.Type() == reflect.TypeFor[configfile.Location]():
		at, _ := reflect.TypeAssert[*configfile.Location](v.Addr())
		visit(at)
	default:
		for _, field := range v.Fields() {
			visitLocations(field, visit)
		}
	}
}

// PathsOnDisk returns the sorted paths of some files, with the inputs of each rendering in its place.
func PathsOnDisk(files []File) (paths []string) {
	for _, f := range files {
		if f.Rendering != nil {
			paths = append(paths, f.Rendering.Entry)
			paths = append(paths, f.Rendering.Inputs...)
		} else if f.Workspace == nil {
			paths = append(paths, f.Path)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
