package importer

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/autoscale"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/keda"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// An autoscaler can be imported from an existing manifest with the from: key. The manifest is
// translated into scenario keys, which are then decoded and validated as if they were written in
// the scenario. Keys next to from: take precedence over the manifest.

// A manifestImport holds the state of translating one manifest into scenario keys.
type manifestImport struct {
	scenarioNode      *node // the scenario's map that contains the from: key
	translatedEntries []mapEntry
	warnings          messageList // warnings about manifest keys that are not modelled
	group             string      // name of the scaled consumer group
	metrics           []importedMetric
	skippedMetrics    messageList // warnings about manifest metrics that cannot be modelled
	hasKafkaTrigger   bool        // whether a KEDA Kafka trigger supplies the autoscaler's main metric
	topicVariable     *node       // see keda.TopicVariable
	pause             string      // see keda.FindPause
	hasZones          bool        // whether the racks of a Strimzi cluster count as zones
	// name of the manifest metric whose meaning the scenario's metric: key overrides
	overriddenMetric   *node
	importPodResources func(target *node) // callback that imports the CPU requests of the scaled workload
}

func (m *manifestImport) setKey(key string, n *node) {
	m.translatedEntries = append(m.translatedEntries, mapEntry{Key: key, Position: n.Position, Value: n})
}

func (m *manifestImport) setScalarKey(key, text string, pos position) {
	m.translatedEntries = append(m.translatedEntries, scenariotree.ScalarEntry(key, text, pos))
}

// translatedValue returns the value that the manifest gives a scenario key, or nil.
func (m *manifestImport) translatedValue(key string) *node {
	return (&node{Entries: m.translatedEntries}).Use(key)
}

// A keyHandler translates the value of one manifest key. A nil keyHandler marks a key that does not
// affect the results.
type keyHandler func(*node)

// handleKeys passes each entry of the map n to the handler for its key. It adds a warning for each
// key that is not in handlers.
func (m *manifestImport) handleKeys(n *node, path string, handlers map[string]keyHandler) {
	for _, e := range n.EntriesOrNil() {
		handle, known := handlers[e.Key]
		switch {
		case !known:
			w := positionedMessage{
				pos: e.Position, kind: diag.ManifestKeyIgnored, text: path + e.Key + " is not modelled and is ignored",
			}
			if near := diag.Suggest(e.Key, slices.Sorted(maps.Keys(handlers))); near != "" {
				w.text += "; did you mean " + near + "?"
			} else {
				w.key = path + e.Key
			}
			m.warnings = append(m.warnings, w)
		case handle != nil && e.Value.Kind != emptyNode:
			e.Value.IsUsed = true
			handle(e.Value)
		}
	}
}

// copyToKeyHandler returns a handler that copies the value unchanged to the given scenario key.
func (m *manifestImport) copyToKeyHandler(key string) keyHandler {
	return func(n *node) {
		n.MarkAllUsed()
		m.setKey(key, n)
	}
}

// An ImportedAutoscaler is an autoscaler that a manifest completes.
type ImportedAutoscaler struct {
	Keys          *yamltree.Node // the keys of both the scenario and the manifest; nil after an error
	TopicVariable *yamltree.Node // see keda.TopicVariable
	Pause         string         // see keda.FindPause
	Warnings      []Warning
}

// Autoscaler merges the autoscaler n of a group with the manifest in a file, which its from: key names.
func (r *Importer) Autoscaler(n *yamltree.Node, file, group string) ImportedAutoscaler {
	pos := n.Use("from").Position
	source, err := r.ReadFile(file)
	if err != nil {
		r.errorf(pos, "from: %v", err)
		return ImportedAutoscaler{}
	}
	m := &manifestImport{scenarioNode: n, group: group}
	m.importPodResources = func(target *node) { r.importWorkloadCPU(m, file, pos, source, target) }
	before := r.errorCount
	if found := r.findAutoscalerManifest(file, pos, source, group); found != nil {
		r.translateAutoscaler(m, found)
		r.emitMetricKeys(m)
	}
	if r.errorCount > before {
		return ImportedAutoscaler{}
	}
	for _, e := range m.translatedEntries {
		normalizeNumbers(e.Value)
	}
	return ImportedAutoscaler{m.mergedNode(), m.topicVariable, m.pause, m.warnings.asNotes()}
}

// normalizeNumbers recursively unquotes numbers, which templates often quote, and turns 24.0 into
// 24.
func normalizeNumbers(n *node) {
	if n.Quoted && quantity.IsNumber(n.Text) {
		n.Quoted = false
	}
	if !n.Quoted {
		n.Text = strings.TrimSuffix(n.Text, ".0")
	}
	for _, value := range n.Values() {
		normalizeNumbers(value)
	}
}

// mergedNode returns the autoscaler with the keys of both the scenario and the manifest. The
// scenario's keys take precedence.
func (m *manifestImport) mergedNode() *node {
	merged := *m.scenarioNode
	merged.Entries = slices.Clone(m.scenarioNode.Entries)
	kindInfo, _ := autoscale.FindKind(m.translatedValue("kind").TrimmedText())
	for _, e := range m.translatedEntries {
		name, _ := canonicalAutoscalerKey(e.Key, kindInfo.ConfigKeys)
		if !slices.ContainsFunc(m.scenarioNode.Entries, func(own mapEntry) bool {
			n, _ := canonicalAutoscalerKey(own.Key, kindInfo.ConfigKeys)
			return n == name
		}) {
			merged.Entries = append(merged.Entries, e)
		}
	}
	return &merged
}

// watchesGroup reports whether a manifest has a KEDA trigger for the consumer group.
func watchesGroup(n *node, group string) bool {
	return slices.ContainsFunc(keda.Targets(n), func(t keda.Target) bool { return t.Group == group })
}

// findAutoscalerManifest returns the only autoscaler in a file, or the only one that watches the group.
// Otherwise it reports a problem and returns nil.
func (r *Importer) findAutoscalerManifest(name string, pos position, source []byte, group string) *node {
	roots, otherKinds, ok := r.loadManifests(name, pos, source, func(document string, kinds []string) bool {
		return strings.Contains(document, "TargetValue") || slices.Contains(kinds, "ScaledObject") ||
			slices.Contains(kinds, "HorizontalPodAutoscaler")
	})
	if !ok {
		return nil
	}
	if text := textfile.Decode(source); isTerraform(text) {
		root, err := convertTerraform(name, text)
		if err != nil {
			r.reportTerraformError(name, pos, err)
			return nil
		}
		r.adoptManifest(root, name, 0, 0, pos)
		roots = []*node{root}
	} else if len(roots) == 0 && strings.Contains(text, "StepAdjustments") {
		otherKinds = append(otherKinds, "a step scaling policy, which you can describe with kind: threshold")
	}
	var found []*node
	for _, root := range roots {
		found = collectAutoscalers(root, found)
	}
	found = r.completeAWSPolicies(found, roots)
	switch own := slices.DeleteFunc(slices.Clone(found), func(n *node) bool { return !watchesGroup(n, group) }); {
	case len(own) == 1:
		return own[0]
	case len(found) == 1:
		return found[0]
	case len(found) > 1:
		r.errorf(
			found[1].Position,
			"from: the file contains %d autoscalers, but a group can have only one; "+
				"save this group's autoscaler in its own file", len(found),
		)
	case len(otherKinds) > 0:
		r.errorf(pos, "from: %s contains no ScaledObject, HorizontalPodAutoscaler or target tracking policy, only %s",
			name, strings.Join(otherKinds, ", "))
	default:
		r.errorf(pos, "from: %s contains no KEDA ScaledObject, HorizontalPodAutoscaler or AWS target tracking policy",
			name)
	}
	return nil
}

var manifestKindRegex = regex.Lazy(`(?m)\bkind["']?\s*:\s*["']?(\w+)`)

// loadManifests parses the YAML documents of a file for which wanted returns true, and reports any
// errors. The remaining documents may use YAML that the parser rejects, so only their Kubernetes
// kinds are returned.
func (r *Importer) loadManifests(
	name string,
	pos position,
	source []byte,
	wanted func(document string, kinds []string) bool,
) (roots []*node, otherKinds []string, ok bool) {
	for i, document := range splitDocuments(textfile.Decode(source)) {
		var kinds []string
		for _, kind := range manifestKindRegex().FindAllStringSubmatch(document.text, -1) {
			kinds = append(kinds, kind[1])
		}
		if !wanted(document.text, kinds) {
			if len(kinds) > 0 {
				otherKinds = append(otherKinds, "a "+kinds[0])
			}
			continue
		}
		if before, _, template := strings.Cut(document.text, "{{"); template {
			line := document.lineOffset + strings.Count(before, "\n") + 1
			kinds = append(kinds, "scaledobject")
			r.errorf(
				pos, "from: %s:%d: this is a Helm template; use the output of `helm template` or `kubectl get %s "+
					"NAME -o yaml` instead", name, line, strings.ToLower(kinds[0]),
			)
			return nil, nil, false
		}
		root, problems := scenariotree.Read([]byte(stripCloudFormationTags(document.text)))
		for _, p := range problems {
			r.errorf(pos, "%s:%d:%d: %s", name, document.lineOffset+p.Line, p.Column, p.Message)
		}
		if root == nil || len(problems) > 0 {
			return nil, nil, false
		}
		root = root.Transformed(func(n *node) {
			if !n.Quoted {
				n.Text = yamltree.WithoutExponent(n.Text)
			}
		})
		r.adoptManifest(root, name, i, document.lineOffset, pos)
		roots = append(roots, root)
	}
	return roots, otherKinds, true
}

// adoptManifest records a document of an imported file, so that its used parts are stored with the Spec. It moves
// every node to pos, which is where the scenario refers to the file, and keeps the original position in
// ImportedFrom. lineOffset is the number of lines before the document.
func (r *Importer) adoptManifest(n *node, file string, number, lineOffset int, pos position) {
	f := r.importedFileByName(file)
	f.parsedManifestsByIndex[number] = append(f.parsedManifestsByIndex[number], n)
	n.UpdatePositions(func(p *position) {
		within := fmt.Sprintf("%s:%d:%d", file, lineOffset+p.Line, p.Column)
		*p = pos
		p.ImportedFrom = within
	})
}

// collectAutoscalers appends all supported autoscaler manifests in n to found.
func collectAutoscalers(n *node, found []*node) []*node {
	kind := n.Use("kind")
	switch {
	case n.Kind == listNode:
		for _, item := range n.Items {
			found = collectAutoscalers(item, found)
		}
	case n.Use("items") != nil:
		return collectAutoscalers(n.Use("items"), found)
	case n.Use("ScalingPolicies") != nil: // The file is the output of the AWS command describe-scaling-policies.
		return collectAutoscalers(n.Use("ScalingPolicies"), found)
	case n.Use("Resources") != nil: // The file is a CloudFormation template.
		for _, e := range n.Use("Resources").Entries {
			if properties := e.Value.Use("Properties"); properties != nil && targetTrackingConfig(properties) != nil {
				found = append(found, properties)
			}
		}
	case kind.HasText("ScaledObject"), kind.HasText("HorizontalPodAutoscaler"), targetTrackingConfig(n) != nil:
		found = append(found, n)
	}
	return found
}

// translateAutoscaler translates an AWS policy, a KEDA ScaledObject or a HorizontalPodAutoscaler.
func (r *Importer) translateAutoscaler(m *manifestImport, n *node) {
	kind := n.Use("kind")
	switch {
	case kind == nil:
		r.translateAWSPolicy(m, n)
	case !n.Use("spec").IsMap():
		r.errorf(n.Position, "the %s has no spec", kind.Text)
	case kind.Text == "ScaledObject":
		r.translateScaledObject(m, n)
	default:
		r.translateHPA(m, n)
	}
}
