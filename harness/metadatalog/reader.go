package metadatalog

import "github.com/twmb/franz-go/pkg/kbin"

// A protocolReader adds the composite types of metadata records to kbin.Reader. After the first failed read, Ok
// returns false, and all reads return zero values.
type protocolReader struct{ kbin.Reader }

func newProtocolReader(data []byte) *protocolReader { return &protocolReader{kbin.Reader{Src: data}} }

// compactInt32Array reads a compact array of 32-bit integers. The result is nil only for null.
func (r *protocolReader) compactInt32Array() []int32 {
	n := r.CompactArrayLen()
	if n < 0 {
		return nil
	}
	list := make([]int32, n)
	for i := range list {
		list[i] = r.Int32()
	}
	return list
}

// readTaggedFields reads the tagged fields at the end of a message and calls visit for each. visit
// may ignore tags that it does not recognize.
func (r *protocolReader) readTaggedFields(visit func(tag uint32, field *protocolReader)) {
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		tag := r.Uvarint()
		field := newProtocolReader(r.Span(int(r.Uvarint())))
		visit(tag, field)
		if !field.Ok() {
			r.Reader = field.Reader // The message fails with its field.
		}
	}
}
