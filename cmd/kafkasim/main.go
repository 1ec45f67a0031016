// Kafkasim predicts what an Apache Kafka cluster loses, how long it stalls and
// how far its consumers lag, from a scenario file. `kafkasim help` lists what
// it can do.
package main

import (
	"context"
	"io"
	"os"
	"runtime/debug"

	"github.com/kafkasim/kafkasim/models"
)

func main() {
	// What Go cannot recover from, such as running out of memory, ends the process with SIGABRT
	// instead of exit code 2, which means wrong usage.
	debug.SetTraceback("crash")
	os.Exit(run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// run is the whole program: it carries out args and returns the exit code.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	return program{
		simulate: withinMemory(models.Simulate), simulatePart: partWithinMemory, measure: measureKafka, measurable: measurable, healthy: measureHealthy, getenv: os.Getenv,
	}.run(ctx, args, stdin, stdout, stderr)
}
