package explain

import (
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	producerNoun = "producer"
	topicNoun    = "topic"
	groupNoun    = "group"
)

// A fixExtender rewrites a fix for one producer, topic or group (the origin) so that it also
// applies to the other affected ones (its peers).
type fixExtender struct {
	spec      *scenario.Spec
	metric    string
	affected  AffectedResources
	producers map[string]*scenario.Producer
	topics    map[string]*scenario.Topic
	groups    map[string]*scenario.Group
}

func newFixExtender(spec *scenario.Spec, metric string, affected AffectedResources) *fixExtender {
	return &fixExtender{
		spec: spec, metric: metric, affected: affected,
		producers: indexByName(spec.Producers, func(p *scenario.Producer) string { return p.Name }),
		topics:    indexByName(spec.Topics, func(t *scenario.Topic) string { return t.Name }),
		groups:    indexByName(spec.Groups, func(g *scenario.Group) string { return g.Name }),
	}
}

func indexByName[T any](all []T, name func(*T) string) map[string]*T {
	index := make(map[string]*T, len(all))
	for i := range all {
		index[name(&all[i])] = &all[i]
	}
	return index
}

// findFlagEntry finds the entry of a list, such as "topics", that a flag changes, and the key below that entry.
// Names may contain dots, so the longest name wins, as it does for --set.
func findFlagEntry[T any](flag, list string, index map[string]*T) (entry *T, key string) {
	path, found := strings.CutPrefix(FlagPath(flag), list+".")
	for end := strings.LastIndexByte(path, '.'); found && end > 0; end = strings.LastIndexByte(path[:end], '.') {
		if entry := index[path[:end]]; entry != nil {
			return entry, path[end+1:]
		}
	}
	return nil, ""
}

// targetsUnaffected reports whether a fix changes a producer or a topic that does not have the
// problem.
func (e *fixExtender) targetsUnaffected(fix result.Fix) bool {
	if topic, _ := findFlagEntry(fix.Overrides[0], "topics", e.topics); topic != nil {
		return len(e.affected.Topics) > 0 && !slices.Contains(e.affected.Topics, topic.Name)
	}
	p, _ := findFlagEntry(fix.Overrides[0], "producers", e.producers)
	return p != nil && len(e.affected.Producers) > 0 && !slices.Contains(e.affected.Producers, p.Name)
}

// extend returns a proposal with a part for each peer to which the fix applies. The fix's first
// flag determines the origin.
func (e *fixExtender) extend(fix result.Fix) Proposal {
	p := Proposal{fix: fix, Parts: []ProposalPart{{Flags: fix.Overrides}}}
	var peers []string
	var rewrite func(peer string) []string
	if origin, _ := findFlagEntry(fix.Overrides[0], "producers", e.producers); origin != nil {
		p.resourceKind, p.Parts[0].Name, peers = producerNoun, origin.Name, e.affected.Producers
		p.needsNames = len(e.producers) > 1
		rewrite = func(peer string) []string { return e.rewriteForProducer(fix.Overrides, origin, e.producers[peer]) }
	} else if origin, _ := findFlagEntry(fix.Overrides[0], "topics", e.topics); origin != nil {
		p.resourceKind, p.Parts[0].Name, peers = topicNoun, origin.Name, e.affected.Topics
		p.needsNames, p.otherTopics = len(e.topics) > 1, e.topicsChangedBy(fix.Overrides[1:])
		rewrite = func(peer string) []string { return e.rewriteForTopic(fix.Overrides, e.topics[peer]) }
	} else if origin, _ := findFlagEntry(fix.Overrides[0], "consumers", e.groups); origin != nil {
		p.resourceKind, p.Parts[0].Name, peers = groupNoun, origin.Name, e.affected.Groups
		p.needsNames = len(e.groups) > 1
		rewrite = func(peer string) []string { return e.rewriteForGroup(fix.Overrides, origin, e.groups[peer]) }
	}
	for _, peer := range peers {
		if peer == p.Parts[0].Name {
			continue
		}
		set := rewrite(peer)
		if len(set) > 0 && !slices.ContainsFunc(fix.Overrides, func(flag string) bool { return FlagPath(flag) == FlagPath(set[0]) }) {
			p.Parts = append(p.Parts, ProposalPart{peer, set})
		}
	}
	return p
}

// topicsChangedBy returns the topic of each flag that changes one.
func (e *fixExtender) topicsChangedBy(flags []string) []string {
	var names []string
	for _, flag := range flags {
		if topic, _ := findFlagEntry(flag, "topics", e.topics); topic != nil {
			names = append(names, topic.Name)
		}
	}
	return names
}

// rewriteForProducer rewrites flags for another producer and its topics. It returns nil if the first flag does
// not apply to that producer.
func (e *fixExtender) rewriteForProducer(flags []string, origin, peer *scenario.Producer) []string {
	var set []string
	isAcksAll := flags[0] == producerSetting(origin, "acks", "all").String()
	if isAcksAll { // the replicas that acks=all needs depend on the peer's own topics
		t := explainer{Log: &eventlog.Log{Spec: e.spec}}
		if set = overridesToFlags(t.acksAllOverrides(peer)); len(set) == 0 {
			return nil
		}
		if peer.Config.Acks == scenario.AcksAll && len(set) == 1 {
			set = nil
		}
		flags = slices.DeleteFunc(slices.Clone(flags), func(flag string) bool { return slices.Contains(overridesToFlags(t.acksAllOverrides(origin)), flag) })
	}
	for i, flag := range flags {
		if p, key := findFlagEntry(flag, "producers", e.producers); p == origin {
			set = append(set, peerProducerFlag(origin, peer, key, flagValue(flag))...)
		}
		for _, topic := range peer.TopicIndexes() {
			set = append(set, e.rewriteForTopic(flags[i:i+1], &e.spec.Topics[topic])...)
		}
		if len(set) == 0 && !isAcksAll {
			return nil
		}
	}
	return set
}

func overridesToFlags(set []scenario.Override) []string {
	flags := make([]string, len(set))
	for i := range set {
		flags[i] = set[i].String()
	}
	return flags
}

// changesSameDirection reports whether a new value changes the peer's setting in the same direction as the origin's.
func changesSameDirection[N ~int | ~int64](origin, peer N, value float64) bool {
	return (float64(origin)-value)*(float64(peer)-value) > 0
}

// peerProducerFlag returns the flag that gives a peer the origin's new value, or nil if the peer does not need it.
func peerProducerFlag(origin, peer *scenario.Producer, key, value string) []string {
	o, p, number := &origin.Config, &peer.Config, parseLeadingNumber(value)
	duration := time.Duration(number) * time.Millisecond
	applies := false
	switch key {
	case "config.request.timeout.ms", "client_options.produce_request_timeout":
		if changesSameDirection(o.RequestTimeout, p.RequestTimeout, float64(duration)) {
			return []string{requestTimeoutOverride(peer, duration).String()}
		}
	case "config.delivery.timeout.ms", "client_options.record_delivery_timeout":
		if changesSameDirection(o.DeliveryTimeout, p.DeliveryTimeout, float64(duration)) {
			return []string{deliveryTimeoutOverride(peer, duration).String()}
		}
	case "config.acks":
		applies = o.Acks == p.Acks
	case "config.enable.idempotence": // idempotence needs acks=all, which the fix sets only if the origin lacks it
		applies = o.Idempotence == p.Idempotence && (p.Acks == scenario.AcksAll || o.Acks != scenario.AcksAll)
	case "keys":
		applies = peer.Keys.Count > 0
	case "partitioner":
		applies = peer.Keys.Count == 0 && peer.Partitioner == origin.Partitioner
	default:
		applies = producerNeedsChange(origin, peer, key, number)
	}
	if !applies {
		return nil
	}
	return []string{"producers." + peer.Name + "." + key + "=" + value}
}

// producerNeedsChange reports whether a peer needs the origin's new value of a numeric setting.
func producerNeedsChange(origin, peer *scenario.Producer, key string, number float64) bool {
	o, p, nanoseconds := &origin.Config, &peer.Config, number*float64(time.Millisecond)
	sameClient := origin.Client == peer.Client
	switch key {
	case "config.linger.ms":
		return changesSameDirection(o.Linger, p.Linger, nanoseconds)
	case "config.batch.size":
		return changesSameDirection(o.BatchSize, p.BatchSize, number)
	case "config.retries":
		return changesSameDirection(o.Retries, p.Retries, number)
	case "config.max.request.size":
		return changesSameDirection(o.MaxRequestSize, p.MaxRequestSize, number)
	case "config.max.in.flight.requests.per.connection":
		return changesSameDirection(o.MaxInFlight, p.MaxInFlight, number)
	case "config.buffer.memory":
		return sameClient && changesSameDirection(o.BufferMemory, p.BufferMemory, number)
	case "config.max.block.ms":
		return sameClient && changesSameDirection(o.MaxBlock, p.MaxBlock, nanoseconds)
	case "client_options.max_buffered_records":
		return sameClient && changesSameDirection(o.BufferRecords, p.BufferRecords, number)
	case "client_options.metadata_min_age":
		return sameClient && changesSameDirection(o.MetadataMinAge, p.MetadataMinAge, nanoseconds)
	case "config.transaction.timeout.ms":
		return p.Transactional && changesSameDirection(o.TransactionTimeout, p.TransactionTimeout, nanoseconds)
	case "transactions.every":
		return p.Transactional && changesSameDirection(origin.CommitEvery, peer.CommitEvery, nanoseconds)
	}
	return false
}

// rewriteForTopic rewrites the flags that change a topic for another topic. It returns nil if the first of them
// does not apply to that topic.
func (e *fixExtender) rewriteForTopic(flags []string, peer *scenario.Topic) []string {
	var set []string
	for _, flag := range flags {
		origin, key := findFlagEntry(flag, "topics", e.topics)
		if origin != nil && topicNeedsChange(origin, peer, key, parseLeadingNumber(flagValue(flag))) {
			set = append(set, "topics."+peer.Name+"."+key+"="+flagValue(flag))
		}
		if len(set) == 0 {
			return nil
		}
	}
	return set
}

// topicNeedsChange reports whether a peer needs the origin's new value of a setting. Retention is only ever
// raised: a topic that suffers from a full disk need not be the one that filled it.
func topicNeedsChange(origin, peer *scenario.Topic, key string, number float64) bool {
	o, p := &origin.Config, &peer.Config
	switch key {
	case "replication_factor":
		return peer.Assignment == nil && changesSameDirection(origin.ReplicationFactor, peer.ReplicationFactor, number)
	case "config.min.insync.replicas":
		return changesSameDirection(o.MinInsyncReplicas, p.MinInsyncReplicas, number)
	case "config.unclean.leader.election.enable":
		return o.UncleanElection == p.UncleanElection
	case "config.flush.messages":
		return changesSameDirection(o.FlushMessages, p.FlushMessages, number)
	case "config.max.message.bytes":
		return float64(p.MaxMessageBytes) < number
	case "config.retention.ms":
		return float64(max(o.RetentionTime, p.RetentionTime).Milliseconds()) < number
	case "config.retention.bytes":
		return float64(max(o.RetentionBytes, p.RetentionBytes)) < number
	}
	return false
}

// rewriteForGroup rewrites flags for another group. A common fix whose values depend on the group,
// such as its number of members, is recomputed for the peer. It returns nil if the first flag does
// not apply to that group.
func (e *fixExtender) rewriteForGroup(flags []string, origin, peer *scenario.Group) []string {
	_, key := findFlagEntry(flags[0], "consumers", e.groups)
	if rank := slices.IndexFunc(e.commonFixFlags(origin, key), func(set []string) bool { return slices.Equal(set, flags) }); rank >= 0 {
		if sets := e.commonFixFlags(peer, key); len(sets) > 0 {
			return sets[min(rank, len(sets)-1)]
		}
		return nil
	}
	var set []string
	for _, flag := range flags {
		if g, key := findFlagEntry(flag, "consumers", e.groups); g == origin {
			if value, applies := e.peerGroupValue(origin, peer, key, flagValue(flag)); applies {
				set = append(set, "consumers."+peer.Name+"."+key+"="+value)
			}
		}
		if len(set) == 0 {
			return nil
		}
	}
	return set
}

// commonFixFlags returns the flags of those common fixes for a group whose first flag sets key.
func (e *fixExtender) commonFixFlags(g *scenario.Group, key string) [][]string {
	var sets [][]string
	for _, fix := range CommonFixes(e.spec, e.metric, g) {
		if len(fix.Overrides) > 0 && fix.Overrides[0].Path == "consumers."+g.Name+"."+key {
			sets = append(sets, overridesToFlags(fix.Overrides))
		}
	}
	return sets
}

// peerGroupValue returns a peer's value for a setting that the origin changes, and whether the peer needs it.
func (e *fixExtender) peerGroupValue(origin, peer *scenario.Group, key, value string) (string, bool) {
	o, p, number := &origin.Config, &peer.Config, parseLeadingNumber(value)
	nanoseconds := number * float64(time.Millisecond)
	switch key {
	case "members":
		if sizes := newGroupDemand(e.spec, peer).largerPodCounts(peer.InitialPods()); len(sizes) > 0 {
			return formatSettingValue(peer.MembersValue(sizes[0])), peer.Autoscaler == nil
		}
	case "commit":
		return value, origin.Commit == peer.Commit
	case "protocol":
		return value, origin.Protocol == peer.Protocol
	case "config.auto.offset.reset":
		return value, o.ResetEarliest == p.ResetEarliest
	case "config.max.poll.records":
		return value, changesSameDirection(o.MaxPollRecords, p.MaxPollRecords, number)
	case "config.max.poll.interval.ms":
		return value, origin.Client == peer.Client && changesSameDirection(o.MaxPollInterval, p.MaxPollInterval, nanoseconds)
	case "config.auto.commit.interval.ms":
		return value, origin.Commit == peer.Commit && changesSameDirection(o.AutoCommitInterval, p.AutoCommitInterval, nanoseconds)
	case "client_options.metadata_min_age":
		return value, origin.Client == peer.Client && changesSameDirection(o.MetadataMinAge, p.MetadataMinAge, nanoseconds)
	}
	return "", false
}
