package metadatalog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"time"
)

// Byte positions of the header fields in a Kafka record batch with magic 2
// (DefaultRecordBatch.java). A batch starts with its base offset and its length, and the length
// counts only the bytes after those two fields.
const (
	batchLengthOffset   = 8
	batchMagicOffset    = 16
	crcOffset           = 17
	attributesOffset    = 21
	baseTimestampOffset = 27
	recordCountOffset   = 57
	batchHeaderSize     = 61
	offsetAndLengthSize = 12
)

// Bit masks for the attributes field of a record batch.
const (
	compressionMask  = 7
	logAppendTimeBit = 8
	controlBatchBit  = 32
)

// leaderChangeControlType is the type of the control record that a newly elected quorum leader writes
// first (ControlRecordType.LEADER_CHANGE).
const leaderChangeControlType = 2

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
	if len(b) < batchHeaderSize {
		return 0, errEndOfLog
	}
	order := binary.BigEndian
	length := int64(int32(order.Uint32(b[batchLengthOffset:])))
	if length == 0 && order.Uint64(b) == 0 && b[batchMagicOffset] == 0 {
		// An all-zero header is preallocated space that has not been written yet, so the log ends here.
		return 0, errEndOfLog
	}
	if length < batchHeaderSize-offsetAndLengthSize {
		return 0, fmt.Errorf("invalid length %d", length)
	}
	if offsetAndLengthSize+length > int64(len(b)) {
		return 0, errEndOfLog
	}
	batchSize := offsetAndLengthSize + int(length)
	b = b[:batchSize]
	if b[batchMagicOffset] != 2 {
		return 0, fmt.Errorf("record format %d, not 2", b[batchMagicOffset])
	}
	crc := crc32.Checksum(b[attributesOffset:], crc32.MakeTable(crc32.Castagnoli))
	if crc != order.Uint32(b[crcOffset:]) {
		return 0, errors.New("its checksum is wrong")
	}
	attributes := order.Uint16(b[attributesOffset:])
	if attributes&compressionMask != 0 {
		return 0, fmt.Errorf("unexpected compression type %d", attributes&compressionMask)
	}
	batch := batchHeader{
		baseOffset:      int64(order.Uint64(b)),
		isControl:       attributes&controlBatchBit != 0,
		timestampMillis: int64(order.Uint64(b[baseTimestampOffset:])),
		isLogAppendTime: attributes&logAppendTimeBit != 0,
	}
	if batch.isLogAppendTime {
		// with LogAppendTime, the batch's max timestamp applies to every record
		batch.timestampMillis = int64(order.Uint64(b[baseTimestampOffset+8:]))
	}
	r := protocolReader{data: b[batchHeaderSize:]}
	for range int32(order.Uint32(b[recordCountOffset:])) {
		if err := d.decodeRecord(&r, batch); err != nil {
			return 0, err
		}
	}
	return batchSize, nil
}

// A batchHeader holds the fields that all records of a batch share.
type batchHeader struct {
	baseOffset      int64
	timestampMillis int64 // timestamp of the batch, in Unix milliseconds
	isLogAppendTime bool  // true if the batch uses LogAppendTime, so that all its records have the same timestamp
	isControl       bool
}

// decodeRecord decodes one record of a batch (DefaultRecord.java).
func (d *decoder) decodeRecord(r *protocolReader, batch batchHeader) error {
	size := r.varint()
	body := protocolReader{data: r.bytes(size)}
	if r.failed {
		return errors.New("a record is longer than its batch")
	}
	body.int8() // Skip the record's attributes byte, which Kafka does not use.
	timestampDelta := body.varlong()
	offset := batch.baseOffset + body.varint()
	key := body.bytes(body.varint())
	value := body.bytes(body.varint())
	if body.failed {
		return errors.New("a record cannot be read")
	}
	if batch.isLogAppendTime {
		timestampDelta = 0
	}
	at := time.UnixMilli(batch.timestampMillis + timestampDelta)
	if at.Before(d.lastTimestamp) {
		at = d.lastTimestamp
	}
	d.lastTimestamp = at
	if batch.isControl {
		return d.decodeControlRecord(key, value, MetadataChange{At: at, Offset: offset})
	}
	if err := d.decodeMetadataRecord(value, MetadataChange{At: at, Offset: offset}); err != nil {
		return fmt.Errorf("record at offset %d: %w", offset, err)
	}
	return nil
}

// decodeControlRecord decodes a control record. All types except leader changes are ignored.
func (d *decoder) decodeControlRecord(key, value []byte, c MetadataChange) error {
	k := protocolReader{data: key}
	k.int16() // Skip the version field of the control record's key.
	if kind := k.int16(); k.failed || kind != leaderChangeControlType {
		return nil
	}
	v := protocolReader{data: value}
	v.int16() // skip the version of the leader change message
	c.Kind = ControllerElected
	c.NodeID = v.int32()
	if v.failed {
		return fmt.Errorf("the election at offset %d cannot be read", c.Offset)
	}
	d.addChange(c)
	return nil
}

func (d *decoder) addChange(c MetadataChange) { d.history.Changes = append(d.history.Changes, c) }
