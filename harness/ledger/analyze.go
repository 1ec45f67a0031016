package ledger

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// SampleInterval is the interval at which consumer lag and group size are sampled, starting at
// scenario time 0. The batch model uses the same interval.
const SampleInterval = 50 * time.Millisecond

// A runTime is a time relative to scenario time 0. It is negative for events during setup.
type runTime = time.Duration

// A runAnalyzer holds the intermediate state while the observations of one run are turned into a
// result.
type runAnalyzer struct {
	observed  *Observations
	spec      *scenario.Spec
	end       runTime // end of the run
	loadEnd   runTime // time at which load generation stops
	warmupEnd runTime // end of the warm-up period
	// drainedAt is the first sample time after the load at which every record had a final outcome.
	// It is the end of the run if that never happened.
	drainedAt runTime

	producers           []producerLedger
	forwarded           []*forwardedRecord
	forwardedByID       map[journal.RecordID]int // index into forwarded; never iterated
	topics              []topicLedger
	groups              []groupLedger
	services            serviceLedger
	faults              faultHistory
	seriesLayout        tally.SeriesLayout
	watermarkSamples    []watermarkSample // sorted by time
	nextWatermarkSample int               // index of the first unprocessed watermark sample
	disturbances        []string          // warnings about external disturbances
	warnings            []string          // warnings other than disturbances
}

// Analyze computes the result of one repetition on real Kafka from its observations. The result has
// the same metrics and time series as the batch model produces for the Spec, with the same names
// and in the same order. Metrics that cannot be measured, such as loss bounds, are marked as not
// observed. External disturbances are reported as warnings that result.ParseDisturbedWarning
// recognizes.
//
// Like a simulated run, the run ends at the first sample time after the load at which every record
// has a final outcome, and no later than o.End. That is slightly before the harness detects that
// the run is complete.
//
// Analyze returns an error if the observations are inconsistent, so that a record would have no
// outcome or more than one. Examples are a record that no producer sent and a journal with a gap.
func Analyze(o *Observations) (result.Replication, error) {
	a := &runAnalyzer{observed: o, spec: o.Spec}
	r, err := a.analyze()
	if err == nil && a.drainedAt < a.end {
		trimmed := *o
		trimmed.End = o.Zero.Add(a.drainedAt)
		r, err = (&runAnalyzer{observed: &trimmed, spec: o.Spec}).analyze()
	}
	if err != nil {
		return result.Replication{}, fmt.Errorf("account: %w", err)
	}
	return r, nil
}

// analyze makes one pass over all observations and returns the result.
func (a *runAnalyzer) analyze() (result.Replication, error) {
	a.end, a.loadEnd = a.toRunTime(a.observed.End), min(a.toRunTime(a.observed.LoadEnd), a.toRunTime(a.observed.End))
	a.warmupEnd, a.drainedAt = a.spec.Warmup, a.end
	if a.end <= 0 {
		return result.Replication{}, errors.New("the run was over before its time 0")
	}
	for _, step := range []func() error{
		a.readServices, a.readProducers, a.readForwardedRecords, a.readFaultHistory, a.readPartitions, a.readLogs, a.readGroups,
	} {
		if err := step(); err != nil {
			return result.Replication{}, err
		}
	}
	series := a.replay()
	if err := a.classifyRecords(); err != nil {
		return result.Replication{}, err
	}
	counts := a.buildCounts()
	a.warnings = append(a.warnings, counts.UnfinishedWarnings()...)
	a.detectDisturbances()
	out := result.Replication{
		Index: a.observed.Index, Observations: counts.Observations(), Series: series,
		Warnings: slices.Concat(a.disturbances, a.warnings),
	}
	return out, result.CheckConservation(out)
}

// toRunTime converts a wall-clock time, as used in journals and logs, to a time relative to
// scenario time 0.
func (a *runAnalyzer) toRunTime(t time.Time) runTime { return a.unixToRunTime(t.UnixNano()) }

// unixToRunTime converts a journal timestamp in Unix nanoseconds to a time relative to scenario
// time 0.
func (a *runAnalyzer) unixToRunTime(unix int64) runTime {
	return runTime(unix - a.observed.Zero.UnixNano())
}

// addDisturbance records a warning that an external cause disturbed the repetition.
func (a *runAnalyzer) addDisturbance(format string, args ...any) {
	a.disturbances = append(a.disturbances, result.DisturbedWarning(a.observed.Index+1, fmt.Sprintf(format, args...)))
}

// partitionName formats a partition as Kafka's logs do, for example "events-0".
func (a *runAnalyzer) partitionName(p Partition) string {
	return fmt.Sprintf("%s-%d", a.spec.Topics[p.Topic].Name, p.Partition)
}

// hasPartition reports whether p is one of the scenario's partitions.
func (a *runAnalyzer) hasPartition(p Partition) bool {
	return int(p.Topic) < len(a.spec.Topics) && p.Partition >= 0 && int(p.Partition) < a.spec.Topics[p.Topic].Partitions
}

// partition returns the ledger of p, which must be one of the scenario's partitions.
func (a *runAnalyzer) partition(p Partition) *partitionLedger {
	return &a.topics[p.Topic].partitions[p.Partition]
}

// eachPartition calls visit for every partition of the scenario.
func (a *runAnalyzer) eachPartition(visit func(at Partition, b *partitionLedger)) {
	for t := range a.topics {
		for p := range a.topics[t].partitions {
			visit(Partition{uint16(t), int32(p)}, &a.topics[t].partitions[p])
		}
	}
}

// journalsOf returns the journals of a client process, sorted by incarnation. A member of 0 matches
// all members.
func (a *runAnalyzer) journalsOf(role string, index, member int) (files []*journal.File) {
	for i := range a.observed.Journals {
		h := &a.observed.Journals[i].Header
		if h.Role == role && h.Index == index && (member == 0 || h.Member == member) {
			files = append(files, &a.observed.Journals[i])
		}
	}
	slices.SortStableFunc(files, func(x, y *journal.File) int { return x.Header.Incarnation - y.Header.Incarnation })
	return files
}

// findKillTime returns when a fault killed a client process that did not shut down cleanly. That is
// the time of the first fault of the given kind that matches isTarget and took effect at or after
// last, the time of the final journal entry.
func (a *runAnalyzer) findKillTime(kind scenario.FaultKind, last runTime, isTarget func(t *scenario.Target) bool) (runTime, bool) {
	// A journal entry that was being written when the fault was recorded can have a slightly later
	// timestamp than the fault.
	const slack = 100 * time.Millisecond
	first, found := runTime(0), false
	for i := range a.observed.Faults {
		f := &a.observed.Faults[i]
		s := &a.spec.Faults[f.Index]
		if s.Kind != kind || f.At.IsZero() || !isTarget(&s.Target) {
			continue
		}
		if at := a.toRunTime(f.At); at >= last-slack && (!found || at < first) {
			first, found = at, true
		}
	}
	return first, found
}

// buildCounts collects the counts of all producers, topics, groups, services and brokers.
func (a *runAnalyzer) buildCounts() *tally.Counts {
	s := &tally.Counts{Spec: a.spec, LoadDuration: a.loadEnd, Fencings: a.countFencings(), Operations: a.observed.Operations}
	for p := range a.producers {
		s.Producers = append(s.Producers, tally.Producer{RecordCounts: a.producers[p].counts, Latency: &a.producers[p].latency})
	}
	for t := range a.topics {
		s.Topics = append(s.Topics, a.topics[t].counts())
	}
	for g := range a.groups {
		s.Groups = append(s.Groups, a.groups[g].counts(a.spec.Groups[g].Topics))
	}
	a.addServiceCounts(s)
	a.addBrokerUsage(s)
	return s
}
