package standard

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A fault is one that every cluster meets.
type fault struct {
	name, words string
	faults      []string      // as a scenario has them; they begin when the calm is over
	lasts       time.Duration // from its beginning until all is level again
	why         string        // the setup cannot have it
}

// A setup is what faults are chosen by.
type setup struct {
	spec    *scenario.Spec
	cluster *scenario.Cluster
	topic   *scenario.Topic // whose first partition is hit
	away    time.Duration   // long enough that others are elected
	start   time.Duration   // until a broker that returns serves
}

// level is how long clients and brokers take to be as they were once everybody is back, beside what
// readers have to make up for: TCP repeats what a cut has swallowed after up to 25 s (kafka.md J.5,
// J.6), and an idle client looks for leaders every 5 s.
const level = 30 * time.Second

// setupOf looks at the cluster of the first producer: there the topic with the most copies is hit.
func setupOf(spec *scenario.Spec) setup {
	s := setup{spec: spec}
	for i := range spec.Producers {
		for _, t := range spec.Producers[i].Writes() {
			topic := &spec.Topics[t]
			if s.topic == nil || topic.Cluster == s.topic.Cluster && topic.ReplicationFactor > s.topic.ReplicationFactor {
				s.topic = topic
			}
		}
	}
	if s.topic == nil {
		return s
	}
	s.cluster = &spec.Clusters[s.topic.Cluster]
	s.away = s.cluster.Config.SessionTimeout + 6*time.Second // the check for silent brokers, and a metadata refresh
	for i := range s.cluster.Brokers {
		s.start = max(s.start, s.cluster.Brokers[i].Hardware.CleanLoad.P99)
	}
	return s
}

// faults are the standard ones.
func faults(spec *scenario.Spec) []fault {
	s := setupOf(spec)
	if s.topic == nil {
		return []fault{{words: "all standard faults", why: "no producer writes anything"}}
	}
	leader := "leader of " + s.topic.Name + "-0"
	lasts := s.away + s.start + level + s.catchUp(s.away)
	return []fault{
		{name: "broker-crash", words: "one broker crashes", lasts: lasts, faults: []string{s.fault("broker_crash", leader, s.away)}},
		s.twoCrashes(leader, lasts),
		s.rackLoss(lasts),
		{name: "frozen-leader", words: "a leader pauses", lasts: lasts, faults: []string{s.fault("broker_pause", leader, s.away)}},
		s.cut(leader, lasts),
		s.rollingRestart(),
		s.consumerCrash(),
	}
}

// fault is one as a scenario has it. In a cluster with a name it names it.
func (s *setup) fault(kind, target string, away time.Duration) string {
	return fmt.Sprintf("{at: %s, kind: %s, target: %s, duration: %s%s}", seconds(calm), kind, target, seconds(away), s.in())
}

func (s *setup) in() string {
	if s.cluster.Name == "" {
		return ""
	}
	return ", cluster: " + s.cluster.Name
}

// twoCrashes hits two copies of a partition, if it has two.
func (s *setup) twoCrashes(leader string, lasts time.Duration) fault {
	f := fault{name: "two-brokers-crash", words: "two brokers crash at once", lasts: lasts}
	if n := len(s.cluster.Brokers); n < 3 {
		f.why = fmt.Sprintf("the cluster has %s, and nothing would be left of it", result.Counted(n, "broker"))
		return f
	}
	// A day knows the next leader at once, who is no follower any more; so the follower dies first.
	first, second := "follower of "+s.topic.Name+"-0", leader
	if s.topic.ReplicationFactor == 1 {
		first, second = leader, "random"
	}
	f.faults = []string{s.fault("broker_crash", first, s.away), s.fault("broker_crash", second, s.away)}
	return f
}

// rackLoss takes the rack with the most controllers, and of those the one with the most brokers.
func (s *setup) rackLoss(lasts time.Duration) fault {
	f := fault{name: "rack-loss", words: "a rack is lost", lasts: lasts}
	racks := slices.DeleteFunc(s.cluster.Racks(), func(rack string) bool { return rack == "" })
	if len(racks) < 2 {
		f.why = "the brokers stand in no racks, or all in one; cluster.racks says in which"
		return f
	}
	brokers := func(rack string) (n int) {
		for i := range s.cluster.Brokers {
			if s.cluster.Brokers[i].Rack == rack {
				n++
			}
		}
		return n
	}
	worst := slices.MaxFunc(racks, func(a, b string) int {
		if d := s.cluster.VotersIn(a) - s.cluster.VotersIn(b); d != 0 {
			return d
		}
		return brokers(a) - brokers(b)
	})
	f.faults = []string{s.fault("rack_loss", "rack "+worst, s.away)}
	return f
}

// cut parts a leader from all other servers, and not from its clients.
func (s *setup) cut(leader string, lasts time.Duration) fault {
	f := fault{name: "leader-cut-off", words: "a leader is cut off from the other servers, and not from its clients", lasts: lasts}
	if len(s.cluster.Brokers) < 2 {
		f.why = "the cluster has 1 broker"
		return f
	}
	var others []string // the leader among them: nobody is cut off from himself
	for _, rack := range s.cluster.AllRacks() {
		others = append(others, "rack "+rack)
	}
	for i := range s.cluster.Brokers {
		if s.cluster.Brokers[i].Rack == "" {
			others = append(others, fmt.Sprintf("broker %d", i+1))
		}
	}
	for i := range s.cluster.Controllers {
		if len(s.cluster.ControllerRacks) == 0 || s.cluster.ControllerRacks[i] == "" {
			others = append(others, fmt.Sprintf("controller %d", 101+i))
		}
	}
	f.faults = []string{fmt.Sprintf("{at: %s, kind: partition, between: [[%s], %s], duration: %s%s}", seconds(calm), leader, list(others), seconds(s.away), s.in())}
	return f
}

// rollingRestart restarts all brokers, or those of a rack where all would take too long. Each stops
// within some seconds, and is refused until the session of its old process is over (kafka.md A.10).
// The next one waits until it is likely to be in sync, as whoever restarts brokers does.
func (s *setup) rollingRestart() fault {
	const stop, pause = 3 * time.Second, 15 * time.Second
	each := stop + max(s.cluster.Config.SessionTimeout, s.start) + pause
	room := longest - calm - level
	f := fault{name: "rolling-restart", words: "all brokers restart, one after the other"}
	brokers, target := len(s.cluster.Brokers), "each"
	if time.Duration(brokers)*each > room {
		if racks := s.cluster.Racks(); len(racks) > 1 && racks[0] != "" {
			f.words, target = "the brokers of a rack restart, one after the other", "rack "+racks[0]
			brokers = len(slices.DeleteFunc(slices.Clone(s.cluster.Brokers), func(b scenario.Broker) bool { return b.Rack != racks[0] }))
		}
	}
	f.lasts = time.Duration(brokers)*each + level
	if f.lasts > longest-calm {
		f.why = fmt.Sprintf("%d brokers take about %s, and a case lasts %s at most",
			brokers, result.Quantity(f.lasts.Seconds(), "s"), result.Quantity(longest.Seconds(), "s"))
		return f
	}
	f.faults = []string{fmt.Sprintf("{at: %s, kind: rolling_restart, target: %s, pause: %s%s}", seconds(calm), target, seconds(pause), s.in())}
	return f
}

// consumerCrash kills a member, which is started again after a while: its group hears of it when its
// session is over.
func (s *setup) consumerCrash() fault {
	f := fault{name: "consumer-crash", words: "a consumer crashes"}
	at := slices.IndexFunc(s.spec.Groups, func(g scenario.Group) bool { return g.Members > 0 })
	if at < 0 {
		f.why = "there is no consumer group, or none that begins with a member"
		return f
	}
	g := &s.spec.Groups[at]
	f.lasts = g.Config.SessionTimeout + level + s.catchUp(g.Config.SessionTimeout)
	f.faults = []string{fmt.Sprintf("{at: %s, kind: consumer_crash, target: member 1 of %s, duration: %s}", seconds(calm), g.Name, seconds(level))}
	return f
}

// catchUp is how long the slowest group takes to make up for a time without reading: at a load of ρ
// it does the work of a time t in t·ρ/(1−ρ) beside what comes.
func (s *setup) catchUp(behind time.Duration) time.Duration {
	slowest := time.Duration(0)
	for i := range s.spec.Groups {
		g := &s.spec.Groups[i]
		load := s.read(g) * g.Processing.Takes().Seconds() / float64(max(1, g.Members)*g.Processing.Threads)
		if load >= 0.9 { // it takes longer than a case lasts, if it ever ends
			return longest
		}
		slowest = max(slowest, time.Duration(float64(behind)*load/(1-load)))
	}
	return slowest
}

// read is how many records a second a group gets at the peak.
func (s *setup) read(g *scenario.Group) float64 {
	rate := 0.0
	for i := range s.spec.Producers {
		p := &s.spec.Producers[i]
		for _, t := range p.Writes() {
			if slices.Contains(g.Topics, t) {
				rate += peak(&p.Rate) / float64(len(p.Writes()))
			}
		}
	}
	return rate
}
