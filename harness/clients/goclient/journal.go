package main

import (
	"cmp"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"time"
)

// The values of journal.EntryKind that this program writes.
const (
	kindReady       = 1
	kindAcked       = 3
	kindFailed      = 4
	kindAssigned    = 5
	kindRevoked     = 6
	kindPolled      = 8
	kindProcessed   = 9
	kindEnded       = 11
	kindReset       = 14
	kindLeaving     = 15
	kindPartitioned = 26
)

// The journal's codes for failures that have no Kafka error code.
const (
	codeOther            = -100
	codeTimedOut         = -101
	codeConnectionFailed = -105
	codeDataLoss         = -107
)

// unknown is the journal's value for a partition or offset that is not known.
const unknown = -1

// An entry is one event, in the little-endian layout of harness/journal, which documents the fields.
type entry struct {
	Kind, _                      uint8
	Code                         int16
	Producer, Instance, Topic, _ uint16
	Partition, Count, Generation int32
	At, Sequence, ScheduledAt    int64
	Offset, GeneratorDelay       int64
}

// A journal appends each entry with its own write call, so a killed process loses no entries. It is
// safe for concurrent use.
type journal struct{ file *os.File }

func openJournal(path string) (*journal, error) {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	return &journal{file}, err
}

// append writes an entry. An entry without a time gets the current time.
func (j *journal) append(e entry) {
	e.At = cmp.Or(e.At, time.Now().UnixNano())
	exitOnError(binary.Write(j.file, binary.LittleEndian, e))
}

// reportReady reports to the journal and to the parent process that the clients are connected.
func (j *journal) reportReady() {
	j.append(entry{Kind: kindReady})
	report("ready")
}

// appendOutcome writes the result of a send. sent is the record's entry in the schedule.
func (j *journal) appendOutcome(sent *entry, partition int32, offset int64, code int16) {
	e := sent.withKind(kindAcked)
	e.Partition, e.Offset = partition, offset
	if code != 0 {
		e.Kind, e.Code, e.Offset = kindFailed, code, 0
	}
	j.append(e)
}

// withKind returns an entry of another kind about the same record.
func (e *entry) withKind(kind uint8) entry {
	return entry{
		Kind:        kind,
		Producer:    e.Producer,
		Instance:    e.Instance,
		Topic:       e.Topic,
		Sequence:    e.Sequence,
		ScheduledAt: e.ScheduledAt,
	}
}

// errorCode converts an error of a library whose type for Kafka's error codes is K. It returns 0 for nil.
func errorCode[K interface {
	~int16 | ~int
	error
}](err error) int16 {
	if code, found := errors.AsType[K](err); found {
		return int16(code)
	}
	network, isNetwork := errors.AsType[net.Error](err)
	switch {
	case err == nil:
		return 0
	case isNetwork && network.Timeout():
		return codeTimedOut
	case isNetwork, errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return codeConnectionFailed
	}
	return codeOther
}
