package degradation

import (
	"math"
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/timespan"
	"github.com/kafkasim/kafkasim/models/host"
	"github.com/kafkasim/kafkasim/models/kafka"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// A throttledDiskPeriod is a period in which a broker's page cache can no longer absorb a slow
// disk, so that the disk limits the broker's writes.
type throttledDiskPeriod struct {
	timespan.Span
	broker         kafka.BrokerID
	isCreditUsedUp bool // the disk writes at its base speed, although it can burst
	// acceptedBytes exceeds writtenBytes, because Linux tightens the limit gradually.
	acceptedBytes, writtenBytes float64
}

// throttleRatio returns the mean multiple of the disk's speed at which the broker writes. It is rounded,
// so that runs share their samples.
func (x *throttledDiskPeriod) throttleRatio() float64 {
	return max(1, math.Round(10*x.acceptedBytes/max(1, x.writtenBytes))/10)
}

const (
	// A slow disk is simulated in steps of at least minDiskStep, and in at most maxDiskSteps steps.
	minDiskStep  = 250 * time.Millisecond
	maxDiskSteps = 2000
	// diskWarmup is how long a disk is simulated before it slows down. It exceeds the 35 s after
	// which Linux writes back any dirty page, so that the usual number of pages is dirty.
	diskWarmup = time.Minute
)

// throttledDiskPeriods simulates the page cache of each broker whose disk slows down. The cache fills at the offered
// rate, even if other faults hold back some of the writes.
func (st *Stage) throttledDiskPeriods(clusterIndex int, faults []degradingFault) (periods []throttledDiskPeriod) {
	for _, b := range st.Cluster.BrokersOf(clusterIndex) {
		sharers := []kafka.BrokerID{b}
		if st.Cluster.Broker(b).Hardware.DiskShared {
			sharers = st.Cluster.BrokersOf(clusterIndex)
		}
		own := slices.DeleteFunc(slices.Clone(faults), func(f degradingFault) bool {
			return f.scenarioFault.Kind != scenario.SlowDisk || !slices.ContainsFunc(sharers, f.namesBroker)
		})
		spans := make([]timespan.Span, len(own))
		for i := range own {
			spans[i] = own[i].Span
		}
		for _, span := range timespan.Union(spans) {
			periods = append(periods, st.simulateSlowDisk(b, sharers, own, span)...)
		}
	}
	return periods
}

// simulateSlowDisk feeds a broker's load to the batch model's disk, and returns when the page cache
// cannot take all of it. sharers are the brokers that write to the disk.
func (st *Stage) simulateSlowDisk(
	broker kafka.BrokerID, sharers []kafka.BrokerID, faults []degradingFault, span timespan.Span,
) (periods []throttledDiskPeriod) {
	machine := *st.Cluster.Broker(broker).Hardware
	machine.PageCache *= unit.Bytes(len(sharers))
	disk := host.NewDisk(&machine, 1, 0)
	full := host.ThrottledDirtyBytes(&machine)
	st.Cluster.SetPlacementToTime(span.From)
	bytesPerRecord := st.hostedBytesPerRecord(sharers)
	for now := max(0, span.From.Add(-diskWarmup)); now < span.To; {
		next := nextDiskStep(now, span)
		load := st.loadSpanOf(timespan.Span{From: now, To: next})
		wanted := 0.0
		for i, bytes := range bytesPerRecord {
			wanted += bytes * st.Streams[i].RecordsBetween(load.From, load.To) * float64(next-now) /
				float64(load.To-load.From)
		}
		factor := slowdownFactorAt(faults, scenario.SlowDisk, now)
		disk.SetSlowdown(now, factor)
		dirty := float64(disk.DirtyBytes(now, 0))
		written := disk.BytesWritten(now, 0)
		trial := disk
		trial.Append(now, 0, unit.Bytes(wanted))
		allowed := float64(max(1, disk.ThrottleRatio(dirty)) * max(1, float64(trial.BytesWritten(next, 0)-written)))
		excess := max(wanted-allowed, float64(trial.DirtyBytes(next, 0))-max(full, dirty))
		if excess > 0 && now >= span.From {
			disk.Append(now, 0, unit.Bytes(max(0, wanted-excess)))
			flushed := float64(disk.BytesWritten(next, 0) - written)
			isCreditUsedUp := machine.DiskBurst > machine.DiskWrite &&
				flushed/next.Sub(now).Seconds()*factor < float64(machine.DiskWrite+machine.DiskBurst)/2
			periods = appendThrottledStep(periods, throttledDiskPeriod{
				timespan.Span{From: now, To: next}, broker, isCreditUsedUp, wanted - excess, flushed,
			})
		} else {
			disk = trial
		}
		now = next
	}
	return periods
}

// appendThrottledStep appends a step, or merges it into the last period if it continues that period.
func appendThrottledStep(periods []throttledDiskPeriod, x throttledDiskPeriod) []throttledDiskPeriod {
	if n := len(periods); n > 0 && periods[n-1].To == x.From && periods[n-1].isCreditUsedUp == x.isCreditUsedUp {
		last := &periods[n-1]
		last.To = x.To
		last.acceptedBytes += x.acceptedBytes
		last.writtenBytes += x.writtenBytes
		return periods
	}
	return append(periods, x)
}

// nextDiskStep returns the end of the step that starts now, before or during a slow disk's period.
// The steps are short at first, because a small page cache fills within seconds.
func nextDiskStep(now sim.Time, slow timespan.Span) sim.Time {
	if now < slow.From {
		return min(slow.From, now.Add(time.Second))
	}
	return min(slow.To, now.Add(max(minDiskStep, min(now.Sub(slow.From)/20, slow.To.Sub(slow.From)/maxDiskSteps))))
}

// hostedBytesPerRecord returns, for each record stream, the mean bytes that one of its records adds
// to the logs of the given brokers.
func (st *Stage) hostedBytesPerRecord(brokers []kafka.BrokerID) []float64 {
	bytes := make([]float64, len(st.Streams))
	for _, b := range brokers {
		for _, p := range st.Cluster.PartitionsOn(b) {
			topic, number := st.Cluster.TopicOf(p)
			for _, i := range st.StreamIndexesByTopic[topic] {
				bytes[i] += float64(st.Streams[i].MeanRecordBytes) * st.Streams[i].RecordFractionOfPartition(number)
			}
		}
	}
	return bytes
}

// slowdownFactorAt returns the factor of the latest active fault of a kind, or 1 if there is none.
// The faults must be in time order.
func slowdownFactorAt(faults []degradingFault, kind scenario.FaultKind, at sim.Time) float64 {
	factor := 1.0
	for i := range faults {
		if f := &faults[i]; f.scenarioFault.Kind == kind && f.From <= at && at < f.To {
			factor = f.scenarioFault.Factor
		}
	}
	return factor
}
