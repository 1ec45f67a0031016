package describe

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// fetchQuorumVoters reads the node IDs of the KRaft quorum's voters.
func (f *clusterFetcher) fetchQuorumVoters(ctx context.Context) error {
	req := kmsg.NewPtrDescribeQuorumRequest()
	topic := kmsg.NewDescribeQuorumRequestTopic()
	topic.Topic = "__cluster_metadata"
	topic.Partitions = append(topic.Partitions, kmsg.NewDescribeQuorumRequestTopicPartition())
	req.Topics = append(req.Topics, topic)
	resp, err := req.RequestWith(ctx, f.client)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err != nil {
		return f.handleRequestError(ctx, "the controllers", err)
	}
	voters := []int32{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return f.handleRequestError(ctx, "the controllers", err)
			}
			for _, v := range p.CurrentVoters {
				voters = append(voters, v.ReplicaID)
			}
		}
	}
	if len(voters) == 0 {
		return f.handleRequestError(ctx, "the controllers", errors.New("the quorum has no voters"))
	}
	slices.Sort(voters)
	f.cluster.QuorumVoterIDs = voters
	return nil
}

// fetchBrokerConfigs reads the non-default settings of each broker.
func (f *clusterFetcher) fetchBrokerConfigs(ctx context.Context) error {
	var ids []int32
	for i := range f.cluster.Brokers {
		ids = append(ids, f.cluster.Brokers[i].ID)
	}
	// Continue after an error, because the response may still hold the configs of some brokers.
	resp, firstErr := f.admin.DescribeBrokerConfigs(ctx, ids...)
	if ctx.Err() != nil {
		return timeoutOrCancelError(ctx, f.cluster.BootstrapAddress)
	}
	var unanswered []int32
	for i := range f.cluster.Brokers {
		b := &f.cluster.Brokers[i]
		r, err := resp.On(strconv.Itoa(int(b.ID)), nil)
		if err = cmp.Or(err, r.Err); err != nil {
			b.SettingsUnknown = true
			unanswered = append(unanswered, b.ID)
			firstErr = cmp.Or(firstErr, err)
			continue
		}
		b.Settings = filterByConfigSource(r.Configs, kmsg.ConfigSourceDynamicBrokerConfig,
			kmsg.ConfigSourceDynamicDefaultBrokerConfig, kmsg.ConfigSourceStaticBrokerConfig)
	}
	if len(unanswered) > 0 {
		f.recordUnavailableSettings("the settings of brokers "+formatIDs(unanswered), firstErr)
	}
	return nil
}

// fetchTopicConfigs reads the topic-level overrides of each user topic.
func (f *clusterFetcher) fetchTopicConfigs(ctx context.Context) error {
	names := f.cluster.userTopicNames()
	if len(names) == 0 {
		return nil
	}
	resp, err := f.admin.DescribeTopicConfigs(ctx, names...)
	if err != nil {
		if ctx.Err() != nil {
			return timeoutOrCancelError(ctx, f.cluster.BootstrapAddress)
		}
		f.recordUnavailableSettings("the topics' settings", err)
		return nil
	}
	for i := range f.cluster.Topics {
		t := &f.cluster.Topics[i]
		r, err := resp.On(t.Name, nil)
		if err != nil {
			continue // Skip a topic that is missing from the response: it is internal or has been deleted.
		}
		if r.Err != nil {
			f.recordUnavailableSettings("the settings of topic "+t.Name, r.Err)
			continue
		}
		t.Settings = filterByConfigSource(r.Configs, kmsg.ConfigSourceDynamicTopicConfig)
	}
	return nil
}

// filterByConfigSource returns the configs whose Kafka config source, such as a static broker
// config or a dynamic topic config, is in sources.
func filterByConfigSource(all []kadm.Config, sources ...kmsg.ConfigSource) (settings []Setting) {
	for _, c := range all {
		if slices.Contains(sources, c.Source) {
			settings = append(settings, Setting{
				Name: c.Key, Value: c.MaybeValue(), Sensitive: c.Sensitive || c.Value == nil,
			})
		}
	}
	return settings
}

// fetchLogOffsets reads the log start and end offsets of every partition of the user topics.
func (f *clusterFetcher) fetchLogOffsets(ctx context.Context) error {
	names := f.cluster.userTopicNames()
	if len(names) == 0 {
		return nil
	}
	starts, err := f.admin.ListStartOffsets(ctx, names...)
	if err != nil {
		return f.handleRequestError(ctx, "the log start offsets", err)
	}
	f.endOffsetsFirstReadAt = time.Now()
	ends, err := f.admin.ListEndOffsets(ctx, names...)
	if err != nil {
		return f.handleRequestError(ctx, "the log end offsets", err)
	}
	for i := range f.cluster.Topics {
		t := &f.cluster.Topics[i]
		for p := range t.Partitions {
			t.Partitions[p].StartOffset = listedOffset(starts, t.Name, p)
			t.Partitions[p].EndOffset = listedOffset(ends, t.Name, p)
		}
	}
	return nil
}

// listedOffset returns a partition's offset from a ListOffsets response, or Unknown if the response
// has none.
func listedOffset(resp kadm.ListedOffsets, topic string, partition int) int64 {
	if o, found := resp.Lookup(topic, int32(partition)); found && o.Err == nil && o.Offset >= 0 {
		return o.Offset
	}
	return Unknown
}

// fetchLogSizes reads the size of each partition's log, using the largest replica as an estimate of
// the leader's size. A DescribeLogDirs response lists every log on a broker, so it also reveals the
// topics that ACLs hide from this user. Those topics are reported as unavailable.
func (f *clusterFetcher) fetchLogSizes(ctx context.Context) error {
	resp, err := f.admin.DescribeAllLogDirs(ctx, nil)
	if err != nil {
		return f.handleRequestError(ctx, "the log sizes", err)
	}
	var hidden []string
	resp.Each(func(d kadm.DescribedLogDir) {
		for topic := range d.Topics {
			if !slices.ContainsFunc(f.cluster.Topics, func(t Topic) bool { return t.Name == topic }) &&
				!strings.HasPrefix(topic, "__") {
				hidden = append(hidden, topic)
			}
		}
	})
	slices.Sort(hidden)
	if len(hidden) > 0 {
		f.recordUnavailable("the topics "+strings.Join(slices.Compact(hidden), ", "), kerr.TopicAuthorizationFailed)
	}
	for i := range f.cluster.Topics {
		t := &f.cluster.Topics[i]
		for _, dirs := range resp { // Visit the brokers in any order, because only the largest replica size is kept.
			for p := range t.Partitions {
				if d, found := dirs.LookupPartition(t.Name, int32(p)); found {
					t.Partitions[p].SizeBytes = max(t.Partitions[p].SizeBytes, d.Size)
				}
			}
		}
	}
	return nil
}

// fetchClassicGroups lists all groups and describes the consumer groups that use the classic
// protocol.
func (f *clusterFetcher) fetchClassicGroups(ctx context.Context) error {
	listed, err := f.admin.ListGroups(ctx)
	if err != nil {
		return f.handleRequestError(ctx, "the consumer groups", err)
	}
	var names []string
	for _, g := range listed.Sorted() {
		if g.ProtocolType == "consumer" || g.ProtocolType == "" {
			f.cluster.Groups = append(f.cluster.Groups, Group{Name: g.Group, State: g.State})
			names = append(names, g.Group)
		} else {
			f.cluster.OtherGroups = append(f.cluster.OtherGroups, OtherGroup{
				Name: g.Group, ProtocolType: g.ProtocolType,
			})
		}
	}
	if len(names) == 0 {
		return nil
	}
	resp, err := f.admin.DescribeGroups(ctx, names...)
	if err != nil {
		return f.handleRequestError(ctx, "the members of the consumer groups", err)
	}
	for i := range f.cluster.Groups {
		g := &f.cluster.Groups[i]
		d, found := resp[g.Name]
		if !found || d.Err != nil {
			continue // Skip the group for now. It may use KIP-848, so fetchConsumerProtocolGroups tries it again.
		}
		g.State = d.State
		g.Assignor = d.Protocol
		for _, m := range d.Members {
			g.Members = append(g.Members, Member{ClientID: m.ClientID, IsStatic: m.InstanceID != nil})
		}
		one := kadm.DescribedGroups{g.Name: d}
		g.Topics = append(append([]string{}, one.JoinTopics()...), one.AssignedPartitions().Topics()...)
	}
	return nil
}

// fetchConsumerProtocolGroups describes the groups that use the consumer protocol (KIP-848). The
// classic DescribeGroups request reports such groups as dead or unknown.
func (f *clusterFetcher) fetchConsumerProtocolGroups(ctx context.Context) error {
	for i := range f.cluster.Groups {
		g := &f.cluster.Groups[i]
		if len(g.Members) > 0 || g.State == "Empty" {
			continue
		}
		resp, err := f.admin.DescribeConsumerGroups(ctx, g.Name)
		if err != nil {
			if ctx.Err() != nil {
				return timeoutOrCancelError(ctx, f.cluster.BootstrapAddress)
			}
			continue // Skip the group, because the brokers may not support the KIP-848 describe request.
		}
		d, found := resp[g.Name]
		if !found || d.Err != nil {
			continue
		}
		g.UsesConsumerProtocol = true
		g.State = d.State
		g.Assignor = d.AssignorName
		for _, m := range d.Members {
			g.Members = append(g.Members, Member{ClientID: m.ClientID, IsStatic: m.InstanceID != nil})
			g.Topics = append(g.Topics, m.SubscribedTopics...)
			g.Topics = append(g.Topics, m.Assignment.Topics()...)
		}
	}
	return nil
}

// fetchGroupLag reads each group's committed offsets and computes its lag per partition.
func (f *clusterFetcher) fetchGroupLag(ctx context.Context) error {
	var names []string
	for i := range f.cluster.Groups {
		names = append(names, f.cluster.Groups[i].Name)
	}
	all := f.admin.FetchManyOffsets(ctx, names...)
	for i := range f.cluster.Groups {
		g := &f.cluster.Groups[i]
		commits := all[g.Name]
		if commits.Err != nil {
			if err := f.handleRequestError(ctx, "the committed offsets of group "+g.Name+" has committed",
				commits.Err); err != nil {
				return err
			}
			continue
		}
		for _, o := range commits.Fetched.Sorted() {
			end := f.logEndOffset(o.Topic, o.Partition)
			if o.Err != nil || o.At < 0 || end < 0 {
				continue
			}
			g.Topics = append(g.Topics, o.Topic)
			g.PartitionLags = append(g.PartitionLags, PartitionLag{
				Topic: o.Topic, Partition: o.Partition, LagRecords: max(0, end-o.At),
			})
		}
		slices.Sort(g.Topics)
		g.Topics = slices.Compact(g.Topics)
	}
	return nil
}

// logEndOffset returns the log end offset that fetchLogOffsets read for a partition, or Unknown.
func (f *clusterFetcher) logEndOffset(topic string, partition int32) int64 {
	for i := range f.cluster.Topics {
		if t := &f.cluster.Topics[i]; t.Name == topic && int(partition) < len(t.Partitions) {
			return t.Partitions[partition].EndOffset
		}
	}
	return Unknown
}
