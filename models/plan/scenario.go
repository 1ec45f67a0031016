package plan

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// The times of day at which the planned scenario injects its faults. The load peaks at noon.
const (
	consumerOutageAt   = 10 * time.Hour
	brokerCrashAt      = 11 * time.Hour
	zoneOutageAt       = 12 * time.Hour
	rollingRestartAt   = 18 * time.Hour
	ZoneOutageDuration = time.Hour // how long the zone stays down in the planned scenario
)

// ScenarioYAML returns a scenario for `kafkasim run` that simulates one day of the load on the
// planned cluster, with all faults that the cluster must tolerate. The given objectives are added
// to those implied by the demand.
func (p *Plan) ScenarioYAML(d *Demand, l *DailyLoad, objectives []string) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	rate := formatDecimal(float64(l.Peak)/1e6) + " MB/s"
	line("# Written by kafkasim plan: %s a day, on the cluster that carries it.", rate)
	line("scenario: planned")
	line("description: A day on the planned cluster, on which it loses all that it is to survive.")
	line("duration: 24 h\ndrain: 1 h\nwarmup: 1 min\nreplications: 30      # as many as settle \"none is lost\"\nseed: 1\n")
	b.WriteString(p.ClusterYAML(nil, d.Zones))
	line("\ntopics:\n  - name: events\n    partitions: %d\n    replication_factor: %g", p.Partitions, d.ReplicationFactor)
	if l.LocalRetention > 0 {
		line("    # On disks. Older records lie in object storage, which is not simulated.")
	}
	line("    config: {min.insync.replicas: %d, retention.ms: %d}", d.minInSyncReplicas(), cmp.Or(l.LocalRetention, l.Retention).Milliseconds())
	line("\nproducers:\n  - name: apps\n    topic: events\n    instances: %d", max(3, ceilInt(float64(l.Peak/safePartitionWriteRate))))
	line("    rate: {shape: diurnal, peak: %s, peak_to_trough: %s, period: 24 h}   # the peak is at noon", rate, formatDecimal(l.PeakToTrough))
	line("    record_size: %d B\n    client: java\n    config: {acks: all}", int64(d.RecordSize))
	if d.ConsumerGroupsPerByte > 0 {
		line("\nconsumers:\n  - group: readers-*\n    count: %g\n    topics: [events]\n    members: %d", d.ConsumerGroupsPerByte, p.ConsumersPerGroup)
		if x := p.KEDASettings(d); d.Autoscaled {
			line("    autoscaler: {kind: keda, lag_threshold: %d, min: %d, max: %d, ensure_even_distribution_of_partitions: true}", x.LagThreshold, x.MinConsumers, x.MaxConsumers)
		}
		line("    processing: {time: %s us}\n    client: java\n    protocol: cooperative", formatDecimal(1e6*float64(d.RecordSize)/float64(d.ConsumerThroughput)))
	}
	b.WriteString(d.FaultsYAML("readers-1"))
	b.WriteString("\n" + ObjectivesYAML(slices.Concat(d.impliedObjectives(), objectives)))
	return b.String()
}

// ObjectivesYAML formats a list of objectives as the objectives section of a scenario.
func ObjectivesYAML(list []string) string {
	var b strings.Builder
	b.WriteString("objectives:\n")
	for _, o := range list {
		fmt.Fprintf(&b, "  - %s\n", o)
	}
	return b.String()
}

// minInSyncReplicas returns the plan's min.insync.replicas: one less than the replication factor,
// or lower if needed to accept writes while a zone is down.
func (d *Demand) minInSyncReplicas() int {
	least := d.ReplicationFactor - 1
	if d.ToleratedFailure == ZoneLost {
		least = min(least, d.ReplicationFactor-math.Ceil(d.ReplicationFactor/float64(d.Zones)))
	}
	return max(1, int(least))
}

// FaultsYAML returns the faults section for a day that peaks at noon, with all faults that the
// cluster must tolerate: a consumer group outage, a broker crash, a zone outage and a rolling
// restart. The faults do not overlap.
func (d *Demand) FaultsYAML(group string) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, "  - {"+format+"}\n", args...) }
	if d.ToleratedConsumerOutage > 0 && d.ConsumerGroupsPerByte > 0 {
		line("at: %g h, kind: consumer_crash, target: members of %s, duration: %g s", consumerOutageAt.Hours(), group, d.ToleratedConsumerOutage.Seconds())
	}
	if d.ToleratedFailure != Healthy {
		line("at: %g h, kind: broker_crash, target: random, duration: 10 min", brokerCrashAt.Hours())
	}
	if d.ToleratedFailure == ZoneLost {
		line("at: %g h, kind: rack_loss, target: rack 1, duration: %g h", zoneOutageAt.Hours(), ZoneOutageDuration.Hours())
	}
	if d.ToleratedFailure != Healthy {
		line("at: %g h, kind: rolling_restart, target: each, pause: 1 min", rollingRestartAt.Hours())
	}
	if b.Len() == 0 {
		return ""
	}
	return "\nfaults:\n" + b.String()
}

// OutageWindow returns the start and end of the zone or broker outage in the planned scenario.
func (d *Demand) OutageWindow() (from, to time.Duration) {
	if d.ToleratedFailure == ZoneLost {
		return zoneOutageAt, zoneOutageAt + ZoneOutageDuration
	}
	return brokerCrashAt, brokerCrashAt + 10*time.Minute
}

// impliedObjectives returns the objectives that a simulated day must meet to satisfy the demand.
func (d *Demand) impliedObjectives() []string {
	all := []string{"max(records.lost.acked) < 1", "max(records.lost.buffer) < 1"}
	if d.ConsumerGroupsPerByte > 0 {
		all = append(all, fmt.Sprintf("max(lag.time) < %g s", (d.ToleratedConsumerOutage+consumerRejoinTime).Seconds()), fmt.Sprintf("max(lag.drain) < %g s", d.MaxCatchUpTime.Seconds()))
	}
	return all
}

// ClusterYAML returns the cluster section of a scenario for the plan. If was is not nil, the
// settings of that cluster are kept.
func (p *Plan) ClusterYAML(was *scenario.Cluster, zones int) string {
	m, b, base := p.Machine, p.BrokerCapacity(), "i3en.2xlarge"
	if p.Disk.Volume != nil {
		base = "m7g.xlarge"
	}
	hourlyPrice := m.PricePerHour
	for _, l := range p.Cost.Lines {
		if l.Item == CostVolumes {
			hourlyPrice += l.Price / hoursPerMonth / float64(p.Brokers)
		}
	}
	var out strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&out, format+"\n", args...) }
	line("cluster:")
	if was != nil {
		line("  kafka: \"4.%d\"", int(was.Version-scenario.V40))
		line("  features: {eligible_leader_replicas: %t}", was.ELR)
	}
	line("  brokers: %d\n  controllers: %d\n  racks: %s", p.Brokers, controllerCount, formatRacks(plannedRackNames(was, zones)))
	line("  hardware:   # %s with %s, sustained", m.Name, p.Disk)
	line("    profile: %s      # for latencies", base)
	line("    cores: %d\n    speed: %s", m.Cores, formatDecimal(m.RelativeCPUSpeed))
	line("    network: %s MB/s\n    disk_write: %s MB/s\n    disk_read: %s MB/s", formatDecimal(float64(b.NetworkRate)/1e6), formatDecimal(float64(b.DiskWriteRate)/1e6), formatDecimal(float64(b.DiskReadRate)/1e6))
	line("    cpu_per_mb: %s ms\n    page_cache: %s MiB", formatDecimal(b.CPUPerMB.Seconds()*1e3), formatDecimal(math.Floor(float64(b.PageCache)/float64(unit.MiB))))
	line("    price_per_hour: %s", formatDecimal(hourlyPrice))
	if was != nil && len(was.Settings) > 0 {
		line("  config:")
		for _, s := range was.Settings {
			line("    %s: %q", s.Name, s.Value)
		}
	}
	return out.String()
}

// formatDecimal formats a number with up to six decimal places and no exponent.
func formatDecimal(x float64) string {
	text := fmt.Sprintf("%.6f", x)
	return strings.TrimRight(strings.TrimRight(text, "0"), ".")
}
