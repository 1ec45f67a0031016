package draft

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	"github.com/kafkasim/kafkasim/scenarios/formats/inventory"
	"github.com/kafkasim/kafkasim/scenarios/formats/writer"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// manifestLineID identifies the from: key of a Strimzi cluster.
const manifestLineID = "manifests"

// usualNodeCount is the guess for the number of brokers, controllers and racks.
const usualNodeCount = 3

func (b *builder) writeCluster() {
	c := b.Cluster
	b.startEntry(b.removeClusterSettings)
	b.out.Lines("cluster:")
	_, hasBrokers := inventory.Count(c.Brokers)
	if c.Format == inventory.Strimzi && !c.IsRendered && hasBrokers && !b.rejected[manifestLineID] {
		b.writeStrimziCluster()
		return
	}
	b.writeVersion()
	b.writeBrokers()
	b.writeControllers()
	b.writeHardware()
	b.writeStorage()
	b.writeConfig("  ", kafkaconfig.BrokerScope, b.withOffsetsTopic(b.withTieredStorage(b.brokerSettings())))
}

// writeStrimziCluster refers to the manifests, so that the scenario has their zones and pod names.
func (b *builder) writeStrimziCluster() {
	reference := func(file string) string { return writer.Value(b.Reference(file)) }
	from := writer.FlowList(b.Cluster.Files, reference)
	if len(b.Cluster.Files) == 1 {
		from = reference(b.Cluster.Files[0])
	}
	b.out.Lines("  from: " + from)
	b.markOptional(manifestLineID, configfile.Location{})

	b.brokerCount, _ = inventory.Count(b.Cluster.Brokers)
	if b.needs.rackGuess {
		b.guess("  racks", min(usualNodeCount, b.brokerCount), rackGuessReason)
		b.StandIns[racksPath] = true
	}
	if b.Cluster.Controllers.Value == "" {
		b.writeControllers()
	}
	b.writeHardware()

	b.out.Section("  config:", func() {
		for _, override := range b.brokerOverrides {
			b.out.Commented("    "+override, "# turns off what is not modelled")
		}
		for _, s := range b.withOffsetsTopic(nil) {
			b.writeSetting("    ", kafkaconfig.BrokerScope, s)
		}
	})
}

const (
	rackGuessReason = "no list of the zones was found"
	noClusterReason = "no cluster was read"
)

var minorVersionRegex = regex.Lazy(`^\d\.\d+`)

// minorVersion returns the cluster's version as in 3.9, or "" if it is unknown.
func (b *builder) minorVersion() string {
	return minorVersionRegex().FindString(configfile.WithDefaults(b.Cluster.Version.Value))
}

// writeVersion writes the Kafka version, or the nearest one that a scenario accepts.
func (b *builder) writeVersion() {
	version := b.Cluster.Version
	number := b.minorVersion()
	version.Value = number
	switch zooKeeper, hasZooKeeper := b.Cluster.FindZooKeeper(); {
	case number == "" && hasZooKeeper:
		b.guess("  kafka", strconv.Quote(scenario.V39.String()),
			"the last version with ZooKeeper, which "+b.Paths.Show(zooKeeper)+" uses")
	case number != "" && (number < "3.3" || !b.value("  kafka", version)) && number < "4":
		b.guess("  kafka", scenario.V37,
			"the oldest version that is modelled; "+b.Paths.Show(version.Location)+" has "+number)
	}
}

func (b *builder) writeBrokers() {
	c := b.Cluster
	if len(c.BrokerRacks) > 0 {
		b.brokerCount = len(c.BrokerRacks)
		brokers := writer.FlowList(c.BrokerRacks, func(rack inventory.Property) string {
			return "{rack: " + writer.Value(toName(rack.Value)) + "}"
		})
		b.cite("  brokers: "+brokers, b.citation(c.BrokerRacks[0].Location))
		return
	}
	// three in each of three zones; a higher value is a mistake, and no evidence of brokers
	const maxPlausibleReplicas = 9
	atLeast, _ := inventory.Count(b.brokerDefault(DefaultReplicationSetting))
	for i := range b.topics {
		if replicas, _ := inventory.Count(b.topics[i].ReplicationFactor); replicas <= maxPlausibleReplicas {
			atLeast = max(atLeast, replicas)
		}
	}
	racks, _ := inventory.Count(c.RackCount)
	b.brokerCount = b.count("  brokers", c.Brokers, max(cmp.Or(c.MinBrokers, racks, usualNodeCount), atLeast),
		"the number of brokers was not found")
	b.StandIns[brokersPath] = c.Brokers.Value == ""
	if c.RackAwareness.Value != "" || c.RackCount.Value != "" {
		b.count("  racks", c.RackCount, min(usualNodeCount, b.brokerCount), rackGuessReason)
		// The files of MSK always have its subnets, although their number may be unknown.
		b.StandIns[racksPath] = c.RackCount.Value == "" && c.Format != inventory.FormatMSK
	} else if c.Format == "" || c.Format == inventory.ToolOutput {
		b.guess("  racks", min(usualNodeCount, b.brokerCount), "the brokers' racks were not found")
		b.StandIns[racksPath] = true
	}
}

func (b *builder) writeControllers() {
	c := b.Cluster
	racks, _ := inventory.Count(c.RackCount)
	if b.IsDay && c.Format == inventory.FormatMSK && cmp.Or(racks, b.brokerCount) == 2 {
		b.out.Commented("  controllers: [{}, {}, {rack: aws}]", "# placed by AWS, presumably in three zones")
		return
	}
	if c.Controllers.Value != "0" {
		b.count("  controllers", c.Controllers, usualNodeCount, "the number of controllers was not found")
		return
	}
	combined := c.Controllers
	combined.Basis = cmp.Or(combined.Basis, "the brokers are also controllers")
	b.value("  controllers", combined)
	if voters, _ := inventory.Count(c.Voters); voters > 0 {
		b.value("  voters", c.Voters)
	}
}

func (b *builder) writeHardware() {
	c := b.Cluster
	b.out.Section("  hardware:", func() {
		b.value("    profile", c.InstanceType)
		b.value("    disk", c.DiskSize)
		throughput := c.DiskThroughput
		limit := scenario.VolumeBandwidth(c.InstanceType.Value)
		if rate, err := quantity.ParseThroughput(throughput.Value); err == nil && limit > 0 {
			if rate > limit {
				throughput.Value = fmt.Sprintf("%g MB/s", float64(limit)/1e6)
				throughput.Basis = "the limit of the instance type"
			}
			b.value("    disk_write", throughput)
			b.value("    disk_read", throughput)
		}
	})
}

// writeStorage marks brokers whose logs do not outlive their pods or containers.
func (b *builder) writeStorage() {
	for _, p := range []inventory.Property{b.Cluster.EphemeralStorage, b.Cluster.MissingVolume} {
		if p.Value != "" {
			b.imply("  storage: ephemeral", "no persistent volume", p.Location)
			return
		}
	}
}

// brokerSettings returns the cluster's settings. A durability setting is a guess if the brokers
// disagree on it, or if no file defines the cluster.
func (b *builder) brokerSettings() []setting {
	c := b.Cluster
	usual := inventory.Property{Name: "min.insync.replicas", Value: "2"}
	if c.Format == "" && slices.ContainsFunc(b.topics, func(t topic) bool { return minISROf(&t.Topic) == "" }) {
		b.StandIns[minISRPath] = true
		return []setting{{Property: usual, doubt: noClusterReason}}
	}
	all := settingsOf(c.Settings)
	if _, isSet := configfile.Find(c.Settings, "min.insync.replicas"); c.HasUnknownDefaults && !isSet {
		b.StandIns[minISRPath] = true
		usual.Value = usualValue(usual.Name, b.brokerCount)
		all = append(all, setting{Property: usual, doubt: "the default of " + c.Format + " is not known"})
	}
	for _, p := range c.Conflicts {
		if !kafkaconfig.IsDurabilitySetting(p.Name) {
			continue
		}
		all = slices.DeleteFunc(all, func(s setting) bool { return s.Name == p.Name })
		if p.Name != DefaultReplicationSetting { // Each topic that needs it gets a guess.
			all = append(all, setting{
				Property: p, doubt: "the nodes have different values, such as " + b.Paths.Show(p.Location),
			})
		}
	}
	return b.withZooKeeperSession(all)
}

// withZooKeeperSession adds the session timeout of a cluster that uses ZooKeeper, and notes how it is simulated.
func (b *builder) withZooKeeperSession(all []setting) []setting {
	isSession := func(s setting) bool { return s.Name == kafkaconfig.ZooKeeperSessionSetting }
	all = slices.DeleteFunc(all, isSession)
	at, hasZooKeeper := b.Cluster.FindZooKeeper()
	if !hasZooKeeper {
		return all
	}
	session, _ := configfile.Find(b.Cluster.Settings, kafkaconfig.ZooKeeperSessionSetting)
	if millis, _ := inventory.Count(session); millis <= 0 {
		session = inventory.Property{
			Name: kafkaconfig.ZooKeeperSessionSetting, Value: kafkaconfig.DefaultZooKeeperSessionMillis, Location: at,
			Basis: defaultOfKafka,
		}
		if b.Cluster.Format == inventory.FormatMSK { // "The default Amazon MSK configuration" has it for all versions.
			session.Basis = "default of " + inventory.FormatMSK
		} else if version := b.minorVersion(); version != "" && version < "2.5" {
			session.Value = kafkaconfig.ZooKeeperSessionMillisBefore25
			session.Basis += " " + version
		}
	}
	b.note(at, false, "ZooKeeper is simulated as dedicated KRaft controllers that detect a dead broker after its "+
		"session timeout of %s ms", configfile.WithDefaults(session.Value))
	return append(all, setting{Property: session})
}

// withTieredStorage enables tiered storage if a topic uses it and the brokers' settings do not mention it.
func (b *builder) withTieredStorage(all []setting) []setting {
	if _, isSet := configfile.Find(b.Cluster.Settings, kafkaconfig.TieredClusterSetting); isSet {
		return all
	}
	for i := range b.topics {
		p, _ := configfile.Find(b.topics[i].Settings, kafkaconfig.TieredTopicSetting)
		if strings.EqualFold(p.Value, "true") {
			p.Name = kafkaconfig.TieredClusterSetting
			return append(all, setting{Property: p, doubt: "topic " + b.topics[i].Name + " uses tiered storage"})
		}
	}
	return all
}

// OffsetsReplicationSetting is the replication factor of __consumer_offsets.
const OffsetsReplicationSetting = "offsets.topic.replication.factor"

// withOffsetsTopic lets an assumed group start on a cluster that has too few brokers for its offsets topic.
func (b *builder) withOffsetsTopic(all []setting) []setting {
	if !b.needs.offsetsTopicGuess {
		return all
	}

	all = slices.DeleteFunc(all, func(s setting) bool { return s.Name == OffsetsReplicationSetting })
	return append(all, setting{
		Name: OffsetsReplicationSetting, Value: strconv.Itoa(b.brokerCount),
		doubt: "with the cluster's value, no group can start",
	})
}

// brokerDefault returns a broker setting. It is missing if the brokers disagree on it.
func (b *builder) brokerDefault(name string) inventory.Property {
	if _, differs := configfile.Find(b.Cluster.Conflicts, name); differs {
		return inventory.Property{}
	}
	p, isSet := configfile.Find(b.Cluster.Settings, name)
	if isSet && b.IsDay && p.Location != b.Cluster.Location {
		p.Basis = cmp.Or(p.Basis, "the brokers' default")
		p.IsGuess = p.IsGuess || slices.Contains(b.Cluster.OpaqueLines, p.Location)
	}
	return p
}

// toName replaces the characters that a topic, rack or producer name cannot have.
func toName(text string) string {
	words := strings.FieldsFunc(text, func(c rune) bool {
		return c > unicode.MaxASCII || (!unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("_.-", c))
	})
	name := strings.Trim(strings.Join(words, "-"), ".-")
	return cmp.Or(name[:min(len(name), 200)], "unnamed")
}
