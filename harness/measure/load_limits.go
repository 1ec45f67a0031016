package measure

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/reduction"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

const (
	// carriedRatePerCore is the small records per second that brokers and batching clients handle on each shared core.
	carriedRatePerCore = 10_000
	// maxRecordsInKeptJournals limits the raw data of a repetition to about 200 MB.
	maxRecordsInKeptJournals = 1e6
	// scheduleTimePerRecord covers drawing and writing a record's schedule, on a busy machine.
	scheduleTimePerRecord = 2 * time.Microsecond
	// bytesPerObservation is the memory for a record being sent, acknowledged or processed: its entry in a journal,
	// which is kept in memory, and the analysis of that entry.
	bytesPerObservation = 500
)

// maxRates has the records per second that one process of a library's client program may send or process. It
// journals each of them.
var maxRates = map[scenario.Client]float64{
	scenario.FranzGo:     100_000,
	scenario.Java:        50_000,
	scenario.Sarama:      20_000,
	scenario.KafkaGo:     20_000,
	scenario.Librdkafka:  5000,
	scenario.KafkaPython: 2000,
	scenario.AIOKafka:    2000,
	scenario.KafkaJS:     600, // the rate of a small copy
}

// unsupportedRateReasons describes each client whose program cannot keep up with its traffic.
func unsupportedRateReasons(spec *scenario.Spec) (reasons []string) {
	check := func(client string, library scenario.Client, rate float64) {
		if limit := maxRates[library]; rate > limit {
			reasons = append(reasons, fmt.Sprintf(
				"%s has %s records/s, and the harness carries %s with %s; lower the rate",
				client, format.Number(rate), format.Number(limit), library.Name()))
		}
	}

	for i := range spec.Producers {
		p := &spec.Producers[i]
		check("producer "+p.Name, p.Client, peakRateOf(spec, p))
	}
	for i := range spec.Groups {
		g := &spec.Groups[i]
		rate := 0.0
		for k := range spec.Producers {
			if p := &spec.Producers[k]; receivesRecordsOf(spec, g, p) {
				rate += peakRateOf(spec, p)
			}
		}
		check("each consumer of group "+g.Name, g.Client, rate/float64(maxActiveMembers(spec, g)))
	}
	return reasons
}

// topicsOf returns the topic of a producer, and those to which groups forward its records.
func topicsOf(spec *scenario.Spec, p *scenario.Producer) []int {
	topics := []int{p.Topic}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Forward != nil && slices.Contains(g.Topics, p.Topic) {
			topics = append(topics, *g.Forward)
		}
	}
	return topics
}

func receivesRecordsOf(spec *scenario.Spec, g *scenario.Group, p *scenario.Producer) bool {
	return slices.ContainsFunc(topicsOf(spec, p), func(topic int) bool { return slices.Contains(g.Topics, topic) })
}

// maxActiveMembers returns how many members can share a group's records.
func maxActiveMembers(spec *scenario.Spec, g *scenario.Group) int {
	members := max(1, g.MaxMembers())
	if g.IsShareGroup() {
		return members
	}

	partitions := 0
	for _, topic := range g.Topics {
		partitions += spec.Topics[topic].Partitions
	}
	return min(members, partitions)
}

// peakRateOf returns 0 for a producer without a schedule, which sends only as fast as it can.
func peakRateOf(spec *scenario.Spec, p *scenario.Producer) float64 {
	if !p.Arrivals.IsOpenLoop() {
		return 0
	}
	return reduction.PeakRate(&p.Rate, spec.Duration)
}

// countRecordsOf returns the number of a producer's scheduled records.
func countRecordsOf(spec *scenario.Spec, p *scenario.Producer) float64 {
	if !p.Arrivals.IsOpenLoop() {
		return 0
	}

	curve := workload.NewCurve(p.Rate, spec.Duration)
	return curve.Integral(curve.End())
}

func countRecords(spec *scenario.Spec) (records float64) {
	for i := range spec.Producers {
		records += countRecordsOf(spec, &spec.Producers[i])
	}
	return records
}

// scheduleHeadStart returns the time that it takes to prepare the records of all producers.
func scheduleHeadStart(spec *scenario.Spec) time.Duration {
	return time.Duration(countRecords(spec)) * scheduleTimePerRecord
}

// CheckCapacity returns an error if a scenario would leave an engine no spare CPU time or memory. It is for choosing
// a load, and is stricter than what a measurement accepts.
func CheckCapacity(spec *scenario.Spec, cores int, memory int64) error {
	const spareMemoryFactor = 1.5
	if needed := spareMemoryFactor * estimateMemory(spec); needed > float64(memory) {
		return fmt.Errorf("this load needs an engine with about %s of memory, and it has %s",
			format.RoundedBytes(needed), format.RoundedBytes(float64(memory)))
	}

	rate := countRecords(spec) / spec.Duration.Seconds()
	if limit := carriedRatePerCore * float64(cores); math.Round(rate) > limit {
		return fmt.Errorf("the engine's cores carry only %s records/s", format.Number(limit))
	}
	return nil
}

// estimateMemory returns the bytes that the logs and the journals of a repetition need.
func estimateMemory(spec *scenario.Spec) (needed float64) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		perRecord := 0.0
		for _, topic := range topicsOf(spec, p) {
			replicas := float64(spec.Topics[topic].ReplicationFactor)
			perRecord += replicas*float64(p.RecordSize.Mean) + 2*bytesPerObservation
		}
		for k := range spec.Groups {
			if receivesRecordsOf(spec, &spec.Groups[k], p) {
				perRecord += bytesPerObservation
			}
		}
		needed += countRecordsOf(spec, p) * perRecord
	}
	return needed
}

// checkMemory returns an error if a repetition does not fit in memory.
func checkMemory(spec *scenario.Spec, available int64) error {
	needed := estimateMemory(spec)
	if needed <= float64(available) {
		return nil
	}
	return fmt.Errorf("its records need about %s of memory, and the engine has %s; lower the rate or the duration",
		format.RoundedBytes(needed), format.RoundedBytes(float64(available)))
}
