package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// firstFlushCheck is how long after it has loaded its logs a broker first looks for those
// that flush.ms wants on disk (log.initial.task.delay.ms).
const firstFlushCheck = 30 * time.Second

// beginFlushChecks starts the raster of a broker that has been up for long. The only look
// of one without a raster is behind it.
func (s *servers) beginFlushChecks(b nodeID, phase float64) {
	if every := s.plan.cluster.Config.FlushCheckInterval; every != scenario.Forever {
		s.engine.Schedule(sim.Time(phase*float64(every)), evFlushCheck, b, int64(s.net.processes[b].inc))
	}
}

// onFlushCheck syncs the logs of a broker that have not been synced for flush.ms
// (LogManager.flushDirtyLogs). The time of the last flush is that of its end, in whole
// milliseconds, so that with flush.ms as long as the raster a log is often synced at every
// second look only. Unless log.flush.scheduler.interval.ms is set the first look is the last.
func (s *servers) onFlushCheck(now sim.Time, b nodeID) {
	for _, r := range s.cluster.hosts[b] {
		rep := &s.cluster.replicas[r]
		after := s.topicConfig[s.plan.partitions[rep.partition].topic].FlushTime
		if after != scenario.Forever && rep.log.flushed < rep.log.end && milliseconds(now)-milliseconds(rep.log.flushedAt) >= after.Milliseconds() {
			s.flush(now, rep)
		}
	}
	if every := s.plan.cluster.Config.FlushCheckInterval; every != scenario.Forever {
		s.engine.Schedule(now.Add(every), evFlushCheck, b, int64(s.net.processes[b].inc))
	}
}

// milliseconds is what a broker's clock says at a moment.
func milliseconds(at sim.Time) int64 { return int64(at) / int64(time.Millisecond) }

// warnOfFlushTime says that a setting which promises much does nothing.
func (s *servers) warnOfFlushTime() {
	if s.plan.cluster.Config.FlushCheckInterval != scenario.Forever {
		return
	}
	for i := range s.plan.spec.Topics {
		if s.plan.spec.Topics[i].Config.FlushTime != scenario.Forever {
			s.warn("flush.ms and log.flush.interval.ms sync nothing but once, 30 s after a broker's start: how often brokers look is log.flush.scheduler.interval.ms, which is not set")
			return
		}
	}
}
