package guarantee

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka/controller"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// Bounds are what a scenario can cost at most in any run: 0 where settings promise that, a figure for brokers that
// fail once and one at a time, and else nothing.
func Bounds(spec *scenario.Spec) []Bound {
	var lost, stall []Term
	waits, once := true, true
	for _, w := range writersOf(spec) {
		lost = append(lost, w.lost(spec)...)
		if s := w.stall(spec); len(stall) == 0 || s.None != "" || stall[0].None == "" && s.Result > stall[0].Result {
			stall = []Term{s}
		}
		waits = waits && w.Config.MaxBlock == scenario.Forever
		once = once && w.once(len(spec.Faults) == 0)
	}
	crashes := slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Kind == scenario.ProducerCrash })
	return []Bound{
		Sum("records.lost.acked", "records", "no fault of the scenario can take an acknowledged record", lost),
		never("records.lost.buffer", "producers wait until their buffers have room", waits),
		never("records.lost.client_crash", "no producer dies", !crashes),
		never("records.lost.skipped", "groups go on behind what they have processed", keepsPositions(spec)),
		never("records.duplicated.produced", "no retry writes a record twice", once && len(lost) == 0),
		never("records.duplicated.consumed", "there is no consumer group", len(spec.Groups) == 0),
		Sum("produce.stall", "s", "nothing is written", stall),
		Sum("leaderless.time", "s", "no fault takes a leader's process away", leaderless(spec)),
	}
}

// never is a bound of records that is 0, or not known.
func never(metric, why string, is bool) Bound {
	if is {
		return Sum(metric, "records", why, nil)
	}
	return Unknown(metric, "records")
}

// Unknown is a bound that only a run can tell.
func Unknown(metric, unit string) Bound {
	return Bound{Metric: metric, Unit: unit, None: tells, Terms: []Term{}}
}

const tells = "`run` tells"

func unknown(of string) Term {
	return Term{Name: "no bound", Of: of, Formula: "none is computed", Inputs: []Input{}, None: tells}
}

// Assumptions are what bounds rest on.
func Assumptions() []string {
	return []string{
		"Until its first fault the cluster is healthy and carries its load: every replica is in sync, and a write is acknowledged within 1 s after its linger.",
		"A step that nothing holds up takes 1 s at most: the commit of a metadata record and its way to every broker, a request that is answered.",
		"Clients spread records without keys evenly over partitions.",
	}
}

// A Part is a fault of servers, or several that meet, and when everything is in sync again after them.
type Part struct {
	Faults []FaultName `json:"faults"`
	InSync float64     `json:"in_sync"` // s
}

// Parts are those of a scenario, if there are several.
func Parts(spec *scenario.Spec) (parts []Part) {
	if len(spec.Topics) == 0 {
		return nil
	}
	hits := hitsOf(spec, 0)
	if len(hits) < 2 {
		return nil
	}
	for _, h := range hits {
		p := Part{InSync: min(h.InSync, spec.Duration+spec.Drain).Seconds()}
		for i := range spec.Faults {
			if f := &spec.Faults[i]; f.Kind.HitsServers() && h.At <= f.At && f.At < h.InSync {
				p.Faults = append(p.Faults, FaultName{f.Kind.String(), f.At.Seconds()})
			}
		}
		parts = append(parts, p)
	}
	return parts
}

// A writer is who writes to a topic: a producer, or the members of a group that copies what it reads.
type writer struct {
	*scenario.Producer
	topic int
	share float64 // of its rate that goes there; 0: not known
}

func writersOf(spec *scenario.Spec) []writer {
	var all []writer
	for i := range spec.Producers {
		p := &spec.Producers[i]
		for _, t := range p.Writes() {
			all = append(all, writer{p, t, 1 / float64(len(p.Writes()))})
		}
		if p.Standby != nil {
			all = append(all, writer{p, p.Standby.Topic, 0})
		}
	}
	for i := range spec.Groups {
		if g := &spec.Groups[i]; g.Writer != nil {
			all = append(all, writer{g.Writer, *g.Forward, 0})
		} else if f := g.Processing.Failing; f != nil && f.Writer != nil {
			all = append(all, writer{f.Writer, f.Writer.Topic, 0}) // its retry topic is as that one
		}
	}
	return all
}

// lost is what faults can take of the records that a writer has in a topic.
func (w *writer) lost(spec *scenario.Spec) (terms []Term) {
	t := &spec.Topics[w.topic]
	if Spares(spec, w.Producer, w.topic) {
		return nil
	}
	config, led, known := &spec.Clusters[t.Cluster].Config, float64(t.Partitions), w.share > 0 && !givesUp(w.Producer) && w.Arrivals < scenario.AfterAck
	known = known && !w.Config.Quota.Writes() // what a quota has held back comes faster than any rate of the scenario
	if w.Keys.Count == 0 {
		led = float64(ledAtMost(&spec.Clusters[t.Cluster], t))
	}
	for _, h := range hitsOf(spec, w.topic) {
		if known && h.sparesIn(spec, w.topic, w.Config.Acks) {
			continue
		}
		if !known || h.Met || h.Destroys || h.Stopped == t.ReplicationFactor {
			return []Term{unknown(w.Name)}
		}
		risk, from, to := time.Duration(0), spec.Duration, time.Duration(0)
		for _, x := range h.AtRisk(t.ReplicationFactor, config) {
			if a, b := max(0, x.From), min(x.To, spec.Duration); a < b {
				risk, from, to = risk+b-a, min(from, a), max(to, b)
			}
		}
		peak := w.share * float64(workload.NewCurve(w.Rate, spec.Duration).MaxRate(sim.Time(from), sim.Time(to)))
		share := min(1, float64(h.Brokers)*led/float64(t.Partitions))
		terms = append(terms, Term{
			Name: "what the next leader may lack", Of: w.Name, Fault: h.name(),
			Formula: "peak rate × share that the broker leads × time at risk: for which a replica in sync may be behind, again when the broker returns, and a pause",
			Inputs:  []Input{{"peak rate", peak, "1/s"}, {"share", share, "ratio"}, lasting("time at risk", risk), lasting("a replica may be behind", Behind(config))},
			Result:  math.Ceil(peak * share * risk.Seconds()),
		})
	}
	return terms
}

// once reports whether nothing that the writer sends again is written twice: a client that gives a batch up begins
// its sequence numbers anew.
func (w *writer) once(calm bool) bool {
	p, c := producerOf(w.Producer), &w.Config
	patient := c.Retries >= math.MaxInt32 && (c.DeliveryTimeout == scenario.Forever || calm && !c.Quota.Writes() && c.DeliveryTimeout >= time.Minute)
	return retries(&p)[0].Level > 0 && (patient || !c.Idempotence)
}

// keepsPositions reports whether every group goes on where it was, whatever the scenario breaks.
func keepsPositions(spec *scenario.Spec) bool {
	if slices.ContainsFunc(spec.Faults, func(f scenario.Fault) bool { return f.Switch != nil }) {
		return false
	}
	for i := range spec.Groups {
		g, f := groupOf(&spec.Groups[i]), spec.Groups[i].Processing.Failing
		if commits(&g).Level == 0 || !g.earliest || f != nil && (f.Then == scenario.Skip || f.Last == scenario.Skip) {
			return false
		}
		for _, t := range spec.Groups[i].Topics {
			for _, h := range hitsOf(spec, t) {
				if !h.sparesIn(spec, t, scenario.AcksAll) {
					return false
				}
			}
		}
	}
	return true
}

// stall is how long a partition may take no writes when a broker has crashed or was stopped: until others lead, and
// clients know it. For how long they wait for one that says nothing is no sum.
func (w *writer) stall(spec *scenario.Spec) Term {
	t, c, longest := &spec.Topics[w.topic], &w.Config, unknown(w.Name)
	needs := 1
	if c.Acks == scenario.AcksAll {
		needs = t.EffectiveMinISR()
	}
	for _, h := range hitsOf(spec, w.topic) {
		if h.Kind == scenario.BrokerPause || !h.oneBroker(spec, t) || t.ReplicationFactor-1 < needs || c.Quota.Writes() {
			return unknown(w.Name)
		}
		in := append(takeover(spec, t.Cluster), lasting("metadata and back-offs of the client", 2*max(c.MetadataMinAge, c.RetryBackoffMax)),
			lasting("linger.ms", c.Linger), lasting("a write", step))
		if sum := total(in); sum > longest.Result {
			longest = Term{Name: "until others lead and clients know it", Of: w.Name, Fault: h.name(), Formula: "the sum", Inputs: in, Result: sum}
		}
	}
	return longest
}

// oneBroker reports whether a hit is one broker that stops and has all that it had, while the controllers keep their majority.
func (h *Hit) oneBroker(spec *scenario.Spec, t *scenario.Topic) bool {
	c := clusterOf(&spec.Clusters[t.Cluster])
	return !h.Met && !h.Destroys && h.Brokers == 1 && c.brokersAway > 0
}

func (h *Hit) name() *FaultName { return &FaultName{h.Kind.String(), h.At.Seconds()} }

// leaderless is how long partitions have a leader whose process is gone.
func leaderless(spec *scenario.Spec) (terms []Term) {
	for i := range spec.Topics {
		t := &spec.Topics[i]
		for _, h := range hitsOf(spec, i) {
			if !h.oneBroker(spec, t) || t.ReplicationFactor == 1 {
				return []Term{unknown(t.Name)}
			}
			if h.Kind == scenario.BrokerPause || h.Kind == scenario.BrokerStop && spec.Clusters[t.Cluster].Config.ControlledShutdown {
				continue
			}
			in, led := takeover(spec, t.Cluster), float64(ledAtMost(&spec.Clusters[t.Cluster], t))
			terms = append(terms, Term{
				Name: "until others lead", Of: t.Name, Fault: h.name(), Formula: "partitions that a broker leads × the sum of the times",
				Inputs: append([]Input{{"partitions", led, ""}}, in...), Result: led * total(in),
			})
		}
	}
	return terms
}

// step is the longest that anything takes that nothing holds up: the commit of a metadata record and its way to
// every broker, a request that is answered.
const step = time.Second

// takeover is how long a broker that has crashed is still taken for a leader.
//
// Source: kafka.md A.8 (ReplicationControlManager.maybeFenceOneStaleBroker), A.12.
func takeover(spec *scenario.Spec, cluster int) []Input {
	c := &spec.Clusters[cluster]
	b, partitions := &c.Config, c.Config.OffsetsPartitions
	for i := range spec.Topics {
		partitions += spec.Topics[i].Partitions
	}
	in := []Input{
		lasting("broker.session.timeout.ms", b.SessionTimeout), lasting("check for silent brokers", controller.StaleCheckPeriod(b.SessionTimeout)),
		lasting("commit and its way", step), lasting("partitions taken one by one", time.Duration(partitions)*10*time.Millisecond),
	}
	if c.Controllers == 0 { // it may have been the active one
		in = append(in, lasting("a successor of the controller", 3*b.QuorumFetchTimeout+4*b.QuorumElectionTimeout))
	}
	return in
}

func lasting(name string, d time.Duration) Input { return Input{name, d.Seconds(), "s"} }

func total(inputs []Input) float64 {
	sum := 0.0
	for i := range inputs {
		sum += inputs[i].Value
	}
	return sum
}
