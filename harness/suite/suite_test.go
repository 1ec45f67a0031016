//go:build !windows

package suite

import (
	"cmp"
	"errors"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/measure"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func checkVerifiable(spec *scenario.Spec) error {
	return cmp.Or(models.CheckBatchModelSupport(spec), measure.Check(spec))
}

func mustDraw(t *testing.T, seed uint64, number int, check func(*scenario.Spec) error) *scenario.Spec {
	t.Helper()
	text, err := Draw(seed, number, check)
	if err != nil {
		t.Fatal(err)
	}
	spec, problems := parse.Scenario("generated.yaml", []byte(text), parse.Options{})
	if len(problems) > 0 {
		t.Fatalf("%v in:\n%s", problems, text)
	}
	return spec
}

// featuresOf returns names for what a scenario uses.
func featuresOf(spec *scenario.Spec) []string {
	g := &spec.Groups[0]
	names := []string{"producer " + spec.Producers[0].Client.Name(), "consumer " + g.Client.Name()}
	for name, isUsed := range map[string]bool{
		"streams":              g.Windows != nil,
		"exactly once":         g.Delivery == scenario.ExactlyOnce,
		"at most once":         g.Delivery == scenario.AtMostOnce,
		"transactions":         spec.Producers[0].Config.Transactional,
		"protocol eager":       g.Protocol == scenario.Eager,
		"protocol cooperative": g.Protocol == scenario.Cooperative,
		"protocol consumer":    g.Protocol == scenario.ConsumerProtocol,
		"protocol share":       g.IsShareGroup(),
	} {
		if isUsed {
			names = append(names, name)
		}
	}
	for i := range spec.Faults {
		f := &spec.Faults[i]
		names = append(names, f.Kind.String())
		if f.Target.Kind == scenario.TargetClients {
			names = append(names, f.Kind.String()+" of clients")
		}
	}
	return names
}

// TestSeriesCoversWhatTheHarnessSupports fails when a new kind of fault or client can be measured but is never
// drawn. The rarest kind is 3 % of the faults, so 200 scenarios lack it with a probability of about 1e-4.
func TestSeriesCoversWhatTheHarnessSupports(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	want := []string{
		"streams", "exactly once", "at most once", "transactions", "protocol eager", "protocol cooperative",
		"protocol consumer", "protocol share",
		"network_loss of clients", "network_delay of clients",
	}
	for _, library := range kafkaconfig.ClientLibraries {
		want = append(want, "producer "+library.Name(), "consumer "+library.Name())
	}
	for _, kind := range scenario.AllFaultKinds {
		traits := kind.Traits()
		if kind == scenario.RackLoss || kind == scenario.SlowCPU {
			continue
		}
		// Routing needs two clusters.
		if traits.RealKafkaUnsupportedReason == "" && traits.Scope != scenario.AffectsProducerRouting {
			want = append(want, traits.Name)
		}
	}

	const minCount, maxCount = 40, 200
	seen := map[string]int{}
	isMissing := func(name string) bool { return seen[name] == 0 }
	total := time.Duration(0)
	count := 0
	for count < minCount || (count < maxCount && slices.ContainsFunc(want, isMissing)) {
		count++
		spec := mustDraw(t, 1, count, checkVerifiable)
		if err := checkVerifiable(spec); err != nil || len(spec.Faults) < 1 || len(spec.Faults) > 2 {
			t.Errorf("%s has %d faults: %v", spec.Name, len(spec.Faults), err)
		}
		for _, name := range featuresOf(spec) {
			seen[name]++
		}
		total += spec.Duration
	}

	for _, name := range want {
		if isMissing(name) {
			t.Errorf("no scenario has %s", name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(seen)) {
		t.Logf("%3d %s", seen[name], name)
	}
	if mean := total / time.Duration(count); mean > 25*time.Second {
		t.Errorf("the load lasts %v on average, which is too long for 80 repetitions in two hours", mean)
	}
}

func TestScenarioDependsOnlyOnSeedAndNumber(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	draw := func(seed uint64, number int) *scenario.Spec {
		spec := mustDraw(t, seed, number, checkVerifiable)
		spec.Name = ""
		spec.Seed = 0
		spec.SHA256 = ""
		return spec
	}
	first, otherNumber, otherSeed, again := draw(7, 3), draw(7, 4), draw(8, 3), draw(7, 3)
	if !reflect.DeepEqual(first, again) || reflect.DeepEqual(first.Producers, otherNumber.Producers) ||
		reflect.DeepEqual(first.Producers, otherSeed.Producers) {
		t.Error("equal arguments must give the same scenario, and others a different one")
	}
}

func TestDrawFollowsTheCheck(t *testing.T) {
	t.Parallel()
	errUnsupported := errors.New("unsupported")
	for number := 1; number <= 5; number++ {
		spec := mustDraw(t, 1, number, func(spec *scenario.Spec) error {
			if spec.Topics[0].Partitions != 3 {
				return errUnsupported
			}
			return nil
		})
		if got := spec.Topics[0].Partitions; got != 3 {
			t.Errorf("%s has %d partitions, which the check rejects", spec.Name, got)
		}
	}
}
