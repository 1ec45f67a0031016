package metadatalog

import (
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The layout of a record batch with magic 2 (DefaultRecordBatch.java), in bytes.
const (
	offsetAndLengthSize = 12 // A batch's length counts only the bytes after these two fields.
	attributesOffset    = 21 // The checksum covers the bytes from here on.
	batchHeaderSize     = 61
)

// Bit masks for the attributes field of a record batch.
const (
	compressionMask  = 7
	logAppendTimeBit = 8
	controlBatchBit  = 32
)

// errEndOfLog signals the end of the log, which may be in the middle of a batch.
var errEndOfLog = errors.New("the log ends")

// Decode parses the concatenated segments of __cluster_metadata-0, starting with the first. An
// incomplete batch at the end is ignored.
//
// Decode returns an error if a batch is corrupt or contains data that Kafka 4.x does not write. It
// also fails if a record refers to an unknown topic, partition or broker, which happens when the
// start of the log is missing.
func Decode(log []byte) (History, error) {
	d := decoder{topics: map[TopicID]*topicState{}, brokers: map[int32]*BrokerState{}}
	for at := 0; at < len(log); {
		n, err := d.decodeBatch(log[at:])
		if errors.Is(err, errEndOfLog) {
			break
		}
		if err != nil {
			return History{}, fmt.Errorf("metadata log, batch at byte %d: %w", at, err)
		}
		at += n
	}
	return d.history, nil
}

// A decoder replays a metadata log.
type decoder struct {
	history       History
	topics        map[TopicID]*topicState
	brokers       map[int32]*BrokerState
	lastTimestamp time.Time
}

// A topicState is the state of a topic after the records replayed so far.
type topicState struct {
	name       string
	partitions map[int32]*PartitionRegistration
}

// decodeBatch decodes one record batch and returns its size in bytes.
func (d *decoder) decodeBatch(b []byte) (int, error) {
	var batch kmsg.RecordBatch
	err := batch.ReadFrom(b)
	switch {
	case len(b) < batchHeaderSize:
		return 0, errEndOfLog
	case batch.Length == 0 && batch.FirstOffset == 0 && batch.Magic == 0:
		return 0, errEndOfLog // An all-zero header is preallocated space that has not been written yet.
	case batch.Length < batchHeaderSize-offsetAndLengthSize:
		return 0, fmt.Errorf("invalid length %d", batch.Length)
	case err != nil:
		return 0, errEndOfLog
	case batch.Magic != 2:
		return 0, fmt.Errorf("record format %d, not 2", batch.Magic)
	}

	size := offsetAndLengthSize + int(batch.Length)
	if crc32.Checksum(b[attributesOffset:size], crc32.MakeTable(crc32.Castagnoli)) != uint32(batch.CRC) {
		return 0, errors.New("its checksum is wrong")
	}
	if compression := batch.Attributes & compressionMask; compression != 0 {
		return 0, fmt.Errorf("unexpected compression type %d", compression)
	}

	records := kbin.Reader{Src: batch.Records}
	for range batch.NumRecords {
		start := records.Src
		records.VarintBytes() // Move to the next record.
		var record kmsg.Record
		if record.ReadFrom(start[:len(start)-len(records.Src)]) != nil || !records.Ok() {
			return 0, errors.New("a record cannot be read")
		}
		if err := d.applyRecord(&batch, &record); err != nil {
			return 0, err
		}
	}
	return size, nil
}

func (d *decoder) applyRecord(batch *kmsg.RecordBatch, record *kmsg.Record) error {
	at := time.UnixMilli(batch.FirstTimestamp + record.TimestampDelta64)
	if batch.Attributes&logAppendTimeBit != 0 {
		at = time.UnixMilli(batch.MaxTimestamp)
	}
	if at.Before(d.lastTimestamp) {
		at = d.lastTimestamp
	}
	d.lastTimestamp = at

	c := MetadataChange{At: at, Offset: batch.FirstOffset + int64(record.OffsetDelta)}
	if batch.Attributes&controlBatchBit != 0 {
		return d.decodeControlRecord(record, c)
	}
	if err := d.decodeMetadataRecord(record.Value, c); err != nil {
		return fmt.Errorf("record at offset %d: %w", c.Offset, err)
	}
	return nil
}

// decodeControlRecord ignores all types except the leader change, which a newly elected quorum leader writes first.
func (d *decoder) decodeControlRecord(record *kmsg.Record, c MetadataChange) error {
	const leaderChange = 2 // ControlRecordType.LEADER_CHANGE
	var key kmsg.ControlRecordKey
	if isValid := key.ReadFrom(record.Key) == nil; !isValid || key.Type != leaderChange {
		return nil
	}
	value := kbin.Reader{Src: record.Value}
	value.Int16() // Skip the version. All versions start with the leader's ID.
	c.Kind = ControllerElected
	c.NodeID = value.Int32()
	if !value.Ok() {
		return fmt.Errorf("the election at offset %d cannot be read", c.Offset)
	}
	d.addChange(c)
	return nil
}

func (d *decoder) addChange(c MetadataChange) { d.history.Changes = append(d.history.Changes, c) }
