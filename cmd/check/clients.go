package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// The releases that the tab of clients speaks of, and those that its code is run with. Those of C,
// Ruby and PHP come from Debian.
var (
	pythonClients = []string{"pika==1.5.2", "amqp==5.4.2", "pamqp==4.0.1", "celery==5.7.0"}
	nodeClients   = []string{"amqplib@2.4.4"}
	javaClients   = map[string]string{ // folder and artifact
		"java":   "com.rabbitmq:amqp-client:5.31.0",
		"spring": "org.springframework.amqp:spring-rabbit:4.1.1",
	}
	rustClients  = []string{"lapin@=4.13.0", "--no-default-features", "--features", "tokio"}
	dotnetClient = []string{"RabbitMQ.Client", "--version", "7.2.2"}
)

func clientTools() []tool {
	return []tool{
		venvTool(),
		{"npm", []string{"npm"}, "installing Node's client"},
		{"maven", []string{"mvn"}, "installing Java's client"},
		{"gcc", []string{"cc"}, "asking rabbitmq-c"},
		{"libc6-dev", []string{"/usr/include/stdio.h"}, "asking rabbitmq-c"},
		{"librabbitmq-dev", []string{"/usr/include/amqp.h"}, "asking rabbitmq-c"},
		{"ruby-bunny", []string{"/var/lib/dpkg/info/ruby-bunny.list"}, "publishing with Bunny"},
	}
}

const clientsTag = "clients"

// checkClients feeds tables to the decoders of released clients and compares what they read with
// what the tab of clients says. Then it runs the code that the explorer writes for them.
func checkClients(ctx context.Context, out io.Writer) error {
	if _, err := exec.LookPath("cargo"); err != nil {
		return errors.New("lapin needs Rust 1.91 or later, which Debian does not have: install it so that cargo is on the path")
	}
	if err := installMissing(ctx, out, policyFile, append(testTools(), clientTools()...)); err != nil {
		return err
	}
	if err := installQpid(ctx, out); err != nil {
		return err
	}
	home, err := os.MkdirTemp("", "headerglass-clients-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(home)
	installed, err := installClients(ctx, out)
	if err != nil {
		return err
	}
	// The tests build programs in the directory, so each run gets a copy. cp keeps the modification
	// times, by which cargo knows that lapin is compiled.
	if err := run(ctx, out, nil, "cp", "-a", installed+"/.", home); err != nil {
		return err
	}
	if err := installDotnet(ctx, out, home); err != nil {
		fmt.Fprintf(out, "RabbitMQ.Client for .NET was not asked, and its code did not run: %v\n", err)
	}
	env := []string{requireEnv, "HEADERGLASS_CLIENTS=" + home}
	args := []string{"-tags", clientsTag, "-count", "1", "-run", "^TestClients", "-v", "./cmd/check", "./views/snippet"}
	return goTest(ctx, out, env, args...)
}

// installClients returns the directory in the user's cache that has all clients but that of .NET,
// with their readers built.
func installClients(ctx context.Context, out io.Writer) (string, error) {
	python, err := findPython()
	if err != nil {
		return "", err
	}
	var inputs strings.Builder
	fmt.Fprintln(&inputs, pythonClients, nodeClients, javaClients, rustClients)
	if err := runAll(ctx, &inputs,
		[]string{python, "--version"},
		[]string{"cargo", "--version"},
		[]string{"cat", "cmd/check/clients/decode.c", "cmd/check/clients/decode.rs"},
	); err != nil {
		return "", err
	}
	return cached(cacheName("clients", inputs.String()), func(dir string) error {
		for _, install := range []func(context.Context, io.Writer, string) error{installScripted, installJava, installRust} {
			if err := install(ctx, out, dir); err != nil {
				return err
			}
		}
		return nil
	})
}

// runAll runs commands one after the other.
func runAll(ctx context.Context, out io.Writer, commands ...[]string) error {
	for _, c := range commands {
		if err := run(ctx, out, nil, c[0], c[1:]...); err != nil {
			return err
		}
	}
	return nil
}

// installScripted installs the clients of Python and Node and builds the reader of rabbitmq-c.
func installScripted(ctx context.Context, out io.Writer, home string) error {
	if err := installPython(ctx, out, filepath.Join(home, "python"), pythonClients); err != nil {
		return err
	}
	npm := []string{"npm", "install", "--prefix", home, "--no-audit", "--no-fund", "--silent"}
	return runAll(ctx, out,
		append(npm, nodeClients...),
		[]string{"cc", "-o", filepath.Join(home, "rabbitmq-c"), "cmd/check/clients/decode.c", "-lrabbitmq", "-lm"},
	)
}

// installJava copies each of Java's clients with all that it needs into a folder of its own.
func installJava(ctx context.Context, out io.Writer, home string) error {
	for folder, artifact := range javaClients {
		parts := strings.Split(artifact, ":")
		pom := filepath.Join(home, folder+".xml")
		project := fmt.Sprintf(`<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>headerglass</groupId><artifactId>clients</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency>
  </dependencies>
</project>
`, parts[0], parts[1], parts[2])
		if err := os.WriteFile(pom, []byte(project), 0o600); err != nil {
			return err
		}
		to := "-DoutputDirectory=" + filepath.Join(home, folder)
		if err := run(ctx, out, nil, "mvn", "-q", "-B", "-f", pom, "dependency:copy-dependencies", to); err != nil {
			return err
		}
	}
	return nil
}

// installRust makes a project with lapin, in which tests build more programs, and builds its
// reader.
func installRust(ctx context.Context, out io.Writer, home string) error {
	project := filepath.Join(home, "lapin")
	manifest := filepath.Join(project, "Cargo.toml")
	add := []string{"cargo", "add", "--quiet", "--manifest-path", manifest}
	if err := runAll(ctx, out,
		[]string{"cargo", "init", "--quiet", "--vcs", "none", "--name", "clients", project},
		append(add, rustClients...),
		append(add, "tokio", "--features", "rt,macros"),
	); err != nil {
		return err
	}
	reader, err := os.ReadFile("cmd/check/clients/decode.rs")
	if err != nil {
		return err
	}
	programs := filepath.Join(project, "src", "bin")
	if err := os.MkdirAll(programs, 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(filepath.Join(programs, "decode.rs"), reader, 0o600); err != nil {
		return err
	}
	return run(ctx, out, nil, "cargo", "build", "--quiet", "--manifest-path", manifest, "--bin", "decode")
}

// installDotnet makes a project with RabbitMQ.Client, which builds the file that its property
// Program names, and builds the reader. After an error there is no folder dotnet.
func installDotnet(ctx context.Context, out io.Writer, home string) (err error) {
	if _, err := exec.LookPath("dotnet"); err != nil {
		return errors.New("that needs the .NET SDK 8 or later, which Debian does not have: install it so that dotnet is on the path")
	}
	folder := filepath.Join(home, "dotnet")
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(folder))
		}
	}()
	reader, err := filepath.Abs("cmd/check/clients/decode.cs")
	if err != nil {
		return err
	}
	if err := os.Mkdir(folder, 0o700); err != nil {
		return err
	}
	project := filepath.Join(folder, "clients.csproj")
	if err := os.WriteFile(project, []byte(dotnetProject), 0o600); err != nil {
		return err
	}
	return runAll(ctx, out,
		append([]string{"dotnet", "add", project, "package"}, dotnetClient...),
		[]string{"dotnet", "build", project, "--verbosity", "quiet", "--property:Program=" + reader,
			"--output", filepath.Join(folder, "decode")},
	)
}

const dotnetProject = `<Project Sdk="Microsoft.NET.Sdk">
  <PropertyGroup>
    <OutputType>Exe</OutputType>
    <TargetFramework>net$(BundledNETCoreAppTargetFrameworkVersion)</TargetFramework>
    <ImplicitUsings>enable</ImplicitUsings>
    <Nullable>enable</Nullable>
    <UseAppHost>false</UseAppHost>
    <!-- A compiler that stays would keep what waits for the end of the build waiting. -->
    <UseSharedCompilation>false</UseSharedCompilation>
    <EnableDefaultCompileItems>false</EnableDefaultCompileItems>
  </PropertyGroup>
  <ItemGroup><Compile Include="$(Program)" /></ItemGroup>
</Project>
`
