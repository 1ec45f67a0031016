package quota

import (
	"time"

	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Throttle measures the recent rate at which a broker has sent or fetched data of throttled
// replicas (ReplicationQuotaManager). The zero value is ready to use.
type Throttle struct{ byteRate sampledRate }

// replicationWindows returns the defaults of replication.quota.window.num and
// replication.quota.window.size.seconds.
func replicationWindows() windowConfig { return windowConfig{count: 11, length: time.Second} }

// Record adds bytes of throttled replication traffic.
func (t *Throttle) Record(now sim.Time, bytes int64) {
	t.byteRate.record(now, replicationWindows(), float64(bytes))
}

// IsExceeded reports whether the measured rate is above bound (isQuotaExceeded). Unlike a client's
// rate, it is measured over the time since the oldest sample, and at least one window (SimpleRate),
// so idle time before a reassignment does not allow a burst.
func (t *Throttle) IsExceeded(now sim.Time, bound unit.ByteRate) bool {
	w := replicationWindows()
	sum, over := t.byteRate.total(now, w)
	return sum > float64(bound)*max(over, w.length).Seconds()
}
