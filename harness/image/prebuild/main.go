// Prebuild builds all images that kafkasim would otherwise build on first use. `make kafka-image` runs it.
package main

import (
	"context"
	"flag"
	"log"
	"os"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/harness/image"
)

func main() {
	version := flag.String("kafka", "", "the Kafka version, such as 4.3.1")
	flag.Parse()
	log.SetFlags(0)
	log.SetPrefix("kafka-image: ")
	ctx := context.Background()
	e, err := engine.Connect(ctx, os.Stderr)
	if err != nil {
		log.Fatal(err)
	}
	resolver := image.Resolver{
		Engine: e, KafkaVersion: *version, Log: os.Stderr, OnStep: func(step string) { log.Print(step) },
	}
	if err := resolver.BuildAll(ctx); err != nil {
		log.Fatal(err)
	}
}
