package mutation

// A mutation is a hand-written bug: it replaces old with new in file. The tests in pkg that match
// testPattern must then fail, in make test or make long. An empty pattern selects all.
type mutation struct {
	description      string
	file             string
	old, new         string
	pkg, testPattern string
}

const (
	batchTestPackage       = "./models/batch"
	flowTestPackage        = "./models/agreement"
	guaranteeTestPackage   = "./models/bounds/guarantee/simulated"
	swarmTestPattern       = "TestSwarm$"
	flowVsBatchTestPattern = "TestFlowModelAccuracy/"
)

// mutations returns all mutations. Each names the cheapest test that catches it: a scripted state
// machine test, or the swarm test with its invariants.
func mutations() []mutation {
	return []mutation{
		{
			description: "flushing is said to protect records with any acks",
			file:        "models/bounds/guarantee/rules.go",
			old:         "if t.replicationFactor == 1 {",
			new:         "if t.replicationFactor == 1 || t.flushesEachRecord {",
			pkg:         guaranteeTestPackage, testPattern: "TestNoRunContradictsGuarantee",
		},
		{
			description: "elections are said to be clean until every replica has failed",
			file:        "models/bounds/guarantee/rules.go",
			old:         "fewest := minElectableReplicas(c.hasEligibleLeaderReplicas, t.effectiveMinISR())",
			new:         "fewest := t.replicationFactor",
			pkg:         guaranteeTestPackage, testPattern: "TestNoRunContradictsGuarantee",
		},
		{
			description: "the bound on a stall omits the Java client's reconnect backoff",
			file:        "models/bounds/guarantee/bounds.go",
			old:         "case rules.Reconnect == clientrules.BackOffPerFailure:",
			new:         "case rules.RefreshesAfterReconnect():",
			pkg:         guaranteeTestPackage, testPattern: "TestNoStallExceedsItsBound",
		},
		{
			description: "the high watermark is off by one",
			file:        "models/kafka/replication/replication.go",
			old:         "	return max(hw, l.HW)\n",
			new:         "	return max(hw+1, l.HW)\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "the high watermark ignores one ISR member",
			file:        "models/kafka/replication/replication.go",
			old:         "if maximal.Has(index) || (eligible",
			new:         "if (index != 2 && maximal.Has(index)) || (eligible",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "the high watermark advances below min ISR",
			file:        "models/kafka/replication/replication.go",
			old:         "	if !l.HasMinISR() {\n		return l.HW\n	}\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "the high watermark ignores a pending ISR expansion",
			file:        "models/kafka/replication/replication.go",
			old:         "		return s.Committed | s.Pending\n",
			new:         "		return s.Committed\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "a follower joins the ISR before it reaches the start offset of the leader epoch",
			file:        "models/kafka/replication/replication.go",
			old:         " && f.LogEnd >= l.HW && f.LogEnd >= l.EpochStartOffset",
			new:         " && f.LogEnd >= l.HW",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "a new leader keeps its follower state from an earlier epoch",
			file:        "models/kafka/replication/replication.go",
			old:         "		l.Followers[i].Reset(now, logEnd, newLeader, state.ISR.Has(kafka.ReplicaIndex(i)))\n",
			new:         "		l.Followers[i].Reset(now, logEnd, false, state.ISR.Has(kafka.ReplicaIndex(i)))\n",
			pkg:         "./models/kafka/replication",
			testPattern: "TestReplicationScripts|TestCommittedRecordsSurviveCleanElections",
		},
		{
			description: "a lagging follower is never removed from the ISR",
			file:        "models/kafka/replication/replication.go",
			old:         "			out = out.With(index)\n",
			new:         "			out = out.Without(index)\n",
			pkg:         batchTestPackage, testPattern: "TestISRShrinksAfterReplicaLagTimeMax",
		},
		{
			description: "an election picks the last ISR member instead of the first",
			file:        "models/kafka/controller/election.go",
			old:         "		return change.firstInOrder(candidates), kafka.CleanElection\n",
			new: "		for candidates.Len() > 1 {\n" +
				"			candidates = candidates.Without(candidates.First())\n		}\n" +
				"		return candidates.First(), kafka.CleanElection\n",
			pkg:         "./models/kafka/controller",
			testPattern: "TestPartitionChangeMatchesKafka|TestControllerScripts",
		},
		{
			description: "a clean election picks a replica outside the ISR",
			file:        "models/kafka/controller/election.go",
			old:         "	candidates &= change.acceptableLeaders\n",
			new:         "	candidates = change.acceptableLeaders\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "the ELR is not cleared when the ISR reaches min ISR",
			file:        "models/kafka/controller/election.go",
			old:         "		return 0\n	default:\n		return (old.ELR",
			new:         "		return old.ELR &^ change.targetISR\n	default:\n		return (old.ELR",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "a diverging follower does not truncate its log",
			file:        "models/batch/broker_follower_fetch.go",
			old:         "\t\t\ts.truncateReplica(p.replica, truncateTo)\n",
			new: "\t\t\t_ = truncateTo\n\t\t\ts.backOffReplica(now, p.replica)\n" +
				"\t\t\trep.log.leaderEpochCache.Assign(p.leaderEpoch, rep.log.endOffset)\n",
			pkg: batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "a leader accepts a fetch with a stale leader epoch",
			file:        "models/batch/broker_log_leader.go",
			old:         "	case epoch < s.cluster.replicas[r].leaderEpoch:\n		return fetchFencedEpoch\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: "TestLeaderRejectsFollowerFetchWithWrongEpoch",
		},
		{
			description: "a restarted broker can register before its previous session expires",
			file:        "models/kafka/controller/broker.go",
			old: "	if hasSession && !c.isSessionExpired(broker.LastContact, now) {\n" +
				"		return RegisterResult{Rejected: true}, out\n",
			new: "	if hasSession && c.isSessionExpired(broker.LastContact, now) && broker.Epoch < 0 {\n" +
				"		return RegisterResult{Rejected: true}, out\n",
			pkg: "./models/kafka/controller", testPattern: "TestControllerScripts",
		},
		{
			description: "AlterPartition with a stale partition epoch is accepted",
			file:        "models/kafka/controller/partition.go",
			old: "	case request.PartitionEpoch < state.PartitionEpoch:\n" +
				"		return AlterInvalidUpdateVersion\n",
			new: "",
			pkg: "./models/kafka/controller", testPattern: "TestControllerScripts",
		},
		{
			description: "AlterPartition with a stale leader epoch is accepted",
			file:        "models/kafka/controller/partition.go",
			old:         "	case request.LeaderEpoch < state.LeaderEpoch:\n		return AlterFencedLeaderEpoch\n",
			new:         "",
			pkg:         "./models/kafka/controller", testPattern: "TestControllerScripts",
		},
		{
			description: "a fenced broker can join the ISR",
			file:        "models/kafka/controller/partition.go",
			old:         "		if !broker.isActive() {\n			return false\n		}\n",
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
			description: "an acks=all request is acknowledged before it is replicated",
			file:        "models/batch/broker_purgatory.go",
			old:         "	if !acksAll || rep.leaderState.HW >= requiredHW {\n",
			new:         "	if requiredHW >= 0 {\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "an acks=all request is accepted below min ISR",
			file:        "models/batch/broker_produce.go",
			old:         "	if acksAll && !rep.leaderState.HasMinISR() {\n",
			new:         "	if acksAll && rep.leaderState.ISR.Committed.Len() < 1 {\n",
			pkg:         batchTestPackage, testPattern: "TestProduceResponsesBelowMinISR",
		},
		{
			description: "a producer's new connection inherits the backoff and queue of the old one",
			file:        "models/batch/producer.go",
			old:         "	cl.net.closeConnection(cl.producerNode(i), broker)\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: "TestProduceStallWhenLeaderIsCutOffFromClients",
		},
		{
			description: "a starting broker serves requests with the leader state of its previous incarnation",
			file:        "models/batch/network.go",
			old:         "|| n.isPortClosed(m) {\n",
			new:         "{\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "a consumer commits offsets that it has not processed",
			file:        "models/batch/consumer_group_autocommit.go",
			old:         "		at := o.processedOffset\n",
			new:         "		at := o.polledOffset\n",
			pkg:         batchTestPackage, testPattern: "TestCrashSkipsRecordsOnlyIfCommittedBeforeProcessing",
		},
		{
			description: "a cooperative consumer keeps partitions that were assigned to another member",
			file:        "models/kafka/groups/member_rebalance.go",
			old:         "		out = append(out, MemberEffect{Kind: RevokePartitions, Partitions: revoked})\n",
			new:         "		out = append(out, MemberEffect{Kind: RevokePartitions})\n",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "the ledger counts a record twice",
			file:        "models/batch/ledger.go",
			old:         "\tif b.occurrencesInFinalLog > 0 {\n\t\treturn\n\t}\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "an abandoned fetch request is never freed",
			file:        "models/batch/broker_follower_fetch.go",
			old: "		s.net.freeMessage(id) // Discard the fetch request, " +
				"because the follower has abandoned it.\n",
			new: "",
			pkg: batchTestPackage, testPattern: swarmTestPattern,
		},
		{
			description: "the verification margin is relative to availability instead of unavailability",
			file:        "harness/verify/margin.go",
			old:         "		size = min(size, math.Abs(1-bound))\n",
			new:         "",
			pkg:         "./harness/verify", testPattern: "TestValueSlightlyOutsidePredictionIntervalPasses",
		},
		{
			description: "a comparison does not adjust p-values for multiple testing",
			file:        "internal/compare/significance.go",
			old:         "		tested[i].AdjustedPValue = result.Figure(adjusted)\n",
			new:         "		tested[i].AdjustedPValue = result.Figure(min(adjusted, pValues[i]))\n",
			pkg:         "./internal/compare", testPattern: "TestFalsePositiveRateStaysWithinAlpha",
		},
		{
			description: "the regression gate measures a drop relative to availability instead of unavailability",
			file:        "internal/compare/significance.go",
			old:         "			base = 1 - a",
			new:         "			base = a",
			pkg:         "./internal/compare", testPattern: "TestRegressionGateExitCodes",
		},
		{
			description: "results with different seeds are treated as paired",
			file:        "internal/compare/compare.go",
			old:         "		a.Seed == b.Seed && a.Replications",
			new:         "		a.Replications",
			pkg:         "./internal/compare", testPattern: "TestPairedTestDetectsSmallShiftThatUnpairedMisses",
		},
		{
			description: "tied values get different ranks",
			file:        "sim/stats/twosample.go",
			old: "		for end < len(pooled) && pooled[end] == pooled[first] {\n			end++\n" +
				"		}\n		for at := first",
			new: "		end++\n		for at := first",
			pkg: "./sim/stats", testPattern: "TestMannWhitneyWithTies",
		},
		{
			description: "a paused consumer keeps processing records",
			file:        "models/batch/consumer_group.go",
			old:         "		cl.rescheduleProcessing(p.pausedAt, now, i)\n",
			new:         "",
			pkg:         batchTestPackage, testPattern: "TestProcessingRateTracksDownstreamSlowdowns",
		},
		{
			description: "every member rejoins when a topic gains partitions, not only the group leader",
			file:        "models/kafka/groups/member_topics.go",
			old:         "	return m.isLeader && m.state == MemberStable",
			new:         "	return m.state == MemberStable",
			pkg:         "./models/kafka/groups", testPattern: "TestMemberScripts",
		},
		{
			description: "the flow model counts under-replication from the broker failure instead of the ISR shrink",
			file:        "models/flow/incidents/health.go",
			old:         "min(o.UnderReplicatedTime, max(0, remaining-o.ISRShrinkDelay))",
			new:         "min(o.UnderReplicatedTime, max(0, remaining))",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "broker-stays-away$",
		},
		{
			description: "the flow model reroutes records to healthy partitions when the topic has none",
			file:        "models/flow/impact/sample_key.go",
			old:         "	if ledShare < largeShare {\n",
			new:         "	if ledShare <= 1 {\n",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "only-leader-frozen$",
		},
		{
			description: "the flow model does not redeliver the uncommitted records of a paused consumer",
			file:        "models/flow/consumers/ownership.go",
			old:         "redelivered := done * share; redelivered > backlog.Epsilon {",
			new:         "redelivered := done * share; redelivered > backlog.Epsilon && v.CommitAt != sim.Never {",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "member-frozen$",
		},
		{
			description: "the flow model keeps combined-mode controllers running when their brokers fail",
			file:        "models/flow/faults/controller_quorum.go",
			old:         "b.FailedControllerIDs = voters\n",
			new:         "b.FailedControllerIDs = voters[:0]\n",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "all-brokers-die$",
		},
		{
			description: "the flow model does not free producer buffer space when records expire",
			file:        "models/flow/producers/buffer.go",
			old:         "timeout := buf.client.Spec.Config.DeliveryTimeout\n\trefused",
			new:         "timeout := scenario.Forever\n\trefused",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "two-racks-die$",
		},
		{
			description: "the flow model lets a paused consumer keep partitions that were assigned to other members",
			file:        "models/flow/consumers/ownership.go",
			old:         "if v.IsAssignment && x.ownerIndex != noOwner &&",
			new:         "if !v.IsAssignment && x.ownerIndex != noOwner &&",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "java-member-frozen$",
		},
		{
			description: "the flow model drops the backlog of a paused consumer when it resumes",
			file:        "models/flow/consumers/pause.go",
			old:         "SetRanges(waiting)",
			new:         "SetRanges(waiting[:0])",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "member-pauses$",
		},
		{
			description: "the flow model lets franz-go consumers keep their partitions when all brokers are down",
			file:        "models/flow/consumers/coordinator_outage.go",
			old:         "if !g.rules.RunsInBackground && !g.rules.EndsSessionOnDisconnect {",
			new:         "if g.rules.RunsInBackground {",
			pkg:         flowTestPackage, testPattern: flowVsBatchTestPattern + "brokers-die-franz-go$",
		},
		{
			description: "the year ignores how often an incident occurs",
			file:        "models/years/sum.go",
			old:         "harm.Plus(k.expectedCountPerRun, e)",
			new:         "harm.Plus(1, e)",
			pkg:         "./models/years",
		},
		{
			description: "the year weights all strata equally",
			file:        "models/years/sum.go",
			old:         "e.Plus(h.share(), ",
			new:         "e.Plus(0*h.share()+1/float64(len(k.strata)), ",
			pkg:         "./models/years",
			testPattern: "TestStrataAreWeightedByTheirShares",
		},
		{
			description: "the year has no allowance for a loss that no sample showed",
			file:        "models/years/unseen.go",
			old:         "confidenceLevel) * size",
			new:         "confidenceLevel) * 0 * size",
			pkg:         "./models/years",
		},
		{
			description: "a crashed broker stays an eligible leader in the year",
			file:        "models/years/logloss/partition.go",
			old:         "kind == scenario.BrokerStop && !r.mustRegister",
			new:         "kind != scenario.DiskLoss && !r.mustRegister",
			pkg:         "./models/years/logloss",
		},
		{
			description: "the year omits double failures with min ISR 2",
			file:        "models/years/double_failures.go",
			old:         "MinInsyncReplicas > topic.ReplicationFactor-2",
			new:         "MinInsyncReplicas > topic.ReplicationFactor-1",
			pkg:         "./models/years",
		},
		{
			description: "the search stops one fault short",
			file:        "models/worstcase/search.go",
			old:         "s.searchCopies(ctx, n, b)",
			new:         "s.searchCopies(ctx, max(1, n-1), b)",
			pkg:         "./models/worstcase",
		},
		{
			description: "the search runs at half the peak rate",
			file:        "models/worstcase/full_size.go",
			old:         "DecimalToSixPlaces(peak)",
			new:         "DecimalToSixPlaces(peak/2)",
			pkg:         "./models/worstcase",
		},
		{
			description: "the worst case of several faults gets the bound of one",
			file:        "models/worstcase/summary.go",
			old:         "Faults: w.Faults, Duration:",
			new:         "Faults: 1, Duration:",
			pkg:         "./models/worstcase",
		},
		{
			description: "copies without keys are in the same partition as their originals",
			file:        "models/overlap/overlap.go",
			old:         "common *= p.share",
			new:         "common *= 1",
			pkg:         "./models/overlap",
		},
		{
			description: "a bound ignores chance",
			file:        "models/bounds/lossbound/chance.go",
			old:         "return mean + skew + math.Sqrt(float64(skew*skew)+float64(6*skew*mean))",
			new:         "return mean + 0*skew",
			pkg:         "./models/bounds/lossbound",
		},
		{
			description: "a bound lets committed records survive the loss of every replica",
			file:        "models/bounds/lossbound/any_faults.go",
			old:         "if stopped >= s.topic.ReplicationFactor {",
			new:         "if stopped > s.topic.ReplicationFactor {",
			pkg:         "./models/bounds/lossbound/cases",
		},
		{
			description: "a bound treats acks=1 like acks=all",
			file:        "models/bounds/lossbound/any_faults.go",
			old:         "(acks == scenario.AcksAll && s.preservesCommitted() && !",
			new:         "(s.preservesCommitted() && !",
			pkg:         "./models/bounds/lossbound/cases",
		},
		{
			description: "a pass that rests on a guess is not withheld",
			file:        "reports/objectives/decide.go",
			old:         "if out.isMetSoFar() || out.lacksOnlyRuns(o) || (l.may",
			new:         "if (l.may",
			pkg:         "./reports/objectives",
		},
		{
			description: "harm that grows for ever is only inconclusive",
			file:        "reports/objectives/decide.go",
			old:         "open.verdict = result.Fail",
			new:         "open.verdict = result.Inconclusive",
			pkg:         "./reports/objectives",
		},
		{
			description: "a worst case is proven although its bound misses the limit",
			file:        "reports/objectives/worst_case.go",
			old:         " && intervalVerdict(possible, o.Op, o.Value) == result.Pass:",
			new:         ":",
			pkg:         "./reports/objectives",
		},
	}
}
