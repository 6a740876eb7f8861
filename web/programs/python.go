package programs

import (
	"os"
	"path/filepath"
	"strings"
)

// TutorialPython names the Python that has TutorialPackages.
const TutorialPython = "pika-and-celery"

// TutorialPackages returns what cmd/check installs from PyPI for the programs in the shape of RabbitMQ's tutorials.
func TutorialPackages() []string { return []string{"celery==5.7.0", "pika==1.5.2"} }

// TutorialEnvironment returns the name of their virtual environment, below headerglass in the user's cache.
func TutorialEnvironment() string {
	return "python-" + strings.ReplaceAll(strings.Join(TutorialPackages(), "-"), "==", "-")
}

func tutorialPython() program {
	cache, err := os.UserCacheDir()
	if err != nil {
		return program{}
	}
	return program{candidates: []string{filepath.Join(cache, "headerglass", TutorialEnvironment(), "bin", "python")}}
}
