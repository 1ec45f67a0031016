package sizing

import "time"

// defaultAutoCommitInterval is the Java client's default for auto.commit.interval.ms.
const defaultAutoCommitInterval = 5 * time.Second

// KEDASettings holds the settings of KEDA's lag-based autoscaler for one consumer group.
type KEDASettings struct{ LagThreshold, MinConsumers, MaxConsumers int }

// KEDASettings returns autoscaler settings that keep the planned number of consumers at peak load.
// In a healthy group, the lag that KEDA measures consists of records that are processed but not yet
// committed, on average half a commit interval of traffic. KEDA therefore requests
// rate·interval/(2·threshold) consumers, regardless of their throughput (keda issue 1983).
// The planned number includes the capacity to catch up, so it is also the maximum. A higher maximum
// would let KEDA overshoot until the group costs more than a fixed one.
func (p *Plan) KEDASettings(d *Demand) KEDASettings {
	uncommitted := float64(d.PeakIngress) / float64(d.RecordSize) * defaultAutoCommitInterval.Seconds() / 2
	// lowest daily rate as a fraction of the peak, assuming that the mean lies midway between them
	trough := 2*d.MeanToPeakRatio - 1
	fewest := max(d.withSpareConsumers(1), ceilInt(float64(p.ConsumersPerGroup)*trough))
	return KEDASettings{max(1, int(uncommitted/float64(p.ConsumersPerGroup))), fewest, max(fewest, p.ConsumersPerGroup)}
}
