package explain

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// classQuota is a wait that brokers have asked a client for.
const classQuota = "quota"

// throttled reports whether some broker held a client with a quota back for most of the time between two instants.
func (t *teller) throttled(q *scenario.Quota, from, to time.Duration) bool {
	held, until := time.Duration(0), from
	for _, x := range t.Throttles {
		if ends := min(x.At+x.For, to); x.Quota == q.Of && ends > max(until, x.At) {
			held, until = held+ends-max(until, x.At), ends
		}
	}
	return held > (to-from)/2
}

// blameQuota says who was held back by which quota.
func (t *teller) blameQuota(who string, q *scenario.Quota) string {
	t.told.Why = throttledWords(who, q)
	t.rule("A broker answers a client that is beyond its quota with a throttle time, and reads nothing of its connection for so long. It refuses nothing.",
		"core/.../server/KafkaApis.scala, ClientQuotaManager; KIP-219")
	t.told.Cures = append(t.told.Cures, twiceTheQuota(q)...)
	return classQuota
}

func throttledWords(who string, q *scenario.Quota) string {
	if q.Of == who {
		return "brokers throttled " + who + ", which wanted more than its quota"
	}
	return "brokers throttled " + who + ", which wanted more than the quota of " + q.Of
}

// heldBack tells of the record that a quota kept longest in its producer, if that was for longer than any waited for
// its consumer: its age is the lag then.
func (t *teller) heldBack(longer time.Duration) bool {
	if len(t.Throttles) == 0 {
		return false
	}
	appended, oldest := t.appendTimes(), int32(-1)
	for id := range t.Records {
		r := &t.Records[id]
		if at, stands := appended[r.Batch]; stands && at-r.At > max(longer, WorthTelling) {
			oldest, longer = int32(id), at-r.At
		}
	}
	if oldest < 0 {
		return false
	}
	r, producer := &t.Records[oldest], t.producerOf(oldest)
	if !t.throttled(&producer.Config.Quota, r.At, r.At+longer) {
		return false
	}
	t.told.Title = fmt.Sprintf("Records were old when consumers got them: the one of %s waited in its producer for %s.", seconds(r.At), span(longer))
	t.step(r.At, "%s is generated", t.recordName(oldest))
	t.step(r.At+longer, "it stands in %s", t.Partitions[t.Batches[r.Batch].Partition].Name)
	t.told.waited, t.told.Class = longer, t.blameQuota("producer "+producer.Name, &producer.Config.Quota)
	return true
}

// throttledOfDay says which client of a group's records a day has held back for at least so long; "": none.
func throttledOfDay(set *result.Set, spec *scenario.Spec, g *scenario.Group, least time.Duration) string {
	held := func(label string) bool {
		m, found := set.Metric("throttled.time{" + label + "}")
		return found && set.Greatest(m).Value > least.Seconds()
	}
	if q := &g.Config.Quota; held("group=" + g.Name) {
		if !q.Reads() {
			q = &g.Writer.Config.Quota
		}
		return throttledWords("group "+g.Name, q)
	}
	for _, p := range writersTo(spec, g) {
		if held("producer=" + p.Name) {
			return throttledWords("producer "+p.Name, &p.Config.Quota)
		}
	}
	return ""
}

// writersTo are the producers whose records a group reads; all without one.
func writersTo(spec *scenario.Spec, g *scenario.Group) (all []*scenario.Producer) {
	for i := range spec.Producers {
		p := &spec.Producers[i]
		if g == nil || slices.ContainsFunc(p.Writes(), func(t int) bool { return slices.Contains(g.Topics, t) }) {
			all = append(all, p)
		}
	}
	return all
}

// largerQuota lets those through who are in trouble.
func largerQuota(s *scene) (all []Cure) {
	if s.group != nil {
		all = twiceTheQuota(&s.group.Config.Quota)
	}
	for _, p := range writersTo(s.spec, s.group) {
		all = append(all, twiceTheQuota(&p.Config.Quota)...)
	}
	return all
}

func twiceTheQuota(q *scenario.Quota) []Cure {
	kind, name, _ := strings.Cut(q.Of, " ")
	list := map[string]string{"user": "users.", "producer": "producers.", "group": "consumers."}[kind]
	cure := Cure{Setting: "twice the quota of " + q.Of, Price: "its neighbours have less of the brokers when it takes that much"}
	for _, limit := range []struct {
		name string
		is   float64
	}{{"producer_byte_rate", float64(q.Produce)}, {"consumer_byte_rate", float64(q.Fetch)}, {"request_percentage", q.Request}} {
		if limit.is > 0 {
			cure.Set = append(cure.Set, scenario.Override{Path: list + name + ".config." + limit.name, Value: strconv.FormatFloat(2*limit.is, 'f', -1, 64)})
		}
	}
	if len(cure.Set) == 0 {
		return nil
	}
	return []Cure{cure}
}

// spareNodes let members start at once.
func spareNodes(s *scene) (all []Cure) {
	if s.group == nil || s.group.Nodes == nil {
		return nil
	}
	g, n := s.group, s.group.Nodes
	if shares := s.spec.SharesNodes(slices.IndexFunc(s.spec.Groups, func(x scenario.Group) bool { return x.Name == g.Name })); shares && n.Spare > 0 && !n.Reserved {
		all = append(all, Cure{
			Setting: "the spare room of " + g.Name + " reserved for it", Price: "other groups wait for nodes more often", Set: s.inGroup("nodes.reserved", true),
		})
	}
	for _, spare := range []int{n.Spare + 1, 4 * (n.Spare + 1)} {
		all = append(all, Cure{
			Setting: fmt.Sprintf("%s for %s instead of %d", many(spare, "spare node"), g.Name, n.Spare),
			Price:   "those nodes, around the clock", Set: s.inGroup("nodes.spare", spare),
		})
	}
	return all
}

// waitedForNodes reports whether a group that its autoscaler could have made large enough had to wait for room.
func waitedForNodes(set *result.Set, g *scenario.Group) bool {
	wait, found := set.Metric("nodes.wait{group=" + g.Name + "}")
	return found && g.Autoscaler != nil && set.Greatest(wait).Value > 0
}
