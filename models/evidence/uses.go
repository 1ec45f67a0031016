package evidence

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A use is one occurrence of a fault kind, client or feature in a scenario.
type use struct {
	kind, words string
	variant     string // a form of the kind that needs its own measurement, or ""
	isFault     bool
	severity    float64              // 0 if the kind has none
	format      func(float64) string // formats a severity
}

// key identifies what a measurement must have to cover the use.
func (u use) key() string { return path.Join(u.kind, u.variant) }

// A useList collects the uses of a scenario.
type useList []use

// addIf adds a feature without a severity if the scenario has it.
func (l *useList) addIf(isUsed bool, kind, words string) {
	if isUsed {
		*l = append(*l, use{kind: kind, words: words})
	}
}

func usesOf(spec *scenario.Spec) []use {
	var l useList
	for i := range spec.Faults {
		f := &spec.Faults[i]
		name := f.Kind.String()
		u := use{
			kind: name, words: cmp.Or(faultWords[f.Kind], strings.ReplaceAll(name, "_", " ")+" faults"), isFault: true,
		}
		switch {
		case f.IsRegionLoss() && f.Duration == scenario.Forever:
			// Containers can lose a whole region, but not the page cache of one machine.
			u.variant = "region"
			u.words = "the loss of a region"
		case f.Switch != nil && f.Switch.Offsets != scenario.TranslatedOffsets:
			u.variant = "reset"
			u.words = "failovers of groups without translated offsets"
		case f.Loss == 1: // No packet gets through, so this says nothing about retransmissions.
			u.variant = "total"
			u.words = "total packet loss"
		default:
			u.severity, u.format = severityOf(f)
			if u.severity > 0 && targetsController(f) { // The quorum has its own protocol and timeouts.
				u.variant = "controller"
				u.words += " on controllers"
			}
		}
		l = append(l, u)
	}
	for i := range spec.Producers {
		l.addProducer(&spec.Producers[i])
	}
	for i := range spec.Groups {
		l.addGroup(spec, &spec.Groups[i])
	}
	l.addClusters(spec)
	return l
}

// targetsController reports whether the target of a fault, or one of its sides, names only controllers.
func targetsController(f *scenario.Fault) bool {
	isOther := func(t scenario.Target) bool {
		return t.Kind != scenario.TargetController && t.Kind != scenario.TargetActiveController
	}
	return slices.ContainsFunc([][]scenario.Target{{f.Target}, f.Between[0], f.Between[1]},
		func(side []scenario.Target) bool {
			return len(side) > 0 && !slices.ContainsFunc(side, isOther)
		})
}

// severityOf returns the size of a fault. Its duration is not part of it.
func severityOf(f *scenario.Fault) (float64, func(float64) string) {
	switch {
	case f.Kind == scenario.NetworkLoss:
		return f.Loss, format.Percent
	case f.Share > 0:
		return f.Share, format.Percent
	case f.Kind == scenario.NetworkDelay:
		return f.Delay.Seconds(), format.Seconds
	case f.Factor > 1:
		return f.Factor, func(v float64) string { return "a factor of " + format.Number(v) }
	}
	return 0, format.Number
}

func (l *useList) addClient(c scenario.Client) {
	l.addIf(true, c.Name(), c.DisplayName())
}

func (l *useList) addProducer(p *scenario.Producer) {
	l.addClient(p.Client)
	formatSize := func(bytes float64) string { return format.ExactBytes(unit.Bytes(bytes)) }
	*l = append(*l, use{
		kind: "record_size", words: "record sizes", severity: float64(p.RecordSize.Mean), format: formatSize,
	})
	l.addIf(p.Config.Acks == scenario.AcksNone, "acks_0", "acks=0")
	l.addIf(p.Config.Transactional, "transactions", "transactions")
	l.addIf(p.Compression.Codec != "", "compression", "compression")
	l.addIf(p.Config.Quota != scenario.Quota{}, "quotas", "quotas")
	l.addIf(p.Arrivals == scenario.SendAfterAck, "synchronous_producers", "synchronous producers")
	l.addIf(p.Partitioner > scenario.DefaultPartitioner, "partitioners", "partitioners that avoid failing partitions")
	l.addIf(p.HasOutbox, "outbox", "outboxes")
	l.addIf(p.Standby != nil, "standby", "producers that fail over to a standby")
}

func (l *useList) addGroup(spec *scenario.Spec, g *scenario.Group) {
	l.addClient(g.Client)
	l.addIf(g.Protocol == scenario.Eager, "eager_protocol", "eager rebalances")
	l.addIf(g.Protocol == scenario.Cooperative, "cooperative_protocol", "cooperative rebalances")
	l.addIf(g.Protocol == scenario.ConsumerProtocol, "consumer_protocol", "the consumer group protocol")
	l.addIf(g.IsShareGroup(), "share_groups", "share groups")
	l.addIf(g.Config.StaticMembership, "static_membership", "static membership")
	l.addIf(g.Config.Quota != scenario.Quota{}, "quotas", "quotas")
	l.addIf(g.Delivery == scenario.AtMostOnce, "at_most_once", "at-most-once delivery")
	l.addIf(g.Delivery == scenario.ExactlyOnce, "exactly_once", "exactly-once processing")
	l.addIf(g.Forward != nil && !spec.IsMirror(g), "forwarding", "groups that forward records")
	l.addIf(g.Forward != nil && spec.IsMirror(g), "mirroring", "mirroring")
	l.addIf(g.Windows != nil, "windows", "windows")
	l.addIf(g.State != nil, "state", "restoring state")
	l.addIf(g.Deduplicate, "deduplication", "deduplication")
	l.addIf(g.Processing.Failing != nil && !g.IsShareGroup(), "processing_failures", "retries of failing records")
	l.addIf(g.Processing.Failing != nil && g.IsShareGroup(), "share_failures", "failing records in share groups")
	l.addIf(g.Autoscaler != nil, "autoscalers", "autoscalers")
	l.addIf(g.Nodes != nil, "node_pools", "node pools")
}

func (l *useList) addClusters(spec *scenario.Spec) {
	for i := range spec.Clusters {
		c := &spec.Clusters[i]
		l.addIf(c.Version.IsKafka3(), "kafka_3", "Kafka 3")
		l.addIf(c.UsesZooKeeper, "zookeeper", "ZooKeeper")
		l.addIf(c.Controllers == 0 && !c.UsesZooKeeper, "combined_mode", "brokers that are also controllers")
		l.addIf(c.Operator != nil, "operator", "Kubernetes operators")
		l.addIf(c.IsStretched(), "stretched_cluster", "stretched clusters")
	}
	for i := range spec.Topics {
		l.addIf(spec.Topics[i].Config.UncleanElection, "unclean_election", "unclean leader elections")
	}
	for i := range spec.Links {
		*l = append(*l, use{
			kind:     "links",
			words:    "round trips between regions",
			severity: spec.Links[i].RTT.Seconds(),
			format:   format.Seconds,
		})
	}
	l.addIf(spec.HasCompactedTopic(), "compaction", "compaction")
	l.addIf(spec.HasTieredStorage(), "tiered_storage", "tiered storage")
	l.addIf(spec.HasFollowerFetching(), "follower_fetching", "fetching from followers")
	l.addIf(spec.MayFillDisks(), "disk_size", "disk usage")
	l.addIf(spec.UsesTLS(), "tls", "TLS to clients or between brokers")
	l.addIf(len(spec.Services) > 0, "services", "services")
	l.addIf(spec.HasRollout(), "rollouts", "rollouts")
}

// faultWords holds the phrase for each fault kind whose name does not read well before "faults".
var faultWords = map[scenario.FaultKind]string{
	scenario.BrokerCrash:         "broker crashes",
	scenario.BrokerStop:          "broker shutdowns",
	scenario.BrokerPause:         "paused brokers",
	scenario.MachineLoss:         "machine failures",
	scenario.DiskLoss:            "disk failures",
	scenario.RackLoss:            "zone outages",
	scenario.NetworkPartition:    "network partitions",
	scenario.NetworkDelay:        "network delays",
	scenario.NetworkLoss:         "packet loss",
	scenario.SlowDisk:            "slow disks",
	scenario.SlowCPU:             "slow CPUs",
	scenario.SlowDownstream:      "downstream slowdowns",
	scenario.ControllerCrash:     "controller crashes",
	scenario.ProducerCrash:       "producer crashes",
	scenario.ConsumerCrash:       "consumer crashes",
	scenario.ConsumerPause:       "paused consumers",
	scenario.ConsumerStop:        "consumer shutdowns",
	scenario.ConsumerHang:        "hung consumers",
	scenario.NodeLoss:            "node failures",
	scenario.ConfigChange:        "changes of topic settings",
	scenario.AddPartitions:       "adding partitions",
	scenario.RollingRestart:      "rolling restarts",
	scenario.Reassign:            "reassignments",
	scenario.AddBrokers:          "adding brokers",
	scenario.RemoveBroker:        "removing brokers",
	scenario.ReplaceBroker:       "replacing brokers",
	scenario.ClusterEvacuation:   "evacuations",
	scenario.GroupSwitchToMirror: "failovers of groups",
	scenario.ServiceSlow:         "service slowdowns",
	scenario.ServiceCrash:        "service crashes",
	scenario.ServiceErrors:       "service errors",
	scenario.ServiceWrong:        "wrong answers of services",
	scenario.ObjectStoreOutage:   "object store outages",
}
