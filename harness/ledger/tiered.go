package ledger

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/tally"
)

// A Transfer is a completed request of a broker to the object store.
type Transfer struct {
	At        time.Time
	Operation string // upload, read or delete
	SegmentID string
	Bytes     int64
}

// ParseTransfers parses the log that harness/clients/javaclient/ObjectStore.java writes.
func ParseTransfers(log string) (all []Transfer, err error) {
	for line := range strings.Lines(log) {
		var t Transfer
		var unixMillis int64
		if _, err := fmt.Sscan(line, &unixMillis, &t.Operation, &t.SegmentID, &t.Bytes); err != nil {
			return nil, fmt.Errorf("invalid line %q in the object store's log: %w", line, err)
		}
		t.At = time.UnixMilli(unixMillis)
		all = append(all, t)
	}
	return all, nil
}

// tieredStorageCounts returns the sizes and traffic of tiered topics. Deletions count only for segments
// that this run uploaded: Kafka also deletes failed uploads, and the topics of the previous run.
func (a *runAnalyzer) tieredStorageCounts() *tally.TieredStorage {
	counts := &tally.TieredStorage{IsUploadLagUnknown: true}
	for t := range a.spec.Topics {
		if a.spec.IsEverTiered(t) {
			counts.LocalBytes += float64(a.runObservations.LogBytesByTopic[a.spec.Topics[t].Name])
		}
	}
	storedBytes := map[string]float64{}
	for _, t := range a.runObservations.Transfers {
		switch at, bytes := a.toScenarioTime(t.At), float64(t.Bytes); {
		case at < 0 || at > a.runEnd:
		case t.Operation == "read":
			counts.ReadBytes += bytes
		case at > a.loadEnd:
		case t.Operation == "upload":
			counts.UploadedBytes += bytes
			counts.RemoteBytes += bytes
			storedBytes[t.SegmentID] = bytes
		case t.Operation == "delete":
			counts.RemoteBytes -= storedBytes[t.SegmentID]
			delete(storedBytes, t.SegmentID)
		}
	}
	return counts
}
