package load

import (
	"encoding/binary"
	"errors"
	"math/bits"

	"github.com/kafkasim/kafkasim/harness/journal"
)

// recordValueMagic is the prefix "ksim" that starts the value of every record that the harness produces.
const recordValueMagic = 0x6b73696d

// recordValueHeaderBytes is the size in bytes of the header of a record value: the magic prefix, the
// record ID and the scheduled send time. No value can be smaller.
const recordValueHeaderBytes = 24

// EncodeRecordValue returns a record value of the given size, but at least 24 bytes. The value
// starts with the record's ID and its scheduled send time in Unix nanoseconds. It continues with
// enough random bytes to make the given fraction of it incompressible, and ends with zeros.
func EncodeRecordValue(id journal.RecordID, scheduledAt int64, size int, incompressibleFraction float64) []byte {
	value := make([]byte, max(recordValueHeaderBytes, size))
	order := binary.BigEndian
	order.PutUint32(value, recordValueMagic)
	order.PutUint16(value[4:], id.ProducerIndex)
	order.PutUint16(value[6:], id.InstanceIndex)
	order.PutUint64(value[8:], id.SequenceNumber)
	order.PutUint64(value[16:], uint64(scheduledAt))
	fillRandom(value[recordValueHeaderBytes:randomBytesEnd(len(value), incompressibleFraction)],
		uint64(id.ProducerIndex)<<48^uint64(id.InstanceIndex)<<32^id.SequenceNumber)
	return value
}

// randomBytesEnd returns the position in a record value at which the random bytes must end for the
// given fraction of the value to be incompressible. Half of the value's header counts as
// incompressible; the other half compresses because consecutive IDs and times are similar.
func randomBytesEnd(size int, incompressibleFraction float64) int {
	if incompressibleFraction >= 1 {
		return size
	}
	return min(size, recordValueHeaderBytes+max(0, int(incompressibleFraction*float64(size))-recordValueHeaderBytes/2))
}

// fillRandom fills b with pseudorandom bytes from a seed that is unique to the record. It uses
// SplitMix64 (Steele, Lea, Flood: Fast splittable pseudorandom number generators, OOPSLA 2014).
func fillRandom(b []byte, seed uint64) {
	x := bits.RotateLeft64(seed*0x9e3779b97f4a7c15, 31)
	for len(b) > 0 {
		x += 0x9e3779b97f4a7c15
		z := (x ^ x>>30) * 0xbf58476d1ce4e5b9
		z = (z ^ z>>27) * 0x94d049bb133111eb
		var word [8]byte
		binary.LittleEndian.PutUint64(word[:], z^z>>31)
		b = b[copy(b, word[:]):]
	}
}

// DecodeRecordValue returns the record ID and scheduled time from a value created by EncodeRecordValue.
func DecodeRecordValue(value []byte) (id journal.RecordID, scheduledAt int64, err error) {
	order := binary.BigEndian
	if len(value) < recordValueHeaderBytes || order.Uint32(value) != recordValueMagic {
		return id, 0, errors.New("load: the record was not written by kafkasim")
	}
	id = journal.RecordID{
		ProducerIndex:  order.Uint16(value[4:]),
		InstanceIndex:  order.Uint16(value[6:]),
		SequenceNumber: order.Uint64(value[8:]),
	}
	return id, int64(order.Uint64(value[16:])), nil
}

// recordOverheadBytes returns the bytes that a record occupies in a batch in addition to its key and
// value: the lengths, attributes, timestamp delta, offset delta and header count, as varints. It
// assumes Kafka's record format 2 and a batch of a few dozen records.
func recordOverheadBytes(size, keyLen int) int {
	const attributes, timeDelta, offsetDelta, headers = 1, 1, 1, 1
	return varintSize(size) + attributes + timeDelta + offsetDelta + varintSize(keyLen) + varintSize(size) + headers
}

// varintSize returns the size in bytes of n encoded as a zigzag varint.
func varintSize(n int) int {
	return (bits.Len64(uint64(n)<<1|1) + 6) / 7
}

// valueLengthForRecordSize returns the value length that gives a record the serialized size specified in the
// scenario.
func valueLengthForRecordSize(size, keyLen int) int {
	return max(recordValueHeaderBytes, size-recordOverheadBytes(size, keyLen)-keyLen)
}
