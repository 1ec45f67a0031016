package main

import (
	"crypto/rand"
	"encoding/binary"
)

// A valueHeader is the start of a record's value, in big-endian order, as in harness/load (value.go).
type valueHeader struct {
	Magic                 [4]byte
	Producer, Instance    uint16
	Sequence, ScheduledAt int64
}

// buildValue returns a scheduled record's value: its header, random bytes, and then zeros. In a
// scheduled record, Count is the length of the value, and the random bytes end at Generation.
func buildValue(record *entry) []byte {
	value := make([]byte, record.Count)
	header := valueHeader{
		[4]byte([]byte("ksim")), record.Producer, record.Instance, record.Sequence, record.ScheduledAt,
	}
	n, err := binary.Encode(value, binary.BigEndian, header)
	exitOnError(err)
	_, _ = rand.Read(value[n:record.Generation]) // Read never returns an error.
	return value
}

// describeValue returns an entry that identifies the record with the given value.
func describeValue(value []byte) entry {
	var h valueHeader
	_, err := binary.Decode(value, binary.BigEndian, &h)
	exitOnError(err)
	return entry{Producer: h.Producer, Instance: h.Instance, Sequence: h.Sequence, ScheduledAt: h.ScheduledAt}
}
