package action

import (
	"github.com/headerglass/headerglass/web/action/internal/testhook"
	"github.com/headerglass/headerglass/web/internal/durable"
)

func init() {
	testhook.SetDisk = func(request any, disk durable.FS) { request.(*Request).disk = disk }
}
