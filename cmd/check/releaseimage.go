package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// imageCommand is the line that the manual gives for building the image. The check gives its arguments to buildah,
// which needs no Docker engine.
const (
	imageName    = "headerglass"
	imageArgs    = "-f cmd/headerglass/packaging/Dockerfile -t " + imageName + " ."
	imageCommand = "docker build " + imageArgs

	goImage = "localhost/go"
)

// imageStore is a directory with buildah's images and containers.
type imageStore string

func (s imageStore) buildah(ctx context.Context, out io.Writer, args ...string) error {
	store := []string{"--storage-driver", "vfs", "--root", string(s) + "/root", "--runroot", string(s) + "/run"}
	return run(ctx, out, nil, "buildah", append(store, args...)...)
}

// archive is where checkImage leaves the image.
func (s imageStore) archive() string { return filepath.Join(string(s), "image.tar") }

// checkImage builds the image as the manual says, and starts the program in it.
func (s imageStore) checkImage(ctx context.Context, out io.Writer) error {
	mounts, err := s.makeGoImage(ctx, out)
	if err != nil {
		return err
	}
	build := []string{"bud", "--isolation", "chroot", "--pull=false", "--build-arg", "GO_IMAGE=" + goImage}
	if err := s.buildah(ctx, out, slices.Concat(build, mounts, strings.Fields(imageArgs))...); err != nil {
		return err
	}

	if err := errors.Join(s.checkUser(ctx), s.checkContainer(ctx, out)); err != nil {
		return err
	}
	return s.buildah(ctx, out, "push", "--quiet", imageName, "docker-archive:"+s.archive()+":"+imageName)
}

// makeGoImage makes a stand-in for the image golang, without a registry. It is empty but for links, and gets this
// machine's shell, Go and caches through the flags that it returns.
func (s imageStore) makeGoImage(ctx context.Context, out io.Writer) (mounts []string, err error) {
	var text strings.Builder
	if err := run(ctx, &text, nil, "go", "env", "GOROOT", "GOMODCACHE", "GOCACHE"); err != nil {
		return nil, err
	}
	dirs := strings.Split(strings.TrimSpace(text.String()), "\n")
	if len(dirs) != 3 {
		return nil, fmt.Errorf("go env says %q", dirs)
	}

	files := filepath.Join(string(s), "files")
	if err := os.MkdirAll(filepath.Join(files, "tmp"), 0o750); err != nil {
		return nil, err
	}
	for _, name := range []string{"bin", "lib", "lib64"} {
		if err := os.Symlink("usr/"+name, filepath.Join(files, name)); err != nil {
			return nil, err
		}
	}

	// These flags are those of the release's build, whose packages are in the cache. A worktree has no .git of its own.
	flags := "GOFLAGS=-buildvcs=false '-gcflags=all=" + unoptimized + "'"
	for _, args := range [][]string{
		{"from", "--name", "go", "scratch"},
		{"copy", "go", files, "/"},
		{"config", "--env", "PATH=/go/bin:/usr/bin", "--env", "GOMODCACHE=/modules", "--env", "GOCACHE=/cache", "--env", "GOPROXY=off", "--env", flags, "go"},
		{"commit", "go", goImage},
	} {
		if err := s.buildah(ctx, out, args...); err != nil {
			return nil, err
		}
	}
	return []string{"-v", "/usr:/usr:ro", "-v", dirs[0] + ":/go:ro", "-v", dirs[1] + ":/modules", "-v", dirs[2] + ":/cache"}, nil
}

func (s imageStore) checkUser(ctx context.Context) error {
	var text strings.Builder
	if err := s.buildah(ctx, &text, "inspect", "--type", "image", imageName); err != nil {
		return err
	}

	var image struct {
		OCIv1 struct{ Config struct{ User string } }
	}
	if err := json.Unmarshal([]byte(text.String()), &image); err != nil {
		return err
	}
	if user, _, _ := strings.Cut(image.OCIv1.Config.User, ":"); slices.Contains([]string{"", "0", "root"}, user) {
		return fmt.Errorf("the image runs as %q", user)
	}
	return nil
}

// checkContainer checks that the image has the notices and its two directories, and that its program runs.
func (s imageStore) checkContainer(ctx context.Context, out io.Writer) error {
	const name = imageName + "-run"
	if err := s.buildah(ctx, out, "from", "--name", name, imageName); err != nil {
		return err
	}

	var text strings.Builder
	if err := s.buildah(ctx, &text, "mount", name); err != nil {
		return err
	}
	for _, file := range []string{noticesFile, "data", "tmp"} {
		if _, err := os.Stat(filepath.Join(strings.TrimSpace(text.String()), file)); err != nil {
			return fmt.Errorf("in the image: %w", err)
		}
	}

	text.Reset()
	if err := s.buildah(ctx, &text, "run", "--isolation", "chroot", name, "/headerglass", "version"); err != nil {
		return fmt.Errorf("%w: %s", err, text.String())
	}
	if !strings.HasPrefix(text.String(), "headerglass ") {
		return fmt.Errorf("in the image, headerglass version says %q", text.String())
	}
	return nil
}
