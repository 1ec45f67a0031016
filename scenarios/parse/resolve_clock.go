package parse

import (
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/diag"
	"github.com/kafkasim/kafkasim/scenarios/formats/timeseries"
	"github.com/kafkasim/kafkasim/scenarios/importer"
	"github.com/kafkasim/kafkasim/scenarios/quantity"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/format"
	"github.com/kafkasim/kafkasim/sim/regex"
)

// clockTimePattern matches a time of day with an optional ISO date and time zone.
const clockTimePattern = `^ *(\d{4}-\d\d-\d\d[ T])?\d{1,2}:\d\d(:\d\d)? ?(Z|UTC|[-+]\d\d:\d\d|[aApP][mM])? *$`

// A clockValue is a point in time that was written as a wall-clock time. It becomes a time since the
// start of the run when the traces have been read.
type clockValue struct {
	dst     *yamlValue[time.Duration]
	label   string
	clock   timeseries.ClockTime
	isDaily bool // whether the time repeats every day
}

// pointInTimeDecoder decodes a time since the start of the run, or a wall-clock time such as 14:05.
// isDaily is true for a time that repeats every day.
func pointInTimeDecoder(dst *yamlValue[time.Duration], isDaily bool) decoder {
	elapsed := durationDecoder(dst, 0)
	return decoder{
		schema: func() *jsonSchema {
			clock := &jsonSchema{
				Type: "string", Pattern: clockTimePattern, typeName: "a time of day", example: `"14:05"`,
			}
			return &jsonSchema{OneOf: []*jsonSchema{elapsed.schema(), clock}}
		},
		decode: func(r *parser, label string, n *node) {
			if !isClockTime(n) {
				elapsed.decode(r, label, n)
				return
			}
			dst.node = n
			clock, err := timeseries.ParseClockTime(strings.TrimSpace(n.Text))
			if err != nil {
				r.errorf(n.Position, "%s: %s %v", label, quantity.Quote(n.Text), err)
				return
			}
			r.clockValues = append(r.clockValues, clockValue{dst, label, clock, isDaily})
		},
	}
}

var clockTimeRegex = regex.Lazy(clockTimePattern)

func isClockTime(n *node) bool {
	return strings.Contains(n.Text, ":") && clockTimeRegex().MatchString(n.Text)
}

// resolveClockValues converts each wall-clock time to a time since the start of the run. A time
// without a date is the first such time in the run. Without a known start, only daily times are
// valid, and they count from midnight.
func (s *resolver) resolveClockValues() {
	if len(s.clockValues) == 0 {
		return
	}
	start, err := timeseries.ParseClockTime(s.readStartClockTime())
	if err != nil {
		start = timeseries.ClockTime{}
	}
	for _, v := range s.clockValues {
		n := v.dst.node
		at := v.clock.TimeOfDaySince(start)
		if v.clock.Date != 0 && start.Date != 0 && !v.isDaily {
			at = elapsedBetween(start, v.clock)
		}
		switch {
		case v.isDaily:
			v.dst.set(n, at)
		case err != nil:
			s.errorf(n.Position,
				"%s: %s is a time of day, but only a traffic file with timestamps defines when the run starts; "+
					"write the time since the start, such as %s if the run starts at midnight", v.label,
				quantity.Quote(n.Text), format.ExactDuration(at))
		case at < 0 || (s.file.duration.valid && at >= s.file.duration.val):
			s.errorf(n.Position,
				"%s: %s is outside the run, which starts at %s and lasts %s; use a time within the run",
				v.label, quantity.Quote(n.Text), formatRunStart(start, v.clock.Date != 0),
				format.ExactDuration(s.file.duration.val))
		default:
			v.dst.set(n, at)
		}
	}
}

func formatRunStart(start timeseries.ClockTime, withDate bool) string {
	if withDate {
		return start.String()
	}
	return start.FormatTimeOfDay()
}

// readStartClockTime returns what Spec.StartClockTime returns once the producers are resolved.
// Resolving them reports the errors of their traces.
func (s *resolver) readStartClockTime() string {
	isRead := make(map[string]bool)
	for i := range s.file.producers.val {
		c := &s.file.producers.val[i].val.rateCurve.val
		if c.shape.val != scenario.TraceRate || !c.traceFile.valid || s.readFile == nil || isRead[c.traceFile.val] {
			continue
		}
		isRead[c.traceFile.val] = true
		source, err := s.readFile(c.traceFile.val)
		if err != nil || len(source) > importer.MaxTraceFileBytes {
			continue
		}
		if t, err := timeseries.Read(source); err == nil && t.Times().IsWallClock {
			return t.Times().ClockTime.String()
		}
	}
	return ""
}

// warnAboutScheduleOffset warns about a schedule step that is written as a duration although the
// run does not start at midnight, because 6 h then does not mean 06:00.
func (s *resolver) warnAboutScheduleOffset(at *yamlValue[time.Duration]) {
	start, err := timeseries.ParseClockTime(s.spec.StartClockTime())
	if err != nil || start.TimeOfDay < time.Minute || isClockTime(at.node) {
		return
	}
	s.warnCaveat(diag.ScheduleOffset, at.node.Position,
		"the steps of the schedule count from the start of the run at %s; for a time of day, write at: %q",
		start.FormatTimeOfDay(), timeseries.ClockTime{TimeOfDay: at.val}.FormatTimeOfDay())
}
