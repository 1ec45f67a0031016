package load

import (
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// mostDraws is how many processing times a Java member has before they come again: their
// mean is then within 0.4 % of the law's.
const mostDraws = 1 << 16

// The setting that chooses a group's assignor, and where its values are: the scenario may
// write them as the protocol does, which Java does not take.
const (
	strategy  = "partition.assignment.strategy"
	assignors = "org.apache.kafka.clients.consumer."
)

// A javaPlan is what a process on Kafka's own client library is to do. It knows nothing of
// scenarios: harness/javaclient/Plan.java says what each field is.
type javaPlan struct {
	Journal string              `json:"journal"`
	Index   int                 `json:"index"`
	Clients []map[string]string `json:"clients"`
	Topics  []string            `json:"topics"`
	Records []byte              `json:"records"`
	Since   int64               `json:"since"`
	Reads   []string            `json:"reads"`
	Begins  int64               `json:"begins"`
	Commits string              `json:"commits"`
	Waits   bool                `json:"waits,omitempty"`
	Every   time.Duration       `json:"every,omitempty"`
	Threads int                 `json:"threads"`
	Work    []int64             `json:"work"`
	Copies  *javaCopies         `json:"copies,omitempty"` // of a member that writes
}

// javaCopies are how a member writes what it makes of the records that it reads.
type javaCopies struct {
	Settings map[string]string `json:"settings"`
	Topic    string            `json:"topic"`
	Producer int               `json:"producer"`
	Instance int               `json:"instance"`
	First    uint64            `json:"first"`
	Every    time.Duration     `json:"every"`
}

// java makes the plan of a Java client, and begins its journal.
func (p *Plan) java() (*javaPlan, error) {
	j := &javaPlan{Journal: p.Journal, Index: p.Index}
	if p.Life > 0 {
		j.Since = now()
	}
	for i := range p.Spec.Topics {
		j.Topics = append(j.Topics, p.Spec.Topics[i].Name)
	}
	if p.Role == journal.RoleProducer {
		p.javaProducer(j)
	} else {
		p.javaMember(j)
	}
	notes := maps.Clone(j.Clients[0])
	notes["client"] = "java"
	w, err := journal.Create(p.Journal, p.header(notes))
	if err != nil {
		return nil, err
	}
	return j, w.Close()
}

// javaSettings are those that the scenario gives, by Kafka's names as they are, and where
// the cluster is.
func (p *Plan) javaSettings(given []scenario.Setting, quota *scenario.Quota, instance int) map[string]string {
	all := map[string]string{}
	for _, s := range given {
		all[s.Name] = strings.TrimSpace(s.Value)
	}
	all["bootstrap.servers"] = strings.Join(p.Seeds, ",")
	all["client.id"] = ClientID(quota, p.entity(instance))
	all["enable.metrics.push"] = "false" // telemetry would be requests of their own, which no model has
	return all
}

func (p *Plan) javaProducer(j *javaPlan) {
	spec := &p.Spec.Producers[p.Index]
	noise := noiseFor(spec)
	var records []journal.Entry
	for i, s := range sources(p.Spec, p.Index, p.Seed) {
		j.Clients = append(j.Clients, p.javaSettings(spec.Settings, &spec.Config.Quota, i))
		if spec.Config.Transactional {
			j.Every, j.Clients[i]["transactional.id"] = spec.CommitEvery, j.Clients[i]["transactional.id"]+"-"+strconv.Itoa(i)
		}
		for o, more := s.take(); more; o, more = s.take() {
			key, size := int64(-1), valueSize(o.size, len(o.key))
			if o.key != nil {
				key, _ = strconv.ParseInt(string(o.key), 10, 64) // a number it is: source.take
			}
			records = append(records, journal.Entry{
				Kind: journal.Sent, ID: journal.ID{Producer: uint16(p.Index), Instance: uint16(i), Sequence: o.sequence},
				Topic: uint16(spec.Topic), Intended: p.at(o.at), Offset: key, Count: int32(size), Generation: int32(noiseEnd(size, noise)),
			})
		}
	}
	j.Records = journal.Encode(records)
}

func (p *Plan) javaMember(j *javaPlan) {
	g := &p.Spec.Groups[p.Index]
	for _, t := range g.Topics {
		j.Reads = append(j.Reads, p.Spec.Topics[t].Name)
	}
	settings := p.javaSettings(g.Settings, &g.Config.Quota, 0)
	settings["group.id"] = p.groupID()
	if g.Config.StaticMembership {
		settings["group.instance.id"] += "-" + strconv.Itoa(p.Member)
	}
	switch g.Protocol {
	case scenario.Eager:
		if _, given := settings[strategy]; given { // else Kafka's default, which is eager
			settings[strategy] = assignors + [...]string{
				scenario.RangeAssignor: "RangeAssignor", scenario.StickyAssignor: "StickyAssignor", scenario.RoundRobinAssignor: "RoundRobinAssignor",
			}[g.Config.Assignor]
		}
	case scenario.Cooperative:
		settings[strategy] = assignors + "CooperativeStickyAssignor"
	case scenario.ConsumerProtocol:
		settings["group.protocol"] = "consumer"
	}
	j.Commits = map[scenario.CommitMode]string{
		scenario.CommitAfterProcessing: "client", scenario.CommitAfterEachPoll: "after", scenario.CommitBeforeProcessing: "before",
	}[g.Commit]
	if g.Delivery == scenario.ExactlyOnce {
		j.Commits = "transaction"
	}
	j.Waits, j.Copies = g.Delivery == scenario.AtMostOnce, p.javaCopies(g)
	settings["enable.auto.commit"] = strconv.FormatBool(g.Commit == scenario.CommitAfterProcessing)
	j.Clients = []map[string]string{settings}
	j.Begins = time.Now().Add(p.phase()).UnixNano()
	j.Threads = max(1, g.Processing.Threads)
	work := newWork(p, g)
	draws := mostDraws
	if g.Processing.Distribution == scenario.FixedTime {
		draws = 1
	}
	for range draws {
		j.Work = append(j.Work, int64(work.draw(1)))
	}
}

func (p *Plan) javaCopies(g *scenario.Group) *javaCopies {
	if g.Writer == nil {
		return nil
	}
	c := &javaCopies{
		Settings: p.javaSettings(g.Writer.Settings, &g.Writer.Config.Quota, 0), Topic: p.Spec.Topics[g.Writer.Topic].Name,
		Producer: len(p.Spec.Producers) + p.Index, Instance: p.Member - 1, First: uint64(p.Life) * copyLives,
	}
	if g.Delivery == scenario.ExactlyOnce {
		c.Every = g.Writer.CommitEvery
		c.Settings["transactional.id"] += "-" + strconv.Itoa(p.Member)
	}
	return c
}
