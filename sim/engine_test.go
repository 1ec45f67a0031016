package sim

import (
	"cmp"
	"iter"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// referenceEngine is a deliberately naive engine. It keeps events in a sorted slice and inserts
// each new one after all events that are not later.
type referenceEngine struct {
	now     Time
	pending []Event
}

func (ref *referenceEngine) schedule(e Event) {
	at := len(ref.pending)
	for at > 0 && ref.pending[at-1].At > e.At {
		at--
	}
	ref.pending = slices.Insert(ref.pending, at, e)
}

func (ref *referenceEngine) next() (Event, bool) {
	if len(ref.pending) == 0 {
		return Event{}, false
	}
	e := ref.pending[0]
	ref.pending = slices.Delete(ref.pending, 0, 1)
	ref.now = e.At
	return e, true
}

func sortedByArg(events iter.Seq[Event]) []Event {
	return slices.SortedFunc(events, func(a, b Event) int { return cmp.Compare(a.Arg, b.Arg) })
}

// The test applies the same random operations to the Engine and to the reference engine. The queue
// grows and shrinks between zero and a few hundred events, many of which have equal times.
func TestEngineMatchesReferenceEngine(t *testing.T) {
	for seed := range uint64(50) {
		r := rand.New(rand.NewPCG(seed, 1))
		var e Engine
		var ref referenceEngine
		spread := 1 + r.IntN(1000) // number of distinct event delays; the fewer there are, the more events share a time
		// tick is the time unit of the event delays. It varies by seed, so that events go mainly to
		// one slot of the wheel, to many slots, to both the wheel and the heap, or mainly to the heap.
		tick := time.Duration([]Time{1, groupDuration / 500, groupDuration / 8, groupDuration * 16}[seed%4])
		for step := range 4000 {
			pushProbability := 0.5 + 0.25*float64(1-2*(step/500%2))
			switch p := r.Float64(); {
			case p < pushProbability:
				d := tick * time.Duration(r.IntN(spread))
				x := Event{
					At: ref.now.Add(d), Kind: Kind(r.Uint32()), Entity: Entity(r.Uint32()), Arg: int64(r.Uint64()),
				}
				e.Schedule(e.Now().Add(d), x.Kind, x.Entity, x.Arg)
				ref.schedule(x)
			default:
				got, ok := e.Next()
				want, wantOK := ref.next()
				if got != want || ok != wantOK {
					t.Fatalf("seed %d, step %d: Next = %v, %v; the twin says %v, %v", seed, step, got, ok, want, wantOK)
				}
			}
			if e.Len() != len(ref.pending) || e.Now() != ref.now {
				t.Fatalf("seed %d, step %d: %d pending at %v; the twin has %d at %v",
					seed, step, e.Len(), e.Now(), len(ref.pending), ref.now)
			}
			if step%100 == 0 && !slices.Equal(sortedByArg(e.PendingEvents), sortedByArg(slices.Values(ref.pending))) {
				t.Fatalf("seed %d, step %d: other events are pending than the twin has", seed, step)
			}
			due, ok := e.NextEventTime()
			if ok != (len(ref.pending) > 0) || (ok && due != ref.pending[0].At) || (!ok && due != Never) {
				t.Fatalf("seed %d, step %d: NextEventTime = %v, %v", seed, step, due, ok)
			}
		}
	}
}

// Events in descending order all go to the front of their slots, until the wheel has no index left.
func TestMoreEventsThanTheWheelHoldsFireInOrder(t *testing.T) {
	var e Engine
	const n = 1 << 17
	for i := range n {
		e.Schedule(Time(n-i), 1, 0, 0)
	}
	for i := range n {
		if got, _ := e.Next(); got.At != Time(i+1) {
			t.Fatalf("event number %d fired at %d ns", i+1, got.At)
		}
	}
}

func TestEqualTimesFireInOrderOfScheduling(t *testing.T) {
	var e Engine
	const n = 1000
	for i := range n {
		e.Schedule(5, 1, Entity(i), 0)
	}
	for i := range n {
		if got, _ := e.Next(); got.Entity != Entity(i) {
			t.Fatalf("event %d fired as number %d", got.Entity, i)
		}
		if i < n/2 { // Schedule another event for the current time; it must fire after those already pending.
			e.Schedule(5, 1, Entity(n+i), 0)
		}
	}
	for i := range n / 2 {
		if got, _ := e.Next(); got.Entity != Entity(n+i) {
			t.Fatalf("event %d fired as number %d", got.Entity, n+i)
		}
	}
}

// fireAndReschedule fires n events, each of which schedules another one.
func fireAndReschedule(e *Engine, n int) {
	for range n {
		x, _ := e.Next()
		e.Schedule(e.Now().Add(time.Duration(uint64(x.Arg)>>50)), x.Kind+1, x.Entity,
			x.Arg*6364136223846793005+1442695040888963407)
	}
}

func newEngineWithEvents(n int) Engine {
	var e Engine
	for i := range n {
		e.Schedule(Time(i%7), 1, Entity(i), int64(i)*0x9E3779B9)
	}
	return e
}

func TestResetRestoresInitialState(t *testing.T) {
	e := newEngineWithEvents(100)
	fireAndReschedule(&e, 500)
	first := e.Fingerprint()
	e.Reset()
	if e.Len() != 0 || e.Now() != 0 || e.FiredCount() != 0 || e.Fingerprint() != 0 {
		t.Fatalf("after Reset: %d pending at %v, %d fired, fingerprint %x",
			e.Len(), e.Now(), e.FiredCount(), e.Fingerprint())
	}
	for i := range 100 {
		e.Schedule(Time(i%7), 1, Entity(i), int64(i)*0x9E3779B9)
	}
	fireAndReschedule(&e, 500)
	if e.Fingerprint() != first {
		t.Errorf("the same run after Reset: fingerprint %x, want %x", e.Fingerprint(), first)
	}
	var zero Engine
	zero.Reset()
	if _, ok := zero.Next(); ok || zero.Len() != 0 {
		t.Error("a zero engine has events after Reset")
	}
}

// Each case changes one property of a sequence of three events and expects a different fingerprint.
func TestFingerprintDependsOnEventTimeKindEntityAndOrder(t *testing.T) {
	run := func(events ...Event) uint64 {
		var e Engine
		for _, x := range events {
			e.Schedule(x.At, x.Kind, x.Entity, x.Arg)
		}
		for range events {
			e.Next()
		}
		return e.Fingerprint()
	}
	a := Event{1, 1, 1, 0}
	b := Event{2, 2, 2, 0}
	c := Event{2, 3, 3, 0}
	want := run(a, b, c)
	if got := run(a, b, c); got != want {
		t.Fatalf("the same run has fingerprints %x and %x", want, got)
	}
	if got := run(a, b, Event{2, 3, 3, 9}); got != want {
		t.Errorf("Arg is part of the fingerprint")
	}
	for name, got := range map[string]uint64{
		"time":     run(Event{0, 1, 1, 0}, b, c),
		"kind":     run(a, Event{2, 4, 2, 0}, c),
		"entity":   run(a, b, Event{2, 3, -3, 0}),
		"order":    run(a, c, b),
		"number":   run(a, b),
		"nothing":  run(),
		"at start": run(Event{0, 0, 0, 0}, a, b, c),
	} {
		if got == want {
			t.Errorf("the fingerprint does not see a change of %s", name)
		}
	}
}

func TestSchedulingAtInvalidTimePanics(t *testing.T) {
	messages := golden.NewMessages(t)
	engineAt := func(now Time) *Engine {
		var e Engine
		e.Schedule(now, 0, 0, 0)
		e.Next()
		return &e
	}
	for _, c := range []struct {
		name   string
		action func()
	}{
		{"past", func() { engineAt(10).Schedule(9, 7, 3, 0) }},
		{"negative", func() { engineAt(0).Schedule(-1, 7, 3, 0) }},
		{"negative delay", func() { engineAt(10).Schedule(Time(10).Add(-1), 7, 3, 0) }},
		{"never", func() { engineAt(10).Schedule(Never, 7, 3, 0) }},
		{"beyond the end", func() { engineAt(10).Schedule(Time(10).Add(1<<63-1), 7, 3, 0) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			defer func() {
				message, _ := recover().(string)
				if !strings.HasPrefix(message, "sim: ") {
					t.Errorf("%s: got the panic %q", c.name, message)
				}
				messages.Check(t, c.name, message)
			}()
			c.action()
		})
	}
}

// Events cause no allocations once the queue has grown to its working size.
func TestEngineDoesNotAllocatePerEvent(t *testing.T) {
	e := newEngineWithEvents(1000)
	if n := testing.AllocsPerRun(10, func() { fireAndReschedule(&e, 10_000) }); n != 0 {
		t.Errorf("10,000 events cost %g allocations", n)
	}
	n := testing.AllocsPerRun(10, func() {
		e.Reset()
		for i := range 1000 {
			e.Schedule(Time(i), 1, 0, 0)
		}
	})
	if n != 0 {
		t.Errorf("a run after Reset costs %g allocations", n)
	}
}

func TestTimeArithmeticAndFormatting(t *testing.T) {
	if got := Time(5).Add(7 * time.Nanosecond); got != 12 {
		t.Errorf("5 + 7 = %d", got)
	}
	if got := (Never - 5).Add(4); got != Never-1 {
		t.Errorf("Never − 5 + 4 = %d", got)
	}
	for _, d := range []time.Duration{5, 6, 1<<63 - 1} {
		if got := (Never - 5).Add(d); got != Never {
			t.Errorf("Never − 5 + %d = %d, want Never", d, got)
		}
	}
	if got := Never.Add(-time.Hour); got != Never {
		t.Errorf("an hour before Never = %v, want Never", got)
	}
	if got := Time(12).Sub(20); got != -8 {
		t.Errorf("12 − 20 = %v", got)
	}
	if got := Time(1_500_000_000).Seconds(); got != 1.5 {
		t.Errorf("1.5e9 ns = %v s", got)
	}
	if got := Time(90_500_000_000).String() + " " + Never.String(); got != "1m30.5s never" {
		t.Errorf("String: %s", got)
	}
}
