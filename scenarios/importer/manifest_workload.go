package importer

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenariotree"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

var (
	yamlAnchorRegex = regex.Lazy(`([:-] +)&\w+`)
	yamlAliasRegex  = regex.Lazy(`([:-] +)\*(\w+)`)
)

// importWorkloadCPU imports the CPU requests and limits of the Deployment or StatefulSet that an
// autoscaler targets, if it is in the same file. Documents that cannot be parsed are skipped.
func (r *Importer) importWorkloadCPU(m *manifestImport, file string, pos position, source []byte, target *node) {
	if m.hasKey("requests") || target.Use("name") == nil {
		return
	}
	for i, document := range splitDocuments(textfile.Decode(source)) {
		text := yamlAliasRegex().ReplaceAllString(yamlAnchorRegex().ReplaceAllString(document.text, "$1"), "$1$2")
		root, problems := scenariotree.Read([]byte(text))
		if root == nil || len(problems) > 0 || !isWorkload(root, target.Use("name").Text) {
			continue
		}
		r.adoptManifest(root, file, i, document.lineOffset, pos)
		r.sumContainerCPU(m, root)
		return
	}
}

// isWorkload reports whether a manifest is a Deployment, StatefulSet or Rollout with the given
// name.
func isWorkload(n *node, name string) bool {
	return slices.Contains([]string{"Deployment", "StatefulSet", "Rollout"}, n.Use("kind").TrimmedText()) &&
		n.Use("metadata", "name").HasText(name)
}

// sumContainerCPU adds up the CPU requests and limits of a pod's containers. A container without a
// request prevents Kubernetes from scaling on CPU (calculatePodRequests in replica_calculator.go).
func (r *Importer) sumContainerCPU(m *manifestImport, workload *node) {
	containers := workload.Use("spec", "template", "spec", "containers")
	requests := 0.0
	limits := 0.0
	bounded := true
	for _, c := range containers.ItemsOrNil() {
		limit := containerCPU(c, "limits")
		// Use the CPU limit as the missing request, as Kubernetes does.
		request := cmp.Or(containerCPU(c, "requests"), limit)
		if request == 0 {
			r.caveats.add(c.Position,
				"this container has no CPU request, so Kubernetes cannot scale it on CPU; "+
					"the simulation scales it anyway")
			return
		}
		requests += request
		limits += limit
		bounded = bounded && limit > 0
	}
	if requests == 0 {
		return
	}
	m.setScalarKey("requests", format.Decimal(requests), containers.Position)
	if bounded {
		m.setScalarKey("limits", format.Decimal(limits), containers.Position)
	}
}

// containerCPU returns the cores in a container's requests or limits section, or 0 if unset.
func containerCPU(n *node, section string) float64 {
	v, err := quantity.DecodeKubernetes(n.Use("resources", section, "cpu").TrimmedText())
	if err != nil {
		return 0
	}
	return v
}
