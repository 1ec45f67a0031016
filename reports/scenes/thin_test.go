package scenes

import (
	"testing"

	"github.com/kafkasim/kafkasim/models/result/playback"
)

func TestThinningKeepsPeaksEndsAndValuesAtEvents(t *testing.T) {
	t.Parallel()
	var lag playback.Track
	for at := range playback.Millis(10_000) {
		lag.Set(at, 1+int64(at%97))
	}
	lag[4321].Value = 500
	s := &playback.Scene{
		End: 10_000, Events: []playback.Event{{At: 777}}, Groups: []playback.Group{{Lag: lag}, {Lag: lag}},
	}
	thin(s, 100)
	got := s.Groups[1].Lag
	if len(got) > 50 || got.Peak() != lag.Peak() || got.Last() != lag.Last() || got.At(777) != lag.At(777) {
		t.Errorf("got %d points: %v", len(got), got)
	}
}
