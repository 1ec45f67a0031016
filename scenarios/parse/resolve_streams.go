package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *resolver) resolveConsumerState(g *scenario.Group, f *rawConsumerGroup) *scenario.GroupState {
	if !f.stateStore.valid {
		return nil
	}
	if f.commitMode.isSet() {
		s.errorf(
			f.commitMode.node.Position,
			"commit cannot be combined with state, because a stateful group resumes from its last checkpoint; "+
				"remove commit, and set state.checkpoint",
		)
	}
	state := &scenario.GroupState{
		Size:       f.stateStore.val.size.val,
		Checkpoint: f.stateStore.val.checkpointInterval.orDefault(time.Minute),
		Restore:    f.stateStore.val.restoreRate.orDefault(scenario.DefaultStateRestoreRate),
	}
	state.Changelog = s.resolveChangelog(g, &f.stateStore)
	return state
}

// resolveStartupTime sets the startup time of a group's members, which either the group or its
// autoscaler may specify.
func (s *resolver) resolveStartupTime(g *scenario.Group, f *rawConsumerGroup) {
	g.Startup = f.startupTime.val
	autoscalerStartup := &f.autoscaler.val.startupTime
	switch {
	case g.Autoscaler == nil:
	case autoscalerStartup.isSet() && f.startupTime.isSet():
		s.errorf(f.startupTime.node.Position,
			"startup is also set in the autoscaler; keep one, which then applies to every consumer that starts")
	case autoscalerStartup.valid:
		g.Startup = autoscalerStartup.val
	case f.startupTime.valid:
		g.Autoscaler.Startup = f.startupTime.val
	}
}
