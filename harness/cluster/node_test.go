package cluster

import (
	"context"
	"io"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/exec"

	"github.com/kafkasim/kafkasim/harness/engine"
)

type signalRecorder struct {
	client.APIClient

	signals []string
}

// ContainerStats responds only when ctx is done.
func (*signalRecorder) ContainerStats(
	ctx context.Context, _ string, _ client.ContainerStatsOptions,
) (client.ContainerStatsResult, error) {
	<-ctx.Done()
	return client.ContainerStatsResult{}, ctx.Err()
}

func newClusterWithClient(docker client.APIClient) *Cluster {
	c := &Cluster{engine: &engine.Engine{DockerProvider: &testcontainers.DockerProvider{}}}
	c.engine.SetClient(docker)
	return c
}

func (r *signalRecorder) ContainerKill(
	_ context.Context, _ string, o client.ContainerKillOptions,
) (client.ContainerKillResult, error) {
	r.signals = append(r.signals, o.Signal)
	return client.ContainerKillResult{}, nil
}

func TestSlowStatisticsDoNotBlockFaults(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		pod := &testcontainers.DockerContainer{}
		n := &Node{
			cluster: newClusterWithClient(&signalRecorder{}), config: &nodeConfig{}, sidecar: pod, kafkaContainer: pod,
		}
		go func() { _, _ = n.ResourceUsage(t.Context()) }()
		synctest.Wait()
		if !n.mu.TryLock() {
			t.Fatal("the node is locked while it waits for statistics")
		}
		n.mu.Unlock()
	})
}

func TestEngineReceivesSignalsByName(t *testing.T) {
	t.Parallel()
	recorder := &signalRecorder{}
	c := newClusterWithClient(recorder)
	for _, s := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGCONT, syscall.SIGTERM, syscall.SIGKILL} {
		if _, err := c.signalContainerProcess(t.Context(), nil, "broker", s); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"SIGSTOP", "SIGCONT", "SIGTERM", "SIGKILL"}; !slices.Equal(recorder.signals, want) {
		t.Errorf("got %v, want %v", recorder.signals, want)
	}
}

// A fakeContainer calls onCall while it starts or runs a command.
type fakeContainer struct {
	*testcontainers.DockerContainer

	state  container.State
	onCall func()
}

func (c *fakeContainer) Start(context.Context) error {
	c.onCall()
	c.state = container.State{Running: true, StartedAt: time.Now().Format(time.RFC3339Nano)}
	return nil
}

func (c *fakeContainer) Exec(ctx context.Context, _ []string, _ ...exec.ProcessOption) (int, io.Reader, error) {
	c.onCall()
	return 0, strings.NewReader(""), ctx.Err()
}

func (c *fakeContainer) State(ctx context.Context) (*container.State, error) {
	return &c.state, ctx.Err()
}

// The end of the load cancels the faults. If the start then failed, the running node would be started again.
func TestNodeStartCompletesWhenCanceledMidway(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	kafka := &fakeContainer{DockerContainer: &testcontainers.DockerContainer{}, onCall: cancel}
	n := &Node{config: &nodeConfig{}, kafkaContainer: kafka}
	if _, err := n.Start(ctx); err != nil {
		t.Errorf("the node runs, but its start failed: %v", err)
	}
}

// If the wipe returned early, the node would be restarted while its data is still being deleted.
func TestWipeCompletesWhenCanceledMidway(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	n := &Node{config: &nodeConfig{}, kafkaContainer: &fakeContainer{}, sidecar: &fakeContainer{onCall: cancel}}
	if err := n.WipeData(ctx); err != nil || ctx.Err() == nil {
		t.Errorf("got error %v with context error %v, want a wipe that outlasts its context", err, ctx.Err())
	}
}
