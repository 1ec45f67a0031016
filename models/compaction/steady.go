// Package compaction applies the rules of Kafka's log cleaner (models/kafka/cleaner) to rates. It
// calculates the steady state of compacted logs for plans and for logs that start full, and simulates
// a broker's cleaner threads for the flow and yearly models. Times are in seconds.
package compaction

import (
	"math"

	"github.com/kafkasim/kafkasim/models/kafka/cleaner"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// A Partition is one partition of a compacted topic under a constant load.
type Partition struct {
	Config      *scenario.TopicConfig
	Keys        *Keys
	KeyShare    float64 // fraction of the topic's keys
	RecordShare float64 // fraction of the topic's records
	TopicRate   float64 // records per second of the whole topic
}

// MeanPartition returns an average partition of a cleaned topic at the scenario's mean rate.
func MeanPartition(spec *scenario.Spec, topic int) Partition {
	share := 1 / float64(spec.Topics[topic].Partitions)
	p := Partition{Config: &spec.Topics[topic].Config, Keys: NewKeys(spec, topic), KeyShare: share, RecordShare: share}
	for _, in := range spec.TopicInflows(topic) {
		p.TopicRate += float64(in.RecordFraction * in.Producer.Rate.MeanRate(0, spec.Duration))
	}
	return p
}

// BytesPerSecond returns the rate at which the partition grows between two passes.
func (p *Partition) BytesPerSecond() float64 { return p.TopicRate * p.RecordShare * p.Keys.RecordBytes }

// retainedBytes returns the size to which retention alone limits the partition.
func (p *Partition) retainedBytes() float64 {
	return min(p.BytesPerSecond()*p.Config.RetentionTime.Seconds(), float64(p.Config.RetentionBytes))
}

// A Cycle is the steady state of a log whose cleaner keeps up.
type Cycle struct {
	LiveBytes      float64 // size of the clean section
	SegmentSeconds float64 // time in which a segment fills or expires
	DirtySeconds   float64 // time in which the dirty section grows from nothing until the log is due
	// OffsetMapSeconds is the time in which the keys of new records fill the offset map. It may be infinite.
	OffsetMapSeconds float64
	// PassSeconds is the time between two passes. It is less than DirtySeconds if the offset map
	// cannot hold the keys of the dirty section.
	PassSeconds float64
}

// SteadyCycle returns the cycle of a partition that has received its load for a long time. It is
// zero if there is no load.
func (p *Partition) SteadyCycle(config *kafkaconfig.CleanerConfig) (c Cycle) {
	rate := p.BytesPerSecond()
	retention := p.Config.RetentionTime.Seconds()
	if rate <= 0 {
		return c
	}
	c.LiveBytes = min(p.Keys.Distinct(p.TopicRate*retention)*p.KeyShare*p.Keys.RecordBytes,
		float64(p.Config.RetentionBytes))
	c.SegmentSeconds = min(float64(p.Config.SegmentBytes)/rate, p.Config.MaxSegmentTime().Seconds())
	rules := &p.Config.Compaction
	due := min(cleaner.DirtyThreshold(rules, c.LiveBytes)/rate, (rules.MaxLag - rules.MinLag).Seconds())
	// Retention shrinks the clean section while the dirty one grows.
	due = min(due, rules.MinDirtyRatio*p.retainedBytes()/rate)
	if rules.MinDirtyRatio >= 1 && rules.MaxLag == scenario.Forever { // The log is never due.
		due = min(due, scenario.UnlimitedLogAge.Seconds())
	}
	c.DirtySeconds = c.SegmentSeconds * max(1, math.Ceil(due/c.SegmentSeconds))
	c.OffsetMapSeconds = p.topicRecordsPerPass(config) / p.TopicRate
	c.PassSeconds = min(c.DirtySeconds, c.OffsetMapSeconds)
	return c
}

// topicRecordsPerPass returns how many records the topic receives until the partition's keys fill an offset map.
func (p *Partition) topicRecordsPerPass(config *kafkaconfig.CleanerConfig) float64 {
	return p.Keys.recordsUntil(float64(cleaner.MaxKeysPerPass(config)) / p.KeyShare)
}

// UncleanedSeconds returns how much load a log holds beyond its clean section and
// min.compaction.lag.ms. phase runs from 0, just after a pass, to 1, just before the next.
func (c *Cycle) UncleanedSeconds(phase float64) float64 {
	return c.DirtySeconds - float64((1-phase)*c.PassSeconds)
}

// Work is the effort of a log cleaner, either in total or per second.
type Work struct {
	Passes, ReadBytes, DiskReadBytes, WrittenBytes, CPUSeconds float64
}

// Add adds n times o to w.
func (w *Work) Add(o *Work, n float64) {
	w.Passes += float64(n * o.Passes)
	w.ReadBytes += float64(n * o.ReadBytes)
	w.DiskReadBytes += float64(n * o.DiskReadBytes)
	w.WrittenBytes += float64(n * o.WrittenBytes)
	w.CPUSeconds += float64(n * o.CPUSeconds)
}

// A Machine is a broker's hardware as its log cleaner sees it.
type Machine struct {
	Hardware   *scenario.Hardware
	Config     *kafkaconfig.CleanerConfig
	AppendRate float64 // bytes per second that the broker appends to all its logs
}

// ContendedShare is the fraction of a saturated disk or CPU that a working cleaner takes from clients.
// It is an assumption. Reads get half of a busy host.Disk, but the cleaner also waits among the throttled
// writers. In the batch model it gets 5 to 50 %, depending on the number of producers and cleaner threads.
const ContendedShare = 1.0 / 3

// workOf returns the work of a pass. The clean section was written cleanAge seconds ago, and the dirty
// section between oldestAge and newestAge seconds ago. The page cache holds the latest appends.
func (m *Machine) workOf(p *cleaner.Pass, cleanAge, oldestAge, newestAge float64) Work {
	cache := float64(m.Hardware.PageCache)
	cachedSeconds := cache / max(1, m.AppendRate)
	evicted := float64(p.DirtyBytes * min(1, max(0, oldestAge-cachedSeconds)/max(oldestAge-newestAge, tick)))
	if cleanAge > cachedSeconds || p.CleanBytes > cache {
		evicted += p.CleanBytes
	}
	return Work{1, p.ReadBytes(), p.DiskReadBytes(evicted, cache), p.WrittenBytes, p.CPUSeconds()}
}

// diskSeconds returns how long work takes on the disk bandwidth that appends leave unused, but on at
// least the fraction minShare of the disk.
func (m *Machine) diskSeconds(w *Work, minShare float64) float64 {
	read := float64(m.Hardware.DiskRead)
	write := float64(m.Hardware.DiskWrite)
	return (w.DiskReadBytes/read + w.WrittenBytes/write) / max(minShare, 1-m.AppendRate/write)
}

// A Demand is what compaction needs from an average broker of a cluster in the steady state.
type Demand struct {
	Work // per second
	// The fractions of the cleaner's threads, of the spare disk bandwidth and of the cleaner's throttle
	// that are needed.
	Threads, Disk, Throttle float64
	// MaxKeys is the most keys in the dirty section of a due log.
	MaxKeys float64
}

// Utilization returns the fraction of the cleaner's capacity that is needed. Above 1, logs grow beyond
// min.cleanable.dirty.ratio.
func (d *Demand) Utilization() float64 { return max(d.Threads, d.Disk, d.Throttle) }

// Utilization returns the used fraction of a broker's cleaning capacity, given its work in a period and the
// busy time of all its threads. Idle threads are no headroom if the disk or the throttle is the limit,
// because the threads share both.
func (m *Machine) Utilization(w *Work, busySeconds float64, threads int, seconds float64) float64 {
	shared := max(m.diskSeconds(w, ContendedShare), (w.ReadBytes+w.WrittenBytes)/m.Config.MaxBytesPerSecond)
	return min(1, max(busySeconds/float64(max(1, threads)), min(busySeconds, shared))/seconds)
}

// MeanMachine returns an average broker of a cluster at the scenario's mean rates, and its number of
// replicas of each topic.
func MeanMachine(spec *scenario.Spec, cluster int) (m Machine, replicas []float64) {
	c := &spec.Clusters[cluster]
	m = Machine{Hardware: c.Brokers[0].Hardware, Config: &c.Config.Cleaner}
	replicas = make([]float64, len(spec.Topics))
	for i, rate := range spec.PartitionWriteRatesByTopic(0) {
		if t := &spec.Topics[i]; t.Cluster == cluster {
			replicas[i] = float64(t.Partitions*t.ReplicationFactor) / float64(len(c.Brokers))
			m.AppendRate += float64(rate * replicas[i])
		}
	}
	return m, replicas
}

// SteadyDemand returns the demand of a cluster's compacted topics at the scenario's mean rates.
func SteadyDemand(spec *scenario.Spec, cluster int) (d Demand) {
	m, replicas := MeanMachine(spec, cluster)
	for i, n := range replicas {
		if n == 0 || !spec.IsCleaned(i) {
			continue
		}
		p := MeanPartition(spec, i)
		cycle := p.SteadyCycle(m.Config)
		if cycle.PassSeconds == 0 {
			continue
		}
		period := cycle.PassSeconds
		if period == cycle.DirtySeconds { // An idle thread finds the log only after its sleep.
			period = max(period, cleaner.IdleTime(m.Config).Seconds())
		}
		pass := cleaner.Pass{
			CleanBytes:   cycle.LiveBytes,
			DirtyBytes:   period * p.BytesPerSecond(),
			WrittenBytes: cycle.LiveBytes,
			RecordBytes:  p.Keys.RecordBytes,
		}
		pass.CleanBytes = min(pass.CleanBytes, max(0, p.retainedBytes()-float64(cycle.DirtySeconds*p.BytesPerSecond())))
		pass.WrittenBytes = min(pass.WrittenBytes, pass.CleanBytes+pass.DirtyBytes)
		age := max(period, cycle.DirtySeconds) + p.Config.Compaction.MinLag.Seconds()
		w := m.workOf(&pass, period, age, age-period)
		d.Add(&w, n/period)
		d.Throttle += pass.ThrottledSeconds(m.Config) * n / period
		d.MaxKeys = max(d.MaxKeys, p.Keys.Distinct(p.TopicRate*cycle.DirtySeconds)*p.KeyShare)
	}
	const minSpareShare = 0.1 // keeps the demand finite if appends alone saturate the disk
	d.Disk = m.diskSeconds(&d.Work, minSpareShare)
	d.Threads = (d.CPUSeconds + d.Disk) / float64(max(1, m.Config.Threads))
	return d
}
