package explain

import (
	"fmt"

	"github.com/kafkasim/kafkasim/models/guarantee"
	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/unit"
)

// blameOversizedRecords attributes a loss to records that are too large, if they can account for
// half of it. It returns nil otherwise.
func (rd *runDiagnoser) blameOversizedRecords(metric string) *Explanation {
	p := rd.producerWithLargestMetric(metric)
	if p == nil {
		return nil
	}
	topic, label := &rd.spec.Topics[p.Topic], metricname.OfProducer(p.Name)
	topicLimit := rd.lowestMaxMessageBytes(p.Topic)
	setting, limit := producerSettingName(p, "max.request.size"), p.Config.MaxRequestSize
	if float64(topicLimit) < float64(limit)*p.Config.CompressionRatio {
		setting, limit = "max.message.bytes of topic "+topic.Name, topicLimit
	}
	if 2*guarantee.OversizeFraction(p, limit)*rd.metricValue(metricname.RecordsGenerated+label) < rd.metricValue(metric+label) {
		return nil
	}
	return &Explanation{
		Title: rd.titleForMetric(metric), FailureMode: "too large",
		RootCause: fmt.Sprintf("producer %s sends records that are larger than %s (%s)", p.Name, setting, formatBytes(int64(limit))),
	}
}

// lowestMaxMessageBytes returns the lowest max.message.bytes that a topic has during the run.
func (rd *runDiagnoser) lowestMaxMessageBytes(topic int) unit.Bytes {
	config := rd.spec.Topics[topic].Config
	least := config.MaxMessageBytes
	for i := range rd.spec.Faults {
		f := &rd.spec.Faults[i]
		for _, c := range f.Change {
			if f.Kind == scenario.ConfigChange && f.Topic == topic && kafkaconfig.ApplyTopicSetting(&config, c.Name, c.Value) == nil {
				least = min(least, config.MaxMessageBytes)
			}
		}
	}
	return least
}

// describeThrottledService returns a clause, starting with a semicolon, that names the first service
// whose producer was throttled. It returns "" if there is none.
func (rd *runDiagnoser) describeThrottledService() string {
	for i := range rd.spec.Producers {
		p := &rd.spec.Producers[i]
		if p.Arrivals == scenario.SendPerServiceCall &&
			rd.metricDuration(metricname.ThrottledTime+metricname.OfProducer(p.Name)) > 0 {
			return "; " + describeThrottling("producer "+p.Name, &p.Config.Quota)
		}
	}
	return ""
}
