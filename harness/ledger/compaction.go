package ledger

// A partitionKey identifies the records that supersede each other.
type partitionKey struct {
	partition Partition
	key       string
}

// restoreCompactedRecords puts the records that compaction removed back into the final logs, marked
// as compacted. Such a record was acknowledged at an offset that is now empty, and the log has a later
// record with the same key. Any other missing record remains a loss.
func (a *runAnalyzer) restoreCompactedRecords() {
	keys := a.runObservations.CompactedKeys
	lastOffsets := map[partitionKey]int64{}
	a.forEachPartition(func(at Partition, _ *partitionLedger) {
		if !a.spec.Topics[at.Topic].Config.IsCompacted() {
			return
		}
		for _, l := range a.runObservations.FinalLogsByPartition[at] {
			lastOffsets[partitionKey{at, keys[l.ID.ProducerIndex][l.ID.InstanceIndex][l.ID.SequenceNumber]}] = l.Offset
		}
	})
	for p := range keys {
		for instance := range keys[p] {
			records := a.producerLedgers[p].recordsByInstance[instance]
			for i := range records {
				r := &records[i]
				at := Partition{r.topicIndex, r.partition}
				last, found := lastOffsets[partitionKey{at, keys[p][instance][i]}]
				if found && r.status == sendAcked && r.offset < last {
					a.partitionLedgerOf(at).log.restore(r)
				}
			}
		}
	}
}

// restore puts a compacted record back at its offset. If several records were acknowledged at that
// offset, the last one is restored, because the others were truncated.
func (l *finalLog) restore(r *trackedRecord) {
	other := l.recordAt(r.offset)
	if r.offset >= l.startOffset && (other == nil || (other.isCompacted && other.completedAt < r.completedAt)) {
		l.records[r.offset-l.startOffset] = r
		r.isCompacted = true
	}
}

// isCompactedRange reports whether [from, to) has offsets, but none of their records is left in the log.
func (l *finalLog) isCompactedRange(from, to int64) bool {
	for offset := from; offset < to; offset++ {
		if r := l.recordAt(offset); r != nil && !r.isCompacted {
			return false
		}
	}
	return from < to
}

func (a *runAnalyzer) countSuperseded(topic uint16, groupMask uint32) {
	for g := range a.groupLedgers {
		if b := &a.groupLedgers[g]; groupMask&b.groupMaskBit != 0 {
			b.consumptionByTopic[topic].supersededCount++
		}
	}
}

// compactedLogBytes returns the size of all replicas of a topic, or 0 if it is not compacted.
func (a *runAnalyzer) compactedLogBytes(topic int) float64 {
	if t := &a.spec.Topics[topic]; t.Config.IsCompacted() {
		return float64(a.runObservations.LogBytesByTopic[t.Name])
	}
	return 0
}
