package result

import (
	"time"
)

// A CommitOutage is a period in which no member of a group could commit its offsets.
type CommitOutage struct {
	Group   string  `json:"group"`
	Seconds float64 `json:"seconds"`
	// IsCutOff is true if the members could not reach their coordinator for most of the period. Otherwise, the
	// group's partition of __consumer_offsets was unavailable.
	IsCutOff bool `json:"cut_off,omitempty"`
}

// NewCommitOutage returns an outage of the given length, for a part of which the group was cut off.
func NewCommitOutage(group string, length, cutOff time.Duration) CommitOutage {
	return CommitOutage{Group: group, Seconds: length.Seconds(), IsCutOff: cutOff > length/2}
}

// minCommitOutage is longer than an ordinary failover of the coordinator.
const minCommitOutage = time.Minute

// Raise replaces the outage with another that is longer, unless that is too short to report.
func (o *CommitOutage) Raise(other CommitOutage) {
	if other.Seconds > o.Seconds && other.Seconds >= minCommitOutage.Seconds() {
		*o = other
	}
}
