package agreement

import (
	"fmt"
	"testing"

	"github.com/kafkasim/kafkasim/models"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/way"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/scenarios/scenario/modelname"
)

// In expiryScenario, the group receives 10 records/s, and its offsets expire 60 to 61 s after it has become empty.
const expiryScenario = `scenario: expiry
duration: 200 s
drain: 30 s
runs: 1
cluster:
  brokers: 3
  controllers: 1
  logs: empty
  config: {offsets.retention.minutes: 1, offsets.retention.check.interval.ms: 1000}
topics: [{name: t, partitions: 2, replication_factor: 3}]
producers: [{name: p, topic: t, rate: 10/s, arrivals: even, record_size: 100 B, keys: {count: 1000}}]
consumers: [{group: g, topics: [t], members: 2, processing: 0.1 ms, client: java}]
`

func TestModelsExpireCommittedOffsets(t *testing.T) {
	const (
		reset       = "consumers.g.config.auto.offset.reset="
		newProtocol = "consumers.g.protocol=consumer"
	)
	down := func(kind string, seconds int) string {
		return fmt.Sprintf("faults=[{at: 30 s, kind: %s, target: members of g, duration: %d s}]", kind, seconds)
	}
	stop := down("consumer_stop", 90)
	// A count can be higher by the last commit interval (5 s), and by the time for joining (up to 7 s).
	recordsOf := func(seconds float64) [2]float64 { return [2]float64{10*seconds - 5, 10 * (seconds + 12)} }
	beforeOutage := [2]float64{295, 305}
	var none [2]float64

	for _, c := range []struct {
		name              string
		set               []string
		skipped, repeated [2]float64
	}{
		{"latest skips the outage", []string{stop}, recordsOf(90), none},
		{"earliest repeats what came before it", []string{stop, reset + "earliest"}, none, beforeOutage},
		{"a short duration skips a part", []string{stop, reset + "by_duration:PT40S"}, recordsOf(50), none},
		// The members join at 120 to 127 s, and start at 10 to 17 s.
		{"a long duration repeats a part", []string{stop, reset + "by_duration:PT110S"}, none, [2]float64{125, 205}},
		{"consumer protocol", []string{stop, newProtocol}, recordsOf(90), none},
		{"a shorter outage", []string{down("consumer_stop", 55)}, none, none},
		{"one member remains", []string{stop, "faults.0.target=member 1 of g"}, none, none},
		{"no check in time", []string{stop, "cluster.config.offsets.retention.check.interval.ms=1000000000"}, none, none},
		// The sessions end after 45 s. Only a classic group's retention starts then.
		{"a classic group crashes briefly", []string{down("consumer_crash", 90)}, none, none},
		{"a classic group crashes", []string{down("consumer_crash", 120)}, recordsOf(120), none},
		{"a consumer-protocol group crashes", []string{down("consumer_crash", 90), newProtocol}, recordsOf(90), none},
		{"the group never returns", []string{down("consumer_stop", 900)}, none, none},
		{"a share group", []string{stop, "consumers.g.protocol=share"}, none, none},
		{
			// The traffic ends at 30 s. Without offsets, KEDA takes the whole log for lag and starts a consumer.
			"an autoscaler at 0",
			[]string{
				"duration=160 s", "drain=0 s", reset + "earliest",
				"producers.p.rate={shape: steps, steps: [{at: 0 s, rate: 10/s}, {at: 30 s, rate: 0/s}]}",
				"consumers.g.autoscaler={kind: keda, min: 0, max: 2, lag_threshold: 1000, interval: 1 s, " +
					"startup: 0 s, cooldown_period: 20 s, offset_reset_policy: earliest}",
			},
			none, beforeOutage,
		},
		{
			"a new coordinator does not load them again",
			[]string{
				"faults=[{at: 30 s, kind: consumer_stop, target: members of g, duration: 130 s}, " +
					"{at: 95 s, kind: broker_stop, target: broker 1, duration: 5 s}, " +
					"{at: 115 s, kind: broker_stop, target: broker 2, duration: 5 s}, " +
					"{at: 135 s, kind: broker_stop, target: broker 3, duration: 5 s}]",
			},
			recordsOf(130), none,
		},
		{
			"a switch sets new offsets",
			[]string{"faults=[{at: 30 s, kind: group_switch, target: members of g, offsets: earliest, duration: 90 s}]"},
			none, none,
		},
		{
			"exactly-once delivery repeats them too",
			[]string{
				stop, reset + "earliest", "consumers.g.delivery=exactly_once", "consumers.g.forward=out",
				"topics=[{name: t, partitions: 2, replication_factor: 3}, " +
					"{name: out, partitions: 1, replication_factor: 3}]",
			},
			none, beforeOutage,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			spec := mustParse(t, "expiry.yaml", []byte(expiryScenario), c.set...)
			for _, model := range []string{modelname.Batch, modelname.Flow} {
				set := simulateWithModel(t, spec, model, new(models.Cache))
				checkExpired(t, set, metricname.RecordsLostSkipped, c.skipped)
				checkExpired(t, set, metricname.RecordsDuplicatedConsumed, c.repeated)
				if all := set.MeanOrZero(metricname.RecordsLostSkipped); !(all <= c.skipped[1]) {
					t.Errorf("%s model: %g records are skipped in all, want at most %g", model, all, c.skipped[1])
				}
			}
		})
	}
}

// The topic keeps an hour of records, and up to one more segment of 10 min.
func TestExpiredOffsetsRewindIntoFullLogs(t *testing.T) {
	t.Parallel()
	spec := mustParse(t, "expiry.yaml", []byte(expiryScenario), "cluster.logs=full",
		"topics.t.config={retention.ms: 3600000, segment.ms: 600000}",
		"consumers.g.config.auto.offset.reset=earliest",
		"faults=[{at: 30 s, kind: consumer_stop, target: members of g, duration: 90 s}]")
	// The 90 s of the outage are no duplicates, and the next retention check can be 5 min away.
	checkExpired(t, simulateWithModel(t, spec, modelname.Flow, nil), metricname.RecordsDuplicatedConsumed,
		[2]float64{10 * (3600 - 100), 10 * (3600 + 600 + 300)})
	if !simulateWithModel(t, spec, modelname.Batch, nil).HasWarning(diag.RereadShortened) {
		t.Error("the batch model does not report that it lacks the older records")
	}
}

// checkExpired checks the part of a metric that is due to expired offsets.
func checkExpired(t *testing.T, set *result.Set, metric string, want [2]float64) {
	t.Helper()
	got := 0.0
	for _, w := range set.Ways(metric) {
		if w.Way == way.OffsetsExpired {
			got += w.Records
		}
	}
	if !(want[0] <= got && got <= want[1]) {
		t.Errorf("%s model: expired offsets cause %g of %s, want %g to %g", set.Plane, got, metric, want[0], want[1])
	}
}
