package standby

import (
	"time"

	"github.com/kafkasim/kafkasim/models/flow/effects"
	"github.com/kafkasim/kafkasim/models/flow/producers"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/sim"
)

// Input holds the run and the earlier stages that a Stage uses.
type Input struct {
	*setup.Run
	Effects   *effects.Log
	Producers *producers.Stage
}

// A Stage routes the producers of one run to their standby topics.
type Stage struct {
	Input
	primaryOutages []PrimaryOutage
}

// Simulate determines the failovers from the write stalls. It runs before any write limit is computed, so that
// degradations, overloads and quotas see the traffic of the standby topics.
func (st *Stage) Simulate() {
	if !st.Spec.HasStandby() {
		return
	}
	buffers := st.Producers.Buffers()
	outages := st.findPrimaryOutages(buffers)
	for i := range st.Spec.Producers {
		if st.Spec.Producers[i].Standby != nil {
			st.failOver(i, buffers[i])
		}
	}
	for i := range st.Streams { // A mirror has nothing to forward while the producer writes to the standby.
		if s := &st.Streams[i]; s.ForwardingGroupIndex != setup.NoIndex {
			s.CopyActivePeriods(&st.Streams[s.SourceStreamIndex])
		}
	}
	st.primaryOutages = st.findSwitchTimes(outages)
}

// failOver redirects a producer to its standby topic while its primary cluster acknowledges nothing. It switches
// after standby.after, and returns when the primary topics have been healthy for standby.back.
func (st *Stage) failOver(producer int, primary *producers.Buffer) {
	loadEnd, _ := st.LoadAndRunEnd()
	standby := st.Spec.Producers[producer].Standby
	var periods []timespan.Span
	for _, x := range primary.PeriodsWithoutAcks(loadEnd) {
		if from := x.From.Add(standby.After); from < x.To {
			periods = append(periods, timespan.Span{From: from, To: failbackTime(primary.Stalls(), x.To, standby.Back)})
		}
	}
	periods = timespan.Union(periods)
	if len(periods) == 0 {
		return
	}
	for k := range st.Streams {
		if s := &st.Streams[k]; s.IsWrittenBy(producer) && s.SourceStreamIndex != k && s.TopicIndex == standby.Topic {
			st.Streams[s.SourceStreamIndex].RerouteTo(s, periods)
		}
	}
}

// failbackTime returns the first time after since at which no write has stalled for the duration healthy.
func failbackTime(stalls producers.WriteStalls, since sim.Time, healthy time.Duration) sim.Time {
	for stable := false; !stable; {
		stable = true
		for _, x := range stalls {
			if x.From < since.Add(healthy) && x.To > since {
				since = x.To
				stable = false
			}
		}
	}
	return since.Add(healthy)
}

// PrimaryOutages returns the outages that began while a producer wrote to its primary cluster.
func (st *Stage) PrimaryOutages() []PrimaryOutage { return st.primaryOutages }
