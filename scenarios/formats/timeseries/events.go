package timeseries

import (
	"fmt"
	"strings"
	"time"

	"github.com/kafkasim/kafkasim/scenarios/formats/textfile"
)

// An Event is one row of a CSV file that lists events, such as broker failures. It holds the row's
// time and its other cells.
type Event struct {
	LineNumber int
	TimeText   string // the time cell as written in the file
	// time of the event: elapsed time or, if WallClock is set, time since 1970 or since midnight
	At         time.Duration
	WallClock  *ClockTime
	OtherCells []string // non-empty cells other than the time
}

// ReadEvents parses a CSV file as Read does, but allows rows in any order and repeated times. Each
// line may use a different separator.
func ReadEvents(source []byte) ([]Event, error) {
	separator, text := detectSeparator(textfile.Decode(source))
	if separator == ' ' { // Fall back to commas, because event times and names may contain spaces.
		separator = ','
	}
	s, err := readSheet(normalizeSeparators(text, separator), separator)
	if err != nil {
		return nil, err
	}
	for _, heading := range s.headings {
		// Reject a heading with digits, because it is a data row whose time was not recognized.
		if strings.ContainsAny(heading, "0123456789") {
			return nil, fmt.Errorf("expected a time but found %q, next to %q; write a time such as 3 h",
				s.headings[s.timeColumnIndex], heading)
		}
	}
	if len(s.rows) == 0 {
		return nil, nil
	}
	s.joinDateAndTimeColumns()
	times, isWallClock, err := s.parseTimes()
	if err != nil {
		return nil, err
	}
	events := make([]Event, len(times))
	for i, r := range s.rows {
		events[i] = Event{LineNumber: r.lineNumber, TimeText: r.cell(s.timeColumnIndex), At: times[i].at}
		if isWallClock {
			events[i].WallClock = &times[i].wallClock
		}
		for column, cell := range r.cells {
			if column != s.timeColumnIndex && cell != "" {
				events[i].OtherCells = append(events[i].OtherCells, cell)
			}
		}
	}
	return events, nil
}

// normalizeSeparators replaces the first tab, semicolon or comma with separator in every line that
// does not contain separator.
func normalizeSeparators(text string, separator rune) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.ContainsRune(line, separator) && !strings.HasPrefix(line, "#") {
			if pos := strings.IndexAny(line, "\t;,"); pos >= 0 {
				lines[i] = line[:pos] + string(separator) + line[pos+1:]
			}
		}
	}
	return strings.Join(lines, "\n")
}
