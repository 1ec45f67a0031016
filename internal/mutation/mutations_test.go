package mutation

// A mutation is one bug, seeded by hand: in file, old becomes new, and the tests
// that run names in pkg must fail.
type mutation struct {
	bug      string
	file     string
	old, new string
	pkg, run string
	hours    string // of the swarm, where that is what notices
	first    int    // the seed from which on it notices soon; 0: from the first one on
}

const (
	batchTests = "./models/batch"
	dayTests   = "./models"
	swarm      = "TestSwarm$"
	dayRows    = "TestDayAgainstTruth/"
)

// mutations is the table. What notices a bug is the cheapest of what does: a
// script of the machine, or the swarm by an invariant.
func mutations() []mutation {
	return []mutation{
		{
			bug:  "the high watermark is one too high",
			file: "models/kafka/replication/replication.go",
			old:  "	return max(hw, l.HW)\n",
			new:  "	return max(hw+1, l.HW)\n",
			pkg:  batchTests, run: swarm, hours: "0.2",
		},
		{
			bug:  "the high watermark forgets an ISR member",
			file: "models/kafka/replication/replication.go",
			old:  "if maximal.Has(index) || (eligible",
			new:  "if (index != 2 && maximal.Has(index)) || (eligible",
			pkg:  batchTests, run: swarm, hours: "4",
		},
		{
			bug:  "the high watermark does not stand still below min ISR",
			file: "models/kafka/replication/replication.go",
			old:  "	if !l.Commits() {\n		return l.HW\n	}\n",
			new:  "",
			pkg:  batchTests, run: swarm, hours: "4",
		},
		{
			bug:  "a pending expansion does not count for the high watermark",
			file: "models/kafka/replication/replication.go",
			old:  "		return s.Committed | s.Pending\n",
			new:  "		return s.Committed\n",
			pkg:  batchTests, run: swarm, hours: "4", first: 11,
		},
		{
			bug:  "a follower joins the ISR before it has the start of the leader's epoch",
			file: "models/kafka/replication/replication.go",
			old:  " && f.LogEnd >= l.HW && f.LogEnd >= l.EpochStart",
			new:  " && f.LogEnd >= l.HW",
			pkg:  batchTests, run: swarm, hours: "4", first: 43,
		},
		{
			bug:  "a new leader keeps what it knew of its followers in another epoch",
			file: "models/kafka/replication/replication.go",
			old:  "		l.Followers[i].Reset(now, logEnd, newLeader, state.ISR.Has(kafka.ReplicaIndex(i)))\n",
			new:  "		l.Followers[i].Reset(now, logEnd, false, state.ISR.Has(kafka.ReplicaIndex(i)))\n",
			pkg:  "./models/kafka/replication", run: "TestReplicationScripts|TestCommittedRecordsSurvive",
		},
		{
			bug:  "the lag rule never removes a follower",
			file: "models/kafka/replication/replication.go",
			old:  "			out = out.With(index)\n",
			new:  "			out = out.Without(index)\n",
			pkg:  batchTests, run: "TestISRShrinksByTheLagRule",
		},
		{
			bug:  "an election takes the last of the ISR",
			file: "models/kafka/controller/election.go",
			old:  "		return change.first(candidates), kafka.CleanElection\n",
			new:  "		for candidates.Len() > 1 {\n			candidates = candidates.Without(candidates.First())\n		}\n		return candidates.First(), kafka.CleanElection\n",
			pkg:  "./models/kafka/controller", run: "TestPartitionChangeAsInKafka|TestControllerScripts",
		},
		{
			bug:  "an election takes a replica that is not in the ISR",
			file: "models/kafka/controller/election.go",
			old:  "	candidates &= change.acceptable\n",
			new:  "	candidates = change.acceptable\n",
			pkg:  batchTests, run: swarm, hours: "4", first: 7,
		},
		{
			bug:  "the ELR is not emptied when the ISR is large enough",
			file: "models/kafka/controller/election.go",
			old:  "		return 0\n	default:\n		return (old.ELR",
			new:  "		return old.ELR &^ change.targetISR\n	default:\n		return (old.ELR",
			pkg:  batchTests, run: swarm, hours: "4", first: 11,
		},
		{
			bug:  "a diverging follower does not truncate",
			file: "models/batch/requests_fetch.go",
			old:  "			w.truncate(p.replica, cut, p.position)\n",
			new:  "			_ = cut\n			w.delayReplica(now, p.replica)\n			rep.log.epochs.Assign(p.epoch, rep.log.end)\n",
			pkg:  batchTests, run: swarm, hours: "4", first: 5,
		},
		{
			bug:  "a leader takes a fetch of an older leader epoch",
			file: "models/batch/logs_leader.go",
			old:  "	case epoch < w.replicas[r].epoch:\n		return fetchFencedEpoch\n",
			new:  "",
			pkg:  batchTests, run: "TestFetchOfAnotherEpoch",
		},
		{
			bug:  "a restart within its session is not refused",
			file: "models/kafka/controller/broker.go",
			old:  "	if broker.ContactKnown && !c.expired(broker.LastContact, now) {\n		return RegisterResult{Refused: true}, out\n",
			new:  "	if broker.ContactKnown && c.expired(broker.LastContact, now) && broker.Epoch < 0 {\n		return RegisterResult{Refused: true}, out\n",
			pkg:  "./models/kafka/controller", run: "TestControllerScripts",
		},
		{
			bug:  "AlterPartition of an older partition epoch is granted",
			file: "models/kafka/controller/partition.go",
			old:  "	case request.PartitionEpoch < state.PartitionEpoch:\n		return AlterInvalidUpdateVersion\n",
			new:  "",
			pkg:  "./models/kafka/controller", run: "TestControllerScripts",
		},
		{
			bug:  "AlterPartition of an older leader epoch is granted",
			file: "models/kafka/controller/partition.go",
			old:  "	case request.LeaderEpoch < state.LeaderEpoch:\n		return AlterFencedLeaderEpoch\n",
			new:  "",
			pkg:  "./models/kafka/controller", run: "TestControllerScripts",
		},
		{
			bug:  "a fenced broker may join the ISR",
			file: "models/kafka/controller/partition.go",
			old:  "		if !broker.active() {\n			return false\n		}\n",
			new:  "",
			pkg:  "./models/kafka/controller", run: "TestControllerScripts|TestControllerInvariants",
		},
		{
			bug:  "a duplicate batch is appended",
			file: "models/kafka/replication/dedup.go",
			old:  "				return DedupDuplicate, b.firstOffset\n",
			new:  "				return DedupAppend, b.firstOffset\n",
			pkg:  "./models/kafka/replication", run: "TestDedupScripts",
		},
		{
			bug:  "acks=all is answered at the append",
			file: "models/batch/logs_waits.go",
			old:  "	if !all || rep.leader.HW >= until {\n",
			new:  "	if until >= 0 {\n",
			pkg:  batchTests, run: swarm, hours: "4",
		},
		{
			bug:  "acks=all is admitted below min ISR",
			file: "models/batch/requests_produce.go",
			old:  "	if all && !rep.leader.Commits() {\n",
			new:  "	if all && rep.leader.ISR.Committed.Len() < 1 {\n",
			pkg:  batchTests, run: "TestBelowMinISR",
		},
		{
			bug:  "a client's new connection has the back-off and the queue of the old one",
			file: "models/batch/producers.go",
			old:  "	w.hangUp(w.producerNode(i), broker)\n",
			new:  "",
			pkg:  batchTests, run: "TestCutFromClients",
		},
		{
			bug:  "a starting broker acts as the leader of its last life",
			file: "models/batch/network.go",
			old:  "|| w.closed(m) {\n",
			new:  "{\n",
			pkg:  batchTests, run: swarm, hours: "4", first: 39,
		},
		{
			bug:  "a consumer commits beyond what it has processed",
			file: "models/batch/membership_autocommit.go",
			old:  "		at := o.done\n",
			new:  "		at := o.taken\n",
			pkg:  batchTests, run: "TestCrashedConsumerSkipsNothing",
		},
		{
			bug:  "a cooperative member keeps what another one has been given",
			file: "models/kafka/groups/member_rebalance.go",
			old:  "		out = append(out, MemberEffect{Kind: RevokePartitions, Partitions: gone})\n",
			new:  "		out = append(out, MemberEffect{Kind: RevokePartitions})\n",
			pkg:  batchTests, run: swarm, hours: "4",
		},
		{
			bug:  "the ledger counts a record twice",
			file: "models/batch/world_ledger.go",
			old:  "	if b.found > 0 {\n		return\n	}\n",
			new:  "",
			pkg:  batchTests, run: swarm, hours: "0.2",
		},
		{
			bug:  "a message is forgotten",
			file: "models/batch/requests_fetch.go",
			old:  "		w.free(id) // its sender has given it up\n",
			new:  "",
			pkg:  batchTests, run: swarm, hours: "4", first: 7,
		},
		{
			bug:  "a verdict forgives a hundredth of the availability and not of what is missing",
			file: "reports/verify/margin.go",
			old:  "		size = min(size, math.Abs(1-end))\n",
			new:  "",
			pkg:  "./reports/verify", run: "TestWhatIsTooLittleToFail",
		},
		{
			bug:  "a comparison does not adjust p for the number of rows",
			file: "reports/compare/judge.go",
			old:  "		tested[i].AdjustedP = number(adjusted)\n",
			new:  "		tested[i].AdjustedP = number(min(adjusted, ps[i]))\n",
			pkg:  "./reports/compare", run: "TestFalseAlarms",
		},
		{
			bug:  "a gate holds a fall in availability against what is there and not against what is missing",
			file: "reports/compare/judge.go",
			old:  "			base = 1 - a // what is missing\n",
			new:  "			base = a\n",
			pkg:  "./reports/compare", run: "TestGate",
		},
		{
			bug:  "results of different seeds are taken for twins",
			file: "reports/compare/compare.go",
			old:  "		a.Seed == b.Seed && a.Replications",
			new:  "		a.Replications",
			pkg:  "./reports/compare", run: "TestTwins",
		},
		{
			bug:  "equal values are ranked as if they were not",
			file: "sim/stats/twosample.go",
			old:  "		for end < len(pooled) && pooled[end] == pooled[first] {\n			end++\n		}\n		for at := first",
			new:  "		end++\n		for at := first",
			pkg:  "./sim/stats", run: "TestMannWhitneyWithTies",
		},
		{
			bug:  "a member that was frozen has worked on its poll meanwhile",
			file: "models/batch/membership.go",
			old:  "		w.replanWork(p.pausedAt, now, i)\n",
			new:  "",
			pkg:  batchTests, run: "TestWorkIsAsFastAsTheWorld",
		},
		{
			bug:  "every member joins again when its topic grows",
			file: "models/kafka/groups/member_topics.go",
			old:  "	return m.leads && m.state == MemberStable",
			new:  "	return m.state == MemberStable",
			pkg:  "./models/kafka/groups", run: "TestMemberScripts",
		},
		{
			bug:  "a day misses a copy from when its broker dies, and not from when the ISR shrinks",
			file: "models/flow/day.go",
			old:  "{&o.UnderReplicated, o.Shrunk}",
			new:  "{&o.UnderReplicated, 0}",
			pkg:  dayTests, run: dayRows + "broker-stays-away$",
		},
		{
			bug:  "producers of a day turn to other partitions where a topic has none",
			file: "models/impact/order.go",
			old:  "	if led < large {\n",
			new:  "	if led <= 1 {\n",
			pkg:  dayTests, run: dayRows + "only-leader-frozen$",
		},
		{
			bug:  "nobody reads again what a frozen member of a day has not committed",
			file: "models/flow/handover.go",
			old:  "again := done * share; again > smallest {",
			new:  "again := done * share; again > smallest && v.Commit != sim.Never {",
			pkg:  dayTests, run: dayRows + "member-frozen$",
		},
		{
			bug:  "brokers of a day leave the controllers behind that run in them",
			file: "models/flow/breakage.go",
			old:  "b.voters = voters\n",
			new:  "b.voters = voters[:0]\n",
			pkg:  dayTests, run: dayRows + "all-brokers-die$",
		},
		{
			bug:  "records that expire in a day leave no room in their client's buffer",
			file: "models/flow/writers.go",
			old:  "-max(0, made)",
			new:  "-min(0, made)",
			pkg:  dayTests, run: dayRows + "two-racks-die$",
		},
		{
			bug:  "a frozen member of a day keeps partitions that its group has given to others",
			file: "models/flow/handover.go",
			old:  "if v.Owns && x.owner != noOwner && g",
			new:  "if !v.Owns && x.owner != noOwner && g",
			pkg:  dayTests, run: dayRows + "java-member-frozen$",
		},
		{
			bug:  "what has come for a member of a day that paused is forgotten",
			file: "models/flow/sleeper.go",
			old:  "restore(waiting)",
			new:  "restore(waiting[:0])",
			pkg:  dayTests, run: dayRows + "member-pauses$",
		},
		{
			bug:  "consumers with franz-go keep their partitions where no broker of a day listens",
			file: "models/flow/deserted.go",
			old:  "!= scenarios.FranzGo",
			new:  "== scenarios.FranzGo",
			pkg:  dayTests, run: dayRows + "brokers-die-franz-go$",
		},
	}
}
