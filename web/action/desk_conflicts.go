package action

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

const (
	// maxActiveJobs limits the connections that a page can take from the broker.
	maxActiveJobs = 8
	// replaceTimeout is how long a replaced plan may take to requeue its messages.
	replaceTimeout = 30 * time.Second
)

// busyError is ErrBusy with who is acting.
type busyError string

func (e busyError) Error() string { return string(e) }
func (busyError) Unwrap() error   { return ErrBusy }

// conflict says what the job does to one of these sources, or returns nil.
func (j *job) conflict(parts []SourcePart) error {
	at := slices.IndexFunc(parts, func(part SourcePart) bool { return slices.Contains(j.Sources, part.Source) })
	if at < 0 || j.Stage == Ended {
		return nil
	}

	doing := "is running"
	if j.Stage == Planned {
		doing = "waits for confirmation"
	}
	return busyError(fmt.Sprintf("a %s of %s by %s %s; try again when it has ended", j.Verb, parts[at].label(), userLabel(j.user, j.userName), doing))
}

// planningAlready returns the job that is reading the queues for the same form of the same user, as after a double click.
func (d *Desk) planningAlready(r *Request, parts []SourcePart) (id string) {
	d.mu.Lock()
	defer d.mu.Unlock()

	for _, j := range d.jobs {
		sameSources := slices.EqualFunc(j.Sources, parts, func(name string, part SourcePart) bool { return name == part.Source })
		sameForm := (r.Asked != nil || r.ID != "") && j.restoredIDs[0] == r.ID && maps.EqualFunc(j.Asked, r.Asked, slices.Equal)
		if j.Stage == Planning && j.user == r.User && j.Verb == r.Verb && sameSources && sameForm {
			return j.ID
		}
	}
	return ""
}

// replaceOwnPlans stops the user's waiting plans on these sources, unless something else is in the way as well.
func (d *Desk) replaceOwnPlans(parts []SourcePart, user string) (ids []string, _ error) {
	d.mu.Lock()
	defer d.mu.Unlock()

	var replaced []*job
	for _, j := range d.jobs {
		switch err := j.conflict(parts); {
		case err == nil:
		case j.Stage == Planned && j.belongsTo(user):
			replaced = append(replaced, j)
		default:
			return nil, err
		}
	}

	for _, j := range replaced {
		j.replaced = true
		j.stop()
		ids = append(ids, j.ID)
	}
	return ids, nil
}

// makeRoom refuses a new job on these sources, or forgets the oldest ended one for it. The caller holds the lock.
func (d *Desk) makeRoom(parts []SourcePart) error {
	active := 0
	for _, j := range d.jobs {
		if err := j.conflict(parts); err != nil {
			return err
		}
		if j.Stage != Ended {
			active++
		}
	}
	if d.closed || active >= maxActiveJobs {
		return ErrBusy
	}

	if len(d.jobs) > keptJobs {
		oldest := slices.IndexFunc(d.jobs, func(j *job) bool { return j.Stage == Ended })
		d.jobs = slices.Delete(d.jobs, oldest, oldest+1)
	}
	return nil
}
