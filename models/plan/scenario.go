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

// Times of day at which the planned scenario breaks something. The peak is at noon.
const (
	readersAway = 10 * time.Hour
	brokerLost  = 11 * time.Hour
	zoneLost    = 12 * time.Hour
	restarts    = 18 * time.Hour
	ZoneAway    = time.Hour // for which a zone is away
)

// Scenario is a day of the load on the planned cluster, with all that it is to survive, as
// `kafkasim run` takes it, with objectives beside those that follow from the demand.
func (p *Plan) Scenario(d *Demand, l *Load, objectives []string) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	rate := written(float64(l.Peak)/1e6) + " MB/s"
	line("# Written by kafkasim plan: %s a day, on the cluster that carries it.", rate)
	line("scenario: planned")
	line("description: A day on the planned cluster, on which it loses all that it is to survive.")
	line("duration: 24 h\ndrain: 1 h\nwarmup: 1 min\nreplications: 30      # as many as settle \"none is lost\"\nseed: 1\n")
	b.WriteString(p.Cluster(nil, d.Zones))
	line("\ntopics:\n  - name: events\n    partitions: %d\n    replication_factor: %g", p.Partitions, d.Copies)
	if l.Local > 0 {
		line("    # On disks. Older records lie in object storage, which is not simulated.")
	}
	line("    config: {min.insync.replicas: %d, retention.ms: %d}", d.inSync(), cmp.Or(l.Local, l.Retention).Milliseconds())
	line("\nproducers:\n  - name: apps\n    topic: events\n    instances: %d", max(3, upTo(float64(l.Peak/partitionWrites))))
	line("    rate: {shape: diurnal, peak: %s, peak_to_trough: %s, period: 24 h}   # the peak is at noon", rate, written(l.Swing))
	line("    record_size: %d B\n    client: java\n    config: {acks: all}", int64(d.Record))
	if d.Groups > 0 {
		line("\nconsumers:\n  - group: readers-*\n    count: %g\n    topics: [events]\n    members: %d", d.Groups, p.Members)
		if x := p.Scaler(d); d.Autoscaled {
			line("    autoscaler: {kind: keda, lag_threshold: %d, min: %d, max: %d, ensure_even_distribution_of_partitions: true}", x.LagThreshold, x.Fewest, x.Most)
		}
		line("    processing: {time: %s us}\n    client: java\n    protocol: cooperative", written(1e6*float64(d.Record)/float64(d.Member)))
	}
	b.WriteString(d.Faults("readers-1"))
	b.WriteString("\n" + Objectives(slices.Concat(d.objectives(), objectives)))
	return b.String()
}

// Objectives are lines of a scenario.
func Objectives(list []string) string {
	var b strings.Builder
	b.WriteString("objectives:\n")
	for _, o := range list {
		fmt.Fprintf(&b, "  - %s\n", o)
	}
	return b.String()
}

// inSync is min.insync.replicas: one copy less than there are, as long as writes go on with
// a zone away.
func (d *Demand) inSync() int {
	least := d.Copies - 1
	if d.Survives == ZoneLost {
		least = min(least, d.Copies-math.Ceil(d.Copies/float64(d.Zones)))
	}
	return max(1, int(least))
}

// Faults are all that a cluster is to survive in a day whose peak is at noon: a group away, a
// broker and a zone lost, a rolling restart; nothing overlaps.
func (d *Demand) Faults(group string) string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, "  - {"+format+"}\n", args...) }
	if d.Away > 0 && d.Groups > 0 {
		line("at: %g h, kind: consumer_crash, target: members of %s, duration: %g s", readersAway.Hours(), group, d.Away.Seconds())
	}
	if d.Survives != Whole {
		line("at: %g h, kind: broker_crash, target: random, duration: 10 min", brokerLost.Hours())
	}
	if d.Survives == ZoneLost {
		line("at: %g h, kind: rack_loss, target: rack 1, duration: %g h", zoneLost.Hours(), ZoneAway.Hours())
	}
	if d.Survives != Whole {
		line("at: %g h, kind: rolling_restart, target: each, pause: 1 min", restarts.Hours())
	}
	if b.Len() == 0 {
		return ""
	}
	return "\nfaults:\n" + b.String()
}

// Lost is when the planned scenario takes away what the cluster is to survive, and until when.
func (d *Demand) Lost() (from, to time.Duration) {
	if d.Survives == ZoneLost {
		return zoneLost, zoneLost + ZoneAway
	}
	return brokerLost, brokerLost + 10*time.Minute
}

// objectives are what the demand asks of a day.
func (d *Demand) objectives() []string {
	all := []string{"max(records.lost.acked) < 1", "max(records.lost.buffer) < 1"}
	if d.Groups > 0 {
		all = append(all, fmt.Sprintf("max(lag.time) < %g s", (d.Away+gather).Seconds()), fmt.Sprintf("max(lag.drain) < %g s", d.Level.Seconds()))
	}
	return all
}

// Cluster is the part of a scenario that the plan decides. Of a cluster that a scenario has
// it keeps the settings.
func (p *Plan) Cluster(was *scenario.Cluster, zones int) string {
	m, b, base := p.Machine, p.Broker(), "i3en.2xlarge"
	if p.Disk.Volume != nil {
		base = "m7g.xlarge"
	}
	hours := m.PricePerHour
	for _, l := range p.Cost.Lines {
		if l.What == CostVolumes {
			hours += l.Price / monthHours / float64(p.Brokers)
		}
	}
	var out strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&out, format+"\n", args...) }
	line("cluster:")
	if was != nil {
		line("  kafka: \"4.%d\"", int(was.Version-scenario.V40))
		line("  features: {eligible_leader_replicas: %t}", was.ELR)
	}
	line("  brokers: %d\n  controllers: %d\n  racks: %s", p.Brokers, controllers, rackWords(racks(was, zones)))
	line("  hardware:   # %s with %s, sustained", m.Name, p.Disk)
	line("    profile: %s      # for latencies", base)
	line("    cores: %d\n    speed: %s", m.Cores, written(m.Speed))
	line("    network: %s MB/s\n    disk_write: %s MB/s\n    disk_read: %s MB/s", written(float64(b.Network)/1e6), written(float64(b.Write)/1e6), written(float64(b.Read)/1e6))
	line("    cpu_per_mb: %s ms\n    page_cache: %s MiB", written(b.CPUPerMB.Seconds()*1e3), written(math.Floor(float64(b.PageCache)/float64(unit.MiB))))
	line("    price_per_hour: %s", written(hours))
	if was != nil && len(was.Settings) > 0 {
		line("  config:")
		for _, s := range was.Settings {
			line("    %s: %q", s.Name, s.Value)
		}
	}
	return out.String()
}

// written is a number with up to six digits, without an exponent.
func written(x float64) string {
	text := fmt.Sprintf("%.6f", x)
	return strings.TrimRight(strings.TrimRight(text, "0"), ".")
}
