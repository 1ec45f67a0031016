package monitor

import (
	"context"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/login/logintest"
)

// A day is what an exporter has seen of a cluster, minute by minute: one topic whose traffic swings, and a group of
// four members that take 2 ms for a record and were all away for half an hour.
func day(until time.Time, cluster string) string {
	var out strings.Builder
	written, read := 0.0, 0.0
	const minutes, members, capacity = 24*60 + 10, 4, 4 / 0.002 * 60
	for i := range minutes {
		at := until.Add(time.Duration(i-minutes+1) * time.Minute)
		written += 60 * trafficAt(at)
		if away := i > 600 && i <= 630; !away {
			read = min(written, read+capacity)
		}
		for partition := range 2 {
			labels := fmt.Sprintf(`{cluster=%q,topic="events",partition="%d"}`, cluster, partition)
			fmt.Fprintf(&out, "kafka_topic_partition_current_offset%s %.0f %d\n", labels, written/2, at.UnixMilli())
			labels = strings.Replace(labels, "{", `{consumergroup="billing",`, 1)
			fmt.Fprintf(&out, "kafka_consumergroup_lag%s %.0f %d\n", labels, (written-read)/2, at.UnixMilli())
		}
		fmt.Fprintf(&out, "kafka_consumergroup_members{cluster=%q,consumergroup=\"billing\"} %d %d\n", cluster, members, at.UnixMilli())
	}
	return out.String()
}

// trafficAt is how many records a second came in.
func trafficAt(at time.Time) float64 {
	return 1000 + 500*math.Sin(2*math.Pi*at.Sub(at.Truncate(24*time.Hour)).Hours()/24)
}

// realPrometheus scrapes an exporter that answers text. Without the program the test is skipped, or fails where
// KAFKASIM_REQUIRE_PROMETHEUS=1 says that it must be there.
func realPrometheus(t *testing.T, text string) (address string) {
	t.Helper()
	program, err := exec.LookPath("prometheus")
	switch {
	case testing.Short():
		t.Skip("a real Prometheus takes its time")
	case err != nil && os.Getenv("KAFKASIM_REQUIRE_PROMETHEUS") == "1":
		t.Fatal(err)
	case err != nil:
		t.Skip(err)
	}
	exporter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) }))
	t.Cleanup(exporter.Close)
	// A day comes in at once, so that each series begins long before the last one ended.
	config := logintest.File(t, "prometheus.yml", []byte(`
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
	process := exec.CommandContext(ctx, program, "--config.file", config, "--storage.tsdb.path", filepath.Join(t.TempDir(), "data"), "--web.listen-address", address)
	process.Stderr = t.Output()
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stop()
		_ = process.Wait() // it was killed
	})
	return "http://" + address
}

// TestRealPrometheus: what an exporter has told a Prometheus comes back as the traffic, the lag, the members and the
// work of a group.
func TestRealPrometheus(t *testing.T) {
	now := time.Now().Truncate(time.Minute)
	address := realPrometheus(t, day(now, "a")+day(now, "b"))
	p, err := At(address, "", "")
	if err != nil {
		t.Fatal(err)
	}
	q := Question{Until: now, For: 24 * time.Hour, Topics: []string{"events", "other"}, Groups: []string{"billing"}, Brokers: 3, Labels: `cluster="a"`}
	var past *Past
	for past == nil || len(past.Untold) > 0 { // until it has scraped
		if past, err = Ask(t.Context(), p, q); err != nil {
			t.Log(err)
			past = nil
		}
		select {
		case <-t.Context().Done():
			t.Fatal("it never knew the cluster")
		case <-time.After(300 * time.Millisecond):
		}
	}
	for i := 2; i < past.Len(); i++ { // the first counters have nothing before them
		// A growth over five minutes is the rate in their middle.
		at := past.Begins.Add(time.Duration(i)*past.Every - past.Every/2)
		if got, want := past.Traffic["events"][i], trafficAt(at); math.Abs(got/want-1) > 0.01 {
			t.Errorf("%v: %.0f records a second, want %.0f", at, got, want)
		}
	}
	if past.Every != 5*time.Minute || len(past.Traffic) != 1 || past.Members["billing"][100] != 4 {
		t.Errorf("every %v, %d topics, members %v", past.Every, len(past.Traffic), past.Members)
	}
	work, known := past.Work("billing", []string{"events"}, 9, 12)
	if !known || math.Abs(work.Time.Seconds()/0.002-1) > 0.002 || work.Least > work.Time || work.Most < work.Time {
		t.Errorf("a record takes %+v, want 2 ms", work)
	}
	q.Labels = ""
	if _, err := Ask(t.Context(), p, q); err == nil || !strings.Contains(err.Error(), "kafka_topic_partition_current_offset of events several times") {
		t.Errorf("of two clusters: %v", err)
	}
}

// TestLogins: what a file has is a bearer token, or a name with a password.
func TestLogins(t *testing.T) {
	t.Parallel()
	var shown string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		shown = r.Header.Get("Authorization")
		_, _ = io.WriteString(w, `{"data": {"resultType": "matrix", "result": []}}`)
	}))
	t.Cleanup(server.Close)
	for login, want := range map[string]string{"": "", "eyJ.a.b\n": "Bearer eyJ.a.b", "ops:pass:word\n": "Basic b3BzOnBhc3M6d29yZA=="} {
		p, err := At(server.URL+"/prometheus", login, "")
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.ask(t.Context(), span{time.Now(), time.Now(), time.Second}, "up"); err != nil || shown != want {
			t.Errorf("%q shows %q, %v; want %q", login, shown, err, want)
		}
	}
}
