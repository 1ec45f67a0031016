package models_test

import (
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func simulateWithModel(t *testing.T, spec *scenario.Spec, model string, cache *models.Cache) *result.Set {
	t.Helper()
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: model, Workers: 1, Cache: cache})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// TestMirrorMakerStopsAtOversizedRecord checks that a MirrorMaker 2 task fails at the first record
// that it can never write, so its group lags until the end and nothing reaches the target topic.
// With the settings that the warning suggests, all records arrive.
func TestMirrorMakerStopsAtOversizedRecord(t *testing.T) {
	t.Parallel()
	for _, model := range []string{"batch", "flow"} {
		for _, fixed := range []bool{false, true} {
			var overrides []string
			if fixed {
				overrides = []string{
					"producers.mirror.config.max.request.size=4194304", "topics.copy.config.max.message.bytes=4194304",
				}
			}
			spec := loadTestdataScenario(t, "mirror-of-large-records", overrides...)
			set := simulateWithModel(t, spec, model, nil)
			warned := len(spec.Warnings) == 1 && spec.Warnings[0].Kind == "forwarded_record_too_large"
			if warned == fixed {
				t.Errorf("%v: warnings %v", overrides, spec.Warnings)
			}
			lag := metricValuesPerRun(t, set, "lag.time{group=mirror}")
			generated := metricValuesPerRun(t, set, "records.generated")
			for i, delivered := range metricValuesPerRun(t, set, "records.delivered") {
				if stopped := delivered == 0 && lag[i] > 25; stopped == fixed || (fixed && delivered != generated[i]) {
					t.Errorf("%s, %v: %v of %v records are read, and the mirror is up to %v s behind",
						model, overrides, delivered, generated[i], lag[i])
				}
			}
			if targetLag := metricValuesPerRun(t, set, "lag.records{group=readers}"); !fixed && !(targetLag[0] <= 0) {
				t.Errorf("%s: readers of the copy lag by %v records, and there are none", model, targetLag[0])
			}
		}
	}
}

// TestMirrorMakerLagsWhileTargetClusterIsDown checks that the mirror stalls for the whole outage,
// minus the time that its buffer absorbs: 33 s of this load for 32 MiB, and 1 s for 1 MiB.
// Consumers of the target topic have nothing to read, and so no lag.
func TestMirrorMakerLagsWhileTargetClusterIsDown(t *testing.T) {
	t.Parallel()
	var cache models.Cache
	for buffer, minLag := range map[string]float64{"33554432": 19.3 * 60, "1048576": 19.9 * 60} {
		spec := loadTestdataScenario(t, "mirror-of-a-dead-cluster", "producers.mirror.config.buffer.memory="+buffer)
		set := simulateWithModel(t, spec, "flow", &cache)
		for _, lag := range metricValuesPerRun(t, set, "lag.time{group=mirror}") {
			if !(lag >= minLag && lag <= minLag+40) {
				t.Errorf("with a buffer of %s the mirror is up to %v s behind, want %v and half a minute at most",
					buffer, lag, minLag)
			}
		}
		for _, lag := range metricValuesPerRun(t, set, "lag.time{group=readers}") {
			if !(lag <= 5) {
				t.Errorf("readers of the copy are %v s behind", lag)
			}
		}
	}
}

// TestMirrorMakerWaitsForOfflinePartition checks, in both models, that the mirror stalls while the
// partition is offline, minus the 3 s that its buffer absorbs. It commits only records that have
// been acknowledged, so the target topic misses none if the mirror crashes in the meantime.
func TestMirrorMakerWaitsForOfflinePartition(t *testing.T) {
	t.Parallel()
	const brokerCrash = "{at: 10 s, kind: broker_crash, target: broker 1, duration: 20 s}"
	for _, c := range []struct {
		model, faults  string
		minLag, maxLag float64 // expected lag of the mirror, in seconds
	}{
		{"batch", brokerCrash, 19, 25},
		{"flow", brokerCrash, 19, 25},
		// The lag is longer because the group first waits for session.timeout.ms.
		{
			"batch",
			brokerCrash + ", {at: 15 s, kind: consumer_crash, target: member 1 of mirror, duration: 1 s}",
			45,
			65,
		},
	} {
		set := simulateWithModel(t, loadTestdataScenario(t, "mirror-of-a-dead-partition", "faults=["+c.faults+"]"),
			c.model, nil)
		generated := metricValuesPerRun(t, set, "records.generated")
		for i, delivered := range metricValuesPerRun(t, set, "records.delivered") {
			lag, targetLag := metricValuesPerRun(t, set, "lag.time{group=mirror}")[i],
				metricValuesPerRun(t, set, "lag.time{group=readers}")[i]
			if delivered != generated[i] || !(lag >= c.minLag && lag <= c.maxLag) || !(targetLag <= 2) {
				t.Errorf("%s, %s: %v of %v records are read; the mirror is up to %v s behind, want %v to %v, "+
					"and readers of the copy %v s",
					c.model, c.faults, delivered, generated[i], lag, c.minLag, c.maxLag, targetLag)
			}
		}
	}
}
