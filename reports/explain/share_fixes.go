package explain

import (
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// suggestSmallerSharePolls suggests polls that take at most a tenth of the lock duration, and of
// which a partition's window holds two for each of its consumers.
func suggestSmallerSharePolls(fc *fixContext) []Fix {
	g := fc.group
	sharers := ceilDiv(max(1, g.MaxMembers()), newConsumerGroupLoad(fc.spec, g).partitionCount)
	records := int64(max(1, min(g.Config.Share.LockDuration.Seconds()*consumerThroughput(g)/10, float64(g.Config.Share.MaxRecordLocks/(2*sharers)), float64(g.Config.MaxPollRecords/10))))
	if records >= g.Config.MaxPollRecords {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower max.poll.records from %d to %d for %s: each consumer locks fewer records at once", g.Config.MaxPollRecords, records, g.Name),
		TradeOff:    "more fetches, and more writes to __share_group_state", Overrides: fc.groupOverrides("config.max.poll.records", records),
	}}
}

func suggestLargerShareWindow(fc *fixContext) []Fix {
	const name = "share.partition.max.record.locks"
	_, most := fc.cluster.Config.Share.LimitsOf(name)
	if int64(fc.group.Config.Share.MaxRecordLocks) >= most || fc.cluster.Version < scenario.V43 {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("raise %s to %d for %s: more records can be in flight", name, most, fc.group.Name),
		TradeOff:    "more state in the brokers' memory", Overrides: fc.groupOverrides("config."+name, most),
	}}
}

func suggestShorterLocks(fc *fixContext) []Fix {
	const name = "share.record.lock.duration.ms"
	least, _ := fc.cluster.Config.Share.LimitsOf(name)
	shortest := time.Duration(least) * time.Millisecond
	if fc.group.Config.Share.LockDuration <= shortest {
		return nil
	}
	return []Fix{{
		Description: fmt.Sprintf("lower %s to %s for %s: the records of a stuck consumer are delivered again sooner", name, format.Duration(shortest), fc.group.Name),
		TradeOff:    "a poll that takes longer is processed twice", Overrides: fc.groupOverrides("config."+name, shortest),
	}}
}

func suggestDeadLetterOnLastDelivery(fc *fixContext) []Fix {
	retries := strings.Join(slices.Repeat([]string{"0s"}, fc.group.Config.Share.DeliveryLimit-1), ", ")
	return []Fix{{
		Description: "use a dead-letter topic for " + fc.group.Name + ": write a record there if its last delivery fails",
		TradeOff:    "someone has to handle the dead letters", Overrides: fc.groupOverrides("processing.retries", "{after: ["+retries+"], then: dead_letter}"),
	}}
}

// largerShareGroupSizes returns the smallest pod count above the given one that keeps up with the
// traffic and gives all partitions the same number of consumers, and then twice that count.
func (load *consumerGroupLoad) largerShareGroupSizes(pods int) (sizes []int) {
	g, limit := load.group, load.spec.Clusters[load.group.Cluster].Config.Share.MaxSize
	sharers := sort.Search(limit, func(n int) bool {
		consumers := n * load.partitionCount
		return g.PodCountForConsumers(consumers) > pods &&
			load.worstOverload(float64(consumers)*consumerThroughput(g), load.spec.Duration, func(int) float64 { return 1 }).lag < MinReportedDelay
	})
	for _, n := range []int{sharers, 2 * sharers} {
		if size := min(g.PodCountForConsumers(n*load.partitionCount), limit/g.ConsumersPerPod()); size > pods {
			sizes, pods = append(sizes, size), size
		}
	}
	return sizes
}

// suggestShareGroup suggests a share group for a group that is limited by its partitions. Its polls
// are small, because with the default size only four consumers can work on a partition's backlog.
func suggestShareGroup(fc *fixContext) []Fix {
	g := *fc.group
	needsOwnership := g.State != nil || g.Windows != nil || g.Config.Streams != scenario.StreamsConfig{} || g.Config.TaskDelay > 0
	isAtLeastOnce := g.Delivery != scenario.ExactlyOnce && g.Commit != scenario.CommitBeforeProcessing
	if g.IsShareGroup() || g.Client != scenario.Java || fc.cluster.Version < scenario.V42 || needsOwnership || !isAtLeastOnce {
		return nil
	}
	load, overrides := newConsumerGroupLoad(fc.spec, &g), fc.groupOverrides("protocol", "share")
	sizes := load.largerShareGroupSizes(g.PodCountForConsumers(load.partitionCount))
	switch {
	case len(sizes) == 0:
		return nil
	case g.PodCountForConsumers(g.MaxMembers()) >= sizes[0]:
	case g.Autoscaler != nil:
		return nil // Its limits and metric would have to change too (docs/share-groups.md).
	default:
		pods := sizes[len(sizes)-1]
		g.Members, overrides = pods*g.ConsumersPerPod(), append(overrides, fc.groupOverrides("members", g.MembersKeyValueForPods(pods))...)
	}
	g.Config.Share = fc.cluster.Config.Share.Defaults
	for _, polls := range suggestSmallerSharePolls(newFixContext(fc.spec, &g)) {
		overrides = append(overrides, polls.Overrides...)
	}
	return []Fix{{
		Description: fmt.Sprintf("run %s as a share group of %s: several consumers can then read each partition", g.Name, format.Count(g.MaxMembers(), "consumer")),
		TradeOff:    "records are processed out of order, even within a key, and a record that keeps failing is skipped. The application must use KafkaShareConsumer",
		Overrides:   overrides, StartsShareGroup: true,
	}}
}
