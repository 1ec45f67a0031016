package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func onFailureChoices() []enumChoice[scenario.FailureAction] {
	return enumChoices(scenario.BlockAndRetry, scenario.SkipRecord, scenario.DeadLetter, scenario.RetryTopic)
}

type rawProcessingFailures struct {
	failingFraction yamlValue[float64]
	duration        yamlValue[time.Duration]
}

func processingFailuresSchema(f *rawProcessingFailures) mapSchema {
	return mapSchema{"failures", []mapField{
		{"share", "of the records, as in 0.5 %", true, ratioDecoder(&f.failingFraction, 0, 1)},
		{"lasts", "for how long from the first try on each try fails, as in 20 s; forever: nobody can ever process them", true, durationOrForeverDecoder(&f.duration)},
	}}
}

// durationOrForeverDecoder decodes a duration or the word forever.
func durationOrForeverDecoder(dst *yamlValue[time.Duration]) decoder {
	limited := durationDecoder(dst, 0)
	return decoder{
		schema: func() *jsonSchema {
			s := limited.schema()
			s.OneOf = append(s.OneOf, &jsonSchema{Enum: []string{"forever"}})
			return s
		},
		decode: func(r *parser, label string, n *node) {
			if n.kind == scalarNode && n.text == "forever" {
				dst.set(n, scenario.Forever)
				return
			}
			limited.decode(r, label, n)
		},
	}
}

type rawRetries struct {
	backoffs    yamlValue[[]yamlValue[time.Duration]]
	onExhausted yamlValue[scenario.FailureAction]
}

// maxRetryBackoffs is the maximum length of the retries.after list. The simulation of a retry topic
// tracks the records of each backoff separately, so the list must stay short.
const maxRetryBackoffs = 50

func retriesSchema(f *rawRetries) mapSchema {
	return mapSchema{"retries", []mapField{
		{"after", "the pause before each further try, as in [10 s, 1 min]", true, listDecoder(&f.backoffs, maxRetryBackoffs, func(d *yamlValue[time.Duration]) decoder { return durationDecoder(d, 0) })},
		{"then", "what becomes of a record that has failed at all of them", true, enumDecoder(&f.onExhausted, onFailureChoices()[:scenario.RetryTopic-1]...)},
	}}
}

type rawForwardTarget struct{ topic, cluster yamlValue[string] }

func forwardSchema(f *rawForwardTarget) mapSchema {
	return mapSchema{"forward", []mapField{
		{"topic", "the topic that the records are copied into", true, referenceDecoder(&f.topic)},
		{"cluster", "which of clusters that is in, if several others have one of that name", false, nameDecoder(&f.cluster)},
	}}
}

// forwardDecoder decodes the forward key: a topic name, or a map with a topic and a cluster.
func forwardDecoder(dst *yamlValue[rawForwardTarget]) decoder {
	return unionDecoder{scalar: referenceDecoder(&dst.val.topic), object: mapDecoder(dst, forwardSchema)}.toDecoder()
}

type rawNodePool struct {
	membersPerNode, spareNodes                 yamlValue[int]
	startupTime, idleTimeout, podEvictionDelay yamlValue[time.Duration]
	isSpareReserved                            yamlValue[bool]
	poolName                                   yamlValue[string]
}

func nodePoolSchema(f *rawNodePool) mapSchema {
	return mapSchema{"nodes", []mapField{
		{"members", "how many members a node has room for, or pods if the group has a concurrency", true, intDecoder(&f.membersPerNode, 1, maxClients)},
		{"start", "how long a new node takes until members can start on it, as in 3 min", true, durationDecoder(&f.startupTime, 0)},
		{"spare", "how many empty nodes are kept ready; a new one is ordered as soon as their room is used; 0", false, intDecoder(&f.spareNodes, 0, maxSpareNodes)},
		{"reserved", "whether the spare room is for this group alone, and not for whichever group of the pool comes first; false", false, boolDecoder(&f.isSpareReserved)},
		{"pool", "groups with the same name here share their nodes; without one, all groups of a cluster whose nodes are alike", false, nameDecoder(&f.poolName)},
		{"idle", "after how long an empty node that nobody needs is removed; 10 min", false, durationDecoder(&f.idleTimeout, 0)},
		{"evict_after", "from the loss of a node until its members are started elsewhere; 0 s", false, durationDecoder(&f.podEvictionDelay, 0)},
	}}
}

// Limits on the spare capacity of a node pool, in nodes and in members. Both are far above any
// realistic value.
const (
	maxSpareNodes   = 1_000
	maxSpareMembers = maxClients
)

type rawStandbyTarget struct {
	topic, cluster               yamlValue[string]
	failoverAfter, failbackAfter yamlValue[time.Duration]
}

func standbySchema(f *rawStandbyTarget) mapSchema {
	return mapSchema{"a standby", []mapField{
		{"topic", "a topic of another cluster", true, referenceDecoder(&f.topic)},
		{"cluster", "which of clusters that is in, if several others have one of that name", false, nameDecoder(&f.cluster)},
		{"after", "for how long nothing must have been acknowledged before new records go there; 30 s", false, durationDecoder(&f.failoverAfter, 0)},
		{"back", "for how long the first cluster must have been well again before they come back; 10 min", false, durationDecoder(&f.failbackAfter, 0)},
	}}
}

type rawConsumerState struct {
	size               yamlValue[unit.Bytes]
	checkpointInterval yamlValue[time.Duration]
	restoreRate        yamlValue[unit.ByteRate]
}

func consumerStateSchema(f *rawConsumerState) mapSchema {
	return mapSchema{"state", []mapField{
		{"size", "of all members together, as in 20 GB: who takes over loads its share first", true, sizeDecoder(&f.size, quantity.MaxSizeBytes)},
		{"checkpoint", "how often it is saved, with the position up to which it counts; 1 min", false, durationDecoder(&f.checkpointInterval, time.Millisecond)},
		{"restore", "how fast a member loads what it takes over: its disk and its store decide that; 200 MB/s", false, throughputDecoder(&f.restoreRate)},
	}}
}
