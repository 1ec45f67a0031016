package main

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func TestAuditOfLiveClusterGivesCommands(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(2, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	address := cluster.ListenAddrs()[0]
	got := executeCommand(models.Simulate, "audit", "--from-cluster", address, "--rate", "20/s", "--json", "-")
	want := "kafka-configs.sh --bootstrap-server " + address +
		" --alter --entity-type topics --entity-name events --add-config min.insync.replicas=2"
	if !strings.Contains(got.stdout, want) {
		t.Errorf("no %q in %+v", want, got)
	}
}

func TestAuditReportRendersInBrowser(t *testing.T) {
	chromium := browser.Require(t)
	page := filepath.Join(t.TempDir(), "audit.html")
	got := executeCommand(models.Simulate, "audit", "../../docs/audit", "--rate", "20/s", "--quiet", "--report", page)
	if got.exitCode != exitObjectiveFailed {
		t.Fatalf("%+v", got)
	}
	savePageForReview(t, page)
	for width, s := range inspectPage(t, chromium, page) {
		if len(s.Found) > 0 {
			t.Errorf("a window of %d: %v", width, s.Found)
		}
	}
}

func TestInterruptedAuditPrintsItsFindings(t *testing.T) {
	t.Parallel()
	for acks, want := range map[string]string{"1": "producer.properties:2", "all": "interrupted"} {
		dir := t.TempDir()
		path := filepath.Join(dir, "producer.properties")
		jsonPath := filepath.Join(dir, "audit.json")
		if err := os.WriteFile(path, []byte("bootstrap.servers=kafka:9092\nacks="+acks+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		p := program{
			getenv: func(string) string { return "" },
			simulate: func(context.Context, *scenario.Spec, models.Options) (*result.Set, error) {
				cancel()
				return nil, ctx.Err()
			},
		}
		var stdout, stderr strings.Builder
		code := p.run(ctx, []string{"audit", path, "--json", jsonPath}, strings.NewReader(""), &stdout, &stderr)
		cancel()
		text := stdout.String()
		if code != exitInterrupted || !strings.Contains(text, want) || !strings.Contains(text, "untested") {
			t.Errorf("acks=%s: exit code %d, want %q and untested fixes in:\n%s%s",
				acks, code, want, text, stderr.String())
		}
		if _, err := os.Lstat(jsonPath); err == nil {
			t.Errorf("acks=%s: the incomplete result was saved", acks)
		}
	}
}
