package years

import (
	"context"
	"math"

	"github.com/kafkasim/kafkasim/models/impact"
)

// A Replay is an incident that can be simulated again, to look into it.
type Replay struct {
	*impact.Replay
	Cause string
	Often float64 // such incidents in a run
}

// Replay is a usual incident of the kind that costs most of a metric; nil where none costs anything.
func (s *Study) Replay(ctx context.Context, metric string) (*Replay, error) {
	at := s.table.at(metric)
	if at < 0 {
		return nil, nil //nolint:nilnil // there is nothing to look into, and nothing wrong
	}
	k, most := -1, 0.0
	for i := range s.kinds {
		cost := s.costs(&s.kinds[i], s.table.column(at)).mean
		if s.table.columns[at].rule != worst {
			cost *= s.kinds[i].often
		}
		if cost > most {
			k, most = i, cost
		}
	}
	if k < 0 {
		return nil, nil //nolint:nilnil // as above
	}
	x := s.usual(&s.kinds[k], at)
	if own, note := s.setup.example(x); own != nil {
		return &Replay{&impact.Replay{Spec: own, Named: own, Number: x.number}, s.kinds[k].words(note), s.kinds[k].often}, nil
	}
	drawn, err := s.window(x.faults, x.lasts()).NewRunner(s.market(x)).Counted(ctx, x.number)
	if err != nil || drawn == nil {
		return nil, err
	}
	played, err := s.market(x).Replay(ctx, drawn.Incident, drawn.Draw)
	return &Replay{played, s.kinds[k].words("on a few brokers like yours"), s.kinds[k].often}, err
}

// words are those of the kind, with a note on the incident that is told of it.
func (k *kind) words(note string) string {
	if note == "" {
		return k.what
	}
	return k.what + " (" + note + ")"
}

// usual is the incident of a kind whose cost is nearest to what they cost on average, of those that cost
// anything.
func (s *Study) usual(k *kind, at int) *incident {
	mean := s.costs(k, s.table.column(at)).mean
	best, off := 0, math.Inf(1)
	for i := range k.examples {
		if cost := k.examples[i].cost[at]; cost > 0 && math.Abs(cost-mean) < off {
			best, off = i, math.Abs(cost-mean)
		}
	}
	return &k.examples[best]
}
