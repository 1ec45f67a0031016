package monitor

import (
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/login/logintest"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
)

// exporterSamplesFor24Hours returns a day of exporter samples, one per minute. They describe one topic
// with sinusoidal traffic and a group of four consumers that need 2 ms per record and were all down
// for half an hour.
func exporterSamplesFor24Hours(until time.Time, cluster string) string {
	var out strings.Builder
	written := 0.0
	read := 0.0
	const minutes, members, capacity = 24*60 + 10, 4, 4 / 0.002 * 60
	for i := range minutes {
		at := until.Add(time.Duration(i-minutes+1) * time.Minute)
		written += 60 * recordRateAt(at)
		if isDown := i > 600 && i <= 630; !isDown {
			read = min(written, read+capacity)
		}
		for partition := range 2 {
			labels := fmt.Sprintf(`{cluster=%q,topic="events",partition="%d"}`, cluster, partition)
			fmt.Fprintf(&out, "kafka_topic_partition_current_offset%s %.0f %d\n", labels, written/2, at.UnixMilli())
			labels = strings.Replace(labels, "{", `{consumergroup="billing",`, 1)
			fmt.Fprintf(&out, "kafka_consumergroup_lag%s %.0f %d\n", labels, (written-read)/2, at.UnixMilli())
		}
		fmt.Fprintf(&out, "kafka_consumergroup_members{cluster=%q,consumergroup=\"billing\"} %d %d\n",
			cluster, members, at.UnixMilli())
	}
	return out.String()
}

// recordRateAt returns the incoming records per second at the given time.
func recordRateAt(at time.Time) float64 {
	return 1000 + 500*math.Sin(2*math.Pi*at.Sub(at.Truncate(24*time.Hour)).Hours()/24)
}

// startRealPrometheus starts a Prometheus that scrapes an exporter serving text. It skips the test if
// Prometheus is not installed.
func startRealPrometheus(t *testing.T, text string) (address string) {
	t.Helper()
	effort.Real(t)
	program, err := exec.LookPath("prometheus")
	if err != nil {
		t.Skip(err)
	}
	exporter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, text)
	}))
	t.Cleanup(exporter.Close)
	// A single scrape delivers 24 hours of samples, one series after another, so the timestamps
	// jump back at each new series. Configure Prometheus to accept out-of-order samples.
	config := logintest.WriteTempFile(t, "prometheus.yml", []byte(`
global: {scrape_interval: 1s}
storage: {tsdb: {out_of_order_time_window: 48h}}
scrape_configs: [{job_name: kafka, static_configs: [{targets: ["`+exporter.Listener.Addr().String()+`"]}]}]
`))
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address = free.Addr().String()
	if err := free.Close(); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	process := exec.CommandContext(ctx, program, "--config.file", config, "--storage.tsdb.path",
		filepath.Join(t.TempDir(), "data"), "--web.listen-address", address)
	process.Stderr = t.Output()
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stop()
		_ = process.Wait() // Ignore the error, which only reports that the process was killed.
	})
	return "http://" + address
}

// TestRealPrometheus checks that a topic's traffic and a group's lag, size and processing time are
// recovered from samples scraped by a real Prometheus.
func TestRealPrometheus(t *testing.T) {
	now := time.Now().Truncate(time.Minute)
	address := startRealPrometheus(t, exporterSamplesFor24Hours(now, "a")+exporterSamplesFor24Hours(now, "b"))
	p, err := NewPrometheus(address, "", "")
	if err != nil {
		t.Fatal(err)
	}
	q := HistoryRequest{
		Until:         now,
		Duration:      24 * time.Hour,
		Topics:        []string{"events", "other"},
		Groups:        []string{"billing"},
		BrokerCount:   3,
		LabelMatchers: `cluster="a"`,
	}
	var history *History
	// Poll until Prometheus has finished its first scrape.
	for history == nil || len(history.MissingMetricDescriptions) > 0 {
		if history, err = FetchHistory(t.Context(), p, q); err != nil {
			t.Log(err)
			history = nil
		}
		select {
		case <-t.Context().Done():
			t.Fatal("it never knew the cluster")
		case <-time.After(300 * time.Millisecond):
		}
	}
	for i := 2; i < history.Len(); i++ { // Skip the first two values, because computing a rate needs earlier samples.
		// A five-minute rate equals the instantaneous rate at the middle of the window.
		at := history.Start.Add(time.Duration(i)*history.Step - history.Step/2)
		if got, want := history.RecordRateByTopic["events"][i], recordRateAt(at); !(math.Abs(got/want-1) <= 0.01) {
			t.Errorf("%v: %.0f records a second, want %.0f", at, got, want)
		}
	}
	if history.Step != 5*time.Minute || len(history.RecordRateByTopic) != 1 ||
		history.MemberCountByGroup["billing"][100] != 4 {
		t.Errorf("every %v, %d topics, members %v",
			history.Step, len(history.RecordRateByTopic), history.MemberCountByGroup)
	}
	work, known := history.EstimateProcessingTime("billing", []string{"events"}, 9, 12)
	if !known || !(math.Abs(work.Median.Seconds()/0.002-1) <= 0.002) || work.P5 > work.Median ||
		work.P95 < work.Median {
		t.Errorf("a record takes %+v, want 2 ms", work)
	}
	q.LabelMatchers = ""
	if _, err := FetchHistory(t.Context(), p, q); err == nil ||
		!strings.Contains(err.Error(), "duplicate kafka_topic_partition_current_offset series for events") {
		t.Errorf("of two clusters: %v", err)
	}
}

func TestBearerAndBasicAuthHeaders(t *testing.T) {
	t.Parallel()
	var authHeader string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		authHeader = r.Header.Get("Authorization")
		_, _ = io.WriteString(w, `{"data": {"resultType": "matrix", "result": []}}`)
	}))
	t.Cleanup(server.Close)
	for login, want := range map[string]string{
		"": "", "eyJ.a.b\n": "Bearer eyJ.a.b", "ops:pass:word\n": "Basic b3BzOnBhc3M6d29yZA==",
	} {
		p, err := NewPrometheus(server.URL+"/prometheus", login, "")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.queryRange(t.Context(), timeRange{time.Now(), time.Now(), time.Second}, "up"); err != nil ||
			authHeader != want {
			t.Errorf("%q shows %q, %v; want %q", login, authHeader, err, want)
		}
	}
}
