package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A scene is what remedies are for: a cluster, and who is in trouble there.
type scene struct {
	spec    *scenario.Spec
	cluster *scenario.Cluster
	group   *scenario.Group // nil where it is none's trouble
}

func sceneOf(spec *scenario.Spec, group *scenario.Group) *scene {
	if group == nil {
		return &scene{spec: spec, cluster: &spec.Clusters[0]}
	}
	return &scene{spec: spec, cluster: &spec.Clusters[group.Cluster], group: group}
}

// A remedy is what usually helps against some troubles. Whether it does here, a run has to show.
type remedy struct {
	against []string // metrics, or what they begin with
	offer   func(*scene) []Cure
}

// remedies are all of them, the likeliest first: where few can be tried, those are.
func remedies() []remedy {
	const lost, latency, requests = "records.lost.", "produce.latency", "requests."
	return []remedy{
		{[]string{requests}, givesUpSooner},
		{[]string{requests}, moreThreads},
		{[]string{requests}, answersAtOnce},
		{[]string{requests}, moreInstances},
		{[]string{requests}, moreRoom},
		{[]string{requests}, retriesOfCallers},
		{[]string{requests}, patientCallers},
		{[]string{"records.lost.acked", "records.lost.unconfirmed", AtRisk}, waitForReplicas},
		{[]string{Stall, lost, Lag, latency}, pauseBetweenRestarts},
		{[]string{Lag, "records.lost.buffer", "records.lost.expired", latency}, largerQuota},
		{[]string{Lag}, shorterFetchWait},
		{[]string{Lag}, spareNodes},
		{[]string{Lag}, deadLetters},
		{[]string{Lag}, laterRetries},
		{[]string{Lag}, fewerRetries},
		{[]string{Lag}, standbyReplicas},
		{[]string{Lag}, fasterWarmups},
		{[]string{Lag}, moreMembers},
		{[]string{Lag}, largerStores},
		{[]string{Lag}, widerAutoscaler},
		{[]string{"records.lost.buffer", latency, Lag}, withoutKeys},
		{[]string{"records.lost.buffer"}, largerBuffer},
		{[]string{Lag}, leaveOnClose},
		{[]string{Lag}, cooperative},
		{[]string{Stall, lost, latency}, moreControllers},
		{[]string{Lag}, copiesOfOffsets},
		{[]string{Stall, lost, latency}, shorterRequestTimeout},
		{[]string{Stall, Lag, lost, latency}, shorterSession},
		{[]string{Lag}, shorterMemberSession},
		{[]string{Stall, "records.lost.buffer", "records.lost.expired"}, secondReplica},
	}
}

// Usual is what usually helps against a metric that is too large, of a group or of none (nil). Nobody
// has tried it on this scenario. The first of each kind stand before the others: there may be one for each producer.
func Usual(spec *scenario.Spec, metric string, group *scenario.Group) []Cure {
	s := sceneOf(spec, group)
	var first, others []Cure
	for _, r := range remedies() {
		if !slices.ContainsFunc(r.against, func(begin string) bool { return strings.HasPrefix(metric, begin) }) {
			continue
		}
		if offered := r.offer(s); len(offered) > 0 {
			first, others = append(first, offered[0]), append(others, offered[1:]...)
		}
	}
	return append(first, others...)
}

// inCluster is a key of the cluster.
func (s *scene) inCluster(key string, value any) []scenario.Override {
	return []scenario.Override{inCluster(s.cluster, key, value)}
}

// inGroup is a key of the group.
func (s *scene) inGroup(key string, value any) []scenario.Override {
	return []scenario.Override{{Path: "consumers." + s.group.Name + "." + key, Value: settingValue(value)}}
}

// moreMembers are so many that the busiest one has fewer partitions.
func moreMembers(s *scene) []Cure {
	if s.group == nil || s.group.Autoscaler != nil {
		return nil
	}
	d := demandOf(s.spec, s.group)
	var all []Cure
	for _, pods := range d.largerSizes(s.group.Pods()) {
		each := "one partition each"
		if most := d.mostPartitionsWith(pods); most > 1 {
			each = fmt.Sprintf("at most %d partitions each", most)
		}
		all = append(all, Cure{
			Setting: fmt.Sprintf("%s of %s instead of %d, with %s", s.group.Size(pods), s.group.Name, s.group.Pods(), each),
			Price:   "those processes, and a rebalance when they join", Set: s.inGroup("members", s.group.MembersValue(pods)),
		})
	}
	return all
}

// widerAutoscaler has more members ready, or may have more.
func widerAutoscaler(s *scene) []Cure {
	if s.group == nil || s.group.Autoscaler == nil {
		return nil
	}
	a, d := s.group.Autoscaler, demandOf(s.spec, s.group)
	var all []Cure
	if even := "ensure_even_distribution_of_partitions"; a.Kind == "keda" && a.Metric == "lag" && !a.Flags[even] && !a.Flags["limit_to_partitions_with_lag"] {
		all = append(all, Cure{
			Setting: "ensureEvenDistributionOfPartitions in KEDA's trigger for " + s.group.Name + ", which does not stop a few members short of the partitions",
			Price:   "larger steps", Set: s.inGroup("autoscaler."+even, true),
		})
		if finer := 100 / max(1, d.partitions); finer > 0 && finer < 10 { // percent; the HPA's own are 10
			all = append(all, Cure{
				Setting: fmt.Sprintf("a tolerance of %d %% in the scaleUp of KEDA's HPA for %s, which does not stop a few members short of the partitions", finer, s.group.Name),
				Price:   "more changes, with a rebalance each", Set: s.inGroup("autoscaler.tolerance", float64(finer)/100),
			})
		}
	}
	sizes := d.largerSizes(a.Max)
	for _, most := range sizes[:min(2, len(sizes))] { // the second has headroom for scaling late
		all = append(all, Cure{
			Setting: fmt.Sprintf("up to %s of %s instead of %d", s.group.Size(most), s.group.Name, a.Max),
			Price:   "those processes, while the load is high", Set: s.inGroup("autoscaler.max", most),
		})
	}
	if least := d.largerMinimum(); least > a.Min {
		set := s.inGroup("autoscaler.min", least)
		if s.group.Pods() < least { // it begins with as many
			set = append(set, s.inGroup("members", s.group.MembersValue(least))...)
		}
		all = append(all, Cure{
			Setting: fmt.Sprintf("at least %s of %s instead of %d, so that fewer have to be started when the load rises", s.group.Size(least), s.group.Name, a.Min),
			Price:   "those processes, also while the load is low", Set: set,
		})
	}
	return all
}

// waitForReplicas is acks=all for the producers that do not wait for replicas, with as many as make that worth
// something.
func waitForReplicas(s *scene) []Cure {
	t := teller{Story: &eventlog.Story{Spec: s.spec}}
	var all []Cure
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		needsFewer := func(topic int) bool { return s.spec.Topics[topic].Config.MinInsyncReplicas < wholeReplication-1 }
		if p.Config.Acks == scenario.AcksAll && !slices.ContainsFunc(p.Writes(), needsFewer) {
			continue
		}
		all = append(all, Cure{
			Setting: "acks=all with min.insync.replicas of 2 for producer " + p.Name,
			Price:   "each acknowledgement waits for the slowest replica in sync", Set: t.acksAll(p),
		})
	}
	return all
}

// share is how many of all the busiest of n has.
func share(all, n int) int { return (all + n - 1) / n }

// pauseBetweenRestarts lets each broker catch up before the next one stops.
func pauseBetweenRestarts(s *scene) []Cure {
	const enough = 30 * time.Second
	var all []Cure
	for i := range s.spec.Faults {
		if f := &s.spec.Faults[i]; f.Kind == scenario.RollingRestart && f.Pause < enough {
			all = append(all, Cure{
				Setting: "a pause of 30 s between restarts, so that each broker is in sync again before the next one stops",
				Price:   "the restart of the whole cluster takes longer",
				Set:     []scenario.Override{{Path: fmt.Sprintf("faults.%d.pause", i), Value: "30 s"}},
			})
		}
	}
	return all
}

// moreControllers have a majority when one of them is down, and none of them goes down with a broker.
func moreControllers(s *scene) []Cure {
	if s.cluster.Controllers >= wholeReplication {
		return nil
	}
	return []Cure{{
		Setting: "three controllers on machines of their own: two are a majority when one is down",
		Price:   "those machines", Set: s.inCluster("controllers", wholeReplication),
	}}
}

// secondReplica gives the partitions of an unreplicated topic a follower that can take over.
func secondReplica(s *scene) []Cure {
	t := teller{Story: &eventlog.Story{Spec: s.spec}}
	var all []Cure
	for i := range s.spec.Topics {
		if topic := &s.spec.Topics[i]; topic.ReplicationFactor == 1 {
			all = append(all, Cure{
				Setting: "a replication_factor of 2 for topic " + topic.Name + ": a follower takes over when the leader fails",
				Price:   "twice the disk space, and the replication traffic", Set: t.replicas(topic, 2),
			})
		}
	}
	return all
}

// copiesOfOffsets keep a group's coordinator when a broker dies.
func copiesOfOffsets(s *scene) []Cure {
	now := s.cluster.Config.OffsetsReplicationFactor
	if now >= wholeReplication || len(s.cluster.Brokers) < wholeReplication {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("offsets.topic.replication.factor=3 instead of %d: another broker takes over the groups of a dead one", now),
		Price:   "a little disk; where __consumer_offsets exists already, its partitions have to be reassigned",
		Set:     s.inCluster("config.offsets.topic.replication.factor", wholeReplication),
	}}
}

// shorterRequestTimeout lets producers leave a silent broker sooner.
func shorterRequestTimeout(s *scene) []Cure {
	const least = 2 * time.Second
	var all []Cure
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		now := p.Config.RequestTimeout
		shorter := max(least, now/6).Round(time.Second)
		if shorter > now/2 {
			continue
		}
		all = append(all, Cure{
			Setting: fmt.Sprintf("a request timeout of %s of producer %s instead of %s: it gives up a broker that does not respond sooner", span(shorter), p.Name, span(now)),
			Price:   "a slow answer is taken for a lost one, and the batch is sent again: without idempotence it may be written twice",
			Set:     []scenario.Override{requestTimeout(p, shorter)},
		})
	}
	return all
}

// largerBuffer holds what comes while nothing is acknowledged.
func largerBuffer(s *scene) []Cure {
	const larger = 8
	var all []Cure
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		if p.Client != scenario.Java {
			continue
		}
		all = append(all, Cure{
			Setting: fmt.Sprintf("%d times the buffer.memory of producer %s", larger, p.Name),
			Price:   "so much memory in each instance, and records that arrive later",
			Set:     []scenario.Override{producerSetting(p, "buffer.memory", larger*p.Config.BufferMemory)},
		})
	}
	return all
}

// withoutKeys lets a producer choose the partitions that answer.
func withoutKeys(s *scene) []Cure {
	var all []Cure
	for i := range s.spec.Producers {
		if p := &s.spec.Producers[i]; p.Keys.Count > 0 {
			all = append(all, Cure{
				Setting: fmt.Sprintf("records of producer %s without keys: they go to the partitions that answer", p.Name),
				Price:   "records that belong together are in several partitions, and lose their order",
				Set:     []scenario.Override{{Path: "producers." + p.Name + ".keys", Value: "none"}},
			})
		}
	}
	return all
}

// shorterSession finds a dead broker sooner.
func shorterSession(s *scene) []Cure {
	now := s.cluster.Config.SessionTimeout
	shorter, worth := sooner(&s.cluster.Config)
	if !worth {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("broker.session.timeout.ms of %s instead of %s: a dead broker is fenced sooner", span(shorter), span(now)),
		Price:   "a broker that pauses for so long (garbage collection, a slow disk) loses its leaders",
		Set:     s.inCluster("config.broker.session.timeout.ms", shorter),
	}}
}

// leaveOnClose lets members say that they go, which those of Kafka Streams do not.
func leaveOnClose(s *scene) []Cure {
	if s.group == nil || !s.group.Config.StaysOnClose {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("internal.leave.group.on.close=true for %s: others get the partitions of a member at once that closes", s.group.Name),
		Price:   "partitions move at each restart, and with them the state that members keep",
		Set:     []scenario.Override{groupSetting(s.group, "internal.leave.group.on.close", true)},
	}}
}

// shorterMemberSession gives the partitions of a dead member to others sooner.
func shorterMemberSession(s *scene) []Cure {
	if s.group == nil || s.group.Protocol == scenario.ConsumerProtocol {
		return nil
	}
	now := s.group.Config.SessionTimeout
	shorter := max(s.cluster.Config.GroupMinSessionTimeout, 3*s.group.Config.HeartbeatInterval)
	if shorter > now*3/4 {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("session.timeout.ms of %s for %s instead of %s: others get the partitions of a dead member sooner", span(shorter), s.group.Name, span(now)),
		Price:   "a member that pauses for so long loses its partitions, and records are processed again",
		Set:     []scenario.Override{groupSetting(s.group, "session.timeout.ms", shorter)},
	}}
}

// fresherMetadata lets consumers find a new leader sooner.
func fresherMetadata(s *scene) []Cure {
	const sooner = 250 * time.Millisecond
	if s.group == nil || s.group.Client != scenario.FranzGo || s.group.Config.MetadataMinAge <= sooner {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("client_options.metadata_min_age of %s for %s instead of %s: its members find a new leader sooner", span(sooner), s.group.Name, span(s.group.Config.MetadataMinAge)),
		Price:   "more metadata requests while something is broken; each is small",
		Set:     s.inGroup("client_options.metadata_min_age", "250 ms"),
	}}
}

// cooperative members go on while partitions move.
func cooperative(s *scene) []Cure {
	if s.group == nil || s.group.Protocol != scenario.Eager {
		return nil
	}
	return []Cure{{
		Setting: fmt.Sprintf("the cooperative-sticky assignor for %s: members go on while partitions move", s.group.Name),
		Price:   "two rolling restarts of the group, to change over", Set: s.inGroup("protocol", "cooperative"),
	}}
}
