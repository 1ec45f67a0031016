package explain

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/explain/timeline"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// MinReportedDelay is the shortest stall or lag that is explained without a failed objective. Shorter delays
// are normal batching and network time.
const MinReportedDelay = time.Second

// An Explanation describes the cause of one subject.
type Explanation struct {
	Subject result.Subject
	Title   string        // a sentence that states the problem
	Why     string        // the cause, without a capital letter or a final period
	Kind    string        // the largest reason or way; "" for a figure that has neither
	At      time.Duration // when the problem began; 0 if it has no specific time
	// TimelineIntro introduces Steps if they are not simply the events of the run.
	TimelineIntro string
	Steps         []timeline.Step
	Fixes         []result.Fix // the caller sets them

	wait           *wait.Wait // the wait that Why describes, or nil
	startsWithName bool       // see description
	rules          []rule
	situation      situation
	eventLog       *eventlog.Log // the source of Steps, or nil
}

// Explain describes the cause of a subject of a result. It needs no further simulation.
func Explain(spec *scenario.Spec, set *result.Set, subject result.Subject) *Explanation {
	return newSituation(spec, set, subject).explain()
}

// SampledIncident describes a metric of an incident that was simulated on its own, and adds its timeline. If the
// incident is too short for producers to drop records, it describes the stall that leads to the loss. It returns
// nil if the incident shows neither.
func SampledIncident(log *eventlog.Log, set *result.Set, metric string) *Explanation {
	subject, found := SubjectOf(log.Spec, set, metric)
	if !found && (metric == metricname.RecordsLostBuffer || metric == metricname.RecordsLostExpired) {
		subject, found = SubjectOf(log.Spec, set, metricname.ProduceStall)
	}
	if !found {
		return nil
	}
	s := newSituation(log.Spec, set, subject)
	s.isSample = true
	e := s.explain()
	if log.IsObjectStoreDown {
		e.Why = e.description().after("the object store was down, so segments filled the disks and stopped the brokers")
		e.rules = append(e.rules, localDeletionRule)
	}
	e.addSteps(log, s.query())
	return e
}

func (s situation) explain() *Explanation {
	e := &Explanation{Subject: s.subject, Title: s.title(), situation: s, wait: s.wait}
	var d description
	switch mapping := mappingOf(s.objectiveMetric()); {
	case len(s.subject.Ways) > 0:
		d = s.describeWays()
		e.At = s.subject.Ways[0].First
	case IsRebalanceMetric(s.subject.Metric) && !s.demandsWorseValue():
		d = s.describeRebalances()
	case s.wait != nil:
		d = s.describeWait(mapping.reasons, true)
		d.why = d.after(mapping.intro)
		if catchUp := s.describeRemoteCatchUp(); catchUp != "" {
			d.add(catchUp, s.forClients(remoteReadRule))
		}
		if s.wait.Statistic == wait.Max && !s.wait.IsOfFollowers() {
			e.At, _ = s.period()
		}
	default:
		d = description{why: s.describeFigure(), startsWithName: true}
		if waitOf := mappingOf(s.baseMetric()).waitOf; waitOf != nil {
			e.wait = waitOf(s)
		}
	}
	e.Why = d.why
	e.Kind = d.kind
	e.rules = d.rules
	e.startsWithName = d.startsWithName
	if e.wait != nil && e.wait.Statistic == wait.LeadUp {
		e.wait = nil // Reports show only waits whose parts add up to a figure.
	}
	if w := s.subject.Window; w != nil {
		e.Subject.Run = w.Run
		e.At += w.Start
		e.wait = nil // The charts have the time axis of the whole run.
	}
	return e
}

// A description is the text of a cause, with the Kafka rules behind it.
type description struct {
	why, kind string
	rules     []rule
	// startsWithName is set if why may start with the name of a group, metric or setting, which is never capitalized.
	startsWithName bool
}

func (e *Explanation) description() description {
	return description{e.Why, e.Kind, e.rules, e.startsWithName}
}

// after returns the text of the description after another sentence, which may be empty.
func (d description) after(first string) string {
	if d.startsWithName && first != "" && d.why != "" {
		return first + "; " + d.why
	}
	return joinSentences(first, d.why)
}

// add appends a sentence that starts with a common word.
func (d *description) add(sentence string, rules []rule) {
	d.append(description{why: sentence, rules: rules})
}

func (d *description) append(next description) {
	d.why = next.after(d.why)
	for _, r := range next.rules {
		if !slices.Contains(d.rules, r) {
			d.rules = append(d.rules, r)
		}
	}
}

// joinSentences joins two sentences that have no final period. Either may be empty. The second must not start with
// a name; see description.after.
func joinSentences(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}
	return first + ". " + format.Capitalize(second)
}

// title states the subject's figure in its run.
func (s situation) title() string {
	value := s.valueInRun(s.subject.Metric)
	switch base := s.baseMetric(); {
	case s.objective() != nil && s.objective().Alert != nil:
		return "The objective " + s.objective().Expression + " failed."
	case base == metricname.ProduceStall && s.wait != nil:
		return fmt.Sprintf("Writes to topic %s stalled for up to %s.",
			s.topic.Name, format.RoundedSeconds(s.wait.Seconds))
	case base == metricname.LagTime && s.wait != nil && s.wait.Statistic == wait.Max:
		return fmt.Sprintf("The lag of group %s peaked at %s.", s.group.Name, format.RoundedSeconds(s.wait.Seconds))
	case s.wait != nil && len(s.subject.Ways) == 0 && !s.wait.IsOfFollowers():
		return fmt.Sprintf("The %s of %s was %s.", statisticName(s.wait.Statistic), s.subject.Metric,
			format.RoundedSeconds(s.wait.Seconds))
	case len(s.subject.Ways) > 0 && strings.HasPrefix(base, "records."):
		fate := cmp.Or(map[string]string{
			metricname.RecordsDuplicatedProduced: "written twice",
			metricname.RecordsDuplicatedConsumed: "processed twice",
			metricname.RecordsTruncated:          "truncated",
		}[base], "lost")
		if count := int(math.Round(value)); count != 1 {
			return format.Count(count, "record") + " were " + fate + "."
		}
		return "1 record was " + fate + "."
	}
	return fmt.Sprintf("The value of %s was %s.", s.subject.Metric, s.formatMetric(s.subject.Metric, value))
}
