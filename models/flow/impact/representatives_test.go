package impact

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/internal/testsupport/large"
	"github.com/kafkasim/kafkasim/sim/lists"
	"github.com/kafkasim/kafkasim/sim/unit"
)

func TestRepresentativesHaveEqualSettingsAndSimilarSizes(t *testing.T) {
	t.Parallel()
	const count, limit, doublings = 1000, 22, 10
	profiles := make([]profile, count)
	for i := range profiles {
		profiles[i].addSettings(i % 2)
		profiles[i].addSize(math.Exp2(doublings*float64(i)/count), 1)
	}
	chosen := chooseRepresentatives(profiles, limit)
	for i, r := range chosen { // A step of one doubling needs 11 cells for each setting. The grid may be 25 % coarser.
		if distance := math.Abs(profiles[i].sizes[0] - profiles[r].sizes[0]); r%2 != i%2 || !(distance < 0.65) {
			t.Fatalf("profile %d is represented by %d, which is %g doublings away", i, r, distance)
		}
	}
	if got := len(slices.Compact(slices.Sorted(slices.Values(chosen)))); got > limit {
		t.Errorf("there are %d representatives, want at most %d", got, limit)
	}
}

func TestUnusualTopicsAndBusyGroupsRepresentThemselves(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, strings.NewReplacer(
		"{name: p7,", "{name: p7, config: {acks: 1},",
		"topics: [t8], members: 4, processing: {time: 624 us}", "topics: [t8], members: 4, processing: {time: 45 ms}",
	).Replace(large.DistinctTopicsScenario(400, 100)))
	r := NewSampler(spec, Options{}).representatives
	isAlone := func(all []int, i int) bool {
		return len(slices.DeleteFunc(slices.Clone(all), func(other int) bool { return other != all[i] })) == 1
	}
	if !isAlone(r.ofIncidents, 7) || !isAlone(r.ofBaselines, 7) || !isAlone(r.ofGroups, 2) ||
		isAlone(r.ofIncidents, 9) {
		t.Errorf("the representatives are %v", r)
	}
}

func TestUnusedSettingsDoNotSeparateTopics(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, large.DistinctTopicsScenario(50, 100))
	settingsOf := func() string { return NewSampler(spec, Options{}).writeProfile(0).settings }
	usual := settingsOf()
	spec.Topics[0].Config.MaxMessageBytes = 100 * unit.MiB
	if settingsOf() != usual {
		t.Error("a limit above max.request.size needs its own sample")
	}
	spec.Topics[0].Config.MaxMessageBytes = 12 * unit.KiB
	if settingsOf() == usual {
		t.Error("a limit below batch.size shares the usual sample")
	}
}

func TestSmallScenarioSamplesEachTopic(t *testing.T) {
	t.Parallel()
	r := NewSampler(mustParse(t, large.DistinctTopicsScenario(40, 100)), Options{}).representatives
	if all := lists.Indexes(40); !slices.Equal(r.ofIncidents, all) || !slices.Equal(r.ofContention, all) {
		t.Errorf("the representatives are %v", r)
	}
}

func TestManyDistinctTopicsShareFewSamples(t *testing.T) {
	t.Parallel()
	const topics, highestRate = 600, 40
	spec := mustParse(t, large.DistinctTopicsScenario(topics, highestRate))
	s := NewSampler(spec, Options{Workers: 1})
	for i := range topics {
		rate := unit.Rate(large.RateOfDistinctTopic(i, highestRate) / float64(spec.Topics[i].Partitions))
		outcomes, err := s.Outcomes(t.Context(), crashIncident(i, rate, time.Minute), 0)
		if err != nil {
			t.Fatal(err)
		}
		// See TestBrokerCrashLeaderlessAndStallTimes.
		checkDurationBetween(t, "the time without a leader", outcomes[0].LeaderlessTime, 7*time.Second,
			10500*time.Millisecond)
		if _, err := s.Baseline(t.Context(), i, rate); err != nil {
			t.Fatal(err)
		}
		if i%4 != 0 {
			continue
		}
		b, err := s.GroupBaseline(t.Context(), i, i/4, rate, rate)
		if err != nil || b.DeliveryLatency.Count() == 0 {
			t.Fatalf("group %d has no latency: %v", i/4, err)
		}
	}
	incidents, baselines, groups := len(s.sampleSets.entries), len(s.baselines.entries),
		len(s.groupBaselines.entries)
	if incidents > maxIncidentRepresentatives || baselines > maxBaselineRepresentatives ||
		groups > maxGroupRepresentatives {
		t.Errorf("%d incidents, %d baselines and %d groups were sampled", incidents, baselines, groups)
	}
}
