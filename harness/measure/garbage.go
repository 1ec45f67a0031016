package measure

import (
	"context"
	"errors"
	"time"

	"github.com/kafkasim/kafkasim/harness/ledger"
	"github.com/kafkasim/kafkasim/harness/cluster"
	"github.com/kafkasim/kafkasim/harness/fault"
	"github.com/kafkasim/kafkasim/harness/metadatalog"
	"github.com/kafkasim/kafkasim/harness/journal"
)

// idleTime is for how long a cluster is looked at that has nothing to do.
const idleTime = 3 * time.Second

// garbage reads off what brokers have printed how often they collected garbage during
// the load, in processor time, and for how long that stopped them. Where something
// broke there is nothing to read.
func (r *repetition) garbage(ctx context.Context) error {
	if len(r.spec.Faults) > 0 {
		return nil
	}
	r.other()
	for _, n := range r.site.cluster.Nodes() {
		if !n.Broker() {
			continue
		}
		log, err := n.Logs(ctx)
		if err != nil {
			return err
		}
		last, lastKnown := time.Duration(0), false
		for _, c := range metadatalog.Collections(log) {
			used, known := processorTime(r.seen.Usage, n.ID(), c.At)
			if known && lastKnown && c.At.After(r.seen.Zero.Add(r.spec.Warmup)) && c.At.Before(r.seen.LoadEnd) {
				r.readings.Collections = append(r.readings.Collections, max(0, used-last-c.Took))
				r.readings.Pauses = append(r.readings.Pauses, c.Took)
			}
			last, lastKnown = used, known
		}
	}
	return nil
}

// idle reads how many processors each broker keeps busy while its clients are connected
// and have nothing to send or to read. That is after the load: before it, Java still
// compiles what brokers do even then, which takes twice as much.
func (r *repetition) idle(ctx context.Context) error {
	look := func() (all []cluster.Usage, err error) {
		for _, n := range r.site.cluster.Nodes() {
			if !n.Broker() {
				continue
			}
			usage, err := n.Usage(ctx)
			if err != nil {
				return nil, err
			}
			all = append(all, usage)
		}
		return all, nil
	}
	r.stage("at rest")
	before, err := look()
	if err != nil || !fault.SleepUntil(ctx, time.Now().Add(idleTime)) {
		return errors.Join(err, ctx.Err())
	}
	after, err := look()
	if err != nil {
		return err
	}
	for i := range before {
		used, passed := after[i].CPU-before[i].CPU, after[i].At.Sub(before[i].At)
		r.readings.Idle = append(r.readings.Idle, used.Seconds()/passed.Seconds())
	}
	return nil
}

// other reads how many processors of the machine were in use during the load by neither
// brokers nor clients, but by its kernel, the container engine, controllers in containers
// of their own and this process. What others than this run had is no part of it: that is a
// disturbance, and not the same an hour later.
func (r *repetition) other() {
	type look struct {
		at               time.Time
		machine, brokers time.Duration // processor time until then
	}
	var first, last look
	for _, c := range r.seen.Clocks {
		if c.Busy == 0 || c.Wall.Before(r.seen.Zero) || c.Wall.After(r.seen.LoadEnd) {
			continue
		}
		now, known := look{at: c.Wall, machine: c.Busy - c.Others}, true
		for b := range r.spec.Clusters[0].Brokers {
			used, usedKnown := processorTime(r.seen.Usage, b+1, c.Wall)
			now.brokers += used
			known = known && usedKnown
		}
		if !known {
			continue
		}
		if first.at.IsZero() {
			first = now
		}
		last = now
	}
	if !last.at.After(first.at) {
		return
	}
	var clients time.Duration
	for i := range r.seen.Journals {
		for _, e := range r.seen.Journals[i].Entries {
			if e.Kind == journal.Used {
				clients += time.Duration(e.Offset)
			}
		}
	}
	others := last.machine - first.machine - (last.brokers - first.brokers)
	processors := others.Seconds()/last.at.Sub(first.at).Seconds() - clients.Seconds()/r.seen.LoadEnd.Sub(r.seen.Zero).Seconds()
	r.readings.Other = append(r.readings.Other, max(0, processors))
}

// processorTime is how much a node had used at an instant: between two samples in
// proportion to the time. It is not known before the first and after the last.
func processorTime(usage []ledger.UsageSample, node int, at time.Time) (used time.Duration, known bool) {
	var before *ledger.UsageSample
	for i := range usage {
		s := &usage[i]
		if s.Node != node {
			continue
		}
		if before != nil && !at.Before(before.At) && at.Before(s.At) {
			share := float64(at.Sub(before.At)) / float64(s.At.Sub(before.At))
			return before.CPU + time.Duration(share*float64(s.CPU-before.CPU)), true
		}
		before = s
	}
	return 0, false
}
