package metadatalog_test

import (
	"encoding/binary"
	"hash/crc32"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafkasim/kafkasim/harness/metadatalog"
)

// testTimeAtMillis returns the time n milliseconds after the start of the test logs.
func testTimeAtMillis(n int64) time.Time { return time.UnixMilli(1_700_000_000_000 + n) }

// A metadataLogBuilder builds the bytes of a metadata log.
type metadataLogBuilder struct {
	data       []byte
	nextOffset int64
}

// appendRecords appends metadata records as one batch with a single timestamp.
func (l *metadataLogBuilder) appendRecords(at int64, values ...[]byte) {
	l.appendBatch(at, 0, nil, values...)
}

// appendBatch appends a record batch in which every record has the given key.
func (l *metadataLogBuilder) appendBatch(at int64, attributes int16, key []byte, values ...[]byte) {
	b := kmsg.RecordBatch{
		FirstOffset:          l.nextOffset,
		PartitionLeaderEpoch: 1,
		Magic:                2,
		Attributes:           attributes,
		LastOffsetDelta:      int32(len(values) - 1),
		FirstTimestamp:       testTimeAtMillis(at).UnixMilli(),
		MaxTimestamp:         testTimeAtMillis(at).UnixMilli(),
		ProducerID:           -1,
		ProducerEpoch:        -1,
		FirstSequence:        -1,
		NumRecords:           int32(len(values)),
	}
	for i, value := range values {
		r := kmsg.Record{OffsetDelta: int32(i), Key: key, Value: value}
		body := r.AppendTo(nil)[1:]
		r.Length = int32(len(body))
		b.Records = r.AppendTo(b.Records)
	}
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[8:], uint32(len(raw)-12))
	binary.BigEndian.PutUint32(raw[17:], crc32.Checksum(raw[21:], crc32.MakeTable(crc32.Castagnoli)))
	l.data = append(l.data, raw...)
	l.nextOffset += int64(len(values))
}

// A messageBuilder builds the bytes of a metadata record.
type messageBuilder struct{ data []byte }

func newMetadataRecord(key, version uint64) *messageBuilder {
	m := &messageBuilder{}
	return m.uvarint(1).uvarint(key).uvarint(version)
}

func (m *messageBuilder) uvarint(v uint64) *messageBuilder {
	m.data = binary.AppendUvarint(m.data, v)
	return m
}

func (m *messageBuilder) int8(v int8) *messageBuilder { m.data = append(m.data, byte(v)); return m }

func (m *messageBuilder) int16(v int16) *messageBuilder {
	m.data = binary.BigEndian.AppendUint16(m.data, uint16(v))
	return m
}

func (m *messageBuilder) int32(v int32) *messageBuilder {
	m.data = binary.BigEndian.AppendUint32(m.data, uint32(v))
	return m
}

func (m *messageBuilder) int64(v int64) *messageBuilder {
	m.data = binary.BigEndian.AppendUint64(m.data, uint64(v))
	return m
}

func (m *messageBuilder) compactString(s string) *messageBuilder {
	m.uvarint(uint64(len(s)) + 1)
	m.data = append(m.data, s...)
	return m
}

func (m *messageBuilder) uuid(id metadatalog.TopicID) *messageBuilder {
	m.data = append(m.data, id[:]...)
	return m
}

func (m *messageBuilder) compactInt32Array(list ...int32) *messageBuilder {
	m.uvarint(uint64(len(list)) + 1)
	for _, v := range list {
		m.int32(v)
	}
	return m
}

// A taggedField is an optional field at the end of a Kafka message.
type taggedField struct {
	tag   uint64
	value *messageBuilder
}

func newTaggedField(n uint64, value *messageBuilder) taggedField { return taggedField{n, value} }

func int32ArrayField(ids ...int32) *messageBuilder {
	return (&messageBuilder{}).compactInt32Array(ids...)
}

func int32Field(v int32) *messageBuilder { return (&messageBuilder{}).int32(v) }

func int8Field(v int8) *messageBuilder { return (&messageBuilder{}).int8(v) }

// finishWithTags appends the tagged fields and returns the encoded message.
func (m *messageBuilder) finishWithTags(fields ...taggedField) []byte {
	m.uvarint(uint64(len(fields)))
	for _, f := range fields {
		m.uvarint(f.tag).uvarint(uint64(len(f.value.data)))
		m.data = append(m.data, f.value.data...)
	}
	return m.data
}

func topicRecord(name string, id metadatalog.TopicID) []byte {
	return newMetadataRecord(2, 0).compactString(name).uuid(id).finishWithTags()
}

// partitionRecord returns a version 2 PartitionRecord, as written by Kafka 4.1 and later.
func partitionRecord(id metadatalog.TopicID, partition, leader int32, replicas ...int32) []byte {
	m := newMetadataRecord(3, 2).int32(partition).uuid(id).compactInt32Array(replicas...).compactInt32Array(
		replicas...,
	).compactInt32Array().compactInt32Array().int32(leader).int32(0).int32(0)
	m.uvarint(uint64(len(replicas)) + 1)
	for range replicas {
		m.uuid(metadatalog.TopicID{9})
	}
	return m.finishWithTags()
}

func partitionChangeRecord(id metadatalog.TopicID, partition int32, fields ...taggedField) []byte {
	return newMetadataRecord(5, 2).int32(partition).uuid(id).finishWithTags(fields...)
}

// registerBrokerRecord returns a RegisterBrokerRecord of the given version, from 0 to 4.
func registerBrokerRecord(version uint64, id int32, epoch int64, fenced bool) []byte {
	m := newMetadataRecord(0, version).int32(id)
	if version >= 2 {
		m.int8(0)
	}
	m.uuid(metadatalog.TopicID{7}).int64(epoch)
	m.uvarint(2).compactString("CLIENTS").compactString("127.0.0.1").int16(9092).int16(0).uvarint(0)
	m.uvarint(2).compactString("metadata.version").int16(7).int16(30).uvarint(0)
	m.uvarint(0) // Write a null string for the broker's rack.
	if fenced {
		m.int8(1)
	} else {
		m.int8(0)
	}
	if version >= 1 {
		m.int8(0)
	}
	if version < 3 {
		return m.finishWithTags()
	}
	return m.finishWithTags(newTaggedField(0, (&messageBuilder{}).uvarint(2).uuid(metadatalog.TopicID{9})))
}

func mustDecode(t *testing.T, log []byte) metadatalog.History {
	t.Helper()
	h, err := metadatalog.Decode(log)
	if err != nil {
		t.Fatal(err)
	}
	return h
}
