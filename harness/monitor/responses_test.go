package monitor

import (
	"encoding/json"
	"io"
	"math"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// fetchFromMock fetches one day of history for the topic "orders" and the group "billing" from a
// mock server.
func fetchFromMock(t *testing.T, login, tenant string, handler http.HandlerFunc) (*History, error) {
	t.Helper()
	server := httptest.NewServer(handler)
	defer server.Close()
	p, err := NewPrometheus(server.URL, login, tenant)
	if err != nil {
		t.Fatal(err)
	}
	return FetchHistory(t.Context(), p, HistoryRequest{
		Until:       time.Unix(mockEndUnixTime, 0),
		Duration:    24 * time.Hour,
		Topics:      []string{"orders"},
		Groups:      []string{"billing"},
		BrokerCount: 3,
	})
}

const mockEndUnixTime = 1_798_281_000

// A mockMetric has the value 100 throughout the day, except for optional gaps at the start and end.
type mockMetric struct {
	name, selector        string // selector is a label matcher that queries must contain
	labelName, labelValue string
	missingFirstSeconds   int
	missingLastSeconds    int
	duplicateSeriesCount  int // number of extra copies of each series
}

// mockHandler returns a handler that responds to range queries for the given metrics.
func mockHandler(metrics ...mockMetric) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		query := r.PostFormValue("query")
		result := []any{}
		from, _ := strconv.Atoi(r.PostFormValue("start"))
		to, _ := strconv.Atoi(r.PostFormValue("end"))
		step, _ := strconv.Atoi(r.PostFormValue("step"))
		for _, m := range metrics {
			if !strings.Contains(query, m.name+"{") || !strings.Contains(query, m.selector) ||
				!strings.Contains(query, "by ("+m.labelName+")") {
				continue
			}
			var values [][2]any
			for at := from; at <= to; at += step {
				if strings.Contains(query, "_over_time(") {
					values = append(values, [2]any{at, strconv.Itoa(1 + m.duplicateSeriesCount)})
				} else if at >= mockEndUnixTime-24*3600+m.missingFirstSeconds &&
					at <= mockEndUnixTime-m.missingLastSeconds {
					values = append(values, [2]any{at, "100"})
				}
			}
			if len(values) > 0 {
				result = append(result, map[string]any{
					"metric": map[string]string{m.labelName: m.labelValue}, "values": values,
				})
			}
		}
		_ = json.NewEncoder(w).Encode(map[string]any{
			"status": "success", "data": map[string]any{"resultType": "matrix", "result": result},
		})
	}
}

func mockTrafficMetric(name string) mockMetric {
	return mockMetric{name: name, labelName: "topic", labelValue: "orders"}
}

func TestMetricNamesOfEachExporterAreRecognized(t *testing.T) {
	t.Parallel()
	const mskLag = "kafka_consumer_group_ConsumerLagMetrics_Value"
	for _, c := range [][2]mockMetric{
		{
			mockTrafficMetric("kafka_burrow_topic_partition_offset"),
			{name: "kafka_burrow_partition_lag", labelName: "group"},
		},
		{
			mockTrafficMetric("kafka_partition_current_offset_ratio"),
			{name: "kafka_consumer_group_lag_ratio", labelName: "group"},
		},
		{
			mockTrafficMetric("kafka_server_brokertopicmetrics_messagesinpersec_total"),
			{name: mskLag, selector: `name="OffsetLag"`, labelName: "groupId"},
		},
		{
			mockTrafficMetric("kafka_server_BrokerTopicMetrics_MessagesIn_total"),
			{name: mskLag, selector: `name="SumOffsetLag"`, labelName: "groupId"},
		},
	} {
		c[1].labelValue = "billing"
		history, err := fetchFromMock(t, "", "", mockHandler(c[:]...))
		if err != nil || valueAt(history.RecordRateByTopic["orders"], 0) != 100 ||
			valueAt(history.LagByGroup["billing"], 0) != 100 || len(history.Warnings) > 0 {
			t.Errorf("%s and %s: %+v, %v", c[0].name, c[1].name, history, err)
		}
	}
}

func TestMostCompleteMetricIsChosenAndGapsAreReported(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	late := mockTrafficMetric("kafka_topic_partition_current_offset")
	recent := mockTrafficMetric("kafka_server_brokertopicmetrics_messagesin_total")
	late.missingLastSeconds = 1
	recent.missingFirstSeconds = 22 * 3600

	// The broker's messagesin_total metric is normally preferred, but here it has only two hours of
	// samples, so the partition offset metric must be used.
	history, err := fetchFromMock(t, "", "", mockHandler(late, recent))
	if err != nil {
		t.Fatal(err)
	}
	got := history.RecordRateByTopic["orders"]
	if valueAt(got, 0) != 100 || !math.IsNaN(got[historyIntervalCount]) || len(history.Warnings) > 0 {
		t.Errorf("without the last sample: %v, warnings %q", got, history.Warnings)
	}
	history, err = fetchFromMock(t, "", "", mockHandler(recent))
	if err != nil || len(history.Warnings) != 1 {
		t.Fatalf("with two hours of a day: %+v, %v", history, err)
	}
	messages.Check(t, "two hours of a day", history.Warnings[0])
	late.duplicateSeriesCount = 1
	if _, err = fetchFromMock(t, "", "", mockHandler(late)); err == nil {
		t.Fatal("duplicate series without the last sample are accepted")
	}
	messages.Check(t, "duplicate series", withoutPorts(err.Error()))
}

func TestWarningsAreReportedOnce(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for fields, count := range map[string]int{
		`"isPartial":true,"warnings":["a store did not answer"]`:    2,
		`"warnings":["bad\ntoken hunter2"]`:                         1,
		`"warnings":["PromQL info: metric might not be a counter"]`: 0,
	} {
		history, err := fetchFromMock(t, "hunter2", "", func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, `{"status":"success",`+fields+`,"data":{"resultType":"matrix","result":[]}}`)
		})
		if err != nil {
			t.Fatal(err)
		}
		text := strings.Join(history.Warnings, "\n")
		if len(history.Warnings) != count || strings.Contains(text, "hunter2") {
			t.Errorf("%s: got %q, want %d warnings without the token", fields, history.Warnings, count)
		} else if count > 0 {
			messages.Check(t, fields, text)
		}
	}
}

func TestHTTPErrorMessages(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	for _, c := range []struct {
		code           int
		location, body string
	}{
		{429, "", "<html>slow down</html>"},
		{502, "", "<html>bad gateway</html>"},
		{422, "", `{"status":"error","error":"too many samples"}`},
		{500, "", "cannot check ops:hunter2"},
		{404, "", ""},
		{401, "", "no org id\n"},
		{403, "", ""},
		{301, "/prom/api/v1/query_range", ""},
		{302, "/login?state=hunter2", ""},
		{307, "/api/v1/query_range", ""}, // This response redirects to itself, causing a redirect loop.
		{200, "", "<html>sign in</html>"},
	} {
		_, err := fetchFromMock(t, "ops:hunter2", "", func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", c.location)
			w.WriteHeader(c.code)
			_, _ = io.WriteString(w, c.body)
		})
		code := strconv.Itoa(c.code)
		if err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("HTTP %s: got %v, want an error without the password", code, err)
		} else {
			messages.Check(t, code, withoutPorts(err.Error()))
		}
	}
}

// TestTenantHeader checks that queries carry the tenant ID in X-Scope-OrgID, even after a 308
// redirect.
func TestTenantHeader(t *testing.T) {
	t.Parallel()
	history, err := fetchFromMock(t, "", "team-a|team-b", func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !strings.HasPrefix(r.URL.Path, "/prometheus/"):
			http.Redirect(w, r, "/prometheus"+r.URL.Path, http.StatusPermanentRedirect)
		case r.Header.Get("X-Scope-OrgID") != "team-a|team-b":
			http.Error(w, "no org id", http.StatusUnauthorized)
		default:
			mockHandler(mockTrafficMetric("kafka_topic_partition_current_offset"))(w, r)
		}
	})
	if err != nil || len(history.RecordRateByTopic) != 1 {
		t.Errorf("got %+v, %v", history, err)
	}
	if _, err := NewPrometheus("http://127.0.0.1", "", "a\r\nX-Other: b"); err == nil {
		t.Error("a tenant with a line break was accepted")
	}
}

// withoutPorts replaces the port of the mock server, which differs between runs.
func withoutPorts(text string) string {
	return regexp.MustCompile(`127\.0\.0\.1:\d+`).ReplaceAllString(text, "127.0.0.1:PORT")
}
