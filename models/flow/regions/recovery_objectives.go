package regions

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/recordstream"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/sim"
)

// Recoveries returns the RPO and the RTO of each outage of a primary cluster, and of each failover of a group.
func (st *Stage) Recoveries() (all []tally.Recovery) {
	loadEnd, _ := st.LoadAndRunEnd()
	for _, o := range st.outages {
		if o.From >= loadEnd {
			continue
		}
		r := tally.Recovery{
			FailedAt: o.From.Sub(0), ProducersResumeAt: st.Standby.WritesResumeAt(o.PrimaryOutage).Sub(0),
			HasFailedOver: st.hasFailedOver(o), ResumeAtByGroup: map[int]time.Duration{},
		}
		groups, _ := st.Standby.RecoveringGroups(o.PrimaryOutage)
		for _, g := range groups {
			r.HasConsumers = true
			r.ConsumersResumeAt = max(r.ConsumersResumeAt, o.ReadableAtByGroup[g].Sub(0))
			r.ResumeAtByGroup[st.StandbyGroups.DeclaredIndex(g)] = o.ReadableAtByGroup[g].Sub(0)
		}
		if r.HasFailedOver {
			st.fillRecoveryPoint(o, &r)
		}
		all = append(all, r)
	}
	return append(all, st.groupRecoveries...)
}

// hasFailedOver reports whether an outage moves its producer to the standby before the load ends.
func (st *Stage) hasFailedOver(o outage) bool {
	loadEnd, _ := st.LoadAndRunEnd()
	return o.StandbyStream != setup.NoIndex && o.SwitchedAt < loadEnd
}

// fillRecoveryPoint sets the records that the standby lacks: those that had not been mirrored, and
// those that the producer sent to the primary cluster before it failed over.
func (st *Stage) fillRecoveryPoint(o outage, r *tally.Recovery) {
	s := &st.Streams[o.PrimaryStream]
	r.HasMirror = o.gap.hasMirror
	r.MissingAckedRecords = o.gap.records
	until := o.SwitchedAt
	if st.IsRelayed(s) { // The later records are still in the outbox, and go to the standby.
		until = o.From
	}
	r.MissingRecords = r.MissingAckedRecords +
		float64(s.FractionOfProducerRate*st.Producers.Outcome(s.ProducerIndex).GeneratedRecords(o.From, until))
	r.MissingPeriod = until.Sub(o.gap.oldest)
}

// startOfUnmirroredHistory returns the time of the oldest record that a standby without a mirror lacks.
// It leaves out the records that retention has deleted, and those that count for an earlier failover.
func (st *Stage) startOfUnmirroredHistory(o outage) sim.Time {
	start := st.startOfRetainedHistory(o.PrimaryStream, o.From)
	for _, earlier := range st.outages {
		if earlier.PrimaryStream == o.PrimaryStream && earlier.StandbyStream != setup.NoIndex && earlier.From < o.From {
			start = min(max(start, earlier.SwitchedAt), o.From)
		}
	}
	return start
}

// MeasureMirrorLags determines how far the mirrors were behind at each outage, after the groups have been
// simulated. It returns an error if the batch model fails.
func (st *Stage) MeasureMirrorLags() error {
	if err := st.measureTimesInFlight(); err != nil {
		return err
	}
	if err := st.measureTimesToFetch(); err != nil {
		return err
	}
	st.measureReplays()
	st.outages = make([]outage, len(st.Standby.PrimaryOutages()))
	st.missingPeriods = map[*recordstream.Stream][]timespan.Span{}
	for k := range st.outages {
		o := &st.outages[k]
		o.PrimaryOutage = &st.Standby.PrimaryOutages()[k]
		s := &st.Streams[o.PrimaryStream]
		for _, g := range st.Standby.MirrorsToStandby(o.PrimaryOutage) {
			o.mirrorLag = max(o.mirrorLag, st.Consumers.Outcome(g).UnreadAt(o.From, s)+st.recordsInFlight(g, s, o.From))
		}
	}
	for k, o := range st.outages {
		if st.hasFailedOver(o) {
			t := takeover{
				cluster:  st.Spec.Topics[st.Streams[o.StandbyStream].TopicIndex].Cluster,
				at:       o.SwitchedAt,
				failedAt: o.From,
				isDown:   true,
			}
			st.outages[k].gap = st.countGap(o.PrimaryStream, &t, st.startOfUnmirroredHistory(o))
		}
	}
	st.measureGroupFailovers()
	return nil
}
