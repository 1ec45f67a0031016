package worstcase_test

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/models/lossbound"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/standard"
	"github.com/kafkasim/kafkasim/models/worstcase"
	"github.com/kafkasim/kafkasim/scenarios/failure"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// TestSearchOfGeneratedSettings turns the search on kafkasim's own claims, and compares it with random pairs of faults.
func TestSearchOfGeneratedSettings(t *testing.T) {
	t.Parallel()
	s := survey.New(t, effort.Counts{First: 1, Long: 1})
	for _, seed := range s.Seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			g := generate(seed)
			claims := claimChecker{t, g.YAML(), map[string]bool{}}
			cases := mustSearch(t, mustParse(t, g.YAML()), worstcase.Options{Faults: 2, OnRun: claims.check})
			random, faults := g.worstOfRandomPairs(t, claims)
			for m := range result.LossMeasureCount {
				one, two := cases[0].Loss(m), cases[1].Loss(m)
				if !(one.Found <= float64(one.Bound)) || !(max(two.Found, random[m]) <= float64(two.Bound)) {
					t.Errorf("%s exceeds its bound: %g of %g, or %g of %g by %q, or %g by %s\n%s",
						m, one.Found, one.Bound, two.Found, two.Bound, two.Story, random[m], faults[m], g.YAML())
				}
				gap := ""
				if noise := 3 * math.Sqrt(random[m]); random[m]-noise > 1.25*two.Found { // that of a Poisson count
					gap = fmt.Sprintf("%g by %q, but %g by %s\n%s",
						two.Found, two.Story, random[m], faults[m], g.YAML())
				}
				s.Check(t, seed, "no random pair is worse by a quarter in "+m.Metric(), gap)
				s.Count("the full size confirms the small copy", two.Unconfirmed == nil)
			}
		})
	}
}

func TestThreeFaultsOrZonesContradictNoClaim(t *testing.T) {
	effort.Long(t)
	t.Parallel()
	for _, version := range []string{"3.9", "4.3"} {
		spec := mustParse(t, safeScenario, "worst_case.zones=true", "topics.t.partitions=3", "cluster.kafka="+version)
		claims := claimChecker{t, spec.Text, map[string]bool{}}
		worst := mustSearch(t, spec, worstcase.Options{Faults: 3, BudgetShare: 0.05, OnRun: claims.check})[2]
		for m := range result.LossMeasureCount {
			if loss := worst.Loss(m); loss.Found == 0 || !(loss.Found <= float64(loss.Bound)) {
				t.Errorf("%s on %s: %q loses %g, with a bound of %g", m, version, loss.Story, loss.Found, loss.Bound)
			}
		}
	}
}

// A claimChecker reports the first run that contradicts each claim about a scenario.
type claimChecker struct {
	t          *testing.T
	text       string
	isReported map[string]bool
}

func (c claimChecker) check(spec *scenario.Spec, set *result.Set) {
	report := func(claim string, details ...any) {
		var faults []failure.Fault
		for i := range spec.Faults {
			faults = append(faults, failure.Of(spec, &spec.Faults[i]))
		}
		if !c.isReported[claim] {
			c.isReported[claim] = true
			c.t.Errorf("%s is contradicted at %g/s: %v\n%sfaults: %s",
				claim, spec.Producers[0].Rate.Peak, details, c.text, failure.List(faults...))
		}
	}
	ofRun := guarantee.Bound{Metric: "records.lost.acked", Known: true, Value: set.MaxOrZero("loss.bound.acked")}
	for i, b := range append([]guarantee.Bound{ofRun}, lossbound.ForScenario(spec)...) { // Their zeros are the proofs.
		if b.IsExceededBy(set.MaxOrZero(b.Metric)) {
			report(fmt.Sprint("bound ", i, " on ", b.Metric), set.MaxOrZero(b.Metric), b.Value)
		}
	}
	if violation := standard.DescribeGuaranteeViolation(spec, set); violation != "" {
		report("the proof", violation)
	}
	destroyed := len(slices.DeleteFunc(slices.Clone(spec.Faults), func(f scenario.Fault) bool {
		return !destroysData(f)
	}))
	faultsOfException := 2
	if topic := &spec.Topics[0]; spec.Clusters[0].ELR && !topic.Config.UncleanElection {
		faultsOfException = topic.ReplicationFactor
	}
	for _, g := range set.Guarantees {
		survives := (g.Kind == "racks.lost" && g.Level >= max(1, destroyed)) ||
			(g.Kind == "copies" && g.Level > max(1, destroyed))
		if survives && (g.Unless == "" || len(spec.Faults) < faultsOfException) && lossOf(set, result.Truncation) > 0 {
			report(g.Words)
		}
	}
}

// A generator writes the settings of a small cluster, and random faults for it.
type generator struct {
	*builder.Builder
	brokers, controllers []string
	replicas, seconds    int
}

func generate(seed int) *generator {
	g := &generator{Builder: builder.New(uint64(seed), "worstcase", "scenario")}
	for i := range g.PickInt(3, 3, 4, 6, 9) {
		g.brokers = append(g.brokers, fmt.Sprint("broker ", i+1))
	}
	for i := range g.PickInt(0, 1, 3, 3) {
		g.controllers = append(g.controllers, fmt.Sprint("controller ", 101+i))
	}
	g.replicas = g.PickInt(2, 3, 3, 3)
	g.seconds = g.PickInt(60, 180, 180, 600)
	g.Linef("scenario: generated\nseed: %d\nruns: 1\nduration: 1 h\nworst_case: {duration: %d s}", seed, g.seconds)
	g.Linef("cluster: {kafka: %q, brokers: %d, controllers: %d%s%s}", g.Pick("3.9", "4.3", "4.3"), len(g.brokers),
		len(g.controllers), g.Pick("", ", racks: 3", ", racks: 3"), g.Pick("", ", leaders: balanced"))
	g.Linef("topics: [{name: t, partitions: %d, replication_factor: %d, "+
		"config: {min.insync.replicas: %d, unclean.leader.election.enable: %s}}]",
		g.PickInt(1, 3, 6, 12, 30), g.replicas, g.PickInt(1, 2), g.Pick("false", "false", "true"))
	client := g.Pick("java", "java", "java", "franz-go", "librdkafka")
	config := g.Pick("acks: 1", "acks: all")
	partitioner := g.Pick("", ", keys: {count: 100, skew: 1}")
	if client == "java" {
		config += g.Pick("", ", metadata.max.age.ms: 20000") + g.Pick("", ", buffer.memory: 1048576, max.block.ms: 0")
		partitioner = g.Pick(partitioner, partitioner, ", partitioner: avoid_under_replicated")
	}
	g.Linef(
		"producers: [{name: p, topic: t, client: %s, instances: %d, rate: 6/s, record_size: 20 KB%s, config: {%s}}]",
		client, g.PickInt(1, 2, 6), partitioner, config,
	)
	g.MaybeLinef(0.4, "consumers: [{group: g, topics: [t], members: 1, processing: 1 ms}]")
	return g
}

// worstOfRandomPairs returns the largest losses of 200 pairs of faults, and those pairs.
func (g *generator) worstOfRandomPairs(t *testing.T, claims claimChecker) (losses [3]float64, faults [3]string) {
	t.Helper()
	for tried := 0; tried < 200; {
		first, second := g.PickInt(g.seconds, 1+g.IntN(g.seconds)), g.PickInt(g.seconds, 1+g.IntN(g.seconds))
		gap := g.PickInt(g.IntN(20), g.IntN(first), g.IntN(first+30))
		pair := fmt.Sprintf("faults=[{at: 60 s, duration: %d s, kind: %s}, {at: %d s, duration: %d s, kind: %s}]",
			first, g.fault(), 60+gap, second, g.fault())
		if strings.Count(pair, "disk_loss") == g.replicas {
			continue
		}
		tried++
		spec := mustParse(t, g.YAML(), pair, fmt.Sprintf("duration=%d s", 90+max(first, gap+second)))
		set := mustSimulate(t, spec)
		claims.check(spec, set)
		for m := range result.LossMeasureCount {
			if loss := lossOf(set, m) + olderLossOf(spec, set, m); loss > losses[m] {
				losses[m] = loss
				faults[m] = pair
			}
		}
	}
	return losses, faults
}

// olderLossOf returns the stored records that the search would add to the loss of a run.
func olderLossOf(spec *scenario.Spec, set *result.Set, m result.LossMeasure) (sum float64) {
	stored := lossbound.StoredIn(spec, func(p *scenario.Producer) float64 { return float64(p.Rate.Peak) }, nil)[0][0]
	for _, p := range set.Wiped {
		if stored.CountsAs[m] {
			sum += stored.Records * stored.Shares[p.Number]
		}
	}
	return sum
}

// fault returns the kind of a fault and its other keys.
func (g *generator) fault() string {
	server := g.Pick(g.brokers...)
	switch n := g.IntN(20); {
	case n < 9:
		return g.Pick("broker_crash", "broker_stop", "broker_pause", "machine_loss", "disk_loss") + ", target: " +
			server
	case n == 9:
		return "controller_crash, target: active controller"
	case n == 10:
		return "producer_crash, target: instance 1 of producer p"
	case n == 11 && len(g.controllers) > 0:
		return fmt.Sprintf("partition, between: [[active controller], [%s]]",
			strings.Join(slices.Concat(g.brokers, g.controllers), ", "))
	}
	servers := slices.Concat(g.brokers, g.controllers)
	some := slices.DeleteFunc(slices.Concat(servers, []string{"clients"}), func(string) bool { return g.IntN(2) == 0 })
	others := slices.Clone(builder.Pick(g, g.brokers, g.controllers, servers, some))
	others = slices.DeleteFunc(others, func(other string) bool { return other == server })
	return fmt.Sprintf("partition, between: [[%s], [%s]]", server, cmp.Or(strings.Join(others, ", "), "clients"))
}
