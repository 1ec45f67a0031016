package sizing

import (
	"maps"
	"slices"
	"strconv"

	"github.com/kafkasim/kafkasim/models/batch"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// maxFetchSpeedup is the highest multiple of its write rate at which a restarted broker needs to
// fetch. It then catches up in half the time that it was down. The value is a judgement call.
const maxFetchSpeedup = 3

// maxDefaultMinISR is the highest min.insync.replicas that plans give the brokers. __consumer_offsets
// inherits it, and must accept commits while one of its three replicas is down.
const maxDefaultMinISR = 2

// ReplicaFetchers returns the num.replica.fetchers with which a restarted broker can use the disk and
// network that the plan pays for. One fetcher copies only about 95 MB/s between zones, so with Kafka's
// default a few large brokers take many hours to catch up.
func (p *Plan) ReplicaFetchers(d *Demand) int {
	h, _ := scenario.HardwareByName(p.hardwareProfile()) // The name always exists.
	leader := scenario.Broker{Hardware: h}
	follower := scenario.Broker{Hardware: h}
	leaders := p.Brokers - 1
	if d.Zones > 1 {
		follower.Rack = "other"
		leaders = p.Brokers - p.Brokers/d.Zones
	}
	// Kafka's striped placement gives a broker the same few leaders for most of its partitions.
	leaders = min(leaders, ceilInt(d.ReplicationFactor-1))
	if leaders < 1 {
		return 1
	}
	b := p.BrokerCapacity()
	rate := min(b.NetworkRate, b.DiskWriteRate, maxFetchSpeedup*d.TrafficPerBroker(p.Brokers, Healthy).DiskWrite)
	defaults := scenario.Cluster{Brokers: []scenario.Broker{leader}, Config: kafkaconfig.DefaultBrokerConfig()}
	n := max(
		1, ceilInt(float64(rate/batch.MaxFetcherThroughput(&leader, &follower, defaults.Windows().Replication()))/
			float64(leaders)),
	)
	// Partitions are assigned to both leaders and fetchers in turn, so a common divisor leaves fetchers idle.
	for gcd(n, p.Brokers) > 1 {
		n++
	}
	return n
}

// brokerSettings returns the settings of a planned cluster: the accepted ones of the cluster that it replaces,
// which may be nil, then the provider's defaults and those that the plan chooses.
func (p *Plan) brokerSettings(was *scenario.Cluster, d *Demand) (settings []scenario.Setting) {
	const fetchers, selector = "num.replica.fetchers", "replica.selector.class"
	planned := map[string]string{}
	a := p.Adapter(was, d)
	choose := func(name, value string) {
		if a == nil || a.Platform.Broker.Accepts(name) {
			planned[name] = value
		}
	}
	if a != nil {
		maps.Copy(planned, a.Defaults)
		choose(minISRSetting, strconv.Itoa(min(d.MinInSyncReplicas(), maxDefaultMinISR)))
		choose("unclean.leader.election.enable", "false")
	}
	if was != nil && a != nil {
		settings = a.BrokerSettings(was)
	} else if was != nil {
		settings = slices.Clone(was.Settings)
	}
	maps.Copy(planned, p.Catalogue.Settings)
	usual, _ := strconv.Atoi(planned[fetchers]) // It is 0 if the provider uses Kafka's default.
	if n := p.ReplicaFetchers(d); n > max(1, usual) && p.Catalogue.HasManagedStorage() {
		planned[fetchers] = strconv.Itoa(n) // Ordinary brokers stand in for the service's own replication.
	} else if n > max(1, usual) {
		choose(fetchers, strconv.Itoa(n))
	}
	if d.TieredBytes > 0 {
		choose(kafkaconfig.TieredClusterSetting, "true")
		if (p.Catalogue.Managed != nil || d.tieredSegmentBytes == 0) && !p.Catalogue.HasManagedStorage() {
			choose("log.segment.bytes", strconv.Itoa(plannedSegmentBytes))
		}
		settings = slices.DeleteFunc(settings, func(s scenario.Setting) bool {
			return s.Name == kafkaconfig.TieredClusterSetting
		})
	}
	if d.FetchesFromFollowers {
		choose(selector, kafkaconfig.RackAwareReplicaSelector)
		settings = slices.DeleteFunc(settings, func(s scenario.Setting) bool { return s.Name == selector })
	}
	for _, name := range slices.Sorted(maps.Keys(planned)) {
		if !kafkaconfig.HasSetting(settings, name) {
			settings = append(settings, scenario.Setting{Name: name, Value: planned[name]})
		}
	}
	return settings
}
