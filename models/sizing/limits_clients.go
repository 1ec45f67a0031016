package sizing

import (
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/classify"
	"github.com/kafkasim/kafkasim/models/flow/consumers"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/retry"
	"github.com/kafkasim/kafkasim/models/flow/sharegroup"
	"github.com/kafkasim/kafkasim/models/kafka/groups"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// hotPartitionFactor is the multiple of an even share from which a partition counts as hot. The value is a
// judgement call.
const hotPartitionFactor = 1.5

// addClientLimits adds the quotas, connections and consumers of all clients.
func (f *limitFinder) addClientLimits() {
	const quotaEvidence = "The brokers throttle this client at a higher rate."
	quotas := producers.NewQuotaRegistry(f.Scenario)
	for i := range f.Spec.Producers {
		p := &f.Spec.Producers[i]
		f.add(Limit{
			Kind:     ClientQuota,
			Producer: p.Name,
			Name:     "the quota of producer " + p.Name,
			Evidence: quotaEvidence,
			Used:     quotas.ProducerAllowance(i).PeakUtilization(f.Streams),
		})
		f.addProducerConnections(i)
	}
	for i := range f.Spec.Groups {
		g := &f.Spec.Groups[i]
		f.addGroupLimits(g)
		f.add(Limit{
			Kind:     ClientQuota,
			Group:    g.Name,
			Name:     "the quota of group " + g.Name,
			Evidence: quotaEvidence,
			Used:     quotas.GroupAllowance(i).PeakUtilization(f.Streams),
		})
	}
	for _, l := range f.Spec.ConnectionLoads() {
		if l.Group != nil {
			f.add(Limit{
				Kind:       ClientConnections,
				Group:      l.Group.Name,
				Name:       "the connections of group " + l.Group.Name,
				Used:       l.Utilization(),
				IsEstimate: true,
				Evidence:   "The socket buffers let a connection carry about " + format.ByteRate(l.Limit(), 2) + ".",
			})
		}
	}
}

// addGroupLimits adds the busiest consumer of a group at its largest size, and a hot partition.
func (f *limitFinder) addGroupLimits(g *scenario.Group) {
	var records []float64 // by partition
	var counts []groups.PartitionCount
	hottest := 0.0
	hottestTopic := 0
	for _, t := range g.Topics {
		records = append(records, f.records[t]...)
		counts = append(counts, groups.PartitionCount(len(f.records[t])))
		if most := slices.Max(f.records[t]); most > hottest {
			hottest = most
			hottestTopic = t
		}
	}
	members := g.MaxMembers()
	rate, partitionRate := f.consumerThroughput(g)
	if members == 0 || hottest == 0 {
		return
	}
	speed := fmt.Sprintf("A consumer of group %s processes %s records/s",
		g.Name, format.SignificantQuantity(rate, "", 3))
	isBlocked := classify.BlocksOnFailingRecords(g)
	if isBlocked {
		speed = fmt.Sprintf(
			"With its blocking retries, group %s processes %s records/s per consumer and %s per partition",
			g.Name, format.SignificantQuantity(rate, "", 3), format.SignificantQuantity(partitionRate, "", 3),
		)
	}
	group := Limit{
		Kind: GroupMembers, Group: g.Name, Name: "the consumers of group " + g.Name, IsEstimate: isBlocked,
		Evidence: fmt.Sprintf("%s, and the group has %s for %s.",
			speed, describeMembers(g), format.Count(len(records), "partition")),
	}
	if g.IsShareGroup() {
		group.Used = stats.Sum(records) / float64(members) / rate
		f.add(group)
		for _, t := range g.Topics {
			f.addRecordLockLimit(g, t, rate)
		}
		return
	}
	topic := &f.Spec.Topics[hottestTopic]
	partition := Limit{
		Kind:       GroupPartitions,
		Group:      g.Name,
		Topic:      topic.Name,
		Name:       "a single partition of topic " + topic.Name + " in group " + g.Name,
		Used:       hottest / partitionRate,
		IsEstimate: isBlocked,
		Evidence: speed + ", and each partition has only one consumer. The load is even, " +
			"so more partitions and consumers raise the limit.",
	}
	if share := hottest / stats.Sum(f.records[hottestTopic]); share*float64(topic.Partitions) > hotPartitionFactor {
		partition.Kind = HotPartition
		partition.Evidence = speed + ", and each partition has only one consumer. The keys send " +
			format.SignificantQuantity(share, "ratio", 2) + " of the topic's records to that partition."
	}
	group.Used = busiestMemberLoad(g, counts, records) / rate
	if group.Used > partition.Used {
		f.add(group)
		if partition.Kind != HotPartition {
			return
		}
	}
	f.add(partition)
}

// addRecordLockLimit adds the in-flight window of a share group on the busiest partition of a
// topic, given the records per second of one consumer. While the group keeps up, each fetch locks
// one producer batch, which grows with the traffic.
func (f *limitFinder) addRecordLockLimit(g *scenario.Group, t int, rate float64) {
	config := &g.Config.Share
	topic := &f.Spec.Topics[t]
	hottest := slices.Max(f.records[t])
	total := stats.Sum(f.records[t])
	l := Limit{
		Kind:       RecordLocks,
		Group:      g.Name,
		Topic:      topic.Name,
		Name:       "the record locks of group " + g.Name + " on topic " + topic.Name,
		IsEstimate: true,
		Evidence: fmt.Sprintf("A partition has at most %s records in flight (share.partition.max.record.locks), "+
			"and a consumer locks a whole batch at a time. The topic has %s.",
			format.Int(config.MaxRecordLocks), format.Count(topic.Partitions, "partition")),
	}
	if hottest/total*float64(topic.Partitions) > hotPartitionFactor {
		l.Kind = HotPartition
	}
	l.Used = serialUtilization(hottest/rate/sharegroup.FetchesInWindow(config, 1), func(traffic float64) float64 {
		batch := 0.0
		for _, i := range f.StreamIndexesByTopic[t] {
			batch += float64(f.peaks[i] / total * consumers.BatchRecords(f.Spec, &f.Streams[i], traffic*f.peaks[i]))
		}
		return traffic * hottest / rate / sharegroup.FetchesInWindow(config, max(1, batch))
	})
	f.add(l)
}

// consumerThroughput returns the most records per second that a group processes in one consumer and from one
// partition. A blocking retry stops its partition, and also the consumer if that sleeps during the backoff.
func (f *limitFinder) consumerThroughput(g *scenario.Group) (perConsumer, perPartition float64) {
	perConsumer = consumers.MaxMemberThroughput(f.Scenario, g)
	if !classify.BlocksOnFailingRecords(g) {
		return perConsumer, perConsumer
	}
	blocked := min(retry.ScheduleOf(g, max(g.Processing.Time, consumers.NegligibleWait)).Duration, f.Spec.Duration)
	perPartition = 1 / (1/perConsumer + float64(g.Processing.Failing.Share*blocked.Seconds()))
	if g.Processing.Failing.BackoffBlocksConsumer() {
		return perPartition, perPartition
	}
	return perConsumer, perPartition
}

func describeMembers(g *scenario.Group) string {
	if g.Autoscaler != nil {
		return "at most " + format.Count(g.MaxMembers(), "consumer")
	}
	return format.Count(g.Members, "consumer")
}

// busiestMemberLoad returns the highest sum of the partitions' loads that one member is assigned. A sticky
// assignor starts out like the round-robin one.
func busiestMemberLoad(g *scenario.Group, counts []groups.PartitionCount, loads []float64) float64 {
	assign := groups.AssignRoundRobin
	if g.Config.Assignor == scenario.RangeAssignor {
		assign = groups.AssignRange
	}
	members := min(g.MaxMembers(), len(loads))
	byMember := make([]float64, members)
	for p, owner := range assign(make([]groups.MemberSubscription, members), counts) {
		byMember[owner] += loads[p]
	}
	return slices.Max(byMember)
}
