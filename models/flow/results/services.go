package results

import (
	"slices"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// fillServiceResults fills in the results of the services and their callers.
func (st *Stage) fillServiceResults(counts *tally.Counts) {
	if st.ServiceModel == nil {
		return
	}
	loadEnd, _ := st.LoadAndRunEnd()
	run := st.Calls.ServiceRun()
	counts.RequestCountsByCaller = slices.Clone(run.RequestCounts)
	for i := range st.Spec.Services {
		v := &st.Spec.Services[i]
		busy := st.sumOverServiceIntervals(0, loadEnd, func(x *timelapse.IntervalResult) float64 {
			return x.BusyThreadSecondsByService[i]
		})
		counts.Services = append(counts.Services, tally.Service{
			AvailableThreadSeconds: float64(v.Instances*v.Threads) * st.Spec.Duration.Seconds(),
			BusyThreadSeconds:      busy,
		})
		if v.Publishes == nil {
			continue
		}
		for g := range st.Spec.Groups {
			if k := slices.Index(st.Spec.Groups[g].Topics, st.Spec.Producers[*v.Publishes].Topic); k >= 0 {
				var age stats.Sketch
				baseline.MergeWithOffset(&age, &st.Latency.OfGroup(g).DeliveryLatencyByTopic[k],
					float64(run.MeanTimeToPublish[i]))
				for caller := range counts.RequestCountsByCaller {
					calls := run.CallsBetween(caller, i, 0, loadEnd)
					counts.RequestCountsByCaller[caller].TimeUntilWriteVisible.MergeScaled(&age, 1, calls)
				}
			}
		}
	}
}

// sumOverServiceIntervals sums value over the time intervals of the service simulation. An interval
// that lies only partly between from and to counts proportionally.
func (st *Stage) sumOverServiceIntervals(
	from, to sim.Time,
	value func(*timelapse.IntervalResult) float64,
) (sum float64) {
	all := st.Calls.ServiceRun().Intervals
	first, _ := slices.BinarySearchFunc(all, from, func(x timelapse.IntervalResult, at sim.Time) int {
		return int(x.To - at)
	})
	for i := first; i < len(all) && all[i].From < to; i++ {
		x := &all[i]
		sum += value(x) * float64(min(to, x.To)-max(from, x.From)) / float64(x.To-x.From)
	}
	return sum
}

// fillServiceSeries fills in the request rates and thread utilization of services, averaged over
// each step.
func (st *Stage) fillServiceSeries(series []result.Series) {
	if st.ServiceModel == nil {
		return
	}
	layout := &st.SeriesLayout
	seconds := st.TimeGrid.Step.Seconds()
	requests := series[layout.RequestRateSeriesIndex()].Values
	answers := series[layout.RequestRateSeriesIndex()+1].Values
	for k := range requests {
		before, now := st.stepBefore(k)
		perSecond := func(value func(*timelapse.IntervalResult) float64) float64 {
			return st.sumOverServiceIntervals(before, now, value) / seconds
		}
		for caller := range st.Spec.Requests {
			requests[k] += st.ServiceModel.RequestsBetween(caller, before, now) / seconds
		}
		answers[k] = perSecond(func(x *timelapse.IntervalResult) float64 { return x.AnsweredRequests })
		if i, found := layout.WrongResultsSeriesIndex(); found {
			series[i].Values[k] = perSecond(func(x *timelapse.IntervalResult) float64 { return x.WrongResults })
		}
		for i := range st.Spec.Services {
			busy := perSecond(func(x *timelapse.IntervalResult) float64 { return x.BusyThreadSecondsByService[i] })
			threads := float64(st.Spec.Services[i].Instances * st.Spec.Services[i].Threads)
			series[layout.ServiceBusySeriesIndex(i)].Values[k] = busy / threads
		}
	}
}
