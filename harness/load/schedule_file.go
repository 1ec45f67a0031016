package load

import (
	"errors"
	"fmt"
	"iter"
	"strconv"

	"github.com/kafkasim/kafkasim/harness/journal"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

// schedulePaths returns the files from which the instances of a producer in a container read their records. Other
// processes have none.
func (p *ClientProcessConfig) schedulePaths() (paths []string) {
	if p.Role != journal.RoleProducer || p.ClientLibrary() == scenario.FranzGo {
		return nil
	}
	for i := range p.Spec.Producers[p.Index].Instances {
		paths = append(paths, fmt.Sprintf("%s.schedule-%d", p.Journal, i))
	}
	return paths
}

func (p *ClientProcessConfig) writeSchedules() (err error) {
	paths := p.schedulePaths()
	for i, s := range newRecordSchedules(p.Spec, p.Index, p.Seed) {
		err = errors.Join(err, journal.WriteEntries(paths[i], p.scheduledEntries(s, i)))
	}
	return err
}

// scheduledEntries returns the records of an instance. Offset is the key or -1, Count is the length of the value, and
// GroupGeneration is the position in the value at which its random bytes end.
func (p *ClientProcessConfig) scheduledEntries(s *recordSchedule, instance int) iter.Seq[journal.Entry] {
	producer := &p.Spec.Producers[p.Index]
	noise := incompressibleFractionFor(producer)

	return func(yield func(journal.Entry) bool) {
		for o, more := s.next(); more; o, more = s.next() {
			key := int64(-1)
			if o.key != nil {
				key, _ = strconv.ParseInt(string(o.key), 10, 64) // Generated keys are always decimal numbers.
			}

			size := valueLengthForRecordSize(o.sizeBytes, len(o.key))
			entry := journal.Entry{
				Kind: journal.RecordSent,
				RecordID: journal.RecordID{
					ProducerIndex: uint16(p.Index), InstanceIndex: uint16(instance), SequenceNumber: o.sequence,
				},
				TopicIndex:           uint16(producer.Topic),
				ScheduledAtUnixNanos: p.unixNanosAt(o.dueAt),
				Offset:               key,
				Count:                int32(size),
				GroupGeneration:      int32(randomBytesEnd(size, noise)),
			}
			if !yield(entry) {
				return
			}
		}
	}
}
