package batch

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/kafka/cleaner"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A logCleaner is the state of one broker's cleaner threads.
type logCleaner struct {
	threads        []cleanerThread
	throttledUntil sim.Time
	busyTime       time.Duration   // during the load, summed over the threads
	work           compaction.Work // during the load
}

type cleanerThread struct {
	wakeAt sim.Time
	pass   *cleaningPass // nil while the thread sleeps
}

// A pass does its work in chunks, between which requests can use the disk and the CPU.
const cleanerChunkBytes = 1 << 20

// resetCleaners prepares the logs of the cleaned topics, and starts every broker's cleaner.
func (s *servers) resetCleaners() {
	spec := s.topology.originalSpec
	if !spec.HasCompactedTopic() {
		return
	}
	s.cluster.compaction = newCompactionState(len(spec.Topics), s.topology.brokerCount)
	for t := range spec.Topics {
		if spec.IsCleaned(t) {
			s.resetCleanedTopic(t)
		}
	}
	for b := range s.topology.brokerCount {
		random := rng.New(s.seed, entityName("broker", b+1), "cleaner")
		s.startCleaner(sim.Time(0).Add(random.UniformDuration(0,
			cleaner.IdleTime(&s.topology.clusterOf(nodeID(b)).Config.Cleaner))), nodeID(b))
	}
}

// resetCleanedTopic gives each replica of a topic its cleaning state. With full logs, each partition
// starts at a random point of its steady cycle.
func (s *servers) resetCleanedTopic(t int) {
	spec := s.topology.originalSpec
	topic := &s.topology.topics[t]
	mean := compaction.MeanPartition(spec, t)
	random := rng.New(s.seed, "topic/"+topic.name, "cleaning phases")
	cycle := mean.SteadyCycle(&s.topology.clusterOfPartition(topic.firstPartition).Config.Cleaner)
	rate := mean.BytesPerSecond()
	for p := int(topic.firstPartition); p < len(s.topology.partitions) &&
		s.topology.partitions[p].topicIndex == t; p++ {
		uncleaned := cycle.UncleanedSeconds(random.Float64())
		for r := s.topology.partitions[p].firstReplica; r < len(s.cluster.replicas) &&
			int(s.cluster.replicas[r].partition) == p; r++ {
			log := &s.cluster.replicas[r].log
			log.cleaning = &cleaningState{recordBytes: mean.Keys.RecordBytes}
			if spec.InitialLogAge(t) == 0 || rate == 0 || p-int(topic.firstPartition) >= topic.initialPartitionCount {
				continue
			}
			active := math.Mod(uncleaned, cycle.SegmentSeconds)
			protected := mean.Config.Compaction.MinLag.Seconds()
			log.cleaning.prior = priorData{
				live:           cycle.LiveBytes,
				clean:          cycle.LiveBytes,
				dirty:          rate * (uncleaned - active),
				uncleanable:    rate * (active + protected),
				seconds:        uncleaned + protected,
				bytesPerSecond: rate,
				bytesPerPass:   rate * cycle.OffsetMapSeconds,
			}
			log.cleaning.prior.applyRetention(mean.Config, 0, 0)
			log.activeSegmentBytes = int64(rate * active)
			log.activeSegmentStartTime = sim.Time(prologueDuration).Add(-durationOf(active))
		}
	}
}

func durationOf(seconds float64) time.Duration {
	return time.Duration(min(seconds*float64(time.Second), float64(maxProcessingTime)))
}

// startCleaner starts the cleaner threads of a broker. The passes of its previous process are lost.
func (s *servers) startCleaner(at sim.Time, b nodeID) {
	config := &s.topology.clusterOf(b).Config.Cleaner
	if s.cluster.compaction == nil || !config.IsRunning() {
		return
	}
	logs := 0
	for _, r := range s.cluster.replicasByBroker[b] {
		if state := s.cluster.replicas[r].log.cleaning; state != nil {
			state.pass = nil
			logs++
		}
	}
	c := &s.cluster.compaction.cleaners[b]
	c.threads = make([]cleanerThread, min(config.Threads, max(1, logs)))
	for i := range c.threads {
		c.threads[i].wakeAt = at
		s.engine.Schedule(at, evCleanerStep, b, int64(s.net.processes[b].incarnation))
	}
}

// onCleanerStep continues the pass of a cleaner thread, or looks for the next log (LogCleaner.CleanerThread).
func (s *servers) onCleanerStep(now sim.Time, b nodeID) {
	c := &s.cluster.compaction.cleaners[b]
	i := slices.IndexFunc(c.threads, func(t cleanerThread) bool { return t.wakeAt <= now })
	if i < 0 {
		return
	}
	t := &c.threads[i]
	if p := t.pass; p != nil && !p.isAborted() && p.chunksDone == p.chunkCount {
		s.finishPass(now, p)
	}
	if t.pass == nil || t.pass.isAborted() {
		t.pass = s.startPassOnDirtiestLog(now, b)
	}
	t.wakeAt = now.Add(cleaner.IdleTime(&s.topology.clusterOf(b).Config.Cleaner))
	if t.pass != nil {
		t.wakeAt = s.cleanChunk(now, c, t.pass)
		c.busyTime += max(0, min(t.wakeAt, s.loadEndTime).Sub(now))
	}
	s.engine.Schedule(t.wakeAt, evCleanerStep, b, int64(s.net.processes[b].incarnation))
}

// startPassOnDirtiestLog returns nil if no log of the broker is due.
func (s *servers) startPassOnDirtiestLog(now sim.Time, b nodeID) *cleaningPass {
	var dirtiest *replica
	highest := -1.0
	for _, r := range s.cluster.replicasByBroker[b] {
		rep := &s.cluster.replicas[r]
		if rep.log.cleaning == nil || rep.log.cleaning.pass != nil {
			continue
		}
		sections, _ := s.cleanableSections(now, rep)
		if sections.IsDue(&s.configOf(rep).Compaction) && sections.DirtyRatio() > highest {
			dirtiest = rep
			highest = sections.DirtyRatio()
		}
	}
	if dirtiest == nil {
		return nil
	}
	return s.planPass(now, dirtiest)
}

func (s *servers) configOf(rep *replica) *scenario.TopicConfig {
	return &s.topicConfig[rep.topicIndex]
}

// cleanChunk charges the next chunk of a pass to the broker's machine, and returns when it is done.
// The last chunk syncs the new segment.
func (s *servers) cleanChunk(now sim.Time, c *logCleaner, p *cleaningPass) sim.Time {
	m := &s.net.machines
	b := int(p.replica.broker)
	n := float64(p.chunkCount)
	work := durationOf(p.CPUSeconds() / n)
	_, done := m.host.RunOnBackgroundThread(now, b, work)
	m.chargeCPU(b, done, work)
	use := s.net.usage.of(p.replica.broker, cleanerUser)
	// Count CPU time as requests of the same cost.
	use.requests += int64(work / max(1, m.host.Hardware(b).CPUPerRequest))
	use.diskBytes += int64((p.diskReadBytes + p.WrittenBytes) / n)
	if read := int64(p.diskReadBytes / n); read > 0 {
		done = done.Add(m.ReadFromDisk(b, now, read).Sub(now))
	}
	if written := int64(p.WrittenBytes / n); written > 0 {
		s.net.brokers[b].appendedBytes += written
		done = max(done, m.AppendToPageCache(b, now, written))
	}
	p.chunksDone++
	if p.chunksDone == p.chunkCount {
		unsynced := int64(m.host.BytesAppended(b) - m.host.SyncedUpTo(now, b))
		done = done.Add(m.Fsync(b, now, min(unsynced, int64(p.WrittenBytes))).Sub(now))
	}
	if now < s.loadEndTime {
		c.work.Add(&compaction.Work{
			ReadBytes: p.ReadBytes(), DiskReadBytes: p.diskReadBytes, WrittenBytes: p.WrittenBytes,
		}, 1/n)
		s.cluster.compaction.countsByTopic[s.topology.partitions[p.replica.partition].topicIndex].Add(&tally.Compaction{
			Passes: 1 / n, ReadBytes: p.ReadBytes() / n, WrittenBytes: p.WrittenBytes / n,
		})
	}
	c.throttledUntil = max(c.throttledUntil, now).Add(
		durationOf(p.ThrottledSeconds(&s.topology.clusterOf(p.replica.broker).Config.Cleaner) / n),
	)
	return max(done, c.throttledUntil)
}

// measureCompactedLogs records the size and the backlog of the compacted topics.
func (s *servers) measureCompactedLogs(now sim.Time) {
	if s.cluster.compaction == nil {
		return
	}
	spec := s.topology.originalSpec
	rates := spec.PriorWriteRatesByTopic()
	for r := range s.cluster.replicas {
		rep := &s.cluster.replicas[r]
		t := s.topology.partitions[rep.partition].topicIndex
		if t >= len(spec.Topics) || !spec.Topics[t].Config.IsCompacted() {
			continue
		}
		counts := &s.cluster.compaction.countsByTopic[t]
		state := rep.log.cleaning
		counts.LogBytes += float64(rep.log.sizeBytes)
		if state == nil {
			counts.LogBytes += spec.RetainedBytes(t, rates[t], 0, 0.5)
			continue
		}
		counts.LogBytes += state.prior.bytes()
		if sections, _ := s.cleanableSections(now, rep); sections.IsDue(&s.configOf(rep).Compaction) {
			counts.BacklogBytes += sections.DirtyBytes
		}
	}
}

// addCompactionCounts adds the sizes of the compacted topics and the cleaners' work to s.
func (w *world) addCompactionCounts(s *tally.Counts) {
	if w.cluster.compaction == nil {
		return
	}
	for t := range s.Topics {
		s.Topics[t].Compaction = w.cluster.compaction.countsByTopic[t]
	}
	s.Cleaner.Known = true
	machine, _ := compaction.MeanMachine(w.topology.originalSpec, 0)
	for _, c := range w.cluster.compaction.cleaners {
		s.Cleaner.BusyFraction = max(s.Cleaner.BusyFraction,
			machine.Utilization(&c.work, c.busyTime.Seconds(), len(c.threads), s.Spec.Duration.Seconds()))
	}
}
