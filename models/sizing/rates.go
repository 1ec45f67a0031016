package sizing

import (
	"fmt"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/rewrite"
	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/yamltree"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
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
	root, problems := yamltree.Read([]byte(textfile.NormalizeLines(source)), false)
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

// GroupsOverride replaces a scenario's consumers with n groups that read all topics and are sized for d.
func GroupsOverride(spec *scenario.Spec, d Demand, n int) scenario.Override {
	var topics, groups []string
	for i := range spec.Topics {
		topics = append(topics, rewrite.QuoteJSON(spec.Topics[i].Name))
	}
	d.ConsumerGroupsPerByte = float64(n)
	for i := range n {
		groups = append(groups,
			fmt.Sprintf(
				"{group: readers-%d, topics: [%s], members: %d, protocol: cooperative, processing: {time: %s us}}",
				i+1, strings.Join(topics, ", "), d.ConsumersForPartitions(d.Partitions),
				format.DecimalToSixPlaces(1e6*float64(d.RecordSize)/float64(d.ConsumerThroughput)),
			))
	}
	return scenario.Override{Path: "consumers", Value: "[" + strings.Join(groups, ", ") + "]"}
}

// RateOverrides returns overrides that set the traffic of a scenario. They divide total
// among the scenario's producers, or among new producers if it has none, in proportion to the
// partition counts of their topics. total is the rate that brokers receive, after compression.
func RateOverrides(spec *scenario.Spec, total unit.ByteRate, record unit.Bytes) []scenario.Override {
	// The producers of a topic share its traffic equally.
	producerCounts := make([]int, len(spec.Topics))
	partitions := 0
	for i := range spec.Producers {
		for _, t := range spec.Producers[i].TopicIndexes() {
			producerCounts[t]++
		}
	}
	for t, n := range producerCounts {
		if n > 0 || len(spec.Producers) == 0 {
			partitions += spec.Topics[t].Partitions
		}
	}
	megabytesOf := func(t int) float64 {
		return float64(total) / 1e6 * float64(spec.Topics[t].Partitions) / float64(partitions)
	}
	var changes []scenario.Override
	for i := range spec.Producers {
		p := &spec.Producers[i]
		rate := 0.0
		for _, t := range p.TopicIndexes() {
			rate += megabytesOf(t) / float64(producerCounts[t])
		}
		changes = append(changes, scenario.Override{
			Path:  "producers." + p.Name + ".rate",
			Value: format.DecimalToSixPlaces(rate/p.Config.CompressionRatio) + " MB/s",
		})
	}
	if len(changes) > 0 {
		return changes
	}
	var list []string
	for t := range spec.Topics {
		list = append(list, fmt.Sprintf("{name: %[1]q, topic: %[1]q, rate: %s MB/s, record_size: %d B, client: java}",
			spec.Topics[t].Name, format.DecimalToSixPlaces(megabytesOf(t)), int64(record)))
	}
	return []scenario.Override{{Path: "producers", Value: "[" + strings.Join(list, ", ") + "]"}}
}
