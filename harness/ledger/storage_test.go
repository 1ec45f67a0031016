package ledger_test

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/harness/ledger"
)

// newStorageRun returns a run of basicScenario with keys and one more topic setting.
func newStorageRun(t *testing.T, topicSetting string) *syntheticRun {
	t.Helper()
	s := newRunFromYAML(t, strings.NewReplacer(
		"ACKS", "all", "FAULTS", "[]", "min.insync.replicas: 2", topicSetting, "100 B", "100 B, keys: {count: 4}",
		"container", "container, config: {remote.log.storage.system.enable: true}",
	).Replace(basicScenario))
	s.observations.LogBytesByTopic = map[string]int64{"events": 900, "__consumer_offsets": 50}
	return s
}

func TestCompactionDoesNotHideLostRecords(t *testing.T) {
	t.Parallel()
	s := newStorageRun(t, "cleanup.policy: compact")
	producer := s.addProducer(0)
	consumer := s.addConsumer(1, 0)
	at := ledger.Partition{}
	consumer.addEntry(2*time.Second, journal.Entry{Kind: journal.RecordsPolled, Count: 2})
	var keys []string
	for i, r := range []struct {
		key             string
		offset          int64
		isRead, isInLog bool
	}{
		{"a", 0, true, false},  // compacted after it was read
		{"a", 1, false, false}, // lost, because the next record took its offset
		{"a", 1, false, false}, // superseded
		{"b", 2, false, false}, // lost, because no later record has its key
		{"a", 3, true, true},
	} {
		id := producer.send(millis(100 * i))
		producer.ackSend(millis(100*i+5), id, 0, r.offset)
		keys = append(keys, r.key)
		if r.isRead {
			consumer.addEntry(millis(2001+i), journal.Entry{
				Kind: journal.RecordProcessed, Offset: r.offset, RecordID: id,
			})
		}
		if r.isInLog {
			s.observations.FinalLogsByPartition[at] = []ledger.LogRecord{{Offset: r.offset, ID: id}}
		}
	}
	s.observations.CompactedKeys = [][][]string{{keys}}
	s.observations.LogEndOffsets = map[ledger.Partition]int64{at: 4}
	producer.shutDown()
	consumer.shutDown()
	got := s.analyzeWithIdleClients()
	got.checkRecordCounts(map[string]float64{
		"generated": 5, "acked": 5, "delivered": 3, "superseded": 1, "lost.acked": 2, "truncated": 2,
	})
	// The position passes the gap, so the run ends with the load: 2 consumers for 201 samples of 50 ms.
	got.checkMetricValues(map[string]float64{"compaction.size": 900, "consumers.time": 20.1})
}

func TestTieredSizesAreThoseAtTheEndOfTheLoad(t *testing.T) {
	t.Parallel()
	s := newStorageRun(t, "remote.storage.enable: true")
	var err error
	// The load ends after 10 s, and the run after 11 s.
	s.observations.Transfers, err = ledger.ParseTransfers(`1800000001000 upload first 100
1800000002000 upload second 200
1800000003000 delete first 100
1800000004000 delete failed-upload 400
1800000010500 upload third 800
1800000010600 read second 30
1800000012000 read second 60
`)
	if err != nil {
		t.Fatal(err)
	}
	s.analyzeWithIdleClients().checkMetricValues(map[string]float64{
		"tiered.local.size":  900,
		"tiered.uploaded":    300,
		"tiered.remote.size": 200,
		"tiered.read":        30,
		"tiered.upload.lag":  math.NaN(),
	})
}
