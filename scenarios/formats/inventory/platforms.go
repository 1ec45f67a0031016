package inventory

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
	catalogue "github.com/kafkasim/kafkasim/scenarios/formats/platform"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// The broker settings that decide durability.
const (
	defaultReplicasSetting = "default.replication.factor"
	minISRSetting          = "min.insync.replicas"
	uncleanSetting         = "unclean.leader.election.enable"
)

// usualReplicas is the replication factor that platforms choose if there are enough brokers.
const usualReplicas = 3

// A platform is a managed service or an operator that chooses some settings itself. Its lists are
// separated by spaces and have the names of broker settings. Its values count as read, and are located
// at the resource to which they apply.
type platform struct {
	name     string
	defaults string // NAME=VALUE for the settings that the files may change
	fixed    string // NAME=VALUE for the settings that neither brokers nor topics can change
	assumed  string // NAME=VALUE for the defaults that it needs on few brokers, but does not document
	managed  string // the settings that it derives from other fields, and ignores in the configuration
	// usesMajority reports that a majority of the replicas acknowledges each write, as in Raft.
	usesMajority bool
	// hasUnknownDefaults reports that it chooses further defaults for replication, whose values were not confirmed.
	hasUnknownDefaults bool
}

// strimziOperator lists those of KafkaClusterSpec.FORBIDDEN_PREFIXES that no version makes an exception for.
var strimziOperator = platform{
	name: Strimzi,
	managed: `advertised.listeners broker.id broker.rack controller.quorum.voters inter.broker.listener.name
		listeners log.dir log.dirs node.id process.roles zookeeper.connect`,
}

// confluentOperator derives the replication from the number of brokers. Its documentation does not give the values
// ("Configure Confluent Platform for Deployment with Confluent for Kubernetes").
func confluentOperator(brokers Property) platform {
	p := platform{hasUnknownDefaults: true}
	if count, _ := Count(brokers); count > 0 && count < usualReplicas { // Kafka's default would need more brokers.
		p.assumed = fmt.Sprintf("offsets.topic.replication.factor=%d", count)
	}
	return p
}

// confluentCloud enforces 3 replicas ("Configuration Reference for Topics in Confluent Cloud", and "Optimize
// Confluent Cloud Clients for Durability").
var confluentCloud = platform{name: "Confluent Cloud", fixed: "default.replication.factor=3", hasUnknownDefaults: true}

// googleManagedKafka has the defaults in the section on availability of "Managed Service for Apache Kafka overview".
var googleManagedKafka = platform{
	name: "Google Managed Service for Apache Kafka", defaults: "default.replication.factor=3 min.insync.replicas=2",
}

// amazonMSK returns the settings in which MSK differs from Kafka (MSK Developer Guide, "Default Amazon
// MSK configuration" and "Express brokers read-only configurations"). A topic cannot change the values
// of Express brokers either ("Topic-level configurations on Express Brokers").
func amazonMSK(c *Cluster, isTiered, isPlaintext bool) platform {
	if strings.HasPrefix(c.InstanceType.Value, "express.") {
		p := platform{
			name:  "MSK Express",
			fixed: "default.replication.factor=3 min.insync.replicas=2 unclean.leader.election.enable=false",
		}
		return p.withCatalogueDefaults("msk-express", c, isTiered, isPlaintext)
	}
	p := platform{name: FormatMSK, defaults: "default.replication.factor=3 min.insync.replicas=2"}
	zones, _ := Count(c.RackCount)
	brokers, _ := Count(c.Brokers)
	if zones == 2 || brokers == 2 {
		p.defaults = "default.replication.factor=2 min.insync.replicas=1"
	}
	if cmp.Or(brokers, zones) == 2 { // The guide omits this setting, but no group could start with Kafka's default.
		p.assumed = "offsets.topic.replication.factor=2"
	}
	if isTiered {
		p.defaults = kafkaconfig.TieredClusterSetting + "=true " + p.defaults
	}
	p.defaults += fmt.Sprintf(" %s=%t", uncleanSetting, !isTiered && !strings.Contains(c.Version.Value, "tiered"))
	return p.withCatalogueDefaults("msk", c, isTiered, isPlaintext)
}

// withCatalogueDefaults adds the defaults in a provider's catalogue, such as its thread counts. isPlaintext
// is true if the files turn off the encryption between brokers.
func (p platform) withCatalogueDefaults(provider string, c *Cluster, isTiered, isPlaintext bool) platform {
	cores := 0 // An unknown instance type gets the lowest values.
	if h, found := scenario.HardwareByName(c.InstanceType.Value); found {
		cores = h.Cores
	}
	defaults := catalogue.BuiltIn(provider).DefaultSettings(cores, isTiered)
	if isPlaintext {
		delete(defaults, "security.inter.broker.protocol")
	}
	for _, name := range slices.Sorted(maps.Keys(defaults)) {
		if !strings.Contains(p.fixed, name+"=") {
			p.defaults += " " + name + "=" + defaults[name]
		}
	}
	return p
}

// settingsAt returns a list of NAME=VALUE as the defaults of a platform or image, at one location.
func settingsAt(at configfile.Location, owner, list string) (all []Property) {
	for pair := range strings.FieldsSeq(list) {
		name, value, _ := strings.Cut(pair, "=")
		all = append(all, defaultOf(cmp.Or(owner, "the platform"), Property{Name: name, Value: value, Location: at}))
	}
	return all
}

// applyPlatform sets a cluster's settings from those that the files give.
func (c *Cluster) applyPlatform(p platform, written []Property) {
	fixed := settingsAt(c.Location, p.name, p.fixed)
	managed := strings.Fields(p.managed)
	var applied []Property
	ignored := findMisnamed(written)
	for _, s := range brokerSettings(written) {
		if own, isFixed := configfile.Find(fixed, s.Name); isFixed {
			ignored = append(ignored, p.explainFixed(s, own))
		} else if slices.Contains(managed, s.Name) {
			ignored = append(ignored, IneffectiveSetting{
				Property: s, KafkaName: s.Name, Reason: p.name + " manages this setting itself",
			})
		} else {
			applied = append(applied, s)
		}
	}
	defaults := settingsAt(c.Location, p.name, p.defaults)
	for _, s := range settingsAt(c.Location, p.name, p.assumed) {
		defaults = append(defaults, guessed("no group could start with Kafka's default", s))
	}
	c.Settings = append(configfile.Override(defaults, applied), fixed...)
	c.platform = p
	c.HasUnknownDefaults = p.hasUnknownDefaults
	c.addIneffective(slices.DeleteFunc(ignored, func(s IneffectiveSetting) bool {
		return s.Value == unresolvedValue
	})...)
}

func (p platform) explainFixed(written, own Property) IneffectiveSetting {
	return IneffectiveSetting{
		Property: written, KafkaName: own.Name, Reason: p.name + " always uses " + own.Value, FixedValue: own.Value,
	}
}

// applyTo gives a topic the platform's values, and returns the values of the topic that it ignores.
func (p platform) applyTo(t *Topic) (ignored []IneffectiveSetting) {
	fixed := settingsAt(t.Location, p.name, p.fixed)
	for _, own := range append(settingsAt(t.Location, p.name, p.defaults), fixed...) {
		written := t.get(own.Name)
		isFixed := slices.Contains(fixed, own)
		isSet := written.Value != "" && written.Value != "-1"
		if _, isNumber := Count(written); isFixed && isSet && (isNumber || written.Value == "true") {
			ignored = append(ignored, p.explainFixed(written, own))
		}
		if !isSet || (isFixed && written.Value != own.Value) {
			t.set(own)
		}
	}
	if replicas, isKnown := Count(t.ReplicationFactor); isKnown && p.usesMajority {
		majority := implied("a majority of the replicas", countAt(replicas/2+1, t.ReplicationFactor.Location))
		majority.Name = minISRSetting
		t.set(majority)
	}
	return ignored
}

// get returns the topic's own value for a broker setting.
func (t *Topic) get(name string) Property {
	switch name {
	case "num.partitions":
		return t.Partitions
	case defaultReplicasSetting:
		return t.ReplicationFactor
	}
	p, _ := configfile.Find(t.Settings, name)
	return p
}

// set replaces the topic's own value for a broker setting.
func (t *Topic) set(p Property) {
	switch p.Name {
	case "num.partitions":
		t.Partitions = p
	case defaultReplicasSetting:
		t.ReplicationFactor = p
	default:
		t.Settings = configfile.Override(t.Settings, []Property{p})
	}
}

// applyFixedValues replaces the values of topics that the platform of their cluster does not let them choose.
func (r *reader) applyFixedValues() {
	if !slices.ContainsFunc(r.Clusters, func(c *Cluster) bool { return c.platform.fixed != "" }) {
		return
	}
	for i := range r.Topics {
		t := &r.Topics[i]
		owners := nearestClusters(r.Clusters, t.ClusterName, t.File)
		if len(owners) == 0 ||
			slices.ContainsFunc(owners, func(c *Cluster) bool { return c.platform.fixed != owners[0].platform.fixed }) {
			continue
		}
		ignored := platform{name: owners[0].platform.name, fixed: owners[0].platform.fixed}.applyTo(t)
		for _, c := range owners {
			c.addIneffective(ignored...)
		}
	}
}

// addAivenCluster adds a Kafka service of Aiven. The names of its settings have underscores. A plan
// such as premium-6x-8 names its number of brokers, and a business plan has three (Aiven's
// documentation of horizontal scaling).
func (r *reader) addAivenCluster(c *Cluster, plan Property, settings []Property) {
	c.Format = "Aiven"
	c.RackAwareness = Property{Value: "true", Location: c.Location}
	tier, size, _ := strings.Cut(plan.Value, "-")
	if count, _, hasCount := strings.Cut(size, "x-"); hasCount {
		c.Brokers = Property{Value: count, Location: plan.Location}
	} else if tier == "business" {
		c.Brokers = defaultOf("this plan", countAt(usualReplicas, plan.Location))
	}
	for i := range settings {
		settings[i].Name = strings.ReplaceAll(settings[i].Name, "_", ".")
	}
	// "Advanced parameters for Aiven for Apache Kafka".
	c.applyPlatform(platform{defaults: "default.replication.factor=3 min.insync.replicas=1"}, settings)
	r.addCluster(c)
}
