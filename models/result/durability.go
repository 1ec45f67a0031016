package result

import (
	"math"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/scenario/metricname"
)

// MaxMeaningfulNines is the highest durability that output states. Beyond it, failures that no model covers decide.
const MaxMeaningfulNines = 12

// MinMeaningfulLoss is the share of the records that is lost at MaxMeaningfulNines.
const MinMeaningfulLoss = 1e-12

// A Durability is the share of some records that is not lost. Its fields are names of metrics, without labels.
type Durability struct {
	Ratio, Nines string
	Total        string
	Losses       []string
}

// The durabilities, in the order in which output shows them.
var (
	StoredDurability = &Durability{
		metricname.DurabilityStored, metricname.DurabilityStoredNines,
		metricname.RecordsAcked,
		[]string{metricname.RecordsTruncated},
	}
	AckedDurability = &Durability{
		metricname.DurabilityAcked, metricname.DurabilityAckedNines,
		metricname.RecordsAcked,
		[]string{metricname.RecordsLostAcked},
	}
	EndToEndDurability = &Durability{
		metricname.DurabilityEndToEnd, metricname.DurabilityEndToEndNines,
		metricname.RecordsGenerated, LostRecordMetricNames,
	}
	Durabilities = []*Durability{StoredDurability, AckedDurability, EndToEndDurability}
)

// DurabilityOf returns the durability that a metric gives as a ratio or in nines, or nil. The metric may have labels.
func DurabilityOf(metric string) *Durability {
	name, _, _ := strings.Cut(metric, "{")
	for _, d := range Durabilities {
		if name == d.Ratio || name == d.Nines {
			return d
		}
	}
	return nil
}

// LossesOfShare returns the counts of records that reduce a share of the records, or nil for any other metric.
func LossesOfShare(metric string) []string {
	if d := DurabilityOf(metric); d != nil {
		return d.Losses
	}
	if metric == metricname.ProduceSuccess {
		return FailedSendMetricNames
	}
	return nil
}

// TotalOfShare returns the count of records of which a metric is a share.
func TotalOfShare(metric string) string {
	if d := DurabilityOf(metric); d != nil {
		return d.Total
	}
	return metricname.RecordsGenerated
}

// ShareWithout returns the share of some records that is not lost, as a ratio or in nines.
func ShareWithout(lost, records float64, isNines bool) float64 {
	if isNines {
		return math.Log10(max(1, records/lost))
	}
	return max(0, 1-lost/records)
}

// IsLoss reports whether a metric counts lost or truncated records.
func IsLoss(metric string) bool {
	name, _ := SplitMetricName(metric)
	return slices.Contains(LostRecordMetricNames, name) || name == metricname.RecordsTruncated
}
