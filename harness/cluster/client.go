package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"syscall"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/image"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A ContainerClient is a process of an image.Program. It runs in its own
// container on the cluster's client network.
type ContainerClient struct {
	cluster    *Cluster
	remote     *Cluster // the cluster in another region that the client uses, or nil
	container  testcontainers.Container
	process    *os.Process // the client's OS process; nil unless it is local and can be signaled directly
	outputDone chan error
}

// ContainerBootstrapServers returns the address of every broker for clients that run in containers
// on the client network.
func (c *Cluster) ContainerBootstrapServers() []string {
	var addresses []string
	for i := range c.layout.nodes {
		if m := &c.layout.nodes[i]; m.isBroker {
			addresses = append(addresses, c.layout.containerClientAddress(m).String())
		}
	}
	return addresses
}

// StartClient starts a client of a library with the workload in file. The file's directory is
// mounted at the same path in the container. The client is killed when ctx is done, and it exits
// when the current process exits. It runs in this cluster's region, and reaches remote, unless that
// is nil, across the link.
func (c *Cluster) StartClient(
	ctx context.Context, library scenario.Client, remote *Cluster, file string, stderr io.Writer,
) (*ContainerClient, io.WriteCloser, io.Reader, error) {
	engineCtx, cancel := detachedContext(ctx)
	defer cancel()
	request := c.clientRequest(c.options.Image.ClientImage(library), c.clientCommand(library, file), file)
	created, err := c.engine.CreateContainer(engineCtx, request)
	if err != nil {
		return nil, nil, nil, engine.ExplainError(err)
	}
	streams, err := c.engine.Client().ContainerAttach(ctx, created.GetContainerID(), client.ContainerAttachOptions{
		Stream: true, Stdin: true, Stdout: true, Stderr: true,
	})
	if err == nil && remote != nil {
		err = remote.connectRemoteClient(engineCtx, created.GetContainerID())
	}
	if err == nil {
		err = created.Start(engineCtx)
	}
	if err != nil {
		if remote != nil {
			defer remote.releaseRemoteAddress(created.GetContainerID())
		}
		return nil, nil, nil, errors.Join(engine.ExplainError(err), created.Terminate(engineCtx))
	}
	j := &ContainerClient{cluster: c, remote: remote, container: created, outputDone: make(chan error, 1)}
	if state, err := created.State(engineCtx); err == nil {
		j.process, _ = findLocalProcess(state.Pid, created.GetContainerID())
	}
	out, in := io.Pipe()
	go func() {
		_, err := stdcopy.StdCopy(in, stderr, streams.Reader)
		_ = in.Close() // The error is ignored because closing a pipe writer never fails.
		j.outputDone <- err
	}()
	context.AfterFunc(ctx, func() { _ = j.Signal(syscall.SIGKILL) })
	return j, streams.Conn, out, nil
}

// clientCommand returns the command that runs the workload in file with the given client library.
func (c *Cluster) clientCommand(library scenario.Client, file string) []string {
	if releases := image.LibraryReleases(library); len(releases) > 0 {
		return append(releases[0].Program.Command(), file)
	}
	const run = `exec java "$@" -cp "$(printf %s: /opt/kafka/libs/*.jar)/opt/kafka/clients.jar:/opt/kafka/kafka-streams.jar` +
		`:/opt/kafka/connect/*" kafkasim.Main "$0"`
	options := append([]string{"-Xmx512m", "-XX:+UseSerialGC", "-XX:SharedArchiveFile=/opt/kafka/classes.jsa"},
		c.jitOptions()...)
	return append([]string{"/bin/sh", "-c", run, file}, options...)
}

// clientRequest returns the container request for a client. The container's standard input is
// closed when the attached process disconnects.
func (c *Cluster) clientRequest(imageName string, command []string, file string) testcontainers.ContainerRequest {
	return testcontainers.ContainerRequest{
		Image: imageName, Labels: c.labels(), Entrypoint: command,
		ConfigModifier: func(config *container.Config) {
			config.User = "0:0"
			config.OpenStdin = true
			config.StdinOnce = true
			config.AttachStdin = true
		},
		HostConfigModifier: func(h *container.HostConfig) {
			h.NetworkMode = container.NetworkMode(c.networks[0].ID)
			h.LogConfig = container.LogConfig{Type: "none"}
			h.Sysctls = maps.Clone(sysctls)
			h.Binds = []string{filepath.Dir(file) + ":" + filepath.Dir(file)}
		},
	}
}

// Signal sends a signal to the client process.
func (j *ContainerClient) Signal(s syscall.Signal) error {
	_, err := j.cluster.signalContainerProcess(context.Background(), j.process, j.container.GetContainerID(), s)
	return err
}

// Wait waits for the client process to exit and then removes its container.
func (j *ContainerClient) Wait() error {
	err := <-j.outputDone
	ctx, cancel := detachedContext(context.Background())
	defer cancel()
	ended := j.cluster.engine.Client().ContainerWait(ctx, j.container.GetContainerID(), client.ContainerWaitOptions{
		Condition: container.WaitConditionNotRunning,
	})
	select {
	case waitErr := <-ended.Error:
		err = errors.Join(err, engine.ExplainError(waitErr))
	case end := <-ended.Result:
		if end.StatusCode != 0 {
			err = errors.Join(err, fmt.Errorf("exit status %d", end.StatusCode))
		}
	}
	if j.remote != nil {
		defer j.remote.releaseRemoteAddress(j.container.GetContainerID())
	}
	return errors.Join(err, j.container.Terminate(ctx))
}
