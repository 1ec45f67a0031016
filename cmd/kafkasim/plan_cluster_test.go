package main

import (
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// TestPlanReportsCapacityOfLiveCluster describes a live cluster with init and passes it to plan
// --cluster. The load and the hardware cannot be read from the cluster, so they are given with
// --set.
func TestPlanReportsCapacityOfLiveCluster(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(12, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	path := filepath.Join(t.TempDir(), "found.yaml")
	if got := executeCommand(nil, "init", "--from-cluster", cluster.ListenAddrs()[0], path); got.exitCode != exitOK {
		t.Fatalf("%+v", got)
	}
	got := executeCommand(nil, "plan", "--cluster", path, "--set", "producers.events.rate=20 MB/s", "--set",
		"cluster.hardware=m7g.xlarge", "--disk", "8TB")
	if got.exitCode != exitOK {
		t.Errorf("%+v", got)
	}
	golden.NewMessages(t).Check(t, "answer", stableText(firstParagraph(got.stdout)))
}
