// Package testhook lets web/action/internal/simulation replace the disk of an action. An exported field would do the
// same, but would be public API for good.
package testhook

import "github.com/headerglass/headerglass/web/internal/durable"

// SetDisk puts the journal of an *action.Request on a simulated disk.
// Package action sets it, so that type cannot be named here.
var SetDisk func(request any, disk durable.FS)
