package worstcase_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/clusters"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models/bounds/guarantee"
	"github.com/kafkasim/kafkasim/models/bounds/lossbound"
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
	nodes             clusters.Nodes
	replicas, seconds int
}

func generate(seed int) *generator {
	g := &generator{Builder: builder.New(uint64(seed), "worstcase", "scenario")}
	brokers := g.PickInt(3, 3, 4, 6, 9)
	controllers := g.PickInt(0, 1, 3, 3)
	g.nodes = clusters.NodesOf(brokers, controllers)
	g.nodes.Producer = "p"
	g.replicas = g.PickInt(2, 3, 3, 3)
	g.seconds = g.PickInt(60, 180, 180, 600)
	g.Linef("scenario: generated\nseed: %d\nruns: 1\nduration: 1 h\nworst_case: {duration: %d s}", seed, g.seconds)
	g.Linef("cluster: {kafka: %q, brokers: %d, controllers: %d%s%s}", g.Pick("3.9", "4.3", "4.3"), brokers,
		controllers, g.Pick("", ", racks: 3", ", racks: 3"), g.Pick("", ", leaders: balanced"))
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
		overrides := g.nodes.DrawSequence(g.Builder, 2, time.Duration(g.seconds)*time.Second)
		pair := overrides[0]
		if strings.Count(pair, "disk_loss") == g.replicas {
			continue
		}
		tried++
		spec := mustParse(t, g.YAML(), overrides...)
		set := mustSimulate(t, spec)
		claims.check(spec, set)
		for m := range result.LossMeasureCount {
			if loss := clusters.LossOf(spec, set, m); loss > losses[m] {
				losses[m] = loss
				faults[m] = pair
			}
		}
	}
	return losses, faults
}
