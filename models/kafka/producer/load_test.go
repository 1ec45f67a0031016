package producer

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A loadDriver runs a producer for two seconds. The first metadata is late, broker 1 stops responding for a while,
// and the process crashes and restarts.
type loadDriver struct {
	producer  *Producer
	now       sim.Time
	wakeAt    sim.Time
	callbacks []timedInput
	reported  map[BatchID]int64

	batches []string // the completed batches, in order
	dropped map[DeliveryOutcome]int64
	inputs  int
}

type timedInput struct {
	at    sim.Time
	input func() []Effect
}

const (
	loadDuration   = 2 * time.Second
	loadPartitions = 4
	loadRecordSize = 100
)

func (d *loadDriver) after(delay time.Duration, input func() []Effect) {
	at := d.now.Add(delay)
	i := slices.IndexFunc(d.callbacks, func(c timedInput) bool { return c.at > at })
	if i < 0 {
		i = len(d.callbacks)
	}
	d.callbacks = slices.Insert(d.callbacks, i, timedInput{at, input})
}

func (d *loadDriver) apply(t *testing.T, effects []Effect) {
	t.Helper()
	d.inputs++
	for _, e := range effects {
		switch e.Kind {
		case ScheduleWakeUp:
			d.wakeAt = e.WakeAt
		case SendProduce:
			delay := 2 * time.Millisecond
			if e.Broker == 1 && d.now > sim.Time(300*time.Millisecond) {
				delay += max(0, time.Second-d.now.Sub(0))
			}
			d.after(delay, func() []Effect {
				return d.producer.OnProduceResponse(d.now, e.RequestID, make([]BatchResult, e.BatchCount), nil)
			})
		case RequestMetadata:
			view := []PartitionMetadata{{1, 0, true}, {2, 0, true}, {1, 0, true}, {2, 0, true}}
			d.after(30*time.Millisecond, func() []Effect { return d.producer.OnMetadata(d.now, view, nil) })
		case ConnectTo:
			d.after(time.Millisecond, func() []Effect { return d.producer.OnConnected(d.now, e.Broker, nil) })
		case BatchDone:
			b := d.producer.Batch(e.Batch)
			d.batches = append(d.batches,
				fmt.Sprint(d.now, b.Partition, b.RecordCount, b.Bytes, b.CreatedAt, b.BaseSequence, e.Outcome))
			if d.producer.load != nil && d.reported[e.Batch] != int64(b.RecordCount) {
				t.Fatalf("%d records were reported for a batch of %d", d.reported[e.Batch], b.RecordCount)
			}
			delete(d.reported, e.Batch)
		case RecordDropped:
			d.dropped[e.Outcome]++
		case RangeCreated:
			d.reported[e.Batch] += e.Records.Count
			if e.Batch == NoBatch {
				d.dropped[e.Outcome] += e.Records.Count
			}
		case RecordAdmitted, SplitBatchCreated, DisconnectFrom, BatchOpened, BatchMoved:
		}
	}
}

// runLoad sends evenly spaced records, as a Load or one by one. With several fractions, each is a partition's.
func runLoad(t *testing.T, o Options, fractions []float64, isLoad bool) *loadDriver {
	t.Helper()
	d := &loadDriver{
		producer: New(o), wakeAt: sim.Never, reported: map[BatchID]int64{}, dropped: map[DeliveryOutcome]int64{},
	}
	records := workload.StreamOptions{
		Curve: workload.NewCurve(scenario.RateCurve{Shape: scenario.ConstantRate, Peak: 20_011.7, Weekend: 1},
			loadDuration),
		Arrivals: scenario.EvenlySpacedArrivals,
		Phase:    0.5,
		Sizes:    workload.NewSizeSampler(scenario.RecordSize{Mean: loadRecordSize, Fixed: true}),
	}
	nextArrivalAt, onArrival := d.producer.NextArrivalAt, func() []Effect { return d.producer.OnArrival(d.now, nil) }
	if isLoad {
		d.producer.SetLoad(Load{Records: records, HasKeys: len(fractions) > 1, LargeRecordSize: loadRecordSize})
		d.producer.SetLoadShare(0, 1, fractions)
	} else {
		nextArrivalAt, onArrival = d.singleRecords(records, fractions)
	}
	d.after(900*time.Millisecond+loadDuration/4, func() []Effect { return d.producer.Crash(d.now, nil) })
	d.after(time.Second+loadDuration/4, func() []Effect { return d.producer.Restart(d.now, 2, nil) })
	d.apply(t, d.producer.Start(0, nil))
	for {
		d.now = min(d.wakeAt, nextArrivalAt())
		switch {
		case len(d.callbacks) > 0 && d.callbacks[0].at <= d.now:
			c := d.callbacks[0]
			d.now = c.at
			d.callbacks = d.callbacks[1:]
			d.apply(t, c.input())
		case d.now > sim.Time(2*loadDuration):
			return d
		case d.now == d.wakeAt:
			d.wakeAt = sim.Never
			d.apply(t, d.producer.OnWake(d.now, nil))
		default:
			d.apply(t, onArrival())
		}
	}
}

func (d *loadDriver) singleRecords(
	o workload.StreamOptions,
	fractions []float64,
) (nextAt func() sim.Time, send func() []Effect) {
	streams := make([]workload.RecordStream, len(fractions))
	sent := make([]int64, len(fractions))
	due := make([]sim.Time, len(fractions))
	for i, fraction := range fractions {
		streams[i] = workload.NewRecordStream(o)
		streams[i].SetShare(0, fraction)
		due[i] = streams[i].ArrivalTime(1)
	}
	return func() sim.Time { return slices.Min(due) }, func() []Effect {
		i := slices.Index(due, d.now)
		r := Record{Partition: AnyPartition, Size: loadRecordSize}
		if len(fractions) > 1 {
			r.Partition = int32(i)
		}
		sent[i]++
		due[i] = streams[i].ArrivalTime(sent[i] + 1)
		_, _, _, out := d.producer.SendRecord(d.now, r, nil)
		return out
	}
}

// Evenly spaced records of one size leave nothing to chance, so a Load must give exactly the batches of SendRecord.
func TestLoadFormsTheSameBatchesAsSingleRecords(t *testing.T) {
	t.Parallel()
	librdkafka := javaConfig()
	librdkafka.BatchSize = unit.MiB
	librdkafka.MaxBlock = 0
	librdkafka.Idempotence = false
	librdkafka.AdaptivePartitioner = false
	librdkafka.Librdkafka.BatchRecords = 300
	librdkafka.Librdkafka.StickyLinger = 31 * time.Millisecond
	configs := map[scenario.Client]scenario.ProducerConfig{
		scenario.Java: javaConfig(), scenario.FranzGo: kgoConfig(), scenario.Librdkafka: librdkafka,
	}
	shrinkBuffer := func(o *Options) {
		o.Config.BufferMemory = 200_000
		o.Config.BufferRecords = 1500
	}
	variants := map[string]func(*Options){
		"defaults": func(*Options) {},
		"compression": func(o *Options) {
			o.Config.CompressionRatio = 0.3
			o.Config.Linger = 90 * time.Millisecond
		},
		"exact fit":          func(o *Options) { o.Config.BatchSize = JavaBatchOverhead + 60*loadRecordSize },
		"custom partitioner": func(o *Options) { o.Partitioner = scenario.AvoidUnavailable },
		"expiry": func(o *Options) {
			o.Config.DeliveryTimeout = 400 * time.Millisecond
			o.Config.Idempotence = false
		},
		"full buffer":          shrinkBuffer,
		"full buffer, no wait": func(o *Options) { shrinkBuffer(o); o.Config.MaxBlock = 0 },
		"full buffer, timeout": func(o *Options) { shrinkBuffer(o); o.Config.MaxBlock = 200 * time.Millisecond },
		"byte limit":           func(o *Options) { o.Config.BufferMemory = 150_050 },
	}
	for client, config := range configs { // order: the subtests are independent
		for name, change := range variants { // order: as above
			for _, fractions := range [][]float64{{1}, {0.4137, 0.3071, 0.2593, 0.0199}} {
				t.Run(fmt.Sprint(client, name, len(fractions)), func(t *testing.T) {
					t.Parallel()
					o := Options{
						Client: client, Partitioner: scenario.DefaultPartitioner, Config: config,
						PartitionCount: loadPartitions, BrokerCount: 2, RandomStream: rng.New(1, "load", "choices"),
					}
					o.Config.Linger = 20 * time.Millisecond
					change(&o)
					compareLoads(t, runLoad(t, o, fractions, true), runLoad(t, o, fractions, false))
				})
			}
		}
	}
}

func compareLoads(t *testing.T, got, want *loadDriver) {
	t.Helper()
	for i := range min(len(got.batches), len(want.batches)) {
		if got.batches[i] != want.batches[i] {
			t.Fatalf("batch %d is %s, want %s", i, got.batches[i], want.batches[i])
		}
	}
	if len(got.batches) != len(want.batches) || !maps.Equal(got.dropped, want.dropped) {
		t.Errorf("%d batches and drops of %v, want %d and %v",
			len(got.batches), got.dropped, len(want.batches), want.dropped)
	}
	if got.inputs > want.inputs/10 {
		t.Errorf("the load took %d inputs, and single records %d", got.inputs, want.inputs)
	}
}
