package timeseries

import (
	"fmt"
	"strings"
	"time"
)

// An Event is a time and what a file says beside it.
type Event struct {
	Line  int
	Time  string        // as written
	At    time.Duration // what has passed since the start, or since 1970 or midnight where a clock Shows it
	Shows *Moment
	Cells []string // the others
}

// ReadEvents reads a CSV file like Read, whose rows may have any order, and times that come
// more than once. Each line may have a separator of its own.
func ReadEvents(source []byte) ([]Event, error) {
	separator, text := separatorOf(Decode(source))
	if separator == ' ' { // is in times and names
		separator = ','
	}
	s, err := readSheet(evenly(text, separator), separator)
	if err != nil {
		return nil, err
	}
	for _, heading := range s.headings {
		if strings.ContainsAny(heading, "0123456789") { // it has lost a row
			return nil, fmt.Errorf("%q stands where a time is needed, beside %q; write it as in 3 h", s.headings[s.clock], heading)
		}
	}
	if len(s.rows) == 0 {
		return nil, nil
	}
	s.joinTimes()
	all, clock, err := s.instants()
	if err != nil {
		return nil, err
	}
	events := make([]Event, len(all))
	for i, r := range s.rows {
		events[i] = Event{Line: r.line, Time: r.cell(s.clock), At: all[i].at}
		if clock {
			events[i].Shows = &all[i].shows
		}
		for column, cell := range r.cells {
			if column != s.clock && cell != "" {
				events[i].Cells = append(events[i].Cells, cell)
			}
		}
	}
	return events, nil
}

// evenly gives the lines that lack a text's separator that one for their own.
func evenly(text string, separator rune) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.ContainsRune(line, separator) && !strings.HasPrefix(line, "#") {
			if own := strings.IndexAny(line, "\t;,"); own >= 0 {
				lines[i] = line[:own] + string(separator) + line[own+1:]
			}
		}
	}
	return strings.Join(lines, "\n")
}
