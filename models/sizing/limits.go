package sizing

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/brokerload"
	"github.com/kafkasim/kafkasim/models/compaction"
	"github.com/kafkasim/kafkasim/models/flow/load"
	"github.com/kafkasim/kafkasim/models/flow/setup"
	"github.com/kafkasim/kafkasim/models/flow/topology"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka/tiered"
	"github.com/kafkasim/kafkasim/models/workload"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/rng"
)

// A LimitKind identifies what limits the traffic of a cluster, and thereby what would raise the limit.
type LimitKind string

// The kinds of limits.
const (
	GroupMembers LimitKind = "group_members" // the busiest consumer of a group has several partitions
	// GroupPartitions is the busiest consumer has one partition of an evenly loaded topic.
	GroupPartitions LimitKind = "group_partitions"
	HotPartition    LimitKind = "hot_partition" // skewed keys overload the consumer of one partition
	// RecordLocks is the in-flight window of a share group on an evenly loaded topic.
	RecordLocks       LimitKind = "record_locks"
	BrokerResource    LimitKind = "broker_resource"    // a Resource of the busiest broker
	ProviderQuota     LimitKind = "provider_quota"     // a managed service's limit per broker
	PartitionQuota    LimitKind = "partition_quota"    // a managed service's limit per partition
	ClientQuota       LimitKind = "client_quota"       // a Kafka quota of a producer or group
	ReplicaFetchers   LimitKind = "replica_fetchers"   // the busiest connection between two brokers
	ClientConnections LimitKind = "client_connections" // the connections of a producer or group
	LogCleaner        LimitKind = "log_cleaner"
	PartitionUploads  LimitKind = "partition_uploads" // the uploads of one partition to tiered storage
)

// A Limit is the traffic at which one part of a healthy cluster is exhausted. It includes no headroom.
type Limit struct {
	Kind     LimitKind
	Traffic  float64 // multiple of the scenario's traffic at which the limit is reached
	Name     string  // a noun phrase, such as "disk throughput"
	Evidence string  // sentences

	Group, Producer, Topic string   // the subject; empty where it does not apply
	Resource               Resource // only for BrokerResource and ProviderQuota

	Used       float64 // fraction that the scenario's own peak uses
	IsEstimate bool    // the limit depends on how requests are batched and queued, so a simulation may differ
	// IsExceededBeforePeak marks disks that are already too full when a temporary peak begins. Traffic is then
	// the limit for permanent traffic.
	IsExceededBeforePeak bool
}

// IsExceededAt reports whether a multiple of the scenario's traffic exceeds the limit.
func (l *Limit) IsExceededAt(traffic float64) bool {
	return l.Traffic < traffic || l.IsExceededBeforePeak
}

// IsOfClient reports whether the limit belongs to a producer or group, so that larger brokers do not raise it.
func (l *Limit) IsOfClient() bool { return l.Group != "" || l.Producer != "" }

// IsNetwork reports whether the limit is the bandwidth of a broker.
func (l *Limit) IsNetwork() bool {
	return l.Kind == BrokerResource && (l.Resource == NetworkIn || l.Resource == NetworkOut)
}

// IsDiskSpace reports whether the limit is the size of the disks.
func (l *Limit) IsDiskSpace() bool { return l.Kind == BrokerResource && l.Resource == DiskSpace }

// CapacityWithLimits returns the capacity of a broker with its disk size and its provider's published limits.
func CapacityWithLimits(c *Catalogue, h *scenario.Hardware) BrokerCapacity {
	b := CapacityOf(h)
	b.DiskSize = h.Disk
	c.ApplyPublishedLimits(&b, h)
	return b
}

// FindLimits calculates the limits of a scenario's only cluster, lowest first. It applies the formulas of
// the flow model to the sum of all producers' peaks. peak is how long the multiplied traffic lasts, or 0 if
// it is permanent. Only disk space depends on it.
func FindLimits(spec *scenario.Spec, b *BrokerCapacity, peak time.Duration) []Limit {
	return newLimitFinder(spec, new(workload.PartitionFractionCache)).findLimits(b, peak)
}

func (f *limitFinder) findLimits(b *BrokerCapacity, peak time.Duration) []Limit {
	f.addBrokerLimits(b)
	f.addBackgroundLimits()
	f.addDiskSpaceLimit(b, peak)
	f.addPartitionQuotas(b)
	f.addFetcherLimit()
	f.addClientLimits()
	slices.SortStableFunc(f.limits, func(x, y Limit) int { return cmp.Compare(x.Traffic, y.Traffic) })
	return f.limits
}

// maxPlacements is the number of a scenario's runs whose replica placements are checked. The worst one counts.
const maxPlacements = 4

// A limitFinder holds the peak traffic of a scenario as the flow model divides it.
type limitFinder struct {
	*setup.Scenario
	placements     []topology.Topology
	peaks          []float64   // records/s, by stream
	records, bytes [][]float64 // peak per second, by topic and partition
	cleaner        compaction.Demand
	busiest        load.PeakDemand // in any placement
	limits         []Limit
	demands        [][]load.PeakDemand // by placement and broker
	fetchers       [][]fetcherLoad     // the busiest that fetches from each leader, by placement and broker
}

func newLimitFinder(spec *scenario.Spec, keyShares *workload.PartitionFractionCache) *limitFinder {
	f := &limitFinder{cleaner: compaction.SteadyDemand(spec, 0)}
	f.Scenario = setup.New(withoutHashingOfManyKeys(spec), keyShares,
		func(p *setup.Scenario, producer int) *workload.Curve {
			return workload.NewCurve(p.Spec.Producers[producer].Rate, p.Spec.Duration)
		})
	for run := range max(1, min(spec.Replications, maxPlacements)) {
		f.placements = append(f.placements, topology.New(f.Spec, rng.DeriveSeed(spec.Seed, uint64(run))))
	}
	for t := range spec.Topics {
		n := spec.Topics[t].Partitions
		f.records = append(f.records, make([]float64, n))
		f.bytes = append(f.bytes, make([]float64, n))
	}
	for i := range f.Streams {
		s := &f.Streams[i]
		f.peaks = append(f.peaks, s.PeakRate(0, s.RateCurve().End()))
		for p := range f.records[s.TopicIndex] {
			records := float64(f.peaks[i] * s.RecordFractionOfPartition(p))
			f.records[s.TopicIndex][p] += records
			f.bytes[s.TopicIndex][p] += float64(records * float64(s.MeanRecordBytes))
		}
	}
	for i := range f.placements {
		f.demands = append(f.demands, load.PeakDemands(f.Scenario, &f.placements[i], f.peaks))
		for _, d := range f.demands[i] {
			f.busiest.Include(d)
		}
		f.fetchers = append(f.fetchers, f.busiestFetchers(&f.placements[i]))
	}
	return f
}

// withoutHashingOfManyKeys spreads equally likely keys evenly if there are so many that partitions differ
// by about 1 % or less. Hashing them would take most of the calculation's time.
func withoutHashingOfManyKeys(spec *scenario.Spec) *scenario.Spec {
	const minKeysPerPartition = 10000
	result := *spec
	result.Producers = slices.Clone(spec.Producers)
	for i := range result.Producers {
		p := &result.Producers[i]
		if p.Keys.Skew == 0 && p.Keys.Count >= minKeysPerPartition*spec.Topics[p.Topic].Partitions {
			p.Keys.Hash = kafkaconfig.NoKeyHash
		}
	}
	return &result
}

// add records a limit. If its Traffic is not set, the load is proportional to the traffic. A limit without
// any load is ignored.
func (f *limitFinder) add(l Limit) {
	if l.Used > 0 {
		l.Traffic = format.RoundSignificant(cmp.Or(l.Traffic, 1/l.Used), 9) // Rounding keeps equal limits in order.
		f.limits = append(f.limits, l)
	}
}

// addBrokerLimits adds the CPU, network and disk throughput of the busiest broker, and its provider's quotas.
func (f *limitFinder) addBrokerLimits(b *BrokerCapacity) {
	h := f.placements[0].Broker(1).Hardware
	brokers := len(f.Spec.Clusters[0].Brokers)
	busiest := &f.busiest
	cleaner := brokerload.Traffic{DiskWrite: f.cleaner.WrittenBytes, DiskRead: f.cleaner.DiskReadBytes}
	for _, x := range []struct {
		resource                   Resource
		clients, cleaner, capacity float64
	}{
		{NetworkIn, busiest.Resources[host.NetworkIn], 0, float64(b.NetworkRate)},
		{NetworkOut, busiest.Resources[host.NetworkOut], 0, float64(b.NetworkRate)},
		{
			DiskThroughput,
			busiest.Resources[host.DiskBusyTime],
			cleaner.DiskWriteEquivalent(h),
			float64(b.DiskWriteRate),
		},
		{CPU, busiest.Resources[host.CPU], f.cleaner.CPUSeconds, brokerload.Sustained(h, brokers)[host.CPU]},
	} {
		l := Limit{
			Kind:       BrokerResource,
			Resource:   x.resource,
			Name:       x.resource.Label(),
			Evidence:   x.resource.DescribeCapacity(x.capacity),
			IsEstimate: x.resource != DiskThroughput,
		}
		if b.IsShared(x.resource) {
			x.cleaner *= float64(brokers)
			l.Evidence = "All brokers share the " + x.resource.Label() + " of one machine."
		}
		l.Used = min(x.clients+x.cleaner, x.clients/(1-compaction.ContendedShare)) / x.capacity
		f.add(l)
	}
	for _, x := range []struct {
		resource       Resource
		load, capacity float64
	}{
		{IngressLimit, busiest.FromProducers, float64(b.MaxIngress)},
		{EgressLimit, busiest.ToConsumers, float64(b.MaxEgress)},
	} {
		if x.capacity > 0 {
			f.add(Limit{
				Kind:     ProviderQuota,
				Resource: x.resource,
				Name:     x.resource.Label(),
				Evidence: x.resource.DescribeCapacity(x.capacity),
				Used:     x.load / x.capacity,
			})
		}
	}
}

// DescribeCapacity returns a sentence on how much of the resource a broker has. Quotas and uploads count no
// replica traffic.
func (r Resource) DescribeCapacity(capacity float64) string {
	if r == CPU {
		return "Each broker has " + format.Significant(capacity, 3) +
			" cores. The limit assumes that requests get larger and fewer as the CPU gets busier."
	}
	text := "Each broker sustains at most " + format.ByteRate(capacity, 3)
	if r == NetworkIn || r == NetworkOut || r == DiskThroughput {
		text += ", including replica traffic"
	}
	return text + "."
}

// addBackgroundLimits adds the log cleaner and the uploads of tiered storage. They depend on the mean load,
// because their work can wait on disk during the daily peak.
func (f *limitFinder) addBackgroundLimits() {
	f.add(Limit{
		Kind:     LogCleaner,
		Name:     "the log cleaner",
		Evidence: "Its work is assumed to grow in proportion to the load.",
		Used:     f.cleaner.Utilization(),
	})
	uploads := tiered.SteadyUploads(f.Spec, 0)
	if most, _ := uploads.BrokerLimit(); most > 0 {
		f.add(Limit{
			Kind:     BrokerResource,
			Resource: Uploads,
			Name:     Uploads.Label(),
			Evidence: Uploads.DescribeCapacity(most),
			Used:     uploads.BytesPerSecond / most,
		})
	}
	f.add(Limit{
		Kind:     PartitionUploads,
		Topic:    uploads.BusiestTopic,
		Used:     uploads.Connection,
		Name:     "the uploads of a single partition of topic " + uploads.BusiestTopic,
		Evidence: "A partition uploads one segment at a time.",
	})
}

// addPartitionQuotas adds a provider's limit on the writes to one partition, for each topic.
func (f *limitFinder) addPartitionQuotas(b *BrokerCapacity) {
	for t := 0; b.MaxPartitionIngress > 0 && t < len(f.bytes); t++ {
		topic := &f.Spec.Topics[t]
		f.add(Limit{
			Kind:  PartitionQuota,
			Topic: topic.Name,
			Name:  "the partition quota of topic " + topic.Name,
			Used:  slices.Max(f.bytes[t]) / float64(b.MaxPartitionIngress),
			Evidence: fmt.Sprintf("The provider allows %s per partition, and the topic has %s.",
				format.ByteRate(float64(b.MaxPartitionIngress), 3), format.Count(topic.Partitions, "partition")),
		})
	}
}
