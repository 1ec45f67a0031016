package compaction

import (
	"fmt"
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/cleaner"
	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A Limit is a reason why a log cleaner is too slow, with the change that removes it.
type Limit struct {
	Reason, Fix string
}

// headroom is the factor by which a suggested setting exceeds the steady demand, so that the cleaner
// also handles peaks and works off a backlog.
const headroom = 2

// Limits returns what slows down the log cleaners of a cluster, most important first. It returns at
// least one limit.
func Limits(spec *scenario.Spec, cluster int) (all []Limit) {
	d := SteadyDemand(spec, cluster)
	c := &spec.Clusters[cluster].Config.Cleaner
	if d.Throttle >= min(1, max(d.Threads, d.Disk)) && d.Throttle > 0 {
		needed := (d.ReadBytes + d.WrittenBytes) / 1e6
		limit := math.Ceil(headroom * max(needed, c.MaxBytesPerSecond/1e6))
		all = append(all, Limit{
			fmt.Sprintf("log.cleaner.io.max.bytes.per.second allows %.1f MB/s, and a broker needs %.1f MB/s on average",
				c.MaxBytesPerSecond/1e6, needed),
			fmt.Sprintf("raise log.cleaner.io.max.bytes.per.second to %.0f MB/s", limit),
		})
	}
	const maxMapMiB = 2047
	mapMiB := min(maxMapMiB, math.Ceil(d.MaxKeys*cleaner.BytesPerKey/c.LoadFactor/float64(unit.MiB)))
	keys := cleaner.MaxKeysPerPass(c)
	buffer := mapMiB * float64(c.Threads) * float64(unit.MiB)
	if d.MaxKeys > float64(keys) && buffer > float64(c.DedupeBuffer) {
		all = append(all, Limit{
			fmt.Sprintf("a pass can index only %s of a log's %s changed keys, but rewrites the whole log",
				format.Int(int64(keys)), format.Int(int64(d.MaxKeys))),
			fmt.Sprintf("raise log.cleaner.dedupe.buffer.size to %.0f MiB", buffer/float64(unit.MiB)),
		})
	}
	if d.Disk < 1 && (d.Threads >= 1 || len(all) == 0) {
		threads := min(math.Ceil(headroom*max(1, d.Threads))*float64(c.Threads), 1000)
		all = append(all, Limit{
			"its threads are always busy (log.cleaner.threads=" + fmt.Sprint(c.Threads) + ")",
			fmt.Sprintf("raise log.cleaner.threads to %.0f, and log.cleaner.dedupe.buffer.size in proportion", threads),
		})
	}
	if d.Disk >= 1 {
		all = append(all, Limit{
			Reason: fmt.Sprintf("it needs %.0f MB/s of each disk, more than replication and producers leave",
				(d.DiskReadBytes+d.WrittenBytes)/1e6),
			Fix: "use faster disks or more brokers",
		})
	}
	return all
}

// OverloadWarnings returns a warning for each cluster whose log cleaners cannot sustain the mean load.
// The backlog may take longer than a run to appear.
func OverloadWarnings(spec *scenario.Spec) (warnings []diag.Warning) {
	for i := 0; i < len(spec.Clusters) && spec.HasCompactedTopic(); i++ {
		if d := SteadyDemand(spec, i); d.Utilization() > 1 {
			limit := Limits(spec, i)[0]
			warnings = append(warnings, diag.CleanerOverloaded.Warning(
				"the log cleaner cannot sustain this load, so compacted logs can grow larger than reported: "+
					limit.Reason+"; "+limit.Fix))
		}
	}
	return warnings
}
