package groups

import (
	"slices"
	"testing"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// When instances are added or removed, each probing rebalance stays within the limits of KIP-441, and
// the placement becomes balanced.
func TestStreamsPlacementConverges(t *testing.T) {
	t.Parallel()
	const tasks, warmups = 13, 2
	for standbys := range 3 {
		for before := 1; before <= 5; before++ {
			for after := 1; after <= 6; after++ {
				s := StreamsGroup{
					Config:               scenario.StreamsConfig{MaxWarmups: warmups, Standbys: standbys},
					LagWithoutLocalState: 100,
					ReplicasByTask:       make([][]TaskReplica, tasks),
				}
				s.ThreadsByInstance = slices.Repeat([][]OwnerIndex{{0}}, before)
				placed, probe := s.PlaceTasks()
				s.ThreadsByInstance = slices.Repeat([][]OwnerIndex{{0}}, after)
				for round := 0; round == 0 || probe; round++ {
					if round > tasks*(1+standbys) {
						t.Fatalf("%d to %d instances with %d standbys: no stable placement", before, after, standbys)
					}
					restoreAllTaskState(&s, placed)
					placed, probe = s.PlaceTasks()
					checkPlacement(t, &s, placed)
				}
				active := make([]int, after)
				for _, p := range placed {
					active[p.ActiveInstance]++
				}
				if slices.Max(active)-slices.Min(active) > 1 {
					t.Errorf("%d to %d instances with %d standbys: active tasks %v", before, after, standbys, active)
				}
			}
		}
	}
}

// restoreAllTaskState gives every current instance fully restored state for the tasks placed on it.
func restoreAllTaskState(s *StreamsGroup, placed []TaskPlacement) {
	for task := range placed {
		s.ReplicasByTask[task] = nil
		for i := range s.ThreadsByInstance {
			if placed[task].isHostedOnInstance(i) {
				s.ReplicasByTask[task] = append(s.ReplicasByTask[task], TaskReplica{InstanceIndex: i})
			}
		}
	}
}

func checkPlacement(t *testing.T, s *StreamsGroup, placed []TaskPlacement) {
	t.Helper()
	extra := 0
	for task, p := range placed {
		if len(s.ReplicasByTask[task]) > 0 &&
			!slices.Contains(s.ReplicasByTask[task], TaskReplica{InstanceIndex: p.ActiveInstance}) {
			t.Errorf("task %d is active on instance %d, but only %v have caught up",
				task, p.ActiveInstance, s.ReplicasByTask[task])
		}
		if slices.Contains(p.StandbyInstances, p.ActiveInstance) {
			t.Errorf("task %d has a standby on its active instance", task)
		}
		extra += len(p.StandbyInstances) - min(s.Config.Standbys, len(s.ThreadsByInstance)-1)
	}
	if extra < 0 || extra > s.Config.MaxWarmups {
		t.Errorf("%d warm-up replicas, want 0 to %d", extra, s.Config.MaxWarmups)
	}
}
