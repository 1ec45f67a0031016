package recordstream

import (
	"math"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

func seconds(n int) sim.Time { return sim.Time(time.Duration(n) * time.Second) }

func span(from, to int) timespan.Span { return timespan.Span{From: seconds(from), To: seconds(to)} }

// newTestStream returns a stream of 100 records/s for 100 s, to a topic with two partitions.
func newTestStream() *Stream {
	var rate CurveBuilder
	rate.Add(span(0, 100), 20_000)
	return &Stream{rateCurve: rate.Curve(), FractionOfProducerRate: 0.5, partitionCount: 2}
}

func checkRecords(t *testing.T, what string, got, want float64) {
	t.Helper()
	if !(math.Abs(got-want) <= 1e-6) {
		t.Errorf("%s: got %g records, want %g", what, got, want)
	}
}

func TestRecordsBetweenExcludesRecordsThatNeverArrive(t *testing.T) {
	t.Parallel()
	s := newTestStream()
	checkRecords(t, "without losses", s.RecordsBetween(0, seconds(100)), 10_000)
	s.IsRerouted = true
	s.ActivePeriods = []timespan.Span{span(0, 60)}
	checkRecords(t, "active for 60 s", s.RecordsBetween(0, seconds(100)), 6000)
	s.DropPeriods = []timespan.Span{span(50, 70)}
	checkRecords(t, "the last 10 active seconds are dropped", s.RecordsBetween(0, seconds(100)), 5000)
	s.RejectOversized(span(0, 10), 0.25, 0.25)
	checkRecords(t, "a quarter is too large for 10 s", s.RecordsBetween(0, seconds(100)), 4750)
	checkRecords(t, "sent, including those too large", s.SentRecords(0, seconds(100)), 5000)
}

func TestSetAcceptedRateDiscardsCachedCounts(t *testing.T) {
	t.Parallel()
	s := newTestStream()
	s.RecordsBetween(seconds(10), seconds(20))
	var slower CurveBuilder
	slower.Add(span(0, 100), 2000)
	s.SetAcceptedRate(slower.Curve(), nil)
	checkRecords(t, "at a tenth of the rate", s.RecordsBetween(seconds(10), seconds(20)), 100)
}

func TestAddedPartitionsReceiveRecordsFromWritersThatKnowThem(t *testing.T) {
	t.Parallel()
	s := newTestStream()
	history := s.AddPartitions([]float64{0.5, 0.5, 0, 0}, []PartitionAddition{{
		Fractions: []float64{0.25, 0.25, 0.25, 0.25}, DiscoveryTimes: []sim.Time{seconds(20), seconds(60)},
	}})
	// The partition receives an eighth of the records from 20 s, and a quarter from 60 s.
	checkRecords(t, "added partition", s.RecordsInPartition(3, seconds(100)), 4000/8+4000/4)
	history.SetToTime(seconds(30))
	if got := s.RecordFractionOfPartition(3); got != 0.125 {
		t.Errorf("at 30 s, the added partition receives %g of the records, want 0.125", got)
	}
}

func TestSteeringMovesRecordsToHealthyPartitions(t *testing.T) {
	t.Parallel()
	s := newTestStream()
	s.AvoidStalls(map[int][]RateMultiple{0: {{Span: span(10, 20), Multiple: 0.2}}})
	steering := &s.SteeredArrivals()[0]
	stalled, _ := steering.ExtraRecords(0, span(0, 100))
	half, _ := steering.ExtraRecords(1, span(0, 15))
	healthy, terms := steering.ExtraRecords(1, span(0, 100))
	again, _ := steering.ExtraRecords(1, span(5, 200))
	checkRecords(t, "healthy partition in half of the stall", half, 400)
	checkRecords(t, "healthy partition in another period around the stall", again, 800)
	checkRecords(t, "stalled partition", stalled, -800)
	checkRecords(t, "healthy partition", healthy, 800)
	if terms != len(steering.Gains) {
		t.Errorf("%d gains took %d terms", len(steering.Gains), terms)
	}
}

// The stall and the preference overlap, so each alone would give the other partition all the moved records again.
func TestOverlappingSteeringsKeepTheTotal(t *testing.T) {
	t.Parallel()
	s := newTestStream()
	s.AvoidStalls(map[int][]RateMultiple{0: {{Span: span(10, 30), Multiple: 0.2}}})
	s.Prefer(Preference{Span: span(20, 90), Weights: []float64{1, 3}})
	for at, want := range map[int]float64{5: 0.5, 15: 0.9, 25: 0.9, 50: 0.75, 95: 0.5} {
		checkRecords(t, "preferred share", s.SteeredFractionAt(1, seconds(at)), want)
		checkRecords(t, "avoided share", s.SteeredFractionAt(0, seconds(at)), 1-want)
	}
	const moved = 100 * (20*0.4 + 60*0.25)
	checkRecords(t, "gained", MovedRecords(s.SteeredArrivals(), 1, seconds(100)), moved)
	checkRecords(t, "given up", MovedRecords(s.SteeredArrivals(), 0, seconds(100)), -moved)
}
