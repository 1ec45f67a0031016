// Package explain tells in words why a replication lost a record, had one twice or
// stood still: what happened, with the simulated times, which of Kafka's rules made
// it so, and what would have prevented it at which price. It reads what was written
// down (models/result/eventlog) and decides nothing: which records ended how is the
// ledger's word.
package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
)

// Metrics that can be explained beside the losses of the ledger.
const (
	DuplicatedProduced = "records.duplicated.produced"
	DuplicatedConsumed = "records.duplicated.consumed"
	Stall              = "produce.stall"
)

// AtRisk is the metric of what could have been lost. No run shows how.
const AtRisk = "loss.bound.acked"

// WorthTelling is how long a partition must have acknowledged nothing to be told of:
// below it are a batch's ordinary wait and its way.
const WorthTelling = time.Second

// Losses are the metrics of the ledger's losses, the worst first.
func Losses() []string {
	ends := eventlog.Losses()
	names := make([]string, 0, len(ends))
	for _, e := range ends {
		names = append(names, e.Metric())
	}
	return names
}

// Duplicates are the metrics of records that are there twice.
func Duplicates() []string { return []string{DuplicatedProduced, DuplicatedConsumed} }

// Subjects are all metrics that Tell knows.
func Subjects() []string { return append(append(Losses(), Duplicates()...), Stall, Lag) }

// A Telling is the story of one record, or of one stall.
type Telling struct {
	Metric      string
	Replication int
	Title       string // what happened, a sentence
	Class       string // which of the ways in which it can happen, a word or two
	Why         string // the root cause, as the summary's Why line states it
	Group       string // the consumer group that it is about, or ""
	Steps       []Step // in order of time
	Rules       []Rule
	Cures       []Cure
	ByClock     bool // of hours: its times are written as a clock's
	OfIncident  bool // the steps are those of one incident on a small copy of the cluster

	story  *eventlog.Story  // that the steps were taken from, or nil
	waited time.Duration // the length of the stall or lag in that story
}

// A Step is one thing that happened. At counts from the scenario's time 0.
type Step struct {
	At    time.Duration
	Words string

	own bool // of what is told of, and not of the cluster around it
}

// A Rule is what made it so, and where Kafka says it.
type Rule struct{ Words, Source string }

// Tell tells of the first record of s that metric counts, or of its longest stall;
// false when there is none.
func Tell(s *eventlog.Story, metric string) (Telling, bool) {
	t := &teller{Story: s, told: Telling{Metric: metric, Replication: s.Replication, story: s}}
	found := false
	switch metric {
	case DuplicatedProduced:
		found = t.writtenTwice()
	case DuplicatedConsumed:
		found = t.processedTwice()
	case Stall:
		found = t.stalled()
	case Lag:
		found = t.lagged()
	case Unanswered()[0], Unanswered()[1], Open:
		t.unanswered()
		found = true
	default:
		for _, e := range eventlog.Losses() {
			if e.Metric() == metric {
				found = t.lost(e)
			}
		}
	}
	if !found {
		return t.told, false
	}
	t.told.Why = cmp.Or(t.told.Why, why(t.told.Class))
	if t.told.Why == "" {
		t.told.Class, t.told.Why = classUnknown, unknownCause("the events of the run match no known cause")
	}
	t.traceToFullDisk()
	if s.Limited {
		t.rule("The run was too long to be followed whole: what is told here may lack its end.", "this program")
	}
	if len(t.told.Cures) == 0 && metric != Lag && t.told.Class != classUnknown {
		t.advise("no setting that is known here; an application that has a second way out, such as a standby cluster, goes on",
			"another cluster, and records whose order is kept in each of the two only")
	}
	t.order()
	return t.told, true
}

// A teller is the telling of one story.
type teller struct {
	*eventlog.Story
	told   Telling
	causes []time.Duration // when the faults began that are blamed; steps at these times are never left out

	// The partition and the period whose cluster events were told last.
	partition int32
	scope     window
}

// step adds what happened to what is told of.
func (t *teller) step(at time.Duration, format string, args ...any) {
	t.told.Steps = append(t.told.Steps, Step{at, fmt.Sprintf(format, args...), true})
}

// around adds what happened in the cluster around it.
func (t *teller) around(at time.Duration, format string, args ...any) {
	t.told.Steps = append(t.told.Steps, Step{at, fmt.Sprintf(format, args...), false})
}

func (t *teller) rule(words, source string) {
	t.told.Rules = append(t.told.Rules, Rule{words, source})
}

// mostAround is how many steps of the cluster are told; of more than that the middle
// is left out.
const mostAround = 24

// order puts the steps into the order of their times, and leaves out the middle of a
// long tale of the cluster.
func (t *teller) order() {
	steps := t.told.Steps
	slices.SortStableFunc(steps, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	others := 0
	for i := range steps {
		if !steps[i].own {
			others++
		}
	}
	if others <= mostAround {
		return
	}
	kept := make([]Step, 0, len(steps))
	seen, left, gap := 0, others-mostAround, -1
	for _, s := range steps {
		if s.own {
			kept = append(kept, s)
			continue
		}
		seen++
		switch {
		case seen <= mostAround/2 || seen > others-mostAround/2:
			kept = append(kept, s)
		case slices.Contains(t.causes, s.At):
			kept, left = append(kept, s), left-1
		case gap < 0:
			gap, kept = len(kept), append(kept, Step{At: s.At})
		}
	}
	if gap >= 0 {
		kept[gap].Words = fmt.Sprintf("… and %d more changes in the cluster, which are left out here", left)
	}
	t.told.Steps = kept
}

// first is the first record with an end, and how many there are; -1 for none. What a group
// writes, a copy or a retry, does not count: the ledger has the record that it stands for.
func (t *teller) first(end eventlog.End) (id int32, count int) {
	id = -1
	for i := range t.Records {
		if t.Records[i].End != end || t.Producers[t.Records[i].Producer].OfMember {
			continue
		}
		if id < 0 {
			id = int32(i)
		}
		count++
	}
	return id, count
}

// recordName names a record as its producer would: by its number there, from 1.
func (t *teller) recordName(id int32) string {
	number := 0
	for i := range t.Records[:id+1] {
		if t.Records[i].Producer == t.Records[id].Producer {
			number++
		}
	}
	return fmt.Sprintf("record %s of %s", count(number), t.ProducerName(t.Records[id].Producer))
}

// count writes a whole number.
func count[N int | int32 | int64](n N) string { return result.Number(float64(n)) }

// many writes so many things.
func many[N int | int32 | int64](n N, thing string) string {
	if n == 1 {
		return "1 " + thing
	}
	return count(n) + " " + thing + "s"
}

// among begins to say what happened to a record and to n in all.
func among[N int | int64](n N) string {
	if n == 1 {
		return "the only one that was"
	}
	return "the first of " + many(n, "record") + " that were"
}

// span writes a duration.
func span(d time.Duration) string { return result.Quantity(d.Seconds(), "s") }

// clock writes an instant of the scenario: in seconds, to the microsecond, or as a clock does
// that starts at 0.
func (t *Telling) clock(at time.Duration) string {
	if t.ByClock {
		s := int(at.Seconds())
		return fmt.Sprintf("%02d:%02d:%02d", s/3600, s/60%60, s%60)
	}
	return fmt.Sprintf("%.6f s", at.Seconds())
}

// seconds writes an instant within a sentence, to the millisecond.
func seconds(at time.Duration) string { return fmt.Sprintf("%.3f s", at.Seconds()) }
