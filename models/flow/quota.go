package flow

import (
	"math"
	"slices"
	"sort"
	"time"

	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A claim is a client's on one limit of a quota. Brokers count each by itself, so the one that gets most of its
// records decides.
type claim struct {
	limit   limit
	streams []int   // that it writes or reads
	most    float64 // records a second that the limit lets through if nobody shares it
	percent float64 // of a thread, where the limit is on that
}

// A limit is one of a quota in a cluster, by Kafka's name.
type limit struct {
	of, name string
	cluster  int
}

// An allowance is how many records a second quotas let a client write or read.
type allowance struct {
	own     []claim
	rivals  [][]claim    // by claim: those of others on the same limit
	crowded [][]leftover // by claim, in the order of time
	// window is for how long a client may make up for what it has not used. Brokers let it have all their windows' worth at
	// once, and then nothing until that has left them: so it is ahead by half of it on average.
	window time.Duration
}

// A habit is how a client's requests are when it has more to do than it may.
type habit struct {
	streams []int
	cluster int
	evenly  bool       // it turns to brokers that have room
	each    unit.Bytes // of a partition in a request
	request unit.Bytes // at most
	readers int        // who divide a broker's partitions among them
}

// addQuotas finds what they allow, and lets producers that want more wait.
func (p *plan) addQuotas() {
	own := len(p.spec.Producers)
	claims := make([][]claim, own+len(p.spec.Groups))
	for i := range p.spec.Producers {
		if x := &p.spec.Producers[i]; x.Config.Quota.Writes() {
			claims[i] = p.writes(x, func(s *stream) bool { return s.router == nobody && s.producer == i })
		}
	}
	for g := range p.spec.Groups {
		claims[own+g] = p.reads(g)
	}
	shared := p.share(claims)
	p.allowances = make([]*allowance, len(p.spec.Groups))
	for i, all := range claims {
		switch {
		case len(all) == 0:
		case i < own:
			p.doubtQuota("producer "+p.spec.Producers[i].Name, all)
			p.holdUp(i, p.allowanceOf(all, shared))
		default:
			p.doubtQuota("group "+p.spec.Groups[i-own].Name, all)
			p.allowances[i-own] = p.allowanceOf(all, shared)
		}
	}
}

// A sharing is all claims on a limit, and when something waits for it.
type sharing struct {
	claims  []claim
	crowded []span // nil of one alone
}

func (p *plan) share(claims [][]claim) map[limit]sharing {
	all, shared := slices.Concat(claims...), map[limit]sharing{}
	for _, c := range all {
		shared[c.limit] = sharing{claims: append(shared[c.limit].claims, c)}
	}
	for _, c := range all {
		if x := shared[c.limit]; len(x.claims) > 1 && x.crowded == nil {
			shared[c.limit] = sharing{x.claims, p.crowded(x.claims)}
		}
	}
	return shared
}

// takes is how many seconds of a limit some claims take between two times.
func (p *plan) takes(claims []claim, x span) (seconds float64) {
	for _, c := range claims {
		for _, i := range c.streams {
			seconds += p.streams[i].records(x.from, x.to) / c.most
		}
	}
	return seconds
}

// crowded are the times from when claims want more than their limit together until they have had it.
func (p *plan) crowded(claims []claim) []span {
	_, last := p.ends()
	all, owed, step := []span{}, 0.0, max(time.Second, p.spec.Duration/(24*60*6))
	for at := sim.Time(0); at < last; at = at.Add(step) {
		x, before := span{at, at.Add(step)}, owed
		switch owed = max(0, owed+p.takes(claims, x)-step.Seconds()); {
		case before > 0:
			all[len(all)-1].to = x.to
		case owed > 0:
			all = append(all, x)
		}
	}
	return all
}

// A leftover is the part of a limit that rivals leave while it is crowded: they get all that comes for them in that
// time, though later than it comes.
type leftover struct {
	span
	part float64
}

func (p *plan) allowanceOf(own []claim, shared map[limit]sharing) *allowance {
	config := &p.spec.Clusters[own[0].limit.cluster].Config
	a := &allowance{own: own, window: time.Duration(config.QuotaWindows-1) * config.QuotaWindow / 2}
	for _, c := range own {
		x := shared[c.limit]
		rivals := slices.DeleteFunc(slices.Clone(x.claims), func(other claim) bool { return &other.streams[0] == &c.streams[0] })
		left := make([]leftover, len(x.crowded))
		for k, while := range x.crowded {
			left[k] = leftover{while, 1 - p.takes(rivals, while)/while.to.Sub(while.from).Seconds()}
		}
		a.rivals, a.crowded = append(a.rivals, rivals), append(a.crowded, left)
	}
	return a
}

func (p *plan) streamsWhere(is func(*stream) bool) (found []int) {
	for i := range p.streams {
		if is(&p.streams[i]) {
			found = append(found, i)
		}
	}
	return found
}

// writes are the claims of a producer on what it writes.
func (p *plan) writes(x *scenario.Producer, its func(*stream) bool) []claim {
	return p.claims(&x.Config.Quota, "producer_byte_rate", x.Config.Quota.Produce, habit{
		streams: p.streamsWhere(its), cluster: p.spec.Topics[x.Topic].Cluster, evenly: x.Keys.Count == 0 && x.Config.AdaptivePartitioner,
		each: x.Config.BatchSize, request: x.Config.MaxRequestSize, readers: 1,
	})
}

// reads are those of a group, which reads no faster than it may write what it forwards.
func (p *plan) reads(group int) (all []claim) {
	g := &p.spec.Groups[group]
	if g.Config.Quota.Reads() {
		h := habit{cluster: g.Cluster, each: g.Config.PartitionFetchMax, request: g.Config.FetchMaxBytes, readers: max(1, g.Members)}
		for _, t := range g.Topics {
			h.streams = append(h.streams, p.byTopic[t]...)
		}
		all = p.claims(&g.Config.Quota, "consumer_byte_rate", g.Config.Quota.Fetch, h)
	}
	if g.Writer != nil && g.Writer.Config.Quota.Writes() {
		all = append(all, p.writes(g.Writer, func(s *stream) bool { return s.router == group })...)
	}
	return all
}

// claims are those of a client on its bytes and on the time of threads. Requests that are held back grow to their
// full size, so that time limits bytes too.
func (p *plan) claims(q *scenario.Quota, name string, bytes unit.ByteRate, h habit) (all []claim) {
	busiest, partitions := p.busiest(&h)
	if busiest == 0 {
		return nil
	}
	if bytes > 0 {
		all = append(all, claim{limit{q.Of, name, h.cluster}, h.streams, float64(bytes) / busiest, 0})
	}
	if q.Request > 0 {
		size := max(p.streams[h.streams[0]].size, min(h.request, h.each*unit.Bytes(max(1, partitions/h.readers))))
		requests := q.Request / 100 / host.ThreadTime(p.spec.Clusters[h.cluster].Brokers[0].Hardware, size).Seconds()
		all = append(all, claim{limit{q.Of, requestQuota, h.cluster}, h.streams, requests * float64(size) / busiest, q.Request})
	}
	return all
}

// busiest is how many bytes the broker that leads most gets of each record of a client, on average, and how many of
// its partitions a broker leads. Kafka makes brokers leaders in turn (StripedReplicaPlacer), from a random one on.
func (p *plan) busiest(h *habit) (bytes float64, partitions int) {
	led, records := make([]float64, len(p.spec.Clusters[h.cluster].Founders())), 0.0
	first := map[int]int{} // by topic: its place in that turn
	for _, i := range h.streams {
		s, t := &p.streams[i], &p.spec.Topics[p.streams[i].topic]
		if _, seen := first[s.topic]; !seen {
			first[s.topic], partitions = partitions, partitions+t.Partitions
		}
		n := s.part * s.curve.Integral(s.curve.End())
		records += n
		for k := range t.Partitions {
			leader := (first[s.topic] + k) % len(led)
			if t.Assignment != nil {
				leader = t.Assignment[k][0] - 1
			}
			led[leader] += n * s.share(k) * float64(s.size)
		}
	}
	sum, leaders := 0.0, 0
	for _, n := range led {
		if n > 0 {
			bytes, sum, leaders = max(bytes, n), sum+n, leaders+1
		}
	}
	if leaders == 0 {
		return 0, 0
	}
	if h.evenly {
		bytes = sum / float64(leaders)
	}
	return bytes / records, (partitions + leaders - 1) / leaders
}

// least is what the client may do at any time between two: what its rivals leave, and an equal part at least.
func (a *allowance) least(streams []stream, from, to sim.Time) float64 {
	least := math.Inf(1)
	for k := range a.own {
		left := 1.0
		for _, rival := range a.rivals[k] {
			for _, i := range rival.streams {
				left -= streams[i].highest(from, to) / rival.most
			}
		}
		crowded := a.crowded[k]
		if at := sort.Search(len(crowded), func(i int) bool { return crowded[i].to > from }); at < len(crowded) && crowded[at].from < to {
			if x := crowded[at]; x.from <= from && to <= x.to {
				left = x.part
			} else {
				left = min(left, x.part)
			}
		}
		least = min(least, a.own[k].most*max(left, 1/float64(1+len(a.rivals[k]))))
	}
	return least
}
