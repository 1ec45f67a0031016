package explain

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Replay simulates one run again and returns its events. In the flow model these are the events of the
// run's first broker incident, or nil if it has none.
type Replay func() (*eventlog.Story, error)

// Diagnose finds the root cause of a metric in one run of a result, counted from 0. It is the only source of
// the summary's Why line and of --explain, so the two cannot disagree. It calls replay only if the result does
// not show the cause. With a nil replay, a cause that only the events show is reported as not determined.
//
// The explanation is nil if the events contain nothing worth explaining, such as a lag of barely a second.
func Diagnose(set *result.Set, spec *scenario.Spec, metric string, run int, replay Replay) (*Telling, error) {
	e := &evidence{set: set, spec: spec, run: run, replay: replay}
	told := e.diagnose(metric)
	if e.err != nil || told == nil {
		return nil, e.err
	}
	told.Metric, told.Replication = metric, run
	if told.story == nil {
		told.ByClock = spec.Duration >= time.Hour
	}
	return told, nil
}

// mostReplayed is the number of records up to which a batch run is replayed in a few seconds.
const mostReplayed = 1_000_000

// IsQuickToReplay reports whether one run of the batch model is small enough to replay without being asked to.
func IsQuickToReplay(set *result.Set) bool { return worst(set, "records.generated") <= mostReplayed }

// evidence is what is known about one run: its scenario, its metrics and time series, and its events on demand.
type evidence struct {
	set    *result.Set
	spec   *scenario.Spec
	run    int
	replay Replay

	replayed bool
	story    *eventlog.Story
	err      error // of the replay
}

// events replays the run once, and returns nil if it has no events.
func (e *evidence) events() *eventlog.Story {
	if !e.replayed && e.replay != nil {
		e.story, e.err = e.replay()
	}
	e.replayed = true
	return e.story
}

// tell explains a metric from the run's events, or returns nil if they do not contain it.
func (e *evidence) tell(metric string) *Telling {
	s := e.events()
	if s == nil {
		return nil
	}
	told, found := Tell(s, metric)
	if !found {
		return nil
	}
	told.OfIncident = e.set.Plane != "batch"
	return &told
}

func (e *evidence) diagnose(metric string) *Telling {
	var told *Telling
	switch {
	case metric == AtRisk:
		return e.atRisk()
	case e.set.Plane == "batch":
		told = e.diagnoseBatch(metric)
	default:
		told = e.diagnoseFlow(metric)
	}
	if told != nil && told.Class == "retention" { // the first link is whatever made the group lag
		if lag := e.diagnose(Lag); lag != nil && lag.Class != classUnknown && (lag.Group == told.Group || told.Group == "") {
			told.Why = lag.Why + "; retention then deleted unread records"
			told.Cures = append(told.Cures, lag.Cures...)
		}
	}
	return told
}

// diagnoseBatch prefers the events, except in a run so large that they may be incomplete or not replayed at all.
func (e *evidence) diagnoseBatch(metric string) *Telling {
	if !IsQuickToReplay(e.set) {
		if told := e.fromMetrics(metric); told != nil {
			return told
		}
	}
	if e.replay == nil {
		return &Telling{
			Title: e.title(metric), Class: classUnknown,
			Why: "not determined, because this run takes long to replay; add --explain to analyze it",
		}
	}
	told := e.tell(metric)
	if metric == Lag {
		return e.checkLag(told)
	}
	if told != nil && told.Why == why(classLoad) {
		if why := e.saturation(); why != "" {
			told.Why = why
		}
	}
	return told
}

// fromMetrics returns the causes of failed writes that a run's metrics prove in either model, or nil.
func (e *evidence) fromMetrics(metric string) *Telling {
	if !slices.Contains([]string{Stall, eventlog.LostBuffer.Metric(), eventlog.LostExpired.Metric(), eventlog.LostUnconfirmed.Metric()}, metric) {
		return nil
	}
	if told := e.fullDisk(metric); told != nil {
		return told
	}
	return e.belowMinISR(metric)
}

// checkLag looks upstream if no record waited in the log for even half of the run's lag. The age of a record
// includes the time that it spent in its producer.
func (e *evidence) checkLag(told *Telling) *Telling {
	lag := e.duration(Lag)
	if told != nil && 2*told.waited >= lag {
		return told
	}
	if 2*e.duration(Stall) >= lag {
		if stall := e.diagnose(Stall); stall != nil {
			stall.Title = "Records were already old when they were written. " + stall.Title
			return stall
		}
	}
	if told == nil && lag >= 2*WorthTelling {
		return e.unknown(Lag, "no record waited that long for its consumer")
	}
	return told
}

// atRisk explains a worst-case bound on the loss, which no event shows.
func (e *evidence) atRisk() *Telling {
	told := &Telling{
		Title: "Acknowledged records could have been lost.", Class: "at risk",
		Why: "the faults can take away every replica that has a record, or let an out-of-sync replica lead",
	}
	if p := e.worstProducer(AtRisk); p == nil || p.Config.Acks != scenario.AcksAll {
		told.Why = "a producer that does not wait for replicas has records on one broker alone"
	}
	return told
}

// classUnknown is the class of an explanation that found no cause.
const classUnknown = "unknown"

// HasCause reports whether an explanation found the root cause.
func (t *Telling) HasCause() bool { return t != nil && t.Class != classUnknown }

// unknownCause is the Why line for an unknown cause. It states what was ruled out.
func unknownCause(ruledOut string) string { return "unknown: " + ruledOut }

func (e *evidence) unknown(metric, ruledOut string) *Telling {
	return &Telling{Title: e.title(metric), Class: classUnknown, Why: unknownCause(ruledOut)}
}

// title states the size of a metric in the run.
func (e *evidence) title(metric string) string {
	records := result.Number(math.Round(e.value(metric))) + " records"
	switch metric {
	case Stall:
		return fmt.Sprintf("Writes to a partition stalled for up to %s.", roughly(e.duration(metric)))
	case Lag:
		return fmt.Sprintf("Consumers lagged by up to %s.", roughly(e.duration(metric)))
	case DuplicatedProduced:
		return records + " were written twice."
	case DuplicatedConsumed:
		return records + " were processed twice."
	}
	if !strings.HasPrefix(metric, "records.") {
		return "Some requests got no answer."
	}
	return records + " were lost."
}

// value is a metric in the run, or its maximum if it is a distribution. It is 0 if the run has no value.
func (e *evidence) value(metric string) float64 {
	m, found := e.set.Metric(metric)
	if !found {
		return 0
	}
	column := m.Column("max")
	if column == nil {
		column = m.Column("value")
	}
	if e.run >= len(column) || math.IsNaN(column[e.run]) {
		return 0
	}
	return column[e.run]
}

// duration is the value of a metric that is measured in seconds.
func (e *evidence) duration(metric string) time.Duration { return fromSeconds(e.value(metric)) }

func fromSeconds(s float64) time.Duration {
	return time.Duration(min(s, 100*scenario.Year.Seconds()) * float64(time.Second))
}

// ofTopic is the name of a metric for one topic. The label includes the cluster if topic names repeat.
func (e *evidence) ofTopic(metric string, topic *scenario.Topic) string {
	if len(e.spec.Clusters) > 1 {
		name := metric + "{cluster=" + e.spec.Clusters[topic.Cluster].Name + ",topic=" + topic.Name + "}"
		if _, found := e.set.Metric(name); found {
			return name
		}
	}
	return metric + "{topic=" + topic.Name + "}"
}

// worstTopic, worstProducer and worstGroup return the one with the most of a metric in the run, or nil.
func (e *evidence) worstTopic(metric string) *scenario.Topic {
	return largest(e.spec.Topics, func(t *scenario.Topic) float64 { return e.value(e.ofTopic(metric, t)) })
}

func (e *evidence) worstProducer(metric string) *scenario.Producer {
	return largest(e.spec.Producers, func(p *scenario.Producer) float64 { return e.value(metric + "{producer=" + p.Name + "}") })
}

func (e *evidence) worstGroup(metric string) *scenario.Group {
	return largest(e.spec.Groups, func(g *scenario.Group) float64 { return e.value(metric + "{group=" + g.Name + "}") })
}

// largest returns the first element with the largest size, or nil if no size is positive.
func largest[T any](all []T, size func(*T) float64) (found *T) {
	most := 0.0
	for i := range all {
		if s := size(&all[i]); s > most {
			found, most = &all[i], s
		}
	}
	return found
}

// saturation names a broker resource that was fully used during the run, or returns "".
func (e *evidence) saturation() string {
	const saturated = 0.95
	resources := []string{"disk", "network", "cpu"}
	peak := func(r *string) float64 { return e.value("broker.utilization.peak{resource=" + *r + "}") }
	if r := largest(resources, peak); r != nil && peak(r) >= saturated {
		return fmt.Sprintf("the brokers could not keep up with the load: the %s of a broker was saturated", strings.Replace(*r, "cpu", "CPU", 1))
	}
	return ""
}

// roughly writes a duration as the summary does.
func roughly(d time.Duration) string { return result.Quantity(result.Round(d.Seconds(), 3), "s") }

// perSecond writes a rate of records with three significant digits at most.
func perSecond(rate float64) string { return result.Number(result.Round(rate, 3)) + "/s" }
