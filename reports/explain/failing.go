package explain

import (
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// failureOf is how a group has failed to process a record; nil: it has not.
func (t *teller) failureOf(record, group int32) *eventlog.Failure {
	for i := range t.Failures {
		if f := &t.Failures[i]; f.Record == record && t.Members[f.Member].Group == group {
			return f
		}
	}
	return nil
}

// failed tells how a member tried to process a record.
func (t *teller) failed(f *eventlog.Failure) {
	t.step(f.First, "%s fails to process %s, offset %s of %s", t.MemberName(f.Member), t.recordName(f.Record), count(f.Offset), t.Partitions[f.Partition].Name)
	if f.Tries > 1 {
		t.step(f.Last, "it fails again, for the last of %s times", count(f.Tries))
	}
}

// blameFailures is where a partition stood still most of a wait, as the processing of a record in it failed.
func (t *teller) blameFailures(w *wait, group int32) string {
	rule := t.Spec.Groups[group].Processing.Failing
	switch {
	case rule == nil:
		return ""
	case rule.Then != scenario.Block:
		return t.blameRetries(group)
	case rule.Sleeps() && t.blameBackoff(w, group):
		return "failing record"
	}
	var longest *eventlog.Failure
	var stood, most time.Duration
	for i := range t.Failures {
		f := &t.Failures[i]
		if f.Partition != w.partition || t.Members[f.Member].Group != group {
			continue
		}
		held := max(0, min(f.Last, w.to)-max(f.First, w.from))
		if stood += held; held > most {
			longest, most = f, held
		}
	}
	if longest == nil || stood < (w.to-w.from)/2 {
		return ""
	}
	t.failed(longest)
	name, record := t.Partitions[w.partition].Name, t.recordName(longest.Record)
	switch {
	case w.member < 0 && t.ends(longest):
		t.told.Why = fmt.Sprintf("%s has not moved since %s: %s fails each time it is processed", name, span(longest.First), record)
	case most > stood*3/4:
		t.told.Why = fmt.Sprintf("%s did not move for %s: %s failed each time it was processed", name, span(longest.Last-longest.First), record)
	default:
		t.told.Why = fmt.Sprintf("%s waited for one record after the other whose processing failed, for %s in all", name, span(stood))
	}
	return "failing record"
}

// blameRetries is where members are busy with records that fail.
func (t *teller) blameRetries(group int32) string {
	const much = 4 // of the records that they process
	tries, records, reads := 0, 0, 0
	for i := range t.Failures {
		if f := &t.Failures[i]; t.Members[f.Member].Group == group {
			tries, records = tries+f.Tries, records+1
		}
	}
	for i := range t.Reads {
		if t.Members[t.Reads[i].Member].Group == group {
			reads++
		}
	}
	if tries < reads/much || tries < 2*records {
		return ""
	}
	t.told.Why = fmt.Sprintf("%s failed %s times to process %s, and had no time left for others", t.Spec.Groups[group].Name, count(tries), many(records, "record"))
	return "retries"
}

// ends says whether a record was still failing when the run ended: no try after the last one was due before.
func (t *teller) ends(f *eventlog.Failure) bool {
	rule := t.Spec.Groups[t.Members[f.Member].Group].Processing.Failing
	return rule.Lasts == scenario.Forever || f.First+rule.Lasts > t.End
}

// skippedAfter tells of a record that a group has passed over as its processing failed.
func (t *teller) skippedAfter(f *eventlog.Failure) {
	g := &t.Spec.Groups[t.Members[f.Member].Group]
	t.failed(f)
	t.told.Class = "failed"
	t.told.Why = "group " + g.Name + " goes on without the records that it fails to process"
	t.rule("A group's position is all that Kafka knows of its work: whoever goes on behind a record has done with it.", "clients/.../consumer/KafkaConsumer.java, Offsets and Consumer Position")
	t.usual(g, deadLetters, laterRetries)
}

// deadLetters keep the records that nobody will ever process, and nobody waits for them.
func deadLetters(s *scene) []Cure {
	f := failingOf(s)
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
	return []Cure{{
		Setting: fmt.Sprintf("dead letters for %s: it puts a record aside whose processing fails, and goes on", s.group.Name),
		Price:   "somebody has to look at what was put aside, and later records are processed without it", Set: s.inGroup("processing."+key, scenario.DeadLetter),
	}}
}

// laterRetries have records whose processing fails wait elsewhere than in their partition.
func laterRetries(s *scene) []Cure {
	f := failingOf(s)
	if f == nil || f.Lasts == scenario.Forever || f.Then == scenario.RetryTopic {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("a retry topic for %s: records whose processing fails wait there for the next try", s.group.Name),
		Price:   "they are processed after later ones of their key",
		Set: append(append(s.inGroup("processing.on_failure", scenario.RetryTopic),
			s.inGroup("processing.retries.after", "[10s,1min]")...), s.inGroup("processing.retries.then", scenario.DeadLetter)...),
	}}
}

// fewerRetries leave a group the time that it needs for other records.
func fewerRetries(s *scene) []Cure {
	f := failingOf(s)
	if f == nil || f.Share == 0 || f.Lasts == scenario.Forever || len(f.Pauses) < 2 {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("one retry of %s after %s instead of %d: what they failed for is over by then", s.group.Name, span(f.Lasts), len(f.Pauses)),
		Price:   "a record that would succeed sooner waits for as long",
		Set:     s.inGroup("processing.retries.after", fmt.Sprintf("[%gs]", f.Lasts.Seconds())),
	}}
}

// failingOf is which records the group fails to process, if it can do something else with them.
func failingOf(s *scene) *scenario.Failing {
	if s.group == nil || s.group.Forward != nil {
		return nil
	}
	return s.group.Processing.Failing
}

// retriedElsewhere says whether a record left its partition to a group that was to try it again: nothing waited for it there.
func (t *teller) retriedElsewhere(record, group int32) bool {
	f := t.Spec.Groups[group].Processing.Failing
	return f != nil && f.Then == scenario.RetryTopic && t.failureOf(record, group) != nil
}
