package parse

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// warnAboutSessionGap warns about session windows that end between two events of a session.
func (s *resolver) warnAboutSessionGap(g *scenario.Group, f *rawWindows) {
	if g.Windows == nil || g.Windows.Gap == 0 {
		return
	}
	for _, i := range s.spec.ProducersReaching(g) {
		if p := &s.spec.Producers[i]; p.Sessions != nil && g.Windows.Gap <= p.Sessions.Every {
			s.warn(diag.SessionGapTooShort, f.gap.node.Position,
				"the session gap of %s is not longer than the %s between two events of %s, "+
					"so sessions fall apart into single events, which count as correct results; "+
					"use a gap of several times that interval", format.ExactDuration(g.Windows.Gap),
				format.ExactDuration(p.Sessions.Every), p.Name)
			return
		}
	}
}

// warnAboutWindowBoundary warns about a fault that starts with a tumbling window, if it would make
// more results wrong at other times. Round numbers make this coincidence common.
func (s *resolver) warnAboutWindowBoundary(f *scenario.Fault, pos position) {
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		w := g.Windows
		if w == nil || w.Size == 0 || f.Process != nil || f.At == 0 || f.At%w.Size != 0 {
			continue
		}
		const prefix = "this fault starts exactly with a window of group %s, which is the best case: "
		switch delay := s.writeDelayOf(f, g); {
		case w.Grace < delay && delay < w.Size:
			s.warn(diag.FaultMissesWindow, pos,
				prefix+"no window closes while records are delayed; to see late records, use at: %s", g.Name,
				format.ExactDuration(f.At-((delay-w.Grace)/2).Round(100*time.Millisecond)))
		case f.Kind == scenario.ConsumerCrash && f.Target.Group == i && w.Deduplicate && w.Retention() == 0 &&
			w.Size > time.Second:
			s.warn(diag.FaultMissesWindow, pos,
				prefix+"the records that are processed again belong to a window that is still open; "+
					"to see a replay into a closed window, use at: %s", g.Name, format.ExactDuration(f.At+time.Second))
		}
	}
}

// writeDelayOf returns roughly how long a fault holds up the records of a group, or 0 if it does not
// stall writes. A failed broker stalls writes until it is fenced after broker.session.timeout.ms.
func (s *resolver) writeDelayOf(f *scenario.Fault, g *scenario.Group) time.Duration {
	if !slices.Contains([]scenario.FaultKind{
		scenario.BrokerCrash, scenario.BrokerPause, scenario.MachineLoss, scenario.RackLoss, scenario.NetworkPartition,
	}, f.Kind) {
		return 0
	}
	return s.spec.Clusters[s.spec.Topics[g.Topics[0]].Cluster].Config.SessionTimeout
}
