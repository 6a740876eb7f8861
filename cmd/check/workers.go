package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/headerglass/headerglass/web/programs"
)

// The releases of the frameworks that the step workers runs. Symfony comes from Debian.
var (
	pythonWorkers = append(programs.TutorialPackages(), "dramatiq==2.2.1")
	nodeWorkers   = append([]string{"rascal@21.0.1"}, nodeClients...)
	goWorkers     = []string{
		"github.com/ThreeDotsLabs/watermill/message/router/middleware@v1.5.3",
		"github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp@v3.0.2",
	}
)

// springProject gives Spring AMQP and Spring Cloud Stream one class path, with versions that belong together.
const springProject = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-parent</artifactId><version>4.2.0</version>
    <relativePath/>
  </parent>
  <groupId>headerglass</groupId><artifactId>workers</artifactId><version>1</version>
  <dependencyManagement><dependencies><dependency>
    <groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-dependencies</artifactId><version>2026.0.0</version>
    <type>pom</type><scope>import</scope>
  </dependency></dependencies></dependencyManagement>
  <dependencies><dependency>
    <groupId>org.springframework.cloud</groupId><artifactId>spring-cloud-starter-stream-rabbit</artifactId>
  </dependency></dependencies>
</project>
`

func workerTools() []tool {
	tools := []tool{
		{"maven", []string{"mvn"}, "installing Spring"},
		{"default-jdk-headless", []string{"javac"}, "the Spring workers"},
		{"npm", []string{"npm"}, "installing Rascal"},
	}
	for _, pkg := range []string{
		"php-amqp", "php-symfony-messenger", "php-symfony-amqp-messenger", "php-symfony-event-dispatcher",
		"php-symfony-dependency-injection", "php-symfony-error-handler",
	} {
		tools = append(tools, tool{pkg, []string{"/var/lib/dpkg/info/" + pkg + ".list", "/usr/share/doc/" + pkg}, "the Symfony worker"})
	}
	return tools
}

// workersStep has real workers fail messages, reads their dead-letter queues and redrives them.
func workersStep() func(context.Context, io.Writer) error {
	others := addition{releases: fmt.Sprint(nodeWorkers, springProject, goWorkers), tools: append(testTools(), workerTools()...), install: installWorkers}
	return pythonStep(pythonWorkers, others, "HEADERGLASS_VENV", "-tags", "workers", "-run", "^TestWorkers", "./cmd/headerglass")
}

// installWorkers fills the directories node_modules, spring and watermill of home.
func installWorkers(ctx context.Context, out io.Writer, home string) error {
	pom := filepath.Join(home, "spring.xml")
	if err := os.WriteFile(pom, []byte(springProject), 0o600); err != nil {
		return err
	}
	if err := installWatermill(ctx, out, filepath.Join(home, "watermill")); err != nil {
		return err
	}
	return runAll(ctx, out,
		append([]string{"npm", "install", "--prefix", home, "--no-audit", "--no-fund", "--silent"}, nodeWorkers...),
		[]string{"mvn", "-q", "-B", "-f", pom, "dependency:copy-dependencies", "-DoutputDirectory=" + filepath.Join(home, "spring")},
	)
}

// installWatermill makes dir a Go module in which the test builds its worker, so that go.mod stays free of Watermill.
func installWatermill(ctx context.Context, out io.Writer, dir string) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	return runAll(ctx, out,
		[]string{"go", "-C", dir, "mod", "init", "worker"},
		append([]string{"go", "-C", dir, "get"}, goWorkers...),
	)
}
