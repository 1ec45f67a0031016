package autoscale

import (
	"math"
	"slices"
	"time"
)

// flinkAutoscalerKind describes the autoscaler of the Flink Kubernetes operator 1.15.
var flinkAutoscalerKind = Kind{
	Name:             "flink",
	SupportedMetrics: []string{"records_per_second"},
	DefaultMetric:    "records_per_second",
	TargetConfigKey:  "utilization_target",
	UsesOffsets:      true,
	ConfigKeys: []ConfigKey{
		newConfigKey("catch_up", DurationValue, "time within which a backlog should be cleared", "30 min"),
		newConfigKey("restart_time", DurationValue,
			"expected downtime of a rescaling, for which extra capacity is reserved", "5 min"),
		newConfigKey("utilization_target", FractionValue, "utilization to scale to", "0.7"),
		newConfigKey("utilization_min", FractionValue, "utilization below which the group scales down", "0.4"),
		newConfigKey("utilization_max", FractionValue, "utilization above which the group scales up", "1"),
		newConfigKey("max_scale_down_factor", FractionValue,
			"largest fraction of the group that one rescaling removes", "0.6"),
		newConfigKey("max_scale_up_factor", NumberValue,
			"largest increase in one rescaling, as a multiple of the group size", "100000"),
		newConfigKey("scale_down_interval", DurationValue, "how long a scale-down is delayed", "1 h"),
		newConfigKey("metrics_window", DurationValue, "period over which the metrics are averaged", "15 min"),
		newConfigKey("stabilization_interval", DurationValue,
			"time after a rescaling in which the metrics are ignored", "5 min"),
		newConfigKey("lag_threshold", DurationValue, "backlog above which the job counts as catching up", "30 s"),
		newConfigKey("backlog_threshold", DurationValue, "backlog above which the job does not scale down", "5 min"),
		newConfigKey("block_ineffective_scaling", BoolValue,
			"stop scaling up if the last scale-up was ineffective", "false"),
		newConfigKey("ineffective_threshold", FractionValue,
			"fraction of the expected capacity gain below which a scale-up is ineffective", "0.1"),
	},
	newScaler: newFlinkScaler,
}

// flinkScaler is the autoscaler of the Flink Kubernetes operator 1.15, for a single source. It
// chooses enough members to keep up with the input, clear the backlog in time, and make up for the
// restart that every rescaling causes (flink-autoscaler/.../JobVertexScaler.java,
// AutoScalerUtils.java).
type flinkScaler struct {
	ticker
	minMembers, maxMembers   int
	catchUpTime, restartTime time.Duration
	// utilization to scale to; no scaling happens between minUtilization and maxUtilization
	targetUtilization              float64
	minUtilization, maxUtilization float64
	// largest allowed change per rescaling, as a fraction of the group size
	maxScaleDownFactor, maxScaleUpFactor float64
	scaleDownDelay                       time.Duration // how long a scale-down is postponed
	// time over which metrics are averaged, and time after a rescaling in which they are ignored
	metricsWindow, stabilizationInterval time.Duration
	// the group counts as catching up if its backlog exceeds the input of this much time
	catchUpLagThreshold time.Duration
	// scaling down is blocked if the backlog exceeds the input of this much time
	maxLagForScaleDown time.Duration
	// fraction of the expected capacity gain that a scale-up must achieve for further scale-ups to
	// be allowed; 0 disables the check
	minScaleUpEffectiveness float64

	backlogEstimator backlogEstimator
	delayedReadings  delayBuffer[flinkReading]
	windowReadings   []flinkReading // readings in the metrics window
	lastScaledAt     time.Duration
	// recommended smaller group sizes that are waiting for scaleDownDelay to pass
	pendingScaleDowns            []timestamped[int]
	capacityBeforeScaleUp        float64 // group capacity in records/s before the last scale-up
	expectedCapacityAfterScaleUp float64 // group capacity in records/s expected from the last scale-up
}

func newFlinkScaler(config *Config, evaluationTicker ticker) Scaler {
	p := config.Parameters
	f := &flinkScaler{
		ticker:                evaluationTicker,
		minMembers:            config.Min,
		maxMembers:            config.Max,
		catchUpTime:           secondsToDuration(p["catch_up"]),
		restartTime:           secondsToDuration(p["restart_time"]),
		targetUtilization:     p["utilization_target"],
		minUtilization:        p["utilization_min"],
		maxUtilization:        p["utilization_max"],
		maxScaleDownFactor:    p["max_scale_down_factor"],
		maxScaleUpFactor:      p["max_scale_up_factor"],
		scaleDownDelay:        secondsToDuration(p["scale_down_interval"]),
		metricsWindow:         secondsToDuration(p["metrics_window"]),
		stabilizationInterval: secondsToDuration(p["stabilization_interval"]),
		catchUpLagThreshold:   secondsToDuration(p["lag_threshold"]),
		maxLagForScaleDown:    secondsToDuration(p["backlog_threshold"]),
		delayedReadings:       delayBuffer[flinkReading]{delay: config.MetricDelay},
		lastScaledAt:          evaluationTicker.nextDueAt,
	}
	if config.Flags["block_ineffective_scaling"] {
		f.minScaleUpEffectiveness = p["ineffective_threshold"]
	}
	return f
}

type flinkReading struct {
	at                       time.Duration
	processedRate, inputRate float64 // rates at which records are consumed and produced, in records/s
	utilization              float64 // fraction of time that members were busy, 0 to 1
	backlogRecords           float64 // records waiting to be processed
}

func (f *flinkScaler) Evaluate(state *GroupState) Decision {
	now := f.advance()
	n := state.RequestedMembers
	backlog := f.backlogEstimator.update(now, state)
	reading, ok := f.delayedReadings.pushAndReadDelayed(now, flinkReading{
		now, state.ProcessedRecordsPerSecond, f.backlogEstimator.inputRecordsPerSecond, state.Utilization, backlog,
	})
	d := Decision{Members: n, DesiredMembers: n, LimitedBy: WaitingForDataOrMembers}
	if !ok || now < f.lastScaledAt+f.stabilizationInterval || state.ReadyMembers < n || n == 0 ||
		len(state.Partitions) == 0 {
		f.windowReadings = f.windowReadings[:0]
		return d
	}
	f.windowReadings = append(f.windowReadings, reading)
	if reading.at-f.windowReadings[0].at < f.metricsWindow {
		return d
	}
	average := f.windowAverage()
	f.windowReadings = slices.Delete(f.windowReadings, 0, 1)
	capacity := f.processingCapacity(average)
	if capacity == 0 {
		d.LimitedBy = MetricUnavailable
		return d
	}
	d.MetricValue = average.processedRate / float64(n)
	d.DesiredMembers, d.LimitedBy = f.desiredMembers(n, capacity, average.inputRate, average.backlogRecords,
		partitionCount(state.Partitions))
	switch {
	case d.DesiredMembers > n:
		f.pendingScaleDowns = f.pendingScaleDowns[:0]
		if f.minScaleUpEffectiveness > 0 &&
			f.expectedCapacityAfterScaleUp > 0 && capacity-
			f.capacityBeforeScaleUp < f.minScaleUpEffectiveness*
			(f.expectedCapacityAfterScaleUp-f.capacityBeforeScaleUp) {
			d.LimitedBy = LimitedByPolicy
			return d
		}
		f.capacityBeforeScaleUp = capacity
		f.expectedCapacityAfterScaleUp = capacity * float64(d.DesiredMembers) / float64(n)
	case d.DesiredMembers == n:
		f.pendingScaleDowns = f.pendingScaleDowns[:0]
		return d
	default:
		f.pendingScaleDowns = append(f.pendingScaleDowns, timestamped[int]{now, d.DesiredMembers})
		if now < f.pendingScaleDowns[0].at+f.scaleDownDelay {
			d.LimitedBy = InStabilizationWindow
			return d
		}
		for _, w := range f.pendingScaleDowns {
			d.DesiredMembers = max(d.DesiredMembers, w.value)
		}
		f.pendingScaleDowns = f.pendingScaleDowns[:0]
	}
	d.Members = d.DesiredMembers
	f.lastScaledAt = now
	return d
}

// windowAverage returns the mean of the readings in the metrics window. The backlog is not
// averaged, but taken from the latest reading.
func (f *flinkScaler) windowAverage() flinkReading {
	var sum flinkReading
	for _, r := range f.windowReadings {
		sum.processedRate += r.processedRate
		sum.utilization += r.utilization
		sum.inputRate += r.inputRate
	}
	count := float64(len(f.windowReadings))
	return flinkReading{
		processedRate:  sum.processedRate / count,
		utilization:    sum.utilization / count,
		inputRate:      sum.inputRate / count,
		backlogRecords: f.windowReadings[len(f.windowReadings)-1].backlogRecords,
	}
}

// processingCapacity estimates how many records per second the group could process, as its
// processing rate divided by its utilization. If the group is catching up and this estimate is much
// higher than the observed rate, it returns the observed rate.
func (f *flinkScaler) processingCapacity(r flinkReading) float64 {
	if r.utilization == 0 {
		return 0
	}
	capacity := r.processedRate / r.utilization
	if r.backlogRecords > r.inputRate*f.catchUpLagThreshold.Seconds() && capacity > 1.15*r.processedRate {
		return r.processedRate
	}
	return capacity
}

// requiredCapacity returns the capacity, in records per second, that the group needs to handle the
// input at the given utilization and to clear the backlog in time.
func (f *flinkScaler) requiredCapacity(input, backlog, utilization float64, includeRestart bool) float64 {
	required := backlog/f.catchUpTime.Seconds() + input/utilization
	if includeRestart {
		required += input * f.restartTime.Seconds() / f.catchUpTime.Seconds()
	}
	return required
}

// desiredMembers returns the size to which a group of n members should be scaled, and the limit, if
// any, that constrained that size.
func (f *flinkScaler) desiredMembers(n int, capacity, input, backlog float64, partitions int) (int, LimitReason) {
	minCapacity := f.requiredCapacity(input, backlog, f.maxUtilization, false)
	maxCapacity := f.requiredCapacity(input, backlog, f.minUtilization, true)
	if backlog > input*f.maxLagForScaleDown.Seconds() {
		minCapacity = f.requiredCapacity(input, backlog, 1, false)
		maxCapacity = math.Inf(1)
	}
	if capacity >= minCapacity && capacity <= maxCapacity {
		return n, WithinTolerance
	}
	scale := min(max(f.requiredCapacity(input, backlog, f.targetUtilization, true)/capacity, 1-f.maxScaleDownFactor),
		1+f.maxScaleUpFactor)
	maxMembers := min(f.maxMembers, partitions)
	unclamped := int(math.Ceil(float64(n) * scale))
	desired := min(max(unclamped, f.minMembers), maxMembers)
	aligned := alignToPartitions(desired, partitions, maxMembers)
	switch {
	case (desired > n && aligned <= n) || (desired < n && aligned >= n) ||
		(desired == n && unclamped > n && maxMembers == partitions):
		// Keep the size, because the size limits and the rounding to a divisor of the partition
		// count cancel the change.
		return n, AtPartitionCount
	case desired < unclamped:
		return aligned, AtMaximum
	case desired > unclamped:
		return aligned, AtMinimum
	}
	return aligned, NotLimited
}

// alignToPartitions rounds a group size so that partitions are spread evenly over the members. It
// returns the smallest size from desired to maxMembers that divides the partition count. If there
// is none, it returns the smallest size n for which partitions/n equals partitions/desired in
// integer division.
func alignToPartitions(desired, partitions, maxMembers int) int {
	for n := desired; n <= maxMembers; n++ {
		if partitions%n == 0 {
			return n
		}
	}
	for n := desired; n > 1; n-- {
		if partitions/(n-1) > partitions/desired {
			return n
		}
	}
	return desired
}
