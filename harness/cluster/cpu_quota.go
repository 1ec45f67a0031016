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
	// cpuQuotaPeriod is a tenth of the engine's default, because a process that has used its quota stops for the rest
	// of the period.
	cpuQuotaPeriod = 10 * time.Millisecond
	// Linux rejects a smaller quota and a longer period.
	minCPUQuota       = time.Millisecond
	maxCPUQuotaPeriod = time.Second
	noCPUQuota        = -1
)

// SetCPUSlowdown limits the Kafka process to 1/factor of the engine's cores, and returns the time of the engine's
// confirmation. A factor of 1 removes the limit. The limit persists across restarts.
func (n *Node) SetCPUSlowdown(ctx context.Context, factor float64) (time.Time, error) {
	limit := &container.Resources{CPUQuota: noCPUQuota}
	if factor > 1 {
		limit = cpuLimit(float64(n.cluster.engine.CPUCount) / factor)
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

// cpuLimit returns the quota and period for a number of cores, which is raised to at least 0.001.
func cpuLimit(cores float64) *container.Resources {
	quota := max(minCPUQuota, time.Duration(cores*float64(cpuQuotaPeriod)))
	period := time.Duration(min(float64(maxCPUQuotaPeriod), float64(quota)/cores))
	return &container.Resources{CPUQuota: quota.Microseconds(), CPUPeriod: period.Microseconds()}
}
