package incidents

import "github.com/kafkasim/kafkasim/models/flow/impact"

// averagedTails adds up the expected unreplicated records of failed leaders, and the expected partitions with any.
type averagedTails struct{ records, partitions float64 }

// unreplicatedRecords returns the acknowledged records that only the failed leader of a partition had. Most draws are
// 0, so an incident of the yearly model takes the mean instead.
func (st *Stage) unreplicatedRecords(o *impact.Outcome) float64 {
	if st.ClusterLifetime == 0 {
		return float64(o.UnreplicatedRecords.DrawRecordCount(st.random.Float64()))
	}
	records, probability := o.UnreplicatedRecords.Mean()
	st.tails.records += records
	st.tails.partitions += probability
	return records
}

// RecordsPerAveragedLoss returns how many unreplicated records a partition loses if it loses any, or 0 if the run has
// not replaced such losses with their mean.
func (st *Stage) RecordsPerAveragedLoss() float64 {
	if st.tails.partitions == 0 {
		return 0
	}
	return st.tails.records / st.tails.partitions
}
