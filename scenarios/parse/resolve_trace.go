package parse

import (
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	maxTracePoints = 100_000
	maxTraceSource = 8 << 20 // bytes
)

// trace makes the points of a trace, from the file itself or from another, and says what the
// clock shows at the first one.
func (s *resolver) trace(c *fileCurve, at *node) (points []scenario.RatePoint, begins string) {
	if c.column.given() && !c.file.given() {
		s.problem(c.column.node.at, "column is one of a file, and there is none; remove it")
	}
	switch {
	case c.points.given() && c.file.given():
		s.problem(c.file.node.at, "file and points are both given; keep one")
	case !c.points.given() && !c.file.given():
		s.problem(at.at, "a rate of shape trace needs points, as in points: [{at: 0 s, rate: 100/s}, ...], or a file")
	case c.points.known:
		return s.ratePoints(&c.points, "points"), ""
	case c.file.known && s.read == nil:
		s.unsupported(c.file.node, "a trace from a file where files cannot be read; write points instead")
	case c.file.known:
		source, err := s.read(c.file.is)
		if err != nil {
			s.problem(c.file.node.at, "file: %v", err)
			return nil, ""
		}
		t, err := parseTrace(source, c.column.is, c.record)
		if err != nil {
			s.problem(c.file.node.at, "file: %s, %v", c.file.is, err)
			return nil, ""
		}
		for _, note := range t.notes {
			s.warn(c.file.node.at, "%s: %s", c.file.is, note)
		}
		for _, doubt := range append(t.doubts, t.short(s.spec.Duration)...) {
			s.doubt(c.file.node.at, "%s: %s", c.file.is, doubt)
		}
		c.fileInBytes = t.inBytes
		return t.points, t.begins
	}
	return nil, ""
}

func (s *resolver) ratePoints(list *value[[]value[fileRatePoint]], key string) []scenario.RatePoint {
	if !list.known {
		return nil
	}
	if len(list.is) == 0 {
		s.problem(list.node.at, "%s has no entry; add one, as in %s: [{at: 0 s, rate: 100/s}]", key, key)
	}
	var points []scenario.RatePoint
	for i := range list.is {
		f := &list.is[i].is
		if !f.at.known {
			continue
		}
		if last := len(points) - 1; last >= 0 && f.at.is <= points[last].At {
			s.problem(f.at.node.at, "at: %s is not after the %s of the entry before it; put them in order", quantity.FormatDuration(f.at.is), quantity.FormatDuration(points[last].At))
		}
		if len(points) == 0 && f.at.is != 0 {
			s.problem(f.at.node.at, "at: the first entry of %s is at %s; it must be at 0 s, so that there is a rate from the start", key, quantity.FormatDuration(f.at.is))
		}
		points = append(points, scenario.RatePoint{At: f.at.is, Rate: f.rate.is})
	}
	return points
}
