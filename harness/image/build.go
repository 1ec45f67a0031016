package image

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"time"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/client"
	"github.com/testcontainers/testcontainers-go"

	"github.com/kafkasim/kafkasim/harness/clients"
	"github.com/kafkasim/kafkasim/harness/engine"
	"github.com/kafkasim/kafkasim/scenarios/scenario"
	"github.com/kafkasim/kafkasim/sim/regex"
)

const (
	buildTimeout     = 30 * time.Minute // for one image, including its downloads
	reportedLogLines = 15               // of the output of a failed build
)

// BuildAll builds the images of all programs, unless they exist.
func (r *Resolver) BuildAll(ctx context.Context) error {
	if versionFromTag(":"+r.KafkaVersion) == "" {
		return fmt.Errorf("%q is not a Kafka version such as 4.3.1", r.KafkaVersion)
	}
	for program := range programCount {
		if _, err := r.ensureBuilt(ctx, program); err != nil {
			return err
		}
	}
	return nil
}

// ensureBuilt returns the name of a program's image, and builds the image unless it exists.
func (r *Resolver) ensureBuilt(ctx context.Context, program Program) (string, error) {
	request, err := newBuildRequest(clients.Sources, program, r.KafkaVersion)
	if err != nil {
		return "", err
	}
	name := request.Repo + ":" + request.Tag
	if _, err := r.Engine.Client().ImageInspect(ctx, name); !errdefs.IsNotFound(err) {
		return name, engine.ExplainError(err)
	}
	r.OnStep("building the image " + request.Repo + " (first use only)")
	if err := r.build(ctx, request, recipes[program].baseImage); err != nil {
		return "", fmt.Errorf("cannot build the image %s: %w", request.Repo, err)
	}
	return name, nil
}

// newBuildRequest returns the request for a program's image. The tag contains a checksum of the
// sources and versions, so that a kafkasim with other clients builds another image.
func newBuildRequest(sources fs.FS, program Program, kafkaVersion string) (testcontainers.FromDockerfile, error) {
	recipe := recipes[program]
	archive, err := archiveDir(sources, recipe.sourceDir)
	if err != nil {
		return testcontainers.FromDockerfile{}, err
	}
	var versions, tagPrefix string
	arguments := map[string]*string{}
	if program == JavaProgram {
		versions = kafkaVersion
		tagPrefix = kafkaVersion + "-"
		arguments["KAFKA_VERSION"] = &versions
	}
	if program == PythonProgram {
		for _, release := range LibraryReleases(scenario.KafkaPython) {
			versions += release.Version.String() + " "
		}
		arguments["KAFKA_PYTHON_VERSIONS"] = &versions
	}
	checksum := fmt.Sprintf("%.6x", sha256.Sum256(append([]byte(recipe.baseImage+versions), archive...)))
	return testcontainers.FromDockerfile{
		ContextArchive: bytes.NewReader(archive),
		Repo:           recipe.repository,
		Tag:            tagPrefix + checksum,
		BuildArgs:      arguments,
		KeepImage:      true,
		BuildOptionsModifier: func(o *client.ImageBuildOptions) {
			o.Labels = map[string]string{recipe.label: checksum}
		},
	}, nil
}

func archiveDir(sources fs.FS, dir string) ([]byte, error) {
	files, err := fs.Sub(sources, dir)
	if err != nil {
		return nil, err
	}
	var archive bytes.Buffer
	writer := tar.NewWriter(&archive)
	err = errors.Join(writer.AddFS(files), writer.Close())
	return archive.Bytes(), err
}

// build runs a request in the engine. Its error ends with the last lines of the build's output.
func (r *Resolver) build(ctx context.Context, request testcontainers.FromDockerfile, baseImage string) error {
	ctx, cancel := context.WithTimeout(ctx, buildTimeout)
	defer cancel()
	base, err := r.ensureBaseImage(ctx, baseImage)
	if err != nil {
		return err
	}
	var output strings.Builder
	request.BuildLogWriter = &output
	request.BuildArgs["BASE_IMAGE"] = &base
	if _, err = r.Engine.BuildImage(ctx, newLocalBuild(request)); err == nil {
		return nil
	}
	lines := strings.Split(strings.TrimSpace(colourPattern().ReplaceAllString(output.String(), "")), "\n")
	return fmt.Errorf("%w\nCheck that containers can download packages. The build's output ends with:\n  %s",
		engine.ExplainError(err), strings.Join(lines[max(0, len(lines)-reportedLogLines):], "\n  "))
}

// A localBuild is a build whose base image the engine already has. It therefore needs no credentials, for which
// testcontainers would run the login helper of every registry, and fail if any of them does.
type localBuild struct {
	*testcontainers.ContainerRequest
}

func newLocalBuild(request testcontainers.FromDockerfile) localBuild {
	return localBuild{&testcontainers.ContainerRequest{FromDockerfile: request}}
}

// BuildOptions implements testcontainers.ImageBuildInfo.
func (b localBuild) BuildOptions() (client.ImageBuildOptions, error) {
	o := client.ImageBuildOptions{
		Tags: []string{b.Repo + ":" + b.Tag}, BuildArgs: b.BuildArgs, Context: b.ContextArchive,
		Remove: true, ForceRemove: true,
	}
	b.BuildOptionsModifier(&o)

	_, err := b.ContextArchive.Seek(0, io.SeekStart) // An earlier attempt may have read it.
	return o, err
}

// colourPattern matches the escape sequences with which the engine marks a build's standard error.
var colourPattern = regex.Lazy(`\x1b\[[0-9;]*m`)

// ensureBaseImage returns the local replacement of a public image if there is one (see
// base-images.sh). Otherwise it pulls the public image.
func (r *Resolver) ensureBaseImage(ctx context.Context, public string) (string, error) {
	local := "kafkasim/" + public
	if _, err := r.Engine.Client().ImageInspect(ctx, local); err == nil {
		return local, nil
	}
	if _, err := engine.EnsureImage(ctx, r.Engine.Client(), public); err != nil {
		return "", fmt.Errorf("cannot pull %s; tag a copy of it as %s, or run `make kafka-image` in a clone of "+
			"kafkasim: %w", public, local, err)
	}
	return public, nil
}
