package parse

import (
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func (s *resolver) state(f *fileConsumer) *scenario.State {
	if !f.state.known {
		return nil
	}
	if f.commit.given() {
		s.problem(f.commit.node.at, "commit does not go with state: such a group begins again at its last checkpoint; remove it, and set state.checkpoint")
	}
	return &scenario.State{Size: f.state.is.size.is, Checkpoint: f.state.is.checkpoint.or(time.Minute), Restore: f.state.is.restore.or(scenario.DefaultRestoreRate)}
}

// startup is how long a member takes to start, which an autoscaler may say too.
func (s *resolver) startup(g *scenario.Group, f *fileConsumer) {
	g.Startup = f.startup.is
	own := &f.autoscaler.is.startup
	switch {
	case g.Autoscaler == nil:
	case own.given() && f.startup.given():
		s.problem(f.startup.node.at, "startup is also in the autoscaler; keep one, which counts for all members that start")
	case own.known:
		g.Startup = own.is
	case f.startup.known:
		g.Autoscaler.Startup = f.startup.is
	}
}
