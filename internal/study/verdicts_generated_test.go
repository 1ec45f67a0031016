package study_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim"
	"github.com/kafkasim/kafkasim/internal/study"
	"github.com/kafkasim/kafkasim/internal/study/rerun"
	"github.com/kafkasim/kafkasim/internal/testsupport/builder"
	"github.com/kafkasim/kafkasim/internal/testsupport/effort"
	"github.com/kafkasim/kafkasim/internal/testsupport/survey"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

const generatedSeconds = 60

// scenarioWithLastingProblems returns a scenario with a constant load, and the model to run it in. About half of its
// faults are permanent, and about a third of the scenarios overload their consumers or exceed a quota.
func scenarioWithLastingProblems(seed int) (text, model string) {
	b := builder.New(uint64(seed), "verdicts", "scenario")
	rate := b.PickInt(20, 20, 50, 100)
	members := b.PickInt(2, 3)
	replicas := b.PickInt(1, 2, 3, 3, 3)
	b.Linef("scenario: generated")
	b.Linef("seed: %d", seed)
	b.Linef("duration: %d s", generatedSeconds)
	b.Linef("cluster: {brokers: %d, controllers: 3}", b.PickInt(3, 4))
	b.Linef("topics: [{name: t, partitions: 6, replication_factor: %d, config: {min.insync.replicas: %d}}]",
		replicas, min(replicas, b.PickInt(1, 2, 2)))
	b.Linef("producers: [{name: p, topic: t, rate: %d/s, record_size: 1 KB, client: %s, config: {acks: %s%s}%s}]",
		rate, b.Pick("java", "java", "franz-go", "librdkafka"), b.Pick("all", "all", "1"),
		b.Pick("", "", "", "", "", "", "", fmt.Sprintf(", producer_byte_rate: %d", 200*rate)),
		b.Pick("", "", "", ", keys: {count: 100}"))
	percentBusy := b.PickInt(5, 10, 30, 40, 60, 80, 110, 150)
	b.Linef("consumers: [{group: g, topics: [t], members: %d, processing: %g ms}]",
		members, float64(10*percentBusy*members)/float64(rate))
	targets := [][]string{
		{
			"broker_crash, target: broker 1", "broker_stop, target: broker 1", "broker_pause, target: broker 1",
			"machine_loss, target: broker 1", "partition, between: [[broker 1], [broker 2, broker 3]]",
		},
		{
			"consumer_crash, target: member 1 of g", "consumer_crash, target: members of g",
			"slow_downstream, target: members of g, factor: 3", "broker_crash, target: broker 2",
		},
	}
	var faults []string
	for _, choices := range targets {
		fault := fmt.Sprintf("{at: %d s, kind: %s%s}", b.PickInt(10, 15, 25, 50), b.Pick(choices...),
			b.Pick("", "", "", "", ", duration: 5 s", ", duration: 20 s", ", duration: 20 s", ", duration: 3 min"))
		if b.IntN(5) < 3 {
			faults = append(faults, fault)
		}
	}
	b.List("faults", faults...)
	b.List("objectives",
		b.Pick("max(produce.stall) < 20 s", "max(produce.stall) < 2 min", "p99(produce.latency) < 1 min",
			"produce.availability > 70 %"),
		b.Pick("max(lag.time) < 20 s", "max(lag.time) < 2 min", "p99(delivery.latency) < 2 min",
			fmt.Sprintf("max(lag.records) < %d", 90*rate)),
		b.Pick("records.lost.acked == 0", "records.lost.expired == 0", "records.lost.buffer == 0"))
	if b.IntN(5) == 4 {
		return b.YAML(), modelname.Flow
	}
	return b.YAML(), modelname.Auto
}

// failsClearly reports whether an objective fails on an endless problem, or in at least half of the runs.
func failsClearly(set *result.Set, verdict *result.ObjectiveResult, o *scenario.Objective) bool {
	limit, _ := rerun.LimitOf(o)
	misses := 0
	for i := range set.Replications {
		if limit.Shortfall(rerun.Run{Set: set, Index: i}) > limit.Bound {
			misses++
		}
	}
	return verdict.Verdict == fail && (verdict.Basis == result.ByOpenEnd || 2*misses >= set.Replications)
}

func TestVerdictsOfGeneratedScenarios(t *testing.T) {
	t.Parallel()
	const holds, isKept, isDefinite = "a pass holds five times as long", "a fix keeps its promise", "all verdicts are definite"
	s := survey.New(t, effort.Counts{First: 1, Long: 4})
	for _, seed := range s.Seeds {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			t.Parallel()
			text, model := scenarioWithLastingProblems(seed)
			t.Log(model, text)
			path := filepath.Join(t.TempDir(), "generated.yaml")
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			spec, err := kafkasim.Load(path)
			if err != nil {
				t.Fatal(err)
			}
			options := study.Options{Model: models.Options{Plane: model, Cache: new(models.Cache)}}
			set := runWith(t, path, options)
			checkAgreesWithItself(t, set)
			options.Skip = withoutCause
			for _, fix := range fixesOf(set) {
				if len(fix.Effect.MetObjectives) > 0 {
					s.Check(t, seed, isKept,
						strings.Join(brokenPromises(&fix, runWith(t, path, options, fix.Overrides...)), ", "))
				}
			}
			options.Model.Plane = set.Plane
			var longer *result.Set
			undecided := ""
			for i := range set.Objectives {
				o := &set.Objectives[i]
				gapIf := map[bool]string{true: o.Expression}
				t.Logf("%s: %s (%s)", o.Expression, o.Verdict, o.Words)
				if model == modelname.Auto {
					isDecided := o.Verdict == pass || o.Verdict == fail
					s.Count("an objective gets a pass or a fail", isDecided)
					undecided += gapIf[!isDecided]
				}
				if o.Verdict != pass {
					continue
				}
				if longer == nil {
					longer = runWith(t, path, options, "runs=6", fmt.Sprintf("duration=%d s", 5*generatedSeconds))
				}
				s.Check(t, seed, holds, gapIf[failsClearly(longer, &longer.Objectives[i], &spec.Objectives[i])])
			}
			if model == modelname.Auto {
				s.Check(t, seed, isDefinite, undecided)
			}
		})
	}
}
