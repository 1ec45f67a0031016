// Package kafkatest parses the arguments of the datadriven scripts that test the state machines.
package kafkatest

import (
	"strconv"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/kafkasim/kafkasim/models/kafka"
)

// These helpers parse script command arguments for both internal and external test packages. An
// invalid argument fails the test.

// argValues returns the values of an argument such as m=(0,1) or m=0, or nil if it is absent.
func argValues(d *datadriven.TestData, key string) []string {
	for _, arg := range d.CmdArgs {
		if arg.Key == key {
			return arg.Vals
		}
	}
	return nil
}

// WordArg returns a single-word argument, or fallback if it is absent.
func WordArg(d *datadriven.TestData, key, fallback string) string {
	if words := argValues(d, key); len(words) > 0 {
		return words[0]
	}
	return fallback
}

// IntListArg returns an argument of one or more integers, or fallback if it is absent. Without a
// fallback, the argument is required.
func IntListArg(t *testing.T, d *datadriven.TestData, key string, fallback ...int) []int {
	t.Helper()
	words := argValues(d, key)
	if len(words) == 0 {
		if len(fallback) == 0 {
			d.Fatalf(t, "%s is missing", key)
		}
		return fallback
	}
	numbers := make([]int, len(words))
	for i, word := range words {
		numbers[i] = ParseInt(t, word)
	}
	return numbers
}

// IntArg returns an integer argument, or fallback if it is absent.
func IntArg(t *testing.T, d *datadriven.TestData, key string, fallback int) int {
	t.Helper()
	return IntListArg(t, d, key, fallback)[0]
}

// DurationArg returns a duration argument, or fallback if it is absent.
func DurationArg(t *testing.T, d *datadriven.TestData, key string, fallback time.Duration) time.Duration {
	t.Helper()
	if text := WordArg(d, key, ""); text != "" {
		return ParseDuration(t, text)
	}
	return fallback
}

// BrokersArg returns the broker ids in an argument such as broker=(1,3) or broker=1, or nil if it
// is absent.
func BrokersArg(t *testing.T, d *datadriven.TestData, key string) []kafka.BrokerID {
	t.Helper()
	var ids []kafka.BrokerID
	for _, word := range argValues(d, key) {
		ids = append(ids, kafka.BrokerID(ParseInt(t, word)))
	}
	return ids
}

// ParseInt parses an integer and fails the test if it is invalid.
func ParseInt(t *testing.T, text string) int {
	t.Helper()
	n, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// ParseDuration parses a Go duration and fails the test if it is invalid.
func ParseDuration(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatal(err)
	}
	return d
}
