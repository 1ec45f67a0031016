package incidents

import (
	"cmp"
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/impact"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// stallExactlyOnceGroups stalls the exactly-once consumers whose commits wait for a partition that
// an incident affects. A consumer does not poll during a commit, so all of its partitions stall.
//
// The partitions of __transaction_state and __consumer_offsets are not simulated. Random partitions
// of the group's largest topic stand in for them.
func (st *Stage) stallExactlyOnceGroups(at sim.Time, classes []partitionClass, outcomes []impact.Outcome) {
	topic := classes[0].topicIndex
	var stalls []partitionStall // write stall of each partition of the topic
	for _, group := range st.exactlyOnceGroups {
		g := &st.Spec.Groups[group]
		if stalls == nil {
			stalls = st.writeStallsByPartition(at, classes, outcomes)
		}
		stall := func(partition int, during partitionStall) {
			// The next commit starts after half an interval on average.
			if from := during.From + g.Writer.CommitEvery/2; during.To > from {
				st.Effects.AddReadOutage(group, effects.ReadOutage{
					From: at.Add(from), Partition: int32(partition), BlocksAllOwnerPartitions: true,
					MemberResumeTimes: []effects.ConsumerResumeTime{{At: at.Add(during.To)}},
					ResumeCause:       during.event.On(wait.Forwarder),
				})
			}
		}
		if *g.Forward == topic {
			st.stallOnOutputPartitions(group, stalls, stall)
		}
		largest := slices.MaxFunc(append(slices.Clone(g.Topics), *g.Forward), func(a, b int) int {
			return st.Spec.Topics[a].Partitions - st.Spec.Topics[b].Partitions
		})
		if largest != topic {
			continue
		}
		random := rng.New(rng.DeriveSeed(st.Seed, uint64(at)), "group/"+g.Name, "coordinators")
		inputs := st.GroupPartitionCount(group)
		groupCoordinator := stalls[random.IntN(len(stalls))]
		for p := range inputs {
			stall(p, groupCoordinator)
		}
		for range min(g.Members, inputs) {
			stall(random.IntN(inputs), stalls[random.IntN(len(stalls))])
		}
	}
}

// A partitionStall is the write stall of a partition, with its main event.
type partitionStall struct {
	impact.TimeInterval
	event wait.Event
}

// writeStallsByPartition returns the write stall of each partition of the classes' topic.
func (st *Stage) writeStallsByPartition(
	at sim.Time,
	classes []partitionClass,
	outcomes []impact.Outcome,
) []partitionStall {
	stalls := make([]partitionStall, st.Spec.Topics[classes[0].topicIndex].Partitions)
	for i := range classes {
		x := outcomes[i].ProduceStall
		event := classes[i].stallCause.MainEvent(timespan.Span{From: at.Add(x.From), To: at.Add(x.To)})
		for _, p := range classes[i].partitions {
			_, number := st.Cluster.TopicOf(p)
			stalls[number] = partitionStall{x, event}
		}
	}
	return stalls
}

// stallOnOutputPartitions calls stall for each input partition of a group with the write stall that
// its records meet. A record with a key keeps its partition number. Other records reach every
// output partition.
func (st *Stage) stallOnOutputPartitions(
	group int, stalls []partitionStall, stall func(partition int, during partitionStall),
) {
	longest := slices.MaxFunc(stalls, func(a, b partitionStall) int { return cmp.Compare(a.To, b.To) })
	first := 0
	hasKeys := st.ForwardsKeys(group)
	for _, t := range st.Spec.Groups[group].Topics {
		for n := range st.Spec.Topics[t].Partitions {
			if hasKeys {
				stall(first+n, stalls[n%len(stalls)])
			} else {
				stall(first+n, longest)
			}
		}
		first += st.Spec.Topics[t].Partitions
	}
}
