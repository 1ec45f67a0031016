package impact

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// writersOf are the producers whose records come to each topic, ascending: those that write to
// it, else those that turn to it, or whose records are copied into it.
func writersOf(spec *scenario.Spec) [][]int {
	w := writers{
		of: make([][]int, len(spec.Topics)), sources: make([][]int, len(spec.Topics)), done: make([]bool, len(spec.Topics)),
	}
	for i := range spec.Producers {
		p := &spec.Producers[i]
		for _, t := range p.Writes() {
			w.of[t], w.done[t] = append(w.of[t], i), true
			if p.Standby != nil {
				w.leads(t, p.Standby.Topic)
			}
		}
	}
	for i := range spec.Groups {
		if to := spec.Groups[i].Forward; to != nil {
			for _, t := range spec.Groups[i].Topics {
				w.leads(t, *to)
			}
		}
	}
	for i := range spec.Faults {
		w.evacuate(spec, &spec.Faults[i])
	}
	for t := range w.of {
		w.find(t)
	}
	return w.of
}

type writers struct {
	of      [][]int // by topic: producers
	sources [][]int // by topic: those whose records may come to it
	done    []bool
}

func (w *writers) leads(from, to int) {
	if !slices.Contains(w.sources[to], from) {
		w.sources[to] = append(w.sources[to], from)
	}
}

// evacuate notes where the records of a cluster's topics go.
func (w *writers) evacuate(spec *scenario.Spec, f *scenario.Fault) {
	if f.Kind != scenario.Evacuation {
		return
	}
	for i := range spec.Producers {
		for _, t := range spec.Producers[i].Writes() {
			if to := spec.Refuge(&spec.Producers[i], t, f.To); spec.Topics[t].Cluster == f.Target.Cluster && to >= 0 {
				w.leads(t, to)
			}
		}
	}
}

// find finds the writers of a topic.
func (w *writers) find(topic int) []int {
	if !w.done[topic] {
		w.done[topic] = true
		for _, t := range w.sources[topic] {
			w.of[topic] = append(w.of[topic], w.find(t)...)
		}
		slices.Sort(w.of[topic])
		w.of[topic] = slices.Compact(w.of[topic])
	}
	return w.of[topic]
}
