package cluster

import (
	"context"
	"slices"
	"syscall"
	"testing"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/engine"
)

type signalRecorder struct {
	client.APIClient

	signals []string
}

func (r *signalRecorder) ContainerKill(
	_ context.Context, _ string, o client.ContainerKillOptions,
) (client.ContainerKillResult, error) {
	r.signals = append(r.signals, o.Signal)
	return client.ContainerKillResult{}, nil
}

func TestEngineReceivesSignalsByName(t *testing.T) {
	t.Parallel()
	recorder := &signalRecorder{}
	c := &Cluster{engine: &engine.Engine{DockerProvider: &testcontainers.DockerProvider{}}}
	c.engine.SetClient(recorder)
	for _, s := range []syscall.Signal{syscall.SIGSTOP, syscall.SIGCONT, syscall.SIGTERM, syscall.SIGKILL} {
		if _, err := c.signalContainerProcess(t.Context(), nil, "broker", s); err != nil {
			t.Fatal(err)
		}
	}
	if want := []string{"SIGSTOP", "SIGCONT", "SIGTERM", "SIGKILL"}; !slices.Equal(recorder.signals, want) {
		t.Errorf("got %v, want %v", recorder.signals, want)
	}
}
