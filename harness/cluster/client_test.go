package cluster

import (
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/harness/image"
)

// TestMissingJavaClientImageErrorShowsBuildCommand checks that the error explains how to build the image that
// Java clients need.
func TestMissingJavaClientImageErrorShowsBuildCommand(t *testing.T) {
	t.Parallel()
	c := &Cluster{options: Options{Image: image.Image{Name: "apache/kafka:4.2.1", KafkaVersion: "4.2.1"}}}
	if err := c.CheckJavaClientImage(); err == nil ||
		!strings.Contains(err.Error(), "`make kafka-image KAFKA_VERSION=4.2.1`") {
		t.Errorf("from the official image alone: %v", err)
	}
	c.options.Image.JavaClientImage = "kafkasim/kafka:4.2.1"
	if err := c.CheckJavaClientImage(); err != nil {
		t.Errorf("with the image that has them: %v", err)
	}
}
