package explain

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/eventlog"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// Lag is the metric of how far consumers are behind.
const Lag = "lag.time"

// A wait is a record on its way to a group: from the log to the end of its processing, or to the end
// of the run.
type wait struct {
	record, partition, member int32 // member is Nobody where it was never processed
	from, to                  time.Duration
}

// lagged tells of the record that waited longest for its consumer.
func (t *teller) lagged() bool {
	w := t.longestWait()
	if t.heldBack(w.to - w.from) {
		return true
	}
	if w.to-w.from < WorthTelling {
		return false
	}
	group := t.groupOf(&w)
	g, name := &t.Spec.Groups[group], t.Partitions[w.partition].Name
	t.told.Title = fmt.Sprintf("Group %s lagged most at %s: the record of %s waited for %s.", g.Name, name, seconds(t.Records[w.record].At), span(w.to-w.from))
	t.told.Group, t.told.waited = g.Name, w.to-w.from
	t.step(w.from, "%s stands in %s", t.recordName(w.record), name)
	if w.member >= 0 {
		t.step(w.to, "%s has processed it", t.MemberName(w.member))
	} else {
		t.step(w.to, "the run ends, and %s has not processed it", g.Name)
	}
	t.readers(group, w.partition, w.from-time.Second, w.to)
	t.cluster(w.partition, w.from-t.lookBack(w.partition, w.from), w.to, -1)
	t.told.Class = t.blameLag(&w, group)
	t.ruleLag()
	t.cureLag(g, w.partition)
	return true
}

// longestWait is the longest of all records and groups.
func (t *teller) longestWait() wait {
	longest := wait{member: eventlog.Nobody}
	done := map[[2]int32]bool{} // record and group
	consider := func(w wait) {
		if w.to-w.from > longest.to-longest.from {
			longest = w
		}
	}
	appended := t.appendTimes()
	for i := range t.Reads {
		r := &t.Reads[i]
		group := t.Members[r.Member].Group
		done[[2]int32{r.Record, group}] = true
		if t.Partitions[r.Partition].Internal || t.retriedElsewhere(r.Record, group) {
			continue
		}
		if !r.Again && t.Records[r.Record].At >= t.Spec.Warmup {
			consider(wait{r.Record, r.Partition, r.Member, appended[t.Records[r.Record].Batch], r.At})
		}
	}
	for id := range t.Records {
		r := &t.Records[id]
		at, stands := appended[r.Batch]
		if r.End != eventlog.InFlight || !stands || t.End-at <= longest.to-longest.from {
			continue
		}
		p := t.Batches[r.Batch].Partition
		for g := range t.Spec.Groups {
			if t.reads(g, p) && !done[[2]int32{int32(id), int32(g)}] && !t.retriedElsewhere(int32(id), int32(g)) {
				consider(wait{int32(id), p, eventlog.Nobody, at, t.End})
				break
			}
		}
	}
	return longest
}

// appendTimes are when each batch first stood in a log.
func (t *teller) appendTimes() map[int32]time.Duration {
	first := map[int32]time.Duration{}
	for i := range t.Appends {
		if a := &t.Appends[i]; a.Batch >= 0 {
			if _, known := first[a.Batch]; !known {
				first[a.Batch] = a.At
			}
		}
	}
	return first
}

// reads says whether a group reads a partition's topic.
func (t *teller) reads(group int, p int32) bool {
	for _, topic := range t.Spec.Groups[group].Topics {
		if int32(topic) == t.Partitions[p].Topic {
			return true
		}
	}
	return false
}

// groupOf is the group for which a record waited.
func (t *teller) groupOf(w *wait) int32 {
	if w.member >= 0 {
		return t.Members[w.member].Group
	}
	group, _ := t.missing(w.record)
	return group
}

// blameLag finds what took most of a wait.
func (t *teller) blameLag(w *wait, group int32) string {
	g := &t.Spec.Groups[group]
	owners, unowned := t.owners(w, group)
	b := t.weigh(w.partition, w.from, w.to)
	broker, silent, owner, gone := max(b.leaderless, b.crashed, b.froze, b.cut), time.Duration(0), eventlog.Nobody, eventlog.Nobody
	for _, o := range owners[max(0, len(owners)-2):] { // the last, and the one that it took over from
		owner = o.member
		if away := t.memberAway(owner, w.from, w.to); away > silent {
			silent, gone = away, owner
		}
	}
	const mostly, hardly = 0.8, 4
	if class := t.blameFailures(w, group); class != "" {
		return class
	}
	busy := t.busy(w, owners, g)
	most := max(broker, unowned, silent, b.refused, b.follower())
	if class := t.blameCopy(w, g, most); class != "" {
		return class
	}
	if class := t.blameConsumerLinks(w, owners, most, busy); class != "" {
		return class
	}
	if busy <= mostly && most < (w.to-w.from)/2 && owner >= 0 && t.blameOpenTransaction(w, g) {
		return classOpenTransaction
	}
	switch {
	case owner < 0 && len(t.shares(group, w.to)) == 0:
		t.told.Why = fmt.Sprintf("%s had no member for %s", g.Name, span(unowned))
		return "no member"
	case busy <= mostly && most < (w.to-w.from)/2 && t.throttled(&g.Config.Quota, w.from, w.to):
		return t.blameQuota("group "+g.Name, &g.Config.Quota)
	case busy > mostly, busy > mostly/2 && most < (w.to-w.from)/2, most < (w.to-w.from)/hardly:
		return t.blameSpeed(w, group, owner, busy)
	case t.coordinatorAway(w, group) > most/hardly && unowned > 0:
		return t.blameCoordinator(w, group)
	case most == b.refused:
		return t.blameUnreadable(w, &b)
	case most == broker:
		t.told.Why = fmt.Sprintf("%s had no leader that answered for %s, and nobody could read it", t.Partitions[w.partition].Name, span(broker))
		return "no leader to read from"
	case most == b.follower():
		t.told.Why = fmt.Sprintf("a replica of %s that counted as in sync did not respond for %s, and consumers read only what all of those have", t.Partitions[w.partition].Name, span(b.follower()))
		return "silent replica"
	case most == silent:
		t.told.Why = fmt.Sprintf("%s was down or paused for %s, and others get its partitions only after session.timeout.ms (%s)",
			t.MemberName(gone), span(silent), span(g.Config.SessionTimeout))
		return "silent member"
	}
	t.told.Why = fmt.Sprintf("%s belonged to no member of %s for %s, while the group rebalanced", t.Partitions[w.partition].Name, g.Name, span(unowned))
	return "rebalance"
}

// blameCoordinator explains a wait during which a group had no coordinator.
func (t *teller) blameCoordinator(w *wait, group int32) string {
	g := &t.Spec.Groups[group]
	then := "the group had to form again with another one"
	if t.Spec.Clusters[g.Cluster].Config.OffsetsReplicationFactor == 1 {
		then = "no other broker had a replica of its offsets"
	}
	t.told.Why = fmt.Sprintf("the coordinator of %s was down for %s, and %s", g.Name, span(t.coordinatorAway(w, group)), then)
	return "no coordinator"
}

// blameUnreadable explains a wait during which the ISR was too small for the high watermark to move.
func (t *teller) blameUnreadable(w *wait, b *weight) string {
	if topic := t.topicOf(w.partition); topic.LacksSpareReplica() {
		t.told.Why = noSpareReplicaWords(topic, readsBlocked)
		return classMinISR
	}
	t.told.Why = fmt.Sprintf("%s had fewer replicas in sync than min.insync.replicas for %s, and consumers read only what so many have", t.Partitions[w.partition].Name, span(b.refused))
	return classMinISR
}

// ruleLag is the rule of Kafka behind a kind of lag.
func (t *teller) ruleLag() {
	switch t.told.Class {
	case "no coordinator":
		t.rule("A group's coordinator is the leader of its partition of __consumer_offsets. While that has none the group can neither commit nor share out partitions.",
			"group-coordinator/.../GroupCoordinatorService.java, partitionFor")
	case "no leader to read from", "silent replica":
		t.rule("Consumers read from a partition's leader, and only what all of the ISR have.", "core/.../server/ReplicaManager.scala, fetchMessages")
	case classMinISR:
		t.rule("The high watermark does not move while the ISR is smaller than min.insync.replicas, whatever the producers' acks, and consumers read up to it.",
			"core/.../cluster/Partition.scala, maybeIncrementLeaderHW; KAFKA-15583")
	case "failing record":
		t.rule("A group's position in a partition is one number. A member that does a record again seeks back to it, and reads nothing behind it before that is done.",
			"clients/.../consumer/KafkaConsumer.java, seek")
	case "silent member", "rebalance":
		t.rule("A partition has no owner from the moment its member leaves, or is removed after session.timeout.ms, until all members have joined again and the new owner has its share.",
			"clients/.../consumer/internals/AbstractCoordinator.java")
	case "never written", "not written":
		t.rule("Who copies records commits only what the other topic has, reads on only while its producer takes records, and fails at one that can never be written.",
			"connect/.../runtime/AbstractWorkerSourceTask.java, sendRecords")
	case classAtMaximum:
		t.rule("An autoscaler never exceeds its maximum, however far the group lags.", "the autoscaler's max (maxReplicaCount, maxReplicas)")
	case classFewMembers, classFewPartitions, classUneven, classHot:
		t.rule("A partition belongs to one member of a group at a time: more members than partitions are of no use.", "clients/.../consumer/KafkaConsumer.java, Consumer Groups")
	}
}

// cureLag offers what helps against a kind of lag.
func (t *teller) cureLag(g *scenario.Group, p int32) {
	offers := []func(*scene) []Cure{moreMembers, widerAutoscaler}
	switch t.told.Class {
	case "no coordinator":
		offers = []func(*scene) []Cure{copiesOfOffsets, shorterSession, shorterMemberSession}
	case "no leader to read from", "silent replica":
		offers = []func(*scene) []Cure{pauseBetweenRestarts, shorterSession}
	case classFetchWait:
		offers = []func(*scene) []Cure{shorterFetchWait}
	case "new leader":
		offers = []func(*scene) []Cure{fresherMetadata, pauseBetweenRestarts}
	case "failing record":
		offers = []func(*scene) []Cure{deadLetters, laterRetries}
	case "retries":
		offers = []func(*scene) []Cure{fewerRetries, moreMembers, widerAutoscaler}
	case classUnknown:
		return
	case "not written", classQuota, classConsumerNetwork, classOpenTransaction, classCopying:
		offers = nil
	case "never written":
		offers = nil
		t.advise("a larger max.request.size in producers: [{name: "+g.Name+", config: {…}}], and max.message.bytes of topic "+t.Spec.Topics[*g.Forward].Name,
			"readers of the copy need memory for such records")
	case "silent member":
		offers = []func(*scene) []Cure{shorterMemberSession}
	case "rebalance":
		offers = []func(*scene) []Cure{leaveOnClose, cooperative, shorterMemberSession}
	case classMinISR:
		offers = nil
		t.cureReplica(t.topicOf(p))
	case classFewPartitions, classHot, classAtMaximum:
		offers = []func(*scene) []Cure{func(s *scene) []Cure { return capacityCures(s, t.told.Class) }}
	}
	t.usual(g, append(offers, spareNodes)...)
}

// busy is the share of a wait in which those who had the partition worked on records.
func (t *teller) busy(w *wait, owners []tenure, g *scenario.Group) float64 {
	done := 0
	for i := range t.Reads {
		r := &t.Reads[i]
		if r.At > w.from && r.At <= w.to && slices.ContainsFunc(owners, func(o tenure) bool { return r.Member == o.member && r.At > o.from && r.At <= o.to }) {
			done++
		}
	}
	return float64(done) * g.Processing.Takes().Seconds() / float64(g.Processing.Threads) / (w.to - w.from).Seconds()
}

// A tenure is the time in which a member had a partition.
type tenure struct {
	member   int32
	from, to time.Duration
}

// owners are the members that had the partition until a wait ended, in their order, and for how long nobody had it
// meanwhile.
func (t *teller) owners(w *wait, group int32) (all []tenure, unowned time.Duration) {
	since, owned := w.from, false
	for i := range t.Ownerships {
		o := &t.Ownerships[i]
		if o.Partition != w.partition || t.Members[o.Member].Group != group || o.At >= w.to {
			continue
		}
		if !owned && o.Owns {
			unowned += max(0, o.At-since)
		}
		if owned = o.Owns; owned {
			all = append(all, tenure{o.Member, o.At, w.to})
		} else {
			since = max(w.from, o.At)
			if len(all) > 0 {
				all[len(all)-1].to = o.At
			}
		}
	}
	if !owned {
		unowned += w.to - since
	}
	return all, unowned
}

// coordinatorAway is the longest time in which a partition of __consumer_offsets had no leader, if the group lost
// its coordinator.
func (t *teller) coordinatorAway(w *wait, group int32) time.Duration {
	lost := func(s eventlog.GroupState) bool {
		return s.Group == group && s.State == "Dead" && s.At < w.to
	}
	if !slices.ContainsFunc(t.Groups, lost) {
		return 0
	}
	longest := time.Duration(0)
	for p := range t.Partitions {
		if t.Partitions[p].Internal {
			b := t.weigh(int32(p), w.from, w.to)
			longest = max(longest, b.leaderless, b.crashed, b.froze)
		}
	}
	return longest
}

// memberAway is for how long a member was dead or frozen, and had not left its group.
func (t *teller) memberAway(member int32, from, to time.Duration) time.Duration {
	sum := time.Duration(0)
	t.absences(t.MemberNode(member), from, to, func(what eventlog.LifeKind, d time.Duration) {
		if what != eventlog.Stopping && what != eventlog.Exited {
			sum += d
		}
	})
	return sum
}

// blameSpeed is where somebody worked all the time, and was too slow.
func (t *teller) blameSpeed(w *wait, group, owner int32, busy float64) string {
	g := &t.Spec.Groups[group]
	for i := range t.Faults {
		if f := &t.Faults[i]; f.Begin && f.At < w.to && slowsDown(&t.Spec.Faults[f.Index], group) && !t.healed(i, w.from) {
			t.told.Why = fmt.Sprintf("from %s on %s took %s times as long to process a record", span(f.At), g.Name, result.Number(t.Spec.Faults[f.Index].Factor))
			return "slow processing"
		}
	}
	if class := t.blameServices(w, g); class != "" {
		return class
	}
	if busy < 0.8 && t.blameFetchWait(w, group) {
		return classFetchWait
	}
	if busy < 0.5 {
		return t.blameFinding(w, g)
	}
	return t.blameCapacity(w, group, owner)
}

// blameCapacity explains the lag of a consumer that was busy all the time, at its normal speed.
func (t *teller) blameCapacity(w *wait, group, owner int32) string {
	g := &t.Spec.Groups[group]
	shares := t.shares(group, w.to)
	members, least := len(shares), len(t.Partitions)
	for _, n := range shares { // order: a least
		least = min(least, n)
	}
	d, own := demandOf(t.Spec, g), shares[owner]
	d.earliest = w.from - (w.to - w.from)
	class, why := d.bottleneck(members, w.to, w.to-w.from)
	hottest, factor := t.hottestOf(owner, w)
	switch {
	case class != "" && class != classUneven && class != classHot:
		t.told.Why = why
		return class
	case factor > 1.5 && factor-1 >= float64(own-least), class == classHot && factor > 1.1:
		t.told.Why = fmt.Sprintf("%s is a hot partition: it gets %.1f times as many records as the mean partition, too many for one member", t.Partitions[hottest].Name, factor)
		return classHot
	case own > least && own > 1 && (g.Autoscaler == nil || class == classUneven):
		t.told.Why = fmt.Sprintf("%s has %d of %d partitions, others have %d: it is too slow for so many", t.MemberName(owner), own, d.partitions, least)
		if _, rates, _ := strings.Cut(why, "unevenly: "); class == classUneven {
			t.told.Why = fmt.Sprintf("%s has %d of %d partitions, others have %d: %s", t.MemberName(owner), own, d.partitions, least, rates)
		}
		return classUneven
	}
	before := len(t.shares(group, w.from))
	if g.Autoscaler != nil && before < min(g.MostMembers(), d.partitions) {
		t.told.Why = fmt.Sprintf("%s had %s, too few for the records that arrived, and its autoscaler added others too late", g.Name, g.Size(g.PodsFor(before)))
		return classScaledLate
	}
	t.told.Why = fmt.Sprintf("%s was busy with a backlog: a record takes %s, and %s %s", g.Name, span(g.Processing.Takes()), handle(members), perSecond(float64(members)*recordsEach(g)))
	if members >= d.partitions {
		return classFewPartitions
	}
	return classFewMembers
}

// hottestOf returns the busiest partition that a member owned when a wait ended, and its load relative to the mean.
func (t *teller) hottestOf(member int32, w *wait) (hottest int32, factor float64) {
	owns := make([]bool, len(t.Partitions))
	for i := range t.Ownerships {
		if o := &t.Ownerships[i]; o.Member == member && o.At <= w.to {
			owns[o.Partition] = o.Owns
		}
	}
	owns[w.partition] = true
	records, ofTopic, partitions := make([]float64, len(t.Partitions)), map[int32]float64{}, map[int32]float64{}
	for i := range t.Records {
		if b := t.Records[i].Batch; b >= 0 {
			records[t.Batches[b].Partition]++
		}
	}
	for p := range t.Partitions {
		ofTopic[t.Partitions[p].Topic] += records[p]
		partitions[t.Partitions[p].Topic]++
	}
	for p := range t.Partitions {
		topic := t.Partitions[p].Topic
		if f := records[p] * partitions[topic] / max(ofTopic[topic], 1); owns[p] && f > factor {
			hottest, factor = int32(p), f
		}
	}
	return hottest, factor
}

// blameFinding is where a record waited though its consumer was idle: its partition may have moved, or the high
// watermark may have waited for followers that were busy with a backlog.
func (t *teller) blameFinding(w *wait, g *scenario.Group) string {
	moved := slices.ContainsFunc(t.Elections, func(e eventlog.Registration) bool {
		return e.Partition == w.partition && e.After.Epoch != e.Before.Epoch && e.At > w.from-g.Config.MetadataMinAge && e.At < w.to
	})
	switch {
	case moved:
		t.told.Why = t.Partitions[w.partition].Name + " got a new leader, and its consumer had to find it"
		return "new leader"
	case t.slowed(w.partition, w.from, w.to):
		return "slow"
	case t.isCopying(w.from, w.to):
		return t.blameCopying(w.from, w.to)
	}
	t.told.Why = unknownCause(fmt.Sprintf("%s was mostly idle, and no fault, rebalance, quota or open transaction held up %s", g.Name, t.Partitions[w.partition].Name))
	return classUnknown
}

// slowsDown says whether a fault makes the processing of a group take longer.
func slowsDown(f *scenario.Fault, group int32) bool {
	return f.Kind == scenario.SlowDownstream && (f.Target.Kind != scenario.TargetMember || f.Target.Group == int(group))
}

// shares are how many partitions each member of a group had at an instant, of those that had any.
func (t *teller) shares(group int32, at time.Duration) map[int32]int {
	owns := map[[2]int32]bool{}
	for i := range t.Ownerships {
		if o := &t.Ownerships[i]; o.At <= at && t.Members[o.Member].Group == group {
			owns[[2]int32{o.Member, o.Partition}] = o.Owns
		}
	}
	shares := map[int32]int{}
	for m := range t.Members {
		if t.Members[m].Group != group {
			continue
		}
		n := 0
		for p := range t.Partitions {
			if owns[[2]int32{int32(m), int32(p)}] {
				n++
			}
		}
		if n > 0 {
			shares[int32(m)] = n
		}
	}
	return shares
}
