package batch

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A startupSchedule holds the time after which a starting broker reaches each milestone, on
// otherwise idle cores.
type startupSchedule struct {
	beginVotingAfter    time.Duration // time from process start until a combined node's controller joins the quorum
	registerAfter       time.Duration // time from process start until the broker sends its first registration request
	beginLogLoadAfter   time.Duration // time from process start until the broker begins to load its logs
	beginFetchingAfter  time.Duration // time from process start until the logs are loaded and the replica fetchers run
	readyToUnfenceAfter time.Duration // time from process start until the broker asks to be unfenced
}

// These fractions place the milestones of a clean startup within its total time (clean_load). A new
// process runs cold code throughout, so its phases are all slow or all fast together.
//
// BrokerServer.startup registers through the lifecycle manager before the first metadata is
// published. That publication loads the logs and then starts the fetchers
// (BrokerMetadataPublisher.initializeManagers, ReplicaManager.applyDelta), after which the broker
// asks to be unfenced.
//
// The values come from the logs of Kafka 4.3.1 brokers with 59 to 68 logs that were restarted after
// a clean shutdown. Relative to the time until "Waiting for the broker to be unfenced", the first
// registration was sent at 0.63 and 0.64, and at 0.58 to 0.81 in four more restarts on a busier
// machine. "Started fetchers" appeared at 0.90 and 0.92, and at 0.89 to 0.94 in six starts after
// SIGKILL. Loading the 59 and 68 logs took 156 and 162 ms out of about 1.5 s.
const (
	registrationStartupFraction = 2.0 / 3
	logLoadStartupFraction      = 0.8
	FetchStartFraction          = 0.91 // fraction of a clean broker startup after which the replica fetchers run
)

// recoveryPerLogStartupFraction is the extra time that one thread needs per log after an unclean shutdown,
// excluding rereading the data, as a fraction of the startup time. Recovery discards and rebuilds
// the three indexes of the last segment and resizes their files twice (LogLoader.recoverSegment,
// LogSegment.recover, resizeIndexes).
//
// After a clean shutdown, brokers logged "Loaded 59 logs in 156ms" and "68 logs in 162ms". After
// SIGKILL, 58 to 68 logs took 190 to 278 ms with two threads. Those starts took 0.9 to 1.1 s from
// the first log line and about 1.5 s in total (Kafka 4.3.1 in containers, logs of at most 2 MB on
// tmpfs). On a disk that all brokers were syncing to, loading took 612 to 1,493 ms, in starts of
// 2.7 to 6 s.
const recoveryPerLogStartupFraction = 1.0 / 600

// startupThreadCount is the number of cores that a starting broker keeps busy, including the JIT
// compiler and the garbage collector. It is estimated from two separate measurements of Kafka
// 4.3.1: a startup used 2 s of CPU time, and took 1 s on two idle cores.
const startupThreadCount = 2

// startupMilestoneCount is the number of milestones in a startupSchedule.
const startupMilestoneCount = 5

// logLoadMilestoneIndex is the index of the milestone at which a starting broker needs metadata. Logs
// are loaded when metadata is first published, which waits for the high watermark from an active
// controller (MetadataLoader.stillNeedToCatchUp, checked every 100 ms).
const logLoadMilestoneIndex = 2

// startupStepInterval is the interval at which a starting broker's progress is updated from the CPU
// time available to it.
const startupStepInterval = 10 * time.Millisecond

// minStartupSpeedFraction is the lowest fraction of its normal speed at which a broker starts, however busy
// the cores are, because the kernel schedules fairly. The slowest observed start of Kafka 4.3.1
// took 2.4 s during a backlog, compared with the usual 0.9 s.
const minStartupSpeedFraction = 0.25

// A LogRecovery describes the work of a broker that starts after an unclean shutdown: it rereads
// and validates the active segment of each log (LogLoader.recoverLog, docs/kafka.md A.11).
type LogRecovery struct {
	LogCount       int // number of logs to recover; 0 after a clean shutdown
	BytesToRecover unit.Bytes
	ThreadCount    int  // number of log recovery threads (num.recovery.threads.per.data.dir)
	PageCacheLost  bool // whether the machine went down with the broker, which leaves the page cache empty
}

// Duration returns the time that log recovery adds to a startup that would otherwise take
// cleanStartup. The recovery rate is that of the recovery threads or of the disk, whichever is
// slower. Only data that is not in the page cache is read from disk.
func (r LogRecovery) Duration(h *scenario.Hardware, cleanStartup time.Duration) time.Duration {
	if r.LogCount == 0 {
		return 0
	}
	threads := max(1, min(r.ThreadCount, r.LogCount))
	uncached := r.BytesToRecover
	if !r.PageCacheLost {
		uncached = max(0, r.BytesToRecover-h.PageCache)
	}
	checkTime := (h.RecoveryRate * unit.ByteRate(min(threads, max(1, h.Cores)))).TransferTime(r.BytesToRecover)
	return time.Duration(recoveryPerLogStartupFraction*float64(r.LogCount)*float64(cleanStartup))/
		time.Duration(threads) + max(checkTime, h.DiskRead.TransferTime(uncached))
}

// DrawStartupSchedule draws the startup schedule of broker b, including log recovery.
func (m *machines) DrawStartupSchedule(b int, r LogRecovery) startupSchedule {
	h := m.host.Hardware(b)
	total := m.lifecycleRNGs[b].LognormalDuration(h.CleanLoad.Median, h.CleanLoad.P99)
	recovery := r.Duration(h, total)
	return startupSchedule{
		beginVotingAfter:    time.Duration(votingStartupFraction * float64(total)),
		registerAfter:       time.Duration(registrationStartupFraction * float64(total)),
		beginLogLoadAfter:   time.Duration(logLoadStartupFraction * float64(total)),
		beginFetchingAfter:  time.Duration(FetchStartFraction*float64(total)) + recovery,
		readyToUnfenceAfter: total + recovery,
	}
}

// onStartupStep advances a starting broker's progress and triggers the milestones that it has
// reached. Request handling takes priority, because the kernel favors threads that sleep often over
// CPU-bound ones. The remaining CPU time is split among the brokers that are starting on the same
// cores.
//
// A Kafka 4.3.1 broker on two shared cores was ready 0.9 to 1.1 s after its first log line at 1,000
// records/s, after 2.4 to 2.5 s at 2,000 records/s with a backlog, and after 0.8 to 2 s when four
// nodes started at once.
func (s *servers) onStartupStep(now sim.Time, b nodeID, inc int64) {
	br := &s.net.brokers[b]
	idle := s.net.machines.host.CPUIdleTime(now, int(b))
	speed := 1.0
	if now > br.startupCheckedAt {
		threads := min(startupThreadCount, s.net.machines.host.Hardware(int(b)).Cores)
		starting := 0
		for other := range s.net.brokers {
			if s.net.brokers[other].isUsingCPUForStartup() &&
				s.net.machines.host.SharedCPUID(int(b)) == s.net.machines.host.SharedCPUID(other) {
				starting++
			}
		}
		speed = float64(idle-br.cpuIdleTimeAtStartupCheck) /
			float64(int64(threads*max(1, starting))*int64(now.Sub(br.startupCheckedAt)))
		speed = min(max(speed, minStartupSpeedFraction), 1)
		// Count at most one step interval, so that the time during which the process was paused adds no progress.
		took := min(now.Sub(br.startupCheckedAt), startupStepInterval)
		br.startupWorkDone += time.Duration(math.Ceil(speed * float64(took)))
	}
	br.startupCheckedAt = now
	br.cpuIdleTimeAtStartupCheck = idle
	hasMetadata := br.startupMilestonesReached > logLoadMilestoneIndex
	if !hasMetadata && br.startupWorkDone >= br.startupSchedule.beginVotingAfter {
		hasMetadata = s.connectRaftClient(now, b)
	}
	next := startupStepInterval
	for i, at := range [startupMilestoneCount]time.Duration{
		br.startupSchedule.beginVotingAfter,
		br.startupSchedule.registerAfter,
		br.startupSchedule.beginLogLoadAfter,
		br.startupSchedule.beginFetchingAfter,
		br.startupSchedule.readyToUnfenceAfter,
	} {
		switch {
		case br.startupMilestonesReached > i:
		case at <= br.startupWorkDone && i == logLoadMilestoneIndex && !hasMetadata:
			br.startupWorkDone = at
			s.engine.Schedule(now.Add(controllerLookupBackoff), evBrokerStartupStep, b, inc)
			return
		case at <= br.startupWorkDone:
			br.startupMilestonesReached = i + 1
			if i == 1 {
				s.engine.Schedule(now.Add(s.topology.clusterOf(b).Config.RegistrationTimeout), evRegistrationTimeout, b,
					inc)
			}
			s.engine.Schedule(
				now,
				[startupMilestoneCount]sim.Kind{
					evControllerJoinsQuorum, evRegisterBroker, evLoadLogs, evLogsLoaded, evStartupComplete,
				}[i], b, inc,
			)
		default:
			next = min(next, time.Duration(math.Ceil(float64(at-br.startupWorkDone)/speed)))
		}
	}
	if br.startupMilestonesReached < startupMilestoneCount {
		s.engine.Schedule(now.Add(next), evBrokerStartupStep, b, inc)
	}
}

// A raftConnection is the connection on which a starting broker fetches its first metadata.
type raftConnection struct {
	controller   nodeID
	isBlocked    bool // by a network partition
	blockedSince sim.Time
	connectedAt  sim.Time
}

// connectRaftClient advances a starting broker's connection to the active controller. After a network partition, it
// succeeds only at the next retransmitted SYN or new attempt (kafka.md J.5). A change of controller starts afresh.
func (s *servers) connectRaftClient(now sim.Time, b nodeID) (isConnected bool) {
	c := &s.net.brokers[b].raftConnection
	if active := s.cluster.controllersOf(b).activeController; active != c.controller {
		*c = raftConnection{controller: active}
	}
	isBlocked := !s.canReachController(b)
	switch {
	case isBlocked && !c.isBlocked:
		c.blockedSince = now
	case c.isBlocked && !isBlocked:
		c.connectedAt = s.net.reconnectTime(int32(b), b, c.blockedSince, now, 0)
	}
	c.isBlocked = isBlocked
	return !isBlocked && now >= c.connectedAt
}

// canReachController reports whether there is an active controller that broker b can reach.
func (s *servers) canReachController(b nodeID) bool {
	active := s.cluster.controllersOf(b).activeController
	return active >= 0 && s.net.canReach(b, active)
}

// isUsingCPUForStartup reports whether the broker is starting and is not blocked waiting for
// metadata.
func (br *broker) isUsingCPUForStartup() bool {
	return br.state == brokerStarting && (br.startupMilestonesReached != logLoadMilestoneIndex ||
		br.startupWorkDone < br.startupSchedule.beginLogLoadAfter)
}

// onRegistrationTimeout shuts down a broker that has failed to register in time. The whole process
// exits, including the controller of a combined node
// (BrokerLifecycleManager.RegistrationTimeoutEvent, BrokerServer.startup, KafkaRaftServer.startup).
// Kafka does not restart it, so in the model only the end of another fault does.
func (s *servers) onRegistrationTimeout(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	if br.epoch != kafka.NoBrokerEpoch {
		return
	}
	s.addWarning(diag.BrokerNotRegistered.Warningf(
		"%s found no controller to register with for %s (initial.broker.registration.timeout.ms), "+
			"exited and was not restarted",
		s.topology.brokerName(b), s.topology.clusterOf(b).Config.RegistrationTimeout))
	s.shutDownCleanly(now, b)
	br.registrationFailed = true
}

// socketCloseDelay is the time from the controller's approval of a controlled shutdown until the
// broker's sockets are closed. It covers the response and stopping the network threads.
// SocketServer logged "Stopped socket server request processors" 75 ms after the approval and 47 ms
// after the broker received it. kafka.md A.10 gives 0.05 s as the minimum for a shutdown.
const socketCloseDelay = 50 * time.Millisecond

// shutdownSignalLatency returns the distribution of the time from SIGTERM until the controller
// receives the heartbeat that requests the shutdown, given the broker's startup time.
//
// The JVM's signal dispatcher starts a thread, which starts the shutdown hook, which calls
// BrokerServer.shutdown. That queues an event for the lifecycle manager, whose thread sends the
// heartbeat immediately (LoggingSignalHandler, KafkaRaftServer.shutdown,
// BrokerLifecycleManager.BeginControlledShutdownEvent). All of this code is cold, so each handoff
// takes 1 to 50 ms, and the total scales with the startup time, which also runs cold code.
//
// Measured on Kafka 4.3.1 on two busy cores, from the signal to the timestamp of the metadata
// record: five shutdowns took 63, 39, 163, 53 and about 175 ms where a clean startup took 3 to 5 s
// (median 65 ms, standard deviation of the logarithms 0.7). The steps of the first two were
// 2+12+17+8+8+15 and 2+8+9+6+3+11 ms. Two more took about 10 and 27 ms where a startup took 1 s.
func shutdownSignalLatency(start time.Duration) scenario.Latency {
	return scenario.Latency{Median: start / 50, P99: 6 * start / 50}
}

// processExitLatency returns the distribution of the time from closing the sockets until the
// process exits. Coordinators, threads, logs and the raft client are closed in sequence
// (BrokerServer.shutdown). This code is cold, so the time scales with the startup time. Six
// shutdowns of Kafka 4.3.1 took 0.33, 0.38, 0.6, 0.74, 1.5 and 1.6 s until "shut down completed"
// where a startup took 3 to 5 s, and four took 0.08, 0.15, 0.23 and 0.29 s where it took 1 s.
func processExitLatency(start time.Duration) scenario.Latency {
	return scenario.Latency{Median: start / 5, P99: 4 * start / 5}
}

// DrawSIGTERMDelay draws the time from SIGTERM until the shutdown request of broker b reaches the
// controller.
func (m *machines) DrawSIGTERMDelay(b int) time.Duration {
	latency := shutdownSignalLatency(m.host.Hardware(b).CleanLoad.Median)
	return m.lifecycleRNGs[b].LognormalDuration(latency.Median, latency.P99)
}

// DrawProcessExitDelay draws how long the process of broker b keeps running after it has closed its
// sockets.
func (m *machines) DrawProcessExitDelay(b int) time.Duration {
	latency := processExitLatency(m.host.Hardware(b).CleanLoad.Median)
	return m.lifecycleRNGs[b].LognormalDuration(latency.Median, latency.P99)
}

// drawStartupScheduleFromLogState draws a broker's startup schedule from the state of its logs. After an unclean
// exit, recovery rereads every segment from the one that contains the recovery point. That point
// advances when a segment rolls or the broker stops cleanly, so only the last segment is affected
// (LogLoader.recoverLog, kafka.md A.11). Empty log directories need no recovery.
func (s *servers) drawStartupScheduleFromLogState(b nodeID) startupSchedule {
	work := LogRecovery{ThreadCount: s.topology.clusterOf(b).Config.RecoveryThreads}
	if br := &s.net.brokers[b]; !br.shutdownFile.exists && !br.diskWiped {
		work.BytesToRecover = s.activeSegmentBytesOn(b)
		work.LogCount = len(s.cluster.replicasByBroker[b]) + s.unusedOffsetsReplicasPerBroker(b)
		work.PageCacheLost = !s.net.machines.host.IsCached(int(b), s.net.machines.host.BytesAppended(int(b))-1)
	}
	return s.net.machines.DrawStartupSchedule(int(b), work)
}

// activeSegmentBytesOn returns the total size of a broker's active segments. The data that logs
// hold at the start is not simulated, so their segments count with their mean size.
func (s *servers) activeSegmentBytesOn(b nodeID) (total unit.Bytes) {
	spec := s.topology.spec
	rates := spec.PriorWriteRatesByTopic()
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		bytes := unit.Bytes(rep.log.activeSegmentBytes)
		if t := int(rep.topicIndex); t < len(rates) && rates[t] > 0 && spec.InitialLogAge(t) > 0 {
			bytes = unit.Bytes(spec.Topics[t].MeanActiveSegmentBytes(rates[t], spec.InitialLogAge(t)))
		}
		total += bytes
	}
	return total
}

// unusedOffsetsReplicasPerBroker returns the number of __consumer_offsets replicas per broker of
// b's cluster that no group uses. They are not simulated, but they take time to load.
func (s *servers) unusedOffsetsReplicasPerBroker(b nodeID) int {
	c := s.topology.clusterOf(b)
	if c.offsetsTopicIndex < 0 {
		return 0
	}
	t := &s.topology.topics[c.offsetsTopicIndex]
	return (t.configuredPartitionCount - t.partitionCount) * t.replicationFactor / c.brokerCount()
}

// ControlledShutdownTimeout is how long a stopping broker waits for the controller's approval. It
// then exits anyway, and its partitions have no working leader until it is fenced
// (KafkaBroker.shutdown, BrokerServer.shutdown).
const ControlledShutdownTimeout = 5 * time.Minute

// onShutdownRequested makes a broker request a controlled shutdown from the controller
// (BrokerLifecycleManager.BeginControlledShutdownEvent).
func (s *servers) onShutdownRequested(now sim.Time, b nodeID) {
	s.net.brokers[b].wantsShutdown = true
	s.engine.Schedule(now.Add(ControlledShutdownTimeout), evBrokerExit, b, int64(s.net.processes[b].incarnation))
	s.sendHeartbeatImmediately(now, b)
}

// onBrokerRestart restarts a broker once its previous process has exited, unless it is already
// running.
func (s *servers) onBrokerRestart(now sim.Time, b nodeID) {
	if !s.net.processes[b].up {
		s.restartBroker(now, b)
	}
}

// onStartupComplete marks a broker as ready to be unfenced
// (BrokerLifecycleManager.setReadyToUnfence).
func (s *servers) onStartupComplete(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.readyToUnfence = true
	if br.metadataCaughtUp {
		s.sendHeartbeatImmediately(now, b)
	}
}

// restartBroker starts a broker that is down. If the broker is still shutting down, it starts once
// the old process has exited.
func (s *servers) restartBroker(now sim.Time, b nodeID) {
	switch {
	case !s.net.processes[b].up && now < s.net.brokers[b].exitedAt:
		s.engine.Schedule(s.net.brokers[b].exitedAt, evBrokerRestart, b, 0)
	case !s.net.processes[b].up:
		s.startBroker(now, b)
	case s.net.brokers[b].state == brokerStopping:
		s.net.brokers[b].restartAfterStop = true
	}
}

// discardUnsyncedData truncates the logs of a lost machine to what had reached its disk, through
// either kernel write-back or an explicit flush.
func (s *servers) discardUnsyncedData(now sim.Time, b nodeID) {
	durableUpTo := s.net.machines.powerOffMachine(int(b), now)
	s.cluster.lostDataByBroker[b] = true
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		n := rep.log.countOnDisk(durableUpTo)
		first := now
		for n < len(rep.log.entries) && s.cluster.bisectIfMerged(rep, &rep.log.entries[n]) {
			n = rep.log.countOnDisk(durableUpTo)
		}
		for _, e := range rep.log.entries[n:] {
			first = min(first, s.cluster.batches[e.batch].firstAppendAt)
		}
		if n < len(rep.log.entries) {
			s.cluster.countReplicaLoss(r)
			s.cluster.trackReplicaDataLoss(rep.partition, first, now)
			s.cluster.noteDataLoss(r, way.MachineLoss)
			s.truncateReplica(r, rep.log.entries[n].baseOffset)
		}
		rep.checkpointedHW = min(rep.checkpointedHW, rep.log.endOffset)
	}
}

// flushAllLogs flushes all logs of a broker during a clean shutdown (LogManager.shutdown).
func (s *servers) flushAllLogs(now sim.Time, b nodeID) {
	s.net.machines.FsyncAllLogs(int(b), now)
	for _, r := range s.cluster.replicasByBroker[b] {
		s.cluster.replicas[r].log.flushedOffset = s.cluster.replicas[r].log.endOffset
	}
}

// resetBrokers initializes every broker as running with up-to-date metadata. The logs reuse the
// memory of the replicas in previous.
func (s *servers) resetBrokers(previous []replica) {
	p := s.topology
	s.net.brokers = make([]broker, p.brokerCount)
	s.cluster.replicasByBroker = make([][]replicaID, p.brokerCount)
	s.cluster.replicas = make([]replica, p.replicaCount)
	s.cluster.replicaByPartitionAndBroker = slices.Repeat([]replicaID{-1}, len(p.partitions)*p.brokerCount)
	s.cluster.partitionStates = make([]kafka.PartitionState, p.brokerCount*len(p.partitions))
	s.cluster.metadataCache = make([][]producer.PartitionMetadata, p.brokerCount*len(p.topics))
	s.cluster.registrationsSeenByBrokers = make([]brokerRegistration, p.brokerCount*p.brokerCount)
	k := p.maxReplicaFetchers
	s.net.fetchers = make([]fetcher, p.brokerCount*p.brokerCount*k)
	for i := range s.net.fetchers {
		s.net.fetchers[i] = fetcher{
			id:       fetcherID(i),
			follower: nodeID(i / k / p.brokerCount), leader: nodeID(i / k % p.brokerCount), delayedFetch: noMessage,
		}
	}
	s.cluster.fetcherThreadByPartition = make([]int32, len(p.partitions))
	for i := range p.partitions {
		t := &p.topics[p.partitions[i].topicIndex]
		number := p.partitions[i].numberInTopic
		if t.usedInternalPartitions != nil {
			number = t.usedInternalPartitions[number]
		}
		s.cluster.fetcherThreadByPartition[i] = ReplicaFetcherIndex(t.name, number, t.cluster.Config.ReplicaFetchers)
		for n, id := range s.cluster.replicaAssignments[i] {
			r := p.partitions[i].firstReplica + n
			s.cluster.replicas[r] = replica{
				partition: kafka.PartitionID(i), broker: nodeID(id) - 1, indexInAssignment: kafka.ReplicaIndex(n),
				topicIndex: int32(p.partitions[i].topicIndex), firstReplica: replicaID(p.partitions[i].firstReplica),
				leaderEpoch: -1, fetchSourceBroker: -1, fetcher: -1,
				leaderState: replication.Leader{
					Followers: make([]replication.Follower, len(s.cluster.replicaAssignments[i])),
				},
			}
			if r < len(previous) {
				s.cluster.replicas[r].log.entries = previous[r].log.entries[:0]
			}
			s.cluster.replicaByPartitionAndBroker[i*p.brokerCount+int(id)-1] = replicaID(r)
			s.cluster.replicasByBroker[id-1] = append(s.cluster.replicasByBroker[id-1], replicaID(r))
		}
	}
	for b := range s.net.brokers {
		controllers := s.cluster.controllersOf(nodeID(b))
		s.net.brokers[b] = broker{
			state:                 brokerRunning,
			epoch:                 s.cluster.controlPlane.brokerRegistrations[b].epoch,
			logsLoaded:            true,
			readyToUnfence:        true,
			appliedMetadataOffset: controllers.committedOffset,
			heartbeatStartedAt:    sim.Never,
			nextProduceTimeoutAt:  sim.Never,
			leaderChanges:         leaderChangeQueue{lastMetadataBatch: -1},
		}
		for channel := range s.net.brokers[b].knownControllerByChannel {
			s.net.brokers[b].knownControllerByChannel[channel] = controllers.activeController
		}
	}
}
