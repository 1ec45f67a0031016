package effects

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/breakdown"
	"github.com/kafkasim/kafkasim/models/flow/pending"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
)

// An OpenTransaction is a transaction that its consumer does not end, because it has crashed, is
// paused or waits for a broker. Consumers with read_committed cannot read past its first record
// in any partition.
type OpenTransaction struct {
	timespan.Span
	TopicIndex       int
	PartitionNumbers []int
}

// A ReadOutage is a period in which a group cannot consume a partition because of a broker problem.
type ReadOutage struct {
	From             sim.Time
	Partition        int32    // index into the group's partitions
	RecordsVisibleAt sim.Time // time before which consumers cannot see new records
	// the records come from a forwarding group, so their age counts from when they reach the log
	IsForwarded          bool
	ProducerExpiryCutoff sim.Time // records produced before this time expire in their producers
	RecordsUnreadAtStart float64  // number of records that were unread when the outage began
	// the leader appends records, but a failed follower in the ISR holds back the high watermark
	WaitsForFollower bool
	// the records become visible before a later fault of the same incident stalls writes and replaces the leader
	EndsBeforeFailover bool
	AppendedRecords    float64 // records from before ProducerExpiryCutoff that reach the log nevertheless
	// time in which producers write each waiting record at the end; 0 if all become visible at once
	FlushSecondsPerRecord    float64
	MemberResumeTimes        []ConsumerResumeTime
	FirstMemberResumeIndex   int  // index into MemberResumeTimes that the first member uses
	ChangesLeader            bool // the partition gets a new leader
	BlocksAllOwnerPartitions bool // the outage blocks all partitions of the member that owns this partition

	// StallCause is what records wait for until RecordsVisibleAt. ResumeCause is what the owner waits for after that,
	// until its resume time. Package consumers derives those that are not set.
	StallCause  *breakdown.Cause
	ResumeCause wait.State
}

// HiddenUntil returns when the outage's records become visible to the last member. With acks=1, this can be long after
// writes have resumed.
func (x *ReadOutage) HiddenUntil() sim.Time {
	until := x.RecordsVisibleAt
	for _, resume := range x.MemberResumeTimes {
		until = max(until, resume.LagVisibleAt)
	}
	return until
}

// A ConsumerResumeTime is the time at which a consumer can read again after an outage.
type ConsumerResumeTime struct {
	At           sim.Time
	LagVisibleAt sim.Time // when waiting records start to count as lag; 0 means ReadOutage.RecordsVisibleAt
}

// MedianResumeTime returns the middle one of some resume times, or the earlier of the two in the middle.
func MedianResumeTime(all []ConsumerResumeTime) ConsumerResumeTime {
	byTime := func(a, b ConsumerResumeTime) int { return cmp.Compare(a.At, b.At) }
	return slices.SortedStableFunc(slices.Values(all), byTime)[(len(all)-1)/2]
}

// A MemberCut describes the members of a group that network partitions separate from the same
// brokers, for one topic.
type MemberCut struct {
	IsAffected []bool // indexed by member
	// for each of the group's partitions, the sampled stalls of several consumers; nil if it stays reachable
	FetchStalls [][]timespan.Span
	Draw        int
	Unconsumed  pending.Distribution // records that a partition holds for a member when it is cut off
}

// StallOf returns the period in which a member cannot fetch a partition. It is empty if the member
// is not affected.
func (c *MemberCut) StallOf(member, p int32) timespan.Span {
	if stalls := c.FetchStalls[p]; c.IsAffected[member] && len(stalls) > 0 {
		return stalls[(int(member)+c.Draw)%len(stalls)]
	}
	return timespan.Span{}
}

// A ReplicaStall is a period in which a partition's owner receives no records if it fetches from a
// failed or lagging replica. It applies only to groups that fetch from followers (KIP-392).
type ReplicaStall struct {
	timespan.Span
	Partition   int32            // index into the group's partitions
	Replicas    []kafka.BrokerID // leader first
	Source      kafka.BrokerID   // the failed or lagging replica
	LeavesISRAt sim.Time         // from this time, an expired lease takes the consumer to the leader
	// The stall applies to the members whose index is MemberClass modulo MemberClassCount.
	MemberClass, MemberClassCount int
}

// AddReplicaStall adds a stall of a group, unless it is empty or begins after the load has ended.
func (log *Log) AddReplicaStall(group int, stall ReplicaStall) {
	if log.replicaStallsByGroup == nil {
		log.replicaStallsByGroup = map[int][]ReplicaStall{}
	}
	if stall.From < stall.To && stall.From < sim.Time(log.Spec.Duration) {
		log.replicaStallsByGroup[group] = append(log.replicaStallsByGroup[group], stall)
	}
}

// ReplicaStallsOf returns the replica stalls of a group.
func (log *Log) ReplicaStallsOf(group int) []ReplicaStall { return log.replicaStallsByGroup[group] }

// AddReadOutage adds a period in which a group cannot read a partition.
func (log *Log) AddReadOutage(group int, x ReadOutage) {
	log.readOutagesByGroup[group] = append(log.readOutagesByGroup[group], x)
}

// HoldBackCommittedReads blocks a partition of a topic for its read_committed groups during a period.
func (log *Log) HoldBackCommittedReads(topic, partition int, held timespan.Span) {
	for g, index := range log.GroupsConsuming(topic, partition) {
		if held.From < held.To && log.Spec.Groups[g].Config.ReadCommitted {
			log.AddReadOutage(g, ReadOutage{
				From: held.From, Partition: index, MemberResumeTimes: []ConsumerResumeTime{{At: held.To}},
				ResumeCause: wait.OpenTransaction.On(wait.Producer),
			})
		}
	}
}

// ReadOutagesOf returns the periods in which a group cannot read a partition.
func (log *Log) ReadOutagesOf(group int) []ReadOutage { return log.readOutagesByGroup[group] }

// AddMemberCut adds a period in which members of a group cannot reach some brokers.
func (log *Log) AddMemberCut(group int, cut MemberCut) {
	if log.memberCutsByGroup == nil {
		log.memberCutsByGroup = make([][]MemberCut, len(log.Spec.Groups))
	}
	log.memberCutsByGroup[group] = append(log.memberCutsByGroup[group], cut)
}

// MemberCutsOf returns the cuts of a group's members.
func (log *Log) MemberCutsOf(group int) []MemberCut {
	if log.memberCutsByGroup == nil {
		return nil
	}
	return log.memberCutsByGroup[group]
}

// AddOpenTransaction adds a transaction that a member of an exactly-once group left open.
func (log *Log) AddOpenTransaction(t OpenTransaction) {
	log.openTransactions = append(log.openTransactions, t)
}

// ReplaceOpenTransactions replaces the open transactions with those that a trial of the groups found.
func (log *Log) ReplaceOpenTransactions(all []OpenTransaction) { log.openTransactions = all }

// OpenTransactions returns the transactions that members left open, in the order in which they were added.
func (log *Log) OpenTransactions() []OpenTransaction { return log.openTransactions }
