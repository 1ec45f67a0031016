package render

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/internal/formats/clue"
)

// Ephemeral storage is usually a literal in a template, and a value such as persistence.enabled selects it. This
// file finds that value by inverting the likely ones, one at a time.

// maxSwitches limits the renderings for one job.
const maxSwitches = 4

// traceStorageSwitches gives each ephemeral volume the line of the value that turns it into a persistent one.
// failureCount is the number of templates that fail without any change.
func (t *tracer) traceStorageSwitches(render func(Job) response, failureCount int) {
	volumes := findEphemeralVolumes(t.documents, t.lines)
	volumes = slices.DeleteFunc(volumes, func(v volume) bool { return !t.concernsKafka[v.lines[0].file] })
	if t.job.Helm == nil || len(volumes) == 0 {
		return
	}
	for _, s := range t.findSwitches(volumes) {
		if len(volumes) == 0 {
			return
		}
		result := render(t.apply(map[site]string{s: changeLiteral(s.literal.text, 1)}))
		if result.IsFailed || len(result.Failures) > failureCount {
			continue
		}
		remaining := findEphemeralVolumes(result.Documents, readDocuments(result.Documents))
		volumes = slices.DeleteFunc(volumes, func(v volume) bool {
			if slices.ContainsFunc(remaining, func(other volume) bool { return other.id == v.id }) {
				return false
			}
			for _, l := range v.lines {
				t.origins[l] = s.line
			}
			return true
		})
	}
}

// A volume is an emptyDir, or Strimzi's ephemeral storage.
type volume struct {
	id    string // the same in each rendering
	lines []*line
}

func findEphemeralVolumes(documents []document, lines []*line) (volumes []volume) {
	for i, l := range lines {
		isInBroker := slices.Contains([]string{"StatefulSet", "Deployment", "Kafka", "KafkaNodePool"}, l.resource.kind)
		if !isInBroker || (l.key != "emptyDir" && (l.key != "type" || l.value != "ephemeral")) {
			continue
		}
		v := volume{documents[l.file].Source + " " + l.resource.name + l.path, []*line{l}}
		if i > 0 && l.key == "emptyDir" && lines[i-1].key == "name" && lines[i-1].path == l.path {
			v.id = v.id + " " + lines[i-1].value
			v.lines = append(v.lines, lines[i-1])
		}
		volumes = append(volumes, v)
	}
	return volumes
}

// findSwitches returns the boolean values that seem to turn persistence off, the most likely first.
func (t *tracer) findSwitches(volumes []volume) (switches []site) {
	for _, s := range slices.Concat(t.byLiteral["false"], t.byLiteral["true"]) {
		name := strings.ToLower(s.path + "." + s.key)
		isEphemeral := clue.ContainsAny(name, "ephemeral", "emptydir")
		isOff := (isEphemeral && s.value == "true") ||
			(!isEphemeral && s.value == "false" && clue.ContainsAny(name, "persist", "storage", "pvc"))
		if isOff && !t.isSource[s.file] {
			switches = append(switches, s)
		}
	}
	words := wordSet{}.with("kafka enabled")
	for _, v := range volumes {
		words = words.with(v.lines[0].resource.name)
	}
	slices.SortStableFunc(switches, func(a, b site) int {
		return cmp.Or(cmp.Compare(b.words.countShared(&words), a.words.countShared(&words)),
			cmp.Compare(b.file, a.file))
	})
	return switches[:min(len(switches), maxSwitches)]
}
