package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
)

// TestInitFromCluster checks that `kafkasim init` describes a live cluster as a scenario. Unknown
// producer rates are written as the placeholder "fill-in". With --look the rates are measured, so
// no placeholder remains.
func TestInitFromCluster(t *testing.T) {
	messages := golden.NewMessages(t)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(2, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	address := cluster.ListenAddrs()[0]

	path := filepath.Join(t.TempDir(), "found.yaml")
	got := executeCommand(nil, "init", "--from-cluster", address, path)
	if got.exitCode != exitOK || got.stdout != "" {
		t.Fatalf("%+v", got)
	}
	messages.Check(t, "unknown rates", stableText(got.stderr))
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), "name: events") || !strings.Contains(string(text), "rate: fill-in") {
		t.Errorf("the file is\n%s", text)
	}
	if got := executeCommand(nil, "validate", path); got.exitCode != exitInvalidInput ||
		!strings.Contains(got.stdout, `"fill-in"`) {
		t.Errorf("%+v", got)
	}
	if got := executeCommand(nil, "validate", path, "--set", "producers.events.rate=100/s"); got.exitCode != exitOK {
		t.Errorf("filled in it is not valid: %+v", got)
	}

	got = executeCommand(nil, "init", "--from-cluster", address, "--look", "50ms")
	if got.exitCode != exitOK || strings.Contains(got.stdout, "fill-in") {
		t.Errorf("%+v", got)
	}
	comment := stableText(linesMatching(got.stdout, `^\s*#.*\bevents([^-]|$)`))
	messages.Check(t, "comment on an idle topic",
		regexp.MustCompile(`\d[\d.]* ?m?s\b`).ReplaceAllString(comment, "TIME"))
}

// TestInterruptedInitWritesNoFile interrupts init while it is sampling the log end offsets.
func TestInterruptedInitWritesNoFile(t *testing.T) {
	messages := golden.NewMessages(t)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	path := filepath.Join(t.TempDir(), "found.yaml")
	time.AfterFunc(500*time.Millisecond, func() { sendInterrupt(t) })
	got := executeCommand(nil, "init", "--from-cluster", cluster.ListenAddrs()[0], "--look", "1h", path)
	if got.exitCode != exitInterrupted {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "stderr", stableText(lastLine(got.stderr)))
	if _, err := os.Lstat(path); !os.IsNotExist(err) {
		t.Errorf("there is a file: %v", err)
	}
}

// startFakePrometheus starts a server that requires the bearer token and reports 200 records per
// second for the topic "events". It returns the server's URL.
func startFakePrometheus(t *testing.T, token string) (address string) {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") != "Bearer "+token {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		var values []string
		from, _ := strconv.Atoi(r.PostFormValue("start"))
		to, _ := strconv.Atoi(r.PostFormValue("end"))
		step, _ := strconv.Atoi(r.PostFormValue("step"))
		for at := from; at <= to; at += step {
			value := 200
			if from == to {
				value = 1 // Report one series, because kafkasim uses single-instant queries to count series.
			}
			values = append(values, fmt.Sprintf(`[%d, "%d"]`, at, value))
		}
		series := ""
		if strings.Contains(r.PostFormValue("query"), "kafka_topic_partition_current_offset") {
			series = `{"metric": {"topic": "events"}, "values": [` + strings.Join(values, ", ") + `]}`
		}
		_, _ = fmt.Fprintf(w, `{"status": "success", "data": {"resultType": "matrix", "result": [%s]}}`, series)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// TestInitWarnsAboutPartialPrometheusResponses checks that `kafkasim init` passes on Prometheus's
// warnings about incomplete data. It also checks that the --prometheus-tenant value is sent to the
// server.
func TestInitWarnsAboutPartialPrometheusResponses(t *testing.T) {
	messages := golden.NewMessages(t)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Scope-OrgID") != "team-a" {
			http.Error(w, "no org id", http.StatusUnauthorized)
			return
		}
		_, _ = fmt.Fprintf(w, `{"status":"success","isPartial":true,"warnings":["a store did not answer"],
"data":{"resultType":"matrix","result":[{"metric":{"topic":"orders"},"values":[[%s,"1"]]}]}}`, r.PostFormValue("end"))
	}))
	t.Cleanup(server.Close)
	path := filepath.Join(t.TempDir(), "mine.yaml")
	got := executeCommand(nil, "init", "--from-cluster", cluster.ListenAddrs()[0], "--prometheus", server.URL,
		"--prometheus-tenant", "team-a", path)
	if got.exitCode != exitOK || strings.Count(got.stderr, "a store did not answer") != 1 {
		t.Fatalf("%+v", got)
	}
	messages.Check(t, "stderr", stableText(linesMatching(got.stderr, "a store did not answer")))
	comments := linesMatching(mustReadFile(t, path), "^#.*Prometheus")
	messages.Check(t, "comments", regexp.MustCompile(`\d+`).ReplaceAllString(comments, "N"))
}

// TestInitFromPrometheus checks that init describes the last day of a monitored cluster as a
// scenario, with the rates in a CSV file next to it.
func TestInitFromPrometheus(t *testing.T) {
	messages := golden.NewMessages(t)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(3), kfake.SeedTopics(2, "events"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	folder := t.TempDir()
	path := filepath.Join(folder, "mine.yaml")
	measured := filepath.Join(folder, "mine.measured.csv")
	token := filepath.Join(folder, "token")
	if err := os.WriteFile(token, []byte("hunter2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	args := []string{
		"init", "--from-cluster", cluster.ListenAddrs()[0], "--prometheus", startFakePrometheus(t, "hunter2"), path,
	}
	got := executeCommand(nil, args...)
	if got.exitCode != exitRuntimeError {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "no token", stableText(lastLine(got.stderr)))
	args = append(args, "--prometheus-login", token)
	if got := executeCommand(nil, args...); got.exitCode != exitOK || !strings.Contains(got.stderr, "kafkasim run") ||
		strings.Contains(got.stderr, "hunter2") {
		t.Fatalf("%+v", got)
	}
	got = executeWithoutSearch(models.Simulate, "run", path, "--quiet", "--runs", "2", "--json", "-",
		"--set", "objectives=[]")
	if got.exitCode != exitOK || !strings.Contains(got.stdout, `"plane": "flow"`) ||
		strings.Contains(got.stdout, "hunter2") {
		t.Errorf("%+v", got)
	}
	got = executeCommand(models.Simulate, "compare", path, "--with", measured, "--runs", "2", "--quiet")
	if got.exitCode != exitOK {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "comparison", stableText(leadingLines(got.stdout, 3)))
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	got = executeCommand(nil, args...)
	if got.exitCode != exitUsage {
		t.Errorf("%+v", got)
	}
	messages.Check(t, "the measurements exist", stableText(lastLine(got.stderr)))
}
