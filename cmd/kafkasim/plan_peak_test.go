package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/sizing"
)

const blackFridayScenario = "testdata/black-friday.yaml"

// peakAnswer holds the keys of capacity.PeakJSON that the tests read.
type peakAnswer struct {
	Holds              bool
	Limits             []planpage.LimitJSON
	Changes, Providers []planpage.ChangeJSON
	Bill               struct{ Price float64 }
}

func planPeak(t *testing.T, path string, args ...string) (answer peakAnswer, exitCode int) {
	t.Helper()
	got := executeCommand(models.Simulate,
		slices.Concat([]string{"plan", "--cluster", path, "--json", "-", "--max-time", "1h"}, args)...)
	if err := json.Unmarshal([]byte(got.stdout), &answer); err != nil {
		t.Fatalf("%v: %+v", err, got)
	}
	return answer, got.exitCode
}

func setFlags(overrides []string) (flags []string) {
	for _, o := range overrides {
		flags = append(flags, "--set", o)
	}
	return flags
}

// generatePeakQuestion returns a cluster that usually holds today, and the flags of a peak.
func generatePeakQuestion(seed int) (text string, flags []string) {
	r := rand.New(rand.NewPCG(uint64(seed), 0))
	pick := func(values ...float64) float64 { return builder.Pick(r, values...) }
	machines := []struct {
		name    string
		diskMBs float64 // sustained write rate
	}{
		{"kafka.m5.large", 81},
		{"kafka.m7g.large", 78},
		{"kafka.m7g.xlarge", 156},
		{"m7g.xlarge", 125},
		{"m6i.large", 81},
		{"i3en.xlarge", 250},
		{"express.m7g.large", 48},
	}
	m := builder.Pick(r, machines...)
	brokers := pick(3, 3, 6)
	topics := 1 + r.IntN(3)
	total, hours := m.diskMBs*brokers/3*pick(0.1, 0.25, 0.4, 0.6), pick(2, 6, 24)
	disk := fmt.Sprintf(", disk: %.0f GB", math.Ceil(total*3.6*hours*3/brokers/pick(0.2, 0.4, 0.6))+200)
	switch {
	case strings.HasPrefix(m.name, "express"):
		disk = ""
	case strings.HasPrefix(m.name, "i3en"):
		disk = ", disk: 2500 GB"
		hours = 2
	}
	var topicLines, producers, groups []string
	for i := range topics {
		rate, size, partitions := total/float64(topics), pick(2, 5, 10), pick(6, 12, 24)
		curve := fmt.Sprintf("%.2f MB/s", rate)
		keys := ""
		if r.IntN(2) == 0 {
			curve = fmt.Sprintf("{shape: diurnal, peak: %s, peak_to_trough: 3}", curve)
		}
		if r.IntN(4) == 0 {
			keys = fmt.Sprintf(", keys: {count: 10000, skew: %g}", pick(0, 0.8))
		}
		members := partitions / pick(1, 2, 3)
		scaler := ""
		if r.IntN(5) == 0 {
			scaler = fmt.Sprintf(", autoscaler: {kind: keda, lag_threshold: 1000, min: 2, max: %.0f}", members)
		}
		topicLines = append(
			topicLines, fmt.Sprintf("{name: t%d, partitions: %.0f, replication_factor: 3, "+
				"config: {min.insync.replicas: 2, retention.ms: %.0f}}", i, partitions, hours*3.6e6),
		)
		producers = append(
			producers, fmt.Sprintf("{name: p%d, topic: t%[1]d, instances: 6, record_size: %.0f KB, rate: %s%s}",
				i, size, curve, keys),
		)
		groups = append(
			groups, fmt.Sprintf("{group: g%d, topics: [t%[1]d], members: %.0f, processing: {time: %.4f ms}%s}",
				i, members, pick(0.1, 0.3, 0.5)*members*size/rate, scaler),
		)
	}
	var d builder.Document
	d.Linef("scenario: generated\nduration: 24 h\nruns: 6")
	d.Linef("cluster: {brokers: %.0f, racks: 3, controllers: 3, logs: full, hardware: {profile: %s%s}}",
		brokers, m.name, disk)
	d.List("topics", topicLines...)
	d.List("producers", producers...)
	d.List("consumers", groups...)
	if r.IntN(4) == 0 {
		d.Linef("faults: [{at: 12 h, kind: broker_crash, target: broker 1, duration: 10 min}]")
	}
	objectives := "max(produce.stall) < 60 s, max(lag.time) < 5 min"
	if disk != "" {
		objectives += ", max(disk.used) < 85 %"
	}
	flags = []string{"--traffic", fmt.Sprint(pick(1.5, 2, 3, 5), "x")}
	if duration := pick(0, 16, 48); duration > 0 {
		flags = append(flags, "--for", fmt.Sprint(duration, "h"))
	}
	d.Linef("objectives: [%s]", objectives)
	return d.YAML(), flags
}

// TestFirstChangeMakesGeneratedClustersHold checks the answers of `plan --traffic` with `run --traffic`. The runs have
// another seed than the simulations of plan.
func TestFirstChangeMakesGeneratedClustersHold(t *testing.T) {
	t.Parallel()
	const answerHolds = "the answer holds"
	changed := 0
	s := survey.New(t, effort.Counts{First: 1, Long: 1})
	for _, seed := range s.Seeds {
		dir := t.TempDir()
		text, flags := generatePeakQuestion(seed)
		writeFileUnder(t, dir, "s.yaml", text)
		path := filepath.Join(dir, "s.yaml")
		answer, code := planPeak(t, path, flags...)
		switch {
		case answer.Holds && code == exitOK:
		case !answer.Holds && code == exitObjectiveFailed && len(answer.Changes) > 0 && answer.Changes[0].IsConfirmed:
			changed++
			flags = append(flags, setFlags(answer.Changes[0].Overrides)...)
		default:
			s.Check(t, seed, answerHolds, "no confirmed change")
			t.Logf("seed %d: plan %v exits with %d, holds is %t, and the changes are %+v\n%s",
				seed, flags, code, answer.Holds, answer.Changes, text)
			continue
		}
		t.Logf("seed %d: %v", seed, flags)
		got := executeWithoutSearch(models.Simulate,
			slices.Concat([]string{"run", path, "--seed", "2", "--quiet"}, flags)...)
		gap := ""
		if got.exitCode != exitOK {
			gap = "the run does not pass"
			t.Logf("seed %d: run %v exits with %d\n%s%s%s", seed, flags, got.exitCode, text, got.stdout, got.stderr)
		}
		s.Check(t, seed, answerHolds, gap)
	}
	if changed == 0 && !effort.IsMeasuring() {
		t.Error("no cluster needed a change, so none was checked")
	}
}

func TestOtherProvidersCostAsMuchAsTheirPlans(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	writeFileUnder(t, dir, "s.yaml", `scenario: tiered
duration: 24 h
cluster: {brokers: 6, racks: 3, controllers: 3, hardware: {profile: m7g.2xlarge, disk: 2 TB}, config: {remote.log.storage.system.enable: true}}
topics: [{name: t, partitions: 60, replication_factor: 3, config: {retention.ms: 57600000, remote.storage.enable: true, local.retention.ms: 7200000}}]
producers: [{name: app, topic: t, instances: 12, record_size: 10 KB, rate: 50 MB/s}]
consumers: [{group: g, topics: [t], members: 30, processing: 0.1 ms}]
`)
	path := filepath.Join(dir, "s.yaml")
	answer, _ := planPeak(t, path, "--traffic", "3x", "--no-proof", "--provider", "msk,msk-express,azure")
	if len(answer.Providers) != 3 {
		t.Fatalf("%+v", answer.Providers)
	}
	for _, c := range answer.Providers {
		want := mustPlan(t, nil, "--no-proof --set producers.app.rate=150MB/s --provider "+c.Provider, path).Plans[0]
		// The page enlarges volumes for open segments, which the plan estimates more roughly.
		if !(math.Abs(c.Price/want.MonthlyPrice-1) <= 0.01) ||
			!slices.Contains(c.Overrides, fmt.Sprint("cluster.brokers=", want.BrokerCount)) {
			t.Errorf("the page has %+v, but the plan has %d %s for %.0f",
				c, want.BrokerCount, want.InstanceType, want.MonthlyPrice)
		}
		if strings.Contains(c.Words, "minimum for tiered storage") != (c.Provider == "msk") {
			t.Errorf("only MSK Standard has a minimum retention: %s", c.Words)
		}
	}
}

func TestBlackFridayIsCalculated(t *testing.T) {
	t.Parallel()
	const path = blackFridayScenario
	peak := []string{"--traffic", "3x", "--for", "4d", "--no-proof"}
	answer, code := planPeak(t, path, peak...)
	if answer.Holds || code != exitObjectiveFailed || len(answer.Changes) == 0 {
		t.Fatalf("exit code %d: %+v", code, answer)
	}
	// fraud-scoring needs 6 ms for each of 1,000 records/s, and has 12 consumers. Keys spread evenly.
	i := slices.IndexFunc(answer.Limits, func(l planpage.LimitJSON) bool { return l.Kind == sizing.GroupMembers })
	if l := answer.Limits[i]; !strings.Contains(l.Name, "fraud-scoring") || !(math.Abs(l.Traffic-2) <= 0.1) {
		t.Errorf("the first group's limit is %+v, want fraud-scoring at about 2", l)
	}
	if !slices.IsSortedFunc(answer.Limits, func(a, b planpage.LimitJSON) int {
		return cmp.Compare(a.Traffic, b.Traffic)
	}) ||
		!slices.IsSortedFunc(answer.Changes, func(a, b planpage.ChangeJSON) int {
			return cmp.Compare(a.Price, b.Price)
		}) {
		t.Errorf("the limits or the changes are not sorted: %+v", answer)
	}
	for _, c := range answer.Changes {
		enlargesDisks := slices.ContainsFunc(c.Overrides, func(o string) bool {
			return strings.HasPrefix(o, "cluster.hardware.disk=")
		})
		staysHigher := c.PriceAfterwards > answer.Bill.Price+1
		if staysHigher != enlargesDisks || !(c.Price > c.PriceAfterwards) {
			t.Errorf("only larger disks are paid for after the peak, but today's bill is %.0f and the change is %+v",
				answer.Bill.Price, c)
		}
		if strings.Contains(strings.Join(c.Overrides, " "), "retention") {
			t.Errorf("%v deletes data", c.Overrides)
		}
		after, code := planPeak(t, path, slices.Concat(peak, setFlags(c.Overrides))...)
		if !after.Holds || code != exitOK {
			t.Errorf("%v is incomplete: %+v", c.Overrides, after.Limits[0])
		}
	}
}

func TestBlackFridayChangesMeetTheObjectives(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	const path = blackFridayScenario
	// Sampling the latency of a group takes seconds, so only the busiest of the twenty remains.
	const group = "{group: fraud-scoring, topics: [orders], members: 12, client: librdkafka, processing: 6 ms}"
	peak := []string{"--traffic", "3x", "--for", "4d", "--set", "consumers=[" + group + "]"}
	answer, _ := planPeak(t, path, peak...)
	if len(answer.Changes) == 0 {
		t.Fatalf("%+v", answer)
	}
	for _, c := range answer.Changes {
		// The file has two runs, but a limit on a maximum needs six to pass.
		got := executeWithoutSearch(models.Simulate,
			slices.Concat([]string{"run", path, "--runs", "6"}, peak, setFlags(c.Overrides))...)
		if !c.IsConfirmed || got.exitCode != exitOK {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
