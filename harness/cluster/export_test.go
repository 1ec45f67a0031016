package cluster

import (
	"context"
	"time"
)

// IsRunning reports whether the Kafka process exists. A paused process counts as running.
func (n *Node) IsRunning() bool {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	state, err := n.containerState(ctx)
	return err == nil && state.Running
}
