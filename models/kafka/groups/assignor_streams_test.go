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
				s := StreamsGroup{Config: scenario.StreamsConfig{MaxWarmups: warmups, Standbys: standbys}, EmptyLag: 100, Replicas: make([][]TaskReplica, tasks)}
				s.Instances = slices.Repeat([][]Owner{{0}}, before)
				placed, probe := s.PlaceTasks()
				s.Instances = slices.Repeat([][]Owner{{0}}, after)
				for round := 0; round == 0 || probe; round++ {
					if round > tasks*(1+standbys) {
						t.Fatalf("%d to %d instances with %d standbys: no stable placement", before, after, standbys)
					}
					catchUp(&s, placed)
					placed, probe = s.PlaceTasks()
					checkPlacement(t, &s, placed)
				}
				active := make([]int, after)
				for _, p := range placed {
					active[p.Active]++
				}
				if slices.Max(active)-slices.Min(active) > 1 {
					t.Errorf("%d to %d instances with %d standbys: active tasks %v", before, after, standbys, active)
				}
			}
		}
	}
}

// catchUp makes the remaining instances fully restore all tasks placed on them.
func catchUp(s *StreamsGroup, placed []Placement) {
	for task := range placed {
		s.Replicas[task] = nil
		for i := range s.Instances {
			if placed[task].hasInstance(i) {
				s.Replicas[task] = append(s.Replicas[task], TaskReplica{Instance: i})
			}
		}
	}
}

func checkPlacement(t *testing.T, s *StreamsGroup, placed []Placement) {
	t.Helper()
	extra := 0
	for task, p := range placed {
		if len(s.Replicas[task]) > 0 && !slices.Contains(s.Replicas[task], TaskReplica{Instance: p.Active}) {
			t.Errorf("task %d is active on instance %d, but only %v have caught up", task, p.Active, s.Replicas[task])
		}
		if slices.Contains(p.Standbys, p.Active) {
			t.Errorf("task %d has a standby on its active instance", task)
		}
		extra += len(p.Standbys) - min(s.Config.Standbys, len(s.Instances)-1)
	}
	if extra < 0 || extra > s.Config.MaxWarmups {
		t.Errorf("%d warm-up replicas, want 0 to %d", extra, s.Config.MaxWarmups)
	}
}
