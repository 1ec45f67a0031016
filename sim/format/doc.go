// Package format turns values into text: numbers, percentages, durations, times, sizes, rates,
// prices, counts and lists. All messages, reports and generated files use it, so look here before
// writing a formatter. Code that describes a domain object stays with that object and calls this
// package.
//
// The name of a function gives its style:
//
//	Number, Duration, Bytes, Quantity   up to four significant digits, in a suitable unit
//	Rounded…                            two or three digits, for sentences and tables
//	Approximate…, Coarse…               about two digits, for verdicts and errors of estimates
//	Whole…                              no decimals
//	Exact…                              every digit, so that the text parses to the same value
//
// A function that starts with Round returns a number instead of text. Values are in base units:
// seconds, bytes, bytes per second, and fractions of 1.
package format

// Missing is shown in place of a value that is unknown.
const Missing = "–"
