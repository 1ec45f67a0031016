package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/internal/system"
)

// A Node is a broker, a controller, or both. Its methods are safe for concurrent use.
type Node struct {
	cluster        *Cluster
	config         *nodeConfig
	sidecar        testcontainers.Container // sidecar container that holds the network namespace
	kafkaContainer testcontainers.Container // container that runs Kafka

	mu             sync.Mutex
	process        *os.Process // the Kafka process; nil unless it is local and can be signaled
	pid            int         // PID of the Kafka process if it is local, otherwise 0
	sidecarPID     int         // PID of the sidecar process if its network namespace can be entered, otherwise 0
	killSignalSent bool        // true if SIGKILL was sent since the last start; the process may not have exited yet
	cpuUsage       cpuMeter
}

// ID returns the node's Kafka node.id.
func (n *Node) ID() int { return n.config.id }

// IsBroker reports whether the node is a broker.
func (n *Node) IsBroker() bool { return n.config.isBroker }

// Address returns the address at which clients on the host reach the broker.
func (n *Node) Address() string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(n.config.hostPort))
}

// ObserverAddress returns the host address at which the harness samples and administers the broker.
// Network faults do not affect it.
func (n *Node) ObserverAddress() string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(n.config.observerHostPort))
}

// SecuredAddress returns the host address of the broker's SECURED listener.
func (n *Node) SecuredAddress() string {
	return net.JoinHostPort("127.0.0.1", strconv.Itoa(n.config.securedHostPort))
}

// String returns the node's name as written in scenarios, such as "broker 1".
func (n *Node) String() string { return strings.Replace(n.config.name(), "-", " ", 1) }

// Start starts the Kafka process with its existing data and address, and returns the start time. It
// does not wait for Kafka to become ready. Once the container is starting, canceling ctx has no effect.
func (n *Node) Start(ctx context.Context) (time.Time, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	state, err := n.settledContainerState(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if state.Running {
		return time.Time{}, fmt.Errorf("cannot start %s: it is already running", n)
	}
	engineCtx, cancel := detachedContext(ctx)
	defer cancel()
	if err := n.kafkaContainer.Start(engineCtx); err != nil {
		return time.Time{}, fmt.Errorf("cannot start %s: %w", n, engine.ExplainError(err))
	}
	if state, err = n.containerState(engineCtx); err != nil {
		return time.Time{}, err
	}
	n.killSignalSent = false
	n.cpuUsage.recordRestart()
	n.process, n.pid = findLocalProcess(state.Pid, n.kafkaContainer.GetContainerID())
	began, err := time.Parse(time.RFC3339Nano, state.StartedAt)
	if err != nil {
		return time.Time{}, fmt.Errorf("the container engine reported no start time for %s: %w", n, err)
	}
	return began, nil
}

// Kill sends SIGKILL to the Kafka process, even if it is paused, and returns the time of the
// signal. The node's address remains and refuses connections. Data that the process had written
// survives in the page cache.
func (n *Node) Kill(ctx context.Context) (time.Time, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	at, err := n.sendSignal(ctx, syscall.SIGKILL)
	if err != nil {
		return time.Time{}, err
	}
	n.killSignalSent = true
	return at, nil
}

// Terminate sends SIGTERM to the Kafka process, which starts a broker's controlled shutdown, and
// returns the time of the signal.
func (n *Node) Terminate(ctx context.Context) (time.Time, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sendSignal(ctx, syscall.SIGTERM)
}

// WaitForExit waits until the Kafka process has exited and returns the exit time.
func (n *Node) WaitForExit(ctx context.Context) (time.Time, error) {
	wait := n.dockerClient().ContainerWait(ctx, n.kafkaContainer.GetContainerID(), client.ContainerWaitOptions{
		Condition: container.WaitConditionNotRunning,
	})
	select {
	case err := <-wait.Error:
		return time.Time{}, fmt.Errorf("cannot wait for %s to exit: %w", n, engine.ExplainError(err))
	case <-wait.Result:
	}
	state, err := n.containerState(ctx)
	if err != nil {
		return time.Time{}, err
	}
	ended, err := time.Parse(time.RFC3339Nano, state.FinishedAt)
	if err != nil {
		return time.Time{}, fmt.Errorf("the container engine reported no exit time for %s: %w", n, err)
	}
	return ended, nil
}

// Pause stops all threads of the Kafka process, like a long garbage collection or hypervisor pause:
// connections stay open but get no responses. It uses SIGSTOP, which takes effect within a fraction
// of a millisecond, whereas the container engine's pause takes tens of milliseconds.
func (n *Node) Pause(ctx context.Context) (time.Time, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sendSignal(ctx, system.SIGSTOP)
}

// Resume sends SIGCONT to a paused Kafka process.
func (n *Node) Resume(ctx context.Context) (time.Time, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sendSignal(ctx, system.SIGCONT)
}

// WipeData deletes the node's data directory, so that it restarts with an empty disk as after a
// disk failure. The Kafka process must not be running.
func (n *Node) WipeData(ctx context.Context) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	state, err := n.settledContainerState(ctx)
	if err != nil {
		return err
	}
	if state.Running {
		return fmt.Errorf("cannot delete the data of %s while it is running", n)
	}
	engineCtx, cancel := detachedContext(ctx)
	defer cancel()
	if _, err := n.execInSidecar(engineCtx, "sh", "-c", "rm -rf "+volumeMountPath+"/*"); err != nil {
		return fmt.Errorf("cannot delete the data of %s: %w", n, err)
	}
	return nil
}

// sendSignal sends a signal to the Kafka process and returns when it was sent.
func (n *Node) sendSignal(ctx context.Context, s syscall.Signal) (time.Time, error) {
	at, err := n.cluster.signalContainerProcess(ctx, n.process, n.kafkaContainer.GetContainerID(), s)
	switch {
	case errors.Is(err, errProcessGone):
		return time.Time{}, fmt.Errorf("%s is not running", n)
	case err != nil:
		return time.Time{}, fmt.Errorf("cannot send a signal to %s: %w", n, err)
	}
	return at, nil
}

// signalNames has the signals that the harness sends. The engine needs their names, because the numbers
// differ between systems: SIGCONT on macOS has the number of SIGSTOP on Linux.
var signalNames = map[syscall.Signal]string{
	syscall.SIGKILL: "SIGKILL", syscall.SIGTERM: "SIGTERM", system.SIGSTOP: "SIGSTOP", system.SIGCONT: "SIGCONT",
}

// signalContainerProcess sends a signal to a container's main process. If process is not nil, it
// signals the process directly, which takes microseconds, and returns the time just before.
// Otherwise it goes through the container engine, which takes tens of milliseconds, and returns the
// time of the engine's confirmation.
func (c *Cluster) signalContainerProcess(
	ctx context.Context,
	process *os.Process,
	container string,
	s syscall.Signal,
) (time.Time, error) {
	if process != nil {
		at := time.Now()
		err := process.Signal(s)
		switch {
		case err == nil:
			return at, nil
		case errors.Is(err, os.ErrProcessDone), errors.Is(err, syscall.ESRCH):
			return time.Time{}, errProcessGone
		}
	}
	engineCtx, cancel := detachedContext(ctx)
	defer cancel()
	_, err := c.engine.Client().ContainerKill(engineCtx, container,
		client.ContainerKillOptions{Signal: signalNames[s]})
	if err != nil {
		return time.Time{}, engine.ExplainError(err)
	}
	return time.Now(), nil
}

// settledContainerState is like containerState, but first waits for a killed process to exit. The
// caller must hold n.mu.
func (n *Node) settledContainerState(ctx context.Context) (*container.State, error) {
	if n.killSignalSent {
		if _, err := n.WaitForExit(ctx); err != nil {
			return nil, err
		}
	}
	return n.containerState(ctx)
}

func (n *Node) containerState(ctx context.Context) (*container.State, error) {
	state, err := n.kafkaContainer.State(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot get the state of %s: %w", n, engine.ExplainError(err))
	}
	return state, nil
}

// execInSidecar runs a command in the sidecar and returns its standard output. If the command fails, the
// error includes its standard error.
func (n *Node) execInSidecar(ctx context.Context, command ...string) ([]byte, error) {
	code, multiplexed, err := n.sidecar.Exec(ctx, command)
	if err != nil {
		return nil, engine.ExplainError(err)
	}
	var out, stderr bytes.Buffer
	if _, err := stdcopy.StdCopy(&out, &stderr, multiplexed); err != nil {
		return nil, err
	}
	if code != 0 {
		return nil, fmt.Errorf("%s failed with exit code %d: %s", command[0], code, strings.TrimSpace(stderr.String()))
	}
	return out.Bytes(), nil
}

// dockerClient returns the container engine's API client, for operations that testcontainers does
// not offer.
func (n *Node) dockerClient() client.APIClient { return n.cluster.engine.Client() }

// findLocalProcess returns the process with the given PID, and the PID, if it runs on this machine
// in the given container and can be signaled. Otherwise it returns nil and 0, for example when the
// engine runs in a virtual machine or on another host, or when this process is not root.
func findLocalProcess(pid int, container string) (*os.Process, int) {
	if pid <= 0 {
		return nil, 0
	}
	// FindProcess uses a pidfd where available, so later signals cannot hit a process that reuses the PID.
	process, err := os.FindProcess(pid)
	if err != nil {
		return nil, 0
	}
	cgroups, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	if err != nil || !strings.Contains(string(cgroups), container) || process.Signal(syscall.Signal(0)) != nil {
		_ = process.Release()
		return nil, 0
	}
	return process, pid
}
