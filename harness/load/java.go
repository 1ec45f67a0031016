package load

import (
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxProcessingSamples is the number of processing times that a Java consumer cycles through. With
// this many, their mean is within 0.4 % of the distribution's mean.
const maxProcessingSamples = 1 << 16

// The setting that selects a group's assignor, and the Java package of the assignor classes. A
// scenario may use an assignor's protocol name, but the Java client requires the class name.
const (
	assignmentStrategyKey = "partition.assignment.strategy"
	assignorPackage       = "org.apache.kafka.clients.consumer."
)

// A javaPlan is the configuration of a process that uses Kafka's Java client. It is independent of
// scenario types; harness/javaclient/Plan.java documents each JSON field.
type javaPlan struct {
	Journal             string              `json:"journal"`
	Index               int                 `json:"index"`
	Clients             []map[string]string `json:"clients"`
	Topics              []string            `json:"topics"`
	Records             []byte              `json:"records"`
	RestartedAt         int64               `json:"since"`
	Subscriptions       []string            `json:"reads"`
	StartAt             int64               `json:"begins"`
	CommitMode          string              `json:"commits"`
	WaitsForCommit      bool                `json:"waits,omitempty"`
	TransactionInterval time.Duration       `json:"every,omitempty"`
	Threads             int                 `json:"threads"`
	ProcessingNanos     []int64             `json:"work"`
	Forwarding          *javaForwarding     `json:"copies,omitempty"` // set only for a forwarding consumer
}

// javaForwarding configures how a Java consumer forwards the records that it reads.
type javaForwarding struct {
	Settings            map[string]string `json:"settings"`
	Topic               string            `json:"topic"`
	Producer            int               `json:"producer"`
	Instance            int               `json:"instance"`
	FirstSequence       uint64            `json:"first"`
	TransactionInterval time.Duration     `json:"every"`
}

// newJavaPlan builds the plan of a Java client and creates its journal.
func (p *Plan) newJavaPlan() (*javaPlan, error) {
	j := &javaPlan{Journal: p.Journal, Index: p.Index}
	if p.Life > 0 {
		j.RestartedAt = nowNanos()
	}
	for i := range p.Spec.Topics {
		j.Topics = append(j.Topics, p.Spec.Topics[i].Name)
	}
	if p.Role == journal.RoleProducer {
		p.fillJavaProducer(j)
	} else {
		p.fillJavaConsumer(j)
	}
	notes := maps.Clone(j.Clients[0])
	notes["client"] = "java"
	w, err := journal.Create(p.Journal, p.journalHeader(notes))
	if err != nil {
		return nil, err
	}
	return j, w.Close()
}

// javaSettings returns the Java client properties: the scenario's settings unchanged, plus the
// bootstrap servers and the client ID.
func (p *Plan) javaSettings(given []scenario.Setting, quota *scenario.Quota, instance int) map[string]string {
	all := map[string]string{}
	for _, s := range given {
		all[s.Name] = strings.TrimSpace(s.Value)
	}
	all["bootstrap.servers"] = strings.Join(p.Seeds, ",")
	all["client.id"] = ClientID(quota, p.entityName(instance))
	all["enable.metrics.push"] = "false" // telemetry adds requests that the models do not simulate
	return all
}

func (p *Plan) fillJavaProducer(j *javaPlan) {
	spec := &p.Spec.Producers[p.Index]
	noise := noiseFractionFor(spec)
	var records []journal.Entry
	for i, s := range newRecordSources(p.Spec, p.Index, p.Seed) {
		j.Clients = append(j.Clients, p.javaSettings(spec.Settings, &spec.Config.Quota, i))
		if spec.Config.Transactional {
			j.TransactionInterval, j.Clients[i]["transactional.id"] = spec.CommitEvery, j.Clients[i]["transactional.id"]+"-"+strconv.Itoa(i)
		}
		for o, more := s.next(); more; o, more = s.next() {
			key, size := int64(-1), valueSize(o.size, len(o.key))
			if o.key != nil {
				key, _ = strconv.ParseInt(string(o.key), 10, 64) // source.next generates only numeric keys
			}
			records = append(records, journal.Entry{
				Kind: journal.Sent, ID: journal.RecordID{Producer: uint16(p.Index), Instance: uint16(i), Sequence: o.sequence},
				Topic: uint16(spec.Topic), ScheduledAt: p.unixNanosAt(o.at), Offset: key, Count: int32(size), Generation: int32(noiseEnd(size, noise)),
			})
		}
	}
	j.Records = journal.Encode(records)
}

func (p *Plan) fillJavaConsumer(j *javaPlan) {
	g := &p.Spec.Groups[p.Index]
	for _, t := range g.Topics {
		j.Subscriptions = append(j.Subscriptions, p.Spec.Topics[t].Name)
	}
	settings := p.javaSettings(g.Settings, &g.Config.Quota, 0)
	settings["group.id"] = p.groupID()
	if g.Config.StaticMembership {
		settings["group.instance.id"] += "-" + strconv.Itoa(p.Member)
	}
	switch g.Protocol {
	case scenario.Eager:
		if _, given := settings[assignmentStrategyKey]; given { // otherwise use Kafka's default, which is eager
			settings[assignmentStrategyKey] = assignorPackage + [...]string{
				scenario.RangeAssignor: "RangeAssignor", scenario.StickyAssignor: "StickyAssignor", scenario.RoundRobinAssignor: "RoundRobinAssignor",
			}[g.Config.Assignor]
		}
	case scenario.Cooperative:
		settings[assignmentStrategyKey] = assignorPackage + "CooperativeStickyAssignor"
	case scenario.ConsumerProtocol:
		settings["group.protocol"] = "consumer"
	}
	j.CommitMode = map[scenario.CommitMode]string{
		scenario.CommitAfterProcessing: "client", scenario.CommitAfterEachPoll: "after", scenario.CommitBeforeProcessing: "before",
	}[g.Commit]
	if g.Delivery == scenario.ExactlyOnce {
		j.CommitMode = "transaction"
	}
	j.WaitsForCommit, j.Forwarding = g.Delivery == scenario.AtMostOnce, p.newJavaForwarding(g)
	settings["enable.auto.commit"] = strconv.FormatBool(g.Commit == scenario.CommitAfterProcessing)
	j.Clients = []map[string]string{settings}
	j.StartAt = time.Now().Add(p.startDelay()).UnixNano()
	j.Threads = max(1, g.Processing.Threads)
	work := newRecordProcessor(p, g)
	draws := maxProcessingSamples
	if g.Processing.Distribution == scenario.FixedTime {
		draws = 1
	}
	for range draws {
		j.ProcessingNanos = append(j.ProcessingNanos, int64(work.sampleDuration(1)))
	}
}

func (p *Plan) newJavaForwarding(g *scenario.Group) *javaForwarding {
	if g.Writer == nil {
		return nil
	}
	c := &javaForwarding{
		Settings: p.javaSettings(g.Writer.Settings, &g.Writer.Config.Quota, 0), Topic: p.Spec.Topics[g.Writer.Topic].Name,
		Producer: len(p.Spec.Producers) + p.Index, Instance: p.Member - 1, FirstSequence: uint64(p.Life) * sequencesPerIncarnation,
	}
	if g.Delivery == scenario.ExactlyOnce {
		c.TransactionInterval = g.Writer.CommitEvery
		c.Settings["transactional.id"] += "-" + strconv.Itoa(p.Member)
	}
	return c
}
