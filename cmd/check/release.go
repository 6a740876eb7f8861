package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// releaseCommand is the line that the manual gives for building a release.
const (
	goreleaser     = "github.com/goreleaser/goreleaser/v2@v2.15.1"
	releaseArgs    = "release --snapshot --clean"
	releaseCommand = "go run " + goreleaser + " " + releaseArgs
)

// noticesFile holds the licenses of the third-party code in the program.
const noticesFile = "THIRD-PARTY-NOTICES.txt"

// noticesPath is where a hook of .goreleaser.yaml writes the notices.
const noticesPath = "cmd/headerglass/packaging/build/" + noticesFile

// releaseTools are what looks into a release.
func releaseTools() []tool {
	return []tool{
		{"buildah", []string{"buildah"}, "the image"},
		{"systemd", []string{"systemd-analyze"}, "the unit"},
		{"rpm", []string{"rpm"}, "the rpm"},
		debootstrapTool(),
	}
}

// checkRelease builds everything that people install as a snapshot, publishes nothing, and looks
// into it: all platforms are there, the packages hold what they should, the unit is fenced in, and
// the image runs as nobody on a root that nothing can write to. Then it installs and uses them.
func checkRelease(ctx context.Context, out io.Writer) error {
	if err := installMissing(ctx, out, policyFile, releaseTools()); err != nil {
		return err
	}
	// Most of goreleaser is cloud SDKs that a snapshot never calls. Only the standard library and the
	// compressors need to be fast.
	program, err := goProgram(ctx, out, goreleaser,
		"-gcflags=all="+unoptimized, "-gcflags=std=", "-gcflags=github.com/klauspost/...=", "-ldflags=-s -w")
	if err != nil {
		return err
	}
	env := append(compilerEnv(), releaseGCFlagsEnv+"="+unoptimized)
	if err := run(ctx, out, env, program, strings.Fields(releaseArgs)...); err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "image")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	store := imageStore(dir)
	return errors.Join(
		checkArchives(),
		checkPackages(ctx),
		checkVersionAndNotices(ctx),
		run(ctx, out, nil, "systemd-analyze", "security", "--offline=yes", "--no-pager", "--threshold=15",
			"cmd/headerglass/packaging/headerglass.service"),
		store.checkImage(ctx, out),
		checkInMachine(ctx, out, store.archive()),
	)
}

// checkArchives holds that each platform has an archive with the program, its manual and the README
// in it, and a list of its parts, and that the checksums are theirs.
func checkArchives() error {
	sums, err := os.ReadFile("dist/checksums.txt")
	if err != nil {
		return err
	}
	listed := map[string]bool{} // by the end of the name
	for line := range strings.Lines(string(sums)) {
		sum, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		file, err := os.ReadFile(filepath.Join("dist", name))
		if err != nil {
			return err
		}
		if sum != fmt.Sprintf("%x", sha256.Sum256(file)) {
			return fmt.Errorf("dist/checksums.txt has another checksum than %s", name)
		}
		_, platform, _ := strings.Cut(name, "-snapshot_")
		if parts, ok := strings.CutPrefix(name, "headerglass-"); ok {
			platform = parts
			if !strings.Contains(string(file), "github.com/rabbitmq/amqp091-go") {
				return fmt.Errorf("%s does not list what the program is made of", name)
			}
		}
		listed[platform] = true
	}
	for _, goos := range []string{"linux", "darwin", "windows"} {
		for _, goarch := range []string{"amd64", "arm64"} {
			archive, program := goos+"_"+goarch+".tar.gz", "headerglass"
			if goos == "windows" {
				archive, program = goos+"_"+goarch+".zip", "headerglass.exe"
			}
			if parts := goos + "-" + goarch + ".cdx.json"; !listed[archive] || !listed[parts] {
				return fmt.Errorf("dist/checksums.txt has no %s or no %s", archive, parts)
			}
			if err := checkArchive(archive, program, "headerglass.1", "README.md", noticesFile); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkArchive holds that the archive whose name ends so has files that are not empty.
func checkArchive(ending string, want ...string) error {
	names, err := filepath.Glob("dist/*_" + ending)
	if err != nil || len(names) != 1 {
		return fmt.Errorf("%d archives end in %s, not 1: %w", len(names), ending, err)
	}
	sizes := map[string]int64{}
	if strings.HasSuffix(ending, ".zip") {
		z, err := zip.OpenReader(names[0])
		if err != nil {
			return err
		}
		defer z.Close()
		for _, f := range z.File {
			sizes[f.Name] = f.FileInfo().Size()
		}
	} else {
		f, err := os.Open(names[0])
		if err != nil {
			return err
		}
		defer f.Close()
		unpacked, err := gzip.NewReader(f)
		if err != nil {
			return err
		}
		files := tar.NewReader(unpacked)
		for {
			file, err := files.Next()
			if err == io.EOF {
				break
			}
			if err != nil {
				return err
			}
			sizes[file.Name] = file.Size
		}
	}
	for _, name := range want {
		if sizes[name] == 0 {
			return fmt.Errorf("%s has no %s, or an empty one", names[0], name)
		}
	}
	return nil
}

// checkPackages holds that the deb and the rpm bring the same files.
func checkPackages(ctx context.Context) error {
	want := []string{
		"/usr/bin/headerglass",
		"/usr/lib/systemd/system/headerglass.service",
		"/etc/headerglass/headerglass.conf",
		"/usr/share/man/man1/headerglass.1",
		"/usr/share/doc/headerglass/" + noticesFile,
		"/usr/share/bash-completion/completions/headerglass",
		"/usr/share/zsh/vendor-completions/_headerglass",
		"/usr/share/fish/vendor_completions.d/headerglass.fish",
	}
	for ending, list := range map[string][]string{".deb": {"dpkg-deb", "--contents"}, ".rpm": {"rpm", "-qlp"}} {
		packages, err := filepath.Glob("dist/*" + ending)
		if err != nil || len(packages) != 2 {
			return fmt.Errorf("%d packages that end in %s, not 2: %w", len(packages), ending, err)
		}
		for _, name := range packages {
			files, err := exec.CommandContext(ctx, list[0], append(list[1:], name)...).Output()
			if err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			for _, file := range want {
				if !strings.Contains(string(files), file+"\n") {
					return fmt.Errorf("%s has no %s", name, file)
				}
			}
		}
	}
	return nil
}
