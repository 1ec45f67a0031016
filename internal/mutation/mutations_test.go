package mutation

// A mutation is a hand-written bug: it replaces old with new in file. The tests in pkg that match
// testPattern must then fail.
type mutation struct {
	description      string
	file             string
	old, new         string
	pkg, testPattern string
	swarmHours       string // simulated hours of the swarm test, if that test catches the bug
	firstSeed        int    // swarm seed from which the bug is caught quickly; 0 means the first seed
}

const (
	batchTestPackage       = "./models/batch"
	flowTestPackage        = "./models"
	swarmTestPattern       = "TestSwarm$"
	flowVsBatchTestPattern = "TestFlowModelAccuracy/"
)

// mutations returns all mutations. Each names the cheapest test that catches it: a scripted state
// machine test, or the swarm test with its invariants.
func mutations() []mutation {
	return []mutation{
		{
			description: "the high watermark is one too high",
			file:        "models/kafka/replication/replication.go",
			old:         "	return max(hw, l.HW)\n",
			new:         "	return max(hw+1, l.HW)\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "0.2",
		},
		{
			description: "the high watermark forgets an ISR member",
			file:        "models/kafka/replication/replication.go",
			old:         "if maximal.Has(index) || (eligible",
			new:         "if (index != 2 && maximal.Has(index)) || (eligible",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4",
		},
		{
			description: "the high watermark does not stand still below min ISR",
			file:        "models/kafka/replication/replication.go",
			old:         "	if !l.Commits() {\n		return l.HW\n	}\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4",
		},
		{
			description: "a pending expansion does not count for the high watermark",
			file:        "models/kafka/replication/replication.go",
			old:         "		return s.Committed | s.Pending\n",
			new:         "		return s.Committed\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4", firstSeed: 11,
		},
		{
			description: "a follower joins the ISR before it has the start of the leader's epoch",
			file:        "models/kafka/replication/replication.go",
			old:         " && f.LogEnd >= l.HW && f.LogEnd >= l.EpochStart",
			new:         " && f.LogEnd >= l.HW",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4", firstSeed: 43,
		},
		{
			description: "a new leader keeps what it knew of its followers in another epoch",
			file:        "models/kafka/replication/replication.go",
			old:         "		l.Followers[i].Reset(now, logEnd, newLeader, state.ISR.Has(kafka.ReplicaIndex(i)))\n",
			new:         "		l.Followers[i].Reset(now, logEnd, false, state.ISR.Has(kafka.ReplicaIndex(i)))\n",
			pkg:         "./models/kafka/replication", testPattern: "TestReplicationScripts|TestCommittedRecordsSurviveCleanElections",
		},
		{
			description: "the lag rule never removes a follower",
			file:        "models/kafka/replication/replication.go",
			old:         "			out = out.With(index)\n",
			new:         "			out = out.Without(index)\n",
			pkg:         batchTestPackage, testPattern: "TestISRShrinksAfterReplicaLagTimeMax",
		},
		{
			description: "an election takes the last of the ISR",
			file:        "models/kafka/controller/election.go",
			old:         "		return change.first(candidates), kafka.CleanElection\n",
			new:         "		for candidates.Len() > 1 {\n			candidates = candidates.Without(candidates.First())\n		}\n		return candidates.First(), kafka.CleanElection\n",
			pkg:         "./models/kafka/controller", testPattern: "TestPartitionChangeMatchesKafka|TestControllerScripts",
		},
		{
			description: "an election takes a replica that is not in the ISR",
			file:        "models/kafka/controller/election.go",
			old:         "	candidates &= change.acceptable\n",
			new:         "	candidates = change.acceptable\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4", firstSeed: 7,
		},
		{
			description: "the ELR is not emptied when the ISR is large enough",
			file:        "models/kafka/controller/election.go",
			old:         "		return 0\n	default:\n		return (old.ELR",
			new:         "		return old.ELR &^ change.targetISR\n	default:\n		return (old.ELR",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4", firstSeed: 11,
		},
		{
			description: "a diverging follower does not truncate",
			file:        "models/batch/requests_fetch.go",
			old:         "			w.truncate(p.replica, cut, p.position)\n",
			new:         "			_ = cut\n			w.delayReplica(now, p.replica)\n			rep.log.epochs.Assign(p.epoch, rep.log.end)\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4", firstSeed: 5,
		},
		{
			description: "a leader takes a fetch of an older leader epoch",
			file:        "models/batch/logs_leader.go",
			old:         "	case epoch < w.replicas[r].epoch:\n		return fetchFencedEpoch\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: "TestLeaderRejectsFollowerFetchWithWrongEpoch",
		},
		{
			description: "a restart within its session is not refused",
			file:        "models/kafka/controller/broker.go",
			old:         "	if broker.ContactKnown && !c.expired(broker.LastContact, now) {\n		return RegisterResult{Refused: true}, out\n",
			new:         "	if broker.ContactKnown && c.expired(broker.LastContact, now) && broker.Epoch < 0 {\n		return RegisterResult{Refused: true}, out\n",
			pkg:         "./models/kafka/controller", testPattern: "TestControllerScripts",
		},
		{
			description: "AlterPartition of an older partition epoch is granted",
			file:        "models/kafka/controller/partition.go",
			old:         "	case request.PartitionEpoch < state.PartitionEpoch:\n		return AlterInvalidUpdateVersion\n",
			new:         "",
			pkg:         "./models/kafka/controller", testPattern: "TestControllerScripts",
		},
		{
			description: "AlterPartition of an older leader epoch is granted",
			file:        "models/kafka/controller/partition.go",
			old:         "	case request.LeaderEpoch < state.LeaderEpoch:\n		return AlterFencedLeaderEpoch\n",
			new:         "",
			pkg:         "./models/kafka/controller", testPattern: "TestControllerScripts",
		},
		{
			description: "a fenced broker may join the ISR",
			file:        "models/kafka/controller/partition.go",
			old:         "		if !broker.active() {\n			return false\n		}\n",
			new:         "",
			pkg:         "./models/kafka/controller", testPattern: "TestControllerScripts|TestControllerInvariants",
		},
		{
			description: "a duplicate batch is appended",
			file:        "models/kafka/replication/dedup.go",
			old:         "				return DedupDuplicate, b.firstOffset\n",
			new:         "				return DedupAppend, b.firstOffset\n",
			pkg:         "./models/kafka/replication", testPattern: "TestDedupScripts",
		},
		{
			description: "acks=all is answered at the append",
			file:        "models/batch/logs_waits.go",
			old:         "	if !all || rep.leader.HW >= until {\n",
			new:         "	if until >= 0 {\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4",
		},
		{
			description: "acks=all is admitted below min ISR",
			file:        "models/batch/requests_produce.go",
			old:         "	if all && !rep.leader.Commits() {\n",
			new:         "	if all && rep.leader.ISR.Committed.Len() < 1 {\n",
			pkg:         batchTestPackage, testPattern: "TestProduceResponsesBelowMinISR",
		},
		{
			description: "a client's new connection has the back-off and the queue of the old one",
			file:        "models/batch/producers.go",
			old:         "	w.hangUp(w.producerNode(i), broker)\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: "TestProduceStallWhenLeaderIsCutOffFromClients",
		},
		{
			description: "a starting broker acts as the leader of its last life",
			file:        "models/batch/network.go",
			old:         "|| w.closed(m) {\n",
			new:         "{\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4", firstSeed: 39,
		},
		{
			description: "a consumer commits beyond what it has processed",
			file:        "models/batch/membership_autocommit.go",
			old:         "		at := o.done\n",
			new:         "		at := o.taken\n",
			pkg:         batchTestPackage, testPattern: "TestCrashSkipsRecordsOnlyIfCommittedBeforeProcessing",
		},
		{
			description: "a cooperative member keeps what another one has been given",
			file:        "models/kafka/groups/member_rebalance.go",
			old:         "		out = append(out, MemberEffect{Kind: RevokePartitions, Partitions: gone})\n",
			new:         "		out = append(out, MemberEffect{Kind: RevokePartitions})\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4",
		},
		{
			description: "the ledger counts a record twice",
			file:        "models/batch/world_ledger.go",
			old:         "	if b.found > 0 {\n		return\n	}\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "0.2",
		},
		{
			description: "a message is forgotten",
			file:        "models/batch/requests_fetch.go",
			old:         "		w.free(id) // its sender has given it up\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: swarmTestPattern, swarmHours: "4", firstSeed: 7,
		},
		{
			description: "a verdict forgives a hundredth of the availability and not of what is missing",
			file:        "reports/verify/margin.go",
			old:         "		size = min(size, math.Abs(1-end))\n",
			new:         "",
			pkg:         "./reports/verify", testPattern: "TestMissWithinMarginDoesNotFail",
		},
		{
			description: "a comparison does not adjust p for the number of rows",
			file:        "reports/compare/judge.go",
			old:         "		tested[i].AdjustedP = number(adjusted)\n",
			new:         "		tested[i].AdjustedP = number(min(adjusted, ps[i]))\n",
			pkg:         "./reports/compare", testPattern: "TestFalsePositiveRateStaysWithinAlpha",
		},
		{
			description: "a gate holds a fall in availability against what is there and not against what is missing",
			file:        "reports/compare/judge.go",
			old:         "			base = 1 - a // what is missing\n",
			new:         "			base = a\n",
			pkg:         "./reports/compare", testPattern: "TestRegressionGateExitCodes",
		},
		{
			description: "results of different seeds are taken for twins",
			file:        "reports/compare/compare.go",
			old:         "		a.Seed == b.Seed && a.Replications",
			new:         "		a.Replications",
			pkg:         "./reports/compare", testPattern: "TestPairedTestDetectsSmallShift",
		},
		{
			description: "equal values are ranked as if they were not",
			file:        "sim/stats/twosample.go",
			old:         "		for end < len(pooled) && pooled[end] == pooled[first] {\n			end++\n		}\n		for at := first",
			new:         "		end++\n		for at := first",
			pkg:         "./sim/stats", testPattern: "TestMannWhitneyWithTies",
		},
		{
			description: "a member that was frozen has worked on its poll meanwhile",
			file:        "models/batch/membership.go",
			old:         "		w.replanWork(p.pausedAt, now, i)\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: "TestProcessingRateTracksDownstreamSlowdowns",
		},
		{
			description: "every member joins again when its topic grows",
			file:        "models/kafka/groups/member_topics.go",
			old:         "	return m.leads && m.state == MemberStable",
			new:         "	return m.state == MemberStable",
			pkg:         "./models/kafka/groups", testPattern: "TestMemberScripts",
		},
		{
			description: "a day misses a copy from when its broker dies, and not from when the ISR shrinks",
			file:        "models/flow/day.go",
			old:         "{&o.UnderReplicated, o.Shrunk}",
			new:         "{&o.UnderReplicated, 0}",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "broker-stays-away$",
		},
		{
			description: "producers of a day turn to other partitions where a topic has none",
			file:        "models/impact/order.go",
			old:         "	if led < large {\n",
			new:         "	if led <= 1 {\n",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "only-leader-frozen$",
		},
		{
			description: "nobody reads again what a frozen member of a day has not committed",
			file:        "models/flow/handover.go",
			old:         "again := done * share; again > smallest {",
			new:         "again := done * share; again > smallest && v.Commit != sim.Never {",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "member-frozen$",
		},
		{
			description: "brokers of a day leave the controllers behind that run in them",
			file:        "models/flow/breakage.go",
			old:         "b.voters = voters\n",
			new:         "b.voters = voters[:0]\n",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "all-brokers-die$",
		},
		{
			description: "records that expire in a day leave no room in their client's buffer",
			file:        "models/flow/writers.go",
			old:         "-max(0, made)",
			new:         "-min(0, made)",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "two-racks-die$",
		},
		{
			description: "a frozen member of a day keeps partitions that its group has given to others",
			file:        "models/flow/handover.go",
			old:         "if v.Owns && x.owner != noOwner && g",
			new:         "if !v.Owns && x.owner != noOwner && g",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "java-member-frozen$",
		},
		{
			description: "what has come for a member of a day that paused is forgotten",
			file:        "models/flow/sleeper.go",
			old:         "restore(waiting)",
			new:         "restore(waiting[:0])",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "member-pauses$",
		},
		{
			description: "consumers with franz-go keep their partitions where no broker of a day listens",
			file:        "models/flow/deserted.go",
			old:         "!= scenarios.FranzGo",
			new:         "== scenarios.FranzGo",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "brokers-die-franz-go$",
		},
	}
}
