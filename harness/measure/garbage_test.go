package measure

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestProcessorTimeBetweenSamples: samples of two nodes, a second apart.
func TestProcessorTimeBetweenSamples(t *testing.T) {
	t.Parallel()
	zero := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	var usage []ledger.UsageSample
	for i := range 3 {
		at := zero.Add(time.Duration(i) * time.Second)
		usage = append(usage, ledger.UsageSample{At: at, Node: 1, CPU: time.Duration(i*i) * time.Second}, ledger.UsageSample{At: at, Node: 2, CPU: time.Hour})
	}
	for _, c := range []struct {
		at, want time.Duration
		known    bool
	}{{-1, 0, false}, {0, 0, true}, {250 * time.Millisecond, 250 * time.Millisecond, true}, {1500 * time.Millisecond, 2500 * time.Millisecond, true}, {2 * time.Second, 0, false}} {
		if got, known := processorTime(usage, 1, zero.Add(c.at)); got != c.want || known != c.known {
			t.Errorf("after %v node 1 had used %v (known: %v), want %v (%v)", c.at, got, known, c.want, c.known)
		}
	}
}

// TestOtherIsWhatBrokersAndClientsDidNotUse: in ten seconds of load the machine worked for
// 20 s, 5 s of them for other machines, two brokers for 5 s each and two clients for 2 s each.
func TestOtherIsWhatBrokersAndClientsDidNotUse(t *testing.T) {
	t.Parallel()
	zero := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	r := repetition{spec: &scenario.Spec{Clusters: []scenario.Cluster{{Brokers: make([]scenario.Broker, 2)}}}}
	r.seen.Zero, r.seen.LoadEnd = zero, zero.Add(10*time.Second)
	for i := -2; i <= 12; i++ {
		at, passed := zero.Add(time.Duration(i)*time.Second), time.Duration(i+2)*time.Second
		r.seen.Clocks = append(r.seen.Clocks, ledger.ClockSample{Wall: at, Busy: time.Hour + passed*2, Others: passed / 2})
		for node := 1; node <= 2 && i < 10; node++ { // nobody looks at brokers after the load
			r.seen.Usage = append(r.seen.Usage, ledger.UsageSample{At: at, Node: node, CPU: passed / 2})
		}
	}
	client := journal.File{Entries: []journal.Entry{{Kind: journal.Ready, Offset: 7}, {Kind: journal.Used, Offset: int64(2 * time.Second)}}}
	r.seen.Journals = []journal.File{client, client}
	r.other()
	if got := r.readings.Other; len(got) != 1 || math.Abs(got[0]-0.1) > 1e-9 {
		t.Errorf("%v processors, want 0.1", got)
	}
	// Where the machine does not say how busy it is, there is nothing to read.
	for i := range r.seen.Clocks {
		r.seen.Clocks[i].Busy = 0
	}
	if r.other(); len(r.readings.Other) != 1 {
		t.Errorf("%v processors of a machine that does not say", r.readings.Other)
	}
}
