// Package timeline lists the events around one lost, duplicated or delayed record, from the event log of a
// run. The caller selects the record by its topic, group and way. A timeline adds detail to a cause that the
// model measured, and never determines one.
package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// A Query selects what a timeline is about. An empty field matches everything.
type Query struct {
	Metric                 string // without labels
	Topic, Producer, Group string
	Way                    way.Way
}

// A Timeline describes one lost, duplicated or delayed record, or one stall.
type Timeline struct {
	Title string // one sentence
	Steps []Step // in chronological order
}

// A Step is one event of a timeline. At is measured from the start of the run.
type Step struct {
	At          time.Duration
	Description string

	isBackground bool // a cluster or group event, which a long timeline may omit
}

// Covers reports whether a metric can have a timeline.
func Covers(metric string) bool { return stepsOf(metric) != nil }

// Of returns the timeline of the first loss or duplicate, or of the longest stall or lag, that matches a
// query. It returns false if the log has none.
func Of(log *eventlog.Log, q Query) (Timeline, bool) {
	tl := &builder{Log: log, query: q}
	addSteps := stepsOf(q.Metric)
	if addSteps == nil || !addSteps(tl) {
		return Timeline{}, false
	}
	if log.Incomplete {
		tl.Title += " The run was too long to record completely, so the timeline may be missing its end."
	}
	tl.sortAndTrim()
	return tl.Timeline, true
}

// stepsOf returns the function that builds the timeline of a metric, or nil.
func stepsOf(metric string) func(*builder) bool {
	for _, outcome := range eventlog.LossOutcomes {
		if outcome.MetricName() == metric {
			return func(tl *builder) bool { return tl.addLoss(outcome) }
		}
	}
	return map[string]func(*builder) bool{
		metricname.RecordsDuplicatedProduced: (*builder).addDuplicateWrite,
		metricname.RecordsDuplicatedConsumed: (*builder).addDuplicateProcessing,
		metricname.ProduceStall:              (*builder).addStall,
		metricname.LagTime:                   (*builder).addLag,
		metricname.RequestsFailed:            (*builder).addServiceSaturation,
		metricname.RequestsDropped:           (*builder).addServiceSaturation,
		metricname.RequestsInFlightAtEnd:     (*builder).addServiceSaturation,
	}[metric]
}

// A builder collects the steps of a Timeline from the event log of one run.
type builder struct {
	*eventlog.Log
	Timeline
	query Query
}

// addStep adds an event that concerns the record or stall.
func (tl *builder) addStep(at time.Duration, format string, args ...any) {
	tl.Steps = append(tl.Steps, Step{At: at, Description: fmt.Sprintf(format, args...)})
}

// addBackgroundStep adds an event of the cluster or of a consumer group.
func (tl *builder) addBackgroundStep(at time.Duration, format string, args ...any) {
	tl.Steps = append(tl.Steps, Step{at, fmt.Sprintf(format, args...), true})
}

// maxBackgroundSteps is the number of cluster events that a timeline shows, apart from injected faults.
const maxBackgroundSteps = 24

// sortAndTrim sorts the steps by time and omits the middle of a long series of cluster events.
func (tl *builder) sortAndTrim() {
	slices.SortStableFunc(tl.Steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	var background []int
	for i := range tl.Steps {
		if tl.Steps[i].isBackground {
			background = append(background, i)
		}
	}
	if len(background) <= maxBackgroundSteps {
		return
	}
	startsBrokerFault := func(i int) bool {
		return slices.ContainsFunc(tl.Faults, func(f eventlog.Fault) bool {
			return f.IsStart && f.At == tl.Steps[i].At && f.Node < tl.ProducerNode(0)
		})
	}
	omitted := slices.DeleteFunc(background[maxBackgroundSteps/2:len(background)-maxBackgroundSteps/2],
		startsBrokerFault)
	if len(omitted) <= 1 {
		return
	}
	tl.Steps[omitted[0]].Description = fmt.Sprintf("… %d more cluster events are omitted", len(omitted))
	var kept []Step
	for i, step := range tl.Steps {
		if _, isOmitted := slices.BinarySearch(omitted[1:], i); !isOmitted {
			kept = append(kept, step)
		}
	}
	tl.Steps = kept
}

// topicOf returns the topic of a partition, or the source of a retry topic. It is nil for an internal topic.
func (tl *builder) topicOf(p int32) *scenario.Topic {
	if topic := tl.Partitions[p].Topic; int(topic) < len(tl.Spec.Topics) {
		return &tl.Spec.Topics[topic]
	}
	return tl.Partitions[p].RetrySourceTopic
}

func (tl *builder) matchesPartition(p int32) bool {
	topic := tl.topicOf(p)
	return topic != nil && (tl.query.Topic == "" || topic.Name == tl.query.Topic)
}

func (tl *builder) matchesGroup(group int32) bool {
	return tl.query.Group == "" || tl.Spec.Groups[group].Name == tl.query.Group
}

func (tl *builder) matchesWay(w way.Way) bool { return tl.query.Way == way.None || w == tl.query.Way }

// matchesRecord reports whether a record has the query's producer and topic. A record that was never added to
// a batch belongs to all topics of its producer.
func (tl *builder) matchesRecord(id int32) bool {
	p := tl.producerOf(id)
	switch batch := tl.Records[id].Batch; {
	case tl.query.Producer != "" && p.Name != tl.query.Producer:
		return false
	case batch != eventlog.NoIndex:
		return tl.matchesPartition(tl.Batches[batch].Partition)
	}
	return tl.query.Topic == "" ||
		slices.ContainsFunc(p.TopicIndexes(), func(t int) bool { return tl.Spec.Topics[t].Name == tl.query.Topic })
}

// firstRecord returns the first record that matches a predicate and whose original matches the query, and the number of
// such records.
func (tl *builder) firstRecord(matches func(*eventlog.Record) bool) (id int32, count int) {
	for i := range slices.Backward(tl.Records) {
		if r := &tl.Records[i]; matches(r) && tl.matchesRecord(tl.OriginalOf(int32(i))) {
			if count == 0 || r.At <= tl.Records[id].At {
				id = int32(i)
			}
			count += int(r.Count)
		}
	}
	return id, count
}

// recordName describes a record by its producer and its 1-based position among that producer's
// records.
func (tl *builder) recordName(id int32) string {
	named := &tl.Records[id]
	number := 1
	for i := range tl.Records {
		switch r := &tl.Records[i]; {
		case r.Producer != named.Producer:
		case i < int(id):
			number += int(r.CountBefore(named.At + 1))
		default:
			number += int(r.CountBefore(named.At))
		}
	}
	return fmt.Sprintf("record %s of %s", format.Int(number), tl.ProducerName(tl.Records[id].Producer))
}

// formatRecordCountPhrase returns "the first of n records that were", or "the only one that was" if
// n is 1. The caller appends the outcome, such as "lost".
func formatRecordCountPhrase(n int) string {
	if n == 1 {
		return "the only one that was"
	}
	return "the first of " + format.Count(n, "record") + " that were"
}

// runNoun returns the word for what the event log covers: "run" or "sample".
func (tl *builder) runNoun() string {
	if tl.IsSample {
		return "sample"
	}
	return "run"
}
