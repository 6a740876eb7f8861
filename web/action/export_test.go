package action

import "github.com/headerglass/headerglass/web/internal/durable"

// SetDisk puts the journal on a simulated disk.
func (r *Request) SetDisk(disk durable.FS) { r.disk = disk }
