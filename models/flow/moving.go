package flow

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
)

// A job is a reassignment, or the catch-up of brokers that return after a fault.
type job struct {
	fault    *scenario.Fault // the reassignment or replacement; nil for brokers that return by themselves
	task     int             // index in Operations.Moves, if there is a fault
	at       sim.Time
	returns  *breakage // nil for a reassignment
	transits []transit // in the order of partitions
	open     int       // transits that have not finished
	begun    bool
	started  sim.Time // later than at if the job had to wait for another one
}

// isThrottled reports whether the job has a replication throttle.
func (j *job) isThrottled() bool {
	return j.fault != nil && j.fault.Move.Throttle != scenario.Unthrottled
}

// A transit is a partition that is copied to some brokers.
type transit struct {
	shift
	copies []newCopy
}

// A newCopy is a replica that catches up.
type newCopy struct {
	broker      kafka.BrokerID
	source      kafka.BrokerID // the leader in this step; NoBroker if there is none
	line        *line
	fetcher     *fetcher
	cold        bool    // the source reads from disk in this step
	lacks, gets float64 // bytes, and bytes/s in this step including new records
}

// A haulage simulates all replicas of one cluster that catch up, in steps. Each gets an even share
// of what its broker, its leader, its fetcher and the throttles allow.
type haulage struct {
	*day
	which   int // the cluster
	brokers []kafka.BrokerID
	jobs    []job
	now     sim.Time
	step    int
	placed  [][]kafka.BrokerID          // by partition, as of now
	lagging [][]*newCopy                // by partition: the replicas that are catching up
	emptied []sim.Time                  // by partition: when it last restarted with an empty log; 0 if it never did
	lines   map[[2]kafka.BrokerID]*line // by leader and follower
	carrier []carrier                   // by broker of the scenario, from 1
	load    clusterLoad
	demands []demand // of this step
	busy    span     // the period whose traffic carrier.moved holds
}

// moveData simulates reassignments and the catch-up of returning brokers until they finish or the load ends.
func (d *day) moveData() {
	d.cluster.at(-1)
	d.cluster.shifts, d.surges, d.contention, d.work.Moves = nil, nil, nil, nil
	for which := range d.spec.Clusters {
		h := haulage{day: d, which: which, brokers: d.cluster.brokersOf(which), jobs: d.jobsOf(which)}
		if len(h.jobs) == 0 {
			continue
		}
		h.lines, h.carrier = make(map[[2]kafka.BrokerID]*line), make([]carrier, len(d.cluster.nodes)+1)
		h.placed, h.lagging = slices.Clone(d.cluster.placed), make([][]*newCopy, len(d.cluster.placed))
		h.emptied = make([]sim.Time, len(h.placed))
		for _, b := range h.brokers {
			h.carrier[b].credit = newCredit(d.cluster.nodes[b-1].Hardware)
		}
		h.run()
	}
	slices.SortStableFunc(d.cluster.shifts, func(a, b shift) int { return cmp.Compare(a.at, b.at) })
}

// jobsOf returns the jobs of a cluster in the order of time.
func (d *day) jobsOf(which int) (jobs []job) {
	if d.spec.MovesData() {
		jobs = d.reassignments(which)
	}
	for i := range d.broken {
		if b := &d.broken[i]; b.catchesUp() && d.cluster.clusterOf(b.brokers[0]) == which {
			jobs = append(jobs, job{fault: b.replaced, at: d.cluster.fetchesFrom(b), returns: b})
		}
	}
	slices.SortStableFunc(jobs, func(a, b job) int { return cmp.Compare(a.at, b.at) })
	for i := range jobs {
		if jobs[i].fault != nil {
			jobs[i].task, d.work.Moves = len(d.work.Moves), append(d.work.Moves, tally.TaskOf(jobs[i].fault))
		}
	}
	return jobs
}

// reassignments returns the jobs that move partitions of a cluster to other brokers.
func (d *day) reassignments(which int) (jobs []job) {
	c, before := &d.cluster, kafka.BrokerID(d.cluster.before[which])
	renumbered := func(brokers []kafka.BrokerID, by kafka.BrokerID) (other []kafka.BrokerID) {
		for _, b := range brokers {
			other = append(other, b+by)
		}
		return other
	}
	placed, topics := make([][]kafka.BrokerID, len(c.placed)), make([]int, len(c.placed))
	for p := range placed {
		topics[p], _ = c.topicOf(int32(p))
		placed[p] = renumbered(c.placed[p], -before)
	}
	for _, r := range scenario.Reassignments(d.spec, which, placed, topics) {
		j := job{fault: &d.spec.Faults[r.Fault], at: sim.Time(d.spec.Faults[r.Fault].At)}
		for p, to := range r.To {
			if to != nil {
				j.transits = append(j.transits, transit{shift: shift{partition: int32(p), from: renumbered(r.From[p], before), to: renumbered(to, before)}})
			}
		}
		jobs = append(jobs, j)
	}
	return jobs
}

// run advances to the next instant at which a replica catches up, but by at least a fixed share of
// the time that the youngest job has taken so far.
func (h *haulage) run() {
	const steps, shortestStep = 100, 100 * time.Millisecond
	ends, _ := h.ends()
	for len(h.jobs) > 0 && max(h.now, h.jobs[0].at) < ends {
		if h.now < h.jobs[0].at {
			h.idleUntil(h.jobs[0].at)
		}
		if h.now >= h.load.until {
			h.measureLoad()
		}
		next, youngest := h.beginJobs(h.load.until)
		if h.jobs = slices.DeleteFunc(h.jobs, isFinished); slices.ContainsFunc(h.jobs, hasBegun) {
			least := max(h.now.Sub(youngest)/steps, shortestStep)
			soonest := h.share(min(max(least, copyStep), next.Sub(h.now)))
			h.pass(min(max(soonest, least), next.Sub(h.now)))
			h.jobs = slices.DeleteFunc(h.jobs, isFinished)
		}
		// Traffic is reported as the mean of periods that grow with the job.
		if !slices.ContainsFunc(h.jobs, hasBegun) || h.busy.to.Sub(h.busy.from) > max(copyStep, h.now.Sub(youngest)/4) {
			h.reportTraffic()
		}
	}
	h.recordUnfinished()
	h.reportTraffic()
}

// recordUnfinished records the jobs that are still running when the load ends.
func (h *haulage) recordUnfinished() {
	for i := range h.jobs {
		j := &h.jobs[i]
		for _, t := range j.transits {
			if t.at == sim.Never && j.returns == nil {
				h.cluster.shifts = append(h.cluster.shifts, t.shift)
			}
		}
		if j.returns != nil && j.begun {
			h.recordCatchUp(j)
		}
	}
}

// idleUntil skips a time without any job, in which the disks write their dirty pages.
func (h *haulage) idleUntil(at sim.Time) {
	h.now = at
	for _, b := range h.brokers {
		h.carrier[b].dirty = 0
	}
}

func hasBegun(j job) bool { return j.begun }

func isFinished(j job) bool { return j.begun && j.open == 0 }

// beginJobs begins the jobs that are due. It returns when the next one is due, or the limit if that
// is earlier, and when the youngest running job began.
func (h *haulage) beginJobs(limit sim.Time) (next, youngest sim.Time) {
	for i := range h.jobs {
		j := &h.jobs[i]
		if j.at > h.now {
			return min(limit, j.at), youngest
		}
		if !j.begun && !h.waits(i) {
			h.begin(j)
		}
		youngest = max(youngest, j.started)
	}
	return limit, youngest
}

// waits reports whether an earlier reassignment still moves a partition of a job.
func (h *haulage) waits(job int) bool {
	for i := range h.jobs[:job] {
		for _, t := range h.jobs[i].transits {
			_, both := slices.BinarySearchFunc(h.jobs[job].transits, t.partition, func(x transit, p int32) int { return cmp.Compare(x.partition, p) })
			if both && h.jobs[i].returns == nil && (!h.jobs[i].begun || t.at == sim.Never) {
				return true
			}
		}
	}
	return false
}

// begin starts a job. The new replicas of a reassignment lack the whole log.
func (h *haulage) begin(j *job) {
	if j.returns != nil {
		j.transits, j.returns.copies = h.missedBy(j), scenario.Forever
	}
	j.begun, j.started, j.open = true, h.now, len(j.transits)
	for i := range j.transits {
		t := &j.transits[i]
		t.begun, t.at = h.now, sim.Never
		if j.returns == nil {
			for _, b := range t.gains() {
				t.copies = append(t.copies, newCopy{broker: b, lacks: h.logSize(t.partition)})
			}
		}
		if j.isThrottled() {
			for _, b := range slices.Concat(t.from, t.to) {
				h.carrier[b].throttle = float64(j.fault.Move.Throttle)
			}
		}
		h.change(t.partition, func() {
			for k := range t.copies {
				h.lagging[t.partition] = append(h.lagging[t.partition], &t.copies[k])
			}
		})
	}
	h.finish(j)
}

// finish records the end of a job if all of its partitions have caught up.
func (h *haulage) finish(j *job) {
	if j.open > 0 {
		return
	}
	if j.fault != nil {
		h.work.Moves[j.task].To = h.now.Sub(0)
	}
	if j.returns != nil {
		h.recordCatchUp(j)
		h.load.until = h.now // its brokers may lead again
	}
}

// each visits the partitions of the jobs under way.
func (h *haulage) each(visit func(j *job, t *transit)) {
	for i := 0; i < len(h.jobs) && h.jobs[i].at <= h.now; i++ {
		for k := 0; h.jobs[i].begun && k < len(h.jobs[i].transits); k++ {
			visit(&h.jobs[i], &h.jobs[i].transits[k])
		}
	}
}

// pass advances by one step at the rates that share has found.
func (h *haulage) pass(step time.Duration) {
	during := span{h.now, h.now.Add(step)}
	h.spend(during)
	h.noteContention(during)
	h.now = during.to
	h.each(func(j *job, t *transit) {
		if t.at != sim.Never {
			return
		}
		lacks := 0.0
		for i := range t.copies {
			if c := &t.copies[i]; c.lacks > 0 {
				h.advance(j, t.partition, c, step)
				lacks = max(lacks, c.lacks)
			}
		}
		if t.has = max(0, 1-lacks/h.logSize(t.partition)); lacks > 0 {
			return
		}
		if t.at, j.open = h.now, j.open-1; j.returns == nil {
			h.cluster.shifts = append(h.cluster.shifts, t.shift)
			h.change(t.partition, func() { h.placed[t.partition] = t.to })
			for i := range t.copies {
				c := &h.carrier[t.copies[i].broker]
				c.hosts = append(c.hosts, t.partition)
			}
		}
		h.finish(j)
	})
}

// advance lets a replica fetch for one step. It never lacks more than retention has left on its leader.
func (h *haulage) advance(j *job, p int32, c *newCopy, step time.Duration) {
	c.lacks = min(c.lacks, h.logSize(p)) + (h.load.inflow[p]-c.gets)*step.Seconds()
	if c.source == kafka.NoBroker && j.returns != nil && !h.leaderReturns(p) {
		c.lacks = 0 // the batch model decides whether this replica is elected
	}
	if c.lacks < 1 {
		c.lacks = 0
		h.change(p, func() { h.lagging[p] = slices.DeleteFunc(h.lagging[p], func(x *newCopy) bool { return x == c }) })
	}
}
