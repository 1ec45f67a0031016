package impact

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// receipts are the incidents that a day has drawn, whoever had them simulated.
type receipts struct {
	mutex sync.Mutex
	views map[*lot]map[int]*batch.View
}

func (r *receipts) add(l *lot, number int, view *batch.View) {
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.views == nil {
		r.views = make(map[*lot]map[int]*batch.View)
	}
	if r.views[l] == nil {
		r.views[l] = make(map[int]*batch.View)
	}
	r.views[l][number] = view
}

// Bought are the incidents that were drawn so far. Quiet days are not among them.
func (m *Market) Bought() []result.Incident {
	m.drawn.mutex.Lock()
	defer m.drawn.mutex.Unlock()
	var bought []result.Incident
	for _, l := range m.lots.all() { // in an order that is the same whatever else is in stock
		if views := m.drawn.views[l]; len(views) > 0 {
			bought = append(bought, l.receipt(views))
		}
	}
	return bought
}

// receipt is what partitions met whose leader was hit: for how long records waited for an
// acknowledgement, and for a reader.
func (l *lot) receipt(views map[int]*batch.View) result.Incident {
	bought := result.Incident{What: Words(l.order.faults), Key: meaning(l.spec)}
	if l.order.volumes {
		bought.Rate = float64(l.order.rate())
	}
	same := &timeline{calm: l.order.calm, simulated: []time.Duration{0}, later: make([]time.Duration, 2*len(l.order.faults)+1)}
	hit := l.order.classes[len(l.order.classes)-1] // the last one has a leader that is hit
	for _, number := range slices.Sorted(maps.Keys(views)) {
		o := l.outcomeOf(views[number], hit, same)
		longest := Span{}
		for g := range o.Reads {
			for _, r := range o.Reads[g].Readers {
				longest = longer(longest, r)
			}
		}
		bought.Draws = append(bought.Draws, result.Draw{Number: number, Writes: o.Writes.length(), Reads: longest.length()})
	}
	return bought
}

// A Replay is a simulated incident, as a replication of a scenario: so it can be followed event by
// event.
type Replay struct {
	Spec   *scenario.Spec
	Named  *scenario.Spec // the same, with the names that the day has for its topic and clients
	Number int            // of the replication, from 0
}

// Replay is the simulated incident that a draw stands for.
func (m *Market) Replay(ctx context.Context, incident Incident, draw int) (*Replay, error) {
	if err := m.check(&incident); err != nil {
		return nil, err
	}
	s := m.steps(&incident, m.timelineOf(&incident))
	o := &s.low
	if s.share >= 0.5 {
		o = &s.high
	}
	l, view, err := m.buy(ctx, o, draw)
	if err != nil {
		return nil, err
	}
	short := *l.spec // it ends with the incident
	short.Duration = time.Duration(math.Ceil(view.End.Seconds())) * time.Second
	return &Replay{&short, m.called(short, &incident), draw % m.incidents}, nil
}

// called gives a slice the names of the day's topic, of the first of its clients of each kind, and of the
// rack where the incident began.
func (m *Market) called(slice scenario.Spec, incident *Incident) *scenario.Spec {
	topic := incident.Topic
	slice.Topics, slice.Producers, slice.Groups = slices.Clone(slice.Topics), slices.Clone(slice.Producers), slices.Clone(slice.Groups)
	slice.Topics[0].Name = m.spec.Topics[topic].Name
	for at, i := range writersOf(m.spec)[topic] {
		if kind := m.topics[topic].writers[at]; slices.Index(m.topics[topic].writers, kind) == at {
			slice.Producers[kind].Name = m.spec.Producers[i].Name
		}
	}
	at := 0
	for i := range m.spec.Groups {
		if !slices.Contains(m.spec.Groups[i].Topics, topic) {
			continue
		}
		if kind := m.topics[topic].readers[at]; slices.Index(m.topics[topic].readers, kind) == at {
			slice.Groups[kind].Name = m.spec.Groups[i].Name
		}
		at++
	}
	slice.Clusters = slices.Clone(slice.Clusters)
	brokers := slices.Clone(slice.Clusters[0].Brokers)
	slice.Clusters[0].Brokers = brokers
	for i, first := 0, brokers[0].Rack; i < len(brokers) && incident.Rack != ""; i++ {
		switch brokers[i].Rack {
		case first:
			brokers[i].Rack = incident.Rack
		case incident.Rack:
			brokers[i].Rack = first
		}
	}
	return &slice
}

// Words say what breaks: "a broker dies (4 at once)", or "a broker dies; a broker is paused for
// 15s, 5s later".
func Words(faults []scenario.Fault) string {
	var said []string
	for i := 0; i < len(faults); {
		text, alike := deed(&faults[i]), 1
		for i+alike < len(faults) && faults[i+alike].At == faults[i].At && deed(&faults[i+alike]) == text {
			alike++
		}
		if alike > 1 {
			text += fmt.Sprintf(" (%d at once)", alike)
		}
		if i > 0 && faults[i].At > faults[i-1].At {
			text += fmt.Sprintf(", %v later", faults[i].At-faults[i-1].At)
		}
		said = append(said, text)
		i += alike
	}
	return strings.Join(said, "; ")
}

// deed is what one fault does.
func deed(f *scenario.Fault) string {
	switch f.Kind { //nolint:exhaustive // the others have no price
	case scenario.BrokerCrash:
		return "a broker dies"
	case scenario.BrokerStop:
		return "a broker is stopped"
	case scenario.BrokerPause:
		return "a broker is paused " + lasting(f.Duration)
	case scenario.MachineLoss:
		return "a broker's machine is lost"
	case scenario.DiskLoss:
		return "a broker loses its disks"
	case scenario.NetworkPartition:
		return "a broker is cut off " + lasting(f.Duration)
	case scenario.ControllerCrash:
		return "a controller dies"
	default:
		return strings.ReplaceAll(f.Kind.String(), "_", " ")
	}
}

func lasting(d time.Duration) string {
	if d == scenario.Forever {
		return "for good"
	}
	return fmt.Sprintf("for %v", d)
}
