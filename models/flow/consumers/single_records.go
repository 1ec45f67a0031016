package consumers

import (
	"math"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/backlog"
	"github.com/kafkasim/kafkasim/models/flow/rebalance"
	"github.com/kafkasim/kafkasim/models/kafka/clientrules"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// This file has the commits of libraries that return one record per call (consumer_single_records.go in models/batch).

func (g *group) awaitsCommits() bool { return clientrules.AwaitsCommits(g.spec) }

// commitsEachRecord reports whether each call of a single record has a synchronous commit of its own.
func (g *group) commitsEachRecord() bool {
	return g.rules.ReturnsSingleRecords && g.maxPollRecords() == 1 &&
		g.commitTiming != scenario.CommitAfterProcessing &&
		g.state == nil && g.spec.Delivery != scenario.ExactlyOnce && !clientrules.CommitsPerBatch(g.spec)
}

// pollProgressAtCrash returns the parts of a poll that a member with a commit per record has
// processed and committed, given the part of its time that has elapsed. The poll may combine
// several calls, and the record in progress is unprocessed.
func (g *group) pollProgressAtCrash(m *member, elapsed float64) (processed, committed float64) {
	n := max(1, m.pollRecordCount)
	processed = math.Floor(elapsed*n) / n
	if g.commitTiming == scenario.CommitAfterEachPoll {
		return processed, processed
	}
	return processed, min(1, processed+1/n)
}

// skipRecordInProgress loses a record if a member without a backlog crashes between its commit and the end of its
// processing. The chance is the member's utilization.
func (g *group) skipRecordInProgress(m *member, v *rebalance.OwnershipChange) {
	from := max(0, v.At.Add(-time.Second))
	if g.random.Float64()*v.At.Sub(from).Seconds()*g.maxThroughput(m) < g.arrivalsBetween(m, from, v.At) {
		g.dropRecords(&backlog.Range{Count: 1, From: v.At, To: v.At, Partition: v.Partition}, m, anyTopic,
			way.CommittedBeforeProcessing)
	}
}

// drawProcessedInBatch returns how many records a member that commits per batch has processed since its last commit,
// when it loses its partitions. It is at a random point of one partition's batch, which holds a fetch of the backlog.
func (g *group) drawProcessedInBatch(m *member, v *rebalance.OwnershipChange) float64 {
	if m.crashedAt != v.At {
		m.crashedAt = v.At
		m.uncommittedRecords = 0
		// Its backlog has built up behind the current record.
		if g.isHung(v.Member) || g.membership.Members[v.Member].Up {
			return 0
		}
		batch := min(float64(g.spec.Config.PartitionFetchMax)/g.meanRecordBytes,
			m.queuedRecords()*g.partitionFractionOfMember(v.Partition, m))
		m.uncommittedRecords = math.Floor(g.random.Float64() * batch)
	}
	return m.uncommittedRecords
}
