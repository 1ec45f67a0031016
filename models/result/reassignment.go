package result

// ReassignmentDetails describes a reassignment or a broker replacement in the flow model.
type ReassignmentDetails struct {
	// fraction of the data that the new replicas had when the load ended
	CopiedFraction float64 `json:"copied"`
	LimitedBy      string  `json:"limited_by,omitempty"` // what limited the copy rate for the longest time, as a phrase
	// ProjectedSeconds extrapolates the total duration of an unfinished copy. It is 0 if unknown.
	ProjectedSeconds float64 `json:"projected_seconds,omitempty"`
}
