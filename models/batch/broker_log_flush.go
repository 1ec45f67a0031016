package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// initialFlushCheckDelay is the time from loading the logs to a broker's first check for logs that
// flush.ms requires it to sync (log.initial.task.delay.ms).
const initialFlushCheckDelay = 30 * time.Second

// startFlushChecks schedules the periodic flush check of a broker that is already running when the
// simulation starts. phase is the fraction of the interval until the first check. If no interval is
// configured, Kafka checks only once after startup, so nothing is scheduled.
func (s *servers) startFlushChecks(b nodeID, phase float64) {
	if interval := s.topology.clusterOf(b).Config.FlushCheckInterval; interval != scenario.Forever {
		s.engine.Schedule(sim.Time(phase*float64(interval)), evLogFlushCheck, b, int64(s.net.processes[b].incarnation))
	}
}

// onFlushCheck syncs the logs of a broker that have not been flushed for flush.ms
// (LogManager.flushDirtyLogs). Kafka measures that time from the end of the last flush, in whole
// milliseconds. If flush.ms equals the check interval, a log is therefore often synced only at
// every second check. Unless log.flush.scheduler.interval.ms is set, the check runs only once.
func (s *servers) onFlushCheck(now sim.Time, b nodeID) {
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		flushInterval := s.topicConfig[rep.topicIndex].FlushTime
		if flushInterval != scenario.Forever && rep.log.flushedOffset < rep.log.endOffset &&
			clockMillis(now)-clockMillis(rep.log.flushedAt) >= flushInterval.Milliseconds() {
			s.flushLog(now, rep)
		}
	}
	if interval := s.topology.clusterOf(b).Config.FlushCheckInterval; interval != scenario.Forever {
		s.engine.Schedule(now.Add(interval), evLogFlushCheck, b, int64(s.net.processes[b].incarnation))
	}
}

// clockMillis truncates a time to whole milliseconds, the resolution of a broker's clock.
func clockMillis(at sim.Time) int64 { return int64(at) / int64(time.Millisecond) }

// warnIfFlushMsIsIneffective warns if a topic sets flush.ms but log.flush.scheduler.interval.ms is
// unset, so that no periodic flush happens.
func (s *servers) warnIfFlushMsIsIneffective() {
	for i := range s.topology.spec.Topics {
		t := &s.topology.topics[i]
		if t.config.FlushTime != scenario.Forever && t.cluster.Config.FlushCheckInterval == scenario.Forever {
			s.addWarning(diag.FlushIneffective.Warning(
				"flush.ms and log.flush.interval.ms cause only one flush, 30 s after a broker starts; " +
					"set log.flush.scheduler.interval.ms to flush periodically"))
			return
		}
	}
}
