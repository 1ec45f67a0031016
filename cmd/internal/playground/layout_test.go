package playground

import (
	"bytes"
	"cmp"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/compare/comparepage"
	"github.com/kafkasim/kafkasim/internal/compare/options"
	"github.com/kafkasim/kafkasim/internal/testsupport/browser"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/render"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// longNames has names of 42 characters, with and without places to break them.
var longNames = strings.NewReplacer(
	"ORDERS", "eu-west.checkout.order-state-changes.v2-rc",
	"CLICKS", "storefront_clickstream_enriched_sessions_2",
	"BILLING", "billing-reconciliation-service-eu-west-one",
	"SESSIONS", "StorefrontSessionAggregationConsumerGroup2",
).Replace(`scenario: BILLING
duration: 30 s
runs: 2
cluster: {brokers: 3, controllers: 1, zones: [a, b, c]}
topics:
  - {name: ORDERS, partitions: 1, replication_factor: 3, config: {min.insync.replicas: 2}}
  - {name: CLICKS, partitions: 3, replication_factor: 3}
producers:
  - {name: BILLING, topic: ORDERS, rate: 2/s, record_size: 1 KiB}
  - {name: SESSIONS, topic: CLICKS, rate: 20/s, record_size: 100 B, keys: {count: 100}, config: {acks: 1}}
consumers:
  - {group: BILLING, topics: [ORDERS], members: 1, processing: 1 ms}
  - {group: SESSIONS, topics: [CLICKS], members: 2, processing: 0.4 ms}
faults: [{at: 7 s, kind: broker_pause, target: broker 1, duration: 12 s}]
objectives: ["records.lost.acked{topic=CLICKS} == 0"]
`)

// simulateCrowdedDay returns a day of longNames whose lag spans many powers of ten, which crowds its axes.
func simulateCrowdedDay(t *testing.T) *result.Set {
	t.Helper()
	text := strings.NewReplacer("duration: 30 s", "duration: 24 h", "at: 7 s", "at: 12 h",
		"rate: 20/s", "rate: {shape: diurnal, peak: 6000/s, peak_to_trough: 5}").Replace(longNames)
	spec, problems := parse.Scenario("day.yaml", []byte(text), parse.Options{})
	if spec == nil {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: modelname.Flow})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestPagesWithLongNamesAreReadable(t *testing.T) {
	page := browser.New(t)
	config := testConfig()
	config.Source = []byte(longNames)
	s := New(config)
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)

	u := user{Page: page, t: t}
	u.Open(s.URL(server.Listener.Addr()))
	u.waitForRun()
	for _, label := range []string{"Why", "Trade-off"} {
		u.expectText("#fix:not([hidden])", label)
	}
	u.CheckLayout("long-names-playground", 10)
	u.Click("#apply-fix")
	u.WaitFor("#comparison")
	u.waitForRun()

	var compared []options.Option
	for i, name := range []string{"today", "acks-all-for-the-producers-of-the-sessions"} {
		r := s.cache.results[i]
		compared = append(compared, options.Option{Name: name, Heading: name, Spec: r.spec, Set: r.set})
	}
	u.Click("#show-yaml") // The editor takes almost half of the width.
	u.CheckLayout("long-names-editor", 10)

	var report, comparison bytes.Buffer
	err := cmp.Or(render.WriteHTML(&report, simulateCrowdedDay(t)),
		comparepage.Report(options.NewTable(options.Input{Options: compared})).WriteHTML(&comparison))
	if err != nil {
		t.Fatal(err)
	}
	u.openPage("long-names-report", report.Bytes())
	u.CheckLayout("long-names-report", 10)
	u.openPage("long-names-comparison", comparison.Bytes())
	u.CheckLayout("long-names-comparison", 2)
}

// openPage opens a page as a file, which is kept in $PAGES if that is set.
func (u user) openPage(name string, html []byte) {
	path := filepath.Join(cmp.Or(os.Getenv("PAGES"), u.t.TempDir()), name+".html")
	if err := os.WriteFile(path, html, 0o600); err != nil {
		u.t.Fatal(err)
	}
	u.Open("file://" + path)
}
