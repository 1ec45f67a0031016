package metadatalog_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/kafkasim/kafkasim/harness/metadatalog"
)

// sampleBrokerLog returns log lines of a Kafka 4.3 broker, with timestamps in the format of the
// container image's log4j2 settings.
func sampleBrokerLog() []byte {
	return []byte(strings.Join([]string{
		`2026-03-01T10:00:24.436Z INFO [kafka-3-metadata-loader-event-handler] [Broker id=3] Started fetchers as part of become-follower for 52 partitions (state.change.logger)`,
		`2026-03-01T10:00:25.000Z GC(31) Pause Young (Normal) (G1 Evacuation Pause) 261M->175M(512M) 14.052ms`,
		`2026-03-01T10:00:25.100Z GC(32) Pause Remark 180M->180M(512M) 3.114ms`,
		`2026-03-01T10:00:25.150Z GC(32) Concurrent Mark Cycle 86.214ms`,
	}, "\n"))
}

func parseClockTime(clock string) time.Time {
	t, err := time.Parse("15:04:05.000", clock)
	if err != nil {
		panic(err)
	}
	return time.Date(2026, 3, 1, t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), time.UTC)
}

func TestParseFetcherStartsAndGCPauses(t *testing.T) {
	t.Parallel()
	if diff := cmp.Diff([]time.Time{parseClockTime("10:00:24.436")},
		metadatalog.ReplicaFetcherStartTimes(sampleBrokerLog())); diff != "" {
		t.Errorf("begin of fetching:\n%s", diff)
	}
	pauses := []metadatalog.GCPause{{End: parseClockTime("10:00:25.000"), Duration: 14052 * time.Microsecond}}
	if diff := cmp.Diff(pauses, metadatalog.GCPauses(sampleBrokerLog())); diff != "" {
		t.Errorf("collections of garbage:\n%s", diff)
	}
}
