package catchup

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/flow/faults"
	"github.com/kafkasim/kafkasim/models/flow/quorum"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/moves"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A clusterSimulator simulates all lagging replicas of one cluster in steps. Each replica gets an
// equal share of the bandwidth that its broker, its leader, its fetcher and the throttles allow.
type clusterSimulator struct {
	*Stage
	clusterIndex        int // index into Spec.Clusters
	brokers             []kafka.BrokerID
	jobs                []job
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
	fetcherPools      map[[2]kafka.BrokerID]*fetcherPool
	bandwidthByBroker []brokerBandwidth // catch-up bandwidth of each broker, indexed by global broker ID
	regularLoad       clusterLoad
	bandwidthDemands  []bandwidthDemand // bandwidth requests of the lagging replicas in the current step
	// period whose catch-up traffic has not yet been added to the brokers' load
	unreportedTrafficPeriod timespan.Span
}

// simulateCluster runs the jobs and the operator of one cluster, if it has any.
func (st *Stage) simulateCluster(clusterIndex int) {
	cs := clusterSimulator{
		Stage:        st,
		clusterIndex: clusterIndex,
		brokers:      st.Cluster.BrokersOf(clusterIndex),
		jobs:         st.jobsOf(clusterIndex),
	}
	cs.delayJobsUntilControllerIsActive()
	cs.startOperator()
	if len(cs.jobs) == 0 && cs.operator == nil {
		return
	}
	for i := range st.Faults.BrokerFaults() {
		cs.faults = append(cs.faults, &st.Faults.BrokerFaults()[i])
	}
	cs.fetcherPools = make(map[[2]kafka.BrokerID]*fetcherPool)
	cs.bandwidthByBroker = make([]brokerBandwidth, st.Cluster.BrokerCount()+1)
	cs.replicasByPartition = slices.Clone(st.Cluster.Placement())
	cs.laggingByPartition = make([][]*laggingReplica, st.Cluster.PartitionCount())
	cs.logEmptiedAtByPartition = make([]sim.Time, st.Cluster.PartitionCount())
	for _, b := range cs.brokers {
		cs.bandwidthByBroker[b].BurstCredit = brokerload.NewBurstCredit(st.Cluster.Broker(b).Hardware)
	}
	cs.run()
	cs.storeOperatorFaults()
}

// run simulates all catch-up jobs of the cluster. Each step ends when the next replica catches up.
// To limit the number of steps, a step lasts at least 1 % of the time since the most recent move
// started, or longer if there are thousands of moves.
func (cs *clusterSimulator) run() {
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
		cs.jobs = slices.DeleteFunc(cs.jobs, isFinished)
		if slices.ContainsFunc(cs.jobs, hasStarted) {
			minStep := max(cs.now.Sub(youngest)/steps, shortestStep) * time.Duration(cs.stepMultiple())
			soonest := cs.allocateBandwidth(min(max(minStep, SampleInterval), next.Sub(cs.now)))
			cs.runStep(cs.pollOperator(min(cs.now.Add(max(soonest, minStep)), next)).Sub(cs.now))
			cs.jobs = slices.DeleteFunc(cs.jobs, isFinished)
		}
		// Record the average catch-up traffic when no job runs or the averaging period is over. The
		// period grows with the age of the youngest job.
		unreported := cs.unreportedTrafficPeriod.To.Sub(cs.unreportedTrafficPeriod.From)
		if !slices.ContainsFunc(cs.jobs, hasStarted) || unreported > max(SampleInterval, cs.now.Sub(youngest)/4) {
			cs.recordCatchUpTraffic()
		}
	}
	cs.applyOperatorAction()
	cs.recordUnfinishedJobs()
	cs.recordCatchUpTraffic()
}

// stepMultiple returns by how much the steps are lengthened, because each visits every move. A replica then catches
// up late by at most 8 % of its time, or 0.8 s.
func (cs *clusterSimulator) stepMultiple() int {
	const movesPerMultiple, maxMultiple = 2000, 8
	count := 0
	for i := range cs.jobs {
		if cs.jobs[i].isStarted {
			count += len(cs.jobs[i].moves)
		}
	}
	return min(maxMultiple, max(1, count/movesPerMultiple))
}

// recordUnfinishedJobs records the jobs that are still running when the load ends.
func (cs *clusterSimulator) recordUnfinishedJobs() {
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
func (cs *clusterSimulator) isInCluster(b *faults.BrokerFault) bool {
	return len(b.Brokers) > 0 && cs.Cluster.ClusterOf(b.Brokers[0]) == cs.clusterIndex
}

// idleUntil skips a period without any job, during which the disks flush their dirty pages.
func (cs *clusterSimulator) idleUntil(at sim.Time) {
	cs.now = at
	for _, b := range cs.brokers {
		cs.bandwidthByBroker[b].dirtyBytes = 0
	}
}

// startDueJobs starts the jobs that are due. It returns the due time of the next job (at most
// limit) and the latest start of a move in a running job.
func (cs *clusterSimulator) startDueJobs(limit sim.Time) (next, youngest sim.Time) {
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
func (cs *clusterSimulator) isBlockedByEarlierJob(index int) bool {
	for i := range cs.jobs[:index] {
		for _, t := range cs.jobs[i].moves {
			if cs.jobs[index].moveIndexOf(t.Partition) >= 0 && cs.jobs[i].brokerFault == nil &&
				(!cs.jobs[i].isStarted || t.CompletedAt == sim.Never) {
				return true
			}
		}
	}
	return false
}

// startJob starts a job. With moves_per_broker, its moves only enter the limiter's queue.
func (cs *clusterSimulator) startJob(j *job) {
	if j.brokerFault != nil {
		j.moves = cs.partitionsToCatchUp(j)
		j.brokerFault.StartCatchUp()
	}
	j.isStarted = true
	j.lastMoveStartedAt = cs.now
	j.pendingMoveCount = len(j.moves)
	if j.fault != nil && j.fault.Move.MovesPerBroker != nil {
		j.limiter = moves.NewLimiter[kafka.BrokerID](*j.fault.Move.MovesPerBroker)
	}
	for i := range j.moves {
		t := &j.moves[i]
		t.StartedAt = sim.Never
		t.CompletedAt = sim.Never
		if j.limiter != nil {
			j.limiter.Add(i, t.OldReplicas, t.NewReplicas)
		} else {
			cs.startMove(j, t)
		}
	}
	cs.finishIfComplete(j)
}

// startMove starts to replicate one partition. The new replicas of a reassignment must fetch the
// whole log.
func (cs *clusterSimulator) startMove(j *job, t *partitionMove) {
	t.StartedAt = cs.now
	j.lastMoveStartedAt = cs.now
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
func (cs *clusterSimulator) finishIfComplete(j *job) {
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
func (cs *clusterSimulator) forEachActiveMove(visit func(j *job, t *partitionMove)) {
	for i := 0; i < len(cs.jobs) && cs.jobs[i].dueAt <= cs.now; i++ {
		for k := 0; cs.jobs[i].isStarted && k < len(cs.jobs[i].moves); k++ {
			if t := &cs.jobs[i].moves[k]; t.StartedAt != sim.Never {
				visit(&cs.jobs[i], t)
			}
		}
	}
}

// runStep advances by one step at the rates computed by allocateBandwidth.
func (cs *clusterSimulator) runStep(step time.Duration) {
	during := timespan.Span{From: cs.now, To: cs.now.Add(step)}
	const workPerReplica = 1 // about 0.5 µs, with the division of the bandwidth
	cs.ChargeWork(len(cs.bandwidthDemands), workPerReplica)
	cs.applyCatchUpTraffic(during)
	cs.recordContention(during)
	cs.recordCopyWaits(during)
	cs.recordRejoinStalls()
	cs.recordCopyLimits(step)
	cs.now = during.To
	cs.forEachActiveMove(func(j *job, t *partitionMove) {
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
		t.CopiedFraction = max(0, 1-missing/cs.logSize(t.Partition))
		if missing > 0 || (j.brokerFault == nil && !cs.hasController()) {
			return
		}
		t.CompletedAt = cs.now
		j.pendingMoveCount--
		if j.brokerFault == nil {
			cs.Cluster.AddReassignment(t.Reassignment)
			cs.changeReplicasAndUpdateTraffic(t.Partition, func() {
				cs.replicasByPartition[t.Partition] = t.NewReplicas
			})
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
func (cs *clusterSimulator) advanceReplica(j *job, p int32, c *laggingReplica, step time.Duration) {
	c.missingBytes = min(c.missingBytes, cs.logSize(p)) +
		(cs.regularLoad.bytesPerSecondByPartition[p]-c.fetchBytesPerSecond)*step.Seconds()
	if c.sourceBroker == kafka.NoBroker && j.brokerFault != nil && !cs.awaitsReturningLeader(p) {
		c.missingBytes = 0 // With no leader there is nothing to fetch. The batch model decides the election.
	}
	if c.missingBytes < 1 {
		c.missingBytes = 0
		cs.changeReplicasAndUpdateTraffic(p, func() {
			cs.laggingByPartition[p] = slices.DeleteFunc(cs.laggingByPartition[p], func(x *laggingReplica) bool {
				return x == c
			})
		})
	}
}

// SampleInterval is the usual time between load samples while replicas catch up.
const SampleInterval = time.Minute
