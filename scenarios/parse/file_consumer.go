package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func onFailures() []word[scenario.OnFailure] {
	return enumWords(scenario.Block, scenario.Skip, scenario.DeadLetter, scenario.RetryTopic)
}

type fileFailures struct {
	share value[float64]
	lasts value[time.Duration]
}

func failuresShape(f *fileFailures) shape {
	return shape{"failures", []field{
		{"share", "of the records, as in 0.5 %", true, ratioForm(&f.share, 0, 1)},
		{"lasts", "for how long from the first try on each try fails, as in 20 s; forever: nobody can ever process them", true, lastingForm(&f.lasts)},
	}}
}

// lastingForm is a duration, or forever.
func lastingForm(dst *value[time.Duration]) form {
	limited := durationForm(dst, 0)
	return form{
		schema: func() *schema {
			s := limited.schema()
			s.OneOf = append(s.OneOf, &schema{Enum: []string{"forever"}})
			return s
		},
		read: func(r *reader, what string, n *node) {
			if n.kind == scalarNode && n.text == "forever" {
				dst.set(n, scenario.Forever)
				return
			}
			limited.read(r, what, n)
		},
	}
}

type fileRetries struct {
	after value[[]value[time.Duration]]
	then  value[scenario.OnFailure]
}

// mostRetries is how many pauses there may be: each has its own part of a retry topic.
const mostRetries = 50

func retriesShape(f *fileRetries) shape {
	return shape{"retries", []field{
		{"after", "the pause before each further try, as in [10 s, 1 min]", true, listForm(&f.after, mostRetries, func(d *value[time.Duration]) form { return durationForm(d, 0) })},
		{"then", "what becomes of a record that has failed at all of them", true, wordForm(&f.then, onFailures()[:scenario.RetryTopic-1]...)},
	}}
}

type fileForward struct{ topic, cluster value[string] }

func forwardShape(f *fileForward) shape {
	return shape{"forward", []field{
		{"topic", "the topic that the records are copied into", true, referenceForm(&f.topic)},
		{"cluster", "which of clusters that is in, if several others have one of that name", false, nameForm(&f.cluster)},
	}}
}

// forwardForm is a topic's name, or a map that also has its cluster.
func forwardForm(dst *value[fileForward]) form {
	return eitherForm{scalar: referenceForm(&dst.is.topic), object: mapForm(dst, forwardShape)}.form()
}

type fileNodes struct {
	members, spare          value[int]
	start, idle, evictAfter value[time.Duration]
	reserved                value[bool]
	pool                    value[string]
}

func nodesShape(f *fileNodes) shape {
	return shape{"nodes", []field{
		{"members", "how many members a node has room for, or pods if the group has a concurrency", true, wholeForm(&f.members, 1, maxClients)},
		{"start", "how long a new node takes until members can start on it, as in 3 min", true, durationForm(&f.start, 0)},
		{"spare", "how many empty nodes are kept ready; a new one is ordered as soon as their room is used; 0", false, wholeForm(&f.spare, 0, maxSpare)},
		{"reserved", "whether the spare room is for this group alone, and not for whichever group of the pool comes first; false", false, flagForm(&f.reserved)},
		{"pool", "groups with the same name here share their nodes; without one, all groups of a cluster whose nodes are alike", false, nameForm(&f.pool)},
		{"idle", "after how long an empty node that nobody needs is removed; 10 min", false, durationForm(&f.idle, 0)},
		{"evict_after", "from the loss of a node until its members are started elsewhere; 0 s", false, durationForm(&f.evictAfter, 0)},
	}}
}

// maxSpare is far above what anybody keeps empty, and maxSpareRoom is the same in members.
const (
	maxSpare     = 1_000
	maxSpareRoom = maxClients
)

type fileStandby struct {
	topic, cluster value[string]
	after, back    value[time.Duration]
}

func standbyShape(f *fileStandby) shape {
	return shape{"a standby", []field{
		{"topic", "a topic of another cluster", true, referenceForm(&f.topic)},
		{"cluster", "which of clusters that is in, if several others have one of that name", false, nameForm(&f.cluster)},
		{"after", "for how long nothing must have been acknowledged before new records go there; 30 s", false, durationForm(&f.after, 0)},
		{"back", "for how long the first cluster must have been well again before they come back; 10 min", false, durationForm(&f.back, 0)},
	}}
}

type fileState struct {
	size       value[unit.Bytes]
	checkpoint value[time.Duration]
	restore    value[unit.ByteRate]
}

func stateShape(f *fileState) shape {
	return shape{"state", []field{
		{"size", "of all members together, as in 20 GB: who takes over loads its share first", true, sizeForm(&f.size, quantity.MaxSize)},
		{"checkpoint", "how often it is saved, with the position up to which it counts; 1 min", false, durationForm(&f.checkpoint, time.Millisecond)},
		{"restore", "how fast a member loads what it takes over: its disk and its store decide that; 200 MB/s", false, throughputForm(&f.restore)},
	}}
}
