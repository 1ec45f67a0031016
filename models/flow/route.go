package flow

import (
	"slices"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A routePeriod is a period in which a producer's records for one topic go to a particular
// destination topic.
type routePeriod struct {
	span
	topic int
}

// routePeriodsOf returns where a producer's records for a topic go over time, taking cluster
// evacuations into account.
func routePeriodsOf(spec *scenario.Spec, producer, topic int) []routePeriod {
	boundaries := []sim.Time{0, sim.Time(spec.Duration)}
	for i := range spec.Faults {
		if f := &spec.Faults[i]; f.Kind == scenario.Evacuation {
			boundaries = append(boundaries, min(sim.Time(f.At), boundaries[1]), min(sim.Time(f.At).Add(f.Duration), boundaries[1]))
		}
	}
	slices.Sort(boundaries)
	boundaries = slices.Compact(boundaries)
	var periods []routePeriod
	for i := 1; i < len(boundaries); i++ {
		to := destinationTopic(spec, &spec.Producers[producer], topic, boundaries[i-1])
		if n := len(periods); n > 0 && periods[n-1].topic == to {
			periods[n-1].to = boundaries[i]
			continue
		}
		periods = append(periods, routePeriod{span{boundaries[i-1], boundaries[i]}, to})
	}
	return periods
}

// destinationTopic returns the topic that receives a producer's records for topic at the given
// time. If the destination of an evacuation is itself evacuated, the records are redirected again.
func destinationTopic(spec *scenario.Spec, p *scenario.Producer, topic int, at sim.Time) int {
	for range spec.Clusters {
		next := -1
		for i := range spec.Faults {
			f := &spec.Faults[i]
			if f.Kind == scenario.Evacuation && f.Target.Cluster == spec.Topics[topic].Cluster && sim.Time(f.At) <= at && at < sim.Time(f.At).Add(f.Duration) {
				next = spec.EvacuationTopic(p, topic, f.To)
			}
		}
		if next < 0 {
			return topic
		}
		topic = next
	}
	return topic
}

// addStreams adds a producer's stream to one of its topics, and streams to any evacuation or
// standby topics that temporarily replace it.
func (p *plan) addStreams(producer, topic int, part float64) {
	config := &p.spec.Producers[producer]
	periods := routePeriodsOf(p.spec, producer, topic)
	others := make([]int, 0, len(periods))
	for _, l := range periods {
		others = append(others, l.topic)
	}
	if config.Standby != nil {
		others = append(others, config.Standby.Topic)
	}
	primary := len(p.streams)
	for _, t := range append([]int{topic}, others...) {
		if slices.ContainsFunc(p.streams[primary:], func(s stream) bool { return s.topic == t }) {
			continue
		}
		s := p.newStream(producer, t, part, p.producers[producer].curve)
		s.source, s.client = primary, p.clientIndexFor(producer, p.spec.Topics[t].Cluster)
		if s.isRerouted = config.Standby != nil || len(periods) > 1 || t != topic; s.isRerouted {
			for _, l := range periods {
				if l.topic == t {
					s.activeSpans = append(s.activeSpans, l.span)
				}
			}
		}
		p.streams = append(p.streams, s)
	}
}

// clientIndexFor returns the index in p.producers of the client with which a producer writes to a
// cluster, and adds the client if necessary. A producer has one client per cluster.
func (p *plan) clientIndexFor(producer, cluster int) int {
	own := p.spec.Topics[p.spec.Producers[producer].Topic].Cluster
	if cluster == own {
		return producer
	}
	for i := len(p.spec.Producers); i < len(p.producers); i++ {
		if w := &p.producers[i]; w.producer == producer && w.cluster == cluster {
			return i
		}
	}
	p.producers = append(p.producers, producerState{spec: &p.spec.Producers[producer], producer: producer, cluster: cluster, curve: p.producers[producer].curve})
	return len(p.producers) - 1
}

// failOverToStandbys redirects producers to their standby topics while their primary clusters
// acknowledge nothing. It reports whether any producer fails over.
func (d *simulation) failOverToStandbys() bool {
	failedOver := false
	loadEnds, _ := d.endTimes()
	for i := range d.spec.Producers {
		standby := d.spec.Producers[i].Standby
		if standby == nil {
			continue
		}
		standbyPeriods := d.producers[i].standbyPeriods(standby, loadEnds)
		if len(standbyPeriods) == 0 {
			continue
		}
		failedOver = true
		for k := range d.streams {
			if s := &d.streams[k]; s.producer == i && s.forwarder == noIndex && s.source != k && s.topic == standby.Topic {
				own := &d.streams[s.source]
				moved := intersectSpans(own.activeSpans, standbyPeriods)
				s.activeSpans, own.activeSpans = unionSpans(slices.Concat(s.activeSpans, moved)), subtractSpans(own.activeSpans, moved)
			}
		}
	}
	return failedOver
}

// A streamStall is a period in which a share of a stream's records is not acknowledged.
type streamStall struct {
	span
	arrivalsEnd sim.Time // new records join the stalled ones until this time
	stream      int
	share       float64
}

// resolveStalls computes whether stalled records are eventually acknowledged, dropped or expired.
func (d *simulation) resolveStalls() {
	d.assignStallsToProducers()
	if d.failOverToStandbys() {
		d.assignStallsToProducers()
	}
	d.recordReroutedStalls()
	loadEnds, last := d.endTimes()
	for i := range d.producers {
		d.producers[i].resolveStalls(loadEnds, last)
		d.producers[i].records.LostBuffer = d.droppedRecords(i)
		d.producers[i].addThrottleEffects()
	}
	for i := range d.streams {
		if s := &d.streams[i]; s.client == noIndex {
			s.copyTimingFrom(&d.streams[s.source])
		} else {
			s.dropSpans = d.producers[s.client].dropSpans
		}
	}
	producerCount := len(d.spec.Producers)
	for i := range d.producers[producerCount:] {
		d.producers[d.producers[producerCount+i].producer].merge(&d.producers[producerCount+i])
	}
	d.producers = d.producers[:producerCount]
}

// assignStallsToProducers gives each stream stall to the producer client that writes the stream.
func (d *simulation) assignStallsToProducers() {
	for i := range d.producers {
		d.producers[i].stalls = nil
	}
	for _, x := range d.stalls {
		s := &d.streams[x.stream]
		w := &d.producers[s.client]
		if !s.isRerouted {
			w.addStall(writeStall{x.span, x.arrivalsEnd, s.fraction * x.share})
			continue
		}
		for _, y := range intersectSpans([]span{{x.from, x.arrivalsEnd}}, s.activeSpans) { // records offered in this period wait until the stall ends
			w.addStall(writeStall{span{y.from, x.to}, y.to, s.fraction * x.share})
		}
	}
}

// droppedRecords returns how many records a producer client drops because its buffer is full.
func (d *simulation) droppedRecords(client int) int64 {
	w, sum := &d.producers[client], int64(0)
	for _, h := range w.dropSpans {
		n, moved := 0.0, false
		for i := range d.streams {
			if s := &d.streams[i]; s.client == client {
				n, moved = n+s.fraction*s.offered(h.from, h.to), moved || s.isRerouted
			}
		}
		if !moved {
			n = w.offered(h.from, h.to)
		}
		sum += roundToInt(n)
	}
	return sum
}

// merge adds the results of the same producer's client for another cluster to w.
func (w *producerState) merge(other *producerState) {
	w.records.LostBuffer += other.records.LostBuffer
	w.records.LostExpired += other.records.LostExpired
	w.records.InFlight += other.records.InFlight
	w.latency.Merge(&other.latency)
	w.delayedRecords += other.delayedRecords
	w.stalls = append(w.stalls, other.stalls...)
	w.dropSpans = append(w.dropSpans, other.dropSpans...)
}
