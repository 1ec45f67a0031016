package pending

import "github.com/kafkasim/kafkasim/models/batch"

// Unreplicated holds the acknowledged records of a partition that the next leader lacks.
type Unreplicated struct {
	Unsent     Distribution // if only the leader fails, so that the fetch responses on their way still arrive
	Unappended Distribution // if the next leader fails at the same time
}

// UnreplicatedOf returns the unreplicated records of some partitions; see DistributionOf.
func UnreplicatedOf(partitions []batch.InFlightRecords, period batch.Interval) Unreplicated {
	unsent := func(p *batch.InFlightRecords) []batch.InFlightInterval { return p.UnreplicatedIntervals }
	unappended := func(p *batch.InFlightRecords) []batch.InFlightInterval { return p.UnappendedIntervals }
	return Unreplicated{DistributionOf(partitions, period, unsent), DistributionOf(partitions, period, unappended)}
}

// MoreOften applies Distribution.MoreOften to both distributions.
func (u Unreplicated) MoreOften(factor float64) Unreplicated {
	return Unreplicated{u.Unsent.MoreOften(factor), u.Unappended.MoreOften(factor)}
}
