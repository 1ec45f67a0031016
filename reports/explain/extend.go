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

// An extender rewrites a cure for one producer, topic or group (the origin) for the other affected
// ones (its peers).
type extender struct {
	spec      *scenario.Spec
	metric    string
	affected  Affected
	producers map[string]*scenario.Producer
	topics    map[string]*scenario.Topic
	groups    map[string]*scenario.Group
}

func newExtender(spec *scenario.Spec, metric string, affected Affected) *extender {
	return &extender{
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

// entryOf finds the entry of a list, such as "topics", that a flag changes, and the key below that entry.
// Names may contain dots, so the longest name wins, as it does for --set.
func entryOf[T any](flag, list string, index map[string]*T) (entry *T, key string) {
	path, found := strings.CutPrefix(PathOf(flag), list+".")
	for end := strings.LastIndexByte(path, '.'); found && end > 0; end = strings.LastIndexByte(path[:end], '.') {
		if entry := index[path[:end]]; entry != nil {
			return entry, path[end+1:]
		}
	}
	return nil, ""
}

// isForUnaffected reports whether a cure changes a producer or a topic that does not have the problem.
func (e *extender) isForUnaffected(cure result.Cure) bool {
	if topic, _ := entryOf(cure.Set[0], "topics", e.topics); topic != nil {
		return len(e.affected.Topics) > 0 && !slices.Contains(e.affected.Topics, topic.Name)
	}
	p, _ := entryOf(cure.Set[0], "producers", e.producers)
	return p != nil && len(e.affected.Producers) > 0 && !slices.Contains(e.affected.Producers, p.Name)
}

// extend adds a part for each peer to which the cure applies. The cure's first flag determines the origin.
func (e *extender) extend(cure result.Cure) Proposal {
	p := Proposal{cure: cure, Parts: []Part{{Set: cure.Set}}}
	var peers []string
	var rewrite func(peer string) []string
	if origin, _ := entryOf(cure.Set[0], "producers", e.producers); origin != nil {
		p.noun, p.Parts[0].Name, peers = producerNoun, origin.Name, e.affected.Producers
		p.hasSeveral = len(e.producers) > 1
		rewrite = func(peer string) []string { return e.forProducer(cure.Set, origin, e.producers[peer]) }
	} else if origin, _ := entryOf(cure.Set[0], "topics", e.topics); origin != nil {
		p.noun, p.Parts[0].Name, peers = topicNoun, origin.Name, e.affected.Topics
		p.hasSeveral, p.others = len(e.topics) > 1, e.topicsChangedBy(cure.Set[1:])
		rewrite = func(peer string) []string { return e.forTopic(cure.Set, e.topics[peer]) }
	} else if origin, _ := entryOf(cure.Set[0], "consumers", e.groups); origin != nil {
		p.noun, p.Parts[0].Name, peers = groupNoun, origin.Name, e.affected.Groups
		p.hasSeveral = len(e.groups) > 1
		rewrite = func(peer string) []string { return e.forGroup(cure.Set, origin, e.groups[peer]) }
	}
	for _, peer := range peers {
		if peer == p.Parts[0].Name {
			continue
		}
		set := rewrite(peer)
		if len(set) > 0 && !slices.ContainsFunc(cure.Set, func(flag string) bool { return PathOf(flag) == PathOf(set[0]) }) {
			p.Parts = append(p.Parts, Part{peer, set})
		}
	}
	return p
}

// topicsChangedBy returns the topic of each flag that changes one.
func (e *extender) topicsChangedBy(flags []string) []string {
	var names []string
	for _, flag := range flags {
		if topic, _ := entryOf(flag, "topics", e.topics); topic != nil {
			names = append(names, topic.Name)
		}
	}
	return names
}

// forProducer rewrites flags for another producer and its topics. It returns nil if the first flag does
// not apply to that producer.
func (e *extender) forProducer(flags []string, origin, peer *scenario.Producer) []string {
	var set []string
	isAcksAll := flags[0] == producerSetting(origin, "acks", "all").String()
	if isAcksAll { // the replicas that it needs depend on the peer's own topics
		t := teller{Story: &eventlog.Story{Spec: e.spec}}
		if set = asFlags(t.acksAll(peer)); len(set) == 0 {
			return nil
		}
		if peer.Config.Acks == scenario.AcksAll && len(set) == 1 {
			set = nil
		}
		flags = slices.DeleteFunc(slices.Clone(flags), func(flag string) bool { return slices.Contains(asFlags(t.acksAll(origin)), flag) })
	}
	for i, flag := range flags {
		if p, key := entryOf(flag, "producers", e.producers); p == origin {
			set = append(set, producerFlag(origin, peer, key, valueOf(flag))...)
		}
		for _, topic := range peer.Writes() {
			set = append(set, e.forTopic(flags[i:i+1], &e.spec.Topics[topic])...)
		}
		if len(set) == 0 && !isAcksAll {
			return nil
		}
	}
	return set
}

func asFlags(set []scenario.Override) []string {
	flags := make([]string, len(set))
	for i := range set {
		flags[i] = set[i].String()
	}
	return flags
}

// movesLike reports whether a new value changes the peer's setting in the same direction as the origin's.
func movesLike[N ~int | ~int64](origin, peer N, value float64) bool {
	return (float64(origin)-value)*(float64(peer)-value) > 0
}

// producerFlag returns the flag that gives a peer the origin's new value, or nil if the peer does not need it.
func producerFlag(origin, peer *scenario.Producer, key, value string) []string {
	o, p, number := &origin.Config, &peer.Config, numberIn(value)
	duration := time.Duration(number) * time.Millisecond
	applies := false
	switch key {
	case "config.request.timeout.ms", "client_options.produce_request_timeout":
		if movesLike(o.RequestTimeout, p.RequestTimeout, float64(duration)) {
			return []string{requestTimeout(peer, duration).String()}
		}
	case "config.delivery.timeout.ms", "client_options.record_delivery_timeout":
		if movesLike(o.DeliveryTimeout, p.DeliveryTimeout, float64(duration)) {
			return []string{deliveryTimeout(peer, duration).String()}
		}
	case "config.acks":
		applies = o.Acks == p.Acks
	case "config.enable.idempotence": // which needs acks=all; the cure sets that only if the origin lacks it
		applies = o.Idempotence == p.Idempotence && (p.Acks == scenario.AcksAll || o.Acks != scenario.AcksAll)
	case "keys":
		applies = peer.Keys.Count > 0
	case "partitioner":
		applies = peer.Keys.Count == 0 && peer.Partitioner == origin.Partitioner
	default:
		applies = producerNeeds(origin, peer, key, number)
	}
	if !applies {
		return nil
	}
	return []string{"producers." + peer.Name + "." + key + "=" + value}
}

// producerNeeds reports whether a peer needs the origin's new value of a numeric setting.
func producerNeeds(origin, peer *scenario.Producer, key string, number float64) bool {
	o, p, nanoseconds := &origin.Config, &peer.Config, number*float64(time.Millisecond)
	sameClient := origin.Client == peer.Client
	switch key {
	case "config.linger.ms":
		return movesLike(o.Linger, p.Linger, nanoseconds)
	case "config.batch.size":
		return movesLike(o.BatchSize, p.BatchSize, number)
	case "config.retries":
		return movesLike(o.Retries, p.Retries, number)
	case "config.max.request.size":
		return movesLike(o.MaxRequestSize, p.MaxRequestSize, number)
	case "config.max.in.flight.requests.per.connection":
		return movesLike(o.MaxInFlight, p.MaxInFlight, number)
	case "config.buffer.memory":
		return sameClient && movesLike(o.BufferMemory, p.BufferMemory, number)
	case "config.max.block.ms":
		return sameClient && movesLike(o.MaxBlock, p.MaxBlock, nanoseconds)
	case "client_options.max_buffered_records":
		return sameClient && movesLike(o.BufferRecords, p.BufferRecords, number)
	case "client_options.metadata_min_age":
		return sameClient && movesLike(o.MetadataMinAge, p.MetadataMinAge, nanoseconds)
	case "config.transaction.timeout.ms":
		return p.Transactional && movesLike(o.TransactionTimeout, p.TransactionTimeout, nanoseconds)
	case "transactions.every":
		return p.Transactional && movesLike(origin.CommitEvery, peer.CommitEvery, nanoseconds)
	}
	return false
}

// forTopic rewrites the flags that change a topic for another topic. It returns nil if the first of them
// does not apply to that topic.
func (e *extender) forTopic(flags []string, peer *scenario.Topic) []string {
	var set []string
	for _, flag := range flags {
		origin, key := entryOf(flag, "topics", e.topics)
		if origin != nil && topicNeeds(origin, peer, key, numberIn(valueOf(flag))) {
			set = append(set, "topics."+peer.Name+"."+key+"="+valueOf(flag))
		}
		if len(set) == 0 {
			return nil
		}
	}
	return set
}

// topicNeeds reports whether a peer needs the origin's new value of a setting. Retention is only ever
// raised: a topic that suffers from a full disk need not be the one that filled it.
func topicNeeds(origin, peer *scenario.Topic, key string, number float64) bool {
	o, p := &origin.Config, &peer.Config
	switch key {
	case "replication_factor":
		return peer.Assignment == nil && movesLike(origin.ReplicationFactor, peer.ReplicationFactor, number)
	case "config.min.insync.replicas":
		return movesLike(o.MinInsyncReplicas, p.MinInsyncReplicas, number)
	case "config.unclean.leader.election.enable":
		return o.UncleanElection == p.UncleanElection
	case "config.flush.messages":
		return movesLike(o.FlushMessages, p.FlushMessages, number)
	case "config.max.message.bytes":
		return float64(p.MaxMessageBytes) < number
	case "config.retention.ms":
		return float64(max(o.RetentionTime, p.RetentionTime).Milliseconds()) < number
	case "config.retention.bytes":
		return float64(max(o.RetentionBytes, p.RetentionBytes)) < number
	}
	return false
}

// forGroup rewrites flags for another group. A remedy whose values depend on the group, such as its number
// of members, is computed again for the peer. It returns nil if the first flag does not apply to that group.
func (e *extender) forGroup(flags []string, origin, peer *scenario.Group) []string {
	_, key := entryOf(flags[0], "consumers", e.groups)
	if rank := slices.IndexFunc(e.remediesOf(origin, key), func(set []string) bool { return slices.Equal(set, flags) }); rank >= 0 {
		if sets := e.remediesOf(peer, key); len(sets) > 0 {
			return sets[min(rank, len(sets)-1)]
		}
		return nil
	}
	var set []string
	for _, flag := range flags {
		if g, key := entryOf(flag, "consumers", e.groups); g == origin {
			if value, applies := e.groupValue(origin, peer, key, valueOf(flag)); applies {
				set = append(set, "consumers."+peer.Name+"."+key+"="+value)
			}
		}
		if len(set) == 0 {
			return nil
		}
	}
	return set
}

// remediesOf returns the flags of a group's usual remedies that start with a key.
func (e *extender) remediesOf(g *scenario.Group, key string) [][]string {
	var sets [][]string
	for _, cure := range Usual(e.spec, e.metric, g) {
		if len(cure.Set) > 0 && cure.Set[0].Path == "consumers."+g.Name+"."+key {
			sets = append(sets, asFlags(cure.Set))
		}
	}
	return sets
}

// groupValue returns a peer's value for a setting that the origin changes, and whether the peer needs it.
func (e *extender) groupValue(origin, peer *scenario.Group, key, value string) (string, bool) {
	o, p, number := &origin.Config, &peer.Config, numberIn(value)
	nanoseconds := number * float64(time.Millisecond)
	switch key {
	case "members":
		if sizes := demandOf(e.spec, peer).largerSizes(peer.Pods()); len(sizes) > 0 {
			return settingValue(peer.MembersValue(sizes[0])), peer.Autoscaler == nil
		}
	case "commit":
		return value, origin.Commit == peer.Commit
	case "protocol":
		return value, origin.Protocol == peer.Protocol
	case "config.auto.offset.reset":
		return value, o.ResetEarliest == p.ResetEarliest
	case "config.max.poll.records":
		return value, movesLike(o.MaxPollRecords, p.MaxPollRecords, number)
	case "config.max.poll.interval.ms":
		return value, origin.Client == peer.Client && movesLike(o.MaxPollInterval, p.MaxPollInterval, nanoseconds)
	case "config.auto.commit.interval.ms":
		return value, origin.Commit == peer.Commit && movesLike(o.AutoCommitInterval, p.AutoCommitInterval, nanoseconds)
	case "client_options.metadata_min_age":
		return value, origin.Client == peer.Client && movesLike(o.MetadataMinAge, p.MetadataMinAge, nanoseconds)
	}
	return "", false
}
