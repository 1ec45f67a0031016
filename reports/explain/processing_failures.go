package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// findProcessingFailure returns a group's failure to process a record, or nil if there was none.
func (ex *explainer) findProcessingFailure(record, group int32) *eventlog.ProcessingFailure {
	for i := range ex.ProcessingFailures {
		if f := &ex.ProcessingFailures[i]; f.Record == record && ex.Members[f.Member].Group == group {
			return f
		}
	}
	return nil
}

// addProcessingFailureSteps adds the first and the last failed attempt to process a record.
func (ex *explainer) addProcessingFailureSteps(f *eventlog.ProcessingFailure) {
	ex.addTimelineStep(f.FirstAttemptAt, "%s fails to process %s, offset %s of %s", ex.MemberName(f.Member), ex.recordName(f.Record), format.Int(f.Offset), ex.Partitions[f.Partition].Name)
	if f.Attempts > 1 {
		ex.addTimelineStep(f.LastAttemptAt, "the last of %s attempts fails", format.Int(f.Attempts))
	}
}

// blameProcessingFailures attributes a record's wait to processing failures that blocked its
// partition or kept the consumer group busy. It returns the failure mode, or "" if such failures do
// not account for the wait.
func (ex *explainer) blameProcessingFailures(w *recordWait, group int32) string {
	policy := ex.Spec.Groups[group].Processing.Failing
	switch {
	case policy == nil:
		return ""
	case policy.Then != scenario.BlockAndRetry:
		return ex.blameProcessingRetries(group)
	case policy.BackoffBlocksConsumer() && ex.blameConsumerRetryBackoff(w, group):
		return "failing record"
	}
	var longest *eventlog.ProcessingFailure
	var blocked, maxOverlap time.Duration
	for i := range ex.ProcessingFailures {
		f := &ex.ProcessingFailures[i]
		if f.Partition != w.partitionIndex || ex.Members[f.Member].Group != group {
			continue
		}
		overlap := max(0, min(f.LastAttemptAt, w.to)-max(f.FirstAttemptAt, w.from))
		if blocked += overlap; overlap > maxOverlap {
			longest, maxOverlap = f, overlap
		}
	}
	if longest == nil || blocked < (w.to-w.from)/2 {
		return ""
	}
	ex.addProcessingFailureSteps(longest)
	name, record := ex.Partitions[w.partitionIndex].Name, ex.recordName(longest.Record)
	switch {
	case w.memberIndex < 0 && ex.isFailingAtEnd(longest):
		ex.explanation.RootCause = fmt.Sprintf("%s has been blocked since %s, because processing of %s keeps failing", name, format.Duration(longest.FirstAttemptAt), record)
	case maxOverlap > blocked*3/4:
		ex.explanation.RootCause = fmt.Sprintf("%s was blocked for %s, because processing of %s kept failing", name, format.Duration(longest.LastAttemptAt-longest.FirstAttemptAt), record)
	default:
		ex.explanation.RootCause = fmt.Sprintf("%s was blocked by a series of failing records for %s in total", name, format.RoundedDuration(blocked))
	}
	return "failing record"
}

// blameProcessingRetries attributes a lag to consumers that spent much of their time retrying
// failed records. It returns the failure mode, or "" if retries were too rare to matter.
func (ex *explainer) blameProcessingRetries(group int32) string {
	const maxProcessedRecordsPerFailure = 4 // Blame retries only if there is at least one failed attempt per four processed records.
	attempts, records, reads := 0, 0, 0
	for i := range ex.ProcessingFailures {
		if f := &ex.ProcessingFailures[i]; ex.Members[f.Member].Group == group {
			attempts, records = attempts+f.Attempts, records+1
		}
	}
	for i := range ex.ProcessedRecords {
		if ex.Members[ex.ProcessedRecords[i].Member].Group == group {
			reads++
		}
	}
	if attempts < reads/maxProcessedRecordsPerFailure || attempts < 2*records {
		return ""
	}
	ex.explanation.RootCause = fmt.Sprintf("%s made %s failed attempts to process %s, which left no time for other records", ex.Spec.Groups[group].Name, format.Int(attempts), format.Count(records, "record"))
	return "retries"
}

// isFailingAtEnd reports whether the processing of a record was still failing when the run ended.
func (ex *explainer) isFailingAtEnd(f *eventlog.ProcessingFailure) bool {
	policy := ex.Spec.Groups[ex.Members[f.Member].Group].Processing.Failing
	return policy.Lasts == scenario.Forever || f.FirstAttemptAt+policy.Lasts > ex.EndTime
}

// explainSkippedAfterFailure explains a record that a group skipped because its processing failed.
func (ex *explainer) explainSkippedAfterFailure(f *eventlog.ProcessingFailure) {
	g := &ex.Spec.Groups[ex.Members[f.Member].Group]
	ex.addProcessingFailureSteps(f)
	ex.explanation.FailureMode = "failed"
	ex.explanation.RootCause = "group " + g.Name + " skips the records that it fails to process"
	ex.addKafkaRule("Kafka tracks only a group's offsets. Once the group moves past a record, that record is not delivered again.", "clients/.../consumer/KafkaConsumer.java, Offsets and Consumer Position")
	ex.addCommonFixes(g, suggestDeadLetterTopic, suggestRetryTopic)
}

// suggestDeadLetterTopic suggests a dead-letter topic, which keeps records that cannot be processed
// without blocking their partition.
func suggestDeadLetterTopic(fc *fixContext) []Fix {
	f := failurePolicyOf(fc)
	if f == nil || f.Lasts != scenario.Forever && f.Last != scenario.SkipRecord {
		return nil
	}
	key, then := "on_failure", f.Then
	if f.Last != 0 {
		key, then = "retries.then", f.Last
	}
	if then == scenario.DeadLetter {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("use a dead-letter topic for %s: failed records are set aside, and processing continues", fc.group.Name),
		TradeOff:    "someone has to handle the dead letters, and later records are processed without them", Overrides: fc.groupOverrides("processing."+key, scenario.DeadLetter),
	}}
}

// suggestRetryTopic suggests a retry topic, so that failed records do not block their partition
// while they wait for a retry.
func suggestRetryTopic(fc *fixContext) []Fix {
	f := failurePolicyOf(fc)
	if f == nil || f.Lasts == scenario.Forever || f.Then == scenario.RetryTopic || fc.group.Forward != nil { // The batch model could not test the fix on a forwarding group.
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("use a retry topic for %s: failed records wait there without blocking their partition", fc.group.Name),
		TradeOff:    "retried records are processed out of order",
		Overrides: append(append(fc.groupOverrides("processing.on_failure", scenario.RetryTopic),
			fc.groupOverrides("processing.retries.after", "[10s,1min]")...), fc.groupOverrides("processing.retries.then", scenario.DeadLetter)...),
	}}
}

// suggestFewerProcessingRetries suggests a single, later retry, which leaves the group time for other
// records.
func suggestFewerProcessingRetries(fc *fixContext) []Fix {
	f := failurePolicyOf(fc)
	if f == nil || f.Share == 0 || f.Lasts == scenario.Forever || len(f.Pauses) < 2 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("make %s retry once after %s instead of %d times: the failure has cleared by then", fc.group.Name, format.Duration(f.Lasts), len(f.Pauses)),
		TradeOff:    "records that could succeed sooner wait for the full delay",
		Overrides:   fc.groupOverrides("processing.retries.after", fmt.Sprintf("[%gs]", f.Lasts.Seconds())),
	}}
}

// failurePolicyOf returns the group's settings for processing failures. It returns nil if there is
// no group.
func failurePolicyOf(fc *fixContext) *scenario.ProcessingFailures {
	if fc.group == nil || fc.group.IsShareGroup() && fc.group.Processing.Failing != nil && fc.group.Processing.Failing.Then == scenario.BlockAndRetry { // Released records block nothing.
		return nil
	}
	return fc.group.Processing.Failing
}

// wasSentToRetryTopic reports whether a group moved a record to its retry topic, so that the record
// did not block its partition.
func (ex *explainer) wasSentToRetryTopic(record, group int32) bool {
	f := ex.Spec.Groups[group].Processing.Failing
	return f != nil && f.Then == scenario.RetryTopic && ex.findProcessingFailure(record, group) != nil
}
