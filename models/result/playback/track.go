package playback

import (
	"encoding/json"
	"errors"
	"sort"
	"time"
)

// Millis is a time in milliseconds since the start of a scene.
type Millis int64

// MillisOf rounds a time down to milliseconds. Times before the start become 0.
func MillisOf[T ~int64](nanoseconds T) Millis {
	return Millis(max(0, time.Duration(nanoseconds).Milliseconds()))
}

// Duration returns the time since the start of the scene.
func (m Millis) Duration() time.Duration { return time.Duration(m) * time.Millisecond }

// A Track is a value that changes over time. Its points are in chronological order. The value is 0
// before the first point, and each point holds until the next one. In JSON, a track is a flat list
// in which times and values alternate.
type Track []Point

// A Point is one change of a Track.
type Point struct {
	At    Millis
	Value int64
}

// Set changes the value from the given time on. A time that is not after the last point replaces
// the value of that point.
func (t *Track) Set(at Millis, value int64) {
	if n := len(*t); n > 0 && (*t)[n-1].At >= at {
		at, *t = (*t)[n-1].At, (*t)[:n-1]
	}
	if value != t.Last() {
		*t = append(*t, Point{at, value})
	}
}

// SetFlag is Set with 1 for true and 0 for false.
func (t *Track) SetFlag(at Millis, isSet bool) {
	value := int64(0)
	if isSet {
		value = 1
	}
	t.Set(at, value)
}

// Last returns the final value.
func (t Track) Last() int64 {
	if len(t) == 0 {
		return 0
	}
	return t[len(t)-1].Value
}

// At returns the value at the given time.
func (t Track) At(at Millis) int64 {
	return t[:sort.Search(len(t), func(i int) bool { return t[i].At > at })].Last()
}

// Peak returns the first point with the highest value, or the zero Point if no value is positive.
func (t Track) Peak() (peak Point) {
	for _, p := range t {
		if p.Value > peak.Value {
			peak = p
		}
	}
	return peak
}

// MarshalJSON implements json.Marshaler.
func (t Track) MarshalJSON() ([]byte, error) {
	flat := make([]int64, 0, 2*len(t))
	for _, p := range t {
		flat = append(flat, int64(p.At), p.Value)
	}
	return json.Marshal(flat)
}

// UnmarshalJSON implements json.Unmarshaler.
func (t *Track) UnmarshalJSON(text []byte) error {
	var flat []int64
	if err := json.Unmarshal(text, &flat); err != nil {
		return err
	}
	*t = nil
	for i := 0; i < len(flat); i += 2 {
		if i+1 == len(flat) || (i > 0 && flat[i] <= flat[i-2]) {
			return errors.New("a track of the replay must list pairs of a time and a value, in chronological order")
		}
		*t = append(*t, Point{Millis(flat[i]), flat[i+1]})
	}
	return nil
}
