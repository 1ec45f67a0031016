package cluster

import (
	"context"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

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
