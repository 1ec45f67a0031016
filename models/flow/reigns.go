package flow

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/impact"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A reign is a time in which another broker leads a partition than the one that is preferred.
type reign struct {
	span
	partition int32
	leader    kafka.BrokerID
	home      bool // it ends as controllers give the partition back
}

// reigns are those of a day, in the order in which they begin.
type reigns struct {
	all    []reign
	latest []int32 // by partition, from 1; 0: none yet
	next   int     // the first that has not begun, for who goes through the day once more
}

// add notes a reign, which ends the one before. A partition that is at home again needs none.
func (r *reigns) add(x *reign, partitions int) {
	if r.latest == nil {
		r.latest = make([]int32, partitions)
	}
	if i := r.latest[x.partition]; i > 0 && r.all[i-1].to > x.from {
		r.all[i-1].to, r.all[i-1].home = x.from, false
	}
	r.all = append(r.all, *x)
	r.latest[x.partition] = int32(len(r.all))
}

// begin lets a day begin once more, and returns when partitions are given back.
func (r *reigns) begin() (returns []sim.Time) {
	clear(r.latest)
	r.next = 0
	slices.SortStableFunc(r.all, func(a, b reign) int { return cmp.Compare(a.from, b.from) })
	for i := range r.all {
		if x := &r.all[i]; x.home && !slices.Contains(returns, x.to) {
			returns = append(returns, x.to)
		}
	}
	return returns
}

// until lets those begin that have by then.
func (r *reigns) until(at sim.Time) {
	for ; r.next < len(r.all) && r.all[r.next].from <= at; r.next++ {
		r.latest[r.all[r.next].partition] = int32(r.next + 1)
	}
}

// leads is who leads a partition at a time, of those that have begun to; the preferred one if nobody else does.
func (c *cluster) leads(p int32, at sim.Time) kafka.BrokerID {
	if c.reigns.latest != nil {
		if i := c.reigns.latest[p]; i > 0 && at < c.reigns.all[i-1].to && slices.Contains(c.placed[p], c.reigns.all[i-1].leader) {
			return c.reigns.all[i-1].leader
		}
	}
	return c.placed[p][0]
}

// leaderFirst are the brokers of a partition at a time.
func (c *cluster) leaderFirst(p int32, at sim.Time) []kafka.BrokerID {
	leader := c.leads(p, at)
	if leader == c.placed[p][0] {
		return c.placed[p]
	}
	all := slices.DeleteFunc(slices.Clone(c.placed[p]), func(b kafka.BrokerID) bool { return b == leader })
	return slices.Insert(all, 0, leader)
}

// succeed finds who leads the partitions of a topic after an incident that had them elect, and for how long.
func (d *day) succeed(x *incident, classes []hitClass, outcomes []impact.Outcome) {
	for i := range x.breakages {
		b := &x.breakages[i]
		here, back := d.present(b.at), make([]sim.Time, len(d.cluster.hosts)+1)
		for k := range classes {
			if classes[k].class[0] == 0 || outcomes[k].Clean == 0 {
				continue
			}
			for _, p := range classes[k].partitions {
				d.elect(p, b, here, back)
			}
		}
	}
}

// elect gives a partition to the first broker that is there, if its leader has broken. back has when brokers
// lead again, as far as somebody has asked.
func (d *day) elect(p int32, b *breakage, here []presence, back []sim.Time) {
	placed := d.cluster.placed[p]
	next := slices.IndexFunc(placed, func(r kafka.BrokerID) bool { return here[r] == there })
	if next < 0 || !slices.Contains(b.brokers, d.cluster.leads(p, b.at)) {
		return
	}
	first, until := placed[0], b.at
	if next > 0 {
		if back[first] == 0 {
			back[first] = d.leadsAgain(first, b.at)
		}
		until = back[first]
	}
	d.cluster.reigns.add(&reign{span{b.at, until}, p, placed[next], next > 0}, len(d.cluster.placed))
}

// leadsAgain is when a broker gets its partitions back that has broken: controllers look for such every
// while (leader.imbalance.check.interval.seconds), and give it those that it has all records of.
func (d *day) leadsAgain(broker kafka.BrokerID, at sim.Time) sim.Time {
	which := d.cluster.clusterOf(broker)
	config := &d.spec.Clusters[which].Config
	if !config.AutoLeaderRebalance {
		return sim.Never
	}
	draws := rng.New(d.seed, fmt.Sprint("cluster/", which+1), "looks at leaders")
	phase, interval := sim.Time(draws.UniformDuration(0, config.LeaderImbalanceInterval)), sim.Time(config.LeaderImbalanceInterval)
	for at != sim.Never {
		at += interval - (at+interval-phase)%interval
		i := slices.IndexFunc(d.broken, func(b breakage) bool {
			return b.at <= at && at < b.inSync() && slices.Contains(b.brokers, broker)
		})
		if i < 0 {
			return at
		}
		at = d.broken[i].inSync()
	}
	return sim.Never
}

// countReturns counts the elections that give partitions back.
func (d *day) countReturns() {
	ends, _ := d.ends()
	for i := range d.cluster.reigns.all {
		if r := &d.cluster.reigns.all[i]; r.home && r.to < ends {
			topic, _ := d.cluster.topicOf(r.partition)
			d.topics[topic].Clean++
		}
	}
}
