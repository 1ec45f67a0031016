// Package image finds the container image that runs real Kafka. It prefers kafkasim/kafka, which
// `make kafka-image` builds, and falls back to apache/kafka.
package image

import (
	"context"
	"fmt"
	"strings"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"

	"github.com/kafkasim/kafkasim/harness/engine"
)

// Labels that `make kafka-image` sets on the images it builds.
const (
	buildRecipeLabel  = "kafkasim.recipe"
	kafkaVersionLabel = "kafkasim.kafka"
	javaClientsLabel  = "kafkasim.clients"
	streamsLabel      = "kafkasim.streams"
	shareLabel        = "kafkasim.share"
	mirrorLabel       = "kafkasim.mirror"
	tieredLabel       = "kafkasim.tiered"
)

// An Image is a Kafka container image that is present on the container engine.
type Image struct {
	Name             string   // image reference, such as kafkasim/kafka:4.3.1
	ID               string   // the image's digest on the engine
	KafkaVersion     string   // Kafka version in the image, such as 4.3.1; empty if unknown
	HasNetworkTools  bool     // true if SidecarImage contains ip, iptables and tc, which network faults need
	SidecarImage     string   // image for the network sidecar: one with network tools if available, otherwise Name
	JavaClientImage  string   // image that contains the Java clients; empty if there is none
	HasStreams       bool     // true if JavaClientImage contains Kafka Streams
	HasShareConsumer bool     // true if JavaClientImage contains the share consumer application
	HasMirrorMaker   bool     // true if JavaClientImage contains MirrorMaker 2
	Programs         Programs // the other client programs in JavaClientImage
	HasObjectStore   bool     // true if the image itself contains the plugin for tiered storage
}

// Resolve returns the image with the given name, pulling it if necessary. If name is empty, it uses
// kafkasim/kafka for the given Kafka version if that is present, and apache/kafka otherwise. The
// error explains how to obtain an image.
//
// The official image lacks the network fault tools and the Java clients. For such an image, Resolve
// uses a local kafkasim/kafka image, if there is one, for the sidecar and the Java clients.
func Resolve(ctx context.Context, docker client.APIClient, name, version string) (Image, error) {
	kafkasimImage := "kafkasim/kafka:" + version
	official := "apache/kafka:" + version
	kafkasimInfo, inspectErr := docker.ImageInspect(ctx, kafkasimImage)
	if inspectErr != nil && !errdefs.IsNotFound(inspectErr) {
		return Image{}, engine.ExplainError(inspectErr)
	}
	explicit := name != ""
	if !explicit {
		name = kafkasimImage
		if inspectErr != nil {
			name = official
		}
	}
	info, err := engine.EnsureImage(ctx, docker, name)
	switch {
	case err != nil && explicit:
		return Image{}, fmt.Errorf("cannot pull the image %s: %w", name, err)
	case err != nil:
		return Image{},
			fmt.Errorf("no image of Kafka %s is available: %s does not exist (build it with `make kafka-image "+
				"KAFKA_VERSION=%s`), and %s cannot be pulled: %w",
				version, kafkasimImage, version, official, err)
	}
	found := imageFromInspect(name, &info)
	if inspectErr == nil {
		other := imageFromInspect(kafkasimImage, &kafkasimInfo)
		if !found.HasNetworkTools {
			found.SidecarImage = kafkasimImage
			found.HasNetworkTools = other.HasNetworkTools
		}
		if found.JavaClientImage == "" {
			found.JavaClientImage = other.JavaClientImage
			found.HasStreams = other.HasStreams
			found.HasShareConsumer = other.HasShareConsumer
			found.Programs = other.Programs
			found.HasMirrorMaker = other.HasMirrorMaker
		}
	}
	return found, nil
}

// imageFromInspect builds an Image from the engine's inspect response.
func imageFromInspect(name string, info *client.ImageInspectResult) Image {
	found := Image{Name: name, ID: info.ID, KafkaVersion: versionFromTag(name), SidecarImage: name}
	if info.Config != nil {
		found.HasNetworkTools = info.Config.Labels[buildRecipeLabel] != ""
		found.HasObjectStore = info.Config.Labels[tieredLabel] != ""
		if info.Config.Labels[javaClientsLabel] != "" {
			found.JavaClientImage = name
			found.HasStreams = info.Config.Labels[streamsLabel] != ""
			found.HasShareConsumer = info.Config.Labels[shareLabel] != ""
			found.Programs = programsFromLabels(info.Config.Labels)
			found.HasMirrorMaker = info.Config.Labels[mirrorLabel] != ""
		}
		if version := info.Config.Labels[kafkaVersionLabel]; version != "" {
			found.KafkaVersion = version
		}
	}
	return found
}

// versionFromTag returns the Kafka version in an image name's tag, such as 4.3.1 for
// apache/kafka:4.3.1-rc0. It returns "" if the tag is not a version.
func versionFromTag(name string) string {
	slash := strings.LastIndexByte(name, '/')
	_, tag, _ := strings.Cut(name[slash+1:], ":")
	tag, _, _ = strings.Cut(tag, "@")
	tag, _, _ = strings.Cut(tag, "-")
	parts := strings.Split(tag, ".")
	if len(parts) != 3 {
		return ""
	}
	for _, part := range parts {
		if part == "" || strings.Trim(part, "0123456789") != "" {
			return ""
		}
	}
	return tag
}
