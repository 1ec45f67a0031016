package perftest

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/reports/objectives"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func testedCluster(t *testing.T) *scenario.Spec {
	t.Helper()
	spec, problems := parse.Scenario("prod.yaml", []byte(`
scenario: prod
duration: 30 s
runs: 8
cluster: {brokers: 6, racks: 3, hardware: m7g.xlarge}
topics: [{name: t, partitions: 6, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 100/s, record_size: 1 KiB}]
objectives:
  - p99(produce.latency) < 50 ms
  - p99(produce.latency) < 300 ms
  - p99(produce.latency) < 1 s
  - p50(produce.latency) < 50 ms
`), parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return spec
}

func summaryLine(records, quantiles string) []byte {
	return []byte("501 records sent, 100.1 records/sec (0.10 MB/sec), 9.0 ms avg latency, 300.0 ms max latency.\n" +
		records + " records sent, 100,000000 records/sec (0,10 MB/sec), 12,50 ms avg latency, 420,00 ms max latency, " +
		quantiles + " ms 99.9th.\r\n")
}

// verdicts lists the verdicts of a scenario, with a star for each caveat.
func verdicts(t *testing.T, spec *scenario.Spec, model string) string {
	t.Helper()
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	var words []string
	for _, o := range objectives.Evaluate(set, spec) {
		words = append(words, o.Verdict.String())
		if o.Verdict == result.Pass && o.Caveat != "" {
			words[len(words)-1] += "*"
		}
	}
	return strings.Join(words, " ")
}

func TestCalibrationReplacesTheCaveatWithTheMeasuredTail(t *testing.T) {
	messages := golden.NewMessages(t)
	spec := testedCluster(t)
	if got := verdicts(t, spec, "batch"); got != "inconclusive inconclusive pass pass" {
		t.Errorf("before the calibration: %s", got)
	}
	summary, err := ParseSummary(summaryLine("30000 steady state", "13 ms 50th, 14 ms 95th, 114 ms 99th, 190"))
	if err != nil || summary.Duration != 5*time.Minute || summary.RecordSize != 1049 {
		t.Fatal(summary, err)
	}
	daily := testedCluster(t)
	daily.Producers[0].Rate = scenario.RateCurve{
		Shape: scenario.DiurnalRate, Peak: 1000, Trough: 250, Period: 24 * time.Hour, Weekend: 1,
	}
	c, err := Fit(t.Context(), daily, summary)
	if err != nil {
		t.Fatal(err)
	}
	if (c.After.P50-summary.Latency.P50).Abs() > resolution || !matches(c.After.P99, summary.Latency.P99) {
		t.Error(c.Describe())
	}
	if rtt := c.Hardware.RTTCrossRack.Median; rtt > 2*time.Millisecond {
		t.Errorf("a round trip of %v would throttle replication", rtt)
	}
	paragraphs := strings.Split(c.Describe(), "\n\n")
	warning := paragraphs[len(paragraphs)-1]
	if !strings.Contains(warning, "10 %") {
		t.Errorf("no warning about a test with 10 %% of the load: %s", c.Describe())
	}
	messages.Check(t, "a light test", warning)
	var file bytes.Buffer
	if err := c.WriteProfile(&file); err != nil {
		t.Fatal(err)
	}
	h, _, problems := parse.HardwareProfile("profile.yaml", file.Bytes())
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for _, model := range []string{"batch", "flow"} {
		if got := verdicts(t, spec.WithHardware(h), model); got != "fail pass pass pass" {
			t.Errorf("%s model after the calibration: %s", model, got)
		}
	}
}

func TestUnusableTestsAreRejected(t *testing.T) {
	messages := golden.NewMessages(t)
	for _, c := range []struct{ records, quantiles string }{
		{"30000", ""},
		{"30000", "9 ms 50th, 8 ms 95th, 7 ms 99th, 6"},
		{"1000", "7 ms 50th, 8 ms 95th, 9 ms 99th, 20"},
		{"30000", "949 ms 50th, 1302 ms 95th, 1352 ms 99th, 1360"},
		{"30000", "1 ms 50th, 2 ms 95th, 3 ms 99th, 9"},
	} {
		summary, err := ParseSummary(summaryLine(c.records, c.quantiles))
		if err == nil {
			_, err = Fit(t.Context(), testedCluster(t), summary)
		}
		if err == nil {
			t.Errorf("%q: got no error", c.quantiles)
		} else {
			messages.Check(t, c.quantiles, err.Error())
		}
	}
}

func TestCalibratedTailOfFlowModelMatchesLongBatchRunForAnySeed(t *testing.T) {
	spec := testedCluster(t)
	h := *spec.Clusters[0].Brokers[0].Hardware
	h.WriteStall = scenario.Latency{Median: 50 * time.Millisecond, P99: 400 * time.Millisecond}
	spec.Duration = 15 * time.Minute
	spec.Replications = 1
	spec.Producers[0].Arrivals = scenario.EvenlySpacedArrivals
	p99 := func(model string) float64 {
		set, err := models.Simulate(t.Context(), spec.WithHardware(&h), models.Options{Plane: model, Workers: 1})
		if err != nil {
			t.Fatal(err)
		}
		latency, _ := set.Metric("produce.latency")
		return set.EstimateQuantile(latency, 0.99).Value
	}
	want := p99("batch")
	for spec.Seed = 1; spec.Seed <= 6; spec.Seed++ {
		if got := p99("flow"); !(got >= 0.9*want && got <= 1.1*want) {
			t.Errorf("seed %d: the p99 is %.3f s, want %.3f s", spec.Seed, got, want)
		}
	}
}
