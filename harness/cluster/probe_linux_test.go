package cluster

import (
	"os"
	"testing"
)

// TestRealProbeFindsOnlyTheLimitationsOfItsUser also passes for a user who is not root.
func TestRealProbeFindsOnlyTheLimitationsOfItsUser(t *testing.T) {
	o := realKafkaOptions(t)
	spec := parseClusterSpec(t, "{brokers: 3, controllers: 1, hardware: container}")
	got, err := Probe(t.Context(), spec, o, t.TempDir())
	want := Limitations{}
	if os.Geteuid() != 0 {
		want.PacketQueue = got.PacketQueue
	}
	if err != nil || got != want {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	if left := resourcesOwnedByTestProcess(t, o.ContainerEngine); !left.isEmpty() {
		t.Errorf("the probe left %+v", left)
	}
}
