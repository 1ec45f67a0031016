package quota

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A ReplicationThrottle measures the recent rate at which a broker has sent or fetched data of throttled
// replicas (ReplicationQuotaManager). The zero value is ready to use.
type ReplicationThrottle struct{ byteRate sampledRate }

// replicationWindows returns the defaults of replication.quota.window.num and
// replication.quota.window.size.seconds.
func replicationWindows() windowConfig {
	return windowConfig{windowCount: 11, windowLength: time.Second}
}

// RecordBytes adds bytes of throttled replication traffic.
func (t *ReplicationThrottle) RecordBytes(now sim.Time, bytes int64) {
	t.byteRate.addValue(now, replicationWindows(), float64(bytes))
}

// IsExceeded reports whether the measured replication rate is above bound (isQuotaExceeded). The
// rate is measured over the time since the oldest sample, but over at least one window
// (SimpleRate). Unlike with a client quota, idle time before a reassignment therefore does not
// allow a burst.
func (t *ReplicationThrottle) IsExceeded(now sim.Time, bound unit.ByteRate) bool {
	w := replicationWindows()
	sum, elapsed := t.byteRate.sumAndElapsed(now, w)
	return sum > float64(bound)*max(elapsed, w.windowLength).Seconds()
}
