package agreement

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// An order states how the stored nines of a rung compare with those of the first.
type order uint8

const (
	same order = iota
	lower
	notHigher
	notLower
)

const (
	replicasKey = "topics.orders.replication_factor="
	minISRKey   = "topics.orders.config.min.insync.replicas="
	unclean     = "topics.orders.config.unclean.leader.election.enable=true"
	acksOne     = "producers.shop.config.acks=1"
	kafka3      = `cluster.kafka="3.9"`
)

var rungs = []struct {
	name    string
	order   order
	changes []string
}{
	{"The start", same, nil},
	{"With a consumer", same, []string{"consumers=[{group: g, topics: [orders], members: 1, processing: 0.1 ms}]"}},
	{"Without network failures", notLower, []string{"faults.0.include=[producers]"}},
	{"Four replicas and a minimum ISR of 3", notLower, []string{replicasKey + "4", minISRKey + "3"}},
	{"Four replicas", lower, []string{replicasKey + "4"}}, // Two in one zone then form a full ISR; see docs/years.md.
	{"Unclean elections", notHigher, []string{unclean}},
	{"Two replicas", lower, []string{replicasKey + "2"}},
	{"`acks=1`", lower, []string{acksOne}},
	{"One zone", lower, []string{"cluster.zones=1"}},
	{"Kafka 3.9", lower, []string{kafka3}},
	{"A minimum ISR of 1", lower, []string{minISRKey + "1"}},
	{"One replica", lower, []string{replicasKey + "1", minISRKey + "1"}},
}

func parseRung(t *testing.T, file string, runs int, changes []string) *scenario.Spec {
	t.Helper()
	var overrides []scenario.Override
	for _, change := range changes {
		path, value, _ := strings.Cut(change, "=")
		overrides = append(overrides, scenario.Override{Path: path, Value: value})
	}
	return parseFile(t, "testdata/ladder/"+file, runs, 1, overrides)
}

func simulateRung(t *testing.T, spec *scenario.Spec, options models.Options) *result.Set {
	t.Helper()
	options.Workers = runtime.GOMAXPROCS(0)
	set, err := models.Simulate(t.Context(), spec, options)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// TestLadder changes one setting at a time, and writes the table in docs/years.md.
func TestLadder(t *testing.T) {
	t.Parallel()
	effort.Long(t)
	options := models.Options{Cache: new(models.Cache)}
	disks := [][]string{nil, {"cluster.hardware=m7g.xlarge", "faults.0.fleet=aws_ebs"}}
	first := make([]*result.Metric, len(disks))

	var table strings.Builder
	table.WriteString("| Change | Local disks | Network disks |\n|---|--:|--:|\n")
	for _, r := range rungs {
		table.WriteString("| " + r.name)
		for d, disk := range disks {
			spec := parseRung(t, "base.yaml", 2, slices.Concat(disk, r.changes))
			m, _ := simulateRung(t, spec, options).Metric(metricname.DurabilityStoredNines)
			first[d] = cmp.Or(first[d], m)
			t.Logf("%s %v: %.2f %.2f", r.name, disk, m.Mean, m.CI95)

			isLower, isHigher := m.CI95.IsBelow(first[d].CI95), first[d].CI95.IsBelow(m.CI95)
			if holds := [...]bool{
				same:      !isLower && !isHigher,
				lower:     isLower,
				notHigher: !isHigher,
				notLower:  !isLower,
			}; !holds[r.order] {
				t.Errorf("%s %v is out of order with %.2f", r.name, disk, first[d].CI95)
			}
			switch {
			case m.CI95.Low > result.MaxMeaningfulNines:
				table.WriteString(" | over 12")
			case m.Mean-m.CI95.Low <= 0.2 && m.CI95.High-m.Mean <= 0.2:
				fmt.Fprintf(&table, " | %.1f", m.Mean)
			default:
				t.Errorf("%s %v is not known to ± 0.2 nines", r.name, disk)
			}
		}
		table.WriteString(" |\n")
	}
	golden.Section(t, "../../docs/years.md", "ladder", table.String())
}

// TestCalculatedLossesMatchBatchModel compares the stored nines with plain simulation. With 100 losses, the latter has a
// standard error of about 0.05 nines.
func TestCalculatedLossesMatchBatchModel(t *testing.T) {
	effort.MeasureOnce(t)
	const networkDisks = "faults.0.kind=machine_loss"
	for name, c := range map[string]struct {
		runs     int
		priorCut time.Duration // of the first fault; only fleets can set it in a file
		changes  []string
	}{
		"start":                      {400, 0, nil},
		"two replicas":               {550, 0, []string{replicasKey + "2", "faults.0.mtbf=2 h"}},
		"min ISR 1":                  {300, 0, []string{minISRKey + "1"}},
		"Kafka 3.9":                  {300, 0, []string{kafka3}},
		"unclean":                    {300, 0, []string{unclean}},
		"acks=1":                     {300, 0, []string{acksOne}},
		"network disks, min ISR 1":   {250, 0, []string{networkDisks, minISRKey + "1"}},
		"combined controllers":       {500, 0, []string{"cluster.controllers=0"}},
		"isolated leader, min ISR 1": {400, 2 * time.Minute, []string{minISRKey + "1", "faults=[{process: exponential, each: broker, mtbf: 8 h, kind: disk_loss, duration: 2 min}]"}},
	} {
		t.Run(name, func(t *testing.T) {
			spec := parseRung(t, "frequent.yaml", c.runs, c.changes)
			spec.Faults[0].Process.PriorCut = c.priorCut
			plain := simulateRung(t, spec, models.Options{Plane: modelname.Batch})
			calculated := simulateRung(t, spec, models.Options{Plane: modelname.Yearly})
			losses := len(
				slices.DeleteFunc(
					valuesPerRun(plain, metricname.RecordsTruncated),
					func(n float64) bool { return n == 0 },
				),
			)
			want, got := plain.MeanOrZero(
				metricname.DurabilityStoredNines,
			), calculated.MeanOrZero(
				metricname.DurabilityStoredNines,
			)

			t.Logf("%d runs with a loss give %.2f nines, and the calculation %.2f", losses, want, got)
			if losses < 100 || !(math.Abs(got-want) <= 0.15) {
				t.Error("want 100 losses, and the same nines within 0.15")
			}
		})
	}
}
