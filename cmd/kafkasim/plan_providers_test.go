package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/plan/planpage"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/work"
)

func mustPlan(
	t *testing.T,
	simulate models.Simulator,
	flags string,
	more ...string,
) (decoded planpage.RecommendationJSON) {
	t.Helper()
	got := executeCommand(simulate, append(strings.Fields("plan --quiet --json - "+flags), more...)...)
	if err := json.Unmarshal([]byte(got.stdout), &decoded); err != nil || got.exitCode != exitOK {
		t.Fatalf("%v: %+v", err, got)
	}
	return decoded
}

func TestProviderThatFailsItsSimulationIsNotRecommended(t *testing.T) {
	t.Parallel()
	const flags = "--in 20MB/s --provider all"
	calculated := mustPlan(t, nil, flags, "--no-proof").Plans
	if len(calculated) != 5 || !slices.IsSortedFunc(calculated, func(a, b planpage.ClusterPlanJSON) int {
		return int(a.MonthlyPrice - b.MonthlyPrice)
	}) {
		t.Fatalf("want five providers, cheapest first: %+v", calculated)
	}
	simulated := mustPlan(t, func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if spec.Clusters[0].Brokers[0].Hardware.InstanceType() == calculated[0].InstanceType {
			return simulatorOverloadedBelow(1000)(ctx, spec, o)
		}
		return simulatorOverloadedBelow(0)(ctx, spec, o)
	}, flags).Plans
	if simulated[0].Provider != calculated[1].Provider || simulated[4].Provider != calculated[0].Provider ||
		simulated[4].Simulation.Passed {
		t.Errorf("%s is first and %s is last", simulated[0].Provider, simulated[4].Provider)
	}
}

func TestPlansOfOtherProvidersDoNotHoldWithoutTheirYear(t *testing.T) {
	t.Parallel()
	simulate := func(_ context.Context, spec *scenario.Spec, _ models.Options) (*result.Set, error) {
		return healthyDay(spec, 30), nil
	}
	_, decoded := executePlan(t, simulate, "plan", "--in", "20MB/s", "--provider", "all", "--quiet",
		"--objective", "durability.acked.nines >= 5")
	if second := decoded.Plans[1].Simulation; second.Passed || second.FailureReason != "" {
		t.Errorf("got %+v, want a plan that neither holds nor fails", second)
	}
}

func TestOptimizedPlanIsLastSavingStepAndIsSimulated(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	const flags = "--in 100MB/s --swing 5 --groups 2 --compressible 2 --provider msk"
	steps := mustPlan(t, nil, flags, "--no-proof").CheaperPlansWithTradeOffs
	optimized := mustPlan(t, func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if !strings.Contains(spec.Text, "peak: 50 MB/s") || !spec.HasFollowerFetching() ||
			spec.Groups[0].Autoscaler == nil || spec.Topics[0].Config.Tiered.LocalRetentionTime.Hours() != 4 {
			t.Errorf("the simulation lacks a saving:\n%s", spec.Text)
		}
		return simulatorOverloadedBelow(0)(ctx, spec, o)
	}, flags, "--optimize")
	if last := steps[len(steps)-1]; last.Step != 4 || last.MonthlyPrice != optimized.Plans[0].MonthlyPrice {
		t.Errorf("step %d costs %g, and the optimized plan %g",
			last.Step, last.MonthlyPrice, optimized.Plans[0].MonthlyPrice)
	}
	if optimized.Plans[0].Simulation == nil {
		t.Error("the optimized plan was not simulated")
	}
	messages.Check(t, "answer", optimized.Headline)
}

func TestEmittedFilesImportAsPlannedCluster(t *testing.T) {
	t.Parallel()
	describe := func(path string) (string, *scenario.Hardware) {
		spec, problems := parse.Scenario(path, []byte(mustReadFile(t, path)), parse.Options{
			ReadFile: func(name string) ([]byte, error) {
				if !filepath.IsAbs(name) {
					name = filepath.Join(filepath.Dir(path), name)
				}
				return os.ReadFile(name)
			},
		})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		c := &spec.Clusters[0]
		topic := &spec.Topics[0]
		h := c.Brokers[0].Hardware
		if strings.HasPrefix(h.Name, "express.") {
			c.Config.ReplicaFetchers = 0 // MSK manages this setting.
		}
		// Azure provisions whole MB/s instead of MiB/s, so the throughput is compared in steps of 10 MB/s.
		return fmt.Sprintln(c.Version, len(c.Brokers), c.Controllers, len(c.AllRacks()), c.Config.ReplicaFetchers,
			c.Config.NetworkThreads,
			h.InstanceType(), int(h.DiskWrite/10e6), topic.Name, topic.Partitions, topic.ReplicationFactor,
			topic.Config), h
	}
	for _, flags := range []string{
		"--provider aws --emit strimzi --autoscale --swing 3", "--provider gcp --emit strimzi --read-from nearest",
		"--provider azure --machines *D16* --emit strimzi",
		"--provider msk --machines m7g.4xlarge --emit terraform", "--provider msk-express --emit terraform",
		"--provider aws --machines m7g.4xlarge --emit strimzi --local-retention 2h",
		"--provider msk --machines m7g.4xlarge --emit terraform --local-retention 2h",
	} {
		dir := t.TempDir()
		out := filepath.Join(dir, "out")
		planned := filepath.Join(dir, "planned.yaml")
		imported := filepath.Join(dir, "imported.yaml")
		best := mustPlan(t, nil, "--in 150MB/s --retention 1d --no-proof "+flags, "--out", out, "--write",
			planned).Plans[0]
		if got := executeCommand(nil, "init", "--from", out, imported); got.exitCode != exitOK {
			t.Fatalf("%s: %+v", flags, got)
		}
		want, _ := describe(planned)
		if got, h := describe(imported); got != want || float64(h.Disk) != best.DiskBytes {
			t.Errorf("%s: disk %d, want %.0f\n got %swant %s", flags, h.Disk, best.DiskBytes, got, want)
		}
	}
}

func TestBillUsesSimulatedConsumersAndBestPassingInstanceType(t *testing.T) {
	t.Parallel()
	const flags, consumers = "--in 100MB/s --swing 5 --groups 4 --provider aws,msk --optimize --safety", 50
	first := mustPlan(t, nil, flags, "--no-proof").Plans[0]
	got := mustPlan(t, func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		if spec.Clusters[0].Brokers[0].Hardware.InstanceType() == first.InstanceType {
			return simulatorOverloadedBelow(1000)(ctx, spec, o)
		}
		set, err := simulatorOverloadedBelow(0)(ctx, spec, o)
		set.Years = yearWithNines(1)
		set.Metrics = append(set.Metrics, result.Metric{Name: "consumers.time", Mean: consumers * 86400})
		slices.SortFunc(set.Metrics, func(a, b result.Metric) int { return strings.Compare(a.Name, b.Name) })
		return set, err
	}, flags)
	if best := got.Plans[0]; best.Provider != first.Provider || best.InstanceType == first.InstanceType {
		t.Errorf("%s failed, and %s is recommended", first.InstanceType, best.InstanceType)
	}
	for _, p := range []planpage.ClusterPlanJSON{
		got.Plans[0], got.SafetyOptions[2].Cluster, got.AppliedSavings[len(got.AppliedSavings)-1],
	} {
		if !(math.Abs(p.ConsumersPrice-consumers*720*0.0408) <= 0.01) {
			t.Errorf("the consumers cost %g", p.ConsumersPrice)
		}
	}
}

func TestWrittenPlanHasSameBillAsExistingCluster(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{"aws", "msk", "msk-express", "gcp", "azure"} {
		path := filepath.Join(t.TempDir(), "planned.yaml")
		best := mustPlan(t, nil,
			"--in 150MB/s --swing 3 --groups 4 --retention 3d --no-proof --optimize --provider "+provider, "--write",
			path).Plans[0]
		var existing planpage.ClusterJSON
		got := executeCommand(nil, "plan", "--cluster", path, "--json", "-")
		if err := json.Unmarshal([]byte(got.stdout), &existing); err != nil {
			t.Fatalf("%v: %+v", err, got)
		}
		if !(math.Abs(existing.Bill.MonthlyPrice/best.MonthlyPrice-1) <= 0.01) { // Only the volumes may differ.
			t.Errorf("%s: planned for %g, read back as %g", provider, best.MonthlyPrice, existing.Bill.MonthlyPrice)
		}
		for i, line := range existing.Bill.CostItems {
			// The file has no disk size, so volumes of 400 GiB or more may differ by one step of 10 GiB.
			if !(math.Abs(line.Price-best.CostItems[i].Price) <= 0.03*line.Price) {
				t.Errorf("%s: planned %v, read back as %v", provider, best.CostItems[i], line)
			}
		}
	}
}

// yearWithNines returns a year with the given stored nines without the human error.
func yearWithNines(nines int) *result.YearlyResult {
	return &result.YearlyResult{HumanError: &result.HumanErrorEffect{
		OtherNines: map[string]result.NinesEstimate{"durability.stored.nines": {Mean: float64(nines)}},
	}}
}

// The fake simulator encodes the cluster that it receives in the nines that it reports.
func TestSafetyOptionsAreSimulatedAsPriced(t *testing.T) {
	t.Parallel()
	options := mustPlan(t, func(ctx context.Context, spec *scenario.Spec, o models.Options) (*result.Set, error) {
		set, err := simulatorOverloadedBelow(0)(ctx, spec, o)
		if _, err := models.ChooseModel(spec, "auto"); err != nil {
			t.Error(err)
		}
		code := 1000*len(spec.Clusters[0].Brokers) + 100*len(spec.Clusters[0].AllRacks()) +
			10*spec.Topics[0].ReplicationFactor
		if spec.Producers[0].Config.Acks == scenario.AcksLeader {
			code++
		}
		set.Years = yearWithNines(code)
		return set, err
	}, "--in 100MB/s --safety").SafetyOptions
	for i, want := range []int{330, 331, 320, 130, 330} {
		o := &options[i]
		if int(o.Durability.Nines) != 1000*o.Cluster.BrokerCount+want ||
			o.Cluster.InstanceType != options[0].Cluster.InstanceType {
			t.Errorf("%s is priced with %d %s, but simulated as %g",
				o.Name, o.Cluster.BrokerCount, o.Cluster.InstanceType, o.Durability.Nines)
		}
	}
}

func TestSafetyOptionsTradePriceForLosses(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	options := mustPlan(t, models.Simulate,
		"--in 1MB/s --record 20KB --retention 1d --groups 0 --machines m7g.large --safety").SafetyOptions
	planned := options[0]
	acks := options[1]
	replicas := options[2]
	zone := options[3]
	standby := options[4]
	for _, o := range []planpage.SafetyOption{acks, replicas, zone} {
		if o.Durability.IsLowerBound || !(planned.Durability.Nines > o.Durability.Nines+1) ||
			!(o.Cluster.MonthlyPrice <= planned.Cluster.MonthlyPrice) {
			t.Errorf("%s has %g nines for %.0f, and the plan %g for %.0f",
				o.Name, o.Durability.Nines, o.Cluster.MonthlyPrice, planned.Durability.Nines,
				planned.Cluster.MonthlyPrice)
		}
	}
	// A year has 50 × 31.5 million records; 1 % allows for its exact length and for failed sends.
	d := acks.Durability
	if !(math.Abs(float64(d.LostRecords)/(50*31.5e6)*math.Pow(10, float64(d.Nines))-1) < 0.01) {
		t.Errorf("acks=1 has %+v", d)
	}
	if !planned.Zone.Survives || planned.Zone.RPORecords != 0 || zone.Zone.Survives || planned.Region.Survives {
		t.Errorf("zone outage: %+v, and with one zone %+v; region outage: %+v", planned.Zone, zone.Zone, planned.Region)
	}
	// Producers fail over after 30 s, and a mirror that keeps up is less than a second behind.
	if r := standby.Region; !(r.RPOSeconds > 30 && r.RPOSeconds < 31 && r.RTOSeconds >= 30 && r.RTOSeconds < 31) {
		t.Errorf("the standby has %+v", r)
	}
}

// After all replicas were lost, a negligible backlog once made the flow model simulate days in steps of
// 50 ms, which took more than ten minutes.
func TestYearOfLargePlanWithAcksOneFinishes(t *testing.T) {
	effort.Long(t)
	path := filepath.Join(t.TempDir(), "planned.yaml")
	mustPlan(t, nil, "--in 200MB/s --groups 2 --retention 1d --machines m7g.4xlarge --no-proof", "--write", path)
	spec, problems := parse.Scenario(path, []byte(strings.Replace(mustReadFile(t, path), "acks: all", "acks: 1", 1)),
		parse.Options{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	ctx := work.WithLimit(t.Context(), 240*work.PerCPUSecond)
	if _, err := models.Simulate(ctx, spec.ExtendedToYears(1), models.Options{Workers: 1}); err != nil {
		t.Error(err)
	}
}
