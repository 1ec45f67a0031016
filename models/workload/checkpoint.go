package workload

import (
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A CheckpointTimer determines when one instance of an outbox relay stores its position. Both models use it, so a
// crash repeats the same records in both. Its times count from the start of the scenario.
type CheckpointTimer struct{ startedAt, interval time.Duration }

// NewCheckpointTimer returns the timer of an instance that started at a random time before the scenario.
func NewCheckpointTimer(p *scenario.Producer, instance int, seed uint64) CheckpointTimer {
	random := rng.New(seed, "producer/"+p.Name+"/"+strconv.Itoa(instance), "checkpoints")
	return CheckpointTimer{-random.UniformDuration(0, p.CheckpointInterval), p.CheckpointInterval}
}

// Restart starts the timer of a new process. Kafka Connect schedules the first commit of a task one interval after
// its start (SourceTaskOffsetCommitter.schedule).
func (t *CheckpointTimer) Restart(at time.Duration) { t.startedAt = at }

// Latest returns the time of the latest checkpoint, or of the start if there has been none. Without
// an interval, it is now.
func (t *CheckpointTimer) Latest(now time.Duration) time.Duration {
	if t.interval == 0 {
		return now
	}
	return now - (now-t.startedAt)%t.interval
}
