package result

// TruncationClause continues a sentence about lost records with those that were truncated from the log but do not
// count as lost, because every group had already read them. It returns "" if there are none.
func (s *Set) TruncationClause() string {
	truncated, found := s.Metric("records.truncated")
	if !found {
		return ""
	}
	read := truncated.Mean
	if lost, found := s.Metric(recordsLostAcked); found && lost.Mean > 0 {
		read -= lost.Mean
	}
	if !(read > 1e-9*truncated.Mean) { // the means of equal counts may differ by rounding
		return ""
	}
	words := Number(read) + " acknowledged records"
	if read < 1000 {
		words = Number(Round(read, 3)) + " acknowledged records"
	}
	if s.Replications > 1 {
		words += " per run"
	}
	if read < truncated.Mean {
		return "; another " + words + " were truncated from the log after consumers had read them"
	}
	return ", but " + words + " were truncated from the log after consumers had read them"
}
