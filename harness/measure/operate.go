package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Layout asks a broker each time, as serving does.
func (a *admin) Layout(ctx context.Context) (serving []int, partitions []fault.Partition, err error) {
	answer, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, a.client)
	if err != nil {
		return nil, nil, err
	}
	for _, b := range answer.Brokers {
		serving = append(serving, int(b.NodeID))
	}
	names := a.topicNames()
	for k, t := range answer.Topics {
		topic := slices.Index(names, *t.Topic)
		for _, p := range t.Partitions {
			one := fault.Partition{Name: *t.Topic, Topic: topic, Number: int(p.Partition), Leader: max(0, int(p.Leader)), Replicas: whole[int](p.Replicas), ISR: whole[int](p.ISR)}
			if topic < 0 {
				one.Topic, one.Copies = len(names)+k, len(one.Replicas)
			} else {
				one.Copies = a.spec.Topics[topic].ReplicationFactor
			}
			partitions = append(partitions, one)
		}
	}
	slices.SortFunc(partitions, func(x, y fault.Partition) int { return cmp.Or(x.Topic-y.Topic, x.Number-y.Number) })
	return serving, partitions, nil
}

// whole are the same numbers as another type.
func whole[To, From ~int | ~int32](ids []From) (others []To) {
	for _, id := range ids {
		others = append(others, To(id))
	}
	return others
}

// Reassign is kafka-reassign-partitions --execute.
func (a *admin) Reassign(ctx context.Context, to []fault.Partition) error {
	var request kadm.AlterPartitionAssignmentsReq
	for _, p := range to {
		request.Assign(p.Name, int32(p.Number), whole[int32](p.Replicas))
	}
	answers, err := a.kadm.AlterPartitionAssignments(ctx, request)
	if err = errors.Join(err, answers.Error()); err != nil {
		return fmt.Errorf("reassign partitions: %w", err)
	}
	return nil
}

// Throttle sets what --throttle does: a rate on each broker that takes part, and the replicas of each topic that it holds for.
// The rates stay when the lists are gone, and hold for nothing then.
func (a *admin) Throttle(ctx context.Context, rate unit.ByteRate, leaders, followers []fault.Partition) (func(context.Context) error, error) {
	list := func(ctx context.Context, op kadm.IncrementalOp) error {
		return errors.Join(a.listThrottled(ctx, op, "leader", leaders), a.listThrottled(ctx, op, "follower", followers))
	}
	var brokers []int32
	for _, p := range slices.Concat(leaders, followers) {
		brokers = append(brokers, whole[int32](p.Replicas)...)
	}
	slices.Sort(brokers)
	bytes := new(strconv.FormatInt(int64(rate), 10))
	rates := []kadm.AlterConfig{{Name: "leader.replication.throttled.rate", Value: bytes}, {Name: "follower.replication.throttled.rate", Value: bytes}}
	serving, _, err := a.Layout(ctx)
	gone := func(b int32) bool { return !slices.Contains(serving, int(b)) } // only a broker itself takes its settings
	if brokers = slices.DeleteFunc(slices.Compact(brokers), gone); len(brokers) > 0 {
		err = errors.Join(err, failureOf(a.kadm.AlterBrokerConfigs(ctx, rates, brokers...)))
	}
	if err = errors.Join(err, list(ctx, kadm.AppendConfig)); err != nil {
		return nil, fmt.Errorf("throttle replicas: %w", err)
	}
	return func(ctx context.Context) error { return list(ctx, kadm.SubtractConfig) }, nil
}

// listThrottled puts replicas on the lists of their topics, or takes them off.
func (a *admin) listThrottled(ctx context.Context, op kadm.IncrementalOp, side string, partitions []fault.Partition) (err error) {
	var replicas []string
	for i, p := range partitions {
		for _, b := range p.Replicas {
			replicas = append(replicas, fmt.Sprintf("%d:%d", p.Number, b))
		}
		if len(replicas) > 0 && (i+1 == len(partitions) || partitions[i+1].Name != p.Name) {
			change := kadm.AlterConfig{Op: op, Name: side + ".replication.throttled.replicas", Value: new(strings.Join(replicas, ","))}
			err, replicas = errors.Join(err, failureOf(a.kadm.AlterTopicConfigs(ctx, []kadm.AlterConfig{change}, p.Name))), nil
		}
	}
	return err
}

func failureOf(answers kadm.AlterConfigsResponses, err error) error {
	for _, one := range answers {
		err = errors.Join(err, one.Err)
	}
	return err
}

// Elect asks for the preferred leaders of all partitions.
func (a *admin) Elect(ctx context.Context) error {
	request := kmsg.NewPtrElectLeadersRequest()
	request.ElectionType = 0 // preferred
	request.TimeoutMillis = int32(adminTimeout.Milliseconds())
	if _, err := request.RequestWith(ctx, a.client); err != nil {
		return fmt.Errorf("elect preferred leaders: %w", err)
	}
	return nil
}

// founded is a topic that keeps off the brokers which a fault adds: they run from the start, so that Kafka would use them.
func founded(c *scenario.Cluster, t scenario.Topic) *scenario.Topic {
	if c.Added == 0 || t.Assignment != nil {
		return &t
	}
	var racks []string
	for _, b := range c.Founders() {
		racks = append(racks, b.Rack)
	}
	for _, replicas := range controller.PlaceReplicas(racks, t.Partitions, t.ReplicationFactor, rand.IntN) { //nolint:forbidigo // Kafka, whose place this takes, draws anew each time too
		t.Assignment = append(t.Assignment, whole[int](replicas))
	}
	return &t
}

// operations are the tasks of a repetition, in its own time.
func (r *repetition) operations(tasks []fault.Task) (o tally.Operations) {
	since := func(at time.Time) time.Duration { return at.Sub(r.seen.Zero) }
	for _, t := range tasks {
		task, list := tally.Replacement(since(t.From)), &o.Moves
		if t.Fault >= 0 {
			if task = tally.TaskOf(&r.spec.Faults[t.Fault]); r.spec.Faults[t.Fault].Move == nil {
				list = &o.Restarts
			}
		}
		if task.From = since(t.From); !t.To.IsZero() {
			task.To = since(t.To)
		}
		*list = append(*list, task)
	}
	return o
}
