// Package image provides the container images that run real Kafka and its clients. It builds them
// inside the container engine on first use, from the sources in harness/clients.
package image

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
)

const (
	kafkaRepository   = "kafkasim/kafka"
	kafkaVersionLabel = "kafkasim.kafka"
)

// An Image is the brokers' image, together with those of their sidecars and clients. All are present
// on the container engine.
type Image struct {
	Name            string // image reference, such as apache/kafka:4.3.1
	KafkaVersion    string // Kafka version in the image, such as 4.3.1; empty if unknown
	HasObjectStore  bool   // true if the image contains the plugin for tiered storage
	SidecarImage    string // image for the network sidecar: one with network tools if available, otherwise Name
	HasNetworkTools bool   // true if SidecarImage contains iptables, which network faults need

	programImages [programCount]string
}

// ClientImage returns the image that runs a library other than franz-go, or "" if there is none.
func (i *Image) ClientImage(library scenario.Client) string {
	return i.programImages[programOf(library)]
}

// An Engine stores and builds images. *engine.Engine implements it.
type Engine interface {
	Client() client.APIClient
	BuildImage(context.Context, testcontainers.ImageBuildInfo) (string, error)
}

// A Resolver finds, pulls and builds images.
type Resolver struct {
	Engine       Engine
	KafkaVersion string       // such as 4.3.1
	BrokerImage  string       // "" for kafkasim's own image
	Log          io.Writer    // receives a warning for each fallback
	OnStep       func(string) // receives the description of each slow step
}

// Resolve returns the images for the brokers and for the given libraries, which run in containers. If
// kafkasim's own Kafka image is unavailable and no Java client is needed, the brokers use apache/kafka.
func (r *Resolver) Resolve(ctx context.Context, libraries []scenario.Client) (Image, error) {
	if err := r.pull(ctx, r.BrokerImage); err != nil {
		return Image{}, err
	}
	own, err := r.findProgram(ctx, JavaProgram)
	name := cmp.Or(r.BrokerImage, own, "apache/kafka:"+r.KafkaVersion)
	if err != nil {
		if slices.Contains(libraries, scenario.Java) || r.pull(ctx, name) != nil {
			return Image{}, err
		}
		_, _ = fmt.Fprintf(r.Log, "warning: using %s, without Java clients and network faults: %v\n", name, err)
	}
	found := Image{
		Name:            name,
		KafkaVersion:    cmp.Or(r.readLabel(ctx, name, kafkaVersionLabel), versionFromTag(name)),
		HasObjectStore:  name == own,
		SidecarImage:    cmp.Or(own, name),
		HasNetworkTools: own != "",
		programImages:   [programCount]string{JavaProgram: own},
	}
	for _, library := range libraries {
		program := programOf(library)
		if found.programImages[program] != "" {
			continue
		}
		if found.programImages[program], err = r.findProgram(ctx, program); err != nil {
			return Image{}, err
		}
	}
	return found, nil
}

// pull pulls an image unless it is present or name is empty.
func (r *Resolver) pull(ctx context.Context, name string) error {
	if name == "" {
		return nil
	}
	r.OnStep("pulling the image " + name)
	if _, err := engine.EnsureImage(ctx, r.Engine.Client(), name); err != nil {
		return fmt.Errorf("cannot pull the image %s: %w", name, err)
	}
	return nil
}

// findProgram returns an image that contains a program: BrokerImage, or else the one built from the
// current sources, or else one that is tagged with only the Kafka version (docs/real-kafka.md).
func (r *Resolver) findProgram(ctx context.Context, program Program) (string, error) {
	label := recipes[program].label
	if r.BrokerImage != "" && r.readLabel(ctx, r.BrokerImage, label) != "" {
		return r.BrokerImage, nil
	}
	name, err := r.ensureBuilt(ctx, program)
	if err == nil {
		return name, nil
	}
	fallback := kafkaRepository + ":" + r.KafkaVersion
	if r.readLabel(ctx, fallback, label) == "" {
		return "", cmp.Or(ctx.Err(), err)
	}
	_, _ = fmt.Fprintf(r.Log, "warning: using %s, whose clients may be outdated: %v\n", fallback, err)
	return fallback, nil
}

// readLabel returns the value of an image's label, or "" if the image or the label is missing.
func (r *Resolver) readLabel(ctx context.Context, name, label string) string {
	info, err := r.Engine.Client().ImageInspect(ctx, name)
	if err != nil || info.Config == nil {
		return ""
	}
	return info.Config.Labels[label]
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
