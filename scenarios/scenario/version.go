package scenario

import "fmt"

// Version is a Kafka release line. The numbers are hashed and must not change.
type Version int8

// Kafka release lines whose behaviour differs in the models (docs/kafka.md 0.1).
const (
	V37 Version = iota - 3
	V38
	V39
	_ // 0 is not a version
	V40
	V41
	V42
	V43
)

// lastMinorOf3 is the minor number of the last release line before 4.0.
const lastMinorOf3 = 9

// Numbers returns the major and minor number of v.
func (v Version) Numbers() (major, minor int) {
	if v.IsBefore(V40) {
		return 3, lastMinorOf3 - int(V39-v)
	}
	return 4, int(v - V40)
}

// String returns v as in "3.9".
func (v Version) String() string {
	major, minor := v.Numbers()
	return fmt.Sprintf("%d.%d", major, minor)
}

// IsBefore reports whether v is older than other.
func (v Version) IsBefore(other Version) bool { return v < other }
