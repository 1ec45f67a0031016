package effects_test

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/nonempty"
	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/flowtest"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/sim"
)

// twoProducers writes 300 and 100 records/s to a topic with two partitions. One group reads only committed
// records, and has another topic of three partitions first.
const twoProducers = `scenario: two
duration: 1 h
cluster: {brokers: 3}
topics: [{name: other, partitions: 3, replication_factor: 3}, {name: t, partitions: 2, replication_factor: 3}]
producers:
  - {name: large, topic: t, rate: 300/s, record_size: 1 KB}
  - {name: small, topic: t, rate: 100/s, record_size: 1 KB, config: {acks: 1}}
consumers:
  - {group: any, topics: [t], members: 1, processing: {time: 1 ms}}
  - {group: committed, topics: [other, t], members: 1, processing: {time: 1 ms}, config: {isolation.level: read_committed}}
`

func newLog(t *testing.T) *effects.Log {
	t.Helper()
	return flowtest.NewLog(flowtest.NewRun(flowtest.ParseSpec(t, twoProducers)))
}

// All fractions in these cases are powers of two or their sums, so the results are exact.
func TestLossesAreDividedAmongProducers(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name             string
		safe             []bool
		at               time.Duration
		lost, duplicated [2]float64
	}{
		{"by rate", []bool{false, false}, time.Minute, [2]float64{75, 25}, [2]float64{30, 10}},
		{"only unsafe producers lose", []bool{true, false}, time.Minute, [2]float64{0, 100}, [2]float64{30, 10}},
		// After one second, the partition holds only 50 records of the small producer.
		{"no more than was written", []bool{true, false}, time.Second, [2]float64{0, 50}, [2]float64{30, 10}},
	} {
		log := newLog(t)
		at := sim.Time(c.at)
		partition := int32(log.Cluster.FirstPartition(1))
		log.DistributeLosses(partition, c.safe, effects.LossTimes{Start: at, LastWrite: at},
			effects.RecordLosses{LostAcked: 100, Duplicated: 40}, way.Writes{})
		for p, byTopic := range nonempty.List(t, log.Losses()) {
			if got := byTopic[0]; got.LostAcked != c.lost[p] || got.Duplicated != c.duplicated[p] {
				t.Errorf("%s: producer %d has %+v, want %g lost and %g duplicated",
					c.name, p, got, c.lost[p], c.duplicated[p])
			}
		}
	}
}

func TestRetriesDuplicateOnlyRecordsWithoutIdempotence(t *testing.T) {
	t.Parallel()
	log := newLog(t)
	at := sim.Time(time.Minute)
	log.DistributeLosses(int32(log.Cluster.FirstPartition(1)), []bool{true, false},
		effects.LossTimes{Start: at, LastWrite: at},
		effects.RecordLosses{Duplicated: 40},
		way.Writes{Duplicated: way.Of(way.SentAgain, 1, time.Minute)})
	for stream, want := range []float64{0, 40} {
		if got := log.WritesOf(&log.Streams[stream]).Duplicated.Total(); got != want {
			t.Errorf("stream %d has %g duplicates, want %g", stream, got, want)
		}
	}
}

func TestOpenTransactionBlocksOnlyCommittedReads(t *testing.T) {
	t.Parallel()
	log := newLog(t)
	held := flowtest.Seconds(10, 70)
	log.HoldBackCommittedReads(1, 1, held)
	if got := log.ReadOutagesOf(0); len(got) > 0 {
		t.Errorf("the read_uncommitted group has outages: %+v", got)
	}
	got := log.ReadOutagesOf(1)
	if len(got) != 1 || got[0].Partition != 3+1 || got[0].From != held.From ||
		got[0].MemberResumeTimes[0].At != held.To {
		t.Errorf("the read_committed group has %+v, want its partition 4 blocked during %v", got, held)
	}
}

func TestDetachedCopyLeavesItsOriginalUnchanged(t *testing.T) {
	t.Parallel()
	log := newLog(t)
	log.ReplaceOpenTransactions(make([]effects.OpenTransaction, 1, 2)) // Both would append to the same array.
	trial := *log
	trial.Detach()
	log.AddOpenTransaction(effects.OpenTransaction{TopicIndex: 1})
	trial.AddOpenTransaction(effects.OpenTransaction{TopicIndex: 2})
	if got := log.OpenTransactions(); len(got) != 2 || got[1].TopicIndex != 1 {
		t.Errorf("the original has the open transactions %+v, want its own second one on topic 1", got)
	}
}

func TestOverlappingUnhealthyPeriodsCountOnce(t *testing.T) {
	t.Parallel()
	log := newLog(t)
	for _, from := range []time.Duration{5 * time.Minute, 0, 7 * time.Minute} {
		log.RecordUnhealthy(effects.Leaderless, sim.Time(from), 10*time.Minute, 0, 1)
	}
	inSeries := time.Duration(0)
	for _, x := range log.UnhealthyPeriods() {
		inSeries += timespan.Scale(x.To.Sub(x.From), float64(x.PartitionCount))
	}
	if got := log.TopicResults()[0].LeaderlessTime; got != 2*17*time.Minute || inSeries != got {
		t.Errorf("got %v in total and %v in the series, want 17 min for each of two partitions", got, inSeries)
	}
}
