package ledger

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// SampleInterval is the interval at which consumer lag and group size are sampled, starting at
// scenario time 0. The batch model uses the same interval.
const SampleInterval = 50 * time.Millisecond

// A scenarioTime is a time relative to scenario time 0. It is negative for events during setup.
type scenarioTime = time.Duration

// A runAnalyzer holds the intermediate state while the observations of one run are turned into a
// result.
type runAnalyzer struct {
	runObservations *RunObservations
	spec            *scenario.Spec
	runEnd          scenarioTime // end of the run
	loadEnd         scenarioTime // time at which load generation stops
	warmupEnd       scenarioTime // end of the warm-up period
	// drainedAt is the first lag sampling time, after load generation stops, at which every record
	// had a final outcome, such as delivered or lost. It is the end of the run if that never
	// happened.
	drainedAt scenarioTime

	producerLedgers  []producerLedger
	forwardedRecords []*forwardedRecord
	// maps a record ID to its index in forwardedRecords; never iterated
	forwardedIndexByID       map[journal.RecordID]int
	lineage                  lineage
	topicLedgers             []topicLedger
	groupLedgers             []groupLedger
	serviceHistory           serviceLedger
	faults                   faultHistory
	seriesLayout             tally.TimeSeriesLayout
	watermarkSamples         []watermarkSample // high watermarks reported by partition leaders, sorted by time
	nextWatermarkSampleIndex int               // index of the first unprocessed watermark sample
	disturbanceWarnings      []diag.Warning    // warnings about outside interference, such as clock jumps
	warnings                 []diag.Warning    // warnings not caused by outside interference
}

// Analyze computes the result of one repetition on real Kafka from its observations. The result has
// the same metrics and time series as the batch model produces for the Spec, with the same names
// and in the same order. Metrics that cannot be measured, such as loss bounds, are marked as not
// observed. External disturbances are reported as warnings of the kind
// diag.MeasurementDisturbed.
//
// Like a simulated run, the run ends at the first sample time after the load at which every record
// has a final outcome, and no later than o.RunEndTime. That is slightly before the harness detects
// that the run is complete.
//
// Analyze returns an error if the observations are inconsistent, so that a record would have no
// outcome or more than one. Examples are a record that no producer sent and a journal with a gap.
func Analyze(o *RunObservations) (result.Replication, error) {
	a := &runAnalyzer{runObservations: o, spec: o.Spec}
	r, err := a.analyze()
	if err == nil && a.drainedAt < a.runEnd {
		trimmed := *o
		trimmed.RunEndTime = o.ScenarioStart.Add(a.drainedAt)
		r, err = (&runAnalyzer{runObservations: &trimmed, spec: o.Spec}).analyze()
	}
	if err != nil {
		return result.Replication{}, fmt.Errorf("record accounting: %w", err)
	}
	return r, nil
}

// analyze computes the metrics, time series and warnings of the run from its journals, final logs
// and metadata history.
func (a *runAnalyzer) analyze() (result.Replication, error) {
	a.runEnd = a.toScenarioTime(a.runObservations.RunEndTime)
	a.loadEnd = min(a.toScenarioTime(a.runObservations.LoadEnd), a.toScenarioTime(a.runObservations.RunEndTime))
	a.warmupEnd = a.spec.Warmup
	a.drainedAt = a.runEnd
	if a.runEnd <= 0 {
		return result.Replication{}, errors.New("the run ended before the load began")
	}
	for _, step := range []func() error{
		a.readServices, a.readRoutes, a.readProducers, a.readForwardedRecords, a.readFaultHistory, a.readPartitions,
		a.indexFinalLogs, a.readConsumerGroups,
	} {
		if err := step(); err != nil {
			return result.Replication{}, err
		}
	}
	series := a.replayTimeline()
	if err := a.classifyRecords(); err != nil {
		return result.Replication{}, err
	}
	counts := a.collectRunCounts()
	a.detectDisturbances()
	warnings := slices.Concat(a.disturbanceWarnings, a.warnings, counts.UnfinishedActivityWarnings())
	out := result.Replication{
		Index: a.runObservations.RepetitionIndex, Observations: counts.MetricObservations(), Series: series,
		TypedWarnings: warnings, Paths: counts.Paths,
	}
	return out, result.CheckRecordConservation(out)
}

// toScenarioTime converts a wall-clock time, as used in journals and logs, to a time relative to
// scenario time 0.
func (a *runAnalyzer) toScenarioTime(t time.Time) scenarioTime {
	return a.unixToScenarioTime(t.UnixNano())
}

// unixToScenarioTime converts a journal timestamp in Unix nanoseconds to a time relative to scenario
// time 0.
func (a *runAnalyzer) unixToScenarioTime(unix int64) scenarioTime {
	return scenarioTime(unix - a.runObservations.ScenarioStart.UnixNano())
}

// addDisturbance records a warning that something outside the scenario, such as a clock jump,
// interfered with this run.
func (a *runAnalyzer) addDisturbance(format string, args ...any) {
	a.disturbanceWarnings = append(a.disturbanceWarnings,
		result.DisturbedMeasurementWarning(a.runObservations.RepetitionIndex+1, fmt.Sprintf(format, args...)))
}

// partitionName formats a partition as Kafka's logs do, for example "events-0".
func (a *runAnalyzer) partitionName(p Partition) string {
	return fmt.Sprintf("%s-%d", TopicName(a.spec, int(p.Topic)), p.Partition)
}

func (a *runAnalyzer) hasPartition(p Partition) bool {
	return int(p.Topic) < len(a.spec.Topics) && p.Partition >= 0 && int(p.Partition) < a.spec.Topics[p.Topic].Partitions
}

// partitionLedgerOf returns the recorded history and statistics of p, which must be one of the scenario's
// partitions.
func (a *runAnalyzer) partitionLedgerOf(p Partition) *partitionLedger {
	return &a.topicLedgers[p.Topic].partitions[p.Partition]
}

// forEachPartition calls visit for every partition of the scenario.
func (a *runAnalyzer) forEachPartition(visit func(at Partition, ledger *partitionLedger)) {
	for t := range a.topicLedgers {
		for p := range a.topicLedgers[t].partitions {
			visit(Partition{uint16(t), int32(p)}, &a.topicLedgers[t].partitions[p])
		}
	}
}

// journalsOf returns the journal files of the client processes with the given role, index and
// member number, sorted by incarnation. If member is 0, it returns the journals of all members.
func (a *runAnalyzer) journalsOf(role string, index, member int) (files []*journal.File) {
	for i := range a.runObservations.Journals {
		h := &a.runObservations.Journals[i].Header
		if h.Role == role && h.SpecIndex == index && (member == 0 || h.MemberNumber == member) {
			files = append(files, &a.runObservations.Journals[i])
		}
	}
	slices.SortStableFunc(files, func(x, y *journal.File) int { return x.Header.Incarnation - y.Header.Incarnation })
	return files
}

// findKillTime returns when an injected fault killed a client process, and whether such a fault
// exists. The parameter last is the time of the process's final journal entry. Among the faults for
// which kills is true, it picks the earliest one that does not precede last.
func (a *runAnalyzer) findKillTime(last scenarioTime, kills func(*scenario.Fault) bool) (scenarioTime, bool) {
	// Accept a fault that precedes the last journal entry by up to slack, because an entry that was
	// being written when the fault was recorded can have a slightly later timestamp.
	const slack = 100 * time.Millisecond
	first := scenarioTime(0)
	found := false
	for i := range a.runObservations.Faults {
		f := &a.runObservations.Faults[i]
		if f.At.IsZero() || !kills(&a.spec.Faults[f.FaultIndex]) {
			continue
		}
		if at := a.toScenarioTime(f.At); at >= last-slack && (!found || at < first) {
			first = at
			found = true
		}
	}
	return first, found
}

// collectRunCounts collects the counts of all producers, topics, groups, services and brokers.
func (a *runAnalyzer) collectRunCounts() *tally.Counts {
	s := &tally.Counts{
		Spec:               a.spec,
		LoadPhaseDuration:  a.loadEnd,
		BrokerFencingCount: a.countFencings(),
		ClusterOperations:  a.runObservations.ClusterOperations,
	}
	for p := range a.producerLedgers {
		s.Producers = append(s.Producers, tally.Producer{
			RecordCounts: a.producerLedgers[p].recordCounts, Latency: &a.producerLedgers[p].produceLatency,
		})
	}
	for t := range a.topicLedgers {
		s.Topics = append(s.Topics, a.topicLedgers[t].topicStatistics())
		s.Topics[t].Compaction.LogBytes = a.compactedLogBytes(t)
	}
	for g := range a.groupLedgers {
		s.Groups = append(s.Groups, a.groupLedgers[g].groupStatistics(&a.spec.Groups[g]))
		s.Groups[g].Windows = a.scoreWindows(&a.groupLedgers[g])
	}
	s.CrossZone = a.runObservations.CrossZone
	s.Tiered = a.tieredStorageCounts()
	s.Paths = a.lineage.counts
	s.Regions = a.regionCounts()
	a.addServiceCounts(s)
	a.addBrokerResourceUsage(s)
	return s
}
