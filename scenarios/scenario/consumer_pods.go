package scenario

import (
	"fmt"
	"iter"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// A pod is one process of a consumer group. It runs Group.Concurrency consumers, which have consecutive
// numbers. Autoscalers, nodes and rolling restarts count pods; everything else counts consumers.

// PerPod is the number of consumers in each pod, at least 1.
func (g *Group) PerPod() int { return max(1, g.Concurrency) }

// PodsFor is the number of pods that it takes to run the given number of consumers.
func (g *Group) PodsFor(consumers int) int { return (consumers + g.PerPod() - 1) / g.PerPod() }

// Pods is the number of pods at the start of a run.
func (g *Group) Pods() int { return g.PodsFor(g.Members) }

// MostPods is the largest number of pods that the group can have.
func (g *Group) MostPods() int { return g.PodsFor(g.MostMembers()) }

// PodOf is the pod that runs a consumer. Both are numbered from 0.
func (g *Group) PodOf(consumer int) int { return consumer / g.PerPod() }

// ConsumersOf yields the numbers of a pod's consumers.
func (g *Group) ConsumersOf(pod int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := range g.PerPod() {
			if !yield(pod*g.PerPod() + i) {
				return
			}
		}
	}
}

// MembersValue is the value of the scenario's members key that starts the group with this many pods.
func (g *Group) MembersValue(pods int) int {
	if g.MembersAreConsumers {
		return pods * g.PerPod()
	}
	return pods
}

// Size describes a number of the group's pods, as GroupSize does.
func (g *Group) Size(pods int) string { return GroupSize(pods, pods, g.Concurrency) }

// GroupSize describes a range of group sizes: "1 to 8 members", or "8 pods (24 consumers)" if each pod
// runs several consumers.
func GroupSize(least, most, concurrency int) string {
	switch {
	case least != most && concurrency > 1:
		return GroupSize(least, least, concurrency) + " to " + GroupSize(most, most, concurrency)
	case least != most:
		return quantity.FormatInt(int64(least)) + " to " + quantity.FormatCount(most, "member")
	case concurrency > 1:
		return fmt.Sprintf("%s (%s)", quantity.FormatCount(most, "pod"), quantity.FormatCount(most*concurrency, "consumer"))
	}
	return quantity.FormatCount(most, "member")
}

// Nodes are the machines that the members of a group run on, as those of a node pool in Kubernetes.
type Nodes struct {
	Pool       int           // groups with the same number share their nodes; from 0, without gaps
	Members    int           // pods that a node has room for
	Start      time.Duration // from the order for a node until members can start on it
	Idle       time.Duration // after which an empty node that nobody needs is removed
	EvictAfter time.Duration // from the loss of a node until its members look for another one
	Spare      int           // nodes whose room is kept free
	Reserved   bool          // that room is this group's alone
}

// SharesNodes reports whether another group runs on the nodes of this one.
func (s *Spec) SharesNodes(group int) bool {
	own := s.Groups[group].Nodes
	for i := range s.Groups {
		if n := s.Groups[i].Nodes; own != nil && n != nil && i != group && n.Pool == own.Pool {
			return true
		}
	}
	return false
}
