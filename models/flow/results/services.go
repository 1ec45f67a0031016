package results

import (
	"slices"
	"time"

	"github.com/kafkasim/kafkasim/models/flow/baseline"
	"github.com/kafkasim/kafkasim/models/result"
	"github.com/kafkasim/kafkasim/models/result/tally"
	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/sim"
	"github.com/kafkasim/kafkasim/sim/stats"
)

// fillServiceResults fills in the results of the services and their callers.
func (st *Stage) fillServiceResults(s *tally.Counts) {
	if st.ServiceModel == nil {
		return
	}
	loadEnd, _ := st.LoadAndRunEnd()
	s.RequestCountsByCaller = slices.Clone(st.Calls.ServiceRun().RequestCounts)
	for i := range st.Spec.Services {
		v := &st.Spec.Services[i]
		busy := st.sumOverServiceIntervals(0, loadEnd, func(x *timelapse.IntervalResult) float64 {
			return x.BusyThreadSecondsByService[i]
		})
		s.Services = append(s.Services, tally.Service{
			AvailableThreadSeconds: float64(v.Instances*v.Threads) * st.Spec.Duration.Seconds(), BusyThreadSeconds: busy,
		})
		if v.Publishes == nil {
			continue
		}
		for g, group := range st.Consumers.Groups() {
			if k := slices.Index(st.Spec.Groups[g].Topics, st.Spec.Producers[*v.Publishes].Topic); k >= 0 {
				var age stats.Sketch
				baseline.MergeWithOffset(&age, &group.Metrics.DeliveryLatencyByTopic[k],
					float64(st.Calls.ServiceRun().MeanTimeToPublish[i]))
				for caller := range s.RequestCountsByCaller {
					s.RequestCountsByCaller[caller].TimeUntilWriteVisible.MergeScaled(&age, 1,
						st.Calls.ServiceRun().CallsBetween(caller, i, 0, loadEnd))
				}
			}
		}
	}
}

// sumOverServiceIntervals sums value over the time intervals of the service simulation. An interval
// that lies only partly between from and to counts proportionally.
func (st *Stage) sumOverServiceIntervals(from, to sim.Time, value func(*timelapse.IntervalResult) float64) (sum float64) {
	all := st.Calls.ServiceRun().Intervals
	first, _ := slices.BinarySearchFunc(all, from, func(x timelapse.IntervalResult, at sim.Time) int { return int(x.To - at) })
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
	seconds := st.TimeGrid.Step.Seconds()
	for k := range series[0].Values {
		now := sim.Time(st.TimeGrid.Start).Add(time.Duration(k) * st.TimeGrid.Step)
		before := max(now.Add(-st.TimeGrid.Step), 0)
		for caller := range st.Spec.Requests {
			series[st.SeriesLayout.RequestRateSeriesIndex()].Values[k] += st.ServiceModel.RequestsBetween(caller, before,
				now) / seconds
		}
		series[st.SeriesLayout.RequestRateSeriesIndex()+1].Values[k] = st.sumOverServiceIntervals(before, now,
			func(x *timelapse.IntervalResult) float64 { return x.AnsweredRequests }) / seconds
		if i, found := st.SeriesLayout.WrongResultsSeriesIndex(); found {
			series[i].Values[k] = st.sumOverServiceIntervals(before, now, func(x *timelapse.IntervalResult) float64 {
				return x.WrongResults
			}) / seconds
		}
		for i := range st.Spec.Services {
			threads := float64(st.Spec.Services[i].Instances * st.Spec.Services[i].Threads)
			series[st.SeriesLayout.ServiceBusySeriesIndex(i)].Values[k] = st.sumOverServiceIntervals(before, now,
				func(x *timelapse.IntervalResult) float64 { return x.BusyThreadSecondsByService[i] }) / seconds / threads
		}
	}
}
