package ledger

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/aggregation"
	"github.com/kafkasim/kafkasim/sim"
)

// scoreWindows compares the results that a group's Kafka Streams application emitted with the
// results of seeing each generated record exactly once. It returns nil if the group has no windows.
func (a *runAnalyzer) scoreWindows(g *groupLedger) *aggregation.Counts {
	rules := a.spec.Groups[g.groupIndex].Windows
	if rules == nil {
		return nil
	}
	emitted, lateRecords := g.finalWindowResults()
	counts := &aggregation.Counts{LateRecords: lateRecords}
	for _, results := range emitted {
		counts.Total += int64(len(results))
	}
	correct := int64(0)
	for session, times := range a.eventTimesBySession(g) { // Sums do not depend on the order of the map.
		slices.Sort(times)
		wrong, missing := aggregation.Compare(aggregation.Expected(rules, times), emitted[session])
		correct += int64(len(emitted[session]) - wrong)
		counts.Missing += int64(missing)
	}
	counts.Wrong = counts.Total - correct
	return counts
}

// finalWindowResults returns the last value that the group emitted for each window, by session ID,
// and the number of records that it dropped as late. Like a table that is fed from the application's
// output, it keeps a window until an update replaces or deletes it.
func (g *groupLedger) finalWindowResults() (resultsBySession map[int32][]aggregation.Result, lateRecords int64) {
	resultsBySession = map[int32][]aggregation.Result{}
	for i := range g.events {
		e := g.events[i].entry
		switch {
		case e == nil:
		case e.Kind == journal.RecordDroppedAsLate:
			lateRecords++
		case e.Kind == journal.WindowUpdated:
			session := int32(e.Offset)
			update := aggregation.Result{
				Start: sim.Time(e.ScheduledAtUnixNanos),
				End:   sim.Time(e.RecordID.SequenceNumber),
				Count: int64(e.Count),
			}
			results := slices.DeleteFunc(resultsBySession[session], func(r aggregation.Result) bool {
				return r.Start == update.Start && r.End == update.End
			})
			if update.Count > 0 {
				results = append(results, update)
			}
			resultsBySession[session] = results
		}
	}
	return resultsBySession, lateRecords
}

// eventTimesBySession returns the times of the records that were generated for a group, in whole
// milliseconds like Kafka's timestamps. As in the models, it leaves out the records that are still on
// their way when the run ends.
func (a *runAnalyzer) eventTimesBySession(g *groupLedger) map[int32][]sim.Time {
	times := map[int32][]sim.Time{}
	for _, p := range a.spec.ProducersReaching(&a.spec.Groups[g.groupIndex]) {
		for instance, records := range a.producerLedgers[p].recordsByInstance {
			for k := range records {
				if r := &records[k]; !a.isOnItsWayTo(g, r) {
					session := a.runObservations.RecordSessionIDs[p][instance][k]
					times[session] = append(times[session], sim.Time(r.scheduledAt.Truncate(time.Millisecond)))
				}
			}
		}
	}
	return times
}

// isOnItsWayTo reports whether a group has not processed a record by the end of the run, but still
// could.
func (a *runAnalyzer) isOnItsWayTo(g *groupLedger, r *trackedRecord) bool {
	switch {
	case r.processedByGroupMask&g.groupMaskBit != 0:
		return false
	case r.timesInLog == 0:
		return r.status == sendPending
	}
	return r.offset == unknownOffsetOrPartition || r.offset >= g.finalPosition(Partition{r.topicIndex, r.partition})
}
