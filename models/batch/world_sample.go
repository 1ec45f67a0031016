package batch

import (
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/sim"
)

// onTick samples.
func (w *world) onTick(now sim.Time) {
	o := &w.cluster.observed
	o.ticks++
	loaded := now < w.loadEnd
	if now >= o.warmupEnds && now <= w.loadEnd {
		o.load.sample(now, &w.net.machines.host, len(w.net.brokers), now.Add(tickStep) > w.loadEnd)
	}
	if now >= o.warmupEnds {
		for g := range w.cluster.consumers.groups {
			w.sampleLag(now, g)
		}
		if o.ticks%int64(time.Second/tickStep) == 0 && loaded {
			w.sampleBytes()
		}
	}
	if o.ticks%int64(time.Second/tickStep) == 0 {
		for b := range w.net.brokers {
			br := &w.net.brokers[b]
			br.secondIn, br.secondOut, br.secondWritten = br.bytesIn, br.bytesOut, br.disk
		}
	}
	w.injector.checkDisks(now)
	w.sampleSeries(now)
	w.scraper.tick(w, now)
	w.tellServices(now)
	for g := range w.cluster.consumers.groups {
		up := w.cluster.upMembers(g)
		if now >= sim.Time(prologue) {
			o.memberTime[g] += time.Duration(up) * tickStep
		}
		if now >= o.warmupEnds {
			o.members[g].Add(int64(up), uint64(tickStep))
		}
	}
	if o.ticks%w.plan.looks == 0 {
		w.checkWorld()
	}
	if w.stopping && w.settled() || w.meter.tick(w, now) {
		w.done = true
		return
	}
	w.engine.Schedule(now.Add(tickStep), evTick, 0, 0)
}

// sampleLag takes a group's lag.
func (w *world) sampleLag(now sim.Time, group int) {
	o := &w.cluster.observed
	behind := int64(0)
	for flat := range w.plan.groups[group].given {
		behind += w.cluster.committedLag(group, flat)
	}
	lag, oldest := w.cluster.lagNow(now, group)
	o.lagRecords[group].Add(lag, uint64(tickStep))
	o.lagTime[group].Add(int64(oldest), uint64(tickStep))
	o.committed[group].Add(behind, uint64(tickStep))
	o.lagPeak[group].Follow(now.Sub(0), lag, now < o.warmupEnds.Add(tickStep))
}

// sampleBytes takes the bytes of the last second, by broker.
func (w *world) sampleBytes() {
	o := &w.cluster.observed
	for b := range w.net.brokers {
		br := &w.net.brokers[b]
		o.in[b].Add(br.bytesIn-br.secondIn, 1)
		o.out[b].Add(br.bytesOut-br.secondOut, 1)
		o.written[b].Add(max(0, br.disk-br.secondWritten), 1)
	}
}

// settled says whether every record has met its end, so that the run may stop:
// nobody calls a service, clients hold nothing, the leaders' logs are read to their ends by every group,
// and nothing acknowledged waits for a repair.
func (w *world) settled() bool {
	if w.clients.services != nil && !w.clients.services.Idle() {
		return false
	}
	for i := range w.cluster.producer {
		p := &w.cluster.producer[i]
		if p.down {
			continue
		}
		if n, _ := p.machine.Buffered(); n > 0 || p.machine.Waiting()+len(p.stint.held) > 0 || p.stint.open || w.cluster.transactions.open(producerID(i)) {
			return false
		}
	}
	for t := range w.plan.topics {
		topic := &w.plan.topics[t]
		if topic.internal {
			continue
		}
		for p := topic.first; p < topic.first+kafka.PartitionID(w.existing[t]); p++ {
			if !w.readToEnd(p) {
				return false
			}
		}
	}
	return true
}

// readToEnd says whether a partition has a leader whose log every group has read
// to its end.
func (w *world) readToEnd(p kafka.PartitionID) bool {
	rep, led := w.cluster.highWatermark(p)
	if !led {
		return false
	}
	at := &w.plan.partitions[p]
	for _, r := range w.plan.topics[at.topic].readers {
		if w.cluster.consumers.groups[r.group].processed[r.flat+int32(at.number)] < rep.log.end {
			return false
		}
	}
	return true
}
