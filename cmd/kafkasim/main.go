// Kafkasim reads a scenario file and predicts how many records an Apache Kafka cluster loses, how
// long it stalls and how far its consumers lag. Run `kafkasim help` for a list of commands.
package main

import (
	"context"
	"io"
	"os"
	"runtime/debug"
	"time"

	"github.com/kafkasim/kafkasim/cmd/internal/diskcache"
	"github.com/kafkasim/kafkasim/cmd/internal/memory"
	"github.com/kafkasim/kafkasim/internal/scanner/repository/render"
	"github.com/kafkasim/kafkasim/models"
)

func main() {
	render.ServeIfChild()
	// Make fatal runtime errors, such as running out of memory, end the process with SIGABRT. By
	// default Go would exit with code 2, which kafkasim reserves for usage errors.
	debug.SetTraceback("crash")
	os.Exit(run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// run executes the command line in args with the real dependencies and returns the exit code.
func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	return newProgram().run(ctx, args, stdin, stdout, stderr)
}

// newProgram returns the program with its real dependencies.
func newProgram() program {
	return program{
		simulate:              models.Simulate,
		simulateRunRange:      models.SimulateRunRange,
		process:               memory.CurrentProcess(),
		measureOnRealKafka:    measureKafka,
		checkMeasurable:       checkMeasurable,
		findEngineSize:        findEngineSize,
		measureHealthyCluster: measureHealthy,
		getenv:                os.Getenv,
		cacheFolder:           diskcache.Folder(),
		signalEchoPeriod:      signalEchoPeriod,
		startGracePeriod:      func() <-chan time.Time { return time.After(interruptGracePeriod) },
	}
}
