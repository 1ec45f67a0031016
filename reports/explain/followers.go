package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/wait"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// This file has the clauses about replicas that are outside the ISR.

// followerClauses replaces the clauses of eventTable for the events that followers share with clients.
var followerClauses = map[wait.Event]func(situation) string{
	wait.RoundTrip: func(s situation) string {
		return s.describeFollowerRoundTrip() + ", and each fetches at most " +
			setting("replica.fetch.max.bytes", size(s.cluster().Config.ReplicaFetchMaxBytes)) + " per partition"
	},
	wait.SocketBuffer: func(s situation) string {
		return s.describeFollowerRoundTrip() + ", and " + limitedBy(s.replicaBuffers(), "in flight")
	},
	wait.FollowerFetch: situation.describeBusyFetchers,
	wait.CPUBusy:       func(s situation) string { return s.describeFollowerResource(wait.BrokerCPU, "CPU") },
	wait.DiskBusy:      func(s situation) string { return s.describeFollowerResource(wait.BrokerDisk, "disk") },
	wait.NetworkBusy:   func(s situation) string { return s.describeFollowerResource(wait.BrokerNetwork, "network") },
}

// followerActivities replaces the activity of the reason replication, which is all that a follower does.
var followerActivities = map[wait.Event]string{
	wait.FollowerFetch:       "fetching",
	wait.FrozenISR:           "waiting for a controller",
	wait.FollowerDown:        "without fetching",
	wait.FollowerCutOff:      "cut off",
	wait.ReplicationThrottle: "being throttled",
}

// describeFollowerWait describes the largest event of a wait of followers, and the second if it is large.
func (s situation) describeFollowerWait() description {
	var parts []wait.Part
	for _, reason := range s.wait.Parts.ByReason() {
		parts = append(parts, reason.Events...)
	}
	share := func(p wait.Part) string { return formatShare(s.wait.ShareOf(p.Seconds)) }
	activity := func(p wait.Part) string { return cmp.Or(followerActivities[p.Event], activities[p.Event.Reason()]) }
	opening := "followers of " + s.topic.Name + " spend " + share(parts[0]) + " of their time outside the ISR "
	if s.wait.Statistic == wait.LeadUp {
		opening = "before they leave the ISR, followers of " + s.topic.Name + " spend " + share(parts[0]) +
			" of their time "
	}
	cause, rules := s.describeEvent(parts[0].State)
	d := description{kind: string(parts[0].Event.Reason())}
	if e := parts[0].Event; s.wait.Statistic == wait.LeadUp && (e == wait.FollowerDown || e == wait.FollowerCutOff) {
		// These are states at the time of the shrink. The models do not measure how long they had lasted.
		hasOtherCauses := s.wait.ShareOf(parts[0].Seconds) <= 1-minSecondShare
		d.add("followers of "+s.topic.Name+textIf(hasOtherCauses, " most often")+" leave the ISR, because "+cause,
			rules)
		return d
	}
	d.add(opening+activity(parts[0])+", because "+cause, rules)
	if second := wait.Parts(parts[1:]).Largest(); s.wait.ShareOf(second.Seconds) >= minSecondShare {
		d.add("another "+share(second)+" is spent "+activity(second), nil)
	}
	return d
}

// follower names the broker whose replica waited.
func (s situation) follower() string {
	if s.wait.Follower == 0 {
		return "a follower"
	}
	return nameBrokers([]int{s.wait.Follower})
}

func nameBrokers(ids []int) string {
	var numbers []string
	for _, id := range slices.Sorted(slices.Values(ids)) {
		numbers = append(numbers, strconv.Itoa(id))
	}
	return format.Names("broker", numbers)
}

func (s situation) describeFollowerRoundTrip() string {
	return "a round trip from " + s.follower() + " to its leader takes " + format.RoundedDuration(s.replicaRoundTrip())
}

// describeBusyFetchers names num.replica.fetchers only if the cluster has partitions for further fetchers. Each
// partition is assigned to one fetcher (AbstractFetcherManager.getFetcherId).
func (s situation) describeBusyFetchers() string {
	partitions := 0
	for i := range s.spec.Topics {
		if t := &s.spec.Topics[i]; t.Cluster == s.topic.Cluster {
			partitions += t.Partitions
		}
	}
	fetchers := s.cluster().Config.ReplicaFetchers
	if fetchers >= partitions {
		return s.follower() + " copies each partition with a single replica fetcher, which has one request in flight"
	}
	return "the replica fetchers of " + s.follower() + " are busy. It has " +
		setting("num.replica.fetchers", format.Int(fetchers)) + " per leader, each with one request in flight"
}

// describeFollowerResource names the resource of the follower or of its leader, and what slowed or loaded it.
func (s situation) describeFollowerResource(resource wait.Reason, noun string) string {
	isOwn := s.wait.Broker == s.wait.Follower
	text := "the " + noun + " of " + s.follower()
	if !isOwn {
		text = s.follower() + " fetches from " + cmp.Or(s.wait.BrokerName(), "a leader") + ", whose " + noun
	}
	factor := s.slowdownOf(resource)
	switch u := s.addedUser(resource); {
	case factor > 0:
		text += " is " + format.Number(factor) + " times as slow as usual"
	case u.Share > 0:
		text += " is busy with " + s.describeUser(&u)
	default:
		text += " is at its limit"
	}
	if !isOwn || resource != wait.BrokerDisk || s.wait.Follower == 0 {
		return text
	}
	capacity := float64(s.cluster().Brokers[s.wait.Follower-1].Hardware.DiskWrite) / max(1, factor)
	needed := s.writeRateBeforeShrink()
	if !(needed > capacity) {
		return text
	}
	return fmt.Sprintf("%s. It can write %s, and new records need about %s", text, format.ByteRate(capacity, 3),
		format.ByteRate(needed, 3))
}

func (s situation) describeDownFollower() string {
	return s.fullDiskFirst() + s.follower() + " is down" +
		textIf(s.spec.HasFaultOfKind(scenario.BrokerPause), " or paused")
}

// describeCutOffFollower names the sides of the network partition, unless several can have cut the follower off.
func (s situation) describeCutOffFollower() string {
	cut := s.activeFault(scenario.NetworkPartition, s.separatesServers)
	isAnother := func(f *scenario.Fault) bool { return f != cut && s.separatesServers(f) }
	if cut == nil || s.isSample || s.activeFault(scenario.NetworkPartition, isAnother) != nil {
		return s.follower() + " cannot reach its leader or the controller"
	}
	return "a network partition separates " + s.nameTargets(cut.Between[0]) + " from " + s.nameTargets(cut.Between[1])
}

func (s situation) nameTargets(targets []scenario.Target) string {
	var ids []int
	var names []string
	for i := range targets {
		names = append(names, s.spec.DescribeTarget(&targets[i]))
		if targets[i].Kind == scenario.TargetBroker {
			ids = append(ids, targets[i].Node)
		}
	}
	if len(ids) == len(targets) {
		return nameBrokers(ids)
	}
	return format.List(names)
}

// separatesServers reports whether both sides of a network fault have brokers or controllers of the topic's cluster.
func (s situation) separatesServers(f *scenario.Fault) bool {
	isServer := func(t scenario.Target) bool {
		return t.Cluster == s.topic.Cluster && t.Kind != scenario.TargetClients && !t.IsSpecificClient()
	}
	return slices.ContainsFunc(f.Between[0], isServer) && slices.ContainsFunc(f.Between[1], isServer)
}

// describeReplicationThrottle gives the rate only if no other can have applied to the follower.
func (s situation) describeReplicationThrottle() string {
	rate := ""
	if rates := s.throttlesOfFollower(); len(rates) == 1 {
		rate = " of " + format.ByteRate(float64(rates[0]), 3)
	}
	return s.follower() + " copies its logs under a replication throttle" + rate +
		", which new records also count against"
}

// throttlesOfFollower returns the distinct throttles of the operator and of the started reassignments that can have
// copied logs to the follower.
func (s situation) throttlesOfFollower() (rates []unit.ByteRate) {
	if c := s.cluster(); c.HasAutomaticBrokerReplacement() {
		rates = append(rates, c.Operator.Throttle)
	}
	for _, i := range s.spec.ReplicaMoveFaultIndexes(s.topic.Cluster) {
		f := &s.spec.Faults[i]
		replacesAnother := f.Kind == scenario.ReplaceBroker && f.Target.Kind == scenario.TargetBroker &&
			s.wait.Follower != 0 && f.Target.Node != s.wait.Follower
		if f.At.Seconds() <= s.wait.At && !replacesAnother {
			rates = append(rates, f.Move.Throttle)
		}
	}
	rates = slices.DeleteFunc(rates, func(r unit.ByteRate) bool { return r == scenario.Unthrottled })
	slices.Sort(rates)
	return slices.Compact(rates)
}

// FollowerWait returns what the followers of a topic waited for while they were outside the ISR, or nil.
func FollowerWait(spec *scenario.Spec, set *result.Set, topic int) *wait.Wait {
	return waitOfTopic(spec, set, topic, metricname.UnderReplicatedTime, wait.Max)
}

func waitOfTopic(spec *scenario.Spec, set *result.Set, topic int, metric string, s wait.Statistic) *wait.Wait {
	if topic < 0 {
		return nil
	}
	t := &spec.Topics[topic]
	label := metricname.OfTopic(t.Name)
	return cmp.Or(set.MeasuredWait(metric+label, s),
		set.MeasuredWait(metric+metricname.InCluster(spec.Clusters[t.Cluster].Name, label), s))
}

// causeOfFollowers continues a sentence with the cause of a wait of the topic's followers.
func (s situation) causeOfFollowers(opening string, w *wait.Wait) description {
	s.wait = w
	cause, rules := s.describeEvent(largestEvent(w).On(wait.Follower))
	return description{why: opening + ", because " + cause, rules: rules}
}

// describeLoneLeader describes the ISR at the time when a leader was lost, if it had no other member.
func (s situation) describeLoneLeader() description {
	w := waitOfTopic(s.spec, s.set, s.topicIndex, metricname.RecordsTruncated, wait.LeadUp)
	if w == nil || s.isSample {
		return description{}
	}
	return s.causeOfFollowers("the leader had been the only in-sync replica for "+format.RoundedSeconds(w.Seconds), w)
}

// describeMissingReplicas follows a lack of replicas to its start: a placement that let one zone take several of them,
// overlapping restarts, or what kept a running follower out of the ISR. The text is empty if brokers were simply down.
func (s situation) describeMissingReplicas(e wait.Event) description {
	if (e != wait.TooFewReplicas && e != wait.NoReplica) || s.isSample {
		return description{}
	}
	if text := s.describeSharedRack(); text != "" {
		return description{why: text}
	}
	w := FollowerWait(s.spec, s.set, s.topicIndex)
	if e != wait.TooFewReplicas || w == nil {
		return description{}
	}
	if largestEvent(w) == wait.FollowerDown {
		return description{why: s.describeOverlappingRestarts()}
	}
	return s.causeOfFollowers("replicas stay out of the ISR", w)
}

// describeOverlappingRestarts blames a rolling restart for several missing replicas, if there is no other fault.
func (s situation) describeOverlappingRestarts() string {
	faults := s.spec.Faults
	return textIf(len(s.wait.MissingReplicas) > 1 && len(faults) == 1 && faults[0].Kind == scenario.RollingRestart,
		"the rolling restart stopped a broker before another had rejoined the ISR")
}

// describeSharedRack names the partitions that have several replicas in a rack, if all missing replicas were there.
func (s situation) describeSharedRack() string {
	c := s.cluster()
	missing := s.wait.MissingReplicas
	if len(missing) < 2 || len(c.Racks()) < 2 {
		return ""
	}
	rack := c.Brokers[missing[0]-1].Rack
	isElsewhere := func(id int) bool { return c.Brokers[id-1].Rack != rack }
	if slices.ContainsFunc(missing, isElsewhere) {
		return ""
	}
	var partitions []string
	for p, replicas := range s.topic.Assignment {
		if len(slices.DeleteFunc(slices.Clone(replicas), isElsewhere)) == len(missing) {
			partitions = append(partitions, s.topic.Name+"-"+strconv.Itoa(p))
		}
	}
	noun := result.RackNounOf(s.spec)
	return fmt.Sprintf("%s %s holds %d replicas of %s%s", noun, rack, len(missing),
		cmp.Or(format.Names("partition", partitions), "some partitions"),
		textIf(len(c.Racks()) < s.topic.ReplicationFactor,
			", because the cluster has only "+format.Count(len(c.Racks()), noun)))
}

// writeRateBeforeShrink estimates the bytes per second of new records for the follower's broker while it fell behind.
func (s situation) writeRateBeforeShrink() float64 {
	w := waitOfTopic(s.spec, s.set, s.topicIndex, metricname.ISRShrinks, wait.LeadUp)
	if w == nil || w.Follower != s.wait.Follower || largestEvent(w) != wait.DiskBusy {
		w = s.wait
	}
	from, to := w.Period()
	return BrokerWriteRate(s.spec, s.cluster(), s.wait.Follower, from, to)
}

// BrokerWriteRate estimates the mean bytes per second of new records for all replicas on a broker during a period.
// The ID 0 selects an average broker of the cluster.
func BrokerWriteRate(spec *scenario.Spec, c *scenario.Cluster, id int, from, to time.Duration) (sum float64) {
	shortened := *spec
	shortened.Duration = min(to, spec.Duration)
	for i, rate := range shortened.PartitionWriteRatesByTopic(from) {
		t := &spec.Topics[i]
		if spec.Clusters[t.Cluster].Name != c.Name {
			continue
		}
		if t.Assignment == nil || id == 0 {
			sum += rate * float64(t.Partitions*t.ReplicationFactor) / float64(len(c.InitialBrokers()))
			continue
		}
		for _, replicas := range t.Assignment {
			if slices.Contains(replicas, id) {
				sum += rate
			}
		}
	}
	return sum
}
