package parse

import (
	"regexp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// importWorkloadCPU imports the CPU requests and limits of the Deployment or StatefulSet that an
// autoscaler targets, if it is in the same file. Documents that cannot be parsed are skipped.
func (r *parser) importWorkloadCPU(m *manifestImport, file string, pos position, source []byte, target *node) {
	if m.hasKey("requests") || target == nil || target.get("name") == nil {
		return
	}
	anchors, aliases := regexp.MustCompile(`([:-] +)&\w+`), regexp.MustCompile(`([:-] +)\*(\w+)`)
	for i, document := range splitDocuments(timeseries.DecodeText(source)) {
		inner := &parser{fileName: file}
		text := aliases.ReplaceAllString(anchors.ReplaceAllString(document.text, "$1"), "$1$2")
		root := loadYAML(inner, []byte(text), position{})
		if root == nil || len(inner.problems) > 0 || !root.isWorkload(target.get("name").text) {
			continue
		}
		root.setImportPositions(file, document.lineOffset, pos)
		r.importedFileByName(file).addParsedManifest(i, root)
		r.sumContainerCPU(m, root)
		return
	}
}

// isWorkload reports whether a manifest is a Deployment, StatefulSet or Rollout with the given
// name.
func (n *node) isWorkload(name string) bool {
	kind, metadata := n.get("kind"), n.get("metadata")
	return kind != nil && slices.Contains([]string{"Deployment", "StatefulSet", "Rollout"}, kind.text) &&
		metadata != nil && metadata.get("name") != nil && metadata.get("name").text == name
}

// sumContainerCPU adds up the CPU requests and limits of a pod's containers. A container without a
// request prevents Kubernetes from scaling on CPU (calculatePodRequests in replica_calculator.go).
func (r *parser) sumContainerCPU(m *manifestImport, workload *node) {
	containers := workload
	for _, key := range []string{"spec", "template", "spec", "containers"} {
		if containers = containers.get(key); containers == nil {
			return
		}
	}
	requests, limits, bounded := 0.0, 0.0, true
	for _, c := range containers.items {
		limit := c.containerCPU("limits")
		request := c.containerCPU("requests")
		if request == 0 { // Use the CPU limit as the missing request, as Kubernetes does.
			request = limit
		}
		if request == 0 {
			r.caveats = append(r.caveats, positionedMessage{c.pos, "this container has no CPU request, so Kubernetes cannot scale it on CPU; the simulation scales it anyway"})
			return
		}
		requests, limits, bounded = requests+request, limits+limit, bounded && limit > 0
	}
	if requests == 0 {
		return
	}
	m.setScalarKey("requests", formatDecimal(requests), containers.pos)
	if bounded {
		m.setScalarKey("limits", formatDecimal(limits), containers.pos)
	}
}

// containerCPU returns the cores in a container's requests or limits section, or 0 if unset.
func (n *node) containerCPU(section string) float64 {
	for _, key := range []string{"resources", section, "cpu"} {
		if n = n.get(key); n == nil {
			return 0
		}
	}
	v, err := parseKubernetesQuantity(n.text)
	if err != nil {
		return 0
	}
	return v
}
