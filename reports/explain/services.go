package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Unanswered are the metrics of requests that nobody answered, which can be explained too.
func Unanswered() []string { return []string{"requests.dropped", "requests.failed"} }

// Open is the metric of requests that have no end when a run has its.
const Open = "requests.in_flight_at_end"

// unanswered tells how requests came to have no answer: which service had no free thread, and what it waited for.
func (t *teller) unanswered() {
	t.rule("A thread is busy until the service that it calls has answered, or until it gives up. Calls that find no free thread wait, and who gives up a call does not stop the work on it.",
		"docs/services.md")
	jam := t.longestJam()
	if jam == nil {
		t.told.Class, t.told.Title = "no answer", "Requests had no answer in time, and no service was without a free thread."
		if t.told.Why = t.brokenServices(0, t.End); t.told.Why == "" {
			t.told.Why = "some answers took longer than callers wait"
		}
		t.usual(nil, retriesOfCallers, patientCallers)
		return
	}
	t.told.Class = "blocked service"
	t.told.Title = fmt.Sprintf("No thread of %s was free from %s to %s.", t.service(jam.Service), seconds(jam.From), seconds(jam.To))
	t.told.Why = fmt.Sprintf("%s had no free thread from %s on", t.service(jam.Service), span(jam.From.Round(time.Second/10)))
	link := ": its threads waited for "
	seen, last := map[int32]bool{}, jam.Service
	for at := jam; at != nil && !seen[at.Service]; link = ", whose threads waited for " {
		seen[at.Service], last = true, at.Service
		if at.Kafka {
			t.step(at.From, "%s has no free thread: most wait for Kafka", t.service(at.Service))
			t.told.Why += link + "Kafka to take their records"
			break
		}
		if at.On < 0 {
			t.step(at.From, "%s has no free thread: all work", t.service(at.Service))
			t.told.Why += ", as more calls came than it can take"
			break
		}
		on := t.service(at.On)
		if at.Instance >= 0 {
			on = fmt.Sprintf("instance %d of %s", at.Instance+1, on)
		}
		t.step(at.From, "%s has no free thread: most wait for %s", t.service(at.Service), on)
		t.told.Why += link + on
		if at.Instance >= 0 {
			break
		}
		at = t.jamOf(at.On, at.To)
	}
	if broken := t.brokenServices(jam.From, jam.To); broken != "" {
		t.told.Why += "; " + broken
	}
	s := sceneOf(t.Spec, nil)
	for _, c := range slices.Concat(givesUpSooner(s), moreThreads(s), moreInstances(s)) {
		if strings.HasPrefix(c.Set[0].Path, "services."+t.service(last)+".") {
			t.told.Cures = append(t.told.Cures, c)
		}
	}
}

// blameServices is where a group was slow for the sake of services that it calls.
func (t *teller) blameServices(w *wait, g *scenario.Group) string {
	calls := t.Spec.CallsBehind(g.Processing.Calls...)
	for i := range t.Spec.Faults {
		if f := &t.Spec.Faults[i]; waitsFor(calls, f, w.from, w.to) {
			t.step(f.At, "%s %s", t.Spec.TargetWords(&f.Target), troubleWords(f))
			t.told.Why = fmt.Sprintf("%s waited for the services that it calls: %s at %s", g.Name, (&result.Fault{Words: t.Spec.FaultWords(f)}).InWords(), span(f.At))
			return "blocked service"
		}
	}
	for i := range t.Jams {
		if j := &t.Jams[i]; calls[j.Service] > 0 && 2*(min(j.To, w.to)-max(j.From, w.from)) > w.to-w.from {
			t.step(j.From, "%s has no free thread", t.service(j.Service))
			t.told.Why = fmt.Sprintf("%s waited for %s, which had no free thread from %s on", g.Name, t.service(j.Service), span(j.From.Round(time.Second/10)))
			return "blocked service"
		}
	}
	return ""
}

// waitsFor says whether a fault hits, between two instants, a service that gets some of these calls.
func waitsFor(calls []float64, f *scenario.Fault, from, to time.Duration) bool {
	return f.Kind.Traits().Hits == scenario.Services && f.Process == nil && calls[f.Target.Service] > 0 &&
		f.At <= to && (f.Duration == scenario.Forever || f.At+f.Duration > from)
}

func (t *teller) service(i int32) string { return t.Spec.Services[i].Name }

// longestJam is that of a service that is called from outside, else of any; nil if there was none.
func (t *teller) longestJam() *eventlog.Jam {
	var longest *eventlog.Jam
	for _, outside := range []bool{true, false} {
		for i := range t.Jams {
			j := &t.Jams[i]
			if called := t.calledFromOutside(int(j.Service)); called == outside && (longest == nil || j.To-j.From > longest.To-longest.From) {
				longest = j
			}
		}
		if longest != nil {
			break
		}
	}
	return longest
}

func (t *teller) calledFromOutside(service int) bool {
	for i := range t.Spec.Requests {
		if t.Spec.Requests[i].To == service {
			return true
		}
	}
	return false
}

// jamOf is the first jam of a service that began before an instant; nil if there was none.
func (t *teller) jamOf(service int32, before time.Duration) *eventlog.Jam {
	for i := range t.Jams {
		if j := &t.Jams[i]; j.Service == service && j.From <= before {
			return j
		}
	}
	return nil
}

// brokenServices says what was wrong with services until an instant, and not over before another one.
func (t *teller) brokenServices(from, until time.Duration) string {
	var all []string
	for i := range t.Spec.Faults {
		f := &t.Spec.Faults[i]
		if f.Kind.Traits().Hits != scenario.Services || f.At > until || f.Duration < scenario.Forever && f.At+f.Duration < from {
			continue
		}
		t.step(f.At, "%s %s", t.Spec.TargetWords(&f.Target), troubleWords(f))
		all = append(all, (&result.Fault{Words: t.Spec.FaultWords(f)}).InWords()+" from "+span(f.At)+" on")
	}
	return strings.Join(all, ", ")
}

// troubleWords says what begins with a fault of a service.
func troubleWords(f *scenario.Fault) string {
	switch f.Kind { //nolint:exhaustive // the others hit no service
	case scenario.ServiceSlow:
		return "takes " + count(int64(f.Factor)) + " times as long"
	case scenario.ServiceErrors:
		return "answers " + result.Percent(f.Share) + " of its calls with an error"
	}
	return "dies, with all that it works on"
}
