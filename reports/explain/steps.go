package explain

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/reports/explain/timeline"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// The largest number of records for which a run is simulated again for its event log without being asked. For the
// only run of a result, the limit is a few seconds. For one of several runs, it is about a gigabyte of memory.
const (
	maxRecordsToReplayOnlyRun = 1_000_000
	maxRecordsToReplay        = 3_000_000
)

// IsQuickToReplay reports whether recording the event log of a run adds little to the time and memory that a result
// took.
func IsQuickToReplay(set *result.Set) bool {
	records := set.MaxOrZero(metricname.RecordsGenerated)
	return set.Plane != modelname.Batch || records <= maxRecordsToReplayOnlyRun ||
		(set.Replications > 1 && records <= maxRecordsToReplay)
}

// CanHaveTimeline reports whether the event log of the subject's run may show the problem. The flow model has a
// log only of a broker incident.
func (e *Explanation) CanHaveTimeline() bool {
	s := &e.situation
	if !timeline.Covers(s.baseMetric()) || e.Kind == "" || (len(s.subject.Ways) == 0 && s.wait.Statistic != wait.Max) {
		return false
	}
	if s.set.Plane == modelname.Batch {
		return s.subject.Window == nil
	}
	if s.wait == nil {
		return wayTable()[s.way.Way].isInSample
	}
	return isOutage(largestEvent(s.wait))
}

// AddTimeline adds the events of the subject's record or stall from the event log of its run. It ignores the
// sample of an incident that happened at another time.
func (e *Explanation) AddTimeline(log *eventlog.Log) {
	s := &e.situation
	q := e.situation.query()
	if !log.IsSample {
		e.addSteps(log, q)
		return
	}
	const maxIncidentLength = 5 * time.Minute // how long before the problem its incident may have begun
	from, to := e.At, e.At
	if s.wait != nil {
		from, to = s.period()
	}
	if log.IncidentStart < from-maxIncidentLength || log.IncidentStart > to+MinReportedDelay {
		return
	}
	q.Producer = "" // One producer of a sample stands for all with the same settings.
	title := e.Title
	if !e.addSteps(log, q) && (s.wait == nil || !e.addSteps(log,
		timeline.Query{Metric: metricname.ProduceStall, Topic: q.Topic})) {
		return
	}
	e.TimelineIntro = fmt.Sprintf("The timeline is a sample of the incident at %s, simulated on a small copy of "+
		"the cluster. "+
		"The copy has its own brokers, partitions and clock, so its names and times differ from those in your "+
		"scenario. "+
		"Faults marked as stand-ins reproduce the effect of your faults, and may be shorter or of another kind. %s",
		s.formatTime(log.IncidentStart), e.Title)
	e.Title = title
}

func (e *Explanation) addSteps(log *eventlog.Log, q timeline.Query) bool {
	t, found := timeline.Of(log, q)
	if found {
		e.Title = t.Title
		e.Steps = t.Steps
		e.eventLog = log
	}
	return found
}

// query selects the timeline of the subject.
func (s situation) query() timeline.Query {
	l := parseLabels(s.subject.Metric)
	return timeline.Query{
		Metric: s.baseMetric(), Topic: l.topic, Producer: l.producer, Way: s.way.Way,
		Group: cmp.Or(l.group, findGroup(s.spec, s.way.Where).Name),
	}
}
