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

// A serviceBook is what is known of services and of who calls them.
type serviceBook struct {
	requests       []tally.Requests
	made, answered []instant      // of all requests, ascending
	threads        [][]threadStep // by service, ascending
	idle           instant        // from then on nobody calls a service
	causes         map[journal.ID]cause
}

// A threadStep is a change of how many threads of a service are taken.
type threadStep struct {
	at instant
	by int
}

// A cause is the request for which a record was published.
type cause struct {
	caller int
	since  instant
}

// readServices reads what became of requests, and when threads were taken.
func (a *accounting) readServices() error {
	b := &a.services
	b.causes = map[journal.ID]cause{}
	for i := range a.spec.Requests {
		files := a.lives(journal.RoleRequests, i, 0)
		if len(files) != 1 {
			return fmt.Errorf("requests of %s have left %d journals", a.spec.Requests[i].Name, len(files))
		}
		b.requests = append(b.requests, a.readRequests(a.spec.Requests[i].Name, files[0]))
	}
	slices.Sort(b.made)
	slices.Sort(b.answered)
	for i := range a.spec.Services {
		var steps []threadStep
		for _, file := range a.lives(journal.RoleService, i, 0) {
			steps = a.readInstance(file, steps)
		}
		slices.SortStableFunc(steps, func(x, y threadStep) int { return compare(x.at, y.at) })
		if b.threads = append(b.threads, steps); len(steps) > 0 {
			b.idle = max(b.idle, steps[len(steps)-1].at)
		}
	}
	return nil
}

// readRequests gives each request of a journal its end.
func (a *accounting) readRequests(name string, file *journal.File) (sum tally.Requests) {
	b := &a.services
	var late stats.Sketch
	for k := range file.Entries {
		e := &file.Entries[k]
		at, since := a.nanos(e.At), a.nanos(e.Intended)
		switch {
		case e.Kind == journal.Requested:
			sum.Total++
			b.made = append(b.made, since)
			late.Add(max(0, e.Late), 1)
			continue
		case e.Kind != journal.Replied || at > a.end:
			continue
		case e.Code == journal.CodeBufferFull:
			sum.Dropped++
		case e.Code != 0:
			sum.Failed++
		default:
			sum.Answered++
			b.answered = append(b.answered, at)
			if since >= a.warm {
				sum.Latency.Add(max(0, int64(at-since)), 1)
			}
		}
		b.idle = max(b.idle, at)
	}
	if sum.InFlight = sum.Total - sum.Answered - sum.Failed - sum.Dropped; sum.InFlight > 0 {
		b.idle = a.end
	}
	a.judgeLate("requests "+name, &late)
	return sum
}

// readInstance adds when a life of an instance took and freed its threads. Its death frees all.
func (a *accounting) readInstance(file *journal.File, steps []threadStep) []threadStep {
	taken, leaving := 0, false
	for k := range file.Entries {
		switch e := &file.Entries[k]; e.Kind { //nolint:exhaustive // the others are its producer's
		case journal.ThreadTaken:
			taken, steps = taken+1, append(steps, threadStep{a.nanos(e.At), 1})
		case journal.ThreadFreed:
			taken, steps = taken-1, append(steps, threadStep{a.nanos(e.At), -1})
		case journal.Caused:
			a.services.causes[e.ID] = cause{int(e.Count), a.nanos(e.Intended)}
		case journal.Leaving:
			leaving = true
		}
	}
	if leaving {
		return steps
	}
	at, expected := a.instanceDeath(file)
	if !expected {
		a.disturbed("instance %d of %s died unasked at %s", file.Header.Member, a.spec.Services[file.Header.Index].Name, at)
	}
	return append(steps, threadStep{at, -taken})
}

// instanceDeath is when an instance without last words died, and whether a fault killed it.
func (a *accounting) instanceDeath(file *journal.File) (instant, bool) {
	last, h := a.lastEntry(file), &file.Header
	at, expected := a.killed(scenario.ServiceCrash, last, func(t *scenario.Target) bool {
		return t.Service == h.Index && (t.Node == 0 || t.Node == h.Member)
	})
	if !expected {
		return last, false
	}
	return max(at, last), true
}

// writers are the journals of the processes that have a producer's clients.
func (a *accounting) writers(p int) []*journal.File {
	if s := a.spec.PublisherOf(p); s >= 0 {
		return a.lives(journal.RoleService, s, 0)
	}
	return a.lives(journal.RoleProducer, p, 0)
}

// aged notes how long after its request a record was processed, if it comes from one.
func (b *serviceBook) aged(id journal.ID, at instant) {
	if c, found := b.causes[id]; found {
		b.requests[c.caller].Age.Add(max(0, int64(at-c.since)), 1)
	}
}

// serviceSheet fills in the services and who calls them.
func (a *accounting) serviceSheet(s *tally.Sheet) {
	s.Requests = a.services.requests
	for i, steps := range a.services.threads {
		busy := time.Duration(0)
		for _, x := range steps {
			busy += time.Duration(x.by) * (a.load - min(max(x.at, 0), a.load))
		}
		v := &a.spec.Services[i]
		s.Services = append(s.Services, tally.Service{Threads: float64(v.Instances*v.Threads) * a.load.Seconds(), Busy: busy.Seconds()})
	}
}

// serviceLines fills in the first points of the lines of requests and services.
func (a *accounting) serviceLines(lines []result.Series, points int) {
	if len(a.spec.Services) == 0 {
		return
	}
	a.rate(lines[a.lines.Requests()].Values[:points], a.services.made)
	a.rate(lines[a.lines.Requests()+1].Values[:points], a.services.answered)
	for i, steps := range a.services.threads {
		taken, v := 0, &a.spec.Services[i]
		for at := range points {
			for ; len(steps) > 0 && steps[0].at <= a.gridAt(at); steps = steps[1:] {
				taken += steps[0].by
			}
			lines[a.lines.Service(i)].Values[at] = float64(taken) / float64(v.Instances*v.Threads)
		}
	}
}
