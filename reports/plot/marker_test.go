package plot

import (
	"strings"
	"testing"
)

func TestMarkerLabelsDoNotOverlap(t *testing.T) {
	t.Parallel()
	p := NewPanel()
	p.X.Min = 0
	p.X.Max = 100
	p.Y.Min = 0
	p.Y.Max = 1
	var markers []Marker
	for _, at := range []float64{0, 10, 11, 12, 50, 51, 97, 98, 99} {
		markers = append(markers, instantMarker(at, "broker crash", violet))
	}
	lane := newLabelLane(p, append(markers, instantMarker(60, strings.Repeat("long ", 50), violet)),
		FigureWidth-2*marginPoints)
	if len(lane.labels) != len(markers)+1 {
		t.Fatalf("%d labels are placed, want %d", len(lane.labels), len(markers)+1)
	}
	for i, a := range lane.labels {
		if !(a.left >= 0) || !(a.right <= FigureWidth-2*marginPoints) {
			t.Errorf("%q reaches from %v to %v", a.text, a.left, a.right)
		}
		for _, b := range lane.labels[:i] {
			if a.row == b.row && a.left < b.right && !(b.left >= a.right) {
				t.Errorf("the labels at %v s and %v s overlap", a.marker.start, b.marker.start)
			}
		}
	}
}
