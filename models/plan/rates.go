package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Loaded says whether anything is written in a scenario.
func Loaded(spec *scenario.Spec) bool {
	for t := range spec.Topics {
		if produced(spec, t) > 0 {
			return true
		}
	}
	return false
}

// Blanks are changes that make nothing of the rates that `init --from-cluster` leaves to be filled in.
func Blanks(source string) []scenario.Override {
	root, problems := yamltree.Read([]byte(plain(source)), false)
	if len(problems) > 0 || root.Get("producers") == nil {
		return nil
	}
	var changes []scenario.Override
	for i, p := range root.Get("producers").Items {
		if rate := p.Get("rate"); rate != nil && rate.Text == "fill-in" {
			changes = append(changes, scenario.Override{Path: fmt.Sprintf("producers.%d.rate", i), Value: "0/s"})
		}
	}
	return changes
}

// Rates are changes that give a scenario in which nothing is written a load: to its producers, or where it has none to
// new ones, so much together, each by the partitions of its topic. total is what brokers receive, after compression.
func Rates(spec *scenario.Spec, total unit.ByteRate, record unit.Bytes) []scenario.Override {
	writers, partitions := make([]string, len(spec.Topics)), 0
	ratios := slices.Repeat([]float64{1}, len(spec.Topics))
	for i := range spec.Producers {
		p := &spec.Producers[i]
		writers[p.Topic], ratios[p.Topic] = p.Name, p.Config.CompressionRatio
	}
	if len(spec.Producers) == 0 {
		for t := range spec.Topics {
			writers[t] = spec.Topics[t].Name
		}
	}
	for t, name := range writers {
		if name != "" {
			partitions += spec.Topics[t].Partitions
		}
	}
	var changes []scenario.Override
	var list []string
	for t, name := range writers {
		if name == "" {
			continue
		}
		rate := written(float64(total)/1e6*float64(spec.Topics[t].Partitions)/float64(partitions)/ratios[t]) + " MB/s"
		if len(spec.Producers) > 0 {
			changes = append(changes, scenario.Override{Path: "producers." + name + ".rate", Value: rate})
			continue
		}
		list = append(list, fmt.Sprintf("{name: %q, topic: %q, rate: %s, record_size: %d B, client: java}", name, name, rate, int64(record)))
	}
	if len(list) > 0 {
		changes = append(changes, scenario.Override{Path: "producers", Value: "[" + strings.Join(list, ", ") + "]"})
	}
	return changes
}
