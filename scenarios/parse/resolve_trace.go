package parse

import (
	"errors"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
)

// resolveRateTrace returns the points of a rate trace, given inline or in a file, and the
// wall-clock time of the first point.
func (s *resolver) resolveRateTrace(c *rawRateCurve, n *node) (points []scenario.RatePoint, startTime string) {
	if c.traceColumn.isSet() && !c.traceFile.isSet() {
		s.errorf(c.traceColumn.node.Position, "column applies only together with file; remove it")
	}
	switch {
	case c.tracePoints.isSet() && c.traceFile.isSet():
		s.errorf(c.traceFile.node.Position, "file and points are both set; keep one")
	case !c.tracePoints.isSet() && !c.traceFile.isSet():
		s.errorf(n.Position,
			"a rate of shape trace needs a file, or points such as points: [{at: 0 s, rate: 100/s}, ...]")
	case c.tracePoints.valid:
		return s.resolveRatePoints(&c.tracePoints, "points"), ""
	case c.traceFile.valid && s.readFile == nil:
		s.markUnsupported(c.traceFile.node, "a trace file without access to files; use points instead")
	case c.traceFile.valid:
		source, err := s.readFile(c.traceFile.val)
		if err != nil {
			s.errorf(c.traceFile.node.Position, "file: %v", err)
			return nil, ""
		}
		t, err := importer.ParseTrace(source, c.traceColumn.val, c.meanRecordSize)
		if errors.Is(err, importer.ErrNoRecordSize) { // The invalid record_size has its own error.
			return nil, ""
		}
		if err != nil {
			s.errorf(c.traceFile.node.Position, "file: %s, %v", c.traceFile.val, err)
			return nil, ""
		}
		for _, note := range t.Notes {
			s.warn(diag.TraceNote, c.traceFile.node.Position, "%s: %s", c.traceFile.val, note)
		}
		for _, caveat := range append(t.Caveats, t.CaveatsIfTraceEndsEarly(s.spec.Duration)...) {
			s.warnCaveat(diag.TraceCaveat, c.traceFile.node.Position, "%s: %s", c.traceFile.val, caveat)
		}
		c.isTraceInBytes = t.IsSourceInBytes
		return t.Points, t.StartTime
	}
	return nil, ""
}

func (s *resolver) resolveRatePoints(list *yamlValue[[]yamlValue[rawRatePoint]], key string) []scenario.RatePoint {
	if !list.valid {
		return nil
	}
	if len(list.val) == 0 {
		s.errorf(list.node.Position, "%s is empty; add an entry, such as %s: [{at: 0 s, rate: 100/s}]", key, key)
	}
	var points []scenario.RatePoint
	for i := range list.val {
		f := &list.val[i].val
		if !f.at.valid {
			continue
		}
		if last := len(points) - 1; last >= 0 && f.at.val <= points[last].At {
			s.errorf(f.at.node.Position, "at: %s is not later than the previous entry at %s; sort the entries by time",
				format.ExactDuration(f.at.val), format.ExactDuration(points[last].At))
		}
		if len(points) == 0 && f.at.val != 0 {
			s.errorf(f.at.node.Position,
				"at: the first entry of %s is at %s; it must be at 0 s, so that the rate is defined from the start",
				key, format.ExactDuration(f.at.val))
		}
		points = append(points, scenario.RatePoint{At: f.at.val, Rate: f.rate.val})
	}
	return points
}
