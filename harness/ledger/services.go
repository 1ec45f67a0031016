package ledger

import (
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
	requests                    []tally.RequestCounts
	requestTimes, responseTimes []runTime             // across all callers, in ascending order
	threadChanges               [][]threadCountChange // indexed by service, then sorted by time
	idleSince                   runTime               // time after which no service handles a request
	origins                     map[journal.RecordID]recordOrigin
}

// A threadCountChange is a change in the number of busy threads of a service.
type threadCountChange struct {
	at    runTime
	delta int
}

// A recordOrigin identifies the request that caused a service to publish a record.
type recordOrigin struct {
	callerIndex int
	requestedAt runTime
}

// readServices reads the request outcomes and the services' thread usage from the journals.
func (a *runAnalyzer) readServices() error {
	b := &a.services
	b.origins = map[journal.RecordID]recordOrigin{}
	for i := range a.spec.Requests {
		files := a.journalsOf(journal.RoleRequests, i, 0)
		if len(files) != 1 {
			return fmt.Errorf("requests of %s have left %d journals", a.spec.Requests[i].Name, len(files))
		}
		b.requests = append(b.requests, a.readRequests(a.spec.Requests[i].Name, files[0]))
	}
	slices.Sort(b.requestTimes)
	slices.Sort(b.responseTimes)
	for i := range a.spec.Services {
		var steps []threadCountChange
		for _, file := range a.journalsOf(journal.RoleService, i, 0) {
			steps = a.readThreadChanges(file, steps)
		}
		slices.SortStableFunc(steps, func(x, y threadCountChange) int { return compareTimes(x.at, y.at) })
		if b.threadChanges = append(b.threadChanges, steps); len(steps) > 0 {
			b.idleSince = max(b.idleSince, steps[len(steps)-1].at)
		}
	}
	return nil
}

// readRequests counts the outcomes of the requests in one caller's journal.
func (a *runAnalyzer) readRequests(name string, file *journal.File) (sum tally.RequestCounts) {
	b := &a.services
	var late stats.Sketch
	for k := range file.Entries {
		e := &file.Entries[k]
		at, requestedAt := a.unixToRunTime(e.At), a.unixToRunTime(e.ScheduledAt)
		switch {
		case e.Kind == journal.Requested:
			sum.Total++
			b.requestTimes = append(b.requestTimes, requestedAt)
			late.Add(max(0, e.GeneratorDelay), 1)
			continue
		case e.Kind != journal.Replied || at > a.end:
			continue
		case e.Code == journal.CodeBufferFull:
			sum.Dropped++
		case e.Code != 0:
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
	if sum.InFlight = sum.Total - sum.Answered - sum.Failed - sum.Dropped; sum.InFlight > 0 {
		b.idleSince = a.end
	}
	a.checkLoadDelay("requests "+name, &late)
	return sum
}

// readThreadChanges appends the thread usage of one incarnation of a service instance to steps. A
// crash frees all of the instance's threads.
func (a *runAnalyzer) readThreadChanges(file *journal.File, steps []threadCountChange) []threadCountChange {
	busyThreads, leaving := 0, false
	for k := range file.Entries {
		switch e := &file.Entries[k]; e.Kind { //nolint:exhaustive // the others are its producer's
		case journal.ThreadAcquired:
			busyThreads, steps = busyThreads+1, append(steps, threadCountChange{a.unixToRunTime(e.At), 1})
		case journal.ThreadReleased:
			busyThreads, steps = busyThreads-1, append(steps, threadCountChange{a.unixToRunTime(e.At), -1})
		case journal.PublishedForRequest:
			a.services.origins[e.ID] = recordOrigin{int(e.Count), a.unixToRunTime(e.ScheduledAt)}
		case journal.Leaving:
			leaving = true
		}
	}
	if leaving {
		return steps
	}
	at, expected := a.instanceCrashTime(file)
	if !expected {
		a.addDisturbance("instance %d of %s died unasked at %s", file.Header.Member, a.spec.Services[file.Header.Index].Name, at)
	}
	return append(steps, threadCountChange{at, -busyThreads})
}

// instanceCrashTime returns when a service instance that did not shut down cleanly died, and
// whether an injected fault killed it.
func (a *runAnalyzer) instanceCrashTime(file *journal.File) (runTime, bool) {
	last, h := a.lastEntryTime(file), &file.Header
	at, expected := a.findKillTime(scenario.ServiceCrash, last, func(t *scenario.Target) bool {
		return t.Service == h.Index && (t.Node == 0 || t.Node == h.Member)
	})
	if !expected {
		return last, false
	}
	return max(at, last), true
}

// producerJournals returns the journals of the processes that run the clients of producer p. These
// are service instances if a service publishes through p.
func (a *runAnalyzer) producerJournals(p int) []*journal.File {
	if s := a.spec.PublisherOf(p); s >= 0 {
		return a.journalsOf(journal.RoleService, s, 0)
	}
	return a.journalsOf(journal.RoleProducer, p, 0)
}

// recordViewAge records the time from a request until the record that it caused was processed. It
// ignores records that no request caused.
func (b *serviceLedger) recordViewAge(id journal.RecordID, at runTime) {
	if c, found := b.origins[id]; found {
		b.requests[c.callerIndex].ViewAge.Add(max(0, int64(at-c.requestedAt)), 1)
	}
}

// addServiceCounts adds the statistics of the services and their callers to s.
func (a *runAnalyzer) addServiceCounts(s *tally.Counts) {
	s.Requests = a.services.requests
	for i, steps := range a.services.threadChanges {
		busy := time.Duration(0)
		for _, x := range steps {
			busy += time.Duration(x.delta) * (a.loadEnd - min(max(x.at, 0), a.loadEnd))
		}
		v := &a.spec.Services[i]
		s.Services = append(s.Services, tally.Service{ThreadSeconds: float64(v.Instances*v.Threads) * a.loadEnd.Seconds(), BusySeconds: busy.Seconds()})
	}
}

// fillServiceSeries fills in the given number of leading points of the request rate and service
// utilization series.
func (a *runAnalyzer) fillServiceSeries(series []result.Series, points int) {
	if len(a.spec.Services) == 0 {
		return
	}
	a.fillEventRates(series[a.seriesLayout.RequestsIndex()].Values[:points], a.services.requestTimes)
	a.fillEventRates(series[a.seriesLayout.RequestsIndex()+1].Values[:points], a.services.responseTimes)
	for i, steps := range a.services.threadChanges {
		busyThreads, v := 0, &a.spec.Services[i]
		for at := range points {
			for ; len(steps) > 0 && steps[0].at <= a.gridTime(at); steps = steps[1:] {
				busyThreads += steps[0].delta
			}
			series[a.seriesLayout.ServiceIndex(i)].Values[at] = float64(busyThreads) / float64(v.Instances*v.Threads)
		}
	}
}
