package timeline

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// addStall adds the timeline of the longest period in which a partition acknowledged nothing although records
// were waiting.
func (tl *builder) addStall() bool {
	var p int32
	var s eventlog.ProduceStall
	for i, other := range tl.LongestStallByPartition {
		if other.To-other.From > s.To-s.From && tl.matchesPartition(int32(i)) {
			p = int32(i)
			s = other
		}
	}
	if s.To == s.From {
		return false
	}
	tl.Title = fmt.Sprintf("Writes to %s stalled for %s (from %s to %s), the longest stall of its topic in this %s.",
		tl.Partitions[p].Name, format.Duration(s.To-s.From), formatTime(s.From), formatTime(s.To), tl.runNoun())
	tl.addStallStartStep(p, s)
	id, count := tl.pendingRecords(s.To, func(r *eventlog.Record) bool { return tl.Batches[r.Batch].Partition == p })
	if count > 0 {
		which := "the oldest of " + format.Count(count, "record") + " that wait"
		if count == 1 {
			which = "the only record that waits"
		}
		tl.addStep(tl.Records[id].At, "the application produces %s. It is %s until the stall ends",
			tl.recordName(id), which)
		tl.addWriteSteps(&tl.Records[id], s.To)
	}
	tl.addClusterSteps(p, s.From, s.To, -1)
	tl.addStallEndStep(p, s)
	return true
}

// formatTime formats a time of the run to the millisecond.
func formatTime(at time.Duration) string {
	const decimals = 3
	return format.DurationInSeconds(at, decimals)
}

func (tl *builder) addStallStartStep(p int32, s eventlog.ProduceStall) {
	for i := range tl.BatchCompletions {
		e := &tl.BatchCompletions[i]
		if e.At == s.From && e.Outcome == eventlog.Acked && tl.Batches[e.Batch].Partition == p {
			tl.addStep(s.From, "the last acknowledgement of %s before the stall", tl.Partitions[p].Name)
			return
		}
	}
	if s.From == tl.Spec.Warmup && !tl.IsSample {
		tl.addStep(s.From, "the warm-up ends, and the stall begins to count")
		return
	}
	tl.addStep(s.From, "a record is waiting for %s, and the stall begins", tl.Partitions[p].Name)
}

func (tl *builder) addStallEndStep(p int32, s eventlog.ProduceStall) {
	failed := false
	for i := range tl.BatchCompletions {
		e := &tl.BatchCompletions[i]
		if e.At != s.To || tl.Batches[e.Batch].Partition != p {
			continue
		}
		if e.Outcome == eventlog.Acked {
			tl.addStep(s.To, "writes to %s are acknowledged again, and the stall ends", tl.Partitions[p].Name)
			return
		}
		failed = true
	}
	if failed {
		tl.addStep(s.To, "the last waiting record fails, which ends the stall")
		return
	}
	tl.addStep(s.To, "the %s ends while writes are still stalled", tl.runNoun())
}

// addLag adds the timeline of the record that waited longest for the query's group.
func (tl *builder) addLag() bool {
	group := tl.groupNamed(tl.query.Group)
	if group < 0 {
		return false
	}
	last, found := tl.longestWaitFor(group)
	if !found {
		return false
	}
	r := &tl.Records[last.Record]
	p := last.Partition
	tl.Title = fmt.Sprintf("Group %s lagged most on %s: a record produced at %s waited for %s.",
		tl.query.Group, tl.Partitions[p].Name, formatTime(r.At), format.RoundedDuration(last.At-r.At))
	tl.addStep(r.At, "the application produces %s", tl.recordName(last.Record))
	tl.addWriteSteps(r, last.At)
	if last.Member == eventlog.NoIndex {
		tl.addStep(last.At, "the %s ends, and %s has not processed it", tl.runNoun(), tl.query.Group)
	} else {
		tl.addStep(last.At, "%s processes it", tl.MemberName(last.Member))
	}
	tl.addConsumerGroupSteps(group, p, r.At-time.Second, last.At)
	tl.addClusterSteps(p, r.At, last.At, -1)
	tl.addServiceFaultSteps(tl.Spec.Groups[group].Processing.Calls, r.At, last.At)
	return true
}

// longestWaitFor returns the processing of the record that was oldest when a group processed it. For a record
// that was still waiting at the end of the run, Member is eventlog.NoIndex.
func (tl *builder) longestWaitFor(group int32) (longest eventlog.ProcessedRecord, found bool) {
	var longestAge time.Duration
	isDone := make([]bool, len(tl.Records))
	current := group
	identify := func(id int32) int32 { return id }
	if x := tl.failoverOf(group); x != nil { // The standby has copies of the records that the group processed before.
		current = x.to
		identify = tl.OriginalOf
	}
	if f := tl.Spec.Groups[group].Processing.Failing; f != nil && f.Then == scenario.RetryTopic {
		for _, x := range tl.ProcessingFailures { // A record in a retry topic does not count as lag.
			isDone[identify(x.Record)] = isDone[identify(x.Record)] || tl.isMemberOf(x.Member, group)
		}
	}
	consider := func(x eventlog.ProcessedRecord) {
		age := x.At - tl.Records[x.Record].At
		if !isDone[identify(x.Record)] && age > longestAge && x.At >= tl.Spec.Warmup {
			longest = x
			longestAge = age
		}
		isDone[identify(x.Record)] = true
	}
	for _, x := range tl.ProcessedRecords {
		if tl.isMemberOf(x.Member, group) {
			consider(x)
		}
	}
	// If the group has processed nothing, it has also waited for the records that count as lost.
	hasProcessed := longestAge > 0
	for id, r := range tl.Records {
		if (hasProcessed && r.Outcome != eventlog.InFlight) || r.Batch == eventlog.NoIndex {
			continue
		}
		if b := &tl.Batches[r.Batch]; b.AppendCount > 0 && tl.groupReadsPartition(int(current), b.Partition) {
			end := eventlog.Series{At: tl.EndTime, LastAt: tl.EndTime, Count: r.Count}
			consider(eventlog.ProcessedRecord{
				Series: end, Member: eventlog.NoIndex, Record: int32(id), Partition: b.Partition,
			})
		}
	}
	return longest, longestAge > 0
}
