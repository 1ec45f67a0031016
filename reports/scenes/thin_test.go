package scenes

import (
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/models/result"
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
	thin(s, 100, result.Period{})
	got := s.Groups[1].Lag
	if len(got) > 50 || got.Peak() != lag.Peak() || got.Last() != lag.Last() || got.At(777) != lag.At(777) {
		t.Errorf("got %d points: %v", len(got), got)
	}
}

func TestThinningKeepsTheResolutionOfACloseUp(t *testing.T) {
	t.Parallel()
	s := &playback.Scene{End: 100_000}
	for at := range s.End {
		s.Totals.Lag.Set(at, 1+int64(at%97))
	}
	thin(s, 100, result.Period{From: 50 * time.Second, To: 51 * time.Second})

	inCloseUp := 0
	for _, p := range s.Totals.Lag {
		if p.At >= 50_000 && p.At < 51_000 {
			inCloseUp++
		}
	}
	if inCloseUp < 90 {
		t.Errorf("the close-up has %d points, want one for each of about 100 periods", inCloseUp)
	}
}
