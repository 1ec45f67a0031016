package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/sim/bug"
)

// ResourceUsage holds a node's cumulative resource usage since the cluster started, across all
// restarts of its process. CPU time used between the last reading and a process's exit is not
// included.
type ResourceUsage struct {
	At time.Time
	// CPUTime is the CPU time of all threads of the Kafka process, including the JVM's own threads.
	CPUTime time.Duration
	// ClientBytesIn and ClientBytesOut count bytes on the node's client network interface.
	// InternalBytesIn and InternalBytesOut count bytes on its interface to other brokers and
	// controllers. All four include protocol headers and retransmissions.
	ClientBytesIn, ClientBytesOut     int64
	InternalBytesIn, InternalBytesOut int64
	// DiskBytesWritten is the number of bytes on the node's volume, counted in 4 KiB pages. Its growth
	// equals the bytes written as long as nothing is deleted. It is 0 if the volume cannot be
	// inspected, because the engine is on another machine or this process is not root.
	DiskBytesWritten int64
}

// cpuMeter accumulates a node's CPU time across restarts of its process.
type cpuMeter struct {
	cpuTimeBeforeRestart, cpuTimeSinceRestart time.Duration
	restartCount                              int
}

// recordRestart adds the last sampled CPU time of the exited process to the total.
func (m *cpuMeter) recordRestart() {
	m.cpuTimeBeforeRestart += m.cpuTimeSinceRestart
	m.cpuTimeSinceRestart = 0
	m.restartCount++
}

// recordSample records the CPU time of the current process and stores the node's total in u.
func (m *cpuMeter) recordSample(u *ResourceUsage, cpu time.Duration) {
	m.cpuTimeSinceRestart = max(cpu, m.cpuTimeSinceRestart)
	u.CPUTime = m.cpuTimeBeforeRestart + m.cpuTimeSinceRestart
}

// ResourceUsage returns the node's current resource usage. It reads /proc if the node's processes are
// local, and otherwise queries the container engine, which is slower.
func (n *Node) ResourceUsage(ctx context.Context) (ResourceUsage, error) {
	if n.sidecarPID == 0 {
		return n.usageFromEngine(ctx)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	u := ResourceUsage{At: time.Now()}
	if err := readInterfaceBytes(n.sidecarPID, &u); err != nil {
		return ResourceUsage{}, fmt.Errorf("cannot read the resource usage of %s: %w", n, err)
	}
	var err error
	u.DiskBytesWritten, err = volumeUsedBytes(fmt.Sprintf("/proc/%d/root%s", n.sidecarPID, volumeMountPath))
	if err != nil {
		return ResourceUsage{}, fmt.Errorf("cannot read the volume usage of %s: %w", n, err)
	}
	cpu, err := n.readProcessCPU()
	if err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, errProcessGone) {
		return ResourceUsage{}, fmt.Errorf("cannot read the resource usage of %s: %w", n, err)
	}
	n.cpuUsage.recordSample(&u, cpu)
	return u, nil
}

var errProcessGone = errors.New("the process has exited")

// readInterfaceBytes reads a node's network byte counters from /proc/PID/net/dev. In that file,
// each interface name is followed by eight receive counters and eight transmit counters. The first
// of each eight is the byte count.
func readInterfaceBytes(pid int, u *ResourceUsage) error {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/dev", pid))
	if err != nil {
		return err
	}
	for line := range strings.Lines(string(text)) {
		name, counters, _ := strings.Cut(strings.TrimSpace(line), ":")
		fields := strings.Fields(counters)
		const received, sent = 0, 8
		if len(fields) <= sent {
			continue
		}
		in, errIn := strconv.ParseInt(fields[received], 10, 64)
		out, errOut := strconv.ParseInt(fields[sent], 10, 64)
		if err := errors.Join(errIn, errOut); err != nil {
			continue // Skip lines without numeric counters, such as the table header.
		}
		switch name {
		case clientInterface:
			u.ClientBytesIn = in
			u.ClientBytesOut = out
		case internalInterface:
			u.InternalBytesIn = in
			u.InternalBytesOut = out
		}
	}
	return nil
}

// readProcessCPU returns the CPU time of the Kafka process from fields 14 and 15 of /proc/PID/stat.
// They count ticks of 10 ms on every Linux that Go supports.
func (n *Node) readProcessCPU() (cpu time.Duration, err error) {
	// Check that Kafka is still running, because after its exit the PID may belong to another process.
	if n.process == nil || n.process.Signal(syscall.Signal(0)) != nil {
		return 0, errProcessGone
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", n.pid))
	if err != nil {
		return 0, err
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	const user, system = 11, 12 // indexes of the user and system CPU time among the fields after the command name
	if len(fields) <= system {
		return 0, errProcessGone
	}
	userTicks, errUser := strconv.ParseInt(fields[user], 10, 64)
	systemTicks, errSystem := strconv.ParseInt(fields[system], 10, 64)
	return time.Duration(userTicks+systemTicks) * 10 * time.Millisecond, errors.Join(errUser, errSystem)
}

// containerStatsResponse holds the fields of the engine's container stats response that this package uses.
type containerStatsResponse struct {
	CPU struct {
		Usage struct {
			Total int64 `json:"total_usage"` // cumulative CPU time of the container, in nanoseconds
		} `json:"cpu_usage"`
	} `json:"cpu_stats"`
	Networks map[string]struct {
		Received int64 `json:"rx_bytes"`
		Sent     int64 `json:"tx_bytes"`
	} `json:"networks"`
}

// usageFromEngine queries the container engine for the usage of both containers of the pod. It does
// not hold n.mu meanwhile, because that would delay faults by seconds.
func (n *Node) usageFromEngine(ctx context.Context) (ResourceUsage, error) {
	u := ResourceUsage{At: time.Now()}
	n.mu.Lock()
	restartCount := n.cpuUsage.restartCount
	n.mu.Unlock()
	var pod, kafka *containerStatsResponse
	var podErr, kafkaErr error
	var wg bug.WaitGroup // Query both containers concurrently, because each response can take half a second.
	wg.Go(func() { pod, podErr = n.containerStats(ctx, n.sidecar) })
	wg.Go(func() { kafka, kafkaErr = n.containerStats(ctx, n.kafkaContainer) })
	wg.Wait()
	if err := errors.Join(podErr, kafkaErr); err != nil {
		return ResourceUsage{}, err
	}
	clients := pod.Networks[clientInterface]
	internal := pod.Networks[internalInterface]
	u.ClientBytesIn = clients.Received
	u.ClientBytesOut = clients.Sent
	u.InternalBytesIn = internal.Received
	u.InternalBytesOut = internal.Sent
	n.mu.Lock()
	defer n.mu.Unlock()
	cpu := time.Duration(kafka.CPU.Usage.Total)
	if n.cpuUsage.restartCount != restartCount {
		cpu = 0 // The sample may be from the previous process.
	}
	n.cpuUsage.recordSample(&u, cpu)
	return u, nil
}

// containerStats returns the engine's statistics for one container. All values are 0 if the
// container has stopped.
func (n *Node) containerStats(ctx context.Context, target testcontainers.Container) (*containerStatsResponse, error) {
	response, err := n.dockerClient().ContainerStats(ctx, target.GetContainerID(), client.ContainerStatsOptions{})
	if err != nil {
		return nil, fmt.Errorf("cannot read the resource usage of %s: %w", n, engine.ExplainError(err))
	}
	text, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return nil, fmt.Errorf("cannot read the resource usage of %s: %w", n, engine.ExplainError(err))
	}
	var stats containerStatsResponse
	if err := json.Unmarshal(text, &stats); err != nil {
		return nil, fmt.Errorf("cannot read the resource usage of %s: %w", n, err)
	}
	return &stats, nil
}
