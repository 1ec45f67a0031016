package models_test

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/effort"
	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

func simulateOn(t *testing.T, spec *scenario.Spec, plane string, stock *models.Stock) *result.Set {
	t.Helper()
	set, err := models.Simulate(t.Context(), spec, models.Options{Plane: plane, Workers: 1, Stock: stock})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

// TestCaseMirrorOfLargeRecords: a task of MirrorMaker 2 fails at the first record that it can never write, so that the
// group lags to the end and nothing reaches the copy; with the settings that the warning names all of it does.
func TestCaseMirrorOfLargeRecords(t *testing.T) {
	t.Parallel()
	for _, plane := range []string{"batch", "flow"} {
		for _, cured := range []bool{false, true} {
			var sets []string
			if cured {
				sets = []string{"producers.mirror.config.max.request.size=4194304", "topics.copy.config.max.message.bytes=4194304"}
			}
			spec := caseOf(t, "mirror-of-large-records", sets...)
			set := simulateOn(t, spec, plane, nil)
			if warned := len(spec.Warnings) == 1 && strings.Contains(spec.Warnings[0].Message, "stops at its first record"); warned == cured {
				t.Errorf("%v: warnings %v", sets, spec.Warnings)
			}
			lag, all := valuesOf(t, set, "lag.time{group=mirror}"), valuesOf(t, set, "records.generated")
			for i, read := range valuesOf(t, set, "records.delivered") {
				if stopped := read == 0 && lag[i] > 25; stopped == cured || cured && read != all[i] {
					t.Errorf("%s, %v: %v of %v records are read, and the mirror is up to %v s behind", plane, sets, read, all[i], lag[i])
				}
			}
			if copied := valuesOf(t, set, "lag.records{group=readers}"); !cured && copied[0] > 0 {
				t.Errorf("%s: readers of the copy lag by %v records, and there are none", plane, copied[0])
			}
		}
	}
}

// TestCaseMirrorOfADeadCluster: the mirror stands still for as long as the other cluster is away, but for what its
// buffer takes: 32 MiB are 33 s of this load, and 1 MiB is one. What reads the copy has nothing to read, and no lag.
func TestCaseMirrorOfADeadCluster(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	var stock models.Stock
	for buffer, least := range map[string]float64{"33554432": 19.3 * 60, "1048576": 19.9 * 60} {
		spec := caseOf(t, "mirror-of-a-dead-cluster", "producers.mirror.config.buffer.memory="+buffer)
		set := simulateOn(t, spec, "flow", &stock)
		for _, lag := range valuesOf(t, set, "lag.time{group=mirror}") {
			if lag < least || lag > least+40 {
				t.Errorf("with a buffer of %s the mirror is up to %v s behind, want %v and half a minute at most", buffer, lag, least)
			}
		}
		for _, lag := range valuesOf(t, set, "lag.time{group=readers}") {
			if lag > 5 {
				t.Errorf("readers of the copy are %v s behind", lag)
			}
		}
	}
}

// TestCaseMirrorOfADeadPartition: batch by batch as in a day, the mirror waits for as long as the partition is away, but
// for the 3 s that its buffer takes. Its member commits only what has arrived, so that nothing is missing in the copy
// when it dies meanwhile.
func TestCaseMirrorOfADeadPartition(t *testing.T) {
	effort.Slow(t)
	t.Parallel()
	const broken = "{at: 10 s, kind: broker_crash, target: broker 1, duration: 20 s}"
	for _, c := range []struct {
		plane, faults string
		least, most   float64 // lag of the mirror
	}{
		{"batch", broken, 19, 25},
		{"flow", broken, 19, 25},
		{"batch", broken + ", {at: 15 s, kind: consumer_crash, target: member 1 of mirror, duration: 1 s}", 45, 65}, // session.timeout.ms
	} {
		set := simulateOn(t, caseOf(t, "mirror-of-a-dead-partition", "faults=["+c.faults+"]"), c.plane, nil)
		all := valuesOf(t, set, "records.generated")
		for i, read := range valuesOf(t, set, "records.delivered") {
			lag, behind := valuesOf(t, set, "lag.time{group=mirror}")[i], valuesOf(t, set, "lag.time{group=readers}")[i]
			if read != all[i] || lag < c.least || lag > c.most || behind > 2 {
				t.Errorf("%s, %s: %v of %v records are read; the mirror is up to %v s behind, want %v to %v, and readers of the copy %v s",
					c.plane, c.faults, read, all[i], lag, c.least, c.most, behind)
			}
		}
	}
}
