package metadatalog

import "encoding/binary"

// A protocolReader decodes Kafka protocol values from the front of a byte slice. After the first
// failed read, it sets its failed field and returns zero values.
type protocolReader struct {
	data   []byte
	failed bool
}

// bytes reads n bytes. A negative n encodes null, for which it returns nil.
func (r *protocolReader) bytes(n int64) []byte {
	if n < 0 {
		return nil
	}
	if r.failed || n > int64(len(r.data)) {
		r.failed = true
		r.data = nil
		return nil
	}
	taken := r.data[:n]
	r.data = r.data[n:]
	return taken
}

func (r *protocolReader) int8() int8 {
	if b := r.bytes(1); len(b) == 1 {
		return int8(b[0])
	}
	return 0
}

func (r *protocolReader) int16() int16 {
	if b := r.bytes(2); len(b) == 2 {
		return int16(binary.BigEndian.Uint16(b))
	}
	return 0
}

func (r *protocolReader) int32() int32 {
	if b := r.bytes(4); len(b) == 4 {
		return int32(binary.BigEndian.Uint32(b))
	}
	return 0
}

func (r *protocolReader) int64() int64 {
	if b := r.bytes(8); len(b) == 8 {
		return int64(binary.BigEndian.Uint64(b))
	}
	return 0
}

// uvarint reads an unsigned varint.
func (r *protocolReader) uvarint() uint64 {
	v, n := binary.Uvarint(r.data)
	if n <= 0 || r.failed {
		r.failed = true
		r.data = nil
		return 0
	}
	r.data = r.data[n:]
	return v
}

// varint reads a 32-bit zigzag varint, as used in records.
func (r *protocolReader) varint() int64 { return int64(int32(r.varlong())) }

// varlong reads a 64-bit zigzag varint.
func (r *protocolReader) varlong() int64 {
	v := r.uvarint()
	return int64(v>>1) ^ -int64(v&1)
}

// compactLength reads the length of a compact string, array or byte string, which is encoded as the
// length plus one. It returns -1 for null. A length that exceeds the remaining data makes the
// reader fail.
func (r *protocolReader) compactLength() int64 {
	n := int64(r.uvarint()) - 1
	if n > int64(len(r.data)) {
		r.failed = true
		r.data = nil
		return -1
	}
	return n
}

// compactString reads a compact string. It returns "" for null.
func (r *protocolReader) compactString() string { return string(r.bytes(r.compactLength())) }

// compactInt32Array reads a compact array of 32-bit integers. The result is nil only for null.
func (r *protocolReader) compactInt32Array() []int32 {
	n := r.compactLength()
	if n < 0 {
		return nil
	}
	list := make([]int32, 0, n)
	for range n {
		list = append(list, r.int32())
	}
	return list
}

// uuid reads a 16-byte UUID, such as a topic ID.
func (r *protocolReader) uuid() (id TopicID) {
	copy(id[:], r.bytes(int64(len(id))))
	return id
}

// readTaggedFields reads the tagged fields at the end of a message and calls visit for each. visit
// may ignore tags that it does not recognize.
func (r *protocolReader) readTaggedFields(visit func(tag uint64, field *protocolReader)) {
	for n := r.uvarint(); n > 0 && !r.failed; n-- {
		tag := r.uvarint()
		field := protocolReader{data: r.bytes(int64(r.uvarint()))}
		if r.failed {
			return
		}
		visit(tag, &field)
		if field.failed {
			r.failed = true
		}
	}
}
