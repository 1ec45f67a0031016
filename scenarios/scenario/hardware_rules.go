package scenario

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// Limits of a hardware profile's figures. They admit every real machine and are small enough to
// prevent overflow.
const (
	maxCores           = 128
	maxThroughput      = unit.ByteRate(unit.TB)
	maxHardwareLatency = time.Minute // limit of every latency and CPU cost except the startup time
	// maxStartupTime limits the time that a broker process takes to start.
	maxStartupTime = time.Hour
	maxPageCache   = 64 * unit.TiB
	maxDisk        = 1024 * unit.TiB
)

// hardwareRules returns the rules for the keys of a hardware profile, whether in a file or inline.
func hardwareRules(h *Hardware) []kafkaconfig.Rule {
	return []kafkaconfig.Rule{
		{Name: "cores", Binding: kafkaconfig.BindInt(kafkaconfig.IntRange{Min: 1, Max: maxCores}, &h.Cores)},
		{Name: "cpu_shared", Binding: kafkaconfig.BindBool(&h.CPUShared)},
		numberRule("speed", 0.01, 100, &h.Speed),
		throughputRule("network", &h.NetworkBase),
		throughputRule("network_burst", &h.NetworkBurst),
		durationRule("network_credit", 24*time.Hour, &h.NetworkCredit),
		{Name: "network_shared", Binding: kafkaconfig.BindBool(&h.NetworkShared)},
		durationRule("rtt_same_rack", maxHardwareLatency, &h.RTTSameRack.Median),
		durationRule("rtt_same_rack_p99", maxHardwareLatency, &h.RTTSameRack.P99),
		durationRule("rtt_cross_rack", maxHardwareLatency, &h.RTTCrossRack.Median),
		durationRule("rtt_cross_rack_p99", maxHardwareLatency, &h.RTTCrossRack.P99),
		throughputRule("disk_write", &h.DiskWrite),
		throughputRule("disk_burst", &h.DiskBurst),
		durationRule("disk_credit", 24*time.Hour, &h.DiskCredit),
		throughputRule("disk_read", &h.DiskRead),
		{Name: "disk_shared", Binding: kafkaconfig.BindBool(&h.DiskShared)},
		durationRule("disk_seek", maxHardwareLatency, &h.DiskSeek),
		durationRule("fsync", maxHardwareLatency, &h.Fsync.Median),
		durationRule("fsync_p99", maxHardwareLatency, &h.Fsync.P99),
		durationRule("cpu_per_mb", maxHardwareLatency, &h.CPUPerMB),
		durationRule("cpu_per_request", maxHardwareLatency, &h.CPUPerRequest),
		numberRule("cpu_idle", 0, maxCores, &h.CPUIdle),
		numberRule("cpu_other", 0, maxCores, &h.CPUOther),
		durationRule("wakeup", maxHardwareLatency, &h.Wakeup.Median),
		durationRule("wakeup_p99", maxHardwareLatency, &h.Wakeup.P99),
		durationRule("client_delay", maxHardwareLatency, &h.ClientDelay.Median),
		durationRule("client_delay_p99", maxHardwareLatency, &h.ClientDelay.P99),
		durationRule("client_cpu", maxHardwareLatency, &h.ClientCPU),
		durationRule("java_client_cpu", maxHardwareLatency, &h.JavaClientCPU),
		durationRule("replica_delay", maxHardwareLatency, &h.ReplicaDelay.Median),
		durationRule("replica_delay_p99", maxHardwareLatency, &h.ReplicaDelay.P99),
		durationRule("metadata_apply", maxHardwareLatency, &h.MetadataApply.Median),
		durationRule("metadata_apply_p99", maxHardwareLatency, &h.MetadataApply.P99),
		durationRule("gc_every", maxHardwareLatency, &h.GCEvery.Median),
		durationRule("gc_every_p99", maxHardwareLatency, &h.GCEvery.P99),
		durationRule("gc_pause", maxHardwareLatency, &h.GCPause.Median),
		durationRule("gc_pause_p99", maxHardwareLatency, &h.GCPause.P99),
		sizeRule("page_cache", maxPageCache, &h.PageCache),
		throughputRule("recovery_rate", &h.RecoveryRate),
		durationRule("clean_load", maxStartupTime, &h.CleanLoad.Median),
		durationRule("clean_load_p99", maxStartupTime, &h.CleanLoad.P99),
		numberRule("price_per_hour", 0, 1e6, &h.PricePerHour),
		sizeRule("disk", maxDisk, &h.Disk),
	}
}

func numberRule(name string, low, high float64, field *float64) kafkaconfig.Rule {
	return kafkaconfig.Rule{Name: name, Binding: kafkaconfig.Binding{Set: func(text string) error {
		v, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(v) {
			return fmt.Errorf("%q is not a number", text)
		}
		if v < low || v > high {
			return fmt.Errorf("%s is out of range; it must be from %g to %g", text, low, high)
		}
		*field = v
		return nil
	}}}
}

func sizeRule(name string, high unit.Bytes, field *unit.Bytes) kafkaconfig.Rule {
	return kafkaconfig.Rule{Name: name, Binding: kafkaconfig.Binding{Set: func(text string) error {
		size, err := quantity.ParseSize(text)
		if err == nil && (size < unit.MiB || size > high) {
			err = fmt.Errorf("%s is out of range; it must be from 1 MiB to %d TiB", text, high/unit.TiB)
		}
		if err == nil {
			*field = size
		}
		return err
	}}}
}

func throughputRule(name string, field *unit.ByteRate) kafkaconfig.Rule {
	return kafkaconfig.Rule{Name: name, Binding: kafkaconfig.Binding{Set: func(text string) error {
		v, err := quantity.ParseThroughput(text)
		if err == nil && !IsValidThroughput(v) {
			err = fmt.Errorf("%s is out of range; it must be %s", text, ThroughputRange)
		}
		if err == nil {
			*field = v
		}
		return err
	}}}
}

// ThroughputRange describes the valid throughputs of a machine or a process, for error messages.
const ThroughputRange = "from 1 KB/s to 1 TB/s"

// IsValidThroughput reports whether v is within ThroughputRange.
func IsValidThroughput(v unit.ByteRate) bool {
	return v >= unit.ByteRate(unit.KB) && v <= maxThroughput
}

func durationRule(name string, high time.Duration, field *time.Duration) kafkaconfig.Rule {
	return kafkaconfig.Rule{Name: name, Binding: kafkaconfig.Binding{Set: func(text string) error {
		v, err := quantity.ParseDuration(text)
		if err == nil && v > high {
			err = fmt.Errorf("%s is out of range; it must be at most %v", text, high)
		}
		if err == nil {
			*field = v
		}
		return err
	}}}
}

// scaleDurationCapped returns d times factor, rounded to the nanosecond and capped at longest.
func scaleDurationCapped(d time.Duration, factor float64, longest time.Duration) time.Duration {
	return time.Duration(math.Round(min(float64(d)*factor, float64(longest))))
}
