package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A catchUpJob is a reassignment, or the catch-up of brokers that return after a fault.
type catchUpJob struct {
	fault        *scenario.Fault // the reassignment or replacement; nil for an ordinary broker restart
	taskIndex    int             // index into Operations.Reassignments, if fault is set
	dueAt        sim.Time
	brokerFault  *brokerFault    // nil for a reassignment
	moves        []partitionMove // sorted by partition
	pendingMoves int             // number of moves that have not finished
	isStarted    bool
	startedAt    sim.Time // later than dueAt if the job had to wait for another job
}

// isThrottled reports whether the job has a replication throttle.
func (j *catchUpJob) isThrottled() bool {
	return j.fault != nil && j.fault.Move.Throttle != scenario.Unthrottled
}

// A partitionMove is the replication of one partition to the brokers that lack its data.
type partitionMove struct {
	reassignment
	replicas []laggingReplica
}

// A laggingReplica is a replica that is catching up with its leader.
type laggingReplica struct {
	broker                  kafka.BrokerID
	source                  kafka.BrokerID // the leader in this step; NoBroker if there is none
	pool                    *fetcherPool
	fetcher                 *fetcher
	readsFromDisk           bool    // the leader reads the data from disk in this step
	missingBytes, fetchRate float64 // fetchRate is in bytes/s and includes new records
}

// A catchUpSimulator simulates all lagging replicas of one cluster in steps. Each replica gets an
// equal share of the bandwidth that its broker, its leader, its fetcher and the throttles allow.
type catchUpSimulator struct {
	*simulation
	clusterIndex  int // index into Spec.Clusters
	brokers       []kafka.BrokerID
	jobs          []catchUpJob
	now           sim.Time
	step          int
	replicas      [][]kafka.BrokerID                 // current assignment, by partition
	lagging       [][]*laggingReplica                // by partition: the replicas that are catching up
	emptiedAt     []sim.Time                         // by partition: when it last restarted with an empty log; 0 if it never did
	fetcherPools  map[[2]kafka.BrokerID]*fetcherPool // keyed by leader and follower
	bandwidth     []brokerBandwidth                  // indexed by global broker ID
	load          clusterLoad
	demands       []bandwidthDemand // demands of the current step
	unflushedSpan span              // period covered by brokerBandwidth.extraBytes
}

// simulateCatchUp simulates reassignments and the catch-up of returning brokers until they finish
// or the load ends.
func (d *simulation) simulateCatchUp() {
	d.cluster.seekPlacement(-1)
	d.cluster.reassignments, d.extraLoads, d.contention, d.operations.Reassignments = nil, nil, nil, nil
	for clusterIndex := range d.spec.Clusters {
		h := catchUpSimulator{simulation: d, clusterIndex: clusterIndex, brokers: d.cluster.brokersOf(clusterIndex), jobs: d.jobsOf(clusterIndex)}
		if len(h.jobs) == 0 {
			continue
		}
		h.fetcherPools, h.bandwidth = make(map[[2]kafka.BrokerID]*fetcherPool), make([]brokerBandwidth, len(d.cluster.brokers)+1)
		h.replicas, h.lagging = slices.Clone(d.cluster.replicas), make([][]*laggingReplica, len(d.cluster.replicas))
		h.emptiedAt = make([]sim.Time, len(h.replicas))
		for _, b := range h.brokers {
			h.bandwidth[b].burstCredit = newBurstCredit(d.cluster.brokers[b-1].Hardware)
		}
		h.run()
	}
	slices.SortStableFunc(d.cluster.reassignments, func(a, b reassignment) int { return cmp.Compare(a.completedAt, b.completedAt) })
}

// jobsOf returns the catch-up jobs of a cluster, sorted by due time.
func (d *simulation) jobsOf(clusterIndex int) (jobs []catchUpJob) {
	if d.spec.HasReplicaMoves() {
		jobs = d.reassignmentJobs(clusterIndex)
	}
	for i := range d.brokerFaults {
		if b := &d.brokerFaults[i]; b.needsCatchUp() && d.cluster.clusterOf(b.brokers[0]) == clusterIndex {
			jobs = append(jobs, catchUpJob{fault: b.replacement, dueAt: d.cluster.fetchResumeTime(b), brokerFault: b})
		}
	}
	slices.SortStableFunc(jobs, func(a, b catchUpJob) int { return cmp.Compare(a.dueAt, b.dueAt) })
	for i := range jobs {
		if jobs[i].fault != nil {
			jobs[i].taskIndex, d.operations.Reassignments = len(d.operations.Reassignments), append(d.operations.Reassignments, tally.NewFaultTask(jobs[i].fault))
		}
	}
	return jobs
}

// reassignmentJobs returns the jobs that move partitions of a cluster to other brokers.
func (d *simulation) reassignmentJobs(clusterIndex int) (jobs []catchUpJob) {
	c, before := &d.cluster, kafka.BrokerID(d.cluster.brokerOffset[clusterIndex])
	renumbered := func(brokers []kafka.BrokerID, by kafka.BrokerID) (other []kafka.BrokerID) {
		for _, b := range brokers {
			other = append(other, b+by)
		}
		return other
	}
	placed, topics := make([][]kafka.BrokerID, len(c.replicas)), make([]int, len(c.replicas))
	for p := range placed {
		topics[p], _ = c.topicOf(int32(p))
		placed[p] = renumbered(c.replicas[p], -before)
	}
	for _, r := range scenario.Reassignments(d.spec, clusterIndex, placed, topics) {
		j := catchUpJob{fault: &d.spec.Faults[r.FaultIndex], dueAt: sim.Time(d.spec.Faults[r.FaultIndex].At)}
		for p, to := range r.To {
			if to != nil {
				j.moves = append(j.moves, partitionMove{reassignment: reassignment{partition: int32(p), from: renumbered(r.From[p], before), to: renumbered(to, before)}})
			}
		}
		jobs = append(jobs, j)
	}
	return jobs
}

// run simulates all jobs. Each step extends to the next time at which a replica catches up, but
// lasts at least a fixed fraction of the age of the youngest job.
func (h *catchUpSimulator) run() {
	const steps, shortestStep = 100, 100 * time.Millisecond
	loadEnd, _ := h.endTimes()
	for len(h.jobs) > 0 && max(h.now, h.jobs[0].dueAt) < loadEnd {
		if h.now < h.jobs[0].dueAt {
			h.idleUntil(h.jobs[0].dueAt)
		}
		if h.now >= h.load.until {
			h.measureLoad()
		}
		next, youngest := h.startDueJobs(h.load.until)
		if h.jobs = slices.DeleteFunc(h.jobs, isFinished); slices.ContainsFunc(h.jobs, hasStarted) {
			minStep := max(h.now.Sub(youngest)/steps, shortestStep)
			soonest := h.allocateBandwidth(min(max(minStep, catchUpSampleInterval), next.Sub(h.now)))
			h.runStep(min(max(soonest, minStep), next.Sub(h.now)))
			h.jobs = slices.DeleteFunc(h.jobs, isFinished)
		}
		// Traffic is reported as an average over periods that grow with the age of the job.
		if !slices.ContainsFunc(h.jobs, hasStarted) || h.unflushedSpan.to.Sub(h.unflushedSpan.from) > max(catchUpSampleInterval, h.now.Sub(youngest)/4) {
			h.flushTraffic()
		}
	}
	h.recordUnfinished()
	h.flushTraffic()
}

// recordUnfinished records the jobs that are still running when the load ends.
func (h *catchUpSimulator) recordUnfinished() {
	for i := range h.jobs {
		j := &h.jobs[i]
		for _, t := range j.moves {
			if t.completedAt == sim.Never && j.brokerFault == nil {
				h.cluster.reassignments = append(h.cluster.reassignments, t.reassignment)
			}
		}
		if j.brokerFault != nil && j.isStarted {
			h.recordCatchUp(j)
		}
	}
}

// idleUntil skips a period without any job, during which the disks flush their dirty pages.
func (h *catchUpSimulator) idleUntil(at sim.Time) {
	h.now = at
	for _, b := range h.brokers {
		h.bandwidth[b].dirtyBytes = 0
	}
}

func hasStarted(j catchUpJob) bool { return j.isStarted }

func isFinished(j catchUpJob) bool { return j.isStarted && j.pendingMoves == 0 }

// startDueJobs starts the jobs that are due. It returns the due time of the next job (at most
// limit) and the start time of the youngest running job.
func (h *catchUpSimulator) startDueJobs(limit sim.Time) (next, youngest sim.Time) {
	for i := range h.jobs {
		j := &h.jobs[i]
		if j.dueAt > h.now {
			return min(limit, j.dueAt), youngest
		}
		if !j.isStarted && !h.isBlockedByEarlierJob(i) {
			h.startJob(j)
		}
		youngest = max(youngest, j.startedAt)
	}
	return limit, youngest
}

// isBlockedByEarlierJob reports whether an earlier reassignment is still moving one of the job's
// partitions.
func (h *catchUpSimulator) isBlockedByEarlierJob(job int) bool {
	for i := range h.jobs[:job] {
		for _, t := range h.jobs[i].moves {
			_, both := slices.BinarySearchFunc(h.jobs[job].moves, t.partition, func(x partitionMove, p int32) int { return cmp.Compare(x.partition, p) })
			if both && h.jobs[i].brokerFault == nil && (!h.jobs[i].isStarted || t.completedAt == sim.Never) {
				return true
			}
		}
	}
	return false
}

// startJob starts a job. The new replicas of a reassignment must fetch the whole log.
func (h *catchUpSimulator) startJob(j *catchUpJob) {
	if j.brokerFault != nil {
		j.moves, j.brokerFault.catchUpTime = h.partitionsToCatchUp(j), scenario.Forever
	}
	j.isStarted, j.startedAt, j.pendingMoves = true, h.now, len(j.moves)
	for i := range j.moves {
		t := &j.moves[i]
		t.startedAt, t.completedAt = h.now, sim.Never
		if j.brokerFault == nil {
			for _, b := range t.addedBrokers() {
				t.replicas = append(t.replicas, laggingReplica{broker: b, missingBytes: h.logSize(t.partition)})
			}
		}
		if j.isThrottled() {
			for _, b := range slices.Concat(t.from, t.to) {
				h.bandwidth[b].throttle = float64(j.fault.Move.Throttle)
			}
		}
		h.updateReplicas(t.partition, func() {
			for k := range t.replicas {
				h.lagging[t.partition] = append(h.lagging[t.partition], &t.replicas[k])
			}
		})
	}
	h.finishIfComplete(j)
}

// finishIfComplete records the end of a job if all of its partitions have caught up.
func (h *catchUpSimulator) finishIfComplete(j *catchUpJob) {
	if j.pendingMoves > 0 {
		return
	}
	if j.fault != nil {
		h.operations.Reassignments[j.taskIndex].To = h.now.Sub(0)
	}
	if j.brokerFault != nil {
		h.recordCatchUp(j)
		h.load.until = h.now // resample the load, because the brokers may lead again
	}
}

// forEachActiveMove calls visit for each partition move of the running jobs.
func (h *catchUpSimulator) forEachActiveMove(visit func(j *catchUpJob, t *partitionMove)) {
	for i := 0; i < len(h.jobs) && h.jobs[i].dueAt <= h.now; i++ {
		for k := 0; h.jobs[i].isStarted && k < len(h.jobs[i].moves); k++ {
			visit(&h.jobs[i], &h.jobs[i].moves[k])
		}
	}
}

// runStep advances by one step at the rates computed by allocateBandwidth.
func (h *catchUpSimulator) runStep(step time.Duration) {
	during := span{h.now, h.now.Add(step)}
	h.chargeBrokers(during)
	h.recordContention(during)
	h.now = during.to
	h.forEachActiveMove(func(j *catchUpJob, t *partitionMove) {
		if t.completedAt != sim.Never {
			return
		}
		missing := 0.0
		for i := range t.replicas {
			if c := &t.replicas[i]; c.missingBytes > 0 {
				h.advanceReplica(j, t.partition, c, step)
				missing = max(missing, c.missingBytes)
			}
		}
		if t.copiedFraction = max(0, 1-missing/h.logSize(t.partition)); missing > 0 {
			return
		}
		if t.completedAt, j.pendingMoves = h.now, j.pendingMoves-1; j.brokerFault == nil {
			h.cluster.reassignments = append(h.cluster.reassignments, t.reassignment)
			h.updateReplicas(t.partition, func() { h.replicas[t.partition] = t.to })
			for i := range t.replicas {
				c := &h.bandwidth[t.replicas[i].broker]
				c.partitions = append(c.partitions, t.partition)
			}
		}
		h.finishIfComplete(j)
	})
}

// advanceReplica simulates one step of fetching for a replica. A replica never lacks more data than
// its leader retains.
func (h *catchUpSimulator) advanceReplica(j *catchUpJob, p int32, c *laggingReplica, step time.Duration) {
	c.missingBytes = min(c.missingBytes, h.logSize(p)) + (h.load.inflow[p]-c.fetchRate)*step.Seconds()
	if c.source == kafka.NoBroker && j.brokerFault != nil && !h.awaitsReturningLeader(p) {
		c.missingBytes = 0 // the batch model decides whether this replica is elected
	}
	if c.missingBytes < 1 {
		c.missingBytes = 0
		h.updateReplicas(p, func() { h.lagging[p] = slices.DeleteFunc(h.lagging[p], func(x *laggingReplica) bool { return x == c }) })
	}
}
