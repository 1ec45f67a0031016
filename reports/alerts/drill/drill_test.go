package drill

import (
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/alerts"
	"github.com/kafkasim/kafkasim/reports/alerts/quality"
	"github.com/kafkasim/kafkasim/scenarios"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestAThresholdPartsDeploysFromFailures: a deploy brings a lag of 5,000 for four scrapes above the usual 100, and a failure
// 1,000 more at each scrape. A for: that outlasts the deploy leaves the widest gap.
func TestAThresholdPartsDeploysFromFailures(t *testing.T) {
	t.Parallel()
	const rows, inTime = 40, 19
	day, failure := slices.Repeat([]float64{100}, 100), make([]float64, rows)
	copy(day[50:], []float64{5000, 5000, 5000, 5000})
	for k := range failure {
		failure[k] = 1000 * float64(k)
	}
	x := &fitting{signal: signal{kind: tooHigh}}
	x.days, x.failures = []profile{x.profileOf(day, 0, len(day), rows)}, [][]profile{{x.profileOf(failure, 0, inTime, rows)}}
	x.choose([]sighting{{0, 0}}, inTime)
	// Rows from 5 on are quiet at 150. Up to 17 the failure stays clearly above that: (18 − 17) · 1,000.
	if x.row != 11 || x.limit() != 600 {
		t.Errorf("for %d scrapes above %v, want 11 and 600", x.row, x.limit())
	}
	always := &fitting{signal: signal{kind: state}}
	always.days = []profile{always.profileOf(day, 0, len(day), rows)}
	if always.choose(nil, inTime); always.row != -1 {
		t.Errorf("what is true all day has a rule that waits for %d scrapes", always.row)
	}
}

// TestWrittenRulesAndWellKnownOnes has a producer with acks=1, which loses records when its leader pauses for less long
// than a restart takes.
func TestWrittenRulesAndWellKnownOnes(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("it simulates fifteen failures and six days")
	}
	spec, problems := scenarios.Parse("shop", []byte(`scenario: shop
duration: 24 h
cluster: {brokers: 3}
topics: [{name: orders, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: checkout, topic: orders, rate: {shape: diurnal, peak: 60/s, peak_to_trough: 3, period: 24 h}, record_size: 100 B, config: {acks: 1}}]
consumers: [{group: billing, topics: [orders], members: 3, processing: {time: 10 ms}}]
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	d, err := New(t.Context(), spec, Options{Within: 4 * time.Minute, Days: 2, Runs: 1, Stock: &models.Stock{}})
	if err != nil {
		t.Fatal(err)
	}
	text, q, err := d.Write(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range q.Failures {
		said := slices.ContainsFunc(q.Limits, func(words string) bool { return strings.Contains(words, f.Name) })
		if brief := strings.Contains(f.Name, "pauses") || strings.Contains(f.Name, "is back"); f.Matters && f.Noticed == said || !brief && !f.Noticed {
			t.Errorf("%s (%s): noticed is %v, and a sentence on it %v", f.Name, f.Harm, f.Noticed, said)
		}
	}
	if q.False() > 0 || len(q.Failures) < 13 || len(q.Rules) != 10 {
		t.Errorf("%v false alarms a month by %d rules, %d failures; not simulated: %v", q.False(), len(q.Rules), len(q.Failures), q.Skipped)
	}
	checkQuietDuringReassignment(t, text)

	rules, _ := alerts.Read([]scenario.RuleFile{{Text: `groups: [{name: g, rules: [
  {alert: Loud, expr: sum(kafka_consumergroup_lag) > 1, for: 1m},
  {alert: ByBroker, expr: kafka_server_replicamanager_underreplicatedpartitions > 0},
  {alert: ByPartition, expr: kafka_cluster_partition_underreplicated > 0},
  {alert: Clock, expr: vector(time() % 86400) > 1200}]}]`}})
	if q, err = d.Judge(t.Context(), rules); err != nil {
		t.Fatal(err)
	}
	dead := q.Failures[slices.IndexFunc(q.Failures, func(f quality.Failure) bool { return f.Name == "all consumers die" })]
	if !q.Rules[0].Always || dead.Noticed || q.Rules[1].False == 0 || len(q.Same) != 1 || !slices.Equal(q.Same[0], []string{"ByBroker", "ByPartition"}) ||
		math.IsNaN(float64(q.Failures[0].First.After.P50)) {
		t.Errorf("a rule that always fires tells of nothing, and two on the ISR say the same and fire at restarts; got %+v", q)
	}
	if q.Tells(3) {
		t.Errorf("a rule that fires 20 min into any run is credited with a failure; got %+v", q.Failures)
	}

	promtool, err := exec.LookPath("promtool")
	if err != nil {
		t.Skip("promtool is not installed")
	}
	file := filepath.Join(t.TempDir(), "rules.yaml")
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), promtool, "check", "rules", "--lint-fatal", file).CombinedOutput(); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}

// checkQuietDuringReassignment fails if a generated rule fires for a healthy cluster with a KIP-848
// group and a reassignment that lasts longer than any rule's for period.
func checkQuietDuringReassignment(t *testing.T, generated string) {
	t.Helper()
	const control = `  - {name: control, rules: [{alert: Reassigning, for: 10m, expr: kafka_topic_partition_under_replicated_partition > 0}]}`
	rules, problems := alerts.Read([]scenario.RuleFile{{Text: generated + control}})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	spec, problems := scenarios.Parse("shop", []byte(`scenario: shop
duration: 1 h
replications: 1
cluster: {brokers: 4}
topics: [{name: orders, partitions: 3, replication_factor: 3, config: {min.insync.replicas: 2}}]
producers: [{name: checkout, topic: orders, rate: 40/s, record_size: 10 KB, config: {acks: 1}}]
consumers: [{group: billing, topics: [orders], members: 3, protocol: consumer, processing: {time: 10 ms}}]
faults: [{at: 30 min, kind: reassign, topics: [orders], to: [2, 3, 4], throttle: 400 KB/s}]
`), nil)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: "flow", Workers: 1, Incidents: 1, Alerts: rules.Evaluate})
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range result.ByName(set.Alerts) {
		if (a.Fired > 0) != (a.Rule == "Reassigning") || a.Blind {
			t.Errorf("during a reassignment, %s fired in %d runs; it has no series: %v", a.Rule, a.Fired, a.Blind)
		}
	}
}
