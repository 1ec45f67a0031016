package impact

import (
	"fmt"
	"testing"
	"time"
)

const twoTopics = `
scenario: two-topics
duration: 1 h
cluster: {brokers: 6, controllers: 3}
topics: [{name: a, partitions: 12, replication_factor: 3}, {name: b, partitions: 24, replication_factor: 3}]
producers:
  - {name: p, topic: a, instances: 8, rate: 1000/s, record_size: 100 B, keys: {count: 1000}}
  - {name: q, topic: b, instances: 4, rate: 100/s, record_size: 4 KiB, config: {%s}}
`

func TestOnlyTopicsThatStallAlikeShareIncidents(t *testing.T) {
	t.Parallel()
	for config, wantsSharing := range map[string]bool{
		"linger.ms: 50, compression.type: lz4": true,
		"linger.ms: 5000":                      false,
		"acks: 1":                              false,
		"enable.idempotence: false":            false,
		"request.timeout.ms: 5000":             false,
	} {
		s := NewSampler(mustParse(t, fmt.Sprintf(twoTopics, config)), Options{})
		crash := crashIncident(1, 4, time.Minute)
		if sampled, _ := s.representIncident(&crash); (sampled.TopicIndex == 0) != wantsSharing {
			t.Errorf("with %s, topic %d is sampled", config, sampled.TopicIndex)
		}
	}
}

// The retry backoff of up to 1 s spreads the end of a stall.
func TestSharedSampleHasTheStallOfAnOwnOne(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, fmt.Sprintf(twoTopics, "linger.ms: 100"))
	meanStall := func(s *Sampler) (mean time.Duration) {
		const draws = 4
		for draw := range draws {
			outcomes, err := s.Outcomes(t.Context(), crashIncident(1, 4, time.Minute), draw)
			if err != nil {
				t.Fatal(err)
			}
			mean += outcomes[0].ProduceStall.duration() / draws
		}
		return mean
	}

	alone := NewSampler(spec, Options{})
	alone.representatives.ofStalls = nil
	got, want := meanStall(NewSampler(spec, Options{})), meanStall(alone)
	if want == 0 || (got-want).Abs() > time.Second {
		t.Errorf("the shared stall is %v, and the own one %v", got, want)
	}
}
