package flow

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/playback"
	"github.com/kafkasim/kafkasim/models/result/scrape"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// regularSceneSamples is the number of evenly spaced samples while producers generate load: one
// every ten minutes of a day.
const regularSceneSamples = 144

// A Recording is the state of one run over time.
type Recording struct {
	Scene     *playback.Scene
	Spec      *scenario.Spec    // the scenario, including the random faults of this run
	Incidents []SampledIncident // the worst affected topic of each incident, the worst incident first
}

// A sceneRecorder builds a Recording from the data that a scraper collects. It never affects the
// results. A nil recorder does nothing.
type sceneRecorder struct {
	*simulation
	scene     *playback.Scene
	incidents []rankedIncident
	samplers  []groupSampler
}

type rankedIncident struct {
	SampledIncident
	lostRecords float64
	stall       time.Duration
}

// RecordScene is like Run, but also returns the run's state over time.
func (r *Runner) RecordScene(ctx context.Context, number int) (result.Replication, *Recording, error) {
	runner, s := *r, &sceneRecorder{}
	runner.scraper = &scraper{sceneRecorder: s}
	out, err := runner.Run(ctx, number)
	if err != nil {
		return out, nil, err
	}
	s.scene.End = max(1, playback.MillisOf(s.spec.Duration))
	for _, g := range s.scene.Groups {
		if n := len(g.Lag); n > 0 {
			s.scene.End = max(s.scene.End, g.Lag[n-1].At)
		}
	}
	for n := range s.scene.Nodes {
		s.recordNode(n)
	}
	s.recordPartitions()
	s.recordProducersAndLosses(out.Observations)
	return out, &Recording{s.scene, s.spec, s.worstIncidents()}, nil
}

// start resets the recorder for a pass over the run, and makes the scraper use the scene's sample times.
func (s *sceneRecorder) start(d *simulation) {
	if s == nil {
		return
	}
	*s = sceneRecorder{simulation: d, scene: playback.NewScene(d.spec), samplers: make([]groupSampler, len(d.spec.Groups))}
	step := max(time.Millisecond, d.spec.Duration/regularSceneSamples)
	d.scraper.scrapedMetrics.Clock = scrape.Clock{FirstScrapeAt: -step, ScrapeInterval: step, ScrapeCount: regularSceneSamples + 2}
}

// recordIncident notes the sample from which a topic took the impact of an incident.
func (s *scraper) recordIncident(sample SampledIncident, outcomes []impact.Outcome) {
	if s == nil || s.sceneRecorder == nil {
		return
	}
	x := rankedIncident{SampledIncident: sample}
	for i := range outcomes {
		o := &outcomes[i]
		x.lostRecords, x.stall = x.lostRecords+o.LostAckedRecords+o.LostAcksZeroRecords, max(x.stall, o.ProduceStall.To-o.ProduceStall.From)
	}
	s.sceneRecorder.incidents = append(s.sceneRecorder.incidents, x)
}

func (s *sceneRecorder) worstIncidents() (worst []SampledIncident) {
	slices.SortStableFunc(s.incidents, func(a, b rankedIncident) int {
		return cmp.Or(cmp.Compare(b.lostRecords, a.lostRecords), cmp.Compare(b.stall, a.stall))
	})
	if s.firstIncident != nil { // It is missing so far if it affects only clients.
		s.incidents = append(s.incidents, rankedIncident{SampledIncident: *s.firstIncident})
	}
	seen := map[time.Duration]bool{}
	for i := range s.incidents {
		if x := &s.incidents[i]; !seen[x.Incident.ClientAge] {
			seen[x.Incident.ClientAge], worst = true, append(worst, x.SampledIncident)
		}
	}
	return worst
}

// sortedTimes returns time 0 and those of the given times that are within the scene, in order.
func (s *sceneRecorder) sortedTimes(times []sim.Time) []sim.Time {
	times = slices.DeleteFunc(append(times, 0), func(at sim.Time) bool { return at < 0 || playback.MillisOf(at) > s.scene.End })
	slices.Sort(times)
	return slices.Compact(times)
}

// A statePeriod is a period in which a track has a value other than 0.
type statePeriod struct {
	timespan.Span
	state int64
}

// trackOf converts periods to a track. Where they overlap, the earlier one in the list applies.
func (s *sceneRecorder) trackOf(periods []statePeriod) (t playback.Track) {
	var times []sim.Time
	for _, p := range periods {
		times = append(times, p.From, p.To)
	}
	for _, at := range s.sortedTimes(times) {
		state := int64(0)
		if i := slices.IndexFunc(periods, func(p statePeriod) bool { return p.From <= at && at < p.To }); i >= 0 {
			state = periods[i].state
		}
		t.Set(playback.MillisOf(at), state)
	}
	return t
}

// recordNode records the state of a broker or controller. The active controller is left out, because
// the flow model determines it only in some scenarios.
func (s *sceneRecorder) recordNode(n int) {
	node, cluster := &s.scene.Nodes[n], s.scraper.scrapedMetrics.Nodes[n].ClusterIndex
	var outages, starts, fenced []statePeriod
	for _, x := range s.controllerOutages {
		if node.IsControllerOnly && x.ClusterIndex == cluster && firstControllerID+x.Voter == node.ID {
			outages = append(outages, statePeriod{x.Span, playback.Down})
		}
	}
	for i := range s.brokerFaults {
		b := &s.brokerFaults[i]
		if !slices.Contains(b.brokers, kafka.BrokerID(n+1)) {
			continue
		}
		outage, fencing := statePeriod{timespan.Span{From: b.at, To: b.restartAt()}, playback.Down}, s.fencedPeriod(b)
		fencing.From = s.sampledFencingTime(b, n, fencing.From)
		if b.isDiskFull {
			s.scene.AddFullDisk(playback.MillisOf(b.at))
		}
		switch {
		case b.partition != nil:
			outage.state = playback.CutOff
		case b.kind == scenario.BrokerPause:
			outage.state = playback.Paused
		default:
			starts = append(starts, statePeriod{timespan.Span{From: b.restartAt(), To: fencing.To}, playback.Starting})
		}
		if outages = append(outages, outage); b.partition == nil || slices.Contains(b.partition.fencedBrokers, kafka.BrokerID(n+1)) {
			fenced = append(fenced, statePeriod{fencing, 1})
		}
	}
	node.State, node.Fenced = s.trackOf(slices.Concat(outages, starts, s.slowPeriods(cluster, node.ID))), s.trackOf(fenced)
}

// sampledFencingTime returns when broker n left its ISRs in the sample of a fault, if that was shortly
// before the nominal fencing time. A session begins at the last heartbeat, which precedes the fault.
func (s *sceneRecorder) sampledFencingTime(b *brokerFault, n int, nominal sim.Time) sim.Time {
	first, heartbeat := nominal, s.spec.Clusters[s.cluster.ClusterOf(b.brokers[0])].Config.HeartbeatInterval
	for _, p := range s.cluster.PartitionsOn(kafka.BrokerID(n + 1)) {
		for i := range s.scraper.impactsByPartition[p] {
			if o := &s.scraper.impactsByPartition[p][i]; o.at == b.at && nominal.Sub(o.at)-o.ISRShrinkDelay <= heartbeat {
				first = min(first, o.at.Add(o.ISRShrinkDelay))
			}
		}
	}
	return first
}

// slowPeriods returns the periods in which a fault slows down a broker.
func (s *sceneRecorder) slowPeriods(cluster, brokerID int) (periods []statePeriod) {
	isTarget := func(f scenario.Fault) bool {
		return slices.ContainsFunc(f.Between[0], func(t scenario.Target) bool { return t.Kind == scenario.TargetBroker && t.Node == brokerID })
	}
	for i := range s.degradedPeriods {
		if x := &s.degradedPeriods[i]; x.request.ClusterIndex == cluster && slices.ContainsFunc(x.request.Faults, isTarget) {
			periods = append(periods, statePeriod{x.Span, playback.Slow})
		}
	}
	return periods
}
