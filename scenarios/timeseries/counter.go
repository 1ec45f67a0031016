package timeseries

import (
	"fmt"
	"math"
	"time"
)

// counted makes a rate of values that have grown since a process began, as a counter does.
// That it is one says its heading, or that no cluster has such a rate. Where it only may be one,
// or the number of a row's records, there is a doubt.
func (m *Meaning) counted(heading string, at []time.Duration, values []float64) ([]float64, error) {
	often, most := 1e6, 1e9 // records a second
	if m.Unit == Bytes {
		often, most = 1e10, 1e13
	}
	grows, least, highest := growing(values)
	switch {
	case m.Running && len(values) == 1:
		return nil, fmt.Errorf("%q is a counter, and one value of it tells no rate; save it at several times, or rate(%s[5m])", heading, heading)
	case m.Running && grows || least < highest && grows && highest > most:
		m.Per = time.Second
		m.Note = fmt.Sprintf("%q is a counter, so its rate is what it grows by; a fall is a restart", heading)
		return growth(at, values), nil
	case m.Running && !grows:
		m.Doubt = fmt.Sprintf("%q is called like a counter and falls, so its numbers are taken as records a second; write it as in records/s", heading)
	case grows && least < highest && least > often:
		m.Doubt = fmt.Sprintf("%q only grows, from %.3g to %.3g: if it is a counter, end its heading with _total; it is taken as a rate", heading, least, highest)
	case m.Count && m.Doubt == "":
		m.Doubt = fmt.Sprintf("%q may be the number of a row's records, and is taken as records a second; write the time that it is of, as in records/min", heading)
	}
	return values, nil
}

// growing says whether values are those of a counter: they grow and, when a process is
// restarted, begin anew far below.
func growing(values []float64) (is bool, least, highest float64) {
	before, rises, falls, restarts := math.NaN(), 0, 0, 0
	least = math.Inf(1)
	for _, value := range values {
		switch {
		case math.IsNaN(value):
			continue
		case value > before:
			rises++
		case value < before/2:
			restarts++
		case value < before:
			falls++
		}
		before, least, highest = value, min(least, value), max(highest, value)
	}
	return falls == 0 && restarts <= rises, least, highest
}

// growth is by how much a counter has grown each second since the value before. The first has
// none, and gets that of the second.
func growth(at []time.Duration, values []float64) []float64 {
	rates := make([]float64, len(values))
	before, first := -1, -1
	for i, value := range values {
		rates[i] = math.NaN()
		if math.IsNaN(value) {
			continue
		}
		if before >= 0 {
			grown := value - values[before]
			if grown < 0 { // it began anew
				grown = value
			}
			rates[i] = grown / (at[i] - at[before]).Seconds()
			if first >= 0 {
				rates[first], first = rates[i], -1
			}
		} else {
			first = i
		}
		before = i
	}
	return rates
}
