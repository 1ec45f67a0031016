package parse

import (
	"regexp"
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/timeseries"
)

// requested finds how much processor the pods of a group request and may use, in the Deployment or
// StatefulSet that an autoscaler names, if that stands in the same file. Such a document may have
// what the reader refuses, and is then left alone.
func (r *reader) requested(m *manifest, file string, at place, source []byte, target *node) {
	if m.gives("requests") || target == nil || target.get("name") == nil {
		return
	}
	anchors, aliases := regexp.MustCompile(`([:-] +)&\w+`), regexp.MustCompile(`([:-] +)\*(\w+)`)
	for i, document := range documents(timeseries.Decode(source)) {
		inner := &reader{file: file}
		text := aliases.ReplaceAllString(anchors.ReplaceAllString(document.text, "$1"), "$1$2")
		root := loadYAML(inner, []byte(text), place{})
		if root == nil || len(inner.problems) > 0 || !root.isWorkload(target.get("name").text) {
			continue
		}
		root.moveInto(file, document.above, at)
		r.kept(file).keep(i, root)
		r.processors(m, root)
		return
	}
}

// isWorkload reports whether a manifest runs the pods that an autoscaler scales.
func (n *node) isWorkload(name string) bool {
	kind, metadata := n.get("kind"), n.get("metadata")
	return kind != nil && slices.Contains([]string{"Deployment", "StatefulSet", "Rollout"}, kind.text) &&
		metadata != nil && metadata.get("name") != nil && metadata.get("name").text == name
}

// processors adds up what the containers of a pod request and may use. One without a request keeps
// Kubernetes from scaling by cpu at all (calculatePodRequests in replica_calculator.go).
func (r *reader) processors(m *manifest, workload *node) {
	containers := workload
	for _, key := range []string{"spec", "template", "spec", "containers"} {
		if containers = containers.get(key); containers == nil {
			return
		}
	}
	requests, limits, bounded := 0.0, 0.0, true
	for _, c := range containers.items {
		limit := c.processor("limits")
		request := c.processor("requests")
		if request == 0 { // the API server takes the limit
			request = limit
		}
		if request == 0 {
			r.doubts = append(r.doubts, note{c.at, "this container has no cpu request: Kubernetes does not scale by cpu until it has one, and here the group is scaled all the same"})
			return
		}
		requests, limits, bounded = requests+request, limits+limit, bounded && limit > 0
	}
	if requests == 0 {
		return
	}
	m.say("requests", plainNumberOf(requests), containers.at)
	if bounded {
		m.say("limits", plainNumberOf(limits), containers.at)
	}
}

// processor is the cpu of a container's requests or limits; 0 without.
func (n *node) processor(of string) float64 {
	for _, key := range []string{"resources", of, "cpu"} {
		if n = n.get(key); n == nil {
			return 0
		}
	}
	v, err := parseQuantity(n.text)
	if err != nil {
		return 0
	}
	return v
}
