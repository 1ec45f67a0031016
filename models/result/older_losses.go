package result

import "github.com/kafkasim/kafkasim/models/overlap"

// An OlderLoss is a wipe of records that were stored before a run.
type OlderLoss struct {
	Topic  string // as in Retentions
	Origin any    // equal for the copies of the same records
	overlap.Removal
}

// OlderLosses are the wipes of one sequence of faults.
type OlderLosses []OlderLoss

// Records returns the distinct records that are lost if no topic keeps them for longer than its limit.
func (all OlderLosses) Records(limits Retentions) (records float64) {
	var counted overlap.Counter[any]
	for _, l := range all {
		if i := limits.indexOf(l.Topic); i >= 0 {
			l.Truncated = min(l.Truncated, limits[i].Age.Seconds())
		}
		records += float64(l.Log.Rate * l.Share * counted.Add(l.Origin, l.Removal).Truncated)
	}
	return records
}
