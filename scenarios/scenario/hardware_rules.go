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

// Bounds of a machine's figures: wide enough for every real one, and narrow
// enough that nothing overflows.
const (
	maxCores      = 128
	maxThroughput = unit.ByteRate(unit.TB)
	maxMachineLag = time.Minute // of any latency or cost but
	// maxMachineLoad, that of the start of a process.
	maxMachineLoad = time.Hour
	maxPageCache   = 64 * unit.TiB
	maxDisk        = 1024 * unit.TiB
)

// hardwareRules are the keys of a machine profile, in the file and inline.
func hardwareRules(h *Hardware) []kafkaconfig.Rule {
	return []kafkaconfig.Rule{
		{Name: "cores", Binding: kafkaconfig.BindInt(kafkaconfig.IntRange{Min: 1, Max: maxCores}, &h.Cores)},
		{Name: "cpu_shared", Binding: kafkaconfig.BindBool(&h.CPUShared)},
		numberRule("speed", 0.01, 100, &h.Speed),
		throughputRule("network", &h.NetworkBase),
		throughputRule("network_burst", &h.NetworkBurst),
		machineSpanRule("network_credit", 24*time.Hour, &h.NetworkCredit),
		{Name: "network_shared", Binding: kafkaconfig.BindBool(&h.NetworkShared)},
		machineSpanRule("rtt_same_rack", maxMachineLag, &h.RTTSameRack.Median),
		machineSpanRule("rtt_same_rack_p99", maxMachineLag, &h.RTTSameRack.P99),
		machineSpanRule("rtt_cross_rack", maxMachineLag, &h.RTTCrossRack.Median),
		machineSpanRule("rtt_cross_rack_p99", maxMachineLag, &h.RTTCrossRack.P99),
		throughputRule("disk_write", &h.DiskWrite),
		throughputRule("disk_burst", &h.DiskBurst),
		machineSpanRule("disk_credit", 24*time.Hour, &h.DiskCredit),
		throughputRule("disk_read", &h.DiskRead),
		{Name: "disk_shared", Binding: kafkaconfig.BindBool(&h.DiskShared)},
		machineSpanRule("disk_seek", maxMachineLag, &h.DiskSeek),
		machineSpanRule("fsync", maxMachineLag, &h.Fsync.Median),
		machineSpanRule("fsync_p99", maxMachineLag, &h.Fsync.P99),
		machineSpanRule("cpu_per_mb", maxMachineLag, &h.CPUPerMB),
		machineSpanRule("cpu_per_request", maxMachineLag, &h.CPUPerRequest),
		numberRule("cpu_idle", 0, maxCores, &h.CPUIdle),
		numberRule("cpu_other", 0, maxCores, &h.CPUOther),
		machineSpanRule("wakeup", maxMachineLag, &h.Wakeup.Median),
		machineSpanRule("wakeup_p99", maxMachineLag, &h.Wakeup.P99),
		machineSpanRule("client_delay", maxMachineLag, &h.ClientDelay.Median),
		machineSpanRule("client_delay_p99", maxMachineLag, &h.ClientDelay.P99),
		machineSpanRule("client_cpu", maxMachineLag, &h.ClientCPU),
		machineSpanRule("java_client_cpu", maxMachineLag, &h.JavaClientCPU),
		machineSpanRule("replica_delay", maxMachineLag, &h.ReplicaDelay.Median),
		machineSpanRule("replica_delay_p99", maxMachineLag, &h.ReplicaDelay.P99),
		machineSpanRule("metadata_apply", maxMachineLag, &h.MetadataApply.Median),
		machineSpanRule("metadata_apply_p99", maxMachineLag, &h.MetadataApply.P99),
		machineSpanRule("gc_every", maxMachineLag, &h.GCEvery.Median),
		machineSpanRule("gc_every_p99", maxMachineLag, &h.GCEvery.P99),
		machineSpanRule("gc_pause", maxMachineLag, &h.GCPause.Median),
		machineSpanRule("gc_pause_p99", maxMachineLag, &h.GCPause.P99),
		sizeRule("page_cache", maxPageCache, &h.PageCache),
		throughputRule("recovery_rate", &h.RecoveryRate),
		machineSpanRule("clean_load", maxMachineLoad, &h.CleanLoad.Median),
		machineSpanRule("clean_load_p99", maxMachineLoad, &h.CleanLoad.P99),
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

// ThroughputRange says which throughputs a machine or a process can have.
const ThroughputRange = "from 1 KB/s to 1 TB/s"

// IsValidThroughput reports whether v is within ThroughputRange.
func IsValidThroughput(v unit.ByteRate) bool {
	return v >= unit.ByteRate(unit.KB) && v <= maxThroughput
}

func machineSpanRule(name string, high time.Duration, field *time.Duration) kafkaconfig.Rule {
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

// scaleTime is d times factor to the nanosecond, at most longest.
func scaleTime(d time.Duration, factor float64, longest time.Duration) time.Duration {
	return time.Duration(math.Round(min(float64(d)*factor, float64(longest))))
}
