package backlog

import (
	"reflect"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/sim/stats"
)

func TestUniformBufferGivesTheSameSketchesAsDirectCalls(t *testing.T) {
	var direct, buffered [2]stats.Sketch
	var buffer UniformBuffer
	// Calls repeat, differ in a single argument, and outnumber the slots.
	for i := range 10_000 {
		k := i / 3 % 2
		records := 2.6 + float64(i/6%2)
		from := time.Duration(i/12%100) * time.Millisecond
		to := time.Duration(1+i/1200) * time.Second
		if i%5 == 0 {
			k = 0
		}
		AddUniformDistribution(&direct[k], from, to, records)
		buffer.Add(&buffered[k], from, to, records)
	}
	buffer.Flush()
	buffer.Flush()
	for k := range direct {
		if !reflect.DeepEqual(buffered[k], direct[k]) {
			t.Errorf("sketch %d has %d records with a sum of %g, want %d and %g, in the same buckets",
				k, buffered[k].Count(), buffered[k].Sum(), direct[k].Count(), direct[k].Sum())
		}
	}
}
