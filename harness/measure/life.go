package measure

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// renewPatience is how long a cluster may take to become as good as new.
const renewPatience = 30 * time.Second

// A life is one cluster from its start to its end. Repetitions of a scenario
// follow each other in it: what Kafka remembers from one to the next is taken away
// between them (renew), and their faults meet heartbeats and checks at phases of
// their own.
type life struct {
	*admin
	cluster  *cluster.Cluster
	stays    bool     // it ran before, and runs on
	readings Readings // of its repetitions
}

// begin starts a cluster, or takes the one that is given.
func begin(ctx context.Context, spec *scenario.Spec, o *Options) (*life, error) {
	sweepFolders(o.Log)
	l := &life{cluster: o.Cluster, stays: o.Cluster != nil}
	var err error
	if !l.stays {
		if l.cluster, err = cluster.Start(ctx, spec, 0, cluster.Options{Engine: o.Engine, Image: o.Image, Log: o.Log}); err != nil {
			return nil, err
		}
	}
	if err = checkTools(spec, l.cluster); err == nil {
		l.admin, err = newAdmin(spec, l.cluster.Bootstrap())
	}
	if err == nil && l.stays {
		err = l.renew(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, l.end())
	}
	return l, nil
}

// checkTools refuses what cannot be done here, to a network say: better now than in the middle
// of a repetition.
func checkTools(spec *scenario.Spec, c *cluster.Cluster) error {
	if spec.Uses(scenario.Java) {
		if err := c.CheckJava(); err != nil {
			return err
		}
	}
	for i := range spec.Faults {
		var err error
		switch spec.Faults[i].Kind { //nolint:exhaustive // the others leave the network alone
		case scenario.NetworkPartition, scenario.NetworkLoss:
			err = c.CheckTools()
		case scenario.NetworkDelay:
			err = c.CheckDelay()
		default:
		}
		if err != nil {
			return fmt.Errorf("fault %d (line %d): %w", i+1, spec.Faults[i].Line, err)
		}
	}
	return nil
}

// end takes the cluster away, unless it was given.
func (l *life) end() error {
	if l.admin != nil {
		l.close()
	}
	if l.stays {
		return nil
	}
	return l.cluster.Close()
}

// renew makes the cluster as good as new for another repetition: every process
// runs, the scenario's topics and groups are gone, and the offsets topic is led
// where it was at first.
func (l *life) renew(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, renewPatience)
	defer cancel()
	if err := l.cluster.AwaitReady(ctx, renewPatience); err != nil {
		return err
	}
	for g := range l.spec.Groups {
		if err := l.removeGroup(ctx, l.groupID(g)); err != nil {
			return err
		}
	}
	gone, err := l.kadm.DeleteTopics(ctx, l.topicNames()...)
	for _, one := range gone {
		err = errors.Join(err, one.Err)
	}
	if err != nil {
		return fmt.Errorf("delete the topics of the repetition before: %w", err)
	}
	return l.electPreferred(ctx)
}

// removeGroup deletes a group once its members' sessions are over.
func (a *admin) removeGroup(ctx context.Context, name string) error {
	for a.groupsStart() {
		answer, err := a.kadm.DeleteGroup(ctx, name)
		if err = errors.Join(err, answer.Err); err == nil || errors.Is(err, kerr.GroupIDNotFound) {
			return nil
		}
		if !fault.SleepUntil(ctx, time.Now().Add(settleInterval)) {
			return fmt.Errorf("delete group %s: %w", name, err)
		}
	}
	return nil
}

// electPreferred gives every partition its preferred leader back, and waits until
// each has it.
func (a *admin) electPreferred(ctx context.Context) error {
	for {
		if err := a.Elect(ctx); err != nil {
			return err
		}
		details, err := a.kadm.ListTopicsWithInternal(ctx)
		if err == nil && preferred(details) {
			return nil
		}
		if !fault.SleepUntil(ctx, time.Now().Add(settleInterval)) {
			return errors.New("some partitions did not get their preferred leaders back")
		}
	}
}

// preferred reports whether every partition is led by its first replica and in
// sync.
func preferred(details kadm.TopicDetails) bool {
	for _, t := range details.Sorted() {
		for _, p := range t.Partitions.Sorted() {
			if len(p.Replicas) == 0 || p.Leader != p.Replicas[0] || len(p.ISR) < len(p.Replicas) {
				return false
			}
		}
	}
	return true
}
