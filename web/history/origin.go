package history

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/headerglass/headerglass/fieldtable/source"
)

// Origin identifies a source: a broker, a virtual host, and a queue or an exchange. All traffic has
// neither of those two, and a relay has a broker only.
type Origin struct {
	// Nodes are the broker's addresses as host:port. Two origins that have a node in common are at
	// the same broker, so the node list of a cluster can change.
	Nodes    []string `json:"nodes"`
	VHost    string   `json:"vhost,omitempty"`
	Queue    string   `json:"queue,omitempty"` // or stream
	Exchange string   `json:"exchange,omitempty"`
}

// Same reports whether o and other are the same source.
func (o Origin) Same(other Origin) bool {
	return o.VHost == other.VHost && o.Queue == other.Queue && o.Exchange == other.Exchange &&
		slices.ContainsFunc(o.Nodes, other.hasNode)
}

func (o Origin) hasNode(node string) bool { return source.ShareHost(o.Nodes, []string{node}) }

// String describes the source for a log line or an error.
func (o Origin) String() string {
	at := strings.Join(o.Nodes, ",")
	switch {
	case o.Queue != "":
		return fmt.Sprintf("queue %q in virtual host %q at %s", o.Queue, o.VHost, at)
	case o.Exchange != "":
		return fmt.Sprintf("exchange %q in virtual host %q at %s", o.Exchange, o.VHost, at)
	case o.VHost != "":
		return fmt.Sprintf("the traffic of virtual host %q at %s", o.VHost, at)
	}
	return "the relay to " + at
}

// qualifiedStem is how much of a name stays when a suffix is added: a source name is limited to 100
// characters.
const qualifiedStem = 91

// Qualify returns name with a suffix derived from o, for a source whose plain name is taken.
func (o Origin) Qualify(name string) string {
	nodes := make([]string, len(o.Nodes))
	for i, node := range o.Nodes {
		nodes[i] = source.CanonicalHost(node)
	}
	slices.Sort(nodes)
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q", nodes, o.VHost, o.Queue, o.Exchange))
	return fmt.Sprintf("%s-%x", name[:min(len(name), qualifiedStem)], sum[:4])
}

// Locate returns the directory below root that holds the history of a source, or is to hold it.
// That is name, unless the history there records another origin, which is then returned as owner.
// A history that records no origin belongs to the first source that opens it.
// On Windows, a new directory that would have the name of a device, such as aux, begins with _.
func Locate(root, name string, o Origin) (dir string, owner *Origin) {
	return locateOn(runtime.GOOS, root, name, o)
}

func recordedOrigin(path string) *Origin {
	m, _ := readManifest(&folder{path: path}) // Open reports the error
	return m.Origin
}

func locate(root, name string, o Origin) (dir string, owner *Origin) {
	recorded := func(dir string) *Origin { return recordedOrigin(filepath.Join(root, dir)) }
	if owner = recorded(name); owner != nil && owner.Same(o) {
		return name, nil
	}
	// The suffix depends on the node list, which may have changed since the directory was made.
	qualified := o.Qualify(name)
	stem := qualified[:strings.LastIndexByte(qualified, '-')+1]
	entries, _ := os.ReadDir(root)
	for _, e := range entries {
		suffix, ok := strings.CutPrefix(e.Name(), stem)
		if !ok || len(e.Name()) != len(qualified) || strings.Trim(suffix, "0123456789abcdef") != "" {
			continue
		}
		if other := recorded(e.Name()); other != nil && other.Same(o) {
			return e.Name(), owner
		}
	}
	if owner == nil {
		return name, nil
	}
	return qualified, owner
}
