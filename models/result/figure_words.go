package result

import (
	"cmp"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
	"github.com/kafkasim/kafkasim/sim/format"
)

// DescribeCount returns the plural noun for what a metric counts, such as "records", and what happened to them,
// such as "written twice". outcome is empty if the noun includes it, and both are for other metrics.
func DescribeCount(metric string) (noun, outcome string) {
	const records, acked, requests = "records", "acknowledged records", "requests"
	name, _ := SplitMetricName(metric)
	words := map[string][2]string{
		metricname.RecordsLostAcked:          {acked, "lost"},
		metricname.RecordsTruncated:          {acked, "removed from the log"},
		metricname.LossBoundAcked:            {acked, "at risk"},
		metricname.RecordsLostBuffer:         {"failed sends from full buffers", ""},
		metricname.RecordsLostExpired:        {"failed sends from timeouts or errors", ""},
		metricname.RecordsLostUnconfirmed:    {records, "lost with acks=0"},
		metricname.RecordsLostClientCrash:    {records, "lost in producer crashes"},
		metricname.RecordsLostRetention:      {records, "deleted before they are read"},
		metricname.RecordsLostSkipped:        {records, "skipped by consumers"},
		metricname.RecordsDuplicatedProduced: {records, "written twice"},
		metricname.RecordsDuplicatedConsumed: {records, "processed twice"},
		metricname.RecordsOutOfOrder:         {records, "processed out of order"},
		metricname.RecordsDeadLettered:       {records, "sent to the dead-letter topic"},
		metricname.RecordsSuperseded:         {records, "superseded before they are read"},
		metricname.RequestsFailed:            {"failed requests", ""},
		metricname.RequestsDropped:           {requests, "dropped"},
		metricname.RequestsInFlightAtEnd:     {requests, "still open at the end"},
		metricname.RequestsWrong:             {"wrong results", ""},
		metricname.WindowsWrong:              {"wrong window results", ""},
		metricname.WindowsMissing:            {"missing window results", ""},
	}[name]
	return words[0], words[1]
}

// NameDelay returns the noun for a lag, stall or latency metric without labels, or "" for another metric.
func NameDelay(metric string) string {
	return map[string]string{
		metricname.LagTime:         "lag",
		metricname.ProduceStall:    "write stall",
		metricname.ProduceLatency:  "produce latency",
		metricname.DeliveryLatency: "end-to-end latency",
		metricname.RequestsLatency: "request latency",
	}[metric]
}

// DescribeFigure names a statistic of a metric for a sentence, as in "the p99 produce latency of topic orders".
// statistic is "max", "mean" or a percentile.
func DescribeFigure(metric, statistic string) string {
	name, labels := SplitMetricName(metric)
	owner := ""
	for _, key := range []string{"group", "producer", "topic", "caller", "service", "cluster"} {
		if value, found := LabelValue(metric, key); found && owner == "" {
			owner = " of " + key + " " + value
		}
	}
	if noun, outcome := DescribeCount(name); noun != "" {
		place := strings.NewReplacer(" of caller ", " from caller ", " of ", " in ").Replace(owner)
		return strings.TrimSpace("the number of "+noun+" "+outcome) + place
	}
	adjective := statistic
	if statistic == "max" {
		adjective = "peak"
	}
	words := map[string]string{
		metricname.ProduceStall:      "the longest stall",
		metricname.DiskUsed:          "the peak disk usage",
		metricname.CompactionBacklog: "the cleaner's backlog",
	}[name]
	if noun := NameDelay(name); words == "" && noun != "" {
		words = "the " + adjective + " " + noun
	}
	if definition, _ := scenario.MetricByName(name); words == "" && definition.Kind == scenario.DistributionMetric {
		return statistic + "(" + metric + ")"
	}
	if words == "" {
		owner = labels
	}
	return cmp.Or(words, name) + owner
}

// FormatFigure rounds a value of a metric for a sentence.
func FormatFigure(metric string, value Figure) string {
	switch definition, _ := scenario.MetricByName(BaseName(metric)); {
	case definition.Unit == "s":
		return format.RoundedSeconds(float64(value))
	case definition.Kind == scenario.CountMetric || definition.Unit == "records":
		return format.RoundedCount(float64(value))
	default:
		return format.RoundedQuantity(float64(value), definition.Unit)
	}
}
