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

// Usage holds a node's cumulative resource usage since the cluster started, across all incarnations
// of its process. CPU time used between the last sample and a process's exit is not included.
type Usage struct {
	At time.Time
	// CPU is the CPU time of all threads of the Kafka process, including the JVM's own threads.
	CPU time.Duration
	// The Client fields count bytes on the pod's client interface, and the Internal fields bytes on
	// its interface to other brokers and controllers. Both include all protocol headers and
	// retransmissions.
	ClientIn, ClientOut     int64
	InternalIn, InternalOut int64
	// DiskWritten is the number of bytes on the node's volume, counted in 4 KiB pages. Its growth
	// equals the bytes written as long as nothing is deleted. It is 0 if the volume cannot be
	// inspected, because the engine is on another machine or this process is not root.
	DiskWritten int64
}

// cpuMeter accumulates a node's CPU time across restarts of its process.
type cpuMeter struct {
	previousCPU, currentCPU time.Duration
}

// recordRestart adds the last sampled CPU time of the exited process to the total.
func (m *cpuMeter) recordRestart() {
	m.previousCPU, m.currentCPU = m.previousCPU+m.currentCPU, 0
}

// recordSample records the CPU time of the current process and stores the node's total in u.
func (m *cpuMeter) recordSample(u *Usage, cpu time.Duration) {
	m.currentCPU = max(cpu, m.currentCPU)
	u.CPU = m.previousCPU + m.currentCPU
}

// Usage returns the node's current resource usage. It reads /proc if the node's processes are
// local, and otherwise queries the container engine, which is slower.
func (n *Node) Usage(ctx context.Context) (Usage, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.podPID == 0 {
		return n.usageFromEngine(ctx)
	}
	u := Usage{At: time.Now()}
	if err := readInterfaceBytes(n.podPID, &u); err != nil {
		return Usage{}, fmt.Errorf("what %s uses cannot be read: %w", n, err)
	}
	var err error
	if u.DiskWritten, err = volumeUsedBytes(fmt.Sprintf("/proc/%d/root%s", n.podPID, stateDirectory)); err != nil {
		return Usage{}, fmt.Errorf("what the volume of %s holds cannot be read: %w", n, err)
	}
	cpu, err := n.readProcessCPU()
	if err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, errProcessGone) {
		return Usage{}, fmt.Errorf("what %s uses cannot be read: %w", n, err)
	}
	n.usage.recordSample(&u, cpu)
	return u, nil
}

// errProcessGone indicates that a process has already exited.
var errProcessGone = errors.New("the process has ended")

// readInterfaceBytes reads the pod's network byte counters from /proc/PID/net/dev. Each interface
// name is followed by eight receive counters and eight transmit counters, and each group starts
// with bytes.
func readInterfaceBytes(pid int, u *Usage) error {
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
			continue // skip the header lines
		}
		switch name {
		case clientInterface:
			u.ClientIn, u.ClientOut = in, out
		case internalInterface:
			u.InternalIn, u.InternalOut = in, out
		}
	}
	return nil
}

// readProcessCPU returns the CPU time of the Kafka process from fields 14 and 15 of /proc/PID/stat.
// They count ticks of 10 ms on every Linux that Go supports.
func (n *Node) readProcessCPU() (cpu time.Duration, err error) {
	if n.process == nil || n.process.Signal(syscall.Signal(0)) != nil { // the PID may have been reused by another process
		return 0, errProcessGone
	}
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", n.pid))
	if err != nil {
		return 0, err
	}
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	const user, system = 11, 12 // field indexes after the command name
	if len(fields) <= system {
		return 0, errProcessGone
	}
	userTicks, errUser := strconv.ParseInt(fields[user], 10, 64)
	systemTicks, errSystem := strconv.ParseInt(fields[system], 10, 64)
	return time.Duration(userTicks+systemTicks) * 10 * time.Millisecond, errors.Join(errUser, errSystem)
}

// engineStats holds the fields of the engine's container stats response that this package uses.
type engineStats struct {
	CPU struct {
		Usage struct {
			Total int64 `json:"total_usage"` // in nanoseconds
		} `json:"cpu_usage"`
	} `json:"cpu_stats"`
	Networks map[string]struct {
		Received int64 `json:"rx_bytes"`
		Sent     int64 `json:"tx_bytes"`
	} `json:"networks"`
}

// usageFromEngine queries the container engine for the usage of both containers of the pod.
func (n *Node) usageFromEngine(ctx context.Context) (Usage, error) {
	u := Usage{At: time.Now()}
	var pod, kafka *engineStats
	var podErr, kafkaErr error
	var wg bug.WaitGroup // query concurrently, as each response can take half a second
	wg.Go(func() { pod, podErr = n.containerStats(ctx, n.pod) })
	wg.Go(func() { kafka, kafkaErr = n.containerStats(ctx, n.kafka) })
	wg.Wait()
	if err := errors.Join(podErr, kafkaErr); err != nil {
		return Usage{}, err
	}
	clients, internal := pod.Networks[clientInterface], pod.Networks[internalInterface]
	u.ClientIn, u.ClientOut = clients.Received, clients.Sent
	u.InternalIn, u.InternalOut = internal.Received, internal.Sent
	n.usage.recordSample(&u, time.Duration(kafka.CPU.Usage.Total))
	return u, nil
}

// containerStats returns the engine's statistics for one container. All values are 0 if the
// container has stopped.
func (n *Node) containerStats(ctx context.Context, target testcontainers.Container) (*engineStats, error) {
	response, err := n.dockerClient().ContainerStats(ctx, target.GetContainerID(), client.ContainerStatsOptions{})
	if err != nil {
		return nil, fmt.Errorf("the engine does not say what %s uses: %w", n, engine.Explain(err))
	}
	text, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return nil, fmt.Errorf("the engine does not say what %s uses: %w", n, engine.Explain(err))
	}
	var stats engineStats
	if err := json.Unmarshal(text, &stats); err != nil {
		return nil, fmt.Errorf("the engine does not say what %s uses: %w", n, err)
	}
	return &stats, nil
}
