package catchup

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/moves"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A catchUpJob is a reassignment, or the catch-up of brokers that return after a fault.
type catchUpJob struct {
	fault             *scenario.Fault // the reassignment or broker replacement that causes the job; nil for a broker restart
	taskIndexes       []int           // entries of ClusterOperations.Reassignments that end with the job
	dueAt             sim.Time
	brokerFault       *faults.BrokerFault // the fault from which the brokers return; nil for a reassignment
	moves             []partitionMove     // partitions that the job must replicate, sorted by partition
	pendingMoveCount  int                 // number of moves that have not finished
	isStarted         bool
	lastMoveStartedAt sim.Time
	limiter           *moves.Limiter[kafka.BrokerID] // selects the next indexes into moves; nil if all partitions move at once
	limits            copyLimits
}

// isThrottled reports whether the job has a replication throttle.
func (j *catchUpJob) isThrottled() bool {
	return j.fault != nil && j.fault.Move.Throttle != scenario.Unthrottled
}

// moveIndexOf returns the index into moves of a partition, or -1 if the job does not move it.
func (j *catchUpJob) moveIndexOf(partition int32) int {
	if i, found := slices.BinarySearchFunc(j.moves, partition, func(x partitionMove, p int32) int {
		return cmp.Compare(x.Partition, p)
	}); found {
		return i
	}
	return -1
}

// A partitionMove is the replication of one partition to the brokers that lack its data.
type partitionMove struct {
	topology.Reassignment
	replicas []laggingReplica
}

// A laggingReplica is a replica that is catching up with its leader.
type laggingReplica struct {
	broker kafka.BrokerID
	// leader from which the replica fetches in this step; NoBroker if there is none
	sourceBroker                      kafka.BrokerID
	fetcherPool                       *fetcherPool
	fetcher                           *fetcher
	readsFromDisk                     bool    // the leader reads the data from disk in this step
	hasStartedFetching                bool    // tracked only with tiered storage
	missingBytes, fetchBytesPerSecond float64 // bytes left to fetch, and the fetch rate including newly produced records
}

// A catchUpSimulator simulates all lagging replicas of one cluster in steps. Each replica gets an
// equal share of the bandwidth that its broker, its leader, its fetcher and the throttles allow.
type catchUpSimulator struct {
	*Stage
	clusterIndex        int // index into Spec.Clusters
	brokers             []kafka.BrokerID
	jobs                []catchUpJob
	faults              []*faults.BrokerFault // the run's broker faults, to which the operator adds its own
	operator            *clusterOperator      // nil if the cluster has none
	quorum              quorum.History        // empty if no controller outage or network partition can delay a job
	now                 sim.Time
	stepNumber          int
	replicasByPartition [][]kafka.BrokerID  // brokers currently assigned to each partition
	laggingByPartition  [][]*laggingReplica // by partition: the replicas that are catching up
	// when each partition last restarted with an empty log; 0 if it never did
	logEmptiedAtByPartition []sim.Time
	// replica fetcher threads, keyed by the broker IDs of leader and follower
	fetcherPools            map[[2]kafka.BrokerID]*fetcherPool
	bandwidthByBroker       []brokerBandwidth // catch-up bandwidth of each broker, indexed by global broker ID
	regularLoad             clusterLoad
	bandwidthDemands        []bandwidthDemand // bandwidth requests of the lagging replicas in the current step
	unreportedTrafficPeriod timespan.Span     // period whose catch-up traffic has not yet been added to the brokers' load
}

// Simulate simulates reassignments and the catch-up of returning brokers until they finish
// or the load ends.
func (st *Stage) Simulate() {
	st.Cluster.ClearReassignments()
	st.Load.ClearExtra()
	st.contentionByTopic, st.clusterOperations.Reassignments = nil, nil
	st.clusterOperations.RollingRestarts, st.operators = nil, make([]*clusterOperator, len(st.Spec.Clusters))
	st.Faults.RestorePlannedDowntimes()
	for clusterIndex := range st.Spec.Clusters {
		h := catchUpSimulator{
			Stage: st, clusterIndex: clusterIndex, brokers: st.Cluster.BrokersOf(clusterIndex),
			jobs: st.catchUpJobsOf(clusterIndex),
		}
		h.delayJobsUntilControllerIsActive()
		if h.startOperator(); len(h.jobs) == 0 && h.operator == nil {
			continue
		}
		for i := range st.Faults.BrokerFaults() {
			h.faults = append(h.faults, &st.Faults.BrokerFaults()[i])
		}
		h.fetcherPools, h.bandwidthByBroker = make(map[[2]kafka.BrokerID]*fetcherPool),
			make([]brokerBandwidth, st.Cluster.BrokerCount()+1)
		h.replicasByPartition, h.laggingByPartition = slices.Clone(st.Cluster.Placement()),
			make([][]*laggingReplica, st.Cluster.PartitionCount())
		h.logEmptiedAtByPartition = make([]sim.Time, len(h.replicasByPartition))
		for _, b := range h.brokers {
			h.bandwidthByBroker[b].BurstCredit = load.NewBurstCredit(st.Cluster.Broker(b).Hardware)
		}
		h.run()
		h.storeOperatorFaults()
	}
	st.Cluster.SortReassignments()
	st.Faults.CopyCatchUpToFencedBrokers()
}

// catchUpJobsOf returns the catch-up jobs of a cluster, sorted by due time.
func (st *Stage) catchUpJobsOf(clusterIndex int) (jobs []catchUpJob) {
	if st.Spec.HasReplicaMoves() {
		jobs = st.reassignmentJobs(clusterIndex)
	}
	for i := range st.Faults.BrokerFaults() {
		if b := &st.Faults.BrokerFaults()[i]; b.NeedsCatchUp() && st.Cluster.ClusterOf(b.Brokers[0]) == clusterIndex {
			jobs = append(jobs, catchUpJob{fault: b.ReplacementFault, dueAt: fetchResumeTime(&st.Cluster, b), brokerFault: b})
		}
	}
	jobs = append(jobs, st.partitionCatchUpJobs(clusterIndex)...)
	sortByDueTime(jobs)
	for i := range jobs {
		if jobs[i].fault != nil {
			jobs[i].taskIndexes, st.clusterOperations.Reassignments = []int{
				len(st.clusterOperations.Reassignments),
			}, append(st.clusterOperations.Reassignments, tally.NewTaskForFault(jobs[i].fault))
		}
	}
	return jobs
}

func sortByDueTime(jobs []catchUpJob) {
	slices.SortStableFunc(jobs, func(a, b catchUpJob) int { return cmp.Compare(a.dueAt, b.dueAt) })
}

// reassignmentJobs returns the jobs that move partitions of a cluster to other brokers.
func (st *Stage) reassignmentJobs(clusterIndex int) (jobs []catchUpJob) {
	c, idOffset := &st.Cluster, kafka.BrokerID(st.Cluster.BrokerIDOffset(clusterIndex))
	renumbered := func(brokers []kafka.BrokerID, by kafka.BrokerID) (other []kafka.BrokerID) {
		for _, b := range brokers {
			other = append(other, b+by)
		}
		return other
	}
	placed, topics := make([][]kafka.BrokerID, c.PartitionCount()), make([]int, c.PartitionCount())
	for p := range placed {
		topics[p], _ = c.TopicOf(int32(p))
		placed[p] = renumbered(c.Replicas(int32(p)), -idOffset)
	}
	for _, r := range scenario.Reassignments(st.Spec, clusterIndex, placed, topics) {
		j := catchUpJob{fault: &st.Spec.Faults[r.FaultIndex], dueAt: sim.Time(st.Spec.Faults[r.FaultIndex].At)}
		for p, to := range r.ReplicasAfter {
			if to != nil {
				j.moves = append(j.moves, partitionMove{
					Reassignment: topology.Reassignment{
						Partition: int32(p), OldReplicas: renumbered(r.ReplicasBefore[p], idOffset),
						NewReplicas: renumbered(to, idOffset),
					},
				})
			}
		}
		jobs = append(jobs, j)
	}
	return jobs
}

// run simulates all catch-up jobs of the cluster. Each step ends when the next replica catches up.
// To limit the number of steps, a step lasts at least 1 % of the time since the most recent move
// started.
func (cs *catchUpSimulator) run() {
	const steps, shortestStep = 100, 100 * time.Millisecond
	loadEnd, _ := cs.LoadAndRunEnd()
	for cs.now < loadEnd {
		cs.applyOperatorAction()
		dueAt := loadEnd
		if len(cs.jobs) > 0 {
			dueAt = min(dueAt, cs.jobs[0].dueAt)
		}
		if cs.now < dueAt {
			cs.idleUntil(cs.pollOperator(dueAt))
			continue
		}
		cs.Cluster.SetTopicsToTime(cs.now)
		if cs.now >= cs.regularLoad.validUntil {
			cs.measureLoad()
		}
		next, youngest := cs.startDueJobs(cs.regularLoad.validUntil)
		if cs.jobs = slices.DeleteFunc(cs.jobs, isFinished); slices.ContainsFunc(cs.jobs, hasStarted) {
			minStep := max(cs.now.Sub(youngest)/steps, shortestStep)
			soonest := cs.allocateBandwidth(min(max(minStep, SampleInterval), next.Sub(cs.now)))
			cs.runStep(cs.pollOperator(min(cs.now.Add(max(soonest, minStep)), next)).Sub(cs.now))
			cs.jobs = slices.DeleteFunc(cs.jobs, isFinished)
		}
		// Record the average catch-up traffic when no job runs or the averaging period is over. The
		// period grows with the age of the youngest job.
		if !slices.ContainsFunc(cs.jobs, hasStarted) ||
			cs.unreportedTrafficPeriod.To.Sub(cs.unreportedTrafficPeriod.From) > max(SampleInterval,
				cs.now.Sub(youngest)/4) {
			cs.recordCatchUpTraffic()
		}
	}
	cs.applyOperatorAction()
	cs.recordUnfinishedJobs()
	cs.recordCatchUpTraffic()
}

// recordUnfinishedJobs records the jobs that are still running when the load ends.
func (cs *catchUpSimulator) recordUnfinishedJobs() {
	for i := range cs.jobs {
		j := &cs.jobs[i]
		if !j.isStarted {
			continue
		}
		for _, t := range j.moves {
			if t.CompletedAt == sim.Never && j.brokerFault == nil {
				cs.Cluster.AddReassignment(t.Reassignment)
			}
		}
		if j.brokerFault != nil {
			cs.recordCatchUpTimes(j)
		}
		cs.recordJobDetails(j)
	}
}

// isInCluster reports whether a fault takes down brokers of the simulated cluster.
func (cs *catchUpSimulator) isInCluster(b *faults.BrokerFault) bool {
	return len(b.Brokers) > 0 && cs.Cluster.ClusterOf(b.Brokers[0]) == cs.clusterIndex
}

// idleUntil skips a period without any job, during which the disks flush their dirty pages.
func (cs *catchUpSimulator) idleUntil(at sim.Time) {
	cs.now = at
	for _, b := range cs.brokers {
		cs.bandwidthByBroker[b].dirtyBytes = 0
	}
}

func hasStarted(j catchUpJob) bool { return j.isStarted }

func isFinished(j catchUpJob) bool { return j.isStarted && j.pendingMoveCount == 0 }

// startDueJobs starts the jobs that are due. It returns the due time of the next job (at most
// limit) and the latest start of a move in a running job.
func (cs *catchUpSimulator) startDueJobs(limit sim.Time) (next, youngest sim.Time) {
	for i := range cs.jobs {
		j := &cs.jobs[i]
		if j.dueAt > cs.now {
			return min(limit, j.dueAt), youngest
		}
		if !j.isStarted && !cs.isBlockedByEarlierJob(i) {
			cs.startJob(j)
		}
		if j.limiter != nil {
			for _, k := range j.limiter.Start() {
				cs.startMove(j, &j.moves[k])
			}
		}
		youngest = max(youngest, j.lastMoveStartedAt)
	}
	return limit, youngest
}

// isBlockedByEarlierJob reports whether an earlier reassignment is still moving one of the job's
// partitions.
func (cs *catchUpSimulator) isBlockedByEarlierJob(job int) bool {
	for i := range cs.jobs[:job] {
		for _, t := range cs.jobs[i].moves {
			if cs.jobs[job].moveIndexOf(t.Partition) >= 0 && cs.jobs[i].brokerFault == nil &&
				(!cs.jobs[i].isStarted || t.CompletedAt == sim.Never) {
				return true
			}
		}
	}
	return false
}

// startJob starts a job. With moves_per_broker, its moves only enter the limiter's queue.
func (cs *catchUpSimulator) startJob(j *catchUpJob) {
	if j.brokerFault != nil {
		j.moves = cs.partitionsToCatchUp(j)
		j.brokerFault.StartCatchUp()
	}
	j.isStarted, j.lastMoveStartedAt, j.pendingMoveCount = true, cs.now, len(j.moves)
	if j.fault != nil && j.fault.Move.MovesPerBroker != nil {
		j.limiter = moves.NewLimiter[kafka.BrokerID](*j.fault.Move.MovesPerBroker)
	}
	for i := range j.moves {
		t := &j.moves[i]
		if t.StartedAt, t.CompletedAt = sim.Never, sim.Never; j.limiter != nil {
			j.limiter.Add(i, t.OldReplicas, t.NewReplicas)
		} else {
			cs.startMove(j, t)
		}
	}
	cs.finishIfComplete(j)
}

// startMove starts to replicate one partition. The new replicas of a reassignment must fetch the
// whole log.
func (cs *catchUpSimulator) startMove(j *catchUpJob, t *partitionMove) {
	t.StartedAt, j.lastMoveStartedAt = cs.now, cs.now
	if j.brokerFault == nil {
		for _, b := range t.AddedBrokers() {
			t.replicas = append(t.replicas, laggingReplica{broker: b, missingBytes: cs.logSize(t.Partition)})
		}
	}
	if j.isThrottled() {
		for _, b := range slices.Concat(t.OldReplicas, t.NewReplicas) {
			cs.bandwidthByBroker[b].throttleBytesPerSecond = float64(j.fault.Move.Throttle)
		}
	}
	cs.changeReplicasAndUpdateTraffic(t.Partition, func() {
		for k := range t.replicas {
			cs.laggingByPartition[t.Partition] = append(cs.laggingByPartition[t.Partition], &t.replicas[k])
		}
	})
}

// finishIfComplete records the end of a job if all of its partitions have caught up.
func (cs *catchUpSimulator) finishIfComplete(j *catchUpJob) {
	if j.pendingMoveCount > 0 {
		return
	}
	for _, i := range j.taskIndexes {
		cs.clusterOperations.Reassignments[i].FinishedAt = cs.now.Sub(0)
	}
	cs.recordJobDetails(j)
	if cs.operator != nil && j.fault != nil && j.fault.Kind == scenario.RemoveBroker {
		cs.operator.isRemoved[cs.brokers[j.fault.Target.Node-1]] = true
	}
	if j.brokerFault != nil {
		cs.recordCatchUpTimes(j)
		cs.regularLoad.validUntil = cs.now // measure the load again, because the recovered brokers may become leaders
	}
}

// forEachActiveMove calls visit for each partition move that a running job has started.
func (cs *catchUpSimulator) forEachActiveMove(visit func(j *catchUpJob, t *partitionMove)) {
	for i := 0; i < len(cs.jobs) && cs.jobs[i].dueAt <= cs.now; i++ {
		for k := 0; cs.jobs[i].isStarted && k < len(cs.jobs[i].moves); k++ {
			if t := &cs.jobs[i].moves[k]; t.StartedAt != sim.Never {
				visit(&cs.jobs[i], t)
			}
		}
	}
}

// runStep advances by one step at the rates computed by allocateBandwidth.
func (cs *catchUpSimulator) runStep(step time.Duration) {
	during := timespan.Span{From: cs.now, To: cs.now.Add(step)}
	cs.applyCatchUpTraffic(during)
	cs.recordContention(during)
	cs.recordCopyLimits(step)
	cs.now = during.To
	cs.forEachActiveMove(func(j *catchUpJob, t *partitionMove) {
		if t.CompletedAt != sim.Never {
			return
		}
		missing := 0.0
		for i := range t.replicas {
			if c := &t.replicas[i]; c.missingBytes > 0 {
				cs.advanceReplica(j, t.Partition, c, step)
				missing = max(missing, c.missingBytes)
			}
		}
		if t.CopiedFraction = max(0, 1-missing/cs.logSize(t.Partition)); missing > 0 ||
			j.brokerFault == nil && !cs.hasController() {
			return
		}
		if t.CompletedAt, j.pendingMoveCount = cs.now, j.pendingMoveCount-1; j.brokerFault == nil {
			cs.Cluster.AddReassignment(t.Reassignment)
			cs.changeReplicasAndUpdateTraffic(t.Partition, func() { cs.replicasByPartition[t.Partition] = t.NewReplicas })
			for i := range t.replicas {
				c := &cs.bandwidthByBroker[t.replicas[i].broker]
				c.hostedPartitions = append(c.hostedPartitions, t.Partition)
			}
		}
		if j.limiter != nil {
			j.limiter.Finish(j.moveIndexOf(t.Partition))
		}
		cs.finishIfComplete(j)
	})
}

// advanceReplica simulates one step of fetching for a replica. A replica never lacks more data than
// its leader retains.
func (cs *catchUpSimulator) advanceReplica(j *catchUpJob, p int32, c *laggingReplica, step time.Duration) {
	c.missingBytes = min(c.missingBytes, cs.logSize(p)) +
		(cs.regularLoad.bytesPerSecondByPartition[p]-c.fetchBytesPerSecond)*step.Seconds()
	if c.sourceBroker == kafka.NoBroker && j.brokerFault != nil && !cs.awaitsReturningLeader(p) {
		c.missingBytes = 0 // With no leader there is nothing to fetch. The batch model decides the election.
	}
	if c.missingBytes < 1 {
		c.missingBytes = 0
		cs.changeReplicasAndUpdateTraffic(p, func() {
			cs.laggingByPartition[p] = slices.DeleteFunc(cs.laggingByPartition[p], func(x *laggingReplica) bool { return x == c })
		})
	}
}
