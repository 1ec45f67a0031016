package autoscale

import (
	"time"
)

const day = 24 * time.Hour

// scheduleKind describes an autoscaler that sets the group size by time of day, according to
// Config.Steps.
func scheduleKind() Kind {
	return Kind{
		Name:      "schedule",
		newScaler: func(config *Config, c ticker) Scaler { return &scheduleScaler{next: c.next, steps: config.Steps} },
	}
}

// scheduleScaler sets the group size according to the time of day.
type scheduleScaler struct {
	next  time.Duration
	steps []ScheduleStep // sorted by time of day
}

func (s *scheduleScaler) Next() time.Duration { return s.next }

func (s *scheduleScaler) Evaluate(*GroupState) Decision {
	timeOfDay := (s.next%day + day) % day
	nextStep := 0 // index of the first step still to come today
	for nextStep < len(s.steps) && s.steps[nextStep].At <= timeOfDay {
		nextStep++
	}
	current := s.steps[(nextStep+len(s.steps)-1)%len(s.steps)] // before today's first step, yesterday's last one applies
	if nextStep < len(s.steps) {
		s.next += s.steps[nextStep].At - timeOfDay
	} else {
		s.next += day + s.steps[0].At - timeOfDay
	}
	return Decision{Members: current.Members, DesiredMembers: current.Members}
}

// InitialMembers returns the initial size of a group that does not specify one: the scheduled size
// at midnight if there is a schedule, and the minimum otherwise.
func (c *Config) InitialMembers() int {
	if n := len(c.Steps); n > 0 && c.Steps[0].At > 0 {
		return c.Steps[n-1].Members
	} else if n > 0 {
		return c.Steps[0].Members
	}
	return c.Min
}
