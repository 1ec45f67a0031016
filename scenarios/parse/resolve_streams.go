package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *resolver) resolveConsumerState(f *rawConsumerGroup) *scenario.GroupState {
	if !f.state.valid {
		return nil
	}
	if f.commit.isSet() {
		s.errorf(f.commit.node.pos, "commit does not go with state: such a group begins again at its last checkpoint; remove it, and set state.checkpoint")
	}
	return &scenario.GroupState{Size: f.state.val.size.val, Checkpoint: f.state.val.checkpointInterval.orDefault(time.Minute), Restore: f.state.val.restoreRate.orDefault(scenario.DefaultRestoreRate)}
}

// resolveStartupTime sets the startup time of a group's members, which either the group or its
// autoscaler may specify.
func (s *resolver) resolveStartupTime(g *scenario.Group, f *rawConsumerGroup) {
	g.Startup = f.startup.val
	autoscalerStartup := &f.autoscaler.val.startup
	switch {
	case g.Autoscaler == nil:
	case autoscalerStartup.isSet() && f.startup.isSet():
		s.errorf(f.startup.node.pos, "startup is also in the autoscaler; keep one, which counts for all members that start")
	case autoscalerStartup.valid:
		g.Startup = autoscalerStartup.val
	case f.startup.valid:
		g.Autoscaler.Startup = f.startup.val
	}
}
