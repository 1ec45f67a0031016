package flow

import (
	"math"
	"sort"

	"github.com/kafkasim/kafkasim/models/kafka/producer"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// standStillWith lets a group that forwards what it reads stop reading while it cannot write.
func (d *day) standStillWith(group int) {
	if d.spec.Groups[group].Writer == nil {
		return
	}
	d.blockReading(group)
	d.failTasks(group)
}

// blockReading stops a group while the buffers of its producers are full of what the other cluster does not take.
// What a producer gives up meanwhile its member reads again, from its last commit: nothing is lost.
func (d *day) blockReading(group int) {
	if len(d.unsent[group]) == 0 {
		return
	}
	spec := *d.spec.Groups[group].Writer
	spec.Config.DeliveryTimeout = scenario.Forever
	w := writer{spec: &spec}
	for i := range d.streams {
		if s := &d.streams[i]; s.router == group {
			w.copies = append(w.copies, &d.streams[s.home])
			spec.RecordSize.Mean = max(spec.RecordSize.Mean, d.spec.Producers[s.producer].RecordSize.Mean)
		}
	}
	for _, x := range d.unsent[group] {
		if all := w.offered(x.from, x.until); all > 0 {
			part := d.streams[d.streams[x.stream].home].records(x.from, x.until) / all
			w.addWait(wait{x.span, x.until, part * x.share})
		}
	}
	loadEnds, _ := d.ends()
	for _, waits := range w.together() {
		if full := w.fills(waits, loadEnds); full.to > full.from {
			for p := range d.partitionsOf(group) {
				d.troubles[group] = append(d.troubles[group], trouble{from: full.from, partition: int32(p), ready: []comeback{{at: w.drains(waits, loadEnds)}}})
			}
		}
	}
}

func (d *day) partitionsOf(group int) (n int) {
	for _, t := range d.spec.Groups[group].Topics {
		n += d.spec.Topics[t].Partitions
	}
	return n
}

// failTasks ends the work of each member at the first record that it can never write. A task of MirrorMaker 2 then
// fails, and keeps its partitions until somebody restarts it (AbstractWorkerSourceTask.sendRecords,
// WorkerSourceTask.producerSendFailed).
func (d *day) failTasks(group int) {
	g := &d.spec.Groups[group]
	draws := rng.New(d.seed, "group/"+g.Name, "records that are too large")
	first, before := 0, len(d.troubles[group])
	defer func() {
		if len(d.troubles[group]) > before {
			d.warnings = append(d.warnings, d.spec.Refused(g))
		}
	}()
	for _, t := range g.Topics {
		for i := range d.streams {
			s := &d.streams[i]
			if s.router != group || d.streams[s.home].topic != t {
				continue
			}
			share := d.tooLarge(g.Writer, s)
			if share == 0 {
				continue
			}
			for n := range d.spec.Topics[t].Partitions {
				good := math.Floor(math.Log(1-draws.Float64()) / math.Log1p(-share)) // before the first: none where all are too large
				if at := d.streams[s.home].reaches(n, good); at < sim.Time(d.spec.Duration) {
					d.troubles[group] = append(d.troubles[group], trouble{from: at, partition: int32(first + n), ready: []comeback{{at: sim.Never}}, fails: true})
				}
			}
		}
		first += d.spec.Topics[t].Partitions
	}
}

// tooLarge is which share of a stream's records its writer's client or the topic refuses.
func (d *day) tooLarge(w *scenario.Producer, s *stream) float64 {
	sizes := workload.NewSizes(d.spec.Producers[s.producer].RecordSize)
	refused := func(size int) bool {
		return producer.Refuses(w.Client, &w.Config, unit.Bytes(size)) || d.spec.Topics[s.topic].Refuses(w, unit.Bytes(size))
	}
	most := int(sizes.Most())
	if !refused(most) {
		return 0
	}
	return sizes.Above(unit.Bytes(sort.Search(most, refused) - 1))
}

// reaches is when a partition has got so many records.
func (s *stream) reaches(partition int, records float64) sim.Time {
	low, high := sim.Time(0), s.curve.End()
	if s.share(partition)*s.records(low, high) <= records {
		return sim.Never
	}
	for high > low+1 {
		if middle := low + (high-low)/2; s.share(partition)*s.records(0, middle) <= records {
			low = middle
		} else {
			high = middle
		}
	}
	return low
}
