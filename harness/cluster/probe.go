package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/testcontainers/testcontainers-go/wait"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// Limitations describes what the current user cannot do with a container engine. A field is nil if
// the feature works, and otherwise gives the reason.
type Limitations struct {
	PacketFilter    error // partitions and packet loss
	PacketQueue     error // delays, and the loss of single segments
	TrafficCounters error // Options.CountCrossZone
	CPUQuota        error // slowing a broker down
	SharedFiles     error // the plans and journals of clients in containers
	SharedClock     error // comparing times in containers with times in this process
}

// Probe tries each feature in the sidecar of one node, without starting Kafka. sharedDir must be an
// empty directory beside those that clients will use.
func Probe(ctx context.Context, spec *scenario.Spec, o Options, sharedDir string) (found Limitations, err error) {
	c, err := newCluster(spec, 0, o)
	if err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	if err := c.createNetworks(ctx); err != nil {
		return found, err
	}
	n := &Node{cluster: c, config: &c.layout.nodes[0]}
	c.nodes = []*Node{n}
	if err := n.startSidecar(ctx); err != nil {
		return found, err
	}
	found.PacketFilter = n.tryIptablesRule(ctx, iptablesFilterTable, "-m statistic --mode random --probability 0.5")
	found.TrafficCounters = n.tryIptablesRule(ctx, iptablesCounterTable, "-m mark --mark 0")
	found.PacketQueue = c.checkDelaySupported()
	if found.PacketQueue == nil {
		found.PacketQueue = n.tryIptablesRule(ctx, iptablesDelayTable, "-j NFQUEUE --queue-bypass")
	}
	if !c.engine.HasCPUQuota {
		found.CPUQuota = errors.New("the container engine cannot limit CPU time; enable its cgroup controller for CPUs")
	}
	found.SharedFiles = c.checkSharedDir(ctx, sharedDir)
	if o.Image.HasNetworkTools { // The date command of other images may not print nanoseconds.
		found.SharedClock = n.checkClock(ctx)
	}
	return found, ctx.Err()
}

func (n *Node) tryIptablesRule(ctx context.Context, table, rule string) error {
	if !n.cluster.options.Image.HasNetworkTools {
		return fmt.Errorf("the image %s has no iptables", n.cluster.options.Image.SidecarImage)
	}
	_, err := n.updateIptables(ctx, table, []string{"OUTPUT " + rule}, "-A")
	return err
}

// checkSharedDir returns an error unless this process sees a file that a client's container writes to dir.
func (c *Cluster) checkSharedDir(ctx context.Context, dir string) error {
	ctx, cancel := detachedContext(ctx)
	defer cancel()
	file := filepath.Join(dir, "probe")
	request := c.clientRequest(c.options.Image.SidecarImage, []string{"touch", file}, file)
	request.WaitingFor = wait.ForExit()
	writer, err := c.engine.RunContainer(ctx, request)
	if err != nil {
		return err
	}
	_, err = os.Stat(file)
	return errors.Join(err, writer.Terminate(ctx))
}

// checkClock returns an error if the time in a container is outside the period in which it was read.
// It detects only offsets that exceed the time to start a process, about a tenth of a second.
func (n *Node) checkClock(ctx context.Context) error {
	before := time.Now()
	out, err := n.execInSidecar(ctx, "sh", "-c", printTime)
	if err != nil {
		return err
	}
	at, err := parsePrintedTime(string(out))
	if err != nil {
		return err
	}
	if offset := max(before.Sub(at), time.Until(at)); offset > 0 {
		return fmt.Errorf("the containers' clock differs from this machine's by at least %s; "+
			"restart the engine's virtual machine", format.RoundedDuration(offset))
	}
	return nil
}
