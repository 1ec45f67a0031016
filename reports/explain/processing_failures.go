package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// findProcessingFailure returns a group's failure to process a record, or nil if there was none.
func (t *explainer) findProcessingFailure(record, group int32) *eventlog.ProcessingFailure {
	for i := range t.ProcessingFailures {
		if f := &t.ProcessingFailures[i]; f.Record == record && t.Members[f.Member].Group == group {
			return f
		}
	}
	return nil
}

// addProcessingFailureSteps adds the first and the last failed attempt to process a record.
func (t *explainer) addProcessingFailureSteps(f *eventlog.ProcessingFailure) {
	t.addStep(f.First, "%s fails to process %s, offset %s of %s", t.MemberName(f.Member), t.recordName(f.Record), formatCount(f.Offset), t.Partitions[f.Partition].Name)
	if f.Attempts > 1 {
		t.addStep(f.Last, "it fails again, for the last of %s times", formatCount(f.Attempts))
	}
}

// blameProcessingFailures attributes a record's wait to processing failures that blocked its
// partition or kept the group busy. It returns the class, or "" if they do not account for the
// wait.
func (t *explainer) blameProcessingFailures(w *recordWait, group int32) string {
	policy := t.Spec.Groups[group].Processing.Failing
	switch {
	case policy == nil:
		return ""
	case policy.Then != scenario.Block:
		return t.blameRetries(group)
	case policy.BackoffBlocksConsumer() && t.blameBackoff(w, group):
		return "failing record"
	}
	var longest *eventlog.ProcessingFailure
	var blocked, maxOverlap time.Duration
	for i := range t.ProcessingFailures {
		f := &t.ProcessingFailures[i]
		if f.Partition != w.partition || t.Members[f.Member].Group != group {
			continue
		}
		overlap := max(0, min(f.Last, w.to)-max(f.First, w.from))
		if blocked += overlap; overlap > maxOverlap {
			longest, maxOverlap = f, overlap
		}
	}
	if longest == nil || blocked < (w.to-w.from)/2 {
		return ""
	}
	t.addProcessingFailureSteps(longest)
	name, record := t.Partitions[w.partition].Name, t.recordName(longest.Record)
	switch {
	case w.member < 0 && t.isFailingAtEnd(longest):
		t.explanation.RootCause = fmt.Sprintf("%s has not moved since %s: %s fails each time it is processed", name, formatDuration(longest.First), record)
	case maxOverlap > blocked*3/4:
		t.explanation.RootCause = fmt.Sprintf("%s did not move for %s: %s failed each time it was processed", name, formatDuration(longest.Last-longest.First), record)
	default:
		t.explanation.RootCause = fmt.Sprintf("%s waited for one record after the other whose processing failed, for %s in all", name, formatDuration(blocked))
	}
	return "failing record"
}

// blameRetries attributes a lag to consumers that spent much of their time retrying failed records.
// It returns the class, or "".
func (t *explainer) blameRetries(group int32) string {
	const maxReadsPerAttempt = 4 // retries matter from one failed attempt per four processed records
	attempts, records, reads := 0, 0, 0
	for i := range t.ProcessingFailures {
		if f := &t.ProcessingFailures[i]; t.Members[f.Member].Group == group {
			attempts, records = attempts+f.Attempts, records+1
		}
	}
	for i := range t.ProcessedRecords {
		if t.Members[t.ProcessedRecords[i].Member].Group == group {
			reads++
		}
	}
	if attempts < reads/maxReadsPerAttempt || attempts < 2*records {
		return ""
	}
	t.explanation.RootCause = fmt.Sprintf("%s failed %s times to process %s, and had no time left for others", t.Spec.Groups[group].Name, formatCount(attempts), pluralize(records, "record"))
	return "retries"
}

// isFailingAtEnd reports whether the processing of a record was still failing when the run ended.
func (t *explainer) isFailingAtEnd(f *eventlog.ProcessingFailure) bool {
	policy := t.Spec.Groups[t.Members[f.Member].Group].Processing.Failing
	return policy.Lasts == scenario.Forever || f.First+policy.Lasts > t.End
}

// explainSkippedAfterFailure explains a record that a group skipped because its processing failed.
func (t *explainer) explainSkippedAfterFailure(f *eventlog.ProcessingFailure) {
	g := &t.Spec.Groups[t.Members[f.Member].Group]
	t.addProcessingFailureSteps(f)
	t.explanation.Class = "failed"
	t.explanation.RootCause = "group " + g.Name + " goes on without the records that it fails to process"
	t.addRule("A group's position is all that Kafka knows of its work: whoever goes on behind a record has done with it.", "clients/.../consumer/KafkaConsumer.java, Offsets and Consumer Position")
	t.addCommonFixes(g, suggestDeadLetterTopic, suggestRetryTopic)
}

// suggestDeadLetterTopic suggests a dead-letter topic, which keeps records that cannot be processed
// without blocking their partition.
func suggestDeadLetterTopic(s *fixContext) []Fix {
	f := failurePolicyOf(s)
	if f == nil || f.Lasts != scenario.Forever && f.Last != scenario.Skip {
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
		Description: fmt.Sprintf("dead letters for %s: it puts a record aside whose processing fails, and goes on", s.group.Name),
		TradeOff:    "somebody has to look at what was put aside, and later records are processed without it", Overrides: s.groupOverrides("processing."+key, scenario.DeadLetter),
	}}
}

// suggestRetryTopic suggests a retry topic, so that failed records do not block their partition
// while they wait for a retry.
func suggestRetryTopic(s *fixContext) []Fix {
	f := failurePolicyOf(s)
	if f == nil || f.Lasts == scenario.Forever || f.Then == scenario.RetryTopic {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("a retry topic for %s: records whose processing fails wait there for the next try", s.group.Name),
		TradeOff:    "they are processed after later ones of their key",
		Overrides: append(append(s.groupOverrides("processing.on_failure", scenario.RetryTopic),
			s.groupOverrides("processing.retries.after", "[10s,1min]")...), s.groupOverrides("processing.retries.then", scenario.DeadLetter)...),
	}}
}

// suggestFewerRetries suggests a single, later retry, which leaves the group time for other
// records.
func suggestFewerRetries(s *fixContext) []Fix {
	f := failurePolicyOf(s)
	if f == nil || f.Share == 0 || f.Lasts == scenario.Forever || len(f.Pauses) < 2 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("one retry of %s after %s instead of %d: what they failed for is over by then", s.group.Name, formatDuration(f.Lasts), len(f.Pauses)),
		TradeOff:    "a record that would succeed sooner waits for as long",
		Overrides:   s.groupOverrides("processing.retries.after", fmt.Sprintf("[%gs]", f.Lasts.Seconds())),
	}}
}

// failurePolicyOf returns the group's settings for processing failures. It returns nil if there is
// no group, or if the group forwards its records and so cannot change how it handles failures.
func failurePolicyOf(s *fixContext) *scenario.ProcessingFailures {
	if s.group == nil || s.group.Forward != nil {
		return nil
	}
	return s.group.Processing.Failing
}

// wasSentToRetryTopic reports whether a group moved a record to its retry topic, so that the record
// did not block its partition.
func (t *explainer) wasSentToRetryTopic(record, group int32) bool {
	f := t.Spec.Groups[group].Processing.Failing
	return f != nil && f.Then == scenario.RetryTopic && t.findProcessingFailure(record, group) != nil
}
