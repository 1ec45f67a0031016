package cluster

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/kafkasim/kafkasim/harness/engine"
)

const (
	// idleBrokerCores is added to a quota, because the models do not slow down a broker's background work. It is
	// cpu_idle of the hardware profile "container".
	idleBrokerCores = 0.05
	// cpuQuotaPeriod is short, because a process that has used its quota stops for the rest of the period. With
	// idleBrokerCores, it gives the smallest quota that Linux accepts, 1 ms.
	cpuQuotaPeriod = 20 * time.Millisecond
	noCPUQuota     = -1
)

// SetCPUSlowdown leaves the Kafka process 1/factor of the engine's cores for its requests, and returns the time of
// the engine's confirmation. A factor of 1 removes the limit. The limit persists across restarts.
func (n *Node) SetCPUSlowdown(ctx context.Context, factor float64) (time.Time, error) {
	limit := &container.Resources{CPUPeriod: cpuQuotaPeriod.Microseconds(), CPUQuota: noCPUQuota}
	if factor > 1 {
		cores := idleBrokerCores + float64(n.cluster.engine.CPUCount)/factor
		limit.CPUQuota = int64(cores * float64(limit.CPUPeriod))
	}
	engineCtx, cancel := detachedContext(ctx)
	defer cancel()
	updated, err := n.dockerClient().ContainerUpdate(engineCtx, n.kafkaContainer.GetContainerID(),
		client.ContainerUpdateOptions{Resources: limit})
	if err != nil {
		return time.Time{}, fmt.Errorf("cannot set the CPU quota of %s: %w", n, engine.ExplainError(err))
	}
	if len(updated.Warnings) > 0 { // An engine without CPU quotas may discard the limit with only a warning.
		return time.Time{}, fmt.Errorf("cannot set the CPU quota of %s: %s", n, strings.Join(updated.Warnings, "; "))
	}
	return time.Now(), nil
}
