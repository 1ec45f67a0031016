package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/yamltree"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// HasTraffic reports whether any records are produced in a scenario.
func HasTraffic(spec *scenario.Spec) bool {
	for t := range spec.Topics {
		if peakIngress(spec, t) > 0 {
			return true
		}
	}
	return false
}

// ZeroRateOverrides returns overrides that replace each "fill-in" producer rate with 0. `init
// --from-cluster` writes these placeholders for the user to complete.
func ZeroRateOverrides(source string) []scenario.Override {
	root, problems := yamltree.Read([]byte(normalizeText(source)), false)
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

// RateOverrides returns overrides that add traffic to a scenario that has none. They divide total
// among the scenario's producers, or among new producers if it has none, in proportion to the
// partition counts of their topics. total is the rate that brokers receive, after compression.
func RateOverrides(spec *scenario.Spec, total unit.ByteRate, record unit.Bytes) []scenario.Override {
	producerNames, partitions := make([]string, len(spec.Topics)), 0
	ratios := slices.Repeat([]float64{1}, len(spec.Topics))
	for i := range spec.Producers {
		p := &spec.Producers[i]
		producerNames[p.Topic], ratios[p.Topic] = p.Name, p.Config.CompressionRatio
	}
	if len(spec.Producers) == 0 {
		for t := range spec.Topics {
			producerNames[t] = spec.Topics[t].Name
		}
	}
	for t, name := range producerNames {
		if name != "" {
			partitions += spec.Topics[t].Partitions
		}
	}
	var changes []scenario.Override
	var list []string
	for t, name := range producerNames {
		if name == "" {
			continue
		}
		rate := formatDecimal(float64(total)/1e6*float64(spec.Topics[t].Partitions)/float64(partitions)/ratios[t]) + " MB/s"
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
