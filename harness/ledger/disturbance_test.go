package ledger_test

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/scenarios/diag"
)

func TestExternalInterferenceProducesWarnings(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for name, disturb := range map[string]func(s *syntheticRun){
		"none": func(*syntheticRun) {},
		"late generator": func(s *syntheticRun) {
			p := s.addProducer(0)
			s.observations.RecordScheduledTimes[0][0] = []time.Duration{millis(5)}
			p.addEntry(millis(300), journal.Entry{
				Kind:                    journal.RecordSent,
				ScheduledAtUnixNanos:    runStartTime().Add(millis(5)).UnixNano(),
				LoadGeneratorDelayNanos: int64(millis(250)),
			})
			p.shutDown()
		},
		"late producer": func(s *syntheticRun) {
			p := s.addProducer(0)
			s.observations.RecordScheduledTimes[0][0] = []time.Duration{millis(5)}
			p.send(millis(10))
			p.shutDown()
		},
		"consumer exit": func(s *syntheticRun) { s.addConsumer(1, 0) },
		"late assignment": func(s *syntheticRun) {
			p := s.addProducer(0)
			m := s.addConsumer(1)
			skipped := p.send(millis(100))
			read := p.send(millis(300))
			p.ackSend(millis(105), skipped, 0, 0)
			p.ackSend(millis(305), read, 0, 1)
			m.addEntry(millis(200), journal.Entry{Kind: journal.PartitionAssigned, GroupGeneration: 1})
			m.consume(millis(310), 0, 1, 1, read)
			p.shutDown()
			m.shutDown()
			s.setFinalLog(0, skipped, read)
		},
		"clock jump": func(s *syntheticRun) {
			for i := range s.observations.ClockSamples[100:] {
				s.observations.ClockSamples[100+i].WallTime = s.observations.ClockSamples[100+i].WallTime.Add(
					-millis(30),
				)
			}
		},
		"frozen machine": func(s *syntheticRun) {
			s.observations.ClockSamples = append(s.observations.ClockSamples[:100],
				s.observations.ClockSamples[130:]...)
		},
		"gap in watermarks": func(s *syntheticRun) { s.removeWatermarks(3*time.Second, millis(4200)) },
		"no watermarks":     func(s *syntheticRun) { s.observations.Watermarks = nil },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newBasicRun(t, "1", "[]")
			disturb(s)
			got := s.analyzeWithIdleClients()
			if name != "none" {
				checkDisturbance(t, messages, name, got.TypedWarnings)
			} else if len(got.TypedWarnings) > 0 {
				t.Errorf("got the warnings %q, want none", got.TypedWarnings)
			}
		})
	}
}

// removeWatermarks removes all high watermark samples in [from, to).
func (s *syntheticRun) removeWatermarks(from, to time.Duration) {
	kept := s.observations.Watermarks[:0]
	for _, w := range s.observations.Watermarks {
		if at := w.At.Sub(runStartTime()); at < from || at >= to {
			kept = append(kept, w)
		}
	}
	s.observations.Watermarks = kept
}

// TestWatermarkGapDuringFailoverProducesNoWarning removes the high watermark samples between a
// leader's crash and the new leader's first report. This gap is expected, so it must not cause a
// disturbance warning.
func TestWatermarkGapDuringFailoverProducesNoWarning(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1",
		"[{at: 3 s, kind: broker_crash, target: broker 1}, {at: 3 s, kind: broker_crash, target: broker 2}]")
	s.addFault(3*time.Second, 0, 1)
	s.addFault(3*time.Second, 0, 2)
	for p := range 2 {
		s.addPartitionChange(5*time.Second, 0, p, metadatalog.PartitionRegistration{
			Leader: 3, LeaderEpoch: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{3},
		})
		// The new leader has not answered yet when its ISR changes.
		s.addPartitionChange(6*time.Second, 0, p, metadatalog.PartitionRegistration{
			Leader: 3, LeaderEpoch: 1, Replicas: []int32{1, 2, 3}, ISR: []int32{3, 1},
		})
	}
	s.removeWatermarks(3*time.Second, 20*time.Second)
	for at := 7 * time.Second; at < 11*time.Second; at += millis(40) {
		s.addWatermark(at, 0, 3, 0)
		s.addWatermark(at, 1, 3, 0)
	}
	if got := s.analyzeWithIdleClients(); len(got.TypedWarnings) > 0 {
		t.Errorf("warnings: %q", got.TypedWarnings)
	}
}

func TestSlowCPUExplainsOnlyTheWatermarkGapsThatOverlapIt(t *testing.T) {
	t.Parallel()
	for otherGap, want := range map[time.Duration]int{0: 0, millis(1200): 1} {
		s := newBasicRun(t, "1", "[{at: 6 s, kind: slow_cpu, target: broker 1, factor: 50}]")
		s.addFault(6*time.Second, 0, 1)
		s.removeWatermarks(3*time.Second, 3*time.Second+otherGap)
		s.removeWatermarks(6*time.Second, 9*time.Second)
		if got := s.analyzeWithIdleClients(); len(got.TypedWarnings) != want {
			t.Errorf("with an earlier gap of %v, the warnings are %q, want %d", otherGap, got.TypedWarnings, want)
		}
	}
}

func TestBrokerUsageMetrics(t *testing.T) {
	t.Parallel()
	s := newBasicRun(t, "1", "[]")
	s.observations.Spec.Warmup = 2 * time.Second
	cores := int64(s.observations.Spec.Clusters[0].Brokers[0].Hardware.Cores)
	sample := func(at time.Duration, node int, n int64) {
		s.observations.UsageSamples = append(s.observations.UsageSamples, ledger.ResourceUsageSample{
			At:               runStartTime().Add(at),
			NodeID:           node,
			ClientBytesIn:    1000 * n,
			InternalBytesIn:  500 * n,
			ClientBytesOut:   10 * n,
			InternalBytesOut: n,
			DiskBytesWritten: 7 * n,
			CPUTime:          time.Duration(n*cores) * 100 * time.Millisecond,
		})
	}
	for n := int64(-1); n <= 11; n++ {
		sample(time.Duration(n)*time.Second, 1, n)
		if n < 4 || n > 8 { // Omit broker 2's samples while it is down, from 3 s to 9 s, and then restart its counters.
			k := n
			if n > 8 {
				k = n - 9
			}
			sample(time.Duration(n)*time.Second, 2, k)
		}
		sample(time.Duration(n)*time.Second, 101, 100*n)
	}
	got := s.analyzeWithIdleClients()
	in := got.metricByName("network.in{broker=1}").Distribution
	// Expect one network usage sample per second, from 2 s to 10 s.
	if in.Count() != 9 || in.Min() != 1500 || in.Max() != 1500 {
		t.Errorf("network.in of broker 1: %d of %d to %d", in.Count(), in.Min(), in.Max())
	}
	if out := got.metricByName("network.out{broker=1}").Distribution; out.Max() != 11 {
		t.Errorf("network.out up to %d", out.Max())
	}
	if disk := got.metricByName("disk.write").Distribution; disk.Max() != 7 || disk.Min() != 0 || disk.Count() != 18 {
		t.Errorf("disk.write: %d of %d to %d", disk.Count(), disk.Min(), disk.Max())
	}
	got.checkMetricValues(map[string]float64{
		"broker.utilization": 0.1, "broker.utilization{resource=cpu}": 0.1, "broker.utilization{broker=1}": 0.1,
		// After the warm-up, broker 2 runs for 2 s, is down for 6 s and runs for 1 s more.
		"broker.utilization{broker=2}": 0.1 * 3 / 9,
		"broker.utilization.peak":      0.1, "broker.utilization.peak{broker=2}": 0.1,
	})
	// The time series has no value at the first point or while the broker is down.
	broker1 := got.seriesValues("network.in{broker=1}")
	broker2 := got.seriesValues("network.in{broker=2}")
	for at := range 23 {
		wantNaN := at == 0 || (at > 6 && at <= 18)
		if !math.IsNaN(broker1[at]) != (at > 0) || (at > 0 && broker1[at] != 1500) ||
			math.IsNaN(broker2[at]) != wantNaN {
			t.Errorf("at point %d broker 1 receives %v, broker 2 %v", at, broker1[at], broker2[at])
		}
	}
	if out := got.seriesValues("network.out{broker=1}"); out[4] != 11 {
		t.Errorf("network.out over time: %v", out)
	}
	if disk := got.seriesValues("disk.write{broker=1}"); disk[4] != 7 {
		t.Errorf("disk.write over time: %v", disk)
	}
	if o := got.metricByName("broker.utilization{broker=3}"); o.Observed {
		t.Errorf("broker 3: %v", o.Value)
	}
	if o := got.metricByName("broker.utilization{resource=disk}"); o.Observed {
		t.Errorf("disk: %v", o.Value)
	}
}

// checkDisturbance checks that the only warning is a disturbance of repetition 1, and compares its reason
// with the golden message of a case.
func checkDisturbance(t *testing.T, messages *golden.Messages, name string, warnings []diag.Warning) {
	t.Helper()
	if len(warnings) != 1 || warnings[0].Kind != diag.MeasurementDisturbed || warnings[0].Number != 1 {
		t.Fatalf("got the warnings %q, want a disturbance of repetition 1", warnings)
	}
	messages.Check(t, name, warnings[0].Detail)
}

func TestLateRestartIsADisturbance(t *testing.T) {
	t.Parallel()
	for outage, want := range map[time.Duration]bool{millis(3500): false, millis(4500): true} {
		s := newBasicRun(t, "1", "[{at: 1 s, kind: broker_crash, target: broker 3, duration: 3 s}]")
		at := runStartTime().Add(time.Second)
		s.observations.Faults = []ledger.AppliedFault{{At: at, HealedAt: at.Add(outage), BrokerIDs: []int{3}}}
		warnings := s.analyzeWithIdleClients().TypedWarnings
		if (diag.Index(warnings, diag.MeasurementDisturbed) >= 0) != want {
			t.Errorf("an outage of %v instead of 3 s has the warnings %q", outage, warnings)
		}
	}
}
