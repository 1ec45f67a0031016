package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// A serviceLedger holds the observed history of the scenario's services and their callers.
type serviceLedger struct {
	requestCountsByCaller []tally.RequestCounts
	// times of all callers' requests and successful responses, in ascending order
	requestTimes, responseTimes []scenarioTime
	// changes in each service's number of busy threads, sorted by time
	threadChangesByService [][]busyThreadCountChange
	idleSince              scenarioTime // time after which no service handles a request
	originByRecordID       map[journal.RecordID]recordOrigin
}

type busyThreadCountChange struct {
	at    scenarioTime
	delta int
}

// A recordOrigin identifies the request that caused a service to publish a record.
type recordOrigin struct {
	callerIndex int
	requestedAt scenarioTime
}

// readServices reads the request outcomes and the services' thread usage from the journals.
func (a *runAnalyzer) readServices() error {
	b := &a.serviceHistory
	b.originByRecordID = map[journal.RecordID]recordOrigin{}
	for i := range a.spec.Requests {
		files := a.journalsOf(journal.RoleRequestGenerator, i, 0)
		if len(files) != 1 {
			return fmt.Errorf("caller %s wrote %d journals instead of 1", a.spec.Requests[i].Name, len(files))
		}
		b.requestCountsByCaller = append(b.requestCountsByCaller, a.readRequests(a.spec.Requests[i].Name, files[0]))
	}
	slices.Sort(b.requestTimes)
	slices.Sort(b.responseTimes)
	for i := range a.spec.Services {
		var steps []busyThreadCountChange
		for _, file := range a.journalsOf(journal.RoleService, i, 0) {
			steps = a.appendBusyThreadChanges(file, steps)
		}
		slices.SortStableFunc(steps, func(x, y busyThreadCountChange) int { return cmp.Compare(x.at, y.at) })
		b.threadChangesByService = append(b.threadChangesByService, steps)
		if len(steps) > 0 {
			b.idleSince = max(b.idleSince, steps[len(steps)-1].at)
		}
	}
	return nil
}

// readRequests counts the outcomes of the requests in one caller's journal.
func (a *runAnalyzer) readRequests(name string, file *journal.File) (sum tally.RequestCounts) {
	b := &a.serviceHistory
	var late stats.Sketch
	for k := range file.Entries {
		e := &file.Entries[k]
		at := a.unixToScenarioTime(e.AtUnixNanos)
		requestedAt := a.unixToScenarioTime(e.ScheduledAtUnixNanos)
		switch {
		case e.Kind == journal.RequestSent:
			sum.Total++
			b.requestTimes = append(b.requestTimes, requestedAt)
			late.Add(max(0, e.LoadGeneratorDelayNanos), 1)
			continue
		case e.Kind != journal.RequestCompleted || at > a.runEnd:
			continue
		case e.ErrorCode == journal.CodeBufferFull:
			sum.Dropped++
		case e.ErrorCode != 0:
			sum.Failed++
		default:
			sum.Answered++
			b.responseTimes = append(b.responseTimes, at)
			if requestedAt >= a.warmupEnd {
				sum.Latency.Add(max(0, int64(at-requestedAt)), 1)
			}
		}
		b.idleSince = max(b.idleSince, at)
	}
	sum.InFlight = sum.Total - sum.Answered - sum.Failed - sum.Dropped
	if sum.InFlight > 0 {
		b.idleSince = a.runEnd
	}
	a.checkLoadGeneratorDelay("requests "+name, &late)
	return sum
}

// appendBusyThreadChanges reads the journal of one service process and appends each change in its number
// of busy threads to changes. A crash frees all of the process's threads.
func (a *runAnalyzer) appendBusyThreadChanges(
	file *journal.File,
	changes []busyThreadCountChange,
) []busyThreadCountChange {
	busyThreads := 0
	leaving := false
	for k := range file.Entries {
		switch e := &file.Entries[k]; e.Kind { //nolint:exhaustive // other entries belong to the service's producer
		case journal.ThreadAcquired:
			busyThreads++
			changes = append(changes, busyThreadCountChange{a.unixToScenarioTime(e.AtUnixNanos), 1})
		case journal.ThreadReleased:
			busyThreads--
			changes = append(changes, busyThreadCountChange{a.unixToScenarioTime(e.AtUnixNanos), -1})
		case journal.RecordPublishedForRequest:
			a.serviceHistory.originByRecordID[e.RecordID] = recordOrigin{
				int(e.Count), a.unixToScenarioTime(e.ScheduledAtUnixNanos),
			}
		case journal.ShutdownRequested:
			leaving = true
		}
	}
	if leaving {
		return changes
	}
	at, expected := a.serviceInstanceCrashTime(file)
	if !expected {
		a.addDisturbance("instance %d of %s exited unexpectedly at %s",
			file.Header.MemberNumber, a.spec.Services[file.Header.SpecIndex].Name, at)
	}
	return append(changes, busyThreadCountChange{at, -busyThreads})
}

// serviceInstanceCrashTime returns the time of death of a service instance that did not shut down
// cleanly, and whether an injected fault killed it.
func (a *runAnalyzer) serviceInstanceCrashTime(file *journal.File) (scenarioTime, bool) {
	last := a.lastEntryTime(file)
	h := &file.Header
	at, expected := a.findKillTime(last, func(f *scenario.Fault) bool {
		t := &f.Target
		return f.Kind == scenario.ServiceCrash && t.Service == h.SpecIndex && (t.Node == 0 || t.Node == h.MemberNumber)
	})
	if !expected {
		return last, false
	}
	return max(at, last), true
}

// producerJournals returns the journals of the processes that run the Kafka clients of producer p.
// If a service publishes through p, the processes are that service's instances.
func (a *runAnalyzer) producerJournals(p int) []*journal.File {
	if s := a.spec.ServiceOwningProducer(p); s >= 0 {
		return a.journalsOf(journal.RoleService, s, 0)
	}
	return a.journalsOf(journal.RoleProducer, p, 0)
}

// recordRequestToProcessingTime records the time from a service request until a consumer processes
// the Kafka record published for that request. It ignores records that were not published for a
// request.
func (s *serviceLedger) recordRequestToProcessingTime(id journal.RecordID, at scenarioTime) {
	if c, found := s.originByRecordID[id]; found {
		s.requestCountsByCaller[c.callerIndex].TimeUntilWriteVisible.Add(max(0, int64(at-c.requestedAt)), 1)
	}
}

func (a *runAnalyzer) addServiceCounts(s *tally.Counts) {
	s.RequestCountsByCaller = a.serviceHistory.requestCountsByCaller
	for i, steps := range a.serviceHistory.threadChangesByService {
		busy := time.Duration(0)
		for _, x := range steps {
			busy += time.Duration(x.delta) * (a.loadEnd - min(max(x.at, 0), a.loadEnd))
		}
		v := &a.spec.Services[i]
		s.Services = append(s.Services, tally.Service{
			AvailableThreadSeconds: float64(v.Instances*v.Threads) * a.loadEnd.Seconds(),
			BusyThreadSeconds:      busy.Seconds(),
		})
	}
}

// fillServiceSeries fills in the request rate, response rate and service utilization series. The
// parameter points is the number of values to fill in each series.
func (a *runAnalyzer) fillServiceSeries(series []result.Series, points int) {
	if len(a.spec.Services) == 0 {
		return
	}
	a.fillEventRates(series[a.seriesLayout.RequestRateSeriesIndex()].Values[:points], a.serviceHistory.requestTimes)
	a.fillEventRates(series[a.seriesLayout.RequestRateSeriesIndex()+1].Values[:points], a.serviceHistory.responseTimes)
	for i, steps := range a.serviceHistory.threadChangesByService {
		busyThreads := 0
		v := &a.spec.Services[i]
		for at := range points {
			for ; len(steps) > 0 && steps[0].at <= a.seriesPointTime(at); steps = steps[1:] {
				busyThreads += steps[0].delta
			}
			series[a.seriesLayout.ServiceBusySeriesIndex(i)].Values[at] = float64(busyThreads) /
				float64(v.Instances*v.Threads)
		}
	}
}
