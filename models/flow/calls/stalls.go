package calls

import (
	"time"

	"github.com/kafkasim/kafkasim/models/services/timelapse"
	"github.com/kafkasim/kafkasim/sim/stats"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// ackLatencyQuantileCount is the number of quantiles that represent the distribution of acknowledgement
// latency.
const ackLatencyQuantileCount = 200

// addServiceWaitsForKafka passes to the service model how long a service waits for Kafka, either for
// acknowledgements or because its producer buffer is full.
func (st *Stage) addServiceWaitsForKafka(services *timelapse.DayInput, service int) error {
	s := &st.Spec.Services[service]
	if s.Publishes == nil {
		return nil
	}
	w := &st.Producers.All()[*s.Publishes]
	causes := &st.serviceRun.causesByService[service]
	causes.stalls = w.WriteStalls.Causes()
	for _, c := range st.Faults.CrashesOf(*s.Publishes) {
		if !c.StopsService { // A call fails at once if only the producer of its instance is down.
			services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
				ServiceIndex: service, From: c.From, Until: c.To, ResumeAt: c.To,
				StalledFraction: float64(len(c.Instances)) / float64(s.Instances),
			})
		}
	}
	if !s.Acknowledged {
		loadEnd, _ := st.LoadAndRunEnd()
		for _, full := range w.Buffer().FullPeriods(loadEnd) {
			services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
				ServiceIndex: service, From: full.From, Until: full.To, ResumeAt: full.To, StalledFraction: 1,
				Timeout: w.Spec.Config.MaxBlock,
			})
		}
		return nil
	}
	for _, x := range w.WriteStalls {
		services.ProduceStalls = append(services.ProduceStalls, timelapse.ProduceStall{
			ServiceIndex: service, From: x.From, Until: x.StallsNewRecordsUntil, ResumeAt: x.To,
			StalledFraction: x.RecordFraction, Timeout: x.Timeout(&w.Spec.Config),
		})
	}
	mean := w.OfferedRecords(0, w.RateCurve.End()) / st.Spec.Duration.Seconds() /
		float64(st.Spec.Topics[w.Spec.Topic].Partitions)
	q, err := st.Sampler.Baseline(st.Ctx, w.Spec.Topic, unit.Rate(mean))
	if err != nil {
		return err
	}
	if latency := q.ProduceLatencyByProducer[st.ProducerIndexInTopic(w.ProducerIndex)]; latency.Count() > 0 {
		services.AckLatenciesByService[service] = ackLatencyQuantiles(latency)
		causes.usual = q.LatencyWaitsByProducer[st.ProducerIndexInTopic(w.ProducerIndex)]
	}
	return nil
}

// ackLatencyQuantiles returns equally likely values of a latency.
func ackLatencyQuantiles(latency *stats.Sketch) (values []time.Duration) {
	shares := make([]float64, ackLatencyQuantileCount)
	for i := range shares {
		shares[i] = (float64(i) + 0.5) / ackLatencyQuantileCount
	}
	for _, ns := range latency.Quantiles(shares) {
		values = append(values, time.Duration(ns))
	}
	return values
}
