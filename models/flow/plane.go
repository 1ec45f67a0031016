package flow

import (
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A Plane runs replications of one scenario. It is read-only once made, so that several
// runners may share it.
type Plane struct{ plan plan }

// A plan is what all replications share.
type plan struct {
	spec       *scenario.Spec
	streams    []stream
	byTopic    [][]int      // places of the streams into a topic
	order      []int        // of the groups, each behind those that forward to it
	allowances []*allowance // by group; nil: it has no quota
	doubts     []string     // what quotas do and a day does not count
	turns      [][]int      // in which they go through the day
	writers    []writer     // of the producers, then those of some of them for other clusters
	keyed      *workload.Shares
	grid       result.Grid
	places     tally.Lines     // of the time lines
	past       time.Duration   // for how long the clusters had been there before the start
	age        time.Duration   // the start is a random instant of so long a life of the clusters; 0 if it is their beginning
	links      []time.Duration // by cluster: a message's way between a client and a broker, with its handling
	services   *timelapse.Plan // nil: there are none
}

// gridPoints is about how many points the time lines of a load have.
const gridPoints = 288

// New prepares a scenario.
func New(spec *scenario.Spec) *Plane { return Sharing(spec, new(workload.Shares)) }

// Sharing is the same for who prepares many with the same keys.
func Sharing(spec *scenario.Spec, keyed *workload.Shares) *Plane {
	p := &Plane{plan{spec: spec, keyed: keyed, places: tally.NewLines(spec)}}
	step := max((spec.Duration/gridPoints + time.Second - 1).Truncate(time.Second), time.Second)
	p.plan.grid = result.Grid{Step: step, Count: result.MostInstants(spec, step)}
	if len(spec.Services) > 0 {
		p.plan.services = timelapse.NewPlan(spec)
	}
	for i := range spec.Producers {
		p.plan.writers = append(p.plan.writers, writer{
			spec: &spec.Producers[i], producer: i, cluster: spec.Topics[spec.Producers[i].Topic].Cluster,
			curve: p.plan.offerOf(i),
		})
	}
	for i := range spec.Producers {
		topics := spec.Producers[i].Writes()
		for _, t := range topics {
			p.plan.addStreams(i, t, 1/float64(len(topics)))
		}
	}
	p.plan.order = inOrder(spec)
	p.plan.turns = turns(spec, p.plan.order)
	p.plan.addCopies()
	p.plan.byTopic = make([][]int, len(spec.Topics))
	for i := range p.plan.streams {
		t := p.plan.streams[i].topic
		p.plan.byTopic[t] = append(p.plan.byTopic[t], i)
	}
	p.plan.addQuotas()
	for i := range spec.Clusters {
		h := spec.Clusters[i].Brokers[0].Hardware
		p.plan.links = append(p.plan.links, h.RTTCrossRack.Median/2+h.CPUPerRequest+h.ClientDelay.Median+h.Wakeup.Median)
	}
	return p
}

// After is the plane of clusters that had carried their mean load for so long before the start: their
// logs are full of it. What is lost of that is lost although the run did not make it.
// The start is a random instant of a life of the given age.
func (p *Plane) After(past, age time.Duration) *Plane {
	later := *p
	later.plan.past, later.plan.age = past, age
	return &later
}

// Grid is the common grid of the time lines.
func (p *Plane) Grid() result.Grid { return p.plan.grid }

// end is when the load ends, and the latest end of the run.
func (p *plan) ends() (load, last sim.Time) {
	load = sim.Time(p.spec.Duration)
	return load, load.Add(p.spec.Drain)
}
