package batch

import (
	"fmt"
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/kafka/replication"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A boot is the work of one start of a broker's process: after how long it gets where,
// on processors that nobody else uses.
type boot struct {
	votes     time.Duration // its controller takes part in elections, in combined mode
	registers time.Duration // first asks the controller for registration
	loads     time.Duration // begins to load its logs
	follows   time.Duration // has loaded its logs and begins to fetch
	settled   time.Duration // asks to be unfenced
}

// FollowShare and registerShare are the phases of a start with clean logs, as shares of
// clean_load. A process that has
// just begun runs code that was never run before, so that all of them are slow or fast
// together. BrokerServer.startup registers by its lifecycle manager before the first
// metadata is published; that publication loads the logs and then starts the fetchers
// (BrokerMetadataPublisher.initializeManagers, ReplicaManager.applyDelta), and when it
// is over the broker asks to be unfenced. Read from the logs of brokers of 4.3.1 that
// were stopped in order and started again, with 59 to 68 logs: the first registration
// went out at 0.63 and 0.64 of the time until "Waiting for the broker to be unfenced",
// 0.58 to 0.81 in four more on a busier machine; "Started fetchers" came at 0.90 and
// 0.92, and in six starts after SIGKILL at 0.89 to 0.94. The 59 and 68 logs were loaded in
// 156 and 162 ms of about 1.5 s.
const (
	registerShare = 2.0 / 3
	loadShare     = 0.8
	FollowShare   = 0.91 // until it begins to fetch
)

// recoverShare is what one thread needs more for a log that was not closed in order,
// beside reading it again, as a share of the whole start: it throws its last segment's
// three indexes away, builds them anew and resizes their files twice
// (LogLoader.recoverSegment, LogSegment.recover, resizeIndexes). It is the difference
// between "Loaded 59 logs in 156ms" and "68 logs in 162ms" after a stop in order and 190
// to 278 ms for 58 to 68 logs after SIGKILL, with two threads, in starts of 0.9 to 1.1 s
// from the first log line and about 1.5 s in all (4.3.1 in containers, logs of 2 MB at most on a tmpfs). On a disk on which all brokers
// were syncing it was 612 to 1,493 ms, in starts of 2.7 to 6 s.
const recoverShare = 1.0 / 600

// bootThreads is how many processors a starting process keeps busy: its own threads, the
// compiler's and the collector's. A judgement from two readings of different days: 2 s of
// processor time for a start, and a start of 1 s on two idle cores (4.3.1).
const bootThreads = 2

// bootMarks is how many marks a start has: those of a boot.
const bootMarks = 5

// loadMark is that at which a start has to know the metadata: logs are loaded when it is
// first published, and that waits for the high watermark, which only an active controller
// tells (MetadataLoader.stillNeedToCatchUp, looked at every 100 ms).
const loadMark = 2

// bootSlice is after how long it is looked at again how much of the processors a start
// has had.
const bootSlice = 10 * time.Millisecond

// bootFloor is the least share of its pace that a start keeps however busy the
// processors are, since the kernel shares them fairly: 2.4 s beside a backlog where 0.9 s
// was usual is the slowest seen (4.3.1).
const bootFloor = 0.25

// A Recovery is the work of a broker that starts after an unclean shutdown: it reads and checks the
// active segment of each log again (LogLoader.recoverLog, docs/kafka.md A.11).
type Recovery struct {
	Logs      int // 0 after a clean shutdown
	Bytes     unit.Bytes
	Threads   int  // num.recovery.threads.per.data.dir
	LostCache bool // the machine went down too, so the page cache is empty
}

// Time is how long the recovery adds to a start that would otherwise take clean. The threads or the
// disk limit it, whichever is slower; the disk reads only what the page cache does not hold.
func (r Recovery) Time(h *scenario.Hardware, clean time.Duration) time.Duration {
	if r.Logs == 0 {
		return 0
	}
	threads, uncached := max(1, min(r.Threads, r.Logs)), r.Bytes
	if !r.LostCache {
		uncached = max(0, r.Bytes-h.PageCache)
	}
	checks := (h.RecoveryRate * unit.ByteRate(min(threads, max(1, h.Cores)))).TimeFor(r.Bytes)
	return time.Duration(recoverShare*float64(r.Logs)*float64(clean))/time.Duration(threads) + max(checks, h.DiskRead.TimeFor(uncached))
}

// Boot draws a start of broker b's process.
func (m *machines) Boot(b int, r Recovery) boot {
	h := m.host.Hardware(b)
	settled := m.life[b].LognormalDuration(h.CleanLoad.Median, h.CleanLoad.P99)
	recovery := r.Time(h, settled)
	return boot{
		votes:     time.Duration(voteShare * float64(settled)),
		registers: time.Duration(registerShare * float64(settled)),
		loads:     time.Duration(loadShare * float64(settled)),
		follows:   time.Duration(FollowShare*float64(settled)) + recovery,
		settled:   settled + recovery,
	}
}

// onBoot is a starting broker at the next look at its work, and what it has got to by
// now. Requests are served before it, as the kernel lets threads that sleep and wake
// often run before those that compute; what they leave of the processors is the start's,
// or that of all that are under way on these: the same broker was ready 0.9 to 1.1 s
// after its first log line beside 1,000 records/s, 2.4 to 2.5 s beside 2,000/s with a
// backlog, and 0.8 to 2 s where four nodes started at once (4.3.1, two cores for all).
func (s *servers) onBoot(now sim.Time, b nodeID, inc int64) {
	br := &s.net.brokers[b]
	idle := s.net.machines.host.Idle(now, int(b))
	pace := 1.0
	if now > br.bootFrom {
		threads, starts := min(bootThreads, s.net.machines.host.Hardware(int(b)).Cores), 0
		for other := range s.net.brokers {
			if s.net.brokers[other].starts() && s.net.machines.host.Processors(int(b)) == s.net.machines.host.Processors(other) {
				starts++
			}
		}
		pace = float64(idle-br.bootIdle) / float64(int64(threads*max(1, starts))*int64(now.Sub(br.bootFrom)))
		pace = min(max(pace, bootFloor), 1)
		took := min(now.Sub(br.bootFrom), bootSlice) // a frozen process does nothing
		br.booted += time.Duration(math.Ceil(pace * float64(took)))
	}
	br.bootFrom, br.bootIdle = now, idle
	next := bootSlice
	for i, at := range [bootMarks]time.Duration{br.boot.votes, br.boot.registers, br.boot.loads, br.boot.follows, br.boot.settled} {
		switch {
		case br.bootMarks > i:
		case at <= br.booted && i == loadMark && !s.hearsController(b):
			br.booted = at
			s.engine.Schedule(now.Add(controllerRetry), evBoot, b, inc)
			return
		case at <= br.booted:
			br.bootMarks = i + 1
			if i == 1 {
				s.engine.Schedule(now.Add(s.plan.cluster.Config.RegistrationTimeout), evGiveUp, b, inc)
			}
			s.engine.Schedule(now, [bootMarks]sim.Kind{evVote, evRegister, evLoad, evReady, evSettled}[i], b, inc)
		default:
			next = min(next, time.Duration(math.Ceil(float64(at-br.booted)/pace)))
		}
	}
	if br.bootMarks < bootMarks {
		s.engine.Schedule(now.Add(next), evBoot, b, inc)
	}
}

// hearsController says whether a broker gets metadata.
func (s *servers) hearsController(b nodeID) bool {
	return s.cluster.control.active >= 0 && s.net.reachable(b, s.cluster.control.active)
}

// starts says whether a broker's start keeps processors busy, and does not wait for
// metadata.
func (br *broker) starts() bool {
	return br.life == lifeStarting && (br.bootMarks != loadMark || br.booted < br.boot.loads)
}

// onUnregistered ends a broker's process that no controller has registered since it first
// asked: its start fails, and what runs in the same process goes with it, the controller of
// a combined node too (BrokerLifecycleManager.RegistrationTimeoutEvent, BrokerServer.startup,
// KafkaRaftServer.startup). Nothing in Kafka starts it again, and so only another fault's end
// does here.
func (s *servers) onUnregistered(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	if br.epoch != kafka.NoBrokerEpoch {
		return
	}
	s.warn(fmt.Sprintf("broker %d found no controller to register with for %s (initial.broker.registration.timeout.ms) and exited; nobody starts it again",
		b+1, s.plan.cluster.Config.RegistrationTimeout))
	s.exitBroker(now, b)
	br.quit = true
}

// closeTime is from the grant of a controlled shutdown until the sockets are closed:
// the answer's way to the broker and the stop of its network threads (SocketServer,
// "Stopped socket server request processors" 75 ms after the controller's grant, 47 ms
// after the broker heard of it). kafka.md A.10 gives 0.05 s for the least of a stop.
const closeTime = 50 * time.Millisecond

// signalLaw is from SIGTERM until the controller has the heartbeat that asks for the
// shutdown: the JVM's signal dispatcher starts a thread, that one the shutdown hook,
// that one calls BrokerServer.shutdown, which puts an event into the lifecycle
// manager's queue, whose thread sends the heartbeat at once, and the controller answers
// (LoggingSignalHandler, KafkaRaftServer.shutdown,
// BrokerLifecycleManager.BeginControlledShutdownEvent). None of these threads has ever
// run its code before, so that each hand-over costs 1 to 50 ms and not a wake-up: how
// much is a share of the time that a start takes, which runs such code only. Of stops of
// 4.3.1 on two busy cores, from the signal to the time that the record in the metadata
// log bears, five took 63, 39, 163, 53 and about 175 ms where a clean start took 3 to 5
// s: median 65 ms, logarithms' deviation 0.7; the steps of the first two were
// 2+12+17+8+8+15 and 2+8+9+6+3+11 ms. Two took about 10 and 27 ms where a start took 1 s.
func signalLaw(start time.Duration) scenario.Latency {
	return scenario.Latency{Median: start / 50, P99: 6 * start / 50}
}

// exitLaw is from the closing of the sockets to the end of the process: coordinators,
// threads, logs and the raft client are closed one after the other
// (BrokerServer.shutdown), as a share of a start for the same reason. Six stops of 4.3.1
// needed 0.33, 0.38, 0.6, 0.74, 1.5 and 1.6 s until "shut down completed" where a start
// took 3 to 5 s, and four 0.08, 0.15, 0.23 and 0.29 s where it took 1 s.
func exitLaw(start time.Duration) scenario.Latency {
	return scenario.Latency{Median: start / 5, P99: 4 * start / 5}
}

// Signal draws how long a stop of broker b takes to reach the controller.
func (m *machines) Signal(b int) time.Duration {
	law := signalLaw(m.host.Hardware(b).CleanLoad.Median)
	return m.life[b].LognormalDuration(law.Median, law.P99)
}

// Exit draws how long the process of broker b lasts when it has closed its sockets.
func (m *machines) Exit(b int) time.Duration {
	law := exitLaw(m.host.Hardware(b).CleanLoad.Median)
	return m.life[b].LognormalDuration(law.Median, law.P99)
}

// boot draws the start of a broker's process. The recovery after an unclean exit reads
// and checks again every segment from that of the recovery point on, whole; that point
// moves when a segment rolls or a process stops in order, so that it is in the last
// segment (LogLoader.recoverLog, kafka.md A.11). Empty directories have nothing to check.
func (s *servers) boot(b nodeID) boot {
	work := Recovery{Threads: s.plan.cluster.Config.RecoveryThreads}
	if br := &s.net.brokers[b]; !br.marker.there && !br.wiped {
		for _, r := range s.cluster.hosts[b] {
			work.Bytes += unit.Bytes(s.cluster.replicas[r].log.segment)
		}
		work.Logs = len(s.cluster.hosts[b]) + s.idleLogs()
		work.LostCache = !s.net.machines.host.Cached(int(b), s.net.machines.host.Appended(int(b))-1)
	}
	return s.net.machines.Boot(int(b), work)
}

// idleLogs is how many partitions of __consumer_offsets that no group uses a broker
// has: they are not simulated, but loaded.
func (s *servers) idleLogs() int {
	if s.plan.offsets < 0 {
		return 0
	}
	t := &s.plan.topics[s.plan.offsets]
	return (t.whole - t.count) * t.rf / s.plan.brokers
}

// shutdownPatience is how long a stopping broker waits for the controller's grant; then
// it goes without one, and its partitions have no leader until it is fenced
// (KafkaBroker.shutdown, BrokerServer.shutdown).
const shutdownPatience = 5 * time.Minute

// onStopping lets a broker ask for its controlled shutdown
// (BrokerLifecycleManager.BeginControlledShutdownEvent).
func (s *servers) onStopping(now sim.Time, b nodeID) {
	s.net.brokers[b].shutdown = true
	s.engine.Schedule(now.Add(shutdownPatience), evExit, b, int64(s.net.processes[b].inc))
	s.beatNow(now, b)
}

// onReturn starts a broker whose last process has ended, unless it lives already.
func (s *servers) onReturn(now sim.Time, b nodeID) {
	if !s.net.processes[b].up {
		s.bringBack(now, b)
	}
}

// onSettled ends a broker's start (BrokerLifecycleManager.setReadyToUnfence).
func (s *servers) onSettled(now sim.Time, b nodeID) {
	br := &s.net.brokers[b]
	br.settled = true
	if br.caughtUp {
		s.beatNow(now, b)
	}
}

// bringBack starts a broker again; one that is still stopping comes back when its
// process has ended.
func (s *servers) bringBack(now sim.Time, b nodeID) {
	switch {
	case !s.net.processes[b].up && now < s.net.brokers[b].gone:
		s.engine.Schedule(s.net.brokers[b].gone, evReturn, b, 0)
	case !s.net.processes[b].up:
		s.startBroker(now, b)
	case s.net.brokers[b].life == lifeStopping:
		s.net.brokers[b].returns = true
	}
}

// loseUnsynced cuts a lost machine's logs to what was on its disk: what the kernel had
// written back, and what a log had flushed by itself.
func (s *servers) loseUnsynced(now sim.Time, b nodeID) {
	survives := s.net.machines.lossPosition(int(b), now)
	s.cluster.lossy[b], s.cluster.anyLossy = true, true
	for _, r := range s.cluster.hosts[b] {
		rep := &s.cluster.replicas[r]
		n, first := len(rep.log.entries), now
		for n > 0 && rep.log.entries[n-1].disk > survives && rep.log.next(rep.log.first+int64(n)-1) > rep.log.flushed {
			n--
			first = min(first, s.cluster.batches[rep.log.entries[n].batch].at)
		}
		if n < len(rep.log.entries) {
			s.cluster.noteLostCopy(r)
			s.cluster.noteCopySpan(rep.partition, first, now)
			s.truncate(r, rep.log.entries[n].base, 0)
		}
		rep.checkpoint = min(rep.checkpoint, rep.log.end)
	}
}

// syncLogs is the flush of a clean shutdown (LogManager.shutdown).
func (s *servers) syncLogs(now sim.Time, b nodeID) {
	s.net.machines.Sync(int(b), now)
	for _, r := range s.cluster.hosts[b] {
		s.cluster.replicas[r].log.flushed = s.cluster.replicas[r].log.end
	}
}

// resetBrokers makes every broker a running one that has applied the metadata. Logs take
// the memory of those of the run before.
func (s *servers) resetBrokers(before []replica) {
	p := s.plan
	s.net.brokers = make([]broker, p.brokers)
	s.cluster.hosts = make([][]replicaID, p.brokers)
	s.cluster.replicas = make([]replica, p.replicas)
	s.cluster.state = make([]kafka.PartitionState, p.brokers*len(p.partitions))
	s.cluster.views = make([][]producer.PartitionView, p.brokers*len(p.topics))
	s.cluster.peers = make([]peerView, p.brokers*p.brokers)
	k := p.cluster.Config.ReplicaFetchers
	s.net.fetchers = make([]fetcher, p.brokers*p.brokers*k)
	for i := range s.net.fetchers {
		s.net.fetchers[i] = fetcher{
			follower: nodeID(i / k / p.brokers), leader: nodeID(i / k % p.brokers), parked: noMessage,
		}
	}
	s.cluster.fetcherID = make([]int32, len(p.partitions))
	for i := range p.partitions {
		t := &p.topics[p.partitions[i].topic]
		number := p.partitions[i].number
		if t.lives != nil {
			number = t.lives[number]
		}
		s.cluster.fetcherID[i] = FetcherNumber(t.name, number, k)
		for n, id := range s.cluster.assigned[i] {
			r := p.partitions[i].replica + n
			s.cluster.replicas[r] = replica{
				partition: kafka.PartitionID(i), broker: nodeID(id) - 1, index: kafka.ReplicaIndex(n),
				epoch: -1, source: -1, fetcher: -1,
				leader: replication.Leader{Followers: make([]replication.Follower, len(s.cluster.assigned[i]))},
			}
			if r < len(before) {
				s.cluster.replicas[r].log.entries = before[r].log.entries[:0]
			}
			s.cluster.hosts[id-1] = append(s.cluster.hosts[id-1], replicaID(r))
		}
	}
	for b := range s.net.brokers {
		s.net.brokers[b] = broker{
			life: lifeRunning, epoch: s.cluster.control.peers[b].epoch, ready: true, settled: true, applied: s.cluster.control.offset, beatSince: sim.Never, timeoutDue: sim.Never,
			walk: walk{flush: -1},
		}
		for channel := range s.net.brokers[b].controllers {
			s.net.brokers[b].controllers[channel] = s.cluster.control.active
		}
	}
}
