package result

import (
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
